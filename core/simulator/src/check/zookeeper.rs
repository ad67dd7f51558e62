//! Invariants for writes to ZooKeeper and for controller fencing.
//!
//! Z1 ControllerEpoch: each election increments `/controller_epoch`, and each epoch has one controller.
//! Z2 FencedWrites: every decision about a partition is made in the current controller epoch. A decision bumps the
//! leader epoch; an ISR update by the leader does not.
//! Z3 FencedRequests: once a broker has accepted a request from a controller, it accepts none from an earlier
//! controller. Source: KAFKA-1188.
//! Z4 CasIsr: a leader's ISR update is conditional on the znode version that it read. Source: KIP-497.
//! P9 in ZooKeeper: each new znode of a broker has a higher epoch than all earlier ones. Source: KIP-380.
//!
//! Left out: the broker epoch in requests (KIP-380), which is covered indirectly by the replica invariants (L6, S10).

use super::findings::{Findings, Subject};
use super::registration;
use super::seen::truth::{PartitionDelta, Truth};
use super::table::InvariantId;
use crate::world::World;
use crate::world::ensemble::{Event, StateWrite};
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{BrokerEpoch, Incarnation, NodeId, TopicPartition};
use kraftscope_protocol::process::Broker;
use kraftscope_protocol::record::PartitionRegistration;

/// Ghost state for ZooKeeper-mode controllers.
#[derive(Clone, Debug, Default)]
pub(super) struct Controllers {
    /// The controller of each epoch, ordered by epoch.
    elected: Vec<(u32, NodeId)>,
    /// Each broker's incarnation and the highest controller epoch that it has accepted, by slot index.
    accepted_epochs: Vec<(Incarnation, u32)>,
    /// The highest epoch with which each broker has registered.
    registered: Vec<(NodeId, BrokerEpoch)>,
}

impl Controllers {
    /// Checks a write of the controller epoch.
    fn on_elected(&mut self, epoch: u32, controller: Option<NodeId>, findings: &mut Findings) {
        let last = self.elected.last().map_or(0, |&(epoch, _)| epoch);
        let Some(id) = controller else { return };
        // The first controller creates the znode and then increments it in its election multi.
        findings.check(InvariantId::Z1, last == 0 || epoch == last + 1, Subject::node(id));
        self.elected.push((epoch, id));
    }

    /// Checks Z1 and Z3 on a broker.
    pub(super) fn check_broker(
        &mut self,
        world: &World,
        id: NodeId,
        broker: &Broker,
        findings: &mut Findings,
    ) {
        let Some(slot) = world.slot(id) else { return };
        let place = world.place(id);
        let subject = Subject::node(id);
        if self.accepted_epochs.len() <= place {
            self.accepted_epochs.resize(place + 1, (Incarnation(0), 0));
        }
        let epoch = broker.replicas.controller_epoch();
        let (incarnation, known) =
            core::mem::replace(&mut self.accepted_epochs[place], (slot.incarnation, epoch));
        if incarnation == slot.incarnation {
            findings.check(InvariantId::Z3, epoch >= known, subject);
        }
        let Some(plane) = broker.zookeeper().filter(|plane| plane.controller.is_active()) else { return };
        let epoch = plane.controller.epoch();
        let elected = self.elected.binary_search_by_key(&epoch, |&(epoch, _)| epoch);
        let is_it = elected.is_ok_and(|at| self.elected[at].1 == id);
        findings.check(InvariantId::Z1, is_it, subject);
    }

    /// Checks P9.
    fn on_registered(&mut self, broker: NodeId, epoch: BrokerEpoch, findings: &mut Findings) {
        match self.registered.iter_mut().find(|(id, _)| *id == broker) {
            Some((_, highest)) => {
                findings.check(InvariantId::P9, epoch > *highest, Subject::node(broker));
                *highest = epoch.max(*highest);
            }
            None => self.registered.push((broker, epoch)),
        }
    }

    /// Handles one committed write. Returns the resulting partition change or broker registration.
    pub(super) fn follow(
        &mut self,
        event: &Event,
        truth: &mut Truth,
        settings: &Settings,
        findings: &mut Findings,
    ) -> Option<PartitionDelta> {
        match *event {
            Event::Partition { partition, before, after, write } => {
                truth.image.partitions.insert(partition, after);
                let change = PartitionDelta { partition, before, after };
                registration::check_in_zookeeper(&change, settings, findings);
                if let Some((before, write)) = before.zip(write) {
                    check_write(partition, &before, &write, findings);
                }
                return Some(change);
            }
            Event::Controller(epoch, controller) => self.on_elected(epoch, controller, findings),
            Event::Registered(broker, epoch) => self.on_registered(broker, epoch, findings),
            Event::PartitionGone(partition) => {
                truth.image.partitions.remove(&partition);
            }
            Event::Topic(_) | Event::Unregistered(_) | Event::Deleting(_) => {}
        }
        None
    }
}

/// Checks Z2 and Z4.
fn check_write(
    partition: TopicPartition,
    before: &PartitionRegistration,
    write: &StateWrite,
    findings: &mut Findings,
) {
    let subject = Subject::partition(partition);
    let decided = write.state.leader_epoch != before.leader_epoch;
    if !decided {
        let by_leader = write.state.leader == before.leader;
        return findings.check(InvariantId::Z4, write.version.is_some() && by_leader, subject);
    }
    findings.check(InvariantId::Z2, write.state.controller_epoch == write.controller_epoch, subject);
}
