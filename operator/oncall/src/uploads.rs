//! The metrics and log lines of tiered storage.
//!
//! Invariant: as in Kafka, a partition's copy lag is measured only when an upload ends, so it does not grow while one
//! hangs.
//! Source: `RemoteLogManager.RLMCopyTask` (`copyLogSegment`, `recordLagStats`), `UnifiedLog`; KIP-963, KAFKA-19995.

use crate::metrics::{Metric, per_second};
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::world::words::Names;
use std::collections::{BTreeMap, VecDeque};

/// Uploads come in bursts, so their rates are averaged over a minute's samples.
const AVERAGED_SAMPLES: usize = 6;

/// The uploads of all brokers.
#[derive(Debug, Default)]
pub(crate) struct Uploads {
    /// The bytes that each broker has uploaded since the last sample, and its failed uploads.
    totals: BTreeMap<NodeId, (u64, u64)>,
    /// The same totals for the latest samples.
    recent: BTreeMap<NodeId, VecDeque<(u64, u64)>>,
    /// The closed segments that each leader had left to upload after its last attempt, and their bytes.
    lags: BTreeMap<(NodeId, TopicPartition), (u64, u64)>,
}

impl Uploads {
    pub(crate) fn observe(&mut self, sim: &Sim, node: NodeId, note: &Note) {
        let (partition, from, next) = match *note {
            Note::SegmentUploaded { partition, from, to } => (partition, from, to),
            Note::SegmentUploadFailed { partition, from, .. } => (partition, from, from),
            _ => return,
        };
        let log = sim.world().slot(node).and_then(|slot| slot.logs().replicas.get(&partition));
        let segments = log.and_then(|log| log.segments.as_ref()).map_or(&[][..], |segment| segment.list());
        // Each closed segment's size and end offset.
        let closed = || segments.windows(2).map(|pair| (pair[0].contents.bytes, pair[1].base));
        let (bytes, errors) = self.totals.entry(node).or_default();
        *bytes += closed().filter(|&(_, end)| from < end && end <= next).map(|entry| entry.0).sum::<u64>();
        *errors += u64::from(from == next);
        let left = || closed().filter(|&(_, end)| end > next);
        self.lags.insert((node, partition), (left().count() as u64, left().map(|entry| entry.0).sum()));
    }

    /// Forgets the samples so far, the first of which covers the whole time before sampling began.
    pub(crate) fn restart_averages(&mut self) {
        self.recent.clear();
    }

    /// A running broker's metrics. Call this once per sample.
    pub(crate) fn take(&mut self, sim: &Sim, broker: NodeId) -> [(Metric, f64); 4] {
        let leads = |node, id| sim.world().leader_of(id).is_some_and(|(leader, _)| leader == Some(node));
        self.lags.retain(|&(node, id), _| leads(node, id));
        let lags = || self.lags.iter().filter(|((node, _), _)| *node == broker).map(|(_, lag)| lag);
        let recent = self.recent.entry(broker).or_default();
        recent.push_front(self.totals.remove(&broker).unwrap_or_default());
        recent.truncate(AVERAGED_SAMPLES);
        let rate =
            |part: fn(&(u64, u64)) -> u64| per_second(recent.iter().map(part).sum()) / recent.len() as f64;
        [
            (Metric::RemoteCopyBytes, rate(|total| total.0)),
            (Metric::RemoteCopyErrors, rate(|total| total.1)),
            (Metric::RemoteLagSegments, lags().map(|lag| lag.0).sum::<u64>() as f64),
            (Metric::RemoteLagBytes, lags().map(|lag| lag.1).sum::<u64>() as f64),
        ]
    }
}

/// A broker's log line for a note about the remote tier.
pub(crate) fn log_line(node: NodeId, names: &Names, note: &Note) -> Option<String> {
    let (level, partition, text, task) = match *note {
        Note::SegmentUploadStarted { partition, from, .. } => {
            ("INFO", partition, format!("Copying {:020}.log to remote storage.", from.0), "RLMCopyTask")
        }
        Note::SegmentUploaded { partition, from, .. } => {
            ("INFO", partition, format!("Copied {:020}.log to remote storage", from.0), "RLMCopyTask")
        }
        Note::SegmentUploadFailed { partition, .. } => {
            let text =
                format!("Error occurred while copying log segments of partition: {}", names.show(partition));
            ("ERROR", partition, text, "RLMCopyTask")
        }
        Note::RemoteSegmentsDeleted { partition, segments, .. } => {
            let text = format!("About to delete {segments} remote log segment(s)");
            ("INFO", partition, text, "RLMExpirationTask")
        }
        Note::LocalSegmentsDeleted { partition, segments, .. } => {
            return Some(format!(
                "INFO [UnifiedLog partition={}] Deleting {segments} segment(s) due to local log retention breach \
                 (kafka.log.UnifiedLog)",
                names.show(partition)
            ));
        }
        _ => return None,
    };
    Some(format!(
        "{level} [RemoteLogManager={} partition={}] {text} \
         (org.apache.kafka.server.log.remote.storage.RemoteLogManager${task})",
        node.number(),
        names.show(partition)
    ))
}
