//! Scores documents for a query.
//!
//! A document's score adds the BM25 scores of its whole text, its pairs of neighbouring terms and its headings. A heading
//! counts for more the more of it the query has, so "what is a leader" prefers *Leader* to *Leader epoch*. The sum is
//! reduced for the terms of the query that the document lacks.

use crate::analyzer::{Analyzer, Query, Term, distinct};
use crate::examples::Examples;
use crate::excerpt::{self, Paragraph};
use crate::field::Field;

const LENGTH_PENALTY: f32 = 0.2;
const HEADING_WEIGHT: f32 = 0.8;
const PAIR_WEIGHT: f32 = 0.4;
/// The factor for a document when the query is exactly one of its headings.
const EXACT_HEADING: f32 = 1.5;
/// The factor for a document with only its title, which is probably a step in a story rather than an answer.
const SINGLE_HEADING: f32 = 0.8;
/// The factor for any definition, and a further one when the query is exactly its name.
const DEFINITION: f32 = 0.88;
const NAMED_DEFINITION: f32 = 6.0;
/// The factor for each better result from the same source.
const SAME_SOURCE: f32 = 0.92;
/// After the first few, results below this share of the best score are dropped.
const MIN_SHARE_OF_BEST: f32 = 0.3;
const MIN_HITS: usize = 3;
/// A result is close if it has this share of the query's terms, each weighted by its highest score.
const MIN_CLOSE_COVERAGE: f32 = 0.33;
/// A result clearly wins if it is this many times as strong as every later one. See `web/ranking/README.md`.
const CLEAR_LEAD: f32 = 2.5;
/// The weight of a term that no document has. It counts as a rare term.
const UNKNOWN_TERM_SCORE: f32 = 5.0;

/// A text that can be found.
#[derive(Debug, Default)]
pub struct Document<'a> {
    /// The title of the work that it is a part of.
    pub source: &'a str,
    /// Its title, its other names and the questions that it answers.
    pub headings: Vec<&'a str>,
    /// Each paragraph, and how well it answers on its own, from 0 to 1. The highest weight scales the document's score.
    pub paragraphs: Vec<(&'a str, f32)>,
    /// Whether it defines what its headings name.
    pub is_definition: bool,
}

/// A document that was found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hit {
    /// Its index.
    pub document: usize,
    /// It has a good part of what the query asks for.
    pub is_close: bool,
    /// It is close, and either clearly beats the later hits or has the query as a heading. A query that names an
    /// uncovered subject has no answer.
    pub is_answer: bool,
}

/// Documents, ready to be searched.
#[derive(Debug)]
pub struct Index {
    entries: Vec<Entry>,
    headings: Vec<Heading>,
    text_field: Field,
    pair_field: Field,
    heading_field: Field,
    examples: Option<Examples>,
}

#[derive(Debug)]
struct Entry {
    /// The index of the first document from the same source.
    source: usize,
    paragraphs: Vec<Paragraph>,
    is_definition: bool,
    weight: f32,
}

#[derive(Debug)]
struct Heading {
    document: usize,
    terms: Vec<Term>,
    /// Its score for a query that has all of its terms.
    full_score: f32,
}

impl Index {
    /// Indexes the documents, and teaches the analyzer their words.
    pub fn new(documents: &[Document<'_>], analyzer: &mut Analyzer) -> Index {
        let mut entries = Vec::new();
        let mut texts = Vec::new();
        let mut pair_texts = Vec::new();
        let mut heading_terms = Vec::new();
        let mut owners = Vec::new();
        for (index, document) in documents.iter().enumerate() {
            let mut text = analyzer.terms(document.source);
            let mut neighbours: Vec<Term> = Vec::new();
            for heading in &document.headings {
                let terms = analyzer.terms(heading);
                text.extend(&terms);
                neighbours.extend(pairs(&terms));
                heading_terms.push(terms);
                owners.push(index);
            }
            let read = |&(text, weight): &(&str, f32)| Paragraph::new(text, analyzer.terms(text), weight);
            let paragraphs: Vec<Paragraph> = document.paragraphs.iter().map(read).collect();
            text.extend(paragraphs.iter().flat_map(|paragraph| &paragraph.terms));
            texts.push(text);
            neighbours.extend(paragraphs.iter().flat_map(|paragraph| pairs(&paragraph.terms)));
            pair_texts.push(neighbours);
            let weight = match document.headings.len() {
                _ if document.is_definition => DEFINITION,
                1 => SINGLE_HEADING,
                _ => 1.0,
            };
            let best_paragraph = document.paragraphs.iter().map(|(_, weight)| *weight).reduce(f32::max);
            entries.push(Entry {
                source: documents.iter().position(|other| other.source == document.source).unwrap_or(index),
                paragraphs,
                is_definition: document.is_definition,
                weight: weight * best_paragraph.unwrap_or(1.0),
            });
        }
        let heading_field = Field::new(&heading_terms, 0.0);
        let heading = |(index, terms): (usize, Vec<Term>)| Heading {
            document: owners[index],
            full_score: heading_field.score(index, &distinct(terms.clone())),
            terms,
        };
        let headings = heading_terms.into_iter().enumerate().map(heading).collect();
        Index {
            entries,
            headings,
            text_field: Field::new(&texts, LENGTH_PENALTY),
            pair_field: Field::new(&pair_texts, LENGTH_PENALTY),
            heading_field,
            examples: None,
        }
    }

    /// Adds a list of questions that each document answers. They decide the order of the documents that have any.
    pub fn with_examples(self, questions: &[Vec<&str>], analyzer: &mut Analyzer) -> Index {
        let read = |list: &Vec<&str>| list.iter().map(|question| analyzer.example(question)).collect();
        Index { examples: Some(Examples::new(questions.iter().map(read).collect())), ..self }
    }

    /// At most `limit` documents, from the best.
    pub fn search(&self, query: &Query, limit: usize) -> Vec<Hit> {
        let (mut scores, coverage) = self.text_scores(query);
        for (document, heading_score) in self.heading_scores(query).into_iter().enumerate() {
            let weight = coverage[document].sqrt() * self.entries[document].weight;
            scores[document] = (scores[document] + HEADING_WEIGHT * heading_score) * weight;
        }
        let floor = MIN_SHARE_OF_BEST * scores.iter().copied().fold(0.0, f32::max);
        let exact = self.headings.iter().filter(|heading| heading.terms == query.sequence);
        let mut named: Vec<usize> = exact.map(|heading| heading.document).collect();
        named.dedup();
        for &document in &named {
            scores[document] *=
                if self.entries[document].is_definition { NAMED_DEFINITION } else { EXACT_HEADING };
        }
        // A single term names a subject, and asks nothing specific about it.
        let mut strengths = match &self.examples {
            Some(examples) if query.terms.len() > 1 => examples.reorder(&query.features, &mut scores),
            _ => scores.clone(),
        };
        let mut hits = Vec::new();
        while hits.len() < limit
            && let Some((document, score)) = take_best(&mut scores)
            && (score >= floor || hits.len() < MIN_HITS)
        {
            let is_close = coverage[document] >= MIN_CLOSE_COVERAGE;
            let strength = std::mem::take(&mut strengths[document]);
            let has_clear_lead = strengths.iter().all(|later| strength >= CLEAR_LEAD * later);
            let is_answer =
                is_close && query.uncovered.is_none() && (has_clear_lead || named.contains(&document));
            hits.push(Hit { document, is_close, is_answer });
            for (score, entry) in scores.iter_mut().zip(&self.entries) {
                if entry.source == self.entries[document].source {
                    *score *= SAME_SOURCE;
                }
            }
        }
        hits
    }

    /// The indices of a document's paragraphs that answer the query best, within a length in Latin letters.
    pub fn excerpt(&self, document: usize, query: &Query, max_columns: usize) -> Vec<usize> {
        let scored =
            |&(term, weight): &(Term, f32)| (term, weight * self.text_field.score(document, &[term]));
        let terms: Vec<_> = query.terms.iter().map(scored).collect();
        excerpt::choose(&self.entries[document].paragraphs, &terms, max_columns)
    }

    /// For each document, the score of its text and the share of the query that it has.
    fn text_scores(&self, query: &Query) -> (Vec<f32>, Vec<f32>) {
        let mut scores = vec![0.0; self.entries.len()];
        let mut covered = scores.clone();
        let mut total = 0.0;
        for &(term, weight) in &query.terms {
            let found = self.text_field.scores(term);
            let highest =
                found.iter().map(|(_, score)| *score).reduce(f32::max).unwrap_or(UNKNOWN_TERM_SCORE);
            for &(document, score) in found {
                scores[document] += weight * score;
                covered[document] += weight * highest;
            }
            total += weight * highest;
        }
        for pair in distinct(pairs(&query.sequence).collect()) {
            for &(document, score) in self.pair_field.scores(pair) {
                scores[document] += PAIR_WEIGHT * score;
            }
        }
        (scores, covered.into_iter().map(|weight| weight / total).collect())
    }

    /// For each document, the Euclidean norm of its headings' scores, in which the best heading counts most.
    fn heading_scores(&self, query: &Query) -> Vec<f32> {
        let mut sums = vec![0.0; self.headings.len()];
        let mut shares = sums.clone();
        for &(term, weight) in &query.terms {
            for &(heading, score) in self.heading_field.scores(term) {
                sums[heading] += weight * score;
                shares[heading] += score / self.headings[heading].full_score;
            }
        }
        let mut squares = vec![0.0_f32; self.entries.len()];
        for (index, heading) in self.headings.iter().enumerate() {
            let score: f32 = sums[index] * shares[index];
            squares[heading.document] += score * score;
        }
        squares.into_iter().map(f32::sqrt).collect()
    }
}

/// A hash of each pair of neighbours, which is the same in either order.
fn pairs(terms: &[Term]) -> impl Iterator<Item = Term> {
    const GOLDEN_RATIO: u32 = 0x9e37_79b9;
    terms.windows(2).map(|pair| pair[0].min(pair[1]).wrapping_mul(GOLDEN_RATIO) ^ pair[0].max(pair[1]))
}

/// Clears the highest positive score, and returns it with its index. The first wins a tie.
pub(crate) fn take_best(scores: &mut [f32]) -> Option<(usize, f32)> {
    let positive = scores.iter_mut().enumerate().filter(|(_, score)| **score > 0.0);
    let (index, score) = positive.min_by(|left, right| right.1.total_cmp(left.1))?;
    Some((index, std::mem::take(score)))
}
