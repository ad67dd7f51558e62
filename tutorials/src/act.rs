//! A card's `act` block: something that the student does in the picture, and which starts the card's script.
//!
//! It earns no points, and is not stored.

use crate::blocks::fail;
use crate::markdown::Fence;
use crate::normalise::{entry, split_label};
use crate::{Card, Inline, LessonError, prose};
use kraftscope_core::world::words::{Names, fold_line};
use kraftscope_scenes::guess::Spot;

/// The kind of the block.
pub(crate) const KEYWORD: &str = "act";

/// What the student is asked to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CardAct {
    /// The instruction.
    pub text: Vec<Inline>,
    /// What can be clicked. Exactly one is right.
    pub targets: Vec<Target>,
}

/// Something to click.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// The label of the button that does the same.
    pub label: String,
    /// Whether it is what the instruction asks for.
    pub is_right: bool,
    /// What the student reads after clicking it. It may be empty.
    pub explanation: Vec<Inline>,
    /// Its [places](Target::spots), as the author wrote them.
    pub places: String,
}

impl Target {
    /// Its places in the picture.
    pub fn spots(&self, names: &Names) -> Vec<Spot> {
        crate::spot::parse_list(&self.places, names).unwrap_or_default()
    }
}

/// The label, the places and the explanation in what follows `right:` or `wrong:`.
pub(crate) fn split_target(text: &str) -> Option<[&str; 3]> {
    let (label, rest) = split_label(text)?;
    let (places, explanation) = split_label(rest).unwrap_or((rest, ""));
    Some([label, places.trim(), explanation])
}

impl Card {
    pub(crate) fn read_act(&mut self, fence: &Fence<'_>) -> Result<(), LessonError> {
        let mut texts = Vec::new();
        let mut targets = Vec::new();
        for line in fence.entries() {
            match entry(line.text).as_ref().map(|(key, rest)| (key.as_str(), *rest)) {
                Some(("text", text)) => texts.push(prose::line(text.trim())),
                Some((key @ ("right" | "wrong"), rest))
                    if let Some([label, places, explanation]) = split_target(rest) =>
                {
                    targets.push(Target {
                        label: label.trim().to_owned(),
                        is_right: key == "right",
                        explanation: prose::line(explanation.trim()),
                        places: fold_line(places).trim().to_owned(),
                    });
                }
                _ => {
                    let expected =
                        "expected 'text: …', 'right: label :: PLACES' or 'wrong: label :: PLACES :: why not'";
                    return fail(line.number, expected);
                }
            }
        }
        let right = targets.iter().filter(|target| target.is_right).count();
        let (Ok([text]), 1, None) = (<[_; 1]>::try_from(texts), right, &self.act) else {
            return fail(fence.line, "an 'act' block needs one 'text:' line and one 'right:' line");
        };
        self.act = Some(CardAct { text, targets });
        if self.goal.is_some() {
            return fail(fence.line, "a task already lets the student act: move this block to another card");
        }
        Ok(())
    }
}
