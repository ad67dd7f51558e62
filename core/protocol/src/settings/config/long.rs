//! Packs the values of `LONG` settings, such as 30 days in milliseconds or a terabyte, into 32 bits.
//!
//! Topic configs travel as `u32` in commands, metadata records and notes. A value up to [`UNLIMITED`] is stored as it
//! is. A larger one sets the top bit, followed by three bits that select a unit and 28 bits that count it.
//!
//! Invariant: a whole number of seconds up to eight years, of minutes up to 500 years, and of MB, MiB, GB or GiB up to
//! 268 million of them is exact. Any other value is rounded by less than 0.001%.

use super::UNLIMITED;

/// The largest value: 31,000 years in milliseconds, or a petabyte.
pub const MAX_LONG: u64 = 1_000_000_000_000_000;

const UNITS: [u64; 8] = [16, 1000, 1024, 60_000, 1_000_000, 1 << 20, 1_000_000_000, 1 << 30];
const COUNT_BITS: u32 = 28;
const PACKED: u32 = 1 << 31;

/// Packs a value. Anything above [`MAX_LONG`] becomes [`UNLIMITED`].
pub fn pack_long(value: u64) -> u32 {
    if value <= u64::from(UNLIMITED) {
        return value as u32;
    }
    let count = |unit: u64| value.saturating_add(unit / 2) / unit;
    let fitting = (0..).zip(UNITS).filter(|&(_, unit)| value <= MAX_LONG && count(unit) >> COUNT_BITS == 0);
    let nearest = fitting.min_by_key(|&(_, unit)| value.abs_diff(count(unit) * unit));
    nearest.map_or(UNLIMITED, |(index, unit)| PACKED | index << COUNT_BITS | count(unit) as u32)
}

/// The value that [`pack_long`] packed. [`UNLIMITED`] is returned unchanged.
pub const fn unpack_long(packed: u32) -> u64 {
    if packed < PACKED {
        return packed as u64;
    }
    UNITS[(packed >> COUNT_BITS & 7) as usize] * (packed & ((1 << COUNT_BITS) - 1)) as u64
}

/// The limit that a packed value sets: `u64::MAX` for [`UNLIMITED`].
pub const fn long_limit(packed: u32) -> u64 {
    if packed == UNLIMITED { u64::MAX } else { unpack_long(packed) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn round_values_are_exact_and_others_are_close() {
        const DAY: u64 = 86_400_000;
        for exact in
            [0, 7 * DAY, 1 << 31, 30 * DAY, 36_500 * DAY, 10 << 30, 5 << 40, 3_000_000_000_000, MAX_LONG]
        {
            assert_eq!(unpack_long(pack_long(exact)), exact);
        }
        let mut odd = 2_147_483_649_u64;
        while odd < MAX_LONG {
            let packed = pack_long(odd);
            assert!(unpack_long(packed).abs_diff(odd) < odd / 100_000, "{odd}");
            assert_eq!(pack_long(unpack_long(packed)), packed, "a printed value can be parsed");
            odd += odd / 7 + 1;
        }
        assert_eq!(long_limit(pack_long(u64::MAX)), u64::MAX);
    }
}
