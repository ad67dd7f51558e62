//! The `ending` block of a lesson's summary: where its points are pinned, and the question of the next lesson.

use crate::blocks::fail;
use crate::markdown::Fence;
use crate::normalise::entry;
use crate::{Block, Card, Inline, LessonError, prose};
use kraftscope_core::world::words::{Names, fold_line};
use kraftscope_scenes::guess::Spot;

/// The kind of the block.
pub(crate) const KEYWORD: &str = "ending";

/// What a lesson's summary adds to its list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ending {
    /// The [places](Spot) in the picture for each point of the summary; empty if the points are not pinned.
    pub pins: Vec<String>,
    /// The question that the next lesson answers.
    pub next_question: Option<Vec<Inline>>,
}

impl Card {
    /// Whether the summary's points are pinned to the picture.
    pub fn has_pins(&self) -> bool {
        !self.ending.pins.is_empty()
    }

    /// The places of each point of the summary.
    pub fn pins(&self, names: &Names) -> Vec<Vec<Spot>> {
        self.ending
            .pins
            .iter()
            .map(|places| crate::spot::parse_list(places, names).unwrap_or_default())
            .collect()
    }

    pub(crate) fn read_ending(&mut self, fence: &Fence<'_>) -> Result<(), LessonError> {
        let ([Block::List(points)], true) = (self.before.text.as_slice(), self.sums_up()) else {
            return fail(fence.line, "an 'ending' block belongs on the last card, which has only a list");
        };
        let points = points.len();
        for line in fence.entries() {
            match entry(line.text).as_ref().map(|(key, rest)| (key.as_str(), *rest)) {
                Some(("pin", places)) => self.ending.pins.push(fold_line(places).trim().to_owned()),
                Some(("next", text)) => {
                    self.ending.next_question.get_or_insert_with(|| prose::line(text.trim()));
                }
                _ => return fail(line.number, "expected 'pin: PLACES' or 'next: question'"),
            }
        }
        if ![0, points].contains(&self.ending.pins.len()) {
            return fail(
                fence.line,
                &format!("write one 'pin:' line for each of the {points} points, or none"),
            );
        }
        Ok(())
    }
}
