//! Whole quorums, ported from Kafka's `RaftEventSimulationTest` with the same numbers of voters and observers. The case
//! files `cluster/s-01` to `s-08` show one run of each test. All invariants are checked after every event.

use crate::cluster::{Calm, Watched, genesis, quorum, rates};
use kraftscope_core::explain;
use kraftscope_core::id::{LeaderEpoch, NodeId};
use kraftscope_core::kraft::Quorum;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::release::Release;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;
use std::collections::BTreeSet;

const LONG: Span = Span::secs(30);

/// A quorum with these numbers of voters and observer brokers that appends a record every 50 ms.
fn cluster(release: Release, seed: u64, voters: u64, observers: u64) -> Watched {
    Watched::new(genesis(&format!(
        "release {release}\nseed {seed}\ncontrollers {voters}\nbrokers {observers}\n\
         set metadata.max.idle.interval.ms 50"
    )))
}

/// Like `cluster` on release 4.2, run until every node has a high watermark of 10.
fn running(seed: u64, voters: u64, observers: u64) -> Watched {
    let mut cluster = cluster(Release::V4_2, seed, voters, observers);
    assert!(cluster.until(LONG, |sim| lowest(sim, &everybody(sim)) >= 10), "seed {seed}");
    cluster
}

const fn c(number: u16) -> NodeId {
    NodeId::controller(number)
}

/// The running nodes.
fn everybody(sim: &Sim) -> Vec<NodeId> {
    let running = sim.world().slots.iter().filter(|slot| slot.process.is_some());
    running.map(|slot| slot.id).collect()
}

fn high_watermark(sim: &Sim, node: NodeId) -> u64 {
    quorum(sim, node).and_then(Quorum::high_watermark).map_or(0, |hw| hw.0)
}

fn lowest(sim: &Sim, nodes: &[NodeId]) -> u64 {
    nodes.iter().map(|&node| high_watermark(sim, node)).min().unwrap_or(0)
}

fn highest(sim: &Sim, nodes: &[NodeId]) -> u64 {
    nodes.iter().map(|&node| high_watermark(sim, node)).max().unwrap_or(0)
}

/// The leader of the highest epoch.
fn leader(sim: &Sim) -> Option<(LeaderEpoch, NodeId)> {
    let leads = |&node: &NodeId| {
        quorum(sim, node).filter(|quorum| quorum.is_leader()).map(|quorum| (quorum.epoch(), node))
    };
    everybody(sim).iter().filter_map(leads).max()
}

/// Drops all messages from `from` to the nodes in `to`.
fn cut(cluster: &mut Watched, from: NodeId, to: &[NodeId]) {
    to.iter().for_each(|&to| cluster.act(Action::Cut(Link { from, to })));
}

/// Asserts that every node advances its high watermark by `records` and that no invariant is violated.
fn assert_goes_on(cluster: &mut Watched, seed: u64, records: u64) {
    let target = highest(&cluster.sim, &everybody(&cluster.sim)) + records;
    assert!(cluster.until(LONG, |sim| lowest(sim, &everybody(sim)) >= target), "seed {seed}");
    assert!(cluster.broken.is_empty(), "seed {seed}: {:?}", cluster.broken);
}

/// Source: `RaftEventSimulationTest.canElectInitialLeader` (S-01).
#[test]
fn a_quorum_of_any_size_elects_a_leader_that_all_replicas_follow() {
    for release in Release::KRAFT {
        for seed in 0..30 {
            assert_goes_on(&mut cluster(release, seed, 1 + seed % 5, seed % 6), seed, 10);
        }
    }
}

/// Source: `RaftEventSimulationTest.canElectNewLeaderAfterOldLeaderFailure` (S-02).
#[test]
fn a_dead_leader_is_replaced_and_catches_up_when_it_returns() {
    for seed in 0..10 {
        let mut cluster = running(seed, 3 + seed % 3, seed % 6);
        let (_, old) = leader(&cluster.sim).expect("a leader");
        match seed % 4 {
            0 => cluster.act(Action::Crash(old, Loss::Nothing)),
            1 => cluster.act(Action::Crash(old, Loss::Unflushed)),
            _ => {
                cluster.act(Action::Call(old, Command::ShutDown));
                assert!(cluster.until(LONG, |sim| sim.world().process(old).is_none()), "seed {seed}");
            }
        }
        assert_goes_on(&mut cluster, seed, 10);
        cluster.act(Action::Start(old));
        assert_goes_on(&mut cluster, seed, 10);
    }
}

/// Source: `RaftEventSimulationTest.canElectNewLeaderAfterOldLeaderPartitionedAway` (S-04), check quorum.
#[test]
fn a_leader_that_is_cut_off_is_replaced_and_resigns_by_itself() {
    for seed in 0..18 {
        let mut cluster = running(seed, 3 + seed % 3, seed / 3);
        let (_, old) = leader(&cluster.sim).expect("a leader");
        cluster.act(Action::Isolate(old));
        let target = highest(&cluster.sim, &everybody(&cluster.sim)) + 20;
        assert!(cluster.until(LONG, |sim| highest(sim, &everybody(sim)) >= target), "seed {seed}");
        cluster.run(Span::secs(3));
        assert!(!quorum(&cluster.sim, old).is_some_and(Quorum::is_leader), "seed {seed}");
        cluster.act(Action::HealAll);
        assert_goes_on(&mut cluster, seed, 10);
    }
}

/// Source: `RaftEventSimulationTest.canMakeProgressIfMajorityIsReachable` (S-05): five voters, 0 to 3 observers.
#[test]
fn the_majority_of_a_split_quorum_makes_progress_and_the_rest_catch_up_after_healing() {
    for seed in 0..12 {
        let mut cluster = running(seed, 5, seed % 4);
        let minority = [1, 2].map(c);
        let majority = [3, 4, 5].map(c);
        minority.iter().for_each(|&n| cut(&mut cluster, n, &majority));
        majority.iter().for_each(|&n| cut(&mut cluster, n, &minority));
        let target = highest(&cluster.sim, &everybody(&cluster.sim)) + 100;
        assert!(cluster.until(LONG, |sim| highest(sim, &everybody(sim)) >= target), "seed {seed}");
        assert!(highest(&cluster.sim, &majority) > highest(&cluster.sim, &minority), "seed {seed}");
        cluster.act(Action::HealAll);
        assert_goes_on(&mut cluster, seed, 100);
    }
}

/// Source: `RaftEventSimulationTest.canMakeProgressAfterBackToBackLeaderFailures` (S-08): 3 to 5 voters, 0 to 5
/// observers.
#[test]
fn the_quorum_survives_isolating_one_leader_after_another() {
    for seed in 0..18 {
        let mut cluster = running(seed, 3 + seed % 3, seed / 3);
        let (_, first) = leader(&cluster.sim).expect("a leader");
        cluster.act(Action::Isolate(first));
        let other = |sim: &Sim| leader(sim).is_some_and(|(_, node)| node != first);
        assert!(cluster.until(LONG, other), "seed {seed}");
        let (_, second) = leader(&cluster.sim).expect("another leader");
        cluster.act(Action::HealAll);
        cluster.act(Action::Isolate(second));
        let target = highest(&cluster.sim, &everybody(&cluster.sim)) + 10;
        assert!(cluster.until(LONG, |sim| highest(sim, &everybody(sim)) >= target), "seed {seed}");
        assert!(cluster.broken.is_empty(), "seed {seed}: {:?}", cluster.broken);
    }
}

/// Source: `RaftEventSimulationTest.canRecoverAfterAllNodesKilled`: 1 to 5 voters, 0 to 5 observers.
#[test]
fn a_majority_that_restarts_after_a_total_outage_makes_progress() {
    for seed in 0..30 {
        let voters = 1 + seed % 5;
        let mut cluster = running(seed, voters, seed % 6);
        let all = everybody(&cluster.sim);
        let target = highest(&cluster.sim, &all) + 10;
        all.iter().for_each(|&node| cluster.act(Action::Crash(node, Loss::Nothing)));
        (1..=voters as u16 / 2 + 1).for_each(|number| cluster.act(Action::Start(c(number))));
        assert!(cluster.until(LONG, |sim| lowest(sim, &everybody(sim)) >= target), "seed {seed}");
        assert!(cluster.broken.is_empty(), "seed {seed}: {:?}", cluster.broken);
    }
}

/// The topology from KIP-996: a reaches only c, and b reaches only d; c and d reach each other and e.
fn ping_pong(cluster: &mut Watched, [a, b, c, d, e]: [NodeId; 5]) {
    cut(cluster, a, &[b, d, e]);
    cut(cluster, b, &[a, c, e]);
    cut(cluster, c, &[b]);
    cut(cluster, d, &[a]);
    cut(cluster, e, &[a, b]);
}

/// Source: `RaftEventSimulationTest.leadershipAssignedOnlyOnceWithNetworkPartitionIfThereExistsMajority` (KIP-996).
#[test]
fn a_partially_connected_quorum_elects_a_leader_only_once() {
    for seed in 0..12 {
        let mut cluster = cluster(Release::V4_2, seed, 5, seed % 4);
        ping_pong(&mut cluster, [1, 2, 3, 4, 5].map(c));
        assert!(cluster.until(LONG, |sim| leader(sim).is_some()), "seed {seed}");
        let elected = leader(&cluster.sim);
        let majority: &[u16] = match elected.map(|(_, node)| node.number()) {
            Some(3) => &[1, 3, 4, 5],
            Some(4) => &[2, 3, 4, 5],
            Some(5) => &[3, 4, 5],
            leader => panic!("seed {seed}: {leader:?} cannot have been elected"),
        };
        let majority: Vec<NodeId> = majority.iter().copied().map(c).collect();
        assert!(cluster.until(LONG, |sim| lowest(sim, &majority) >= 20), "seed {seed}");
        assert_eq!(leader(&cluster.sim), elected, "seed {seed}");
    }
}

/// Source: `RaftEventSimulationTest.leadershipWillNotChangeDuringNetworkPartitionIfMajorityStillReachable` (S-07), for
/// any elected leader and 0 to 3 observers.
#[test]
fn a_partially_connected_quorum_keeps_its_leader() {
    for seed in 0..12 {
        let mut cluster = running(seed, 5, seed % 4);
        let elected = leader(&cluster.sim);
        let leads = elected.expect("a leader").1;
        let [a, b, d, e] = [1, 2, 3, 4].map(|next| c((leads.number() - 1 + next) % 5 + 1));
        ping_pong(&mut cluster, [a, b, leads, d, e]);
        let target = highest(&cluster.sim, &everybody(&cluster.sim)) + 20;
        assert!(cluster.until(LONG, |sim| lowest(sim, &[a, leads, d, e]) >= target), "seed {seed}");
        assert_eq!(leader(&cluster.sim), elected, "seed {seed}");
    }
}

/// Returns the reason if some node does not follow the leader.
fn apart(sim: &Sim) -> Option<String> {
    let Some((epoch, leader)) = leader(sim) else { return Some(String::from("no leader")) };
    let follows = |&node: &NodeId| {
        quorum(sim, node).is_some_and(|quorum| (quorum.epoch(), quorum.leader()) == (epoch, Some(leader)))
    };
    everybody(sim)
        .into_iter()
        .find(|node| !follows(node))
        .map(|node| format!("{node} does not follow {leader}"))
}

/// Notes that occur only when nodes fail, messages are lost and log prefixes are deleted.
const IN_A_STORM: [&str; 12] = [
    "BecameCandidate",
    "BecameProspective",
    "BecameResigned",
    "BecameUnattached",
    "ElectionLost",
    "ElectionTimedOut",
    "FetchTimedOut",
    "MetadataLogCleaned",
    "MetadataLogTruncated",
    "QuorumRequestRefused",
    "SnapshotDownloaded",
    "VoteRefused",
];

/// Source: invariants K1 to K17, L2, L3; `RaftEventSimulationTest`, whose state machine takes snapshots constantly. The
/// test injects random faults and then heals them all.
#[test]
fn random_faults_violate_no_invariant_and_the_quorum_recovers() {
    let mut seen = BTreeSet::new();
    for seed in 0..48 {
        let release = Release::KRAFT[seed as usize % Release::KRAFT.len()];
        let records = [20, 2_000_000_000][seed as usize / 4 % 2];
        let mut cluster = Watched::new(genesis(&format!(
            "release {release}\nseed {seed}\ncontrollers {}\nbrokers {}\nset metadata.max.idle.interval.ms 50\n\
             set metadata.log.max.record.bytes.between.snapshots {records}\nset metadata.max.retention.bytes 20\n{}",
            3 + seed % 3,
            seed % 3,
            rates(seed)
        )));
        cluster.run(Span::secs(90));
        assert_eq!(cluster.heal(&Calm { within: Span::secs(60), restart: None, apart }), None, "seed {seed}");
        assert_goes_on(&mut cluster, seed, 10);
        seen.extend(cluster.notes.iter().map(explain::key));
    }
    let unseen: Vec<&str> = IN_A_STORM.into_iter().filter(|note| !seen.contains(note)).collect();
    assert!(unseen.is_empty(), "the random faults are too mild: {unseen:?}");
}

/// Source: `KafkaRaftClient`: idle followers fetch twice a second and send no other requests. The active controller
/// checks for unresponsive brokers about once a second.
#[test]
fn an_idle_quorum_is_quiet() {
    let mut cluster = Watched::new(genesis("controllers 5\nbrokers 0\nset metadata.max.idle.interval.ms 0"));
    cluster.run(Span::secs(10));
    let before = cluster.sim.handled();
    cluster.run(Span::secs(10));
    let handled = cluster.sim.handled() - before;
    let followers = 4;
    assert!(handled <= 10 * (6 * followers + 2), "{handled} inputs in ten seconds");
}

/// Source: `KafkaRaftClient` retries as soon as a response arrives; here, leader discovery is slow enough to watch.
#[test]
fn a_cold_start_takes_few_messages() {
    let mut cluster = Watched::new(genesis("controllers 3\nbrokers 0"));
    assert!(cluster.until(LONG, |sim| leader(sim).is_some()));
    assert!(cluster.sim.handled() < 200, "{} inputs until there is a leader", cluster.sim.handled());
}
