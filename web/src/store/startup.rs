//! Builds the initial model from the URL, or from the state stored in this browser.

use super::router;
use crate::activities::compare::CompareMsg;
use crate::activities::live::{self, LiveMsg};
use crate::activities::open::OpenMsg;
use crate::address::{Address, Place};
use crate::i18n::Lang;
use crate::model::{Model, Msg, RunMsg, Theme, WhyMsg, WidthClass};
use crate::platform::storage::run::{LESSON, OWN, SCENE, SESSION};
use crate::platform::{dom, files, storage};
use crate::run::session::has_actions;
use kraftscope_core::compare::Dimension;
use kraftscope_tutorials::{Challenge, Lesson};
use kraftscope_words::consequence::Consequence;

/// The version of a stored scene. The scene follows, as a link names it.
pub(crate) const SCENE_FORMAT: &str = "v1 ";
/// The storage key of the stage's level of detail.
pub(crate) const DEPTH: &str = "depth";
/// The storage key of the switch for shortcuts of one character.
pub(crate) const LETTER_KEYS: &str = "letter-keys";

/// The page's initial state.
#[derive(Debug)]
pub struct Opening {
    /// The model.
    pub model: Model,
    /// The message that opens the initial content.
    pub message_before_mount: Option<Msg>,
    /// A message to dispatch once the initial content has loaded.
    pub message_at_mount: Option<Msg>,
}

/// Whether the URL asks for the default cluster, ignoring any stored state.
pub(crate) fn is_fresh() -> bool {
    files::query().starts_with("new")
}

/// Whether the URL asks for the live cluster.
pub(crate) fn is_live() -> bool {
    files::query().starts_with("live")
}

/// Whether to start in the simplified view, which applies to first visits and to users who chose it.
pub(crate) fn is_plain() -> bool {
    storage::load(DEPTH).map_or_else(|| storage::load(SESSION).is_none(), |depth| depth == "plain")
}

/// Whether a user without a run starts with one partition. The detailed view and embedded pages have four.
fn is_newcomer() -> bool {
    is_plain() && !dom::is_embedded()
}

/// The initial state for the current URL: a link's target, the stored state, or the default cluster.
pub(crate) fn open(lang: Lang, theme: Theme) -> Opening {
    if is_live() {
        let mut model = Model::opening(lang, theme);
        live::wait_for_cluster(&mut model);
        return Opening { model, message_before_mount: None, message_at_mount: Some(LiveMsg::Join.into()) };
    }
    let fragment = files::fragment();
    let is_known = router::is_known(&fragment);
    let link = Address::read(&fragment);
    // A page is stored only in the URL, and opens above the stored activity.
    if let Some(Ok(Address { place: Place::Page(_), .. })) = link {
        return Opening { message_at_mount: router::message(&fragment), ..restore(lang, theme) };
    }
    // The stored run may be further along than a link that is opened again, but the link still chooses the scene.
    let asked_scene = match &link {
        Some(Ok(address)) if !router::is_written_by_page() => address.scene.clone(),
        _ => None,
    };
    let new_link = if is_known { None } else { link };
    match new_link {
        Some(Ok(Address { place: Place::Run(text), scene, lang: link_lang, plain, explanation, .. }))
            if !(Challenge::is_challenge(&text)
                || Lesson::is_lesson(&text)
                || Consequence::read(&text).is_some()) =>
        {
            if is_fresh() {
                return restore(lang, theme);
            }
            match load(text, lang, theme) {
                Ok(mut model) => {
                    router::arrive(&fragment);
                    model.restore_view(scene.as_deref());
                    model.update(WhyMsg::Open(explanation).into());
                    if let Some(own) = own_run().filter(|own| has_actions(own) && *own != model.text()) {
                        model.keep_own_run(own);
                    }
                    if let Some(lang) = link_lang {
                        storage::save("lang", lang.tag());
                    }
                    if let Some(plain) = plain {
                        storage::save(DEPTH, if plain { "plain" } else { "full" });
                    }
                    Opening { model, message_before_mount: None, message_at_mount: None }
                }
                Err(what) => {
                    Opening { message_at_mount: Some(RunMsg::Refused(what).into()), ..restore(lang, theme) }
                }
            }
        }
        Some(Ok(address)) => {
            // The user's own run is suspended while the link's target is open.
            let own = if is_fresh() { None } else { own_run().and_then(|text| load(text, lang, theme).ok()) };
            // A link into the sandbox may name any partition of the default cluster.
            let has_details = address.scene.is_some() || address.explanation.why.is_some();
            let is_simple = is_newcomer() && !(address.place == Place::Sandbox && has_details);
            let start = if is_simple { Model::for_newcomer } else { Model::opening };
            let model = own.unwrap_or_else(|| start(lang, theme));
            Opening { model, message_before_mount: router::message(&fragment), message_at_mount: None }
        }
        Some(Err(_)) => Opening { message_at_mount: router::message(&fragment), ..restore(lang, theme) },
        None => {
            let mut opening = restore(lang, theme);
            if asked_scene.is_some() && opening.message_before_mount.is_none() {
                opening.model.restore_view(asked_scene.as_deref());
            }
            // The Back button has to find the user's own run here, not the first screen.
            if fragment.is_empty() && !opening.model.welcome && opening.message_before_mount.is_none() {
                router::arrive("");
            }
            opening
        }
    }
}

/// The user's own run from storage.
fn own_run() -> Option<String> {
    storage::load(if storage::load(LESSON).is_some() { OWN } else { SESSION })
}

/// The stored state, or else the default cluster.
fn restore(lang: Lang, theme: Theme) -> Opening {
    let stored = if is_fresh() { None } else { storage::load(SESSION) };
    let loaded = stored.and_then(|text| Some((load(text.clone(), lang, theme).ok()?, text)));
    let Some((mut model, text)) = loaded else {
        let model = if is_newcomer() { Model::welcoming(lang, theme) } else { Model::opening(lang, theme) };
        return Opening { model, message_before_mount: None, message_at_mount: None };
    };
    // A lesson belongs to the run that was stored with it, and the user's own run stays suspended until it ends.
    let lesson = storage::load(LESSON);
    let scene = storage::load(SCENE).and_then(|it| it.strip_prefix(SCENE_FORMAT).map(str::to_owned));
    if lesson.is_none() {
        model.restore_view(scene.as_deref());
    } else {
        model.stored_scene = scene;
        // An activity can resume only on its whole run.
        if model.job.is_some() {
            model.work(|| true);
            model.dismiss_notice();
            model.report_unplayed();
        }
    }
    if let Some(own) = storage::load(OWN) {
        model.restore_own_run(own);
    }
    let message_before_mount =
        if model.text() == text { lesson.map(|bookmark| OpenMsg::Resume(bookmark).into()) } else { None };
    Opening { model, message_before_mount, message_at_mount: None }
}

/// Creates a model from the text of a run or a comparison.
fn load(text: String, lang: Lang, theme: Theme) -> Result<Model, String> {
    if Dimension::of_text(&text).is_none() {
        return Model::reading(text, lang, theme);
    }
    let mut model = Model::opening(lang, theme);
    model.update(CompareMsg::Load(text).into());
    Ok(model)
}

/// The window's width class. The style sheets use the same breakpoints.
pub(crate) fn width_class() -> WidthClass {
    if dom::media("(max-width: 759px)") {
        WidthClass::Narrow
    } else if dom::media("(max-width: 1199px)") {
        WidthClass::Middle
    } else {
        WidthClass::Wide
    }
}
