//! The facts of [`Subject::Metadata`](super::Subject::Metadata): how a change is stored, and how it reaches the brokers.
//!
//! No note reports that a node has fetched or applied a record, or read a znode. An `Observer` finds that out from the
//! nodes' positions (`log`) and from the delivered messages (`tree`). `step` stores it in a beat's parts, and `cause`
//! names the change that a beat belongs to.

mod cause;
mod log;
mod step;
mod tree;

pub use cause::Cause;

use super::{Beat, Fact, Kind, Part, Position};
use crate::history::{History, Replay};
use crate::sim::Sim;
use crate::world::step::Step;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind};
use kraftscope_protocol::mode::Mode;
use kraftscope_protocol::note::{ChangeReason, Note};

/// The most notes of one kind that an event contributes. A change of many partitions must leave room for other nodes.
const MAX_ALIKE: usize = 8;

/// Follows the metadata through the events of a search.
#[derive(Clone, Debug)]
pub(super) struct Observer {
    log: log::Positions,
    /// The facts of the latest event.
    parts: Vec<Part>,
    /// In ZooKeeper mode, where the current change was when the search began. `None` until the first event.
    change: Option<tree::Change>,
}

impl Observer {
    pub(super) fn new(sim: &Sim) -> Observer {
        Observer { log: log::Positions::of(sim), parts: Vec::new(), change: None }
    }

    /// Applies the next event, and returns whether there is one.
    pub(super) fn advance(&mut self, replay: &mut Replay, history: &History) -> bool {
        let Some(zxid) = replay.sim().world().zookeeper_database().map(|database| database.zxid()) else {
            let has_event = replay.advance_or_simulate(history);
            self.parts = reported(replay);
            self.parts.extend(self.log.update(replay));
            return has_event;
        };
        let change = *self.change.get_or_insert_with(|| tree::Change::at(history, replay));
        let Some(report) = replay.advance_with_message(history) else { return false };
        self.parts = reported(replay);
        self.parts.extend(tree::writes(replay, zxid));
        if report.is_received
            && let Some((_, flight)) = report.message
        {
            self.parts.extend(tree::deliveries(replay, &flight, change));
        }
        true
    }

    /// The facts of the latest event.
    pub(super) fn parts(&self) -> &[Part] {
        &self.parts
    }

    /// Like [`Kind::merged`]. Nodes take the steps of a change at slightly different times, so a step absorbs the
    /// stragglers of the previous one.
    pub(super) fn merged(&self, beat: &Beat, next: Kind) -> Option<Kind> {
        match (beat.kind, next) {
            (Kind::Decide, Kind::Decide) if cause::among(&self.parts) != beat.metadata_cause() => None,
            (Kind::Apply, Kind::Apply) if beat.main().any(|part| self.log.is_first_to_apply(part)) => None,
            (Kind::LogCommit | Kind::Apply, Kind::LogFetch)
            | (Kind::Apply, Kind::ZnodeRead)
            | (Kind::ZnodeRead, Kind::Watch)
            | (Kind::CacheUpdate, Kind::Push) => Some(beat.kind),
            (kind, next) => kind.merged(next),
        }
    }
}

/// Adds the start of its change to a finished beat, and the znodes that have changed since.
pub(super) fn add_background(beat: &mut Beat, history: &History) {
    if let Some(first) = beat.parts.first()
        && beat.kind.is_metadata()
        && beat.metadata_cause().is_none()
    {
        let earlier = cause::recall(history, Position { event: beat.from.event, time: first.at.time });
        let round = earlier.first().and_then(|start| cause::first_round_end(history, start.at, beat.from));
        beat.parts.extend(earlier.into_iter().chain(round));
    }
}

/// A fact of this event.
const fn part(step: &Step, kind: Option<Kind>, note: Note) -> Part {
    let at = Position { event: step.event, time: step.time };
    Part { kind, at, node: step.node, fact: Fact::Note(note), via: step.delivered }
}

/// The facts that the latest event reports in its notes.
fn reported(replay: &Replay) -> Vec<Part> {
    let step = replay.step();
    let mut parts: Vec<Part> = Vec::new();
    let Some(node) = step.node else { return parts };
    for &note in &step.notes {
        let kind = kind_of(replay.sim().world().genesis.mode, node, note);
        let alike = parts.iter().filter_map(Part::note).filter(|other| other.row().key == note.row().key);
        if (kind.is_some() || is_detail(note)) && alike.count() < MAX_ALIKE {
            parts.push(part(step, kind, note));
        }
    }
    parts
}

fn kind_of(mode: Mode, node: NodeId, note: Note) -> Option<Kind> {
    Some(match note {
        Note::SessionExpired { .. } => Kind::Fence,
        Note::IsrShrinkProposed { .. } | Note::IsrExpandProposed { .. } => Kind::Propose,
        Note::BecameQuorumLeader { .. } | Note::RaftLeaderElected { .. } => Kind::Elected,
        Note::ControllerContextLoaded { .. } => Kind::Activate,
        Note::MetadataLogTruncated { .. } => Kind::Truncate,
        Note::SnapshotCreated { .. } | Note::SnapshotDownloaded { .. } => Kind::Snapshot,
        Note::ControllerRenounced { .. } | Note::ControllerResigned { .. } => Kind::Renounce,
        Note::SessionClosed { .. } | Note::ControlledShutdownBegan { .. } => Kind::Decide,
        Note::BrokerStopped
        | Note::StartupFailed { .. }
        | Note::QuorumHalted { .. }
        | Note::EnsembleMajorityLost { .. }
        | Note::ControllerRefused { .. } => Kind::Other,
        // With ZooKeeper, a controller reports a decision only after it has been written.
        _ if node.kind() != NodeKind::Controller => return None,
        Note::BrokerRegistered { .. } | Note::BrokerUnfenced { .. } | Note::BrokerFenced { .. } => {
            Kind::Decide
        }
        Note::LeaderElected {
            reason: ChangeReason::PreferredElection | ChangeReason::UncleanElection,
            ..
        } if mode == Mode::KRaft => Kind::Decide,
        Note::TopicCreated { .. } => Kind::Decide,
        _ => return None,
    })
}

const fn is_detail(note: Note) -> bool {
    matches!(
        note,
        Note::LeaderElected { .. }
            | Note::IsrChanged { .. }
            | Note::PartitionLeaderless { .. }
            | Note::TopicConfigured { .. }
            | Note::BecameLeader { .. }
            | Note::BecameFollower { .. }
    )
}
