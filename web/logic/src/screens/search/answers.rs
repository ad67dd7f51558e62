//! Short answers: passages that are written for search, each of which borrows the run of a card.
//!
//! `tutorials/search/{en,zh}.md` has one section for each: `### Question {#name}`, a line with a link to the card, and
//! the answer.

use crate::address::{Address, Place};
use crate::i18n::Lang;
use kraftscope_messages::catalog::{Passage, PassageRun};
use kraftscope_tutorials::PageLink;
use kraftscope_tutorials::markdown::{self, Section, Syntax};

/// What precedes an answer's name in `questions.txt`.
const KEY_PREFIX: &str = "answer ";

pub(super) fn file(lang: Lang) -> String {
    format!("search/{}.md", lang.of_lessons().tag())
}

pub(super) fn is_short_answer(passage: &Passage) -> bool {
    passage.key.starts_with(KEY_PREFIX)
}

/// Whether a short answer leaves the cluster's address out of a command that needs it.
pub(super) fn omits_address(passage: &Passage) -> bool {
    const COMPLETE: [&str; 3] = ["--bootstrap-server", "--version", "kafka-dump-log"];
    let is_short = |code: &str| code.contains(".sh --") && !COMPLETE.iter().any(|word| code.contains(word));
    is_short_answer(passage) && passage.paragraphs.iter().flat_map(|(text, _)| text.split('`')).any(is_short)
}

/// The answers in a [`file()`]. A test checks that each of them links to one of the `cards`.
pub(super) fn read(text: &str, cards: &[Passage]) -> Vec<Passage> {
    let sections = markdown::sections(text, Syntax::headings(2..=3));
    sections.iter().filter_map(|section| answer(section, cards)).collect()
}

fn answer(section: &Section<'_>, cards: &[Passage]) -> Option<Passage> {
    let (question, name) = section.title.strip_suffix('}')?.rsplit_once(" {#")?;
    let (link, text) = section.text.trim().split_once('\n')?;
    let address = Address::read(PageLink::find(link)?.fragment)?.ok()?;
    let Place::Passage(source, number) = address.place else { return None };
    let run = PassageRun::Card(source, number);
    let card = cards.iter().find(|card| card.run == run)?;
    Some(Passage {
        key: format!("{KEY_PREFIX}{name}"),
        kind: card.kind.clone(),
        source: String::new(),
        title: question.to_owned(),
        other_titles: Vec::new(),
        // As a single paragraph, it is never cut.
        paragraphs: vec![(text.trim().to_owned(), 1.0)],
        run,
        plays: card.plays,
    })
}
