//! The files of the labs, in `labs/`. The crate `kraftscope-labs` parses them and judges a student's rule.

use kraftscope_core::rule::Point;
use kraftscope_words::Lang;

macro_rules! labs {
    ($($name:literal),+) => {
        /// The names of the labs, in the suggested order, which is the order of [`Point::ALL`].
        pub const NAMES: [&str; Point::ALL.len()] = [$($name),+];

        const DEFINITIONS: [&str; NAMES.len()] = [$(include_str!(concat!("../labs/", $name, "/lab.txt"))),+];

        const TEXTS: [[&str; Lang::WRITTEN.len()]; NAMES.len()] = [$([
            include_str!(concat!("../labs/", $name, "/en.md")),
            include_str!(concat!("../labs/", $name, "/zh.md")),
        ]),+];
    };
}

labs!("high-watermark", "leader", "isr", "truncation", "vote", "acknowledgement", "duplicate");

const MESSAGES: [&str; Lang::ALL.len()] =
    [include_str!("../labs/en.json"), include_str!("../labs/zh.json"), include_str!("../labs/pt.json")];

/// A lab's `lab.txt`: its cluster, rules and attacks.
pub fn definition(point: Point) -> &'static str {
    DEFINITIONS[point as usize]
}

/// A lab's Markdown file: its task, hints and explanations.
pub fn text(point: Point, language: Lang) -> &'static str {
    TEXTS[point as usize][language.of_lessons() as usize]
}

/// The sentences that all labs share, as a JSON object of strings.
pub fn messages(language: Lang) -> &'static str {
    MESSAGES[language as usize]
}
