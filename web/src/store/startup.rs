//! Builds the initial model from the URL, or from the state stored in this browser.

use super::router;
use crate::activities::live::{self, LiveMsg};
use crate::activities::restore::RestoreMsg;
use crate::activities::restore::migrate::OldPage;
use crate::address::{Address, Place};
use crate::i18n::Lang;
use crate::model::job::SYNC_SLICES;
use crate::model::saved::SavedPage;
use crate::model::{Model, Msg, RunMsg, Theme, WhyMsg, WidthClass};
use crate::platform::{dom, files, history};
use crate::run::player::Pace;
use crate::screens::Screens;
use crate::storage;
use crate::storage::RunSlot;
use kraftscope_core::compare::Dimension;
use kraftscope_tutorials::{Challenge, Lesson};
use kraftscope_words::consequence::Consequence;
use std::rc::Rc;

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

impl Opening {
    pub(crate) fn of(model: Model) -> Opening {
        Opening { model, message_before_mount: None, message_at_mount: None }
    }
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
    storage::load(DEPTH).map_or_else(|| !storage::run::exists(), |depth| depth == "plain")
}

/// Whether a user without a run starts with one partition. The detailed view and embedded pages have four.
fn is_newcomer() -> bool {
    is_plain() && !dom::is_embedded()
}

/// The initial state for the current URL: a link's target, the stored page, or the default cluster.
pub(crate) fn open(lang: Lang, theme: Theme) -> (Opening, Screens, RunSlot) {
    let (slot, saved) = RunSlot::open(migrate);
    let saved = if is_fresh() { None } else { saved };
    let has_pace = saved.as_ref().is_some_and(SavedPage::has_controls);
    let mut opening = content(saved, lang, theme);
    let model = &mut opening.model;
    // An embedded page reports its beats to the page around it.
    if !has_pace && !dom::is_embedded() {
        model.player.pace = Pace::Continuous(1.0);
    }
    model.player.reduces_motion = dom::prefers_reduced_motion();
    if model.player.reduces_motion && !model.welcome {
        model.playback.pause();
    }
    model.plain = is_plain();
    model.has_letter_keys = storage::load(LETTER_KEYS).as_deref() != Some("off");
    model.panels.width = width_class();
    let mut screens = Screens::default();
    screens.records.load(model);
    (opening, screens, slot)
}

fn migrate([session, scene, own, bookmark, homework]: [Option<String>; 5]) -> SavedPage {
    OldPage { session: session.unwrap_or_default(), scene, own, bookmark, homework }.into()
}

/// Stores the choices that [`open`] reads.
pub(crate) fn save_preferences(model: &Model) {
    storage::save("lang", model.lang.tag());
    storage::save("theme", model.theme.name());
    storage::save(DEPTH, if model.plain { "plain" } else { "full" });
    storage::save(LETTER_KEYS, if model.has_letter_keys { "on" } else { "off" });
}

fn content(saved: Option<SavedPage>, lang: Lang, theme: Theme) -> Opening {
    if is_live() {
        let mut model = Model::opening(lang, theme);
        live::wait_for_cluster(&mut model);
        return Opening { message_at_mount: Some(LiveMsg::Join.into()), ..Opening::of(model) };
    }
    let fragment = history::fragment();
    let is_stored_address = saved.as_ref().is_some_and(|saved| saved.address.as_ref() == Some(&fragment));
    let is_known = saved.is_some() && (is_stored_address || router::is_known(&fragment));
    let address = match Address::read(&fragment) {
        // The stored run may be further along than a link that is opened again, but the link still chooses the scene.
        Some(Ok(address)) if is_known && !router::is_written_by_page() => {
            return restore(saved, address.scene, lang, theme);
        }
        Some(Ok(address)) if !is_known => address,
        Some(Err(_)) if !is_known => {
            return Opening {
                message_at_mount: router::message(&fragment),
                ..restore(saved, None, lang, theme)
            };
        }
        _ => {
            let opening = restore(saved, None, lang, theme);
            // The Back button has to find the user's own run here, not the first screen.
            if fragment.is_empty() && !opening.model.welcome && opening.message_before_mount.is_none() {
                router::arrive("", &opening.model);
            }
            return opening;
        }
    };
    match &address.place {
        // A page opens above the stored activity.
        Place::Page(_) => Opening {
            message_at_mount: router::message(&fragment),
            ..restore(saved.map(uncovered), None, lang, theme)
        },
        Place::Run(text) if is_plain_run(text) && is_fresh() => restore(None, None, lang, theme),
        Place::Run(text) if is_plain_run(text) => open_run(&address, text, saved, lang, theme),
        place => {
            // The user's own run is suspended while the link's target is open.
            let own = saved.and_then(|saved| Model::restored(&saved, lang, theme).ok());
            // A link into the sandbox may name any partition of the default cluster.
            let has_details = address.scene.is_some() || address.explanation.why.is_some();
            let is_simple = is_newcomer() && !(*place == Place::Sandbox && has_details);
            let start = if is_simple { Model::for_newcomer } else { Model::opening };
            let model = own.unwrap_or_else(|| start(lang, theme));
            Opening { message_before_mount: Some(router::entry_message()), ..Opening::of(model) }
        }
    }
}

/// A stored page without what would cover a link's target.
fn uncovered(mut saved: SavedPage) -> SavedPage {
    saved.place.page = None;
    saved.place.dialog = None;
    if saved.place.presentation.lecture.take().is_some() {
        saved.place = Default::default();
    }
    saved
}

/// Whether the text is a run of the sandbox, and no activity.
fn is_plain_run(text: &str) -> bool {
    let is_activity =
        Challenge::is_challenge(text) || Lesson::is_lesson(text) || Consequence::read(text).is_some();
    !is_activity && Dimension::of_text(text).is_none()
}

/// Shows the run of a link. The user's own run stays within reach.
fn open_run(address: &Address, text: &str, saved: Option<SavedPage>, lang: Lang, theme: Theme) -> Opening {
    let mut model = match Model::reading(text.to_owned(), lang, theme) {
        Ok(model) => model,
        Err(what) => {
            let refusal = Some(RunMsg::Refused(what).into());
            return Opening { message_at_mount: refusal, ..restore(saved, None, lang, theme) };
        }
    };
    if let Some(saved) = &saved {
        model.restore_shell(saved);
    }
    model.borrow_instead_of(saved.map(|saved| saved.own));
    router::arrive(&history::fragment(), &model);
    model.restore_view(address.scene.as_deref());
    model.update(WhyMsg::Open(address.explanation.clone()).into());
    if let Some(lang) = address.lang {
        storage::save("lang", lang.tag());
    }
    if let Some(plain) = address.plain {
        storage::save(DEPTH, if plain { "plain" } else { "full" });
    }
    Opening::of(model)
}

/// The stored page, or else the default cluster. The frames above the user's own run follow with a message, because
/// they may need a download.
fn restore(saved: Option<SavedPage>, scene: Option<String>, lang: Lang, theme: Theme) -> Opening {
    let restored = saved.and_then(|mut saved| {
        saved.own.scene = scene.or(saved.own.scene);
        Some((Model::restored(&saved, lang, theme).ok()?, saved.place))
    });
    let Some((mut model, place)) = restored else {
        return Opening::of(if is_newcomer() {
            Model::welcoming(lang, theme)
        } else {
            Model::opening(lang, theme)
        });
    };
    if place.frames.is_empty() {
        let sync_slices = std::mem::replace(&mut model.sync_slices, SYNC_SLICES);
        model.load_stored_run();
        model.sync_slices = sync_slices;
    }
    let restore = (place != Default::default()).then(|| RestoreMsg::Place(Rc::new(place)).into());
    Opening { message_before_mount: restore, ..Opening::of(model) }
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
