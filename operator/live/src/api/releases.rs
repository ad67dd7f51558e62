//! The API versions that each Kafka release supports.
//!
//! A client treats an old simulated broker like a real one: it negotiates older versions and adapts, or refuses to
//! continue.
//! Source: `oldestVersion` and `latestVersion` of `ApiKeys` in kafka-clients 1.1.1 to 4.3.0; KIP-896. JoinGroup 0 and 1
//! were missing in 4.0.0 only (KAFKA-19444).
//!
//! Left out: the option to enable KIP-848 groups in 3.7 to 3.9.

use crate::cluster::State;
use kafka_protocol::messages::ApiKey;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;

/// The version range of each API, keyed by the release that introduced the range: `2.8:0-9 3.7:0-10`.
const VERSIONS: &[(ApiKey, &str)] = &[
    (ApiKey::Produce, "1.1:0-5 2.0:0-6 2.3:0-7 2.4:0-8 2.8:0-9 3.7:0-10 3.9:0-11 4.0:3-12 4.1:3-13"),
    (
        ApiKey::Fetch,
        "1.1:0-7 2.0:0-8 2.3:0-11 2.8:0-12 3.1:0-13 3.5:0-15 3.7:0-16 3.9:0-17 4.0:4-17 4.1:4-18",
    ),
    (ApiKey::ListOffsets, "1.1:0-2 2.0:0-3 2.3:0-5 2.8:0-6 3.0:0-7 3.5:0-8 3.9:0-9 4.0:1-10 4.2:1-11"),
    (ApiKey::Metadata, "1.1:0-5 2.0:0-6 2.3:0-8 2.4:0-9 2.8:0-11 3.1:0-12 4.0:0-13"),
    (ApiKey::OffsetCommit, "1.1:0-3 2.0:0-4 2.3:0-7 2.4:0-8 3.7:0-9 4.0:2-9 4.2:2-10"),
    (ApiKey::OffsetFetch, "1.1:0-3 2.0:0-4 2.3:0-5 2.4:0-6 2.5:0-7 3.0:0-8 3.7:0-9 4.0:1-9 4.2:1-10"),
    (ApiKey::FindCoordinator, "1.1:0-1 2.0:0-2 2.4:0-3 3.0:0-4 3.9:0-6"),
    (ApiKey::JoinGroup, "1.1:0-2 2.0:0-3 2.3:0-5 2.4:0-6 2.5:0-7 3.3:0-9"),
    (ApiKey::Heartbeat, "1.1:0-1 2.0:0-2 2.3:0-3 2.4:0-4"),
    (ApiKey::LeaveGroup, "1.1:0-1 2.0:0-2 2.4:0-4 3.3:0-5"),
    (ApiKey::SyncGroup, "1.1:0-1 2.0:0-2 2.3:0-3 2.4:0-4 2.5:0-5"),
    (ApiKey::DescribeGroups, "1.1:0-1 2.0:0-2 2.3:0-3 2.4:0-5 4.0:0-6"),
    (ApiKey::ListGroups, "1.1:0-1 2.0:0-2 2.4:0-3 2.6:0-4 3.9:0-5"),
    (ApiKey::ApiVersions, "1.1:0-1 2.0:0-2 2.4:0-3 3.9:0-4"),
    (ApiKey::CreateTopics, "1.1:0-2 2.0:0-3 2.4:0-5 2.8:0-7 4.0:2-7"),
    (ApiKey::DeleteTopics, "1.1:0-1 2.0:0-2 2.3:0-3 2.4:0-4 2.8:0-6 4.0:1-6"),
    (ApiKey::DeleteRecords, "1.1:0-0 2.0:0-1 2.6:0-2"),
    (ApiKey::InitProducerId, "1.1:0-0 2.0:0-1 2.4:0-2 2.5:0-3 2.8:0-4 3.9:0-5"),
    (ApiKey::OffsetForLeaderEpoch, "1.1:0-0 2.0:0-1 2.3:0-3 2.8:0-4 4.0:2-4"),
    (ApiKey::AddPartitionsToTxn, "1.1:0-0 2.0:0-1 2.8:0-3 3.6:0-4 3.9:0-5"),
    (ApiKey::AddOffsetsToTxn, "1.1:0-0 2.0:0-1 2.8:0-3 3.9:0-4"),
    (ApiKey::EndTxn, "1.1:0-0 2.0:0-1 2.8:0-3 3.9:0-4 4.0:0-5"),
    (ApiKey::TxnOffsetCommit, "1.1:0-0 2.0:0-1 2.3:0-2 2.5:0-3 3.9:0-4 4.0:0-5"),
    (ApiKey::DescribeAcls, "1.1:0-0 2.0:0-1 2.5:0-2 3.3:0-3 4.0:1-3"),
    (ApiKey::CreateAcls, "1.1:0-0 2.0:0-1 2.5:0-2 3.3:0-3 4.0:1-3"),
    (ApiKey::DeleteAcls, "1.1:0-0 2.0:0-1 2.5:0-2 3.3:0-3 4.0:1-3"),
    (ApiKey::DescribeConfigs, "1.1:0-1 2.0:0-2 2.6:0-3 2.8:0-4 4.0:1-4"),
    (ApiKey::AlterConfigs, "1.1:0-0 2.0:0-1 2.8:0-2"),
    (ApiKey::DescribeLogDirs, "1.1:0-0 2.0:0-1 2.6:0-2 3.3:0-4 4.0:1-4 4.3:1-5"),
    (ApiKey::CreatePartitions, "1.1:0-0 2.0:0-1 2.5:0-2 2.8:0-3"),
    (ApiKey::DeleteGroups, "1.1:0-0 2.0:0-1 2.4:0-2"),
    (ApiKey::ElectLeaders, "2.3:0-0 2.4:0-2"),
    (ApiKey::IncrementalAlterConfigs, "2.3:0-0 2.4:0-1"),
    (ApiKey::AlterPartitionReassignments, "2.4:0-0 4.1:0-1"),
    (ApiKey::ListPartitionReassignments, "2.4:0-0"),
    (ApiKey::OffsetDelete, "2.4:0-0"),
    (ApiKey::DescribeQuorum, "2.8:0-0 3.3:0-1 3.9:0-2"),
    (ApiKey::DescribeCluster, "2.8:0-0 3.7:0-1 4.0:0-2"),
    (ApiKey::DescribeProducers, "2.8:0-0"),
    (ApiKey::DescribeTransactions, "3.0:0-0"),
    (ApiKey::ListTransactions, "3.0:0-0 3.9:0-1 4.1:0-2"),
    (ApiKey::ConsumerGroupHeartbeat, "4.0:0-1"),
    (ApiKey::ConsumerGroupDescribe, "4.0:0-1"),
    (ApiKey::DescribeTopicPartitions, "3.9:0-0"),
];

/// The oldest and newest version of an API that this release supports in this mode, if any.
pub(super) fn versions(key: ApiKey, release: Release, mode: Mode) -> Option<(i16, i16)> {
    let needs_kraft = matches!(key, ApiKey::DescribeQuorum | ApiKey::DescribeTopicPartitions);
    if needs_kraft && mode == Mode::ZooKeeper {
        return None;
    }
    let (_, rows) = VERSIONS.iter().find(|(known, _)| *known == key)?;
    let rows = rows.split(' ').filter_map(row);
    rows.take_while(|(from, ..)| *from <= release).last().map(|(_, first, last)| (first, last))
}

fn row(text: &str) -> Option<(Release, i16, i16)> {
    let (release, versions) = text.split_once(':')?;
    let (first, last) = versions.split_once('-')?;
    Some((Release::parse(release)?, first.parse().ok()?, last.parse().ok()?))
}

impl State {
    /// Checks that current clients can connect to a broker of this release.
    ///
    /// # Errors
    /// Fails if the release is too old.
    pub(crate) fn check_release(&self) -> Result<(), String> {
        let genesis = self.history.genesis();
        let release = genesis.settings.release;
        match versions(ApiKey::Fetch, release, genesis.mode) {
            Some(_) => Ok(()),
            None => Err(format!(
                "current clients cannot connect to Kafka {release} because it uses an old record format; use \
                    release {} or later",
                Release::V1_1
            )),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_row_parses_and_releases_are_sorted() {
        for (key, rows) in VERSIONS {
            let read: Vec<_> = rows.split(' ').map(|text| row(text).expect("a row")).collect();
            assert!(read.is_sorted_by_key(|(release, ..)| *release), "{key:?}");
        }
    }

    /// Source: KIP-896 removed old versions in 4.0.
    #[test]
    fn each_release_supports_its_own_api_versions() {
        let of = |key, release| versions(key, release, Mode::KRaft);
        assert_eq!(of(ApiKey::Produce, Release::V2_8), Some((0, 9)));
        assert_eq!(of(ApiKey::Fetch, Release::V3_4), Some((0, 13)));
        assert_eq!(of(ApiKey::OffsetCommit, Release::V3_9), Some((0, 9)));
        assert_eq!(of(ApiKey::OffsetCommit, Release::V4_4), Some((2, 10)));
        assert_eq!(of(ApiKey::ConsumerGroupHeartbeat, Release::V3_9), None);
        assert_eq!(of(ApiKey::Fetch, Release::V0_10), None);
        assert_eq!(versions(ApiKey::DescribeQuorum, Release::V3_9, Mode::ZooKeeper), None);
    }
}
