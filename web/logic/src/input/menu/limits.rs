//! The actions that limit a machine or break its disk.

use super::{Item, harm, item};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::time::Span;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::limits::Limit;

/// The items for a broker or a consumer. Each limit lets about one record through per second, because a realistic
/// speed would have no visible effect on the few small records of the sandbox.
pub(crate) fn of(node: NodeId, view: &ClusterView) -> Vec<Item> {
    let set = |limit, value| Action::Configure(Change::Limit(node, limit, value));
    match node.kind() {
        NodeKind::Broker => {
            let cells = view.partitions.iter().flat_map(|row| &row.copies).flat_map(|copy| &copy.log.cells);
            let written =
                cells.filter_map(|cell| cell.record).filter(|it| it.producer.kind() == NodeKind::Producer);
            let bytes = written.map(|it| it.bytes() / u64::from(it.count.max(1))).fold(1, u64::max);
            let slow =
                |name, limit: Limit| harm(name, vec![set(limit, bytes)]).with("value", limit.show(bytes));
            vec![
                slow("slow-disk", Limit::DiskSpeed),
                slow("narrow-link", Limit::Bandwidth),
                item("lift-limits", vec![set(Limit::DiskSpeed, 0), set(Limit::Bandwidth, 0)]),
                harm("fail-disk", vec![Action::FailDisk(node, 0)]),
            ]
        }
        NodeKind::Consumer => vec![
            harm("slow-consumer", vec![set(Limit::RecordTime, Span::secs(1).0)]),
            item("fast-consumer", vec![set(Limit::RecordTime, 0)]),
        ],
        _ => Vec::new(),
    }
}
