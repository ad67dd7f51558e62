//! The folder that makes the first screen move while the module downloads: `static/welcome.js`, its keyframes, and
//! the texts with which the page can start.
//!
//! Only a site for a static host has it. The single file and a local server load too quickly to need it.
//!
//! Failovers are recorded only from the end of a beat, so a click on *Crash the leader* first hurries the current
//! beat to its end. `static/boot.js` keeps the last click for the page.
use super::linker::link;
use crate::articles::Generator;
use crate::shell;
use anyhow::Result;
use std::collections::BTreeMap;

/// The name of the folder, before its hash.
pub(crate) const FOLDER: &str = "welcome";
/// The player.
pub(crate) const SCRIPT: &str = "welcome.js";
/// The start of the name of a file with the first screen's texts in one language.
pub(crate) const WORDS: &str = "words-";
/// The first words of the keys of those texts. A browser case fails if the first screen needs any other.
const SECTIONS: [&str; 13] = [
    "api",
    "beat",
    "header",
    "moment",
    "nav",
    "notice",
    "scene",
    "stage",
    "touch",
    "transport",
    "unit",
    "welcome",
    "word",
];

/// The files of the folder. `texts` has the language files.
pub(super) fn files(
    generator: &Generator,
    texts: &BTreeMap<String, String>,
) -> Result<BTreeMap<String, String>> {
    let read = |name: &str| shell::read(&shell::root().join("static").join(name));
    let mut files = generator.welcome(&sizes(&read("opening.html")?))?;
    files.insert(SCRIPT.into(), link(SCRIPT)?.compact().module());
    for (name, language) in texts.iter().filter_map(|(path, text)| Some((path.strip_prefix("i18n/")?, text)))
    {
        files.insert(format!("{WORDS}{name}"), sections_of(language, &SECTIONS)?);
    }
    Ok(files)
}

/// The part of a language file whose keys start with one of these words.
pub(super) fn sections_of(language: &str, sections: &[&str]) -> Result<String> {
    let mut words: BTreeMap<String, String> = serde_json::from_str(language)?;
    words.retain(|key, _| key.split('.').next().is_some_and(|section| sections.contains(&section)));
    Ok(serde_json::to_string(&words)?)
}

/// The sizes for which the placeholder has a picture.
fn sizes(pictures: &str) -> Vec<String> {
    let classes = pictures.split("class=\"sc-svg still-").skip(1);
    classes.filter_map(|rest| rest.split('"').next()).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_words_are_whole_sections() {
        let language = r#"{"beat.crash": "a", "beats.all": "b", "why.Crashed": "c"}"#;
        assert_eq!(sections_of(language, &SECTIONS).unwrap(), r#"{"beat.crash":"a"}"#);
    }

    #[test]
    fn the_sizes_are_those_of_the_placeholder() {
        let pictures = r#"<svg class="sc-svg still-900x390"></svg><svg class="sc-svg still-320x330"></svg>"#;
        assert_eq!(sizes(pictures), ["900x390", "320x330"]);
    }
}
