//! Where a follower truncates when the leader reports that their logs diverge.
//!
//! Invariants: from 0.11 on, truncation is based on epochs rather than the high watermark (KIP-101), and may go below
//! the local high watermark. Each response moves back at least one epoch, so the process terminates.
//! Source: KIP-595 "truncation on fetch", `AbstractFetcherThread.getOffsetTruncationState` (KIP-279),
//! `ReplicaFetcherThread.maybeTruncate` (KIP-101), `ReplicaManager.makeFollowers` (0.10.2).

use super::disk::ReplicaLog;
use super::partition::{FetchState, Partition, Role};
use super::seam;
use crate::config::Settings;
use crate::decision::check;
use crate::epochs::EpochEnd;
use crate::id::{Offset, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::switches::{Features, Truncation};
use crate::time::Time;
use crate::wire::EpochEndAnswer;

/// What the leader has said about the follower's last epoch.
#[derive(Clone, Copy)]
pub(super) enum EpochReply {
    /// The leader's last epoch up to that one, and where it ends.
    EpochEnd(EpochEnd),
    /// An end offset without its epoch.
    OffsetOnly(Offset),
    UnknownEpoch,
}

impl EpochReply {
    pub(super) const fn of(answer: &EpochEndAnswer) -> EpochReply {
        match (answer.leader_epoch, answer.end_offset) {
            (Some(epoch), Some(end)) => EpochReply::EpochEnd(EpochEnd { epoch, end }),
            (None, Some(end)) => EpochReply::OffsetOnly(end),
            (_, None) => EpochReply::UnknownEpoch,
        }
    }

    /// Whether the follower need not ask again after it has truncated `log`.
    pub(super) fn is_final(self, log: &ReplicaLog) -> bool {
        let EpochReply::EpochEnd(leader) = self else { return true };
        log.end_offset_for(leader.epoch).is_none_or(|own| own.epoch == leader.epoch)
    }
}

/// A follower names its last epoch, and the leader replies where that epoch, or the last one before it, ends in its own
/// log. The follower truncates to where the epoch of the reply ends first: in the leader's log or in its own.
pub(super) fn decide_truncation(log: &ReplicaLog, hw: Offset, reply: EpochReply) -> Offset {
    let shared_end = match reply {
        EpochReply::EpochEnd(leader) => match log.end_offset_for(leader.epoch) {
            Some(own) if check!(SharesEpoch, own.epoch == leader.epoch) => own.end.min(leader.end),
            // This log skipped that epoch, so the follower goes back to the one before and asks again.
            Some(earlier) => earlier.end,
            None => leader.end,
        },
        // Before Kafka 2.0, the reply names no epoch.
        EpochReply::OffsetOnly(end) => end,
        // Without an epoch to compare, only committed records are certain.
        EpochReply::UnknownEpoch => return hw,
    };
    shared_end.min(log.leo())
}

impl Partition {
    /// Truncates the follower's log where it diverges from the leader's.
    pub(super) fn on_epoch_reply(
        &mut self,
        id: TopicPartition,
        replica: &mut ReplicaLog,
        reply: EpochReply,
        settings: &Settings,
        out: &mut Out,
    ) {
        let to = decide_truncation(replica, self.hw, reply);
        let to = seam::truncation(self, id, replica, reply, settings, to, out);
        self.cut(id, replica, to, &settings.features, out);
    }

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

    /// Truncates a log that cannot be compared with the leader's by epoch.
    pub(super) fn cut_to_hw(
        &mut self,
        id: TopicPartition,
        replica: &mut ReplicaLog,
        features: &Features,
        out: &mut Out,
    ) {
        seam::watermark_truncation(self, id, replica);
        self.cut(id, replica, self.hw, features, out);
    }

    /// Truncates the follower's log, and caps the high watermark at the new end.
    pub(super) fn cut(
        &mut self,
        id: TopicPartition,
        replica: &mut ReplicaLog,
        to: Offset,
        features: &Features,
        out: &mut Out,
    ) {
        let from = replica.leo();
        let hw = self.hw;
        // Before KAFKA-10706, truncating at the log end did nothing, not even to the epoch cache.
        if to >= from && !features.truncation_cleans_epoch_cache {
            return;
        }
        if replica.truncate_to(to) {
            let to = replica.leo();
            let leader_epoch = self.leader_epoch;
            out.note(Note::LogTruncated { partition: id, from, to, leader_epoch, hw });
        }
        self.hw = hw.min(replica.leo());
    }
}
