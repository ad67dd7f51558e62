//! Determines which files a first visit loads before any click.
//!
//! Any file not listed here counts towards the first load. A browser test compares this with the page's actual
//! requests.
use crate::page::{prerendered, welcome};

/// Name prefixes of files that load later: the worker on the first search, the larger icons for a home screen, the
/// files for embedding, the articles and the licences.
const LATER: [&str; 7] = [
    "kraftscope-worker",
    "app-icons/icon-",
    "kraft-scope.js",
    "embed.html",
    "articles/",
    "sitemap.xml",
    "LICENSES.txt",
];
/// Directories of texts that load when their list is opened, and of rarely needed modules.
const LATER_TEXTS: [&str; 9] = [
    "/articles/",
    "/catalog/",
    "/chapters/",
    "/claims/",
    "/glossary/",
    "/later/",
    "/challenges/",
    "/recordings/",
    "/search/",
];
/// The lazy module that a hosted page always loads.
const EARLY: &str = "/later/offline.js";
/// The directory of language files. A visit loads one of them.
const WORDS: &str = "/i18n/";

/// Whether a first visit may load this file.
pub fn is_first(name: &str) -> bool {
    name.ends_with(EARLY)
        || !LATER.iter().any(|later| name.starts_with(later))
            && !LATER_TEXTS.iter().any(|folder| name.contains(folder))
}

/// Whether this is the icon of a tab or of a home screen. The folder is not `icons`, which a stock Apache keeps for
/// itself.
pub(crate) fn is_icon(name: &str) -> bool {
    name.starts_with("icon-") || name.starts_with("app-icons/")
}

/// Whether this is the first screen's keyframes in one size and language, or its texts in one language.
pub(crate) fn is_welcome_data(name: &str) -> bool {
    name.starts_with(welcome::FOLDER) && !name.ends_with(welcome::SCRIPT)
}

/// Whether this is the first screen's keyframes in one size and language.
fn is_keyframes(name: &str) -> bool {
    is_welcome_data(name) && !name.contains(welcome::WORDS)
}

/// Whether this is what one link shows, or the placeholder's texts, in one language.
pub fn is_prerendered(name: &str) -> bool {
    name.starts_with(prerendered::FOLDER)
}

/// Given files and their sizes, returns how much each adds to the largest possible first load.
///
/// A link starts with its prerendered page and a whole language file. The first screen starts with its keyframes and its
/// own texts instead, and loads the language file in the background. The offline files always load later.
pub fn first_load(files: &[(&str, usize)]) -> Vec<usize> {
    let heaviest = |is_choice: &dyn Fn(&str) -> bool| {
        files.iter().filter(|(name, _)| is_choice(name)).max_by_key(|(_, weight)| *weight).copied()
    };
    let with_link = [heaviest(&|name| name.contains(WORDS)), heaviest(&is_prerendered)];
    let with_welcome =
        [heaviest(&is_keyframes), heaviest(&|name| is_welcome_data(name) && !is_keyframes(name))];
    let total =
        |start: &[Option<(&str, usize)>; 2]| start.iter().flatten().map(|(_, weight)| weight).sum::<usize>();
    let start = std::cmp::max_by_key(with_link, with_welcome, total);
    let counts = |file: &(&str, usize)| {
        let is_choice = file.0.contains(WORDS) || is_welcome_data(file.0) || is_prerendered(file.0);
        if is_choice { start.contains(&Some(*file)) } else { is_first(file.0) }
    };
    files.iter().map(|file| if counts(file) { file.1 } else { 0 }).collect()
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
            ("app-icons/icon-180.png", 8),
            ("texts-00ff/i18n/en.json", 16),
            ("texts-00ff/i18n/zh.json", 32),
            ("texts-00ff/chapters/01-partition/en.md", 64),
            ("texts-00ff/claims/en.md", 128),
            ("texts-00ff/later/picture.js", 256),
            ("texts-00ff/later/offline.js", 512),
            ("texts-00ff/articles/questions/en.md", 1024),
            ("texts-00ff/search/vocabulary.txt", 2048),
        ];
        assert_eq!(first_load(&files), [1, 2, 0, 0, 0, 32, 0, 0, 0, 512, 0, 0]);
    }

    #[test]
    fn a_link_counts_with_the_heaviest_prerendered_page() {
        let files = [
            ("texts-00ff/i18n/en.json", 1),
            ("prerendered-00ff/en/learn.bin", 2),
            ("prerendered-00ff/zh/lesson/04-isr.bin", 4),
        ];
        assert_eq!(first_load(&files), [1, 0, 4]);
    }

    #[test]
    fn the_first_screen_counts_if_its_files_are_heavier_than_a_language_file() {
        let files = |language| {
            [
                ("texts-00ff/i18n/en.json", language),
                ("welcome-00ff/en-900x390.bin", 1),
                ("welcome-00ff/zh-320x330.bin", 2),
                ("welcome-00ff/words-en.json", 4),
                ("welcome-00ff/welcome.js", 8),
            ]
        };
        assert_eq!(first_load(&files(5)), [0, 0, 2, 4, 8]);
        assert_eq!(first_load(&files(7)), [7, 0, 0, 0, 8]);
    }
}
