//! The form's ready-made choices for sites and for tiered storage.

use kraftscope_core::config::{Racks, Settings};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_core::record::TopicConfig;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::{
    Genesis, MAX_BROKERS, MAX_CLIENTS, MAX_CONTROLLERS, MAX_ZOOKEEPERS, TopicSpec,
};
use kraftscope_core::world::sites::Sites;
use serde::{Deserialize, Serialize};
use std::fmt;

const NAMES: [&str; 3] = ["east", "west", "north"];
/// The one-way latency between two of them, in milliseconds.
const DISTANCES: [(usize, usize, u64); 3] = [(0, 1, 6), (0, 2, 15), (1, 2, 17)];

/// The number of sites, in which those without brokers count as one half: `0`, `2` or `2.5`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SiteLayout {
    /// The number of sites that have brokers.
    whole: usize,
    has_half: bool,
}

impl SiteLayout {
    pub const NONE: SiteLayout = SiteLayout { whole: 0, has_half: false };
    pub const TWO: SiteLayout = SiteLayout { whole: 2, has_half: false };
    pub const TWO_AND_A_HALF: SiteLayout = SiteLayout { whole: 2, has_half: true };
    pub const THREE: SiteLayout = SiteLayout { whole: 3, has_half: false };
}

impl fmt::Display for SiteLayout {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.whole, if self.has_half { ".5" } else { "" })
    }
}

pub fn sites(genesis: &Genesis) -> SiteLayout {
    let sites = &genesis.sites;
    let whole =
        sites.names().filter(|site| sites.members(*site).any(|it| it.kind() == NodeKind::Broker)).count();
    SiteLayout { whole, has_half: whole < sites.names().count() }
}

/// Stretches the cluster over two, two and a half or three sites, with the clients in the first, or removes the sites.
pub(super) fn set_sites(genesis: &mut Genesis, layout: SiteLayout) -> Result<(), String> {
    // The sites that have brokers, those that have voters, and the replication factor.
    let (whole, all, replicas) = match layout {
        SiteLayout::NONE => {
            genesis.sites = Sites::default();
            return Ok(());
        }
        SiteLayout::TWO => (2, 2, 4),
        SiteLayout::TWO_AND_A_HALF => (2, 3, 4),
        SiteLayout::THREE => (3, 3, 3),
        _ => return Ok(()),
    };
    let has_zookeeper = genesis.mode.metadata() == MetadataPlane::ZooKeeper;
    genesis.controllers = if has_zookeeper { 0 } else { 3 };
    genesis.zookeepers = if has_zookeeper { 3 } else { 0 };
    genesis.brokers = 2 * whole as u8;
    genesis.spare_brokers = 0;
    genesis.spare_controllers = 0;
    genesis.combined = false;
    genesis.settings.broker_rack = Racks::NONE;
    genesis.node_ids.clear();
    genesis.voter_lists.clear();
    let mut sites = Sites::default();
    // Ids alternate between the sites, so that removing the last brokers takes some from each.
    for (place, broker) in genesis.broker_ids().enumerate() {
        sites.add(NAMES[place % whole], broker)?;
    }
    for (place, voter) in genesis.controller_ids().chain(genesis.zookeeper_ids()).enumerate() {
        sites.add(NAMES[place % all], voter)?;
    }
    for (one, other, millis) in DISTANCES.into_iter().filter(|it| it.1 < all) {
        sites.set_distance(NAMES[one], NAMES[other], Span::millis(millis))?;
    }
    for topic in &mut genesis.topics {
        topic.replicas = replicas;
        topic.min_insync_replicas = Some(2);
    }
    genesis.sites = sites;
    fit_sites(genesis, true);
    Ok(())
}

/// Whether every node has an id. The form accepts any number, and reports the limits later.
pub(super) fn is_in_range(genesis: &Genesis) -> bool {
    genesis.controllers.saturating_add(genesis.spare_controllers) <= MAX_CONTROLLERS
        && genesis.zookeepers <= MAX_ZOOKEEPERS
        && (1..=MAX_BROKERS).contains(&genesis.brokers)
        && genesis.producers.len().max(genesis.consumers.len()) <= usize::from(MAX_CLIENTS)
}

/// Adapts the sites to the number of nodes. `with_clients` also puts the clients that have no site into the first.
pub(super) fn fit_sites(genesis: &mut Genesis, with_clients: bool) {
    if !is_in_range(genesis) {
        return;
    }
    let Some(first) = genesis.sites.names().next() else { return };
    let clients: Vec<NodeId> = genesis.producer_ids().chain(genesis.consumer_ids()).collect();
    if with_clients {
        for client in clients {
            // This fails for a client that is in another site.
            drop(genesis.sites.add(first.as_str(), client));
        }
    }
    genesis.fit_sites();
}

/// Whether the mode and the release have tiered storage.
pub fn can_tier(genesis: &Genesis) -> bool {
    genesis.settings.features.tiered_storage && genesis.mode.replication() == ReplicationPlane::Isr
}

/// The first topic that is tiered.
pub fn tiered_topic(genesis: &Genesis) -> Option<&TopicSpec> {
    genesis.topics.iter().find(|topic| topic.logs.is_tiered() && can_tier(genesis))
}

/// Turns tiered storage on or off for every topic that is not compacted. The limits are times, so that they suit records
/// of any size, and are short enough to watch.
pub(super) fn set_tiers(genesis: &mut Genesis, is_on: bool) -> Result<(), String> {
    let defaults = Settings::of(genesis.settings.release);
    for (key, value) in [
        ("remote.log.storage.system.enable", "true"),
        ("remote.log.manager.task.interval.ms", "1000"),
        ("log.retention.check.interval.ms", "2000"),
    ] {
        let default = defaults.get(key).map(|value| value.to_string()).unwrap_or_default();
        genesis.settings.set(key, if is_on { value } else { &default }).map_err(|error| error.to_string())?;
    }
    // Without steady writes, no segment would be closed.
    if is_on
        && let [producer] = &mut genesis.producers[..]
        && producer.interval == Span::ZERO
    {
        producer.interval = Span::secs(1);
    }
    for topic in &mut genesis.topics {
        let mut logs = topic.logs;
        for (key, value) in [
            (TopicConfig::RemoteStorageEnable, 1),
            (TopicConfig::SegmentMs, 3000),
            (TopicConfig::LocalRetentionMs, 5000),
        ] {
            logs.set(key, is_on.then_some(value));
        }
        let applies =
            if is_on { logs.check_tiering(&genesis.settings).is_ok() } else { topic.logs.is_tiered() };
        if applies {
            topic.logs = logs;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::SetupMsg;
    use super::super::field::{Choice, Field};
    use super::*;
    use crate::model::{ActMsg, PageMsg, RunMsg};
    use crate::screens::test_page::TestPage;
    use kraftscope_core::beats::Subject;
    use kraftscope_core::mode::Mode;

    fn apply(page: &mut TestPage, fields: &[(Field, &str)]) {
        for (field, text) in fields {
            page.send(SetupMsg::Set(*field, (*text).into()));
        }
        page.send(SetupMsg::Apply);
    }

    fn choose(page: &mut TestPage, choice: Choice) {
        page.send(SetupMsg::Choose(choice));
        page.send(SetupMsg::Apply);
    }

    fn open() -> TestPage {
        let mut page = TestPage::open("sandbox");
        page.send(PageMsg::ToggleLeft);
        page
    }

    /// Source: KIP-36. A broker's rack is its site, so Kafka's placer spreads each partition evenly over the sites.
    #[test]
    fn each_layout_spreads_the_replicas_and_survives_a_change_of_mode() {
        for (layout, per_site) in
            [(SiteLayout::TWO, 2), (SiteLayout::TWO_AND_A_HALF, 2), (SiteLayout::THREE, 1)]
        {
            let mut page = open();
            choose(&mut page, Choice::Sites(layout));
            for mode in [Mode::ZooKeeper, Mode::KafkaRaft, Mode::KRaft] {
                page.send(RunMsg::Mode(mode));
                page.send(ActMsg::Line("run 5s".into()));
                let genesis = page.model.session.genesis();
                let view = page.model.session.view();
                assert_eq!((genesis.mode, sites(genesis), view.partitions.len()), (mode, layout, 4));
                assert!(
                    view.partitions.iter().all(|row| genesis.sites.most_in_one(&row.replicas) == per_site)
                );
            }
        }
    }

    #[test]
    fn sites_follow_the_number_of_nodes_and_can_be_removed() {
        let mut page = open();
        page.send(SetupMsg::Choose(Choice::Sites(SiteLayout::TWO_AND_A_HALF)));
        apply(&mut page, &[(Field::Brokers, "2"), (Field::Controllers, "250"), (Field::Producers, "999")]);
        apply(
            &mut page,
            &[
                (Field::Brokers, "6"),
                (Field::Controllers, "5"),
                (Field::Producers, "2"),
                (Field::Consumers, "0"),
            ],
        );
        let sizes: Vec<usize> = page.model.session.view().sites.iter().map(|site| site.nodes.len()).collect();
        assert_eq!(sizes, [7, 5, 1]);
        choose(&mut page, Choice::Sites(SiteLayout::NONE));
        assert!(page.model.session.view().sites.is_empty());
    }

    #[test]
    fn tiered_storage_opens_a_partition_and_frees_its_disks_within_seconds() {
        let mut page = open();
        choose(&mut page, Choice::Tiers(true));
        assert_eq!(page.model.subject(), Subject::Partition(Default::default()));
        page.send(ActMsg::Line("run 15s".into()));
        let view = page.model.session.view();
        assert!(
            view.partitions[0].copies.iter().all(|copy| copy.log.start.0 > 0),
            "{:?}",
            view.partitions[0].remote
        );
        choose(&mut page, Choice::Tiers(false));
        assert_eq!(page.model.session.view().object_store, None);
    }
}
