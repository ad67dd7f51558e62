//! The stops of a presented card: its text, with the question if it has one; its script, beat by beat; the verdict on
//! the class's answer; and the conclusion. A key beat shares its press with the stop after it, whose picture is the same.
//!
//! The stops use the lesson's own progress, so the lesson stays on the same card when the presentation ends.

use super::{LessonMsg, LessonState, stories};
use crate::activities::answer_story;
use crate::model::presentation::{Cue, Lecture};
use crate::model::{ActivityMsg, Effect, Model, PresentMsg, TimeMsg};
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
}

pub(super) fn on_remote(model: &mut Model, msg: PresentMsg) -> Vec<Effect> {
    let asking = model.activity.get::<LessonState>().filter(|state| state.open_question().is_some());
    let options = asking.map(|state| state.now().option_order());
    match (msg, stop(model)) {
        (PresentMsg::Advance(pressed), Some(stop)) => next_stop(model, stop, &pressed),
        (PresentMsg::Back(_), Some(stop)) => previous_stop(model, stop),
        (PresentMsg::Begin, _) => begin_again(model),
        (PresentMsg::Vote(number @ 1..), _) if let Some(options) = options => {
            if let Some(&choice) = options.get(usize::from(number) - 1) {
                let lecture = &mut model.presentation.lecture;
                lecture.vote = (lecture.vote != Some(choice)).then_some(choice);
            }
            Vec::new()
        }
        (PresentMsg::Toggle, _) if !model.presentation.is_on => {
            reopen_question(model);
            model.begin_lecture()
        }
        (msg, _) => model.on_present(msg),
    }
}

/// Lets a class answer the card's question, unless its script has run.
pub(crate) fn reopen_question(model: &mut Model) {
    if let Some(state) = model.activity.get_mut::<LessonState>().filter(|state| !state.progress().ran) {
        state.progress_mut().reopen();
    }
}

/// The first and last planned card of the open lesson. `None` if the lecturer has opened another lesson.
pub fn planned_cards(model: &Model) -> Option<(usize, usize)> {
    let (Cue::Lesson(name, text, first, last), state) = (model.cue()?, model.activity.get::<LessonState>()?)
    else {
        return None;
    };
    (state.chapter.name == name || state.own.as_deref() == Some(text)).then_some((*first, *last))
}

/// The summary whose sequence follows the planned cards although they end earlier. They must be at least half of the
/// lesson, and the plan must not return to it, because the sequence could answer a later question.
pub(crate) fn closing_sequence(model: &Model) -> Option<usize> {
    let (first, last) = planned_cards(model)?;
    let lesson = &model.activity.get::<LessonState>()?.lesson;
    let plan = model.presentation.plan.as_ref()?;
    let Cue::Lesson(_, text, ..) = model.cue()? else { return None };
    let returns = plan.cues[plan.index + 1..]
        .iter()
        .any(|cue| matches!(cue, Cue::Lesson(_, other, ..) if other == text));
    let summary = lesson.cards.len() - 1;
    let has_sequence = lesson.has_recap(summary);
    (has_sequence && last < summary && 2 * (last + 1 - first) >= summary && !returns).then_some(summary)
}

/// The presentation's current stop in its lesson.
pub fn stop(model: &Model) -> Option<Stop> {
    if !model.presentation.is_on || model.shows_slide() {
        return None;
    }
    let state = model.activity.get::<LessonState>()?;
    if state.now().sums_up() && model.shows_sequence() {
        return Some(Stop::Sequence);
    }
    Some(
        state
            .stop(model.playback.end().is_some() && !has_played_key_beat(model), &model.presentation.lecture),
    )
}

/// Whether the picture has come to rest on the card's key beat. A task ends with its goal instead.
fn has_played_key_beat(model: &Model) -> bool {
    let has_goal = model.profile().goal.is_some();
    !has_goal && !model.reel.is_moving() && model.shows_key_beat()
}

/// Goes to the lesson's next stop. `pressed` identifies the key, because the space bar plays and pauses.
fn next_stop(model: &mut Model, stop: Stop, pressed: &TimeMsg) -> Vec<Effect> {
    if *pressed == TimeMsg::Toggle && matches!(stop, Stop::Watched | Stop::Goal) {
        return model.update_time(TimeMsg::Toggle);
    }
    if has_played_key_beat(model) {
        model.skip();
    }
    let Some(state) = model.activity.get::<LessonState>() else { return Vec::new() };
    let seeks = state.now().goal.is_some();
    let reached = state.progress().reached;
    let plays = !state.now().script.is_empty();
    let shows = !state.now().after.text.is_empty() || seeks;
    let is_last = planned_cards(model).is_some_and(|(_, last)| state.index >= last);
    if maybe_turn_row(model, 1) {
        return Vec::new();
    }
    match stop {
        Stop::Opening if seeks && !plays => turn(model, true),
        Stop::Opening if plays => run_card(model, pressed),
        Stop::Asked => {
            let revealed = reveal(model);
            let shown = match stories::of_answer(model) {
                Some(story) => {
                    answer_story::open(model, story, Some(PresentMsg::Advance(TimeMsg::Forward).into()))
                }
                None => run_card(model, pressed),
            };
            [revealed, shown].concat()
        }
        Stop::Answered if shows => pass_answer(model, true),
        Stop::Watched => model.update_time(TimeMsg::Forward),
        Stop::Seen if seeks => turn(model, true),
        Stop::Goal if !reached => {
            let effects = LessonMsg::Solve.apply(model);
            model.presentation.lecture.is_past_opening = true;
            effects
        }
        Stop::Sequence if model.next_row().is_some() => model.update_time(pressed.clone()),
        Stop::Sequence if closing_sequence(model).is_none() => show_sequence(model, false),
        Stop::Sequence | Stop::Summary => model.turn_cue(false),
        _ if is_last && let Some(summary) = closing_sequence(model) => {
            open_card(model, LessonMsg::Card(summary))
        }
        _ if is_last => model.turn_cue(false),
        Stop::Opening | Stop::Answered | Stop::Seen | Stop::Goal => open_card(model, LessonMsg::Next),
    }
}

/// Goes to the previous stop, or to the previous card from a card's first stop.
fn previous_stop(model: &mut Model, stop: Stop) -> Vec<Effect> {
    if maybe_turn_row(model, -1) {
        return Vec::new();
    }
    let first = first_card(model);
    let Some(state) = model.activity.get::<LessonState>() else { return Vec::new() };
    let ran = state.progress().ran;
    let asks = state.now().predict.is_some();
    let scene_text = if ran { &state.now().after } else { &state.now().before };
    match stop {
        Stop::Summary if state.lesson.shows_sequence(state.index) => show_sequence(model, true),
        Stop::Sequence | Stop::Watched if walks_rows(model) => model.update_time(TimeMsg::Back),
        Stop::Goal if !scene_text.text.is_empty() => turn(model, false),
        Stop::Seen | Stop::Goal if asks && !state.progress().reached => pass_answer(model, false),
        Stop::Watched if model.reel.shot().is_some() => step_back(model),
        Stop::Seen | Stop::Answered if model.reel.shot().is_some() && state.now().goal.is_none() => {
            step_back(model)
        }
        Stop::Watched | Stop::Answered | Stop::Seen | Stop::Goal if ran => open_card(model, LessonMsg::Again),
        _ if state.index > first => turn_back(model),
        _ => model.turn_cue(true),
    }
}

/// Shows the next or the previous row of a summary's sequence. Returns whether there is one.
fn maybe_turn_row(model: &mut Model, by: isize) -> bool {
    let rows = model.sequence().map_or(0, |sequence| sequence.rows.len());
    let row = model.summary_row().and_then(|row| row.checked_add_signed(by)).filter(|row| *row < rows);
    model.presentation.lecture.row = row.unwrap_or(model.presentation.lecture.row);
    row.is_some()
}

/// Whether the speaker is going through a sequence row by row, and has left its first row.
fn walks_rows(model: &Model) -> bool {
    model.shows_sequence()
        && model.sequence_options().current > Some(0)
        && (model.sequence_view.hides_values || model.next_row().is_some())
}

fn show_sequence(model: &mut Model, is_shown: bool) -> Vec<Effect> {
    model.sequence_view.is_open = is_shown;
    model.presentation.lecture.row = usize::MAX;
    Vec::new()
}

/// Shows the previous beat, or the card's start instead of the moment before its first beat.
fn step_back(model: &mut Model) -> Vec<Effect> {
    let mut effects = model.update_time(TimeMsg::Back);
    // The first step back from the script's end leads to the key beat, which was on the screen already.
    if has_played_key_beat(model) {
        effects = model.update_time(TimeMsg::Back);
    }
    if model.reel.shot().is_none() && model.job.is_none() {
        return open_card(model, LessonMsg::Again);
    }
    effects
}

/// The 0-based card at which the presented lesson begins.
pub(super) fn first_card(model: &Model) -> usize {
    planned_cards(model).map_or(0, |(first, _)| first)
}

fn begin_again(model: &mut Model) -> Vec<Effect> {
    let first = first_card(model);
    let Some(state) = model.activity.get_mut::<LessonState>() else { return Vec::new() };
    state.index = first;
    open_card(model, LessonMsg::Again)
}

fn turn(model: &mut Model, is_past_opening: bool) -> Vec<Effect> {
    model.presentation.lecture.is_past_opening = is_past_opening;
    Vec::new()
}

fn pass_answer(model: &mut Model, is_past_answer: bool) -> Vec<Effect> {
    model.presentation.lecture.is_past_answer = is_past_answer;
    turn(model, false)
}

/// Starts the card's script: the space bar plays it, and any other key shows its first beat.
fn run_card(model: &mut Model, pressed: &TimeMsg) -> Vec<Effect> {
    model.presentation.lecture.is_past_opening = false;
    let effects = LessonMsg::Run.apply(model);
    if *pressed != TimeMsg::Toggle && model.playback.end().is_some() {
        model.next_beat();
    }
    effects
}

/// Opens a card with its answer cleared, because the audience has not seen the speaker's earlier answers.
fn open_card(model: &mut Model, msg: LessonMsg) -> Vec<Effect> {
    let effects = msg.apply(model);
    if let Some(state) = model.activity.get_mut::<LessonState>() {
        state.progress_mut().reopen();
    }
    effects
}

/// Goes to the end of the previous card.
fn turn_back(model: &mut Model) -> Vec<Effect> {
    let card = model.profile().card.map(|(_, card)| card);
    let msg = match planned_cards(model) {
        Some((_, last)) if card == closing_sequence(model) => LessonMsg::Card(last),
        _ => LessonMsg::Previous,
    };
    [open_card(model, msg), finish_card(model)].concat()
}

/// Goes to the last stop of the card that has just opened, if that only requires playing its script.
pub(crate) fn finish_card(model: &mut Model) -> Vec<Effect> {
    let mut effects = Vec::new();
    let Some(state) = model.activity.get::<LessonState>() else { return effects };
    model.stage.sequence_view.is_open &= !state.now().sums_up();
    if state.now().goal.is_none() && !state.now().script.is_empty() {
        model.presentation.lecture.is_past_answer = !state.now().after.text.is_empty();
        effects.extend(reveal(model));
        effects.extend(LessonMsg::Run.apply(model));
        effects.extend(LessonMsg::Skip.apply(model));
    }
    effects
}

/// Closes the vote. Without one, the card continues and no answer is recorded.
fn reveal(model: &mut Model) -> Vec<Effect> {
    let vote = model.presentation.lecture.vote;
    let Some(state) = model.activity.get_mut::<LessonState>() else { return Vec::new() };
    let progress = state.progress_mut();
    progress.answer = vote;
    progress.is_waived = vote.is_none();
    vec![Effect::Progress(state.record()), Effect::Save]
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
