//! A student's work on one item of homework.
//!
//! In an answer, the work follows its `item` line:
//!
//! ```text
//! item lesson 04-isr
//! chose behind 1
//! goal task
//! @41s start broker-3
//! seek 43s
//! item challenge 02-another-leader
//! @12500ms crash broker-1
//! seek 22s
//! item lab high-watermark
//! rule min(isr.map(r => r.logEnd))
//! item incident 01-missing-copies
//! seed 7
//! $ kafka-topics --describe
//! ```
//!
//! `chose behind 1` selects the first option on the card `behind`, and `goal task` precedes the run on the card `task`.
//! The further lines of a rule or a command start with `> `.

use kraftscope_tutorials::Item;
use kraftscope_tutorials::card_names::CardNames;

/// A student's work on one item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Work {
    /// The item.
    pub item: Item,
    /// The lines below the `item` line; empty if the student has not started it.
    pub lines: Vec<String>,
}

impl Work {
    /// An item that the student has not started.
    pub const fn new(item: Item) -> Work {
        Work { item, lines: Vec::new() }
    }

    /// Adds the option chosen on a lesson's card. Both count from 0. Choices come before goals.
    pub fn choose(&mut self, card: usize, option: usize) {
        self.choose_on(&CardNames::of(&self.item.name).label(card), option);
    }

    /// Like [`Work::choose`], for the card with this name or number.
    pub fn choose_on(&mut self, label: &str, option: usize) {
        self.lines.push(format!("chose {label} {}", option.saturating_add(1)));
    }

    /// Adds the [run](super::Answer::script_of) that reached the goal on a lesson's card, counted from 0.
    pub fn reach(&mut self, card: usize, script: &str) {
        self.reach_on(&CardNames::of(&self.item.name).label(card), script);
    }

    /// Like [`Work::reach`], for the card with this name or number.
    pub fn reach_on(&mut self, label: &str, script: &str) {
        self.lines.push(format!("goal {label}"));
        self.play(script);
    }

    /// Adds the [run](super::Answer::script_of) of a challenge.
    pub fn play(&mut self, script: &str) {
        self.lines.extend(script.lines().map(str::to_owned));
    }

    /// Adds the rule written in a lab.
    pub fn write_rule(&mut self, rule: &str) {
        self.lines.extend(prefixed("rule", rule));
    }

    /// Adds the seed and the commands of a shift.
    pub fn run_shift(&mut self, seed: u64, commands: &[String]) {
        self.lines.extend(shift_lines(seed, commands));
    }

    /// The first option chosen on this card of a lesson. Both count from 0.
    pub(crate) fn choice(&self, card: usize) -> Option<usize> {
        let names = CardNames::of(&self.item.name);
        self.choices()
            .into_iter()
            .find(|(label, _)| names.find_same(label) == Some(card))
            .map(|(_, option)| option)
    }

    /// The card's label and the option's index for each choice in a lesson.
    pub(crate) fn choices(&self) -> Vec<(&str, usize)> {
        let choices = self.lines.iter().filter_map(|line| line.strip_prefix("chose ")?.split_once(' '));
        choices
            .filter_map(|(label, option)| Some((label, option.parse::<usize>().ok()?.checked_sub(1)?)))
            .collect()
    }

    /// The labels of the cards that have a run.
    pub(crate) fn goals(&self) -> Vec<&str> {
        self.lines.iter().filter_map(|line| line.strip_prefix("goal ")).collect()
    }

    /// The run on the card with this label.
    pub(crate) fn goal(&self, label: &str) -> Option<&[String]> {
        let heading = format!("goal {label}");
        let rest = &self.lines[self.lines.iter().position(|line| *line == heading)? + 1..];
        rest.split(|line| line.starts_with("goal ") || line.starts_with("chose ")).next()
    }

    /// The rule, if the lines are exactly one.
    pub(crate) fn rule(&self) -> Option<String> {
        let mut rules = unprefixed("rule", &self.lines)?;
        if rules.len() == 1 { rules.pop() } else { None }
    }
}

/// The lines of `text`, with `prefix` before the first and `>` before the others.
fn prefixed<'a>(prefix: &'a str, text: &'a str) -> impl Iterator<Item = String> {
    let prefixes = std::iter::once(prefix).chain(std::iter::repeat(">"));
    prefixes.zip(text.lines()).map(|(prefix, line)| format!("{prefix} {line}").trim_end().to_owned())
}

/// The texts that [`prefixed`] wrote; `None` if there is any other line.
fn unprefixed(prefix: &str, lines: &[String]) -> Option<Vec<String>> {
    let mut texts: Vec<String> = Vec::new();
    for line in lines {
        match line.split_once(' ').unwrap_or((line, "")) {
            (">", more) => texts.last_mut()?.extend(["\n", more]),
            (first, text) if first == prefix => texts.push(text.to_owned()),
            _ => return None,
        }
    }
    Some(texts)
}

/// The lines that record a shift.
pub(crate) fn shift_lines(seed: u64, commands: &[String]) -> Vec<String> {
    let commands = commands.iter().flat_map(|command| prefixed("$", command));
    std::iter::once(format!("seed {seed}")).chain(commands).collect()
}

/// The seed and the commands, if these lines record a shift.
pub(crate) fn read_shift(lines: &[String]) -> Option<(u64, Vec<String>)> {
    let (first, rest) = lines.split_first()?;
    Some((first.strip_prefix("seed ")?.parse().ok()?, unprefixed("$", rest)?))
}
