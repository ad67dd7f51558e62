//! Correct protocols violate no invariant, regardless of faults and operator actions.

use crate::cluster::Watched;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, TopicId, TopicPartition};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::record::TopicConfig;
use kraftscope_core::release::Release;
use kraftscope_core::rng::Rng;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::{Action, Change, Rate};
use kraftscope_core::world::genesis::Genesis;
use std::collections::BTreeSet;

/// Runs a few seeds on every release with these faults.
fn check(seeds: u64, seconds: u64, rates: &[(Rate, u32)]) {
    for release in Release::KRAFT {
        for seed in 0..seeds {
            let mut genesis = Genesis { seed, ..Genesis::default() };
            genesis.settings.release = release;
            genesis.settings.features = release.features();
            genesis.rates = rates.iter().copied().collect();
            let mut cluster = Watched::new(genesis);
            cluster.run(Span::secs(seconds));
            assert!(cluster.broken.is_empty(), "{release} seed {seed}: {:#?}", cluster.broken);
        }
    }
}

#[test]
fn an_undisturbed_cluster_violates_no_invariant() {
    check(1, 60, &[]);
}

const RECOVER: (Rate, u32) = (Rate::Recover, 150_000);

#[test]
fn crashes_that_keep_the_page_cache_violate_no_invariant() {
    check(4, 120, &[(Rate::Crash, 40_000), RECOVER]);
}

/// A broker that lost its log tail must not keep leading in its old epoch, and no replica may rely on it.
#[test]
fn power_losses_violate_no_invariant() {
    check(6, 120, &[(Rate::LossyCrash, 30_000), RECOVER]);
}

#[test]
fn pauses_and_slow_machines_violate_no_invariant() {
    check(3, 120, &[(Rate::Pause, 30_000), (Rate::Slow, 30_000), RECOVER]);
}

#[test]
fn cut_links_violate_no_invariant() {
    check(4, 120, &[(Rate::Cut, 10_000), (Rate::Fence, 10_000), RECOVER]);
}

#[test]
fn lost_duplicated_and_delayed_messages_violate_no_invariant() {
    let each = 20_000;
    check(
        3,
        120,
        &[(Rate::Loss, each), (Rate::ResponseLoss, each), (Rate::Duplicate, each), (Rate::Delay, each)],
    );
}

#[test]
fn all_faults_at_once_violate_no_invariant() {
    let rates = [
        (Rate::Crash, 10_000),
        (Rate::LossyCrash, 10_000),
        (Rate::Pause, 10_000),
        (Rate::Cut, 3_000),
        (Rate::Slow, 10_000),
        (Rate::Fence, 10_000),
        (Rate::Loss, 3_000),
        (Rate::Duplicate, 3_000),
        (Rate::Delay, 3_000),
        RECOVER,
    ];
    check(6, 180, &rates);
}

/// A cluster of one to five brokers and one to five controllers, in any release.
fn any_cluster(seed: u64) -> Genesis {
    let mut rng = Rng::stream(seed, 77);
    let mut genesis = Genesis { seed, ..Genesis::default() };
    genesis.settings = Settings::of(Release::KRAFT[rng.below(4) as usize]);
    genesis.brokers = 1 + rng.below(5) as u8;
    genesis.controllers = [1, 3, 3, 5][rng.below(4) as usize];
    for topic in &mut genesis.topics {
        topic.replicas = 1 + rng.below(u32::from(genesis.brokers).min(4)) as u16;
        topic.min_insync_replicas = Some(1 + rng.below(u32::from(topic.replicas)));
        topic.unclean_leader_election_enable = (rng.below(6) == 0).then_some(true);
        topic.first_broker = None;
    }
    let producer = &mut genesis.producers[0];
    producer.acks = [None, Some(Acks::All), Some(Acks::One), Some(Acks::Zero)][rng.below(4) as usize];
    producer.interval = Span::millis([20, 100, 400][rng.below(3) as usize]);
    if rng.below(2) == 0 {
        genesis.settings.replica_lag_time_max = Span::secs(3);
    }
    if rng.below(2) == 0 {
        genesis.settings.metadata_log_max_records_between_snapshots = 10 + rng.below(50);
        genesis.settings.metadata_max_retention_records = rng.below(150);
        genesis.settings.controller_quorum_fetch_snapshot_max_records = 1 + rng.below(10);
    }
    let mut rates = Vec::new();
    for rate in Rate::ALL {
        if rng.below(3) == 0 {
            rates.push(rate);
        }
    }
    for rate in rates {
        let max = if rate == Rate::Cut { 10_000 } else { 20_000 };
        genesis.rates.insert(rate, rng.below(max));
    }
    genesis.rates.insert(Rate::Recover, 100_000 + rng.below(400_000));
    genesis
}

/// A random operator action.
fn whim(sim: &Sim, rng: &mut Rng) -> Action {
    let broker = NodeId::broker(1 + rng.below(u32::from(sim.world().genesis.brokers)) as u16);
    let controller = sim.world().active_controller().unwrap_or(NodeId::controller(1));
    let partition = TopicPartition { topic: TopicId(rng.below(2) as u16), partition: rng.below(3) as u16 };
    let min_isr = Command::ConfigureTopic {
        topic: partition.topic,
        key: TopicConfig::MinInsyncReplicas,
        value: u64::from(1 + rng.below(3)),
    };
    let server = if rng.below(2) == 0 { broker } else { controller };
    match rng.below(9) {
        8 => Action::Call(server, Command::Snapshot { clean: rng.below(2) == 0 }),
        0 => Action::Call(broker, Command::ShutDown),
        1 => Action::Call(controller, Command::Resign),
        2 => Action::Call(controller, Command::ElectLeader { partition, unclean: false }),
        3 => Action::Call(controller, Command::ElectLeader { partition, unclean: rng.below(8) == 0 }),
        4 => Action::Start(broker),
        5 => Action::Crash(NodeId::consumer(1), Loss::Nothing),
        6 => Action::Start(NodeId::consumer(1)),
        _ => Action::Call(controller, min_isr),
    }
}

#[test]
fn random_clusters_under_random_faults_violate_no_invariant() {
    for seed in 0..60 {
        let mut rng = Rng::stream(seed, 99);
        let mut cluster = Watched::new(any_cluster(seed));
        cluster.act(Action::Configure(Change::Reorder(rng.below(2) == 0)));
        cluster.run(Span::secs(8));
        let pauses = Span::millis(200)..=Span::millis(8_200);
        cluster.run_with(Span::secs(52), pauses, &mut rng, |sim, rng| Some(whim(sim, rng)));
        assert!(cluster.broken.is_empty(), "seed {seed}: {:#?}", cluster.broken);
    }
}

#[test]
fn an_idle_broker_touches_no_replica_and_a_write_touches_only_its_own() {
    let text = "brokers 3\ntopic orders partitions 12 replicas 3\nproducer\n----\nuntil ready\nrun 3s\n";
    let mut history = History::from_text(text).unwrap();
    let touched_in_two_seconds = |history: &History| {
        let mut sim = history.sim().clone();
        let mut touched = BTreeSet::new();
        while sim.now().since(history.now()) < Span::secs(2) {
            let node = sim.step().unwrap().node.unwrap();
            if let Some(broker) = sim.world().process(node).and_then(|process| process.broker()) {
                touched.extend(broker.replicas.touched().unwrap().iter().map(|id| id.partition));
            }
        }
        Vec::from_iter(touched)
    };
    assert!(touched_in_two_seconds(&history).is_empty());
    let (topic, key) = Default::default();
    let send = Command::Send { topic, partition: Some(7), key, count: 1 };
    let call = Action::Call(NodeId::producer(1), send);
    history.act(history.now(), call).unwrap();
    assert_eq!(touched_in_two_seconds(&history), [7]);
}
