//! Manual operator interventions for situations in which Kafka does not recover on its own.
//!
//! With KRaft, a replica on a replaced disk is not elected when its broker is unfenced or when its new directory is
//! recorded (KIP-858). A partition that needs that replica stays offline until an operator triggers an election.
//!
//! The remaining cases apply to ZooKeeper mode. If the response to a controller write is lost with the connection, the
//! write is retried on the next connection (`KafkaZkClient.retryRequestsUntilConnected`) and conflicts with its own
//! first attempt. The controller does not check for this in two places:
//!
//! - An ISR change proposed by a leader. `BADVERSION` becomes `INVALID_UPDATE_VERSION`
//!   (`KafkaController.tryProcessAlterPartition`, `KafkaZkClient.updateLeaderAndIsr`), and the leader gives up and
//!   waits for "the latest metadata" (`Partition.handleAlterPartitionError`). In ZooKeeper mode that only arrives with
//!   the next leader epoch (see also KAFKA-14144), which nothing triggers. Restarting the leader starts one. Up to 2.6,
//!   leaders write the ISR themselves and check whether a conflict came from their own write
//!   (`ReplicationUtils.checkLeaderAndIsrZkData`), unless their session expired at the same time. In that case they log
//!   "Cached zkVersion not equal to that in zookeeper, skip updating ISR" indefinitely (KAFKA-2729).
//! - The initial state of a new partition. `NODEEXISTS` is logged as a failed state change, and so is every later
//!   attempt (`ZkPartitionStateMachine.initializeLeaderAndIsrForPartitions`, 3.x). Only a new controller reads the
//!   stored state; deleting `/controller` forces a new election.
//!
//! Elections and ISR shrinks initiated by the controller reread the znode and are safe.
//!
//! A topic config change takes two writes (`AdminZkClient.changeTopicConfig`). If the writer dies before writing the
//! notification, brokers keep the old value. The fix is to repeat the change.
//!
//! Finally, a watch that has fired is only re-registered when the controller thread handles the event. A broker that is
//! notified that `/controller` was created, but finds it already deleted, resigns and waits for the next creation
//! (`ControllerChangeHandler`, `KafkaController.processControllerChange`, `maybeResign`). If this happens on every
//! broker, none of them runs for controller until one is restarted.

use crate::heal::Core;
use crate::script::Act;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::process::{Broker, Process};
use kraftscope_core::scenario::truth;
use kraftscope_core::sim::Sim;
use kraftscope_core::world::action::Action;
use kraftscope_core::zk_controller::context::PartitionStatus;
use kraftscope_core::znode::Path;

/// Returns the intervention for the first problem found in this core, if any.
pub(crate) fn next_intervention(sim: &Sim, core: &Core) -> Option<Act> {
    let Some(ensemble) = sim.world().ensemble() else { return elect_replaced_replica(sim, core) };
    let image = ensemble.image();
    let process = |id: NodeId| sim.world().process(id).and_then(Process::broker);
    let healed = || sim.world().genesis.broker_ids().filter(|id| core.has(*id));
    let waiting =
        healed().find(|id| process(*id).is_some_and(|broker| has_stale_zk_version(broker, *id, image)));
    if let Some(leader) = waiting {
        return Some(Act::Do(Action::Crash(leader, Loss::Nothing)));
    }
    if has_no_controller(sim) && healed().all(|id| process(id).is_some_and(awaits_other_controller)) {
        return healed().next().map(|id| Act::Do(Action::Crash(id, Loss::Nothing)));
    }
    let missed = healed().find_map(|id| missed_setting(sim, id));
    if missed.is_some() {
        return missed;
    }
    let controller =
        healed().find(|id| process(*id).is_some_and(|broker| conflicts_with_own_write(broker, image)));
    controller.map(|_| Act::Controller(Command::Resign))
}

/// An election for an offline partition that has an in-sync or eligible replica on a replaced disk.
fn elect_replaced_replica(sim: &Sim, core: &Core) -> Option<Act> {
    let image = truth(sim)?;
    let mut offline = image.partitions.iter().filter(|(_, found)| found.leader.is_none());
    let (&partition, _) = offline.find(|(_, found)| {
        found.isr.iter().chain(found.elr.iter()).any(|id| {
            let is_replaced = !image.disk_of(id).is_first();
            core.has(id) && image.is_active(id) && is_replaced && image.is_online(found, id)
        })
    })?;
    Some(Act::Controller(Command::ElectLeader { partition, unclean: false }))
}

/// Whether this broker leads a partition whose znode is newer than its cached state, with no update on the way. The
/// controller only sends an update for a new leader epoch.
fn has_stale_zk_version(broker: &Broker, me: NodeId, image: &Image) -> bool {
    let asked = |id: TopicPartition| {
        broker.replicas.alter_partition().proposals().any(|proposal| proposal.partition == id)
    };
    broker.replicas.partitions().iter().any(|(&id, partition)| {
        let overtaken = image.partitions.get(&id).is_some_and(|found| {
            found.leader == Some(me)
                && found.leader_epoch == partition.leader_epoch
                && found.partition_epoch > partition.partition_epoch
        });
        partition.is_leader() && overtaken && !asked(id)
    })
}

fn missed_setting(sim: &Sim, id: NodeId) -> Option<Act> {
    let tree = sim.world().ensemble()?.database().tree();
    let broker = sim.world().process(id).and_then(Process::broker)?;
    let (topic, key, value) = broker.zookeeper()?.missed_setting(tree, &broker.image)?;
    Some(Act::Do(Action::Call(id, Command::ConfigureTopic { topic, key, value })))
}

fn has_no_controller(sim: &Sim) -> bool {
    sim.world().ensemble().is_some_and(|ensemble| ensemble.database().tree().get(Path::Controller).is_none())
}

/// Whether this broker is idle and waiting for another broker to become the controller.
fn awaits_other_controller(broker: &Broker) -> bool {
    broker.zookeeper().is_some_and(|plane| {
        plane.controller.is_idle()
            && !plane.controller.is_active()
            && plane.client.awaits_creation(Path::Controller)
    })
}

/// Whether this broker is an idle controller that treats a partition as new although its state is already in ZooKeeper.
fn conflicts_with_own_write(broker: &Broker, image: &Image) -> bool {
    let Some(controller) = broker.zookeeper().map(|plane| &plane.controller) else { return false };
    let is_new = |id: &TopicPartition| {
        controller.context().partitions.get(id).is_some_and(|known| known.status == PartitionStatus::New)
    };
    let has_state =
        |id: &TopicPartition| image.partitions.get(id).is_some_and(|found| found.leader.is_some());
    controller.is_active()
        && controller.is_idle()
        && image.partitions.keys().any(|id| is_new(id) && has_state(id))
}
