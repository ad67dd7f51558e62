//! Resets a consumer's missing positions, and validates its positions when a leader changes.
//!
//! This module does not read records. Invariants: at most one lookup is in flight per partition; a response is ignored
//! if the position has moved since the request; discarding a position always emits a note.
//! Sources: `OffsetFetcher`, `OffsetFetcherUtils`, `OffsetsForLeaderEpochUtils`, KIP-320.
//!
//! Left out: `by_duration`. With `auto.offset.reset` = `none`, the application pauses any partition that throws an
//! exception.

use super::consumer::Consumer;
use super::subscription::{FetchPosition, Position, Validated};
use crate::config::OffsetReset;
use crate::config::Settings;
use crate::id::{Correlation, NodeId, Offset, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::short::{ShortMap, ShortSet};
use crate::time::Time;
use crate::wire::{
    EpochEndAnswer, Fetcher, ListOffsetsRequest, ListOffsetsResponse, Message, OffsetForLeaderEpochRequest,
    OffsetForLeaderEpochResponse, OffsetForLeaderPartition, OffsetSpec,
};
use alloc::vec::Vec;
use serde::Serialize;

/// An in-flight `ListOffsets` request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LookupInFlight {
    /// The correlation id.
    pub correlation: Correlation,
    /// The partition being looked up.
    pub partition: TopicPartition,
}

/// An in-flight `OffsetForLeaderEpoch` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ValidationInFlight {
    /// The correlation id.
    pub correlation: Correlation,
    /// The positions being validated.
    pub positions: Vec<(TopicPartition, FetchPosition)>,
}

/// Whether the position must be reset or validated before it can be fetched.
const fn is_unsettled(position: &Position) -> bool {
    position.awaits_reset() || position.awaits_validation
}

impl Consumer {
    /// After new metadata or a leader hint, marks the positions whose leader changed for validation
    /// (`validatePositionsOnMetadataChange`).
    pub(super) fn follow_leaders(&mut self) {
        let metadata = &self.network.metadata;
        if self.metadata_seen == metadata.version {
            return;
        }
        self.metadata_seen = metadata.version;
        let detects = self.settings.features.consumer_detects_truncation;
        for (partition, position) in self.positions.iter_mut() {
            if let Some(&known) = metadata.partitions.get(partition) {
                position.maybe_validate(known, detects);
            }
        }
    }

    /// Validates and resets the positions that need it (`updateFetchPositions`). Returns when to retry.
    pub(super) fn update_positions(&mut self, settings: &Settings, now: Time, out: &mut Out) -> Option<Time> {
        if !self.positions.values().any(is_unsettled) {
            return None;
        }
        self.validate(settings, now, out);
        self.look_up(settings, now, out);
        self.next_offset_retry(now)
    }

    /// The earliest time at which a failed or timed-out lookup or validation can be retried.
    fn next_offset_retry(&self, now: Time) -> Option<Time> {
        let waiting =
            self.positions.values().filter(|position| is_unsettled(position) && position.retry_at > now);
        waiting.map(|position| position.retry_at).min()
    }

    /// Requests the beginning or end offset of each partition that has no position (`resetPositionsIfNeeded`).
    fn look_up(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        let asked: ShortSet<TopicPartition> = self.lookups.iter().map(|lookup| lookup.partition).collect();
        let due = |(&partition, position): (&TopicPartition, &Position)| {
            let due = position.awaits_reset() && position.retry_at <= now && !asked.contains(&partition);
            due.then_some((partition, position.reset_to.unwrap_or(OffsetReset::Earliest)))
        };
        let waiting: Vec<(TopicPartition, OffsetReset)> = self.positions.iter().filter_map(due).collect();
        for (partition, to) in waiting {
            let Some(leader) = self.network.metadata.leader(partition) else {
                self.network.metadata.request_update();
                continue;
            };
            if self.network.ready(leader, settings, now, out) {
                let latest = to == OffsetReset::Latest;
                let request = Message::ListOffsetsRequest(ListOffsetsRequest {
                    fetcher: self.fetcher(),
                    partition,
                    current_leader_epoch: self.network.metadata.leader_epoch(partition),
                    offset: if latest { OffsetSpec::Latest } else { OffsetSpec::Earliest },
                });
                let correlation = self.network.send(leader, request, settings, now, out);
                self.lookups.push(LookupInFlight { correlation, partition });
            }
        }
    }

    pub(super) fn on_looked_up(
        &mut self,
        correlation: Correlation,
        response: ListOffsetsResponse,
        now: Time,
        out: &mut Out,
    ) {
        let Some(index) = self.lookups.iter().position(|lookup| lookup.correlation == correlation) else {
            return;
        };
        let partition = self.lookups.remove(index).partition;
        self.last_error = response.error;
        let Some(position) = self.positions.get_mut(&partition) else { return };
        if !response.error.is_none() {
            position.retry_at = now + self.settings.retry_backoff;
            self.network.metadata.request_update();
            return;
        }
        // No epoch: an offset that was just looked up needs no validation.
        position.seek(response.offset, None);
        position.current_leader = self.network.metadata.partitions.get(&partition).copied();
        if let Some(from) = position.reset_from.take() {
            out.note(Note::PositionReset { partition, from, to: response.offset });
        }
    }

    /// Asks each new leader for the end offset of the last consumed epoch (`validatePositionsIfNeeded`).
    fn validate(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        let mut by_leader: ShortMap<NodeId, Vec<(TopicPartition, FetchPosition)>> = ShortMap::new();
        for (&partition, position) in &self.positions {
            if position.awaits_validation
                && position.retry_at <= now
                && let Some(asked) = position.fetch_position()
                && let Some(leader) = asked.leader.leader
            {
                by_leader.entry(leader).or_default().push((partition, asked));
            }
        }
        for (leader, positions) in by_leader {
            if !self.network.ready(leader, settings, now, out) {
                continue;
            }
            for (partition, _) in &positions {
                if let Some(position) = self.positions.get_mut(partition) {
                    position.retry_at = now + settings.request_timeout;
                }
            }
            let asked = positions.iter().map(|&(partition, asked)| OffsetForLeaderPartition {
                partition,
                current_leader_epoch: asked.leader.epoch,
                leader_epoch: asked.epoch,
            });
            let request =
                OffsetForLeaderEpochRequest { fetcher: Fetcher::Consumer, partitions: asked.collect() };
            let message = Message::OffsetForLeaderEpochRequest(request);
            let correlation = self.network.send(leader, message, settings, now, out);
            self.validations.push(ValidationInFlight { correlation, positions });
        }
    }

    pub(super) fn on_epoch_ends(
        &mut self,
        correlation: Correlation,
        response: &OffsetForLeaderEpochResponse,
        now: Time,
        out: &mut Out,
    ) {
        let Some(index) = self.validations.iter().position(|asked| asked.correlation == correlation) else {
            return;
        };
        let asked = self.validations.remove(index);
        for answer in &response.partitions {
            let about = asked.positions.iter().find(|(partition, _)| *partition == answer.partition);
            if let Some((_, position)) = about {
                self.on_epoch_end(position, answer, now, out);
            }
        }
    }

    fn on_epoch_end(&mut self, asked: &FetchPosition, answer: &EpochEndAnswer, now: Time, out: &mut Out) {
        let partition = answer.partition;
        self.last_error = answer.error;
        let Some(position) = self.positions.get_mut(&partition) else { return };
        if !answer.error.is_none() {
            position.retry_at = now + self.settings.retry_backoff;
            self.network.metadata.request_update();
            return;
        }
        let end = answer.leader_epoch.zip(answer.end_offset);
        let Validated::Truncated(at, to) = position.complete_validation(asked, end) else { return };
        out.note(Note::TruncationDetected { partition, position: at, epoch: asked.epoch, end: to });
        match (self.settings.auto_offset_reset, end) {
            (OffsetReset::None, _) => Consumer::raise(partition, position, at, out),
            (_, Some((epoch, to))) => {
                position.seek(to, Some(epoch));
                out.note(Note::PositionReset { partition, from: at, to });
            }
            (policy, None) => position.reset(policy),
        }
    }

    /// Handles a fetch offset that is outside the leader's log (`FetchCollector.handleInitializeErrors`).
    pub(super) fn on_out_of_range(&mut self, partition: TopicPartition, out: &mut Out) {
        let Some(position) = self.positions.get_mut(&partition) else { return };
        match (self.settings.auto_offset_reset, position.offset) {
            (OffsetReset::None, Some(at)) => Consumer::raise(partition, position, at, out),
            (policy, _) => position.reset(policy),
        }
    }

    /// The position in a partition that has no committed offset (`SubscriptionState.resetInitializingPositions`).
    pub(super) fn first_position(partition: TopicPartition, policy: OffsetReset, out: &mut Out) -> Position {
        let mut position = Position::default();
        if policy == OffsetReset::None {
            position.paused = true;
            out.note(Note::NoOffsetRaised { partition });
        } else {
            position.reset(policy);
        }
        position
    }

    /// `poll()` throws, and the application pauses the partition.
    fn raise(partition: TopicPartition, position: &mut Position, at: Offset, out: &mut Out) {
        position.paused = true;
        position.awaits_validation = false;
        out.note(Note::OutOfRangeRaised { partition, position: at });
    }

    /// Schedules retries for lookups and validations that were disconnected or timed out.
    pub(super) fn fail_offset_requests(&mut self, failed: &[Correlation], now: Time) {
        let retry_at = now + self.settings.retry_backoff;
        let mut repeat = |partition: TopicPartition| {
            if let Some(position) = self.positions.get_mut(&partition) {
                position.retry_at = retry_at;
            }
        };
        for lookup in self.lookups.extract_if(.., |lookup| failed.contains(&lookup.correlation)) {
            repeat(lookup.partition);
        }
        for asked in self.validations.extract_if(.., |asked| failed.contains(&asked.correlation)) {
            asked.positions.into_iter().for_each(|(partition, _)| repeat(partition));
        }
    }
}
