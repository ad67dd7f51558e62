//! The things that a card refers to, which must be visible and highlighted while it is read.
//!
//! Most are named in the card's text: `broker 2`, `offset 5`, or a partition in code font. A `focus` block names the
//! rest. [`things`] finds both kinds.

use crate::moment::Moment;
use crate::prose::{Block, Inline};
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::world::words::Names;
use kraftscope_words::Sign;
use std::collections::BTreeSet;

/// One thing on the stage.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Thing {
    /// `broker-1`: a process.
    Node(NodeId),
    /// `orders-0`: a partition's whole row.
    Partition(TopicPartition),
    /// `orders-0@5` or `orders-0@5..7`: records, on every replica that has them.
    Records(TopicPartition, Offset, Offset),
    /// `message:Fetch`: in-flight messages of this kind.
    Message(String),
    /// A kind of indicator that the simplified view omits.
    Sign(Sign),
}

impl Thing {
    /// Parses the name of a thing. The error lists what was expected.
    pub(crate) fn parse(text: &str, names: &Names) -> Result<Thing, String> {
        if let Some(api) = text.strip_prefix("message:") {
            return Ok(Thing::Message(api.to_owned()));
        }
        if let Some(sign) = Sign::ALL.iter().find(|sign| sign.word() == text) {
            return Ok(Thing::Sign(*sign));
        }
        if let Some((partition, records)) = text.split_once('@') {
            let (first, last) = records.split_once("..").unwrap_or((records, records));
            let offset = |text: &str| {
                text.parse()
                    .map(Offset)
                    .map_err(|_| format!("invalid offset '{text}': expected a range such as orders-0@5..7"))
            };
            return Ok(Thing::Records(names.partition(partition)?, offset(first)?, offset(last)?));
        }
        if let Ok(node) = NodeId::parse(text) {
            return Ok(Thing::Node(node));
        }
        names.partition(text).map(Thing::Partition).map_err(|_| {
            let signs: Vec<&str> = Sign::ALL.iter().map(|sign| sign.word()).collect();
            format!(
                "'{text}' does not name anything on the stage: expected broker-1, orders-0, orders-0@5..7, \
                    message:Fetch or one of {}",
                signs.join(", ")
            )
        })
    }
}

/// Everything that this text and focus refer to at this moment. The error identifies the unknown name.
pub(crate) fn things(
    text: &[Block],
    focus: &str,
    moment: &Moment<'_>,
    names: &Names,
) -> Result<Vec<Thing>, String> {
    let focus = moment.tell(focus)?;
    let mut found: Vec<Thing> = Vec::new();
    for word in focus.split_whitespace() {
        found.push(Thing::parse(word, names)?);
    }
    let runs = || text.iter().flat_map(Block::runs);
    for run in runs() {
        if let Inline::Code(code) = run
            && let Ok(thing) = Thing::parse(code, names)
            && moment.knows(&thing)
        {
            found.push(thing);
        }
    }
    let partition = found.iter().find_map(|thing| match thing {
        Thing::Partition(partition) | Thing::Records(partition, ..) => Some(*partition),
        Thing::Node(_) | Thing::Message(_) | Thing::Sign(_) => None,
    });
    for run in runs().filter(|run| !matches!(run, Inline::Code(_))) {
        let text = moment.tell(run.text())?.to_ascii_lowercase();
        for (noun, singular, plural) in NOUNS {
            for (first, last) in numbers(&text, singular, plural) {
                let thing = match (noun, partition) {
                    (Some(noun), _) => NodeId::parse(&format!("{noun}-{first}")).ok().map(Thing::Node),
                    (None, Some(of)) => Some(Thing::Records(of, Offset(first), Offset(last))),
                    (None, None) => {
                        return Err(format!("offset {first}: name its partition in a `focus` block"));
                    }
                };
                found.extend(thing);
            }
        }
    }
    let mut seen = BTreeSet::new();
    found.retain(|thing| seen.insert(thing.clone()));
    Ok(found)
}

/// The nouns that take a number: the node kind (`None` for an offset), the singular form and the plural form.
const NOUNS: [(Option<&str>, &str, &str); 11] = [
    (Some("producer"), "生产者", "生产者"),
    (Some("consumer"), "消费者", "消费者"),
    (Some("broker"), "broker", "brokers"),
    (Some("controller"), "controller", "controllers"),
    (Some("producer"), "producer", "producers"),
    (Some("consumer"), "consumer", "consumers"),
    (Some("zookeeper"), "zookeeper", "zookeepers"),
    (None, "offset", "offsets"),
    (None, "record", "records"),
    (None, "偏移量", "偏移量"),
    (None, "记录", "记录"),
];

/// The number ranges that follow a noun: `brokers 2 and 3`, `offset 5`, `records 5 to 7`.
fn numbers(text: &str, singular: &str, plural: &str) -> Vec<(u64, u64)> {
    let mut found = Vec::new();
    let mut rest = text;
    while let Some(at) = rest.find(singular) {
        let several = rest[at..].starts_with(plural) && singular != plural;
        rest = &rest[at + if several { plural.len() } else { singular.len() }..];
        let Some((first, after)) = number(rest) else { continue };
        found.push((first, first));
        rest = after;
        let listed = several || !singular.is_ascii() || rest.trim_start().starts_with(['和', '、', '到']);
        while listed && let Some((joint, after)) = joint(rest) {
            let Some((next, after)) = number(after) else { break };
            match found.last_mut() {
                Some(last) if joint => last.1 = next,
                _ => found.push((next, next)),
            }
            rest = after;
        }
    }
    found
}

/// Parses a leading number, skipping spaces; `None` if a unit or measure word follows it.
fn number(text: &str) -> Option<(u64, &str)> {
    let text = text.trim_start();
    let end = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let counted = text[end..].trim_start().starts_with(['条', '个', '秒', '次', '台', '%']);
    if counted {
        return None;
    }
    Some((text[..end].parse().ok()?, &text[end..]))
}

/// Parses the connective between two numbers. Returns whether it denotes a range, and the remaining text.
fn joint(text: &str) -> Option<(bool, &str)> {
    const JOINTS: [(&str, bool); 10] = [
        ("to ", true),
        ("到", true),
        ("–", true),
        ("and ", false),
        ("or ", false),
        (", and ", false),
        (",", false),
        ("和", false),
        ("或", false),
        ("、", false),
    ];
    let text = text.trim_start();
    JOINTS.iter().find_map(|(word, all)| Some((*all, text.strip_prefix(word)?)))
}

#[cfg(test)]
mod tests {
    use super::numbers;

    #[test]
    fn numbers_belong_to_the_word_before_them() {
        assert_eq!(numbers("broker 1 and 3 records", "broker", "brokers"), [(1, 1)]);
        assert_eq!(numbers("brokers 2 and 3; broker 4", "broker", "brokers"), [(2, 2), (3, 3), (4, 4)]);
        assert_eq!(numbers("records 5 to 7, and 9", "record", "records"), [(5, 7), (9, 9)]);
        assert_eq!(numbers("broker 2 和 3 都有", "broker", "brokers"), [(2, 2), (3, 3)]);
        assert_eq!(numbers("两条记录 5、6", "记录", "记录"), [(5, 5), (6, 6)]);
        assert_eq!(numbers("no broker, 3 brokers", "broker", "brokers"), []);
    }
}
