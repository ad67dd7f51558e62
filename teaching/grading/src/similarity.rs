//! Detects answers that are too similar to be a coincidence.
//!
//! All students start from the same run, so they often take the same actions. Only the timing, to the microsecond,
//! distinguishes them:
//!
//! - Playback stops at the same points for everyone, and so does stepping. Actions that are taken while the clock is paused
//!   are therefore no evidence at all.
//! - While the clock runs, the web app advances it 60 times a second, and students act within the same few seconds.
//!   That gives about [`RUNNING_TIMESTAMPS`] possible timestamps. Among sixty answers with one action each, some pairs match by
//!   chance; with two actions, almost none do.
//!
//! This gives the expected number of matching pairs in a class. If it is close to zero, both answers are flagged. A
//! single action is never enough: a match is reported as a possible coincidence among a few answers, and is not
//! reported among many.
//!
//! Identical free-text replies are also flagged, if they are too long for two students to have written independently.
//! So are drills with the same seed, whatever the choices.

use crate::Mark;
use std::collections::HashMap;
use std::hash::Hash;

/// The number of distinct times at which a student may act while the clock runs.
const RUNNING_TIMESTAMPS: f64 = 300.0;
/// A match is unlikely to be a coincidence if fewer than this many pairs are expected by chance.
const SUSPICIOUS_THRESHOLD: f64 = 0.05;
/// A match is reported as a possible coincidence if fewer than this many pairs are expected by chance.
const COINCIDENCE_THRESHOLD: f64 = 0.25;
/// The minimum length, in bytes of letters, at which identical replies are suspicious: half a sentence, in English or
/// Chinese.
const MIN_REPLY_BYTES: usize = 40;

/// Why two answers are similar.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Sign {
    /// The same student submitted the same run again.
    Twice,
    /// The same actions at the same times, or the same seed in a drill.
    Deeds,
    /// The same free-text reply to this question, numbered from 1.
    Words(usize),
    /// The same actions at the same times, possibly by coincidence.
    Perhaps,
}

/// For each answer, the most similar other answer and the reason; `None` if nothing is suspicious.
pub(crate) fn resembles(marks: &[Mark]) -> Vec<Option<(usize, Sign)>> {
    let mut best = vec![None; marks.len()];
    let mut flag = |partners: Vec<Option<usize>>, sign: &dyn Fn(&Mark) -> Option<Sign>| {
        for ((best, mark), partner) in best.iter_mut().zip(marks).zip(partners) {
            *best = partner.and_then(|other| Some((sign(mark)?, other))).into_iter().chain(*best).min();
        }
    };
    let is_other = |one: usize, other: usize| one != other;
    let deeds = || marks.iter().map(|mark| Some(mark).filter(|mark| !mark.deeds.is_empty()));
    let named =
        deeds().map(|mark| mark.filter(|mark| !mark.who.is_empty()).map(|mark| (&mark.who, &mark.deeds)));
    flag(partners(named, is_other), &|_| Some(Sign::Twice));
    flag(partners(deeds().map(|mark| Some(&mark?.deeds)), is_other), &|mark| rate(mark.moments, marks.len()));
    // With many items, possible coincidences are too common to report.
    let is_other_student = |one: usize, other: usize| {
        one != other && (marks[one].who.is_empty() || marks[one].who != marks[other].who)
    };
    for item in 0..marks.iter().map(|mark| mark.items.len()).max().unwrap_or_default() {
        let deeds = marks.iter().map(|mark| {
            let mark = mark.items.get(item)?;
            Some(mark.drill_seed().map_or(&mark.deeds[..], std::slice::from_ref))
        });
        let sign =
            |mark: &Mark| rate(mark.items[item].moments, marks.len()).filter(|sign| *sign == Sign::Deeds);
        flag(partners(deeds, is_other_student), &sign);
    }
    let words: Vec<Vec<String>> = marks.iter().map(free_text_replies).collect();
    for question in 0..words.iter().map(Vec::len).max().unwrap_or_default() {
        let long = words.iter().map(|own| own.get(question).filter(|reply| reply.len() >= MIN_REPLY_BYTES));
        flag(partners(long, is_other), &|_| Some(Sign::Words(question + 1)));
    }
    best.into_iter().map(|best| best.map(|(sign, other)| (other, sign))).collect()
}

/// For each answer with a key, the first answer that has the same key and `differs` from it. `differs` must be the
/// negation of an equivalence, so that two answers per key are enough to remember.
fn partners<Key: Copy + Eq + Hash>(
    keys: impl Iterator<Item = Option<Key>>,
    differs: impl Fn(usize, usize) -> bool,
) -> Vec<Option<usize>> {
    let keys: Vec<Option<Key>> = keys.collect();
    let mut groups: HashMap<Key, (usize, Option<usize>)> = HashMap::new();
    for (index, key) in keys.iter().enumerate().filter_map(|(index, key)| Some((index, (*key)?))) {
        let (first, second) = groups.entry(key).or_insert((index, None));
        *second = second.or(differs(index, *first).then_some(index));
    }
    let partner = |(index, key): (usize, &Option<Key>)| {
        let (first, second) = groups[key.as_ref()?];
        if differs(index, first) { Some(first) } else { second }
    };
    keys.iter().enumerate().map(partner).collect()
}

/// Rates a match of this many [`Mark::moments`] among this many answers.
fn rate(moments: u32, answers: usize) -> Option<Sign> {
    let pairs = answers as f64 * (answers as f64 - 1.0) / 2.0;
    let by_chance = pairs / RUNNING_TIMESTAMPS.powi(moments.min(9) as i32);
    match moments {
        0 => None,
        2.. if by_chance < SUSPICIOUS_THRESHOLD => Some(Sign::Deeds),
        _ => (by_chance < COINCIDENCE_THRESHOLD).then_some(Sign::Perhaps),
    }
}

/// The free-text replies reduced to lowercase letters and digits, one string per question.
fn free_text_replies(mark: &Mark) -> Vec<String> {
    let letters = |text: &str| text.chars().filter(|letter| letter.is_alphanumeric()).collect::<String>();
    let own = |reply: &super::GradedReply| match reply.right {
        None => letters(&reply.text).to_lowercase(),
        Some(_) => String::new(),
    };
    mark.replies.iter().map(own).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{GradedReply, Submission, Verdict};

    /// An answer with this many actions taken while the clock was running.
    fn mark(who: &str, deeds: &[&str], moments: u32, words: &str) -> Mark {
        let handed = Submission { from: "a.txt".into(), who: who.into(), text: Err(None) };
        Mark {
            deeds: deeds.iter().map(|deed| (*deed).to_owned()).collect(),
            moments,
            replies: vec![GradedReply { text: words.into(), right: None, percent: None, is_omitted: false }],
            ..Mark::of(&handed, Verdict::Solved, "")
        }
    }

    const TWO: [&str; 2] = ["@12500017us crash broker-1", "@14200333us start broker-1"];

    /// A class of this size, in which the first two students acted identically at this many times.
    fn signs(size: usize, moments: u32) -> Vec<Option<(usize, Sign)>> {
        let names: Vec<String> = (0..size).map(|number| format!("student {number}")).collect();
        let own = |number: usize| format!("@{}us crash broker-1", 12_600_000 + number);
        let marks: Vec<Mark> = (0..size)
            .map(|number| match number {
                0 | 1 => mark(&names[number], &TWO, moments, ""),
                _ => mark(&names[number], &[&own(number)], 1, ""),
            })
            .collect();
        resembles(&marks)
    }

    #[test]
    fn both_are_marked_when_it_is_hardly_chance() {
        let found = signs(60, 2);
        assert_eq!(found[..3], [Some((1, Sign::Deeds)), Some((0, Sign::Deeds)), None]);
        assert!(signs(300, 3)[0].is_some(), "three moments are enough in a lecture hall");
    }

    #[test]
    fn what_may_be_chance_is_called_so_or_not_told() {
        assert_eq!(signs(60, 1), vec![None; 60], "somebody acts at the same moment in every class");
        assert_eq!(signs(2, 0), [None; 2], "time stood still, for everybody at the same event");
        for (few, moments) in [(2, 1), (5, 1)] {
            assert_eq!(signs(few, moments)[..2], [Some((1, Sign::Perhaps)), Some((0, Sign::Perhaps))]);
        }
        assert_eq!(signs(300, 2), vec![None; 300]);
    }

    #[test]
    fn the_same_own_words_are_found_and_common_ones_are_not() {
        let long = "It never hears an answer, so it sends the record again.";
        let again = "it never hears an answer so it sends the record again";
        let marks =
            [mark("Anna", &[], 0, long), mark("Ben", &[], 0, again), mark("Cem", &[], 0, "It waits.")];
        assert_eq!(resembles(&marks), [Some((1, Sign::Words(1))), Some((0, Sign::Words(1))), None]);
        let short = [mark("Anna", &[], 0, "It waits."), mark("Ben", &[], 0, "It waits.")];
        assert_eq!(resembles(&short), [None, None]);
    }

    #[test]
    fn who_hands_in_twice_has_not_copied() {
        let marks = [mark("Anna", &TWO, 2, ""), mark("Anna", &TWO, 2, "")];
        assert_eq!(resembles(&marks), [Some((1, Sign::Twice)), Some((0, Sign::Twice))]);
        let nameless = [mark("", &TWO, 2, ""), mark("", &TWO, 2, "")];
        assert_eq!(resembles(&nameless)[0], Some((1, Sign::Deeds)));
    }
}
