//! A field of a metadata record or a znode. Kafka's tools print both as JSON.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::Display;
use kraftscope_protocol::id::{NodeId, NodeList};

/// One field, under Kafka's name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field {
    /// The name, such as `leaderEpoch` in a record or `leader_epoch` in a znode.
    pub name: &'static str,
    /// The value in JSON.
    pub value: String,
}

/// Formats fields as a JSON object.
pub fn json_object(fields: &[Field]) -> String {
    object(fields.iter().map(|field| (field.name, &field.value)))
}

pub(super) fn field(name: &'static str, value: impl Display) -> Field {
    Field { name, value: value.to_string() }
}

pub(super) fn object(members: impl Iterator<Item = (impl Display, impl Display)>) -> String {
    let members: Vec<String> = members.map(|(name, value)| format!("{}:{value}", string(name))).collect();
    format!("{{{}}}", members.join(","))
}

pub(super) fn array(items: impl Iterator<Item = impl Display>) -> String {
    let items: Vec<String> = items.map(|item| item.to_string()).collect();
    format!("[{}]", items.join(","))
}

pub(super) fn string(text: impl Display) -> String {
    format!("\"{}\"", text.to_string().replace('\\', "\\\\").replace('"', "\\\""))
}

pub(super) fn nullable(text: Option<impl Display>) -> String {
    text.map_or_else(|| String::from("null"), string)
}

pub(super) fn ids(nodes: NodeList) -> String {
    array(nodes.iter().map(NodeId::number))
}

/// Kafka stores "no leader" as -1.
pub(super) fn leader_id(leader: Option<NodeId>) -> i32 {
    leader.map_or(-1, |leader| leader.number().into())
}
