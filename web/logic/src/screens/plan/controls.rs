//! The ids of the editor's controls, and what its field for minutes accepts.

use kraftscope_core::normalise::fold;
use kraftscope_tutorials::plan::{MAX_STEP_MINUTES, PlanStep};

pub fn element_id(what: &str, step: &PlanStep) -> String {
    format!("plan-{what}-{}", step.name)
}

/// The element id of the button that brings back a removed step.
pub const UNDO_BUTTON: &str = "plan-undo";

/// The duration that the lecturer has typed, unless it is not a number of minutes.
pub(super) fn parse_minutes(text: &str) -> Option<u32> {
    let whole: i64 = fold(text.trim()).split('.').next()?.parse().ok()?;
    (whole != 0).then(|| whole.clamp(1, MAX_STEP_MINUTES.into()) as u32)
}
