//! Follows a partition's leaders and replicas, to tell when a record enters or leaves the partition, and why.

use super::HarmCause;
use super::Reader;
use super::contents::Contents;
use super::progress::Progress;
use super::ranges::RangeMap;
use super::status::{Origin, ids_of};
use crate::history::Position;
use crate::sim::Sim;
use alloc::vec::Vec;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeKind, Offset, TopicPartition};
use kraftscope_protocol::note::{LeaderChoice, Note};
use kraftscope_protocol::replication::ReplicaLog;
use kraftscope_protocol::short::ShortMap;

/// Every partition that has been seen.
#[derive(Clone, Debug, Default)]
pub(super) struct Partitions(pub(super) Vec<Partition>);

/// One partition, with its records and its readers.
#[derive(Clone, Debug, Default)]
pub(super) struct Partition {
    pub(super) id: TopicPartition,
    pub(super) contents: Contents,
    pub(super) readers: ShortMap<Reader, Progress>,
    /// The latest broker that has acted as its leader.
    pub(super) leader: Option<NodeId>,
    epoch: LeaderEpoch,
    /// The winner of the latest election, if that was unclean and it has not taken over yet.
    unclean_leader: Option<NodeId>,
    replicas: ShortMap<NodeId, Replica>,
    is_deleted: bool,
}

#[derive(Clone, Debug, Default)]
struct Replica {
    /// It has the partition's records up to this offset.
    common_end: u64,
    /// How it lost the offsets that it once had.
    losses: RangeMap<Origin>,
}

impl Partitions {
    /// The partition with this id, which is added if it is new.
    pub(super) fn entry(&mut self, id: TopicPartition) -> &mut Partition {
        let index = self.0.partition_point(|partition| partition.id < id);
        if self.0.get(index).is_none_or(|partition| partition.id != id) {
            self.0.insert(index, Partition { id, ..Partition::default() });
        }
        &mut self.0[index]
    }

    /// Takes the contents of every partition from the disks.
    pub(super) fn seed(&mut self, sim: &Sim, at: Position) {
        for slot in sim.world().of_kind(NodeKind::Broker) {
            for &id in slot.logs().replicas.keys() {
                self.entry(id).replicas.entry(slot.id).or_default();
            }
        }
        self.0.iter_mut().for_each(|partition| partition.seed(sim, at));
    }

    /// Applies a server's note.
    pub(super) fn observe(&mut self, sim: &Sim, broker: NodeId, note: &Note, at: Position) {
        match *note {
            Note::LeaderElected { partition, leader, choice, .. } => {
                self.entry(partition).unclean_leader = (choice == LeaderChoice::Unclean).then_some(leader);
            }
            Note::BecameLeader { partition, epoch, .. } => {
                let own = self.entry(partition);
                // Epochs start again if every disk that knew them is lost.
                if epoch >= own.epoch || sim.world().leader_of(partition) == Some((Some(broker), epoch)) {
                    own.follow(sim, broker, epoch, at);
                    own.apply_removals(sim, broker, at);
                }
            }
            Note::RecordsAppended { partition, base, epoch, .. } => {
                let own = self.entry(partition);
                if epoch > own.epoch || own.leader.is_none_or(|leader| leader == broker) {
                    own.follow(sim, broker, epoch, at);
                } else {
                    own.on_stale_append(sim, broker, base, at);
                }
            }
            Note::RecordsReplicated { partition, leader, .. } => {
                self.entry(partition).on_copy(sim, leader, broker, at)
            }
            Note::LogTruncated { partition, to, .. } => {
                self.entry(partition).shorten(
                    sim,
                    broker,
                    to.0,
                    Origin::new(at, HarmCause::Truncation { broker }),
                );
            }
            Note::LogStartMoved { partition, .. }
            | Note::SegmentsExpired { partition, .. }
            | Note::SegmentsOverSize { partition, .. }
            | Note::RemoteSegmentsDeleted { partition, .. }
            | Note::LogCleaned { partition, .. } => self.entry(partition).apply_removals(sim, broker, at),
            _ => {}
        }
    }

    /// Finds out what a broker has lost by stopping, starting or deleting a replica.
    pub(super) fn check_disk(&mut self, sim: &Sim, broker: NodeId, origin: Origin) {
        for partition in &mut self.0 {
            let log = partition.log_on(sim, broker);
            if log.is_none() && partition.replicas.contains_key(&broker) {
                partition.check_deletion(sim, origin.at);
            }
            partition.shorten(sim, broker, log.map_or(0, |log| log.leo().0), origin);
        }
    }
}

impl Partition {
    fn log_on<'a>(&self, sim: &'a Sim, broker: NodeId) -> Option<&'a ReplicaLog> {
        sim.world().slot(broker)?.surviving_log(self.id)
    }

    fn seed(&mut self, sim: &Sim, at: Position) {
        let logs = self.replicas.keys().filter_map(|&broker| Some((broker, self.log_on(sim, broker)?)));
        let epoch_led = |broker| {
            let state = sim.world().process(broker)?.broker()?.replicas.partition(self.id)?;
            state.is_leader().then_some(state.leader_epoch)
        };
        let rank = |&(broker, log): &(NodeId, &ReplicaLog)| {
            (log.latest_epoch().max(epoch_led(broker)), epoch_led(broker), log.leo())
        };
        let Some((leader, log)) = logs.max_by_key(rank) else { return };
        self.epoch = rank(&(leader, log)).0.unwrap_or_default();
        self.leader = Some(leader);
        self.contents.end = log.log_start().0;
        let remote = sim.world().remote.iter().flat_map(|tier| tier.segments(self.id));
        for segment in remote.filter(|segment| segment.is_readable() && segment.matches(log)) {
            self.contents.extend(sim, &segment.files, at);
        }
        self.contents.extend(sim, log, at);
        self.longest_copy(sim);
        self.apply_removals(sim, leader, at);
        self.check_deletion(sim, at);
    }

    /// Makes this leader's log the partition's contents.
    fn follow(&mut self, sim: &Sim, successor: NodeId, epoch: LeaderEpoch, at: Position) {
        let Some(log) = self.log_on(sim, successor) else { return };
        let common_end = self.compare(sim, successor);
        let never_copied = if self.unclean_leader.take_if(|leader| *leader == successor).is_some() {
            Some(HarmCause::UncleanElection { successor })
        } else {
            let previous = self.leader.filter(|leader| *leader != successor);
            previous.map(|leader| HarmCause::Unreplicated { leader, successor })
        };
        let missing = self.replicas.entry(successor).or_default().losses.parts(common_end..self.contents.end);
        for (offsets, loss) in missing.into_iter().rev() {
            self.truncate(offsets.start, Origin { at, cause: loss.map_or(never_copied, |loss| loss.cause) });
        }
        self.leader = Some(successor);
        self.epoch = epoch;
        self.contents.extend(sim, log, at);
        self.replicas.entry(successor).or_default().common_end = self.contents.end;
        if self.is_deleted {
            self.contents.delete_before(self.contents.end, at);
        }
    }

    /// A copy that was in flight brings back the records that the leader has lost by stopping, or with its disk.
    fn on_copy(&mut self, sim: &Sim, leader: NodeId, follower: NodeId, at: Position) {
        if self.compare(sim, follower) == self.contents.end
            && self.leader == Some(leader)
            && (sim.world().process(leader).is_none() || self.log_on(sim, leader).is_none())
            && let Some(log) = self.log_on(sim, follower)
        {
            self.contents.extend(sim, log, at);
            self.compare(sim, follower);
        }
    }

    fn on_stale_append(&mut self, sim: &Sim, leader: NodeId, base: Offset, at: Position) {
        let Some(replica) = self.log_on(sim, leader) else { return };
        let cause = self.leader.map(|successor| HarmCause::StaleLeader { leader, successor });
        for (_, entry) in replica.log.series(base, replica.leo()) {
            self.contents.discover(sim, &entry.body);
            self.contents.records.update(ids_of(&entry.body), &|status| {
                // A batch that was given up in transit is not lost a second time, but it has arrived after all.
                let at = status.loss().map_or(at, |(_, earlier)| earlier.at);
                status.set_absent(Origin { at, cause });
            });
        }
    }

    /// Updates and returns the offset up to which a broker has the partition's records.
    fn compare(&mut self, sim: &Sim, broker: NodeId) -> u64 {
        let log = self.log_on(sim, broker);
        let replica = self.replicas.entry(broker).or_default();
        replica.common_end = log.map_or(0, |log| self.contents.common_end(log, replica.common_end));
        replica.common_end
    }

    /// The offset up to which any disk or the remote storage has the partition's records.
    fn longest_copy(&mut self, sim: &Sim) -> u64 {
        let remote = sim.world().remote.iter().flat_map(|tier| tier.segments(self.id));
        let uploaded =
            remote.filter(|segment| segment.is_readable()).map(|segment| segment.offsets().end.0).max();
        let brokers: Vec<NodeId> = self.replicas.keys().copied().collect();
        brokers.into_iter().map(|broker| self.compare(sim, broker)).chain(uploaded).max().unwrap_or(0)
    }

    /// Notes that a broker's log was cut off at `end`. The partition loses the records that had no other copy.
    fn shorten(&mut self, sim: &Sim, broker: NodeId, end: u64, origin: Origin) {
        let Some(replica) = self.replicas.get_mut(&broker).filter(|replica| end < replica.common_end) else {
            return;
        };
        replica.losses.set(end..replica.common_end, origin);
        replica.common_end = end;
        let longest = self.longest_copy(sim);
        if longest < self.contents.end && !self.is_deleted {
            self.truncate(longest, origin);
        }
    }

    fn truncate(&mut self, end: u64, origin: Origin) {
        self.contents.truncate(end, origin);
        for replica in self.replicas.values_mut() {
            replica.common_end = replica.common_end.min(end);
            replica.losses.clear(end..u64::MAX);
        }
        self.readers.values_mut().for_each(|progress| progress.truncate(end));
    }

    fn apply_removals(&mut self, sim: &Sim, broker: NodeId, at: Position) {
        if self.leader == Some(broker)
            && let Some(log) = self.log_on(sim, broker)
        {
            self.contents.compact(log, at);
            self.contents.delete_before(log.log_start().0, at);
        }
    }

    fn check_deletion(&mut self, sim: &Sim, at: Position) {
        if sim.world().is_topic_deleted(self.id.topic) {
            self.is_deleted = true;
            self.contents.delete_before(self.contents.end, at);
        }
    }
}
