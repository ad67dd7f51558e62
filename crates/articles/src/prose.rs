//! Writes prose in which terms look as they do in the figures, and link to the glossary on first use.

use kraftscope_scenes::{CROWN, HEART};
use kraftscope_tutorials::{Block, Run, Term, glossary, html_line, html_text, places};
use kraftscope_words::Lang;

/// The English terms that have a colour in the scenes, with their class in `article.css` and their symbol.
const LOOKS: [(&str, &str, Option<&str>); 11] = [
    ("leader", "lead", Some("crown")),
    ("in sync", "ok", Some("frame")),
    ("ISR", "ok", Some("frame")),
    ("high watermark", "ink", Some("bar")),
    ("heartbeat", "heart", Some("heart")),
    ("controller", "heart", None),
    ("active controller", "heart", None),
    ("producer", "producer", None),
    ("consumer", "consumer", None),
    ("fenced", "bad", None),
    ("ELR", "lead", None),
];

/// The symbols that [`LOOKS`] refers to.
pub(crate) fn symbols() -> String {
    let frame = "M-8-9H8Q12-9 12-5V5Q12 9 8 9H-8Q-12 9-12 5V-5Q-12-9-8-9ZM-9-6V6H9V-6Z";
    let all = [("crown", CROWN), ("heart", HEART), ("frame", frame), ("bar", "M-2-12H2V12H-2Z")];
    let symbol = |(name, path)| {
        format!("<symbol id=\"symbol-{name}\" viewBox=\"-12 -12 24 24\"><path d=\"{path}\"/></symbol>")
    };
    all.map(symbol).concat()
}

/// A heading's anchor. It is made from the English heading, so that it is the same in every language.
pub(crate) fn anchor(english: &str) -> String {
    let words = english.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '\'');
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    words.join("-").replace('\'', "").to_ascii_lowercase()
}

/// The text without its styles.
pub(crate) fn plain(blocks: &[Block]) -> String {
    let block = |block: &Block| block.runs().map(Run::text).collect::<String>();
    blocks.iter().map(block).collect::<Vec<_>>().join(" ")
}

/// The prose of one page.
#[derive(Debug)]
pub(crate) struct Prose {
    /// The glossary.
    pub(crate) terms: Vec<Term>,
    /// The English name of each term.
    pub(crate) english: Vec<String>,
    /// The terms that have been linked.
    linked: Vec<usize>,
}

impl Prose {
    pub(crate) fn new(lang: Lang) -> Result<Prose, String> {
        let read = |lang| glossary(lang).map_err(|error| format!("the glossary: {error}"));
        let english = read(Lang::English)?.into_iter().map(|term| term.name).collect();
        Ok(Prose { terms: read(lang)?, english, linked: Vec::new() })
    }

    pub(crate) fn blocks(&mut self, blocks: &[Block]) -> String {
        let block = |block: &Block| match block {
            Block::Paragraph(runs) => format!("<p>{}</p>\n", self.line(runs)),
            Block::List(items) => {
                let items: String =
                    items.iter().map(|item| format!("<li>{}</li>", self.line(item))).collect();
                format!("<ul>{items}</ul>\n")
            }
        };
        blocks.iter().map(block).collect()
    }

    /// One paragraph. A term has its colour only once in it, because more would make it hard to read.
    pub(crate) fn line(&mut self, runs: &[Run]) -> String {
        let mut coloured = Vec::new();
        let run = |run: &Run| match run {
            Run::Text(text) => self.terms_in(text, &mut coloured),
            Run::Strong(text) => format!("<strong>{}</strong>", self.terms_in(text, &mut coloured)),
            Run::Emphasis(_) | Run::Code(_) => html_line(std::slice::from_ref(run)),
        };
        runs.iter().map(run).collect()
    }

    fn terms_in(&mut self, text: &str, coloured: &mut Vec<usize>) -> String {
        let (mut html, mut end) = (String::new(), 0);
        for (from, to, term) in places(text, &self.terms) {
            let mut word = html_text(&text[from..to]);
            let look = LOOKS.iter().find(|look| look.0 == self.english[term] && !coloured.contains(&term));
            if let Some((_, class, symbol)) = look {
                coloured.push(term);
                let symbol =
                    symbol.map(|it| format!("<svg aria-hidden=\"true\"><use href=\"#symbol-{it}\"/></svg>"));
                word = format!("<span class=\"term is-{class}\">{}{word}</span>", symbol.unwrap_or_default());
            }
            if !self.linked.contains(&term) {
                self.linked.push(term);
                let (anchor, meaning) =
                    (anchor(&self.english[term]), html_text(&self.terms[term].in_short()));
                word = format!(
                    "<a class=\"defined\" href=\"glossary.html#{anchor}\" title=\"{meaning}\">{word}</a>"
                );
            }
            html += &(html_text(&text[end..from]) + &word);
            end = to;
        }
        html + &html_text(&text[end..])
    }
}
