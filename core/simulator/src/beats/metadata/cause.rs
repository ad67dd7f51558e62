//! Which change of the metadata a beat belongs to.

use super::{MAX_ALIKE, step};
use crate::beats::{Beat, Fact, Part, Position};
use crate::history::{History, Intervention};
use crate::world::action::Action;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind};
use kraftscope_protocol::note::{ChangeReason, Note};
use kraftscope_protocol::time::Span;
use kraftscope_protocol::znode::Path;

/// A step that comes later than this is not attributed to a cause.
const MAX_AGE: Span = Span::millis(1500);
const MAX_SEARCHED_NOTES: usize = 20_000;

/// What starts a change of the metadata.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// A broker registers.
    Registration,
    /// A registered broker has caught up, and is unfenced.
    Unfencing,
    /// A broker's session ends.
    SessionEnd,
    /// A broker asks to shut down.
    Shutdown,
    /// A topic is created.
    Topic,
    /// A setting changes.
    Setting,
    /// A leader proposes another ISR.
    Isr,
    /// A preferred or unclean election.
    Election,
    /// The cluster changes its controller.
    Controller,
}

impl Cause {
    /// The name used in language file keys.
    pub const fn name(self) -> &'static str {
        match self {
            Cause::Registration => "registration",
            Cause::Unfencing => "unfencing",
            Cause::SessionEnd => "session",
            Cause::Shutdown => "shutdown",
            Cause::Topic => "topic",
            Cause::Setting => "setting",
            Cause::Isr => "isr",
            Cause::Election => "election",
            Cause::Controller => "controller",
        }
    }

    /// The change that this fact starts.
    pub fn of(part: &Part) -> Option<Cause> {
        Some(match part.note()? {
            Note::BrokerRegistered { .. } | Note::ZnodeCreated { path: Path::Broker(_), .. } => {
                Cause::Registration
            }
            Note::BrokerUnfenced { .. } => Cause::Unfencing,
            Note::BrokerFenced { .. } | Note::SessionExpired { .. } | Note::SessionClosed { .. } => {
                Cause::SessionEnd
            }
            Note::ControlledShutdownBegan { .. } => Cause::Shutdown,
            Note::ZnodeCreated { path: Path::Topic(_) | Path::TopicConfig(_), .. } => Cause::Topic,
            Note::ZnodeChanged { path: Path::TopicConfig(_), .. } => Cause::Setting,
            Note::IsrShrinkProposed { .. } | Note::IsrExpandProposed { .. } => Cause::Isr,
            Note::BecameQuorumLeader { .. }
            | Note::ZnodeCreated { path: Path::Controller, .. }
            | Note::ZnodeDeleted { path: Path::Controller } => Cause::Controller,
            _ if part.node.map(NodeId::kind) != Some(NodeKind::Controller) => return None,
            Note::TopicCreated { .. } => Cause::Topic,
            Note::TopicConfigured { .. } => Cause::Setting,
            Note::LeaderElected {
                reason: ChangeReason::PreferredElection | ChangeReason::UncleanElection,
                ..
            } => Cause::Election,
            _ => return None,
        })
    }
}

impl Beat {
    /// The change that a beat of the Metadata scene belongs to, if it is known.
    pub fn metadata_cause(&self) -> Option<Cause> {
        among(&self.parts)
    }

    /// With ZooKeeper, where the first round of this beat's change ended, if that was before the beat: a new controller
    /// had loaded the state, or what was written had reached a broker's cache.
    pub fn first_round_end(&self) -> Option<Position> {
        let mut earlier = self.parts.iter().filter(|part| part.at.event <= self.from.event);
        earlier
            .find(|part| matches!(part.note(), Some(Note::MetadataCacheUpdated { .. })))
            .map(|part| part.at)
    }
}

pub(super) fn among(parts: &[Part]) -> Option<Cause> {
    parts.iter().rev().find_map(Cause::of)
}

/// The latest cause up to this position and the latest changes of znodes since, as details, the oldest first.
pub(super) fn recall(history: &History, until: Position) -> Vec<Part> {
    let end = history.first_note(until.event.min(history.end()).next());
    // An administrator's request starts a new change, even one that has no `Cause`.
    let request = latest_request(history, until);
    let mut parts = Vec::new();
    for log in history.notes(0..end).rev().take(MAX_SEARCHED_NOTES) {
        if until.time.since(log.time) > MAX_AGE || request.is_some_and(|request| log.event < request.event) {
            break;
        }
        let at = Position { event: log.event, time: log.time };
        let part = Part { kind: None, at, node: log.node, fact: Fact::Note(log.note), via: None };
        if Cause::of(&part).is_some() {
            parts.push(part);
            break;
        }
        if part.changed_znode().is_some() && parts.len() < MAX_ALIKE {
            parts.push(part);
        }
    }
    parts.reverse();
    parts
}

/// The detail behind [`Beat::first_round_end`], for a change that started at `start`.
pub(super) fn first_round_end(history: &History, start: Position, until: Position) -> Option<Part> {
    let end = history.first_note(until.event.min(history.end()).next());
    let mut has_written = false;
    let last = history.notes(history.first_note(start.event)..end).find(|log| match log.note {
        Note::ZnodeCreated { path, .. } | Note::ZnodeChanged { path, .. } => {
            has_written |= matches!(path, Path::PartitionState(_) | Path::Broker(_));
            false
        }
        Note::MetadataCacheUpdated { .. } => has_written,
        note => matches!(note, Note::ControllerContextLoaded { .. }),
    })?;
    let at = Position { event: last.event, time: last.time };
    Some(Part { kind: None, at, node: None, fact: Fact::Note(step::delivery(last.node?)), via: None })
}

/// An administrator's request that is recent at this position.
pub(super) fn latest_request(history: &History, until: Position) -> Option<&Intervention> {
    let past = history.interventions().iter().rev().skip_while(|done| done.event > until.event);
    past.take_while(|done| until.time.since(done.time) <= MAX_AGE)
        .find(|done| matches!(done.action, Action::Call(node, _) if !node.is_client()))
}
