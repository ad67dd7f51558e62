//! The offsets that decide what happens to a replica, as marks in its lane.

use super::lane::LaneAreas;

use super::{names_log_ends, shows_isr};
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::strip::Strip;
use crate::picture::layout::{space, stroke};
use crate::picture::{Layer, Paint, Shape};
use crate::state::partitions::{crowned, high_watermark};
use kraftscope_core::beats::Part;
use kraftscope_core::id::Offset;
use kraftscope_core::switches::Truncation;
use kraftscope_core::view::{Health, PartitionView, ReplicaView};
use kraftscope_words::Sign;

pub(super) fn vertical(x: f64, top: f64, bottom: f64, paint: Paint) -> Shape {
    Shape::curve(Curve::line(Point::new(x, top), Point::new(x, bottom)), paint, stroke::THICK)
}

/// A follower's own high watermark in the beat that raises it. While it trails the leader's, it is also shown among the
/// details, and in the releases in which it decides where the follower truncates.
pub(super) fn own_high_watermark(
    scene: &Scene<'_, '_>,
    row: &PartitionView,
    copy: &ReplicaView,
) -> Option<Offset> {
    let decides = scene.view.release.features().truncation == Truncation::HighWatermark;
    if !scene.shows(Sign::HighWatermark) || crowned(row) == Some(copy.broker) {
        return None;
    }
    let is_raised = scene.beat.is_some_and(|beat| beat.main().any(Part::is_follower_watermark));
    let is_wanted = decides || scene.stage.viewer.details || names_log_ends(scene);
    copy.log.hw.filter(|own| is_raised || (is_wanted && *own < high_watermark(row)))
}

/// The first offset that a power cut would erase, if this is the last replica standing. Nearly every log has unflushed
/// records, but they are safe while another replica is in sync.
pub(super) fn first_unflushed(
    scene: &Scene<'_, '_>,
    row: &PartitionView,
    copy: &ReplicaView,
) -> Option<Offset> {
    let is_last = copy.in_isr && row.isr.len() == 1 && row.replicas.len() > 1 && copy.health != Health::Down;
    let first = copy.log.flushed.max(copy.log.start);
    (is_last
        && shows_isr(scene)
        && scene.shows(Sign::Elr)
        && scene.shows(Sign::Segments)
        && first < copy.log.end)
        .then_some(first)
}

/// Writes `committed` and `not committed` on the two sides of the high watermark, below a lane. Returns where the words
/// start. A watermark that lags has committed records on both sides.
pub(super) fn name_sides(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    lane: &LaneAreas,
    strip: Strip,
) -> Option<f64> {
    if !is_watermark_drawn(scene, row) || is_watermark_lagging(row) {
        return None;
    }
    let line = lane.line_below()?;
    let size = canvas.fonts.small;
    let at = Point::new(strip.boundary(high_watermark(row)), line.middle().y + 1.0);
    let [left, right] = [true, false].map(|is_committed| canvas.stage.commit_state(is_committed));
    let left = Shape::text(at.by(-space::NORMAL, 0.0), left, size, Paint::Ink).bold().aligned(1.0);
    let right = Shape::text(at.by(space::NORMAL, 0.0), right, size, Paint::Quiet);
    let start = left.text_area()?.x;
    if start < lane.slot_end() {
        return None;
    }
    // Near the end of the shelf, the words on the right would run into the wires.
    let has_room = right.text_area()?.right() <= line.right();
    for (side, text) in [("left", Some(left)), ("right", has_room.then_some(right))] {
        canvas.add(format!("legend {side} {:.0}", line.y), Layer::Note, None, Vec::from_iter(text));
        canvas.omit();
    }
    Some(start)
}

pub(super) fn is_watermark_drawn(scene: &Scene<'_, '_>, row: &PartitionView) -> bool {
    let is_running = row.copies.iter().any(|copy| copy.health != Health::Down && copy.log.hw.is_some());
    is_running && scene.shows(Sign::HighWatermark)
}

/// A new leader starts with the high watermark that it had as a follower.
pub(super) fn is_watermark_lagging(row: &PartitionView) -> bool {
    let hw = high_watermark(row);
    let mut cells = row.shown().into_iter().flat_map(|copy| &copy.log.cells);
    cells.any(|cell| cell.ever_committed && cell.offset >= hw)
}

/// Draws the marks of what only this replica knows.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
    lane: &LaneAreas,
    strip: Strip,
) {
    let owner = Some(copy.broker);
    let bottom = lane.records.bottom();
    if let Some(own) = own_high_watermark(scene, row, copy) {
        let line = vertical(strip.boundary(own), lane.records.y, bottom, Paint::Blue).dashed();
        canvas.add(format!("own hw {}", copy.broker), Layer::Marker, owner, vec![line]);
        canvas.explain(copy.broker, |canvas| canvas.stage.count("say.own-hw", own));
    }
    if let Some(first) = first_unflushed(scene, row, copy) {
        let start = Point::new(strip.boundary(first), bottom + 1.0);
        let bar = Rect::spanning(start, Point::new(strip.boundary(copy.log.end), start.y + stroke::THICK));
        canvas.add(
            format!("unflushed {}", copy.broker),
            Layer::Note,
            owner,
            vec![Shape::rect(bar, space::HAIR, Paint::Amber)],
        );
        canvas.explain(copy.broker, |canvas| canvas.stage.count("say.unflushed", first));
    }
}
