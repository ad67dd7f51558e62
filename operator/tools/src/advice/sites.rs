//! Predicts what happens to a stretched cluster if a site loses power, or the link between two sites fails.
//!
//! A cut link stops no process, and a leader notices it only when a follower misses a write. So a probe writes to every
//! partition, and the answer is whether its last write is acknowledged, and which sites have it at that moment. The
//! probe is an external client in no site, and can reach every broker.
//!
//! Partitions that write to one site even without a fault are listed once, before the faults. The test client changes
//! the run's timing slightly. If the scenario then fails or ends in another state, for example because it drops one
//! particular message, `advise` reports an error instead of this part.
//!
//! Left out: writes to Kafka's internal topics, which only coordinators may make.

use super::{MAX_SESSION, is_up, partitions, run, settle};
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, Offset, Text, TopicPartition};
use kraftscope_core::mode::MetadataPlane;
use kraftscope_core::note::Note;
use kraftscope_core::scenario::{Scenario, target};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::transaction::TRANSACTIONS_TOPIC;
use kraftscope_core::view::{Health, ReplicaRole};
use kraftscope_core::world::action;
use kraftscope_core::world::adapt::together;
use kraftscope_core::world::net::Link;
use kraftscope_core::world::step::Step;
use kraftscope_core::world::words::fold_line;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// How long a leader may take to acknowledge a write: the default of `request.timeout.ms`.
const WRITE_TIMEOUT_SECONDS: u64 = 30;
/// The time allowed for an ISR change, once a follower has been found to lag.
const ISR_CHANGE: Span = Span::secs(5);
/// The number of attempts to add the probe without changing how the scenario ends.
const MAX_ATTEMPTS: u32 = 8;
/// The topics that an external client adds to a cluster, and the settings for their sizes.
const INTERNAL_TOPICS: [(&str, &str); 2] = [
    (OFFSETS_TOPIC, "offsets.topic.num.partitions"),
    (TRANSACTIONS_TOPIC, "transaction.state.log.num.partitions"),
];

/// A fault that affects whole sites.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum SiteFault {
    /// This site loses power.
    Power(String),
    /// These two sites cannot reach each other. All other links work.
    Link(String, String),
}

/// The lasting effects of one fault. It lists only partitions that are not affected without the fault.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct SiteOutlook {
    /// Partitions without a running leader.
    pub leaders: Vec<String>,
    /// Partitions whose leader rejects a write with `acks=all`, or does not acknowledge it in time.
    pub writes: Vec<String>,
    /// Partitions that acknowledge a write with `acks=all` while only one site has it.
    pub one_site: Vec<String>,
    /// The controller that can commit changes afterwards, and its site.
    pub controller: Option<(String, String)>,
}

/// What became of the probe's write to a partition, from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum WriteResult {
    NoLeader,
    Failed,
    OneSite,
    Safe,
}

/// Predicts the effect of losing each site and each link, starting from the cluster at the end of a scenario.
#[derive(Clone, Debug)]
pub struct SiteAdvisor {
    /// The end of the scenario as it was written.
    original: Sim,
    /// The same state, with the probe.
    probe: Probe,
    /// The results without a fault, by partition name.
    control: Vec<(String, WriteResult)>,
}

impl SiteAdvisor {
    /// Runs the scenario to its end. Returns `None` if the cluster has no sites.
    ///
    /// # Errors
    /// If the scenario is invalid, or depends on exact timing that an additional client changes.
    pub fn new(text: &str) -> Result<Option<SiteAdvisor>, String> {
        if Scenario::parse(text).map_err(|error| error.to_string())?.genesis.sites.is_empty() {
            return Ok(None);
        }
        let original = History::from_text(text).map_err(|error| error.to_string())?.sim().clone();
        let probe = (1..=MAX_ATTEMPTS).find_map(|attempt| Probe::add(text, &original, attempt)).ok_or(
            "the sites cannot be tested: with a test client added, this scenario fails or ends differently; \
             remove the lines that depend on exact timing, such as those that name a single message",
        )?;
        let known: BTreeSet<String> = partitions(&original).into_values().map(|value| value.name).collect();
        let mut control = probe.clone().results();
        control.retain(|(name, _)| known.contains(name));
        Ok(Some(SiteAdvisor { original, probe, control }))
    }

    /// The active controller and its site. The outcome of a cut link depends on it.
    pub fn controller(&self) -> Option<(String, String)> {
        controller(&self.original)
    }

    /// The sites that have acknowledged records that no other site has, with the number of these records.
    pub fn records_in_one_site(&self) -> Vec<(String, u64)> {
        let sites = self.original.view(0).sites.into_iter().filter(|site| site.only_here > 0);
        sites.map(|site| (site.name.to_string(), site.only_here)).collect()
    }

    /// The partitions that, even without a fault, acknowledge a write with `acks=all` while only one site has it.
    pub fn partitions_in_one_site(&self) -> Vec<String> {
        let found = self.control.iter().filter(|(_, result)| *result == WriteResult::OneSite);
        found.map(|(name, _)| name.clone()).collect()
    }

    /// The power failure of each site that has servers, then the failure of each link between them.
    pub fn faults(&self) -> Vec<SiteFault> {
        let sites = &self.original.world().genesis.sites;
        let has_servers = |site: &Text| sites.members(*site).any(|node| !node.is_client());
        let names: Vec<String> = sites.names().filter(has_servers).map(|site| site.to_string()).collect();
        let links = names.iter().enumerate().flat_map(|(index, one)| {
            names[index + 1..].iter().map(|other| SiteFault::Link(one.clone(), other.clone()))
        });
        names.iter().cloned().map(SiteFault::Power).chain(links).collect()
    }

    /// Simulates one of [`SiteAdvisor::faults`].
    ///
    /// # Errors
    /// If the fault names an unknown site.
    pub fn outlook(&self, fault: &SiteFault) -> Result<SiteOutlook, String> {
        let mut probe = self.probe.clone();
        probe.perform(&match fault {
            SiteFault::Power(site) => format!("crash site:{site} unflushed"),
            SiteFault::Link(one, other) => format!("cut site:{one} site:{other}"),
        })?;
        let after: BTreeMap<String, WriteResult> = probe.results().into_iter().collect();
        let mut outlook = SiteOutlook { controller: controller(&probe.sim), ..SiteOutlook::default() };
        for (name, expected) in &self.control {
            match after.get(name).copied().unwrap_or(WriteResult::NoLeader) {
                result if result >= *expected => {}
                WriteResult::NoLeader => outlook.leaders.push(name.clone()),
                WriteResult::Failed => outlook.writes.push(name.clone()),
                WriteResult::OneSite | WriteResult::Safe => outlook.one_site.push(name.clone()),
            }
        }
        Ok(outlook)
    }
}

/// A cluster with an external client that writes to it.
#[derive(Clone, Debug)]
struct Probe {
    sim: Sim,
    id: NodeId,
    /// The serial number of the next record.
    serial: u32,
}

impl Probe {
    /// Runs the scenario with the probe as its last producer. The internal topics that this adds change the timing, so
    /// the run counts only if it ends like the original. Each attempt gives these topics another size.
    fn add(text: &str, original: &Sim, attempt: u32) -> Option<Probe> {
        let topics = original.world().genesis.all_topics();
        let mut added = String::from("\nproducer from outside\n");
        for (name, key) in INTERNAL_TOPICS {
            if topics.iter().all(|topic| topic.name.as_str() != name) {
                added += &format!("set {key} {attempt}\n");
            }
        }
        let genesis = text.split_inclusive('\n').take_while(|line| fold_line(line.trim()) != "----");
        let (genesis, script) = text.split_at(genesis.map(str::len).sum());
        let sim = History::from_text(&format!("{genesis}{added}{script}")).ok()?.sim().clone();
        let is_same = original.world().active_controller() == sim.world().active_controller()
            && layout(original).is_subset(&layout(&sim));
        if !is_same {
            return None;
        }
        let id = sim.world().genesis.producer_ids().last()?;
        let mut probe = Probe { sim, id, serial: 0 };
        // The script may have stopped all producers, or isolated a site from every client.
        probe.perform(&format!("start {id}")).ok()?;
        probe.perform(&format!("rejoin {id}")).ok()?;
        Some(probe)
    }

    /// Performs those actions of a script line that are possible. A process may be down already, for example.
    fn perform(&mut self, line: &str) -> Result<(), String> {
        let names = self.sim.world().names();
        for line in target::resolve(line, &self.sim, &names).map_err(|why| why.to_string())? {
            let parsed = action::parse(&line, &names, NodeId::controller(1))?;
            together(parsed, self.sim.world()).into_iter().for_each(|action| drop(self.sim.apply(action)));
        }
        Ok(())
    }

    /// Sends a record to the leader of each partition. Returns its serial number, and the leader's log end before it.
    fn write(&mut self, acks: &str) -> BTreeMap<TopicPartition, (u32, Offset)> {
        let mut sent = BTreeMap::new();
        for (id, (name, leader)) in leaders(&self.sim) {
            let Some(leader) = leader else { continue };
            if is_internal(&self.sim, id) {
                continue;
            }
            let log = self.sim.world().slot(leader).and_then(|slot| slot.logs().replicas.get(&id));
            sent.insert(id, (self.serial, log.map(|log| log.leo()).unwrap_or_default()));
            let line = format!(
                "call {} request {leader} produce {acks} {WRITE_TIMEOUT_SECONDS}s ; {} {} ; 1 probe time={}",
                self.id,
                name,
                self.serial,
                self.sim.now().0 / 1000
            );
            // A write that cannot be sent is never acknowledged, and so counts as failed.
            drop(self.perform(&line));
            self.serial += 1;
        }
        sent
    }

    /// Lets leaders and ISRs adapt to the faults so far, and then tests each partition.
    fn results(&mut self) -> Vec<(String, WriteResult)> {
        let lag = self.sim.world().genesis.settings.replica_lag_time_max.min(MAX_SESSION);
        self.write("1");
        settle(&mut self.sim, |_| false);
        // A new leader also needs a write to find out which followers it has lost. It checks twice per lag time.
        self.write("1");
        run(&mut self.sim, lag + lag / 2 + ISR_CHANGE, |_| false);
        let before = leaders(&self.sim);
        let mut pending = self.write("all");
        let mut acknowledged = BTreeMap::new();
        let end = self.sim.now() + Span::secs(WRITE_TIMEOUT_SECONDS);
        let mut step = Step::default();
        while !pending.is_empty()
            && self.sim.next_due().is_some_and(|due| due <= end)
            && self.sim.step_into(&mut step)
        {
            if step.node != Some(self.id) {
                continue;
            }
            for note in &step.notes {
                if let Note::ProduceAcknowledged { partition, .. } = *note
                    && let Some(write) = pending.remove(&partition)
                {
                    acknowledged.insert(partition, self.sites_with(partition, write));
                }
            }
        }
        let results = before.into_iter().map(|(id, (name, leader))| {
            let result = match acknowledged.get(&id) {
                _ if leader.is_none() => WriteResult::NoLeader,
                Some(0 | 1) => WriteResult::OneSite,
                None if !is_internal(&self.sim, id) => WriteResult::Failed,
                _ => WriteResult::Safe,
            };
            (name, result)
        });
        results.collect()
    }

    /// The number of sites that have the probe's record with this serial number, which is at `from` or later.
    fn sites_with(&self, partition: TopicPartition, (serial, from): (u32, Offset)) -> usize {
        let world = self.sim.world();
        let holders = world.of_kind(NodeKind::Broker).filter(|slot| {
            let log = slot.logs().replicas.get(&partition).filter(|log| log.leo() > from);
            log.is_some_and(|log| {
                let mut records = log.remaining(from.max(log.log.start()), log.leo());
                records.any(|(_, record)| record.producer == self.id && record.value == serial)
            })
        });
        let sites = holders.filter_map(|slot| world.genesis.site_name(slot.id));
        sites.map(|site| site.to_string()).collect::<BTreeSet<_>>().len()
    }
}

/// Each partition's name and running leader. A controller without a majority may have elected leaders that no broker
/// will hear of, so in that case the brokers' own roles count.
fn leaders(sim: &Sim) -> BTreeMap<TopicPartition, (String, Option<NodeId>)> {
    if controller(sim).is_some() {
        return partitions(sim)
            .into_iter()
            .map(|(id, partition)| (id, (partition.name, partition.leader)))
            .collect();
    }
    let all = sim.view(0).partitions.into_iter().map(|view| {
        let leading =
            view.copies.iter().filter(|copy| copy.health == Health::Up && copy.role == ReplicaRole::Leader);
        let leader = leading.max_by_key(|leader| leader.leader_epoch).map(|leader| leader.broker);
        (view.partition, (format!("{}-{}", view.topic, view.partition.partition), leader))
    });
    all.collect()
}

fn is_internal(sim: &Sim, id: TopicPartition) -> bool {
    sim.world().truth().and_then(|image| image.topics.get(&id.topic)).is_some_and(|topic| topic.is_internal())
}

/// The leader, replicas and ISR of each partition outside the internal topics, for comparing two runs.
fn layout(sim: &Sim) -> BTreeSet<(String, Option<NodeId>, [Vec<NodeId>; 2])> {
    let all = sim.view(0).partitions.into_iter().filter(|partition| !is_internal(sim, partition.partition));
    all.map(|candidate| {
        let lists = [candidate.replicas, candidate.isr.sorted()].map(|list| list.iter().collect());
        (format!("{}-{}", candidate.topic, candidate.partition.partition), candidate.leader, lists)
    })
    .collect()
}

/// The active controller and its site, if it can reach a majority. Before 3.7 a quorum leader stays active without one.
fn controller(sim: &Sim) -> Option<(String, String)> {
    let world = sim.world();
    let active = world.active_controller().filter(|&active| is_up(world, active))?;
    let reaches = |from: NodeId, to: NodeId| {
        let is_cut = |from, to| sim.net().is_cut(Link { from, to });
        is_up(world, to) && (from == to || !(is_cut(from, to) || is_cut(to, from)))
    };
    let has_majority = |node: NodeId, members: &[NodeId]| {
        2 * members.iter().filter(|&&member| reaches(node, member)).count() > members.len()
    };
    let works = match world.genesis.mode.metadata() {
        MetadataPlane::KRaft => has_majority(active, &world.voters().ids().iter().collect::<Vec<_>>()),
        MetadataPlane::ZooKeeper => {
            let servers: Vec<NodeId> = world.genesis.zookeeper_ids().collect();
            servers.iter().any(|&server| reaches(active, server) && has_majority(server, &servers))
        }
    };
    if !works {
        return None;
    }
    world.genesis.site_name(active).map(|site| (active.to_string(), site.to_string()))
}
