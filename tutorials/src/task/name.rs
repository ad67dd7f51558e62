//! Compares the name that a student typed with the one on a roster.
//!
//! Case, punctuation, spacing and the position of the family name do not matter. Anything else does, including accents
//! and middle names, because a grade must not go to a student with a similar name.

use unicode_normalization::UnicodeNormalization;

/// The text in lowercase, with accents composed and full-width characters replaced.
pub(super) fn fold(text: &str) -> String {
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

/// Whether both texts are the same name.
pub(super) fn is_same_name(one: &str, other: &str) -> bool {
    let (one_words, other_words) = (words(one), words(other));
    let rotates_to = |words: &[String], name: String| {
        (0..words.len().min(MAX_NAME_WORDS))
            .any(|first| words[first..].concat() + &words[..first].concat() == name)
    };
    one == other
        || rotates_to(&one_words, other_words.concat())
        || rotates_to(&other_words, one_words.concat())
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
