//! What the course has taught by a given card: the glossary terms and the kinds of action.
//!
//! The page uses this to keep untaught words out of captions and menus, and the review to find them. A lesson outside
//! the course may use everything.
//!
//! - A caption's explanation is omitted if it has an untaught term, or if the lesson has already shown it.
//! - A sentence with an untaught term is replaced by the text `beat.NAME.plain`. Add one in `picture/words/i18n` if
//!   the check asks for it.
//! - A menu has the taught actions and those of the card's solution, labelled `do.NAME.plain` if that text exists.

use crate::challenge::verb;
use crate::glossary::{Term, places};
use crate::lesson::{Card, Lesson};
use crate::{CHAPTERS, Chapter, course};

/// The captions of this many lessons at the start of the course name no timeout by its setting.
const LESSONS_WITHOUT_TIMEOUTS: usize = 4;

/// The kinds of action that a lesson's menus can offer, each with the number of the lesson that explains it. Actions
/// that repair a fault have no number and are always offered.
const ACTIONS: &[(&str, Option<usize>)] = &[
    ("start", None),
    ("resume", None),
    ("rejoin", None),
    ("heal", None),
    ("send", Some(1)),
    ("crash", Some(1)),
    ("pause", Some(2)),
    ("cut", Some(3)),
    ("isolate", Some(3)),
    ("crash unflushed", Some(7)),
    ("shutdown", Some(11)),
    ("elect unclean", Some(8)),
    ("min-isr", Some(4)),
    ("acks", Some(15)),
    ("replace-disk", Some(15)),
    ("add-partitions", Some(17)),
    ("busy", Some(18)),
    ("reset-offsets", Some(19)),
    ("tombstone", Some(22)),
    ("begin", Some(23)),
    ("commit", Some(23)),
    ("abort", Some(23)),
    ("reassign", Some(20)),
    ("elect", Some(20)),
    ("fail-disk", Some(29)),
];

/// The kind of action in a script line: its verb, except that a power failure is not a plain crash and an unclean
/// election is not a plain election.
pub fn action_kind(line: &str) -> Option<&str> {
    let has = |word| line.split_whitespace().any(|other| other == word);
    Some(match verb(line)? {
        "crash" if has("unflushed") || has("at-most") => "crash unflushed",
        "elect" if has("unclean") => "elect unclean",
        other => other,
    })
}

/// Whether this is a kind of action that a lesson's menus can offer.
pub(crate) fn is_offered(line: &str) -> bool {
    ACTIONS.iter().any(|row| Some(row.0) == action_kind(line))
}

/// Whether this action repairs a fault.
pub(crate) fn is_repair(line: &str) -> bool {
    ACTIONS.iter().any(|row| row.1.is_none() && Some(row.0) == action_kind(line))
}

/// The position of a chapter in the course.
pub(crate) fn place(name: &str) -> Option<usize> {
    course().position(|known| known.name == name)
}

/// What a student who follows the course knows at one card.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Syllabus {
    /// The terms that a later card or lesson introduces.
    later_terms: Vec<Term>,
    /// Whether the names of timeouts count as such terms.
    hides_timeouts: bool,
    /// The kinds of action that have been shown.
    actions: Vec<&'static str>,
}

impl Syllabus {
    /// The first word in `text` that has not been taught.
    pub fn untaught<'a>(&self, text: &'a str) -> Option<&'a str> {
        let term = places(text, &self.later_terms).first().map(|&(from, to, _)| &text[from..to]);
        let mut words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '.');
        term.or_else(|| words.find(|word| self.hides_timeouts && word.trim_end_matches('.').ends_with(".ms")))
    }

    /// Whether the action in this script line has been taught.
    pub fn teaches(&self, line: &str) -> bool {
        action_kind(line).is_some_and(|kind| self.actions.contains(&kind))
    }
}

impl Lesson {
    /// What has been taught up to and including this 0-based card. `chapter` is the lesson's position in the course.
    pub fn syllabus(&self, card: usize, chapter: Option<&Chapter>, terms: &[Term]) -> Syllabus {
        let Some(own) = chapter.and_then(|chapter| place(chapter.name)) else {
            return Syllabus { actions: ACTIONS.iter().map(|row| row.0).collect(), ..Syllabus::default() };
        };
        let cards = &self.cards[..self.cards.len().min(card + 1)];
        let mut later_terms: Vec<Term> =
            terms.iter().filter(|term| place(&term.chapter) == Some(own)).cloned().collect();
        for run in cards.iter().flat_map(Card::all_runs) {
            let found = places(run.text(), &later_terms);
            let mut numbers = 0..;
            later_terms
                .retain(|_| numbers.next().is_some_and(|n| found.iter().all(|candidate| candidate.2 != n)));
        }
        later_terms.extend(terms.iter().filter(|term| place(&term.chapter) > Some(own)).cloned());
        let is_shown = |kind: &str| {
            cards.iter().flat_map(|step| &step.script).any(|line| action_kind(line) == Some(kind))
        };
        let is_taught = |&&(kind, number): &&(&str, Option<usize>)| {
            let lesson = number.and_then(|number| place(CHAPTERS[number - 1].name));
            lesson < Some(own) || (lesson == Some(own) && is_shown(kind))
        };
        let actions = ACTIONS.iter().filter(is_taught).map(|row| row.0).collect();
        Syllabus { later_terms, hides_timeouts: own < LESSONS_WITHOUT_TIMEOUTS, actions }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::glossary;
    use kraftscope_words::Lang;

    fn syllabus(name: &str, card: usize) -> Syllabus {
        let chapter = Chapter::named(name).expect("a chapter");
        let terms = glossary(Lang::English).expect("a glossary");
        chapter.lesson(Lang::English).expect("a lesson").syllabus(card, Some(chapter), &terms)
    }

    #[test]
    fn a_term_is_taught_from_the_card_that_introduces_it() {
        let text = "The broker reads the high watermark.";
        assert_eq!(syllabus("01-partition", 1).untaught(text), Some("broker"));
        assert_eq!(syllabus("01-partition", 2).untaught(text), Some("high watermark"));
        assert_eq!(syllabus("04-isr", 1).untaught(text), None);
        let text = "The limit is 30 s (replica.lag.time.max.ms).";
        assert_eq!(
            [syllabus("04-isr", 2), syllabus("15-acks", 0)].map(|it| it.untaught(text).is_some()),
            [true, false]
        );
    }

    #[test]
    fn an_action_is_taught_from_the_card_that_shows_it() {
        assert!(!syllabus("01-partition", 1).teaches("crash broker-1"));
        assert!(syllabus("01-partition", 2).teaches("crash broker-1"));
        assert!(!syllabus("04-isr", 7).teaches("crash broker-1 unflushed"));
        assert!(syllabus("16-retries", 0).teaches("call broker-1 shutdown"));
    }
}
