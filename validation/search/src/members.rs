//! Random settings for individual group members: static membership, and assignors that differ within a group.

use crate::rng::SearchRng;
use kraftscope_core::config::{GroupProtocol, Strategy};
use kraftscope_core::id::Text;
use kraftscope_core::release::Release;
use kraftscope_core::wire::ServerAssignor;
use kraftscope_core::world::genesis::Genesis;

/// Configures the consumers that have a group. Instance ids are unique, and members differ only in the order of their
/// strategies: after a failover the coordinator rejects a member that lacks the one in use.
pub(crate) fn draw(genesis: &mut Genesis, rng: &mut SearchRng) {
    let settings = &genesis.settings;
    let has_static = rng.percent(35) && !settings.release.is_before(Release::V2_3);
    let has_assignors = rng.percent(25);
    let common = settings.partition_assignment_strategy;
    let other = rng.pick(&Strategy::ALL).unwrap_or_default();
    for (index, consumer) in
        genesis.consumers.iter_mut().filter(|consumer| consumer.group.is_some()).enumerate()
    {
        if has_static && rng.percent(75) {
            consumer.instance = Text::new(&format!("host-{index}"));
        }
        match settings.group_protocol {
            GroupProtocol::Classic if has_assignors && other != common => {
                let order = if rng.percent(50) { [common, other] } else { [other, common] };
                consumer.strategies = order.into();
            }
            GroupProtocol::Consumer if has_assignors => {
                consumer.remote_assignor = rng.pick(&ServerAssignor::ALL)
            }
            GroupProtocol::Classic | GroupProtocol::Consumer => {}
        }
    }
}
