//! Leads from one [stop](super::stops) of a presented lesson to the next, and back.

use super::stops::{Stop, has_shown_key_beat};
use super::{LessonMsg, LessonState, Sequel};
use crate::activities::answer_story;
use crate::model::{ActivityMsg, Context, Effect, Model, PresentMsg, TimeMsg};

/// What decides where a press leads, as it was when the key was pressed.
struct Outline {
    /// The index of the card.
    card: usize,
    first_card: usize,
    last_planned: Option<usize>,
    closing_sequence: Option<usize>,
    sums_up: bool,
    has_sequence: bool,
    has_question: bool,
    has_script: bool,
    has_goal: bool,
    /// There is a text for the card's current state, before or after its script.
    has_text: bool,
    has_conclusion: bool,
    ran: bool,
    reached: bool,
}

impl LessonState {
    pub(super) fn follow_remote(&mut self, cx: &mut Context, msg: PresentMsg) {
        match (msg, self.presented_stop(cx)) {
            (PresentMsg::Advance(pressed), Some(stop)) => {
                let outline = self.outline(cx);
                cx.request_effects(move |model| outline.next_stop(model, stop, &pressed));
            }
            (PresentMsg::Back(_), Some(stop)) => {
                let outline = self.outline(cx);
                cx.request_effects(move |model| outline.previous_stop(model, stop));
            }
            (PresentMsg::Begin, _) => {
                self.index = self.first_card(cx);
                cx.request_effects(|model| open_card(model, LessonMsg::Again));
            }
            (PresentMsg::Vote(number @ 1..), _) if self.open_question().is_some() => {
                if let Some(&choice) = self.now().option_order().get(usize::from(number) - 1) {
                    let lecture = &mut cx.presentation.lecture;
                    lecture.vote = (lecture.vote != Some(choice)).then_some(choice);
                }
            }
            (PresentMsg::Vote(number @ 1..), Some(_)) if self.now().knob.is_some() => {
                cx.request_effects(move |model| LessonMsg::Turn(usize::from(number) - 1).apply(model));
            }
            (PresentMsg::Toggle, _) if !cx.presentation.is_on => {
                self.reopen_question();
                cx.request_effects(|model| model.begin_lecture());
            }
            (msg, _) => cx.request_effects(|model| model.on_present(msg)),
        }
    }

    fn outline(&self, cx: &Context) -> Outline {
        let card = self.now();
        let progress = self.progress();
        Outline {
            card: self.index,
            first_card: self.first_card(cx),
            last_planned: self.planned_cards(cx).map(|(_, last)| last),
            closing_sequence: self.closing_sequence(cx),
            sums_up: card.sums_up(),
            has_sequence: self.lesson.shows_sequence(self.index),
            has_question: card.predict.is_some(),
            has_script: !card.script.is_empty(),
            has_goal: card.goal.is_some(),
            has_text: !(if progress.ran { &card.after } else { &card.before }).text.is_empty(),
            has_conclusion: !card.after.text.is_empty(),
            ran: progress.ran,
            reached: progress.reached,
        }
    }

    /// Lets a class answer the card's question, unless its script has run.
    pub(super) fn reopen_question(&mut self) {
        if !self.progress().ran {
            self.progress_mut().reopen();
        }
    }

    /// Goes to the last stop of the card that has just opened, if that only requires playing its script.
    pub(super) fn finish_card(&mut self, cx: &mut Context) {
        cx.sequence_view.is_open &= !self.now().sums_up();
        if self.now().goal.is_none() && !self.now().script.is_empty() {
            cx.presentation.lecture.is_past_answer = !self.now().after.text.is_empty();
            self.reveal(cx);
            cx.request_effects(|model| LessonMsg::Run.apply(model));
            cx.request_effects(|model| LessonMsg::Skip.apply(model));
        }
    }

    /// Closes the vote, and plays the story of the class's answer, or else the card's script.
    pub(super) fn reveal_and_run(&mut self, cx: &mut Context, pressed: TimeMsg) {
        self.reveal(cx);
        let story = self.story_of_answer();
        cx.request_effects(move |model| match story {
            Some(story) => {
                answer_story::open(model, story, Some(PresentMsg::Advance(TimeMsg::Forward).into()))
            }
            None => run_card(model, &pressed),
        });
    }

    /// Closes the vote. Without one, the card continues and no answer is recorded.
    fn reveal(&mut self, cx: &mut Context) {
        let vote = cx.presentation.lecture.vote;
        let progress = self.progress_mut();
        progress.answer = vote;
        progress.is_waived = vote.is_none();
        if self.own.is_none() {
            cx.emit(Effect::Progress(self.record()));
        }
        cx.emit(Effect::Save);
    }
}

impl Outline {
    /// Goes to the lesson's next stop. `pressed` identifies the key, because the space bar plays and pauses.
    fn next_stop(&self, model: &mut Model, stop: Stop, pressed: &TimeMsg) -> Vec<Effect> {
        let stop = stop.or_sequence(self.sums_up, model);
        if *pressed == TimeMsg::Toggle && matches!(stop, Stop::Watched | Stop::Goal) {
            return model.update_time(TimeMsg::Toggle);
        }
        if !self.has_goal && has_shown_key_beat(model) {
            model.skip();
        }
        if maybe_turn_row(model, 1) {
            return Vec::new();
        }
        let is_last = self.last_planned.is_some_and(|last| self.card >= last);
        match stop {
            Stop::Opening if self.has_goal && !self.has_script => turn(model, true),
            Stop::Opening if self.has_script => run_card(model, pressed),
            Stop::Asked => Sequel::Reveal(pressed.clone()).apply(model),
            Stop::Answered if self.has_conclusion || self.has_goal => pass_answer(model, true),
            Stop::Watched => model.update_time(TimeMsg::Forward),
            Stop::Seen if self.has_goal => turn(model, true),
            Stop::Goal if !self.reached => {
                let effects = LessonMsg::Solve.apply(model);
                model.presentation.lecture.is_past_opening = true;
                effects
            }
            Stop::Sequence if model.next_row().is_some() => model.update_time(pressed.clone()),
            Stop::Sequence if self.closing_sequence.is_none() => show_sequence(model, false),
            Stop::Sequence | Stop::Summary => model.turn_cue(false),
            _ if is_last && let Some(summary) = self.closing_sequence => {
                open_card(model, LessonMsg::Card(summary))
            }
            _ if is_last => model.turn_cue(false),
            Stop::Opening | Stop::Answered | Stop::Seen | Stop::Goal => open_card(model, LessonMsg::Next),
        }
    }

    /// Goes to the previous stop, or to the previous card from a card's first stop.
    fn previous_stop(&self, model: &mut Model, stop: Stop) -> Vec<Effect> {
        let stop = stop.or_sequence(self.sums_up, model);
        if maybe_turn_row(model, -1) {
            return Vec::new();
        }
        match stop {
            Stop::Summary if self.has_sequence => show_sequence(model, true),
            Stop::Sequence | Stop::Watched if walks_rows(model) => model.update_time(TimeMsg::Back),
            Stop::Goal if self.has_text => turn(model, false),
            Stop::Seen | Stop::Goal if self.has_question && !self.reached => pass_answer(model, false),
            Stop::Watched if model.reel.shot().is_some() => step_back(model, self.has_goal),
            Stop::Seen | Stop::Answered if model.reel.shot().is_some() && !self.has_goal => {
                step_back(model, self.has_goal)
            }
            Stop::Watched | Stop::Answered | Stop::Seen | Stop::Goal if self.ran => {
                open_card(model, LessonMsg::Again)
            }
            _ if self.card > self.first_card => self.turn_back(model),
            _ => model.turn_cue(true),
        }
    }

    /// Goes to the end of the previous card.
    fn turn_back(&self, model: &mut Model) -> Vec<Effect> {
        let msg = match self.last_planned {
            Some(last) if Some(self.card) == self.closing_sequence => LessonMsg::Card(last),
            _ => LessonMsg::Previous,
        };
        [open_card(model, msg), Sequel::FinishCard.apply(model)].concat()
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
fn step_back(model: &mut Model, has_goal: bool) -> Vec<Effect> {
    let mut effects = model.update_time(TimeMsg::Back);
    // The first step back from the script's end leads to the key beat, which was on the screen already.
    if !has_goal && has_shown_key_beat(model) {
        effects = model.update_time(TimeMsg::Back);
    }
    if model.reel.shot().is_none() && model.job.is_none() {
        return open_card(model, LessonMsg::Again);
    }
    effects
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
    Sequel::ClearAnswer.apply(model);
    effects
}
