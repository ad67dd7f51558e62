//! The link `search=WORDS`. Its words are free text, so they get none of the repairs that other links do.

use super::{Address, Page, Place};
use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// The most characters of a query that its link keeps.
const MAX_LINKED_CHARS: usize = 2_000;

impl Page {
    /// The results for these words.
    pub fn search(words: &str) -> Page {
        let letters = words.chars().take(MAX_LINKED_CHARS);
        Page::Search(letters.map(|letter| if letter.is_control() { ' ' } else { letter }).collect())
    }
}

/// `None` for any other kind of link. An `&` belongs to the words unless it starts a display option.
pub(super) fn read(fragment: &str) -> Option<Address> {
    let rest = fragment.strip_prefix("search=")?;
    let end = ["&lang=", "&depth="].iter().filter_map(|option| rest.find(option)).min();
    let (words, options) = rest.split_at(end.unwrap_or(rest.len()));
    let page = Page::search(&percent_decode_str(&words.replace('+', " ")).decode_utf8_lossy());
    let options = Address::read(&format!("search{options}"))?.ok()?;
    Some(Address { place: Place::Page(page), ..options })
}

pub(super) fn print(words: &str) -> String {
    format!("search={}", utf8_percent_encode(words, NON_ALPHANUMERIC)).replace("%20", "+")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Lang;

    #[test]
    fn any_words_survive_their_link() {
        for words in ["", "acks=all & 100%25?", "什么是 ISR？", "offset+1 &lang=pt", "<b>#</b> "] {
            let address = Address { lang: Some(Lang::Chinese), ..Place::Page(Page::search(words)).into() };
            assert_eq!(Address::read(&address.to_string()), Some(Ok(address)));
        }
    }

    #[test]
    fn a_handwritten_link_needs_no_escapes() {
        assert_eq!(
            read("search=LEO & HW%20at 100%"),
            Some(Place::Page(Page::search("LEO & HW at 100%")).into())
        );
    }
}
