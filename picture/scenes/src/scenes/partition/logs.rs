//! The lanes of the Logs scene.

use super::lane::{Head, LaneAreas};
use super::plan::Plan;
use super::ports::Port;
use super::records;
use super::{marks, shows_isr};
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::parts::facts::Fact;
use crate::parts::figure::{Figure, Rank};
use crate::parts::{gauges, ground, sites};
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::network;
use crate::state::partitions::{crowned, framed};
use crate::text::bold_width_of;
use kraftscope_core::view::{PartitionView, ReplicaView};
use kraftscope_words::Sign;

/// The leader's log of each partition.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    ports: &mut Vec<Port>,
    plan: &Plan<'_>,
    rows: &[&PartitionView],
    mut area: Rect,
) {
    for row in rows {
        let ruler = plan.density.ruler;
        let lane = plan.lane.arrange(area.cut_top(ruler + plan.lane.height), ruler, true);
        area.cut_top(plan.density.gap);
        let Some(copy) = row.shown() else { continue };
        let place = Place::replica(row.partition, copy.broker);
        let log = &framed(scene.framing, row).shown().unwrap_or(copy).log;
        let strip = records::strip(canvas, lane.records, log.start, log.end).with_pin(scene, row.partition);
        canvas.alias(Place::Partition(row.partition), place);
        canvas.alias(copy.broker, place);
        ports.push(lane.port(place, strip, copy.log.end));
        head(scene, canvas, row, copy, &lane);
        if !scene.is_peer(copy.broker) {
            canvas.mention(place, |canvas| canvas.stage.count("log-end", copy.log.end));
        }
        records::ruler(scene, canvas, row, strip, lane.ruler);
        records::draw(scene, canvas, row, copy, &lane, strip);
        if let Some(stable) = copy.log.last_stable.filter(|stable| *stable < copy.log.end) {
            last_stable_offset(canvas, place, &lane, strip.boundary(stable));
            canvas.explain(place, |canvas| format!("{} {stable}", canvas.stage.text("lso")));
        }
        gauges::draw(scene, canvas, row.partition, copy.broker, lane.gauges);
    }
}

fn head(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
    lane: &LaneAreas,
) {
    let place = Place::replica(row.partition, copy.broker);
    let name = canvas.stage.words.partition(row.partition);
    let health = scene.health(row.partition, copy);
    let mut facts = Vec::new();
    if let Some((fault, paint)) = gauges::fault_label(scene, canvas, row.partition, copy.broker, copy.health)
    {
        let fault = gauges::brief(canvas, fault);
        facts.push(Fact::new(format!("{} {fault}", canvas.name(copy.broker)), paint).or_brief(fault));
    } else if scene.shows(Sign::Brokers) {
        facts.push(Fact::new(canvas.stage.count("on", canvas.stage.words.node(copy.broker)), Paint::Quiet));
    }
    if network::is_isolated(scene.view, copy.broker) {
        facts.push(Fact::new(canvas.stage.text("no-network"), Paint::Bad));
    }
    facts.extend(sites::fact(canvas, scene.view, copy.broker));
    if row.replicas.len() > 1 && scene.belief.is_none() {
        if scene.shows(Sign::Epochs) && copy.raft.is_none() {
            facts.push(Fact::new(canvas.stage.count("epoch", row.leader_epoch), Paint::Quiet));
        }
        if shows_isr(scene) {
            let members = canvas.stage.words.nodes(&row.isr.sorted());
            facts.push(Fact::new(canvas.stage.count("isr-is", members), Paint::Quiet));
        }
    }
    let limits = gauges::describe(scene, canvas, Some(row.partition), copy.broker);
    let mut description = vec![name.as_str()];
    description.extend(facts.iter().map(|fact| fact.text.as_str()));
    description.push(&limits);
    canvas.anchor(copy.broker, lane.body, &description);
    canvas.attribute_button(place);
    canvas.anchors.push(Anchor { place, area: lane.body });
    canvas.add(
        format!("lane {name}"),
        Layer::Body,
        Some(copy.broker),
        vec![ground::shelf(lane.shelf, health)],
    );
    if scene.shows(Sign::Brokers) {
        let is_crowned = row.replicas.len() > 1 && crowned(row) == Some(copy.broker) && !canvas.narrow;
        let rank = if is_crowned { Rank::Leader } else { Rank::Plain };
        Figure::of(scene, copy.broker, copy.health).ranked(rank).draw(canvas, place, lane.figure);
        ground::band(canvas, place, lane.band(), false);
        canvas.figures.push(Anchor { place: copy.broker.into(), area: lane.figure });
    }
    let head =
        Head { place, name: name.clone(), badge_width: 0.0, facts, limit: lane.shelf.right(), refuge: None };
    let areas = lane.draw_head(scene, canvas, head);
    canvas.target(Hit::Partition(row.partition), areas.name.grow(space::TIGHT), name);
}

fn last_stable_offset(canvas: &mut Canvas<'_>, place: Place, lane: &LaneAreas, x: f64) {
    let mut shapes =
        vec![marks::vertical(x, lane.records.y, lane.records.bottom() + space::HAIR, Paint::Warning)];
    if let Some(line) = lane.notes {
        let size = canvas.fonts.small;
        let text = canvas.stage.text("lso");
        let left = x.min(line.right() - bold_width_of(&text, size) - space::TIGHT);
        shapes.push(
            Shape::text(Point::new(left, line.middle().y - space::HAIR), text, size, Paint::Warning).bold(),
        );
    }
    canvas.add(format!("lso {place}"), Layer::Front, None, shapes);
    canvas.attribute(place);
}
