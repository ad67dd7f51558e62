//! The scenario language: the text form of a run, used for lessons, share links, bug reports and files.
//!
//! A scenario consists of genesis lines, a `----` line, and script lines that are executed in sequence: `run 10s`,
//! `step 5`, `until CONDITION`, `expect CONDITION`, any action, or the exact form `@TIME ACTION` used in recorded runs
//! (see `history/recording.rs`). Errors include the line number.
//!
//! A case file is a scenario with expected output, which follows another `----` and extends to the next blank line. Its
//! header (`scenario: title`, `component: name`) may name a single component instead of a cluster. `kraftscope check`
//! runs case files. See `docs/scenario-language.md` for the reference.

pub mod case;
mod condition;
mod consumer;
mod count;
mod file;
pub mod genesis;
mod import_comments;
mod migrate;
pub mod moment;
mod producer;
pub mod target;

pub use condition::{Clause, Compare, Condition, figure, leader_of, truth, value};
pub use count::Count;
pub use file::decode;
pub use genesis::print_genesis;
pub use import_comments::IMPORT_COMMENT;
pub use migrate::{cuts_links, genesis_of, semantics_line, to_current_format};

use crate::world::action;
use crate::world::genesis::Genesis;
use crate::world::words::{self, Names};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;
use kraftscope_protocol::config::Semantics;
use kraftscope_protocol::id::{NodeId, StepId, Text};
use kraftscope_protocol::normalise::fold;
use kraftscope_protocol::release::StandIn;
use kraftscope_protocol::time::Span;
use moment::ScriptPosition;
use serde::Serialize;

/// An error in a scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ScenarioError {
    /// The line number, starting at 1, or 0 if the error applies to the whole text.
    pub line: u32,
    /// A description of the problem and how to fix it.
    pub message: String,
}

impl fmt::Display for ScenarioError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let message = abridge(&self.message, MAX_ERROR_CHARS);
        if self.line == 0 { f.write_str(&message) } else { write!(f, "line {}: {message}", self.line) }
    }
}

/// The length above which an error is abridged when it is displayed. It leaves room for a long list of choices.
pub const MAX_ERROR_CHARS: usize = 1500;

/// Leaves out the middle of a message that is longer than `max_chars`, because it quotes a very long input. The end is
/// kept, because it has the remedy.
pub fn abridge(message: &str, max_chars: usize) -> String {
    let length = message.chars().count();
    let is_kept = |at: usize| length <= max_chars || at < max_chars / 10 || at >= length - max_chars / 3;
    let abridged = message.chars().enumerate().filter_map(|(at, sign)| {
        if is_kept(at) { Some(sign) } else { (at == max_chars / 10).then_some('…') }
    });
    abridged.collect()
}

impl core::error::Error for ScenarioError {}

/// One line of a script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum Line {
    /// Runs for this much virtual time.
    Run(Span),
    /// Runs this many events.
    Step(u64),
    /// Runs until the condition holds.
    Until(Condition, String),
    /// Fails unless the condition holds.
    Expect(Condition, String),
    /// Moves the cursor to this position.
    Seek(ScriptPosition),
    /// Prints output when the text is checked as a case, and does nothing otherwise.
    Show,
    /// Performs an action. The text is parsed on execution, because it may name topics that are created later.
    Act(String),
    /// Performs an action at an exact moment. Used in recorded runs.
    At(ScriptPosition, String),
    /// The checksum of a recorded run.
    End,
}

/// A genesis and a script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Scenario {
    /// The initial configuration of the cluster.
    pub genesis: Genesis,
    /// The script lines, with their line numbers.
    pub lines: Vec<(u32, Line)>,
}

/// The format version of newly recorded runs. Higher versions are rejected.
pub const FORMAT: u32 = 5;

/// The maximum size of a scenario in bytes.
pub const MAX_TEXT_BYTES: u32 = 8_000_000;

impl Scenario {
    /// Parses a complete scenario.
    pub fn parse(text: &str) -> Result<Scenario, ScenarioError> {
        Scenario::parse_as(text, Semantics::Current)
    }

    /// Parses a scenario from a file that was written for these semantics. The text itself can ask for older ones.
    pub fn parse_as(text: &str, semantics: Semantics) -> Result<Scenario, ScenarioError> {
        let text = to_current_format(text);
        let case = case::Case::parse_scenario(&text)?;
        if case.component != case::CLUSTER {
            let message = format!(
                "this case tests a single component ('{}'), not a cluster; run it with 'kraftscope check'",
                case.component
            );
            return Err(ScenarioError { line: case.component_line, message });
        }
        let genesis = genesis_of(&case, &text, semantics)?;
        let genesis = genesis.with_import_comments(&text);
        let mut names = Names(genesis.all_topics().iter().map(|topic| topic.name).collect());
        let mut lines = Vec::new();
        for (number, line) in case.blocks.iter().flat_map(|block| &block.commands) {
            let read =
                Line::parse(line, &names).map_err(|message| ScenarioError { line: *number, message })?;
            lines.push((*number, read));
            // Later lines may name the new topic, although it does not exist yet.
            if let Some(name) = line.strip_prefix("create-topic ").and_then(|rest| rest.split(' ').next()) {
                names.0.extend(Text::new(name));
            }
        }
        Ok(Scenario { genesis, lines })
    }
}

/// Whether a text has only blank lines, comments and `----`. It would run the default cluster for no time at all.
pub fn is_empty(text: &str) -> bool {
    text.trim_start_matches(file::BOM)
        .lines()
        .all(|line| matches!(&*words::fold_line(uncomment(line)), "" | case::RULE))
}

/// The releases that a neighbour stands in for, in the `release` and `compare releases` lines of a scenario, a case
/// file or a lesson. Each is listed once.
pub fn stand_ins(text: &str) -> Vec<StandIn> {
    let mut found = Vec::new();
    for line in fold(text).trim_start_matches(file::BOM).lines() {
        let compared = line.trim_start_matches(['#', ' ']).strip_prefix("compare releases ");
        let versions = compared.or(uncomment(line).strip_prefix("release ")).unwrap_or_default();
        for stand_in in versions.split_whitespace().filter_map(StandIn::of) {
            if !found.contains(&stand_in) {
                found.push(stand_in);
            }
        }
    }
    found
}

fn uncomment(line: &str) -> &str {
    line.split('#').next().unwrap_or("").trim()
}

impl Line {
    /// Parses one script line. Topics created later are not known yet, so actions and conditions that name them are
    /// parsed again on execution.
    pub fn parse(line: &str, names: &Names) -> Result<Line, String> {
        let line = &*words::fold_line(line);
        let (verb, rest) = line.split_once(' ').unwrap_or((line, ""));
        let rest = rest.trim();
        match verb {
            "run" => words::span(rest).map(Line::Run),
            "step" if rest.is_empty() => Ok(Line::Step(1)),
            "step" => words::number(rest).map(Line::Step),
            "seek" if rest.bytes().all(|letter| letter.is_ascii_digit()) => {
                words::number(rest).map(|event| Line::Seek(ScriptPosition::Event(StepId(event), None)))
            }
            "seek" => ScriptPosition::moment(rest).map(Line::Seek),
            "end" if u32::from_str_radix(rest, 16).is_ok() => Ok(Line::End),
            "until" => {
                Condition::parse(rest, names).map(|condition| Line::Until(condition, rest.to_string()))
            }
            "expect" => {
                Condition::parse(rest, names).map(|condition| Line::Expect(condition, rest.to_string()))
            }
            "show" => Ok(Line::Show),
            _ if line.starts_with('@') => exact(line),
            _ => {
                if let Some(hint) = genesis::misplaced(line) {
                    return Err(hint);
                }
                action::parse(&target::placeholder(line, names)?, names, NodeId::controller(1))?;
                Ok(Line::Act(line.to_string()))
            }
        }
    }
}

fn exact(line: &str) -> Result<Line, String> {
    let wrong = || format!("'{line}': expected @TIME ACTION, such as '@3.02s crash broker-1'");
    let (place, rest) = line.strip_prefix('@').and_then(|rest| rest.split_once(' ')).ok_or_else(wrong)?;
    if place.bytes().any(|letter| !letter.is_ascii_digit()) {
        return Ok(Line::At(ScriptPosition::moment(place)?, rest.trim().to_string()));
    }
    let (time, action) = rest.trim().split_once(' ').ok_or_else(wrong)?;
    let place = ScriptPosition::Event(StepId(words::number(place)?), Some(words::time(time)?));
    Ok(Line::At(place, action.trim().to_string()))
}
