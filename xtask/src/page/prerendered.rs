//! The folder with which a link shows its card, or says what is opening, while the module downloads. `web/prerender`
//! writes the pages, and `static/prerendered.js` shows them.
//!
//! As with the [`welcome`] folder, only a site for a static host has it.
use super::welcome;
use anyhow::Result;
use std::collections::BTreeMap;

/// The name of the folder, before its hash.
pub(crate) const FOLDER: &str = "prerendered";
/// The first words of the keys of the placeholder's texts.
const SECTIONS: [&str; 2] = ["nav", "opening"];

/// The files of the folder. `texts` has the language files.
pub(super) fn files(texts: &BTreeMap<String, String>) -> Result<BTreeMap<String, String>> {
    let mut files = crate::articles::prerendered_pages()?;
    for (path, language) in texts {
        if let Some(tag) = path.strip_prefix("i18n/").and_then(|name| name.strip_suffix(".json")) {
            files.insert(format!("{tag}/words.json"), welcome::sections_of(language, &SECTIONS)?);
        }
    }
    Ok(files)
}
