//! The settings that can be changed where a picture shows them.
//!
//! A scene writes a setting as plain text, which is how exports and articles show it. The page then turns those that
//! the user may change into controls, with [`Stage::add_controls`].

use crate::Stage;
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::picture::layout::{MIN_TARGET, line_height, radius, space};
use crate::picture::{Form, Item, Layer, Paint, Picture, Shape};
use crate::text::bold_width_of;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::view::ClusterView;
use kraftscope_words::words::Word;

const CARET: &str = "M-3.5-2H3.5L0 3Z";
/// The width that a control adds to the text of its setting.
pub(crate) const CARET_WIDTH: f64 = 11.0;

/// A setting that pictures show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Setting {
    /// A producer's `acks`.
    Acks(NodeId),
    /// The `min.insync.replicas` of a partition's topic.
    MinIsr(TopicPartition),
    /// What a producer sends. Its control is a button; see [`Snapshot::add_send_button`](crate::Snapshot::add_send_button).
    Sending(NodeId),
}

/// Where a setting can be clicked.
#[derive(Clone, Debug, PartialEq)]
pub struct Control {
    /// The setting that it changes.
    pub setting: Setting,
    /// Its area, in the picture's units.
    pub area: Rect,
    /// What a screen reader says.
    pub label: String,
}

impl Stage<'_> {
    /// Makes these settings look like controls, and returns those that the picture shows.
    pub fn add_controls(
        &self,
        picture: &mut Picture,
        view: &ClusterView,
        settings: &[Setting],
    ) -> Vec<Control> {
        let mut controls = Vec::new();
        for &setting in settings {
            let (owner, name) = match setting {
                Setting::Acks(producer) => (Some(producer), self.words.node(producer)),
                Setting::MinIsr(partition) => (None, self.words.partition(partition)),
                Setting::Sending(producer) => {
                    controls.extend(self.send_control(picture, producer));
                    continue;
                }
            };
            let wordings = self.wordings(setting, view);
            let mut visible = None;
            for item in
                picture.items.iter_mut().filter(|item| item.owner == owner && item.layer != Layer::Label)
            {
                let found = wordings.iter().find_map(|words| Some((highlight(item, words)?, words)));
                if item.opacity > 0.5 {
                    visible = visible.or(found);
                }
            }
            if let Some((area, words)) = visible {
                let label = self.fill("control", &[("setting", words.clone()), ("name", name)]);
                controls.push(Control { setting, area, label });
            }
        }
        for control in &mut controls {
            control.area = picture.touchable(control.area);
        }
        controls
    }

    fn send_control(&self, picture: &Picture, producer: NodeId) -> Option<Control> {
        let key = send_key(producer);
        let button = picture.items.iter().find(|item| item.key == key && item.opacity > 0.5)?;
        let text = button.shapes.iter().find_map(Shape::text_area)?;
        let middle = text.middle().by(button.shift.x + CARET_WIDTH / 2.0, button.shift.y);
        Some(Control {
            setting: Setting::Sending(producer),
            area: Rect::around(middle, text.w + CARET_WIDTH + space::LOOSE, MIN_TARGET),
            label: self.count("send.label", self.words.node(producer)),
        })
    }

    /// `acks=all`.
    pub(crate) fn acks(&self, acks: Acks) -> String {
        format!("acks={}", acks.word(&self.words))
    }

    /// How a scene can write a setting. A beat that changes it shows both values, so each value is listed.
    fn wordings(&self, setting: Setting, view: &ClusterView) -> Vec<String> {
        let Setting::MinIsr(partition) = setting else {
            return [Acks::All, Acks::One, Acks::Zero].map(|acks| self.acks(acks)).into();
        };
        let row = view.partitions.iter().find(|row| row.partition == partition);
        let values = row.into_iter().flat_map(|row| [row.min_isr].into_iter().chain(1..=row.replicas.len()));
        values
            .flat_map(|value| ["row.minimum", "isr.minimum.value"].map(|key| self.count(key, value)))
            .collect()
    }
}

/// The width of the button *Send*, with the gap before it.
pub(crate) fn send_width(canvas: &Canvas<'_>) -> f64 {
    bold_width_of(&canvas.stage.text("send"), canvas.fonts.small) + CARET_WIDTH + space::LOOSE + space::TIGHT
}

/// Draws the button *Send* at the end of `line`, and removes its area from that.
pub(crate) fn draw_send(canvas: &mut Canvas<'_>, producer: NodeId, line: &mut Rect) {
    let mut area = line.cut_right(send_width(canvas));
    area.cut_left(space::TIGHT);
    let size = canvas.fonts.small;
    let area = Rect::around(area.middle(), area.w, area.h.min(line_height(size) + space::TIGHT));
    let shapes = vec![
        Shape::rect(area, radius::RECORD, Paint::Producer),
        Shape::text(area.at(0.0, 0.5).by(space::SNUG, 0.0), canvas.stage.text("send"), size, Paint::Panel)
            .bold(),
        Shape::icon(CARET, area.at(1.0, 0.5).by(-space::TIGHT - CARET_WIDTH / 2.0, 0.5), 1.0, Paint::Panel),
    ];
    canvas.add(send_key(producer), Layer::Front, Some(producer), shapes);
    canvas.omit();
}

fn send_key(producer: NodeId) -> String {
    format!("send {producer}")
}

/// Colours these words if a text of the item ends with them, and adds a caret. Returns the area of their target.
fn highlight(item: &mut Item, words: &str) -> Option<Rect> {
    let (shape, start) = item.shapes.iter_mut().find_map(|shape| {
        let Form::Text { text, .. } = &shape.form else { return None };
        let start = text.strip_suffix(words)?.to_owned();
        Some((shape, start))
    })?;
    let end = shape.text_area()?.at(1.0, 0.5);
    let value = Shape { fill: Paint::Blue, ..with_text(shape, words) }.moved_to(end).aligned(1.0);
    let text = value.text_area()?;
    *shape = with_text(shape, &start);
    item.shapes.push(value);
    item.shapes.push(Shape::icon(CARET, end.by(CARET_WIDTH / 2.0, 0.5), 1.0, Paint::Blue));
    // The middle of a card is just below its setting, and belongs to the card.
    let middle = text.middle().by(item.shift.x + CARET_WIDTH / 2.0, item.shift.y - space::TIGHT);
    Some(Rect::around(middle, text.w + 2.0 * CARET_WIDTH, MIN_TARGET))
}

fn with_text(shape: &Shape, words: &str) -> Shape {
    let mut shape = shape.clone();
    if let Form::Text { text, .. } = &mut shape.form {
        words.clone_into(text);
    }
    shape
}
