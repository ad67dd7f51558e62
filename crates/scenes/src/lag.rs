//! A group's lag over the last minute, as a curve beside the Group scene.

use crate::canvas::{Canvas, TEXT};
use crate::geometry::{Curve, Point, Rect};
use crate::picture::{Layer, Paint, Shape};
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

/// The latest that is known of one partition.
struct Offsets {
    partition: TopicPartition,
    high_watermark: u64,
    committed: Option<u64>,
}

/// Each change of a group's total lag up to the cursor of `history`. A partition counts from its first offset commit.
pub fn lag_history(history: &History, group: Text) -> Vec<(Time, u64)> {
    let end = history.first_note(history.event().next());
    let (mut known, mut changes) = (Vec::<Offsets>::new(), vec![(Time::ZERO, 0)]);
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
        let place = known.iter().position(|it| it.partition == partition).unwrap_or_else(|| {
            known.push(Offsets { partition, high_watermark: 0, committed: None });
            known.len() - 1
        });
        let offsets = &mut known[place];
        offsets.high_watermark = advanced.unwrap_or(offsets.high_watermark);
        offsets.committed = committed.or(offsets.committed);
        let lag = known.iter().filter_map(|it| Some(it.high_watermark.saturating_sub(it.committed?))).sum();
        if changes.last().is_none_or(|(_, last)| *last != lag) {
            changes.push((log.time, lag));
        }
    }
    let start = Time(history.now().0.saturating_sub(WINDOW.0));
    changes.split_off(changes.partition_point(|(time, _)| *time <= start).saturating_sub(1))
}

/// Draws the curve in `area`. It ends with `lag`, which is what the scene shows at `now`.
pub(crate) fn draw(canvas: &mut Canvas<'_>, area: Rect, now: Time, lag: u64) {
    let (changes, step) = (canvas.stage.viewer.lag, WINDOW.0 / STEPS);
    let before = |time: u64| changes.partition_point(|(at, _)| at.0 <= time);
    // A step shows its highest value, so that a short peak is not lost.
    let highest = |end: u64| {
        let inside = &changes[before(end.saturating_sub(step)).saturating_sub(1)..before(end)];
        inside.iter().map(|(_, lag)| *lag).max().unwrap_or(0)
    };
    let ends = (1..=STEPS).rev().map(|back| (now.0 / step * step + step).saturating_sub(back * step));
    let values: Vec<u64> = ends.map(highest).chain([lag]).collect();
    let top = values.iter().copied().max().unwrap_or(0).max(LEAST_TOP);
    let plot = Rect::new(area.x + 12.0, area.y + 62.0, area.w - 26.0, area.h - 94.0);
    let point = |place: usize| plot.at(place as f64 / STEPS as f64, 1.0 - values[place] as f64 / top as f64);
    let paint = if lag > 0 { Paint::Bad } else { Paint::Ok };
    let small = |at: Point, text: String| Shape::text(at, text, TEXT, Paint::Quiet);
    let mut shapes = vec![
        Shape::rect(area, 12.0, Paint::Panel).edged(Paint::Line, 1.5),
        Shape::text(area.at(0.0, 0.0).by(12.0, 20.0), canvas.count("lag.total", lag), 18.0, paint)
            .bold()
            .fitted(area.w - 16.0),
        small(plot.at(0.0, 0.0).by(0.0, -12.0), top.to_string()),
        small(plot.at(0.0, 1.0).by(0.0, 17.0), canvas.count("lag.ago", WINDOW.0 / 1_000_000)),
        small(plot.at(1.0, 1.0).by(0.0, 17.0), canvas.say("lag.now")).aligned(1.0),
        Shape::curve(Curve::line(plot.at(0.0, 0.0), plot.at(1.0, 0.0)), Paint::Line, 1.0).dashed(),
        Shape::curve(Curve::line(plot.at(0.0, 1.0), plot.at(1.0, 1.0)), Paint::Faint, 1.0),
    ];
    shapes.extend(
        (1..values.len()).map(|to| Shape::curve(Curve::bends(&[point(to - 1), point(to)]), paint, 2.5)),
    );
    shapes.push(Shape::rect(Rect::around(point(values.len() - 1), 9.0, 9.0), 4.5, paint));
    canvas.add("lag curve", Layer::Body, None, shapes);
}
