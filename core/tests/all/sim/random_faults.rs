//! Random faults of every kind are injected and then healed, after which the cluster must converge, in every mode.
//! Voter changes under faults are tested in `voters`, and random settings and clusters in `check::healthy`.
//!
//! Source: the two phases of TigerBeetle's and openraft's simulators: safety first, then liveness.

use crate::cluster::{Calm, Watched, genesis, rates};
use kraftscope_core::id::{NodeKind, Offset, TopicPartition};
use kraftscope_core::process::Process;
use kraftscope_core::record::PartitionRegistration;
use kraftscope_core::scenario::{Count, truth};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;

/// Runs 10,000 events with faults, heals the cluster, and asserts that nothing went wrong.
fn check(lines: &str, calm: &Calm) -> Watched {
    let mut genesis = genesis(lines);
    // Close two known holes in `Partition.makeLeader` through which Kafka itself violates invariants.
    genesis.settings.features.repeated_metadata_ends_proposal = false;
    genesis.settings.features.leader_across_epochs_keeps_log_ends = false;
    let mut cluster = Watched::new(genesis);
    cluster.until(Span::secs(10_000), |sim| sim.event().0 >= 10_000);
    let apart = cluster.heal(calm);
    assert!(apart.is_none() && cluster.broken.is_empty(), "{lines}{apart:?} {:#?}", cluster.broken);
    cluster
}

/// Describes the replicas of a partition, unless all of them have every record and all records are committed.
fn differing_copies(sim: &Sim, id: TopicPartition, registration: &PartitionRegistration) -> Option<String> {
    let copy = |broker| -> Option<(Offset, Offset)> {
        let replicas = &sim.world().process(broker)?.broker()?.replicas;
        Some((replicas.partition(id)?.hw, replicas.disk.replicas.get(&id)?.log.end()))
    };
    let copies: Vec<_> = registration.replicas.iter().map(copy).collect();
    let differ = copies.iter().any(|found| found.is_none_or(|(hw, leo)| hw != leo) || *found != copies[0]);
    differ.then(|| format!("{id:?}: high watermarks and log ends {copies:?}"))
}

/// Returns the reason if leaders and ISRs have not converged: a replica is outside the ISR, or replicas differ.
fn isrs_apart(sim: &Sim) -> Option<String> {
    let image = truth(sim)?;
    if sim.world().active_controller().is_none() {
        return Some(String::from("no active controller"));
    }
    image.partitions.iter().find_map(|(&id, registration)| {
        let whole = registration.isr.same_members(&registration.replicas);
        let out = || format!("{id:?}: ISR {:?} of {:?}", registration.isr, registration.replicas);
        if whole { differing_copies(sim, id, registration) } else { Some(out()) }
    })
}

/// Tests a cluster whose shape and faults depend on the seed. `plane` selects the metadata mode.
fn leaders_and_isrs(plane: &str, release: &str, seed: u64, restart: Option<Span>) {
    let servers = [3, 3, 3, 5, 1][(seed % 5) as usize];
    let brokers = [3, 3, 4][(seed % 3) as usize];
    let latency = ["datacenter", "zones", "rack", "regions"][(seed % 4) as usize];
    let unclean = seed % 4 == 3;
    let racks = match seed % 3 {
        0 => {
            "set replica.selector.class RackAwareReplicaSelector\nset broker.rack a,b,c\nset client.rack b,c\n"
        }
        _ => "",
    };
    let text = format!(
        "release {release}\n{plane} {servers}\nseed {seed}\nbrokers {brokers}\nlatency {latency}\n\
         topic orders partitions 3 replicas 3 min.insync.replicas 2 unclean.leader.election.enable {unclean}\n\
         topic logs partitions 2 replicas 2 min.insync.replicas 1 unclean.leader.election.enable {unclean}\n\
         producer topics orders interval 200ms keys 6 acks all\n\
         producer topics logs interval 300ms keys 3 acks 1\n\
         producer topics orders,logs interval 500ms acks 0\n\
         consumer topics orders\nconsumer topics logs\n{}{racks}",
        rates(seed)
    );
    check(&text, &Calm { within: Span::secs(180), restart, apart: isrs_apart });
}

#[test]
fn release_3_9_converges_without_violations_after_random_faults() {
    (1..=5).for_each(|seed| leaders_and_isrs("controllers", "3.9", seed, None));
}

#[test]
fn release_4_0_converges_without_violations_after_random_faults() {
    (1..=5).for_each(|seed| leaders_and_isrs("controllers", "4.0", seed, None));
}

#[test]
fn release_4_1_converges_without_violations_after_random_faults() {
    (1..=5).for_each(|seed| leaders_and_isrs("controllers", "4.1", seed, None));
}

#[test]
fn release_4_2_converges_without_violations_after_random_faults() {
    (1..=5).for_each(|seed| leaders_and_isrs("controllers", "4.2", seed, None));
}

/// Source: invariant V16 of ZooKeeper mode: a broker whose session expired registers again, another controller takes
/// over, and leaderless partitions get a leader. If a lost response leaves Kafka stuck in ZooKeeper mode, restarting
/// the brokers resolves it (the case files `zookeeper/a-lost-answer-*`).
#[test]
fn a_zookeeper_cluster_converges_without_violations_after_random_faults() {
    let restart = Some(Span::secs(90));
    (1..=5).for_each(|seed| leaders_and_isrs("mode zookeeper\nzookeepers", "3.9", seed, restart));
}

/// Returns the reason if the Raft groups have not converged: a group has no leader, or replicas differ.
fn groups_apart(sim: &Sim) -> Option<String> {
    let Some(image) = truth(sim).filter(|image| !image.partitions.is_empty()) else {
        return Some(String::from("no topics"));
    };
    image.partitions.iter().find_map(|(&id, registration)| match sim.world().raft_leader(id) {
        Some(_) => differing_copies(sim, id, registration),
        None => Some(format!("{id:?}: no leader")),
    })
}

/// The number of records that the slowest consumer has read.
fn read(sim: &Sim) -> u64 {
    let consumers = sim.world().of_kind(NodeKind::Consumer).filter_map(|slot| match &slot.process {
        Some(Process::Consumer(consumer)) => Some(consumer.consumed),
        _ => None,
    });
    consumers.min().unwrap_or(0)
}

/// Tests kafkaraft mode. The seed determines the cluster shape, the read mode and the faults.
fn groups(seed: u64) {
    let brokers = [3, 5, 4][(seed % 3) as usize];
    let latency = ["datacenter", "zones", "rack"][(seed % 3) as usize];
    let reads = ["read-index", "lease", "read-index", "leader-local"][(seed % 4) as usize];
    let prevote = seed % 2 == 1;
    let text = format!(
        "mode kafkaraft\nseed {seed}\ncontrollers 1\nbrokers {brokers}\nlatency {latency}\n\
         topic orders partitions 3 replicas 3\ntopic logs partitions 2 replicas {brokers}\n\
         producer topics orders interval 200ms keys 6 acks all\n\
         producer topics logs interval 300ms keys 3 acks 1\n\
         consumer topics orders\nconsumer topics logs\n\
         set kafkaraft.read.mode {reads}\nset kafkaraft.prevote {prevote}\n{}",
        rates(seed)
    );
    let Watched { sim, .. } =
        check(&text, &Calm { within: Span::secs(90), restart: None, apart: groups_apart });
    assert!(Count::Acked.of(&sim) > Some(100), "seed {seed}: too few records were acknowledged");
    assert!(read(&sim) > 50, "seed {seed}: too few records were read");
    let lost = sim.checker().expect("the checker is enabled").lost().filter(|(_, lost)| lost.by_all);
    assert_eq!(lost.count(), 0, "seed {seed}: records acknowledged with acks=all were lost");
}

/// Source: the Raft paper, figure 3 (safety); section 5.2 (a leader is elected once messages get through).
#[test]
fn every_raft_group_converges_without_violations_after_random_faults() {
    (1..=4).for_each(groups);
}

/// Source: as above.
#[test]
fn raft_groups_with_pre_vote_or_a_lease_converge_after_random_faults() {
    (5..=8).for_each(groups);
}
