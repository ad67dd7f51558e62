//! Renders the prose of lessons and claims as HTML.

use crate::platform::keyboard::undo_dismissal;
use kraftscope_tutorials::{Block, Figure, Inline, PageLink, Term, places};
use std::cell::RefCell;
use yew::prelude::*;

/// The length of the longest code that stays on one line, such as `orders-0`.
const MAX_UNBROKEN_CODE: usize = 16;

/// Renders styled text.
pub(crate) fn runs(all: &[Inline]) -> Html {
    ProseRenderer::default().runs(all)
}

/// Paragraphs and lists.
pub(crate) fn blocks(all: &[Block]) -> Html {
    ProseRenderer::default().blocks(all)
}

/// Renders prose, filling in figures from the run and defining glossary terms on first use.
#[derive(Debug, Default)]
pub(crate) struct ProseRenderer<'a> {
    /// The glossary terms.
    pub terms: &'a [Term],
    /// The values of placeholders such as `{hw orders-0}`.
    pub figures: &'a [Figure],
    /// The terms that have already been defined.
    explained: RefCell<Vec<usize>>,
    /// The `target` of links.
    link_target: Option<&'static str>,
    /// The tag of the prose's language, if the page has another.
    language: Option<&'static str>,
}

impl<'a> ProseRenderer<'a> {
    /// Creates a renderer with these terms and figures.
    pub(crate) fn new(terms: &'a [Term], figures: &'a [Figure]) -> ProseRenderer<'a> {
        ProseRenderer { terms, figures, explained: RefCell::default(), link_target: None, language: None }
    }

    /// A renderer for a presentation. Its links open a new tab, so that the class and the speaker's window stay open.
    pub(crate) fn presenting(figures: &'a [Figure]) -> ProseRenderer<'a> {
        ProseRenderer { link_target: Some("_blank"), ..ProseRenderer::new(&[], figures) }
    }

    /// Marks the prose with this language tag, so that a screen reader changes its voice.
    pub(crate) fn written_in(self, language: Option<&'static str>) -> ProseRenderer<'a> {
        ProseRenderer { language, ..self }
    }

    /// The same renderer without definitions.
    pub(crate) fn without_terms(&self) -> ProseRenderer<'a> {
        ProseRenderer { terms: &[], explained: RefCell::default(), ..*self }
    }

    /// Renders styled text.
    pub(crate) fn runs(&self, all: &[Inline]) -> Html {
        let runs = html! { <>{ for all.iter().map(|run| self.run(run)) }</> };
        match self.language {
            Some(lang) => html! { <span {lang}>{ runs }</span> },
            None => runs,
        }
    }

    /// Paragraphs and lists.
    pub(crate) fn blocks(&self, all: &[Block]) -> Html {
        let block = |(i, block): (usize, &Block)| match block {
            Block::Paragraph(text) => html! { <p key={i}>{ self.runs(text) }</p> },
            Block::List(items) => html! {
                <ul key={i} class="bullets">{ for items.iter().map(|item| html! { <li>{ self.runs(item) }</li> }) }</ul>
            },
        };
        html! { <>{ for all.iter().enumerate().map(block) }</> }
    }

    fn run(&self, run: &Inline) -> Html {
        let run = run.filled(self.figures);
        let text = run.text();
        match &run {
            Inline::Text(_) => self.linked(text),
            Inline::Strong(_) => html! { <strong>{ self.explained(text) }</strong> },
            Inline::Emphasis(_) => html! { <em>{ self.explained(text) }</em> },
            Inline::Code(_) => {
                html! { <code class={classes!((text.len() <= MAX_UNBROKEN_CODE).then_some("is-short"))}>{ text.to_owned() }</code> }
            }
        }
    }

    fn linked(&self, mut text: &str) -> Html {
        let mut pieces = Vec::new();
        while let Some(link) = PageLink::find(text) {
            pieces.push(self.explained(link.before));
            let href = format!("#{}", link.fragment);
            pieces.push(html! { <a {href} target={self.link_target}>{ link.label.to_owned() }</a> });
            text = link.after;
        }
        pieces.push(self.explained(text));
        pieces.into_iter().collect()
    }

    /// Adds a definition to the first use of each glossary term.
    fn explained(&self, text: &str) -> Html {
        let mut pieces = Vec::new();
        let mut end = 0;
        for (from, to, term) in places(text, self.terms) {
            if self.explained.borrow().contains(&term) {
                continue;
            }
            self.explained.borrow_mut().push(term);
            pieces.push(html! { { text[end..from].to_owned() } });
            pieces.push(html! {
                <DefinedTerm word={text[from..to].to_owned()} meaning={self.terms[term].in_short()} />
            });
            end = to;
        }
        pieces.push(html! { { text[end..].to_owned() } });
        html! { <>{ for pieces }</> }
    }
}

#[derive(Debug, PartialEq, Properties)]
struct DefinedTermProps {
    word: String,
    meaning: String,
}

/// A term with its definition. That opens once the pointer moves on it, and not when new text appears under a resting one.
#[component]
fn DefinedTerm(DefinedTermProps { word, meaning }: &DefinedTermProps) -> Html {
    let pointed = use_state_eq(|| None::<String>);
    let point = |word: Option<String>| {
        let pointed = pointed.setter();
        move |_: MouseEvent| pointed.set(word.clone())
    };
    let class = classes!("term", (pointed.as_ref() == Some(word)).then_some("is-pointed"));
    html! {
        <span {class} tabindex="0" aria-description={meaning.clone()} onmousemove={point(Some(word.clone()))} onmouseleave={point(None)}
            onmouseenter={|event: MouseEvent| undo_dismissal(&event)}
            onfocus={|event: FocusEvent| undo_dismissal(&event)}>
            { word }<span class="term-tip" role="tooltip" aria-hidden="true" data-term={word.clone()}>{ meaning }</span>
        </span>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_presented_link_opens_a_new_tab() {
        let link = [Inline::Text("[Try it](#whiteboard=raft-figure-8)".into())];
        let renderers = [ProseRenderer::presenting(&[]), ProseRenderer::new(&[], &[])];
        assert_eq!(renderers.map(|it| format!("{:?}", it.runs(&link)).contains("_blank")), [true, false]);
    }
}
