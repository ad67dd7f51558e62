//! When a broker is fenced, and the effects of fencing, unfencing and broker shutdown on partitions.
//!
//! Source: `ReplicationControlManager.handleBrokerFenced`, `handleBrokerUnfenced`, `handleBrokerInControlledShutdown`,
//! `handleBrokerShutdown`, `generateLeaderAndIsrUpdates`. Reads the image and adds to a decision. Invariants: the
//! broker's record follows its partition changes when it is fenced, and precedes them when it is unfenced or shutting
//! down; unfencing adds a broker to no ISR and affects only leaderless partitions. With eligible leader replicas, a
//! broker that returns after an unclean shutdown also leaves the ELR, because it may have lost committed records
//! (KIP-966). When partitions are Raft groups (kafkaraft), the controller does not appoint leaders, so only the
//! registration changes.

use crate::config::Settings;
use crate::directories::LogDirSet;
use crate::id::{NodeId, NodeList, TopicPartition};
use crate::metadata::change::{Election, PartitionChangeBuilder};
use crate::metadata::controller_result::ControllerResult;
use crate::metadata::heartbeat::Session;
use crate::metadata::image::Image;
use crate::metadata::seam::{self, ElectionHooks};
use crate::mode::ReplicationPlane;
use crate::note::{ChangeReason, Note};
use crate::record::{MetadataRecord, PartitionRegistration};
use crate::time::Time;

/// The broker whose status this decision changes, which the image does not reflect yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BrokerTransition {
    /// No broker.
    Nobody,
    /// The broker cannot lead and leaves the ISR.
    Leaves(NodeId),
    /// Like `Leaves`, but the broker also leaves the ELR because of an unclean shutdown.
    LostRecords(NodeId),
    /// The broker may lead, although the image still shows it as fenced.
    Joins(NodeId),
}

/// What the controller does about a broker's session.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fencing {
    /// The session is current, or belongs to an incarnation that is no longer registered.
    Ignore,
    AlreadyFenced,
    Fence,
}

/// The controller fences a broker whose last heartbeat is more than `broker.session.timeout.ms` old, unless the broker
/// has registered again since. A fenced broker loses its leaderships and leaves the ISRs.
pub(super) fn decide_fencing(session: &Session, image: &Image, settings: &Settings, now: Time) -> Fencing {
    if session.had_heartbeat_within(settings.broker_session_timeout, now) {
        return Fencing::Ignore;
    }
    match image.brokers.get(&session.broker) {
        None => Fencing::Ignore,
        Some(broker) if broker.broker_epoch != session.broker_epoch => Fencing::Ignore,
        // Since Kafka 4.0 (KAFKA-17793), a fenced broker has a session too, and is fenced again when that expires.
        Some(broker) if broker.fenced && !settings.features.fenced_session_keeps_out => {
            Fencing::AlreadyFenced
        }
        Some(_) => Fencing::Fence,
    }
}

/// Fences `broker`: removes it from every ISR and leadership, then updates its registration.
pub(crate) fn fence(
    image: &Image,
    settings: &Settings,
    broker: NodeId,
    reason: ChangeReason,
    decision: &mut ControllerResult,
) {
    leave_isrs(image, settings, broker, reason, decision);
    registration_change(image, broker, Some(true), false, decision);
}

/// Unfences `broker`, which may become the leader of leaderless partitions.
pub(crate) fn unfence(image: &Image, settings: &Settings, broker: NodeId, decision: &mut ControllerResult) {
    registration_change(image, broker, Some(false), false, decision);
    if settings.replication == ReplicationPlane::Raft {
        return;
    }
    for (&partition, registration) in image.partitions.iter().filter(|(_, p)| p.leader.is_none()) {
        let changing = BrokerTransition::Joins(broker);
        let builder = builder(image, settings, partition, registration, changing);
        if let Some(built) = builder.build_recording(&mut decision.rule_calls) {
            decision.change(partition, registration, built, ChangeReason::Unfenced);
        }
    }
}

/// Starts the controlled shutdown of `broker`: updates its registration, then removes it from every ISR and leadership.
pub(crate) fn begin_controlled_shutdown(
    image: &Image,
    settings: &Settings,
    broker: NodeId,
    decision: &mut ControllerResult,
) {
    if image.brokers.get(&broker).is_some_and(|registration| !registration.in_controlled_shutdown) {
        registration_change(image, broker, None, true, decision);
    }
    leave_isrs(image, settings, broker, ChangeReason::ControlledShutdown, decision);
}

/// Cleans up after the previous incarnation of a re-registering `broker`, depending on whether it shut down cleanly.
pub(crate) fn clean_up(
    image: &Image,
    settings: &Settings,
    broker: NodeId,
    clean: bool,
    decision: &mut ControllerResult,
) {
    let changing = if settings.features.elr && !clean {
        BrokerTransition::LostRecords(broker)
    } else {
        BrokerTransition::Leaves(broker)
    };
    leave(image, settings, changing, |p| p.isr.contains(broker), ChangeReason::Restarted, decision);
    if changing == BrokerTransition::LostRecords(broker) {
        leave(image, settings, changing, |p| p.elr.contains(broker), ChangeReason::Restarted, decision);
    }
}

/// Unregisters `broker`: processes the partitions that have it in their ISR, then those that have it in their ELR, then
/// removes its registration (`handleBrokerUnregistered`). As in Kafka, a replica in the ELR stays there, because the
/// change only asks for a valid leader.
pub(crate) fn unregister(
    image: &Image,
    settings: &Settings,
    broker: NodeId,
    decision: &mut ControllerResult,
) {
    let changing = BrokerTransition::Leaves(broker);
    let reason = ChangeReason::Unregistered;
    leave(image, settings, changing, |p| p.isr.contains(broker), reason, decision);
    leave(image, settings, changing, |p| p.elr.contains(broker), reason, decision);
    if let Some(registration) = image.brokers.get(&broker) {
        let broker_epoch = registration.broker_epoch;
        decision.record(MetadataRecord::UnregisterBroker { broker, broker_epoch });
    }
}

/// Takes the replicas in these log directories out of their ISRs and leaderships. The broker stays unfenced and keeps
/// its other replicas (`handleDirectoriesOffline`).
pub(crate) fn take_offline(
    image: &Image,
    settings: &Settings,
    broker: NodeId,
    offline: LogDirSet,
) -> ControllerResult {
    let is_affected = |p: &PartitionRegistration| {
        p.isr.contains(broker) && p.disk_of(broker).is_some_and(|disk| offline.contains(disk.dir()))
    };
    let partitions = image.partitions.values().filter(|p| is_affected(p)).count() as u32;
    let mut decision = ControllerResult::new();
    decision.note(Note::ReplicasOffline { broker, partitions });
    let leaves = BrokerTransition::Leaves(broker);
    leave(image, settings, leaves, is_affected, ChangeReason::LogDirOffline, &mut decision);
    decision.record(MetadataRecord::OfflineLogDirs { broker, offline });
    decision
}

/// Takes `broker` out of every ISR and every leadership. Without ELR the last member stays in its ISR.
fn leave_isrs(
    image: &Image,
    settings: &Settings,
    broker: NodeId,
    reason: ChangeReason,
    decision: &mut ControllerResult,
) {
    leave(image, settings, BrokerTransition::Leaves(broker), |p| p.isr.contains(broker), reason, decision);
}

/// `generateLeaderAndIsrUpdates` for the partitions that match `concerns`.
fn leave(
    image: &Image,
    settings: &Settings,
    changing: BrokerTransition,
    concerns: impl Fn(&PartitionRegistration) -> bool,
    reason: ChangeReason,
    decision: &mut ControllerResult,
) {
    if settings.replication == ReplicationPlane::Raft {
        return;
    }
    let (BrokerTransition::Leaves(broker) | BrokerTransition::LostRecords(broker)) = changing else { return };
    for (&partition, registration) in image.partitions.iter().filter(|(_, p)| concerns(p)) {
        let builder = || builder(image, settings, partition, registration, changing);
        let built = builder().build_recording(&mut decision.rule_calls);
        seam::isr_removal(partition, broker, registration, built.as_ref(), builder);
        if let Some(built) = built {
            decision.change(partition, registration, built, reason);
        }
    }
}

/// A builder that accepts active replicas in an online log directory as leaders (`LeaderAcceptor`), uses unclean
/// election if the topic allows it, and drops the leaving broker from the target ISR.
pub(crate) fn builder<'a>(
    image: &Image,
    settings: &'a Settings,
    partition: TopicPartition,
    registration: &PartitionRegistration,
    changing: BrokerTransition,
) -> PartitionChangeBuilder<'a> {
    let acceptable = |&replica: &NodeId| match changing {
        BrokerTransition::Leaves(broker) | BrokerTransition::LostRecords(broker) if broker == replica => {
            false
        }
        BrokerTransition::Joins(broker) if broker == replica => true,
        _ => image.is_active(replica),
    };
    let online = |&replica: &NodeId| image.is_online(registration, replica);
    let acceptable: NodeList = registration.replicas.iter().filter(acceptable).filter(online).collect();
    let min_isr = image.topic_min_isr(partition.topic, settings);
    let mut builder = PartitionChangeBuilder::new(*registration, acceptable, min_isr, &settings.features);
    builder.hooks = ElectionHooks::of(settings, partition);
    let by_config = settings.features.unclean_election_by_config;
    if by_config && image.unclean_election_enabled(partition.topic, settings.unclean_leader_election_enable) {
        builder.election = Election::Unclean;
    }
    match changing {
        BrokerTransition::Nobody | BrokerTransition::Joins(_) => {}
        BrokerTransition::Leaves(broker) => builder.target_isr = registration.isr.without(broker),
        BrokerTransition::LostRecords(broker) => {
            builder.target_isr = registration.isr.without(broker);
            builder.unclean_shutdown = NodeList::of(&[broker]);
        }
    }
    builder
}

/// Whether the controller has made `broker` the leader of any partition (`BrokersToIsrs.hasLeaderships`).
pub(crate) fn has_leaderships(image: &Image, settings: &Settings, broker: NodeId) -> bool {
    settings.replication == ReplicationPlane::Isr
        && image.partitions.values().any(|registration| registration.leader == Some(broker))
}

fn registration_change(
    image: &Image,
    broker: NodeId,
    fenced: Option<bool>,
    in_controlled_shutdown: bool,
    decision: &mut ControllerResult,
) {
    if let Some(registration) = image.brokers.get(&broker) {
        let broker_epoch = registration.broker_epoch;
        decision.record(MetadataRecord::BrokerRegistrationChange {
            broker,
            broker_epoch,
            fenced,
            in_controlled_shutdown,
        });
    }
}
