//! The shelves of the log, and the areas of its segments with their states, sizes and ages.

use super::Log;
use super::grid::Grid;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::ground::{self, Membership};
use crate::picture::layout::{radius, space};
use crate::picture::{Form, Layer, Paint, Shape};
use crate::text::width_of;
use kraftscope_core::id::Offset;
use kraftscope_core::time::{Span, Timestamp};
use kraftscope_core::view::SegmentView;

/// The opacity of a segment's ground, which at full strength is hard to tell from a record.
const TINT: f64 = 0.55;
/// A timestamp counts as being in the future if it is at least this far ahead.
const MIN_FUTURE: Span = Span::secs(2);

/// How old a timestamp is, or how far it lies in the future.
pub(super) struct Age {
    pub(super) text: String,
    pub(super) brief: String,
    pub(super) is_future: bool,
}

impl Age {
    pub(super) fn of(scene: &Scene<'_, '_>, timestamp: Timestamp) -> Age {
        let stage = scene.stage;
        let now = Timestamp::of(scene.time);
        if timestamp.since(now) >= MIN_FUTURE {
            let ahead = stage.words.age(timestamp.since(now));
            return Age {
                text: stage.count("age.future", &ahead),
                brief: format!("+{ahead}"),
                is_future: true,
            };
        }
        let brief = stage.words.age(now.since(timestamp));
        Age { text: stage.count("age", &brief), brief, is_future: false }
    }
}

pub(super) fn shelves(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, log: Log<'_>, grid: Grid) {
    let health = scene.health(log.row.partition, log.copy);
    let shapes = grid.shelves().map(|shelf| ground::shelf(shelf, health)).collect();
    canvas.add("log", Layer::Ground, Some(log.copy.broker), shapes);
}

/// Draws each segment as a tinted stretch of the shelf, in as many pieces as it has lines.
pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, log: Log<'_>, grid: Grid) {
    let size = canvas.fonts.small;
    for segment in &log.copy.log.segments {
        let range = segment.base..segment.end.max(segment.base.next());
        let offsets: Vec<Offset> = grid.offsets().filter(|offset| range.contains(offset)).collect();
        if offsets.is_empty() {
            continue;
        }
        let age = segment
            .newest
            .map(|newest| Age::of(scene, newest))
            .filter(|age| age.is_future || !segment.active);
        let edge = if segment.active { Paint::Broker } else { Paint::Faint };
        let ink = match &age {
            Some(age) if age.is_future => Paint::Bad,
            _ if segment.active => Paint::Ink,
            _ => Paint::Quiet,
        };
        let names = names(canvas, log, segment, age.as_ref());
        let describe = |canvas: &Canvas<'_>| {
            canvas.stage.fill("say.segment", &[("n", segment.base.to_string()), ("label", names[0].clone())])
        };
        for piece in offsets.chunk_by(|a, b| grid.line(*a) == grid.line(*b)) {
            let columns = Rect::spanning(
                grid.column(piece[0]).at(0.0, 0.0),
                grid.column(piece[piece.len() - 1]).at(1.0, 1.0),
            );
            let stretch = columns.inset(1.0, 0.0);
            let mut area = ground::area(stretch, Membership::Location);
            area.form = Form::Box(stretch, if canvas.narrow { radius::RECORD } else { radius::SHELF });
            let outline = Shape { fill: Paint::None, stroke: (edge, area.stroke.1), ..area.clone() };
            let key = format!("segment {} {}", segment.base, grid.line(piece[0]));
            let line = columns
                .inset(grid.lines.padding + space::HAIR, grid.lines.padding / 2.0)
                .cut_top(grid.lines.name);
            if let Some(name) = names.iter().find(|name| width_of(name, size) <= line.w + space::HAIR) {
                canvas.add(
                    format!("{key} name"),
                    Layer::Note,
                    None,
                    vec![Shape::text(line.at(0.0, 0.5), name, size, ink)],
                );
                canvas.explain_at(log.replica(), segment.base, describe);
            }
            canvas.add(key, Layer::Ground, None, vec![area.faded(TINT), outline]);
            canvas.explain_at(log.replica(), segment.base, describe);
        }
    }
}

/// A segment's descriptions, from the most informative to the shortest.
fn names(canvas: &Canvas<'_>, log: Log<'_>, segment: &SegmentView, age: Option<&Age>) -> [String; 4] {
    let key = if segment.active {
        "segment.active"
    } else if log.copy.log.tiering.is_some_and(|tiering| segment.end <= tiering.uploaded) {
        "segment.uploaded"
    } else {
        "segment.closed"
    };
    let short = canvas.stage.text(&format!("{key}.short"));
    let size = log.has_sizes().then(|| canvas.stage.words.bytes(segment.bytes));
    let details: Vec<String> =
        size.iter().chain(age.map(|age| &age.text)).map(|detail| format!(" · {detail}")).collect();
    let all = details.concat();
    let first = details.first().map_or("", String::as_str);
    [canvas.stage.text(key) + &all, format!("{short}{all}"), format!("{short}{first}"), short]
}
