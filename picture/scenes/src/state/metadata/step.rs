//! Which of a beat's steps a node's wire shows.

use kraftscope_core::beats::{Beat, Kind, Part};
use kraftscope_core::id::NodeId;
use kraftscope_words::caption::principal_request;

/// The node that takes a step. ZooKeeper only serves the requests of brokers.
pub(crate) fn actor(part: &Part) -> Option<NodeId> {
    match part.kind? {
        Kind::ZnodeRead | Kind::ZnodeWrite | Kind::ZnodeRefusal => Some(part.via?.from),
        _ => part.node,
    }
}

/// A node has one wire, so only one of its steps in a beat is drawn.
pub(crate) fn principal(beat: &Beat, node: NodeId) -> Option<&Part> {
    let own = beat.parts.iter().filter(|part| actor(part) == Some(node));
    let kind = own.clone().filter_map(|part| part.kind).filter(|kind| kind.is_metadata()).max()?;
    let alike = own.filter(|part| part.kind == Some(kind));
    alike.clone().rfind(|part| part.metadata_offsets().is_some()).or_else(|| principal_request(alike))
}
