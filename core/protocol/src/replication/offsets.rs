//! ListOffsets: sent by a follower whose fetch offset is out of range, and served by the leader.
//!
//! Invariant: for a consumer, the end of the log is the high watermark and never decreases (S14).
//! Source: `AbstractFetcherThread.fetchOffsetAndTruncate`, `handleOutOfRangeError`, `Partition.fetchOffsetForTimestamp`
//! (KIP-207).

use super::disk::ReplicaLog;
use super::fetch::not_hosted;
use super::fetcher::Busy;
use super::follower::Next;
use super::manager::{Ctx, ReplicaManager};
use super::partition::{FetchState, Partition, Role};
use super::read::check_leader;
use super::seam;
use super::tiered::StoreCondition;
use crate::id::{CallId, Correlation, NodeId, Offset, TopicPartition};
use crate::metadata::image::Image;
use crate::node::{CommandResult, Effect, Out};
use crate::note::Note;
use crate::time::{Time, Timestamp};
use crate::wire::{ErrorCode, Fetcher, ListOffsetsRequest, ListOffsetsResponse, OffsetSpec};

impl ReplicaManager {
    /// Handles the leader's log start or end offset and picks a new fetch offset.
    pub(super) fn on_list_offsets_response(
        &mut self,
        now: Time,
        image: &Image,
        ctx: Ctx,
        (leader, correlation): (NodeId, Correlation),
        response: ListOffsetsResponse,
        out: &mut Out,
    ) {
        let Some(fetcher) = self.fetchers.get_mut(&leader) else { return };
        let Some(Busy::ListOffsets(expected, id, spec)) = fetcher.busy else { return };
        if expected != correlation {
            return;
        }
        fetcher.busy = None;
        fetcher.out_of_range.retain(|&other| other != id);
        let next = match spec {
            _ if !fetcher.has(id) => Next::Go,
            OffsetSpec::EarliestLocal => self.on_local_start(ctx, leader, response, out),
            _ => self.on_offset(image, id, spec, response, out),
        };
        self.continue_with(next, now, ctx, leader, id, out);
    }

    /// Takes the next step for a partition that the fetcher is resolving, and then continues with the others.
    pub(super) fn continue_with(
        &mut self,
        next: Next,
        now: Time,
        ctx: Ctx,
        leader: NodeId,
        id: TopicPartition,
        out: &mut Out,
    ) {
        match next {
            Next::Go => {}
            Next::AskOffset(spec) => {
                self.ask_offset(leader, id, spec, ctx, out);
                return;
            }
            Next::Delay(error) => self.delay(now, leader, &[id], error, out),
            Next::Fail(error) => self.fail_partition(leader, id, error, out),
            Next::Halt => {
                out.effects.push(Effect::Exit { clean: false });
                return;
            }
        }
        self.advance_fetcher(now, leader, ctx, out);
    }

    /// Moves the fetch offset into the leader's range, checking its end offset first and then its start offset.
    fn on_offset(
        &mut self,
        image: &Image,
        id: TopicPartition,
        spec: OffsetSpec,
        response: ListOffsetsResponse,
        out: &mut Out,
    ) -> Next {
        let default = self.settings.unclean_leader_election_enable;
        let unclean = image.unclean_election_enabled(id.topic, default);
        let (Some(partition), Some(replica)) =
            (self.partitions.get_mut(&id), self.disk.replicas.get_mut(&id))
        else {
            return Next::Go;
        };
        let Role::Follower(following) = &mut partition.role else { return Next::Go };
        let FetchState::OutOfRange { leader_end } = following.fetch else { return Next::Go };
        match response.error {
            ErrorCode::None => {}
            error => return Next::after(error),
        }
        let leo = replica.leo();
        if spec == OffsetSpec::Latest && response.offset >= leo {
            following.fetch = FetchState::OutOfRange { leader_end: Some(response.offset) };
            return Next::AskOffset(OffsetSpec::Earliest);
        }
        following.fetch = FetchState::Fetching;
        let (start, end) = match spec {
            OffsetSpec::Latest => (replica.log.start(), response.offset),
            _ => (response.offset, leader_end.unwrap_or(leo)),
        };
        out.note(Note::FetchOffsetOutOfRange { partition: id, fetch_offset: leo, start, end });
        match spec {
            // The leader is behind this follower, for example after an unclean election or a power loss.
            OffsetSpec::Latest => {
                let features = &self.settings.features;
                let halts = features.out_of_range_halts && !unclean;
                seam::out_of_range_truncation(partition, id, replica, end, halts);
                if halts {
                    out.note(Note::ReplicaHalted { partition: id, leo, leader_end: end });
                    return Next::Halt;
                }
                partition.cut(id, replica, end, features, out);
            }
            OffsetSpec::Earliest if response.offset > leo => {
                replica.restart_at(response.offset);
                partition.hw = response.offset;
            }
            _ => {}
        }
        Next::Go
    }

    /// Answers ListOffsets: a follower sees the log end, a consumer the high watermark.
    pub(super) fn list_offsets(&self, image: &Image, request: ListOffsetsRequest) -> ListOffsetsResponse {
        let ListOffsetsRequest { fetcher, partition: id, current_leader_epoch, offset: which } = request;
        let checked = self.settings.features.fetch_checks_leader_epoch;
        let found = match (self.partitions.get(&id), self.disk.replicas.get(&id)) {
            (Some(partition), Some(replica)) => {
                check_leader(partition, if checked { current_leader_epoch } else { None })
                    .and_then(|()| self.check_confirmable(id))
                    .and_then(|()| {
                        let remote = match which {
                            OffsetSpec::At(wanted) => self.first_remote_since(id, replica, wanted),
                            _ => None,
                        };
                        if remote.is_some() && self.store_condition() == StoreCondition::Down {
                            return Err(ErrorCode::UnknownServerError);
                        }
                        remote.map_or_else(|| partition.offset_for(fetcher, which, replica), Ok)
                    })
            }
            _ => Err(not_hosted(image, id)),
        };
        let error = found.err().unwrap_or_default();
        let (offset, timestamp) = found.unwrap_or_default();
        let names_epoch = which == OffsetSpec::EarliestLocal && error.is_none();
        let replica = if names_epoch { self.disk.replicas.get(&id) } else { None };
        let leader_epoch = replica.and_then(|replica| replica.epochs.epoch_at(offset));
        ListOffsetsResponse { partition: id, error, offset, which, timestamp, leader_epoch }
    }
}

impl ReplicaManager {
    /// The offset returned to a client that sends no epoch, such as `kafka-get-offsets`.
    ///
    /// # Errors
    /// `NOT_LEADER_OR_FOLLOWER`, `OFFSET_NOT_AVAILABLE` (KIP-207) and Kafka's other ListOffsets errors.
    pub fn offset_for_client(
        &self,
        image: &Image,
        partition: TopicPartition,
        offset: OffsetSpec,
    ) -> Result<Offset, ErrorCode> {
        self.answer_client(image, partition, offset).map(|response| response.offset)
    }

    fn answer_client(
        &self,
        image: &Image,
        partition: TopicPartition,
        offset: OffsetSpec,
    ) -> Result<ListOffsetsResponse, ErrorCode> {
        // A Raft group's leader must consult the other members first, which requires a client that can wait.
        if self.rafts.is_some() {
            return Err(ErrorCode::InvalidRequest);
        }
        let fetcher = Fetcher::Consumer;
        let request = ListOffsetsRequest { fetcher, partition, current_leader_epoch: None, offset };
        let response = self.list_offsets(image, request);
        if response.error.is_none() { Ok(response) } else { Err(response.error) }
    }

    /// Answers an admin's offset query.
    pub(crate) fn tell_offset(
        &self,
        image: &Image,
        call: CallId,
        (partition, which): (TopicPartition, OffsetSpec),
        out: &mut Out,
    ) {
        reply_to_admin(call, partition, self.answer_client(image, partition, which), out);
    }
}

/// Reports the result of an admin's offset query.
pub(super) fn reply_to_admin(
    call: CallId,
    partition: TopicPartition,
    result: Result<ListOffsetsResponse, ErrorCode>,
    out: &mut Out,
) {
    match result {
        Ok(response) => {
            out.note(listed(&response));
            out.reply(call, CommandResult::Done);
        }
        Err(error) => {
            out.note(Note::OffsetNotListed { partition, error });
            out.reply(call, CommandResult::Refused(error));
        }
    }
}

/// The note for a successful lookup.
pub(crate) fn listed(response: &ListOffsetsResponse) -> Note {
    let ListOffsetsResponse { partition, offset, which, .. } = *response;
    match which {
        OffsetSpec::Earliest | OffsetSpec::EarliestLocal | OffsetSpec::Latest => {
            Note::OffsetListed { partition, latest: which == OffsetSpec::Latest, offset }
        }
        OffsetSpec::At(_) | OffsetSpec::MaxTimestamp => {
            Note::OffsetFoundByTime { partition, offset: response.found() }
        }
    }
}

impl Partition {
    /// The offset that a ListOffsets asks for, with the record's timestamp for a lookup by time. A consumer does not get
    /// the end offset until the high watermark reaches the start of this leader's epoch, because it could appear to move
    /// backwards (KIP-207). The same holds for the answer that no record is recent enough.
    fn offset_for(
        &self,
        fetcher: Fetcher,
        which: OffsetSpec,
        replica: &ReplicaLog,
    ) -> Result<(Offset, Timestamp), ErrorCode> {
        let lags = self.as_leader().is_some_and(|leader| leader.epoch_start > self.hw);
        let (end, is_final) = match fetcher {
            Fetcher::Replica(..) => (replica.leo(), true),
            Fetcher::Consumer => (self.hw, !lags),
            Fetcher::ReadCommitted => (replica.last_stable_offset(self.hw), !lags),
        };
        let found = match which {
            OffsetSpec::Earliest => Some((replica.log_start(), Timestamp::NONE)),
            OffsetSpec::EarliestLocal => Some((replica.log.start(), Timestamp::NONE)),
            OffsetSpec::Latest => None,
            OffsetSpec::At(timestamp) => replica.first_since(timestamp, end),
            OffsetSpec::MaxTimestamp => replica.newest(end),
        };
        found.or(is_final.then_some((end, Timestamp::NONE))).ok_or(ErrorCode::OffsetNotAvailable)
    }
}
