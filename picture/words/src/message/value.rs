//! Formats the values of a message's fields.

use crate::words::{Word, Words};
use kraftscope_core::id::{
    BrokerEpoch, LeaderEpoch, NodeId, NodeList, Offset, PartitionEpoch, Text, TopicId, TopicPartition,
};
use kraftscope_core::sequence::{ProducerEpoch, ProducerId, Sequence};
use kraftscope_core::time::Span;
use kraftscope_core::znode::{Path, SessionId, Zxid};

/// The most items of a list that are shown.
const MAX_LIST_ITEMS: usize = 8;

pub(super) trait Value {
    fn show(&self, words: &Words<'_>) -> String;
}

macro_rules! values {
    ($($($type:ty),+ => $show:expr;)+) => {
        $($(impl Value for $type {
            fn show(&self, words: &Words<'_>) -> String {
                let show: fn(&Self, &Words<'_>) -> String = $show;
                show(self, words)
            }
        })+)+
    };
}

values! {
    bool, u16, u32, u64, i64, usize, &str, String => |value, _| value.to_string();
    Offset, LeaderEpoch, PartitionEpoch, BrokerEpoch => |value, _| value.to_string();
    ProducerId, ProducerEpoch, Sequence, SessionId, Zxid => |value, _| value.to_string();
    TopicId, TopicPartition, Path => |value, words| value.word(words);
    Text => |text, _| format!("\"{text}\"");
    NodeId => |node, _| node.number().to_string();
    NodeList => |nodes, words| list(nodes.iter()).show(words);
    Span => |span, _| (span.0 / 1000).to_string();
}

impl<T: Value> Value for Option<T> {
    fn show(&self, words: &Words<'_>) -> String {
        self.as_ref().map_or_else(|| "-1".to_owned(), |value| value.show(words))
    }
}

impl<T: Value> Value for Vec<T> {
    fn show(&self, words: &Words<'_>) -> String {
        let mut items = list(self.iter().take(MAX_LIST_ITEMS).map(|item| item.show(words)));
        if self.len() > MAX_LIST_ITEMS {
            items.push(format!("+{}", self.len() - MAX_LIST_ITEMS));
        }
        format!("[{}]", items.join(", "))
    }
}

pub(super) fn list<T>(items: impl Iterator<Item = T>) -> Vec<T> {
    items.collect()
}
