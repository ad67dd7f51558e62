//! The follower's side of replication: appends fetched records, or truncates where the logs diverge.
//!
//! Invariants: only a successful fetch of records or of a snapshot chunk resets the fetch timer; the high watermark
//! never decreases and never exceeds the local log end offset; committed records are never truncated (K9), and a
//! replica that would have to do so halts.
//!
//! Source: `KafkaRaftClient.handleFetchResponse`, `appendAsFollower`, `updateFollowerHighWatermark`,
//! `RaftLog.truncateToEndOffset`, `FollowerState`.

use super::role::Role;
use super::{Quorum, seam};
use crate::decision::check;
use crate::epochs::EpochEnd;
use crate::id::{LeaderEpoch, Offset};
use crate::node::{Out, Timer};
use crate::note::{HaltReason, Note};
use crate::record::{Entry, MetadataRecord};
use crate::time::Time;
use crate::wire::{ErrorCode, Fetched, MetadataFetchResponse};
use alloc::vec::Vec;

/// What a follower does about a log that diverges from the leader's.
#[derive(Clone, Copy)]
pub(super) enum Truncation {
    /// Removes the uncommitted records from this offset on.
    To(Offset),
    /// Removes committed records too, and silently lowers the high watermark (before KAFKA-12460).
    BelowHighWatermark(Offset),
    /// Halts, because it would have to remove committed records from this offset on.
    Halt(Offset),
}

impl Quorum {
    pub(super) fn on_fetch_response(&mut self, response: MetadataFetchResponse, out: &mut Out) -> ErrorCode {
        if let Some(error) = self.reconcile(response.error, response.leader, response.epoch, out) {
            return error;
        }
        if !matches!(self.role, Role::Follower { .. }) {
            return ErrorCode::None;
        }
        let done = match (response.snapshot, response.data) {
            (Some(id), _) => {
                self.begin_download(id);
                true
            }
            (None, Fetched::Records(records)) => self.append_fetched(records, response.high_watermark, out),
            (None, Fetched::Diverging(at)) => self.truncate_to_divergence(at, out),
        };
        if done {
            self.count_successful_fetch(out);
        }
        ErrorCode::None
    }

    /// Records a successful Fetch or FetchSnapshot response from the leader.
    pub(super) fn count_successful_fetch(&mut self, out: &mut Out) {
        let observes = self.is_observer();
        let Role::Follower { has_fetched_from_leader, succeeds_after, .. } = &mut self.role else { return };
        *has_fetched_from_leader = true;
        *succeeds_after = None;
        if !observes {
            out.arm(Timer::QuorumFetch, self.settings.controller_quorum_fetch_timeout);
        }
    }

    fn append_fetched(
        &mut self,
        records: Vec<Entry<MetadataRecord>>,
        hw: Option<Offset>,
        out: &mut Out,
    ) -> bool {
        if !records.is_empty() {
            for entry in &records {
                self.disk.epochs.assign(entry.epoch, self.disk.log.end());
                let offset = self.disk.log.append(*entry);
                if let MetadataRecord::Voters { voters } = entry.body {
                    self.follow_voters(offset, voters, out);
                }
            }
            if self.flushes() {
                self.disk.log.flush();
            }
        }
        let Some(hw) = hw.map(|hw| hw.min(self.disk.log.end())) else { return true };
        if self.hw.is_some_and(|old| hw < old) {
            self.halt(HaltReason::HwWentBack, hw, out);
            return false;
        }
        if self.hw != Some(hw) {
            self.set_high_watermark(hw);
        }
        true
    }

    /// Truncates the log where it diverges from the leader's. The next fetch continues from there.
    fn truncate_to_divergence(&mut self, at: EpochEnd, out: &mut Out) -> bool {
        let end = self.disk.log.end();
        let verdict = self.decide_truncation(at);
        seam::truncation(self, at, verdict);
        let to = match verdict {
            Truncation::To(to) => to,
            Truncation::BelowHighWatermark(to) => {
                self.hw = self.hw.map(|hw| hw.min(to));
                self.log_hw = self.log_hw.min(to);
                to
            }
            Truncation::Halt(to) => {
                self.halt(HaltReason::TruncationBelowHw, to, out);
                return false;
            }
        };
        self.disk.epochs.truncate_from_end(to);
        if self.disk.log.truncate_to(to) {
            out.note(Note::MetadataLogTruncated { from: end, to, epoch: self.epoch() });
            self.revert_voters(to, out);
        }
        true
    }

    /// A follower truncates as a partition's replica does, but never below its high watermark.
    fn decide_truncation(&self, leader: EpochEnd) -> Truncation {
        let to = self.shared_end(leader);
        let loses_committed = to < self.log_hw || self.hw.is_some_and(|hw| leader.end < hw);
        if !loses_committed {
            Truncation::To(to)
        } else if self.settings.features.metadata_truncation_guard {
            Truncation::Halt(to)
        } else {
            Truncation::BelowHighWatermark(to.max(self.disk.log.start()))
        }
    }

    /// The offset from which this log is known to differ from the leader's.
    pub(super) fn shared_end(&self, leader: EpochEnd) -> Offset {
        match self.own_end_of(leader.epoch) {
            Some(own) if check!(SharesEpoch, own.epoch == leader.epoch) => own.end.min(leader.end),
            Some(earlier) => earlier.end,
            None => leader.end.min(self.disk.log.end()),
        }
    }

    /// Where this log's last epoch up to `epoch` ends. Epoch 0 has no records.
    pub(super) fn own_end_of(&self, epoch: LeaderEpoch) -> Option<EpochEnd> {
        (epoch != LeaderEpoch(0)).then(|| self.disk.end_offset_for_epoch(epoch))
    }

    /// Voter: the fetch timeout expired, or it is this voter's turn to succeed a resigned leader.
    pub(super) fn on_fetch_timeout(&mut self, now: Time, out: &mut Out) {
        let Role::Follower { leader, succeeds_after, .. } = self.role else { return };
        if self.shutting_down || self.is_observer() {
            return;
        }
        let timeout = self.settings.controller_quorum_fetch_timeout;
        let has_resigned = succeeds_after.is_some();
        seam::fetch_timeout(leader, has_resigned, timeout);
        if !has_resigned {
            out.note(Note::FetchTimedOut { epoch: self.epoch(), leader, timeout });
        }
        self.start_election(1, now, out);
    }
}
