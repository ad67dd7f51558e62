//! Invariants of tiered storage, checked when a broker reports a change to a tiered log.
//!
//! O1 UploadsStable: only records below the last stable offset are uploaded. Source: `candidateLogSegments`.
//! O2 UploadedFirst: local retention deletes only records that were uploaded with their epoch. Source: KAFKA-15241.
//! O3 RemoteReadEpoch: a remote read starts in the broker's own epoch history. Source: `RemoteLogManager.read`.
//! O4 TierCoverage: the remote tier has the committed records that precede the local log. Source: KAFKA-15351.
//! O5 BootstrapComplete: a bootstrapped follower knows the epochs and producers that it skipped. Source:
//! `TierStateMachine.buildRemoteLogAuxState`.
//!
//! Records below a log start offset that any replica has had are exempt, because retention has given them up. So are
//! the segments that a deposed leader deletes because their epoch precedes its own first one: nothing fences it from the
//! remote tier (`RemoteLogManager.deleteLogSegmentsDueToLeaderEpochCacheTruncation`).

use super::findings::{Findings, Subject};
use super::seen::partition::{ListedSegment, PartitionGhost, Partitions};
use super::table::InvariantId;
use crate::world::World;
use alloc::borrow::Cow;
use kraftscope_protocol::epochs::LeaderEpochCache;
use kraftscope_protocol::id::Offset;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Broker;
use kraftscope_protocol::record::Record;
use kraftscope_protocol::replication::ReplicaLog;
use kraftscope_protocol::replication::tiered::{RemoteSegment, RemoteTier};

/// The part of a replica's epoch cache that describes its local records.
pub(super) fn local_epochs(replica: &ReplicaLog) -> Cow<'_, LeaderEpochCache> {
    let mut epochs = Cow::Borrowed(&replica.epochs);
    if replica.tiering.is_some() {
        epochs.to_mut().truncate_from_start(replica.log.start());
    }
    epochs
}

/// Checks the notes of a broker's step.
pub(super) fn observe(
    world: &World,
    partitions: &mut Partitions,
    broker: &Broker,
    notes: &[Note],
    findings: &mut Findings,
) {
    let Some(tier) = world.remote.as_deref() else { return };
    for note in notes {
        if let Note::RemoteSegmentsDeleted { partition, .. } = *note {
            partitions.ghost(partition).covered_through = None;
        }
    }
    for note in notes {
        let (Note::SegmentUploadStarted { partition, .. }
        | Note::SegmentUploaded { partition, .. }
        | Note::LocalSegmentsDeleted { partition, .. }
        | Note::RemoteSegmentsDeleted { partition, .. }
        | Note::RemoteSegmentRead { partition, .. }
        | Note::FollowerBootstrapped { partition, .. }
        | Note::FetchOffsetOutOfRange { partition, .. }
        | Note::LogTruncated { partition, .. }
        | Note::LogStartMoved { partition, .. }
        | Note::BecameLeader { partition, .. }) = *note
        else {
            continue;
        };
        let hosted = broker.replicas.partition(partition).zip(broker.replicas.disk.replicas.get(&partition));
        let Some((state, replica)) = hosted else { continue };
        let ghost = partitions.ghost(partition);
        let subject = Subject::copy(partition, broker.id);
        ghost.tiered_start = ghost.tiered_start.max(Some(replica.log_start()));
        match *note {
            Note::SegmentUploadStarted { to, .. } => {
                findings.check(InvariantId::O1, to <= replica.last_stable_offset(state.hw), subject.at(to));
            }
            Note::SegmentUploaded { from, .. } => ghost.note_uploaded(tier, from),
            Note::RemoteSegmentsDeleted { to, .. }
                if ghost.leaders.last().is_some_and(|&(epoch, _)| epoch > state.leader_epoch)
                    && ghost.ends_in_forgotten_epoch(replica, to) =>
            {
                ghost.tiered_start = ghost.tiered_start.max(Some(to));
            }
            Note::LocalSegmentsDeleted { from, to, .. } => {
                findings.compare(InvariantId::O2, ghost.never_uploaded(replica, from, to), subject);
            }
            Note::RemoteSegmentRead { from, epoch, .. } => {
                findings.check(
                    InvariantId::O3,
                    replica.epochs.epoch_at(from) == Some(epoch),
                    subject.at(from),
                );
            }
            Note::FollowerBootstrapped { offset, .. } if ghost.void.is_none() => {
                findings.compare(InvariantId::O5, ghost.unknown_to(replica, offset), subject);
            }
            _ => {}
        }
        if state.is_leader() && replica.tiering.is_some() && ghost.void.is_none() {
            findings.compare(InvariantId::O4, ghost.uncovered(tier, replica.log.start()), subject);
        }
    }
}

impl PartitionGhost {
    /// Records the finished uploads that start at `from`.
    fn note_uploaded(&mut self, tier: &RemoteTier, from: Offset) {
        let all = tier.segments(self.id);
        let later = &all[all.partition_point(|segment| segment.offsets().start < from)..];
        let uploads = later.iter().take_while(|segment| segment.offsets().start == from);
        let finished = uploads.filter(|segment| segment.is_readable());
        for (epoch, offsets) in finished.flat_map(|segment| segment.epochs()) {
            self.uploaded.entry(epoch).or_default().insert_range(offsets.start, offsets.end);
        }
    }

    /// Whether the committed records before `end` are all from epochs before the first one that this replica remembers.
    fn ends_in_forgotten_epoch(&self, replica: &ReplicaLog, end: Offset) -> bool {
        let last = self.committed.get(Offset(end.0.saturating_sub(1)));
        last.zip(replica.epochs.entries().first()).is_some_and(|(last, first)| last.epoch < first.epoch)
    }

    /// The start of the first of this replica's epochs in `from .. to` that was not uploaded completely.
    fn never_uploaded(&self, replica: &ReplicaLog, from: Offset, to: Offset) -> Option<Offset> {
        let missing = replica.epochs.ranges(from.max(self.readable_from()), to).find(|(epoch, offsets)| {
            let uploaded = self.uploaded.get(epoch).map(|all| all.count(offsets.start, offsets.end));
            uploaded != Some(offsets.end.saturating_sub(offsets.start))
        });
        missing.map(|(_, offsets)| offsets.start)
    }

    /// The first committed record before `local_start` that is not in a finished remote segment.
    fn uncovered(&mut self, tier: &RemoteTier, local_start: Offset) -> Option<Offset> {
        let all = tier.segments(self.id);
        let is_in_place = |known: &ListedSegment| all.get(known.index).is_some_and(|it| it.id == known.id);
        if let Some(known) = self.covered_through.take().filter(is_in_place) {
            let from = all[known.index].offsets().end.max(self.readable_from());
            self.covered_through = Some(known);
            if self.extend_coverage(all, known.index + 1, from) >= local_start {
                return None;
            }
        }
        let next = self.extend_coverage(all, 0, self.readable_from());
        (next < local_start).then_some(next)
    }

    /// The first committed record from `next` on that the segments from index `first` on do not have.
    fn extend_coverage(&mut self, all: &[RemoteSegment], first: usize, mut next: Offset) -> Offset {
        for (index, segment) in all.iter().enumerate().skip(first) {
            if !segment.is_readable() || !segment.offsets().contains(&next) {
                continue;
            }
            // An offset and an epoch identify a record and everything before it.
            let last = Offset(segment.offsets().end.0 - 1);
            if self.committed.get(last).map(|entry| entry.epoch) == segment.files.log.last_epoch() {
                next = segment.offsets().end;
                self.covered_through = Some(ListedSegment { id: segment.id, index });
            }
        }
        next
    }

    /// The first committed record before `end` whose epoch this replica does not know, or whose producer it would
    /// allow to write the record again.
    fn unknown_to(&self, replica: &ReplicaLog, end: Offset) -> Option<Offset> {
        let knows_producer = |offset: Offset, record: &Record| {
            let known = replica.producers.producers().get(&record.stamp.producer_id);
            !record.stamp.has_producer_id()
                || record.is_control()
                || known.is_some_and(|known| {
                    known.epoch > record.stamp.epoch
                        || known.batches().last().is_some_and(|batch| batch.last_offset >= offset)
                })
        };
        let unknown = self.committed.series(self.readable_from(), end).find(|(offset, entry)| {
            replica.epochs.epoch_at(*offset) != Some(entry.epoch) || !knows_producer(*offset, &entry.body)
        });
        unknown.map(|(offset, _)| offset)
    }
}
