//! The lesson checker: the rules that the tests and `kraftscope lesson` apply to every card.
//!
//! Cards must be short, terms must not appear before the lesson that introduces them, claims must be true when they are
//! read, questions must not be answered by the run in advance, and goals must be reachable but not already met.
//! `goals` checks that a goal can be worked out and shows its result, `trials` that no unintended action reaches it,
//! and `picture` that the text agrees with the scene. Captions are checked where they are written, in `picture/words`.
//!
//! The checker reports these problems:
//!
//! - Length: A card or summary over its limit; a last card that is not a list.
//! - Terms: A term in a card or a caption before it is taught; a new term that is not bold.
//! - Statements: A `holds` condition that is false; a question that the run has already answered; a record that no
//!   replica has; a violated invariant that no card waits for.
//! - Numbers: A `{passed}` that is less than a timer in the picture, or differs from one that is still on screen; a
//!   label such as "both records" whose counter runs to another number (English only).
//! - Solution: A goal that is reached at once, by waiting, or not by its solution; a solution that is one of its own
//!   mistakes, uses an untaught action, or acts on a group that the card does not mention.
//! - Result: A goal about a partition that the scene does not show; a solution that ends before the new leader knows
//!   that it leads.
//! - Other actions: A taught action that reaches the goal, alone or in place of one step of the solution, and is not
//!   listed under `also:`, `avoid:` or `wrong:`.
//! - Stories: A harm that does not occur, or that occurs without the story's rules and settings too.
//! - Knobs: A position whose condition does not hold.
//! - Comparison: A `compare` line for a cluster that cannot be built, or that equals the card's own.
//!
//! The checks do not read the labels inside the picture, and do not try longer detours or another order of the
//! solution's steps.
//! Left out: whether everything is visible, which depends on the layout and is checked by the web app's own tests.

mod goals;
mod picture;
#[cfg(test)]
mod tests;
mod trials;

pub(crate) use picture::check_node;

use crate::focus::{Thing, things};
use crate::glossary::{Term, places};
use crate::lesson::{Card, CardContent, Lesson, Predict, SceneTracker};
use crate::moment::Moment;
use crate::prose::{Block, Inline};
use crate::syllabus::place;
use crate::{CHAPTERS, Chapter, Knob};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::scenario::Count;
use kraftscope_core::time::Time;

/// The maximum number of words on a card before its question is answered.
const MAX_WORDS_BEFORE: f64 = 70.0;
/// The maximum number of words on a card after its question is answered.
const MAX_WORDS_AFTER: f64 = 70.0;
/// The maximum number of words in the summary.
const MAX_SUMMARY_WORDS: f64 = 35.0;
/// The number of records inspected in each log.
const CELLS: u32 = 64;
/// The number of English words that one Chinese character counts as.
const WORDS_PER_CHARACTER: f64 = 0.6;

/// Counts the words in a text. A Chinese character counts as a fraction of a word.
pub fn count_words(runs: &[&Inline]) -> f64 {
    let mut count = 0.0;
    let mut within = false;
    for letter in runs.iter().flat_map(|run| run.text().chars()) {
        let is_character = ('\u{3400}'..='\u{9fff}').contains(&letter);
        let is_letter = letter.is_alphanumeric() && !is_character;
        count += if is_character { WORDS_PER_CHARACTER } else { f64::from(u8::from(is_letter && !within)) };
        // `min.insync.replicas`, `orders-0` and `9.5` are one word each.
        within = is_letter || (within && matches!(letter, '.' | '-' | '_' | '\''));
    }
    count
}

fn runs(text: &[Block]) -> impl Iterator<Item = &Inline> {
    text.iter().flat_map(Block::runs)
}

impl Predict {
    fn runs(&self) -> impl Iterator<Item = &Inline> {
        let answers = self.answers.iter().flat_map(|answer| answer.text.iter().chain(&answer.explanation));
        self.question.iter().chain(answers)
    }
}

impl Card {
    /// The number of words shown before the script runs, excluding the answer choices.
    pub(crate) fn words_before(&self) -> f64 {
        let question = self.predict.iter().flat_map(|predict| &predict.question);
        let goal = self.goal.iter().flat_map(|goal| &goal.text);
        let task = self.knob.iter().flat_map(|knob| &knob.task);
        count_words(&runs(&self.before.text).chain(question).chain(goal).chain(task).collect::<Vec<_>>())
    }

    /// The number of words shown after the script has run, including the longest answer explanation.
    pub(crate) fn words_after(&self) -> f64 {
        let answers = self.predict.iter().flat_map(|predict| &predict.answers);
        let longest = answers.map(|answer| count_words(&answer.explanation.iter().collect::<Vec<_>>()));
        count_words(&runs(&self.after.text).collect::<Vec<_>>()) + longest.fold(0.0, f64::max)
    }

    /// The text of the takeaway, the act, the stories, the knob and the ending.
    fn extra_runs(&self) -> Vec<Inline> {
        let mut all = self.goal.as_ref().and_then(|goal| goal.takeaway.clone()).unwrap_or_default();
        if let Some(act) = self.act.clone() {
            all.extend(act.text);
            for target in act.targets {
                all.push(Inline::Text(target.label));
                all.extend(target.explanation);
            }
        }
        for story in &self.stories {
            all.extend(story.captions().map(|caption| Inline::Text(caption.replace('*', ""))));
            all.extend(story.contrast.clone().map(Inline::Text));
            all.extend_from_slice(&story.harm);
        }
        all.extend(self.knob.iter().flat_map(Knob::runs));
        all.extend(self.ending.next_question.clone().unwrap_or_default());
        all
    }

    /// The text that is shown without expanding *More*, except [`Card::extra_runs`].
    pub(crate) fn all_runs(&self) -> Vec<&Inline> {
        let predict = self.predict.iter().flat_map(Predict::runs);
        let goal = self.goal.iter().flat_map(|goal| {
            let labels = goal.parts.iter().map(|part| &part.text);
            let mistakes = goal.mistakes.iter().map(|mistake| &mistake.text);
            goal.text.iter().chain(labels.chain(&goal.hints).chain(mistakes).flatten())
        });
        runs(&self.before.text).chain(predict).chain(runs(&self.after.text)).chain(goal).collect()
    }
}

impl Lesson {
    /// The estimated duration in minutes, including reading, thinking, watching and experimenting.
    pub fn minutes(&self) -> u32 {
        let seconds = self.cards.iter().map(|card| {
            let reading = (card.words_before() + card.words_after()) / 2.0;
            let at = |there: bool, seconds: f64| if there { seconds } else { 0.0 };
            reading
                + at(card.predict.is_some(), 20.0)
                + at(!card.script.is_empty(), 12.0)
                + at(card.act.as_ref().is_some_and(|act| act.targets.len() > 1), 10.0)
                + at(card.knob.is_some(), 25.0)
                + at(card.goal.is_some(), 60.0)
        });
        (seconds.sum::<f64>() / 60.0).ceil() as u32
    }

    /// The least time that a class needs, in minutes: one for each card, and one for each vote.
    pub fn class_minutes(&self) -> u32 {
        self.cards.iter().map(|card| 1 + u32::from(card.predict.is_some())).sum()
    }

    /// Lists the lesson's problems, one per line; empty if there are none. `chapter` is its position in the course,
    /// which determines the terms that it may use.
    pub fn review(&self, chapter: Option<&Chapter>, terms: &[Term]) -> Vec<String> {
        let mut found = self.check_text(chapter, terms);
        found.extend(self.check_run());
        found.extend(self.check_storyboards());
        for (index, card) in self.cards.iter().enumerate() {
            for problem in card.knob.iter().flat_map(|knob| knob.check(self, index)) {
                found.push(format!("card {} '{}', {problem}", index + 1, card.title));
            }
            for story in &card.stories {
                let which =
                    story.option.map_or("beside it".into(), |option| format!("of option {}", option + 1));
                let place = format!("card {} '{}', the story {which}", index + 1, card.title);
                found.extend(story.check(self, index).err().map(|problem| format!("{place}: {problem}")));
            }
        }
        found
    }

    /// The `beats` blocks that do not fit their cards. [`Lesson::check_run`] reports a card that does not run.
    fn check_storyboards(&self) -> Vec<String> {
        let mut found = Vec::new();
        if self.cards.iter().all(|card| card.beats.is_empty()) {
            return found;
        }
        let _ = self.for_each_card_run(|index, run| {
            let card = &self.cards[index];
            if let Err(error) = run.storyboard(card) {
                found.push(format!("card {} '{}': {error}", index + 1, card.title));
            }
        });
        found
    }

    /// The checks that do not require running the lesson.
    fn check_text(&self, chapter: Option<&Chapter>, terms: &[Term]) -> Vec<String> {
        let mut found = Vec::new();
        let count = count_words(&runs(&self.summary).collect::<Vec<_>>());
        if count > MAX_SUMMARY_WORDS {
            found.push(format!("summary: {count:.0} words, but the limit is {MAX_SUMMARY_WORDS}"));
        }
        if !self.cards.last().is_some_and(Card::sums_up) {
            found.push("the last card must contain only a list of what was learned".to_owned());
        }
        let own = chapter.and_then(|chapter| place(chapter.name)).unwrap_or(CHAPTERS.len());
        let mut introduced: Vec<usize> = Vec::new();
        for (number, card) in self.cards.iter().enumerate() {
            let label = format!("card {} '{}'", number + 1, card.title);
            let counts = [
                ("before", card.words_before(), MAX_WORDS_BEFORE),
                ("after", card.words_after(), MAX_WORDS_AFTER),
            ];
            for (when, count, limit) in counts {
                if count > limit {
                    found.push(format!(
                        "{label}: {count:.0} words {when} the script runs, but the limit is {limit}"
                    ));
                }
            }
            if let Some(goal) = &card.goal {
                let shown = runs(&card.before.text).chain(runs(&card.after.text)).chain(&goal.text);
                let text: String = shown.map(Inline::text).collect();
                let problems = goal.check_instructions(&text, &self.syllabus(number, chapter, &[]));
                found.extend(problems.iter().map(|problem| format!("{label}: {problem}")));
            }
            let extras = card.extra_runs();
            for run in card.all_runs().into_iter().chain(&extras) {
                for (from, to, term) in places(run.text(), terms) {
                    let word = &run.text()[from..to];
                    let lesson = place(&terms[term].chapter);
                    if lesson > Some(own) {
                        found.push(format!(
                            "{label}: '{word}' is not introduced until {}",
                            terms[term].chapter
                        ));
                    } else if lesson == Some(own) && !introduced.contains(&term) {
                        introduced.push(term);
                        if !matches!(run, Inline::Strong(_)) {
                            found.push(format!(
                                "{label}: '{word}' is a new term: define it and put it in **bold**"
                            ));
                        }
                    }
                }
            }
        }
        found
    }

    /// The problems that only running the lesson shows, such as a statement that is false.
    pub fn check_run(&self) -> Vec<String> {
        let mut found = Vec::new();
        let mut history = match self.history(0) {
            Ok(history) => history,
            Err(what) => return vec![what],
        };
        let mut scenes = SceneTracker::default();
        for (number, card) in self.cards.iter().enumerate() {
            scenes.enter(card);
            if !card.genesis.is_empty() {
                match self.history(number) {
                    Ok(restarted) => history = restarted,
                    Err(what) => return vec![what],
                }
            }
            let label = format!("card {} '{}'", number + 1, card.title);
            let names = history.names();
            let subject = scenes.scene(&names).as_ref().map(|(subject, _)| *subject).unwrap_or_default();
            if !(card.scene.is_empty() && card.genesis.is_empty())
                && let Some(variant) = self.compared(number)
            {
                found.extend(
                    picture::check_variant(&variant, history.genesis())
                        .map(|problem| format!("{label}: {problem}")),
                );
            }
            if let Err(what) = card.play(&mut history, &mut found, (&label, subject)) {
                found.push(format!("{label}: {what}"));
                return found;
            }
            if !(card.scene.is_empty() && card.genesis.is_empty()) {
                let asked = self.why(number, &history.names()).and_then(|query| query.node);
                for node in asked.into_iter().chain(self.viewpoint(number)) {
                    found.extend(check_node(node, &history).map(|problem| format!("{label}: {problem}")));
                }
            }
            match scenes.scene(&history.names()) {
                Ok((subject, _)) if subject.exists(&history.sim().view(0)) => {}
                Ok((subject, _)) => found
                    .push(format!("{label}: this cluster has no scene '{}'", subject.show(&history.names()))),
                Err(what) => found.push(format!("{label}: {what}")),
            }
        }
        if Count::Broken.of(history.sim()).is_some_and(|broken| broken > 0) && !self.breaks_a_promise() {
            found.push(
                "an invariant is violated, but no card waits for the violation: add `until broken`"
                    .to_owned(),
            );
        }
        found
    }
}

impl Card {
    /// Offsets in the text refer to the partition in the card's `focus`, or else to the scene's partition.
    fn play(
        &self,
        history: &mut History,
        found: &mut Vec<String>,
        (card, subject): (&str, Subject),
    ) -> Result<(), String> {
        check_claims(&self.before, history, found, card);
        Lesson::play(history, self.premise())?;
        let start = Position::of(history);
        let began = history.sim().now();
        let shown = subject.partition().map(|partition| history.names().show(partition)).unwrap_or_default();
        check_scene(&self.before, &format!("{} {shown}", self.before.focus), history, began, found, card)?;
        let asked = self.predict.is_some() && !self.after.holds.is_empty();
        if asked && self.after.false_claim(&Moment::of(history, began)).is_none() {
            found.push(format!("{card}: the answer's claims already hold when the question is asked"));
        }
        Lesson::play(history, self.played_lines())?;
        if !self.script.is_empty() {
            check_claims(&self.after, history, found, card);
            check_scene(
                &self.after,
                &format!("{} {shown}", self.focus_after()),
                history,
                began,
                found,
                card,
            )?;
        }
        let mut problems = Vec::from_iter(self.check_clock(history, subject, start));
        if let Some(goal) = &self.goal {
            problems.extend(goal.check_solution(history, subject)?);
        }
        found.extend(problems.iter().map(|problem| format!("{card}: {problem}")));
        Ok(())
    }
}

/// Checks that the scene's claims are true at this moment.
fn check_claims(scene: &CardContent, history: &History, found: &mut Vec<String>, card: &str) {
    if let Some(claim) = scene.false_claim(&Moment::of(history, history.now())) {
        found.push(format!("{card}: '{claim}' does not hold when the text is shown"));
    }
}

/// Checks that the values and the records that the scene mentions exist at this moment.
fn check_scene(
    scene: &CardContent,
    focus: &str,
    history: &History,
    began: Time,
    found: &mut Vec<String>,
    card: &str,
) -> Result<(), String> {
    let moment = Moment::of(history, began);
    moment.figures(&scene.text)?;
    let view = history.sim().view(CELLS);
    for thing in things(&scene.text, focus, &moment, &history.names())? {
        let Thing::Records(partition, first, last) = thing else { continue };
        let copies =
            view.partitions.iter().filter(|row| row.partition == partition).flat_map(|row| &row.copies);
        let has = |offset| copies.clone().any(|copy| copy.log.cells.iter().any(|cell| cell.offset == offset));
        if !has(first) || !has(last) {
            found.push(format!("{card}: no replica shows records {first} to {last}"));
        }
    }
    Ok(())
}
