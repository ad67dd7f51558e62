//! The messages that a continuous clock draws, found by running a copy of the cluster ahead.
//!
//! A message is news if its arrival would be part of a beat, or if it answers such a message. The others are routine.

use super::classify::Classifier;
use super::metadata::Observer;
use super::search::outline;
use super::{Cargo, Kind, Part, Position, Pulse, Subject};
use crate::explain::partition_of;
use crate::history::{History, Replay};
use crate::view::CellView;
use crate::world::action::Action;
use crate::world::step::{Delivered, Step};
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, Offset, PacketId, StepId, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::Api;

/// How many events are remembered as the causes of later messages.
const MAX_CAUSES: usize = 8192;

/// One message, from its sender to its receiver.
#[derive(Clone, Debug, PartialEq)]
pub struct Hop {
    /// The packet.
    pub id: PacketId,
    /// Its sender and its API.
    pub message: Delivered,
    /// Its receiver.
    pub to: NodeId,
    /// The event that sends it.
    pub departure: Position,
    /// The event that delivers it, or at which it is blocked or lost.
    pub arrival: Position,
    /// What it means.
    pub content: Content,
}

/// What a message means to a subject.
#[derive(Clone, Debug, PartialEq)]
pub enum Content {
    /// It changes nothing that the scene draws.
    Routine(Cargo),
    /// It carries one sign for each partition that it is about.
    News(Urgency, Vec<Sign>),
}

/// How much a piece of news deserves the viewer's time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Urgency {
    /// A workload causes it all the time.
    Traffic,
    /// It is a step towards a change, which a broken cluster can repeat for ever.
    Attempt,
    /// It changes who leads, who is in sync or what runs.
    Change,
}

/// What a message says about one partition, or about the cluster.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sign {
    /// The partition.
    pub partition: Option<TopicPartition>,
    /// What it says.
    pub meaning: Meaning,
}

/// The kinds of signs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Meaning {
    /// The last of this many records.
    Records(CellView, usize),
    /// The sender's log now ends at this offset.
    Position(Offset),
    /// A request for a vote.
    Question,
    /// A vote or an acknowledgement.
    Yes,
    /// A refusal.
    No,
    /// The receiver learns that it leads, or who does.
    Leadership,
    /// Anything else.
    Other,
}

/// What one event holds for a continuous clock.
#[derive(Debug)]
pub struct Sighting {
    /// The message that it delivers, if the subject shows that.
    pub hop: Option<Hop>,
    /// Whether it is an [`Urgency::Change`].
    pub is_change: bool,
}

/// An event that may have sent a message.
#[derive(Debug)]
struct Cause {
    time: Time,
    /// The notes that its answers report, with the process that it answers.
    answers: Vec<(NodeId, Note)>,
}

/// Runs ahead of the cursor. Its owner must drop it when the run changes.
#[derive(Debug)]
pub struct Scout {
    classifier: Classifier,
    replay: Replay,
    metadata: Option<Observer>,
    /// The latest events, up to that of `replay`.
    causes: VecDeque<Cause>,
}

impl Hop {
    /// The same as a routine message with this cargo.
    pub const fn pulse(&self, cargo: Cargo) -> Pulse {
        Pulse { time: self.arrival.time, from: self.message.from, to: self.to, cargo, api: self.message.api }
    }

    /// The fraction of its way that it has covered at this time.
    pub fn along(&self, time: Time) -> f64 {
        let span = self.arrival.time.since(self.departure.time).0.max(1);
        time.since(self.departure.time).0.min(span) as f64 / span as f64
    }
}

impl Urgency {
    const fn of(kind: Kind) -> Urgency {
        use Kind::{Activate, Assign, Elected, Fence, Isr, Leader, Leaderless, Race, Truncate, Unfence};
        match kind {
            Kind::Send | Kind::Stall | Kind::GiveUp | Kind::Lost => Urgency::Traffic,
            _ if kind.is_traffic() => Urgency::Traffic,
            Activate | Assign | Elected | Fence | Isr | Leader | Leaderless | Race | Truncate | Unfence => {
                Urgency::Change
            }
            _ if kind as i8 >= Kind::Action as i8 => Urgency::Change,
            _ => Urgency::Attempt,
        }
    }
}

impl Scout {
    /// Starts at the cursor.
    pub fn new(history: &History, subject: Subject) -> Scout {
        let sim = history.sim();
        Scout {
            classifier: Classifier { subject, view: outline(sim, subject) },
            replay: Replay::new(sim.clone()),
            metadata: (subject == Subject::Metadata).then(|| Observer::new(sim)),
            causes: VecDeque::new(),
        }
    }

    /// The last event that it has seen.
    pub fn position(&self) -> Position {
        Position { event: self.replay.event(), time: self.replay.sim().now() }
    }

    /// Examines the next event, if there is one.
    pub fn advance(&mut self, history: &History) -> Option<Sighting> {
        let has_event = match &mut self.metadata {
            Some(observer) => observer.advance(&mut self.replay, history),
            None => self.replay.advance_or_simulate(history),
        };
        if !has_event {
            return None;
        }
        let step = self.replay.step();
        if self.causes.len() == MAX_CAUSES {
            self.causes.pop_front();
        }
        self.causes.push_back(Cause { time: step.time, answers: answers(step.notes.iter()) });
        let is_scripted = history.interventions().binary_search_by_key(&step.event, |it| it.event).is_ok();
        let mut parts = self.classifier.parts(step, is_scripted);
        parts.extend(self.metadata.iter().flat_map(Observer::parts));
        let urgency = parts.iter().filter_map(|part| part.kind).map(Urgency::of).max();
        let hop = self.hop(history, step, &parts, urgency);
        if urgency > Some(Urgency::Traffic) {
            self.classifier.view = outline(self.replay.sim(), self.classifier.subject);
        }
        if hop.as_ref().is_some_and(|hop| !is_drawn(self.classifier.subject, hop)) {
            return Some(Sighting { hop: None, is_change: false });
        }
        Some(Sighting { hop, is_change: urgency == Some(Urgency::Change) })
    }

    fn hop(&self, history: &History, step: &Step, parts: &[Part], urgency: Option<Urgency>) -> Option<Hop> {
        let Some(Action::Deliver(id)) = step.action else { return None };
        let message = step.delivered.filter(|message| !message.is(Api::Disconnect))?;
        let to = step.node?;
        let cause = step.cause?;
        let (time, answers) = self.cause(history, cause)?;
        let replies = answers.iter().filter(|(receiver, _)| *receiver == to);
        let replies = Vec::from_iter(replies.filter_map(|(_, note)| self.reply(message, note)));
        let content = match (urgency, replies.first()) {
            (_, Some(&(own, _))) => {
                Content::News(own.max(urgency.unwrap_or(own)), replies.iter().map(|it| it.1).collect())
            }
            (Some(urgency), None) => Content::News(urgency, self.signs(message, to, parts)),
            (None, None) => Content::Routine(self.classifier.pulse(step, parts)?.cargo),
        };
        let arrival = Position { event: step.event, time: step.time };
        Some(Hop { id, message, to, departure: Position { event: cause, time }, arrival, content })
    }

    /// The time and the answers of an earlier event.
    fn cause(&self, history: &History, event: StepId) -> Option<(Time, Vec<(NodeId, Note)>)> {
        let age = self.replay.event().0.checked_sub(event.0)? as usize;
        match self.causes.iter().rev().nth(age) {
            Some(cause) => Some((cause.time, cause.answers.clone())),
            None => Some((history.time_of(event)?, answers(history.notes_of(event)))),
        }
    }

    /// The sign of a message that reports this note of its sender, if the subject shows both.
    fn reply(&self, message: Delivered, note: &Note) -> Option<(Urgency, Sign)> {
        let subject = self.classifier.subject;
        let partition = partition_of(note);
        let is_shown = match (subject, partition) {
            (Subject::Cluster | Subject::Quorum, None) => true,
            (Subject::Cluster | Subject::Partition(_) | Subject::Voters(_), Some(partition)) => {
                self.classifier.covers(partition)
            }
            _ => false,
        };
        let is_vote = message.is(Api::Vote) || message.is(Api::RequestVote);
        let (urgency, meaning) = match *note {
            Note::VoteGranted { .. } | Note::RaftVoteGranted { .. } if is_vote => {
                (Urgency::Attempt, Meaning::Yes)
            }
            Note::VoteRefused { .. } | Note::RaftVoteRefused { .. } if is_vote => {
                (Urgency::Attempt, Meaning::No)
            }
            Note::RecordsReplicated { base, count, .. } if !matches!(subject, Subject::Voters(_)) => {
                (Urgency::Traffic, Meaning::Position(Offset(base.0 + u64::from(count))))
            }
            Note::ProduceRefused { .. } if message.is(Api::Produce) => (Urgency::Traffic, Meaning::No),
            _ => return None,
        };
        is_shown.then_some((urgency, Sign { partition, meaning }))
    }

    /// What the facts of its arrival say about a message.
    fn signs(&self, message: Delivered, to: NodeId, parts: &[Part]) -> Vec<Sign> {
        let records = |partition, broker, end: u64, count: u64| {
            let cell = self.replay.sim().cell_view(partition, broker, Offset(end.checked_sub(1)?))?;
            Some(Meaning::Records(cell, count as usize))
        };
        let mut signs: Vec<Sign> = Vec::new();
        for part in parts.iter().filter(|part| part.kind.is_some()) {
            let meaning = match part.note() {
                Some(
                    Note::RecordsAppended { partition, base, count, .. }
                    | Note::RecordsReplicated { partition, base, count, .. },
                ) => records(partition, to, base.0 + u64::from(count), count.into()),
                Some(Note::RecordsConsumed { partition, from, to }) => {
                    records(partition, message.from, to.0, to.0 - from.0)
                }
                Some(Note::ProduceAcknowledged { .. }) => Some(Meaning::Yes),
                _ if part.kind == Some(Kind::Ballot) => Some(Meaning::Question),
                _ if part.kind == Some(Kind::Leader) && to.kind() == NodeKind::Broker => {
                    Some(Meaning::Leadership)
                }
                _ if part.kind == Some(Kind::Follow) && message.request => Some(Meaning::Leadership),
                _ => None,
            };
            let sign = Sign { partition: part.partition(), meaning: meaning.unwrap_or(Meaning::Other) };
            match signs.iter_mut().find(|known| known.partition == sign.partition) {
                Some(known) if known.meaning == Meaning::Other => *known = sign,
                Some(_) => {}
                None => signs.push(sign),
            }
        }
        if signs.iter().any(|sign| sign.meaning != Meaning::Other) {
            signs.retain(|sign| sign.meaning != Meaning::Other);
        }
        signs
    }
}

/// Whether a scene can draw a message. What it does not draw must cost no time.
fn is_drawn(subject: Subject, hop: &Hop) -> bool {
    let is_of_control_plane =
        |node: NodeId| matches!(node.kind(), NodeKind::Controller | NodeKind::ZooKeeper);
    let has_control_plane = is_of_control_plane(hop.message.from) || is_of_control_plane(hop.to);
    match subject {
        // With ZooKeeper, the controller is a broker, and also sends its requests to itself.
        _ if hop.message.from == hop.to => false,
        Subject::Log(_) | Subject::Logs | Subject::Group(_) => !has_control_plane,
        Subject::Metadata
            if hop.to.kind() == NodeKind::ZooKeeper && is_of_control_plane(hop.message.from) =>
        {
            false
        }
        Subject::Metadata if hop.message.is(Api::Fetch) => has_control_plane,
        Subject::Metadata => !hop.message.is(Api::RequestVote) && !hop.message.is(Api::AppendEntries),
        _ => true,
    }
}

/// The notes of an event that it reports to another process.
fn answers<'n>(notes: impl Iterator<Item = &'n Note>) -> Vec<(NodeId, Note)> {
    let answer = |note: &Note| match *note {
        Note::VoteGranted { candidate: receiver, .. }
        | Note::VoteRefused { candidate: receiver, .. }
        | Note::RaftVoteGranted { candidate: receiver, .. }
        | Note::RaftVoteRefused { candidate: receiver, .. }
        | Note::RecordsReplicated { leader: receiver, .. }
        | Note::ProduceRefused { producer: receiver, .. } => Some((receiver, *note)),
        _ => None,
    };
    notes.filter_map(answer).collect()
}
