//! Plays a card by its `beats` block: in folded steps, and only as far as its key beat.
//!
//! The steps apply while the stage shows the card's own run in its own scene. Otherwise, and on a card without such a
//! block, the reel finds the beats as it does in the sandbox.

use super::{LessonState, ends_with_idle_wait, is_card_concluded};
use crate::i18n::caption::{self, Caption};
use crate::model::{Model, Notice};
use crate::run::reel::{Next, Shot};
use crate::run::same::Same;
use kraftscope_core::beats::{Beat, Position, Stretch, Subject};
use kraftscope_core::history::Intervention;
use kraftscope_scenes::storyboard::{BeatStep, Storyboard};
use kraftscope_tutorials::Lesson;
use std::rc::Rc;

/// A card's storyboard, and the run that it describes.
#[derive(Debug)]
pub(super) struct CardStoryboard {
    storyboard: Storyboard,
    subject: Subject,
    interventions: Vec<Intervention>,
}

impl CardStoryboard {
    fn of(lesson: &Lesson, card: usize) -> Result<CardStoryboard, String> {
        let run = lesson.card_run(card)?;
        Ok(CardStoryboard {
            storyboard: run.storyboard(&lesson.cards[card])?,
            subject: run.subject,
            interventions: run.history.interventions().to_vec(),
        })
    }
}

/// Computes the steps of the open card. If its `beats` block is wrong, the page reports it, and every beat plays.
pub(super) fn load_storyboard(model: &mut Model) {
    let Some(state) = model.activity.get_mut::<LessonState>() else { return };
    state.storyboard = None;
    if state.now().beats.is_empty() {
        return;
    }
    match CardStoryboard::of(&state.lesson, state.index) {
        Ok(storyboard) => state.storyboard = Some(Same::new(storyboard)),
        Err(what) => model.notify(Notice::refusal(what)),
    }
}

/// The card's storyboard, if it applies to what is on the stage.
fn storyboard(model: &Model) -> Option<&Storyboard> {
    let state = model.activity.get::<LessonState>()?;
    let card = state.storyboard.as_ref()?;
    let is_own_attempt = state.is_acting() && model.playback.end().is_none() && !state.progress().shown;
    let applies = !is_own_attempt
        && model.followed.is_none()
        && model.subject() == card.subject
        && card.interventions.starts_with(model.session.interventions());
    applies.then_some(&card.storyboard)
}

/// The beat on which the card rests.
pub(super) fn key_beat(model: &Model) -> Option<&Beat> {
    Some(&storyboard(model)?.key_step()?.beat)
}

/// Whether the card has concluded, and the cursor is still at its key beat.
pub(super) fn rests_on_key_beat(model: &Model) -> bool {
    model.playback.end().is_none() && key_beat(model).is_some_and(|key| key.to.event == model.session.event())
}

/// Whether the key beat is on the screen.
pub(super) fn shows_key_beat(model: &Model) -> bool {
    model.reel.shot().is_some_and(|shot| key_beat(model) == Some(&shot.beat))
}

/// The caption that the author wrote for this step.
pub(super) fn authored_caption(model: &Model, beat: &Beat) -> Option<Caption> {
    step_of(model, beat)?.caption.as_deref().map(caption::authored)
}

/// The steps that the playing script has yet to show, if it has a storyboard.
pub(super) fn coming_steps(model: &Model) -> Option<impl Iterator<Item = &BeatStep>> {
    let end = model.playback.end()?;
    let shown = model.reel.shot().map_or_else(|| model.position(), |shot| shot.beat.to);
    let steps = storyboard(model)?.played().iter();
    Some(steps.filter(move |step| shown < step.beat.to && step.beat.to.event <= end))
}

/// Starts the next step. Returns `None` if the reel has to find the next beat instead.
pub(super) fn start_card_step(model: &mut Model) -> Option<Next> {
    let next = coming_steps(model)?.next().map(|step| step.beat.clone());
    let Some(beat) = next else { return Some(Next::End) };
    model.reel.start_known(&mut model.session, beat);
    fold_shot(model);
    Some(Next::Started)
}

/// Tells the reel if the beat that it has just put on the screen is a folded step.
fn fold_shot(model: &mut Model) {
    let last_start = model.reel.shot().and_then(|shot| step_of(model, &shot.beat)?.last_start);
    if let Some(last_start) = last_start {
        model.reel.fold(&mut model.session, last_start);
    }
}

fn step_of<'a>(model: &'a Model, beat: &Beat) -> Option<&'a BeatStep> {
    storyboard(model)?.steps.iter().find(|step| step.beat == *beat)
}

/// The steps that start before `until`, if the storyboard reaches that far.
fn card_steps_before(model: &Model, until: Position) -> Option<Vec<Rc<Beat>>> {
    let state = model.activity.get::<LessonState>()?;
    if until < state.start || until.event > state.ends {
        return None;
    }
    let steps = storyboard(model)?.played().iter().take_while(|step| step.beat.from < until);
    Some(steps.map(|step| Rc::new(step.beat.clone())).collect())
}

/// Shows the last frame of the step or the beat before `until`.
pub(super) fn show_beat_before(model: &mut Model, until: Position) {
    if let Some(steps) = card_steps_before(model, until) {
        let floor = model.permissions().floor;
        let time = model.reel.show_last(&mut model.session, &mut model.playback, steps, floor);
        model.player.jump(time);
    } else {
        model.show_before(until);
    }
    fold_shot(model);
}

/// Shows the step that ends at the cursor again, or else searches for the latest beat.
pub(super) fn recall_step(model: &mut Model, is_exact: bool) {
    let steps = storyboard(model).map(Storyboard::played).unwrap_or_default();
    if let Some(step) = steps.iter().rfind(|step| step.beat.to.event == model.session.event()) {
        show_beat_before(model, step.beat.to);
        hide_idle_wait(model);
    } else if is_card_concluded(model) {
        model.start_recall(Stretch { until: Some(model.position()), workload: false }, is_exact);
    } else {
        model.start_recall(model.stretch(), is_exact);
    }
}

pub(super) fn show_recalled(model: &mut Model, shot: Option<Shot>, is_exact: bool) {
    model.show_recalled(shot, is_exact);
    hide_idle_wait(model);
}

fn hide_idle_wait(model: &mut Model) {
    if is_card_concluded(model) && ends_with_idle_wait(model) {
        model.reel.clear(&mut model.playback);
    }
}
