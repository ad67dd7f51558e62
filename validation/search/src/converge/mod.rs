//! The liveness goals (V1 to V18) that a healed cluster must reach, each with a deadline in virtual time.
//!
//! Three cases are exempt: a partition with no in-sync or eligible replica in the core, which cannot recover; writes to
//! a partition with fewer than `min.insync.replicas` replicas in the core; and a broker that has seen a later quorum
//! epoch than the quorum leader's.
//!
//! With ZooKeeper, the ensemble's committed writes are the authoritative metadata. Per-partition Raft groups have their
//! own goals (`rafts`).
//!
//! Left out: the resignation of a removed leader (V4).

mod clients;
mod matched_logs;
mod rafts;

pub(crate) use matched_logs::MatchedLogs;

use crate::deadlines::LivenessDeadlines;
use crate::heal::Core;
use kraftscope_core::id::{NodeId, NodeKind, NodeList, Offset, TopicPartition};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::metadata::lifecycle::BrokerState;
use kraftscope_core::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_core::process::{Broker, Process};
use kraftscope_core::quorum::majority;
use kraftscope_core::record::PartitionRegistration;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::Health;
use kraftscope_core::world::{Slot, World};
use kraftscope_core::znode::{Data, Path};

promises! {
    /// A condition that must eventually hold after healing. Goals are checked in this order.
    pub enum Goal {
        // Also covers V2.
        V1 "A majority of the controllers agree on one leader, which is the active controller.";
        V16 "With ZooKeeper, a healed broker becomes the controller.";
        V3 "Every voter change is either committed or discarded.";
        V14 "A metadata quorum leader that is cut off from the majority resigns.";
        V5 "Every healed broker is running and unfenced.";
        V6 "Every healed broker has caught up with the controller's metadata.";
        V15 "Every partition that has an electable replica has a leader.";
        V7 "Every proposed ISR change is accepted or rejected.";
        V8 "All healed replicas rejoin the ISR.";
        V13 "Every reassignment finishes.";
        V9 "The high watermark reaches the log end once writes have stopped.";
        V12 "Truncation finishes, and all replicas have the same log.";
        V10 "Every record that was sent is either acknowledged or reported as failed.";
        // Not part of the original catalogue.
        V18 "Every partition that a group subscribes to is read by exactly one of its members, unless a static member restarted during a cooperative rebalance.";
        C14 "Consumers read every committed record.";
    }
}

impl Goal {
    /// How long this goal may stay unreached without any progress ([`crate::deadlines`]).
    pub(crate) fn limit(self, sim: &Sim) -> Span {
        let settings = &sim.world().genesis.settings;
        let quorum = Span::secs(60);
        // ZooKeeper expires a session up to one tick late, and the broker only rejoins after that.
        let sessions = settings.broker_session_timeout.max(settings.zookeeper_session_timeout * 2);
        let brokers = quorum + sessions + settings.initial_broker_registration_timeout;
        let replicas = brokers + settings.replica_lag_time_max + settings.replica_socket_timeout;
        match self {
            Goal::V1 | Goal::V3 | Goal::V14 => quorum,
            Goal::V5 | Goal::V6 | Goal::V15 | Goal::V16 => brokers,
            Goal::V7 | Goal::V8 | Goal::V9 | Goal::V12 | Goal::V13 => replicas,
            // If a stale leader drops every packet, the client only tries another broker when a metadata update is
            // allowed before its next connection attempt. Each such chance takes 30 s (`leastLoadedNode`).
            Goal::V10 | Goal::V18 | Goal::C14 => replicas + settings.delivery_timeout + Span::secs(1800),
        }
    }
}

/// The most basic goal that has not been reached yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnmetGoal {
    /// The goal.
    pub goal: Goal,
    /// The affected partition, if any.
    pub partition: Option<TopicPartition>,
    /// The affected node, if any.
    pub node: Option<NodeId>,
}

impl UnmetGoal {
    const fn of(goal: Goal) -> UnmetGoal {
        UnmetGoal { goal, partition: None, node: None }
    }

    const fn at(goal: Goal, node: NodeId) -> UnmetGoal {
        UnmetGoal { goal, partition: None, node: Some(node) }
    }
}

/// Returns the first goal that has not been reached.
pub fn missing(sim: &Sim, core: &Core, deadlines: &LivenessDeadlines) -> Option<UnmetGoal> {
    missing_with(sim, core, deadlines, &mut MatchedLogs::default())
}

/// Like [`missing`], for repeated checks of one run.
pub(crate) fn missing_with(
    sim: &Sim,
    core: &Core,
    deadlines: &LivenessDeadlines,
    matched: &mut MatchedLogs,
) -> Option<UnmetGoal> {
    let world = sim.world();
    let (image, ahead) = match world.genesis.mode.metadata() {
        // In this mode the controller is one of the brokers.
        MetadataPlane::ZooKeeper if world.genesis.brokers == 0 => return None,
        MetadataPlane::KRaft => match of_quorum(world, core) {
            Ok(controller) => {
                let control = world.process(controller).and_then(Process::control)?;
                (control.image(), ahead_of(world, core, controller))
            }
            Err(missing) => return Some(missing),
        },
        MetadataPlane::ZooKeeper => match of_ensemble(world, core) {
            Ok(image) => (image, Vec::new()),
            Err(missing) => return Some(missing),
        },
    };
    if world.genesis.brokers == 0 {
        return None;
    }
    if !sim.is_set_up() {
        return Some(UnmetGoal::of(Goal::V5));
    }
    let saved = (!ahead.is_empty()).then(|| core.without(&ahead));
    let core = saved.as_ref().unwrap_or(core);
    let by_raft = world.genesis.mode.replication() == ReplicationPlane::Raft;
    let partitions = || {
        image.partitions.iter().find_map(|(id, found)| {
            if by_raft {
                rafts::partition(world, core, *id, found, matched)
            } else {
                partition(world, core, deadlines, image, *id, found, matched)
            }
        })
    };
    let known = deadlines.known_by_now(sim.now());
    brokers(world, core, image, known)
        .or_else(partitions)
        .or_else(|| clients::missing(sim, core, deadlines, image))
}

/// The active controller, once the quorum is stable.
fn of_quorum(world: &World, core: &Core) -> Result<NodeId, UnmetGoal> {
    let controller = settled_controller(world, core).ok_or(UnmetGoal::of(Goal::V1))?;
    if changes_voters(world, controller) {
        return Err(UnmetGoal::at(Goal::V3, controller));
    }
    isolated_leader(world, core).map_or(Ok(controller), |node| Err(UnmetGoal::at(Goal::V14, node)))
}

/// The metadata committed by the ensemble, once it is stable: its leader is in the core, and the controller is a broker
/// in the core that the znode tree also names.
fn of_ensemble<'a>(world: &'a World, core: &Core) -> Result<&'a Image, UnmetGoal> {
    let leads = |slot: &Slot| {
        let server = match &slot.process {
            Some(Process::ZooKeeper(server)) => Some(server),
            _ => None,
        };
        core.has(slot.id) && server.is_some_and(|server| server.is_leader() && server.is_serving())
    };
    if !world.of_kind(NodeKind::ZooKeeper).any(leads) {
        return Err(UnmetGoal::of(Goal::V1));
    }
    let ensemble = world.ensemble().ok_or(UnmetGoal::of(Goal::V1))?;
    let active = world.active_controller().filter(|id| core.has(*id)).ok_or(UnmetGoal::of(Goal::V16))?;
    match ensemble.database().tree().get(Path::Controller).map(|znode| &znode.data) {
        Some(Data::Node(node)) if *node == active => Ok(ensemble.image()),
        _ => Err(UnmetGoal::at(Goal::V16, active)),
    }
}

/// The brokers in the core that have seen a later epoch than the leader's, from a voter that started an election and
/// was then cut off. Until the next election, the leader rejects their fetches with `UNKNOWN_LEADER_EPOCH` and they
/// ignore its responses (`KafkaRaftClient.maybeHandleCommonResponse`); nothing makes the leader step down.
fn ahead_of(world: &World, core: &Core, leader: NodeId) -> Vec<NodeId> {
    let epoch = |id: NodeId| world.process(id).and_then(Process::quorum).map(|quorum| quorum.epoch());
    world.genesis.broker_ids().filter(|id| core.has(*id) && epoch(*id) > epoch(leader)).collect()
}

/// Whether the goals require consumers to read this partition to its end: its leader is healed and not exempt.
pub(crate) fn must_be_read(sim: &Sim, core: &Core, id: TopicPartition) -> bool {
    let world = sim.world();
    let ahead = world.active_controller().map(|leader| ahead_of(world, core, leader)).unwrap_or_default();
    let found = world.truth().and_then(|image| image.partitions.get(&id));
    found.is_some_and(|found| leader_for_clients(world, &core.without(&ahead), id, found).is_some())
}

/// The active controller, if a majority of all voters recognize it as the leader.
fn settled_controller(world: &World, core: &Core) -> Option<NodeId> {
    let leader = world.active_controller().filter(|id| core.has(*id))?;
    let knows = |id: &NodeId| {
        core.has(*id)
            && world.process(*id).and_then(Process::quorum).is_some_and(|q| q.leader() == Some(leader))
    };
    let voters = world.voters();
    let known = voters.keys().map(|key| key.id).filter(knows).count() as u32;
    (known >= majority(voters.len())).then_some(leader)
}

/// Whether this leader's current voter set is still uncommitted.
fn changes_voters(world: &World, leader: NodeId) -> bool {
    let quorum = world.process(leader).and_then(Process::quorum);
    quorum.is_some_and(|quorum| {
        let pending = quorum.role().as_leader().is_some_and(|role| role.change().is_some());
        let uncommitted = |at| quorum.high_watermark().is_none_or(|hw| at >= hw);
        pending || quorum.voters_offset().is_some_and(uncommitted)
    })
}

fn isolated_leader(world: &World, core: &Core) -> Option<NodeId> {
    // Use the release's default, so that disabling the rule with a switch is reported as a bug.
    if !world.genesis.settings.release.features().check_quorum || world.genesis.controllers < 2 {
        return None;
    }
    world
        .genesis
        .controller_ids()
        .filter(|id| !core.has(*id) && world.health(*id) == Health::Up)
        .find(|id| world.process(*id).and_then(Process::quorum).is_some_and(|quorum| quorum.is_leader()))
}

pub(crate) fn broker(world: &World, id: NodeId) -> Option<&Broker> {
    world.process(id).and_then(Process::broker)
}

/// `known` is the metadata offset that every broker must have reached by now.
fn brokers(world: &World, core: &Core, image: &Image, known: Option<Offset>) -> Option<UnmetGoal> {
    for id in world.genesis.broker_ids().filter(|id| core.has(*id)) {
        let process = broker(world, id);
        let running = process.is_some_and(|broker| broker.state() == BrokerState::Running);
        if !running || !image.is_active(id) {
            return Some(UnmetGoal::at(Goal::V5, id));
        }
        let same = process.is_some_and(|broker| {
            known.is_some_and(|known| broker.applied() >= known)
                || broker.image.partitions == image.partitions && broker.image.brokers == image.brokers
        });
        if !same {
            return Some(UnmetGoal::at(Goal::V6, id));
        }
    }
    None
}

/// The healed leader that serves clients: either chosen by the controller, or elected by a Raft group with a healed
/// majority. Without a majority, a Raft leader may stay leader but cannot commit or confirm reads.
pub(crate) fn leader_for_clients(
    world: &World,
    core: &Core,
    id: TopicPartition,
    found: &PartitionRegistration,
) -> Option<NodeId> {
    let leader = match world.genesis.mode.replication() {
        ReplicationPlane::Isr => found.leader,
        ReplicationPlane::Raft if !rafts::has_majority(core, found) => None,
        ReplicationPlane::Raft => world.raft_leader(id).map(|(leader, _)| leader),
    };
    leader.filter(|leader| core.has(*leader))
}

fn members(list: &NodeList, core: &Core) -> NodeList {
    list.iter().filter(|id| core.has(*id)).collect()
}

/// Whether a reassignment is in progress and able to complete. There are two cases in which it cannot. First, Kafka
/// keeps the old adding replicas when a new reassignment adds none
/// (`ReplicationControlManager.changePartitionReassignment`), and waits forever for a replica that is being both added
/// and removed. Second, completion is checked before the election in the same change, not after it
/// (`PartitionChangeBuilder.build`), so if a leader is elected from outside the ISR as its only member, the
/// reassignment stays open until the partition changes again.
fn is_moving(found: &PartitionRegistration) -> bool {
    let moves = !found.adding.is_empty() || !found.removing.is_empty();
    let alone = |leader: NodeId| found.isr.as_slice() == [leader];
    let elected_alone = found.adding.is_subset_of(&found.isr) && found.leader.is_some_and(alone);
    moves && !elected_alone && !found.adding.iter().any(|id| found.removing.contains(id))
}

/// Whether enough replicas of the partition are healed for it to accept writes.
fn takes_writes(
    world: &World,
    core: &Core,
    image: &Image,
    id: TopicPartition,
    found: &PartitionRegistration,
) -> bool {
    let min_isr = world.genesis.effective_min_isr(image, id);
    members(&found.replicas, core).len() >= min_isr
}

fn partition(
    world: &World,
    core: &Core,
    deadlines: &LivenessDeadlines,
    image: &Image,
    id: TopicPartition,
    found: &PartitionRegistration,
    matched: &mut MatchedLogs,
) -> Option<UnmetGoal> {
    let lacks = |goal, node| Some(UnmetGoal { goal, partition: Some(id), node });
    let Some(leader) = found.leader.filter(|leader| core.has(*leader)) else {
        // A replica removed by a reassignment may still be in the ELR, but cannot become leader.
        let elr: NodeList = found.elr.iter().filter(|&id| found.replicas.contains(id)).collect();
        let eligible = !members(&found.isr, core).is_empty() || !members(&elr, core).is_empty();
        return if eligible { lacks(Goal::V15, None) } else { None };
    };
    let leading = broker(world, leader).and_then(|broker| broker.replicas.partition(id));
    let Some(leading) = leading.filter(|partition| partition.is_leader()) else {
        return lacks(Goal::V15, Some(leader));
    };
    if leading.as_leader().is_some_and(|state| state.isr.is_in_flight()) {
        return lacks(Goal::V7, Some(leader));
    }
    let replicas = members(&found.replicas, core);
    if !found.isr.same_members(&replicas) {
        return lacks(Goal::V8, replicas.iter().find(|id| !found.isr.contains(*id)));
    }
    let copy = |id_of: NodeId| -> Option<(Offset, Offset)> {
        let replicas = &broker(world, id_of)?.replicas;
        Some((replicas.partition(id)?.hw, replicas.disk.replicas.get(&id)?.log.end()))
    };
    if is_moving(found) && found.replicas.iter().all(|id| core.has(id) || found.removing.contains(id)) {
        return lacks(Goal::V13, Some(leader));
    }
    let (hw, end) = copy(leader)?;
    if hw != end
        && takes_writes(world, core, image, id, found)
        && !clients::is_hw_stalled(world, deadlines, id, leader)
    {
        return lacks(Goal::V9, Some(leader));
    }
    let log = |of: NodeId| broker(world, of)?.replicas.disk.replicas.get(&id).map(|replica| &replica.log);
    let mut same = |of: NodeId| {
        // The high watermark is never below the log start offset (`UnifiedLog.updateHighWatermark`).
        let hw = log(of).map_or(hw, |log| hw.max(log.start()));
        copy(of) == Some((hw, end)) && matched.compare(world, id, leader, of)
    };
    replicas.iter().find(|of| *of != leader && !same(*of)).and_then(|of| lacks(Goal::V12, Some(of)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::history::History;

    /// Controller 3 raises its epoch in isolation and then fails. In between, this happens to the only broker.
    fn must_be_read_after(faults: &str) -> bool {
        let text = format!(
            "release 3.7\nbrokers 1\ntopic orders\nset broker.session.timeout.ms 120000\n----\nuntil ready\n\
             expect controller = controller-1\ncut c3 c1\ncut c3 c2\n{faults}run 30s\ncrash c3\n\
             heal b1 c1\nheal b1 c2\nrun 2s\nexpect leader orders-0 = broker-1\n"
        );
        let history = History::from_text(&text).expect("a scenario");
        let core = Core::whole(history.sim()).without(&[NodeId::controller(3)]);
        must_be_read(history.sim(), &core, history.names().partition("orders-0").expect("a partition"))
    }

    /// Source: `KafkaRaftClient.maybeHandleCommonResponse`. The liveness goals exempt a broker whose quorum epoch is ahead
    /// of the leader's, so the run can end while a consumer is still reading from it.
    #[test]
    fn c14_does_not_expect_records_that_the_run_did_not_wait_for() {
        assert!(must_be_read_after(""));
        assert!(!must_be_read_after("cut b1 c1\ncut b1 c2\n"));
    }
}
