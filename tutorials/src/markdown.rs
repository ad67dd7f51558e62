//! Splits a Markdown file into sections and fenced blocks, with line numbers.
//!
//! Lessons, challenges, claims, the glossary, plans, incidents and labs are all read this way:
//!
//! ```
//! use kraftscope_tutorials::markdown::{Syntax, sections};
//!
//! let all = sections("# Title\n\n## First\nText\n", Syntax::headings(2..=2));
//! assert_eq!((all[1].title, all[1].line, all[1].text), ("First", 3, "Text\n"));
//! ```
//!
//! A byte order mark, CRLF line endings and trailing whitespace are ignored. Left out: underlined headings, `~~~`
//! fences and nested fences. For the text between the blocks, see [`read_prose`](crate::read_prose).

use std::ops::RangeInclusive;

const FENCE: &str = "```";

/// Which lines of a format are headings and fences. All other lines are text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Syntax {
    /// The heading levels that start a section: 2 for `## `.
    pub levels: RangeInclusive<usize>,
    /// Whether an indented fence opens a block. An indented fence always closes one.
    pub indented_fences: bool,
}

impl Syntax {
    /// A format with these heading levels, whose blocks open at the start of a line.
    pub const fn headings(levels: RangeInclusive<usize>) -> Syntax {
        Syntax { levels, indented_fences: false }
    }

    /// The level and the title, if the line is a heading.
    fn heading<'a>(&self, line: Line<'a>) -> Option<(usize, &'a str)> {
        line.heading().filter(|(level, _)| self.levels.contains(level))
    }

    /// The text after the backticks, if the line opens a block.
    fn opening_fence<'a>(&self, line: Line<'a>) -> Option<&'a str> {
        if self.indented_fences { line.text.trim_start() } else { line.text }.strip_prefix(FENCE)
    }
}

/// One line of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Line<'a> {
    /// The line number, starting at 1.
    pub number: u32,
    /// The line without trailing whitespace.
    pub text: &'a str,
    /// The line with its trailing whitespace, for formats in which a separator such as `" :: "` may end a line.
    pub raw: &'a str,
}

impl<'a> Line<'a> {
    /// The number of leading `#` signs and the text after them, if a space separates the two. Any kind of space counts,
    /// because some keyboards and editors insert a no-break space there.
    pub(crate) fn heading(self) -> Option<(usize, &'a str)> {
        let rest = self.raw.trim_start_matches('#');
        let title = rest.strip_prefix(char::is_whitespace)?;
        Some((self.raw.len() - rest.len(), title.trim()))
    }
}

/// A fenced block.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fence<'a> {
    /// The text after the opening backticks, including any leading whitespace.
    pub info: &'a str,
    /// The line number of the opening fence.
    pub line: u32,
    /// The lines between the fences.
    pub lines: Vec<Line<'a>>,
    /// The line number of the closing fence. A block without one extends to the end of the file.
    pub end: Option<u32>,
}

impl<'a> Fence<'a> {
    /// The kind of block, such as `genesis`.
    pub(crate) fn kind(&self) -> &'a str {
        self.info.trim_start()
    }

    /// The lines that are not blank.
    pub fn entries(&self) -> impl Iterator<Item = Line<'a>> {
        self.lines.iter().copied().filter(|line| !line.text.is_empty())
    }
}

/// A part of a section.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Element<'a> {
    /// A line outside any fenced block.
    Text(Line<'a>),
    /// A fenced block.
    Fence(Fence<'a>),
}

/// A heading and everything up to the next one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Section<'a> {
    /// The heading's level; 0 for the preamble, which is the text before the first heading.
    pub level: usize,
    /// The heading's text; empty for the preamble.
    pub title: &'a str,
    /// The heading's line number; 0 for the preamble.
    pub line: u32,
    /// The text below the heading, exactly as it is in the file.
    pub text: &'a str,
    /// That text, split into lines and fenced blocks.
    pub elements: Vec<Element<'a>>,
}

impl<'a> Section<'a> {
    /// All lines below the heading, for formats that have no fenced blocks.
    pub(crate) fn lines(&self) -> impl Iterator<Item = Line<'a>> + use<'a> {
        (self.line + 1..).zip(self.text.lines()).map(line)
    }
}

fn line((number, raw): (u32, &str)) -> Line<'_> {
    Line { number, text: raw.trim_end(), raw }
}

fn without_bom(source: &str) -> &str {
    source.trim_start_matches('\u{feff}')
}

/// All lines of a file.
pub fn lines(source: &str) -> impl Iterator<Item = Line<'_>> {
    (1..).zip(without_bom(source).lines()).map(line)
}

/// The sections of a file. The first is always the preamble, even if it is empty.
pub fn sections(source: &str, syntax: Syntax) -> Vec<Section<'_>> {
    let text = without_bom(source);
    let mut all = Vec::new();
    let mut section = Section::default();
    // The byte offsets of the section's text and of the next line.
    let mut start = 0;
    let mut next = 0;
    for (line, with_ending) in lines(text).zip(text.split_inclusive('\n')) {
        next += with_ending.len();
        if let Some(Element::Fence(open @ Fence { end: None, .. })) = section.elements.last_mut() {
            if line.text.trim_start() == FENCE {
                open.end = Some(line.number);
            } else {
                open.lines.push(line);
            }
        } else if let Some(info) = syntax.opening_fence(line) {
            section.elements.push(Element::Fence(Fence {
                info,
                line: line.number,
                lines: Vec::new(),
                end: None,
            }));
        } else if let Some((level, title)) = syntax.heading(line) {
            all.push(section);
            section = Section { level, title, line: line.number, ..Section::default() };
            start = next;
        } else {
            section.elements.push(Element::Text(line));
        }
        section.text = &text[start..next];
    }
    all.push(section);
    all
}

/// Joins lines into one text, ending each with `\n`.
pub(crate) fn join<'a>(lines: impl IntoIterator<Item = Line<'a>>) -> String {
    lines.into_iter().flat_map(|line| [line.text, "\n"]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outline(source: &str, syntax: Syntax) -> String {
        let mut parts = Vec::new();
        for section in sections(source, syntax) {
            parts.push(format!("{}:h{} {}", section.line, section.level, section.title));
            parts.extend(section.elements.iter().map(|element| match element {
                Element::Text(line) => format!("{}:{}", line.number, line.text),
                Element::Fence(fence) => {
                    format!("{}-{:?}:{}[{}]", fence.line, fence.end, fence.kind(), join(fence.entries()))
                }
            }));
        }
        parts.join("|")
    }

    #[test]
    fn only_listed_levels_outside_fences_start_a_section() {
        assert_eq!(
            outline("# A\n## B\n### C\n##D\n``` x\n## E\n  ```\n## F", Syntax::headings(2..=2)),
            "0:h0 |1:# A|2:h2 B|3:### C|4:##D|5-Some(7):x[## E\n]|8:h2 F"
        );
    }

    #[test]
    fn any_kind_of_space_may_follow_the_signs_of_a_heading() {
        let source = crate::CHAPTERS[0].source(kraftscope_words::Lang::English);
        for space in ['\u{a0}', '\u{202f}', '\u{3000}'] {
            let typed =
                source.replacen("# ", &format!("#{space}"), 1).replace("\n## ", &format!("\n##{space}"));
            assert!(crate::Lesson::is_lesson(&typed));
            assert_eq!(
                crate::Lesson::read(&typed).expect("a lesson"),
                crate::Lesson::read(source).expect("a lesson")
            );
        }
    }

    #[test]
    fn an_unclosed_block_extends_to_the_end_of_the_file() {
        assert_eq!(outline("```x\na\n## B\n", Syntax::headings(2..=2)), "0:h0 |1-None:x[a\n## B\n]");
    }

    #[test]
    fn an_indented_fence_opens_a_block_only_if_the_syntax_allows_it() {
        let source = " ```x\na\n ```\n";
        let syntax = Syntax::headings(2..=2);
        assert_eq!(outline(source, syntax.clone()), "0:h0 |1: ```x|2:a|3: ```");
        assert_eq!(outline(source, Syntax { indented_fences: true, ..syntax }), "0:h0 |1-Some(3):x[a\n]");
    }

    #[test]
    fn a_section_has_its_own_text_and_line_numbers() {
        let all = sections("\u{feff}a\r\n## B\r\nb \r\n## C", Syntax::headings(2..=2));
        assert_eq!(all.iter().map(|section| section.text).collect::<Vec<_>>(), ["a\r\n", "b \r\n", ""]);
        assert_eq!(all[1].lines().collect::<Vec<_>>(), [Line { number: 3, text: "b", raw: "b " }]);
    }
}
