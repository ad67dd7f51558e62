//! Before its first fetch, a follower asks where its last epoch ends in the leader's log. Releases before 2.8 use a
//! separate request (`OffsetForLeaderEpoch`); later ones ask in every fetch.
//!
//! Invariants: a follower in [`FetchState::Truncating`] fetches nothing. A response is applied only if the leader,
//! leader epoch and log end offset are unchanged since the request. Every round but the last moves back at least one
//! epoch.
//! Source: KIP-101, KIP-279, KIP-320; `AbstractFetcherThread.maybeTruncate`, `truncateToEpochEndOffsets`,
//! `Partition.lastOffsetForLeaderEpoch` (branches 1.1 to 2.6).

use super::fetch::not_hosted;
use super::fetcher::Busy;
use super::follower::Next;
use super::manager::{Ctx, ReplicaManager};
use super::partition::{FetchState, Role};
use super::read::check_leader;
use super::truncation::EpochReply;
use crate::id::{Correlation, NodeId, Offset, TopicPartition};
use crate::metadata::image::Image;
use crate::node::Out;
use crate::switches::Truncation;
use crate::time::Time;
use crate::wire::{
    EpochEndAnswer, ErrorCode, Fetcher as FetcherKind, Message, OffsetForLeaderEpochRequest,
    OffsetForLeaderEpochResponse, OffsetForLeaderPartition,
};
use alloc::vec::Vec;

impl ReplicaManager {
    /// Requests the end offset of the last epoch for every truncating partition. Returns whether a request was sent;
    /// nothing is fetched until its response arrives.
    pub(super) fn ask_epoch_ends(&mut self, now: Time, leader: NodeId, ctx: Ctx, out: &mut Out) -> bool {
        let Some(fetcher) = self.fetchers.get(&leader) else { return false };
        let mut partitions = Vec::new();
        for &id in fetcher.partitions() {
            let Some(partition) = self.partitions.progress_mut(id) else { continue };
            let Some(replica) = self.disk.replicas.get(&id) else { continue };
            let leader_epoch = partition.leader_epoch;
            let leo = replica.leo();
            let Role::Follower(following) = &mut partition.role else { continue };
            let Some(epoch) = replica.latest_epoch() else { continue };
            if !following.fetch.asks_at(now) {
                continue;
            }
            following.asked = Some((leader_epoch, leo));
            let current_leader_epoch = Some(leader_epoch);
            partitions.push(OffsetForLeaderPartition {
                partition: id,
                current_leader_epoch,
                leader_epoch: epoch,
            });
        }
        if partitions.is_empty() {
            return false;
        }
        let fetcher = FetcherKind::Replica(self.me, self.epoch_in_fetches(ctx));
        let correlation = self.take_correlation();
        self.wait_for(leader, Busy::EpochEnds(correlation), out);
        let request = OffsetForLeaderEpochRequest { fetcher, partitions };
        out.send(leader, correlation, Message::OffsetForLeaderEpochRequest(request));
        true
    }

    /// Handles the leader's OffsetForLeaderEpoch response.
    pub(super) fn on_epoch_ends(
        &mut self,
        now: Time,
        ctx: Ctx,
        (leader, correlation): (NodeId, Correlation),
        response: &OffsetForLeaderEpochResponse,
        out: &mut Out,
    ) {
        let Some(fetcher) = self.fetchers.get_mut(&leader) else { return };
        if fetcher.busy != Some(Busy::EpochEnds(correlation)) {
            return;
        }
        fetcher.busy = None;
        let mut delayed: Vec<TopicPartition> = Vec::new();
        let mut first_error = ErrorCode::None;
        for answer in &response.partitions {
            match self.on_epoch_end(leader, answer, out) {
                Next::Delay(error) => {
                    first_error = if first_error.is_none() { error } else { first_error };
                    delayed.push(answer.partition);
                }
                Next::Fail(error) => self.fail_partition(leader, answer.partition, error, out),
                Next::Go | Next::AskOffset(_) | Next::Halt => {}
            }
        }
        if !delayed.is_empty() {
            self.delay(now, leader, &delayed, first_error, out);
        }
        self.advance_fetcher(now, leader, ctx, out);
    }

    /// Truncates one partition according to the response, and asks again if the leader has never seen the epoch that is
    /// now the last one.
    fn on_epoch_end(&mut self, leader: NodeId, answer: &EpochEndAnswer, out: &mut Out) -> Next {
        let id = answer.partition;
        let features = &self.settings.features;
        let (Some(partition), Some(replica)) =
            (self.partitions.get_mut(&id), self.disk.replicas.get_mut(&id))
        else {
            return Next::Go;
        };
        let epoch = partition.leader_epoch;
        let Role::Follower(following) = &mut partition.role else { return Next::Go };
        let truncating = matches!(following.fetch, FetchState::Truncating(_));
        let asked = following.asked.take();
        // Before KIP-320, the epoch was not checked.
        let any_epoch = !features.fetch_checks_leader_epoch;
        let unchanged = asked.is_some_and(|(then, leo)| leo == replica.leo() && (any_epoch || then == epoch));
        if !truncating || !unchanged || following.leader != Some(leader) {
            return Next::Go;
        }
        match answer.error {
            ErrorCode::None => {}
            error => return Next::after(error),
        }
        let reply = EpochReply::of(answer);
        let done = reply.is_final(replica);
        if done {
            partition.begin_to_fetch();
        }
        partition.on_epoch_reply(id, replica, reply, &self.settings, out);
        // A log with an empty epoch cache cannot be compared by epoch.
        if !done && replica.epochs.is_empty() {
            partition.cut_to_hw(id, replica, features, out);
            partition.begin_to_fetch();
        }
        Next::Go
    }

    /// Handles OffsetForLeaderEpoch for the partitions that this broker leads.
    pub(super) fn epoch_ends(
        &self,
        image: &Image,
        request: &OffsetForLeaderEpochRequest,
    ) -> OffsetForLeaderEpochResponse {
        let answer = |asked: &OffsetForLeaderPartition| self.epoch_end(image, asked);
        OffsetForLeaderEpochResponse { partitions: request.partitions.iter().map(answer).collect() }
    }

    fn epoch_end(&self, image: &Image, asked: &OffsetForLeaderPartition) -> EpochEndAnswer {
        let id = asked.partition;
        let features = &self.settings.features;
        let mut answer =
            EpochEndAnswer { partition: id, error: ErrorCode::None, leader_epoch: None, end_offset: None };
        let (Some(partition), Some(replica)) = (self.partitions.get(&id), self.disk.replicas.get(&id)) else {
            answer.error = not_hosted(image, id);
            return answer;
        };
        let known = if features.truncation_needs_same_epoch { asked.current_leader_epoch } else { None };
        let checked = check_leader(partition, known)
            .and_then(|()| self.check_confirmable(id))
            .and_then(|()| self.check_complete(id, Offset(0), Some(asked.leader_epoch)));
        if let Err(error) = checked {
            answer.error = error;
            return answer;
        }
        let end = replica.end_offset_for(asked.leader_epoch);
        if features.truncation == Truncation::LeaderEpoch {
            // Before KIP-279 an epoch below the earliest known one had no end.
            let first = replica.epochs.entries().first();
            let known = first.is_some_and(|first| first.epoch <= asked.leader_epoch);
            answer.end_offset = if known { end.map(|end| end.end) } else { None };
        } else if let Some(end) = end {
            answer.leader_epoch = Some(end.epoch);
            answer.end_offset = Some(end.end);
        }
        answer
    }
}
