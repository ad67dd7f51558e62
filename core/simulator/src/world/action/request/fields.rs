//! Reads and writes the words of one part of a request: positional values first, then `name=value` options and flags
//! in any order.

use crate::world::action::command::{parse_acks, show_acks};
use crate::world::words::{self, Names, show_span};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::Write;
use kraftscope_protocol::config::{Acks, Strategy};
use kraftscope_protocol::id::{LONGEST_NAME, LeaderEpoch, Offset, Text, TopicId, TopicPartition};
use kraftscope_protocol::sequence::{ProducerEpoch, ProducerId, ProducerIdAndEpoch, Sequence};
use kraftscope_protocol::time::{Span, Timestamp};
use kraftscope_protocol::wire::{MemberEpoch, MetadataId, OffsetSpec, ServerAssignor};

/// The word for an empty text or list, or a missing value.
const NONE: &str = "-";

/// A value that is written as one word.
pub(super) trait Word: Sized {
    fn parse(word: &str, names: &Names) -> Result<Self, String>;
    fn show(&self, names: &Names) -> String;
}

/// The unread words of one part.
pub(super) struct Reader<'a> {
    words: Vec<&'a str>,
    names: &'a Names,
}

impl<'a> Reader<'a> {
    pub(super) fn new(words: &[&'a str], names: &'a Names) -> Reader<'a> {
        Reader { words: words.to_vec(), names }
    }

    /// Takes the next word. `what` describes it for the error message.
    pub(super) fn word(&mut self, what: &str) -> Result<&'a str, String> {
        if self.words.is_empty() { Err(format!("the {what} is missing")) } else { Ok(self.words.remove(0)) }
    }

    /// Takes the next positional value.
    pub(super) fn value<T: Word>(&mut self, what: &str) -> Result<T, String> {
        T::parse(self.word(what)?, self.names).map_err(|error| format!("invalid {what}: {error}"))
    }

    /// Takes the value of `name=value`, if present. Positional values must be taken first.
    pub(super) fn option<T: Word>(&mut self, name: &str) -> Result<Option<T>, String> {
        let value = |word: &'a str| word.strip_prefix(name)?.strip_prefix('=');
        let index = self.words.iter().position(|word| value(word).is_some());
        let word = index.and_then(|index| value(self.words.remove(index)));
        word.map(|word| T::parse(word, self.names).map_err(|error| format!("invalid {name}: {error}")))
            .transpose()
    }

    /// Takes the word `name`, if present. Positional values must be taken first.
    pub(super) fn flag(&mut self, name: &str) -> bool {
        self.words.iter().position(|word| *word == name).map(|index| self.words.remove(index)).is_some()
    }

    /// Fails if a word is left.
    pub(super) fn finish(&self) -> Result<(), String> {
        self.words.first().map_or(Ok(()), |word| Err(format!("'{word}' is unknown or repeated; remove it")))
    }
}

/// The unread parts that follow the first.
pub(super) struct Entries<'a> {
    pub(super) parts: &'a [&'a [&'a str]],
    pub(super) names: &'a Names,
}

impl<'a> Entries<'a> {
    /// Reads all remaining parts.
    pub(super) fn read<T>(
        &mut self,
        mut read: impl FnMut(&mut Reader<'a>) -> Result<T, String>,
    ) -> Result<Vec<T>, String> {
        let entries = core::mem::take(&mut self.parts).iter().map(|part| {
            let mut entry = Reader::new(part, self.names);
            let value = read(&mut entry)?;
            entry.finish().map(|()| value)
        });
        entries.collect()
    }
}

/// Builds the text of a request.
pub(super) struct Writer<'a> {
    pub(super) text: String,
    pub(super) names: &'a Names,
}

impl Writer<'_> {
    pub(super) fn word(&mut self, word: &str) -> &mut Self {
        self.text.extend([" ", word]);
        self
    }

    pub(super) fn value(&mut self, value: &impl Word) -> &mut Self {
        self.word(&value.show(self.names))
    }

    pub(super) fn option(&mut self, name: &str, value: Option<&impl Word>) -> &mut Self {
        match value {
            Some(value) => self.word(&format!("{name}={}", value.show(self.names))),
            None => self,
        }
    }

    pub(super) fn flag(&mut self, name: &str, is_set: bool) -> &mut Self {
        if is_set { self.word(name) } else { self }
    }

    /// Starts the next part.
    pub(super) fn entry(&mut self) -> &mut Self {
        self.word(";")
    }
}

/// Characters that have a meaning in a scenario, and a lone `-`, are percent-encoded.
impl Word for Text {
    fn parse(word: &str, _: &Names) -> Result<Text, String> {
        if word == NONE {
            return Ok(Text::EMPTY);
        }
        let mut parts = word.split('%');
        let mut bytes = Vec::from(parts.next().unwrap_or_default());
        for part in parts {
            let escape = part.split_at_checked(2);
            let escape = escape.and_then(|(hex, rest)| Some((u8::from_str_radix(hex, 16).ok()?, rest)));
            let (byte, rest) =
                escape.ok_or("'%' must be followed by two hexadecimal digits; write it as %25")?;
            bytes.push(byte);
            bytes.extend(rest.bytes());
        }
        if bytes.len() > LONGEST_NAME as usize {
            return Err(format!("the text is longer than {LONGEST_NAME} bytes"));
        }
        words::short(core::str::from_utf8(&bytes).map_err(|_| format!("'{word}' is not UTF-8"))?)
    }

    fn show(&self, _: &Names) -> String {
        let mut word = String::from(if self.is_empty() { NONE } else { "" });
        for &byte in self.as_bytes() {
            if byte.is_ascii_graphic() && !b"#%;".contains(&byte) && self.as_bytes() != NONE.as_bytes() {
                word.push(char::from(byte));
            } else {
                // Writing to a string cannot fail.
                let _ = write!(word, "%{byte:02X}");
            }
        }
        word
    }
}

impl<T: Word> Word for Option<T> {
    fn parse(word: &str, names: &Names) -> Result<Option<T>, String> {
        if word == NONE { Ok(None) } else { T::parse(word, names).map(Some) }
    }

    fn show(&self, names: &Names) -> String {
        self.as_ref().map_or_else(|| NONE.to_string(), |value| value.show(names))
    }
}

/// A comma-separated list.
impl<T: Word> Word for Vec<T> {
    fn parse(word: &str, names: &Names) -> Result<Vec<T>, String> {
        if word == NONE {
            return Ok(Vec::new());
        }
        word.split(',').map(|item| T::parse(item, names)).collect()
    }

    fn show(&self, names: &Names) -> String {
        let items: Vec<String> = self.iter().map(|item| item.show(names)).collect();
        if items.is_empty() { NONE.to_string() } else { items.join(",") }
    }
}

/// Implements [`Word`] with an expression that parses and one that prints.
macro_rules! words {
    ($($type:ty: |$word:pat_param, $names:pat_param| $parse:expr, |$value:ident| $show:expr;)*) => {$(
        impl Word for $type {
            fn parse($word: &str, $names: &Names) -> Result<Self, String> {
                $parse
            }

            fn show(&self, $names: &Names) -> String {
                let $value = *self;
                $show
            }
        }
    )*};
}

words! {
    u32: |word, _| words::number(word), |number| number.to_string();
    Offset: |word, _| words::number(word).map(Offset), |offset| offset.0.to_string();
    LeaderEpoch: |word, _| words::number(word).map(LeaderEpoch), |epoch| epoch.0.to_string();
    Sequence: |word, _| words::number(word).map(Sequence), |sequence| sequence.0.to_string();
    MetadataId: |word, _| words::number(word).map(MetadataId), |id| id.0.to_string();
    Span: |word, _| words::span(word), |span| show_span(span);
    Timestamp: |word, _| if word == NONE { Ok(Timestamp::NONE) } else { words::number(word).map(Timestamp) },
        |time| if time.is_none() { NONE.into() } else { time.0.to_string() };
    OffsetSpec: |word, _| words::offset_spec(word), |spec| words::show_offset_spec(spec);
    Acks: |word, _| parse_acks(word), |acks| show_acks(acks).into();
    TopicId: |word, names| names.topic(if word == "%2D" { NONE } else { word }),
        |topic| Some(names.name(topic)).filter(|name| name != NONE).unwrap_or_else(|| "%2D".into());
    TopicPartition: |word, names| names.partition(word), |partition| names.show(partition);
    Strategy: |word, _| named(word, &Strategy::ALL, Strategy::name), |strategy| strategy.name().into();
    ServerAssignor: |word, _| named(word, &ServerAssignor::ALL, ServerAssignor::name), |value| value.name().into();
}

/// The value with this name.
fn named<T: Copy>(word: &str, all: &[T], name: fn(T) -> &'static str) -> Result<T, String> {
    all.iter().copied().find(|&value| name(value) == word).ok_or_else(|| {
        let known: Vec<&str> = all.iter().map(|&value| name(value)).collect();
        format!("'{word}': expected one of {}", known.join(", "))
    })
}

/// As on the wire, -1 leaves the group and -2 leaves it temporarily.
impl Word for MemberEpoch {
    fn parse(word: &str, _: &Names) -> Result<MemberEpoch, String> {
        match word {
            "-1" => Ok(MemberEpoch::Leave),
            "-2" => Ok(MemberEpoch::LeaveStatic),
            _ => words::number(word).map(MemberEpoch::At),
        }
    }

    fn show(&self, _: &Names) -> String {
        match self {
            MemberEpoch::At(epoch) => epoch.to_string(),
            MemberEpoch::Leave => "-1".into(),
            MemberEpoch::LeaveStatic => "-2".into(),
        }
    }
}

/// `ID/EPOCH`.
impl Word for ProducerIdAndEpoch {
    fn parse(word: &str, _: &Names) -> Result<ProducerIdAndEpoch, String> {
        if word == NONE {
            return Ok(ProducerIdAndEpoch::NONE);
        }
        let wrong = || format!("'{word}': expected a producer id and epoch, such as 1000/0");
        let (id, epoch) = word.split_once('/').ok_or_else(wrong)?;
        let epoch = words::number::<i16>(epoch)?.try_into().map_err(|_| wrong())?;
        Ok(ProducerIdAndEpoch { producer_id: ProducerId(words::number(id)?), epoch: ProducerEpoch(epoch) })
    }

    fn show(&self, _: &Names) -> String {
        if *self == ProducerIdAndEpoch::NONE {
            return NONE.to_string();
        }
        format!("{}/{}", self.producer_id.0, self.epoch.0)
    }
}
