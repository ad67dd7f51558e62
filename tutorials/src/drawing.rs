//! Lessons and runs that start from drawn logs.
//!
//! A lesson's `drawing` block needs a history before [`Lesson::read`](crate::Lesson::read) accepts it.
//! [`with_histories`] finds one, and packs it into the opening fence as `drawing history-2 TEXT`. So no line moves, a
//! link keeps its run when the search changes, and a program that only reads lessons does not link the search.

use crate::markdown::{self, Element, Fence};
use crate::migrate::with_semantics;
use crate::parse::{self, LessonError};
use kraftscope_core::beats::Position;
use kraftscope_core::config::Semantics;
use kraftscope_core::history::History;
use kraftscope_core::scenario::FORMAT;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::is_drawn;
use kraftscope_words::packed::{pack, unpack};

/// The scene that shows the drawn logs.
pub const SCENE: &str = "partition orders-0";
/// The kind of a block as its author writes it.
const KIND: &str = "drawing";
/// The kind of a block that has a history, up to the packed scenario.
const WITH_HISTORY: &str = "drawing history-2 ";
/// The same for a history that kraftscope 0.1 found.
const WITH_OLD_HISTORY: &str = "drawing history-1 ";
/// The most drawings in one lesson. Each takes a search.
const MAX_DRAWINGS: usize = 20;

/// The drawn state of a run that has one. Its preparation ends with `baseline`.
pub fn start_of(history: &History) -> Option<Position> {
    if !is_drawn(history.sim()) {
        return None;
    }
    let baseline = history.interventions().iter().find(|done| done.action == Action::Baseline)?;
    Some(Position { event: baseline.event, time: baseline.time })
}

/// Whether a lesson has a drawing without a history.
pub fn needs_histories(source: &str) -> bool {
    blocks(source).iter().any(|fence| fence.kind() == KIND)
}

/// The lesson with a history for each drawing. `solve` finds the scenario that leads to one.
///
/// # Errors
/// If a drawing is invalid or impossible, or no history is found.
pub fn with_histories(
    source: &str,
    solve: impl Fn(&str) -> Result<String, LessonError>,
) -> Result<String, LessonError> {
    let blocks = blocks(source);
    if let Some(extra) = blocks.get(MAX_DRAWINGS) {
        let message =
            format!("a lesson can have at most {MAX_DRAWINGS} drawings: split it into several lessons");
        return Err(LessonError { line: extra.line, message });
    }
    let mut kinds = Vec::new();
    for fence in blocks.iter().filter(|fence| fence.kind() == KIND) {
        let scenario = solve(&markdown::join(fence.lines.iter().copied()))
            .map_err(|error| LessonError { line: fence.line + error.line, ..error })?;
        kinds.push((fence.line, format!("{WITH_HISTORY}{}", pack(&scenario))));
    }
    Ok(replace_kinds(source, &kinds))
}

/// The lesson as its author wrote it.
pub fn without_histories(source: &str) -> String {
    let kinds: Vec<_> = blocks(source).iter().map(|fence| (fence.line, KIND.to_owned())).collect();
    replace_kinds(source, &kinds)
}

pub(crate) fn is_drawing(fence: &Fence<'_>) -> bool {
    fence.kind().split(' ').next() == Some(KIND)
}

/// The scenario that leads to a block's drawing.
pub(crate) fn scenario(fence: &Fence<'_>) -> Result<String, LessonError> {
    let history = |kind| fence.kind().strip_prefix(kind).and_then(|packed| unpack(packed).ok());
    let message = match (history(WITH_HISTORY), history(WITH_OLD_HISTORY)) {
        (Some(scenario), _) => return Ok(format!("format {FORMAT}\n{scenario}")),
        (_, Some(scenario)) => return Ok(with_semantics(&scenario, Semantics::V0_1)),
        _ if fence.kind() == KIND => {
            "only a custom lesson can have a drawing: put the output of 'kraftscope draw' in a 'genesis' block"
        }
        _ => {
            "this release cannot read the text after 'drawing': remove it, and write the drawing on the next lines"
        }
    };
    Err(LessonError { line: fence.line, message: message.to_owned() })
}

/// The drawings of a lesson. One that is too large has none; reading it reports that.
fn blocks(source: &str) -> Vec<Fence<'_>> {
    let elements =
        parse::sections(source).unwrap_or_default().into_iter().flat_map(|section| section.elements);
    let drawing = |element| match element {
        Element::Fence(fence) if is_drawing(&fence) => Some(fence),
        Element::Fence(_) | Element::Text(_) => None,
    };
    elements.filter_map(drawing).collect()
}

/// Rewrites the opening fences with these line numbers, which are in ascending order.
fn replace_kinds(source: &str, kinds: &[(u32, String)]) -> String {
    let mut kinds = kinds.iter().peekable();
    let mut text = String::new();
    for (number, line) in (1..).zip(source.split_inclusive('\n')) {
        match kinds.next_if(|(fence, _)| *fence == number) {
            Some((_, kind)) => text.extend(["```", kind, &line[line.trim_end().len()..]]),
            None => text.push_str(line),
        }
    }
    text
}
