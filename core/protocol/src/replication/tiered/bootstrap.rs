//! A follower whose fetch offset is only in the remote tier skips to the leader's local log.
//!
//! 1. ListOffsets returns the leader's first local offset and its epoch.
//! 2. OffsetForLeaderEpoch tells whether the record before it has an earlier epoch.
//! 3. The follower downloads the epoch history and the producer snapshot of the remote segment with that record.
//! 4. It restarts its log at the end of that segment, and fetches from there.
//!
//! The fetcher does nothing else in the meantime. After any failure, the follower backs off and fetches again.
//! Source: `TierStateMachine.start`, `buildRemoteLogAuxState`.
//!
//! Left out: Kafka empties the log before the download, so it stays empty if the download fails.

use super::local::Tiering;
use super::store::StoreCondition;
use crate::id::{Correlation, LeaderEpoch, NodeId, Offset, TopicPartition};
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::replication::fetcher::Busy;
use crate::replication::follower::Next;
use crate::replication::{Ctx, FetchState, ReplicaManager, Role};
use crate::time::Time;
use crate::wire::{
    ErrorCode, Fetcher, ListOffsetsResponse, Message, OffsetForLeaderEpochRequest,
    OffsetForLeaderEpochResponse, OffsetForLeaderPartition,
};
use alloc::boxed::Box;

impl ReplicaManager {
    /// The leader's log start offset, if this partition is bootstrapping.
    pub(in crate::replication) fn bootstrap_start(&self, id: TopicPartition) -> Option<Offset> {
        match self.partitions.get(&id)?.as_follower()?.fetch {
            FetchState::Bootstrapping { leader_start } => Some(leader_start),
            _ => None,
        }
    }

    /// Handles the leader's first local offset.
    pub(in crate::replication) fn on_local_start(
        &mut self,
        (leader, ctx): (NodeId, Ctx),
        response: ListOffsetsResponse,
        out: &mut Out,
    ) -> Next {
        let (id, local_start) = (response.partition, response.offset);
        let epoch = match (self.bootstrap_start(id), response.leader_epoch) {
            (None, _) => return Next::Go,
            (_, None) => return Next::after(response.error),
            (_, Some(LeaderEpoch(0))) => {
                return self.download(leader, id, (LeaderEpoch(0), local_start), out);
            }
            (_, Some(epoch)) => epoch,
        };
        let asked = OffsetForLeaderPartition {
            partition: id,
            current_leader_epoch: self.partitions.get(&id).map(|partition| partition.leader_epoch),
            leader_epoch: LeaderEpoch(epoch.0 - 1),
        };
        let fetcher = Fetcher::Replica(self.me, self.epoch_in_fetches(ctx));
        let request = OffsetForLeaderEpochRequest { fetcher, partitions: alloc::vec![asked] };
        let correlation = self.take_correlation();
        self.wait_for(leader, Busy::EarlierEpoch(correlation, id, (epoch, local_start)), out);
        out.send(leader, correlation, Message::OffsetForLeaderEpochRequest(request));
        Next::Go
    }

    /// Handles the end of the epoch before the leader's first local one. Other responses are ignored.
    pub(in crate::replication) fn on_earlier_epoch(
        &mut self,
        (now, ctx): (Time, Ctx),
        (leader, correlation): (NodeId, Correlation),
        response: &OffsetForLeaderEpochResponse,
        out: &mut Out,
    ) -> Option<()> {
        let (fetcher, answer) = (self.fetchers.get_mut(&leader)?, response.partitions.first()?);
        let Busy::EarlierEpoch(expected, id, (epoch, local_start)) = fetcher.busy? else { return None };
        fetcher.busy.take_if(|_| expected == correlation)?;
        let next = match answer.leader_epoch.zip(answer.end_offset) {
            _ if !fetcher.has(id) || self.bootstrap_start(id).is_none() => Next::Go,
            None => Next::after(answer.error),
            Some((earlier, end)) => self.download(
                leader,
                id,
                (if end >= local_start { earlier } else { epoch }, local_start),
                out,
            ),
        };
        self.continue_with(next, (now, ctx), (leader, id), out);
        Some(())
    }

    /// Starts downloading from the segment that has the record before `local_start`, which has this epoch.
    fn download(
        &mut self,
        leader: NodeId,
        id: TopicPartition,
        (epoch, local_start): (LeaderEpoch, Offset),
        out: &mut Out,
    ) -> Next {
        let last = Offset(local_start.0.saturating_sub(1));
        let found =
            self.remote.tier.as_ref().and_then(|tier| Some((tier.find(id, epoch, last)?.id, tier.condition)));
        let (Some((segment, condition)), Some(fetcher)) = (found, self.fetchers.get_mut(&leader)) else {
            return Next::Delay(ErrorCode::OffsetMovedToTieredStorage);
        };
        fetcher.busy = Some(Busy::Download(id, segment));
        out.disarm(Timer::ReplicaFetchRequest(leader));
        out.arm(Timer::RemoteDownload(leader), condition.latency());
        Next::Go
    }

    /// Handles the object store's answer to a download.
    pub(in crate::replication) fn on_downloaded(
        &mut self,
        (now, ctx): (Time, Ctx),
        leader: NodeId,
        out: &mut Out,
    ) {
        let Some(fetcher) = self.fetchers.get_mut(&leader) else { return };
        let Some(Busy::Download(id, segment)) = fetcher.busy else { return };
        fetcher.busy = None;
        let has_failed = fetcher.has(id)
            && self.bootstrap_start(id).is_some_and(|start| self.restore(id, segment, start, out).is_none());
        let next = if has_failed { Next::Delay(ErrorCode::OffsetMovedToTieredStorage) } else { Next::Go };
        self.continue_with(next, (now, ctx), (leader, id), out);
    }

    /// Replaces the local log with an empty one that continues a remote segment; `None` if that is not available.
    fn restore(
        &mut self,
        id: TopicPartition,
        segment: u32,
        leader_start: Offset,
        out: &mut Out,
    ) -> Option<()> {
        let tier = self.remote.tier.as_ref().filter(|tier| tier.condition != StoreCondition::Down)?;
        let files = &tier.segments(id).iter().find(|it| it.id == segment)?.files;
        let (partition, replica) = (self.partitions.get_mut(&id)?, self.disk.replicas.get_mut(&id)?);
        let (offset, start) = (files.leo(), leader_start.min(files.leo()));
        replica.restart_at(offset);
        replica.epochs = files.epochs.clone();
        replica.epochs.truncate_from_start(start);
        replica.producers = files.producers.clone();
        replica.tiering =
            Some(Box::new(Tiering { start, uploaded: offset, snapshot: files.producers.clone() }));
        partition.hw = offset;
        if let Role::Follower(following) = &mut partition.role {
            following.fetch = FetchState::Fetching;
        }
        let (epochs, producers) = (replica.epochs.entries().len(), replica.producers.producers().len());
        let (epochs, producers) = (epochs as u32, producers as u32);
        out.note(Note::FollowerBootstrapped { partition: id, start, offset, epochs, producers });
        Some(())
    }
}
