//! A sequence as plain data, in one language.

use super::{Episode, Quantity, Value, Values, Variable};
use crate::Paint;
use crate::packet::{Fate, Packet};
use kraftscope_core::beats::Position;
use kraftscope_core::history::NoteLog;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::view::Health;
use kraftscope_words::caption::Caption;
use kraftscope_words::{Lang, t};

/// One episode, step by step.
#[derive(Clone, Debug, PartialEq)]
pub struct Sequence {
    /// The part of the run that it shows.
    pub episode: Episode,
    /// The episode in one line.
    pub title: String,
    /// The faults that are left from earlier episodes, in words; may be empty.
    pub premise: String,
    /// The nodes that take part, from left to right.
    pub columns: Vec<Column>,
    /// The values beside the diagram, from left to right.
    pub headings: Vec<Heading>,
    /// The values before the first row.
    pub initial: Values,
    /// The steps, in the order of their events.
    pub rows: Vec<Row>,
    /// The abbreviations, and what is not shown.
    pub footnote: String,
    /// The title without the outcome.
    pub(super) cause: String,
    /// The label of an old release or of kafkaraft, for paper.
    pub(super) caveat: Option<String>,
    /// The number of the first row: 1, except on a later sheet of paper.
    pub(super) first_number: usize,
    pub(super) names: Vec<(NodeId, String)>,
    pub(super) lang: Lang,
}

/// One node, or several of one kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Column {
    /// Never empty.
    pub nodes: Vec<NodeId>,
    /// `Brokers 2 and 3`.
    pub title: String,
}

/// The state of a column's nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Lifeline {
    /// It believes that it leads the subject.
    Leading,
    /// It is running.
    Up,
    /// It is frozen.
    Paused,
    /// It is not running.
    Down,
}

/// A column of the table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heading {
    /// What it shows.
    pub variable: Variable,
    /// The title that it shares with its neighbours: `Broker 1 knows`.
    pub group: String,
    /// Its own title: `LEO`.
    pub title: String,
}

/// One step.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// The moment at which it is complete. It can be past the end of the run.
    pub at: Position,
    /// `7.2 s` since the first row, or `+2 ms` since the previous one. Empty for a Fetch that was already waiting.
    pub time: String,
    /// What happens, from top to bottom. Never empty.
    pub lines: Vec<Line>,
    /// One for each of [`Sequence::headings`].
    pub cells: Vec<Cell>,
    /// Every value of the subject at that moment, including those without a heading.
    pub values: Values,
    /// The step in a sentence, and its reason.
    pub caption: Caption,
    /// Whether it replaces rows that [`Sequence::unfolded`] has.
    pub is_fold: bool,
}

/// A part of a row.
#[derive(Clone, Debug, PartialEq)]
pub enum Line {
    /// Messages.
    Arrow(Arrow),
    /// A fault, a timeout or a decision.
    Mark(Mark),
}

/// Messages that say the same thing, and have one sender or one receiver in common. ZooKeeper counts as one node.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// Never empty. Only the repeats of a failure can be later than their row.
    pub messages: Vec<Transfer>,
    /// The colour.
    pub paint: Paint,
    pub(super) text: String,
    pub(super) masked: String,
}

/// A real message, and how it ended.
#[derive(Clone, Debug, PartialEq)]
pub struct Transfer {
    /// Its number, its contents and Kafka's name for it.
    pub packet: Packet,
    /// The event that ended its flight. It can be lost or delayed just before that.
    pub at: Position,
    /// What that event did to it.
    pub fate: Fate,
}

/// Something that happens without a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// `None` if it concerns the whole diagram.
    pub node: Option<NodeId>,
    /// `crashes`.
    pub label: String,
    /// The colour.
    pub paint: Paint,
    pub(super) masked: String,
}

/// One value after one row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    /// The value in words.
    pub text: String,
    /// Whether this row gave it a new value.
    pub is_changed: bool,
    /// For a change, the note whose Why card explains it, if the episode has one. A follower's new high watermark has
    /// the note of the leader's.
    pub reason: Option<NoteLog>,
}

impl Sequence {
    /// The last row that is complete after this event.
    pub fn row_at(&self, event: StepId) -> Option<usize> {
        self.rows.iter().rposition(|row| row.at.event <= event)
    }

    /// The message of a [`Spot::Message`](super::Spot::Message).
    pub fn message(&self, row: usize, index: usize) -> Option<&Transfer> {
        self.rows.get(row)?.messages().nth(index)
    }

    pub(super) fn column_of(&self, node: NodeId) -> usize {
        self.columns.iter().position(|column| column.nodes.contains(&node)).expect("every actor has a column")
    }

    /// Each pair of columns that an arrow connects, with the index of its first message.
    pub(super) fn legs(&self, arrow: &Arrow) -> Vec<(usize, [usize; 2])> {
        let mut legs: Vec<(usize, [usize; 2])> = Vec::new();
        for (index, message) in arrow.messages.iter().enumerate() {
            let ends = message.route().map(|node| self.column_of(node));
            if legs.iter().all(|leg| leg.1 != ends) {
                legs.push((index, ends));
            }
        }
        legs
    }

    /// A line's label in the diagram, where a message to its own sender needs words.
    pub(super) fn drawn_label(&self, line: &Line, is_masked: bool) -> String {
        let label = line.label(is_masked);
        let routes = line.messages().iter().map(Transfer::route);
        let key = match routes.filter(|[from, to]| from == to).count() {
            0 => return label,
            count if count == line.messages().len() => "sequence.arrow.to-itself",
            _ => "sequence.arrow.also-to-itself",
        };
        t(self.lang, key, &[("n", label)])
    }

    pub(super) fn name(&self, node: NodeId) -> &str {
        self.names.iter().find(|(id, _)| *id == node).map_or("", |(_, name)| name)
    }
}

impl Column {
    /// The state of its most active node.
    pub(crate) fn lifeline(&self, values: &Values) -> Lifeline {
        self.nodes.iter().map(|node| Lifeline::of(*node, values)).min().unwrap_or(Lifeline::Up)
    }
}

impl Lifeline {
    pub(super) fn of(node: NodeId, values: &Values) -> Lifeline {
        let own = |quantity| values.get(Variable::of(node, quantity));
        let is_self = |quantity| *own(quantity) == Value::Node(Some(node));
        match (own(Quantity::Health), own(Quantity::Role)) {
            (Value::Health(Health::Down), _) => Lifeline::Down,
            (Value::Health(Health::Paused), _) => Lifeline::Paused,
            (_, Value::Role(role)) if role.is_leader() => Lifeline::Leading,
            _ if is_self(Quantity::Leader) || is_self(Quantity::Controller) => Lifeline::Leading,
            _ => Lifeline::Up,
        }
    }
}

impl Heading {
    /// Both titles, for a table with one line of headings.
    pub(crate) fn full_title(&self) -> String {
        format!("{}: {}", self.group, self.title)
    }
}

impl Row {
    /// The messages of all its arrows.
    pub fn messages(&self) -> impl Iterator<Item = &Transfer> {
        self.lines.iter().flat_map(Line::messages)
    }
}

impl Line {
    /// Its words. If `is_masked`, question marks replace the values that the table asks for.
    pub fn label(&self, is_masked: bool) -> String {
        match self {
            Line::Mark(mark) => if is_masked { &mark.masked } else { &mark.label }.clone(),
            Line::Arrow(arrow) => counted(if is_masked { &arrow.masked } else { &arrow.text }, arrow.count()),
        }
    }

    /// The messages of an arrow.
    pub fn messages(&self) -> &[Transfer] {
        match self {
            Line::Arrow(arrow) => &arrow.messages,
            Line::Mark(_) => &[],
        }
    }

    /// The nodes that it touches, with repeats.
    pub(super) fn nodes(&self) -> Vec<NodeId> {
        match self {
            Line::Arrow(arrow) => arrow.routes().into_iter().flatten().collect(),
            Line::Mark(mark) => Vec::from_iter(mark.node),
        }
    }
}

pub(super) fn counted(text: &str, count: usize) -> String {
    if count > 1 { format!("{text} ×{count}") } else { text.to_owned() }
}

impl Arrow {
    /// Whether its messages are requests.
    pub(crate) fn is_request(&self) -> bool {
        self.messages[0].packet.is_request()
    }

    /// Each pair of a sender and a receiver, once.
    pub(crate) fn routes(&self) -> Vec<[NodeId; 2]> {
        kraftscope_words::caption::distinct(self.messages.iter().map(Transfer::route))
    }

    /// The number of messages on its busiest route.
    pub(crate) fn count(&self) -> usize {
        self.routes().into_iter().map(|route| self.count_on(route)).max().unwrap_or(0)
    }

    pub(super) fn count_on(&self, route: [NodeId; 2]) -> usize {
        self.messages.iter().filter(|message| message.route() == route).count()
    }
}

impl Transfer {
    /// Its sender and its receiver.
    pub const fn route(&self) -> [NodeId; 2] {
        [self.packet.flight.from, self.packet.flight.to]
    }

    /// The event in which its receiver handled it.
    pub fn delivery(&self) -> Option<StepId> {
        (self.fate == Fate::Delivered).then_some(self.at.event)
    }
}
