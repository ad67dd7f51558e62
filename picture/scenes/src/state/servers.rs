//! Which servers run, and which of them is the controller.

use kraftscope_core::id::NodeId;
use kraftscope_core::view::{BrokerPhase, BrokerView, ClusterView, Health};

/// Whether a broker has begun a controlled shutdown, and still runs.
pub fn is_shutting_down(broker: &BrokerView) -> bool {
    let has_begun = match broker.phase {
        BrokerPhase::PendingControlledShutdown | BrokerPhase::ShuttingDown => true,
        // Another node's point of view has only the registration.
        BrokerPhase::Running => broker.in_controlled_shutdown && !broker.fenced,
        BrokerPhase::NotRunning | BrokerPhase::Starting | BrokerPhase::Recovery => false,
    };
    has_begun && broker.health == Health::Up
}

/// Whether a majority of the ZooKeeper servers is running.
pub(crate) fn has_majority(view: &ClusterView) -> bool {
    2 * view.zookeepers.iter().filter(|server| server.health == Health::Up).count() > view.zookeepers.len()
}

/// The broker that is the controller of the newest epoch, in ZooKeeper mode.
pub(crate) fn controller_broker(view: &ClusterView) -> Option<NodeId> {
    view.brokers
        .iter()
        .filter(|broker| broker.controller_epoch.is_some())
        .max_by_key(|broker| broker.controller_epoch)
        .map(|broker| broker.id)
}

/// A broker that still acts as the controller although it has a successor.
pub(crate) fn stale_controller(view: &ClusterView) -> Option<&BrokerView> {
    view.brokers
        .iter()
        .find(|broker| broker.controller_epoch.is_some() && Some(broker.id) != controller_broker(view))
}

/// The KRaft controller that is active in the latest epoch.
pub(crate) fn active_controller(view: &ClusterView) -> Option<NodeId> {
    view.controllers
        .iter()
        .filter(|server| server.active)
        .max_by_key(|server| server.epoch)
        .map(|server| server.id)
}
