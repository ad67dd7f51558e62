//! The bars and their legend.

use super::{Bar, MARKER, Part, Plot, Segment, Spot, duration, marks};
use crate::geometry::{Point, Rect};
use crate::picture::{Form, Paint, Shape};
use crate::text::{bold_width_of, width_of};
use kraftscope_core::time::Span;

/// The room for the text at the end of a bar, in units of the font size.
const MIN_TOTAL_WIDTH: f64 = 4.5;
/// The least width of something that can be clicked.
pub(super) const MIN_SPOT_WIDTH: f64 = 24.0;
/// A narrower segment cannot be clicked, and is not in the legend.
const MIN_SEGMENT_WIDTH: f64 = 4.0;
const MAX_LEGEND_ENTRIES: usize = 5;

/// Returns the obstacles whose labels did not fit.
pub(super) fn draw<'a>(plot: &mut Plot, bars: &'a [Bar], axis: Span) -> Vec<&'a Segment> {
    let size = plot.size;
    let scale = scale(plot, bars, axis);
    let mut unlabelled = Vec::new();
    let mut marked = Vec::new();
    for (index, bar) in bars.iter().enumerate() {
        if let Some(header) = &bar.header {
            marked = marks::draw(plot, index, header, scale);
        }
        let row = plot.name(&bar.name, size * 2.1, if bar.is_current { Paint::Bed } else { Paint::None });
        let origin = Point::new(plot.origin, row.middle().y);
        let area = Rect { w: origin.x - size - row.x + 6.0, ..row };
        plot.spots.push(Spot { part: Part::Name(index), label: bar.name.clone(), area });
        plot.shapes.extend(marked.iter().map(|x| marks::line(*x, row.y, row.bottom())));
        let end = segments(plot, index, bar, origin, scale, &mut unlabelled);
        let total = match bar.progress {
            None => bar.total.clone(),
            Some(played) if played.0 == 0 || bar.segments.is_empty() => String::new(),
            Some(played) => format!("{} …", duration(played)),
        };
        let x = if end > origin.x { end + size * 0.8 } else { origin.x };
        if !total.is_empty() {
            plot.shapes.push(
                Shape::text(Point::new(x, origin.y), total, size, Paint::Ink).bold().fitted(plot.right - x),
            );
        }
        plot.y = row.bottom();
    }
    unlabelled
}

/// The pixels per microsecond with which each bar leaves room for the text at its end.
fn scale(plot: &Plot, bars: &[Bar], axis: Span) -> f64 {
    let size = plot.size;
    let fitting = |text: f64, micros: u64| (plot.right - plot.origin - text).max(size) / micros.max(1) as f64;
    let has_totals = bars.iter().any(|bar| !bar.total.is_empty());
    let least = if has_totals { (MIN_TOTAL_WIDTH + 1.0) * size } else { 0.0 };
    let scales = bars.iter().filter(|bar| !bar.segments.is_empty()).map(|bar| {
        let micros = bar.segments.iter().map(|segment| segment.span.0).sum();
        fitting(least.max(bold_width_of(&bar.total, size) + size), micros)
    });
    scales.fold(fitting(least, axis.0), f64::min)
}

/// Draws the played part of a bar, at `scale` pixels per microsecond. Returns where it ends.
fn segments<'a>(
    plot: &mut Plot,
    index: usize,
    bar: &'a Bar,
    origin: Point,
    scale: f64,
    unlabelled: &mut Vec<&'a Segment>,
) -> f64 {
    let size = plot.size;
    let mut remaining = bar.progress.map_or(u64::MAX, |played| played.0);
    let mut x = origin.x;
    let mut rings = Vec::new();
    for (number, segment) in bar.segments.iter().enumerate() {
        if remaining == 0 {
            break;
        }
        let played = segment.span.0.min(remaining);
        remaining -= played;
        let area = Rect::new(x, origin.y - size * 0.85, played as f64 * scale, size * 1.7);
        x = area.right();
        let is_wide = area.w >= MIN_SEGMENT_WIDTH;
        let gap = if is_wide { 2.0 } else { 0.0 };
        plot.shapes.push(Shape::rect(Rect { w: area.w - gap, ..area }, 2.0 * gap, segment.paint));
        let ink = match segment.paint {
            Paint::OkBed => Paint::Ok,
            Paint::Bed => Paint::Ink,
            _ => Paint::Paper,
        };
        // The first label states the length, which is not known until the segment is complete.
        let mut labels = segment.labels.iter().skip(usize::from(played < segment.span.0));
        let label = labels.find(|label| bold_width_of(label, size) + size <= area.w);
        plot.shapes.extend(
            label.map(|label| Shape::text(area.middle(), label.as_str(), size, ink).bold().centred()),
        );
        let is_ring = segment.paint == MARKER && area.w < size;
        if is_ring {
            rings.push(ring(area.middle(), size));
        } else if !is_wide {
            continue;
        }
        let is_named = label.is_some() && (segment.labels.len() == 1 || labels.next().is_some());
        if ink == Paint::Paper && !is_named {
            unlabelled.push(segment);
        }
        plot.spots.push(Spot {
            part: Part::Segment(index, number),
            label: format!("{}: {}", bar.name, segment.labels.first().map_or("", String::as_str)),
            area: Rect::around(area.middle(), area.w.max(MIN_SPOT_WIDTH), size * 2.0),
        });
    }
    plot.shapes.extend(rings);
    x
}

fn ring(centre: Point, size: f64) -> Shape {
    Shape::new(Form::Arc(centre, size * 0.42, 1.0), Paint::Panel).edged(MARKER, 2.5)
}

pub(super) fn legend(plot: &mut Plot, segments: &[&Segment]) {
    let mut entries = Vec::new();
    for segment in segments {
        // All rings share their short form.
        let from_end = if segment.paint == MARKER { 1 } else { 2 };
        let Some(label) = segment.labels.get(segment.labels.len().saturating_sub(from_end)) else { continue };
        if entries.len() < MAX_LEGEND_ENTRIES && !entries.contains(&(segment.paint, label)) {
            entries.push((segment.paint, label));
        }
    }
    let left = if plot.is_narrow { plot.left } else { plot.origin };
    let size = plot.size;
    let mut x = plot.right;
    for (paint, text) in entries {
        let width = size * 1.4 + width_of(text, size);
        if x + width > plot.right {
            x = left;
            plot.y += size * 1.5;
        }
        let centre = Point::new(x + size / 2.0, plot.y - size * 0.75);
        plot.shapes.push(if paint == MARKER {
            ring(centre, size)
        } else {
            Shape::rect(Rect::around(centre, size, size), 4.0, paint)
        });
        let at = centre.by(size * 0.9, 0.0);
        plot.shapes.push(Shape::text(at, text.as_str(), size, Paint::Quiet).fitted(plot.right - at.x));
        x += width + size * 1.5;
    }
}
