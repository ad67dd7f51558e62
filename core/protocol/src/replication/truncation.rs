//! Where a follower truncates when the leader reports that their logs diverge.
//!
//! Invariants: from 0.11 on, truncation is based on epochs rather than the high watermark (KIP-101), and may go below
//! the local high watermark. Each response moves back at least one epoch, so the process terminates.
//! Source: KIP-595 "truncation on fetch", `AbstractFetcherThread.getOffsetTruncationState` (KIP-279),
//! `ReplicaFetcherThread.maybeTruncate` (KIP-101), `ReplicaManager.makeFollowers` (0.10.2).

use super::disk::ReplicaLog;
use super::partition::{FetchState, Partition, Role};
use crate::decision::{Procedure, capped_epoch_end, inputs, report, shared_end};
use crate::epochs::EpochEnd;
use crate::id::{Offset, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::switches::{Features, Truncation};
use crate::time::Time;
use crate::wire::EpochEndAnswer;

/// The truncation offset after the leader reports that `diverging.epoch` ends at `diverging.end`.
pub(super) fn target(own: &ReplicaLog, diverging: EpochEnd) -> Offset {
    shared_end(own.end_offset_for(diverging.epoch), diverging, own.leo()).min(own.leo())
}

/// The truncation offset after an OffsetForLeaderEpoch response, and whether truncation is then complete. If the leader
/// does not know the epoch, the follower uses its high watermark. A response without an epoch (before 2.0) is used as
/// is.
pub(super) fn target_of(own: &ReplicaLog, hw: Offset, answer: &EpochEndAnswer) -> (Offset, bool) {
    let Some(end) = answer.end_offset else {
        report!(term(Question::OwnWatermark, HighWatermark.is(hw), own.leo()));
        return (hw, true);
    };
    let Some(epoch) = answer.leader_epoch else { return (capped_epoch_end(end, own.leo()), true) };
    let mine = own.end_offset_for(epoch);
    (target(own, EpochEnd { epoch, end }), mine.is_none_or(|mine| mine.epoch == epoch))
}

impl Partition {
    /// Prepares the first fetch from a leader. 0.10.2 truncates to the high watermark; 0.11 to 2.7 ask the leader
    /// first; later releases ask in the first fetch. A log with an empty epoch cache cannot be compared by epoch, so
    /// every release truncates it to the high watermark.
    pub(super) fn prepare_to_fetch(
        &mut self,
        id: TopicPartition,
        replica: &mut ReplicaLog,
        features: &Features,
        out: &mut Out,
    ) {
        let fetch = match features.truncation {
            Truncation::HighWatermark => {
                self.cut_to_hw(id, replica, features, out);
                FetchState::Fetching
            }
            _ if replica.epochs.is_empty() => {
                self.cut_to_hw(id, replica, features, out);
                FetchState::Fetching
            }
            Truncation::LeaderEpoch | Truncation::EpochAndEndOffset => FetchState::Truncating(Time::ZERO),
            Truncation::OnFetch => FetchState::Fetching,
        };
        if let Role::Follower(following) = &mut self.role {
            following.fetch = fetch;
        }
    }

    /// Starts fetching once truncation is complete.
    pub(super) fn begin_to_fetch(&mut self) {
        if let Role::Follower(following) = &mut self.role {
            following.fetch = FetchState::Fetching;
        }
    }

    /// Begins the report that [`Partition::cut`] finishes.
    #[cold]
    pub(super) fn begin_truncation(
        &self,
        procedure: Procedure,
        id: TopicPartition,
        replica: &ReplicaLog,
        reply: Option<EpochEnd>,
    ) {
        report!(
            begin(procedure, Some(id))
                .subject(self.as_follower().and_then(|following| following.leader))
                .inputs(inputs::truncation(reply, replica.epochs.entries(), replica.leo(), self.hw))
        );
    }

    /// Truncates a log that cannot be compared with the leader's by epoch.
    pub(super) fn cut_to_hw(
        &mut self,
        id: TopicPartition,
        replica: &mut ReplicaLog,
        features: &Features,
        out: &mut Out,
    ) {
        let leo = replica.leo();
        self.begin_truncation(Procedure::WatermarkTruncation, id, replica, None);
        report!(term(Question::OwnEnd, LogEnd.is(leo), leo).term(
            Question::OwnWatermark,
            HighWatermark.is(self.hw),
            leo
        ));
        if leo == Offset(0) {
            report!(cancel());
        }
        self.cut(id, replica, self.hw, features, out);
    }

    /// Truncates the follower's log where it diverges from the leader's, and caps the high watermark at the new end.
    pub(super) fn cut(
        &mut self,
        id: TopicPartition,
        replica: &mut ReplicaLog,
        to: Offset,
        features: &Features,
        out: &mut Out,
    ) {
        let (from, hw) = (replica.leo(), self.hw);
        // Before KAFKA-10706, truncating at the log end did nothing, not even to the epoch cache.
        if to >= from && !features.truncation_cleans_epoch_cache {
            report!(finish_truncation(from, from));
            return;
        }
        if replica.truncate_to(to) {
            let (to, leader_epoch) = (replica.leo(), self.leader_epoch);
            out.note(Note::LogTruncated { partition: id, from, to, leader_epoch, hw });
        }
        report!(finish_truncation(from, replica.leo()));
        self.hw = hw.min(replica.leo());
    }
}
