//! The lanes of the Partition scene: the replicas in the ISR, and below them the others.

use super::confirmations::{self, Confirmations};
use super::heading::{self, Heading};
use super::lane::{Head, LaneAreas};
use super::plan::Plan;
use super::ports::Port;
use super::records::{self, Window};
use super::timer::Member;
use super::{majority, marks, names_epochs, shows_election, shows_isr, status};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::facts::{self, Fact};
use crate::parts::figure::{self, Figure, Rank};
use crate::parts::landmarks::Landmark;
use crate::parts::voter::{self, Voter};
use crate::parts::{self, election, gauges, ground, second_hand, split, tier};
use crate::picture::layout::{Viewport, space};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::script::Target;
use crate::state::partitions::{crowned, framed, high_watermark};
use crate::text::bold_width_of;
use kraftscope_core::beats::Kind;
use kraftscope_core::id::Offset;
use kraftscope_core::view::{PartitionView, ReplicaRole, ReplicaView};
use kraftscope_words::Sign;

/// The width of an election's steps. They are above the lanes' heads, clear of the commit's pill.
const STEPS_WIDTH: f64 = 270.0;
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
        let strip = if canvas.narrow { line } else { line.cut_left(STEPS_WIDTH) };
        election::draw_steps(scene, canvas, &voters, strip);
    }
    let heading = area.cut_top(heading::height(scene, density));
    let tally_line = area.cut_bottom(density.tally_line).cut_bottom(confirmations::HEIGHT);
    let mut cells = framed(scene.framing, row).copies.iter().flat_map(|copy| &copy.log.cells);
    let has_epochs = names_epochs(scene) && cells.any(|cell| cell.epoch.0 > 0);
    let (inside, outside): (Vec<&ReplicaView>, Vec<&ReplicaView>) =
        row.copies.iter().partition(|copy| !is_outside(scene, copy));
    let mut lanes = Vec::new();
    for index in 0..row.copies.len() {
        if index == inside.len() {
            area.cut_top(density.frame);
            let mut line = area.cut_top(density.outside_heading);
            // A crown can rise into the line.
            line.cut_left(if canvas.narrow { 0.0 } else { plan.lane.figure_end() });
            outside_heading(scene, canvas, row, line);
        }
        lanes.push(plan.lane.arrange(area.cut_top(plan.lane.height), 0.0, has_epochs));
        area.cut_top(density.gap);
    }
    let Some(first) = lanes.first() else { return };
    let window = window(scene, canvas, row, first);
    Heading { row, density, window, area: heading, in_sync: &lanes[..inside.len()] }.draw(scene, canvas);
    let last_inside = inside.last().map(|copy| copy.broker);

    let mut has_tally_on_record = false;
    let stack: Vec<_> =
        inside.iter().chain(&outside).zip(&lanes).map(|(copy, lane)| (copy.broker, lane.body)).collect();
    split::tear_stack(canvas, scene.view, &stack, density.gap);
    for (copy, lane) in inside.into_iter().chain(outside).zip(&lanes) {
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
        if is_outside(scene, copy) && density.outside_heading <= 0.0 {
            facts.push(Fact::new(canvas.stage.text("outside"), Paint::Bad));
        }
        // The details end before whatever else is below the shelf.
        let is_crossed = scene.shows(Sign::HighWatermark) && !is_outside(scene, copy);
        let mut limit = if is_crossed { window.boundary(high_watermark(row)) } else { lane.shelf.right() };
        let mut resumes = limit;
        match Confirmations::of(scene, row, copy) {
            Some(tally) if plan.lane.tally > 0.0 => {
                let board = tally.draw_in_lane(canvas, lane, window);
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
                if let Some(start) = marks::name_sides(scene, canvas, row, lane, window) {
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
        head(scene, canvas, row, copy, *lane, own, member);
        ports.push(lane.port(copy.broker.into(), window, copy.log.end));
        records::draw(scene, canvas, row, copy, lane, window);
        if let Some(line) = lane.notes {
            records::epochs(scene, canvas, row, copy, line, window);
        }
        marks::draw(scene, canvas, row, copy, lane, window);
        gauges::draw(scene, canvas, row.partition, copy.broker, lane.gauges);
    }
    if shows_election(scene) {
        let line = area.cut_bottom(majority::height(Viewport::of(scene.stage), row.copies.len()));
        majority::draw(scene, canvas, row, &voters, line, has_tally_on_record);
    }
    if row.remote.is_some() {
        let store = area.cut_bottom(tier::height(canvas.narrow));
        tier::draw(scene, canvas, row, store);
        ports.push(Port::of_card(Place::Store, tier::segment_row(canvas, store)));
    }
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

fn is_outside(scene: &Scene<'_, '_>, copy: &ReplicaView) -> bool {
    shows_isr(scene) && !copy.in_isr
}

fn is_eligible(scene: &Scene<'_, '_>, row: &PartitionView, copy: &ReplicaView) -> bool {
    is_outside(scene, copy) && scene.shows(Sign::Elr) && row.elr.contains(copy.broker)
}

/// The offsets that all lanes show.
fn window(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, row: &PartitionView, lane: &LaneAreas) -> Window {
    let extent = |row: &PartitionView| {
        let logs = row.copies.iter().map(|copy| &copy.log).filter(|log| second_hand::is_known(log));
        [logs.clone().map(|log| log.log_start()).min(), logs.map(|log| log.end).max()]
            .map(Option::unwrap_or_default)
    };
    let [start, end] = extent(framed(scene.framing, row));
    let window = Window::new(canvas, lane.records, start, end);
    let [own_start, own_end] = extent(row);
    // To make room for a long backlog, all logs would first be emptied, as if they were lost.
    if !scene.is_after && own_start < own_end && own_end < end && !window.shows(Offset(own_end.0 - 1)) {
        return Window::new(canvas, lane.records, own_start, own_end).with_pin(scene, row);
    }
    let pinned = window.with_pin(scene, row);
    match confirmed_record(scene, row) {
        Some(offset) if !pinned.shows(offset) => window.including(offset),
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

fn outside_heading(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, row: &PartitionView, line: Rect) {
    if line.h <= 0.0 {
        return;
    }
    let mut facts = vec![Fact::new(canvas.stage.text("outside"), Paint::Bad)];
    if row.copies.iter().any(|copy| is_eligible(scene, row, copy)) {
        facts.push(Fact::new(canvas.stage.text("elr.meaning"), Paint::Lead));
    }
    let lift = if canvas.narrow { space::HAIR } else { -space::HAIR };
    let line = Rect { y: line.y - lift, ..line.inset(space::TIGHT, 0.0) };
    let texts = facts::in_line(&facts, line, canvas.fonts.small);
    for area in texts.iter().filter_map(Shape::text_area) {
        canvas.landmark(Landmark::Isr(row.partition), area);
    }
    // With the size of the ISR in its key, it fades instead of sliding over a lane.
    canvas.add(format!("outside {}", row.isr.len()), Layer::Front, None, texts);
    canvas.explain(Place::Scene, |canvas| {
        let outside = row.copies.iter().filter(|copy| is_outside(scene, copy)).map(|copy| copy.broker);
        let remarks = facts[1..].iter().map(|fact| fact.text.clone());
        canvas
            .stage
            .titled(facts[0].text.clone(), [canvas.stage.node_list(outside)].into_iter().chain(remarks))
    });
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

/// A broker's session or election timer, name and facts, with the tag of the ELR.
fn head(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    copy: &ReplicaView,
    mut lane: LaneAreas,
    mut head: Head,
    member: Option<Member<'_>>,
) {
    let fonts = canvas.fonts;
    let id = copy.broker;
    let has_tag = is_eligible(scene, row, copy);
    let has_ring = scene.shows(Sign::Sessions) && scene.belief.is_none_or(|belief| belief.has_sessions);
    let ring = if has_ring || member.is_some() { lane.cut_ring(fonts) } else { None };
    if let Some(member) = member {
        member.add_facts(scene, canvas, ring, &mut head.facts);
    }
    if has_tag {
        head.badge_width = bold_width_of(ELR, fonts.small) + space::SNUG;
    }
    let badge = lane.draw_head(scene, canvas, head).badge;
    if has_tag {
        let text = Shape::text(badge.middle(), ELR, fonts.small, Paint::OnGold).bold().centred();
        let ground = Shape::rect(badge.inset(0.0, 1.0), space::TIGHT, Paint::Gold);
        canvas.add(format!("elr {id}"), Layer::Front, Some(id), vec![ground, text]);
        canvas.landmark(Landmark::Membership(row.partition, id), badge);
    }
    if let Some((member, ring)) = member.zip(ring) {
        member.draw_ring(scene, canvas, ring);
    } else if let Some(ring) = ring {
        let is_fenced = scene.view.brokers.iter().any(|broker| broker.id == id && broker.fenced);
        let left = parts::session_left(scene, id).or(is_fenced.then_some(0.0));
        let shapes = parts::vitals(canvas, id, copy.health, ring.middle(), ring.w * RING_RADIUS, left);
        canvas.add(format!("session {id}"), Layer::Front, Some(id), shapes);
    }
}
