//! Small pictures of the stages of a record's journey, with the symbols of the Cluster scene.

use crate::geometry::{Curve, Point, Rect};
use crate::picture::icons::{ARROW, CROWN, DOT, RECORD};
use crate::picture::{Form, Item, Layer, Paint, Picture, Shape};
use crate::text::fit_number;
use kraftscope_core::journey::{self, Journey};
use kraftscope_core::note::Note;
use kraftscope_tutorials::drawing::Palette;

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
    let cell = |area: Rect, text: String, is_committed: bool| {
        let outline = if is_committed { Paint::None } else { Paint::Blue };
        [
            Shape::rect(area, 3.0, Paint::Record(Palette::default().colour(epoch.0))),
            Shape::rect(area, 3.0, Paint::Hatch).faded(f64::from(u8::from(!is_committed))),
            Shape::rect(area, 3.0, Paint::None).edged(outline, 1.5),
            Shape::text(area.middle(), fit_number(&text, CELL, TYPE), TYPE, Paint::Ink).centred(),
        ]
    };
    // The record after its two predecessors, if the log has it yet.
    let log = |(icon, paint), line: Rect, has_it: bool, is_committed: bool| {
        let records = (0..2 + u64::from(has_it)).filter(|place| offset.0 + place >= 2).flat_map(|place| {
            let text = if line.h > TYPE + 2.0 { (offset.0 + place - 2).to_string() } else { String::new() };
            cell(Rect { x: LOG + PITCH * place as f64, ..line }, text, is_committed || place < 2)
        });
        records
            .chain([Shape::icon(icon, Point::new(11.0, line.middle().y), 0.55, paint)])
            .collect::<Vec<Shape>>()
    };
    let arrow = |from: Point, to: Point, paint| {
        let curve = Curve::bends(&[from, to]);
        vec![Shape::curve(curve, paint, 1.5), Shape::new(Form::Icon(ARROW, to, 0.55, curve.heading()), paint)]
    };
    let leader = (CROWN, Paint::Lead);
    let line = |y: f64, h: f64| Rect::new(0.0, y, CELL, h);
    let copies =
        journey.moments.iter().filter(|moment| matches!(moment.note, Note::RecordsReplicated { .. })).count();
    let shapes = match stage {
        journey::Picture::Sent => [
            vec![Shape::icon(RECORD, Point::new(13.0, 20.0), 0.9, Paint::Producer)],
            arrow(Point::new(28.0, 20.0), Point::new(61.0, 20.0), Paint::Producer),
            cell(Rect::new(67.0, 12.0, CELL, 16.0), String::new(), false).to_vec(),
        ]
        .concat(),
        journey::Picture::Appended => log(leader, line(12.0, 16.0), true, false),
        journey::Picture::Copied => [
            log(leader, line(1.0, 11.0), true, false),
            log((DOT, Paint::Ok), line(14.5, 11.0), copies >= 1, false),
            log((DOT, Paint::Ok), line(28.0, 11.0), copies >= 2, false),
        ]
        .concat(),
        journey::Picture::Committed => {
            let top = Point::new(LOG + 3.0 * PITCH + 1.0, 7.0);
            [
                log(leader, line(12.0, 16.0), true, true),
                vec![Shape::curve(Curve::line(top, top.by(0.0, 26.0)), Paint::Ink, 2.0)],
            ]
            .concat()
        }
        journey::Picture::Read => {
            let below = Point::new(LOG + 2.5 * PITCH - 1.0, 21.0);
            [log(leader, line(2.0, 16.0), true, true), arrow(below, below.by(0.0, 16.0), Paint::Consumer)]
                .concat()
        }
    };
    let items = vec![Item::new("journey", Layer::Body, None, shapes)];
    Picture { width: 92.0, height: 40.0, scale: 1.0, items, targets: Vec::new() }
}
