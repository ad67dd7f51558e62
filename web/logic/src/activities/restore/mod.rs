//! Opens stored frames above the user's own run: after a reload, for the browser's Back button, or to continue an
//! attempt.
//!
//! The frames open from the bottom up. Each activity's `restore` enters its frame as a user would have, from the frame
//! beneath, and the model then shows the stored stage. A class is no frame, but part of the presentation. So a
//! what-if inside a class restores the presentation, then the lesson's frame, and then the what-if's, by repeating its
//! choices. The plan's screen fetches the class's cues meanwhile.

pub mod migrate;

use super::open::OpenMsg;
use super::present::plan::open_cue;
use super::{
    answer_story, challenge, claim, compare, consequence, demonstration, drawn, exercise, lesson, visit,
    what_if,
};
use crate::address::{Address, Place};
use crate::model::activity::Intent;
use crate::model::navigation::HOME;
use crate::model::opening::OpenError;
use crate::model::presentation::PlanState;
use crate::model::saved::{SavedActivity, SavedClass, SavedFrame, SavedPlace, place_of};
use crate::model::shelf::EntryKind;
use crate::model::{ActivityMsg, Effect, Model, Msg};
use serde::de::DeserializeOwned;
use std::rc::Rc;

/// The kinds of frames that are built without the frame beneath them.
const GUIDED: [&str; 7] = [
    HOME,
    lesson::saved::KIND,
    challenge::saved::KIND,
    claim::KIND,
    drawn::KIND,
    exercise::KIND,
    demonstration::KIND,
];

/// Messages that return to something stored.
#[derive(Clone, Debug, PartialEq)]
pub enum RestoreMsg {
    /// Show these frames, and what covers them.
    Place(Rc<SavedPlace>),
    /// Return to the entry of the browser's history that has this kind and link.
    Entry(EntryKind, Option<Box<Address>>),
}

impl RestoreMsg {
    /// Continues this frame in the place of the open activity.
    pub fn frame(frame: SavedFrame, model: &Model) -> RestoreMsg {
        RestoreMsg::Place(Rc::new(SavedPlace { frames: vec![frame], ..model.save_place() }))
    }
}

impl ActivityMsg for RestoreMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        match self {
            RestoreMsg::Place(place) => restore_place(model, &place),
            RestoreMsg::Entry(kind, link) => revisit(model, kind, link),
        }
    }

    fn intent(&self) -> Intent<'_> {
        match self {
            RestoreMsg::Place(place) => Intent::Restore(place),
            RestoreMsg::Entry(..) => Intent::Stay,
        }
    }

    fn waits_for_job(&self, _: &Model) -> bool {
        false
    }
}

/// Shows what a history entry showed when it was left. If the tab no longer knows that, its link decides.
fn revisit(model: &mut Model, kind: EntryKind, link: Option<Box<Address>>) -> Vec<Effect> {
    let is_own = matches!(kind, EntryKind::OwnRun(id) if model.show_run_with_id(id));
    let kind = match kind {
        EntryKind::OwnRun(_) if is_own => EntryKind::OwnRun(model.own_stage().run_id),
        EntryKind::OwnRun(_) => EntryKind::Place,
        EntryKind::Place | EntryKind::Class => kind,
    };
    let name = kind.name(link.as_ref().map(|link| &link.place));
    let mut place = match (model.shelf.place(&name), link) {
        (Some(place), _) => place,
        (None, Some(link)) if !is_own => return model.update(OpenMsg::Link(link).into()),
        (None, _) => SavedPlace::default(),
    };
    // Going back through the cards does not end a presentation, but it leaves a class.
    if model.presentation.is_on && model.presentation.plan.is_none() && place.presentation.lecture.is_none() {
        let mut lecture = model.presentation.lecture.clone();
        lecture.open_card();
        place.presentation.lecture = Some(lecture);
    }
    model.update(RestoreMsg::Place(Rc::new(place)).into())
}

fn restore_place(model: &mut Model, place: &Rc<SavedPlace>) -> Vec<Effect> {
    let SavedPlace { frames, page, presentation, dialog, suspended_card } = &**place;
    let had_notes = model.presentation.lecture.notes;
    model.presentation.restore(presentation);
    model.presentation.plan = presentation.class.clone().map(|SavedClass { address, cue, is_suspended }| {
        PlanState { address, cues: Vec::new(), index: cue, is_suspended, open_cue }
    });
    // A guided activity replaces the open one, and can take over what the student has answered there since.
    if !frames.first().is_some_and(is_guided) || !model.has_only_guided_frame() {
        model.leave_all();
    }
    model.page = None;
    model.suspended_card = suspended_card.as_deref().and_then(place_of);
    let again = Msg::from(RestoreMsg::Place(Rc::clone(place)));
    let mut effects = match frames.iter().try_for_each(|frame| restore_frame(model, frame, &again)) {
        Err(OpenError::AssetsMissing(fetches)) => return fetches,
        Err(error) => model.on_open_error(error),
        Ok(()) => Vec::new(),
    };
    if frames.first().is_some_and(|frame| frame.activity.kind == drawn::KIND) {
        // The drawing's run has replaced itself.
        model.take_notice_if(|notice| notice.key == "board.kept");
    }
    // Opening a card has reset the place within it.
    model.presentation.restore(presentation);
    if let Some(Place::Page(page)) = page.as_deref().and_then(place_of) {
        model.page = Some(page);
    }
    model.overlay.clone_from(dialog);
    effects.extend(match (had_notes, model.presentation.lecture.notes) {
        // A class opens its notes once it has its plan.
        (false, true) if presentation.class.is_none() => Some(Effect::OpenNotes),
        (true, false) => Some(Effect::CloseNotes),
        _ => None,
    });
    effects.extend([Effect::ApplyAppearance, Effect::Save]);
    effects
}

fn is_guided(frame: &SavedFrame) -> bool {
    GUIDED.contains(&frame.activity.kind.as_str())
}

fn restore_frame(model: &mut Model, frame: &SavedFrame, again: &Msg) -> Result<(), OpenError> {
    if !is_guided(frame) {
        model.finish_job();
    }
    let SavedFrame { activity, stage } = frame.clone();
    let again = again.clone();
    let depth = model.stack().count();
    match activity.kind.as_str() {
        HOME => model.restore_home(stage).map_err(OpenError::Invalid)?,
        lesson::saved::KIND => lesson::saved::restore(model, state(&activity)?, stage, again)?,
        challenge::saved::KIND => challenge::saved::restore(model, state(&activity)?, stage, again)?,
        claim::KIND => claim::restore(model, state(&activity)?, stage, again)?,
        drawn::KIND => drawn::restore(model, state(&activity)?, stage)?,
        exercise::KIND => exercise::restore(model, state(&activity)?, stage),
        kind => {
            // These build their run themselves.
            match kind {
                demonstration::KIND => demonstration::restore(model, state(&activity)?),
                compare::KIND => compare::restore(model, state(&activity)?),
                what_if::KIND => what_if::restore(model, state(&activity)?),
                answer_story::KIND => answer_story::restore(model, state(&activity)?),
                consequence::KIND => consequence::restore(model, state(&activity)?),
                visit::KIND => visit::restore(model, state(&activity)?),
                unknown => return Err(OpenError::Unknown(unknown.to_owned())),
            }
            if is_guided(frame) || model.stack().count() > depth {
                model.await_stage(stage);
            }
        }
    }
    model.continue_restoring();
    Ok(())
}

fn state<S: DeserializeOwned>(activity: &SavedActivity) -> Result<S, OpenError> {
    activity.state().ok_or_else(|| OpenError::Unknown(activity.kind.clone()))
}
