//! The rules for messages in motion, at many points of each beat of seeded runs.

use crate::checks::{CheckResult, Findings, require};
use crate::rules::{cover, is_reordering, kind, letters, shifted};
use crate::{runs, stages};
use kraftscope_core::beats::{self, Subject};
use kraftscope_core::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::process::Process;
use kraftscope_core::sim::Sim;
use kraftscope_scenes::geometry::{Curve, Point, Rect};
use kraftscope_scenes::{Form, Hit, Item, Layer, Picture, Snapshot, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const FRAMES: u32 = 40;
/// Each frame of a wait needs its own layout.
const WAIT_FRAMES: u32 = 11;
/// The stages, which take turns: the sandbox, a lesson, Present and a phone.
const STAGES: [(f64, f64); 4] = [(1366.0, 558.0), (1020.0, 719.0), (1066.0, 433.0), (390.0, 456.0)];
/// How far the centre of a token can be from its wire, or from its node.
const TOLERANCE: f64 = 6.0;

fn number(item: &Item) -> &str {
    item.key.split(' ').nth(1).unwrap_or_default()
}

fn is_token(item: &Item) -> bool {
    item.key.starts_with("parcel") || item.key.ends_with(" token")
}

fn path(item: &Item) -> Curve {
    let Form::Curve(path) = item.shapes[0].form else { panic!("{} has no line", item.key) };
    path
}

/// The wires that messages have lit, or that routine messages use.
fn lit(frame: &Picture) -> impl Iterator<Item = &Item> {
    frame.items.iter().filter(|item| {
        (item.key.starts_with("flight") && item.key.ends_with("trail")) || item.key.starts_with("route")
    })
}

fn distance(path: Curve, area: Rect) -> f64 {
    let steps = (path.length() / 4.0).ceil().max(1.0);
    let points = (0..=steps as u32).map(|step| path.at(f64::from(step) / steps));
    points.map(|at| area.nearest(at).distance(at)).fold(f64::MAX, f64::min)
}

fn body(token: &Item) -> Rect {
    cover(token, &token.shapes[0]).expect("a token is opaque")
}

/// A token is on the wire that it lights, or inside a node at one of its ends.
fn stays_on_wire(frame: &Picture, last: &Picture) -> CheckResult {
    for token in frame.items.iter().filter(|item| is_token(item) && item.opacity == 1.0) {
        let own = |picture| lit(picture).find(|wire| number(wire) == number(token)).map(path);
        let wires = [own(frame), own(last)].map(|wire| wire.expect("a token has a wire"));
        let is_on_wire =
            wires.iter().any(|wire| distance(*wire, Rect::around(token.shift, 0.0, 0.0)) <= TOLERANCE);
        let mut nodes =
            frame.targets.iter().filter(|target| !matches!(target.hit, Hit::Flight(_) | Hit::Link(..)));
        let is_inside = nodes.any(|node| {
            let area = node.area.grow(TOLERANCE);
            area.contains(token.shift)
                && wires.iter().any(|wire| area.contains(wire.at(0.0)) || area.contains(wire.end()))
        });
        require(is_on_wire || is_inside, || kind(token))?;
    }
    Ok(())
}

/// The same for the routine messages of a wait. The Cluster scene has their wires in their own items.
fn pulses_stay_on_wires(frame: &Picture) -> CheckResult {
    let lines =
        Vec::from_iter(frame.items.iter().flat_map(|item| &item.shapes).filter_map(
            |shape| match shape.form {
                Form::Curve(line) => Some(line),
                _ => None,
            },
        ));
    for pulse in frame.items.iter().filter(|item| item.key.starts_with("pulse")) {
        for shape in pulse.shapes.iter().filter(|shape| shape.opacity > 0.0) {
            let Form::Icon(_, at, ..) = shape.form else { continue };
            let is_near = |line: &Curve| distance(*line, Rect::around(at, 0.0, 0.0)) <= TOLERANCE;
            let own = lit(frame).find(|wire| number(wire) == number(pulse)).map(path);
            require(own.map_or_else(|| lines.iter().any(is_near), |wire| is_near(&wire)), || kind(pulse))?;
        }
    }
    Ok(())
}

/// Nothing is painted over a token, and the only text that it may cover belongs to its own record.
fn is_in_the_open(frames: &[Picture], index: usize) -> CheckResult {
    let items = frames[index].painted();
    for (depth, token) in items.iter().enumerate().filter(|(_, item)| is_token(item) && item.opacity == 1.0) {
        let area = body(token).grow(-1.0);
        let mut journey = frames.iter().flat_map(|frame| &frame.items).filter(|item| item.key == token.key);
        let ends: Vec<Point> =
            [journey.next(), journey.next_back()].into_iter().flatten().map(|item| item.shift).collect();
        for (other_depth, other) in items.iter().enumerate().filter(|(_, other)| other.key != token.key) {
            let boxes = || {
                other
                    .shapes
                    .iter()
                    .filter(|shape| shape.opacity > 0.0)
                    .filter_map(|shape| cover(other, shape))
            };
            require(other_depth < depth || boxes().all(|above| !above.overlaps(&area)), || {
                format!("{} is under {}", kind(token), kind(other))
            })?;
            let is_own = token.key.starts_with("parcel")
                && other.layer <= Layer::Trail
                && boxes().any(|cell| ends.iter().any(|end| cell.grow(TOLERANCE).contains(*end)));
            let mut texts = other.shapes.iter().filter_map(|shape| shape.text_area());
            require(is_own || texts.all(|text| !letters(shifted(text, other)).overlaps(&area)), || {
                format!("{} covers {}", kind(token), kind(other))
            })?;
        }
    }
    Ok(())
}

/// A token that has appeared stays until its wire is lit to the end.
fn stays_visible(frames: &[Picture]) -> CheckResult {
    let last = &frames[frames.len() - 1];
    for wire in lit(last) {
        let has_token =
            |frame: &Picture| frame.items.iter().any(|item| is_token(item) && number(item) == number(wire));
        let mut seen: Vec<bool> = frames.iter().map(has_token).collect();
        seen.dedup();
        require(seen.iter().filter(|seen| **seen).count() <= 1, || wire.title.to_owned())?;
    }
    Ok(())
}

/// A label beside a wire is nearer to that wire than to any other that is lit.
fn labels_are_at_their_wires(last: &Picture) -> CheckResult {
    for label in
        last.painted().into_iter().filter(|item| item.key.starts_with("wire") && item.key.ends_with("label"))
    {
        // The wire of a lost message is lit only up to its cut.
        let Some(own) =
            lit(last).find(|wire| number(wire) == number(label) && wire.shapes[0].dashes != "7 6")
        else {
            continue;
        };
        let away = |wire| distance(path(wire), body(label));
        require(lit(last).all(|other| away(other) + 1.0 >= away(own)), || {
            format!("{:?}", label.texts().next())
        })?;
    }
    Ok(())
}

/// Words between two brokers or voters are nearer to their sender than to their receiver.
fn words_are_at_their_senders(last: &Picture) -> CheckResult {
    let nodes: Vec<(NodeId, Rect)> = last
        .targets
        .iter()
        .filter_map(|target| match target.hit {
            Hit::Node(node) => Some((node, target.area)),
            _ => None,
        })
        .collect();
    let node_at = |at| nodes.iter().find(|(_, area)| area.grow(TOLERANCE).contains(at));
    for label in
        last.painted().into_iter().filter(|item| item.key.starts_with("wire") && item.key.ends_with("label"))
    {
        let Some(wire) = lit(last).find(|wire| number(wire) == number(label)).map(path) else { continue };
        let Some((sender, receiver)) = node_at(wire.at(0.0)).zip(node_at(wire.end())) else { continue };
        let are_peers = sender.0.kind() == receiver.0.kind() && sender.1.w == receiver.1.w;
        let middle = body(label).middle();
        let away = |area: Rect| area.nearest(middle).distance(middle);
        require(!are_peers || away(sender.1) <= away(receiver.1), || format!("{:?}", label.texts().next()))?;
    }
    Ok(())
}

/// The broker that a process would send its next request for this partition to.
pub(crate) fn believed_leader(sim: &Sim, node: NodeId, partition: TopicPartition) -> Option<NodeId> {
    match sim.world().slots.iter().find(|slot| slot.id == node)?.process.as_ref()? {
        Process::Producer(producer) => producer.network.metadata.leader(partition),
        Process::Consumer(consumer) => {
            let position = consumer.positions.get(&partition).filter(|position| position.offset.is_some())?;
            position.current_leader?.leader
        }
        _ => {
            let view = sim.view(0);
            let row = view.partitions.iter().find(|row| row.partition == partition)?;
            row.copies.iter().find(|copy| copy.broker == node)?.leader.filter(|leader| *leader != node)
        }
    }
}

/// Each follower and client has a wire to the broker that it takes for the leader, and to no other.
fn wires_follow_beliefs(sim: &Sim, partition: TopicPartition, last: &Picture) -> CheckResult {
    let bodies = |node| last.targets.iter().filter(move |target| target.hit == Hit::Node(node));
    let touches = |node, at: Point| bodies(node).any(|body| body.area.grow(1.0).contains(at));
    for node in sim.world().slots.iter().map(|slot| slot.id).filter(|node| bodies(*node).count() > 0) {
        let leader = believed_leader(sim, node, partition);
        let is_right = |wire: Curve| {
            leader.is_some_and(|leader| touches(node, wire.at(0.0)) && touches(leader, wire.end()))
        };
        let wires =
            |prefix: String| last.items.iter().filter(move |item| item.key.starts_with(&prefix)).map(path);
        // A consumer's wire points from its broker to it.
        let outward = |wire: Curve| if node.kind() == NodeKind::Consumer { wire.reversed() } else { wire };
        let own: Vec<Curve> = wires(format!("link {node} broker")).map(outward).collect();
        let mut cuts =
            ["broker", "producer", "consumer"].into_iter().flat_map(|kind| wires(format!("cut {kind}")));
        let is_drawn = !own.is_empty() || cuts.any(|wire| is_right(wire) || is_right(wire.reversed()));
        require(own.into_iter().all(is_right) && is_drawn == leader.is_some(), || {
            format!("{node} believes in {leader:?}")
        })?;
    }
    Ok(())
}

fn check_run(findings: &mut Findings, mode: Mode, seed: u64) {
    let (mut history, stretch) = runs::with_faults(mode, seed);
    let names = history.names();
    for subject in
        Subject::all(&history.sim().view(0), 1).into_iter().filter(|subject| stages::is_selected(*subject))
    {
        history.seek(stretch.1.event);
        for (index, beat) in beats::between(&history, subject, stretch, false).iter().enumerate() {
            let turn = index + seed as usize;
            let lang = [Lang::English, Lang::Chinese][turn / STAGES.len() % 2];
            let stage =
                Stage::new(Words { lang, mode, topics: &names }, subject, STAGES[turn % STAGES.len()]);
            let count = if beat.is_lapse() { WAIT_FRAMES } else { FRAMES };
            let frames = stage.sample(
                &mut history,
                beat,
                (0..=count).map(|frame| f64::from(frame) / f64::from(count)),
            );
            let last = &frames[frames.len() - 1];
            let place = || {
                format!(
                    "{} seed {seed}, {}, {:?} at {}, {:?}",
                    mode.name(),
                    subject.show(&names),
                    beat.kind,
                    beat.to.time,
                    stage.room
                )
            };
            for (index, frame) in frames.iter().enumerate().filter(|(_, frame)| !is_reordering(frame)) {
                findings.check("a token stays on its wire", place, stays_on_wire(frame, last));
                findings.check("a routine message stays on its wire", place, pulses_stay_on_wires(frame));
                findings.check("a token is in the open", place, is_in_the_open(&frames, index));
            }
            findings.check("a token stays visible", place, stays_visible(&frames));
            findings.check("labels are at their wires", place, labels_are_at_their_wires(last));
            if matches!(subject, Subject::Partition(_))
                || (subject == Subject::Quorum && mode != Mode::ZooKeeper)
            {
                findings.check("words are at their senders", place, words_are_at_their_senders(last));
            }
            if let Subject::Partition(partition) = subject
                && stage.room.0 >= kraftscope_scenes::WIDE
            {
                let still = stage.still(&Snapshot::of(history.sim(), subject), history.now());
                for picture in [last, &still] {
                    findings.check(
                        "wires follow beliefs",
                        place,
                        wires_follow_beliefs(history.sim(), partition, picture),
                    );
                }
            }
        }
    }
}

#[test]
fn messages_can_be_followed_throughout_their_beats() {
    let mut findings = Findings::default();
    for seed in test_support::sample(1..=8, 1) {
        for mode in [Mode::KRaft, Mode::ZooKeeper, Mode::KafkaRaft] {
            check_run(&mut findings, mode, seed);
        }
    }
    findings.assert_none();
}
