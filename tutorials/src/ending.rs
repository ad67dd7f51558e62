//! The `ending` block of a lesson's summary: where its points are pinned, and the question of the next lesson.

use crate::entries::fail;
use crate::keyboard::entry;
use crate::markdown::Fence;
use crate::{Block, LessonError, Run, Spot, Step, prose};
use kraftscope_core::world::words::{Names, fold_line};

/// The kind of the block.
pub(crate) const KEYWORD: &str = "ending";

impl Step {
    /// Whether the summary's points are pinned to the picture.
    #[doc(hidden)]
    pub fn has_pins(&self) -> bool {
        self.pin_places().next().is_some()
    }

    /// The places of each point of the summary.
    #[doc(hidden)]
    pub fn pins(&self, names: &Names) -> Vec<Vec<Spot>> {
        self.pin_places().map(|places| Spot::parse_list(places, names).unwrap_or_default()).collect()
    }

    /// The question that the next lesson answers.
    #[doc(hidden)]
    pub fn next_question(&self) -> Option<Vec<Run>> {
        self.entries(KEYWORD).find(|[key, ..]| *key == "next").map(|[_, _, text]| prose::line(text))
    }

    fn pin_places(&self) -> impl Iterator<Item = &str> {
        self.entries(KEYWORD).filter(|[key, ..]| *key == "pin").map(|[_, places, _]| places)
    }

    pub(crate) fn read_ending(&mut self, fence: &Fence<'_>) -> Result<(), LessonError> {
        let ([Block::List(points)], true) = (self.before.text.as_slice(), self.sums_up()) else {
            return fail(fence.line, "an 'ending' block belongs on the last card, which has only a list");
        };
        let points = points.len();
        for line in fence.entries() {
            match entry(line.text).as_ref().map(|(key, rest)| (key.as_str(), *rest)) {
                Some(("pin", places)) => self.push_entry(KEYWORD, &format!("pin {}", fold_line(places)), ""),
                Some(("next", text)) => self.push_entry(KEYWORD, "next", text),
                _ => return fail(line.number, "expected 'pin: PLACES' or 'next: question'"),
            }
        }
        if ![0, points].contains(&self.pin_places().count()) {
            return fail(
                fence.line,
                &format!("write one 'pin:' line for each of the {points} points, or none"),
            );
        }
        Ok(())
    }
}
