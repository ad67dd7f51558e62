//! Compares the name that a student typed with the one on a roster.
//!
//! Case, punctuation, spacing and the position of the family name do not matter. Anything else does, including accents
//! and middle names, because a grade must not go to a student with a similar name.

use unicode_normalization::UnicodeNormalization;

/// The text in lowercase, with accents composed and full-width characters replaced.
pub(crate) fn fold(text: &str) -> String {
    text.trim().nfkc().collect::<String>().to_lowercase()
}

fn words(name: &str) -> Vec<String> {
    let name = fold(name);
    name.split(|letter: char| !letter.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

/// The maximum number of words in a name whose order may differ.
const MAX_NAME_WORDS: usize = 12;

/// The name's words joined without spaces, starting with each word in turn. The first spelling has the order in which
/// the name was written. There is always at least one.
pub(crate) fn spellings(name: &str) -> Vec<String> {
    let words = words(name);
    if words.is_empty() {
        return vec![name.to_owned()];
    }
    let firsts = 0..words.len().min(MAX_NAME_WORDS);
    firsts.map(|first| words[first..].concat() + &words[..first].concat()).collect()
}

/// Whether both texts are the same name.
pub(crate) fn is_same_name(one: &str, other: &str) -> bool {
    let one = spellings(one);
    let other = spellings(other);
    one.contains(&other[0]) || other.contains(&one[0])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_spelling_of_a_name_matters() {
        for (typed, listed) in [
            ("anna maria  schmidt", "Schmidt, Anna-Maria"),
            ("张伟", "伟 张"),
            ("Zoe\u{308} O’Neil", "Zoë O'Neil"),
            ("Ｂｅｎ Ito", "Ito Ben"),
        ] {
            assert!(is_same_name(typed, listed) && is_same_name(listed, typed), "{typed}");
        }
        for (typed, listed) in
            [("Anna", "Anna Schmidt"), ("Zoe Neil", "Zoë Neil"), ("王明华", "王华明"), ("?", "!")]
        {
            assert!(!is_same_name(typed, listed), "{typed}");
        }
    }
}
