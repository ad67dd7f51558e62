//! Random number helpers on top of the core's seeded generator.
//!
//! Invariant: a seed gives the same results natively and in WebAssembly, because only integers are used.

use kraftscope_core::rng::Rng;
use kraftscope_core::time::Span;

/// A stream of random choices.
#[derive(Clone, Copy, Debug)]
pub struct SearchRng(Rng);

impl SearchRng {
    /// Derives an independent stream for `purpose` from `seed`.
    pub fn stream(seed: u64, purpose: u64) -> SearchRng {
        SearchRng(Rng::stream(seed, purpose))
    }

    /// A random number below `n`, or 0 if `n` is 0.
    pub(crate) fn below(&mut self, n: u32) -> u32 {
        self.0.below(n)
    }

    /// A random number in `low..=high`.
    pub(crate) fn between(&mut self, low: u32, high: u32) -> u32 {
        low + self.0.below(high.saturating_sub(low) + 1)
    }

    /// Returns `true` with a probability of `parts` percent.
    pub(crate) fn percent(&mut self, parts: u32) -> bool {
        self.0.below(100) < parts
    }

    /// Returns `true` with a probability of `parts` per million.
    pub(crate) fn in_a_million(&mut self, parts: u32) -> bool {
        self.0.chance(parts)
    }

    /// A random element, or `None` if the slice is empty.
    pub(crate) fn pick<T: Copy>(&mut self, from: &[T]) -> Option<T> {
        from.get(self.0.below(from.len() as u32) as usize).copied()
    }

    /// A random element chosen by weight, or `None` if all weights are zero.
    pub(crate) fn weighted<T: Copy>(&mut self, from: &[(T, u32)]) -> Option<T> {
        let sum: u32 = from.iter().map(|(_, weight)| weight).sum();
        let mut left = self.0.below(sum);
        from.iter()
            .find(|(_, weight)| {
                let found = left < *weight;
                left = left.saturating_sub(*weight);
                found
            })
            .map(|(one, _)| *one)
    }

    /// A random duration in `low..=high`.
    pub(crate) fn span(&mut self, low: Span, high: Span) -> Span {
        self.0.within(&(low..=high))
    }

    /// A random outage duration: usually short, but sometimes longer than every timeout.
    pub(crate) fn outage(&mut self) -> Span {
        match self.below(10) {
            0..=2 => self.span(Span::millis(1), Span::millis(200)),
            3..=6 => self.span(Span::millis(200), Span::secs(3)),
            7..=8 => self.span(Span::secs(3), Span::secs(12)),
            _ => self.span(Span::secs(12), Span::secs(40)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_weight_of_zero_is_never_drawn() {
        let mut rng = SearchRng::stream(1, 1);
        assert!((0..200).all(|_| rng.weighted(&[('a', 0), ('b', 3), ('c', 0)]) == Some('b')));
        assert_eq!(rng.weighted::<char>(&[('a', 0)]), None);
        assert_eq!(rng.pick::<char>(&[]), None);
    }
}
