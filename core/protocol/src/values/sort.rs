//! Stable sorting. The free functions only wrap the standard library, and remain as part of the released API.

use alloc::vec::Vec;
use core::cmp::Ordering;

/// Sorting with one copy of the algorithm.
///
/// The standard library's sort is compiled again for each type and key, and each copy adds kilobytes to the page. This
/// one allocates, so the hottest paths call the library directly.
#[doc(hidden)]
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

/// Sorts in ascending order.
pub fn sort<T: Ord>(list: &mut [T]) {
    list.sort();
}

/// Sorts by a key.
pub fn by_key<T, K: Ord>(list: &mut [T], key: impl Fn(&T) -> K) {
    list.sort_by_key(key);
}

/// Sorts with a comparison function.
pub fn by<T>(list: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    list.sort_by(compare);
}

/// Collects items by extending an empty collection.
pub fn gather<T, C: Default + Extend<T>>(items: impl IntoIterator<Item = T>) -> C {
    let mut all = C::default();
    all.extend(items);
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rng::Rng;

    #[test]
    fn sorting_is_stable_for_lists_of_every_length() {
        let mut rng = Rng::stream(1, 1);
        for length in 0..100 {
            let mut list: Vec<(u32, usize)> = (0..length).map(|place| (rng.below(10), place)).collect();
            let mut expected = list.clone();
            expected.sort_unstable();
            by_key(&mut list, |&(number, _)| number);
            assert_eq!(list, expected);
        }
    }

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
