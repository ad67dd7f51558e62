//! A broker's group coordinator, which serves the groups whose `__consumer_offsets` partition the broker leads.
//!
//! Leading a partition of that topic is all it takes to be a coordinator. Group changes are appended to the partition's
//! log like a produce with acks=all, and responses wait until they commit, so the next leader loads the same groups
//! from its log. Invariants: a response is sent only after all earlier writes are committed; a broker that loses
//! leadership responds with `NOT_COORDINATOR` and unloads the groups.
//!
//! Reading order: this file (the lifecycle of a partition's groups); `requests`; [`groups`] (persistence and replay);
//! [`changes`] (notes); `admin` (deleting groups, resetting offsets); `delete_offsets`; `transactions`
//! (transactional offset commits).
//! Source: `CoordinatorRuntime`, `GroupCoordinatorService`, `GroupCoordinatorShard`, `CoordinatorLoaderImpl`.
//!
//! Left out: a failed append rolls back only the request that caused it (a SyncGroup that the log rejects starts no
//! rebalance, but one that does not commit in time does); an unused group is never deleted; static members and
//! nonexistent topics are supported by [`super::classic`] but not by the simulated clients.

mod admin;
pub mod changes;
mod delete_offsets;
pub mod groups;
mod requests;
mod transactions;

pub use requests::partition_of;

use self::changes::Cause;
use self::groups::{Group, Members};
use super::assign::Catalogue;
use super::record::{GroupRecord, Kind};
use crate::alarms::Alarms;
use crate::config::Settings;
use crate::id::{Correlation, LeaderEpoch, NodeId, Offset, Text, TopicPartition};
use crate::metadata::image::Image;
use crate::node::{Effect, Out, Subsystem, Timer};
use crate::note::Note;
use crate::record::{Record, RecordAttributes};
use crate::replication::ReplicaManager;
use crate::short::ShortMap;
use crate::time::{Span, Time};
use crate::wire::{ErrorCode, GroupMessage, Message};
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem;
use serde::Serialize;

pub use crate::replication::cleaner::OFFSETS_TOPIC;

/// The maximum number of partitions of `__consumer_offsets`.
pub const MAX_OFFSETS_PARTITIONS: u32 = 50;

/// The simulated time that a new coordinator takes to load the log.
const LOAD_TIME: Span = Span::millis(10);

/// The groups of one partition that this broker leads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Shard {
    /// The leader epoch.
    pub epoch: LeaderEpoch,
    /// When loading finishes; `None` once the log is loaded.
    pub loading: Option<Time>,
    /// The offset up to which the log was loaded.
    pub loaded: Offset,
    /// The groups by name.
    pub groups: ShortMap<Text, Group>,
    /// Responses that wait for earlier writes to commit.
    pub deferred: VecDeque<Deferred>,
}

/// The deadline that marks a deferred response as timed out and already answered. The entry stays in the queue because
/// its write is still uncommitted and must not be exposed.
const ANSWERED: Time = Time(u64::MAX);

/// A deferred response (`DeferredEvent`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Deferred {
    /// The high watermark that it waits for.
    pub required: Offset,
    /// When it times out (`offsets.commit.timeout.ms`).
    pub deadline: Time,
    /// The recipient.
    pub to: NodeId,
    /// The correlation id of the request.
    pub correlation: Correlation,
    /// The response.
    pub message: GroupMessage,
}

/// The coordinator of one broker.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct GroupCoordinator {
    me: NodeId,
    settings: Arc<Settings>,
    /// The partition count of `__consumer_offsets`; `None` to take it from the metadata.
    partitions: Option<u16>,
    /// The loaded state, by `__consumer_offsets` partition.
    pub shards: ShortMap<TopicPartition, Shard>,
    alarms: Alarms,
}

/// The parts of the broker that the coordinator uses.
#[derive(Debug)]
pub struct Host<'a> {
    /// The metadata.
    pub image: &'a Image,
    /// The logs.
    pub replicas: &'a mut ReplicaManager,
}

impl GroupCoordinator {
    /// Creates a coordinator with no partitions.
    pub fn new(me: NodeId, settings: Arc<Settings>) -> GroupCoordinator {
        GroupCoordinator {
            me,
            settings,
            partitions: None,
            shards: ShortMap::new(),
            alarms: Alarms::default(),
        }
    }

    /// Configures the coordinator for ZooKeeper mode, where a broker may learn of some partitions before others. It
    /// relies on `offsets.topic.num.partitions`, as `GroupMetadataManager` does from startup.
    #[must_use]
    pub(crate) fn on_zookeeper(mut self) -> GroupCoordinator {
        self.partitions = Some(self.settings.offsets_topic_num_partitions.min(MAX_OFFSETS_PARTITIONS) as u16);
        self
    }

    /// Loads or unloads `__consumer_offsets` partitions after the replicas have applied new metadata (`onElection`,
    /// `onResignation`).
    pub(crate) fn on_metadata(
        &mut self,
        now: Time,
        host: &Host<'_>,
        changed: &[TopicPartition],
        out: &mut Out,
    ) {
        for &id in changed {
            let topic = host.image.topics.get(&id.topic);
            let is_other = topic.is_none_or(|topic| topic.name.as_str() != OFFSETS_TOPIC);
            if is_other && !self.shards.contains_key(&id) {
                continue;
            }
            let partition = host.replicas.partition(id).filter(|partition| partition.is_leader());
            let epoch = partition.map(|partition| partition.leader_epoch);
            let known = self.shards.get(&id).map(|shard| shard.epoch);
            if epoch == known {
                continue;
            }
            self.unload(id, out);
            if let Some(epoch) = epoch {
                let loading = Some(now + LOAD_TIME);
                let shard = Shard { epoch, loading, ..Shard::default() };
                self.shards.insert(id, shard);
            }
        }
    }

    fn unload(&mut self, id: TopicPartition, out: &mut Out) {
        let Some(mut shard) = self.shards.remove(&id) else { return };
        let error = ErrorCode::NotCoordinator;
        for deferred in shard.deferred.into_iter().filter(Deferred::waits) {
            let message = refused(&deferred.message, error);
            out.respond(deferred.to, deferred.correlation, Message::Group(message.into()));
        }
        shard.groups.values_mut().for_each(|group| group.give_up(error, out));
        out.note(Note::CoordinatorUnloaded { partition: id, groups: shard.groups.len() as u32 });
    }

    /// Whether this message is for the group coordinator.
    pub(crate) const fn handles_message(message: &Message) -> bool {
        matches!(message.part(), Subsystem::Groups)
    }

    /// Handles the timer: expires sessions, join phases and deferred responses, and finishes loading logs.
    pub(crate) fn on_timer(&mut self, now: Time, host: &mut Host<'_>, out: &mut Out) {
        self.alarms.fired(Timer::GroupCoordinator);
        let ids: Vec<TopicPartition> = self.shards.keys().copied().collect();
        for id in ids {
            let Some(shard) = self.shards.get_mut(&id) else { continue };
            if let Some(until) = shard.loading {
                if until <= now {
                    self.load(now, id, host, out);
                }
                continue;
            }
            shard.expire(now, out);
            let due = |group: &Group| group.next_deadline().is_some_and(|deadline| deadline <= now);
            let groups: Vec<Text> =
                shard.groups.iter().filter(|(_, group)| due(group)).map(|(&name, _)| name).collect();
            for name in groups {
                self.on_group_time(now, id, name, host, out);
            }
        }
    }

    /// Ends this consumer's session early. Returns whether it had one.
    pub(crate) fn expire_member(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        consumer: NodeId,
        out: &mut Out,
    ) -> bool {
        let mut affected = Vec::new();
        for (&id, shard) in self.shards.iter_mut() {
            for (&name, group) in shard.groups.iter_mut() {
                if group.end_session(consumer, now) {
                    affected.push((id, name));
                }
            }
        }
        for &(id, name) in &affected {
            self.on_group_time(now, id, name, host, out);
        }
        !affected.is_empty()
    }

    fn on_group_time(
        &mut self,
        now: Time,
        id: TopicPartition,
        name: Text,
        host: &mut Host<'_>,
        out: &mut Out,
    ) {
        let settings = Arc::clone(&self.settings);
        let Some(group) = self.group(id, name) else { return };
        let before = group.clone();
        if group.store_expired(now) {
            group.on_stored(now, ErrorCode::CoordinatorNotAvailable, &settings, out);
        }
        let mut inner = Out { dice: mem::take(&mut out.dice), ..Out::default() };
        match &mut group.members {
            Members::Nobody => {}
            Members::Classic(group) => group.on_time(now, &settings, &mut inner),
            Members::Consumer(group) => {
                group.on_time(now);
            }
        }
        out.dice = mem::take(&mut inner.dice);
        let partitions = group.expire_offsets(now, &settings);
        if partitions > 0 {
            let retention = settings.offsets_retention;
            out.note(Note::OffsetsExpired { group: name, partitions, retention });
        }
        changes::note_changes(name, &before, group, Cause::Time, out);
        let written = self.write(now, id, name, host, out);
        // If the write fails, the next one includes these changes.
        self.defer(now, id, written.unwrap_or(None), inner, out);
    }

    fn group(&mut self, id: TopicPartition, name: Text) -> Option<&mut Group> {
        self.shards.get_mut(&id)?.groups.get_mut(&name)
    }

    /// Replays the whole log (`CoordinatorLoaderImpl.load`).
    fn load(&mut self, now: Time, id: TopicPartition, host: &Host<'_>, out: &mut Out) {
        let Some(shard) = self.shards.get_mut(&id) else { return };
        shard.loading = None;
        let mut records = 0;
        if let Some(replica) = host.replicas.disk.replicas.get(&id) {
            shard.loaded = replica.log.end();
            for (_, record) in replica.records(replica.log.start(), replica.log.end()) {
                let producer = record.stamp.producer_id;
                if record.is_control() {
                    let commit = !record.marks.has(RecordAttributes::ABORT);
                    for (&name, group) in &mut shard.groups {
                        group.end_transaction(now, name, producer, commit);
                    }
                    continue;
                }
                let Some((name, fact)) = GroupRecord::decode(record) else { continue };
                records += 1;
                if record.is_transactional() {
                    let group = shard.groups.entry(name).or_default();
                    group.transactional.entry(producer).or_default().push(fact);
                    continue;
                }
                if fact.kind == Kind::Deleted {
                    shard.groups.remove(&name);
                } else {
                    shard.groups.entry(name).or_default().apply(name, fact);
                }
            }
        }
        let topics = catalogue(host.image);
        shard.groups.values_mut().for_each(|group| group.begin(now, &topics, &self.settings));
        out.note(Note::CoordinatorLoaded {
            partition: id,
            epoch: shard.epoch,
            groups: shard.groups.len() as u32,
            records,
        });
    }

    /// Appends a group's changes. Returns the log end offset that must commit, if anything was written.
    fn write(
        &mut self,
        now: Time,
        id: TopicPartition,
        name: Text,
        host: &mut Host<'_>,
        out: &mut Out,
    ) -> Result<Option<Offset>, ErrorCode> {
        let me = self.me;
        let settings = Arc::clone(&self.settings);
        let Some(group) = self.group(id, name) else { return Ok(None) };
        group.schedule_expiration(now, &settings);
        let (facts, sections) = group.unwritten();
        if facts.is_empty() {
            return Ok(None);
        }
        let records: Vec<Record> = facts.iter().map(|fact| fact.encode(name, me)).collect();
        let end = host.replicas.append_as_leader(now, host.image, id, records, out)?;
        group.written = sections;
        Ok(Some(end))
    }

    /// Sends the responses in `inner`, either immediately or once all writes are committed.
    fn defer(&mut self, now: Time, id: TopicPartition, end: Option<Offset>, inner: Out, out: &mut Out) {
        let waits_for_loaded = !self.settings.features.coordinator_tells_uncommitted;
        let Some(shard) = self.shards.get_mut(&id) else { return };
        let required = shard.required(end, waits_for_loaded);
        let deadline = now + self.settings.offsets_commit_timeout;
        for effect in inner.effects {
            match (effect, required) {
                (Effect::Send { to, correlation, message: Message::Group(message) }, Some(required)) => {
                    let message = *message;
                    shard.deferred.push_back(Deferred { required, deadline, to, correlation, message });
                }
                (effect, _) => out.effects.push(effect),
            }
        }
    }

    /// Called after every broker input. Sends the responses whose writes have committed and resets the timer.
    pub(crate) fn on_progress(&mut self, now: Time, replicas: &ReplicaManager, out: &mut Out) {
        if self.shards.is_empty() {
            return self.alarms.set(Timer::GroupCoordinator, None, now, out);
        }
        for (id, shard) in &mut self.shards {
            let hw = replicas.partition(*id).map_or(Offset(0), |partition| partition.hw);
            while shard.deferred.front().is_some_and(|deferred| deferred.required <= hw) {
                let Some(deferred) = shard.deferred.pop_front() else { break };
                if deferred.waits() {
                    out.respond(deferred.to, deferred.correlation, Message::Group(deferred.message.into()));
                }
            }
            for (&name, group) in shard.groups.iter_mut().filter(|(_, group)| group.is_stored(hw)) {
                let before = group.clone();
                group.on_stored(now, ErrorCode::None, &self.settings, out);
                changes::note_changes(name, &before, group, Cause::Request, out);
            }
        }
        let next = self.shards.values().filter_map(Shard::next_deadline).min();
        self.alarms.set(Timer::GroupCoordinator, next, now, out);
    }
}

impl Deferred {
    /// Whether the requester is still waiting for a response.
    fn waits(&self) -> bool {
        self.deadline != ANSWERED
    }
}

impl Shard {
    /// The high watermark that a response waits for: the end of its own write, or else of the previous write.
    fn required(&self, end: Option<Offset>, waits_for_loaded: bool) -> Option<Offset> {
        let before = || self.deferred.back().map(|last| last.required);
        end.or_else(before).or_else(|| waits_for_loaded.then_some(self.loaded))
    }

    /// Fails the responses that timed out. The last of them stays in the queue, because read-only responses wait for
    /// earlier writes even if those timed out (in `CoordinatorRuntime`, a write timeout leaves `deferredEventQueue`
    /// unchanged).
    fn expire(&mut self, now: Time, out: &mut Out) {
        for late in self.deferred.iter_mut().filter(|deferred| deferred.deadline <= now) {
            late.deadline = ANSWERED;
            let message = refused(&late.message, ErrorCode::CoordinatorNotAvailable);
            out.respond(late.to, late.correlation, Message::Group(message.into()));
        }
        while self.deferred.len() > 1 && self.deferred.front().is_some_and(|deferred| !deferred.waits()) {
            self.deferred.pop_front();
        }
    }

    fn next_deadline(&self) -> Option<Time> {
        let groups = self.groups.values().filter_map(Group::next_deadline);
        let waiting =
            self.deferred.iter().find(|deferred| deferred.waits()).map(|deferred| deferred.deadline);
        groups.chain(waiting).chain(self.loading).min()
    }
}

/// The topics in the metadata image.
fn catalogue(image: &Image) -> Catalogue {
    let mut topics: Catalogue = image.topics.iter().map(|(&id, topic)| (id, (topic.name, 0))).collect();
    for partition in image.partitions.keys() {
        if let Some((_, count)) = topics.get_mut(&partition.topic) {
            *count += 1;
        }
    }
    topics
}

/// An error response of the same type.
pub(super) fn refused(answer: &GroupMessage, error: ErrorCode) -> GroupMessage {
    requests::refusal(answer, error)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: `CoordinatorRuntime.CoordinatorWriteEvent`, `CoordinatorReadEvent`: a timeout completes the event, not
    /// the deferred event queue.
    #[test]
    fn a_response_waits_for_an_earlier_write_even_if_that_write_timed_out() {
        let waits = |correlation, required| Deferred {
            required: Offset(required),
            deadline: Time(5),
            to: NodeId::consumer(1),
            correlation: Correlation(correlation),
            message: GroupMessage::HeartbeatResponse(ErrorCode::None),
        };
        let deferred = VecDeque::from([waits(1, 3), waits(2, 4)]);
        let mut shard = Shard { deferred, ..Shard::default() };
        let mut out = Out::default();
        shard.expire(Time(5), &mut out);
        assert_eq!(out.effects.len(), 2, "both requests get a response");
        assert_eq!(shard.deferred.back().map(|last| last.required), Some(Offset(4)));
        assert_eq!((shard.deferred.len(), shard.next_deadline()), (1, None));
        shard.expire(Time(6), &mut out);
        assert_eq!(out.effects.len(), 2, "no request gets a second response");
    }

    /// Source: `CoordinatorLoaderImpl` reads to the log end, and the deferred event queue is empty afterwards.
    #[test]
    fn a_read_only_response_may_expose_loaded_but_uncommitted_state() {
        let shard = Shard { loaded: Offset(7), ..Shard::default() };
        assert_eq!(shard.required(None, false), None, "as in Kafka");
        assert_eq!(shard.required(None, true), Some(Offset(7)), "with the fix");
        assert_eq!(shard.required(Some(Offset(9)), true), Some(Offset(9)));
    }
}
