//! The checks that a leader runs, in order, before it serves a fetch of one partition.
//!
//! These functions change no state and know nothing about parked requests.
//! Source: `Partition.fetchRecords`, `localLogWithEpochOrThrow`, `followerReplicaOrThrow`, `readRecords`.

use super::disk::ReplicaLog;
use super::isr::IsrEligibility;
use super::partition::Partition;
use crate::decision::{Question, report};
use crate::epochs::EpochEnd;
use crate::id::{BrokerEpoch, LeaderEpoch, NodeId, Offset};
use crate::switches::Features;
use crate::wire::{ErrorCode, FetchPartition};

/// What may be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Readable {
    /// Records from the fetch offset up to this offset; none if it is at or below the fetch offset.
    Until(Offset),
    /// The logs diverge. No records are returned, and the follower makes no progress.
    Diverging(EpochEnd),
    /// The consumer should read from this replica instead. No records are returned.
    Elsewhere(NodeId),
    /// The fetch offset is only in the remote tier, from where a consumer is served.
    Remote,
}

/// A fetching follower, as its request and the leader's image describe it.
#[derive(Clone, Copy, Debug)]
pub(super) struct FetchingReplica {
    pub(super) id: NodeId,
    pub(super) broker_epoch: Option<BrokerEpoch>,
    /// `None` when a parked request is read again: its broker epoch was checked on arrival.
    pub(super) eligibility: Option<IsrEligibility>,
}

/// Checks that this broker leads `partition` in exactly the sender's epoch. An epoch of `None` (-1) is not checked.
pub(super) fn check_leader(partition: &Partition, epoch: Option<LeaderEpoch>) -> Result<(), ErrorCode> {
    check_epoch(partition, epoch)?;
    if partition.is_leader() { Ok(()) } else { Err(refuse(Question::Leads, ErrorCode::NotLeaderOrFollower)) }
}

/// Checks that the sender's leader epoch equals the local one.
fn check_epoch(partition: &Partition, epoch: Option<LeaderEpoch>) -> Result<(), ErrorCode> {
    match epoch {
        Some(epoch) if epoch < partition.leader_epoch => {
            report_epochs(Question::EpochCurrent, epoch, partition);
            Err(ErrorCode::FencedLeaderEpoch)
        }
        Some(epoch) if epoch > partition.leader_epoch => {
            report_epochs(Question::EpochKnown, epoch, partition);
            Err(ErrorCode::UnknownLeaderEpoch)
        }
        Some(_) | None => Ok(()),
    }
}

/// Runs all checks for one fetched partition. `replica` is `None` for a consumer, which reads only below the high
/// watermark, from any replica (KIP-392). A follower reads up to the leader's log end offset.
#[inline(always)]
pub(super) fn check_fetch(
    partition: &Partition,
    log: &ReplicaLog,
    asked: &FetchPartition,
    replica: Option<&FetchingReplica>,
    features: &Features,
) -> Result<Readable, ErrorCode> {
    let epoch = if features.fetch_checks_leader_epoch { asked.current_leader_epoch } else { None };
    if replica.is_none() && features.fetch_from_follower {
        check_epoch(partition, epoch)?;
    } else {
        check_leader(partition, epoch)?;
    }
    if let Some(replica) = replica
        && partition.as_leader().is_none_or(|leader| leader.follower(replica.id).is_none())
    {
        let known = asked.current_leader_epoch.is_some();
        let error = if known { ErrorCode::UnknownLeaderEpoch } else { ErrorCode::NotLeaderOrFollower };
        return Err(refuse(Question::Assigned, error));
    }
    if let Some(last_epoch) = asked.last_fetched_epoch {
        let end = log
            .end_offset_for(last_epoch)
            .ok_or_else(|| refuse(Question::HasItsEpoch, ErrorCode::OffsetOutOfRange))?;
        if asked.fetch_offset < log.log_start() {
            return Err(refuse(Question::OffsetInLog, ErrorCode::OffsetOutOfRange));
        }
        if end.epoch < last_epoch || end.end < asked.fetch_offset {
            return Ok(Readable::Diverging(end));
        }
    }
    if asked.fetch_offset < log.log_start() || asked.fetch_offset > log.leo() {
        return Err(refuse(Question::OffsetInLog, ErrorCode::OffsetOutOfRange));
    }
    if asked.fetch_offset < log.log.start() {
        return replica.map_or(Ok(Readable::Remote), |_| {
            Err(refuse(Question::OffsetInLog, ErrorCode::OffsetMovedToTieredStorage))
        });
    }
    let Some(replica) = replica else { return Ok(Readable::Until(partition.hw)) };
    let outdated = |eligibility: IsrEligibility| eligibility.outdates(replica.broker_epoch);
    if features.broker_epoch_read_once && replica.eligibility.is_some_and(outdated) {
        return Err(refuse(Question::SameRegistration, ErrorCode::NotLeaderOrFollower));
    }
    Ok(Readable::Until(log.leo()))
}

/// Reports the check that has failed, and returns its error.
#[cold]
pub(super) fn refuse(question: Question, error: ErrorCode) -> ErrorCode {
    report!(failed(question, &[]));
    error
}

#[cold]
fn report_epochs(question: Question, epoch: LeaderEpoch, partition: &Partition) {
    report!(failed(
        question,
        &[Epoch.is(epoch).in_field("CurrentLeaderEpoch"), Epoch.is(partition.leader_epoch)]
    ));
}
