//! A group's lag over the last minute, as a curve beside the Group scene.

use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::picture::layout::{line_height, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use crate::text::width_of;
use kraftscope_core::history::History;
use kraftscope_core::id::{Text, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::time::{Span, Time};

/// The period that the curve shows.
const WINDOW: Span = Span::secs(60);
/// The most notes that are read. A busier run gets a shorter curve.
const MAX_NOTES: usize = 40_000;
/// The number of steps in which the curve is drawn.
const STEPS: u64 = 60;
/// The curve is at least this many records high, so that one record does not look like a problem.
const LEAST_TOP: u64 = 5;
/// The diameter of the dot at its end.
const DOT: f64 = 9.0;

/// The latest that is known of one partition.
struct Offsets {
    partition: TopicPartition,
    high_watermark: u64,
    committed: Option<u64>,
}

/// Each change of a group's total lag up to the cursor of `history`. A partition counts from its first offset commit.
pub fn lag_history(history: &History, group: Text) -> Vec<(Time, u64)> {
    let end = history.first_note(history.event().next());
    let mut known: Vec<Offsets> = Vec::new();
    let mut changes = vec![(Time::ZERO, 0)];
    for log in history.notes(end.saturating_sub(MAX_NOTES as u64)..end) {
        let (partition, advanced, committed) = match log.note {
            Note::HighWatermarkAdvanced { partition, to, .. } | Note::RaftCommitted { partition, to, .. } => {
                (partition, Some(to.0), None)
            }
            Note::OffsetCommitted { group: own, partition, offset } if own == group => {
                (partition, None, Some(offset.0))
            }
            _ => continue,
        };
        let place = known.iter().position(|entry| entry.partition == partition).unwrap_or_else(|| {
            known.push(Offsets { partition, high_watermark: 0, committed: None });
            known.len() - 1
        });
        let offsets = &mut known[place];
        offsets.high_watermark = advanced.unwrap_or(offsets.high_watermark);
        offsets.committed = committed.or(offsets.committed);
        let lag = known
            .iter()
            .filter_map(|entry| Some(entry.high_watermark.saturating_sub(entry.committed?)))
            .sum();
        if changes.last().is_none_or(|(_, last)| *last != lag) {
            changes.push((log.time, lag));
        }
    }
    let start = Time(history.now().0.saturating_sub(WINDOW.0));
    changes.split_off(changes.partition_point(|(time, _)| *time <= start).saturating_sub(1))
}

/// Draws the curve in `area`. It ends with `lag`, which is what the scene shows at `now`.
pub(crate) fn draw(canvas: &mut Canvas<'_>, area: Rect, now: Time, lag: u64) {
    let fonts = canvas.fonts;
    let values: Vec<u64> = steps(canvas.stage.viewer.lag, now).chain([lag]).collect();
    let top = values.iter().copied().max().unwrap_or(0).max(LEAST_TOP);
    let mut plot = area.inset(space::NORMAL, space::HAIR);
    let title = plot.cut_top(line_height(fonts.name) + space::NORMAL);
    let mut times = plot.cut_bottom(line_height(fonts.small) + space::SNUG);
    let scale = plot.cut_left(width_of(&top.to_string(), fonts.small) + space::SNUG);
    times = times.cut_bottom(line_height(fonts.small));
    let point = |step: usize| plot.at(step as f64 / STEPS as f64, 1.0 - values[step] as f64 / top as f64);
    let paint = if lag > 0 { Paint::Bad } else { Paint::Ok };
    let small = |at: Point, text: String| Shape::text(at, text, fonts.small, Paint::Quiet);
    let mut shapes = vec![
        Shape::text(title.at(0.0, 0.5), canvas.stage.count("lag.total", lag), fonts.name, paint)
            .bold()
            .fitted(title.w),
        small(scale.at(0.0, 0.0).by(0.0, space::TIGHT), top.to_string()),
        small(times.at(0.0, 0.5), canvas.stage.count("lag.ago", WINDOW.0 / Span::secs(1).0)),
        small(times.at(1.0, 0.5), canvas.stage.text("lag.now")).aligned(1.0),
        Shape::curve(Curve::line(plot.at(0.0, 0.0), plot.at(1.0, 0.0)), Paint::Line, 1.0).dashed(),
        Shape::curve(Curve::line(plot.at(0.0, 1.0), plot.at(1.0, 1.0)), Paint::Faint, stroke::THIN),
    ];
    for step in 1..values.len() {
        let paint = if values[step - 1] + values[step] > 0 { Paint::Bad } else { Paint::Ok };
        shapes.push(Shape::curve(Curve::bends(&[point(step - 1), point(step)]), paint, stroke::MEDIUM));
    }
    shapes.push(Shape::rect(Rect::around(point(values.len() - 1), DOT, DOT), DOT / 2.0, paint));
    // A curve in another position is another item, because it would slide through the partitions.
    canvas.add(format!("lag curve {:.0}", area.y), Layer::Body, None, shapes);
    canvas.explain(Place::Scene, |canvas| {
        let peak = values.iter().max().unwrap_or(&lag);
        let history = canvas.stage.fill("say.lag", &[("a", values[0].to_string()), ("b", peak.to_string())]);
        canvas.stage.listed([canvas.stage.count("lag.total", lag), history])
    });
}

/// The highest lag of each step up to `now`, so that a short peak is not lost.
fn steps(changes: &[(Time, u64)], now: Time) -> impl Iterator<Item = u64> {
    let step = WINDOW.0 / STEPS;
    let before = move |time: u64| changes.partition_point(|(at, _)| at.0 <= time);
    (0..STEPS).rev().map(move |back| {
        let end = (now.0 / step).saturating_sub(back) * step;
        let inside = &changes[before(end.saturating_sub(step)).saturating_sub(1)..before(end)];
        inside.iter().map(|(_, lag)| *lag).max().unwrap_or(0)
    })
}
