//! Moves through a comparison: each variant's opening and steps in turn, and then the result.
//!
//! Each variant has a playlist for the shown scene. This module leads from one to the next.

use super::story::{Story, moment};
use super::{Compare, Cursor, Screen, VariantRun};
use crate::model::Model;
use crate::run::playback::Report;
use crate::run::reel::playlist::{Playlist, Step};
use kraftscope_core::beats::{Beat, Position};

/// How long playback rests on a step, in milliseconds.
const HOLD_MILLIS: f64 = 3000.0;

pub(super) fn on_report(model: &mut Model, report: Report) {
    match report {
        Report::Jumped => load_playlist(model),
        Report::PlaylistEnded => show_next_variant(model),
        _ => {}
    }
}

/// Gives the reel the steps of the shown variant in the shown scene, unless it has them.
fn load_playlist(model: &mut Model) {
    let subject = model.subject();
    let Some(compare) = model.activity.get_mut::<Compare>() else { return };
    if compare.story.as_ref().is_some_and(|story| story.subject == subject) {
        return;
    }
    let Some(VariantRun { findings, .. }) = compare.run() else { return };
    let story = Story::of(model.stage.session.history(), findings, subject);
    let detail_end =
        model.stage.reel.playlist.as_ref().and_then(|playlist| playlist.detail.last()).map(Step::end);
    let steps = story.steps.iter().map(|step| Step::of(step.beat.clone(), step.last_start));
    model.stage.reel.playlist = Some(Playlist {
        start: findings.start,
        steps: steps.map(|step| Step { hold: Some(HOLD_MILLIS), ..step }).collect(),
        detail: detail(&story, detail_end),
        opening_hold: Some(HOLD_MILLIS),
        is_continued: compare.current + 1 < compare.runs.len(),
        ..Playlist::default()
    });
    compare.story = Some(story);
}

/// The unfolded beats up to `end`.
fn detail(story: &Story, end: Option<Position>) -> Vec<Step> {
    let beats = story.beats.iter().filter(|beat| end.is_some_and(|end| beat.to <= end));
    beats.map(|beat| Step::of(beat.clone(), None)).collect()
}

fn show_next_variant(model: &mut Model) {
    let Some(compare) = model.activity.get::<Compare>().filter(|it| it.screen == Screen::Story) else {
        return;
    };
    let variant = compare.current + 1;
    go_to(
        model,
        if variant < compare.runs.len() { Cursor { variant, ..Cursor::default() } } else { Cursor::RESULT },
    );
}

/// Whether nothing has happened yet in the shown variant.
pub(super) fn is_at_opening(model: &Model) -> bool {
    let run = model.activity.get::<Compare>().and_then(Compare::run);
    run.is_none_or(|run| model.shown_position() <= run.findings.start)
}

pub(super) fn cursor(model: &Model) -> Cursor {
    let Some(compare) = model.activity.get::<Compare>() else { return Cursor::default() };
    if compare.screen != Screen::Story {
        return Cursor { screen: compare.screen, ..Cursor::RESULT };
    }
    let time = (!is_at_opening(model)).then(|| model.shown_position().time);
    let later =
        model.playlist().zip(model.step_index()).map(|(playlist, index)| &playlist.steps[index + 1..]);
    let steps_before = later.into_iter().flatten().take_while(|step| Some(step.end().time) == time).count();
    Cursor { screen: Screen::Story, variant: compare.current, time, steps_before }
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
        model.recall_beat(true);
        if let Some(index) = model.step_index().filter(|_| cursor.steps_before > 0) {
            model.show_step(index.saturating_sub(cursor.steps_before));
        }
    }
}

/// Shows a variant before its first step. A scene that the user has chosen stays.
fn show_opening(model: &mut Model, variant: usize) -> Option<()> {
    let compare = model.activity.get_mut::<Compare>()?;
    let variant = variant.min(compare.runs.len().checked_sub(1)?);
    if let Some(session) = compare.runs[variant].session.take() {
        let left = &mut compare.runs[compare.current];
        left.session = Some(std::mem::replace(&mut model.stage.session, session));
        let subject = model.stage.reel.subject;
        if subject == left.findings.subject || !subject.exists(&model.stage.session.view()) {
            model.stage.reel.subject = compare.runs[variant].findings.subject;
        }
        compare.current = variant;
        compare.story = None;
        model.stage.selected = None;
        model.stage.why = None;
    }
    compare.screen = Screen::Story;
    let start = compare.runs[variant].findings.start;
    load_playlist(model);
    model.reel.playlist.as_mut()?.detail.clear();
    model.show_still(start);
    Some(())
}

fn show_end(model: &mut Model, variant: usize) {
    show_opening(model, variant);
    show_last(model, |_| true);
}

/// Shows the final frame of the last step that fits, if there is one.
fn show_last(model: &mut Model, fits: impl Fn(&Step) -> bool) {
    if let Some(index) = model.playlist().and_then(|playlist| playlist.steps.iter().rposition(fits)) {
        model.show_step(index);
    }
}

/// Lets playback start with the next step, because the user has already read the one on the screen.
pub(super) fn end_hold(model: &mut Model) {
    if !model.reel.is_moving() && model.playlist().is_some_and(|playlist| playlist.detail.is_empty()) {
        model.reel.hold(f64::INFINITY);
    }
}

/// Pauses on the previous step, which can belong to the previous variant.
pub(super) fn step_back(model: &mut Model) {
    model.playback.pause();
    let until = model.reel.shot().map_or_else(|| model.position(), |shot| shot.beat.from);
    let Cursor { screen, variant, time, .. } = cursor(model);
    match screen {
        Screen::Scale => go_to(model, Cursor::RESULT),
        Screen::Result => show_end(model, usize::MAX),
        Screen::Story if time.is_none() && variant > 0 => show_end(model, variant - 1),
        Screen::Story => {
            show_opening(model, variant);
            show_last(model, |step| step.end() <= until);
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
    let compare = model.activity.get::<Compare>()?;
    let story = compare.story.as_ref()?;
    let phase = *compare.run()?.findings.phases().get(index)?;
    let is_inside = |beat: &&Beat| match beat.is_lapse() {
        true => beat.to.time > phase.start && beat.from.time < phase.end,
        false => beat.to.time >= phase.start && moment(beat) <= phase.end,
    };
    let start = story.beats.iter().find(is_inside)?.from;
    model.reel.playlist.as_mut()?.detail =
        detail(story, story.beats.iter().rfind(is_inside).map(|beat| beat.to));
    model.show_still(start);
    model.playback.play();
    model.start_beat(|| true);
    Some(())
}
