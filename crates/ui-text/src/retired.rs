//! The texts of earlier releases, for programs that still use their keys or their arguments.
//!
//! `retired.json` has each text in the order of [`Lang::ALL`]. A language that was added later gets the English text.

use crate::Lang;
use std::collections::BTreeMap;
use std::sync::LazyLock;

static TEXTS: LazyLock<BTreeMap<String, Vec<String>>> = LazyLock::new(|| {
    serde_json::from_str(include_str!("retired.json")).expect("the file maps keys to lists of texts")
});

/// The text of a key that was removed, or the wording that a key had before it gained a placeholder.
pub(crate) fn template(lang: Lang, key: &str) -> Option<&'static str> {
    // The page uses only current keys, and should not download the others.
    if cfg!(target_arch = "wasm32") && !cfg!(feature = "embedded") {
        return None;
    }
    let texts = TEXTS.get(key)?;
    texts.get(lang as usize).or(texts.first()).map(String::as_str)
}

/// The current name of a renamed key.
pub(crate) fn current_key(key: &str) -> Option<String> {
    key.strip_prefix("take.").map(|rest| format!("export.{rest}"))
}

#[cfg(test)]
mod tests {
    use crate::{Lang, has, t, tr};

    #[test]
    fn a_program_that_uses_the_keys_of_an_earlier_release_gets_its_texts() {
        assert_eq!(tr(Lang::English, "take.film"), "Video");
        assert_eq!(t(Lang::English, "take.done", &[("name", "a.svg".into())]), "Saved a.svg.");
        assert_eq!(tr(Lang::English, "scene.you-lead"), "You lead");
        assert_eq!(tr(Lang::English, "scene.again"), "same write again");
        assert!(has(Lang::English, "take.film") && !has(Lang::English, "take.nothing"));
    }

    #[test]
    fn the_current_wording_is_used_if_its_arguments_are_given() {
        assert_eq!(t(Lang::English, "scene.again", &[("n", "4".into())]), "sequence 4 again");
    }

    /// Each line of the file is a key with the arguments that a release needed for it. `t` panics if one is missing.
    #[test]
    fn every_released_key_still_works_with_its_released_arguments() {
        for line in include_str!("released-keys.txt").lines() {
            let mut words = line.split(',');
            let key = words.next().unwrap();
            let args: Vec<_> = words.map(|name| (name, String::from("2"))).collect();
            for lang in Lang::ALL {
                assert!(has(lang, key), "{key} was released: move its texts to retired.json");
                assert!(!t(lang, key, &args).is_empty(), "{line}");
            }
        }
    }
}
