//! The feature levels that ApiVersions reports and `kafka-features describe` prints.
//!
//! Source: `BrokerFeatures`, `Feature`, `MetadataVersion.LATEST_PRODUCTION` of each release; KIP-584, KIP-1022.
//!
//! Left out: UpdateFeatures. Share groups and streams groups are not simulated, so their features are at level 0.

use super::find_coordinator::no_transactions;
use crate::cluster::State;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use std::ops::RangeInclusive;

/// The newest `metadata.version` of each release that raised it.
const METADATA_VERSIONS: [(Release, i16); 11] = [
    (Release::V3_3, 7),
    (Release::V3_4, 8),
    (Release::V3_5, 11),
    (Release::V3_6, 14),
    (Release::V3_7, 19),
    (Release::V3_9, 21),
    (Release::V4_0, 25),
    (Release::V4_1, 27),
    (Release::V4_2, 29),
    (Release::V4_3, 30),
    (Release::V4_4, 33),
];
/// `MetadataVersion.MINIMUM_VERSION` from 4.0 on: 3.3-IV3.
const MIN_METADATA_VERSION: i16 = 7;

/// A feature that the brokers support.
pub(super) struct Feature {
    pub(super) name: &'static str,
    pub(super) supported: RangeInclusive<i16>,
    /// The finalized level; 0 means disabled.
    pub(super) level: i16,
}

/// The features of this cluster's release, at the levels that the simulation implements.
pub(super) fn of(state: &State) -> Vec<Feature> {
    let genesis = state.history.genesis();
    let release = genesis.settings.release;
    let switches = genesis.settings.features;
    let has_coordinators = no_transactions(state).is_none();
    let is_kraft = genesis.mode != Mode::ZooKeeper;
    let is_4 = release >= Release::V4_0;
    // Each row has the first release, the highest level and whether that level is enabled.
    let rows = [
        ("eligible.leader.replicas.version", Release::V4_0, 1, switches.elr && genesis.mode == Mode::KRaft),
        ("group.version", Release::V4_0, 1, is_4 && is_kraft && has_coordinators),
        ("kraft.version", Release::V3_9, 1, switches.kraft_version_1 && is_kraft),
        ("share.version", Release::V4_1, 1, false),
        ("streams.version", Release::V4_1, 1, false),
        ("transaction.version", Release::V4_0, 2, switches.transaction_version_2 && has_coordinators),
    ];
    let known = rows.into_iter().filter(|&(_, since, _, is_on)| is_on || (is_kraft && release >= since));
    let others = known.map(|(name, _, max, is_on)| Feature {
        name,
        supported: 0..=max,
        level: if is_on { max } else { 0 },
    });
    let newest = METADATA_VERSIONS.iter().rev().find(|(since, _)| is_kraft && *since <= release);
    let oldest = if is_4 { MIN_METADATA_VERSION } else { 1 };
    let metadata =
        newest.map(|&(_, level)| Feature { name: "metadata.version", supported: oldest..=level, level });
    metadata.into_iter().chain(others).collect()
}
