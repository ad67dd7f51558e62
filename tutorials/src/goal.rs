//! Judges a student's attempt at a goal, and finds what they have to click.
//!
//! If the student does something that the goal does not list, other than repairing a fault, the card says that the
//! task does not need it. The page does not record an attempt that ended in a mistake.

use crate::challenge::{is_waiting, verb};
use crate::lesson::{Goal, Mistake, Trigger};
use crate::syllabus::{action_kind, is_repair};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, StepId};
use kraftscope_core::scenario::Condition;
use kraftscope_core::world::action;

/// The kind of thing in the picture whose menu has an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Clickable {
    /// A process.
    Node(NodeKind),
    /// The name of a consumer group.
    Group,
    /// The name of a partition.
    Partition,
    /// A partition's log on one broker.
    Replica,
}

impl Clickable {
    /// Where the action in this script line is found.
    pub fn of(line: &str) -> Option<Clickable> {
        if is_waiting(line) {
            return None;
        }
        match verb(line)? {
            "reset-offsets" | "delete-group" => Some(Clickable::Group),
            "reassign" => Some(Clickable::Replica),
            "add-partitions" | "elect" | "min-isr" | "unclean" => Some(Clickable::Partition),
            _ => target(line).map(|node| Clickable::Node(node.kind())),
        }
    }

    /// The name used in text keys.
    pub const fn name(self) -> &'static str {
        match self {
            Clickable::Node(NodeKind::Broker) => "broker",
            Clickable::Node(NodeKind::Controller) => "controller",
            Clickable::Node(NodeKind::ZooKeeper) => "zookeeper-server",
            Clickable::Node(NodeKind::Producer) => "producer",
            Clickable::Node(NodeKind::Consumer) => "consumer",
            Clickable::Group => "group",
            Clickable::Partition => "partition",
            Clickable::Replica => "replica",
        }
    }
}

/// Whether `line` has the verb of `pattern` and all its other words: `crash` and `crash broker-1` both match
/// `crash broker-1 unflushed`.
pub(crate) fn matches(pattern: &str, line: &str) -> bool {
    verb(pattern) == verb(line)
        && pattern.split_whitespace().all(|word| line.split_whitespace().any(|other| other == word))
}

/// The first node in a script line. A bare number is a count, although it would parse as a node.
fn target(line: &str) -> Option<NodeId> {
    line.split_whitespace()
        .filter(|word| word.parse::<u32>().is_err())
        .find_map(|word| NodeId::parse(word).ok())
}

/// How many moves a student needs for a script line. Records can be sent one by one, and a run has a cut of each
/// direction of a link.
fn moves(line: &str) -> u32 {
    let count = line.split_whitespace().next_back().and_then(|word| word.parse().ok());
    match verb(line) {
        Some("send") => count.unwrap_or(1),
        Some("cut") if !line.contains("->") => 2,
        _ => 1,
    }
}

/// The actions after the event `since` and up to the cursor, as script lines.
pub fn actions_since(history: &History, since: StepId) -> Vec<String> {
    let names = history.names();
    let own = history
        .interventions()
        .iter()
        .filter(|intervention| since < intervention.event && intervention.event <= history.event());
    own.map(|entry| action::show(&entry.action, &names)).collect()
}

impl Goal {
    /// The lines of the solution that are actions.
    pub fn actions(&self) -> impl Iterator<Item = &str> {
        self.solution.iter().map(String::as_str).filter(|line| !is_waiting(line))
    }

    /// The kinds of thing that the solution acts on, in its order.
    pub fn clickables(&self) -> Vec<Clickable> {
        let mut all = Vec::new();
        for found in self.actions().filter_map(Clickable::of) {
            if !all.contains(&found) {
                all.push(found);
            }
        }
        all
    }

    /// Whether the solution has this kind of action, on the same kind of thing.
    pub fn needs(&self, line: &str) -> bool {
        self.actions()
            .any(|own| action_kind(own) == action_kind(line) && Clickable::of(own) == Clickable::of(line))
    }

    /// Whether the author expects this action: the solution needs it, or an `also:` line accepts it.
    pub fn expects(&self, line: &str) -> bool {
        self.needs(line) || self.alternatives.iter().any(|pattern| matches(pattern, line))
    }

    /// Whether these actions are a part of the solution, in any order, and the solution has more.
    pub fn is_begun_by(&self, actions: &[String]) -> bool {
        let is_step = |line: &String| {
            let has_target = |own| target(own).is_none_or(|node| target(line) == Some(node));
            self.actions().any(|own| action_kind(own) == action_kind(line) && has_target(own))
                || self.alternatives.iter().any(|pattern| matches(pattern, line))
        };
        let done: u32 = actions.iter().map(|line| moves(line)).sum();
        done < self.actions().map(moves).sum() && actions.iter().all(is_step)
    }

    /// The states that the solution waits for before a further action.
    pub fn milestones(&self) -> impl Iterator<Item = &str> {
        let earlier = self.solution.iter().rev().skip_while(|line| is_waiting(line));
        earlier
            .filter_map(|line| line.strip_prefix("until "))
            .filter(|condition| !condition.contains("note "))
    }

    /// The conditions that end an attempt.
    pub fn failures(&self) -> impl Iterator<Item = &str> {
        self.mistakes.iter().filter_map(|mistake| match &mistake.trigger {
            Trigger::State(condition) => Some(condition.as_str()),
            Trigger::Actions(_) => None,
        })
    }

    /// Whether this action is neither expected nor the repair of a fault.
    pub fn is_detour(&self, line: &str) -> bool {
        !self.expects(line) && !is_repair(line)
    }

    /// The index of the first mistake that applies at the cursor, after the student's `actions`. An action of the
    /// solution is never a mistake.
    pub fn mistake(&self, history: &History, actions: &[String]) -> Option<usize> {
        let names = history.names();
        self.mistakes.iter().position(|Mistake { trigger, .. }| match trigger {
            Trigger::State(text) => Condition::parse(text, &names).is_ok_and(|parsed| history.holds(&parsed)),
            Trigger::Actions(patterns) => actions
                .iter()
                .filter(|line| !self.actions().any(|own| matches(own, line)))
                .any(|line| patterns.iter().any(|pattern| matches(pattern, line))),
        })
    }
}
