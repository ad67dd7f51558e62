//! Adapts an action to a cluster in another mode.
//!
//! Controller commands are routed to that cluster's controller. An action does not apply if it targets a server that
//! the cluster lacks or is specific to the other control plane. Actions on messages never apply, because a packet id
//! refers to a different message in another run.

use super::World;
use super::action::{Action, Change};
use crate::world::Health;
use alloc::vec::Vec;
use kraftscope_protocol::group::coordinator::partition_of;
use kraftscope_protocol::id::{NodeId, NodeKind, Text};
use kraftscope_protocol::mode::MetadataPlane;
use kraftscope_protocol::node::Command;

/// The equivalent in this world of an action from a run in another mode, or `None` if it does not apply.
pub(crate) fn adapt(action: Action, world: &World) -> Option<Action> {
    let means_something = match action {
        Action::Deliver(_) | Action::Drop(_) | Action::Duplicate(_) | Action::Delay(..) => false,
        Action::Call(node, command) => return call(node, command, world),
        _ => action.nodes().into_iter().all(|node| world.slot(node).is_some()),
    };
    means_something.then_some(action)
}

fn call(node: NodeId, command: Command, world: &World) -> Option<Action> {
    let at = match command {
        Command::CreateTopic { .. }
        | Command::ConfigureTopic { .. }
        | Command::ElectLeader { .. }
        | Command::CreateTopicOn { .. }
        | Command::AddPartitions { .. }
        | Command::DeleteTopic(_)
        | Command::Reassign { .. } => administrator(world)?,
        Command::DeleteGroup(group) | Command::ResetOffsets { group, .. } => coordinator(world, group)?,
        // An administrator's request goes to this cluster's leader, but a client's stays with the client.
        Command::ListOffsets { partition, .. } | Command::AbortTransaction { partition, .. }
            if node.kind() == NodeKind::Broker =>
        {
            world.leader_of(partition)?.0?
        }
        Command::FenceBroker(_)
        | Command::UnregisterBroker(_)
        | Command::FailController
        | Command::Resign
        | Command::Snapshot { .. }
        | Command::Append(_)
        | Command::AddVoter(_)
        | Command::RemoveVoter(_)
            if world.genesis.mode.metadata() == MetadataPlane::ZooKeeper =>
        {
            return None;
        }
        _ => node,
    };
    world.slot(at).is_some().then_some(Action::Call(at, command))
}

/// Extends actions to the other role of a combined node, so that the process is crashed, started or isolated as a
/// whole.
pub fn together(mut actions: Vec<Action>, world: &World) -> Vec<Action> {
    for at in 0..actions.len() {
        let action = actions[at];
        let other = |node| world.genesis.other_role(node);
        let both = match action {
            Action::Crash(node, loss) => other(node).map(|other| Action::Crash(other, loss)),
            Action::Start(node) => other(node).map(Action::Start),
            Action::ReplaceDisk(node) => other(node).map(Action::ReplaceDisk),
            Action::ReplaceDir(node, _) => {
                other(node).map(|other| Action::Crash(other, kraftscope_protocol::node::Loss::Nothing))
            }
            Action::Pause(node) => other(node).map(Action::Pause),
            Action::PauseFor(node, long) => other(node).map(|other| Action::PauseFor(other, long)),
            Action::Resume(node) => other(node).map(Action::Resume),
            Action::Isolate(node) => other(node).map(Action::Isolate),
            Action::Rejoin(node) => other(node).map(Action::Rejoin),
            Action::Configure(Change::Slow(node, by)) => {
                other(node).map(|other| Action::Configure(Change::Slow(other, by)))
            }
            Action::Configure(Change::Clock(node, percent)) => {
                other(node).map(|other| Action::Configure(Change::Clock(other, percent)))
            }
            // Its broker stops first, and then its controller.
            Action::Call(node, Command::ShutDown) if node.kind() == NodeKind::Controller => {
                if let Some(broker) = other(node).filter(|&broker| world.process(broker).is_some()) {
                    actions[at] = Action::Call(broker, Command::ShutDown);
                }
                None
            }
            _ => None,
        };
        actions.extend(both.filter(|both| !actions.contains(both)));
    }
    actions
}

/// The node that handles admin requests: the controller or, if there is none, the first server that could become it.
pub(crate) fn administrator(world: &World) -> Option<NodeId> {
    let kind = match world.genesis.mode.metadata() {
        MetadataPlane::ZooKeeper => NodeKind::Broker,
        MetadataPlane::KRaft => NodeKind::Controller,
    };
    let first = || world.of_kind(kind).find(|slot| slot.health == Health::Up).map(|slot| slot.id);
    world.active_controller().or_else(first)
}

/// The group's coordinator, if it is running.
pub fn coordinator(world: &World, group: Text) -> Option<NodeId> {
    let keeper = partition_of(world.truth()?, group)?;
    let (leader, _) = world.leader_of(keeper)?;
    leader.filter(|&leader| world.process(leader).is_some())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::genesis::Genesis;
    use alloc::sync::Arc;
    use kraftscope_protocol::id::{PacketId, TopicPartition};
    use kraftscope_protocol::mode::Mode;
    use kraftscope_protocol::node::Loss;

    fn world(mode: Mode) -> World {
        World::new(Arc::new(Genesis::default().in_mode(mode)))
    }

    #[test]
    fn a_server_that_the_target_cluster_lacks_cannot_be_crashed() {
        let crash = |node| Action::Crash(node, Loss::Nothing);
        let zookeeper = world(Mode::ZooKeeper);
        let kraft = world(Mode::KRaft);
        assert_eq!(adapt(crash(NodeId::controller(1)), &zookeeper), None);
        assert_eq!(adapt(crash(NodeId::zookeeper(1)), &kraft), None);
        let broker = crash(NodeId::broker(1));
        assert_eq!([adapt(broker, &zookeeper), adapt(broker, &kraft)], [Some(broker); 2]);
    }

    /// Source: an admin request goes to the controller or, in ZooKeeper mode, to the znode tree through any broker.
    #[test]
    fn a_controller_command_is_routed_to_the_target_clusters_controller() {
        let mut world = world(Mode::ZooKeeper);
        world.slots[1].health = Health::Up;
        let command = Command::ElectLeader { partition: TopicPartition::default(), unclean: true };
        let asked = adapt(Action::Call(NodeId::controller(1), command), &world);
        assert_eq!(asked, Some(Action::Call(NodeId::broker(2), command)));
    }

    #[test]
    fn a_message_action_does_not_carry_over_to_another_run() {
        assert_eq!(adapt(Action::Drop(PacketId(7)), &world(Mode::KafkaRaft)), None);
    }
}
