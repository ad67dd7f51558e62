//! Random sites, so that every fault is tested on a stretched cluster.

use crate::rng::SearchRng;
use kraftscope_core::config::Racks;
use kraftscope_core::id::NodeId;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::Genesis;

const NAMES: [&str; 3] = ["eu-west-1a", "eu-west-1b", "eu-west-1c"];

/// Spreads the nodes over two, two and a half or three sites. Some clusters keep racks that differ from their sites.
pub(crate) fn draw(genesis: &mut Genesis, rng: &mut SearchRng) {
    let (with_brokers, with_voters) = rng.pick(&[(2, 2), (2, 3), (3, 3)]).unwrap_or((3, 3));
    let voters = genesis.all_controller_ids().chain(genesis.zookeeper_ids());
    let clients = genesis.producer_ids().chain(genesis.consumer_ids());
    let kinds: [(Vec<NodeId>, usize); 3] = [
        (genesis.broker_ids().collect(), with_brokers),
        (voters.collect(), with_voters),
        (clients.collect(), 2),
    ];
    for (nodes, sites) in kinds {
        for (node, name) in nodes.into_iter().zip(NAMES[..sites].iter().cycle()) {
            genesis.sites.add(name, node).expect("a valid name, and each node once");
        }
    }
    let names: Vec<_> = genesis.sites.names().collect();
    for (index, one) in names.iter().enumerate() {
        for other in &names[..index] {
            let latency = rng.span(Span::millis(1), Span::millis(35));
            genesis.sites.set_distance(one.as_str(), other.as_str(), latency).expect("two sites");
        }
    }
    if rng.percent(70) {
        genesis.settings.broker_rack = Racks::NONE;
        genesis.settings.client_rack = Racks::parse(&NAMES.join(",")).expect("a valid list of racks");
    }
}
