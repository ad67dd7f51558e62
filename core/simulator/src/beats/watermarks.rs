//! Notices when a follower learns the high watermark. No note reports that, so it is read from the follower's state.

use super::{Fact, Kind, Part, Position, Subject};
use crate::history::Replay;
use crate::view::ClusterView;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeList, Offset, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::wire::Api;

impl Part {
    /// Whether a follower raises its own high watermark. The note has an empty ISR, and is not among the run's notes.
    pub fn is_follower_watermark(&self) -> bool {
        self.follower_watermark().is_some()
    }

    /// The high watermark that a follower learns.
    pub(super) fn follower_watermark(&self) -> Option<Offset> {
        let Note::HighWatermarkAdvanced { to, .. } = self.note()? else { return None };
        (self.kind == Some(Kind::Replicate)).then_some(to)
    }
}

/// The high watermark of each running replica of a partition.
#[derive(Debug)]
pub(super) struct Watermarks {
    partition: TopicPartition,
    known: Vec<(NodeId, Offset)>,
}

impl Watermarks {
    /// `None` unless the subject is a partition's replicas.
    pub(super) fn of(subject: Subject, view: &ClusterView) -> Option<Watermarks> {
        let Subject::Partition(partition) = subject else { return None };
        let copies = &subject.partitions(view).next()?.copies;
        let known = copies.iter().filter_map(|copy| Some((copy.broker, copy.log.hw?))).collect();
        Some(Watermarks { partition, known })
    }

    /// Reads the replica that handled the latest event. Returns a fact if its leader has told it a higher watermark.
    pub(super) fn update(&mut self, replay: &Replay) -> Option<Part> {
        let step = replay.step();
        let partition = self.partition;
        let (node, known) = self.known.iter_mut().find(|(node, _)| Some(*node) == step.node)?;
        let replicas = &replay.sim().world().process(*node)?.broker()?.replicas;
        let to = match replicas.rafts().and_then(|rafts| rafts.group(partition)) {
            Some(group) => group.high_watermark(),
            None => replicas.partition(partition)?.hw,
        };
        let from = core::mem::replace(known, to);
        let via = step.delivered?;
        let is_from_leader = via.is(if via.request { Api::AppendEntries } else { Api::Fetch });
        (from < to && is_from_leader && via.from.kind() == node.kind()).then_some(Part {
            kind: Some(Kind::Replicate),
            at: Position { event: step.event, time: step.time },
            node: step.node,
            fact: Fact::Note(Note::HighWatermarkAdvanced { partition, from, to, isr: NodeList::EMPTY }),
            via: step.delivered,
        })
    }
}
