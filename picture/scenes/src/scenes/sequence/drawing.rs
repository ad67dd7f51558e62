//! Draws a sequence. Every label has a line of its own, and lifelines are interrupted where they would cross one.

use super::plan::{
    BADGE, FONT, LINE_HEIGHT, MARGIN, MAX_FIGURES, MAX_LABEL_WIDTH, PADDING, Plan, TEXT_HEIGHT, Title,
    height_of, widest,
};
use super::signs::ArrowLabel;
use super::{Arrow, Lifeline, Line, Mark, Sequence, legend};
use crate::geometry::{Curve, Point, Rect};
use crate::packet::Fate;
use crate::parts::links;
use crate::picture::icons::CROSS;
use crate::picture::layout::{extent, radius, space, stroke};
use crate::text::{bold_width_of, fit_bold};
use crate::{Hit, Item, Layer, Paint, Picture, Shape, Target, parts};
use kraftscope_core::id::NodeKind;
use kraftscope_core::sort::Order;

const PILL_HEIGHT: f64 = 22.0;
/// The opacity of the ground of a mark that is only a step of a node's work.
const TINT: f64 = 0.13;
/// The width of the loop of a message within one column.
const LOOP: f64 = 36.0;

/// How a sequence is shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// How many rows are drawn; `None` draws all. The others are left empty.
    pub shown_rows: Option<usize>,
    /// The highlighted row.
    pub current: Option<usize>,
    /// The first row whose values are hidden, in the table and in labels. The later ones are hidden too.
    pub hidden_from: Option<usize>,
    /// Whether hidden values are blanks to write in, instead of question marks.
    pub is_worksheet: bool,
}

/// Something that can be clicked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the fields are indexes")]
pub enum Spot {
    /// The row at this index.
    Row(usize),
    /// One of a row's [messages](super::Row::messages).
    Message { row: usize, index: usize },
    /// One of a row's [cells](super::Row::cells), which has changed and is not hidden.
    Value { row: usize, index: usize },
}

/// A sequence as a picture, in CSS pixels.
#[derive(Clone, Debug, PartialEq)]
pub struct Diagram {
    /// Its targets are the heads of single nodes. Text is never scaled down, so it can be larger than the stage. If it
    /// is wider, as on a phone, show [`Sequence::entries`] instead.
    pub picture: Picture,
    /// The height of the part that should stay in view while the rows scroll. Its items' keys start with `header`.
    pub header_height: f64,
    /// Later spots lie above earlier ones.
    pub spots: Vec<(Spot, Rect)>,
}

impl Options {
    pub(super) fn hides(self, row: usize) -> bool {
        self.hidden_from.is_some_and(|first| row >= first)
    }

    pub(super) const fn blank(self) -> &'static str {
        if self.is_worksheet { "" } else { "?" }
    }
}

impl Diagram {
    /// The topmost spot at this point.
    pub fn hit(&self, at: Point) -> Option<Spot> {
        self.spots.iter().rfind(|(_, area)| area.contains(at)).map(|(spot, _)| *spot)
    }

    /// Where a spot is, for scrolling to it or opening a menu beside it.
    pub fn area(&self, spot: Spot) -> Option<Rect> {
        self.spots.iter().rfind(|(other, _)| *other == spot).map(|(_, area)| *area)
    }
}

impl Sequence {
    /// The width and the height of the picture that [`Sequence::draw`] would make.
    pub fn measure(&self, room: (f64, f64)) -> (f64, f64) {
        let plan = Plan::new(self, room);
        (plan.width, plan.height)
    }

    /// The picture for a stage of this width and height.
    pub fn draw(&self, room: (f64, f64), options: Options) -> Diagram {
        let rows = options.shown_rows.unwrap_or(usize::MAX).min(self.rows.len());
        let plan = &Plan::new(self, room);
        let picture = Picture { width: plan.width, height: plan.height, scale: 1.0, ..Picture::default() };
        let mut painter =
            Painter { sequence: self, plan, options, rows, picture, spots: Vec::new(), labels: Vec::new() };
        painter.remarks();
        painter.heads();
        painter.headings();
        for row in 0..rows {
            painter.gutter(row);
            painter.lines(row);
            painter.cells(row);
        }
        for column in 0..self.columns.len() {
            painter.lifeline(column);
        }
        Diagram {
            picture: painter.picture,
            header_height: plan.header.bottom() + space::HAIR,
            spots: painter.spots,
        }
    }
}

struct Painter<'a> {
    sequence: &'a Sequence,
    plan: &'a Plan,
    options: Options,
    /// How many rows are drawn.
    rows: usize,
    picture: Picture,
    spots: Vec<(Spot, Rect)>,
    /// From top to bottom.
    labels: Vec<Label>,
}

/// The words of an arrow or of a fault.
struct Label {
    area: Rect,
    /// The columns that take part. Their lifelines resume directly below it, and all others below the arrow.
    columns: Vec<usize>,
}

fn text_lines(lines: &[String], at: Point, paint: Paint) -> impl Iterator<Item = Shape> {
    let line = move |(index, text): (usize, &String)| {
        Shape::text(at.by(0.0, (index as f64 + 0.5) * TEXT_HEIGHT), text, FONT, paint)
    };
    lines.iter().enumerate().map(line)
}

fn title_lines(title: &Title, top: f64, paint: Paint) -> impl Iterator<Item = Shape> {
    text_lines(&title.lines, Point::new(title.centre(), top), paint).map(Shape::centred)
}

fn vertical(x: f64, top: f64, bottom: f64) -> Curve {
    Curve::bends(&[Point::new(x, top), Point::new(x, bottom)])
}

impl Painter<'_> {
    fn add(&mut self, key: impl Into<String>, layer: Layer, shapes: Vec<Shape>) {
        self.picture.items.push(Item::new(key, layer, None, shapes));
    }

    fn remarks(&mut self) {
        let plan = self.plan;
        self.add(
            "header premise",
            Layer::Note,
            text_lines(&plan.premise, Point::new(MARGIN, space::TIGHT), Paint::Ink).collect(),
        );
        let corner = Point::new(MARGIN, plan.bottom() + space::NORMAL);
        self.add("legend", Layer::Note, plan.legend.shapes(corner));
        let corner = corner.by(plan.legend.end.x, plan.legend.end.y);
        self.add("footnote", Layer::Note, text_lines(&plan.footnote, corner, Paint::Quiet).collect());
    }

    /// A figure shows its node's state in the current row, or else at the start.
    fn heads(&mut self) {
        let sequence = self.sequence;
        let current = self.options.current.and_then(|row| sequence.rows.get(row));
        let values = current.map_or(&sequence.initial, |row| &row.values);
        let is_hidden = self.options.current.is_some_and(|row| self.options.hides(row));
        let plan = self.plan;
        let size = plan.figure;
        let top = plan.header.bottom() - height_of(&plan.columns);
        for (column, title) in sequence.columns.iter().zip(&plan.columns) {
            let first = column.nodes[0];
            let count =
                if first.kind() == NodeKind::ZooKeeper { 1 } else { column.nodes.len().min(MAX_FIGURES) };
            let figures = Rect::around(
                Point::new(title.centre(), top - size / 2.0),
                extent(count, size, space::HAIR),
                size,
            );
            let mut shapes = Vec::new();
            for (&node, square) in column.nodes.iter().zip(figures.columns(count, space::HAIR)) {
                let state = match Lifeline::of(node, values) {
                    // A crown would give the new leader away.
                    Lifeline::Leading
                        if is_hidden && Lifeline::of(node, &sequence.initial) != Lifeline::Leading =>
                    {
                        Lifeline::Up
                    }
                    state => state,
                };
                let figure = sequence.figure(node, state);
                shapes.extend(figure.shapes(square.grow(-1.0), FONT).into_iter().chain(figure.crown(square)));
            }
            let paint =
                if column.lifeline(values) == Lifeline::Down { Paint::Quiet } else { parts::tone(first) };
            shapes.extend(title_lines(title, top, paint).map(Shape::bold));
            self.add(format!("header {first}"), Layer::Front, shapes);
            if let [node] = column.nodes[..] {
                let area = Rect::around(
                    Point::new(title.centre(), plan.header.middle().y),
                    widest(&title.lines),
                    plan.header.h,
                );
                self.picture.targets.push(Target { hit: Hit::Node(node), area, label: column.title.clone() });
            }
        }
    }

    fn headings(&mut self) {
        let plan = self.plan;
        let top = plan.header.bottom() - height_of(&plan.headings);
        let groups = plan
            .groups
            .iter()
            .flat_map(|group| title_lines(group, top - height_of(&plan.groups) - space::HAIR, Paint::Ink))
            .map(Shape::bold);
        let headings = plan.headings.iter().flat_map(|heading| title_lines(heading, top, Paint::Quiet));
        self.add("header table", Layer::Front, groups.chain(headings).collect());
        let rule = |group: &Title| {
            Shape::curve(vertical(group.left, plan.header.y, plan.bottom()), Paint::Line, 1.0)
        };
        self.add("rules", Layer::Wire, plan.groups.iter().skip(1).map(rule).collect());
    }

    /// A row's background, number and time.
    fn gutter(&mut self, row: usize) {
        let area = self.plan.rows[row];
        let is_current = self.options.current == Some(row);
        if is_current {
            self.add("current", Layer::Ground, vec![Shape::rect(area, PADDING, Paint::Blue).faded(0.1)]);
        } else if row % 2 == 1 {
            self.add(
                format!("band {row}"),
                Layer::Ground,
                vec![Shape::rect(area, PADDING, Paint::Bed).faded(0.4)],
            );
        }
        let (fill, ink) = if is_current { (Paint::Ink, Paint::Panel) } else { (Paint::None, Paint::Ink) };
        let centre = Point::new(MARGIN + BADGE / 2.0, area.middle().y);
        let shapes = vec![
            Shape::rect(Rect::around(centre, BADGE, BADGE), BADGE / 2.0, fill),
            Shape::text(centre, (self.sequence.first_number + row).to_string(), FONT, ink).bold().centred(),
            Shape::text(
                centre.by(BADGE / 2.0 + space::NORMAL, 0.0),
                &self.sequence.rows[row].time,
                FONT,
                Paint::Quiet,
            ),
        ];
        self.add(format!("row {row}"), Layer::Note, shapes);
        self.spots.push((Spot::Row(row), area));
    }

    /// The area of each line of a row.
    fn slots(&self, row: usize) -> Vec<Rect> {
        self.plan.rows[row].rows(self.sequence.rows[row].lines.len(), LINE_HEIGHT, 0.0).collect()
    }

    fn lines(&mut self, row: usize) {
        let mut first_message = 0;
        for (index, (line, slot)) in self.sequence.rows[row].lines.iter().zip(self.slots(row)).enumerate() {
            let label =
                fit_bold(&self.sequence.drawn_label(line, self.options.hides(row)), MAX_LABEL_WIDTH, FONT);
            match line {
                Line::Mark(mark) => {
                    let shapes =
                        self.fault(mark, &label, slot).unwrap_or_else(|| self.mark(mark, label, slot));
                    self.add(format!("pill {row} {index}"), Layer::Label, shapes);
                }
                Line::Arrow(arrow) => {
                    let values = &self.sequence.rows[row].values;
                    let label = ArrowLabel::new(&label, arrow, values, self.sequence.lang);
                    let shapes = self.arrow(arrow, &label, slot, |index| Spot::Message {
                        row,
                        index: first_message + index,
                    });
                    let item = Item::new(format!("message {row} {index} trail"), Layer::Trail, None, shapes);
                    self.picture.items.push(Item { title: arrow.messages[0].packet.api(), ..item });
                    first_message += arrow.messages.len();
                }
            }
        }
    }

    /// An area around `centre`, moved sideways to stay within the diagram.
    fn confined(&self, centre: Point, width: f64, height: f64) -> Rect {
        let area = Rect::around(centre, width, height);
        Rect { x: area.x.min(self.plan.header.right() - width).max(self.plan.header.x), ..area }
    }

    /// A fault's sign on its lifeline, with its label on the side that has room.
    fn fault(&mut self, mark: &Mark, label: &str, slot: Rect) -> Option<Vec<Shape>> {
        let column = self.sequence.column_of(mark.node?);
        let centre = Point::new(self.plan.columns[column].centre(), slot.middle().y + 1.5);
        let width = bold_width_of(label, FONT);
        let beside = |side: f64| {
            Rect::around(
                centre.by(side * (width / 2.0 + LINE_HEIGHT + space::TIGHT), 0.0),
                width,
                TEXT_HEIGHT,
            )
        };
        let side = [1.0, -1.0]
            .into_iter()
            .find(|side| self.confined(beside(*side).middle(), width, TEXT_HEIGHT) == beside(*side))?;
        let mut shapes = self.sequence.sign_of(mark, Rect::around(centre, PILL_HEIGHT, PILL_HEIGHT), side)?;
        shapes.push(Shape::text(beside(side).middle(), label, FONT, mark.paint).bold().centred());
        self.labels.push(Label { area: beside(side), columns: Vec::new() });
        Some(shapes)
    }

    /// Only a failure, a success or an action of the user is filled, so that they stand out from a distance.
    fn mark(&self, mark: &Mark, label: String, slot: Rect) -> Vec<Shape> {
        let column = mark.node.map(|node| &self.plan.columns[self.sequence.column_of(node)]);
        let centre =
            Point::new(column.map_or(self.plan.header.middle().x, Title::centre), slot.middle().y + 1.5);
        let width =
            if column.is_some() { bold_width_of(&label, FONT) + 2.0 * PADDING } else { self.plan.header.w };
        let is_filled = column.is_some() && matches!(mark.paint, Paint::Bad | Paint::Ok | Paint::Ink);
        let (opacity, ink) = if is_filled { (1.0, Paint::Panel) } else { (TINT, mark.paint) };
        let area = self.confined(centre, width, PILL_HEIGHT);
        vec![
            Shape::rect(area, PILL_HEIGHT / 2.0, Paint::Panel),
            Shape::rect(area, PILL_HEIGHT / 2.0, mark.paint).faded(opacity),
            Shape::text(area.middle(), label, FONT, ink).bold().centred(),
        ]
    }

    /// One shaft with a head at each receiver. If it has several legs, a dot marks each sender.
    fn arrow(
        &mut self,
        arrow: &Arrow,
        label: &ArrowLabel<'_>,
        slot: Rect,
        spot: impl Fn(usize) -> Spot,
    ) -> Vec<Shape> {
        let y = slot.bottom() - space::TIGHT;
        let centres =
            |(index, ends): (usize, [usize; 2])| (index, ends.map(|end| self.plan.columns[end].centre()));
        let mut legs: Vec<(usize, [f64; 2])> = self.sequence.legs(arrow).into_iter().map(centres).collect();
        // A shorter leg lies above the longer ones, so each can be clicked.
        legs.order_by(|(_, [from, to])| -((to - from).abs() as i32));
        let left = legs.iter().flat_map(|leg| leg.1).fold(f64::MAX, f64::min);
        let right = legs.iter().flat_map(|leg| leg.1).fold(f64::MIN, f64::max);
        let area =
            self.label_area(label.width(), [left, right], legs[0].1[0], slot.y + TEXT_HEIGHT / 2.0 + 1.0);
        let columns = self.sequence.legs(arrow).into_iter().flat_map(|(_, ends)| ends).collect();
        self.labels.push(Label { area, columns });
        self.spots.push((spot(0), area));

        let is_shared = legs.len() > 1;
        let is_loop = left == right;
        let start = Point::new(left + space::TIGHT, y);
        let points = if is_loop {
            [(0.0, -2.0), (LOOP, -2.0), (LOOP, 5.0), (0.0, 5.0)].map(|(dx, dy)| start.by(dx, dy)).to_vec()
        } else if let [(_, [from, to])] = legs[..] {
            vec![Point::new(from, y), Point::new(to - (to - from).signum() * space::TIGHT, y)]
        } else {
            vec![start, Point::new(right - space::TIGHT, y)]
        };
        let mut shapes = vec![legend::shaft(&points, arrow.is_request(), arrow.paint)];
        for (index, [from, to]) in legs {
            let direction = if to > from { 1.0 } else { -1.0 };
            let tip = Point::new(to - direction * space::TIGHT, points[points.len() - 1].y);
            shapes.extend(is_shared.then(|| legend::dot(Point::new(from, y), arrow.paint)));
            if from != to || is_loop {
                match arrow.messages[index].fate {
                    Fate::Delivered => shapes.push(legend::head(tip, direction, arrow.paint)),
                    Fate::Refused => {
                        shapes.push(Shape::icon(
                            CROSS,
                            tip.by(-direction * space::TIGHT, 0.0),
                            0.7,
                            arrow.paint,
                        ));
                    }
                    Fate::InFlight | Fate::Blocked | Fate::Lost => {
                        shapes.extend(links::cut_sign(tip.by(-direction * space::NORMAL, 0.0), 0.0));
                    }
                }
            }
            let end = if from == to { to + LOOP } else { to };
            let reach = Rect::spanning(Point::new(from, slot.y + 1.0), Point::new(end, slot.bottom()));
            self.spots.push((spot(index), reach));
        }
        shapes.extend(label.shapes(area.middle(), arrow.paint));
        shapes
    }

    /// A label lies between its sender and the next lifeline if it fits there, and otherwise at the arrow's middle.
    fn label_area(&self, text_width: f64, [left, right]: [f64; 2], sender: f64, y: f64) -> Rect {
        let width = text_width + space::NORMAL;
        let mut gaps = self
            .plan
            .columns
            .windows(2)
            .map(|pair| (pair[0].centre(), pair[1].centre()))
            .filter(|&(start, end)| start == sender || end == sender);
        let gap =
            gaps.find(|&(start, end)| start >= left && end <= right && end - start > width + space::NORMAL);
        let (start, end) = gap.unwrap_or((left, right));
        self.confined(Point::new(f64::midpoint(start, end), y), width, TEXT_HEIGHT)
    }

    fn cells(&mut self, row: usize) {
        let mut shapes = Vec::new();
        for (index, (cell, heading)) in
            self.sequence.rows[row].cells.iter().zip(&self.plan.headings).enumerate()
        {
            let centre = Point::new(heading.centre(), self.plan.rows[row].middle().y);
            if self.options.hides(row) {
                let area = Rect::around(centre, heading.width - space::LOOSE, LINE_HEIGHT);
                shapes.push(Shape {
                    dashes: "3 4",
                    ..Shape::rect(area, radius::RECORD, Paint::Panel).edged(Paint::Faint, stroke::THIN)
                });
                shapes.push(Shape::text(centre, self.options.blank(), FONT, Paint::Quiet).centred());
            } else if cell.is_changed {
                let area = Rect::around(
                    centre,
                    bold_width_of(&cell.text, FONT) + 2.0 * PADDING,
                    LINE_HEIGHT - space::HAIR,
                );
                shapes.push(legend::highlight(area));
                shapes.push(Shape::text(centre, &cell.text, FONT, Paint::Panel).bold().centred());
                self.spots.push((Spot::Value { row, index }, area));
            } else {
                shapes.push(Shape::text(centre, &cell.text, FONT, Paint::Quiet).centred());
            }
        }
        self.add(format!("values {row}"), Layer::Body, shapes);
    }

    fn lifeline(&mut self, index: usize) {
        let column = &self.sequence.columns[index];
        let mut shapes = Vec::new();
        let mut state = column.lifeline(&self.sequence.initial);
        let mut top = self.plan.header.bottom() + space::TIGHT;
        for (number, row) in self.sequence.rows.iter().enumerate().take(self.rows) {
            let next = match column.lifeline(&row.values) {
                // The bar would give the new leader away.
                Lifeline::Leading if state != Lifeline::Leading && self.options.hides(number) => Lifeline::Up,
                next => next,
            };
            if next != state {
                let line = row
                    .lines
                    .iter()
                    .rposition(|line| line.nodes().iter().any(|node| column.nodes.contains(node)));
                let bottom = self.slots(number)[line.unwrap_or(0)].bottom() - space::TIGHT;
                shapes.extend(self.stretch(index, top, bottom, state));
                state = next;
                top = bottom;
            }
        }
        shapes.extend(self.stretch(index, top, self.plan.bottom(), state));
        self.add(format!("lifeline {index}"), Layer::Wire, shapes);
    }

    /// A part of a lifeline, without the pieces behind labels.
    fn stretch(&self, column: usize, mut top: f64, bottom: f64, state: Lifeline) -> Vec<Shape> {
        let x = self.plan.columns[column].centre();
        let mut pieces = Vec::new();
        for Label { area, columns } in &self.labels {
            if (x - area.middle().x).abs() > area.w / 2.0 + space::HAIR {
                continue;
            }
            // With a narrow gap, the eye would still continue the line through the words.
            let takes_part = columns.contains(&column);
            pieces.push((top, (area.y - if takes_part { space::TIGHT } else { space::NORMAL }).min(bottom)));
            top = top.max(area.bottom() + if takes_part { 0.0 } else { space::LOOSE });
        }
        pieces.push((top, bottom));
        let curves = pieces
            .into_iter()
            .filter(|(top, bottom)| top < bottom)
            .map(|(top, bottom)| vertical(x, top, bottom));
        curves.map(|curve| legend::lifeline(curve, state)).collect()
    }
}
