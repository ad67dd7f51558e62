//! The buttons of a card.

use super::{Attempt, LessonMsg, LessonState};
use crate::activities::challenge::task::TaskMsg;
use crate::activities::open::Open;
use crate::address::{Page, Place};
use crate::model::{Msg, TimeMsg};

/// A button of a card.
#[derive(Clone, Debug, PartialEq)]
pub struct Button {
    /// The test id.
    pub id: &'static str,
    /// The key of its label.
    pub label: &'static str,
    /// The message that it sends; `None` while it is disabled.
    pub msg: Option<Msg>,
}

/// The buttons after *Back*.
#[derive(Clone, Debug, PartialEq)]
pub struct Buttons {
    /// The secondary buttons.
    pub others: Vec<Button>,
    /// The button that keeps the keyboard focus.
    pub main: Button,
    /// Whether the main button is the way forward. While a goal is open, that is usually in the picture.
    pub is_primary: bool,
}

fn button(id: &'static str, label: &'static str, msg: impl Into<Msg>) -> Button {
    Button { id, label, msg: Some(msg.into()) }
}

impl LessonState {
    /// The card's buttons. `watching` is true until its script or solution has ended, and `playing` while the run moves
    /// by itself. Homework offers no solution and ends at its list.
    pub fn buttons(&self, watching: bool, playing: bool, is_homework: bool) -> Buttons {
        let only = |main, is_primary| Buttons { others: Vec::new(), main, is_primary };
        let skip = || button("lesson-skip", "lesson.skip", LessonMsg::Skip);
        if self.open_question().is_some() {
            only(Button { id: "lesson-wait", label: "lesson.next", msg: None }, true)
        } else if watching && playing {
            only(skip(), false)
        } else if watching {
            let resume = button("lesson-continue", "lesson.continue", TimeMsg::Play);
            Buttons { others: vec![skip()], ..only(resume, true) }
        } else if !self.progress().ran && !self.now().script.is_empty() {
            let is_choosing = self.open_act().is_some_and(|act| act.targets.len() > 1);
            let label = if is_choosing { "lesson.solve" } else { "lesson.run" };
            only(button("lesson-run", label, LessonMsg::Run), !is_choosing)
        } else if !self.is_done() {
            self.goal_buttons(is_homework)
        } else if !self.has_next()
            && !is_homework
            && let Some(card) = self.skipped_goal()
        {
            let back = button("lesson-task", "lesson.to-task", LessonMsg::Card(card));
            Buttons { others: vec![self.onward(false)], ..only(back, true) }
        } else {
            let explore = button("lesson-play-on", "lesson.play-on", LessonMsg::PlayOn);
            let others = Vec::from_iter((!self.has_next() && !is_homework).then_some(explore));
            Buttons { others, ..only(self.onward(is_homework), true) }
        }
    }

    /// An action starts the run, and the playback controls pause it, so these change only with the outcome.
    fn goal_buttons(&self, is_homework: bool) -> Buttons {
        let progress = self.progress();
        let help = if self.now().goal.as_ref().is_some_and(|goal| progress.hints < goal.hints.len()) {
            button("hint", "lesson.hint", LessonMsg::Hint)
        } else if is_homework {
            button("lesson-restart", "lesson.again", LessonMsg::Again)
        } else {
            button("solve", "lesson.solve", LessonMsg::Solve)
        };
        if self.pending_result.is_some() {
            let main = button("lesson-result", "lesson.to-result", LessonMsg::Skip);
            return Buttons { others: Vec::new(), main, is_primary: false };
        }
        let skip = Button { label: "lesson.skip-task", ..self.onward(is_homework) };
        if matches!(progress.attempt, Attempt::Failed { .. }) {
            let retry = button("lesson-retry", "lesson.retry", LessonMsg::Retry);
            return Buttons { others: vec![help, skip], main: retry, is_primary: true };
        }
        Buttons { others: vec![help], main: skip, is_primary: false }
    }

    /// The button that leaves this card.
    fn onward(&self, is_homework: bool) -> Button {
        match self.chapter.next() {
            _ if self.has_next() => button("lesson-next", "lesson.next", LessonMsg::Next),
            _ if let Some(origin) = self.passage => {
                button("lesson-after", "article.lesson", origin.open_lesson())
            }
            _ if is_homework => button("lesson-homework", "homework.back", TaskMsg::List),
            _ if self.chapter.leads_to_topics() => {
                button("lesson-after", "lesson.topics", Place::Page(Page::LEARN).open())
            }
            Some(next) => button("lesson-after", "lesson.after", LessonMsg::Open(next.name.into())),
            None => button("lesson-leave", "lesson.leave", LessonMsg::Open(String::new())),
        }
    }
}
