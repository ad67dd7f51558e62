//! Puts a label into the slot that the layout has reserved for its subject.
//!
//! Nothing here looks for free space. A label whose subject is not drawn, or whose slot is full, goes into the footer
//! with the subject's name, and the footer grows if it has to. So no label is dropped or shortened.

use crate::arrow::ArrowId;
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::picture::layout::{line_height, radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Item, Layer, Paint, Shape};
use crate::script::{Callout, Phase};
use crate::text::{bold_width_of, wrap_bold};
use kraftscope_core::beats::Subject;
use kraftscope_core::sort::Order;
use kraftscope_words::capital;
use kraftscope_words::caption::distinct;

/// The space left and right of a label's text.
const PADDING: f64 = space::NORMAL;
/// The most labels in the footer for which each process gets its own.
const MAX_SEPARATE: usize = 3;

/// The area that is reserved for the labels of one place.
#[derive(Clone, Debug)]
pub(crate) struct Slot {
    pub(crate) place: Place,
    pub(crate) area: Rect,
    pub(crate) align: Align,
}

/// Where a label is in a slot that is wider than it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Align {
    Left,
    Centre,
    Right,
    /// Centred at the top, in a slot that hangs from its owner.
    Top,
    TopLeft,
    TopRight,
    /// Centred at the bottom, where it leaves the most space for the facts above it.
    Bottom,
    BottomLeft,
    BottomRight,
}

/// A label in its slot.
#[derive(Clone, Debug)]
pub(crate) struct Label {
    /// The owner of the slot, or `None` beside a wire.
    pub(crate) place: Option<Place>,
    pub(crate) phase: Phase,
    /// The phase of the response that takes its place.
    pub(crate) until: Option<Phase>,
    pub(crate) area: Rect,
    pub(crate) item: Item,
    /// The message that it speaks for.
    pub(crate) arrow: Option<ArrowId>,
}

/// Callouts that share one label: they have the same text, or report the same fact about several partitions.
struct Group<'c> {
    callouts: Vec<&'c Callout>,
}

/// A label that is measured, but has no position yet.
pub(crate) struct Pill<'c> {
    callout: &'c Callout,
    lines: Vec<String>,
    pub(crate) width: f64,
    pub(crate) height: f64,
}

/// The labels for these callouts, of which the first is the most important.
pub(crate) fn fill<'c>(canvas: &Canvas<'_>, callouts: impl Iterator<Item = &'c Callout>) -> Vec<Label> {
    let assigned: Vec<(Option<Place>, &Callout)> =
        callouts.map(|callout| (canvas.slot(callout.subject).map(|slot| slot.place), callout)).collect();
    let callouts_of = |place| assigned.iter().filter(move |entry| entry.0 == place).map(|entry| entry.1);
    let mut for_footer: Vec<&Callout> = callouts_of(None).collect();
    let mut labels = Vec::new();
    for slot in &canvas.slots {
        labels.extend(fill_slot(canvas, slot, callouts_of(Some(slot.place)), &mut for_footer));
    }
    // A replica whose slot is full borrows its broker's, if that is empty.
    for slot in &canvas.slots {
        let is_guest = |callout: &mut &Callout| {
            matches!(callout.subject, Place::Replica(_)) && callout.subject.parent() == Some(slot.place)
        };
        if callouts_of(Some(slot.place)).next().is_none() {
            let guests: Vec<&Callout> = for_footer.extract_if(.., is_guest).collect();
            labels.extend(fill_slot(canvas, slot, guests.into_iter(), &mut for_footer));
        }
    }
    labels.extend(fill_footer(canvas, for_footer));
    labels
}

/// The labels that fit into a slot. The other callouts are added to `overflow`.
fn fill_slot<'c>(
    canvas: &Canvas<'_>,
    slot: &Slot,
    callouts: impl Iterator<Item = &'c Callout>,
    overflow: &mut Vec<&'c Callout>,
) -> Vec<Label> {
    let mut pills = Vec::new();
    for group in group(callouts) {
        let subject = group.callouts[0].subject;
        let is_stand_in = subject.node().is_some() && subject.node() != slot.place.node();
        let text = if is_stand_in { group.named_text(canvas) } else { group.text(canvas) };
        let counted = if is_stand_in { None } else { group.first_of_several(canvas) };
        let numbered = if slot.place == Place::Controllers { group.numbered_text(canvas) } else { None };
        let wordings = group.closed_row_text(canvas).into_iter().chain(counted).chain([text]).chain(numbered);
        let placed = pills.len();
        for text in wordings {
            pills.push(Pill::measure(canvas, group.callouts[0], &text, slot.area.w));
            if fits(&pills, slot.area) {
                break;
            }
            pills.pop();
        }
        if pills.len() == placed {
            overflow.extend(group.callouts);
        }
    }
    arrange(canvas, slot, &pills)
}

fn fill_footer<'c>(canvas: &Canvas<'_>, callouts: Vec<&'c Callout>) -> Vec<Label> {
    let mut area = canvas.footer;
    let measure =
        |group: &Group<'c>| Pill::measure(canvas, group.callouts[0], &group.named_text(canvas), area.w);
    let groups = group(callouts.into_iter());
    // A label for each process is easier to read than "each of", if they all fit on one line.
    let mut pills: Vec<Pill<'_>> =
        groups.iter().flat_map(Group::by_process).map(|own| measure(&own)).collect();
    if pills.len() > MAX_SEPARATE || row_width(&pills) > area.w {
        pills = groups.iter().map(measure).collect();
    }
    area.h = area.h.max(total_height(&rows(&pills, area.w)));
    arrange(canvas, &Slot { place: Place::Scene, area, align: Align::Centre }, &pills)
}

fn group<'c>(callouts: impl Iterator<Item = &'c Callout>) -> Vec<Group<'c>> {
    let mut groups: Vec<Group<'c>> = Vec::new();
    for callout in callouts {
        match groups.iter_mut().find(|group| callout.repeats(group.callouts[0])) {
            Some(group) => group.callouts.push(callout),
            None => groups.push(Group { callouts: vec![callout] }),
        }
    }
    groups
}

impl<'c> Group<'c> {
    /// The same callouts in one group for each process.
    fn by_process(&self) -> Vec<Group<'c>> {
        let nodes = distinct(self.callouts.iter().map(|callout| callout.subject.node()));
        let own = |node| self.callouts.iter().copied().filter(move |callout| callout.subject.node() == node);
        nodes.into_iter().map(|node| Group { callouts: own(node).collect() }).collect()
    }

    /// The first text after its partition, if the Cluster scene has none of their rows open. Without that name, the
    /// label would seem to be about the open row.
    fn closed_row_text(&self, canvas: &Canvas<'_>) -> Option<String> {
        let partitions = distinct(self.callouts.iter().filter_map(|callout| callout.subject.partition()));
        let is_open = canvas.cells.iter().any(|cell| partitions.contains(&cell.replica.partition));
        if canvas.stage.subject != Subject::Cluster || is_open {
            return None;
        }
        let first = canvas.stage.words.partition(*partitions.first()?);
        let text = canvas.stage.fill("named", &[("node", first), ("label", self.callouts[0].text.clone())]);
        Some(with_count(canvas, text, partitions.len() - 1))
    }

    /// The first text after its partition, if other partitions have other texts. A bare count could be read as a broker.
    fn first_of_several(&self, canvas: &Canvas<'_>) -> Option<String> {
        let first = self.callouts[0];
        let partition = canvas.stage.words.partition(first.partition()?);
        let is_mixed = self.callouts.iter().any(|callout| callout.text != first.text);
        is_mixed.then(|| canvas.stage.fill("named", &[("node", partition), ("label", first.text.clone())]))
    }

    /// The first callout's text, and the number of those with another text.
    fn text(&self, canvas: &Canvas<'_>) -> String {
        let text = &self.callouts[0].text;
        let others = self.callouts.iter().filter(|callout| callout.text != *text).count();
        with_count(canvas, text.clone(), others)
    }

    /// The same after the number of its only process.
    fn numbered_text(&self, canvas: &Canvas<'_>) -> Option<String> {
        let [node] = distinct(self.callouts.iter().map(|callout| callout.subject.node()))[..] else {
            return None;
        };
        let number = format!("#{}", node?.number());
        Some(canvas.stage.fill("named", &[("node", number), ("label", self.text(canvas))]))
    }

    /// The same after the names of its subjects.
    fn named_text(&self, canvas: &Canvas<'_>) -> String {
        let first = self.callouts[0];
        let same_text = self.callouts.iter().filter(|callout| callout.text == first.text);
        let subjects = distinct(same_text.map(|callout| callout.subject));
        match names(canvas, &subjects) {
            Some(names) => canvas.stage.fill("named", &[("node", names), ("label", self.text(canvas))]),
            None => self.text(canvas),
        }
    }
}

fn with_count(canvas: &Canvas<'_>, text: String, others: usize) -> String {
    if others == 0 {
        return text;
    }
    canvas.stage.fill("and-more", &[("label", text), ("n", others.to_string())])
}

fn names(canvas: &Canvas<'_>, subjects: &[Place]) -> Option<String> {
    let words = &canvas.stage.words;
    let name = match subjects[0] {
        Place::ControllerRole(_) if subjects.len() == 1 => canvas.stage.text("controller.title"),
        Place::Node(_) | Place::Replica(_) | Place::ControllerRole(_) => {
            let mut nodes = distinct(subjects.iter().filter_map(|subject| subject.node()));
            nodes.order();
            let mut list = words.list(&nodes);
            if nodes.len() > 1 {
                // A label's verb is in the singular.
                list = canvas.stage.count("each-of", list);
            }
            canvas.stage.viewer.rename(words, &capital(&list))
        }
        Place::Partition(partition) => with_count(canvas, words.partition(partition), subjects.len() - 1),
        Place::Controllers => canvas.stage.text("controllers"),
        Place::ZooKeeper => "ZooKeeper".to_owned(),
        Place::Store | Place::Cleaner | Place::Scene => return None,
    };
    Some(name)
}

impl<'c> Pill<'c> {
    pub(crate) fn measure(canvas: &Canvas<'_>, callout: &'c Callout, text: &str, max_width: f64) -> Pill<'c> {
        let size = canvas.fonts.small;
        // A tight slot takes some of the padding before it breaks the line.
        let lines = wrap_bold(text, max_width - PADDING, size);
        let text_width = lines.iter().map(|line| bold_width_of(line, size)).fold(0.0, f64::max);
        let padding = (max_width - text_width).clamp(PADDING, 2.0 * PADDING);
        Pill { callout, width: text_width + padding, height: canvas.fonts.label_height(lines.len()), lines }
    }

    pub(crate) fn shapes(&self, area: Rect, size: f64) -> Vec<Shape> {
        let tone = self.callout.tone;
        let (ground, ink) = match tone {
            _ if !self.callout.is_filled => (Paint::Panel, tone),
            Paint::Lead => (Paint::Gold, Paint::OnGold),
            _ => (tone, Paint::Panel),
        };
        let corner = radius::SHELF.min(area.h / 2.0);
        let edge = if self.callout.is_filled { ground } else { tone };
        let mut shapes = vec![Shape::rect(area, corner, ground).edged(edge, stroke::THIN)];
        for (text, line) in self.lines.iter().zip(area.rows(self.lines.len(), line_height(size), 0.0)) {
            shapes.push(Shape::text(line.middle(), text, size, ink).bold().centred());
        }
        shapes
    }
}

/// Breaks pills into rows of at most this width.
fn rows<'p, 'c>(mut pills: &'p [Pill<'c>], width: f64) -> Vec<&'p [Pill<'c>]> {
    let mut rows = Vec::new();
    while !pills.is_empty() {
        let count = (2..=pills.len()).take_while(|count| row_width(&pills[..*count]) <= width).last();
        let (row, rest) = pills.split_at(count.unwrap_or(1));
        rows.push(row);
        pills = rest;
    }
    rows
}

fn row_width(row: &[Pill<'_>]) -> f64 {
    row.iter().map(|pill| pill.width + space::TIGHT).sum::<f64>() - space::TIGHT
}

fn row_height(row: &[Pill<'_>]) -> f64 {
    row.iter().map(|pill| pill.height).fold(0.0, f64::max)
}

fn total_height(rows: &[&[Pill<'_>]]) -> f64 {
    rows.iter().map(|row| row_height(row) + space::HAIR).sum::<f64>() - space::HAIR
}

fn fits(pills: &[Pill<'_>], area: Rect) -> bool {
    const ROUNDING: f64 = 0.01;
    let area = area.grow(ROUNDING);
    pills.iter().all(|pill| pill.width <= area.w) && total_height(&rows(pills, area.w)) <= area.h
}

fn arrange(canvas: &Canvas<'_>, slot: &Slot, pills: &[Pill<'_>]) -> Vec<Label> {
    let rows = rows(pills, slot.area.w);
    let mut remaining = Rect::around(slot.area.middle(), slot.area.w, total_height(&rows));
    if matches!(slot.align, Align::Top | Align::TopLeft | Align::TopRight) {
        remaining.y = slot.area.y;
    } else if matches!(slot.align, Align::Bottom | Align::BottomLeft | Align::BottomRight) {
        remaining.y = slot.area.bottom() - remaining.h;
    }
    let mut labels = Vec::new();
    for row in rows {
        let mut line = remaining.cut_top(row_height(row));
        remaining.cut_top(space::HAIR);
        let spare = line.w - row_width(row);
        line.cut_left(match slot.align {
            Align::Left | Align::TopLeft | Align::BottomLeft => 0.0,
            Align::Centre | Align::Top | Align::Bottom => spare / 2.0,
            Align::Right | Align::TopRight | Align::BottomRight => spare,
        });
        for pill in row {
            let area = Rect::around(line.cut_left(pill.width).middle(), pill.width, pill.height);
            line.cut_left(space::TIGHT);
            let Callout { subject, phase, arrow, .. } = *pill.callout;
            let key = format!("{} {}-{} label", slot.place, phase as u8, labels.len());
            let item = Item::new(key, Layer::Label, subject.node(), pill.shapes(area, canvas.fonts.small));
            labels.push(Label { place: Some(slot.place), phase, until: None, area, item, arrow });
        }
    }
    labels
}
