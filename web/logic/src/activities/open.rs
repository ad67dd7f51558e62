//! Finds the activity that a link, a file or a bookmark belongs to, and opens it.

use crate::activities::challenge::ChallengeMsg;
use crate::activities::challenge::task::TaskMsg;
use crate::activities::claim::ClaimMsg;
use crate::activities::compare::CompareMsg;
use crate::activities::consequence;
use crate::activities::drawn::DrawnMsg;
use crate::activities::exercise::ExerciseMsg;
use crate::activities::lesson::LessonMsg;
use crate::activities::lesson::passage::{OpenPassage, Start};
use crate::address::{Address, Page, Place};
use crate::model::activity::Intent;
use crate::model::{ActivityMsg, Effect, LinkMsg, Model, Msg, Overlay, PageMsg, RunMsg};
use kraftscope_core::compare::Dimension;
use kraftscope_core::scenario::stand_ins;
use kraftscope_grading::Task;
use kraftscope_tutorials::plan::Edits;
use kraftscope_tutorials::{Challenge, Lesson};
use kraftscope_whiteboard::Drawing;
use kraftscope_words::consequence::Consequence;

/// Messages that may open any activity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OpenMsg {
    /// Navigate to this address.
    Link(Box<Address>),
    /// Open this text, in whichever format it is.
    Text(String),
    /// Play the decision with which this run ends, above the current activity.
    Decision(String),
}

impl ActivityMsg for OpenMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        match self {
            OpenMsg::Link(address) => go(model, *address),
            OpenMsg::Text(text) => open_text(model, text),
            OpenMsg::Decision(run) => consequence::open(model, run, None),
        }
    }

    fn intent(&self) -> Intent<'_> {
        match self {
            OpenMsg::Link(address) => Intent::Visit(&address.place),
            OpenMsg::Text(_) | OpenMsg::Decision(_) => Intent::Use,
        }
    }

    fn waits_for_job(&self, _: &Model) -> bool {
        !matches!(self, OpenMsg::Link(_))
    }
}

/// Something that a link can lead to. A [`Place`] cannot do this itself, because its layer knows no activity.
pub trait Open {
    /// The message that opens it.
    fn open(self) -> Msg;
}

impl Open for Place {
    fn open(self) -> Msg {
        match self {
            Place::Run(text) => OpenMsg::Text(text).into(),
            Place::Lesson(name, None) => LessonMsg::Open(name).into(),
            Place::Lesson(name, Some(card)) => LessonMsg::OpenAt(name, card.saturating_sub(1)).into(),
            Place::Passage(name, card) => OpenPassage { name, card, start: Start::Answer }.into(),
            Place::Challenge(name) => ChallengeMsg::Open(name).into(),
            Place::Claim(name) => ClaimMsg::Open(name).into(),
            Place::Home => PageMsg::Home.into(),
            Place::Sandbox => PageMsg::Sandbox.into(),
            Place::Page(page) => PageMsg::Show(page).into(),
            Place::Incident(..) | Place::Lab(..) | Place::Drill(..) => ExerciseMsg::Open(self).into(),
            Place::Drawn(drawing, continuation) => DrawnMsg::Find(drawing, continuation).into(),
            Place::Task(text) => TaskMsg::Open(text).into(),
            Place::Answer(text) => TaskMsg::Check(text).into(),
        }
    }
}

fn go(model: &mut Model, address: Address) -> Vec<Effect> {
    let mut effects = Vec::new();
    if let Some(lang) = address.lang.filter(|lang| *lang != model.lang) {
        // Load the translations first, because only one message can be deferred.
        effects = model.translate(lang, OpenMsg::Link(Box::new(address.clone())));
        if model.lang != lang {
            return effects;
        }
    }
    // The whole link waits for a lesson's drawings, so that it keeps its card.
    if let Place::Run(text) = &address.place
        && let Err(error) = model.with_histories(text, OpenMsg::Link(Box::new(address.clone())))
    {
        effects.extend(model.on_open_error(error));
        return effects;
    }
    model.plain = address.plain.unwrap_or(model.plain);
    model.presentation.plan = None;
    // Its commands are for the run that is being left.
    model.overlay.take_if(|overlay| *overlay == Overlay::Search);
    let is_run = matches!(address.place, Place::Run(_));
    effects.push(Effect::ApplyAppearance);
    if model.page.is_some() && !model.welcome && model.place_of_activity().as_ref() == Some(&address.place) {
        model.page = None;
        effects.push(Effect::Save);
    } else {
        effects.extend(model.update(address.place.open()));
    }
    if let Some((card, lesson)) = address.card.zip(model.activity.lesson())
        && lesson.own.is_some()
    {
        effects.extend(LessonMsg::Card(card.clamp(1, lesson.cards.len()) - 1).apply(model));
    }
    if is_run && !model.is_guided() {
        model.sequence_view.is_open = false;
        model.restore_view(address.scene.as_deref());
    } else if let Some(scene) = address.scene {
        let _ = model.show_named_scene(&scene);
    }
    model.wanted_explanation = address.explanation;
    effects
}

fn open_text(model: &mut Model, text: String) -> Vec<Effect> {
    match text {
        _ if Edits::is_edits(&text) => model.show_page(Page::Plan(text)),
        _ if let Some(found) = Consequence::read(&text) => {
            consequence::open(model, found.run, Some(found.harm))
        }
        _ if Dimension::of_text(&text).is_some() => CompareMsg::Load(text).apply(model),
        _ if Challenge::is_challenge(&text) => open_authored(model, ChallengeMsg::Play(text.clone()), &text),
        _ if Lesson::is_lesson(&text) => open_authored(model, LessonMsg::Read(text.clone()), &text),
        _ if Task::is_task(&text) => TaskMsg::Open(text).apply(model),
        _ if text.starts_with("drawing ") || Drawing::parse(&text).is_ok() => {
            model.update(PageMsg::Show(Page::Whiteboard(text)).into())
        }
        _ if text.trim_start().starts_with("http") => read_link(model, &text),
        _ => model.update_run(RunMsg::Load(text)),
    }
}

fn open_authored(model: &mut Model, open: impl ActivityMsg, text: &str) -> Vec<Effect> {
    let effects = open.apply(model);
    model.report_stand_in(stand_ins(text).first());
    effects
}

/// Follows the link in a file, whose lines a mail client may have wrapped.
fn read_link(model: &mut Model, text: &str) -> Vec<Effect> {
    let fragment = text.split_once('#').map(|(_, fragment)| fragment).unwrap_or_default();
    match Address::read(fragment) {
        Some(Ok(address)) => go(model, address),
        Some(Err(why)) => model.update_link(LinkMsg::Lost(why)),
        None => model.reject_files(),
    }
}

/// The page after a reload.
#[cfg(any(test, feature = "testing"))]
pub fn reloaded(model: &Model) -> Model {
    let json = serde_json::to_string(&model.save()).expect("JSON");
    let saved: crate::model::saved::SavedPage = serde_json::from_str(&json).expect("a stored page");
    let mut later = Model::restored(&saved, model.lang, model.theme).expect("a stored run");
    later.coursework.records.clone_from(&model.coursework.records);
    later.send(super::restore::RestoreMsg::Place(saved.place.into()));
    later.finish_job();
    later
}
