//! M1, M2: log directories.

use super::harness::{Harness, broker};
use kraftscope_core::directories::LogDirSet;
use kraftscope_core::record::{MetadataRecord, PartitionChange};

#[test]
fn m1_detects_an_append_that_exceeds_the_disk() {
    let mut harness = Harness::new();
    let disk = &mut harness.broker(1).replicas.disk;
    disk.set_dirs(1, Some(disk.used(0) + 1));
    harness.append(1, 900);
    assert!(harness.look(broker(1), vec![]).is_empty());
    harness.append(1, 901);
    assert_eq!(harness.look(broker(1), vec![]), ["M1"]);
}

/// Source: KIP-858, `ReplicationControlManager.LeaderAcceptor`.
#[test]
fn m2_detects_the_election_of_a_replica_in_an_offline_directory() {
    let mut harness = Harness::new();
    assert!(
        harness
            .commit(MetadataRecord::OfflineLogDirs { broker: broker(2), offline: LogDirSet::EMPTY.with(0) })
            .is_empty()
    );
    let elected = PartitionChange { leader: Some(Some(broker(2))), ..PartitionChange::default() };
    assert_eq!(harness.change(elected), ["M2"]);
}
