//! Loads the passages and the vocabulary, and indexes them.

use super::results::Row;
use super::{answers, material};
use crate::i18n::Lang;
use crate::model::coursework::challenges_file;
use crate::screens::{Client, Context};
use kraftscope_core::short::ShortMap;
use kraftscope_messages::catalog::{Passage, PassageKind};
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_ranking::{Analyzer, Document, Index, lists};
use kraftscope_tutorials::card_names::CardNames;
use std::rc::Rc;

const VOCABULARY: &str = "search/vocabulary.txt";
const UNCOVERED: &str = "search/uncovered.txt";
pub(super) const QUESTIONS: &str = "search/questions.txt";
pub(super) const EXAMPLES: &str = "search/examples.txt";

/// The texts in the page's language, as far as they have arrived.
#[derive(Debug, Default)]
pub(super) struct Loader {
    /// The language that was requested.
    lang: Option<Lang>,
    arrived: Option<Result<Vec<Passage>, ()>>,
    pub(super) has_failed: bool,
    pub(super) material: Vec<Row>,
    pub(super) library: Option<Library>,
}

/// The indexed texts.
#[derive(Debug)]
pub(super) struct Library {
    pub(super) analyzer: Analyzer,
    pub(super) passages: Vec<Passage>,
    pub(super) passage_index: Index,
    pub(super) material_index: Index,
    /// The phrases of `questions.txt`.
    subjects: Vec<String>,
}

impl Loader {
    /// Starts the downloads, unless that has been done.
    pub(super) fn request(&mut self, cx: &mut Context<'_>) {
        let lang = cx.model.lang;
        if self.lang != Some(lang) {
            *self = Loader { lang: Some(lang), material: material::built_in(lang), ..Loader::default() };
            cx.ask(Client::Passages, Request::Passages(lang.of_lessons()));
            files(cx);
        }
    }

    pub(super) const fn is_requested(&self) -> bool {
        self.lang.is_some()
    }

    pub(super) fn receive(&mut self, response: Response) {
        self.arrived =
            Some(if let Ok(Reply::Passages(passages)) = response { Ok(passages) } else { Err(()) });
    }

    /// Lets the next search try again.
    pub(super) fn forget_failure(&mut self) {
        if self.has_failed || matches!(self.arrived, Some(Err(()))) {
            *self = Loader::default();
        }
    }

    /// Builds the index once everything has arrived. Returns whether earlier results are out of date.
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) -> bool {
        if self.lang != Some(cx.model.lang) {
            self.request(cx);
            return true;
        }
        if self.arrived.is_none() {
            return false;
        }
        let [
            Some(vocabulary),
            Some(uncovered),
            Some(questions),
            Some(examples),
            Some(short_answers),
            Some(_),
        ] = files(cx)
        else {
            return false;
        };
        self.material.extend(material::challenges(cx.model));
        let index = |mut passages: Vec<Passage>| {
            passages.extend(answers::read(&short_answers, &passages));
            let analyzer = Analyzer::new(&vocabulary, &uncovered);
            Library::new(passages, &self.material, analyzer, &questions, &examples)
        };
        self.library = self.arrived.take().and_then(Result::ok).map(index);
        self.has_failed = self.library.is_none();
        true
    }
}

fn files(cx: &mut Context<'_>) -> [Option<Rc<str>>; 6] {
    let challenges = challenges_file(cx.model.lang);
    [VOCABULARY, UNCOVERED, QUESTIONS, EXAMPLES, &answers::file(cx.model.lang), &challenges]
        .map(|file| cx.text(file))
}

/// The passage that a line of `questions.txt` belongs to, which may be a card that has replaced the named one.
pub(super) fn current_key(key: &str) -> String {
    let of_card = key.split_once(' ').and_then(|(source, card)| {
        let names = CardNames::of(source);
        Some(format!("{source} {}", names.label(names.find(card)?)))
    });
    of_card.unwrap_or_else(|| key.to_owned())
}

/// The lists of a file, by the key of their passage.
fn by_passage(file: &str) -> ShortMap<String, Vec<&str>> {
    let mut phrases: ShortMap<String, Vec<&str>> = ShortMap::new();
    for (key, list) in lists(file) {
        phrases.entry(current_key(key)).or_default().extend(list);
    }
    phrases
}

impl Library {
    fn new(
        passages: Vec<Passage>,
        material: &[Row],
        mut analyzer: Analyzer,
        questions: &str,
        examples: &str,
    ) -> Library {
        let phrases = by_passage(questions);
        let examples = by_passage(examples);
        let asked = |key: &str| phrases.get(key).cloned().unwrap_or_default();
        let mut documents = Vec::new();
        let mut answered = Vec::new();
        for passage in &passages {
            let mut headings = asked(&passage.key);
            headings.extend(passage.other_titles.iter().chain([&passage.title]).map(String::as_str));
            let with_headings = examples.get(&passage.key).map(|list| [&list[..], &headings].concat());
            answered.push(with_headings.unwrap_or_default());
            documents.push(Document {
                source: &passage.source,
                headings,
                paragraphs: passage
                    .paragraphs
                    .iter()
                    .map(|(text, weight)| (text.as_str(), *weight))
                    .collect(),
                is_definition: passage.kind == PassageKind::Term,
            });
        }
        let passage_index = Index::new(&documents, &mut analyzer).with_examples(&answered, &mut analyzer);
        let mut titles = Vec::new();
        for row in material {
            let mut headings = asked(&row.place().map(ToString::to_string).unwrap_or_default());
            headings.push(&row.title);
            let paragraphs = row.text.iter().map(|text| (text.as_str(), 1.0)).collect();
            titles.push(Document { source: &row.kind, headings, paragraphs, is_definition: false });
        }
        let material_index = Index::new(&titles, &mut analyzer);
        let subjects = phrases.values().flatten().map(|phrase| (*phrase).to_owned()).collect();
        Library { analyzer, passages, passage_index, material_index, subjects }
    }

    /// Whether these very words are a term of the glossary.
    pub(super) fn is_term(&self, words: &str) -> bool {
        let terms = self.passages.iter().filter(|passage| passage.kind == PassageKind::Term);
        terms
            .flat_map(|term| term.other_titles.iter().chain([&term.title]))
            .any(|name| name.eq_ignore_ascii_case(words))
    }

    /// Whether a passage is known to answer these very words.
    pub(super) fn is_subject(&self, words: &str) -> bool {
        self.subjects.iter().any(|subject| subject.eq_ignore_ascii_case(words))
    }
}
