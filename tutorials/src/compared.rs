//! The second cluster of a card, from the `compare` line of its `scene` block.

use kraftscope_core::compare::{Dimension, Variant};
use kraftscope_core::world::genesis::Genesis;

/// The setting under which a variant carries the number of partitions of every topic. Only lessons have it.
const PARTITIONS: &str = "partitions";

pub(crate) fn read_variant(line: &str) -> Result<Variant, String> {
    if let [_, PARTITIONS, count] = line.split_whitespace().collect::<Vec<_>>()[..]
        && matches!(count.parse::<u16>(), Ok(1..))
    {
        return Ok(Variant {
            settings: vec![(PARTITIONS.to_owned(), count.to_owned())],
            ..Variant::default()
        });
    }
    match Dimension::parse(line).map(|parsed| parsed.variants()).as_deref() {
        Some([variant]) => Ok(variant.clone()),
        _ => Err(format!(
            "'{line}' must name one other cluster: write 'compare modes zookeeper', 'compare releases 3.9' or \
             'compare set acks 1', or 'compare partitions 1' for a smaller one"
        )),
    }
}

/// The number of partitions of each topic, if that is how the variant differs.
pub fn partitions(variant: &Variant) -> Option<u16> {
    variant.settings.iter().find(|(key, _)| key == PARTITIONS)?.1.parse().ok()
}

/// The number of partitions of a whole cluster.
pub fn partition_count(genesis: &Genesis) -> u32 {
    genesis.topics.iter().map(|topic| u32::from(topic.partitions)).sum()
}

/// The variant of a card's `own` cluster. No topic grows, so it costs no more to run.
pub fn cluster(variant: &Variant, own: &Genesis) -> Result<Genesis, String> {
    let Some(count) = partitions(variant) else { return variant.of(own) };
    let mut genesis = own.clone();
    for topic in &mut genesis.topics {
        topic.partitions = topic.partitions.min(count);
    }
    Ok(genesis)
}
