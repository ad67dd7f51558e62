//! Prose as plain data: paragraphs and lists made of runs of text. The web app turns them into elements.
//!
//! Only the subset of Markdown that lessons use is parsed: paragraphs, lists with `- `, `**strong**`, `*emphasis*` and
//! `` `code` ``. A full Markdown parser would change how stored lessons are read.

/// A piece of text in one style.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Inline {
    /// Plain text.
    Text(String),
    /// Bold text.
    Strong(String),
    /// Emphasized text.
    Emphasis(String),
    /// Code, such as a Kafka identifier.
    Code(String),
}

impl Inline {
    /// The text without its style.
    pub fn text(&self) -> &str {
        match self {
            Inline::Text(text) | Inline::Strong(text) | Inline::Emphasis(text) | Inline::Code(text) => text,
        }
    }
}

/// A block of prose.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Block {
    /// A paragraph.
    Paragraph(Vec<Inline>),
    /// Items of a list.
    List(Vec<Vec<Inline>>),
}

impl Block {
    /// All runs of text in the block.
    pub fn runs(&self) -> impl Iterator<Item = &Inline> {
        let (line, items): (&[Inline], &[Vec<Inline>]) = match self {
            Block::Paragraph(line) => (line, &[]),
            Block::List(items) => (&[], items),
        };
        line.iter().chain(items.iter().flatten())
    }
}

/// Parses blocks separated by blank lines. A block whose lines begin with `- ` is a list.
pub fn read(markdown: &str) -> Vec<Block> {
    let mut blocks = Vec::new();
    let mut open: Vec<&str> = Vec::new();
    for line in markdown.lines().chain([""]) {
        if !line.trim().is_empty() {
            open.push(line.trim());
        } else if !open.is_empty() {
            blocks.push(block(&open));
            open.clear();
        }
    }
    blocks
}

fn block(lines: &[&str]) -> Block {
    if !lines[0].starts_with("- ") {
        return Block::Paragraph(line(&lines.join(" ")));
    }
    let mut items: Vec<String> = Vec::new();
    for text in lines {
        match (text.strip_prefix("- "), items.last_mut()) {
            (Some(item), _) => items.push(item.to_string()),
            (None, Some(last)) => {
                last.push(' ');
                last.push_str(text);
            }
            (None, None) => {}
        }
    }
    Block::List(items.iter().map(|item| line(item)).collect())
}

type Style = fn(String) -> Inline;

/// The inline delimiters; `**` must come before `*`.
const MARKS: [(&str, Style); 3] = [("`", Inline::Code), ("**", Inline::Strong), ("*", Inline::Emphasis)];

/// Parses one line into runs. An unmatched delimiter is plain text.
pub(crate) fn line(markdown: &str) -> Vec<Inline> {
    let mut runs = Vec::new();
    let mut plain = String::new();
    let mut rest = markdown;
    while let Some(first) = rest.chars().next() {
        let marked = MARKS.iter().find_map(|(mark, style)| {
            let (inner, after) = rest.strip_prefix(mark)?.split_once(mark)?;
            (!inner.is_empty()).then(|| (style(inner.to_string()), after))
        });
        match marked {
            Some((run, after)) => {
                if !plain.is_empty() {
                    runs.push(Inline::Text(std::mem::take(&mut plain)));
                }
                runs.push(run);
                rest = after;
            }
            None => {
                plain.push(first);
                rest = &rest[first.len_utf8()..];
            }
        }
    }
    if !plain.is_empty() {
        runs.push(Inline::Text(plain));
    }
    runs
}

/// A link to a place in the page, such as `[figure 8](#whiteboard=raft-figure-8)`, within a [`Inline::Text`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PageLink<'a> {
    /// The text before the link.
    pub before: &'a str,
    /// The words that are shown.
    pub label: &'a str,
    /// The address, without its `#`.
    pub fragment: &'a str,
    /// The text after the link.
    pub after: &'a str,
}

impl PageLink<'_> {
    /// The first link in a text.
    pub fn find(text: &str) -> Option<PageLink<'_>> {
        let (start, end) = text.split_once("](#")?;
        let (before, label) = start.rsplit_once('[')?;
        let (fragment, after) = end.split_once(')')?;
        Some(PageLink { before, label, fragment, after })
    }
}

/// The text with only the label of each [`PageLink`].
pub fn without_links(mut text: &str) -> String {
    let mut plain = String::new();
    while let Some(link) = PageLink::find(text) {
        plain.extend([link.before, link.label]);
        text = link.after;
    }
    plain + text
}

/// The first sentence of a text, or the first item if it starts with a list.
pub fn first_sentence(text: &[Block]) -> Vec<Inline> {
    let line = match text.first() {
        Some(Block::Paragraph(line)) => line.as_slice(),
        Some(Block::List(items)) => items.first().map_or(&[][..], Vec::as_slice),
        None => &[],
    };
    let mut sentence = Vec::new();
    for run in line {
        let end = end_of_sentence(run.text());
        match (run, end) {
            (Inline::Text(text), Some(end)) => sentence.push(Inline::Text(text[..end].to_owned())),
            _ => sentence.push(run.clone()),
        }
        if end.is_some() {
            break;
        }
    }
    sentence
}

/// The position just after the end of the first sentence. A decimal point does not end a sentence.
fn end_of_sentence(text: &str) -> Option<usize> {
    text.char_indices().find_map(|(at, mark)| {
        let after = &text[at + mark.len_utf8()..];
        let ends = match mark {
            '。' | '！' | '？' => true,
            '.' | '!' | '?' => after.is_empty() || after.starts_with(char::is_whitespace),
            _ => false,
        };
        ends.then_some(at + mark.len_utf8())
    })
}

/// Whether the line is only a link to a translation. Such links are for readers of the Markdown file and are not shown
/// in the web app.
pub(crate) fn is_translation(line: &str) -> bool {
    let target = line.strip_prefix('[').and_then(|rest| rest.split_once("](")).map(|(_, target)| target);
    target.is_some_and(|target| target.len() == "en.md)".len() && target.ends_with(".md)"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(words: &str) -> Inline {
        Inline::Text(words.to_string())
    }

    #[test]
    fn delimiters_style_their_text() {
        let runs = line("the **leader** of `orders-0` *pushes* nothing");
        let expected = [
            text("the "),
            Inline::Strong("leader".into()),
            text(" of "),
            Inline::Code("orders-0".into()),
            text(" "),
            Inline::Emphasis("pushes".into()),
            text(" nothing"),
        ];
        assert_eq!(runs, expected);
    }

    #[test]
    fn a_first_sentence_keeps_its_styles_and_its_numbers() {
        let sentence = |markdown: &str| first_sentence(&read(markdown));
        assert_eq!(
            sentence("After 2.5 s **it** ends. Then more."),
            [text("After 2.5 s "), Inline::Strong("it".into()), text(" ends.")]
        );
        assert_eq!(
            sentence("代理**停止**了。然后"),
            [text("代理"), Inline::Strong("停止".into()), text("了。")]
        );
        assert_eq!(sentence("- one\n- two"), [text("one")]);
        assert_eq!(sentence(""), []);
    }

    #[test]
    fn only_an_address_within_the_page_is_a_link() {
        assert_eq!(PageLink::find("[1] and [a lab](#labs).").map(|link| link.fragment), Some("labs"));
        assert_eq!(without_links("[a](#home), [b](#teach), [c](c.md), [d](#"), "a, b, [c](c.md), [d](#");
    }

    #[test]
    fn an_unmatched_delimiter_is_plain_text() {
        assert_eq!(line("2 * 3 is `6"), [text("2 * 3 is `6")]);
        assert_eq!(line("日志**末端**。"), [text("日志"), Inline::Strong("末端".into()), text("。")]);
    }

    #[test]
    fn blank_lines_separate_blocks_and_lists_keep_their_items() {
        let blocks = read("one\ntwo\n\n- a\n  b\n- c\n");
        let list = Block::List(vec![vec![text("a b")], vec![text("c")]]);
        assert_eq!(blocks, [Block::Paragraph(vec![text("one two")]), list]);
    }
}
