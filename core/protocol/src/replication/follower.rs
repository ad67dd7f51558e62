//! The follower's handling of fetch responses.
//!
//! Invariants: a response is applied to a partition only if its leader epoch, fetch offset and state are unchanged
//! since the request was built. Records are appended only at the local log end. The high watermark is the leader's,
//! capped at the local log end offset, and may decrease.
//! Source: `AbstractFetcherThread.processFetchRequest`, `onPartitionFenced`,
//! `ReplicaFetcherThread.processPartitionData`; KAFKA-18723.

use super::disk::ReplicaLog;
use super::fetcher::Busy;
use super::manager::{Ctx, ReplicaManager};
use super::partition::{FetchState, Following, Partition, Role};
use super::truncation::EpochReply;
use crate::decision::{is_reporting, report};
use crate::id::{Correlation, LeaderEpoch, NodeId, Offset, TopicPartition};
use crate::log_config::LogConfig;
use crate::metadata::image::Image;
use crate::node::Out;
use crate::note::Note;
use crate::record::{Entry, Record};
use crate::switches::Features;
use crate::time::Time;
use crate::wire::{ErrorCode, FetchResponse, Fetched, FetchedPartition, OffsetSpec};
use alloc::vec::Vec;
use core::ops::Range;

/// The next step for a partition after a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Next {
    /// Keep fetching.
    Go,
    /// Ask the leader where its log begins and ends.
    AskOffset(OffsetSpec),
    /// Leave it out of requests for a while.
    Delay(ErrorCode),
    /// Stop until new metadata arrives.
    Fail(ErrorCode),
    /// Halt the broker (before 2.1).
    Halt,
}

impl Next {
    /// The step after a request that failed with this error. Only new metadata can help against a fenced epoch.
    pub(super) const fn after(error: ErrorCode) -> Next {
        if matches!(error, ErrorCode::FencedLeaderEpoch) { Next::Fail(error) } else { Next::Delay(error) }
    }
}

impl Following {
    /// The next step after the leader has rejected a fetch from `fetch_offset`.
    fn on_error(
        &mut self,
        leader: NodeId,
        fetch_offset: Offset,
        answer: &FetchedPartition,
        out: &mut Out,
    ) -> Next {
        match answer.error {
            ErrorCode::OffsetOutOfRange => {
                self.fetch = FetchState::OutOfRange { leader_end: None };
                Next::AskOffset(OffsetSpec::Latest)
            }
            ErrorCode::OffsetMovedToTieredStorage => {
                self.fetch = FetchState::Bootstrapping { leader_start: answer.log_start_offset };
                out.note(Note::BootstrapStarted { partition: answer.partition, fetch_offset, leader });
                Next::AskOffset(OffsetSpec::EarliestLocal)
            }
            error => Next::after(error),
        }
    }
}

impl ReplicaManager {
    pub(super) fn on_fetch_response(
        &mut self,
        now: Time,
        image: &Image,
        ctx: Ctx,
        (leader, correlation): (NodeId, Correlation),
        response: FetchResponse,
        out: &mut Out,
    ) {
        let Some(fetcher) = self.fetchers.get_mut(&leader) else { return };
        if fetcher.busy != Some(Busy::Fetch(correlation)) {
            return;
        }
        fetcher.busy = None;
        let mut delayed = Vec::new();
        let mut first_error = ErrorCode::None;
        for answer in response.partitions {
            let id = answer.partition;
            let mut committed_more = false;
            let next = self.on_fetched(now, image, (leader, answer), &mut committed_more, out);
            // Consumers that fetch from this follower wait for the high watermark.
            if committed_more {
                self.complete_fetches(image, id, out);
            }
            match next {
                Next::Go | Next::Halt => {}
                Next::AskOffset(_) => {
                    if let Some(fetcher) = self.fetchers.get_mut(&leader) {
                        fetcher.out_of_range.push(id);
                    }
                }
                Next::Delay(error) => {
                    first_error = if first_error.is_none() { error } else { first_error };
                    delayed.push(id);
                }
                Next::Fail(error) => self.fail_partition(leader, id, error, out),
            }
        }
        if !delayed.is_empty() {
            self.delay(now, leader, &delayed, first_error, out);
        }
        self.advance_fetcher(now, leader, ctx, out);
    }

    /// Applies the response for one partition, and sets `committed_more` if its high watermark has advanced.
    fn on_fetched(
        &mut self,
        now: Time,
        image: &Image,
        (leader, answer): (NodeId, FetchedPartition),
        committed_more: &mut bool,
        out: &mut Out,
    ) -> Next {
        let id = answer.partition;
        let brings = matches!(&answer.data, Fetched::Records(records) if !records.is_empty());
        if brings && self.append_fails(id, || answer.bytes(), out) {
            return Next::Fail(ErrorCode::KafkaStorageError);
        }
        if brings || matches!(answer.data, Fetched::Diverging(_)) {
            self.partitions.touch(id);
        }
        let features = &self.settings.features;
        let hosted = self.partitions.progress_mut(id).zip(self.disk.replicas.get_mut(&id));
        let Some((partition, replica)) = hosted else { return Next::Go };
        let epoch = partition.leader_epoch;
        let hw = partition.hw;
        let Role::Follower(following) = &mut partition.role else { return Next::Go };
        let Some(asked) = following.asked.take() else { return Next::Go };
        // Before KIP-320, the epoch was not checked.
        let same_epoch = asked.0 == epoch || !features.fetch_checks_leader_epoch;
        let unchanged = same_epoch && asked.1 == replica.leo() && following.fetch == FetchState::Fetching;
        if !unchanged || following.leader != Some(leader) {
            return Next::Go;
        }
        if !answer.error.is_none() {
            let next = following.on_error(leader, replica.fetch_offset(), &answer, out);
            if answer.error == ErrorCode::OffsetOutOfRange && partition.maybe_abandon_bootstrap(replica) {
                self.partitions.touch(id);
            }
            return next;
        }
        // These records do not continue the emptied log.
        if brings && partition.maybe_abandon_bootstrap(replica) {
            return Next::Go;
        }
        match answer.data {
            Fetched::Diverging(end) => {
                if !features.diverging_answer_hw_ignored {
                    partition.hw = answer.high_watermark.clamp(replica.log.start(), replica.leo());
                }
                partition.on_epoch_reply(id, replica, EpochReply::EpochEnd(end), &self.settings, out);
                *committed_more = partition.hw > hw;
            }
            Fetched::Records(records) => {
                if brings {
                    let config = image.log_config(id.topic, &self.settings);
                    let fetched = (leader, records.as_slice());
                    partition.append_as_follower((now, &config), id, replica, fetched, features, out);
                }
                if self.settings.follower_replication_throttled_rate.limit().is_some() {
                    let bytes = records.iter().map(|entry| entry.body.bytes()).sum();
                    let is_caught_up = answer.high_watermark <= replica.leo();
                    self.throttle.on_fetched(id, bytes, is_caught_up, self.settings.release);
                }
                partition.hw = answer.high_watermark.clamp(replica.log.start(), replica.leo());
                let start_moved = partition.advance_log_start(id, replica, answer.log_start_offset, out);
                *committed_more = partition.hw > hw;
                if start_moved || partition.hw != hw {
                    if is_reporting() && partition.hw != hw {
                        report_watermark(id, leader, answer.high_watermark, replica.leo(), hw..partition.hw);
                    }
                    self.partitions.touch(id);
                }
                if replica.segments.is_some() {
                    self.start_retention_for(id, out);
                }
            }
        }
        Next::Go
    }

    /// Stops fetching a partition until new metadata arrives (`markPartitionFailed`).
    pub(super) fn fail_partition(
        &mut self,
        leader: NodeId,
        id: TopicPartition,
        error: ErrorCode,
        out: &mut Out,
    ) {
        self.leave_fetcher(id);
        if let Some(Role::Follower(following)) = self.partitions.get_mut(&id).map(|p| &mut p.role) {
            following.fetch = FetchState::Failed;
        }
        out.note(Note::ReplicaFetchFailed { partition: id, leader, error });
    }
}

impl Partition {
    /// Appends fetched records, stopping at the first one from an epoch later than the known one. The leader may have
    /// changed between request and response (KAFKA-18723).
    fn append_as_follower(
        &mut self,
        (now, config): (Time, &LogConfig),
        id: TopicPartition,
        replica: &mut ReplicaLog,
        (leader, records): (NodeId, &[Entry<Record>]),
        features: &Features,
        out: &mut Out,
    ) {
        let base: Offset = replica.leo();
        let epoch: LeaderEpoch = self.leader_epoch;
        let takes_all = !features.follower_refuses_later_epochs;
        let taken = records.iter().take_while(|entry| takes_all || entry.epoch <= epoch).count();
        replica.append_fetched(id, &records[..taken], now, config, out);
        let count = replica.leo().saturating_sub(base) as u32;
        if count > 0 {
            out.note(Note::RecordsReplicated { partition: id, base, count, leader });
        }
    }
}

/// Reports that a follower has moved its high watermark from the start to the end of `moved`.
#[cold]
fn report_watermark(
    id: TopicPartition,
    leader: NodeId,
    leader_hw: Offset,
    leo: Offset,
    moved: Range<Offset>,
) {
    report!(
        begin(Procedure::FollowerWatermark, Some(id))
            .subject(Some(leader))
            .term(Question::OwnEnd, LogEnd.is(leo), leo)
            .term(Question::LeaderWatermark, HighWatermark.is(leader_hw).in_field("HighWatermark"), leo)
    );
    // Otherwise the log start offset has raised it.
    if moved.end <= leader_hw {
        report!(chosen(Some(moved.end)));
    }
    report!(result(moved.end.into()).offsets(moved).finish(Conclusion::WatermarkAdopted));
}
