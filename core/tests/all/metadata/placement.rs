//! Replica placement: `StripedReplicaPlacer`.

use super::controller::b;
use expect_test::{Expect, expect};
use kraftscope_core::config::Racks;
use kraftscope_core::id::NodeId;
use kraftscope_core::metadata::placement::StripedReplicaPlacer;
use kraftscope_core::node::Out;
use kraftscope_core::wire::ErrorCode;
use std::collections::BTreeSet;

fn place(
    unfenced: &[u16],
    fenced: &[u16],
    partitions: u16,
    factor: u16,
    seed: u64,
) -> Result<String, ErrorCode> {
    let mut out = Out::new(seed);
    let brokers = |numbers: &[u16]| numbers.iter().map(|&n| b(n)).collect::<Vec<NodeId>>();
    let placer = StripedReplicaPlacer::new(brokers(unfenced), brokers(fenced), &mut out);
    let placed = placer.place(partitions, factor, &mut out)?;
    Ok(placed.iter().map(|replicas| replicas.to_string()).collect::<Vec<_>>().join(" "))
}

fn check(unfenced: &[u16], fenced: &[u16], partitions: u16, factor: u16, expected: Expect) {
    expected.assert_eq(&place(unfenced, fenced, partitions, factor, 1).unwrap_or_else(|e| e.name().into()));
}

/// The formula of StripedReplicaPlacer with one rack: `[(o+p) mod N, (o+p+1) mod N, ...]`.
#[test]
fn each_partition_starts_at_the_next_broker() {
    check(&[0, 1, 2, 3, 4], &[], 5, 3, expect!["[2, 3, 4] [3, 4, 0] [4, 0, 1] [0, 1, 2] [1, 2, 3]"]);
}

/// StripedReplicaPlacer: the starting offset is random.
#[test]
fn the_first_broker_is_random() {
    let firsts = [1, 2, 3, 4, 5, 6].map(|seed| place(&[1, 2, 3], &[], 1, 3, seed));
    expect!["[2, 3, 1] [2, 3, 1] [1, 2, 3] [2, 3, 1] [2, 3, 1] [3, 1, 2]"]
        .assert_eq(&firsts.map(|placed| placed.unwrap_or_default()).join(" "));
}

/// StripedReplicaPlacerTest.testMultiPartitionTopicPlacementOnFencedBrokers and siblings.
#[test]
fn fenced_brokers_come_last_and_never_first() {
    check(&[1, 2], &[3], 4, 3, expect!["[2, 1, 3] [1, 2, 3] [2, 1, 3] [1, 2, 3]"]);
    check(&[2], &[1, 3], 3, 2, expect!["[2, 3] [2, 1] [2, 3]"]);
}

/// StripedReplicaPlacer.RackList.place: the lists are shuffled after every N partitions, where N is the number of
/// unfenced brokers.
#[test]
fn after_a_full_round_the_brokers_are_shuffled() {
    check(
        &[1, 2, 3],
        &[],
        9,
        3,
        expect!["[2, 3, 1] [3, 1, 2] [1, 2, 3] [2, 3, 1] [3, 1, 2] [1, 2, 3] [1, 2, 3] [2, 3, 1] [3, 1, 2]"],
    );
}

/// StripedReplicaPlacer: with a single unfenced broker there is nothing to shuffle.
#[test]
fn one_broker_leads_everything() {
    check(&[1], &[], 3, 1, expect!["[1] [1] [1]"]);
}

/// StripedReplicaPlacerTest.testNotEnoughBrokers, testNonPositiveReplicationFactor, testAllBrokersFenced.
#[test]
fn an_impossible_replication_factor_is_rejected() {
    let refused = Err(ErrorCode::InvalidReplicationFactor);
    assert_eq!(place(&[1, 2, 3], &[], 1, 0, 1), refused);
    assert_eq!(place(&[1, 2, 3], &[], 1, 4, 1), refused);
    assert_eq!(place(&[], &[1, 2, 3], 1, 1, 1), refused);
    assert_eq!(place(&[], &[], 1, 1, 1), refused);
    assert!(place(&[1, 2], &[3], 1, 3, 1).is_ok());
}

/// The racks of each partition's replicas, for 24 partitions on brokers 1, 2, ... in the listed racks.
fn racks_of_replicas(racks: &str, fenced: &[u16], factor: u16, seed: u64) -> Vec<String> {
    let mut out = Out::new(seed);
    let letters: Vec<&str> = racks.split(',').collect();
    let (fenced, unfenced): (Vec<NodeId>, Vec<NodeId>) =
        (1..=letters.len() as u16).map(b).partition(|id| fenced.contains(&id.number()));
    let racks = Racks::parse(racks).unwrap();
    let placer = StripedReplicaPlacer::with_racks(&unfenced, &fenced, |id| racks.get(id.number()), &mut out);
    let placed = placer.place(24, factor, &mut out).unwrap();
    for replicas in &placed {
        assert!(unfenced.contains(&replicas.first().unwrap()), "{replicas} has a fenced leader");
        let distinct: BTreeSet<NodeId> = replicas.iter().collect();
        assert_eq!(distinct.len(), usize::from(factor), "{replicas}");
    }
    placed
        .iter()
        .map(|replicas| replicas.iter().map(|id| letters[usize::from(id.number()) - 1]).collect())
        .collect()
}

/// StripedReplicaPlacer.RackList.place: racks are used round-robin, regardless of size.
#[test]
fn every_rack_gets_a_replica_before_any_gets_a_second() {
    for seed in 0..20 {
        for racks in racks_of_replicas("a,a,a,b,b,c", &[], 4, seed) {
            assert_eq!(racks.chars().take(3).collect::<BTreeSet<char>>().len(), 3, "{racks}");
        }
    }
}

/// StripedReplicaPlacer.RackList.place: a rack with only fenced brokers gets followers, but no leader.
#[test]
fn a_fenced_rack_is_used_before_a_second_broker_of_another_rack() {
    for seed in 0..20 {
        assert_eq!(racks_of_replicas("a,a,b", &[3], 2, seed), ["ab"; 24]);
    }
}

/// StripedReplicaPlacer.RackList: brokers without a rack form one rack. Every feasible replication factor is satisfied.
#[test]
fn uneven_racks_yield_complete_replica_lists() {
    for (seed, factor) in (0..20).flat_map(|seed| (1..=6).map(move |factor| (seed, factor))) {
        for racks in racks_of_replicas("-,-,a,b,b,b", &[2, 3, 5], factor, seed) {
            assert_eq!(
                racks.contains('-') && racks.contains('a') && racks.contains('b'),
                factor >= 3,
                "{racks}"
            );
        }
    }
}
