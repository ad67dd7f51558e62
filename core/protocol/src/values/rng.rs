//! The seeded random number generator. Each purpose has its own stream, so changing one setting does not disturb
//! unrelated random choices.
//!
//! The algorithm is `SplitMix64` (Steele, Lea, Flood 2014). It has 64 bits of state, uses only integer arithmetic, and
//! gives the same results on every platform.

use crate::time::Span;
use core::ops::RangeInclusive;
use serde::{Deserialize, Serialize};

/// A stream of pseudorandom numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Rng(u64);

impl Rng {
    /// Creates a stream from a seed.
    pub const fn new(seed: u64) -> Rng {
        Rng(seed)
    }

    /// Derives an independent stream for `purpose` from `seed`.
    pub fn stream(seed: u64, purpose: u64) -> Rng {
        let mut rng = Rng(seed ^ purpose.wrapping_mul(0xd6e8_feb8_6659_fd93));
        rng.next();
        rng
    }

    /// The next 64 bits.
    pub const fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// A random number below `n`; 0 if `n` is 0.
    pub fn below(&mut self, n: u32) -> u32 {
        ((u128::from(self.next()) * u128::from(n)) >> 64) as u32
    }

    /// A random span within `range`, inclusive.
    pub fn within(&mut self, range: &RangeInclusive<Span>) -> Span {
        let low = range.start().0;
        let high = range.end().0;
        if high <= low {
            return Span(low);
        }
        Span(low + ((u128::from(self.next()) * u128::from(high - low + 1)) >> 64) as u64)
    }

    /// A random span that is exponentially distributed with median `half`: it exceeds `half` with probability 1/2,
    /// twice `half` with probability 1/4, and so on. Values in between are interpolated linearly in integer arithmetic.
    pub const fn waning(&mut self, half: Span) -> Span {
        let drawn = self.next() | 1;
        let halves = drawn.leading_zeros() as u64;
        let rest = !(drawn << halves << 1) >> 32;
        Span(half.0 * halves + ((half.0 * rest) >> 32))
    }

    /// Returns true with a probability of `parts_per_million` in a million.
    pub fn chance(&mut self, parts_per_million: u32) -> bool {
        parts_per_million > 0 && self.below(1_000_000) < parts_per_million
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_seed_gives_the_same_numbers() {
        let draw = |seed| {
            let mut rng = Rng::new(seed);
            [rng.next(), rng.next(), rng.next()]
        };
        assert_eq!(draw(7), draw(7));
        assert_ne!(draw(7), draw(8));
        assert_eq!(Rng::new(0).next(), 0xe220_a839_7b1d_cdaf, "first output of SplitMix64 for seed 0");
    }

    #[test]
    fn a_span_stays_within_its_range() {
        let mut rng = Rng::new(1);
        let range = Span::millis(1000)..=Span::millis(1999);
        assert!((0..1000).all(|_| range.contains(&rng.within(&range))));
        assert_eq!(rng.within(&(Span(5)..=Span(5))), Span(5));
    }

    #[test]
    fn waning_spans_are_distributed_by_their_half_life() {
        let mut rng = Rng::new(1);
        let drawn: [Span; 4000] = core::array::from_fn(|_| rng.waning(Span::millis(10)));
        let longer = |than| drawn.iter().filter(|span| **span >= Span::millis(than)).count();
        for (than, share) in [(0, 4000), (10, 2000), (20, 1000), (30, 500)] {
            assert!(longer(than).abs_diff(share) <= 60, "{} of 4000 from {than} ms on", longer(than));
        }
    }
}
