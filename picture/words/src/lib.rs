//! The UI strings: a flat map from key to text for each language, in `picture/words/i18n/TAG.json`.
//!
//! Start with [`learn`], which loads a language, and [`t`], which looks up a string:
//!
//! ```
//! use kraftscope_words::{Lang, learn, t};
//!
//! learn(Lang::English, r#"{"replicas": "{n|# replica|# replicas}"}"#).unwrap();
//! assert_eq!(t(Lang::English, "replicas", &[("n", 3.to_string())]), "3 replicas");
//! ```
//!
//! The strings are not compiled in by default: the web app fetches and loads its language before the first render. With
//! the `embedded` feature, which the command line and tests use, all languages are compiled in.
//!
//! A text may contain placeholders. `{name}` is replaced by the argument with that name. `{n|one|other}` and
//! `{n|zero|one|other}` choose a plural form by the number at the start of the argument, and `#` in the form is
//! replaced by the argument. All files must have the same keys with the same placeholders; a test checks this.

pub mod actions;
pub mod caption;
pub mod consequence;
pub mod decision;
pub mod goal;
pub mod keys;
pub mod message;
pub mod outcome;
pub mod overrides;
pub mod packed;
pub mod sentence;
pub mod story;
pub mod transcript;
pub mod words;

mod lang;
mod sign;

pub use lang::Lang;
pub use sign::Sign;

use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_core::world::genesis::Genesis;
use std::collections::HashMap;
use std::sync::OnceLock;

type Texts = HashMap<String, String>;

/// The loaded strings, indexed by language.
static LEARNED: [OnceLock<Texts>; Lang::ALL.len()] = [const { OnceLock::new() }; Lang::ALL.len()];

/// The strings that are used until a language has loaded.
static PARTS: [OnceLock<Texts>; Lang::ALL.len()] = [const { OnceLock::new() }; Lang::ALL.len()];

/// The file of each language.
#[cfg(any(test, feature = "embedded"))]
const FILES: [&str; Lang::ALL.len()] =
    [include_str!("../i18n/en.json"), include_str!("../i18n/zh.json"), include_str!("../i18n/pt.json")];

/// The title of one side of a comparison, if either side is kafkaraft. "KRaft" next to "kafkaraft" would not tell a
/// beginner which one is real.
pub fn side_title(lang: Lang, mode: Mode, other: Mode) -> Option<String> {
    match (mode, other) {
        (Mode::KafkaRaft, _) => Some(tr(lang, "compare.side.raft")),
        (_, Mode::KafkaRaft) => Some(tr(lang, "compare.side.kafka")),
        _ => None,
    }
}

/// The label that keeps a picture of an old release or of kafkaraft from being taken for Kafka today.
pub fn cluster_caveat(lang: Lang, genesis: &Genesis) -> Option<String> {
    if genesis.mode == Mode::KafkaRaft {
        return Some(tr(lang, "compare.kafkaraft"));
    }
    let release = genesis.settings.release;
    release
        .is_before(Release::V4_1)
        .then(|| t(lang, "stage.old-release", &[("release", release.to_string())]))
}

/// The path of this language's file among the web app's assets.
pub fn file(lang: Lang) -> String {
    format!("i18n/{}.json", lang.tag())
}

/// The contents of this language's file.
#[cfg(feature = "embedded")]
pub const fn source(lang: Lang) -> &'static str {
    FILES[lang as usize]
}

/// Loads a language from the contents of its file. Fails if the JSON is not a flat map of strings.
pub fn learn(lang: Lang, json: &str) -> Result<(), String> {
    parse_into(&LEARNED[lang as usize], json)
}

/// Loads some strings of a language, which are used until [`learn`] loads all of them.
pub fn learn_part(lang: Lang, json: &str) -> Result<(), String> {
    parse_into(&PARTS[lang as usize], json)
}

fn parse_into(place: &OnceLock<Texts>, json: &str) -> Result<(), String> {
    let _ = place.set(serde_json::from_str(json).map_err(|error| error.to_string())?);
    Ok(())
}

/// Whether this language is loaded.
pub fn is_known(lang: Lang) -> bool {
    whole(lang).is_some()
}

/// Whether there is a text under this key.
pub fn has(lang: Lang, key: &str) -> bool {
    template(lang, key).is_some()
}

fn texts(lang: Lang) -> Option<&'static Texts> {
    whole(lang).or_else(|| PARTS[lang as usize].get())
}

fn whole(lang: Lang) -> Option<&'static Texts> {
    #[cfg(any(test, feature = "embedded"))]
    LEARNED[lang as usize].get_or_init(|| {
        serde_json::from_str(FILES[lang as usize]).expect("a language file must be a flat map of strings")
    });
    LEARNED[lang as usize].get()
}

/// The text under `key`, with its placeholders.
fn template(lang: Lang, key: &str) -> Option<&'static str> {
    texts(lang)?.get(key).map(String::as_str)
}

/// The text under `key` with its placeholders filled in, or the key itself if it is missing.
///
/// # Panics
///
/// In this workspace's debug builds, if a placeholder has no argument. Any other build leaves the placeholder empty.
pub fn t(lang: Lang, key: &str, args: &[(&str, String)]) -> String {
    let Some(template) = template(lang, key) else { return key.to_owned() };
    let text = fill(template, args);
    transcript::add(key, args, &text);
    text
}

/// The text under `key`, which has no placeholders.
pub fn tr(lang: Lang, key: &str) -> String {
    t(lang, key, &[])
}

fn fill(text: &str, args: &[(&str, String)]) -> String {
    let mut out = String::with_capacity(text.len() + 16);
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('{') {
        out.push_str(before);
        let Some((hole, next)) = after.split_once('}') else {
            out.push('{');
            rest = after;
            continue;
        };
        let mut parts = hole.split('|');
        let name = parts.next().unwrap_or_default();
        let argument = args.iter().find(|(known, _)| *known == name);
        if option_env!("KRAFTSCOPE_STRICT_TEXTS").is_some() {
            debug_assert!(argument.is_some(), "no argument '{name}' for the text '{text}'");
        }
        let value = argument.map_or("", |(_, value)| value.as_str());
        let forms: Vec<&str> = parts.collect();
        match form(value, &forms) {
            Some(form) => out.push_str(&form.replace('#', value)),
            None => out.push_str(value),
        }
        rest = next;
    }
    out.push_str(rest);
    out
}

/// Chooses among one/other or zero/one/other.
fn form<'a>(value: &str, forms: &[&'a str]) -> Option<&'a str> {
    if forms.is_empty() {
        return None;
    }
    // Thousands are separated by a thin space.
    let digits = value.chars().take_while(|c| c.is_ascii_digit() || matches!(c, '.' | '\u{202f}'));
    let digits: String = digits.filter(|c| *c != '\u{202f}').collect();
    let is = |n: u8| digits.parse() == Ok(f64::from(n));
    match forms {
        [] => None,
        [one, other] => Some(if is(1) { one } else { other }),
        [zero, one, other, ..] => Some(if is(0) {
            zero
        } else if is(1) {
            one
        } else {
            other
        }),
        [only] => Some(only),
    }
}

/// Capitalizes the first letter, unless the text starts with the name of a setting.
pub fn capital(text: &str) -> String {
    let word = text.split(|c: char| !c.is_ascii_lowercase() && c != '.').next().unwrap_or_default();
    if word == "acks" || word.trim_end_matches('.').contains('.') {
        return text.to_owned();
    }
    let mut chars = text.chars();
    chars.next().into_iter().flat_map(char::to_uppercase).chain(chars).collect()
}

/// Removes each space between two Chinese characters. A text has one before a placeholder that may start in Latin letters.
pub fn without_stray_spaces(text: &str) -> String {
    let is_chinese = |c: char| ('\u{4e00}'..='\u{9fff}').contains(&c);
    let mut words = text.split(' ');
    let mut joined = words.next().unwrap_or_default().to_owned();
    for word in words {
        if !(joined.ends_with(is_chinese) && word.starts_with(is_chinese)) {
            joined.push(' ');
        }
        joined.push_str(word);
    }
    joined
}

/// The text in lower case, for searching.
pub fn lower(text: &str) -> String {
    text.to_lowercase()
}

#[cfg(test)]
mod tests;
