//! A student's work on homework, as it is stored in the browser and in a course system.

use super::abridge::{abridge, complete};
use super::form::{Form, to_replies};
use super::stored::StoredState;
use crate::model::coursework::homework::{DrillAnswer, Work};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use kraftscope_grading::{Answer, Rubric, Score, Task};
use kraftscope_messages::catalog::Entry;
use kraftscope_tutorials::Item;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The format of the state, in storage and in suspend data. Format 2 added drills, and format 3 the names of cards.
///
/// In suspend data without the optional `handed-in`, an open attempt waits for its written answers, and a completed one
/// stays completed. An optional fourth element marks an abridged copy.
pub(super) const FORMAT: u64 = 3;
/// The limit of SCORM 1.2's `cmi.suspend_data`, less a space that `copy.js` may append.
const MAX_SUSPEND_CHARS: usize = 4095;
/// The most that suspend data may expand to.
const MAX_STATE_BYTES: usize = 4_000_000;

/// Everything that a student has entered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredState", into = "StoredState")]
pub struct State {
    pub form: Form,
    /// The work on each item that was started.
    pub(super) work: Vec<(String, Work)>,
    /// In a course system, whether the finished work was handed in with the current replies.
    pub(super) is_handed_in: bool,
}

/// The points, without free-text questions, and the number of finished items and questions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "the type's comment covers them")]
pub struct Progress {
    pub points: u32,
    pub max: u32,
    pub done: usize,
    pub total: usize,
}

impl State {
    pub fn work_on(&self, item: &Item) -> Option<&Work> {
        self.work_named(&item.to_string())
    }

    pub(super) fn work_named(&self, name: &str) -> Option<&Work> {
        self.work.iter().find(|(known, _)| known == name).map(|(_, work)| work)
    }

    /// Adds what a copy of unknown age has beyond this state.
    pub(super) fn merge(&mut self, copy: State) {
        let replies = self.form.replies.clone();
        self.form.merge(&copy.form);
        self.is_handed_in &= self.form.replies == replies;
        self.is_handed_in |= copy.is_handed_in && self.form.replies == copy.form.replies;
        for (name, work) in copy.work {
            match self.work.iter_mut().find(|(known, _)| *known == name) {
                Some((_, own)) => {
                    complete(own, &work);
                    own.merge(work);
                }
                None => self.work.push((name, work)),
            }
        }
    }

    /// Whether `other` has a name or an answer that this state does not.
    pub(super) fn lacks(&self, other: &State) -> bool {
        let nothing = Work::default();
        self.form.lacks(&other.form)
            || other.work.iter().any(|(name, work)| self.work_named(name).unwrap_or(&nothing).lacks(work))
    }

    /// Removes and returns the drills in which `other` has answered more, and other, questions.
    pub(super) fn take_overtaken(&mut self, other: &State) -> State {
        let is_overtaken = |(name, own): &mut (String, Work)| {
            other
                .work_named(name)
                .is_some_and(|work| work.seed != own.seed && work.decided.len() > own.decided.len())
        };
        State { work: self.work.extract_if(.., is_overtaken).collect(), ..State::default() }
    }

    /// Only the answers that cannot be given again.
    pub(super) fn first_answers(&self) -> State {
        let mut first = State::default();
        if self.form.replies.iter().any(|(chosen, _)| chosen.is_some()) {
            first.form.replies =
                self.form.replies.iter().map(|(chosen, _)| (*chosen, String::new())).collect();
        }
        for (name, work) in &self.work {
            if !work.chose.is_empty() || !work.decided.is_empty() {
                first.work.push((name.clone(), Work { goals: Vec::new(), ..work.clone() }));
            }
        }
        first
    }

    /// Adds work on an item. An earlier choice in a lesson is kept, and a failure never replaces a success.
    pub(super) fn record(&mut self, item: &Item, work: Work) {
        let name = item.to_string();
        let Some((_, old)) = self.work.iter_mut().find(|(known, _)| *known == name) else {
            return self.work.push((name, work));
        };
        if work.solved.is_none() {
            let choices: Vec<_> = work.chose.into_iter().filter(|(card, _)| !old.has_chosen(card)).collect();
            old.chose.extend(choices);
            old.seed = old.seed.or(work.seed);
            old.goals.retain(|(card, _)| work.goals.iter().all(|(other, _)| other != card));
            old.goals.extend(work.goals);
        } else if work.solved == Some(true) || old.solved != Some(true) {
            *old = work;
        }
    }

    /// Adds the answer to the question with this seed and index, unless another tab has answered it or started over.
    pub(super) fn decide(&mut self, item: &Item, seed: u64, index: u32, answer: DrillAnswer) {
        let name = item.to_string();
        if let Some((_, work)) = self.work.iter_mut().find(|(known, _)| *known == name)
            && work.seed == Some(seed)
            && work.decided.len() == index as usize
        {
            work.decided.push(answer);
        }
    }

    pub fn score(&self, item: &Item, entry: Option<&Entry>) -> Score {
        let nothing = Work::default();
        let work = self.work_on(item).unwrap_or(&nothing);
        if item.drill().is_some() {
            return Score::of_drill(work.decided.iter().map(|answer| answer.is_right));
        }
        match entry.map_or(&Rubric::Whole, |entry| &entry.rubric) {
            Rubric::Whole => Rubric::Whole.score(|_| None, |_| false, work.solved == Some(true)),
            rubric => work.assess(&item.name, rubric).score(|_| true),
        }
    }

    pub(super) fn progress(&self, task: &Task, catalog: &[Entry]) -> Progress {
        let items =
            task.items.iter().map(|item| self.score(item, catalog.iter().find(|entry| entry.item == *item)));
        let questions = task.questions.iter().enumerate().map(|(number, question)| {
            let (chosen, written) = self.form.reply(number);
            let points = chosen.is_some_and(|choice| question.is_right(choice)).into();
            Score {
                points,
                max: (!question.choices.is_empty()).into(),
                is_done: chosen.is_some() || !written.trim().is_empty(),
            }
        });
        items.chain(questions).fold(Progress::default(), |sum, part| Progress {
            points: sum.points + part.points,
            max: sum.max + part.max,
            done: sum.done + usize::from(part.is_done),
            total: sum.total + 1,
        })
    }

    pub(super) fn answer(&self, task: &Task) -> Answer {
        let work = |item: &Item| {
            let stored = self.work_on(item).cloned().unwrap_or_default();
            let mut work = kraftscope_grading::Work::new(item.clone());
            stored.chose.iter().for_each(|(card, option)| work.choose_on(card, *option));
            stored.goals.iter().for_each(|(card, script)| work.reach_on(card, script));
            work.play(&stored.script.unwrap_or_default());
            work.write_rule(&stored.rule.unwrap_or_default());
            stored.shift.iter().for_each(|(seed, commands)| work.run_shift(*seed, commands));
            stored.seed.iter().for_each(|seed| work.begin_drill(*seed));
            stored.decided.iter().for_each(|answer| work.decide(answer.choice, &answer.situation));
            work
        };
        Answer::of_work(
            task,
            &self.form.who,
            to_replies(&self.form, task),
            task.items.iter().map(work).collect(),
        )
    }

    /// The whole state in the format of suspend data, at any length.
    pub(super) fn pack(&self, task: &Task) -> String {
        self.encode(task, false)
    }

    /// The state as suspend data that every course system accepts. It differs from [`State::pack`] if it is abridged.
    pub(super) fn suspend(&self, task: &Task) -> String {
        let whole = self.pack(task);
        if whole.len() <= MAX_SUSPEND_CHARS {
            return whole;
        }
        let fits = |copy: &State| copy.encode(task, true).len() <= MAX_SUSPEND_CHARS;
        abridge(self, fits).map(|copy| copy.encode(task, true)).unwrap_or_default()
    }

    /// Reads suspend data. `None` if it is damaged or belongs to another task.
    pub(super) fn resume(data: &str, task: &Task) -> Option<State> {
        let saved = decode(data)?;
        let is_known = matches!(saved[0].as_u64(), Some(1..=FORMAT));
        if is_known && saved[1] == task.id() { serde_json::from_value(saved[2].clone()).ok() } else { None }
    }

    fn encode(&self, task: &Task, is_abridged: bool) -> String {
        let mut parts = vec![FORMAT.into(), task.id().into(), json!(self)];
        parts.extend(is_abridged.then_some(Value::Bool(true)));
        let json = Value::Array(parts).to_string();
        STANDARD.encode(miniz_oxide::deflate::compress_to_vec_zlib(json.as_bytes(), 9))
    }
}

/// Whether suspend data lacks a part of the work that it was made from.
pub(super) fn is_abridged(data: &str) -> bool {
    decode(data).is_some_and(|saved| saved[3] == true)
}

fn decode(data: &str) -> Option<Value> {
    let compressed = STANDARD.decode(data).ok()?;
    let bytes = miniz_oxide::inflate::decompress_to_vec_zlib_with_limit(&compressed, MAX_STATE_BYTES).ok()?;
    serde_json::from_str(&String::from_utf8(bytes).ok()?).ok()
}
