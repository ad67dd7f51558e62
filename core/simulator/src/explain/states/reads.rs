//! The path of a read. In a group, it starts at the member that has the partition.

use super::{Backlog, Probe, Remedy, Sample, State, Status};
use crate::view::member_node;
use crate::world::{Slot, World};
use alloc::vec::Vec;
use kraftscope_protocol::client::Consumer;
use kraftscope_protocol::client::subscription::Position;
use kraftscope_protocol::group::coordinator::groups::Members;
use kraftscope_protocol::group::coordinator::partition_of;
use kraftscope_protocol::id::{NodeId, Offset, Text, TopicPartition};
use kraftscope_protocol::process::Process;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::{Span, Timestamp};

/// A transaction of a steady workload is open for less than this.
const LONG_TRANSACTION: Span = Span::secs(10);

/// A member of a group, as its coordinator knows it.
struct Member {
    node: NodeId,
    has_partition: bool,
    /// Whether the coordinator can still get heartbeats with this member's id.
    is_heard: bool,
    /// Whether its process runs with another member id.
    is_former: bool,
}

/// The consumer in a process, which can also be the input of a producer.
pub(crate) fn consumer_in(slot: &Slot) -> Option<&Consumer> {
    match slot.process.as_ref()? {
        Process::Consumer(consumer) => Some(consumer),
        Process::Producer(producer) => Some(&producer.processor.as_ref()?.consumer),
        _ => None,
    }
}

/// The process that a member id was given to. The input of a producer has the id of the consumer with its number.
pub(crate) fn member_process(world: &World, group: Text, member: Text) -> Option<NodeId> {
    let node = member_node(member)?;
    let mut producers = world.genesis.producer_ids().zip(&world.genesis.producers);
    let processor = producers.find(|(id, spec)| {
        id.number() == node.number() && spec.reads.as_ref().is_some_and(|input| input.group == Some(group))
    });
    Some(processor.map_or(node, |(id, _)| id))
}

impl Probe<'_> {
    /// Without a client, the read goes straight to the end of the leader's log.
    pub(crate) fn read(&self, client: Option<NodeId>, partition: TopicPartition) -> Sample {
        let Some(id) = client else {
            let at =
                |node| self.refusal(node, partition, true).unwrap_or_else(|| self.watermark(node, partition));
            return Sample::idle(self.at_leader(partition, at), None);
        };
        let Some(consumer) = self.running_consumer(id) else {
            return Sample::idle(State::ClientDown, client);
        };
        if self.is_unaware(consumer, partition) {
            return self.unknown(partition, client);
        }
        let position = consumer.positions.get(&partition).copied().unwrap_or_default();
        let status = self.fetch(consumer, partition, &position);
        Sample { status, client, backlog: self.unread(consumer, partition, &position) }
    }

    pub(crate) fn group_read(&self, group: Text, partition: TopicPartition) -> Sample {
        let running = self.running_members(group);
        // A member keeps the position of a partition that it is about to revoke, but no longer fetches it.
        let owners =
            running.clone().filter(|it| it.positions.contains_key(&partition) && !it.is_revoking(partition));
        // A member that has been removed can still believe that it has the partition. The group reads as long as any
        // owner does; among equals, the latest epoch marks the real one.
        let best = owners
            .map(|owner| (self.read(Some(owner.id), partition), owner.membership.as_ref().map(|it| it.epoch)))
            .max_by_key(|(sample, epoch)| (!sample.status.is_stopped(), *epoch));
        match (best.map(|(sample, _)| sample), running.count()) {
            (_, 0) => Sample::idle(State::ClientDown, None),
            (None, _) if self.running_members(group).all(|it| self.is_unaware(it, partition)) => {
                self.unknown(partition, None)
            }
            // A single member has no other to hand the partition to.
            (Some(sample), 1) => sample,
            // An unreachable or busy owner can lose the partition to another member, which `handover` examines.
            (Some(sample), _) if !matches!(sample.status.state, State::Unreachable(_) | State::Busy) => {
                sample
            }
            (stuck, _) => self.handover(group, partition, stuck),
        }
    }

    /// Whether a consumer knows the topic with fewer partitions. No error makes it ask again.
    fn is_unaware(&self, consumer: &Consumer, partition: TopicPartition) -> bool {
        let metadata = &consumer.network.metadata;
        // Counting visits every partition of the topic.
        !metadata.partitions.contains_key(&partition)
            && (1..=partition.partition).contains(&metadata.partition_count(partition.topic))
    }

    /// Nobody misses an unknown partition while it is empty.
    fn unknown(&self, partition: TopicPartition, client: Option<NodeId>) -> Sample {
        let log = self.leader(partition).and_then(|leader| self.log(leader, partition)).map(|it| &it.log);
        if log.is_none_or(|log| log.series(log.start(), log.end()).all(|(_, entry)| entry.body.is_no_op())) {
            return Sample::idle(State::Works, client);
        }
        let state = State::UnknownPartition;
        Sample { backlog: Some(Backlog { first: 0, suspect: state }), ..Sample::idle(state, client) }
    }

    /// The running consumers of a group, in the order of their slots.
    fn running_members(&self, group: Text) -> impl Iterator<Item = &Consumer> + Clone {
        let slots = &self.world.slots;
        let groups = self.group_slots.get_or_init(|| {
            let mut groups: ShortMap<Text, Vec<usize>> = ShortMap::new();
            for (index, slot) in slots.iter().enumerate() {
                let running = consumer_in(slot).filter(|consumer| self.is_up(consumer.id));
                if let Some(name) = running.and_then(|consumer| consumer.spec.group) {
                    groups.entry(name).or_default().push(index);
                }
            }
            groups
        });
        let own = groups.get(&group).map_or(&[][..], Vec::as_slice);
        own.iter().filter_map(move |&index| consumer_in(&slots[index]))
    }

    /// How far a group is from giving a partition to a member that can read it.
    fn handover(&self, group: Text, partition: TopicPartition, stuck: Option<Sample>) -> Sample {
        // No member gets a partition of a deleted topic, which would look like an endless rebalance.
        if self.truth.is_some_and(|image| image.is_deleted(partition.topic)) {
            return Sample::idle(State::Deleted, None);
        }
        let Some(members) = self.group_members(group, partition) else {
            return stuck.unwrap_or(Sample::idle(State::Coordinator, None));
        };
        let session = |member: &Member| (!member.is_heard).then_some(Remedy::Session(member.node));
        match (members.iter().find(|member| member.has_partition), stuck) {
            // The coordinator still assigns the partition to the stuck member, so no handover has begun.
            (Some(owner), Some(sample)) if sample.client == Some(owner.node) => {
                Sample { status: sample.status.state.until(session(owner)), ..sample }
            }
            // The coordinator knows no member, so it is not rebalancing.
            (_, Some(sample)) if members.is_empty() => sample,
            // A busy owner that is revoking the partition has no sample, but cannot release it until it polls.
            (Some(owner), _) if self.running_consumer(owner.node).is_some_and(|it| self.is_busy(it)) => {
                Sample::idle(State::Busy.until(session(owner)), Some(owner.node))
            }
            (Some(owner), _) if !self.is_up(owner.node) => {
                Sample::idle(State::OwnerDown(owner.node).until(session(owner)), Some(owner.node))
            }
            (Some(owner), _) if owner.is_former => {
                Sample::idle(State::OldMember(owner.node).until(session(owner)), Some(owner.node))
            }
            // A rebalance can wait for the session of any silent member, not only for the owner's.
            _ => Sample::idle(State::Rebalance.until(members.iter().find_map(session)), None),
        }
    }

    /// `None` if the group has no coordinator that can store a change, or no running member knows and reaches it. The
    /// group then waits for its coordinator, and not for a rebalance.
    fn group_members(&self, name: Text, partition: TopicPartition) -> Option<Vec<Member>> {
        let offsets = partition_of(self.truth?, name)?;
        if self.write(None, offsets).status.is_stopped() {
            return None;
        }
        let coordinator = self.leader(offsets)?;
        self.running_members(name).find(|consumer| {
            let known =
                consumer.membership.as_ref().filter(|it| it.group == name).and_then(|it| it.coordinator);
            known == Some(coordinator) && self.connects(consumer.id, coordinator)
        })?;
        let member = |id: Text, assignment: &[TopicPartition]| {
            let node = member_process(self.world, name, id)?;
            let own = self.running_consumer(node).and_then(|consumer| consumer.membership.as_ref());
            // A restarted consumer has another member id, so the old member's session expires although its node is up.
            let is_heard = own.is_some_and(|own| own.member == id) && self.connects(node, coordinator);
            let is_former = own.is_some_and(|own| own.member != id);
            Some(Member { node, has_partition: assignment.contains(&partition), is_heard, is_former })
        };
        let group = self.broker(coordinator)?.groups.shards.get(&offsets)?.groups.get(&name);
        Some(match group.map(|group| &group.members) {
            None | Some(Members::Nobody) => Vec::new(),
            Some(Members::Classic(group)) => {
                group.members.iter().filter_map(|(id, it)| member(*id, &it.assignment)).collect()
            }
            Some(Members::Consumer(group)) => {
                group.members.iter().filter_map(|(id, it)| member(*id, &it.assigned)).collect()
            }
        })
    }

    /// Whether the application has stopped polling. One that takes time for each record is at work after every poll
    /// that returns records, which is `Processing` and not a stop.
    fn is_busy(&self, consumer: &Consumer) -> bool {
        consumer.pace.record_time == Span::ZERO && self.world.time_at(consumer.id) < consumer.work.until
    }

    fn running_consumer(&self, id: NodeId) -> Option<&Consumer> {
        self.world.slot(id).filter(|slot| self.is_up(slot.id)).and_then(consumer_in)
    }

    fn fetch(&self, consumer: &Consumer, partition: TopicPartition, position: &Position) -> Status {
        let id = consumer.id;
        let now = self.world.time_at(id);
        let requests =
            consumer.fetches.iter().filter(|fetch| fetch.partitions.iter().any(|it| it.0 == partition));
        let asked = requests.map(|request| request.node);
        // A poll that fails on a record also makes the application wait, which would be reported as `Busy` below.
        if position.paused || consumer.pace.is_stuck() {
            return State::ClientFailed.into();
        }
        // Buffered records reach the application whatever has happened to the broker.
        if consumer.pace.record_time > Span::ZERO && consumer.pace.has_buffered(partition) {
            return State::Processing.into();
        }
        // A busy consumer sends no fetch, but still consumes the response to an earlier one.
        if self.is_busy(consumer) && asked.clone().next().is_none() {
            return State::Busy.into();
        }
        // A delayed response arrives even if its sender has failed since, so this comes before the broker's state.
        if let Some(node) = asked.clone().find(|node| self.is_arriving(*node, id)) {
            return self.delay(node, State::SlowLink(node)).into();
        }
        let target = position.read_replica(now).or(consumer.network.metadata.leader(partition));
        let at = |node| self.serves(consumer, node, partition, position);
        for node in target.into_iter().chain(asked.clone()) {
            let status = at(node);
            // A replaced leader that cannot commit still answers fetches without an error. Once the consumer has read
            // all that it has, that would count as `Works` while the new leader's records go unread. A read replica is
            // exempt, because it is not meant to be the leader.
            let is_replaced = position.preferred.is_none() && self.leader(partition) != Some(node);
            let has_more = self.replica(node, partition).map(|replica| replica.hw) > position.offset;
            let is_exhausted = is_replaced && !has_more && self.commit(node, partition, false).is_stopped();
            if !status.is_stopped() && !is_exhausted {
                return Status::from(self.reception(
                    consumer,
                    node,
                    position,
                    asked.clone().any(|it| it == node),
                ))
                .or_worse(status);
            }
            // The consumer stays with its read replica until a fetch fails, so a healthy leader does not help it.
            if position.preferred.is_some() && !self.connects(id, node) {
                return State::Unreachable(node).into();
            }
        }
        let status = self.at_leader(partition, at);
        // If the true leader works, the consumer's metadata is outdated. A failed connection makes it ask for an
        // update, so it then no longer waits for the former leader.
        let is_awaited =
            |node: NodeId| consumer.network.connections.get(&node).is_some_and(|it| it.failures == 0);
        match target {
            _ if status.is_stopped() || status.state == State::Deleted => status,
            Some(former) if is_awaited(former) && self.misleads(id, former, partition) => {
                State::OldLeader(former).into()
            }
            _ => State::Discovery.into(),
        }
    }

    /// What a fetch meets at this broker.
    fn serves(
        &self,
        consumer: &Consumer,
        node: NodeId,
        partition: TopicPartition,
        position: &Position,
    ) -> Status {
        let is_linked = self.connects(consumer.id, node);
        // A read replica is a follower, which `refusal` would report as a leader that is being elected.
        let is_read_replica = is_linked && position.preferred.is_some_and(|(replica, _)| replica == node);
        if !is_read_replica && let Some(refusal) = self.refusal(node, partition, is_linked) {
            return refusal;
        }
        let link = Status::from(if self.is_slow(consumer.id, node) {
            self.delay(node, State::SlowLink(node))
        } else {
            State::Works
        });
        // Records that are already readable get through, whatever holds up the later ones.
        if position.offset < self.readable_end(consumer, node, partition) {
            link
        } else if consumer.reads_committed() && self.has_long_transaction(node, partition) {
            State::OpenTransaction.into()
        } else if is_read_replica {
            // A follower learns its high watermark from the leader, so the leader's obstacles apply. If only the
            // follower is behind, `unread` names it.
            link.or_worse(self.read(None, partition).status)
        } else {
            link.or_worse(self.watermark(node, partition))
        }
    }

    /// What keeps the uncommitted records of a leader, if it has any, from becoming readable.
    fn watermark(&self, leader: NodeId, partition: TopicPartition) -> Status {
        let is_complete =
            self.log_end(leader, partition) == self.replica(leader, partition).map(|replica| replica.hw);
        let status = self.commit(leader, partition, false);
        // With every record committed, a consumer has nothing to wait for. The stop is then only one of the writes.
        if is_complete && status.is_stopped() { State::Works.into() } else { status }
    }

    /// What holds up the consumer, although this broker would serve it.
    fn reception(&self, consumer: &Consumer, node: NodeId, position: &Position, is_fetching: bool) -> State {
        let state = self.connection(consumer.id, &consumer.network, node);
        let is_backing_off = position.retry_at > self.world.time_at(consumer.id);
        // A fetch that is not in the network is lost only if the broker does not hold it. It can wait there for remote
        // storage, for a Raft group's confirmation, or for records. Only the last is traced to this consumer; the other
        // two rule out the diagnosis for all.
        let is_lost = consumer.fetches.iter().any(|fetch| fetch.node == node)
            && self.is_quiet(consumer.id, node)
            && self.broker(node).is_some_and(|broker| {
                let replicas = &broker.replicas;
                self.world.remote.is_none()
                    && replicas.rafts().is_none_or(|rafts| rafts.reads().keys_end() == 0)
                    && replicas.delayed_fetches().iter().all(|(_, fetch)| fetch.from != consumer.id)
            });
        match state {
            State::Works if is_lost => State::NoResponse(node),
            // A fetch that is already in flight can still bring records while the consumer waits for metadata.
            State::Works if position.awaits_update && !is_fetching => State::Discovery,
            // `retry_at` is also in the future while a validation is in flight, which is not a backoff.
            State::Works
                if position.fetchable().is_none() && is_backing_off && self.is_quiet(consumer.id, node) =>
            {
                State::Retry
            }
            _ => state,
        }
    }

    fn readable_end(&self, consumer: &Consumer, node: NodeId, partition: TopicPartition) -> Option<Offset> {
        let hw = self.replica(node, partition)?.hw;
        let log = self.log(node, partition)?;
        Some(if consumer.reads_committed() { log.last_stable_offset(hw) } else { hw })
    }

    /// Whether an open transaction is not just one of a workload, which commits at short intervals.
    fn has_long_transaction(&self, node: NodeId, partition: TopicPartition) -> bool {
        let Some(log) = self.log(node, partition) else {
            return false;
        };
        // The oldest open transaction sets the last stable offset.
        let first =
            log.producers.transactions().open().values().min().and_then(|offset| log.log.record(*offset));
        first.is_some_and(|entry| {
            let is_manual = match self.world.process(entry.body.producer) {
                Some(Process::Producer(it)) => it.spec.interval == Span::ZERO && it.processor.is_none(),
                _ => false,
            };
            // No workload is about to commit for a manual or stopped producer, so those count at once.
            is_manual
                || !self.is_up(entry.body.producer)
                || Timestamp::of(self.world.now).since(entry.body.timestamp) > LONG_TRANSACTION
        })
    }

    fn unread(&self, consumer: &Consumer, partition: TopicPartition, position: &Position) -> Option<Backlog> {
        // The true leader's log is the measure. At a lagging replica, the consumer would seem to have read everything.
        let leader = self.leader(partition)?;
        let end = self.readable_end(consumer, leader, partition)?;
        let next = position.offset.unwrap_or_default();
        let suspect = match position.preferred {
            _ if self.world.remote.is_some() && next < self.log(leader, partition)?.log.start() => {
                State::RemoteRead
            }
            Some((replica, _)) if self.readable_end(consumer, replica, partition) <= Some(next) => {
                State::StaleReplica(replica)
            }
            _ if consumer.pace.record_time > Span::ZERO => State::Processing,
            _ => State::Wait,
        };
        (next < end).then_some(Backlog { first: next.0, suspect })
    }
}
