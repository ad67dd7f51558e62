//! Chooses the rows of ZooKeeper's tree that fit.

use super::Context;
use super::ports::Concern;
use crate::picture::Hit;
use crate::state::metadata::state::TreeStore;
use kraftscope_core::id::TopicId;
use kraftscope_core::sort::Order;
use kraftscope_core::znode::Path;

/// With so few rows, a notification goes without its watched parent.
const MIN_ROWS: usize = 5;

/// At most `limit` znodes, in the order of the tree. The brokers' znodes share the row of their parent.
pub(super) fn choose(context: &Context<'_>, store: &TreeStore, limit: usize) -> Vec<Path> {
    let selected = match context.stage.viewer.selected {
        Some(Hit::Znode(path)) => Some(path),
        _ => None,
    };
    let parts = context.scene.beat.iter().flat_map(|beat| &beat.parts);
    let is_written = |path: Path| parts.clone().any(|part| part.changed_znode() == Some(path));
    // A new controller also reads several znodes that are usually empty.
    let is_telling = |path: &Path| is_written(*path) || !matches!(order(*path), (Section::Other, ..));
    let stale = context
        .outcome
        .copies
        .iter()
        .filter_map(|copy| copy.stale.first()?.partition())
        .map(Path::PartitionState);
    let ends = context.focus.ends.iter().filter_map(|(_, row)| match row {
        Concern::Znode(path) => Some(*path),
        Concern::Records(_) => None,
    });
    let concerned = ends.chain(context.focus.paths.iter().copied()).filter(is_telling).chain(stale);
    let states = store.recent.iter().copied().filter(|path| matches!(path, Path::PartitionState(_)));
    let usual = store
        .recent
        .iter()
        .copied()
        .take(1)
        .chain([Path::ControllerEpoch, Path::Topics])
        .chain(states.take(2));
    let watched = context.scene.beat.iter().filter_map(|beat| beat.main().next()?.znode());

    let mut rows = vec![Path::Controller, Path::BrokerIds];
    for path in
        selected.into_iter().chain(concerned).chain(watched).chain(usual).chain(store.recent.iter().copied())
    {
        let mut branch = match path {
            Path::Broker(_) => continue,
            _ if store.database.tree().get(path).is_none() && !is_written(path) => continue,
            Path::PartitionState(partition) => vec![Path::Topics, Path::Topic(partition.topic), path],
            Path::Topic(_) => vec![Path::Topics, path],
            Path::ConfigChange(_) | Path::IsrChange(_) if limit > MIN_ROWS => {
                path.parent().into_iter().chain([path]).collect()
            }
            _ => vec![path],
        };
        branch.retain(|path| !rows.contains(path));
        if rows.len() + branch.len() <= limit {
            rows.append(&mut branch);
        }
    }
    rows.order_by(|path| order(*path));
    rows
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Section {
    Cluster,
    Topics,
    Settings,
    Other,
}

const fn order(path: Path) -> (Section, Option<TopicId>, Path) {
    match path {
        Path::Controller | Path::ControllerEpoch | Path::BrokerIds | Path::Broker(_) => {
            (Section::Cluster, None, path)
        }
        Path::Topics => (Section::Topics, None, path),
        Path::Topic(topic) => (Section::Topics, Some(topic), path),
        Path::PartitionState(partition) => (Section::Topics, Some(partition.topic), path),
        Path::TopicConfig(topic) => (Section::Settings, Some(topic), path),
        _ => (Section::Other, None, path),
    }
}
