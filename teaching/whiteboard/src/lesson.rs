//! Finds the histories of a lesson's drawings.

use crate::{Drawing, Solution, Verdict};
use kraftscope_tutorials::{LessonError, drawing};

/// The lesson with a history for each drawing.
///
/// # Errors
/// If a drawing is invalid or impossible, or no history is found.
pub fn with_histories(source: &str) -> Result<String, LessonError> {
    drawing::with_histories(source, |text| solve(text).map(|solution| solution.scenario))
}

/// A history for the text of one drawing. The search has no time limit, so every machine gets the same result.
///
/// # Errors
/// See [`with_histories`]. An error about the whole drawing is at its first line.
pub fn solve(text: &str) -> Result<Solution, LessonError> {
    let drawing = Drawing::parse(text)
        .map_err(|error| LessonError { line: error.line as u32, message: error.message() })?;
    let message = match crate::solve(&drawing, &|| false) {
        Ok(Verdict::Possible(solution)) => return Ok(solution),
        Ok(Verdict::Impossible(violation)) => {
            format!("this cannot happen: {}; correct the rows, or try them on the whiteboard", violation.rule)
        }
        Ok(Verdict::NotFound(Some(hint))) => format!("no history found: {hint}"),
        Ok(Verdict::NotFound(None)) => {
            "no history found, although there may be one; try fewer flags or epochs".to_owned()
        }
        Err(limit) => limit.to_string(),
    };
    Err(LessonError { line: 1, message })
}
