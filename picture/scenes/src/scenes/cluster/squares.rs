//! The replicas in a tile, as one square each.

use super::state::{Condition, Row, State};
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::picture::{Form, Hit, Layer, Paint, Shape, svg};
use crate::state::partitions::crowned;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::sort::Order;
use kraftscope_core::view::{BrokerView, Health};

/// The distances between squares: the greatest, the least at which each can be clicked, and the least of all.
const MAX_PITCH: f64 = 20.0;
const CLICKABLE_PITCH: f64 = 8.0;
const MIN_PITCH: f64 = 1.5;
const PITCH_STEP: f64 = 0.5;
/// The least height that a tile keeps free for its squares before it shows anything optional.
const MIN_HEIGHT: f64 = 16.0;
/// The opacity of a follower's square that is too small to be hollow.
const FOLLOWER_OPACITY: f64 = 0.3;
/// The width of a hollow square's line, as a part of the pitch and at least.
const LINE_SHARE: f64 = 0.08;
const MIN_LINE: f64 = 1.0;

/// A replica as a square.
#[derive(Clone, Copy, Debug)]
struct Square {
    broker: NodeId,
    condition: Condition,
    follows: bool,
    partition: TopicPartition,
}

impl Square {
    /// Orders by broker, then puts problems first, and leaders before followers.
    fn rank(&self) -> usize {
        let of_condition = usize::from(self.broker.0) * Condition::ALL.len() + self.condition as usize;
        of_condition * 2 + usize::from(self.follows)
    }
}

/// Sorts stably by counting the ranks. Comparing thousands of squares would take a tenth of each frame.
fn ranked(squares: &[Square]) -> Vec<Square> {
    let mut next = vec![0; squares.iter().map(Square::rank).max().unwrap_or(0) + 1];
    for square in squares {
        next[square.rank()] += 1;
    }
    let mut before = 0;
    for count in &mut next {
        before += std::mem::replace(count, before);
    }
    let mut ranked = squares.to_vec();
    for square in squares {
        ranked[next[square.rank()]] = *square;
        next[square.rank()] += 1;
    }
    ranked
}

/// The squares of all brokers, by rank and then by partition.
pub(super) struct Squares {
    all: Vec<Square>,
    /// The most that one broker has.
    max_count: usize,
}

/// The height in which an average broker's squares can be clicked.
pub(super) fn wanted_height(state: &State<'_>, width: f64) -> f64 {
    let replicas: usize = state.rows.iter().map(|row| row.view.replicas.len() as usize).sum();
    let count = replicas.div_ceil(state.view.brokers.len().max(1)) as f64;
    ((count * CLICKABLE_PITCH / width).ceil() * CLICKABLE_PITCH).max(MIN_HEIGHT)
}

/// The end of `area` that no broker's squares reach.
pub(super) fn free_end(state: &State<'_>, mut area: Rect) -> Rect {
    area.cut_left(state.rows.len() as f64 * area.h.min(MAX_PITCH));
    area
}

/// A run of squares. Those of leaders are solid, and those of followers are hollow.
pub(super) fn shape(form: Form, paint: Paint, leads: bool) -> Shape {
    match form {
        _ if leads => Shape::new(form, paint),
        Form::Squares { pitch, .. } if svg::are_squares_shaped(pitch) => {
            Shape::new(form, Paint::None).edged(paint, (pitch * LINE_SHARE).max(MIN_LINE))
        }
        _ => Shape::new(form, paint).faded(FOLLOWER_OPACITY),
    }
}

impl Squares {
    pub(super) fn of(state: &State<'_>) -> Squares {
        let mut squares: Vec<Square> = Vec::new();
        let mut rows: Vec<&Row<'_>> = state.rows.iter().collect();
        rows.order_by(|row| row.view.partition);
        for Row { view, condition, .. } in rows {
            // Waiting and degraded partitions have one colour.
            let condition = if *condition == Condition::Waiting { Condition::Degraded } else { *condition };
            let leader = crowned(view);
            let square = |broker| Square {
                broker,
                condition,
                follows: leader != Some(broker),
                partition: view.partition,
            };
            squares.extend(view.copies.iter().map(|copy| square(copy.broker)));
        }
        let squares = ranked(&squares);
        let counts = squares.chunk_by(|a, b| a.broker == b.broker).map(<[Square]>::len);
        Squares { max_count: counts.max().unwrap_or(1), all: squares }
    }

    /// Draws a broker's squares at a size at which those of any broker fit into `area`.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, broker: &BrokerView, area: Rect) {
        let start = self.all.partition_point(|square| square.broker < broker.id);
        let end = self.all.partition_point(|square| square.broker <= broker.id);
        let squares = &self.all[start..end];
        let mut pitch = MAX_PITCH;
        while (area.w / pitch).floor() * (area.h / pitch).floor() < self.max_count as f64 {
            pitch -= PITCH_STEP;
            if pitch < MIN_PITCH {
                return;
            }
        }
        let columns = ((area.w / pitch) as u32).max(1);
        let mut first = 0;
        let mut shapes = Vec::new();
        for condition in [Condition::Unwritable, Condition::Degraded, Condition::Healthy] {
            for follows in [false, true] {
                let alike = squares
                    .iter()
                    .filter(|square| square.condition == condition && square.follows == follows);
                let count = alike.count() as u32;
                let form = Form::Squares { corner: area.at(0.0, 0.0), pitch, columns, first, count };
                let paint = match condition {
                    Condition::Unwritable => Paint::Bad,
                    _ if broker.health != Health::Up => Paint::Faint,
                    Condition::Degraded | Condition::Waiting => Paint::Amber,
                    Condition::Healthy => Paint::Ok,
                };
                shapes.push(shape(form, paint, !follows));
                first += count;
            }
        }
        canvas.add(format!("squares {}", broker.id), Layer::Record, Some(broker.id), shapes);
        if pitch < CLICKABLE_PITCH {
            return;
        }
        for (index, square) in (0..).zip(squares) {
            let x = area.x + f64::from(index % columns) * pitch;
            let y = area.y + f64::from(index / columns) * pitch;
            canvas.target(
                Hit::Replica(square.partition, broker.id),
                Rect::new(x, y, pitch, pitch),
                String::new(),
            );
        }
    }
}
