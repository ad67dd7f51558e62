//! Opens the cards of a lesson, and plays each up to its conclusion.

use super::goal::parts;
use super::{LessonMsg, LessonState, Progress};
use crate::activities::answer_story::OpenStory;
use crate::model::activity::MAIN_BUTTON;
use crate::model::coursework::homework::Work;
use crate::model::{Context, Effect, Model, Notice};
use crate::run::session::Session;
use crate::run::variant::beside::Beside;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::StepId;
use kraftscope_scenes::Query;
use std::rc::Rc;

impl LessonState {
    /// Applies a message that concerns the open card. Returns the story that is to follow an answer.
    /// With `takes_all`, *Next* and *Back* pass no optional card.
    pub(super) fn update(&mut self, cx: &mut Context, msg: &LessonMsg, takes_all: bool) -> Option<OpenStory> {
        match *msg {
            LessonMsg::Answer(number) => {
                // The answer's button disappears while the beats play.
                cx.emit(Effect::Focus(MAIN_BUTTON));
                return self.answer(cx, number);
            }
            LessonMsg::Click(number) => self.click(cx, number),
            LessonMsg::Turn(position) => self.turn_knob(cx, position),
            LessonMsg::Run => self.run_script(cx),
            LessonMsg::Skip if self.open_act().is_some() => self.run_script(cx),
            LessonMsg::Next => self.turn_page(cx, self.distance(takes_all, 1)),
            LessonMsg::Previous => self.turn_back(cx, self.distance(takes_all, -1)),
            LessonMsg::Again => self.turn_page(cx, 0),
            LessonMsg::Card(card) => self.turn_page(cx, card.cast_signed() - self.index.cast_signed()),
            LessonMsg::Retry => self.retry(cx),
            LessonMsg::Solve => self.solve(cx),
            LessonMsg::Hint => self.progress_mut().hints += 1,
            LessonMsg::Skip
            | LessonMsg::Open(_)
            | LessonMsg::OpenAt(..)
            | LessonMsg::Read(_)
            | LessonMsg::PlayOn => {}
        }
        None
    }

    /// Returns to an earlier card. If the student has seen its conclusion, it opens there.
    fn turn_back(&mut self, cx: &mut Context, by: isize) {
        let progress = &self.cards[self.index.saturating_add_signed(by)];
        let is_seen = progress.ran || progress.answer.is_some();
        self.turn_page(cx, by);
        if is_seen && !cx.presentation.is_on && self.now().goal.is_none() && !self.now().script.is_empty() {
            self.run_script(cx);
            cx.request(Model::skip);
        }
    }

    /// Moves by this many cards, and replays the run to the start of the new card.
    pub(super) fn turn_page(&mut self, cx: &mut Context, by: isize) {
        let last = self.cards.len().saturating_sub(1);
        // The next card starts where this one ended, unless it rests earlier or the student departed from the script.
        let straight = self.now().goal.is_none()
            && self.script_end == Some(Position::of(cx.session.history()))
            && cx.session.end() == self.ends;
        let onward = by == 1 && straight && self.progress().ran && cx.playback.end().is_none();
        let leaves_knob = self.now().knob.is_some();
        self.index = self.index.saturating_add_signed(by).min(last);
        // A summary shows the cluster as the student left it, unless it has its own.
        let onward = onward || (by > 0 && self.now().sums_up() && cx.playback.end().is_none());
        let has_own_start = !self.now().genesis.is_empty() || !self.now().premise().is_empty();
        if !onward || has_own_start || leaves_knob || self.now().knob.is_some() {
            match self.opening() {
                Ok(history) => {
                    cx.session = Session::of(history);
                    cx.reset_view();
                }
                Err(what) => cx.notify(Notice::refusal(what)),
            }
        } else if let Some(until) = self.payoff_until {
            // The student has moved on before the brokers heard of the task's result.
            cx.session.seek_time(until);
        }
        self.begin_card(cx);
    }

    /// Opens the current card, paused. The run is at the card's beginning.
    pub(super) fn begin_card(&mut self, cx: &mut Context) {
        let Progress { answer, is_waived, solved, knob, is_knob_found, .. } = *self.progress();
        // Outside a presentation, a card that starts again asks its unanswered question.
        let is_waived = is_waived && cx.presentation.is_on;
        *self.progress_mut() =
            Progress { answer, is_waived, solved, knob, is_knob_found, ..Progress::default() };
        self.measure_knob();
        self.contrast = self.run_contrast();
        self.payoff_until = None;
        self.met_since = None;
        self.script_end = None;
        self.pending_result = None;
        self.start = Position::of(cx.session.history());
        self.parts = parts(self.now().goal.as_ref(), &cx.session);
        self.look(&cx.session);
        cx.reel.playlist = None;
        cx.presentation.lecture.open_card();
        cx.playback.lift_limit();
        cx.playback.pause();
        cx.selected = None;
        self.stage_card(cx);
        cx.follow();
    }

    /// Shows the scene of the current card.
    pub(super) fn stage_card(&mut self, cx: &mut Context) {
        let (subject, hidden) =
            self.lesson.scene(self.index, &cx.session.names()).unwrap_or((Subject::Cluster, Vec::new()));
        self.hidden = Rc::new(hidden);
        self.update_syllabus();
        let sends = self.now().script.iter().any(|line| line.starts_with("send "));
        let variant = self.lesson.compared(self.index);
        let start = self.start.time;
        cx.viewpoint = self.lesson.viewpoint(self.index);
        // A class sees both, the sequence first.
        let prefers_picture = self.lesson.chart(self.index).is_some() || self.now().sums_up();
        cx.sequence_view.is_open =
            self.lesson.shows_sequence(self.index) && (cx.presentation.is_on || !prefers_picture);
        let query = self.card_query(cx);
        cx.set_lesson_question(query);
        cx.beside = variant.and_then(|variant| Beside::of(&cx.session, variant, start, subject));
        if sends && let Some(beside) = &mut cx.stage.beside {
            beside.add_bars(&cx.stage.session);
        }
        cx.show_scene(subject);
        cx.zoomed = false;
    }

    /// The question whose deciding values the card shows. With a key beat it waits for that beat, because until then the
    /// question would find an earlier decision, or none.
    fn card_query(&self, cx: &Context) -> Option<Query> {
        let awaits_key_beat = !self.now().beats.is_empty() && !self.progress().ran;
        if awaits_key_beat {
            return None;
        }
        self.lesson.why(self.index, &cx.session.names())
    }

    /// Records an answer. Returns its story, if that plays before the card's script.
    fn answer(&mut self, cx: &mut Context, number: usize) -> Option<OpenStory> {
        self.open_question()?.answers.get(number)?;
        self.progress_mut().answer = Some(number);
        self.contrast = self.run_contrast();
        let card = self.card_label();
        let awaits_act = self.open_act().is_some();
        cx.request(move |model| model.report_work(Work { chose: vec![(card, number)], ..Work::default() }));
        let story = self.story_of_answer();
        if story.is_none() && !awaits_act {
            self.run_script(cx);
        }
        story
    }

    /// The right target of an act starts the card's script.
    fn click(&mut self, cx: &mut Context, number: usize) {
        let Some(is_right) = self.open_act().and_then(|act| Some(act.targets.get(number)?.is_right)) else {
            return;
        };
        self.progress_mut().clicked = Some(number);
        if is_right && !self.now().script.is_empty() {
            self.run_script(cx);
            cx.emit(Effect::Focus(MAIN_BUTTON));
        }
    }

    pub(super) fn run_script(&mut self, cx: &mut Context) {
        if self.open_question().is_some() || self.progress().ran {
            return;
        }
        let script = self.now().played_lines().to_vec();
        // The script belongs to the card's start, which the student may have left with the sandbox's tools.
        if Position::of(cx.session.history()) != self.start || cx.session.end() != self.start.event {
            self.turn_page(cx, 0);
        }
        self.progress_mut().ran = true;
        self.watch(cx, &script);
    }

    fn solve(&mut self, cx: &mut Context) {
        let Some(goal) = &self.now().goal else { return };
        let lines = [self.now().played_lines(), &goal.solution].concat();
        self.turn_page(cx, 0);
        let progress = self.progress_mut();
        progress.ran = true;
        progress.shown = true;
        self.watch(cx, &lines);
    }

    /// Computes these lines, and plays them.
    fn watch(&mut self, cx: &mut Context, lines: &[String]) {
        if !cx.play_script(lines, |cx| self.find_end(cx)) {
            cx.request(Model::watched);
        }
    }

    /// Playback ends with the card's key beat, or else with the script that has just been computed.
    fn find_end(&mut self, cx: &mut Context) -> StepId {
        self.load_storyboard(cx);
        let last = cx.session.event();
        let ends = cx.key_beat().map_or(last, |key| key.to.event.min(last));
        self.ends = ends;
        self.script_end = Some(Position::of(cx.session.history()));
        if let Some(script) = cx.reel.playlist.as_mut().and_then(|playlist| playlist.script.as_mut()) {
            script.end = ends;
        }
        ends
    }

    /// Shows the card's conclusion.
    pub(super) fn conclude_card(&mut self, cx: &mut Context) {
        // Playback stops at an event, but a final `run` lasts until its time is up.
        if let Some(end) = self.script_end.filter(|end| end.event == cx.session.event()) {
            cx.session.wait(end.time);
            let time = cx.position().time;
            cx.player.jump(time);
        }
        let has_storyboard = cx.reel.playlist.is_some();
        if self.ends_with_idle_wait(cx) {
            cx.stage.reel.clear(&mut cx.stage.playback);
        }
        if has_storyboard && let Some(query) = self.card_query(cx) {
            cx.set_lesson_question(Some(query));
        }
        // The conclusion quotes the figures of the script's end, which were computed when the card opened.
        let keeps_figures = self.is_concluded(cx) && has_storyboard;
        self.parts = parts(self.now().goal.as_ref(), &cx.session);
        if !keeps_figures {
            self.look(&cx.session);
        }
        self.check_goal(cx);
    }

    /// Whether a card has ended in a wait that it is not about. The last frame of such a wait has heartbeats frozen in
    /// mid-air, and a duration or a timer that is not the card's.
    pub(super) fn ends_with_idle_wait(&self, cx: &Context) -> bool {
        let Some(shot) = cx.reel.shot() else { return false };
        let only_waits = matches!(self.now().played_lines(), [line] if line.starts_with("run "));
        let is_timed =
            shot.beat.countdown.is_some_and(|it| cx.session.now().since(it.since).0 * 20 >= it.limit.0);
        // A second pane has no frame of its own, and would seem to have no traffic.
        shot.beat.is_lapse() && (!only_waits || cx.beside.is_some()) && !is_timed
    }

    /// Whether the card has no more to play.
    pub fn is_concluded(&self, cx: &Context) -> bool {
        cx.playback.end().is_none() && !self.is_acting()
    }
}
