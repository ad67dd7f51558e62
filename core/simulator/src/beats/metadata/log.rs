//! Finds the steps of the metadata log by comparing a node's position before and after an event.

use super::{part, step};
use crate::beats::{Kind, Part};
use crate::history::Replay;
use crate::sim::Sim;
use crate::view::records::MetadataLog;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::{NodeId, Offset, StepId};
use kraftscope_protocol::note::{Note, NoteLane};
use kraftscope_protocol::process::Process;
use kraftscope_protocol::record::MetadataRecord;

/// How far each node is in the log.
#[derive(Clone, Debug)]
pub(super) struct Positions {
    nodes: BTreeMap<NodeId, Progress>,
    /// The event in which the first broker learned of a new partition leader.
    first_application: Option<StepId>,
}

/// The first offsets that a node has not stored, seen committed and applied.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Progress {
    end: Offset,
    committed: Offset,
    applied: Offset,
}

impl Progress {
    fn of(log: MetadataLog<'_>) -> Progress {
        Progress {
            end: log.disk.log.end(),
            committed: log.committed.unwrap_or_default(),
            applied: log.applied.unwrap_or_default(),
        }
    }
}

impl Positions {
    pub(super) fn of(sim: &Sim) -> Positions {
        let slots = sim.world().slots.iter();
        let nodes = slots.filter_map(|slot| Some((slot.id, Progress::of(MetadataLog::of(sim, slot.id)?))));
        Positions { nodes: nodes.collect(), first_application: None }
    }

    /// Whether no other broker knew of the new leader that this one applies. That moment gets a beat of its own, because
    /// the brokers then disagree about who leads.
    pub(super) fn is_first_to_apply(&self, part: &Part) -> bool {
        self.first_application == Some(part.at.event)
    }

    /// The steps of the latest event.
    pub(super) fn update(&mut self, replay: &Replay) -> Vec<Part> {
        let parts = self.steps(replay).unwrap_or_default();
        if replay.step().notes.iter().any(|note| note.row().lane == Some(NoteLane::Faults)) {
            // A fault can affect several processes.
            self.nodes = Positions::of(replay.sim()).nodes;
        }
        parts
    }

    fn steps(&mut self, replay: &Replay) -> Option<Vec<Part>> {
        let event = replay.step();
        let node = event.node?;
        let log = MetadataLog::of(replay.sim(), node)?;
        let new = Progress::of(log);
        let old = self.nodes.insert(node, new).filter(|old| *old != new)?;
        let others = self.nodes.iter().filter(|(other, _)| **other != node).map(|(_, progress)| progress);
        let is_leader = replay.sim().world().process(node).and_then(Process::quorum)?.is_leader();
        let fact =
            |kind, range| log.changes_in(range).map(|range| part(event, Some(kind), step::offsets(range)));

        let mut parts =
            Vec::from_iter(fact(if is_leader { Kind::LogAppend } else { Kind::LogFetch }, old.end..new.end));
        let committed = others.clone().map(|other| other.committed).fold(old.committed, Offset::max);
        if is_leader && let Some(commit) = fact(Kind::LogCommit, committed..new.committed) {
            parts.push(commit);
            let reports = event.notes.iter().filter(|note| matches!(note, Note::MetadataCommitted { .. }));
            parts.extend(reports.map(|note| part(event, None, *note)));
        }
        parts.extend(fact(Kind::Apply, old.applied..new.applied));
        if !is_leader && !parts.is_empty() {
            parts.push(part(event, None, step::offsets(old.end..new.end)));
        }
        let applied = others.map(|other| other.applied).fold(old.applied, Offset::max);
        if moves_leader(log, applied..new.applied) {
            self.first_application = Some(event.event);
        }
        Some(parts)
    }
}

impl MetadataLog<'_> {
    /// These offsets without the no-ops at either end, or `None` if the log has nothing else there.
    pub fn changes_in(self, offsets: Range<Offset>) -> Option<Range<Offset>> {
        let entries = self.disk.log.iter(offsets.start, offsets.end);
        let mut changes = entries.filter(|(_, entry)| !matches!(entry.body, MetadataRecord::NoOp));
        let (first, _) = changes.next()?;
        Some(first..changes.last().map_or(first, |(last, _)| last).next())
    }
}

fn moves_leader(log: MetadataLog<'_>, offsets: Range<Offset>) -> bool {
    log.disk.log.iter(offsets.start, offsets.end).any(|(_, entry)| match entry.body {
        MetadataRecord::PartitionChange { change, .. } => change.leader.is_some(),
        _ => false,
    })
}
