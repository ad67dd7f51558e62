//! The subject of a sentence about stops, such as "writes and reads", or "producer 2’s writes to orders-1".

use crate::caption::distinct;
use crate::words::Words;
use kraftscope_core::account::{Access, Reader, Service, Stop};
use kraftscope_core::id::TopicPartition;

/// More partitions are counted.
const MAX_NAMED: usize = 3;

/// A service, and whether its client needs a name because the partition has others.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Named {
    pub(crate) service: Service,
    pub(crate) is_named: bool,
}

impl Named {
    pub(crate) const fn of(stop: &Stop) -> Named {
        Named { service: stop.service, is_named: stop.has_peers }
    }
}

pub(crate) fn reader_name(words: &Words<'_>, reader: Reader) -> String {
    match reader {
        Reader::Group(group) => words.tell("outcome.word.group", &[("group", group.to_string())]),
        Reader::Consumer(node) => words.node(node),
    }
}

pub(crate) fn client_name(words: &Words<'_>, access: Access) -> Option<String> {
    match access {
        Access::Writes(producer) => Some(words.node(producer?)),
        Access::Reads(reader) => Some(reader_name(words, reader?)),
    }
}

/// "orders-0 and orders-1", or "4 partitions".
pub(crate) fn partitions(words: &Words<'_>, all: impl IntoIterator<Item = TopicPartition>) -> String {
    let names = Vec::from_iter(distinct(all).into_iter().map(|partition| words.partition(partition)));
    if names.len() > MAX_NAMED {
        words.tell("word.partitions", &[("n", names.len().to_string())])
    } else {
        words.join(&names)
    }
}

/// Names these services, which must not be empty. With `is_obvious`, the scene has only their partition.
pub(crate) fn what(words: &Words<'_>, services: &[Named], is_obvious: bool) -> String {
    let (writes, reads): (Vec<Named>, Vec<Named>) =
        services.iter().partition(|it| it.service.access.is_write());
    let places = |own: &[Named]| distinct(own.iter().map(|it| it.service.partition));
    let phrase = |key: &str, own: &[Named]| {
        let what = if is_obvious {
            words.tell(key, &[])
        } else {
            words.tell(&format!("{key}.of"), &[("partition", partitions(words, places(own)))])
        };
        let named = distinct(own.iter().filter(|it| it.is_named).map(|it| it.service.access));
        let clients = Vec::from_iter(named.into_iter().filter_map(|access| client_name(words, access)));
        match &clients[..] {
            [] => what,
            [client] if own.iter().all(|it| it.is_named) => {
                words.tell("outcome.word.by", &[("what", what), ("client", client.clone())])
            }
            _ => {
                let all = distinct(own.iter().map(|it| it.service.access));
                let clients = Vec::from_iter(all.into_iter().filter_map(|access| client_name(words, access)));
                let client = if clients.len() > MAX_NAMED {
                    words.tell("outcome.word.clients", &[("n", clients.len().to_string())])
                } else {
                    words.join(&clients)
                };
                words.tell("outcome.word.by.several", &[("what", what), ("client", client)])
            }
        }
    };
    if places(&writes) == places(&reads) && services.iter().all(|it| !it.is_named) {
        return phrase("outcome.word.access", services);
    }
    let parts = [("outcome.word.writes", writes), ("outcome.word.reads", reads)];
    let phrases = parts.iter().filter(|(_, own)| !own.is_empty()).map(|(key, own)| phrase(key, own));
    words.join(&Vec::from_iter(phrases))
}
