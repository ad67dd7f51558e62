//! The active task: a lecturer's text and questions, a challenge, and the answer to submit.
//!
//! A task is part of an otherwise ordinary challenge attempt. The answer contains the run as it was when the challenge
//! was solved, or the current run if it is not solved yet.

use super::authoring::Draft;
use super::{ChallengeState, own_words, start_attempt};
use crate::activities::exercise;
use crate::activities::open::Open;
use crate::address::{Page, Place};
use crate::i18n::tr;
use crate::model::activity::{Activity, OpenActivity};
use crate::model::coursework::homework::{Homework, Start};
use crate::model::coursework::record::record_of;
use crate::model::opening::OpenError;
use crate::model::{ActivityMsg, Context, Effect, Handover, Model, Msg, Notice, coursework};
use kraftscope_grading::{Answer, Enter, Question, Reply, Task};
use kraftscope_tutorials::{Beginning, Challenge, ChallengeText, Item};
use serde::{Deserialize, Serialize};
use std::rc::Rc;

/// The key of the notice for submitting without a name.
const NAME_REQUIRED: &str = "task.who-first";

/// Messages for tasks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TaskMsg {
    /// Start the task defined by this text.
    Open(String),
    /// Return to the list of the homework.
    List,
    /// Open this item of the homework.
    Item(String),
    /// Stop working on the homework. The work stays stored.
    Leave,
    /// Reply to the current question.
    Reply(Reply),
    /// Go to the next question, or to the challenge after the last question.
    Next,
    /// The student's name or number, as typed so far.
    Enter(String),
    /// Submit under this name or number.
    HandIn(String),
    /// The link to the answer was created.
    Handed(String),
    /// Save the answer as a file.
    Save,
    /// Clear the answers and restart the task, for the next student on this machine.
    Restart,
    /// Assign a task based on the open challenge, or on a challenge still to be chosen.
    Set,
    /// Assign a challenge created from the user's own run.
    SetMade(Draft),
    /// Grade the answer from a link, along with any others.
    Check(String),
}

/// A student's progress on a task.
#[derive(Clone, Debug, PartialEq)]
pub struct TaskState {
    /// The assigned task.
    pub task: Rc<Task>,
    /// The reply to each question.
    pub replies: Vec<Reply>,
    /// The 0-based index of the current question. The challenge follows the last question.
    pub step: usize,
    /// The answer as it was when the challenge was solved.
    pub solved: Option<Answer>,
    /// The student's name or number, as typed so far.
    pub who: String,
    /// The link of the last submission.
    pub link: Option<String>,
}

impl TaskState {
    pub fn of(task: Task) -> TaskState {
        let replies = vec![Reply::Nothing; task.questions.len()];
        TaskState { task: Rc::new(task), replies, step: 0, solved: None, who: String::new(), link: None }
    }

    /// The current question and its reply.
    pub fn question(&self) -> Option<(&Question, &Reply)> {
        self.task.questions.get(self.step).zip(self.replies.get(self.step))
    }

    /// Whether any question was answered.
    pub fn is_begun(&self) -> bool {
        self.replies.iter().any(|reply| *reply != Reply::Nothing)
    }

    /// Records that this run solved the challenge, which invalidates any earlier answer link.
    pub fn solve(&mut self, begins: &Beginning, history: &kraftscope_core::history::History) {
        self.solved = Some(Answer::of(&self.task, "", Vec::new(), begins, history));
        self.link = None;
    }

    /// The effect that saves the last submission.
    fn file(&self) -> Option<Effect> {
        Some(Effect::Download(file_of(&self.who), self.link.clone()? + "\n"))
    }

    fn hand_in(&mut self, cx: &mut Context, begins: &Beginning, who: String) {
        if self.task.enter != Enter::Nothing && who.trim().is_empty() {
            cx.notify(Notice::bad(NAME_REQUIRED, Vec::new()));
            return cx.emit(Effect::Focus("task-who"));
        }
        let now = || Answer::of(&self.task, "", Vec::new(), begins, cx.session.history());
        let answer = self.solved.clone().unwrap_or_else(now);
        let answer = Answer { who: who.clone(), replies: self.replies.clone(), ..answer };
        self.who = who;
        cx.emit(Effect::HandIn(Place::Answer(answer.text())));
    }
}

/// A stored [`TaskState`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct SavedTask {
    /// The text of the task.
    pub(crate) task: String,
    /// The text of an answer with the name and the replies, and the run if that has solved the challenge.
    pub(crate) answer: String,
    pub(crate) step: usize,
    pub(crate) link: Option<String>,
}

impl SavedTask {
    pub(super) fn of(state: &TaskState) -> SavedTask {
        let TaskState { task, replies, step, solved, who, link } = state.clone();
        let answer = Answer { who, replies, ..solved.unwrap_or_default() };
        SavedTask { task: task.text(), answer: answer.text(), step, link }
    }

    pub(super) fn restore(self) -> Result<TaskState, String> {
        let SavedTask { task, answer, step, link } = self;
        let answer = Answer::read(&answer).map_err(|error| error.to_string())?;
        let mut state = TaskState::of(Task::read(&task).map_err(|error| error.to_string())?);
        for (reply, kept) in state.replies.iter_mut().zip(&answer.replies) {
            reply.clone_from(kept);
        }
        let who = answer.who.clone();
        let solved = Some(answer).filter(|answer| !answer.script.is_empty());
        Ok(TaskState { step, link, who, solved, ..state })
    }
}

/// A file name for this student's answer that is valid on every system.
pub fn file_of(who: &str) -> String {
    let words = who.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    let name: String = words.flat_map(|word| ["-", word]).flat_map(str::chars).take(60).collect();
    format!("answer{name}.txt")
}

/// The challenge without its solutions.
pub(super) fn hidden(definition: &Challenge) -> Challenge {
    Challenge { solutions: Vec::new(), ..definition.clone() }
}

impl ActivityMsg for TaskMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        match self {
            TaskMsg::Open(text) => return model.try_open(|model| open_task(model, text)),
            TaskMsg::List => {
                let text = model.coursework.homework.as_ref().map(|homework| homework.text.to_string());
                return text.map(|text| TaskMsg::Open(text).apply(model)).unwrap_or_default();
            }
            TaskMsg::Item(item) => return open_item(model, &item),
            TaskMsg::Leave if model.coursework.is_in_course_system => {}
            TaskMsg::Leave => {
                model.coursework.homework = None;
                model.leave_guided();
            }
            TaskMsg::Restart => {
                model.forget_attempt();
                let task = task_state(model).map(|homework| homework.task.text());
                if let Some(Err(error)) = task.map(|text| open_task(model, text)) {
                    return model.on_open_error(error);
                }
            }
            TaskMsg::Reply(_)
            | TaskMsg::Next
            | TaskMsg::Enter(_)
            | TaskMsg::HandIn(_)
            | TaskMsg::Handed(_)
            | TaskMsg::Save => {
                if let OpenActivity::Challenge(attempt) = &mut model.activity {
                    attempt.update_task(&mut model.context, self);
                }
                return model.run_requests();
            }
            TaskMsg::Set => return set_task(model),
            TaskMsg::SetMade(draft) => match super::authoring::definition(&model.session, draft) {
                Ok(definition) => return assign(model, Some(Start::Own(hidden(&definition).text()))),
                Err(what) => return model.refuse(what),
            },
            TaskMsg::Check(answer) => {
                let task = if let Some(Place::Task(text)) = model.place() { text } else { String::new() };
                return [
                    model.show_page(Page::Grading),
                    vec![Effect::Handover(Handover::Grade { answer, task })],
                ]
                .concat();
            }
        }
        vec![Effect::Save]
    }
}

impl ChallengeState {
    /// Applies a message that concerns the student's work on the open task.
    fn update_task(&mut self, cx: &mut Context, msg: TaskMsg) {
        let Some(homework) = &mut self.homework else { return };
        match msg {
            TaskMsg::Reply(reply) => {
                if let Some(place) = homework.replies.get_mut(homework.step)
                    && !matches!(place, Reply::Chose(_))
                {
                    *place = reply;
                }
            }
            TaskMsg::Next => {
                homework.step += 1;
                if homework.question().is_none() {
                    self.restart(cx, false);
                }
            }
            TaskMsg::Enter(who) => {
                cx.take_notice_if(|notice| notice.key == NAME_REQUIRED);
                homework.who = who;
            }
            TaskMsg::HandIn(who) => return homework.hand_in(cx, &self.begins, who),
            TaskMsg::Handed(link) => homework.link = Some(link),
            TaskMsg::Save => return homework.file().into_iter().for_each(|file| cx.emit(file)),
            _ => return,
        }
        cx.emit(Effect::Save);
    }
}

/// Opens the form with the open lesson, challenge or homework.
fn set_task(model: &mut Model) -> Vec<Effect> {
    let attempt = if model.page.is_none() { model.activity.challenge() } else { None };
    let start = match (attempt, model.place()) {
        (_, Some(Place::Task(text))) => Some(Start::Task(text)),
        (Some(attempt), _) if attempt.words.name.is_empty() => {
            Some(Start::Own(hidden(&attempt.definition).text()))
        }
        (_, Some(Place::Drill(name, _))) => Place::Drill(name, None).item().map(Start::Item),
        (_, place) => place.and_then(Place::item).map(Start::Item),
    };
    assign(model, start)
}

fn assign(model: &mut Model, start: Option<Start>) -> Vec<Effect> {
    let mut effects = model.show_page(Page::Assign);
    effects.extend(start.map(Handover::Assign).map(Effect::Handover));
    effects
}

/// The open task, for the screen that keeps the student's work on it.
pub fn task_state(model: &mut Model) -> Option<&mut TaskState> {
    let OpenActivity::Challenge(attempt) = &mut model.activity else { return None };
    attempt.homework.as_mut()
}

fn open_task(model: &mut Model, text: String) -> Result<(), OpenError> {
    let task = Task::read(&text).map_err(|error| OpenError::Invalid(error.to_string()))?;
    let is_another = model.coursework.homework.as_ref().is_some_and(|open| open.task.id() != task.id());
    if is_another && model.coursework.is_in_course_system {
        return Err(OpenError::Invalid(tr(model.lang, "scorm.other-task")));
    }
    if !task.items.is_empty() {
        model.coursework.homework = Homework::read(&task.text());
    }
    if task.definition.goals.is_empty() {
        exercise::open_exercise(model, Place::Task(task.text()));
        return Ok(());
    }
    let words = task_words(model, &task, TaskMsg::Open(text))?;
    start_attempt(model, hidden(&task.definition), words, |attempt, cx| {
        let homework = TaskState::of(task);
        if homework.question().is_none() {
            cx.playback.play()
        } else {
            cx.playback.pause()
        }
        attempt.homework = Some(homework);
        attempt.translate(cx);
    });
    Ok(())
}

/// The text of the task's challenge. A built-in challenge uses the page's language, and `retry` is deferred until
/// that text is loaded.
pub(super) fn task_words(
    model: &mut Model,
    task: &Task,
    retry: impl Into<Msg>,
) -> Result<ChallengeText, OpenError> {
    if !task.challenge.is_empty() {
        model.context.text_of(coursework::challenges_file(model.context.lang), retry)?;
    }
    let is_known =
        model.challenges().iter().flat_map(|group| &group.challenges).any(|own| own.name == task.challenge);
    let name = if is_known { task.challenge.clone() } else { String::new() };
    Ok(ChallengeText { name, ..own_words(&task.definition) })
}

/// Opens an item: `KIND NAME`. A lesson is followed by the 0-based card to open and the options chosen so far, which
/// replace any progress from outside the homework.
fn open_item(model: &mut Model, item: &str) -> Vec<Effect> {
    let mut words = item.splitn(3, ' ');
    let kind = words.next().unwrap_or_default();
    let name = words.next().unwrap_or_default();
    let record = words.next().map(|progress| record_of(name, progress));
    record.iter().for_each(|record| model.add_record(record.clone()));
    let opened = match Item::read(&format!("{kind} {name}")) {
        Ok(item) => {
            let opened = model.update(Place::from(item).open());
            model.coursework.is_practice_round = false;
            opened
        }
        Err(_) => model.report_unknown(item),
    };
    record.map(Effect::Progress).into_iter().chain(opened).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::challenge::ChallengeMsg;
    use crate::model::{ActMsg, TimeMsg};
    use kraftscope_grading::{Grader, Submission, Verdict};

    const TEXT: &str = "task 1\ntitle Failover\nenter name\n? Who chooses the next leader?\n- [ ] The brokers\n\
        - [x] The controller\n? Why?\nchallenge 02-another-leader\nlevel 1\ngoal leader orders-0 = broker-2\npar 1\n\
        solution crash broker-1\ncontrollers 1\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n\
        ----\nuntil ready\n";

    fn homework(model: &Model) -> &TaskState {
        model.activity.challenge().and_then(|attempt| attempt.homework.as_ref()).expect("a task is open")
    }

    /// A student who has answered both questions and reached the challenge.
    fn student() -> Model {
        let mut model = Model::sample();
        model.send(TaskMsg::Open(TEXT.into()));
        for msg in [
            TaskMsg::Reply(Reply::Chose(1)),
            TaskMsg::Reply(Reply::Chose(0)),
            TaskMsg::Next,
            TaskMsg::Reply(Reply::Wrote("It hears".into())),
            TaskMsg::Reply(Reply::Wrote("It hears of it.".into())),
            TaskMsg::Next,
        ] {
            model.send(msg);
        }
        model
    }

    fn grade(effects: &[Effect]) -> kraftscope_grading::Mark {
        let [Effect::HandIn(Place::Answer(text))] = effects else { panic!("{effects:?}") };
        let handed = Submission { from: String::new(), who: String::new(), text: Ok(text.clone()) };
        Grader::new(Task::read(TEXT).expect("a task")).expect("a cluster").grade(&handed)
    }

    #[test]
    fn a_students_answers_and_run_are_graded_as_solved() {
        let mut model = student();
        assert!(homework(&model).question().is_none() && model.playback.is_playing());
        assert_eq!(homework(&model).replies[0], Reply::Chose(1), "the first answer counts");
        model.send(ActMsg::Line("crash broker-1".into()));
        model.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
        // Later actions do not change the answer.
        model.send(ActMsg::Line("crash broker-2".into()));
        assert_eq!(model.update(TaskMsg::HandIn(" ".into()).into()), [Effect::Focus("task-who")]);
        let mark = grade(&model.update(TaskMsg::HandIn("Anna".into()).into()));
        assert_eq!(
            (mark.who.as_str(), mark.verdict, mark.actions, mark.right()),
            ("Anna", Verdict::Solved, 1, 1)
        );
        assert_eq!(mark.replies[1].text, "It hears of it.");
    }

    #[test]
    fn an_unsolved_task_can_be_handed_in_and_shows_no_solution() {
        let mut model = student();
        assert!(model.activity.challenge().is_some_and(|attempt| attempt.definition.solutions.is_empty()));
        model.send(ActMsg::Line("crash broker-3".into()));
        let mark = grade(&model.update(TaskMsg::HandIn("Ben".into()).into()));
        assert_eq!((mark.verdict, mark.actions), (Verdict::Open, 1));
    }

    #[test]
    fn an_outdated_answer_link_is_cleared_when_the_challenge_is_solved() {
        let mut model = student();
        model.send(TaskMsg::Handed("#answer=open".into()));
        model.send(ActMsg::Line("crash broker-1".into()));
        assert!(homework(&model).link.is_some());
        model.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
        assert_eq!(homework(&model).link, None);
    }

    #[test]
    fn restarting_clears_the_link_to_a_failed_attempt() {
        let mut model = student();
        model.send(TaskMsg::Handed("#answer=failed".into()));
        model.send(ChallengeMsg::Again);
        assert_eq!((homework(&model).link.as_ref(), homework(&model).is_begun()), (None, true));
    }

    #[test]
    fn the_next_student_sees_neither_the_answers_nor_the_run() {
        let mut model = student();
        model.send(ActMsg::Line("crash broker-3".into()));
        assert!(homework(&model).is_begun());
        model.send(TaskMsg::Restart);
        assert!(!homework(&model).is_begun() && homework(&model).step == 0);
        assert!(!model.text().contains("crash broker-3"), "{}", model.text());
    }

    #[test]
    fn an_answer_file_is_named_after_the_student() {
        let mut model = student();
        model.update(TaskMsg::HandIn("Zoë O'Neil / 张伟".into()).into());
        model.send(TaskMsg::Handed("#answer=x".into()));
        let file = Effect::Download("answer-Zoë-O-Neil-张伟.txt".into(), "#answer=x\n".into());
        assert_eq!(model.update(TaskMsg::Save.into()), [file]);
        assert_eq!((file_of(" ").as_str(), file_of("../..").as_str()), ("answer.txt", "answer.txt"));
    }

    #[test]
    fn a_required_name_is_requested_until_it_is_entered() {
        let mut model = student();
        model.update(TaskMsg::HandIn(String::new()).into());
        assert!(model.notice().is_some());
        model.update(TaskMsg::Enter("An".into()).into());
        assert_eq!(model.notice(), None);
    }

    /// The lecturer has the task open and grades its answers.
    #[test]
    fn the_open_task_is_passed_to_the_grading_page() {
        let [.., Effect::Handover(Handover::Grade { task, .. })] =
            &*student().update(TaskMsg::Check("a".into()).into())
        else {
            panic!("expected the grading page to open")
        };
        assert_eq!(Task::read(task).map(|task| task.title), Ok("Failover".into()));
    }

    #[test]
    fn a_reload_keeps_answers_and_run() {
        let mut model = student();
        model.send(ActMsg::Line("crash broker-1".into()));
        model.send(TaskMsg::Enter("Anna".into()));
        let mut later = crate::activities::open::reloaded(&model);
        let kept = |model: &Model| {
            (homework(model).replies.clone(), homework(model).step, homework(model).who.clone())
        };
        assert_eq!(kept(&later), kept(&model));
        later.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
        assert_eq!(later.activity.challenge().and_then(|attempt| attempt.solved), Some(1));
        assert_eq!(grade(&later.update(TaskMsg::HandIn("Anna".into()).into())).verdict, Verdict::Solved);
    }
}
