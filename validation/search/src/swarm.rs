//! Generates a cluster and its faults from a seed. Each seed gets its own topology, settings and subset of faults.
//!
//! This is swarm testing (Groce et al. 2012): a run with only a few kinds of fault reaches states that a run with all
//! of them never does.
//!
//! Invariant: the same seed and swarm generate the same run on every platform.

use crate::fault::Fault;
use crate::plan::FaultPlan;
use crate::preset::{Preset, SafetyRequirement, Size};
use crate::rng::SearchRng;
use crate::{members, retention};
use kraftscope_core::client::{ConsumerSpec, ProducerSpec, TransactionalSpec};
use kraftscope_core::config::{
    Acks, GroupProtocol, IsolationLevel, OffsetReset, Racks, ReadMode, ReplicaSelector, Settings,
};
use kraftscope_core::id::Text;
use kraftscope_core::mode::{MetadataPlane, Mode, ReplicationPlane};
use kraftscope_core::release::Release;
use kraftscope_core::short::ShortMap;
use kraftscope_core::time::Span;
use kraftscope_core::wire::Strategy;
use kraftscope_core::world::genesis::{Genesis, TopicSpec};
use kraftscope_core::world::net::Latency;

/// The range of clusters and faults that seeds are drawn from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Swarm {
    /// How metadata is stored and partitions are replicated.
    pub mode: Mode,
    /// The releases to choose from; at least one.
    pub releases: Vec<Release>,
    /// The safety requirement.
    pub demand: SafetyRequirement,
    /// Whether every step is checked against the abstract model of KIP-320. This needs one partition and no data loss
    /// on disk.
    pub refines: bool,
    /// The size of the clusters.
    pub size: Size,
    /// The faults that may be injected.
    pub faults: Vec<Fault>,
    /// The `acks` setting of all producers; random if `None`.
    pub acks: Option<Acks>,
    /// The `min.insync.replicas` setting of all topics; random if `None`.
    pub min_isr: Option<u32>,
    /// The `unclean.leader.election.enable` setting of all topics. If `None`, it is random when faults are
    /// unrestricted.
    pub unclean: Option<bool>,
    /// Whether consumers get random racks and groups. Otherwise they are standalone and read from leaders.
    pub consumers: bool,
    /// Whether records are continually deleted and compacted.
    pub short_lives: bool,
    /// Whether some producers are transactional and some consumers use read_committed.
    pub transactions: bool,
    /// Whether the nodes are spread over sites.
    pub sites: bool,
    /// Whether the topics are tiered.
    pub tiered: bool,
    /// Overrides of the release's switches, as name and value.
    pub switches: Vec<(String, String)>,
}

impl From<&Preset> for Swarm {
    fn from(preset: &Preset) -> Swarm {
        Swarm {
            mode: preset.mode,
            releases: preset.releases.to_vec(),
            demand: preset.demand,
            refines: preset.refines,
            size: preset.size,
            faults: preset.faults.to_vec(),
            acks: None,
            min_isr: None,
            unclean: None,
            consumers: true,
            short_lives: preset.short_lives,
            transactions: preset.transactions,
            sites: preset.sites,
            tiered: preset.tiered,
            switches: owned(preset.mends),
        }
    }
}

/// Converts switch names and values to the owned form that a swarm stores.
pub fn owned(switches: &[(&str, &str)]) -> Vec<(String, String)> {
    switches.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect()
}

/// Generates the cluster and fault plan for this seed and preset.
pub fn draw(seed: u64, preset: &Preset) -> (Genesis, FaultPlan) {
    Swarm::from(preset).draw(seed)
}

/// Kafka's three known bugs, which void its guarantees. They are fixed in runs that must be safe.
const KNOWN_BUGS: [&str; 3] = [
    "repeated_metadata_ends_proposal",
    "leader_across_epochs_keeps_log_ends",
    "dropped_replicas_stay_in_elr",
];

impl Swarm {
    /// Generates the cluster and fault plan for this seed. Use [`Swarm::check`] to detect invalid switches.
    pub fn draw(&self, seed: u64) -> (Genesis, FaultPlan) {
        let mut rng = SearchRng::stream(seed, 101);
        let release = rng.pick(&self.releases).unwrap_or_default();
        let mut genesis = self.shape(seed, release, &mut rng);
        draw_settings(&mut genesis.settings, &mut rng);
        draw_snapshots(&mut genesis.settings, &mut SearchRng::stream(seed, 104));
        if self.mode.metadata() == MetadataPlane::ZooKeeper {
            draw_ensemble(&mut genesis.settings, &mut SearchRng::stream(seed, 107));
        }
        if self.consumers {
            draw_racks(&mut genesis.settings, &mut SearchRng::stream(seed, 105));
        }
        if self.demand == SafetyRequirement::MustBeSafe {
            for hole in KNOWN_BUGS {
                drop(genesis.settings.features.set(hole, "off"));
            }
        }
        self.clients(&mut genesis, &mut rng);
        if self.consumers && !self.refines && self.mode.replication() == ReplicationPlane::Isr {
            draw_groups(&mut genesis, &mut SearchRng::stream(seed, 106));
            members::draw(&mut genesis, &mut SearchRng::stream(seed, 110));
        }
        if self.short_lives {
            retention::draw(&mut genesis, &mut SearchRng::stream(seed, 108));
        }
        if self.transactions {
            draw_transactions(&mut genesis, &mut SearchRng::stream(seed, 109));
        }
        if self.tiered {
            retention::draw_tiers(&mut genesis, &mut SearchRng::stream(seed, 113));
        }
        if self.sites {
            crate::sites::draw(&mut genesis, &mut SearchRng::stream(seed, 114));
        }
        if !self.refines {
            crate::sizes::draw(&mut genesis, &mut SearchRng::stream(seed, 111));
            crate::limits::draw(&mut genesis, &mut SearchRng::stream(seed, 112));
        }
        for (name, value) in &self.switches {
            drop(genesis.settings.features.set(name, value));
        }
        let plan = self.plan(seed, &mut rng);
        if self.mode.replication() == ReplicationPlane::Raft {
            let clocks_agree = plan.faults.iter().all(|(fault, _)| *fault != Fault::Clock);
            draw_rafts(&mut genesis, clocks_agree, &mut SearchRng::stream(seed, 107));
        }
        (genesis, plan)
    }

    /// Validates the switches.
    ///
    /// # Errors
    /// If a switch has an invalid name or value. The message lists the valid choices.
    pub fn check(&self) -> Result<(), String> {
        let mut features = Release::default().features();
        self.switches.iter().try_for_each(|(name, value)| features.set(name, value))
    }

    fn shape(&self, seed: u64, release: Release, rng: &mut SearchRng) -> Genesis {
        let (controllers, brokers, partitions): (u32, u32, u32) = match self.size {
            Size::Any => (
                rng.pick(&[1, 2, 3, 3, 3, 4, 5]).unwrap_or(3),
                rng.pick(&[2, 3, 3, 3, 4, 5]).unwrap_or(3),
                rng.between(1, 3),
            ),
            Size::Quorum => (rng.pick(&[2, 3, 3, 4, 5, 5]).unwrap_or(3), 2, 1),
            Size::Small => (rng.pick(&[1, 3]).unwrap_or(1), 3, 1),
            Size::OnePartition => (1, rng.between(2, 3), 1),
        };
        let mut genesis = Genesis {
            import_comments: "".into(),
            mode: Mode::KRaft,
            zookeepers: 0,
            sites: Default::default(),
            seed,
            settings: Settings::of(release),
            controllers: controllers as u8,
            spare_controllers: if self.may_change_voters() { (seed % 3) as u8 } else { 0 },
            brokers: brokers as u8,
            spare_brokers: 0,
            node_ids: Vec::new(),
            combined: false,
            voter_lists: ShortMap::new(),
            nodes: Default::default(),
            start_time: Span::ZERO,
            topics: Vec::new(),
            producers: Vec::new(),
            consumers: Vec::new(),
            latency: rng.pick(&LATENCIES).unwrap_or_default(),
            rates: ShortMap::new(),
            checks: true,
        };
        let two = self.size == Size::Any && rng.percent(30);
        for (name, partitions) in [("orders", partitions), ("logs", 1)].into_iter().take(1 + usize::from(two))
        {
            let replicas = if self.size == Size::Small || rng.percent(80) {
                brokers.min(3)
            } else {
                rng.between(1, brokers)
            };
            let max = if rng.percent(90) { replicas } else { replicas + 1 };
            genesis.topics.push(TopicSpec {
                name: Text::new(name).expect("a short text"),
                partitions: partitions as u16,
                replicas: replicas as u16,
                min_insync_replicas: Some(self.min_isr.unwrap_or_else(|| rng.between(1, max))),
                unclean_leader_election_enable: Some(self.unclean.unwrap_or_else(|| {
                    self.demand == SafetyRequirement::ShowMe
                        && self.faults.contains(&Fault::Unclean)
                        && rng.percent(25)
                })),
                first_broker: rng.percent(50).then(|| rng.between(1, brokers) as u16),
                logs: Default::default(),
            });
        }
        genesis.in_mode(self.mode)
    }

    /// Whether the cluster may include controllers that are not voters yet.
    fn may_change_voters(&self) -> bool {
        self.faults.contains(&Fault::Voters) && matches!(self.size, Size::Any | Size::Quorum)
    }

    fn clients(&self, genesis: &mut Genesis, rng: &mut SearchRng) {
        let names: Vec<Text> = genesis.topics.iter().map(|topic| topic.name).collect();
        let kinds = [(Acks::All, 70), (Acks::One, 20), (Acks::Zero, 10)];
        let max = if self.size == Size::Small { 1 } else { 3 };
        for _ in 0..rng.between(1, max) {
            genesis.producers.push(ProducerSpec {
                topics: names.clone(),
                interval: Span::millis(rng.pick(&[5, 20, 50, 100, 300]).unwrap_or(100)),
                keys: rng.pick(&[0, 1, 5]).unwrap_or(0),
                acks: self.acks.or_else(|| rng.weighted(&kinds)),
                ..ProducerSpec::default()
            });
        }
        for _ in 0..rng.between(1, max.min(2)) {
            genesis.consumers.push(ConsumerSpec { topics: names.clone(), ..ConsumerSpec::default() });
        }
    }

    fn plan(&self, seed: u64, rng: &mut SearchRng) -> FaultPlan {
        let share = rng.pick(&[15, 30, 50, 80]).unwrap_or(50);
        let mut faults: Vec<(Fault, u32)> = Vec::new();
        for &fault in &self.faults {
            if rng.percent(share) {
                faults.push((fault, rng.between(1, 10)));
            }
        }
        let slowest = rng.pick(&[100, 300, 1000, 3000]).unwrap_or(1000);
        FaultPlan {
            seed,
            demand: self.demand,
            refines: self.refines,
            faults,
            events: rng.pick(&[3000, 6000, 10_000, 15_000]).unwrap_or(6000),
            from_start: rng.percent(10),
            pace: (Span::millis(slowest / 20), Span::millis(slowest)),
            period: (Span::secs(1), Span::secs(u64::from(rng.between(2, 12)))),
            quiet: 25,
            moments: rng.pick(&[0, 1, 3, 10, 30]).unwrap_or(3),
            messages: rng.pick(&[1000, 5000, 20_000, 100_000]).unwrap_or(5000),
            most_broken: rng.between(1, 4),
        }
    }
}

const LATENCIES: [Latency; 7] = [
    Latency::Fixed,
    Latency::Rack,
    Latency::Datacenter,
    Latency::Datacenter,
    Latency::Zones,
    Latency::Regions,
    Latency::Datacenter,
];

/// Configures consumers that fetch from a replica in their own rack and reset their position when it is out of range.
fn draw_racks(settings: &mut Settings, rng: &mut SearchRng) {
    if rng.percent(30) {
        let racks = |rng: &mut SearchRng| {
            Racks::parse(rng.pick(&["a,b,c", "a,a,b,b", "b,c,-,a", "c"]).unwrap_or("-"))
        };
        settings.replica_selector = ReplicaSelector::RackAware;
        settings.broker_rack = racks(rng).expect("a valid list of racks");
        settings.client_rack = racks(rng).expect("a valid list of racks");
    }
    if rng.percent(30) {
        settings.auto_offset_reset = OffsetReset::Earliest;
    }
}

/// In some runs, puts most consumers into one or two groups.
fn draw_groups(genesis: &mut Genesis, rng: &mut SearchRng) {
    if !rng.percent(30) {
        return;
    }
    let Some(one) = genesis.consumers.first().cloned() else { return };
    genesis.consumers = vec![one; rng.between(1, 4) as usize];
    for consumer in &mut genesis.consumers {
        let name = rng.weighted(&[(Some("readers"), 85), (Some("auditors"), 10), (None, 5)]).flatten();
        consumer.group = name.and_then(Text::new);
        if rng.percent(10) {
            consumer.topics.truncate(1);
        }
    }
    let settings = &mut genesis.settings;
    if !settings.release.is_before(Release::V4_0) && rng.percent(50) {
        settings.group_protocol = GroupProtocol::Consumer;
    }
    settings.partition_assignment_strategy = rng.pick(&Strategy::ALL).unwrap_or_default();
    let session = rng.pick(&[6000, 10_000, 45_000]).unwrap_or(45_000);
    settings.session_timeout = Span::millis(session);
    settings.heartbeat_interval = Span::millis(rng.pick(&[500, 2000]).unwrap_or(2000));
    settings.max_poll_interval = Span::millis(rng.pick(&[6000, 20_000, 300_000]).unwrap_or(300_000));
    settings.group_consumer_session_timeout = Span::millis(session);
    settings.group_consumer_heartbeat_interval = Span::millis(rng.pick(&[500, 5000]).unwrap_or(5000));
    settings.group_initial_rebalance_delay = Span::millis(rng.pick(&[0, 500, 3000]).unwrap_or(3000));
    settings.enable_auto_commit = rng.percent(90);
    settings.auto_commit_interval = Span::millis(rng.pick(&[100, 1000, 5000]).unwrap_or(5000));
    // Fix a Kafka bug: there is no way to tell afterwards which records a member's assignment was based on.
    settings.features.coordinator_tells_uncommitted = false;
    settings.offsets_topic_num_partitions = rng.between(1, 3);
    settings.offsets_topic_replication_factor = rng.between(1, 3);
}

/// Overrides Kafka's defaults so that timeouts occur within a short run and batches are small.
fn draw_settings(settings: &mut Settings, rng: &mut SearchRng) {
    if rng.percent(60) {
        let session = rng.pick(&[1000, 3000, 6000]).unwrap_or(3000);
        settings.broker_session_timeout = Span::millis(session);
        settings.broker_heartbeat_interval = Span::millis(session / 4);
    }
    if rng.percent(60) {
        settings.replica_lag_time_max = Span::millis(rng.pick(&[1000, 3000, 10_000]).unwrap_or(3000));
    }
    if rng.percent(30) {
        settings.controller_quorum_election_timeout = Span::millis(300);
        settings.controller_quorum_fetch_timeout = Span::millis(600);
    }
    if rng.percent(50) {
        let request = rng.pick(&[500, 1000, 3000]).unwrap_or(1000);
        settings.request_timeout = Span::millis(request);
        settings.delivery_timeout = Span::millis(request * u64::from(rng.between(2, 20)));
    }
    let records = [1, 1, 2, 5, 100];
    settings.replica_fetch_max_records = rng.pick(&records).unwrap_or(100);
    settings.max_partition_fetch_records = rng.pick(&records).unwrap_or(100);
    settings.batch_records = rng.pick(&[1, 4, 16]).unwrap_or(16);
    settings.max_in_flight_requests_per_connection = rng.pick(&[1, 5]).unwrap_or(5);
    settings.linger = Span::millis(rng.pick(&[0, 5, 50]).unwrap_or(5));
    settings.replica_fetch_wait_max = Span::millis(rng.pick(&[50, 500]).unwrap_or(500));
    settings.replica_fetch_backoff = Span::millis(rng.pick(&[50, 1000]).unwrap_or(1000));
    settings.leader_imbalance_check_interval = Span::secs(rng.pick(&[5, 300]).unwrap_or(300));
    settings.replica_high_watermark_checkpoint_interval =
        Span::millis(rng.pick(&[200, 5000]).unwrap_or(5000));
}

/// Configures how Raft groups elect leaders, replicate and serve reads. Leases are only used without clock faults,
/// because they assume bounded clock drift (Ongaro's thesis, section 6.4.1). `ask-followers` guarantees nothing. The
/// election timeout must allow for a round trip (Raft paper, section 5.6). An idle fetch is answered before the
/// consumer times out, as `KafkaConsumer` required until 2.0. Otherwise a consumer that validates its positions after
/// every reconnect would fetch the idle partitions first and never reach the others.
fn draw_rafts(genesis: &mut Genesis, clocks_agree: bool, rng: &mut SearchRng) {
    let shortest = if genesis.latency == Latency::Regions { 1000 } else { 300 };
    let settings = &mut genesis.settings;
    if rng.percent(50) {
        let election = rng.pick(&[shortest, 1000, 3000]).unwrap_or(1000);
        settings.kafkaraft_election_timeout = Span::millis(election);
        settings.kafkaraft_heartbeat_interval = Span::millis(election / u64::from(rng.between(3, 10)));
    }
    settings.fetch_max_wait = settings.fetch_max_wait.min(settings.request_timeout / 2);
    settings.kafkaraft_append_max_entries = rng.pick(&[1, 2, 5, 64, 64]).unwrap_or(64);
    settings.kafkaraft_prevote = rng.percent(30);
    let modes = [(ReadMode::ReadIndex, 50), (ReadMode::LeaderLocal, 20), (ReadMode::Lease, 30)];
    let drawn = rng.weighted(&modes).unwrap_or_default();
    let holds = drawn != ReadMode::Lease || clocks_agree;
    settings.kafkaraft_read_mode = if holds { drawn } else { ReadMode::ReadIndex };
}

/// Adds transactional producers, two of which may share an ID, and read_committed consumers. The first producer is
/// unchanged because it writes the probes.
fn draw_transactions(genesis: &mut Genesis, rng: &mut SearchRng) {
    let settings = &mut genesis.settings;
    // The same Kafka bug as with groups: a coordinator acts on a decision before it is committed.
    settings.features.coordinator_tells_uncommitted = false;
    settings.transaction_timeout = Span::millis(rng.pick(&[500, 2000, 10_000]).unwrap_or(2000));
    settings.transaction_abort_interval = Span::millis(rng.pick(&[100, 1000, 3000]).unwrap_or(1000));
    settings.transaction_state_log_num_partitions = rng.between(1, 3);
    settings.transaction_state_log_replication_factor = rng.between(1, 3);
    let like = genesis.producers.first().cloned().unwrap_or_default();
    for number in 0..rng.between(1, 3) {
        let name = if rng.percent(15) { 0 } else { number };
        let records = rng.pick(&[1, 3, 10]).unwrap_or(3);
        let id = Text::new(&format!("tx-{name}")).expect("a short text");
        let transactional = Some(TransactionalSpec { id, records });
        genesis.producers.push(ProducerSpec { acks: Some(Acks::All), transactional, ..like.clone() });
    }
    // Add a processor that reads the other producers' records and writes results to its own topic.
    if rng.percent(40) {
        let Some(results) = Text::new("results") else { return };
        let replicas = genesis.topics.first().map_or(1, |topic| topic.replicas);
        let like_orders = genesis.topics.first().copied();
        genesis.topics.extend(like_orders.map(|topic| TopicSpec {
            name: results,
            partitions: 1,
            replicas,
            ..topic
        }));
        let reads = ConsumerSpec {
            topics: like.topics.clone(),
            group: Text::new("makers"),
            ..ConsumerSpec::default()
        };
        for number in 0..rng.between(1, 2) {
            let id = Text::new(&format!("maker-{number}")).expect("a short text");
            let records = rng.pick(&[1, 3, 10]).unwrap_or(3);
            genesis.producers.push(ProducerSpec {
                topics: Vec::from([results]),
                interval: Span::ZERO,
                acks: Some(Acks::All),
                transactional: Some(TransactionalSpec { id, records }),
                reads: Some(reads.clone()),
                ..ProducerSpec::default()
            });
        }
    }
    for consumer in &mut genesis.consumers {
        if rng.percent(75) {
            consumer.isolation = Some(IsolationLevel::ReadCommitted);
        }
    }
}

/// Configures sessions that expire within a short run, and processing delays for the ensemble and the controller.
fn draw_ensemble(settings: &mut Settings, rng: &mut SearchRng) {
    if rng.percent(60) {
        settings.zookeeper_session_timeout = Span::millis(rng.pick(&[4000, 6000, 10_000]).unwrap_or(6000));
    }
    if rng.percent(30) {
        settings.zookeeper_read = Span::millis(rng.pick(&[1, 20]).unwrap_or(1));
        settings.zookeeper_write = Span::millis(rng.pick(&[2, 50]).unwrap_or(2));
    }
    if rng.percent(30) {
        settings.controller_partition = Span::millis(rng.pick(&[1, 50]).unwrap_or(1));
    }
    if rng.percent(30) {
        settings.zookeeper_max_in_flight_requests = rng.pick(&[1, 10]).unwrap_or(10);
    }
}

/// In a third of the runs, the metadata log is trimmed constantly and snapshots are fetched in small chunks.
fn draw_snapshots(settings: &mut Settings, rng: &mut SearchRng) {
    if rng.percent(33) {
        settings.metadata_log_max_records_between_snapshots = rng.between(5, 60);
        settings.metadata_max_retention_records = rng.between(0, 150);
        settings.controller_quorum_fetch_snapshot_max_records = rng.between(1, 10);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::preset::PRESETS;

    #[test]
    fn every_generated_cluster_is_valid() {
        for preset in PRESETS {
            for seed in 0..300 {
                let (genesis, _) = draw(seed, preset);
                assert_eq!(genesis.validate(), Ok(()), "{} seed {seed}", preset.name);
            }
        }
    }

    /// Source: Ongaro's thesis, section 6.4.1: a lease assumes bounded clock drift.
    #[test]
    fn leases_are_not_generated_together_with_clock_faults() {
        let preset = Preset::find("kafkaraft").expect("a preset");
        let drawn: Vec<_> = (0..300).map(|seed| draw(seed, preset)).collect();
        let mode =
            |mode| drawn.iter().filter(move |(genesis, _)| genesis.settings.kafkaraft_read_mode == mode);
        let skews = |plan: &FaultPlan| plan.faults.iter().any(|(fault, _)| *fault == Fault::Clock);
        assert!(mode(ReadMode::Lease).count() > 0);
        assert_eq!(mode(ReadMode::Lease).filter(|(_, plan)| skews(plan)).count(), 0);
        assert_eq!(mode(ReadMode::AskFollowers).count(), 0, "ask-followers has no guarantees");
    }

    #[test]
    fn the_same_seed_generates_the_same_run() {
        for preset in PRESETS {
            assert_eq!(draw(7, preset), draw(7, preset));
            assert_ne!(draw(7, preset), draw(8, preset));
        }
    }
}
