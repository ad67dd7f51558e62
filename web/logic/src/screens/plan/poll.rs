//! A drill in class. Each question has two slides: the room votes on the first, and the second has Kafka's decision.
//! The next press carries out the class's answer, and then returns to the second slide.

use crate::address::round::RoundKind;
use crate::i18n::{Lang, tr};
use kraftscope_tutorials::drill::{Choice, Question};
use kraftscope_tutorials::plan::{Plan, PlanStep};
use kraftscope_tutorials::read_prose;
use std::rc::Rc;

const MINUTES_PER_QUESTION: u32 = 2;
/// The duration of a drill that the lecturer has just added.
pub(super) const DEFAULT_MINUTES: u32 = 3 * MINUTES_PER_QUESTION;

/// The question that the room sees.
#[derive(Debug)]
pub struct Poll {
    /// The index of the step, and of the question within it.
    pub position: (usize, u32),
    pub question: Result<Rc<Question>, String>,
    /// The room's answer, if the lecturer has entered it.
    pub chosen: Option<Choice>,
    pub(super) is_carried_out: bool,
}

/// The number of drill questions that a step has time for; 0 unless it is a drill.
pub fn question_count(step: &PlanStep) -> u32 {
    step.drill().map_or(0, |_| step.minutes.div_ceil(MINUTES_PER_QUESTION))
}

/// Gives the drills that the lecturer has added their titles and notes.
pub(super) fn describe_drills(plan: &mut Plan, lang: Lang) {
    for step in plan.steps.iter_mut().filter(|step| step.title.is_empty()) {
        if let Some(drill) = step.drill() {
            step.title = RoundKind::Drill(drill).title(lang);
            step.notes = read_prose(&tr(lang, "plan.drill.notes"));
        }
    }
}
