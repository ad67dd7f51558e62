//! The iteration order of Java's `HashMap`.
//!
//! Entries within a bucket stay in insertion order, so a stable sort by bucket is sufficient.

use kraftscope_core::sort::Order;

/// The default initial capacity of a `HashMap`.
pub(super) const DEFAULT_CAPACITY: usize = 16;

/// `String.hashCode`.
pub(super) fn text(text: &str) -> u32 {
    text.encode_utf16().fold(0, |hash, unit| hash.wrapping_mul(31).wrapping_add(u32::from(unit)))
}

/// `TopicPartition.hashCode`.
pub(super) fn partition(topic: &str, partition: u16) -> u32 {
    (31 + u32::from(partition)).wrapping_mul(31).wrapping_add(text(topic))
}

/// Sorts `items` into the iteration order of a map that was created with capacity `size` and resized as needed.
pub(super) fn order<T>(items: &mut [T], size: usize, hash: impl Fn(&T) -> u32) {
    let mut buckets = size.max(1).next_power_of_two();
    while items.len() > buckets * 3 / 4 {
        buckets *= 2;
    }
    items.order_by(|item| {
        let hash = hash(item);
        (hash ^ hash >> 16) as usize % buckets
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hashes_match_javas() {
        assert_eq!((text("polygenelubricants"), text("hello")), (0x8000_0000, 99_162_322));
    }

    #[test]
    fn a_map_grows_when_it_is_three_quarters_full() {
        let mut numbers = [16, 3, 1];
        order(&mut numbers, 3, |&number| number);
        assert_eq!(numbers, [16, 1, 3], "four buckets hold three keys");
        let mut numbers = [5, 4, 3, 1];
        order(&mut numbers, 4, |&number| number);
        assert_eq!(numbers, [1, 3, 4, 5], "four keys need eight buckets");
    }
}
