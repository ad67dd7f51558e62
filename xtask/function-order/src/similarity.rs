//! Orders byte strings greedily: the next one is the one that has most in common with those just before it.
//!
//! Similarity is the share of a string's n-grams that also occur in a window of the previous strings. The constants were
//! tuned on the page's module.
use std::cmp::Reverse;
use std::collections::{HashMap, VecDeque};

/// The length of an n-gram, in bytes.
const GRAM_BYTES: usize = 6;
/// An n-gram in more strings than this is nearby in any order.
const MAX_HOLDERS: usize = 300;
/// Added to a string's number of n-grams, so that a tiny string does not win with a single match.
const DAMPING: u64 = 30;
/// The length of the window, in bytes. The next string must still reach its start within gzip's 32 kB.
const WINDOW_BYTES: usize = 20_000;

/// The indexes of the strings, in an order in which neighbours are similar. Ties keep their order.
pub(crate) fn order(strings: &[&[u8]]) -> Vec<usize> {
    let mut window = Window::new(strings);
    let mut rest: Vec<usize> = (0..strings.len()).collect();
    let mut order = Vec::new();
    while let Some(best) = (0..rest.len()).min_by_key(|&at| Reverse(window.similarity(rest[at]))) {
        let next = rest.remove(best);
        window.push(next);
        order.push(next);
    }
    order
}

/// The last strings of the order so far, and what every string shares with them.
struct Window<'a> {
    strings: &'a [&'a [u8]],
    members: VecDeque<usize>,
    /// The total length of the members.
    bytes: usize,
    grams: Vec<Gram>,
    /// For each string, the indexes of its n-grams in `grams`.
    grams_of: Vec<Vec<usize>>,
    /// For each string, how many of its n-grams a member has.
    shared: Vec<u64>,
    /// For each string, what one shared n-gram adds to its similarity.
    weights: Vec<u64>,
}

#[derive(Default)]
struct Gram {
    /// The strings that contain it.
    holders: Vec<usize>,
    /// How many of them are in the window.
    members: usize,
}

impl<'a> Window<'a> {
    fn new(strings: &'a [&'a [u8]]) -> Self {
        let mut indexes = HashMap::new();
        let mut grams: Vec<Gram> = Vec::new();
        let mut grams_of = vec![Vec::new(); strings.len()];
        for (string, bytes) in strings.iter().enumerate() {
            for gram in bytes.windows(GRAM_BYTES) {
                let index = *indexes.entry(gram).or_insert_with(|| {
                    grams.push(Gram::default());
                    grams.len() - 1
                });
                if grams[index].holders.last() != Some(&string) {
                    grams[index].holders.push(string);
                    grams_of[string].push(index);
                }
            }
        }
        for own in &mut grams_of {
            own.retain(|&index| grams[index].holders.len() <= MAX_HOLDERS);
        }
        let weights = grams_of.iter().map(|own| (1 << 32) / (own.len() as u64 + DAMPING)).collect();
        let shared = vec![0; strings.len()];
        Self { strings, members: VecDeque::new(), bytes: 0, grams, grams_of, shared, weights }
    }

    /// In units of 2^-32. Integers give every machine the same order.
    fn similarity(&self, string: usize) -> u64 {
        self.shared[string] * self.weights[string]
    }

    fn push(&mut self, string: usize) {
        self.members.push_back(string);
        self.bytes += self.strings[string].len();
        for &index in &self.grams_of[string] {
            let gram = &mut self.grams[index];
            gram.members += 1;
            if gram.members == 1 {
                gram.holders.iter().for_each(|&holder| self.shared[holder] += 1);
            }
        }
        while self.bytes > WINDOW_BYTES && self.members.len() > 1 {
            self.pop();
        }
    }

    fn pop(&mut self) {
        let Some(string) = self.members.pop_front() else { return };
        self.bytes -= self.strings[string].len();
        for &index in &self.grams_of[string] {
            let gram = &mut self.grams[index];
            gram.members -= 1;
            if gram.members == 0 {
                gram.holders.iter().for_each(|&holder| self.shared[holder] -= 1);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn similar_strings_become_neighbours() {
        let strings: [&[u8]; 5] =
            [b"the leader appends", b"a vote is granted", b"", b"the leader commits", b"a vote is refused"];
        assert_eq!(order(&strings), [0, 3, 1, 4, 2]);
    }

    #[test]
    fn a_string_outside_the_window_attracts_no_other() {
        let long = b"the leader ".repeat(WINDOW_BYTES);
        let strings: [&[u8]; 4] = [b"the leader appends", &long, b"a vote is granted", b"it appends"];
        assert_eq!(order(&strings), [0, 1, 2, 3]);
    }
}
