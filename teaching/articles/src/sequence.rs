//! The sequence of a card's episode: a diagram, and a numbered list for phones and screen readers.

use crate::figure::shapes;
use crate::strip::Layout;
use kraftscope_scenes::sequence::{self, Horizon, Options, Sequence};
use kraftscope_scenes::{Stage, svg};
use kraftscope_tutorials::Lesson;
use kraftscope_tutorials::card_names::CardNames;
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, tr};
use maud::{Html, html};

/// The articles that have a sequence, each with the name of the card that it follows.
const CARDS: [(&str, &str); 3] =
    [("high-watermark", "advance"), ("kraft-election", "vote"), ("questions", "fetch-rounds")];

/// The sequence that follows this card of an article's English text, if there is one.
pub(crate) fn after_card(
    article: &str,
    english: &Lesson,
    card: usize,
    lang: Lang,
) -> Result<Option<Html>, String> {
    let step = &english.cards[card];
    if !CARDS.iter().any(|&(page, name)| page == article && CardNames::of(page).find(name) == Some(card)) {
        return Ok(None);
    }
    let mut history = english.history(card)?;
    Lesson::play(&mut history, &step.script)?;
    let names = history.names();
    let (subject, _) = english.scene(card, &names)?;
    let words = Words { lang, mode: history.genesis().mode, topics: &names };
    let stage = Stage::new(words, subject, Layout::Wide.size());
    let episodes = sequence::episodes_until(&history, subject, history.event(), Horizon::Future);
    let episode = episodes.last().ok_or_else(|| format!("'{}' has no episode", step.title))?;
    Ok(Some(markup(&Sequence::new(&history, &stage, episode), lang)))
}

fn markup(sequence: &Sequence, lang: Lang) -> Html {
    let picture = sequence.draw(Layout::Wide.size(), Options::default()).picture;
    html! {
        section.sequence {
            p.figure-title { (tr(lang, "sequence.article")) }
            svg.sc-svg aria-hidden="true" viewBox=(svg::view_box(&picture)) { (shapes(&picture)) }
            div.steps {
                ol {
                    @for entry in sequence.entries(Options::default()) {
                        li {
                            @for line in &entry.lines { p { (line) } }
                            @for &index in &entry.changed { mark { (sequence.describe_value(&entry, index)) } " " }
                        }
                    }
                }
                p.why { (sequence.footnote) }
            }
        }
    }
}
