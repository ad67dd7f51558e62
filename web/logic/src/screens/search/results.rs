//! Merges passages, exercises and commands into one list.
//!
//! A command or an exercise that the words name comes first, unless they are also a term. Then come three passages, the
//! related exercises and commands, and further passages. The three look alike unless the first clearly wins.

use super::answers::{is_short_answer, omits_address};
use super::label::{Fit, Label, Pattern};
use super::library::{Library, Loader};
use crate::activities::lesson::LessonState;
use crate::activities::lesson::passage::is_withheld;
use crate::activities::open::Open;
use crate::address::{Page, Place};
use crate::counts::count;
use crate::i18n::{Lang, t, tr};
use crate::model::{ActMsg, Model, Msg};
use kraftscope_core::normalise::fold;
use kraftscope_messages::catalog::{PassageKind, PassageRun};
use kraftscope_ranking::{Hit, Query};

/// How much of a query is searched for.
pub(super) const MAX_QUERY_CHARS: usize = 300;
const MAX_ROWS: usize = 14;
const MAX_LEADING_ROWS: usize = 8;
const FIRST_PASSAGES: usize = 3;
const MAX_PASSAGES: usize = 5;
/// Some hits may be withheld, or be of another kind than was asked for.
const MAX_HITS: usize = 40;
const MAX_RELATED: usize = 3;
/// The length of a possible answer's text and of any other's, in Latin letters.
const ANSWER_COLUMNS: usize = 560;
const EXCERPT_COLUMNS: usize = 380;

/// What a search has found.
#[derive(Debug, Default, PartialEq)]
pub struct Results {
    pub(super) rows: Vec<Row>,
    /// The row of the best passage, if it clearly wins.
    pub(super) answer: Option<usize>,
    /// The test id and the text of each remark above the rows.
    pub remarks: Vec<(&'static str, String)>,
}

/// One result.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// What it is, such as "Drill". A command has none.
    pub kind: String,
    /// The name of a claim's verdict.
    pub verdict: Option<String>,
    /// The title of a passage's lesson or article, or a hint for a short answer's commands.
    pub source: String,
    pub title: String,
    /// Paragraphs in Markdown.
    pub text: Vec<String>,
    pub run: Option<PassageRun>,
    /// The text key of the button that opens the run.
    pub run_label: &'static str,
    pub(super) target: Target,
    pub(super) label: Label,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Target {
    Link(Place),
    Command(Msg),
}

impl Row {
    pub(super) fn new(kind: String, title: String, target: Target) -> Row {
        let label = Label::of(&format!("{kind} {title}"));
        Row {
            kind,
            verdict: None,
            source: String::new(),
            title,
            text: Vec::new(),
            run: None,
            run_label: "search.show",
            target,
            label,
        }
    }

    pub(super) fn command(title: String, msg: impl Into<Msg>) -> Row {
        Row::new(String::new(), title, Target::Command(msg.into()))
    }

    pub fn place(&self) -> Option<&Place> {
        if let Target::Link(place) = &self.target { Some(place) } else { None }
    }

    /// Where its link leads. A link must not change a run, so a command's link only searches for the command.
    pub fn address(&self) -> Place {
        match &self.target {
            Target::Link(place) => place.clone(),
            Target::Command(Msg::Act(ActMsg::Line(line))) => Place::Page(Page::search(line)),
            Target::Command(_) => Place::Page(Page::search(&self.title)),
        }
    }

    pub fn msg(&self) -> Msg {
        match &self.target {
            Target::Link(place) => place.clone().open(),
            Target::Command(msg) => msg.clone(),
        }
    }
}

impl Results {
    fn add<'a>(&mut self, rows: impl IntoIterator<Item = &'a Row>) {
        for row in rows {
            let is_new = |known: &Row| known.title != row.title || known.target != row.target;
            if self.rows.len() < MAX_ROWS && self.rows.iter().all(is_new) {
                self.rows.push(row.clone());
            }
        }
    }
}

/// What the indexes have found.
#[derive(Default)]
struct Ranked<'a> {
    passages: Vec<Row>,
    related: Vec<&'a Row>,
    best: Option<Hit>,
    uncovered: Option<String>,
    has_withheld: bool,
}

/// Everything that a box searches.
pub(super) struct Sources<'a> {
    pub(super) model: &'a Model,
    pub(super) loader: &'a Loader,
    pub(super) commands: &'a [Row],
    pub(super) is_dialog: bool,
}

impl Sources<'_> {
    pub(super) fn search(&self, text: &str) -> Results {
        let lang = self.model.lang;
        let mut results = Results::default();
        let text = text.trim();
        if text.is_empty() {
            if self.is_dialog {
                // A page has no cluster to command.
                results.add(if self.model.page.is_some() {
                    &self.loader.material[..]
                } else {
                    self.commands
                });
            }
            return results;
        }
        let words: String = text.chars().take(MAX_QUERY_CHARS).collect();
        if self.model.session.read(text).is_ok() {
            let title = t(lang, "search.line", &[("line", text.to_owned())]);
            results.rows.push(Row::command(title, ActMsg::Line(text.to_owned())));
        } else if words.len() < text.len() {
            results.remarks.push(("search-cut", count(lang, "search.cut", MAX_QUERY_CHARS)));
        }
        let ranked =
            self.loader.library.as_ref().map(|library| self.rank(library, &words)).unwrap_or_default();
        let (leading, others) = self.by_label(&words);
        results.add(leading.iter().copied().take(MAX_LEADING_ROWS));
        let is_named = !results.rows.is_empty();
        let is_answered = ranked.best.is_some_and(|best| best.is_answer);
        results.answer = is_answered.then_some(results.rows.len());
        results.add(ranked.passages.iter().take(FIRST_PASSAGES));
        results.add(ranked.related.iter().copied());
        results.add(others.iter().copied().take(MAX_RELATED));
        results.add(ranked.passages.iter().chain(leading).chain(others));
        if ranked.has_withheld {
            results.remarks.push(("search-withheld", tr(lang, "search.withheld")));
        }
        let is_close = ranked.best.is_some_and(|best| best.is_close);
        if (!is_close || ranked.uncovered.is_some()) && !is_named {
            results.remarks.extend(self.what_is_missing(&ranked, results.rows.is_empty()));
        }
        results
    }

    /// The rows whose labels have all the words: those that come before the passages, and the others.
    fn by_label(&self, words: &str) -> (Vec<&Row>, Vec<&Row>) {
        let library = self.loader.library.as_ref();
        let is_term = library.is_some_and(|library| library.is_term(words));
        // "Leader election" asks about elections, although a command has these words too.
        let is_subject = library.is_some_and(|library| library.is_subject(words));
        let pattern = Pattern::of(words);
        let rows = self.commands.iter().chain(&self.loader.material);
        let found: Vec<(Fit, &Row)> = rows.filter_map(|row| Some((pattern.fit(&row.label)?, row))).collect();
        let is_only_match = found.len() == 1 && pattern.word_count() > 1;
        let mut leading = Vec::new();
        let mut others = Vec::new();
        for wanted in [Fit::Start, Fit::WholeWords, Fit::Beginnings] {
            for &(fit, row) in found.iter().filter(|(fit, _)| *fit == wanted) {
                let is_meant = match row.target {
                    // On *Learn*, "restart" is a subject rather than a list of commands.
                    Target::Command(_) => self.is_dialog || (fit == Fit::Start && found.len() <= MAX_RELATED),
                    Target::Link(_) => fit == Fit::Start || is_only_match || row.kind.is_empty(),
                };
                if is_meant && !is_term && (fit == Fit::Start || !is_subject) {
                    leading.push(row);
                } else {
                    others.push(row);
                }
            }
        }
        (leading, others)
    }

    fn rank(&self, library: &Library, words: &str) -> Ranked<'_> {
        let (is_wanted, words) = split_kind(words);
        let query = library.analyzer.query(&fold(words));
        let mut ranked = Ranked { uncovered: query.uncovered.clone(), ..Ranked::default() };
        for hit in library.passage_index.search(&query, MAX_HITS) {
            if !is_wanted(&library.passages[hit.document].kind) {
                continue;
            }
            if ranked.passages.len() == MAX_PASSAGES || (query.uncovered.is_some() && !hit.is_close) {
                continue;
            }
            let has_winner = ranked.best.is_some_and(|best| best.is_answer);
            let may_answer = !has_winner && ranked.passages.len() < FIRST_PASSAGES;
            let columns = if may_answer { ANSWER_COLUMNS } else { EXCERPT_COLUMNS };
            let row = self.passage_row(library, hit.document, &query, columns);
            if row.run.is_none() && library.passages[hit.document].kind != PassageKind::Term {
                ranked.has_withheld = true;
                continue;
            }
            ranked.best.get_or_insert(hit);
            ranked.passages.push(row);
        }
        for hit in library.material_index.search(&query, MAX_ROWS) {
            let row = &self.loader.material[hit.document];
            // The titles of the others are riddles, and to link one to a subject would be a hint.
            let has_subject = matches!(
                row.place(),
                Some(Place::Drill(..) | Place::Lab(..) | Place::Page(Page::Whiteboard(_)))
            );
            let is_related = hit.is_close && has_subject && query.uncovered.is_none();
            if is_related && ranked.related.iter().all(|known| known.kind != row.kind) {
                ranked.related.push(row);
            }
        }
        ranked
    }

    /// A passage's row. It has no run if that would give an answer away.
    fn passage_row(&self, library: &Library, index: usize, query: &Query, columns: usize) -> Row {
        let passage = &library.passages[index];
        let (key, verdict) = match &passage.kind {
            _ if is_short_answer(passage) => ("search.kind.answer".to_owned(), None),
            PassageKind::Lesson => ("homework.kind.lesson".to_owned(), None),
            PassageKind::Article => ("search.kind.article".to_owned(), None),
            PassageKind::Term => ("search.kind.term".to_owned(), None),
            PassageKind::Claim(verdict) => (format!("search.claim.{verdict}"), Some(verdict.clone())),
        };
        let (place, has_run) = match &passage.run {
            PassageRun::Card(name, card) => {
                (Place::Passage(name.clone(), *card), !self.gives_away(name, *card))
            }
            PassageRun::Claim(name) => (Place::Claim(name.clone()), true),
        };
        let run_label = match (is_short_answer(passage), passage.plays) {
            (true, _) => "search.related",
            (false, true) => "search.watch",
            (false, false) => "search.show",
        };
        let source = if omits_address(passage) {
            tr(self.model.lang, "search.bootstrap")
        } else if passage.source == passage.title {
            String::new()
        } else {
            passage.source.clone()
        };
        let excerpt = library.passage_index.excerpt(index, query, columns);
        Row {
            verdict,
            source,
            text: excerpt.into_iter().map(|paragraph| passage.paragraphs[paragraph].0.clone()).collect(),
            run: has_run.then(|| passage.run.clone()),
            run_label,
            ..Row::new(tr(self.model.lang, &key), passage.title.clone(), Target::Link(place))
        }
    }

    /// Whether this card answers homework, or the question on the screen.
    fn gives_away(&self, name: &str, card: usize) -> bool {
        let lesson = self.model.activity.lesson();
        let is_asked = |open: &LessonState| {
            (open.chapter.name, open.index + 1) == (name, card) && open.open_question().is_some()
        };
        is_withheld(self.model, name) || (self.model.page.is_none() && lesson.is_some_and(is_asked))
    }

    fn what_is_missing(&self, ranked: &Ranked<'_>, is_empty: bool) -> Option<(&'static str, String)> {
        let lang = self.model.lang;
        if let Some(names) = &ranked.uncovered {
            return Some((
                "search-uncovered",
                t(lang, "search.uncovered", &[("subject", subject(names, lang))]),
            ));
        }
        let key = match self.loader.library {
            None if self.loader.has_failed => "search.failed",
            None => "search.loading",
            Some(_) if is_empty => "search.empty",
            Some(_) if ranked.best.is_some() => return Some(("search-distant", tr(lang, "search.distant"))),
            Some(_) => return None,
        };
        Some(("search-empty", tr(lang, key)))
    }
}

/// The kinds of passage that a query such as "claim zookeeper" asks for, and its other words.
fn split_kind(words: &str) -> (fn(&PassageKind) -> bool, &str) {
    let (first, rest) = words.split_once(' ').unwrap_or_default();
    match first.trim_end_matches(':').to_ascii_lowercase().as_str() {
        "claim" | "说法" => (|kind| matches!(kind, PassageKind::Claim(_)), rest),
        "term" | "glossary" | "术语" => (|kind| *kind == PassageKind::Term, rest),
        _ => (|_| true, words),
    }
}

/// One of the names `English | 中文 | Português`. A product has only one.
fn subject(names: &str, lang: Lang) -> String {
    names.split(" | ").nth(lang as usize).unwrap_or(names).to_owned()
}
