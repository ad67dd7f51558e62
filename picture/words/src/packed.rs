//! Encodes text for a URL: UTF-8, compressed with raw DEFLATE, then base64url.
//!
//! Links are untrusted, so decoding is bounded. Overlong links, decompression bombs, invalid characters and corrupt
//! text are rejected with a reason.

use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use base64::{DecodeError, Engine};
use kraftscope_core::history::is_whole;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;
use std::fmt;

/// The maximum length of an encoded text, in characters.
const MAX_ENCODED_CHARS: usize = 300_000;
/// The maximum size of the decompressed text, in bytes.
const MAX_TEXT_BYTES: usize = 8_000_000;

/// Why a link could not be decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Broken {
    /// The link is too long.
    Long,
    /// The link contains invalid characters.
    Letters,
    /// The link was truncated or altered in transit.
    Cut,
    /// The decompressed data exceeds the size limit.
    Bomb,
    /// The decompressed data is not text.
    NoText,
}

impl Broken {
    /// The key of the error message in the language files.
    pub const fn key(self) -> &'static str {
        match self {
            Broken::Long => "link.long",
            Broken::Letters => "link.letters",
            Broken::Cut => "link.cut",
            Broken::Bomb => "link.bomb",
            Broken::NoText => "link.no-text",
        }
    }
}

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Broken::Long => "the link is too long",
            Broken::Letters => "the link contains invalid characters",
            Broken::Cut => "the link was truncated or altered: copy the whole link",
            Broken::Bomb => "the link's content is too large",
            Broken::NoText => "the link does not contain valid text",
        })
    }
}

impl std::error::Error for Broken {}

/// Encodes text for a link.
pub fn pack(text: &str) -> String {
    URL_SAFE_NO_PAD.encode(compress_to_vec(text.as_bytes(), 9))
}

/// Decodes the text in a link.
///
/// # Errors
/// If the link is invalid; see [`Broken`].
pub fn unpack(letters: &str) -> Result<String, Broken> {
    if letters.len() > MAX_ENCODED_CHARS {
        return Err(Broken::Long);
    }
    let packed = URL_SAFE_NO_PAD.decode(letters.trim_end_matches('=')).map_err(|error| match error {
        DecodeError::InvalidByte(..) => Broken::Letters,
        _ => Broken::Cut,
    })?;
    let bytes = decompress_to_vec_with_limit(&packed, MAX_TEXT_BYTES)
        .map_err(|error| if error.output.len() >= MAX_TEXT_BYTES { Broken::Bomb } else { Broken::Cut })?;
    let text = String::from_utf8(bytes).map_err(|_| Broken::NoText)?;
    // Format 1 texts have neither a checksum nor a `format` line.
    let is_whole = is_whole(&text)
        .unwrap_or(!text.starts_with("format ") && !text.starts_with(crate::consequence::HEADER));
    if is_whole { Ok(text) } else { Err(Broken::Cut) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::history::History;
    use kraftscope_core::id::NodeId;
    use kraftscope_core::node::Loss;
    use kraftscope_core::time::Time;
    use kraftscope_core::world::action::Action;
    use kraftscope_core::world::genesis::Genesis;

    #[test]
    fn text_round_trips_through_a_link() {
        for text in ["", "a", "ab", "abc", "seed 7\nbrokers 3\n----\n@12 3s crash broker-1\n", "种子"] {
            let letters = pack(text);
            assert!(letters.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_".contains(&b)), "{letters}");
            assert_eq!(unpack(&letters), Ok(text.to_owned()));
        }
    }

    #[test]
    fn a_link_with_one_character_changed_never_opens_another_run() {
        let mut history = History::new(Genesis::default()).expect("the default cluster");
        history.seek_time(Time(2_000_000), u64::MAX);
        history.act(history.now(), Action::Crash(NodeId::broker(1), Loss::Nothing)).expect("it runs");
        let text = history.to_text();
        let link = pack(&history.to_text());
        for at in 0..link.len() {
            for letter in ["A", "b", "_", "7"] {
                let mut changed = link.clone();
                changed.replace_range(at..=at, letter);
                let read = unpack(&changed).ok();
                // A text that has lost its last line is not a valid recorded run, so parsing it fails.
                let opened = read.filter(|read| *read != text && History::from_text(read).is_ok());
                assert_eq!(opened, None, "character {at} of {} became {letter}", link.len());
            }
        }
    }

    #[test]
    fn a_truncated_link_is_rejected() {
        let whole = pack(&"seed 7\nbrokers 3\ntopic orders partitions 3 replicas 3\n".repeat(3));
        assert_eq!(unpack(&whole[..whole.len() - 9]), Err(Broken::Cut));
    }

    #[test]
    fn a_decompression_bomb_is_rejected() {
        let bomb = URL_SAFE_NO_PAD.encode(compress_to_vec(&vec![b'a'; 50_000_000], 9));
        assert!(bomb.len() < MAX_ENCODED_CHARS);
        assert_eq!(unpack(&bomb), Err(Broken::Bomb));
    }

    #[test]
    fn invalid_characters_and_overlong_links_are_rejected() {
        assert_eq!(unpack("%%%"), Err(Broken::Letters));
        assert_eq!(unpack(&"A".repeat(MAX_ENCODED_CHARS + 1)), Err(Broken::Long));
    }

    #[test]
    fn invalid_utf_8_is_rejected() {
        let letters = URL_SAFE_NO_PAD.encode(compress_to_vec(&[0xff, 0xfe, 0xc0], 9));
        assert_eq!(unpack(&letters), Err(Broken::NoText));
    }
}
