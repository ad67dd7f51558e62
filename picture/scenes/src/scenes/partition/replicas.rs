//! The lanes of the Partition scene: one for each broker, in their order.

use super::confirmations::{self, Confirmations};
use super::heading::{self, Heading};
use super::isr::{Isr, Lane, is_eligible, is_outside};
use super::lane::{Head, LaneAreas};
use super::plan::Plan;
use super::ports::Port;
use super::records;
use super::timer::Member;
use super::{brokers, corners, majority, marks, names_epochs, shows_election, shows_isr, status};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::facts::Fact;
use crate::parts::figure::{self, Figure, Rank};
use crate::parts::landmarks::Landmark;
use crate::parts::strip::Strip;
use crate::parts::voter::{self, Voter};
use crate::parts::{self, election, gauges, ground, second_hand, split, tier};
use crate::picture::layout::{Viewport, space};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::script::Target;
use crate::state::partitions::{crowned, framed, high_watermark};
use crate::text::bold_width_of;
use kraftscope_core::beats::Kind;
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::view::{Health, PartitionView, ReplicaRole, ReplicaView};
use kraftscope_words::Sign;

/// The width of an election's steps. They are above the lanes' heads, clear of the commit's pill.
const STEPS_WIDTH: f64 = 270.0;
/// How many of the leader's records stay in view beside a much longer log.
const LEADER_RECORDS: u64 = 2;
/// A strip of so few cells gives all of them to a batch.
const SHORTEST_STRIP: u64 = 3;
const ELR: &str = "ELR";
/// The radius of a session ring, as a part of its square. The rest is for the width of its line.
const RING_RADIUS: f64 = 0.44;

pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    ports: &mut Vec<Port>,
    plan: &Plan<'_>,
    row: &PartitionView,
    mut area: Rect,
) {
    let density = plan.density;
    let voters = if shows_election(scene) { voters(scene, row) } else { Vec::new() };
    if density.steps > 0.0 {
        let mut line = area.cut_top(density.steps);
        line.cut_left(if canvas.narrow { 0.0 } else { corners::overhang(scene) });
        let strip = if canvas.narrow { line } else { line.cut_left(STEPS_WIDTH) };
        election::draw_steps(scene, canvas, &voters, strip);
    }
    let heading = area.cut_top(heading::height(scene, density));
    let tally_line = area.cut_bottom(density.tally_line).cut_bottom(confirmations::HEIGHT);
    let mut cells = framed(scene.framing, row).copies.iter().flat_map(|copy| &copy.log.cells);
    let has_epochs = names_epochs(scene) && cells.any(|cell| cell.epoch.0 > 0);
    let isr = arrange(scene, canvas, plan, row, &mut area, has_epochs);
    let Some(first) = isr.lanes.first() else { return };
    let strip = strip(scene, canvas, row, &first.areas);
    Heading { row, density, strip, area: heading, isr: &isr }.draw(scene, canvas);
    isr.draw_second_title(scene, canvas);
    let last_inside = isr.last_member().map(|lane| lane.broker);

    let mut has_tally_on_record = false;
    let stack: Vec<_> = isr.lanes.iter().map(|lane| (lane.broker, lane.areas.body)).collect();
    split::tear_stack(canvas, scene.view, &stack, density.gap);
    for Lane { broker, copy, areas: lane, .. } in &isr.lanes {
        let Some(copy) = *copy else {
            ports.extend(spare(scene, canvas, *broker, lane, strip));
            continue;
        };
        let mut facts = status::facts(scene, canvas, row, copy);
        let member = Member::of(scene, &voters, copy);
        let mut description: Vec<String> = facts.iter().map(|fact| fact.text.clone()).collect();
        description.extend(member.into_iter().flat_map(|member| member.description(scene)));
        body(scene, canvas, row, copy, lane, &description);
        // The head says what the density has no line for.
        if has_epochs
            && lane.notes.is_none()
            && !scene.is_peer(copy.broker)
            && let Some(last) = copy.log.cells.last()
            && copy.raft.as_ref().is_none_or(|raft| raft.epoch != last.epoch)
        {
            let fact = Fact::new(canvas.stage.count("last-epoch.long", last.epoch), Paint::Quiet);
            facts.insert(1, fact.or_brief(canvas.stage.count("last-epoch", last.epoch)));
        }
        if is_outside(scene, copy) && !isr.is_titled(copy.broker) {
            facts.insert(1, Fact::new(canvas.stage.text("outside"), Paint::Bad));
        }
        // The details end before whatever else is below the shelf.
        let is_crossed = scene.shows(Sign::HighWatermark) && Some(copy.broker) <= last_inside;
        let mut limit = if is_crossed { strip.boundary(high_watermark(row)) } else { lane.shelf.right() };
        let mut resumes = limit;
        match Confirmations::of(scene, row, copy) {
            Some(tally) if plan.lane.tally > 0.0 => {
                let board = tally.draw_in_lane(canvas, lane, strip);
                limit = limit.min(board.x);
                resumes = resumes.max(board.right());
                has_tally_on_record = true;
            }
            Some(tally) if density.tally_line > 0.0 && crowned(row) == Some(copy.broker) => {
                tally.draw(canvas, tally_line, None);
            }
            Some(_) if scene.belief.is_none() => facts.extend(status::awaited(canvas, copy)),
            // A Raft group's pill says the same, and its votes are right below.
            None if last_inside == Some(copy.broker) && !shows_election(scene) => {
                if let Some(start) = marks::name_sides(scene, canvas, row, lane, strip) {
                    limit = start;
                    resumes = lane.shelf.right();
                }
            }
            _ => {}
        }
        let name = canvas.name(copy.broker);
        let is_labelled = scene.script.labels().iter().any(|label| label.subject.node() == Some(copy.broker));
        let refuge = if is_labelled { lane.refuge(limit, resumes) } else { None };
        let own = Head {
            place: copy.broker.into(),
            name,
            badge_width: 0.0,
            facts,
            limit: limit - space::NORMAL,
            refuge,
        };
        let tag = is_eligible(scene, row, copy).then_some(row.partition);
        head(scene, canvas, (copy.broker, copy.health), tag, *lane, own, member);
        ports.push(lane.port(copy.broker.into(), strip, copy.log.end));
        records::draw(scene, canvas, row, copy, lane, strip);
        if let Some(line) = lane.notes {
            records::epochs(scene, canvas, row, copy, line, strip);
        }
        marks::draw(scene, canvas, row, copy, lane, strip);
        gauges::draw(scene, canvas, row.partition, copy.broker, lane.gauges);
    }
    if shows_election(scene) {
        let line = area.cut_bottom(majority::height(Viewport::of(scene.stage), isr.lanes.len()));
        majority::draw(scene, canvas, row, &voters, line, has_tally_on_record);
    }
    if row.remote.is_some() {
        let store = area.cut_bottom(tier::height(canvas.narrow));
        tier::draw(scene, canvas, row, store);
        ports.push(Port::of_card(Place::Store, tier::segment_row(canvas, store)));
    }
}

/// Cuts the lanes from `area`, with a line where the first run of members or of others ends.
fn arrange<'v>(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    plan: &Plan<'_>,
    row: &'v PartitionView,
    area: &mut Rect,
    has_epochs: bool,
) -> Isr<'v> {
    let density = plan.density;
    let mut isr = Isr { row, density, lanes: Vec::new(), second_title: None };
    let mut has_break = !shows_isr(scene);
    for broker in brokers(scene, row) {
        let copy = row.copies.iter().find(|copy| copy.broker == broker);
        let is_member = copy.is_some_and(|copy| !is_outside(scene, copy));
        if !has_break && isr.lanes.last().is_some_and(|last| last.is_member != is_member) {
            has_break = true;
            let mut line = area.cut_top(density.frame + density.outside_heading);
            // The title keeps its distance from the edge of the area, which is above or below it.
            let lift = if is_member {
                density.frame + space::HAIR
            } else if canvas.narrow {
                space::HAIR
            } else {
                -space::HAIR
            };
            line = line.cut_bottom(density.outside_heading);
            // A crown can rise into the line.
            line.cut_left(if canvas.narrow && !is_member { 0.0 } else { plan.lane.figure_end() });
            let line = Rect { y: line.y - lift, ..line.inset(space::TIGHT, 0.0) };
            isr.second_title = (line.h > 0.0).then_some(line);
        }
        let areas = plan.lane.arrange(area.cut_top(plan.lane.height), 0.0, has_epochs);
        isr.lanes.push(Lane { broker, copy, is_member, areas });
        area.cut_top(density.gap);
    }
    isr
}

/// Draws the lane of a broker without a replica, and returns its port.
fn spare(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    id: NodeId,
    lane: &LaneAreas,
    strip: Strip,
) -> Option<Port> {
    let broker = scene.view.brokers.iter().find(|broker| broker.id == id)?;
    let facts = status::of_spare(scene, canvas, broker);
    Figure::of(scene, id, broker.health).draw(canvas, id, lane.figure);
    canvas.anchor(id, lane.body, &facts.iter().map(|fact| fact.text.as_str()).collect::<Vec<_>>());
    ground::band(canvas, id, lane.band(), false);
    // The high watermark may pass it.
    let limit = strip.left - space::NORMAL;
    let own = Head { place: id.into(), name: canvas.name(id), badge_width: 0.0, facts, limit, refuge: None };
    head(scene, canvas, (id, broker.health), None, *lane, own, None);
    Some(Port { open_end: None, ..lane.port(id.into(), strip, Offset(0)) })
}

/// The members of a Raft group. One whose log directory is offline takes no part.
fn voters<'v>(scene: &Scene<'_, 'v>, row: &PartitionView) -> Vec<Voter<'v>> {
    let mut voters = voter::all(scene.view, Some(row.partition));
    for voter in &mut voters {
        let copy = row.copies.iter().find(|copy| copy.broker == voter.id);
        voter.health = copy.map_or(voter.health, |copy| scene.health(row.partition, copy));
        // As with the crown, only a successor makes a leader stale, and a candidate does not.
        voter.is_outdated &= crowned(row) != Some(voter.id);
    }
    voters
}

/// The offsets that all lanes show.
fn strip(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView, lane: &LaneAreas) -> Strip {
    let extent = |row: &PartitionView| {
        let logs = row.copies.iter().map(|copy| &copy.log).filter(|log| second_hand::is_known(log));
        [logs.clone().map(|log| log.log_start()).min(), logs.map(|log| log.end).max()]
            .map(Option::unwrap_or_default)
    };
    let [start, end] = extent(framed(scene.framing, row));
    let strip = records::strip(canvas, lane.records, start, end);
    let [own_start, own_end] = extent(row);
    // To make room for a long backlog, all logs would first be emptied, as if they were lost.
    let is_filled = strip.end - strip.first <= SHORTEST_STRIP && strip.shows(own_end);
    if !scene.is_after
        && own_start < own_end
        && own_end < end
        && !strip.shows(Offset(own_end.0 - 1))
        && !is_filled
    {
        // The free cell is where the last record of the backlog will be.
        return records::strip(canvas, lane.records, own_start, own_end.next())
            .with_pin(scene, row.partition);
    }
    // The long tail of a deposed leader must not push its successor's records out of view.
    let leader =
        framed(scene.framing, row).copies.iter().find(|copy| copy.is_true_leader && scene.belief.is_none());
    let hidden_end = leader.map(|leader| leader.log.end).filter(|end| *end < Offset(strip.first));
    let strip = hidden_end.map_or(strip, |end| strip.including(Offset(end.0.saturating_sub(LEADER_RECORDS))));
    let pinned = strip.with_pin(scene, row.partition);
    match confirmed_record(scene, row) {
        Some(offset) if !pinned.shows(offset) => strip.including(offset),
        _ => pinned,
    }
}

/// The last record that the beat commits or acknowledges, if the snapshot has it.
fn confirmed_record(scene: &Scene<'_, '_>, row: &PartitionView) -> Option<Offset> {
    scene.beat.filter(|beat| matches!(beat.kind, Kind::Commit | Kind::Acknowledge))?;
    let offsets = scene.script.highlights.iter().filter_map(|highlight| match highlight.target {
        Target::Records(records) if records.replica.partition == row.partition => Some(records.last()),
        _ => None,
    });
    offsets.max().filter(|offset| {
        row.shown().is_some_and(|copy| copy.log.cells.iter().any(|cell| cell.offset == *offset))
    })
}

/// A lane's figure, shelf and targets.
fn body(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
    lane: &LaneAreas,
    facts: &[String],
) {
    let id = copy.broker;
    let rank = match copy.role {
        _ if crowned(row) == Some(id) => Rank::Leader,
        ReplicaRole::Leader => Rank::StaleLeader,
        _ => Rank::Plain,
    };
    Figure::of(scene, id, copy.health).ranked(rank).draw(canvas, id, lane.figure);
    if rank != Rank::Plain {
        canvas.landmark(Landmark::Crown(Some(row.partition), id), figure::crown_area(lane.figure));
    }
    let shelf = ground::shelf(lane.shelf, scene.health(row.partition, copy));
    let shelf = if is_outside(scene, copy) { ground::outside_isr(shelf) } else { shelf };
    canvas.add(format!("lane {id}"), Layer::Body, Some(id), vec![shelf]);
    let membership = if is_eligible(scene, row, copy) {
        canvas.stage.text("eligible")
    } else if is_outside(scene, copy) {
        canvas.stage.text("outside")
    } else {
        String::new()
    };
    let end = if scene.is_peer(copy.broker) {
        second_hand::describe_log(canvas, &copy.log)
    } else {
        canvas.stage.count("log-end", copy.log.end)
    };
    let limits = gauges::describe(scene, canvas, Some(row.partition), copy.broker);
    let description: Vec<&str> =
        facts.iter().chain([&membership, &end, &limits]).map(String::as_str).collect();
    canvas.anchor(copy.broker, lane.body, &description);
    ground::band(canvas, id, lane.band(), shows_isr(scene) && copy.in_isr);
    canvas.target(Hit::Replica(row.partition, copy.broker), lane.records, String::new());
}

/// A broker's session or election timer, name and facts, with a tag if it is in a partition's ELR.
fn head(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    (id, health): (NodeId, Health),
    elr: Option<TopicPartition>,
    mut lane: LaneAreas,
    mut head: Head,
    member: Option<Member<'_>>,
) {
    let fonts = canvas.fonts;
    let has_ring = scene.shows(Sign::Sessions) && scene.belief.is_none_or(|belief| belief.has_sessions);
    let ring = if has_ring || member.is_some() { lane.cut_ring(fonts) } else { None };
    if let Some(member) = member {
        member.add_facts(scene, canvas, ring, &mut head.facts);
    }
    if elr.is_some() {
        head.badge_width = bold_width_of(ELR, fonts.small) + space::SNUG;
    }
    let badge = lane.draw_head(scene, canvas, head).badge;
    if let Some(partition) = elr {
        let text = Shape::text(badge.middle(), ELR, fonts.small, Paint::OnGold).bold().centred();
        let ground = Shape::rect(badge.inset(0.0, 1.0), space::TIGHT, Paint::Gold);
        canvas.add(format!("elr {id}"), Layer::Front, Some(id), vec![ground, text]);
        canvas.landmark(Landmark::Membership(partition, id), badge);
    }
    if let Some((member, ring)) = member.zip(ring) {
        member.draw_ring(scene, canvas, ring);
    } else if let Some(ring) = ring {
        let is_fenced = scene.view.brokers.iter().any(|broker| broker.id == id && broker.fenced);
        // While no controller keeps the sessions, a ring is empty although its session has not expired.
        let is_unkept = super::ring(scene).is_some() && scene.belief.is_none();
        let left =
            parts::session_left(scene, id).or(is_fenced.then_some(0.0)).or(is_unkept.then_some(f64::EPSILON));
        let shapes = parts::vitals(canvas, id, health, ring.middle(), ring.w * RING_RADIUS, left);
        canvas.add(format!("session {id}"), Layer::Front, Some(id), shapes);
    }
}
