//! Writes prose in which terms look as they do in the figures, and link to the glossary on first use.

use crate::document::ROOT;
use kraftscope_scenes::{CROWN, HEART};
use kraftscope_tutorials::{Block, Inline, PageLink, Term, glossary, html_line, places, without_links};
use kraftscope_words::Lang;
use maud::{Html, html};

/// The English terms that have a colour in the scenes, with their class in `article.css` and their symbol.
const TERM_STYLES: [(&str, &str, Option<&str>); 11] = [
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
    ("ELR", "warning", None),
];

/// The symbols that [`TERM_STYLES`] refers to.
pub(crate) fn symbols() -> Html {
    let frame = "M-8-9H8Q12-9 12-5V5Q12 9 8 9H-8Q-12 9-12 5V-5Q-12-9-8-9ZM-9-6V6H9V-6Z";
    let all = [("crown", CROWN), ("heart", HEART), ("frame", frame), ("bar", "M-2-12H2V12H-2Z")];
    html! {
        @for (name, outline) in all {
            symbol id={ "symbol-" (name) } viewBox="-12 -12 24 24" { path d=(outline) {} }
        }
    }
}

/// A line with its inline styles, in which terms are not marked.
pub(crate) fn styled(runs: &[Inline]) -> Html {
    Html::from_already_escaped(html_line(runs))
}

/// A heading's anchor. It is made from the English heading, so that it is the same in every language.
pub(crate) fn anchor(english: &str) -> String {
    let words = english.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '\'');
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    words.join("-").replace('\'', "").to_ascii_lowercase()
}

/// The text without its styles.
pub(crate) fn plain(blocks: &[Block]) -> String {
    let block = |block: &Block| block.runs().map(|run| without_links(run.text())).collect::<String>();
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
    lang: Lang,
}

impl Prose {
    pub(crate) fn new(lang: Lang) -> Result<Prose, String> {
        let read = |lang| glossary(lang).map_err(|error| format!("the glossary: {error}"));
        let english = read(Lang::English)?.into_iter().map(|term| term.name).collect();
        Ok(Prose { terms: read(lang)?, english, linked: Vec::new(), lang })
    }

    pub(crate) fn blocks(&mut self, blocks: &[Block]) -> Html {
        html! {
            @for block in blocks {
                @match block {
                    Block::Paragraph(runs) => { p { (self.line(runs)) } }
                    Block::List(items) => { ul { @for item in items { li { (self.line(item)) } } } }
                }
                "\n"
            }
        }
    }

    /// One paragraph. A term has its colour only once in it, because more would make it hard to read.
    fn line(&mut self, runs: &[Inline]) -> Html {
        let mut coloured = Vec::new();
        html! {
            @for run in runs {
                @match run {
                    Inline::Text(text) => { (self.text_with_links(text, &mut coloured)) }
                    Inline::Strong(text) => { strong { (self.mark_terms(text, &mut coloured)) } }
                    Inline::Emphasis(text) => { em { (text) } }
                    Inline::Code(text) => { code { (text) } }
                }
            }
        }
    }

    /// Text in which `[label](https://…)` links to a source, and `[label](#…)` to the simulator.
    fn text_with_links(&mut self, text: &str, coloured: &mut Vec<usize>) -> Html {
        if let Some(link) = PageLink::find(text) {
            return html! {
                (self.text_with_links(link.before, coloured))
                a href={ (ROOT) "#" (link.fragment) "&lang=" (self.lang.tag()) } { (link.label) }
                (self.text_with_links(link.after, coloured))
            };
        }
        if let Some((start, end)) = text.split_once("](https://")
            && let Some((before, label)) = start.rsplit_once('[')
            && let Some((address, after)) = end.split_once(')')
        {
            return html! {
                (self.mark_terms(before, coloured))
                a href={ "https://" (address) } rel="noreferrer" { (label) }
                (self.text_with_links(after, coloured))
            };
        }
        self.mark_terms(text, coloured)
    }

    fn mark_terms(&mut self, text: &str, coloured: &mut Vec<usize>) -> Html {
        let mut parts = Vec::new();
        let mut end = 0;
        for (from, to, term) in places(text, &self.terms) {
            let word = self.colour_once(term, &text[from..to], coloured);
            parts.push(html! { (text[end..from]) (self.link_once(term, word)) });
            end = to;
        }
        html! { @for part in parts { (part) } (text[end..]) }
    }

    fn colour_once(&self, term: usize, word: &str, coloured: &mut Vec<usize>) -> Html {
        match TERM_STYLES.iter().find(|(name, ..)| *name == self.english[term]) {
            Some((_, class, symbol)) if !coloured.contains(&term) => {
                coloured.push(term);
                html! {
                    span class={ "term is-" (class) } {
                        @if let Some(symbol) = symbol {
                            svg aria-hidden="true" { use href={ "#symbol-" (symbol) } {} }
                        }
                        (word)
                    }
                }
            }
            _ => html! { (word) },
        }
    }

    fn link_once(&mut self, term: usize, word: Html) -> Html {
        if self.linked.contains(&term) {
            return word;
        }
        self.linked.push(term);
        let url = format!("glossary.html#{}", anchor(&self.english[term]));
        html! { a.defined href=(url) title=(self.terms[term].in_short()) { (word) } }
    }
}
