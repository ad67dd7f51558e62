//! The offsets that decide what happens to a replica, as marks in its lane.

use super::lane::Lane;
use super::records::Window;
use super::shows_isr;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::picture::layout::{space, stroke};
use crate::picture::{Layer, Paint, Shape};
use crate::state::partitions::{crowned, high_watermark};
use kraftscope_core::beats::Part;
use kraftscope_core::id::Offset;
use kraftscope_core::switches::Truncation;
use kraftscope_core::view::{Health, PartitionView, ReplicaView};
use kraftscope_tutorials::Sign;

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
    let is_wanted = decides || scene.stage.viewer.details;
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
    (is_last && shows_isr(scene) && scene.shows(Sign::Elr) && first < copy.log.end).then_some(first)
}

/// Draws the marks of what only this replica knows.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
    lane: &Lane,
    window: Window,
) {
    let owner = Some(copy.broker);
    let bottom = lane.records.bottom();
    if let Some(own) = own_high_watermark(scene, row, copy) {
        let line = vertical(window.boundary(own), lane.records.y, bottom, Paint::Blue).dashed();
        canvas.add(format!("own hw {}", copy.broker), Layer::Marker, owner, vec![line]);
        canvas.explain(copy.broker, |canvas| canvas.stage.count("say.own-hw", own));
    }
    if let Some(first) = first_unflushed(scene, row, copy) {
        let start = Point::new(window.boundary(first), bottom + 1.0);
        let bar = Rect::spanning(start, Point::new(window.boundary(copy.log.end), start.y + stroke::THICK));
        canvas.add(
            format!("unflushed {}", copy.broker),
            Layer::Note,
            owner,
            vec![Shape::rect(bar, space::HAIR, Paint::Amber)],
        );
        canvas.explain(copy.broker, |canvas| canvas.stage.count("say.unflushed", first));
    }
}
