//! Teaching plans: a whole class as timed steps, with speaker notes, questions for the room and homework.
//!
//! A built-in plan is `plans/NAME/{en,zh}.md`; `tutorials/README.md` has the format. A lecturer's changes are
//! [`Edits`], which name a built-in plan and its steps, so an edited plan has a short link that opens in any language.
//!
//! The plan `replication` is an earlier first class. *Teach* does not list it, but its links still open.

mod addition;
mod annotations;
mod edits;
mod parse;
#[cfg(test)]
mod tests;

pub use addition::Addition;
pub use annotations::{Annotations, Field};
pub use edits::{Edits, MAX_STEP_MINUTES, StepEdit, is_topic};

use crate::drill::Drill;
use crate::{Block, Chapter, Inline};
use kraftscope_words::Lang;
use std::ops::RangeInclusive;

macro_rules! plans {
    ($($name:literal),+) => {
        /// The names of the built-in plans, shortest first.
        pub const PLANS: &[&str] = &[$($name),+];

        /// Their files, indexed by plan and then by language.
        const FILES: &[[&str; Lang::WRITTEN.len()]] = &[$([
            include_str!(concat!("../../plans/", $name, "/en.md")),
            include_str!(concat!("../../plans/", $name, "/zh.md")),
        ]),+];
    };
}

plans!["first-class", "replication", "designs", "elections", "operations"];

/// The name of the plan without steps, from which lecturers build their own. It is not one of [`PLANS`].
pub const BLANK: &str = "blank";
const BLANK_FILES: [&str; Lang::WRITTEN.len()] =
    [include_str!("../../plans/blank/en.md"), include_str!("../../plans/blank/zh.md")];
/// The plan for a first class, and the lesson that only this plan presents: `classes/first-class/{en,zh}.md`.
pub const FIRST_CLASS: &str = "first-class";
const FIRST_CLASS_FILES: [&str; Lang::WRITTEN.len()] =
    [include_str!("../../classes/first-class/en.md"), include_str!("../../classes/first-class/zh.md")];
/// The start of the name of a step that shows only the lecturer's text.
const TEXT_PREFIX: &str = "text-";
/// The topic in the lessons and challenges of every plan.
pub const TOPIC: &str = "orders";
/// The start of the name of a step that is a drill.
const DRILL_PREFIX: &str = "drill-";

/// The lines of a built-in plan's closing summary, each with the name of the step that teaches it.
pub fn takeaways(name: &str, language: Lang) -> Vec<(String, Vec<Inline>)> {
    source(name, language).map(parse::takeaways).unwrap_or_default()
}

/// The items of a built-in plan's homework that practise this step, such as `lab vote`.
pub fn practice(name: &str, step: &str) -> Vec<String> {
    parse::block(source(name, Lang::English).unwrap_or_default(), "practice")
        .filter_map(|line| line.split_once(": "))
        .filter(|(steps, _)| steps.split(' ').any(|other| other == step))
        .map(|(_, item)| item.to_owned())
        .collect()
}

/// The names of the lessons that students should take before a built-in plan.
pub fn preparation(name: &str) -> Vec<String> {
    parse::block(source(name, Lang::English).unwrap_or_default(), "before").map(str::to_owned).collect()
}

/// The text of the lesson that a step names: a lesson of the course, or the lesson of [`FIRST_CLASS`].
pub fn lesson_source(name: &str, language: Lang) -> Option<&'static str> {
    if name == FIRST_CLASS {
        return Some(FIRST_CLASS_FILES[language.of_lessons() as usize]);
    }
    Chapter::named(name).map(|chapter| chapter.source(language))
}

fn source(name: &str, language: Lang) -> Option<&'static str> {
    let files =
        if name == BLANK { BLANK_FILES } else { FILES[PLANS.iter().position(|known| *known == name)?] };
    Some(files[language.of_lessons() as usize])
}

/// A class, from its opening to its homework.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Plan {
    /// The built-in plan's directory: `replication`.
    pub name: String,
    /// The title, which the audience sees.
    pub title: String,
    /// Who the class is for and what it covers.
    pub summary: Vec<Block>,
    /// The steps in teaching order. The last one is the homework, and it is never skipped.
    pub steps: Vec<PlanStep>,
    /// The text of the homework's task.
    pub homework: String,
    /// The name that replaces the topic `orders` in lessons and challenges.
    pub topic: Option<String>,
}

/// One part of a class.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct PlanStep {
    /// Identifies the step in [`Edits`], so it must not change between releases.
    pub name: String,
    /// The title, which the audience sees.
    pub title: String,
    /// What happens in the step.
    pub kind: StepKind,
    /// The planned duration, including the questions.
    pub minutes: u32,
    /// The speaker notes for the whole step.
    pub notes: Vec<Block>,
    /// The notes for single cards of a lesson, each with its 1-based card number.
    pub card_notes: Vec<(usize, Vec<Inline>)>,
    /// The questions for the room, each with the answer for the speaker.
    pub questions: Vec<(Vec<Inline>, Vec<Inline>)>,
    /// The lecturer has dropped the step, or has not included an optional one.
    pub skipped: bool,
}

/// What happens in a step.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum StepKind {
    /// These 1-based cards of the named lesson. The lesson `first-class` belongs to that plan, and is not a [`Chapter`].
    Lesson(String, RangeInclusive<usize>),
    /// The named challenge.
    Challenge(String),
    /// The named incident.
    Incident(String),
    /// Only questions for the room: the step's own, and those of its [drill](PlanStep::drill).
    #[default]
    Discussion,
    /// A break.
    Break,
    /// The link to the plan's homework.
    Homework,
}

impl PlanStep {
    /// A step that asks the room this drill's questions. It has no title or notes, which depend on the language.
    pub fn of_drill(drill: Drill, minutes: u32) -> PlanStep {
        PlanStep { name: format!("{DRILL_PREFIX}{drill}"), minutes, ..PlanStep::default() }
    }

    /// The text step with this number. Its words are among the plan's [`Annotations`].
    pub fn of_text(number: u32, minutes: u32) -> PlanStep {
        PlanStep { name: format!("{TEXT_PREFIX}{number}"), minutes, ..PlanStep::default() }
    }

    /// Whether it is such a step.
    pub fn is_text(&self) -> bool {
        text_number(&self.name).is_some()
    }

    /// The drill that the step is named after, as in `drill-vote-2`. [`Edits`] can add such a step to any plan.
    pub fn drill(&self) -> Option<Drill> {
        drill_named(&self.name)
    }
}

fn text_number(step: &str) -> Option<u32> {
    step.strip_prefix(TEXT_PREFIX)?.parse().ok()
}

fn drill_named(step: &str) -> Option<Drill> {
    step.strip_prefix(DRILL_PREFIX)?.parse().ok()
}

impl Plan {
    /// The built-in plan with this name.
    ///
    /// # Errors
    /// If there is no such plan.
    pub fn built_in(name: &str, language: Lang) -> Result<Plan, String> {
        let source = source(name, language)
            .ok_or_else(|| format!("there is no plan '{name}': choose one of {}", PLANS.join(", ")))?;
        let plan = parse::plan(source, language);
        Ok(Plan { name: name.to_owned(), ..plan.map_err(|error| error.to_string())? })
    }

    /// Opens the value of a `#plan=` link: a built-in plan's name, or the text of [`Edits`].
    ///
    /// # Errors
    /// If the text is invalid, or names an unknown plan or step.
    pub fn open(address: &str, language: Lang) -> Result<Plan, String> {
        if !Edits::is_edits(address) {
            return Plan::built_in(address, language);
        }
        let (edits, _) = Edits::read(address).map_err(|error| error.to_string())?;
        edits.apply(Plan::built_in(&edits.plan, language)?)
    }

    /// The duration of the steps that are not skipped.
    pub fn minutes(&self) -> u32 {
        self.steps.iter().filter(|step| !step.skipped).map(|step| step.minutes).sum()
    }
}
