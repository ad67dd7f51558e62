//! Determines which files a first visit loads before any click.
//!
//! Any file not listed here counts towards the first load. A browser test compares this with the page's actual
//! requests.
use crate::page::welcome;

/// Name prefixes of files that load later: the worker on the first search, the larger icons for a home screen, the
/// files for embedding, and the articles.
const LATER: [&str; 7] =
    ["kraftscope-worker", "icons/icon-", "kraft-scope.js", "embed.html", "articles/", "keyframes.js", "sitemap.xml"];
/// Directories of texts that load when their list is opened, and of rarely needed modules.
const LATER_TEXTS: [&str; 6] =
    ["/chapters/", "/claims/", "/glossary/", "/later/", "/levels/", "/recordings/"];
/// The lazy modules that a hosted page always loads.
const EARLY: [&str; 2] = ["/later/offline.js", "/later/page.js"];
/// The directory of language files. A visit loads one of them.
const WORDS: &str = "/i18n/";

/// Whether a first visit may load this file.
pub fn is_first(name: &str) -> bool {
    EARLY.iter().any(|early| name.ends_with(early))
        || !LATER.iter().any(|later| name.starts_with(later))
            && !LATER_TEXTS.iter().any(|folder| name.contains(folder))
}

/// Whether this file has the first screen's keyframes in one size and language. A visit loads one of them.
pub(crate) fn is_keyframes(name: &str) -> bool {
    name.starts_with(welcome::FOLDER) && name.ends_with(".json")
}

/// Given files and their sizes, returns how much each adds to the largest possible first load.
pub fn first_load(files: &[(&str, usize)]) -> Vec<usize> {
    let choices: [fn(&str) -> bool; 2] = [|name| name.contains(WORDS), is_keyframes];
    let heaviest = |is_choice: fn(&str) -> bool| {
        files.iter().filter(|(name, _)| is_choice(name)).max_by_key(|(_, weight)| *weight).map(|(name, _)| *name)
    };
    let is_passed_over =
        |name| choices.into_iter().any(|is_choice| is_choice(name) && heaviest(is_choice) != Some(name));
    files.iter().map(|&(name, weight)| if is_first(name) && !is_passed_over(name) { weight } else { 0 }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_first_visit_loads_one_language_no_lesson_and_no_worker() {
        let files = [
            ("index.html", 1),
            ("kraftscope-00ff.js", 2),
            ("kraftscope-worker-00ff.js", 4),
            ("icons/icon-180.png", 8),
            ("texts-00ff/i18n/en.json", 16),
            ("texts-00ff/i18n/zh.json", 32),
            ("texts-00ff/chapters/01-partition/en.md", 64),
            ("texts-00ff/claims/en.md", 128),
            ("texts-00ff/later/picture.js", 256),
            ("texts-00ff/later/offline.js", 512),
            ("welcome-00ff/en-900x390.json", 1024),
            ("welcome-00ff/zh-320x330.json", 2048),
            ("welcome-00ff/welcome.js", 4096),
        ];
        assert_eq!(first_load(&files), [1, 2, 0, 0, 0, 32, 0, 0, 0, 512, 0, 2048, 4096]);
    }
}
