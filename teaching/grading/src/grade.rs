//! Grades answers by replaying each one from the start of the task. Nothing that an answer claims is trusted.

use crate::replay::{Exercise, Labs};
use crate::text::abridge;
use crate::{Answer, Reply, Submission, Task, Work};
use kraftscope_tutorials::incidents::ReplayedShift;
use kraftscope_tutorials::{Item, ItemKind};
use serde::{Deserialize, Serialize};

/// The detail of [`Verdict::Unreadable`] for a submission that exceeds a size limit.
pub(crate) const TOO_LARGE: &str = "too large to read";

/// The result of grading an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// All goals are reached.
    Solved,
    /// Some goals are not reached. The detail is the first unmet goal and the actual state, or the
    /// unfinished items of homework.
    Open,
    /// The answer uses a forbidden action. The detail is that action.
    Forbidden,
    /// The answer changes the run before the start of the task. The detail is the first such line.
    Early,
    /// An action is not possible in this run, because the answer and the grader use different versions. The detail is
    /// the line and the reason.
    Impossible,
    /// The answer exceeds the event limit.
    Long,
    /// The answer is for another task. The detail is that task's title.
    Other,
    /// The answer was truncated or altered in transit.
    Cut,
    /// The answer cannot be parsed, or is too large. The detail is the reason, with the line if there is one.
    Unreadable,
    /// The submission contains no answer.
    Missing,
}

impl Verdict {
    /// The verdict's name in translation keys.
    pub const fn name(self) -> &'static str {
        match self {
            Verdict::Solved => "solved",
            Verdict::Open => "open",
            Verdict::Forbidden => "forbidden",
            Verdict::Early => "early",
            Verdict::Impossible => "impossible",
            Verdict::Long => "long",
            Verdict::Other => "other",
            Verdict::Cut => "cut",
            Verdict::Unreadable => "unreadable",
            Verdict::Missing => "missing",
        }
    }
}

/// A graded reply to a question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GradedReply {
    /// The selected choice or the written reply; empty if there is none.
    pub text: String,
    /// Whether the reply is correct, for a multiple-choice question.
    pub right: Option<bool>,
    /// The instructor's score for a free-text reply, in percent of a point; `None` until it is scored.
    #[serde(default)]
    pub percent: Option<u8>,
    /// Whether this is a free-text question that the instructor leaves out of the grades.
    #[serde(default)]
    pub is_omitted: bool,
}

impl GradedReply {
    /// Whether the instructor still has to score this reply. An empty one earns no point.
    pub(crate) const fn awaits_score(&self) -> bool {
        self.right.is_none() && self.percent.is_none() && !self.is_omitted && !self.text.is_empty()
    }
}

/// The grading result for one answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    /// The source of the answer: its file, row or line.
    pub from: String,
    /// The student who submitted it, according to the learning management system if it is known there.
    pub who: String,
    /// The name or number that the student entered.
    #[serde(default)]
    pub typed: String,
    /// The verdict.
    pub verdict: Verdict,
    /// Details of the verdict; see [`Verdict`].
    pub detail: String,
    /// The number of actions taken.
    pub actions: u32,
    /// Whether each goal is reached at the end of the run.
    pub reached: Vec<bool>,
    /// The replies to the questions.
    pub replies: Vec<GradedReply>,
    /// The run, for viewing; empty if there is none.
    pub run: String,
    /// The actions with their timestamps.
    pub deeds: Vec<String>,
    /// The number of actions taken while the clock was running. Two students share such a timestamp only by chance.
    pub moments: u32,
    /// The result of each item of homework, in the task's order.
    #[serde(default)]
    pub items: Vec<ItemMark>,
}

/// The grading result for one item of homework.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemMark {
    /// The item: `lesson 04-isr`.
    pub item: String,
    /// The verdict; [`Verdict::Missing`] if the student has not started the item.
    pub verdict: Verdict,
    /// Details of the verdict. It is empty for a lesson that is merely unfinished.
    pub detail: String,
    /// The points earned.
    pub points: u32,
    /// The points available.
    pub max: u32,
    /// Whether each question of a lesson or drill was answered correctly; `None` if it was not answered.
    pub choices: Vec<Option<bool>>,
    /// Whether each goal is reached. For a drill, whether the replay confirmed each answered question.
    pub reached: Vec<bool>,
    /// The rule written in a lab.
    pub rule: String,
    /// The number of actions taken.
    pub actions: u32,
    /// The run, for viewing; empty if there is none.
    pub run: String,
    /// The actions with their timestamps. For a drill, its seed and the answers that count.
    pub deeds: Vec<String>,
    /// See [`Mark::moments`].
    pub moments: u32,
}

impl ItemMark {
    pub(crate) fn of(verdict: Verdict, detail: impl Into<String>) -> ItemMark {
        ItemMark {
            item: String::new(),
            verdict,
            detail: detail.into(),
            points: 0,
            max: 0,
            choices: Vec::new(),
            reached: Vec::new(),
            rule: String::new(),
            actions: 0,
            run: String::new(),
            deeds: Vec::new(),
            moments: 0,
        }
    }
}

impl Mark {
    pub(crate) fn of(handed: &Submission, verdict: Verdict, detail: impl Into<String>) -> Mark {
        Mark {
            from: handed.from.clone(),
            who: handed.who.clone(),
            typed: String::new(),
            verdict,
            detail: detail.into(),
            actions: 0,
            reached: Vec::new(),
            replies: Vec::new(),
            run: String::new(),
            deeds: Vec::new(),
            moments: 0,
            items: Vec::new(),
        }
    }

    /// Whether the submission is a readable answer to the task, and so gets a grade.
    pub(crate) const fn is_graded(&self) -> bool {
        !matches!(self.verdict, Verdict::Other | Verdict::Cut | Verdict::Unreadable | Verdict::Missing)
    }

    /// Whether a free-text reply has no score yet, so that the [points](Mark::points) are not final.
    pub fn awaits_score(&self) -> bool {
        self.replies.iter().any(GradedReply::awaits_score)
    }

    /// Leaves the free-text questions out of the points and the maximum.
    pub fn omit_free_text(&mut self) {
        for reply in self.replies.iter_mut().filter(|reply| reply.right.is_none()) {
            reply.percent = None;
            reply.is_omitted = true;
        }
    }

    /// The points available to this answer, whatever else is graded with it.
    pub(crate) fn max_points(&self) -> u32 {
        let questions = self.replies.iter().filter(|reply| !reply.is_omitted).count();
        questions as u32 + self.max_item_points().max(1)
    }

    /// The points for the questions, including scores given by hand, and for the items. The challenge or incident of a
    /// task without items is worth one point.
    pub fn points(&self) -> f64 {
        let items: u32 = self.items.iter().map(|item| item.points).sum();
        let single = self.items.is_empty() && self.verdict == Verdict::Solved;
        let by_hand: u32 = self.replies.iter().filter_map(|reply| reply.percent).map(u32::from).sum();
        f64::from((self.right() as u32 + items + u32::from(single)) * 100 + by_hand) / 100.0
    }

    /// The points available in the items. Answers to different versions of a lesson can differ in this.
    pub(crate) fn max_item_points(&self) -> u32 {
        self.items.iter().map(|item| item.max).sum()
    }

    /// The number of questions answered correctly.
    pub fn right(&self) -> usize {
        self.replies.iter().filter(|reply| reply.right == Some(true)).count()
    }
}

/// Plays the named incident with a seed and commands, or explains why it cannot. The `oncall` crate depends on this
/// one, so the caller supplies the function.
pub type Replay = fn(&str, u64, &[String]) -> Result<ReplayedShift, String>;

/// Judges the rule written in the named lab. Returns whether it passes, or why it is not a valid rule. The caller
/// supplies the function, so that this crate does not depend on the search.
pub type JudgeRule = fn(&str, &str) -> Result<bool, String>;

/// Grades the answers to one task.
#[derive(Clone, Debug)]
pub struct Grader {
    task: Task,
    id: String,
    /// One exercise for each item of homework, or else the task's challenge or incident.
    exercises: Vec<Exercise>,
    labs: Labs,
}

impl Grader {
    /// Runs the task's scenarios up to their starting points.
    ///
    /// # Errors
    /// If a scenario is invalid, an item is unknown, or the task sets an incident; see [`Grader::with_incidents`].
    pub fn new(task: Task) -> Result<Grader, String> {
        Grader::prepare(task, None).map_err(|error| abridge(&error))
    }

    /// Like [`Grader::new`], but also accepts a task that sets incidents.
    ///
    /// # Errors
    /// If a scenario is invalid, or an item or incident is unknown.
    pub fn with_incidents(task: Task, replay: Replay) -> Result<Grader, String> {
        Grader::prepare(task, Some(replay)).map_err(|error| abridge(&error))
    }

    /// Lets the grader judge labs; without it, their verdict is [`Verdict::Impossible`]. Verdicts are cached by lab and
    /// rule.
    #[must_use]
    pub fn with_labs(mut self, judge: JudgeRule) -> Grader {
        self.labs = Labs::default();
        self.labs.judge = Some(judge);
        self
    }

    fn prepare(task: Task, incidents: Option<Replay>) -> Result<Grader, String> {
        let exercises = if let Some(name) = task.incident() {
            vec![Exercise::of(&Item { kind: ItemKind::Incident, name: name.to_owned() }, incidents)?]
        } else if task.items.is_empty() {
            vec![Exercise::challenge(task.definition.clone())?]
        } else {
            task.items.iter().map(|item| Exercise::of(item, incidents)).collect::<Result<_, _>>()?
        };
        Ok(Grader { id: task.id(), task, exercises, labs: Labs::default() })
    }

    /// The task.
    pub const fn task(&self) -> &Task {
        &self.task
    }

    /// Replays and grades a submission.
    pub fn grade(&self, handed: &Submission) -> Mark {
        let text = match &handed.text {
            Ok(text) => text,
            Err(None) => return Mark::of(handed, Verdict::Missing, ""),
            Err(_) if handed.is_too_large() => return Mark::of(handed, Verdict::Unreadable, TOO_LARGE),
            Err(Some(broken)) => return Mark::of(handed, Verdict::Cut, broken.to_string()),
        };
        let answer = match Answer::read(text) {
            Ok(answer) => answer,
            Err(error) => return Mark::of(handed, Verdict::Unreadable, error.to_string()),
        };
        // In a table without names, the first cell may be a timestamp.
        let is_named = handed.who.starts_with(|letter: char| !letter.is_ascii_digit());
        let who = if is_named || answer.who.is_empty() { &handed.who } else { &answer.who }.clone();
        let typed = answer.who.clone();
        if answer.task != self.id {
            return Mark { who, typed, ..Mark::of(handed, Verdict::Other, answer.title) };
        }
        let mark = if self.task.items.is_empty() {
            let ItemMark { verdict, detail, actions, reached, run, deeds, moments, .. } =
                self.exercises[0].replay(&answer.script);
            Mark { actions, reached, run, deeds, moments, ..Mark::of(handed, verdict, detail) }
        } else {
            self.grade_items(handed, &answer, answer.predates_names(text))
        };
        Mark { who, typed, replies: self.replies(&answer), ..mark }
    }

    fn grade_items(&self, handed: &Submission, answer: &Answer, predates_names: bool) -> Mark {
        let grade = |(item, exercise): (&Item, &Exercise)| {
            let work = answer.work.iter().find(|work| work.item == *item);
            exercise.grade(work.unwrap_or(&Work::new(item.clone())), &self.labs, predates_names)
        };
        let items: Vec<ItemMark> = self.task.items.iter().zip(&self.exercises).map(grade).collect();
        let open = items.iter().filter(|mark| mark.verdict != Verdict::Solved);
        let open: Vec<&str> = open.map(|mark| mark.item.as_str()).collect();
        let mark =
            Mark::of(handed, if open.is_empty() { Verdict::Solved } else { Verdict::Open }, open.join(", "));
        Mark {
            actions: items.iter().map(|mark| mark.actions).sum(),
            reached: items.iter().map(|mark| mark.verdict == Verdict::Solved).collect(),
            deeds: items.iter().flat_map(|mark| mark.deeds.clone()).collect(),
            moments: items.iter().map(|mark| mark.moments).sum(),
            items,
            ..mark
        }
    }

    fn replies(&self, answer: &Answer) -> Vec<GradedReply> {
        let replies = answer.replies.iter().chain(std::iter::repeat(&Reply::Nothing));
        let graded = |text, right| GradedReply { text, right, percent: None, is_omitted: false };
        let replied = |(question, reply): (&super::Question, &Reply)| {
            let right = (!question.choices.is_empty()).then_some(false);
            match reply {
                Reply::Nothing => graded(String::new(), right),
                Reply::Wrote(words) => graded(words.clone(), right),
                Reply::Chose(number) => match question.choices.get(*number) {
                    Some(choice) => graded(choice.text.clone(), Some(choice.right)),
                    None => graded(String::new(), right),
                },
            }
        };
        self.task.questions.iter().zip(replies).map(replied).collect()
    }
}
