//! The script of a comparison, and its text.
//!
//! The text is an ordinary scenario. What only a comparison needs is in comments, such as the roles of a line's nodes:
//!
//! ```text
//! @6180ms crash broker-1 # roles: broker-1=leader:orders-0
//! ```

use super::Variant;
use crate::scenario::moment::ScriptPosition;
use crate::scenario::{Line, Scenario, ScenarioError, print_genesis};
use crate::world::genesis::Genesis;
use crate::world::words::{fold_line, show_span};
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};
use core::fmt;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::release::Release;
use kraftscope_protocol::time::{Span, Time};

/// The comment that gives the roles of a line's nodes.
const ROLES: &str = "# roles:";
/// The comment of a script that names no mode, whatever its cluster's lines say.
const MODE_BY_RELEASE: &str = "# mode by release";
/// Up to this format, a stored run without a `mode` line used KRaft in every release.
const LAST_FORMAT_WITH_IMPLIED_KRAFT: u32 = 4;

/// A cluster, and what is done to each of its variants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Script {
    /// The cluster that the variants are derived from.
    pub base: Genesis,
    /// Whether other releases keep the cluster's mode. Otherwise each runs with KRaft if it has it.
    pub names_mode: bool,
    /// The steps, in order.
    pub steps: Vec<Step>,
}

/// A line of a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// What it does.
    pub line: Line,
    /// Its number in the text that it was read from.
    pub number: Option<u32>,
    /// The nodes of the line that stand for a role, each with that [role](super::Cast).
    pub roles: Vec<(NodeId, String)>,
    /// When it began or acted, once it has run.
    pub start: Time,
    /// When it ended, once it has run.
    pub end: Time,
}

impl Script {
    /// Reads a scenario.
    ///
    /// # Errors
    /// Fails if the scenario is invalid.
    pub fn parse(text: &str) -> Result<Script, ScenarioError> {
        let Scenario { genesis, lines } = Scenario::parse(text)?;
        let source: Vec<&str> = text.lines().collect();
        let mut steps = Vec::new();
        for (number, line) in lines {
            if !matches!(line, Line::Show | Line::End) {
                let written = source.get((number as usize).wrapping_sub(1)).copied().unwrap_or_default();
                let roles = read_roles(written).map_err(|message| ScenarioError { line: number, message })?;
                steps.push(Step { number: Some(number), roles, ..Step::new(line) });
            }
        }
        Ok(Script { base: genesis, names_mode: names_mode(text), steps })
    }

    /// The cluster of a variant.
    ///
    /// # Errors
    /// Fails if the variant is invalid for this cluster, or is not simulated.
    pub fn cluster(&self, variant: &Variant) -> Result<Genesis, String> {
        let by_release = if self.names_mode { None } else { variant.release.map(Release::default_mode) };
        let mode = variant.mode.or(by_release.filter(|mode| *mode != self.base.mode));
        let genesis = Variant { mode, ..variant.clone() }.of(&self.base)?;
        genesis.refusal().map_or(Ok(genesis), |gap| Err(gap.to_string()))
    }
}

/// The lines that follow a scenario's `format` line.
impl fmt::Display for Script {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let genesis = print_genesis(&self.base);
        if !self.names_mode {
            writeln!(f, "{MODE_BY_RELEASE}")?;
        } else if !has_mode_line(&genesis) {
            writeln!(f, "mode {}", self.base.mode)?;
        }
        writeln!(f, "{genesis}----")?;
        for step in &self.steps {
            f.write_str(&step.text())?;
            if !step.roles.is_empty() {
                write!(f, " {ROLES}")?;
            }
            step.roles.iter().try_for_each(|(node, role)| write!(f, " {node}={role}"))?;
            writeln!(f)?;
        }
        Ok(())
    }
}

impl Step {
    /// A step that has not run, and whose nodes have no roles.
    pub const fn new(line: Line) -> Step {
        Step { line, number: None, roles: vec![], start: Time::ZERO, end: Time::ZERO }
    }

    /// The action that it performs, if any.
    pub fn action(&self) -> Option<&str> {
        match &self.line {
            Line::Act(text) | Line::At(_, text) => Some(text),
            _ => None,
        }
    }

    /// The time of a recorded action.
    pub(crate) const fn recorded_time(&self) -> Option<Time> {
        match self.line {
            Line::At(place, _) => place.time(),
            _ => None,
        }
    }

    /// The line, as a scenario has it.
    pub fn text(&self) -> String {
        match &self.line {
            Line::Run(span) => format!("run {}", show_span(*span)),
            Line::Step(events) => format!("step {events}"),
            Line::Until(_, text) => format!("until {text}"),
            Line::Expect(_, text) => format!("expect {text}"),
            Line::Seek(place) => format!("seek {}", show_position(*place)),
            Line::Act(text) => text.clone(),
            Line::At(place, text) => format!("@{} {text}", show_position(*place)),
            Line::Show | Line::End => String::new(),
        }
    }
}

fn show_position(place: ScriptPosition) -> String {
    match place {
        ScriptPosition::Moment(moment) => moment.to_string(),
        ScriptPosition::Event(event, None) => event.0.to_string(),
        ScriptPosition::Event(event, Some(time)) => format!("{} {}", event.0, show_span(Span(time.0))),
    }
}

fn read_roles(line: &str) -> Result<Vec<(NodeId, String)>, String> {
    let pairs = line.split_once(ROLES).map_or("", |(_, pairs)| pairs);
    let read = |pair: &str| {
        let invalid = || format!("'{pair}': expected NODE=ROLE, such as 'broker-1=leader:orders-0'");
        let (node, role) = pair.split_once('=').ok_or_else(invalid)?;
        Ok((NodeId::parse(node)?, role.to_string()))
    };
    pairs.split_whitespace().map(read).collect()
}

fn names_mode(text: &str) -> bool {
    let format = text.lines().find_map(|line| line.strip_prefix("format ")?.trim().parse::<u32>().ok());
    // The oldest stored comparisons have a checksum, but no format.
    let implies_kraft = format.map_or(text.contains("\nend "), |it| it <= LAST_FORMAT_WITH_IMPLIED_KRAFT);
    !text.lines().any(|line| line.trim() == MODE_BY_RELEASE) && (implies_kraft || has_mode_line(text))
}

fn has_mode_line(text: &str) -> bool {
    text.lines().any(|line| fold_line(line.trim_start_matches('\u{feff}').trim()).starts_with("mode "))
}
