//! Small pictures of the stages of a record's journey, with the figures and records of the scenes.

use crate::Palette;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::figure::{Figure, Kind, Rank};
use crate::parts::record_body;
use crate::parts::wires::{self, Current};
use crate::picture::{Item, Layer, Paint, Picture, Shape};
use crate::text::fit_number;
use kraftscope_core::account::journey::{self, Journey};
use kraftscope_core::note::Note;

/// A record's width, and the distance from one record to the next.
const CELL: f64 = 19.0;
const PITCH: f64 = 21.0;
/// The left edge of a log.
const LOG: f64 = 25.0;
/// The font size.
const TYPE: f64 = 10.0;

/// One stage of a journey.
pub fn thumbnail(journey: &Journey, stage: journey::Picture) -> Picture {
    let (offset, epoch) = journey.place.unwrap_or_default();
    let fill = Paint::Record(Palette::default().colour(epoch.0));
    let mut shapes = Vec::new();
    let appender = journey.appended().map(|moment| Figure::of_node(moment.node));
    let leader = appender.unwrap_or(Figure::new(Kind::Broker)).ranked(Rank::Leader);
    // The record after its two predecessors, if the log has it yet.
    let mut log = |broker: Figure, y: f64, height: f64, has_it: bool, is_committed: bool| {
        let square = Rect::around(Point::new(LOG / 2.0 - 1.0, y + height / 2.0), height, height);
        let is_large = height > TYPE + 2.0;
        shapes.extend(broker.shapes(square, TYPE));
        if is_large {
            shapes.extend(broker.crown(square));
        }
        for place in (0..2 + u64::from(has_it)).filter(|place| offset.0 + place >= 2) {
            let area = Rect::new(LOG + PITCH * place as f64, y, CELL, height);
            shapes.extend(record_body(area, fill, is_committed || place < 2));
            if is_large {
                let text = fit_number(&(offset.0 + place - 2).to_string(), CELL, TYPE);
                shapes.push(Shape::text(area.middle(), text, TYPE, Paint::Ink).centred());
            }
        }
    };
    match stage {
        journey::Picture::Sent => {
            shapes.extend(Figure::new(Kind::Producer).shapes(Rect::new(1.0, 9.0, 22.0, 22.0), TYPE));
            shapes
                .extend(arrow(Curve::line(Point::new(24.0, 20.0), Point::new(63.0, 20.0)), Paint::Producer));
            shapes.extend(record_body(Rect::new(67.0, 11.0, CELL, 18.0), fill, false));
        }
        journey::Picture::Appended => log(leader, 12.0, 18.0, true, false),
        journey::Picture::Copied => {
            let is_copy = |moment: &&journey::Moment| matches!(moment.note, Note::RecordsReplicated { .. });
            let copies = journey.moments.iter().filter(is_copy).count();
            log(leader, 1.0, 11.0, true, false);
            log(Figure::new(Kind::Broker), 14.5, 11.0, copies >= 1, false);
            log(Figure::new(Kind::Broker), 28.0, 11.0, copies >= 2, false);
        }
        journey::Picture::Committed => {
            log(leader, 12.0, 18.0, true, true);
            let top = Point::new(LOG + 3.0 * PITCH + 1.0, 7.0);
            shapes.push(Shape::curve(Curve::line(top, top.by(0.0, 28.0)), Paint::Ink, 2.0));
        }
        journey::Picture::Read => {
            shapes.extend(record_body(Rect::new(2.0, 11.0, CELL, 18.0), fill, true));
            shapes
                .extend(arrow(Curve::line(Point::new(24.0, 20.0), Point::new(64.0, 20.0)), Paint::Consumer));
            shapes.extend(Figure::new(Kind::Consumer).shapes(Rect::new(68.0, 9.0, 22.0, 22.0), TYPE));
            let text = fit_number(&offset.to_string(), CELL, TYPE);
            shapes.push(Shape::text(Point::new(2.0 + CELL / 2.0, 20.0), text, TYPE, Paint::Ink).centred());
        }
    }
    let items = vec![Item::new("journey", Layer::Body, None, shapes)];
    Picture { width: 92.0, height: 40.0, scale: 1.0, items, targets: Vec::new() }
}

fn arrow(path: Curve, paint: Paint) -> Vec<Shape> {
    wires::shapes(path, Current::Directed(paint))
}
