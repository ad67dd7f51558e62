//! Short `Copy` strings for topic names, group names and record keys.
//!
//! Text that fits is stored inline, so records and messages are cheap to copy. Longer text, such as a name chosen by
//! the user, is interned in a global table and the value holds only its index. Interned text is never freed.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt;
use core::hash::{Hash, Hasher};
use serde::{Deserialize, Serialize};
use std::sync::{PoisonError, RwLock};

/// The maximum length of a topic name in Kafka. The simulator applies it to group names too.
pub const LONGEST_NAME: u32 = 249;
/// The maximum length of a [`Text`] in bytes: a name plus the extra data that group records store with it.
pub const TEXT_CAPACITY: u32 = LONGEST_NAME + 31;

/// The maximum number of bytes stored inline.
const INLINE_CAPACITY: usize = 23;
/// The value of `length` that marks an interned text.
const INTERNED: u8 = u8::MAX;

/// A short `Copy` string, such as a topic name or a record key.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Text {
    length: u8,
    bytes: [u8; INLINE_CAPACITY],
}

/// The interned texts, and their indexes sorted by text.
struct Table {
    texts: Vec<&'static str>,
    numbers: Vec<u32>,
}

static TABLE: RwLock<Table> = RwLock::new(Table { texts: Vec::new(), numbers: Vec::new() });

impl Table {
    /// The position of this text's index in `numbers`, or the position at which to insert it.
    fn place(&self, text: &str) -> Result<usize, usize> {
        self.numbers.binary_search_by(|&number| self.texts[number as usize].cmp(text))
    }
}

/// Returns the index of a long text, interning it if necessary.
fn intern(text: &str) -> u32 {
    let known = {
        let table = TABLE.read().unwrap_or_else(PoisonError::into_inner);
        table.place(text).ok().map(|place| table.numbers[place])
    };
    known.unwrap_or_else(|| {
        let mut table = TABLE.write().unwrap_or_else(PoisonError::into_inner);
        match table.place(text) {
            Ok(place) => table.numbers[place],
            Err(place) => {
                let number = table.texts.len() as u32;
                table.texts.push(Box::leak(Box::from(text)));
                table.numbers.insert(place, number);
                number
            }
        }
    })
}

impl Text {
    /// The empty text.
    pub const EMPTY: Text = Text { length: 0, bytes: [0; INLINE_CAPACITY] };

    /// Creates a `Text`, or returns `None` if `text` is longer than [`TEXT_CAPACITY`] bytes.
    pub fn new(text: &str) -> Option<Text> {
        let mut bytes = [0; INLINE_CAPACITY];
        if let Some(place) = bytes.get_mut(..text.len()) {
            place.copy_from_slice(text.as_bytes());
            return Some(Text { length: text.len() as u8, bytes });
        }
        if text.len() > TEXT_CAPACITY as usize {
            return None;
        }
        bytes[..4].copy_from_slice(&intern(text).to_le_bytes());
        Some(Text { length: INTERNED, bytes })
    }

    /// The text as a string slice.
    pub fn as_str(&self) -> &str {
        match (self.length, self.bytes) {
            (INTERNED, [a, b, c, d, ..]) => {
                let number = u32::from_le_bytes([a, b, c, d]);
                let table = TABLE.read().unwrap_or_else(PoisonError::into_inner);
                table.texts.get(number as usize).copied().unwrap_or_default()
            }
            (length, _) => core::str::from_utf8(&self.bytes[..usize::from(length)]).unwrap_or_default(),
        }
    }

    /// The bytes of the text, as hashed by the partitioner.
    pub fn as_bytes(&self) -> &[u8] {
        match self.length {
            INTERNED => self.as_str().as_bytes(),
            length => &self.bytes[..usize::from(length)],
        }
    }

    /// Whether the text is empty.
    pub const fn is_empty(&self) -> bool {
        self.length == 0
    }
}

/// Shorter texts sort first.
impl Ord for Text {
    fn cmp(&self, other: &Text) -> Ordering {
        if self.length != INTERNED || other.length != INTERNED {
            return (self.length, self.bytes).cmp(&(other.length, other.bytes));
        }
        let this = self.as_bytes();
        let that = other.as_bytes();
        (this.len(), this).cmp(&(that.len(), that))
    }
}

impl PartialOrd for Text {
    fn partial_cmp(&self, other: &Text) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Hashes the text itself, not its index in the table.
impl Hash for Text {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self.length {
            INTERNED => self.as_bytes().hash(state),
            length => (length, self.bytes).hash(state),
        }
    }
}

impl TryFrom<String> for Text {
    type Error = String;
    fn try_from(text: String) -> Result<Text, String> {
        Text::new(&text).ok_or_else(|| format!("'{text}' is longer than {TEXT_CAPACITY} bytes"))
    }
}

impl From<Text> for String {
    fn from(text: Text) -> String {
        String::from(text.as_str())
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Debug for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::digest::Digest;

    fn digest(text: Text) -> u64 {
        let mut digest = Digest::default();
        text.hash(&mut digest);
        digest.finish()
    }

    /// Source: `Topic.MAX_NAME_LENGTH`.
    #[test]
    fn texts_round_trip_up_to_the_maximum_length_and_longer_ones_are_rejected() {
        for length in [0, 1, 22, 23, 24, 25, 249, 280] {
            let text = "x".repeat(length);
            let read = Text::new(&text).map(|text| String::from(text.as_str()));
            assert_eq!(read, Some(text));
        }
        assert_eq!(Text::new(&"x".repeat(281)), None);
    }

    #[test]
    fn long_texts_compare_by_content_regardless_of_interning_order() {
        let text = |end: &str| {
            Text::new(&format!("a-name-that-is-longer-than-its-room-{end}"))
                .expect("the text is within the length limit")
        };
        let later = text("b");
        let sooner = text("a");
        assert_eq!(later, text("b"));
        assert!(sooner < later && digest(sooner) != digest(later) && digest(later) == digest(text("b")));
        assert!(Text::new("short") < Some(sooner));
    }
}
