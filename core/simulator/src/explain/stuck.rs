//! Finds what a stalled cluster is waiting for.
//!
//! This examines only the current state, and reports only conditions that will not clear up immediately: a leader that
//! is one fetch ahead of its followers is not stuck. Results are ordered by importance: quorum, controller, brokers,
//! partitions. The obstacles are those of a probe (`states`); this module adds their offsets and deadlines.

use super::readers;
use super::states::{Probe, Remedy, State};
use crate::world::Health;
use crate::world::net::Net;
use crate::world::{Slot, World};
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, NodeList, Offset, TopicPartition};
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::process::{Controller, Process};
use kraftscope_protocol::quorum::majority;
use kraftscope_protocol::record::PartitionRegistration;
use kraftscope_protocol::time::Time;
use serde::Serialize;

/// A reason why the cluster is not making progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "stuck")]
pub enum Stuck {
    /// Too few controllers can reach each other to elect a leader or commit anything.
    NoQuorum {
        /// The size of the largest set of running controllers that can reach each other.
        up: u32,
        /// The size of a majority.
        needed: u32,
    },
    /// Too few ZooKeeper servers can reach each other, so no write succeeds and no session expires.
    NoEnsemble {
        /// The size of the largest set of running servers that can reach each other.
        up: u32,
        /// The size of a majority.
        needed: u32,
    },
    /// In ZooKeeper mode, the controller is down or cannot reach any ZooKeeper server, but /controller still names it.
    ControllerSilent {
        /// The controller.
        controller: NodeId,
        /// The time at which its session expires and the znode is deleted.
        session_until: Option<Time>,
    },
    /// A majority is running, but no controller is active yet.
    NoControllerYet,
    /// A broker is running but not registered, because its previous incarnation still has a session or it cannot reach
    /// a controller.
    BrokerNotRegistered {
        /// The unregistered broker.
        broker: NodeId,
        /// The time at which the previous incarnation's session expires.
        session_until: Option<Time>,
    },
    /// A broker is running but fenced.
    FencedBroker {
        /// The fenced broker.
        broker: NodeId,
        /// Whether it can reach the active controller.
        reaches_controller: bool,
    },
    /// A partition has no leader, and no candidate is running. The candidates are the ISR, or the ELR if the ISR is
    /// empty, or the last known leader if both are empty.
    NoLeaderOnlyIsrMemberDown {
        /// The affected partition.
        partition: TopicPartition,
        /// The first candidate.
        member: NodeId,
        /// Whether another replica may be elected instead.
        unclean_election: bool,
    },
    /// A partition has no leader, and a candidate is running but still fenced.
    NoLeaderIsrMemberFenced {
        /// The affected partition.
        partition: TopicPartition,
        /// The fenced candidate.
        member: NodeId,
    },
    /// A partition has no leader although a candidate is unfenced, because nothing has triggered an election.
    NoLeaderUntilElection {
        /// The affected partition.
        partition: TopicPartition,
        /// The replica that the next election would choose.
        member: NodeId,
    },
    /// Too few members of a partition's Raft group can reach each other to elect a leader or commit anything.
    NoGroupMajority {
        /// The affected partition.
        partition: TopicPartition,
        /// The size of the largest set of running members that can reach each other.
        up: u32,
        /// The size of a majority.
        needed: u32,
    },
    /// A majority of a Raft group is running, but its members are still waiting to hear from a leader.
    NoGroupLeaderYet {
        /// The affected partition.
        partition: TopicPartition,
    },
    /// The leader is down or unreachable, and the controller has not detected it yet.
    LeaderSilent {
        /// The affected partition.
        partition: TopicPartition,
        /// Its leader.
        leader: NodeId,
        /// The time at which the leader's session expires.
        session_until: Option<Time>,
    },
    /// The controller has elected a leader that has not learned of its election yet.
    LeaderNotAware {
        /// The affected partition.
        partition: TopicPartition,
        /// The new leader.
        leader: NodeId,
    },
    /// The ISR is smaller than min.insync.replicas, so acks=all writes are rejected and nothing is committed.
    UnderMinIsr {
        /// The affected partition.
        partition: TopicPartition,
        /// The ISR.
        isr: NodeList,
        /// The required ISR size.
        min_isr: u32,
    },
    /// The leader has proposed an ISR change but cannot reach the controller.
    IsrChangeWaitsForController {
        /// The affected partition.
        partition: TopicPartition,
        /// The leader.
        leader: NodeId,
        /// The proposed ISR.
        proposed: NodeList,
    },
    /// A produce request with acks=all is waiting for an ISR member that is not fetching.
    ProduceWaitsForIsr {
        /// The affected partition.
        partition: TopicPartition,
        /// The high watermark that the request needs.
        waiting_for: Offset,
        /// The lagging ISR member.
        member: NodeId,
    },
    /// Records cannot be committed because an ISR member is not fetching.
    HighWatermarkWaitsFor {
        /// The affected partition.
        partition: TopicPartition,
        /// The lagging ISR member.
        member: NodeId,
        /// The member's log end offset, as known to the leader.
        its_leo: Option<Offset>,
        /// The leader's log end offset.
        leo: Offset,
        /// The earliest time at which the leader will propose to remove the member unless it catches up.
        lagging_at: Option<Time>,
    },
    /// A read_committed consumer is waiting for a transaction to end.
    ReaderWaitsForTransaction {
        /// The waiting consumer.
        consumer: NodeId,
        /// The affected partition.
        partition: TopicPartition,
        /// The offset of the transaction's first record.
        offset: Offset,
        /// The producer that owns the transaction.
        producer: NodeId,
        /// Whether a coordinator knows of the transaction and will eventually end it.
        known: bool,
        /// The time at which the transaction times out.
        until: Option<Time>,
    },
}

impl Stuck {
    /// Its key in the language files, under `stuck.`.
    pub const fn key(&self) -> &'static str {
        match self {
            Stuck::NoQuorum { .. } => "NoQuorum",
            Stuck::NoEnsemble { .. } => "NoEnsemble",
            Stuck::ControllerSilent { .. } => "ControllerSilent",
            Stuck::NoControllerYet => "NoControllerYet",
            Stuck::BrokerNotRegistered { .. } => "BrokerNotRegistered",
            Stuck::FencedBroker { .. } => "FencedBroker",
            Stuck::NoLeaderOnlyIsrMemberDown { .. } => "NoLeaderOnlyIsrMemberDown",
            Stuck::NoLeaderIsrMemberFenced { .. } => "NoLeaderIsrMemberFenced",
            Stuck::NoLeaderUntilElection { .. } => "NoLeaderUntilElection",
            Stuck::NoGroupMajority { .. } => "NoGroupMajority",
            Stuck::NoGroupLeaderYet { .. } => "NoGroupLeaderYet",
            Stuck::LeaderSilent { .. } => "LeaderSilent",
            Stuck::LeaderNotAware { .. } => "LeaderNotAware",
            Stuck::UnderMinIsr { .. } => "UnderMinIsr",
            Stuck::IsrChangeWaitsForController { .. } => "IsrChangeWaitsForController",
            Stuck::ProduceWaitsForIsr { .. } => "ProduceWaitsForIsr",
            Stuck::HighWatermarkWaitsFor { .. } => "HighWatermarkWaitsFor",
            Stuck::ReaderWaitsForTransaction { .. } => "ReaderWaitsForTransaction",
        }
    }
}

/// The world together with the network conditions.
struct Diagnosis<'a> {
    world: &'a World,
    probe: Probe<'a>,
    /// The active controller.
    controller: Option<NodeId>,
    /// The active controller's state, in KRaft mode.
    control: Option<&'a Controller>,
}

/// The reasons why the cluster is stalled. Empty if it is making progress.
pub fn stuck(world: &World, net: &Net) -> Vec<Stuck> {
    let mut found = Vec::new();
    let servers = if world.ensemble().is_some() { NodeKind::ZooKeeper } else { NodeKind::Controller };
    if !world.of_kind(servers).any(has_started) {
        return found;
    }
    let mut scene = Diagnosis::new(world, net);
    scene.probe.truth = scene.image();
    found.extend(scene.quorum());
    if let Some(image) = scene.probe.truth {
        for slot in world.of_kind(NodeKind::Broker).filter(|slot| has_started(slot)) {
            scene.broker(image, slot, &mut found);
        }
        for (&partition, registration) in &image.partitions {
            scene.partition(image, partition, registration, &mut found);
        }
        readers::waiting(world, &mut found);
    }
    found
}

fn has_started(slot: &Slot) -> bool {
    slot.incarnation.0 > 0
}

impl<'a> Diagnosis<'a> {
    fn new(world: &'a World, net: &'a Net) -> Diagnosis<'a> {
        let controller = match world.ensemble() {
            // A deposed controller may not know it yet, so only the znode tree is authoritative.
            Some(ensemble) => ensemble.controller(),
            None => world.active_controller(),
        };
        let control = controller.and_then(|id| match world.process(id)? {
            Process::Controller(controller) => Some(&**controller),
            Process::Broker(_)
            | Process::ZooKeeper(_)
            | Process::Producer(_)
            | Process::Consumer(_)
            | Process::External(_) => None,
        });
        Diagnosis { world, probe: Probe::new(world, net), controller, control }
    }

    /// The authoritative metadata: the active controller's image, or else the latest committed metadata on any node. In
    /// ZooKeeper mode it comes from the znode tree.
    fn image(&self) -> Option<&'a Image> {
        if let Some(ensemble) = self.world.ensemble() {
            return Some(ensemble.image());
        }
        if let Some(controller) = self.control {
            return Some(controller.control.image());
        }
        let processes = self.world.slots.iter().filter_map(|slot| slot.process.as_ref());
        let images = processes.filter_map(|process| match process {
            Process::Controller(controller) => {
                let stable = controller.control.stable();
                Some((stable.next(), stable.image()))
            }
            Process::Broker(broker) => Some((broker.applied(), &broker.image)),
            Process::ZooKeeper(_) | Process::Producer(_) | Process::Consumer(_) | Process::External(_) => {
                None
            }
        });
        images.max_by_key(|(next, _)| *next).map(|(_, image)| image)
    }

    /// The most of these voters that one of them reaches, and the size of a majority.
    fn headcount(&self, voters: NodeList) -> (u32, u32) {
        let reached = |id| voters.iter().filter(|&other| self.probe.connects(id, other)).count() as u32;
        (voters.iter().map(reached).max().unwrap_or(0), majority(voters.len()))
    }

    fn quorum(&self) -> Option<Stuck> {
        let (up, needed) = self.headcount(self.probe.reach().voters());
        Some(match self.probe.vacancy()? {
            Remedy::Quorum if self.world.ensemble().is_some() => Stuck::NoEnsemble { up, needed },
            Remedy::Quorum => Stuck::NoQuorum { up, needed },
            Remedy::ControllerSession(controller) if self.is_silent(controller) => {
                Stuck::ControllerSilent { controller, session_until: self.session_until(controller) }
            }
            _ => Stuck::NoControllerYet,
        })
    }

    /// Whether the broker cannot reach the service that tracks its liveness: the controller or the ZooKeeper ensemble.
    fn is_silent(&self, broker: NodeId) -> bool {
        if self.world.health(broker) != Health::Up {
            return true;
        }
        if self.world.ensemble().is_some() {
            return !self.world.genesis.zookeeper_ids().any(|member| self.probe.connects(broker, member));
        }
        // A paused controller hears from no broker, but that is the controller's fault.
        self.controller
            .is_some_and(|id| self.world.health(id) == Health::Up && !self.probe.connects(broker, id))
    }

    fn broker(&self, image: &Image, slot: &Slot, found: &mut Vec<Stuck>) {
        let Some(broker) = slot.process.as_ref().and_then(|process| process.broker()) else { return };
        if slot.health != Health::Up {
            return;
        }
        let gone = self.world.ensemble().is_some() && !image.brokers.contains_key(&slot.id);
        if broker.broker_epoch().is_none() || gone {
            let session_until = self.session_until(slot.id);
            found.push(Stuck::BrokerNotRegistered { broker: slot.id, session_until });
        } else if image.brokers.get(&slot.id).is_some_and(|registration| registration.fenced) {
            let reaches_controller = self.controller.is_some_and(|id| self.probe.connects(slot.id, id));
            found.push(Stuck::FencedBroker { broker: slot.id, reaches_controller });
        }
    }

    /// The time at which this broker's session with the active controller or the ensemble expires.
    fn session_until(&self, broker: NodeId) -> Option<Time> {
        if self.world.ensemble().is_some() {
            return self.zookeeper_session_until(broker);
        }
        let controller = self.control?;
        let sessions = controller.control.sessions();
        let session = sessions.iter().find(|session| session.broker == broker)?;
        Some(session.last_contact + self.world.genesis.settings.broker_session_timeout)
    }

    /// The broker's latest session expiry, according to the ensemble's leader.
    fn zookeeper_session_until(&self, broker: NodeId) -> Option<Time> {
        let mut members = self.world.of_kind(NodeKind::ZooKeeper).filter_map(|slot| match &slot.process {
            Some(Process::ZooKeeper(server)) => Some((server.tracker()?, server.database())),
            _ => None,
        });
        let (tracker, database) = members.next()?;
        let of_it = database.sessions().iter().filter(|(_, session)| session.client == broker);
        of_it.filter_map(|(id, _)| Some(tracker.get(*id)?.expires)).max()
    }

    fn partition(
        &self,
        image: &Image,
        partition: TopicPartition,
        registration: &PartitionRegistration,
        found: &mut Vec<Stuck>,
    ) {
        let state = self.probe.write(None, partition).status.state;
        match self.probe.leader(partition) {
            leader if self.probe.is_raft() => {
                let (up, needed) = self.headcount(registration.replicas);
                if state == State::NoMajority && up < needed {
                    found.push(Stuck::NoGroupMajority { partition, up, needed });
                } else if leader.is_none_or(|it| !self.probe.electorate(registration.replicas).contains(it)) {
                    found.push(Stuck::NoGroupLeaderYet { partition });
                }
            }
            None => self.leaderless(image, partition, registration, found),
            Some(leader) => {
                // A leader that only lacks its session still commits, but not for long.
                if self.is_silent(leader) {
                    let session_until = self.session_until(leader);
                    found.push(Stuck::LeaderSilent { partition, leader, session_until });
                } else if matches!(state, State::Election(_) | State::LeaderDown(_) | State::Registering(_)) {
                    found.push(Stuck::LeaderNotAware { partition, leader });
                }
                self.commits(partition, leader, state, found);
            }
        }
    }

    fn leaderless(
        &self,
        image: &Image,
        partition: TopicPartition,
        registration: &PartitionRegistration,
        found: &mut Vec<Stuck>,
    ) {
        let default = self.world.genesis.settings.unclean_leader_election_enable;
        let unclean_election = image.unclean_election_enabled(partition.topic, default);
        let PartitionRegistration { isr, elr, last_known_elr, .. } = registration;
        let candidates = [isr, elr, last_known_elr].into_iter().find(|list| !list.is_empty()).unwrap_or(isr);
        let alive = candidates.iter().find(|&id| self.world.health(id) == Health::Up);
        match (alive, candidates.first()) {
            (Some(member), _) if self.world.ensemble().is_none() && image.is_active(member) => {
                found.push(Stuck::NoLeaderUntilElection { partition, member });
            }
            (Some(member), _) => found.push(Stuck::NoLeaderIsrMemberFenced { partition, member }),
            (None, Some(member)) => {
                found.push(Stuck::NoLeaderOnlyIsrMemberDown { partition, member, unclean_election });
            }
            (None, None) => {}
        }
    }

    /// Describes a state that holds back a leader's high watermark.
    fn commits(&self, partition: TopicPartition, leader: NodeId, state: State, found: &mut Vec<Stuck>) {
        let Some(replicas) = self.probe.broker(leader).map(|broker| &broker.replicas) else { return };
        let Some(replica) = replicas.partition(partition) else { return };
        let Some(role) = replica.as_leader() else { return };
        let settings = replicas.settings();
        if let State::SmallIsr(min_isr) = state {
            found.push(Stuck::UnderMinIsr { partition, isr: role.isr.committed(), min_isr });
        }
        if role.isr.is_in_flight() && self.controller.is_none_or(|id| !self.probe.connects(leader, id)) {
            let proposed = role.isr.proposed_in(&settings.features);
            found.push(Stuck::IsrChangeWaitsForController { partition, leader, proposed });
        }
        let (State::Followers(late) | State::SlowFollowers(late)) = state else { return };
        let Some(slowest) = late.iter().filter_map(|id| role.follower(id)).min_by_key(|it| it.leo) else {
            return;
        };
        let member = slowest.id;
        let waiting = replicas.delayed_produces().iter().flat_map(|(_, produce)| &produce.batches);
        let of_this = waiting.filter(|batch| batch.result.partition == partition);
        if let Some(waiting_for) = of_this.filter_map(|batch| batch.required).min() {
            found.push(Stuck::ProduceWaitsForIsr { partition, waiting_for, member });
        }
        let leo = replicas.disk.replicas.get(&partition).map_or(replica.hw, |log| log.leo());
        if replica.hw < leo {
            let lagging_at = slowest.last_caught_up.map(|then| then + settings.replica_lag_time_max);
            found.push(Stuck::HighWatermarkWaitsFor {
                partition,
                member,
                its_leo: slowest.leo,
                leo,
                lagging_at,
            });
        }
    }
}
