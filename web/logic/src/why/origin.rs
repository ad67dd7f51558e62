//! Finds the decision that wrote a metadata record or a znode.

use crate::run::select::Selection;
use kraftscope_core::decision::{Decision, RuleKind};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{NodeId, NodeKind, Offset, StepId};
use kraftscope_core::note::Note;
use kraftscope_core::record::{Entry, MetadataRecord};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::records::MetadataLog;
use kraftscope_core::znode::Path;
use kraftscope_scenes::Query;

/// How long before a write its decision is looked for, and in how many events.
const MAX_DELAY: Span = Span::secs(1);
const MAX_EVENTS: usize = 5000;

/// The question about a record or a znode. For a record that no rule decides, such as a new topic, it has no rule and
/// asks about the commit. `None` for such a znode.
pub fn question(sim: &Sim, target: Selection) -> Option<Query> {
    Some(match target {
        Selection::MetadataRecord { controller, offset } => match entry(sim, controller, offset)?.body {
            MetadataRecord::PartitionChange { partition, change } if change.leader.is_some() => {
                Query::new(RuleKind::Leader).within(partition)
            }
            MetadataRecord::PartitionChange { partition, change } if change.isr.is_some() => {
                Query::new(RuleKind::Isr).within(partition)
            }
            MetadataRecord::BrokerRegistrationChange { broker, .. } => {
                Query::new(RuleKind::Fencing).about(broker)
            }
            MetadataRecord::LeaderChange { leader, .. } => Query::new(RuleKind::Election).about(leader),
            _ => target.query(),
        },
        Selection::Znode(Path::PartitionState(partition)) => Query::new(RuleKind::Leader).within(partition),
        Selection::Znode(Path::Controller | Path::ControllerEpoch) => Query::new(RuleKind::Leader),
        Selection::Znode(Path::Broker(broker)) => Query::new(RuleKind::Fencing).about(broker),
        _ => return None,
    })
}

/// The key of the sentence that says what writes a record or a znode that no rule decides.
pub fn writer(sim: &Sim, target: Selection) -> Option<&'static str> {
    if question(sim, target).is_some_and(|query| query.rule.is_some()) {
        return None;
    }
    match target {
        Selection::MetadataRecord { controller, offset } => entry(sim, controller, offset)
            .map_or(Some("menu.writer.snapshot"), |entry| record_writer(&entry.body)),
        Selection::Znode(path) => znode_writer(path),
        _ => None,
    }
}

/// Source: `QuorumController` and its control managers; KIP-835, KIP-853, KIP-858, KIP-966.
const fn record_writer(record: &MetadataRecord) -> Option<&'static str> {
    Some(match record {
        MetadataRecord::LeaderChange { .. } | MetadataRecord::BrokerRegistrationChange { .. } => return None,
        MetadataRecord::KRaftVersion { .. } | MetadataRecord::Voters { .. } => "menu.writer.voters",
        MetadataRecord::SnapshotHeader | MetadataRecord::SnapshotFooter => "menu.writer.snapshot",
        MetadataRecord::NoOp => "menu.writer.no-op",
        MetadataRecord::OfflineLogDirs { .. } => "menu.writer.log-dirs",
        MetadataRecord::RegisterBroker { .. } => "menu.writer.registration",
        MetadataRecord::UnregisterBroker { .. } => "menu.writer.unregistration",
        MetadataRecord::Topic { .. } => "menu.writer.topic",
        MetadataRecord::Partition { .. } => "menu.writer.partition",
        MetadataRecord::PartitionChange { .. } => "menu.writer.replicas",
        MetadataRecord::ClearElr { .. } => "menu.writer.clear-elr",
        MetadataRecord::Config { .. } => "menu.writer.config",
        MetadataRecord::ProducerIds { .. } => "menu.writer.producer-ids",
        MetadataRecord::RemoveTopic { .. } => "menu.writer.deletion",
    })
}

/// Source: `KafkaZkClient`, `AdminZkClient`.
const fn znode_writer(path: Path) -> Option<&'static str> {
    Some(match path {
        Path::Controller | Path::ControllerEpoch | Path::Broker(_) | Path::PartitionState(_) => return None,
        Path::BrokerIds
        | Path::Topics
        | Path::ConfigChanges
        | Path::IsrChanges
        | Path::DeleteTopics
        | Path::LogDirEvents => "menu.writer.znode.parent",
        Path::Topic(_) => "menu.writer.znode.topic",
        Path::TopicConfig(_) => "menu.writer.znode.config",
        Path::ConfigChange(_) => "menu.writer.znode.config-change",
        Path::IsrChange(_) => "menu.writer.znode.isr-change",
        Path::Reassignment | Path::PreferredElection | Path::DeleteTopic(_) => "menu.writer.znode.request",
        Path::LogDirEvent(_) => "menu.writer.znode.log-dir",
        Path::ProducerIdBlock => "menu.writer.znode.producer-ids",
    })
}

/// The decision just before the write, even if later ones answer the same [`question`].
pub(crate) fn decision(history: &History, target: Selection) -> Option<Decision> {
    let query = question(history.sim(), target)?;
    let rule = query.rule?;
    let write = match target {
        Selection::MetadataRecord { controller, offset } => append_event(history, controller, offset)?,
        Selection::Znode(path @ Path::PartitionState(_)) => {
            let mut notes = history.notes(0..history.first_note(history.event().next()));
            notes
                .rfind(|log| matches!(log.note, Note::ZnodeChanged { path: changed, .. } if changed == path))?
                .event
        }
        _ => return None,
    };
    let time = history.time_of(write)?;
    let events = (1..=write.0).rev().take(MAX_EVENTS).map(StepId);
    let first = events
        .take_while(|event| history.time_of(*event).is_some_and(|at| time.since(at) <= MAX_DELAY))
        .last()?;
    let fits = |decision: &Decision| match decision.rule {
        _ if !decision.changed || decision.partition != query.partition => false,
        RuleKind::Leader | RuleKind::Isr | RuleKind::IsrRemoval | RuleKind::AlterPartition => true,
        own => own == rule && Query::of(decision).node == query.node,
    };
    history
        .decisions(first..write.next())
        .filter(fits)
        .max_by_key(|decision| (decision.event, decision.rule == rule))
}

fn entry(sim: &Sim, node: NodeId, offset: Offset) -> Option<&Entry<MetadataRecord>> {
    MetadataLog::of(sim, node)?.disk.log.get(offset)
}

/// The event in which a leader appended the record that `node` has at `offset`.
fn append_event(history: &History, node: NodeId, offset: Offset) -> Option<StepId> {
    let epoch = entry(history.sim(), node, offset)?.epoch;
    let controllers: Vec<NodeId> =
        history.sim().world().of_kind(NodeKind::Controller).map(|slot| slot.id).collect();
    let mut replay = Replay::new(history.kept(|sim| {
        let mut logs = controllers.iter().filter_map(|controller| MetadataLog::of(sim, *controller));
        logs.all(|log| (log.disk.last_epoch(), log.disk.log.end()) <= (Some(epoch), offset))
    }));
    while replay.event() < history.event() && replay.advance(history) {
        let written = replay.step().node.and_then(|node| entry(replay.sim(), node, offset));
        if written.is_some_and(|written| written.epoch == epoch) {
            return Some(replay.event());
        }
    }
    None
}
