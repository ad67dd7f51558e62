//! The body of a page: headings, prose, questions and figures, in the order in which they are added.

use crate::figure::Figure;
use crate::prose::{Prose, anchor};
use kraftscope_scenes::clip::ClipSource;
use kraftscope_tutorials::Block;
use kraftscope_words::Lang;
use maud::{Html, Output, ToHtml, html};

/// A page's body.
#[derive(Debug)]
pub(crate) struct Body {
    pub(crate) lang: Lang,
    pub(crate) headings: Vec<Heading>,
    pub(crate) figures: Vec<Figure>,
    pub(crate) prose: Prose,
    parts: Vec<Html>,
}

/// An entry of the table of contents.
#[derive(Debug)]
pub(crate) struct Heading {
    pub(crate) anchor: String,
    pub(crate) text: Html,
}

impl Body {
    pub(crate) fn new(lang: Lang) -> Result<Body, String> {
        Ok(Body {
            lang,
            headings: Vec::new(),
            figures: Vec::new(),
            prose: Prose::new(lang)?,
            parts: Vec::new(),
        })
    }

    pub(crate) fn push(&mut self, part: Html) {
        self.parts.push(part);
    }

    pub(crate) fn heading(&mut self, text: impl ToHtml, english: &str) {
        let mut anchor = anchor(english);
        if self.headings.iter().any(|heading| heading.anchor == anchor) {
            anchor = format!("{anchor}-{}", self.headings.len() + 1);
        }
        self.heading_at(text, anchor, &[]);
    }

    /// A heading with this anchor. The aliases lead to it too.
    pub(crate) fn heading_at(&mut self, text: impl ToHtml, anchor: String, aliases: &[String]) {
        self.push(html! {
            h2 id=(anchor) {
                @for alias in aliases { span id=(alias) {} }
                a href={ "#" (anchor) } { (text) }
            }
        });
        self.headings.push(Heading { anchor, text: text.to_html() });
    }

    pub(crate) fn text(&mut self, blocks: &[Block]) {
        self.parts.push(self.prose.blocks(blocks));
    }

    /// Gives a figure its number. The caller places the markup.
    pub(crate) fn figure(
        &mut self,
        sources: &[ClipSource],
        header: &Html,
        has_question: bool,
    ) -> Result<Html, String> {
        let figure = Figure::new(sources, self.lang)?;
        let markup = figure.html(self.figures.len() + 1, header, has_question);
        self.figures.push(figure);
        Ok(markup)
    }
}

impl ToHtml for Body {
    fn append_html_to(&self, output: &mut Output) {
        for part in &self.parts {
            output.push(part);
            output.push("\n");
        }
    }
}
