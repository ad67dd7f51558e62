//! Finds the stages that a record has not completed by the end of the run and, where the cluster state shows it, why.

use super::trace::Trace;
use super::{Picture, Wait};
use crate::explain::states::{Probe, State};
use crate::view::Health;
use alloc::vec::Vec;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{NODE_LIST_CAPACITY, NodeId, NodeKind, NodeList, Offset};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;

/// The reasons why each stage is incomplete.
pub(super) fn of(trace: &Trace) -> Vec<Wait> {
    let journey = trace.journey();
    let mut waits = Vec::new();
    let mut wait = |picture, key, nodes: &[NodeId]| {
        waits.push(Wait {
            picture,
            key,
            nodes: nodes.iter().copied().take(NODE_LIST_CAPACITY as usize).collect(),
        })
    };
    let sent = journey.moments.iter().rev().find_map(|moment| match moment.note {
        Note::BatchSent { leader, acks, .. } => Some((leader, acks)),
        _ => None,
    });
    let Some((to, acks)) = sent else {
        wait(Picture::Sent, "unsent", &[]);
        return waits;
    };
    let told = journey.acknowledged().is_some();
    let over = journey.has(|note| matches!(note, Note::ProduceFailed { .. } | Note::DeliveryTimedOut { .. }));
    let committed = journey.committed().is_some();
    let has = |id: &NodeId| trace.copies.iter().any(|copy| copy.0 == *id);
    let leader = trace.replay.sim().world().leader_of(journey.track.partition).and_then(|(leader, _)| leader);
    if journey.appended().is_none() {
        let flies = trace.request.is_some_and(|request| trace.replay.sim().queue().packet(request).is_some());
        wait(Picture::Appended, if flies { "flies" } else { "unwritten" }, &[to]);
    } else if trace.copies.is_empty() {
        wait(Picture::Committed, if told { "lost.told" } else { "lost" }, &[]);
    } else if let Some(leader) = leader.filter(|leader| !has(leader)) {
        wait(Picture::Committed, if told { "overruled.told" } else { "overruled" }, &[leader]);
    } else if !committed {
        held_up(trace, leader, &mut wait);
    }
    if !told && !over && acks != Acks::Zero {
        wait(Picture::Committed, "unanswered", &[]);
    }
    if committed {
        if journey.copies().next().is_none() {
            wait(Picture::Copied, "alone", &[]);
        }
        unread(trace, &mut wait);
    }
    waits
}

/// Finds what the high watermark is waiting for.
fn held_up(trace: &Trace, leader: Option<NodeId>, wait: &mut impl FnMut(Picture, &'static str, &[NodeId])) {
    let world = trace.replay.sim().world();
    let of = trace.journey().track.partition;
    let Some(leader) = leader else {
        return wait(Picture::Committed, "leaderless", &[]);
    };
    let probe = Probe::of(trace.replay.sim());
    let state = probe.read(None, of).status.state;
    if let State::LeaderDown(node) | State::LeaderFrozen(node) | State::DiskFailed(node) = state {
        return wait(Picture::Committed, "unavailable", &[node]);
    }
    let members = if probe.is_raft() {
        probe.registration(of).map(|found| found.replicas).unwrap_or_default()
    } else {
        probe.replica(leader, of).map(|partition| partition.maximal_isr()).unwrap_or_default()
    };
    let has = |id: &NodeId| trace.copies.iter().any(|copy| copy.0 == *id);
    let missing: NodeList = members.iter().filter(|id| !has(id)).collect();
    for (key, health) in [("behind", Health::Up), ("paused", Health::Paused), ("down", Health::Down)] {
        let nodes: Vec<NodeId> = missing.iter().filter(|id| world.health(*id) == health).collect();
        if !nodes.is_empty() {
            wait(Picture::Copied, key, &nodes);
        }
    }
    let key = match state {
        State::SmallIsr(_) => "frozen",
        _ if missing.is_empty() => "soon",
        _ => "open",
    };
    wait(Picture::Committed, key, missing.as_slice());
}

/// Finds the consumers that have not reached the record.
fn unread(trace: &Trace, wait: &mut impl FnMut(Picture, &'static str, &[NodeId])) {
    let of = trace.journey().track.partition;
    let Some(&(_, offset)) = trace.copies.first() else { return };
    let readers =
        trace.replay.sim().world().of_kind(NodeKind::Consumer).filter_map(|slot| match &slot.process {
            Some(Process::Consumer(consumer)) => Some((slot.id, consumer.positions.get(&of)?.offset)),
            _ => None,
        });
    let readers: Vec<(NodeId, Option<Offset>)> = readers.collect();
    let late = readers.iter().filter(|(_, next)| next.is_some_and(|next| next <= offset));
    let late: Vec<NodeId> = late.map(|reader| reader.0).collect();
    if readers.is_empty() {
        wait(Picture::Read, "unwanted", &[]);
    } else if !late.is_empty() {
        wait(Picture::Read, "unread", &late);
    }
}
