//! Sorting with one copy of the algorithm.
//!
//! The standard library's sort is compiled anew for each type and key, and each copy adds kilobytes to the page.

use std::cmp::Ordering;

pub(crate) trait Order<T> {
    /// Like `sort_by_key`, and as stable.
    fn order_by<K: Ord>(&mut self, key: impl Fn(&T) -> K);
}

impl<T> Order<T> for [T] {
    fn order_by<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        let swaps = swaps(self.len(), &|a, b| key(&self[a]).cmp(&key(&self[b])));
        for (place, other) in swaps.into_iter().enumerate() {
            self.swap(place, other);
        }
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
    fn it_agrees_with_the_stable_sort() {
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
