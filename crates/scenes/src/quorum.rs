//! The Quorum scene: the voters of a Raft election on a ring. They are the KRaft controllers, or in kafkaraft mode the
//! replicas of one partition.

use crate::canvas::{Canvas, Outline, Scene, TEXT};
use crate::geometry::{Curve, Point, Rect};
use crate::parts::{self, CROWN};
use crate::picture::{Layer, Paint, Shape};
use crate::text::{fit, fit_number};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeList};
use kraftscope_core::node::Timer;
use kraftscope_core::view::{ControllerView, Health, LogView, QuorumRole, RaftRoleView, ReplicaView};
use kraftscope_tutorials::Sign;
use std::f64::consts::TAU;

const PHASES: [&str; 5] = ["timeout", "pre-vote", "vote", "leader", "commit"];

/// A member of either kind of quorum.
#[derive(Clone, Copy, Debug)]
struct Voter<'v> {
    id: NodeId,
    health: Health,
    role: QuorumRole,
    epoch: u32,
    leader: Option<NodeId>,
    voted: Option<NodeId>,
    granted: NodeList,
    refused: NodeList,
    votes: bool,
    /// It leads, and the first record of its epoch is committed.
    active: bool,
    /// The fraction of its timer that is left.
    timer: Option<f64>,
    log: &'v LogView,
}

fn controller<'v>(scene: &Scene<'_, '_>, it: &'v ControllerView) -> Voter<'v> {
    let timer = scene
        .view
        .timers
        .iter()
        .find(|timer| timer.node == it.id && matches!(timer.timer, Timer::Election | Timer::QuorumFetch));
    let timer = timer.map(|timer| parts::remaining(timer.armed_at, timer.due, scene.time));
    let ControllerView { id, health, role, leader, voted, granted, refused, active, .. } = *it;
    Voter {
        id,
        health,
        role,
        epoch: it.epoch.0,
        leader,
        voted,
        granted,
        refused,
        votes: it.voter,
        active,
        timer,
        log: &it.log,
    }
}

fn replica<'v>(scene: &Scene<'_, '_>, it: &'v ReplicaView) -> Voter<'v> {
    let raft = it.raft.as_ref();
    let role = match raft.map(|raft| raft.role) {
        Some(RaftRoleView::Leader) => QuorumRole::Leader,
        Some(RaftRoleView::Candidate) => QuorumRole::Candidate,
        Some(RaftRoleView::Prospective) => QuorumRole::Prospective,
        _ if it.leader.is_some() => QuorumRole::Follower,
        _ => QuorumRole::Unattached,
    };
    let timer = raft
        .filter(|_| role != QuorumRole::Leader)
        .map(|raft| raft.deadline.since(scene.time).0 as f64 / raft.wait_max.0.max(1) as f64);
    Voter {
        id: it.broker,
        health: it.health,
        role,
        epoch: raft.map_or_else(|| it.log.cells.last().map_or(0, |cell| cell.epoch.0), |raft| raft.epoch.0),
        leader: it.leader,
        voted: raft.and_then(|raft| raft.voted),
        granted: raft.map_or(NodeList::EMPTY, |raft| raft.votes),
        refused: NodeList::EMPTY,
        votes: true,
        active: role == QuorumRole::Leader && it.log.hw > it.epoch_start,
        timer,
        log: &it.log,
    }
}

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let voters: Vec<Voter<'_>> = match scene.stage.subject {
        Subject::Voters(_) => scene
            .stage
            .subject
            .partitions(scene.view)
            .flat_map(|row| &row.copies)
            .map(|it| replica(scene, it))
            .collect(),
        _ => scene.view.controllers.iter().map(|it| controller(scene, it)).collect(),
    };
    let (narrow, many) = (scene.is_narrow(), voters.len() > 3);
    let extra = voters.len().saturating_sub(5) as f64 * if narrow { 110.0 } else { 70.0 };
    let (height, radius) = match (narrow, many) {
        (true, true) => (450.0, 58.0),
        (true, false) => (400.0, 60.0),
        (false, true) => (428.0, 62.0),
        (false, false) => (428.0, 80.0),
    };
    let mut canvas = Canvas::new(scene, height + extra);
    let centres = ring(&canvas, voters.len(), radius);
    for (place, a) in centres.iter().enumerate() {
        for (other, b) in centres.iter().enumerate().skip(place + 1) {
            canvas.add(
                format!("wire {place} {other}"),
                Layer::Wire,
                None,
                vec![Shape::curve(Curve::line(*a, *b), Paint::Line, 2.0)],
            );
        }
    }
    let newest = voters
        .iter()
        .filter(|voter| voter.health != Health::Down)
        .map(|voter| voter.epoch)
        .max()
        .unwrap_or_default();
    let end = longest_log(scene);
    let middle = centres.iter().map(|centre| centre.x).sum::<f64>() / centres.len().max(1) as f64;
    for (voter, centre) in voters.iter().zip(centres) {
        let area = Rect::around(centre, 2.0 * radius, 2.0 * radius);
        circle(scene, &mut canvas, voter, area, voter.epoch < newest);
        let (log, votes) = corners(&canvas, area, middle);
        if narrow && many {
            compact(scene, &mut canvas, voter, area, &ballots(scene, voter, &voters));
            continue;
        }
        if scene.shows(Sign::MetadataLog) {
            draw_log(&mut canvas, voter, log, end);
        }
        tally(&mut canvas, voter, votes, &ballots(scene, voter, &voters));
    }
    phases(scene, &mut canvas, &voters, newest);
    canvas
}

/// The top left corners of the log and the tally of the voter in `area`. `middle` is the x of the ring's centre.
fn corners(canvas: &Canvas<'_>, area: Rect, middle: f64) -> (Point, Point) {
    let centre = area.middle();
    let is_top = (centre.x - middle).abs() < 2.0 && centre.y < canvas.area.middle().y;
    let beside =
        |width: f64| if centre.x < middle - 1.0 { area.x - 18.0 - width } else { area.right() + 18.0 };
    match (canvas.narrow, is_top) {
        (true, true) => {
            (Point::new(area.right() + 12.0, centre.y - 14.0), Point::new(area.x - 120.0, centre.y - 36.0))
        }
        (true, false) => {
            (Point::new(centre.x - 54.0, area.bottom() + 10.0), Point::new(centre.x - 54.0, area.y - 66.0))
        }
        (false, true) => {
            (Point::new(area.right() + 18.0, centre.y - 50.0), Point::new(area.x - 188.0, centre.y - 66.0))
        }
        (false, false) => {
            (Point::new(beside(186.0), centre.y + 14.0), Point::new(beside(170.0), centre.y - 76.0))
        }
    }
}

/// The centres of the voters, clockwise. With three, the first is at the bottom left.
fn ring(canvas: &Canvas<'_>, count: usize, radius: f64) -> Vec<Point> {
    let area = canvas.area;
    let (top, bottom) = if canvas.narrow {
        (area.y + 60.0, area.bottom() - 58.0)
    } else {
        (area.y + 34.0, area.bottom() - 4.0)
    };
    let (x, reach) = if canvas.narrow {
        (area.middle().x, area.w / 2.0 - radius - 6.0)
    } else {
        (area.middle().x + 70.0, ((area.w - 190.0) / 2.0 - 204.0 - radius).min(240.0))
    };
    let turn = if count == 2 || count == 4 { -0.5 / count as f64 } else { -1.0 / count as f64 };
    let units: Vec<(f64, f64)> =
        (0..count).map(|place| (TAU * (place as f64 / count as f64 + turn)).sin_cos()).collect();
    let widest = units.iter().map(|(sin, _)| sin.abs()).fold(0.01, f64::max);
    let (high, low) =
        units.iter().fold((-1.0_f64, 1.0_f64), |(high, low), (_, cos)| (high.max(*cos), low.min(*cos)));
    let down = |cos: f64| if high - low < 0.01 { 0.5 } else { (high - cos) / (high - low) };
    units
        .iter()
        .map(|(sin, cos)| {
            Point::new(x + reach * sin / widest, top + radius + (bottom - top - 2.0 * radius) * down(*cos))
        })
        .collect()
}

fn circle(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>, area: Rect, is_stale: bool) {
    let (centre, radius, id) = (area.middle(), area.w / 2.0, voter.id);
    let leads = voter.role == QuorumRole::Leader && voter.health != Health::Down;
    let is_controller = scene.stage.subject == Subject::Quorum;
    let (role, paint) = parts::ailment(canvas, voter.health).unwrap_or_else(|| {
        match (voter.role, voter.leader, voter.voted) {
            (QuorumRole::Leader, ..) if is_stale => (canvas.say("stale-leader"), Paint::Bad),
            (QuorumRole::Leader, ..) => {
                (canvas.say(if voter.active && is_controller { "active" } else { "leader" }), Paint::Lead)
            }
            (QuorumRole::Candidate, ..) => (canvas.say("candidate"), Paint::Lead),
            (QuorumRole::Prospective, ..) => (canvas.say("prospective"), Paint::Blue),
            (QuorumRole::Observer, ..) => (canvas.say("observer"), Paint::Quiet),
            (QuorumRole::Resigned, ..) => (canvas.say("resigned"), Paint::Bad),
            (QuorumRole::Halted, ..) => (canvas.say("halted"), Paint::Bad),
            (QuorumRole::Follower, Some(leader), _) => {
                (canvas.count("follows", leader.number()), Paint::Quiet)
            }
            (_, _, Some(voted)) => (canvas.count("voted", voted.number()), Paint::Ok),
            _ => (canvas.say("no-leader"), Paint::Quiet),
        }
    });
    let epoch = canvas.count("epoch", voter.epoch);
    canvas.anchor(id, area, Outline::Circle, &[&role, &epoch]);
    let is_up = voter.health == Health::Up;
    let (ring, left) = match voter.timer.filter(|_| is_up && scene.shows(Sign::Votes)) {
        _ if leads && is_up => (Paint::Lead, 1.0),
        Some(left) => (if left < 0.3 { Paint::Bad } else { Paint::Blue }, left),
        None => (Paint::Blue, 0.0),
    };
    let (ink, step, large) = (
        if is_up { Paint::Ink } else { Paint::Quiet },
        radius * 0.38,
        if radius > 70.0 { 28.0 } else { 22.0 },
    );
    let name = Shape::text(centre.by(0.0, -step), canvas.name(id), TEXT, ink).centred();
    let shapes = vec![
        Shape::rect(area, radius, if is_up { Paint::Panel } else { Paint::Bed }).edged(Paint::Line, 10.0),
        Shape::arc(centre, radius, left, ring, 10.0),
        if radius > 70.0 { name.bold() } else { name },
        Shape::text(centre, if scene.shows(Sign::Epochs) { epoch } else { String::new() }, large, ink)
            .bold()
            .centred(),
        Shape::text(centre.by(0.0, step), fit(&role, radius * 1.7, TEXT), TEXT, paint).centred(),
        Shape::icon(
            if voter.health == Health::Paused { parts::PAUSE } else { parts::CROSS },
            centre.by(0.0, step * 1.8),
            0.9,
            paint,
        )
        .faded(f64::from(u8::from(!is_up))),
    ];
    canvas.add(format!("voter {id}"), Layer::Body, Some(id), shapes);
    if leads {
        // A phone has the tally or another voter's log above the ring.
        let (above, scale) = if canvas.narrow { (3.0, 1.2) } else { (21.0, 1.9) };
        let paint = if is_up && !is_stale { Paint::Lead } else { Paint::Faint };
        let crown =
            Shape::icon(CROWN, centre.by(0.0, -radius - above), scale, paint).edged(Paint::Paper, 1.0);
        canvas.add(format!("crown {id}"), Layer::Marker, Some(id), vec![crown]);
    }
}

/// The end of the longest log in the cluster for which logs are scrolled.
fn longest_log(scene: &Scene<'_, '_>) -> u64 {
    let end = match scene.stage.subject {
        Subject::Quorum => scene.framing.controllers.iter().map(|it| it.log.end).max(),
        subject => subject.partitions(scene.framing).flat_map(|row| &row.copies).map(|it| it.log.end).max(),
    };
    end.unwrap_or_default().0
}

/// The last records of a voter's log. All logs end at the same offset `end`, so a shorter one has a gap.
fn draw_log(canvas: &mut Canvas<'_>, voter: &Voter<'_>, corner: Point, end: u64) {
    let count = if canvas.narrow { 3 } else { 5 };
    let first = end.saturating_sub(count);
    // The first box counts the earlier records, so that a log that scrolls does not seem to lose any.
    let earlier = (first + 1).min(voter.log.end.0);
    if first > 0 {
        let text = fit_number(&format!("+{earlier}"), 38.0, TEXT);
        let text = Shape::text(corner.by(17.0, 14.0), text, TEXT, Paint::Quiet).centred();
        canvas.add(format!("earlier {}", voter.id), Layer::Record, Some(voter.id), vec![text]);
    }
    for offset in first + u64::from(first > 0)..first + count {
        let area = Rect::new(corner.x + (offset - first) as f64 * 38.0, corner.y, 34.0, 28.0);
        let cell = voter.log.cells.iter().find(|cell| cell.offset.0 == offset);
        let shapes = match cell {
            Some(cell) => vec![
                Shape::rect(
                    area,
                    5.0,
                    if voter.health == Health::Up { Paint::Record(cell.epoch.0 as u8) } else { Paint::Line },
                ),
                Shape::text(area.middle(), fit(&format!("e{}", cell.epoch), 34.0, TEXT), TEXT, Paint::Ink)
                    .centred(),
            ],
            None => vec![Shape::rect(area, 5.0, Paint::None).edged(Paint::Faint, 1.0).dashed()],
        };
        canvas.add(format!("entry {} {offset}", voter.id), Layer::Record, Some(voter.id), shapes);
    }
    let key =
        if canvas.narrow || canvas.stage.subject != Subject::Quorum { "log-length" } else { "metadata-log" };
    let label = Shape::text(corner.by(0.0, 42.0), canvas.count(key, voter.log.end), TEXT, Paint::Quiet);
    canvas.add(format!("log {}", voter.id), Layer::Note, Some(voter.id), vec![label]);
}

/// Each voter's answer to a candidate: first the yeses, its own before the others, and last the noes.
fn ballots(
    scene: &Scene<'_, '_>,
    candidate: &Voter<'_>,
    voters: &[Voter<'_>],
) -> Vec<(NodeId, Option<bool>)> {
    // Votes that are cast together are shown together, although the first one decides.
    let is_arriving = scene.answers.iter().any(|it| it.candidate == candidate.id && it.is_yes);
    let is_decided =
        candidate.role == QuorumRole::Leader || (candidate.role == QuorumRole::Candidate && is_arriving);
    let answer = |voter: &Voter<'_>| {
        let has_voted = voter.epoch == candidate.epoch && voter.voted == Some(candidate.id);
        let is_yes = is_decided && (has_voted || voter.id == candidate.id);
        let arriving = scene.answers.iter().find(|it| (it.voter, it.candidate) == (voter.id, candidate.id));
        match () {
            () if is_yes || candidate.granted.contains(voter.id) => Some(true),
            () if candidate.refused.contains(voter.id) => Some(false),
            () => arriving.map(|it| it.is_yes),
        }
    };
    let mut all: Vec<_> = voters.iter().filter(|it| it.votes).map(|it| (it.id, answer(it))).collect();
    let rank = |answer| [Some(true), None].iter().position(|it| *it == answer).unwrap_or(2);
    kraftscope_core::sort::by_key(&mut all, |(id, answer)| (rank(*answer), *id != candidate.id, *id));
    all
}

/// Whether a voter's tally is shown: while it collects votes, and until it has used its win.
fn is_counting(voter: &Voter<'_>) -> bool {
    let has_won = voter.role == QuorumRole::Leader && !voter.active;
    voter.health == Health::Up
        && (has_won || matches!(voter.role, QuorumRole::Candidate | QuorumRole::Prospective))
}

/// A phone has no room around more than three voters, so the tally is a row of dots inside the ring, and the log is
/// only its length.
fn compact(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    voter: &Voter<'_>,
    area: Rect,
    ballots: &[(NodeId, Option<bool>)],
) {
    if scene.shows(Sign::MetadataLog) {
        let text =
            Shape::text(Point::default(), canvas.count("log-length", voter.log.end), TEXT, Paint::Quiet);
        let text = match area.middle() {
            at if at.y > canvas.area.middle().y + 40.0 => {
                text.moved_to(area.at(0.5, 1.0).by(0.0, 20.0)).centred()
            }
            at if at.x < canvas.area.middle().x - 2.0 => text.moved_to(area.at(0.0, 0.0).by(-4.0, -24.0)),
            at if at.x > canvas.area.middle().x + 2.0 => {
                text.moved_to(area.at(1.0, 0.0).by(4.0, -24.0)).aligned(1.0)
            }
            _ => text.moved_to(area.at(1.0, 0.1).by(6.0, 0.0)),
        };
        canvas.add(format!("log {}", voter.id), Layer::Note, Some(voter.id), vec![text]);
    }
    if is_counting(voter) {
        let pitch = (60.0 / ballots.len() as f64).min(13.0);
        let left = area.middle().by(-pitch * ballots.len() as f64 / 2.0, area.h * 0.32);
        let dot = |(place, (_, answer)): (usize, &(NodeId, Option<bool>))| {
            let dot = Rect::around(left.by((place as f64 + 0.5) * pitch, 0.0), pitch - 4.0, pitch - 4.0);
            let paint = answer.map_or(Paint::None, |is_yes| if is_yes { Paint::Ok } else { Paint::Bad });
            Shape::rect(dot, pitch, paint).edged(if answer.is_none() { Paint::Faint } else { paint }, 1.0)
        };
        let majority = left.by((ballots.len() / 2 + 1) as f64 * pitch, 0.0);
        let line = Shape::curve(Curve::line(majority.by(0.0, -6.0), majority.by(0.0, 6.0)), Paint::Ink, 1.5);
        let shapes = ballots.iter().enumerate().map(dot).chain([line]).collect();
        canvas.add(format!("tally {}", voter.id), Layer::Marker, Some(voter.id), shapes);
    }
}

/// The votes of a candidate, with a line behind the vote that makes a majority.
fn tally(canvas: &mut Canvas<'_>, voter: &Voter<'_>, corner: Point, ballots: &[(NodeId, Option<bool>)]) {
    let (voters, yes) = (ballots.len(), ballots.iter().filter(|it| it.1 == Some(true)).count());
    if !is_counting(voter) {
        return;
    }
    let needed = voters / 2 + 1;
    let area = if canvas.narrow {
        Rect::new(corner.x, corner.y, 108.0, 56.0)
    } else {
        Rect::new(corner.x, corner.y, 170.0, 76.0)
    };
    let key = match voter.role {
        _ if canvas.narrow => "tally.short",
        QuorumRole::Prospective => "tally.pre-vote",
        QuorumRole::Leader => "tally.won",
        _ => "tally",
    };
    let count = if key == "tally.won" { yes.max(needed) } else { needed };
    let title = canvas.tell(key, &[("n", count.to_string()), ("of", voters.to_string())]);
    let pitch = ((area.w - 12.0) / voters as f64).min(44.0);
    let (left, side) = (area.middle().x - pitch * voters as f64 / 2.0, (pitch - 8.0).min(area.h - 32.0));
    let mut shapes = vec![
        Shape::rect(area, 10.0, Paint::Panel).edged(Paint::Line, 1.5),
        Shape::text(area.at(0.5, 0.0).by(0.0, 15.0), fit(&title, area.w - 2.0, TEXT), TEXT, Paint::Ink)
            .centred(),
    ];
    for (place, (_, answer)) in ballots.iter().enumerate() {
        let cell = Rect::around(
            Point::new(left + (place as f64 + 0.5) * pitch, area.y + 27.0 + side / 2.0),
            side,
            side,
        );
        let (ground, sign, ink) = match (*answer == Some(true), *answer == Some(false)) {
            (true, _) if voter.role == QuorumRole::Prospective => {
                (Shape::rect(cell, 6.0, Paint::OkBed).edged(Paint::Ok, 1.5).dashed(), "✓", Paint::Ok)
            }
            (true, _) => (Shape::rect(cell, 6.0, Paint::Ok), "✓", Paint::Panel),
            (false, true) => (Shape::rect(cell, 6.0, Paint::BadBed).edged(Paint::Bad, 1.5), "✕", Paint::Bad),
            (false, false) => {
                (Shape::rect(cell, 6.0, Paint::None).edged(Paint::Faint, 1.5).dashed(), "", Paint::Quiet)
            }
        };
        shapes.extend([ground, Shape::text(cell.middle(), sign, TEXT, ink).centred()]);
    }
    let top = Point::new(left + needed as f64 * pitch, area.y + 25.0);
    shapes.push(Shape::curve(Curve::line(top, top.by(0.0, side + 4.0)), Paint::Ink, 3.0));
    canvas.add(format!("tally {}", voter.id), Layer::Front, Some(voter.id), shapes);
}

/// The steps of an election, with the current one marked.
fn phases(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voters: &[Voter<'_>], newest: u32) {
    let phase = |voter: &Voter<'_>| match voter.role {
        QuorumRole::Leader if voter.epoch == newest => 3 + usize::from(voter.active),
        QuorumRole::Candidate => 2,
        QuorumRole::Prospective => 1,
        _ => 0,
    };
    let running = || voters.iter().filter(|voter| voter.health == Health::Up);
    // Several attempts can be under way, and the one that the beat is about counts.
    let acting = running().filter(|voter| scene.script.cast.contains(&voter.id)).map(phase).max();
    let now = acting.filter(|phase| *phase > 0).or_else(|| running().map(phase).max()).unwrap_or_default();
    let area = canvas.area;
    for (place, name) in PHASES.into_iter().enumerate() {
        let at = if canvas.narrow {
            area.at(0.0, 0.0).by(14.0 + place as f64 * 32.0, 12.0)
        } else {
            area.at(0.0, 0.5).by(20.0, (place as f64 - 2.0) * 72.0)
        };
        let (is_now, is_past) = (place == now, place < now);
        let radius = if canvas.narrow {
            12.0
        } else if is_now {
            19.0
        } else {
            15.0
        };
        let (fill, ink) =
            if is_now || is_past { (Paint::Ink, Paint::Panel) } else { (Paint::Panel, Paint::Quiet) };
        let text =
            if canvas.narrow && !is_now { String::new() } else { canvas.say(&format!("phase.{name}")) };
        let label = if canvas.narrow { area.at(0.0, 0.0).by(170.0, 12.0) } else { at.by(30.0, 0.0) };
        let label = if is_now {
            Shape::text(label, text, 19.0, Paint::Ink).bold()
        } else {
            Shape::text(label, text, TEXT, Paint::Quiet)
        };
        let link = Curve::line(at.by(0.0, 20.0), at.by(0.0, 52.0));
        let shapes = vec![
            Shape::curve(link, if is_past { Paint::Ink } else { Paint::Line }, 2.5)
                .faded(f64::from(u8::from(!canvas.narrow && place + 1 < PHASES.len()))),
            Shape::rect(Rect::around(at, 2.0 * radius, 2.0 * radius), radius, fill).edged(Paint::Line, 1.5),
            Shape::text(at, if is_past { "✓".to_owned() } else { (place + 1).to_string() }, TEXT, ink)
                .bold()
                .centred(),
            label,
        ];
        canvas.add(format!("phase {place}"), Layer::Body, None, shapes);
    }
}
