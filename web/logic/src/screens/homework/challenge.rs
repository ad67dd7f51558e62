//! Stores the work on a task that sets a single challenge, as an [`Attempt`] like any other homework.

use super::attempt::Attempt;
use super::form::Form;
use super::state::State;
use crate::activities::challenge::task;
use crate::activities::challenge::task::{TaskMsg, TaskState};
use crate::model::Model;
use crate::model::coursework::homework::Work;
use crate::screens::{Command, Context};
use kraftscope_grading::{Answer, Reply};
use std::rc::Rc;

/// The name of the work whose script is the text of the answer that solved the challenge.
const SOLUTION: &str = "solution";

/// Keeps the model's open task and its stored attempt equal.
#[derive(Debug, Default)]
pub(super) struct ChallengeTask {
    /// The task as it was after the last update.
    shown: Option<TaskState>,
    attempt: Attempt,
}

fn open_task(model: &Model) -> Option<&TaskState> {
    model.activity.challenge()?.homework.as_ref()
}

/// Erases the work on the open task, and starts it again.
pub(in crate::screens) fn restart(cx: &mut Context<'_>) {
    if let Some(open) = open_task(cx.model) {
        let task = std::rc::Rc::clone(&open.task);
        Attempt::start_over(&task);
        cx.model.erase_attempts(&task);
    }
    cx.send(TaskMsg::Restart);
}

impl ChallengeTask {
    /// `is_stale` says that another tab or a backup may have changed the stored attempt.
    pub(super) fn sync(&mut self, is_stale: bool, cx: &mut Context<'_>) {
        let Some(open) = open_task(cx.model) else { return };
        let known = match self.shown.as_ref().filter(|shown| Rc::ptr_eq(&shown.task, &open.task)) {
            Some(shown) if shown == open && !is_stale => return,
            Some(shown) => state_of(shown),
            None => {
                self.attempt = Attempt::load(&open.task);
                // The bookmark has the only copy if an earlier release wrote it, or if storage was full. After a
                // restart, it may be the previous student's.
                if self.attempt.restarts == 0 {
                    let bookmark = state_of(open);
                    self.attempt.change(&open.task, move |state| fill_gaps(state, &bookmark));
                }
                state_of(open)
            }
        };
        let edited = state_of(open);
        let attempt = self.attempt.change(&open.task, move |state| {
            state.form.apply(&known.form, &edited.form);
            if edited.work != known.work && !edited.work.is_empty() {
                state.work.clone_from(&edited.work);
            }
        });
        if attempt.restarts != self.attempt.restarts {
            cx.send(TaskMsg::Restart);
        }
        self.attempt = attempt;
        if let Some(open) = task::task_state(cx.model) {
            show(&self.attempt.state, open);
            self.shown = Some(open.clone());
        }
        cx.run(Command::Render);
    }
}

/// Adds the parts of a bookmark that the stored work lacks. A stored text is never merged with the bookmark's copy,
/// which may be older and has lost its line breaks.
fn fill_gaps(state: &mut State, bookmark: &State) {
    let mut missing = bookmark.form.clone();
    for (question, reply) in missing.replies.iter_mut().enumerate() {
        if state.form.reply(question) != (None, "") {
            *reply = (None, String::new());
        }
    }
    state.form.merge(&missing);
    if state.work.is_empty() {
        state.work.clone_from(&bookmark.work);
    }
}

fn state_of(open: &TaskState) -> State {
    let reply = |reply: &Reply| match reply {
        Reply::Nothing => (None, String::new()),
        Reply::Chose(option) => (Some(*option), String::new()),
        Reply::Wrote(words) => (None, words.clone()),
    };
    let solution = |answer: &Answer| {
        (SOLUTION.to_owned(), Work { script: Some(answer.text()), solved: Some(true), ..Work::default() })
    };
    State {
        form: Form { who: open.who.clone(), replies: open.replies.iter().map(reply).collect() },
        work: open.solved.iter().map(solution).collect(),
        ..State::default()
    }
}

fn show(state: &State, open: &mut TaskState) {
    open.who.clone_from(&state.form.who);
    for (question, reply) in open.replies.iter_mut().enumerate() {
        *reply = match state.form.reply(question) {
            (Some(option), _) => Reply::Chose(option),
            (None, "") => Reply::Nothing,
            (None, words) => Reply::Wrote(words.to_owned()),
        };
    }
    open.solved = state.work_named(SOLUTION).and_then(|work| Answer::read(work.script.as_ref()?).ok());
}

#[cfg(test)]
mod tests {
    use super::*;

    fn state(who: &str, texts: [&str; 2], solution: Option<&str>) -> State {
        let replies = texts.map(|text| (None, text.to_owned())).to_vec();
        let work =
            |script: &str| (SOLUTION.to_owned(), Work { script: Some(script.to_owned()), ..Work::default() });
        State {
            form: Form { who: who.to_owned(), replies },
            work: solution.map(work).into_iter().collect(),
            ..State::default()
        }
    }

    #[test]
    fn a_bookmark_adds_missing_work_and_replaces_nothing() {
        let mut stored = state("", ["Two\nlines", ""], None);
        let expected = state("Anna", ["Two\nlines", "Yes"], Some("first"));
        fill_gaps(&mut stored, &state("Anna", ["Two lines", "Yes"], Some("first")));
        assert_eq!(stored, expected);
        fill_gaps(&mut stored, &state("An", ["", "Yes or no"], Some("second")));
        assert_eq!(stored, expected);
    }
}
