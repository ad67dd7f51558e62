//! The step that a class is at, and what the strip says about it.

use super::Plans;
use super::class::{Class, Part, material};
use crate::activities::present::place;
use crate::model::Model;
use kraftscope_tutorials::plan::{PlanStep, StepKind};
use kraftscope_tutorials::{Chapter, Inline};

pub fn current<'a>(plans: &'a Plans, model: &Model) -> Option<(&'a Class, usize, Part)> {
    let class = plans.class.as_ref()?;
    class.parts.get(model.cue_index()?).map(|(index, part)| (class, *index, *part))
}

/// The step whose material is on the stage.
fn staged_step<'a>(plans: &'a Plans, model: &Model) -> Option<&'a PlanStep> {
    let (class, index, _) = current(plans, model)?;
    place::cue_place(model)?;
    class.open.plan.steps.get(index)
}

/// The title of that step.
pub fn step_title(plans: &Plans, model: &Model) -> Option<String> {
    Some(staged_step(plans, model)?.title.clone())
}

/// Whether the audience gets headlines instead of paragraphs. A lecturer's own lesson keeps its text, and so
/// does a lesson that was written for the room.
pub fn has_headlines(plans: &Plans, model: &Model) -> bool {
    staged_step(plans, model)
        .is_some_and(|step| matches!(&step.kind, StepKind::Lesson(name, _) if Chapter::named(name).is_some()))
}

/// What the presented challenge shows, once its solution has ended.
pub fn takeaway(plans: &Plans, model: &Model) -> Vec<Inline> {
    let Some(attempt) =
        model.activity.challenge().filter(|it| it.solved.is_some() && model.playback.end().is_none())
    else {
        return Vec::new();
    };
    let planned = current(plans, model)
        .and_then(|(class, index, _)| material(&class.open, &class.open.plan.steps[index])?.hints.last());
    planned.unwrap_or(&attempt.words.shows).clone()
}
