//! The inspector's heading: the selection's figure, kind and name.

use super::InspectorContext;
use crate::i18n::capital;
use crate::run::select::Selection;
use kraftscope_core::id::NodeKind;
use kraftscope_core::view::show_path;
use kraftscope_core::world::words::show_timer;
use kraftscope_scenes::emblem::Emblem;

/// The figure of a selected process. A broker has no crown here, because that belongs to one of its replicas.
pub(super) fn figure(ctx: &InspectorContext<'_>, selected: Selection) -> Option<Emblem> {
    let Selection::Node(node) = selected else { return None };
    let view = ctx.view;
    let emblem = Emblem::of(node);
    Some(match node.kind() {
        NodeKind::Broker => emblem.with_health(view.brokers.iter().find(|it| it.id == node)?.health),
        NodeKind::ZooKeeper => emblem.with_health(view.zookeepers.iter().find(|it| it.id == node)?.health),
        NodeKind::Producer => emblem.with_health(view.producers.iter().find(|it| it.id == node)?.health),
        NodeKind::Consumer => emblem.with_health(view.consumers.iter().find(|it| it.id == node)?.health),
        NodeKind::Controller => {
            let controller = view.controllers.iter().find(|it| it.id == node)?;
            let emblem = emblem.with_health(controller.health);
            if controller.active { emblem } else { emblem.standby() }
        }
    })
}

/// The selection's kind.
pub(super) fn kind(ctx: &InspectorContext<'_>, selected: Selection) -> String {
    ctx.text(match selected {
        Selection::Node(node) => match node.kind() {
            NodeKind::Broker => "kind.broker",
            NodeKind::Controller => "kind.controller",
            NodeKind::ZooKeeper => "kind.zookeeper",
            NodeKind::Producer => "kind.producer",
            NodeKind::Consumer => "kind.consumer",
        },
        Selection::Partition(_) => "kind.partition",
        Selection::Replica { .. } => "kind.replica",
        Selection::Record { .. } => "kind.record",
        Selection::MetadataRecord { controller, .. } if controller.kind() == NodeKind::ZooKeeper => {
            "kind.transaction"
        }
        Selection::MetadataRecord { .. } => "kind.metadata",
        Selection::Group(_) => "kind.group",
        Selection::Rack(_) => "kind.rack",
        Selection::Site(_) => "kind.site",
        Selection::Store => "kind.store",
        Selection::Znode(_) => "kind.znode",
        Selection::Flight(_) => "kind.flight",
        Selection::Timer(..) => "kind.timer",
        Selection::Link { .. } => "kind.link",
    })
}

/// The selection's name.
pub(super) fn title(ctx: &InspectorContext<'_>, selected: Selection) -> String {
    let words = &ctx.words;
    let on = |what: String, node| ctx.text_with("on", &[("what", what), ("node", words.node(node))]);
    match selected {
        Selection::Node(node) => capital(&words.node(node)),
        Selection::Partition(partition) => words.partition(partition),
        Selection::Replica { partition, broker } => on(words.partition(partition), broker),
        Selection::Record { partition, broker, offset } => {
            on(format!("{} @ {offset}", words.partition(partition)), broker)
        }
        Selection::MetadataRecord { controller, offset } => {
            let log = if controller.kind() == NodeKind::ZooKeeper { "zxid" } else { "__cluster_metadata @" };
            on(format!("{log} {offset}"), controller)
        }
        Selection::Group(name) => name.to_string(),
        Selection::Rack(rack) => {
            words.tell("scene.cluster.rack", &[("n", ctx.view.rack_name(rack).to_string())])
        }
        Selection::Site(name) => name.to_string(),
        Selection::Store => words.tell("scene.tier", &[]),
        Selection::Znode(path) => show_path(path, words.topics),
        Selection::Flight(packet) => format!("#{packet}"),
        Selection::Timer(node, timer) => on(show_timer(timer), node),
        Selection::Link { from, to } => capital(&format!("{} ↔ {}", words.node(from), words.node(to))),
    }
}
