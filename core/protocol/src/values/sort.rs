//! A stable sort that generates little code per element type.
//!
//! The standard library's sort is faster on long lists, but adds about nine kilobytes to the WebAssembly module for
//! each element type. Here, short lists use insertion sort, and long lists sort their indexes with one function shared
//! by all types.

use alloc::vec::Vec;
use core::cmp::Ordering;

/// Lists up to this length use insertion sort.
const MAX_INSERTION_SORT_LEN: usize = 20;

/// Sorts in ascending order.
pub fn sort<T: Ord>(list: &mut [T]) {
    by(list, T::cmp);
}

/// Sorts by a key.
pub fn by_key<T, K: Ord>(list: &mut [T], key: impl Fn(&T) -> K) {
    by(list, |a, b| key(a).cmp(&key(b)));
}

/// Sorts with a comparison function.
pub fn by<T>(list: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    if list.len() <= MAX_INSERTION_SORT_LEN {
        for end in 1..list.len() {
            let mut at = end;
            while at > 0 && compare(&list[at], &list[at - 1]) == Ordering::Less {
                list.swap(at, at - 1);
                at -= 1;
            }
        }
        return;
    }
    let places = places(list.len(), &|a, b| compare(&list[a], &list[b]));
    for at in 0..list.len() {
        // The original element may have been swapped away, so follow the indexes to find it.
        let mut from = places[at];
        while from < at {
            from = places[from];
        }
        list.swap(at, from);
    }
}

/// Collects into a tree one item at a time. `collect` would sort first, instantiating a separate sort for each tree
/// type.
pub fn gather<T, C: Default + Extend<T>>(items: impl IntoIterator<Item = T>) -> C {
    let mut all = C::default();
    all.extend(items);
    all
}

/// The indexes of a list of this length, sorted by the elements they refer to.
fn places(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut places: Vec<usize> = (0..length).collect();
    places.sort_by(|&a, &b| compare(a, b));
    places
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
            expected.sort_by_key(|&(number, _)| number);
            by_key(&mut list, |&(number, _)| number);
            assert_eq!(list, expected);
        }
    }
}
