//! Stable sorting.

use alloc::vec::Vec;
use core::cmp::Ordering;

/// Sorting with one copy of the algorithm.
///
/// The standard library's sort is compiled again for each type and key, and each copy adds kilobytes to the page. This
/// one allocates, so the hottest paths call the library directly.
pub trait Order<T> {
    /// Like `sort`.
    fn order(&mut self)
    where
        T: Ord;

    /// Like `sort_by_key`, and as stable.
    fn order_by<K: Ord>(&mut self, key: impl Fn(&T) -> K);
}

impl<T> Order<T> for [T] {
    fn order(&mut self)
    where
        T: Ord,
    {
        order_with(self, T::cmp);
    }

    fn order_by<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        order_with(self, |a, b| key(a).cmp(&key(b)));
    }
}

fn order_with<T>(list: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let swaps = swaps(list.len(), &|a, b| compare(&list[a], &list[b]));
    for (place, other) in swaps.into_iter().enumerate() {
        list.swap(place, other);
    }
}

/// For each place in turn, the place to swap it with.
#[inline(never)]
fn swaps(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut sources: Vec<usize> = (0..count).collect();
    sources.sort_by(|a, b| compare(*a, *b));
    for place in 0..count {
        // An element before this place has been swapped away since.
        let mut source = sources[place];
        while source < place {
            source = sources[source];
        }
        sources[place] = source;
    }
    sources
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_shared_sort_agrees_with_the_stable_sort() {
        for count in 0..60 {
            let mut ordered: Vec<(u32, u32)> =
                (0..count).map(|index| ((index * index + count) % 7, index)).collect();
            let mut sorted = ordered.clone();
            ordered.order_by(|entry| entry.0);
            sorted.sort_by_key(|entry| entry.0);
            assert_eq!(ordered, sorted);
        }
    }
}
