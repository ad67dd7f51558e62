//! One record of a batch in wire format.
//!
//! Source: `DefaultRecord.readFrom`, `writeTo`; `ByteUtils`.

use kraftscope_core::digest::Digest;
use kraftscope_core::id::Text;
use std::hash::Hasher;

/// A well-formed record.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RawRecord<'a> {
    /// The whole record, including its length.
    pub(crate) bytes: &'a [u8],
    pub(crate) timestamp_delta: i64,
    pub(crate) offset_delta: i64,
    key: Option<&'a [u8]>,
    has_value: bool,
}

impl<'a> RawRecord<'a> {
    /// Takes the first record off `left`. Returns `None` if it is malformed.
    pub(crate) fn read(left: &mut &'a [u8]) -> Option<RawRecord<'a>> {
        let all = *left;
        let mut fields = sized(left)??.get(1..)?;
        let timestamp_delta = varint(&mut fields)?;
        let offset_delta = varint(&mut fields)?;
        let key = sized(&mut fields)?;
        let value = sized(&mut fields)?;
        for _ in 0..u64::try_from(varint(&mut fields)?).ok()? {
            // A header has a key, and may have a value.
            sized(&mut fields)??;
            sized(&mut fields)?;
        }
        let bytes = &all[..all.len() - left.len()];
        fields.is_empty().then_some(RawRecord {
            bytes,
            timestamp_delta,
            offset_delta,
            key,
            has_value: value.is_some(),
        })
    }

    /// Whether it has a key and no value.
    pub(crate) const fn is_tombstone(&self) -> bool {
        self.key.is_some() && !self.has_value
    }

    /// The key as a short word, which [`crate::record_keys`] replaces before the run sees it; empty for none.
    pub(crate) fn key_token(&self) -> Text {
        self.key.map_or(Text::EMPTY, token)
    }
}

/// A key that is not a short word is replaced by its hash.
fn token(key: &[u8]) -> Text {
    let plain = |key: &&str| {
        (1..24).contains(&key.len()) && key.bytes().all(|letter| letter.is_ascii_graphic() && letter != b'#')
    };
    let word = std::str::from_utf8(key).ok().filter(plain).filter(|key| *key != "-" && !key.starts_with('~'));
    word.and_then(Text::new).unwrap_or_else(|| {
        let mut digest = Digest::default();
        digest.write(key);
        Text::new(&format!("~{:016x}", digest.finish())).expect("a short text")
    })
}

/// Takes bytes that follow their length. The inner `None` is a length of -1.
fn sized<'a>(left: &mut &'a [u8]) -> Option<Option<&'a [u8]>> {
    match varint(left)? {
        -1 => Some(None),
        length => left.split_off(..usize::try_from(length).ok()?).map(Some),
    }
}

/// Reads a zigzag-encoded varint.
fn varint(left: &mut &[u8]) -> Option<i64> {
    let mut value = 0_u64;
    for shift in (0..64).step_by(7) {
        let byte = *left.split_off_first()?;
        value |= u64::from(byte & 127) << shift;
        if byte < 128 {
            return Some((value >> 1) as i64 ^ -((value & 1) as i64));
        }
    }
    None
}

fn put_sized(bytes: Option<&[u8]>, to: &mut Vec<u8>) {
    let mut length = bytes.map_or(1, |bytes| 2 * bytes.len());
    while length > 127 {
        to.push(length as u8 | 128);
        length >>= 7;
    }
    to.push(length as u8);
    to.extend_from_slice(bytes.unwrap_or_default());
}

/// Encodes the only record of a batch.
pub(crate) fn encode(key: Option<&[u8]>, value: Option<&[u8]>) -> Vec<u8> {
    let mut fields = vec![0, 0, 0];
    let mut record = Vec::new();
    put_sized(key, &mut fields);
    put_sized(value, &mut fields);
    fields.push(0);
    put_sized(Some(&fields), &mut record);
    record
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_that_are_not_script_tokens_are_hashed() {
        assert_eq!(token(b"user:42").as_str(), "user:42");
        assert!(token(b"two words").as_str().starts_with('~') && token(b"two words") != token(b"two  words"));
        assert!(token(&[0; 40]).as_str().len() == 17 && token(b"-").as_str().len() == 17);
        assert_ne!(token(&[0; 4]), token(&[0; 5]));
    }
}
