//! Moves through a comparison: each variant's opening and steps in turn, and then the result.
//!
//! The current step is not stored. It follows from the session's cursor, so any seek keeps it right.

use super::story::{Step, Story, moment};
use super::{Compare, Cursor, Screen};
use crate::model::Model;
use crate::run::reel::Next;
use kraftscope_core::beats::{Beat, Position};
use std::rc::Rc;

/// How long playback rests on a step, in milliseconds.
const HOLD_MILLIS: f64 = 3000.0;

/// The story of the shown variant in the shown scene.
fn story(model: &mut Model) -> Option<Rc<Story>> {
    let subject = model.subject();
    let compare = model.activity.get_mut::<Compare>()?;
    if compare.story.as_ref().is_none_or(|story| story.subject != subject) {
        let story = Story::of(model.session.history(), &compare.run()?.findings, subject);
        compare.story = Some(Rc::new(story));
    }
    compare.story.clone()
}

/// The end of what is on the screen.
fn shown(model: &Model) -> Position {
    model.reel.shot().map_or_else(|| model.position(), |shot| shot.beat.to)
}

/// Whether nothing has happened yet in the shown variant.
pub(super) fn is_at_opening(model: &Model) -> bool {
    let run = model.activity.get::<Compare>().and_then(Compare::run);
    run.is_none_or(|run| shown(model) <= run.findings.start)
}

pub(super) fn cursor(model: &Model) -> Cursor {
    let Some(compare) = model.activity.get::<Compare>() else { return Cursor::default() };
    if compare.screen != Screen::Story {
        return Cursor { screen: compare.screen, ..Cursor::RESULT };
    }
    let time = (!is_at_opening(model)).then(|| shown(model).time);
    Cursor { screen: Screen::Story, variant: compare.current, time }
}

pub(super) fn go_to(model: &mut Model, cursor: Cursor) {
    if cursor.screen != Screen::Story {
        show_end(model, usize::MAX);
        if let Some(compare) = model.activity.get_mut::<Compare>() {
            compare.screen = cursor.screen;
            compare.is_revealed = true;
        }
        return;
    }
    show_opening(model, cursor.variant);
    if let Some(time) = cursor.time.filter(|time| *time >= model.session.now()) {
        model.session.seek_time(time);
        model.session.wait(time);
        model.follow();
        recall(model);
    }
}

/// Shows a variant before its first step. A scene that the user has chosen stays.
fn show_opening(model: &mut Model, variant: usize) -> Option<()> {
    let compare = model.activity.get_mut::<Compare>()?;
    let variant = variant.min(compare.runs.len().checked_sub(1)?);
    if let Some(session) = compare.runs[variant].session.take() {
        let left = &mut compare.runs[compare.current];
        left.session = Some(std::mem::replace(&mut model.session, session));
        let subject = model.reel.subject;
        if subject == left.findings.subject || !subject.exists(&model.session.view()) {
            model.reel.subject = compare.runs[variant].findings.subject;
        }
        compare.current = variant;
        compare.story = None;
        model.selected = None;
        model.why = None;
    }
    compare.screen = Screen::Story;
    compare.detail = None;
    let start = compare.runs[variant].findings.start;
    seek(model, start);
    Some(())
}

fn seek(model: &mut Model, position: Position) {
    model.session.seek(position.event);
    model.session.wait(position.time);
    model.follow();
}

fn show_end(model: &mut Model, variant: usize) {
    show_opening(model, variant);
    show_last(model, |_| true);
}

/// Shows the final frame of the last step that fits, if there is one.
fn show_last(model: &mut Model, fits: impl Fn(&Beat) -> bool) -> Option<()> {
    let story = story(model)?;
    let step = story.steps.iter().rfind(|step| fits(&step.beat))?;
    let time =
        model.reel.show_last(&mut model.session, &mut model.playback, vec![Rc::new(step.beat.clone())], None);
    fold(model, step);
    model.session.wait(time);
    model.player.jump(time);
    Some(())
}

fn fold(model: &mut Model, step: &Step) {
    if let Some(last_start) = step.last_start {
        model.reel.fold(&mut model.session, last_start);
    }
}

/// Shows the step that ends at the cursor's time again.
pub(super) fn recall(model: &mut Model) {
    let time = shown(model).time;
    if !is_at_opening(model) {
        show_last(model, |beat| beat.to.time == time);
    }
}

pub(super) fn start_next(model: &mut Model) -> Next {
    let position = shown(model);
    let Some(story) = story(model) else { return Next::End };
    let Some(compare) = model.activity.get_mut::<Compare>().filter(|it| it.screen == Screen::Story) else {
        return Next::End;
    };
    compare.held = 0.0;
    if let Some(end) = compare.detail {
        if let Some(beat) = story.beats.iter().find(|beat| position < beat.to && beat.to <= end) {
            model.reel.start_known(&mut model.session, beat.clone());
            return Next::Started;
        }
        compare.detail = None;
        if model.playback.is_playing() {
            return Next::End;
        }
    }
    let next = compare.current + 1;
    if let Some(step) = story.steps.iter().find(|step| position < step.beat.to) {
        model.reel.start_known(&mut model.session, step.beat.clone());
        fold(model, step);
        Next::Started
    } else if next < compare.runs.len() {
        show_opening(model, next);
        Next::Started
    } else {
        go_to(model, Cursor::RESULT);
        Next::End
    }
}

/// Returns whether playback has rested long enough.
pub(super) fn hold(model: &mut Model, wall: f64) -> bool {
    match model.activity.get_mut::<Compare>() {
        Some(compare) if compare.detail.is_none() => {
            compare.held += wall;
            compare.held >= HOLD_MILLIS
        }
        _ => model.reel.hold(wall),
    }
}

pub(super) fn show_before(model: &mut Model, until: Position) {
    let Cursor { screen, variant, time } = cursor(model);
    match screen {
        Screen::Scale => go_to(model, Cursor::RESULT),
        Screen::Result => show_end(model, usize::MAX),
        Screen::Story if time.is_none() && variant > 0 => show_end(model, variant - 1),
        Screen::Story => {
            show_opening(model, variant);
            show_last(model, |beat| beat.to <= until);
        }
    }
}

/// Goes to a variant's opening, or plays the beats of one of its phases.
pub(super) fn show_phase(model: &mut Model, variant: usize, phase: Option<usize>) {
    model.playback.pause();
    show_opening(model, variant);
    if let Some(phase) = phase {
        play_phase(model, phase);
    }
}

fn play_phase(model: &mut Model, index: usize) -> Option<()> {
    let story = story(model)?;
    let compare = model.activity.get_mut::<Compare>()?;
    let phase = *compare.run()?.findings.phases().get(index)?;
    let is_inside = |beat: &&Beat| match beat.is_lapse() {
        true => beat.to.time > phase.start && beat.from.time < phase.end,
        false => beat.to.time >= phase.start && moment(beat) <= phase.end,
    };
    let first = story.beats.iter().find(is_inside)?;
    compare.detail = story.beats.iter().rfind(is_inside).map(|beat| beat.to);
    seek(model, first.from);
    model.playback.play();
    start_next(model);
    Some(())
}
