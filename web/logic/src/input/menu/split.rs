//! Splits the network in two, and heals it.

use super::{Item, active, harm, item};
use crate::model::Model;
use kraftscope_core::id::NodeId;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{ClusterView, PartitionView, QuorumRole};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;

/// The commands for the search. Unlike the menu, it offers a split while other links are cut, and always a repair.
pub(crate) fn network_commands(model: &Model) -> Vec<Item> {
    split(model, &model.session.view())
        .into_iter()
        .chain([item("heal-split", vec![Action::HealAll])])
        .collect()
}

/// Cuts the leaders off from their majorities, in place of any earlier cuts between servers. Clients reach both sides.
pub(super) fn split(model: &Model, view: &ClusterView) -> Option<Item> {
    let smaller = smaller_side(view, model.subject().partitions(view).next().or(view.partitions.first()));
    let controllers = view.controllers.iter().map(|it| it.id).chain(view.zookeepers.iter().map(|it| it.id));
    let servers: Vec<NodeId> = controllers.chain(view.brokers.iter().map(|it| it.id)).collect();
    let mut wanted = Vec::new();
    for &from in &smaller {
        for &to in servers.iter().filter(|node| !smaller.contains(node)) {
            wanted.extend([Link { from, to }, Link { from: to, to: from }]);
        }
    }
    let cut = view.links.iter().filter(|link| link.cut && !link.from.is_client() && !link.to.is_client());
    let cut: Vec<Link> = cut.map(|link| Link { from: link.from, to: link.to }).collect();
    let cuts = wanted.iter().filter(|link| !cut.contains(link)).map(|link| Action::Cut(*link));
    let heals = cut.iter().filter(|link| !wanted.contains(link)).map(|link| Action::Heal(*link));
    let actions: Vec<Action> = cuts.chain(heals).collect();
    (!actions.is_empty()).then(|| harm("split-network", actions))
}

/// The largest minority of the voters and of this partition's replicas, each with its leader.
fn smaller_side(view: &ClusterView, partition: Option<&PartitionView>) -> Vec<NodeId> {
    let voters = view.controllers.iter().filter(|it| it.voter).map(|it| it.id);
    let voters = voters.chain(view.zookeepers.iter().map(|it| it.id));
    let zookeeper = view.zookeepers.iter().find(|it| it.role == QuorumRole::Leader).map(|it| it.id);
    let mut side = minority(voters.collect(), zookeeper.or_else(|| active(view)));
    // A broker shares the network of a controller in the same process.
    let combined = view.controllers.iter().filter(|it| side.contains(&it.id));
    let mut brokers: Vec<NodeId> = combined.filter_map(|it| it.broker).collect();
    if brokers.is_empty()
        && let Some(row) = partition
    {
        brokers = minority(row.replicas.iter().collect(), row.leader);
        if brokers.is_empty() {
            brokers.extend(row.leader);
        }
    }
    side.append(&mut brokers);
    side
}

fn minority(mut members: Vec<NodeId>, leader: Option<NodeId>) -> Vec<NodeId> {
    members.order_by(|member| (Some(*member) != leader, *member));
    members.truncate(members.len().saturating_sub(1) / 2);
    members
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::menu::faults;
    use crate::model::{ActMsg, RunMsg};
    use kraftscope_core::mode::Mode;

    #[test]
    fn the_larger_side_of_a_split_gets_a_new_leader_in_every_mode() {
        for mode in Mode::ALL {
            let mut model = Model::after(RunMsg::Fresh);
            model.send(RunMsg::Mode(mode));
            let leader = |model: &Model| model.session.view().partitions[0].leader.expect("a leader");
            let old = leader(&model);
            model.send(faults(&model).iter().find(|it| it.name == "split-network").expect("an item").msg());
            let caption = model.caption().expect("a beat").sentence();
            assert!(
                caption.starts_with(&format!("The network splits: broker {}", old.number())),
                "{caption}"
            );
            model.send(ActMsg::Line("run 45s".into()));
            assert_ne!(leader(&model), old, "{mode}");
            model.send(network_commands(&model).last().expect("a command").msg());
            assert!(model.session.view().links.is_empty(), "{mode}");
        }
    }
}
