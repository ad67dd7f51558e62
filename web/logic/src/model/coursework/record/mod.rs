//! The stored form of a student's progress in one lesson.
//!
//! Format 3 is one line: `NAME v3 CARD chose=CARD:OPTION,… passed=CARD,…[ done]`, with the names of cards. `passed` lists
//! those whose goal, if they have one, has been reached.
//!
//! The cards of a custom lesson need no names, so it has format 2, with positions:
//! `NAME v2 CARD ANSWERS[ skipped=CARDS][ reached=CARDS][ done]`. `CARD` counts from 0, and
//! `ANSWERS` has the chosen option of each card (from 0, or `-`), separated by commas. A goal before `CARD` counts as
//! reached unless `skipped` lists its card, and any other goal if `reached` does.
//! Format 1 has no `v2` and refers to the cards and options of the earlier lessons.

mod migrate;

use crate::model::coursework::name_of;
use kraftscope_tutorials::card_names::CardNames;

/// Marks format 2.
const NUMBERED_FORMAT: &str = "v2";
/// Marks format 3.
const FORMAT: &str = "v3";
/// Precedes the chosen options.
const CHOSE: &str = "chose=";
/// Precedes the cards that have no goal left to reach.
const PASSED: &str = "passed=";

/// Precedes the cards whose goals were skipped.
const SKIPPED: &str = "skipped=";
/// Precedes the cards, from the open one on, whose goals were reached.
const REACHED: &str = "reached=";

/// Whether a later release has written this line.
pub fn is_newer(line: &str) -> bool {
    let number = |mark: &str| mark.strip_prefix('v')?.parse::<u32>().ok();
    line.split(' ').nth(1).and_then(number) > number(FORMAT)
}

/// The line for a lesson in progress. `progress` is `CARD ANSWERS` as in format 2, but for the current cards.
pub fn record_of(name: &str, progress: &str) -> String {
    Record::read_positions(progress).write(name)
}

/// The line with the answers and goals that the `stored` line has gained since it was `known`.
pub(crate) fn merged_record(line: &str, stored: &str, known: Option<&str>) -> String {
    let mut record = Record::read(line);
    record.catch_up(stored, known);
    record.write(name_of(line))
}

/// Progress in one lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// The 0-based index of the open card.
    pub card: usize,
    /// The chosen option of each card.
    pub answers: Vec<Option<usize>>,
    /// The cards before `card` whose goals have not been reached.
    pub skipped: Vec<usize>,
    /// The cards from `card` on whose goals have been reached.
    pub reached: Vec<usize>,
    /// The student reached the end and has not started again.
    pub done: bool,
}

impl Record {
    /// The line to store for the lesson `name`.
    pub fn write(&self, name: &str) -> String {
        let names = CardNames::of(name);
        if names.count() == 0 {
            return self.write_positions(name);
        }
        let cards = 0..self.answers.len();
        let choice = |card: usize| Some(format!("{}:{}", names.label(card), self.answers[card]?));
        let chose = cards.clone().filter_map(choice).collect::<Vec<_>>().join(",");
        let passed: Vec<_> =
            cards.filter(|card| self.has_reached(*card)).map(|card| names.label(card)).collect();
        let done = if self.done { " done" } else { "" };
        format!(
            "{name} {FORMAT} {} {CHOSE}{chose} {PASSED}{}{done}",
            names.label(self.card),
            passed.join(",")
        )
    }

    fn write_positions(&self, name: &str) -> String {
        let answer = |answer: &Option<usize>| answer.map_or_else(|| "-".to_owned(), |a| a.to_string());
        let answers: Vec<String> = self.answers.iter().map(answer).collect();
        let mut line = format!("{name} {NUMBERED_FORMAT} {} {}", self.card, answers.join(","));
        for (label, cards) in [(SKIPPED, &self.skipped), (REACHED, &self.reached)] {
            if !cards.is_empty() {
                let cards: Vec<String> = cards.iter().map(usize::to_string).collect();
                line.extend([" ", label, &cards.join(",")]);
            }
        }
        line + if self.done { " done" } else { "" }
    }

    /// Reads a line of any format. Damaged fields read as "not answered".
    pub fn read(line: &str) -> Record {
        let (name, rest) = line.split_once(' ').unwrap_or((line, ""));
        let names = CardNames::of(name);
        match rest.split_once(' ') {
            Some((FORMAT, fields)) => Record::read_names(&names, fields),
            Some((NUMBERED_FORMAT, fields)) => Record::read_positions(fields).upgrade_format_2(name, &names),
            _ => Record::read_positions(rest).upgrade_format_1(name).upgrade_format_2(name, &names),
        }
    }

    fn read_names(names: &CardNames<'_>, fields: &str) -> Record {
        let mut fields = fields.split(' ');
        let card = fields.next().and_then(|label| names.find(label)).unwrap_or(0);
        let [chose, passed] = [CHOSE, PASSED].map(|key| {
            fields.next().and_then(|field| field.strip_prefix(key)).unwrap_or_default().split(',')
        });
        let choices = chose.filter_map(|choice| {
            let (label, option) = choice.split_once(':')?;
            Some((names.find_same(label)?, option.parse().ok()?))
        });
        // A solved task stays solved if another replaces it.
        let passed = passed.filter_map(|label| names.find(label));
        Record { done: fields.next() == Some("done"), ..Record::new(names.count(), card, choices, passed) }
    }

    /// Unfinished progress in a lesson of `count` cards.
    fn new(
        count: usize,
        card: usize,
        choices: impl Iterator<Item = (usize, usize)>,
        passed: impl Iterator<Item = usize>,
    ) -> Record {
        let card = card.min(count.saturating_sub(1));
        let mut answers = vec![None; count];
        for (index, option) in choices.filter(|(index, _)| *index < count) {
            answers[index] = Some(option);
        }
        let (earlier, reached): (Vec<usize>, Vec<usize>) = passed.partition(|index| *index < card);
        let skipped = (0..card).filter(|index| !earlier.contains(index)).collect();
        Record { card, answers, skipped, reached, done: false }
    }

    fn read_positions(fields: &str) -> Record {
        let mut fields = fields.split(' ').peekable();
        let card = fields.next().and_then(|card| card.parse().ok()).unwrap_or(0);
        let answers =
            fields.next().unwrap_or_default().split(',').map(|answer| answer.parse().ok()).collect();
        let [skipped, reached] = [SKIPPED, REACHED].map(|label| {
            let cards =
                fields.next_if(|field| field.starts_with(label)).map_or("", |field| &field[label.len()..]);
            cards.split(',').filter_map(|card| card.parse().ok()).collect()
        });
        Record { card, answers, skipped, reached, done: fields.next() == Some("done") }
    }

    /// Whether the goal of this card, if it has one, has been reached.
    pub fn has_reached(&self, card: usize) -> bool {
        if card < self.card { !self.skipped.contains(&card) } else { self.reached.contains(&card) }
    }

    /// Adds the answers and goals of a copy of unknown age, and continues where the further of the two is. The answers
    /// of `self` came first.
    pub fn merge(&self, copy: &Record) -> Record {
        let further = if (copy.done, copy.card) > (self.done, self.card) { copy } else { self };
        // Two custom lessons have the same name, but not the same cards.
        if self.answers.len() != copy.answers.len() {
            return further.clone();
        }
        let cards = 0..self.answers.len();
        let choices =
            cards.clone().filter_map(|card| Some((card, self.answers[card].or(copy.answers[card])?)));
        let passed = cards.filter(|card| self.has_reached(*card) || copy.has_reached(*card));
        Record { done: further.done, ..Record::new(self.answers.len(), further.card, choices, passed) }
    }

    /// Whether `other` has an answer that this record does not.
    pub fn lacks(&self, other: &Record) -> bool {
        let mut answers = other.answers.iter().enumerate();
        answers.any(|(card, answer)| answer.is_some() && self.answers.get(card) != Some(answer))
    }

    /// Takes the answers and goals that the `stored` line has gained since it was `known`. Those answers came first.
    pub fn catch_up(&mut self, stored: &str, known: Option<&str>) {
        let stored = Record::read(stored);
        let known = Record::read(known.unwrap_or_default());
        if stored.answers.len() != self.answers.len() {
            return;
        }
        for (card, answer) in stored.answers.iter().enumerate() {
            if answer.is_some() && known.answers.get(card) != Some(answer) {
                self.answers[card] = *answer;
            }
            if stored.has_reached(card) && !known.has_reached(card) && !self.has_reached(card) {
                self.skipped.retain(|skipped| *skipped != card);
                self.reached.extend((card >= self.card).then_some(card));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::migrate::{ADDED, SWAPPED};
    use super::*;

    #[test]
    fn a_progress_record_round_trips() {
        let mut answers = vec![None; 9];
        answers[1] = Some(2);
        let record = Record { card: 2, answers, skipped: vec![1], reached: vec![7], done: false };
        assert_eq!(
            record.write("15-acks"),
            "15-acks v3 cut-off chose=in-transit:2 passed=settings,break-promise"
        );
        assert_eq!(record.write("own"), "own v2 2 -,2,-,-,-,-,-,-,- skipped=1 reached=7");
        for record in [record.clone(), Record { reached: Vec::new(), done: true, ..record }] {
            for name in ["15-acks", "own"] {
                assert_eq!(Record::read(&record.write(name)), record);
            }
        }
    }

    #[test]
    fn a_correct_answer_in_format_1_is_still_correct() {
        for (name, card) in SWAPPED {
            let names = CardNames::of(name);
            // In format 1 the correct option of each of these cards was the second.
            let mut options = vec!["1".to_owned(); names.numbered().len()];
            let record = Record::read(&format!("{name} 0 {}", options.join(",")));
            options[card] = names.numbered()[card].correct_option.expect("a question").to_string();
            assert_eq!(record, Record::read(&format!("{name} v2 0 {}", options.join(","))), "{name}");
        }
    }

    #[test]
    fn numbered_progress_stays_with_its_cards() {
        let retention = "v3 size chose=expiry:2,slow-consumer:2,consumer-returns:1 \
            passed=segments,expiry,slow-consumer,consumer-returns";
        let raft = "v3 summary chose=slow-raft:1,two-down-raft:0,two-down-isr:2,idle-raft:2 \
            passed=slow-raft,slow-isr,two-down-raft,two-down-isr,idle-raft,idle-isr,task,figure-8 done";
        for (name, numbered, named) in [
            (ADDED[0].0, "4 -,2,2,1,-,-,-", retention),
            (ADDED[0].0, "v2 4 -,2,2,1,-,-,-", retention),
            (ADDED[0].0, "v2 4 -,2,2,1,-,-,-,-", retention),
            (ADDED[1].0, "v2 7 1,-,0,2,2,-,-,- done", raft),
            (ADDED[1].0, "v2 8 1,-,0,2,2,-,-,-,- done", raft),
        ] {
            let record = Record::read(&format!("{name} {numbered}"));
            assert_eq!(record, Record::read(&format!("{name} {named}")), "{numbered}");
            assert_eq!(Record::read(&record.write(name)), record);
        }
    }

    #[test]
    fn format_1_stays_at_its_card_where_cards_were_added() {
        let names = CardNames::of("02-election");
        let record = Record::read("02-election 7 0,1,2,0,1,2,0,-,-");
        assert_eq!(record.answers.len(), names.count());
        assert_eq!(record.answers[..5], [0, 1, 0, 2, 0].map(Some));
        assert_eq!(names.label(record.card), "depose");
        assert_eq!(names.label(Record::read("02-election 6 0,1,2,0,1,2,-,-,-").card), "minority");
    }
}
