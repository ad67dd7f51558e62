//! Builds the controller's authoritative metadata by replaying the committed metadata log.
//!
//! Every committed record is replayed once, in log order. Its partition changes are checked against the invariants in
//! [`super::registration`] and passed on to the replicas' ghost state.

use super::batches::Batches;
use super::findings::{Findings, Subject};
use super::registration::{self as registration, ChangeContext};
use super::seen::truth::{PartitionDelta, Truth};
use super::table::InvariantId;
use crate::world::genesis::Genesis;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::LazyCell;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{BrokerEpoch, Incarnation, NodeId, Offset, TopicId};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::process::Broker;
use kraftscope_protocol::record::{MetadataRecord, PartitionRegistration};

/// The information from a committed record that other checks need, as of that record.
#[allow(clippy::large_enum_variant, reason = "only one exists at a time, and it stays `Copy`")]
#[derive(Clone, Copy, Debug)]
pub(super) enum Event {
    PartitionDelta(PartitionDelta),
    Registered(NodeId, Incarnation),
    Deleted(TopicId),
}

impl Truth {
    /// Replays the newly committed records and returns the changes in log order.
    pub(super) fn replay(
        &mut self,
        committed: &Log<MetadataRecord>,
        batches: &Batches,
        genesis: &Genesis,
        findings: &mut Findings,
    ) -> Vec<Event> {
        // Most commits are no-ops, which need no settings.
        let settings = &LazyCell::new(|| genesis.process_settings());
        let mut changed = Vec::new();
        for (offset, entry) in committed.iter(self.next, committed.end()) {
            if batches.begin_at(entry.epoch, offset) {
                self.min_isrs.clear();
                self.unfenced = None;
            }
            if entry.body.says_something() {
                self.equal_images.clear();
            }
            match entry.body {
                MetadataRecord::RegisterBroker { broker, broker_epoch, incarnation, .. } => {
                    self.check_broker_epoch(offset, broker, broker_epoch, &entry.body, findings);
                    self.image.apply(&entry.body);
                    changed.push(Event::Registered(broker, incarnation));
                }
                MetadataRecord::Partition { partition, .. }
                | MetadataRecord::PartitionChange { partition, .. } => {
                    let before = self.image.partitions.get(&partition).copied();
                    let min_isr = self.min_isr(partition.topic, settings);
                    self.image.apply(&entry.body);
                    let Some(&after) = self.image.partitions.get(&partition) else { continue };
                    let change = PartitionDelta { partition, before, after };
                    self.check_registration(&change, min_isr, settings, findings);
                    changed.push(Event::PartitionDelta(change));
                }
                MetadataRecord::ClearElr { topic } => {
                    let partitions = self.image.partitions_with_elr(topic);
                    let min_isr = 1;
                    let before: Vec<PartitionRegistration> =
                        partitions.iter().map(|id| self.image.partitions[id]).collect();
                    self.image.apply(&entry.body);
                    for (partition, before) in partitions.into_iter().zip(before) {
                        let after = self.image.partitions[&partition];
                        let change = PartitionDelta { partition, before: Some(before), after };
                        self.check_registration(&change, min_isr, settings, findings);
                        changed.push(Event::PartitionDelta(change));
                    }
                }
                MetadataRecord::BrokerRegistrationChange { broker, fenced, .. } => {
                    self.image.apply(&entry.body);
                    self.unfenced = (fenced == Some(false)).then_some(broker);
                }
                MetadataRecord::RemoveTopic { topic } => {
                    self.image.apply(&entry.body);
                    changed.push(Event::Deleted(topic));
                }
                MetadataRecord::LeaderChange { .. }
                | MetadataRecord::KRaftVersion { .. }
                | MetadataRecord::Voters { .. }
                | MetadataRecord::NoOp
                | MetadataRecord::SnapshotHeader
                | MetadataRecord::SnapshotFooter
                | MetadataRecord::UnregisterBroker { .. }
                | MetadataRecord::OfflineLogDirs { .. }
                | MetadataRecord::Topic { .. }
                | MetadataRecord::Config { .. }
                | MetadataRecord::ProducerIds { .. } => {
                    self.image.apply(&entry.body);
                }
            }
        }
        self.next = committed.end();
        changed
    }

    /// Checks the invariants in [`super::registration`]. `min_isr` is the minimum that the controller used.
    fn check_registration(
        &mut self,
        change: &PartitionDelta,
        min_isr: u32,
        settings: &Settings,
        findings: &mut Findings,
    ) {
        let PartitionDelta { partition, .. } = *change;
        let unclean = settings.unclean_leader_election_enable;
        let unclean_elections = self.image.unclean_election_enabled(partition.topic, unclean);
        let had_gone_back = self.reverted_partitions.remove(&partition);
        let goes_back = change.goes_back(had_gone_back, unclean_elections);
        if goes_back {
            self.reverted_partitions.insert(partition);
        }
        let known = ChangeContext { min_isr, goes_back, unfenced: self.unfenced };
        registration::check(change, &self.image, settings, known, findings);
    }

    /// The minimum ISR size that the controller used for the decision being replayed.
    fn min_isr(&mut self, topic: TopicId, settings: &Settings) -> u32 {
        if let Some(&(_, min_isr)) = self.min_isrs.iter().find(|(of, _)| *of == topic) {
            return min_isr;
        }
        let min_isr = self.image.topic_min_isr(topic, settings);
        self.min_isrs.push((topic, min_isr));
        min_isr
    }

    /// Checks P9.
    fn check_broker_epoch(
        &mut self,
        offset: Offset,
        broker: NodeId,
        epoch: BrokerEpoch,
        record: &MetadataRecord,
        findings: &mut Findings,
    ) {
        let MetadataRecord::RegisterBroker { incarnation, .. } = *record else { return };
        let known = self.image.brokers.get(&broker);
        let amends =
            known.is_some_and(|known| known.incarnation == incarnation && known.broker_epoch == epoch);
        let highest = match self.epochs.iter_mut().find(|(id, _)| *id == broker) {
            Some((_, highest)) => core::mem::replace(highest, epoch.max(*highest)),
            None => {
                self.epochs.push((broker, epoch));
                return findings.check(
                    InvariantId::P9,
                    epoch.0 <= offset.0,
                    Subject::node(broker).at(offset),
                );
            }
        };
        let is_new = epoch > highest && epoch.0 <= offset.0;
        findings.check(InvariantId::P9, amends || is_new, Subject::node(broker).at(offset));
    }

    /// Checks K16 on the broker side: the broker has applied a prefix of the committed log, and its image is correct.
    pub(super) fn check_broker(&mut self, id: NodeId, broker: &Broker, findings: &mut Findings) {
        let subject = Subject::node(id).at(broker.applied());
        findings.check(InvariantId::K16, broker.applied() <= self.next, subject);
        if broker.applied() == self.next {
            let image = Arc::downgrade(&broker.image);
            let is_known = self.equal_images.get(&id).is_some_and(|known| known.ptr_eq(&image));
            let is_equal = is_known || *broker.image == self.image;
            if is_equal {
                self.equal_images.insert(id, image);
            }
            findings.check(InvariantId::K16, is_equal, subject);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_protocol::id::TopicPartition;
    use kraftscope_protocol::id::{LeaderEpoch, NodeList};
    use kraftscope_protocol::note::Note;
    use kraftscope_protocol::record::{Entry, PartitionChange};

    const EPOCH: LeaderEpoch = LeaderEpoch(1);

    fn partition(partition: u16) -> TopicPartition {
        TopicPartition { topic: TopicId(0), partition }
    }

    fn change(of: u16, change: PartitionChange) -> MetadataRecord {
        MetadataRecord::PartitionChange { partition: partition(of), change }
    }

    /// Whether P4 is violated when partition 0 moves to one replica and the ELR of partition 1 gains a member under a
    /// minimum of two. The second decision starts at `second`.
    fn p4_is_broken(second: Offset) -> bool {
        let all = NodeList::brokers(&[1, 2]);
        let one = NodeList::brokers(&[1]);
        let registration = PartitionRegistration::new(all, all);
        let created = |of| MetadataRecord::Partition { partition: partition(of), registration };
        let moves = PartitionChange { isr: Some(one), replicas: Some(one), ..PartitionChange::default() };
        let elr = Some(NodeList::brokers(&[2]));
        let shrinks = PartitionChange { isr: Some(one), elr, ..PartitionChange::default() };
        let records = [created(0), created(1), change(0, moves), change(1, shrinks)];
        is_broken(InvariantId::P4, &records, &[Offset(0), Offset(2), second])
    }

    /// Whether these records violate the invariant, if decisions start at these offsets.
    fn is_broken(id: InvariantId, records: &[MetadataRecord], decisions: &[Offset]) -> bool {
        let mut log = Log::new();
        for &body in records {
            log.append(Entry { epoch: EPOCH, body });
        }
        let mut batches = Batches::default();
        decisions.iter().for_each(|&offset| batches.begins(EPOCH, offset));
        let settings = Settings { min_insync_replicas: 2, ..Settings::default() };
        let mut findings = Findings::default();
        let mut notes = Vec::new();
        Truth::default().replay(&log, &batches, &Genesis { settings, ..Genesis::default() }, &mut findings);
        findings.take(&mut notes);
        notes
            .iter()
            .any(|note| matches!(note, Note::InvariantBroken { invariant, .. } if *invariant == id as u8))
    }

    /// A change that makes this broker the leader and the only member of the ISR.
    fn election(leader: NodeId) -> PartitionChange {
        PartitionChange {
            leader: Some(Some(leader)),
            isr: Some(NodeList::of(&[leader])),
            ..PartitionChange::default()
        }
    }

    /// Source: `brokerToAdd` in `ReplicationControlManager.generateLeaderAndIsrUpdates`.
    #[test]
    fn s8_lets_only_the_decision_that_unfences_a_stopping_broker_elect_it() {
        let stopping = NodeId::broker(2);
        let broker_epoch = BrokerEpoch(0);
        let update = |broker, fenced, in_controlled_shutdown| MetadataRecord::BrokerRegistrationChange {
            broker,
            broker_epoch,
            fenced,
            in_controlled_shutdown,
        };
        let registration = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
        let records = |unfenced| {
            [
                MetadataRecord::RegisterBroker {
                    broker: stopping,
                    incarnation: Incarnation(0),
                    broker_epoch,
                    fenced: false,
                    rack: None,
                    directory: Default::default(),
                },
                MetadataRecord::Partition { partition: partition(0), registration },
                update(stopping, None, true),
                update(unfenced, Some(false), false),
                change(0, election(stopping)),
            ]
        };
        assert!(!is_broken(InvariantId::S8, &records(stopping), &[Offset(3)]));
        assert!(is_broken(InvariantId::S8, &records(stopping), &[Offset(3), Offset(4)]), "a later decision");
        assert!(is_broken(InvariantId::S8, &records(NodeId::broker(1)), &[Offset(3)]), "another broker");
    }

    /// Source: `PartitionChangeBuilder.tryElection`, `PartitionReassignmentRevert`.
    #[test]
    fn s16_lets_only_a_cancellation_leave_an_unclean_election_unmarked() {
        let is_reported = |adding| {
            let settled = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[2]));
            let registration = PartitionRegistration { adding, ..settled };
            let replicas = Some(NodeList::brokers(&[1]));
            let unmarked =
                PartitionChange { replicas, adding: Some(NodeList::EMPTY), ..election(NodeId::broker(1)) };
            let created = MetadataRecord::Partition { partition: partition(0), registration };
            is_broken(InvariantId::S16, &[created, change(0, unmarked)], &[])
        };
        assert!(!is_reported(NodeList::brokers(&[2])));
        assert!(is_reported(NodeList::EMPTY), "no reassignment was in progress");
    }

    /// Source: `ReplicationControlManager.getTopicEffectiveMinIsr`, which reads the state before the records of the
    /// same event are replayed (`QuorumController.ControllerWriteEvent.run`).
    #[test]
    fn p4_uses_the_replicas_that_partition_0_had_before_the_decision() {
        assert!(!p4_is_broken(Offset(4)), "both changes are in one decision");
        assert!(p4_is_broken(Offset(3)), "the second decision sees the first");
    }
}
