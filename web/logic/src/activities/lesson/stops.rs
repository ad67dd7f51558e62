//! The stops of a presented card: its text, with the question if it has one; its script, beat by beat; the verdict on
//! the class's answer; and the conclusion. A key beat shares its press with the stop after it, whose picture is the same.
//!
//! The stops use the lesson's own progress, so the lesson stays on the same card when the presentation ends.

use super::LessonState;
use crate::model::presentation::{Cue, Lecture};
use crate::model::{Context, Model};
use kraftscope_core::beats::{self, Beat, Position};

/// A point at which a presented lesson pauses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// The text of a card without a question, before anything happens.
    Opening,
    /// The text and the question, while the audience votes.
    Asked,
    /// The script is playing.
    Watched,
    /// The answer and its explanation.
    Answered,
    /// The outcome of the script.
    Seen,
    /// A goal that the audience reaches by directing the speaker.
    Goal,
    /// The summary's sequence, which has the whole screen.
    Sequence,
    /// The summary.
    Summary,
}

impl Stop {
    /// The name used in the page's markup.
    pub const fn name(self) -> &'static str {
        match self {
            Stop::Opening => "said",
            Stop::Asked => "asked",
            Stop::Answered => "answered",
            Stop::Watched => "watched",
            Stop::Seen => "seen",
            Stop::Goal => "sought",
            Stop::Sequence => "sequence",
            Stop::Summary => "learned",
        }
    }

    /// The sequence instead of this stop, if a summary shows one.
    pub(super) fn or_sequence(self, sums_up: bool, model: &Model) -> Stop {
        if sums_up && model.shows_sequence() { Stop::Sequence } else { self }
    }
}

impl LessonState {
    /// The card's current stop. `watched` is true while its script plays.
    fn stop(&self, watched: bool, lecture: &Lecture) -> Stop {
        let card = self.now();
        let progress = self.progress();
        let asks = self.open_question().is_some();
        let scene_text = if progress.ran { &card.after } else { &card.before };
        let read = lecture.is_past_opening || scene_text.text.is_empty();
        if watched {
            Stop::Watched
        } else if card.sums_up() {
            Stop::Summary
        } else if asks {
            Stop::Asked
        } else if progress.ran && card.predict.is_some() && !lecture.is_past_answer {
            Stop::Answered
        } else if card.goal.is_some() && (progress.ran || card.script.is_empty()) && read {
            Stop::Goal
        } else if progress.ran {
            Stop::Seen
        } else {
            Stop::Opening
        }
    }

    /// The first and last planned card of this lesson. `None` if the lecturer has opened another lesson.
    pub fn planned_cards(&self, cx: &Context) -> Option<(usize, usize)> {
        let Cue::Lesson(name, text, first, last) = cx.cue()? else { return None };
        (self.chapter.name == name || self.own.as_deref() == Some(text)).then_some((*first, *last))
    }

    /// The summary whose sequence follows the planned cards although they end earlier. They must be at least half of the
    /// lesson, and the plan must not return to it, because the sequence could answer a later question.
    pub(crate) fn closing_sequence(&self, cx: &Context) -> Option<usize> {
        let (first, last) = self.planned_cards(cx)?;
        let lesson = &self.lesson;
        let plan = cx.presentation.plan.as_ref()?;
        let Cue::Lesson(_, text, ..) = cx.cue()? else { return None };
        let returns = plan.cues[plan.index + 1..]
            .iter()
            .any(|cue| matches!(cue, Cue::Lesson(_, other, ..) if other == text));
        let summary = lesson.cards.len() - 1;
        let has_sequence = lesson.has_recap(summary);
        (has_sequence && last < summary && 2 * (last + 1 - first) >= summary && !returns).then_some(summary)
    }

    /// The 0-based card at which the presented lesson begins.
    pub(super) fn first_card(&self, cx: &Context) -> usize {
        self.planned_cards(cx).map_or(0, |(first, _)| first)
    }

    /// The stop of a presented card. A summary's sequence counts as the summary.
    pub(super) fn presented_stop(&self, cx: &Context) -> Option<Stop> {
        let is_watched = cx.playback.end().is_some() && !self.has_played_key_beat(cx);
        (cx.presentation.is_on && !cx.shows_slide()).then(|| self.stop(is_watched, &cx.presentation.lecture))
    }

    /// Whether the picture has come to rest on the card's key beat. A task ends with its goal instead.
    fn has_played_key_beat(&self, cx: &Context) -> bool {
        self.now().goal.is_none() && has_shown_key_beat(cx)
    }
}

/// Whether the key beat is on the screen, and its motion has ended.
pub(super) fn has_shown_key_beat(cx: &Context) -> bool {
    !cx.reel.is_moving() && cx.shows_key_beat()
}

/// The first and last planned card of the open lesson.
pub fn planned_cards(model: &Model) -> Option<(usize, usize)> {
    model.activity.lesson()?.planned_cards(model)
}

/// The summary whose sequence follows those cards.
pub(crate) fn closing_sequence(model: &Model) -> Option<usize> {
    model.activity.lesson()?.closing_sequence(model)
}

/// The presentation's current stop in its lesson.
pub fn stop(model: &Model) -> Option<Stop> {
    let lesson = model.activity.lesson()?;
    Some(lesson.presented_stop(model)?.or_sequence(lesson.now().sums_up(), model))
}

/// The beat that the next press shows, while a script or a solution is stepped through.
pub fn coming_beat(model: &Model) -> Option<Beat> {
    if let Some(mut steps) = model.coming_steps() {
        return steps.next()?.beat().cloned();
    }
    let history = model.session.history();
    let end = model.playback.end()?;
    let from = model.reel.shot().map_or_else(|| Position::of(history), |shot| shot.beat.to);
    let to = Position { event: end, time: history.time_of(end)? };
    beats::between(history, model.subject(), (from, to), false).into_iter().next()
}
