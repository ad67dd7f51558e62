//! A map from ranges of offsets or record ids to values, so that a series costs as much as a single record.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::Range;

/// Every key.
pub(super) const ALL: Range<u64> = 0..u64::MAX;

/// The end and the value of each range, by its start. Invariant: ranges are not empty, and do not overlap.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RangeMap<V>(BTreeMap<u64, (u64, V)>);

impl<V> Default for RangeMap<V> {
    fn default() -> RangeMap<V> {
        RangeMap(BTreeMap::new())
    }
}

impl<V: Copy + PartialEq> RangeMap<V> {
    pub(super) fn get(&self, key: u64) -> Option<V> {
        self.within(key..key + 1).next().map(|(_, value)| value)
    }

    /// The ranges that have a value, cut to fit `keys`.
    pub(super) fn within(&self, keys: Range<u64>) -> impl DoubleEndedIterator<Item = (Range<u64>, V)> {
        let first = self.0.range(0..keys.start).next_back().map_or(keys.start, |(start, _)| *start);
        self.0
            .range(first..keys.end.max(first))
            .map(move |(&start, &(end, value))| (start.max(keys.start)..end.min(keys.end), value))
            .filter(|(part, _)| !part.is_empty())
    }

    /// All of `keys`, divided wherever the value changes.
    pub(super) fn parts(&self, keys: Range<u64>) -> Vec<(Range<u64>, Option<V>)> {
        let mut parts = Vec::new();
        let mut next = keys.start;
        for (part, value) in self.within(keys.clone()) {
            if next < part.start {
                parts.push((next..part.start, None));
            }
            next = part.end;
            parts.push((part, Some(value)));
        }
        if next < keys.end {
            parts.push((next..keys.end, None));
        }
        parts
    }

    /// Gives `keys` this value.
    pub(super) fn set(&mut self, mut keys: Range<u64>, value: V) {
        if keys.is_empty() {
            return;
        }
        self.clear(keys.clone());
        if let Some(&(end, next)) = self.0.get(&keys.end)
            && next == value
        {
            self.0.remove(&keys.end);
            keys.end = end;
        }
        if let Some((&start, previous)) = self.0.range(0..keys.start).next_back()
            && *previous == (keys.start, value)
        {
            keys.start = start;
        }
        self.0.insert(keys.start, (keys.end, value));
    }

    /// Gives this value to those of `keys` that have none.
    pub(super) fn fill(&mut self, keys: Range<u64>, value: V) {
        for (part, old) in self.parts(keys) {
            if old.is_none() {
                self.set(part, value);
            }
        }
    }

    /// Changes the values that `keys` have.
    pub(super) fn update(&mut self, keys: Range<u64>, change: &dyn Fn(&mut V)) {
        for (part, old) in self.parts(keys) {
            let Some(mut value) = old else { continue };
            change(&mut value);
            if old != Some(value) {
                self.set(part, value);
            }
        }
    }

    /// Removes the values of `keys`, which must not be empty.
    pub(super) fn clear(&mut self, keys: Range<u64>) {
        while let Some((&start, &(end, value))) = self.0.range(0..keys.end).next_back()
            && end > keys.start
        {
            if start < keys.start {
                self.0.insert(start, (keys.start, value));
            } else {
                self.0.remove(&start);
            }
            if end > keys.end {
                self.0.insert(keys.end, (end, value));
            }
        }
    }
}
