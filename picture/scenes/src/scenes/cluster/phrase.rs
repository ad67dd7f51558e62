//! A fact with several wordings, of which a line shows the longest that fits.

use super::{NAME, SMALL};
use crate::geometry::Rect;
use crate::parts::canvas::Scene;
use crate::parts::facts::Fact;
use crate::parts::second_hand;
use crate::picture::{Paint, Shape};
use crate::text::{bold_width_of, width_of};
use kraftscope_core::id::NodeId;

/// Wordings of one fact from the longest to the shortest, and its colour.
#[derive(Clone, Debug)]
pub(super) struct Phrase {
    pub(super) texts: Vec<String>,
    pub(super) paint: Paint,
}

impl Phrase {
    pub(super) fn new(texts: impl IntoIterator<Item = String>, paint: Paint) -> Phrase {
        Phrase { texts: texts.into_iter().collect(), paint }
    }

    /// When the scene's point of view last heard from a peer, or else a question mark.
    pub(super) fn contact(scene: &Scene<'_, '_>, peer: NodeId) -> Phrase {
        Phrase::new(
            scene.last_heard(peer).into_iter().flatten().chain([second_hand::UNKNOWN.to_owned()]),
            Paint::Heart,
        )
    }

    /// The same, but left out where no wording fits.
    pub(super) fn optional(mut self) -> Phrase {
        self.texts.push(String::new());
        self
    }

    /// The longest wording.
    pub(super) fn whole(&self) -> &str {
        self.texts.first().map_or("", String::as_str)
    }

    pub(super) fn title(&self, line: Rect) -> Shape {
        self.heading(line, NAME)
    }

    pub(super) fn heading(&self, line: Rect, size: f64) -> Shape {
        self.shape(line, size, true)
    }

    pub(super) fn bold(&self, line: Rect) -> Shape {
        self.shape(line, SMALL, true)
    }

    pub(super) fn regular(&self, line: Rect) -> Shape {
        self.shape(line, SMALL, false)
    }

    /// A problem is in bold type.
    pub(super) fn status(&self, line: Rect) -> Shape {
        self.shape(line, SMALL, self.paint == Paint::Bad)
    }

    fn shape(&self, line: Rect, size: f64, is_bold: bool) -> Shape {
        let measure = if is_bold { bold_width_of } else { width_of };
        let text = self.texts.iter().find(|text| measure(text, size) <= line.w).or(self.texts.last());
        let shape = Shape::text(line.at(0.0, 0.5), text.map_or("", String::as_str), size, self.paint);
        if is_bold { shape.bold().fitted(line.w) } else { shape.fitted(line.w) }
    }
}

impl From<Phrase> for Fact {
    fn from(mut phrase: Phrase) -> Fact {
        Fact::new(phrase.whole(), phrase.paint).or_brief(phrase.texts.pop().unwrap_or_default())
    }
}

/// Moves a text to the right end of its line.
pub(super) fn align_right(text: Shape, line: Rect) -> Shape {
    text.moved_to(line.at(1.0, 0.5)).aligned(1.0)
}

/// Removes a text and a gap from the start of its line, and returns the text's area.
pub(super) fn advance(line: &mut Rect, text: &Shape, gap: f64) -> Rect {
    let Some(area) = text.text_area() else { return Rect { w: 0.0, ..*line } };
    line.cut_left(area.w + gap);
    area
}
