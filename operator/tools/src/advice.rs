//! Predicts what stops if one more broker goes down, by simulating a graceful restart and a crash of each running broker.
//!
//! The answer is read from the simulated cluster after the fault, and compared with a control run without the fault.
//! [`SiteAdvisor`] does the same for the sites of a stretched cluster.
//!
//! For an imported cluster, an [`Assessment`] separates what is certain from what depends on the importer's guesses.
//! A restart is safe only if the input has every fact that the verdict needs (`assumption/unknown.rs`).

mod sites;
mod uncertainty;

use crate::assumption::Source;
use crate::remark::{self, Remark};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, NodeList, TopicPartition};
use kraftscope_core::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::{Health, PartitionView, ReplicaRole};
use kraftscope_core::world::World;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::adapt::together;
use kraftscope_core::world::step::Step;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use uncertainty::Uncertainty;

pub use crate::assumption::placement_warning;
pub use sites::{SiteAdvisor, SiteFault, SiteOutlook};

/// The time allowed for a failover once the broker's session has expired.
const FAILOVER: Span = Span::secs(30);
/// The longest session timeout to wait for. A failover that takes longer is reported as an outage.
const MAX_SESSION: Span = Span::secs(600);
/// The time allowed for the other brokers to learn of a graceful shutdown.
const HANDOVER: Span = Span::secs(2);

/// The effects of losing one broker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Outlook {
    /// The broker's `node.id`.
    pub broker: u16,
    /// The impact while the broker is down for a graceful restart (`kafka-server-stop`, then start).
    pub restart: Impact,
    /// The impact of a crash, once the cluster has had time to fail over.
    pub death: Impact,
}

/// The effects of losing one broker, in every cluster that the input of an import allows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assessment {
    /// What happens wherever the unlisted replicas are.
    pub certain: Outlook,
    /// What else can happen. For unlisted partitions, it names their topics.
    pub possible: Outlook,
    /// Whether the input lacks a fact that a verdict needs, so that anything else may stop too.
    pub has_unknown_facts: bool,
    /// Whether the input reports a fault that the simulation does not have, so that anything else may stop too.
    pub has_unreproduced_fault: bool,
}

impl Assessment {
    /// Whether a restart stops nothing in any of these clusters.
    pub const fn is_restart_safe(&self) -> bool {
        self.certain.restart.is_nothing()
            && self.possible.restart.is_nothing()
            && !self.has_unknown_facts
            && !self.has_unreproduced_fault
    }

    /// Whether a restart is neither safe nor certain to cause an outage.
    const fn is_restart_doubtful(&self) -> bool {
        self.certain.restart.is_nothing() && !self.is_restart_safe()
    }
}

/// What stops working while a broker is down.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Impact {
    /// Partitions without a running leader: no reads, no writes.
    pub leaders: Vec<String>,
    /// Partitions where `acks=all` fails: too few replicas are in sync, or a dead one cannot be removed from the ISR.
    pub writes: Vec<String>,
    /// There is no working controller: no leader can be elected, and no broker can rejoin.
    pub controller: bool,
    /// The partitions that the broker currently leads, with their new leaders.
    pub heirs: Vec<(String, u16)>,
}

impl Impact {
    /// Whether everything keeps working.
    pub const fn is_nothing(&self) -> bool {
        self.leaders.is_empty() && self.writes.is_empty() && !self.controller
    }

    /// Lists a partition or a topic if its service has dropped to this level.
    fn add(&mut self, name: &str, service: Option<Service>) {
        match service {
            Some(Service::None) => self.leaders.push(name.into()),
            Some(Service::NoAcksAll) => self.writes.push(name.into()),
            Some(Service::Full) | None => {}
        }
    }
}

/// The outlook for each broker that is running at the end of this scenario.
///
/// # Errors
/// If the scenario is invalid.
pub fn outlooks(text: &str) -> Result<Vec<Outlook>, String> {
    Advisor::new(text)?.outlooks()
}

/// Predicts the effect of losing each broker, starting from the cluster at the end of a scenario.
#[derive(Clone, Debug)]
pub struct Advisor {
    sim: Sim,
    now: Partitions,
    /// The same partitions after running on without a new fault, since an earlier fault may not have taken effect yet.
    control: Partitions,
    /// Whether that control run ends with a working controller.
    has_controller: bool,
    uncertainty: Uncertainty,
}

impl Advisor {
    /// Runs the scenario to its end.
    ///
    /// # Errors
    /// If the scenario is invalid.
    pub fn new(text: &str) -> Result<Advisor, String> {
        let sim = History::from_text(text).map_err(|error| error.to_string())?.sim().clone();
        let mut control = sim.clone();
        settle(&mut control, |_| false);
        Ok(Advisor {
            now: partitions(&sim),
            control: partitions(&control),
            has_controller: has_controller(control.world()),
            uncertainty: Uncertainty::of(&sim)?,
            sim,
        })
    }

    /// The gaps in an import's input that affect the advice.
    pub fn caveats(&self) -> Vec<Remark> {
        self.uncertainty.caveats()
    }

    /// The commands whose output would settle the restarts that are in doubt; `None` if there are none.
    pub fn next_step(&self, found: &[Assessment]) -> Option<Remark> {
        let commands: Vec<&str> = self.uncertainty.sources().into_iter().map(Source::command).collect();
        let can_settle = !commands.is_empty() && found.iter().any(Assessment::is_restart_doubtful);
        can_settle.then(|| remark::settle(commands.join("; ")))
    }

    /// The brokers that are running and not fenced.
    pub fn brokers(&self) -> Vec<NodeId> {
        let brokers = self.sim.view(0).brokers.into_iter();
        brokers
            .filter(|broker| broker.health == Health::Up && !broker.fenced)
            .map(|broker| broker.id)
            .collect()
    }

    /// The number of partitions in the cluster.
    pub fn partition_count(&self) -> usize {
        self.now.len()
    }

    /// The servers that are down, paused or fenced, such as `broker-3`. A combined node is listed once, as a broker.
    pub fn unavailable(&self) -> Vec<String> {
        let world = self.sim.world();
        let running = self.brokers();
        let is_unavailable = |node: &NodeId| match node.kind() {
            NodeKind::Broker => !running.contains(node),
            NodeKind::Controller if world.genesis.other_role(*node).is_some() => false,
            NodeKind::Controller => world.voters().voter(*node).is_some() && !is_up(world, *node),
            NodeKind::ZooKeeper => !is_up(world, *node),
            NodeKind::Producer | NodeKind::Consumer => false,
        };
        world.slots.iter().map(|slot| slot.id).filter(is_unavailable).map(|node| node.to_string()).collect()
    }

    /// The outage that persists without another fault. An [`Outlook`] lists only the partitions that get worse.
    pub fn existing_outage(&self) -> Impact {
        let with = |service| {
            let affected = self.control.values().filter(|partition| partition.service == service);
            let names = affected.map(|partition| partition.name.clone());
            names.filter(|name| self.uncertainty.is_service_known(name)).collect()
        };
        Impact {
            leaders: with(Service::None),
            writes: with(Service::NoAcksAll),
            controller: !self.has_controller,
            heirs: Vec::new(),
        }
    }

    /// Which brokers to start, for the offline partitions whose ISR and ELR have only stopped brokers.
    pub fn remedies(&self) -> Vec<Remark> {
        let mut waiting: BTreeMap<&[u16], Vec<&str>> = BTreeMap::new();
        for partition in self.control.values() {
            if !partition.awaited.is_empty() && self.uncertainty.is_exact(&partition.name) {
                waiting.entry(&partition.awaited).or_default().push(&partition.name);
            }
        }
        let remedy = |(brokers, partitions): (&[u16], Vec<&str>)| match brokers {
            [broker] => remark::start_broker(broker, remark::shorten(&partitions)),
            _ => remark::start_brokers(crate::read::list(brokers), remark::shorten(&partitions)),
        };
        waiting.into_iter().map(remedy).collect()
    }

    /// The outlook for each of [`Advisor::brokers`].
    ///
    /// # Errors
    /// Same as `Advisor::outlook`.
    pub fn outlooks(&self) -> Result<Vec<Outlook>, String> {
        self.brokers().into_iter().map(|broker| self.outlook(broker)).collect()
    }

    /// The worst case of [`Advisor::assess`]: all that is certain or possible. `*` stands for an unknown impact.
    ///
    /// # Errors
    /// If the broker is not running.
    pub(crate) fn outlook(&self, broker: NodeId) -> Result<Outlook, String> {
        let Assessment { certain, possible, has_unknown_facts, has_unreproduced_fault } =
            self.assess(broker)?;
        let is_unknown = has_unknown_facts || has_unreproduced_fault;
        let worst = |mut impact: Impact, possible: Impact| {
            impact.leaders.extend(possible.leaders);
            impact.writes.extend(possible.writes);
            impact.controller |= possible.controller;
            impact.add("*", is_unknown.then_some(Service::None));
            impact
        };
        Ok(Outlook {
            broker: certain.broker,
            restart: worst(certain.restart, possible.restart),
            death: worst(certain.death, possible.death),
        })
    }

    /// Simulates a restart and a crash of this broker.
    ///
    /// # Errors
    /// If the broker is not running.
    pub fn assess(&self, broker: NodeId) -> Result<Assessment, String> {
        let hands_over = self.has_controller && self.sim.world().genesis.settings.controlled_shutdown_enable;
        let (restart, possible_restart) = self.uncertainty.split(broker, &self.restart(broker)?, hands_over);
        let (death, possible_death) = self.uncertainty.split(broker, &self.crash(broker)?, false);
        let broker = broker.number();
        Ok(Assessment {
            certain: Outlook { broker, restart, death },
            possible: Outlook { broker, restart: possible_restart, death: possible_death },
            has_unknown_facts: self.uncertainty.has_unknown_facts(broker),
            has_unreproduced_fault: self.uncertainty.has_unreproduced_fault(),
        })
    }

    fn crash(&self, broker: NodeId) -> Result<Impact, String> {
        let mut sim = self.sim.clone();
        apply(&mut sim, Action::Crash(broker, Loss::Nothing))?;
        Ok(self.losses(sim, broker, None))
    }

    fn restart(&self, broker: NodeId) -> Result<Impact, String> {
        let mut sim = self.sim.clone();
        apply(&mut sim, Action::Call(broker, Command::ShutDown))?;
        settle(&mut sim, |world| world.health(broker) == Health::Down);
        // A controlled shutdown cannot finish without a controller, so the process is eventually killed.
        if sim.world().health(broker) != Health::Down {
            apply(&mut sim, Action::Crash(broker, Loss::Nothing))?;
        }
        run(&mut sim, HANDOVER, |_| false);
        let after_handover = partitions(&sim);
        Ok(self.losses(sim, broker, Some(&after_handover)))
    }

    /// Lets the fault take effect. An outage right after a graceful shutdown counts even if it ends later, for example
    /// when another replica catches up.
    fn losses(&self, mut sim: Sim, broker: NodeId, after_handover: Option<&Partitions>) -> Impact {
        settle(&mut sim, |_| false);
        let after = partitions(&sim);
        let mut loses = Impact { controller: !has_controller(sim.world()), ..Impact::default() };
        for (id, now) in &self.now {
            let service = |partitions: &Partitions| {
                partitions.get(id).map_or(Service::None, |partition| partition.service)
            };
            let expected = service(&self.control);
            let lasting = Some(service(&after)).filter(|left| *left < expected);
            let passing = after_handover.map(service).filter(|left| *left < now.service.min(expected));
            loses.add(&now.name, lasting.into_iter().chain(passing).min());
            if now.leader == Some(broker)
                && let Some(heir) = after.get(id).and_then(|partition| partition.leader)
            {
                loses.heirs.push((now.name.clone(), heir.number()));
            }
        }
        loses
    }
}

type Partitions = BTreeMap<TopicPartition, Partition>;

/// A partition as clients experience it.
#[derive(Clone, Debug)]
struct Partition {
    name: String,
    /// The elected leader, if it is running and knows that it is the leader.
    leader: Option<NodeId>,
    service: Service,
    /// The brokers in its ISR and ELR, if it is offline and all of them are down.
    awaited: Vec<u16>,
}

/// The level of service that a partition offers clients, from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Service {
    None,
    NoAcksAll,
    Full,
}

fn partitions(sim: &Sim) -> Partitions {
    sim.view(0).partitions.iter().map(|view| (view.partition, partition(sim.world(), view))).collect()
}

fn partition(world: &World, view: &PartitionView) -> Partition {
    let mut replicas = view.copies.iter();
    let leader = replicas.find(|replica| {
        replica.is_true_leader && replica.health == Health::Up && replica.role == ReplicaRole::Leader
    });
    let has_isr = world.genesis.mode.replication() == ReplicationPlane::Isr;
    let service = match leader {
        None => Service::None,
        Some(leader) if has_isr && waits_for_dead_member(world, view.partition, leader.isr) => {
            Service::NoAcksAll
        }
        Some(_) if !view.accepts_acks_all => Service::NoAcksAll,
        Some(_) => Service::Full,
    };
    let name = format!("{}-{}", view.topic, view.partition.partition);
    let awaited = if has_isr && leader.is_none() { awaited_brokers(world, view) } else { Vec::new() };
    Partition { name, leader: leader.map(|leader| leader.broker), service, awaited }
}

fn awaited_brokers(world: &World, view: &PartitionView) -> Vec<u16> {
    let electable: BTreeSet<NodeId> = view.isr.iter().chain(view.elr.iter()).collect();
    let are_down = electable.iter().all(|broker| world.health(*broker) == Health::Down);
    if are_down { electable.into_iter().map(NodeId::number).collect() } else { Vec::new() }
}

/// Whether a dead member of the ISR blocks `acks=all` for good. Before 2.3 a new controller leaves its predecessor in
/// the ISR, and the leader removes it once it lags, which on an idle partition it never does.
fn waits_for_dead_member(world: &World, partition: TopicPartition, isr: NodeList) -> bool {
    let running = isr.iter().filter(|&member| is_up(world, member)).count() as u32;
    let settings = &world.genesis.settings;
    let leader_shrinks = world.ensemble().is_some()
        && !settings.features.failover_removes_dead_replicas
        && has_controller(world)
        && world.truth().is_some_and(|image| running >= world.genesis.effective_min_isr(image, partition));
    running < isr.len() && !leader_shrinks
}

/// Whether a controller can commit a change. Before 3.7 a quorum leader stays active without a majority.
fn has_controller(world: &World) -> bool {
    let members: Vec<NodeId> = match world.genesis.mode.metadata() {
        MetadataPlane::KRaft => world.voters().ids().iter().collect(),
        MetadataPlane::ZooKeeper => world.of_kind(NodeKind::ZooKeeper).map(|slot| slot.id).collect(),
    };
    let running = members.iter().filter(|&&member| is_up(world, member)).count();
    2 * running > members.len() && world.active_controller().is_some_and(|active| is_up(world, active))
}

fn is_up(world: &World, node: NodeId) -> bool {
    world.health(node) == Health::Up
}

/// Applies the action to the whole process, which on a combined node includes the controller.
fn apply(sim: &mut Sim, action: Action) -> Result<(), String> {
    let mut results = together(vec![action], sim.world()).into_iter().map(|action| sim.apply(action));
    results.next().transpose().map_err(|error| error.to_string())?;
    // The controller role may already be down.
    results.for_each(drop);
    Ok(())
}

/// Runs long enough for a session to expire and a failover to complete, or until `is_done`.
fn settle(sim: &mut Sim, is_done: impl Fn(&World) -> bool) {
    let genesis = &sim.world().genesis;
    let session = match genesis.mode.metadata() {
        MetadataPlane::KRaft => genesis.settings.broker_session_timeout,
        MetadataPlane::ZooKeeper => genesis.settings.zookeeper_session_timeout,
    };
    // Expired sessions are detected periodically, up to a fraction of the timeout late.
    let session = session.min(MAX_SESSION);
    run(sim, session + session / 4 + FAILOVER, is_done);
}

fn run(sim: &mut Sim, span: Span, is_done: impl Fn(&World) -> bool) {
    let end = sim.now() + span;
    let mut step = Step::default();
    while !is_done(sim.world()) && sim.next_due().is_some_and(|due| due <= end) && sim.step_into(&mut step) {}
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stopping_the_last_in_sync_replica_is_unsafe() {
        let text = "controllers 3\nbrokers 3\ntopic carts partitions 1 replicas 2 min.insync.replicas 1 first-broker 1\n\
            topic mails partitions 1 replicas 3 min.insync.replicas 2 first-broker 2\n----\nuntil ready\ncrash broker-1\nrun 12s\n";
        let found = outlooks(text).expect("a scenario");
        let [two, three] = found.as_slice() else { panic!("two brokers are running: {found:?}") };
        // Broker 2 has the only in-sync replica of carts, and mails requires two.
        assert_eq!((two.broker, two.death.leaders.as_slice()), (2, ["carts-0".to_owned()].as_slice()));
        assert_eq!(two.death.writes, ["mails-0"]);
        assert_eq!(two.death.heirs, [("mails-0".to_owned(), 3)]);
        assert_eq!(
            (three.restart.leaders.len(), three.restart.writes.as_slice()),
            (0, ["mails-0".to_owned()].as_slice())
        );
    }

    #[test]
    fn a_healthy_cluster_tolerates_the_loss_of_any_broker() {
        let text = "controllers 3\nbrokers 3\ntopic carts partitions 3 replicas 3 min.insync.replicas 2 first-broker 1\n----\nuntil ready\n";
        let found = outlooks(text).expect("a scenario");
        assert!(
            found.len() == 3
                && found.iter().all(|broker| broker.restart.is_nothing() && broker.death.is_nothing())
        );
    }
}
