//! The second cluster of a card, from the `compare` line of its `scene` block.

use kraftscope_core::compare::{Dimension, Variant};
use kraftscope_core::world::genesis::Genesis;

pub(crate) fn read_variant(line: &str) -> Result<Variant, String> {
    if let [_, "partitions", count] = line.split_whitespace().collect::<Vec<_>>()[..]
        && let Ok(count @ 1..) = count.parse()
    {
        return Ok(Variant { max_partitions: Some(count), ..Variant::default() });
    }
    match Dimension::parse(line).map(|parsed| parsed.variants()).as_deref() {
        Some([variant]) => Ok(variant.clone()),
        _ => Err(format!(
            "'{line}' must name one other cluster: write 'compare modes zookeeper', 'compare releases 3.9' or \
             'compare set acks 1', or 'compare partitions 1' for a smaller one"
        )),
    }
}

/// The number of partitions of a whole cluster.
pub fn partition_count(genesis: &Genesis) -> u32 {
    genesis.topics.iter().map(|topic| u32::from(topic.partitions)).sum()
}
