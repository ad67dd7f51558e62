//! Checks that a request body has the shape its version requires, before it is decoded.
//!
//! Invariant: no memory is allocated based on a declared length alone. A 20-byte frame that claims two billion topics
//! is rejected here, because the decoder would allocate space for all of them first.
//!
//! A shape is a string. `b`, `h`, `i` and `l` are integers of 1, 2, 4 and 8 bytes, `u` is a UUID, `s` is a
//! length-prefixed string, `B` is length-prefixed bytes, and `[…]` is an array of the enclosed shape. Flexible versions
//! use compact lengths: `S` is a string, `(…)` is an array, `t` is the tagged fields, and `?(…)` is a nullable struct.
//! Source: Kafka's message schemas, KIP-482.

/// The maximum number of elements across all arrays in a request.
const MAX_ELEMENTS: u32 = 100_000;

/// Whether the start of `body` matches `shape`.
pub(crate) fn fits(shape: &str, body: &[u8]) -> bool {
    length(shape, body).is_some()
}

/// The length of the prefix of `body` that matches `shape`, or `None` if it does not match.
pub(crate) fn length(shape: &str, body: &[u8]) -> Option<usize> {
    let mut walk = Walk { left: body, elements: 0 };
    walk.all(shape.as_bytes())?;
    Some(body.len() - walk.left.len())
}

struct Walk<'a> {
    left: &'a [u8],
    elements: u32,
}

impl Walk<'_> {
    fn all(&mut self, shape: &[u8]) -> Option<()> {
        let mut at = 0;
        while let Some(letter) = shape.get(at) {
            at += 1;
            match letter {
                b'b' => self.pass(1)?,
                b'h' => self.pass(2)?,
                b'i' => self.pass(4)?,
                b'l' => self.pass(8)?,
                b'u' => self.pass(16)?,
                b's' => {
                    let length = i16::from_be_bytes(self.take()?);
                    self.behind(i32::from(length))?;
                }
                b'B' => {
                    let length = i32::from_be_bytes(self.take()?);
                    self.behind(length)?;
                }
                b'S' => {
                    let length = self.compact()?;
                    self.pass(length.saturating_sub(1) as usize)?;
                }
                b't' => {
                    for _ in 0..self.compact()? {
                        self.count()?;
                        let _tag = self.compact()?;
                        let size = self.compact()?;
                        self.pass(size as usize)?;
                    }
                }
                b'?' => {
                    let inner = &shape[at + 1..at + 1 + closing(&shape[at + 1..])?];
                    let [there] = self.take()?;
                    if there < 128 {
                        self.all(inner)?;
                    }
                    at += inner.len() + 2;
                }
                b'[' | b'(' => {
                    let inner = &shape[at..at + closing(&shape[at..])?];
                    let count = match letter {
                        b'[' => i32::from_be_bytes(self.take()?),
                        _ => i32::try_from(self.compact()?).ok()? - 1,
                    };
                    if count < -1 {
                        return None;
                    }
                    for _ in 0..count {
                        self.count()?;
                        self.all(inner)?;
                    }
                    at += inner.len() + 1;
                }
                _ => return None,
            }
        }
        Some(())
    }

    /// Counts one element. Fails if the limit is exceeded.
    fn count(&mut self) -> Option<()> {
        self.elements += 1;
        (self.elements <= MAX_ELEMENTS).then_some(())
    }

    /// Reads an unsigned varint.
    fn compact(&mut self) -> Option<u32> {
        let mut value = 0_u32;
        for shift in (0..35).step_by(7) {
            let [byte] = self.take()?;
            value |= u32::from(byte & 127).checked_shl(shift)?;
            if byte < 128 {
                return Some(value);
            }
        }
        None
    }

    fn take<const N: usize>(&mut self) -> Option<[u8; N]> {
        let (taken, left) = self.left.split_first_chunk()?;
        self.left = left;
        Some(*taken)
    }

    fn pass(&mut self, length: usize) -> Option<()> {
        self.left = self.left.get(length..)?;
        Some(())
    }

    /// Skips the contents of a length-prefixed field. A length of -1 means null.
    fn behind(&mut self, length: i32) -> Option<()> {
        if length == -1 { Some(()) } else { self.pass(usize::try_from(length).ok()?) }
    }
}

/// The index of the bracket that closes the array whose element shape starts here.
fn closing(shape: &[u8]) -> Option<usize> {
    let mut depth = 0;
    shape.iter().position(|letter| {
        match letter {
            b'[' | b'(' => depth += 1,
            b']' | b')' => depth -= 1,
            _ => {}
        }
        depth < 0
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn declared_lengths_must_match_the_data() {
        let one_topic = [0, 0, 0, 1, 0, 2, b'h', b'i', 1];
        assert!(fits("[s]b", &one_topic));
        assert!(!fits("[s]b", &one_topic[..8]));
        assert!(fits("[s]b", &[255, 255, 255, 255, 1]), "null");
        assert!(!fits("[s]b", &[127, 255, 255, 255, 0, 2, b'h', b'i', 1]), "the count exceeds the data");
        assert!(!fits("[s]", &[255, 255, 255, 254]) && !fits("s", &[128, 0]));
        assert!(fits("[s[i]]i", &[0, 0, 0, 1, 0, 0, 0, 0, 0, 1, 0, 0, 0, 9, 0, 0, 0, 7]));
    }

    /// Source: KIP-482.
    #[test]
    fn compact_lengths_are_offset_by_one_and_tagged_fields_are_skipped() {
        assert_eq!(length("i(S(i)t)t", &[0, 0, 0, 9, 2, 3, b'h', b'i', 0, 0, 1, 5, 2, 7, 7, 99]), Some(15));
        assert_eq!((length("?(S)b", &[255, 7]), length("?(S)b", &[1, 2, b'h', 7])), (Some(2), Some(4)));
        assert!(!fits("(S)", &[255, 255, 255, 255, 7]) && !fits("S", &[128]) && !fits("t", &[1, 0, 9]));
        assert!(!fits("(S)", &[255, 255, 255, 255, 255, 255]), "the varint is not terminated");
    }

    #[test]
    fn too_many_elements_are_rejected_even_if_present() {
        let mut body = 200_000_i32.to_be_bytes().to_vec();
        body.resize(4 + 200_000, 0);
        assert!(!fits("[b]", &body));
    }
}
