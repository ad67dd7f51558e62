//! What a sequence takes from the scenes: the figures of processes, the signs of faults, and records.

use super::plan::{FONT, TEXT_HEIGHT};
use super::{Arrow, Lifeline, Mark, Quantity, Sequence, Value, Values, Variable};
use crate::geometry::{Point, Rect};
use crate::parts::figure::{Figure, Kind, Rank};
use crate::parts::{self, links};
use crate::picture::layout::space;
use crate::text::bold_width_of;
use crate::{Paint, Shape};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_core::record::Record;
use kraftscope_core::view::Health;
use kraftscope_core::wire::{Fetched, Message};
use kraftscope_core::world::words::Names;
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, t};

/// The keys of the labels that have a sign, with the health that it shows. A node that is up is isolated.
const FAULTS: [(&str, Health); 4] = [
    ("scene.crashed", Health::Down),
    ("scene.power-lost", Health::Down),
    ("scene.froze", Health::Paused),
    ("scene.isolated", Health::Up),
];
const CUTS: [&str; 3] = ["sequence.mark.cut", "sequence.mark.cuts", "sequence.mark.cut-one-way"];

/// The space on either side of the name on a record.
const RECORD_PADDING: f64 = space::SNUG;

/// The label of an arrow, in which the name of each record that it carries is on that record.
pub(super) struct ArrowLabel<'l> {
    /// From right to left. A name comes with whether its record is committed.
    pieces: Vec<(&'l str, Option<bool>)>,
}

impl<'l> ArrowLabel<'l> {
    /// `values` are those after the arrow's row.
    pub(super) fn new(mut text: &'l str, arrow: &Arrow, values: &Values, lang: Lang) -> ArrowLabel<'l> {
        let words = Words { lang, mode: Mode::KRaft, topics: &Names::default() };
        let mut pieces = Vec::new();
        for (record, is_committed) in cargo(arrow, values) {
            let name = words.record(record.payload);
            let is_whole = |(at, _): &(usize, &str)| {
                let rest = &text[at + name.len()..];
                (*at == 0 || text[..*at].ends_with(' '))
                    && (rest.is_empty() || [",", " +", " ·", " ×"].iter().any(|next| rest.starts_with(next)))
            };
            if !name.is_empty()
                && let Some((at, found)) = text.rmatch_indices(name.as_str()).find(is_whole)
            {
                pieces.extend([(&text[at + found.len()..], None), (found, Some(is_committed))]);
                text = &text[..at];
            }
        }
        pieces.push((text, None));
        ArrowLabel { pieces }
    }

    pub(super) fn width(&self) -> f64 {
        self.pieces.iter().map(piece_width).sum()
    }

    pub(super) fn shapes(&self, centre: Point, paint: Paint) -> Vec<Shape> {
        let mut line = Rect::around(centre, self.width(), TEXT_HEIGHT);
        let mut shapes = Vec::new();
        for piece @ &(text, record) in self.pieces.iter().rev().filter(|(text, _)| !text.is_empty()) {
            let mut area = line.cut_left(piece_width(piece));
            if let Some(is_committed) = record {
                shapes.extend(parts::record_body(area.inset(1.0, 0.0), Paint::Record(0), is_committed));
            }
            // A browser drops the spaces around a text.
            area.cut_left(bold_width_of(text, FONT) - bold_width_of(text.trim_start(), FONT));
            area.cut_right(bold_width_of(text, FONT) - bold_width_of(text.trim_end(), FONT));
            let ink = if record.is_some() { Paint::Ink } else { paint };
            shapes.push(Shape::text(area.middle(), text.trim(), FONT, ink).bold().centred());
        }
        shapes
    }
}

fn piece_width(&(text, record): &(&str, Option<bool>)) -> f64 {
    bold_width_of(text, FONT) + if record.is_some() { 2.0 * RECORD_PADDING } else { 0.0 }
}

impl Sequence {
    /// The figure of a node in this state. ZooKeeper's servers share one, without a number.
    pub(super) fn figure(&self, node: NodeId, state: Lifeline) -> Figure {
        let figure = Figure::of_node(node);
        let is_about_controllers = matches!(self.episode.subject, Subject::Quorum | Subject::Metadata);
        let rank = match (figure.kind, state) {
            (Kind::ZooKeeper, _) => return Figure::new(Kind::ZooKeeper),
            (Kind::Broker, Lifeline::Leading) => Rank::Leader,
            (Kind::Controller, Lifeline::Up) if is_about_controllers => Rank::Standby,
            _ => Rank::Plain,
        };
        let health = match state {
            Lifeline::Down => Health::Down,
            Lifeline::Paused => Health::Paused,
            Lifeline::Leading | Lifeline::Up => Health::Up,
        };
        Figure { health, rank, ..figure }
    }

    /// The sign of a fault, for a square on its lifeline: the figure with its badge, or a gap beside the line.
    /// `side` is 1 if the label is to the right of that square, and -1 if it is to the left.
    pub(super) fn sign_of(&self, mark: &Mark, square: Rect, side: f64) -> Option<Vec<Shape>> {
        let is_worded = |key: &str| {
            let text = t(self.lang, key, &[("n", "\n".to_owned())]);
            match text.split_once('\n') {
                Some((start, end)) => mark.label.starts_with(start) && mark.label.ends_with(end),
                None => mark.label == text,
            }
        };
        if CUTS.into_iter().any(is_worded) {
            return Some(links::cut_sign(square.at(0.5 + 0.65 * side, 0.5), 0.0));
        }
        let (_, health) = FAULTS.into_iter().find(|(key, _)| is_worded(key))?;
        let figure = Figure { health, is_isolated: health == Health::Up, ..Figure::of_node(mark.node?) };
        Some(figure.shapes(square, FONT))
    }
}

/// The records of an arrow's first message, the last first, each with whether its sender knows it to be committed.
fn cargo(arrow: &Arrow, values: &Values) -> Vec<(Record, bool)> {
    let transfer = &arrow.messages[0];
    let mut records = Vec::new();
    match transfer.packet.message() {
        Some(Message::ProduceRequest(request)) => {
            let sent = request.batches.iter().flat_map(|batch| batch.records.iter());
            records.extend(sent.rev().map(|record| (*record, false)));
        }
        Some(Message::FetchResponse(response)) => {
            let [_, receiver] = transfer.route();
            // A consumer has no log, and gets only committed records.
            let end = match *values.get(Variable::of(receiver, Quantity::LogEnd)) {
                Value::Number(end) => end,
                _ => 0,
            };
            for partition in response.partitions.iter() {
                let Fetched::Records(entries) = &partition.data else { continue };
                for (later, entry) in (0..).zip(entries.iter().rev()) {
                    records.push((entry.body, end <= partition.high_watermark.0 + later));
                }
            }
        }
        _ => {}
    }
    records
}
