//! The actions for a site of a stretched cluster.

use super::{Item, harm, health, item};
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::node::Loss;
use kraftscope_core::sim::talks;
use kraftscope_core::view::{ClusterView, Health};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;

/// The actions that cut the working links between two sets of nodes, and those that heal the others.
fn links(view: &ClusterView, inside: &[NodeId], outside: &[NodeId]) -> (Vec<Action>, Vec<Action>) {
    let mut cuts = Vec::new();
    let mut heals = Vec::new();
    for &one in inside {
        for &other in outside.iter().filter(|&&other| !inside.contains(&other) && talks(one, other)) {
            for (from, to) in [(one, other), (other, one)] {
                match view.links.iter().any(|link| link.cut && (link.from, link.to) == (from, to)) {
                    true => heals.push(Action::Heal(Link { from, to })),
                    false => cuts.push(Action::Cut(Link { from, to })),
                }
            }
        }
    }
    (cuts, heals)
}

/// The items of a site's menu, starting with its repairs.
pub(crate) fn items(name: Text, view: &ClusterView) -> Vec<Item> {
    let Some(site) = view.sites.iter().find(|site| site.name == name) else { return Vec::new() };
    let mut starts = Vec::new();
    let mut crashes = Vec::new();
    for &node in &site.nodes {
        match health(node, view) {
            Health::Down => starts.push(Action::Start(node)),
            _ => crashes.push(Action::Crash(node, Loss::Unflushed)),
        }
    }
    let mut all: Vec<NodeId> = view.sites.iter().flat_map(|site| &site.nodes).copied().collect();
    let clients = view.producers.iter().map(|it| it.id).chain(view.consumers.iter().map(|it| it.id));
    all.extend(clients.filter(|client| view.site_of(*client).is_none()));
    let (cuts, heals) = links(view, &site.nodes, &all);
    let mut items = vec![
        item("start-site", starts),
        item("rejoin-site", heals),
        harm("crash-site", crashes),
        harm("isolate-site", cuts),
    ];
    for other in &view.sites {
        let (cuts, heals) = links(view, &site.nodes, &other.nodes);
        let is_cut = site.cut_from.contains(&other.name);
        let link = if is_cut { item("heal-sites", heals) } else { harm("cut-sites", cuts) };
        items.push(link.with("other", other.name));
    }
    items.into_iter().filter(|it| !it.actions.is_empty()).map(|it| it.with("site", name)).collect()
}

/// What *Break something* offers: the power of every site, and the first site's network and first link.
pub(super) fn faults(view: &ClusterView) -> Vec<Item> {
    let mut power = Vec::new();
    let mut network = Vec::new();
    for (place, site) in view.sites.iter().enumerate() {
        for item in items(site.name, view) {
            match item.name {
                "crash-site" => power.push(item),
                "start-site" if !site.powered => power.push(item),
                "isolate-site" | "cut-sites" | "heal-sites" if place == 0 && network.len() < 2 => {
                    network.push(item)
                }
                _ => {}
            }
        }
    }
    power.append(&mut network);
    power
}

#[cfg(test)]
mod tests {
    use crate::i18n::Lang;
    use crate::input::menu::{faults, of};
    use crate::model::{ActMsg, Model, RunMsg};
    use crate::run::select::Selection;
    use kraftscope_core::history::History;
    use kraftscope_core::id::Text;
    use kraftscope_core::mode::Mode;
    use kraftscope_core::view::StoreCondition;

    fn open(genesis: &str) -> Model {
        let history = History::from_text(&format!("{genesis}\n----\n")).expect("a scenario");
        let mut model = Model::after(RunMsg::Begin(Box::new(history.genesis().clone())));
        model.send(ActMsg::Line("run 5s".into()));
        model
    }

    #[track_caller]
    fn choose(model: &mut Model, target: Option<Selection>, label: &str) {
        let items =
            target.map(|it| of(it, model)).map_or_else(|| faults(model), |it| [it.first, it.rest].concat());
        let labels: Vec<String> = items.iter().map(|it| it.label(Lang::English)).collect();
        let place = labels.iter().position(|it| it == label).unwrap_or_else(|| panic!("{label}: {labels:?}"));
        model.send(items[place].msg());
        assert_eq!(model.refusal(), None, "{label}");
    }

    #[test]
    fn a_site_can_lose_its_power_and_its_links_in_every_mode() {
        for mode in Mode::ALL {
            let mut model = open(&format!(
                "mode {mode}\nbrokers 4\nsite east broker-1 broker-3 controller-1 producer-1\n\
                 site west broker-2 broker-4 controller-2\nsite north controller-3\n\
                 topic orders partitions 1 replicas 4\nproducer topics orders\nconsumer topics orders",
                mode = mode.name()
            ));
            let west = Text::new("west").map(Selection::Site);
            for (target, label, is_powered, cuts) in [
                (None, "Cut the power to site west", false, 0),
                (west, "Start everything in site west", true, 0),
                (None, "Cut the link between east and west", true, 1),
                (west, "Restore the link between west and east", true, 0),
                (west, "Cut site west off from the network", true, 2),
                (west, "Reconnect site west", true, 0),
            ] {
                choose(&mut model, target, label);
                let view = model.session.view();
                assert_eq!(
                    (view.sites[1].powered, view.sites[1].cut_from.len()),
                    (is_powered, cuts),
                    "{label}"
                );
            }
        }
    }

    #[test]
    fn the_object_store_can_fail_and_recover() {
        let mut model = open(
            "brokers 3\nset remote.log.storage.system.enable true\ntopic orders partitions 1 replicas 3",
        );
        choose(&mut model, None, "Make new uploads hang");
        assert_eq!(model.session.view().object_store, Some(StoreCondition::Hanging));
        choose(&mut model, Some(Selection::Store), "Restore the object store");
        assert_eq!(model.session.view().object_store, Some(StoreCondition::Up));
    }

    #[test]
    fn a_rack_is_offered_under_its_full_name() {
        let mut model =
            open("brokers 2\nset broker.rack eu-west-1a,eu-west-1b\ntopic orders partitions 1 replicas 2");
        let rack = model.session.view().brokers[1].rack.map(Selection::Rack);
        assert_eq!(of(rack.expect("a rack"), &model).subject, "Rack eu-west-1b");
        choose(&mut model, rack, "Crash every broker in rack eu-west-1b");
    }
}
