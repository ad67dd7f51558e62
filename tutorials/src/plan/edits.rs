//! A lecturer's changes to a built-in plan, in the text form that a link contains.
//!
//! ```text
//! plan 6
//! from replication
//! topic grades
//! step failover 15
//! skip isr 10
//! ```
//!
//! Format 2 can also add drills, as in `step drill-vote-2 6`. Format 3 can add lessons and runs, as in
//! `step lesson:15-acks 8`, and format 4 a range of named cards (see `addition.rs`).
//! Format 5 has the blank plan, text steps, rehearsed demonstrations and [`Annotations`], and format 6 the choices of a
//! lecturer's question and the changes to single pictures.
//! Edits are written in the newest format.
//!
//! Formats 1 to 4 keep the whole built-in homework until the lecturer changes which steps are taught.
//!
//! `step` and `skip` give a step's name and minutes, in teaching order. If any step is listed, the unlisted ones are
//! skipped. A step takes 1 to 240 minutes. A topic name starts with a letter and has at most 16 characters.

use super::{Addition, Annotations, BLANK, Plan, PlanStep, StepKind, drill_named, text_number};
use crate::LessonError;
use kraftscope_core::scenario::abridge;

/// The format of new edits. Each earlier one is a subset of it.
const FORMAT: u32 = 6;
/// How much of a step's name an error repeats.
const MAX_QUOTED_CHARS: usize = 60;
/// The longest duration of one step.
pub const MAX_STEP_MINUTES: u32 = 240;
/// The longest topic name that fits the scenes.
const MAX_TOPIC_CHARS: usize = 16;

/// The changes to a built-in plan.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Edits {
    /// The built-in plan's name.
    pub plan: String,
    /// The new name of the topic `orders`.
    pub topic: Option<String>,
    /// The steps in their new order. Without any, the plan keeps its own.
    pub steps: Vec<StepEdit>,
}

/// The changes to one step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepEdit {
    /// The step's name in the built-in plan, or the name of a [drill's step](PlanStep::drill).
    pub name: String,
    /// Its new duration.
    pub minutes: u32,
    /// The step is dropped, but keeps its place in the list.
    pub skipped: bool,
}

impl Edits {
    /// Whether this text claims to be an edited plan.
    pub fn is_edits(text: &str) -> bool {
        text.trim_start().starts_with("plan ")
    }

    /// Parses the text into the edits and the lecturer's own words.
    ///
    /// # Errors
    /// If a line is invalid, or the format is newer than this version.
    pub fn read(text: &str) -> Result<(Edits, Annotations), LessonError> {
        let mut edits = Edits::default();
        let mut annotations = Annotations::default();
        let mut picture = None;
        for (number, line) in (1..).zip(text.lines()) {
            let locate = |message| LessonError { line: number, message };
            let step = edits.steps.last().map(|step| step.name.as_str());
            if !annotations.maybe_read_line(line, step, &mut picture).map_err(locate)? {
                let count = edits.steps.len();
                edits.read_line(line).map_err(locate)?;
                if edits.steps.len() > count {
                    picture = None;
                }
            }
        }
        Ok((edits, annotations))
    }

    /// The changes that lead to this plan.
    pub fn of(plan: &Plan) -> Edits {
        let edit = |step: &PlanStep| StepEdit {
            name: step.name.clone(),
            minutes: step.minutes,
            skipped: step.skipped,
        };
        Edits {
            plan: plan.name.clone(),
            topic: plan.topic.clone(),
            steps: plan.steps.iter().map(edit).collect(),
        }
    }

    /// The text that [`Edits::read`] parses.
    pub fn text(&self) -> String {
        self.annotated_text(&Annotations::default())
    }

    /// The text that [`Edits::read`] parses.
    pub fn annotated_text(&self, annotations: &Annotations) -> String {
        let mut text = format!("plan {FORMAT}\nfrom {}\n{}", self.plan, annotations.header());
        text.extend(self.topic.iter().map(|topic| format!("topic {topic}\n")));
        for StepEdit { name, minutes, skipped } in &self.steps {
            text += &format!("{} {name} {minutes}\n", if *skipped { "skip" } else { "step" });
            text += &annotations.lines_of(name);
        }
        text
    }

    /// Whether the plan is the blank one, or has a text step or a rehearsed demonstration.
    pub fn is_own(&self) -> bool {
        self.plan == BLANK || self.has_step(|name| text_number(name).is_some() || name.starts_with("shown:"))
    }

    fn has_step(&self, fits: fn(&str) -> bool) -> bool {
        self.steps.iter().any(|step| fits(&step.name))
    }

    fn read_line(&mut self, line: &str) -> Result<(), String> {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            [] => {}
            ["plan", version] if matches!(version.parse(), Ok(1..=FORMAT)) => {}
            ["plan", version] => {
                return Err(format!(
                    "plan format '{version}' needs a newer kraftscope: this version supports format {FORMAT}"
                ));
            }
            ["from", plan] => plan.clone_into(&mut self.plan),
            ["topic", name] if is_topic(name) => self.topic = Some(name.to_owned()),
            ["topic", ..] => {
                return Err(format!(
                    "a topic name starts with a letter, and has at most {MAX_TOPIC_CHARS} letters, digits, dots, \
                     underscores and hyphens"
                ));
            }
            [key @ ("step" | "skip"), name, minutes] => {
                let minutes = minutes.parse().ok().filter(|minutes| (1..=MAX_STEP_MINUTES).contains(minutes));
                let minutes =
                    minutes.ok_or_else(|| format!("a step takes 1 to {MAX_STEP_MINUTES} minutes"))?;
                self.steps.push(StepEdit { name: name.to_owned(), minutes, skipped: key == "skip" });
            }
            _ => {
                return Err("expected 'from PLAN', 'topic NAME', 'step NAME MINUTES', 'skip NAME MINUTES', \
                     or text after 'title', 'heading', 'line', 'note', 'question', 'choice', 'right', 'answer' or 'point'"
                    .into());
            }
        }
        Ok(())
    }

    /// Applies the changes. Steps that they do not list, such as those added in a later release, are skipped. The
    /// homework stays last.
    ///
    /// # Errors
    /// If a step is unknown or listed twice.
    pub(crate) fn apply(&self, mut plan: Plan) -> Result<Plan, String> {
        let mut rest = std::mem::take(&mut plan.steps);
        for StepEdit { name, minutes, skipped } in &self.steps {
            if plan.steps.iter().chain(&rest).all(|step| step.name != *name) {
                rest.extend(text_number(name).map(|number| PlanStep::of_text(number, *minutes)));
                rest.extend(drill_named(name).map(|drill| PlanStep::of_drill(drill, *minutes)));
                rest.extend(
                    Addition::parse(name)
                        .map(|added| PlanStep { name: name.clone(), ..added.step(*minutes) }),
                );
            }
            let place = rest.iter().position(|step| step.name == *name).ok_or_else(|| {
                let name = abridge(name, MAX_QUOTED_CHARS);
                format!("the step '{name}' is listed twice, or is not part of the plan '{}'", plan.name)
            })?;
            plan.steps.push(PlanStep { minutes: *minutes, skipped: *skipped, ..rest.remove(place) });
        }
        plan.steps.extend(
            rest.into_iter().map(|step| PlanStep { skipped: step.skipped || !self.steps.is_empty(), ..step }),
        );
        if let Some(place) = plan.steps.iter().position(|step| step.kind == StepKind::Homework) {
            let homework = PlanStep { skipped: false, ..plan.steps.remove(place) };
            plan.steps.push(homework);
        }
        Ok(Plan { topic: self.topic.clone(), ..plan })
    }
}

/// Whether a plan's topic can have this name.
pub fn is_topic(name: &str) -> bool {
    name.len() <= MAX_TOPIC_CHARS
        && name.starts_with(|letter: char| letter.is_ascii_alphabetic())
        && name.chars().all(|letter| letter.is_ascii_alphanumeric() || "._-".contains(letter))
}
