//! Decides whether an event's facts join the beat that is being built, or start the next one.

use super::metadata::Observer;
use super::{Beat, Fact, Kind, Part, sites};
use crate::account;
use crate::view::ClusterView;
use crate::world::action::Action;
use crate::world::net::Net;
use crate::world::step::Delivered;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::{Span, Time};

/// Facts that follow each other within this time, or within two network hops, can share a beat.
pub(super) const MERGE_WINDOW: Span = Span::millis(25);
/// The time a record may take from the producer to the leader before it counts as a [`Kind::Stall`].
const DELIVERY: Span = Span::millis(250);
/// Rejections and losses that follow each other within this time are one beat.
const REPEAT_WINDOW: Span = Span::millis(1200);
/// Changes that need a commit of the metadata log each follow each other within this time.
const COMMIT_WINDOW: Span = Span::millis(100);
/// The maximum length of a beat's facts, as a multiple of the intervals above.
const MAX_INTERVALS: u64 = 8;

pub(super) struct Grouping<'a> {
    /// The beat so far.
    pub(super) beat: &'a Beat,
    /// The cluster at its start.
    pub(super) view: &'a ClusterView,
    pub(super) net: &'a Net,
    pub(super) metadata: Option<&'a Observer>,
    /// Whether changes of one kind share a beat even if each has its own commit.
    pub(super) is_terse: bool,
}

impl Grouping<'_> {
    /// The kind of the beat after adding these facts, or `None` if they start the next beat. A pre-vote and its
    /// responses form one beat.
    pub(super) fn merged(&self, next: Kind, parts: &[Part]) -> Option<Kind> {
        if let Some(learned) = self.beat.parts.first().and_then(Part::follower_watermark) {
            return parts.iter().all(|part| part.follower_watermark() == Some(learned)).then_some(next);
        }
        match (self.beat.kind, next) {
            _ if self.is_another_fault(parts) => None,
            (Kind::PreVote, Kind::Ballot) if parts.iter().any(answers_pre_vote) => Some(Kind::PreVote),
            (Kind::PreVote, Kind::PreVote) if self.beat.parts.iter().any(answers_pre_vote) => None,
            (Kind::Action, Kind::Action) if sites::continues(self.view, self.beat, parts) => {
                Some(Kind::Action)
            }
            (Kind::Action, Kind::Action)
                if dropped(parts).is_some_and(|it| Some(it) == dropped(&self.beat.parts)) =>
            {
                Some(Kind::Action)
            }
            (Kind::Action, Kind::Action)
                if election_due(parts).is_some_and(|due| Some(due) == election_due(&self.beat.parts)) =>
            {
                Some(Kind::Action)
            }
            _ if let Some(observer) = self.metadata => observer.merged(self.beat, next),
            (kind, next) => kind.merged(next),
        }
    }

    fn is_another_fault(&self, parts: &[Part]) -> bool {
        let Some(next) = parts.first().and_then(fault) else { return false };
        let mut own = self.beat.parts.iter().filter_map(fault).peekable();
        own.peek().is_some() && !own.any(|earlier| account::are_one_step(earlier, next))
    }

    /// Whether these ballots respond to a request from an earlier phase of the election.
    pub(super) fn is_late(&self, ballots: &[Part]) -> bool {
        let is_pre_vote = |part: &Part| {
            matches!(
                part.note(),
                Some(Note::VoteGranted { pre_vote: true, .. } | Note::VoteRefused { pre_vote: true, .. })
            )
        };
        match self.beat.kind {
            Kind::Candidate => ballots.iter().any(is_pre_vote),
            kind => matches!(kind, Kind::Elected | Kind::Follow | Kind::Activate),
        }
    }

    /// Whether a fact at this time is too late to join the beat.
    pub(super) fn is_over(&self, time: Time) -> bool {
        let hops = Span(2 * self.net.latency.range().end().0);
        let interval = match self.beat.kind {
            Kind::Send => Span(DELIVERY.0 + 3 * hops.0),
            Kind::Reject | Kind::Lost => REPEAT_WINDOW,
            Kind::Unfence | Kind::Isr if self.is_terse => COMMIT_WINDOW.max(hops),
            _ => MERGE_WINDOW.max(hops),
        };
        let began = self.beat.parts.first().map_or(time, |part| part.at.time);
        time.since(self.beat.to.time) > interval || time.since(began).0 > MAX_INTERVALS * interval.0
    }
}

fn fault(part: &Part) -> Option<(Time, Action)> {
    let Fact::Action(action) = part.fact else { return None };
    action.is_fault().then_some((part.at.time, action))
}

/// The message that these facts drop, without its receiver.
fn dropped(parts: &[Part]) -> Option<Delivered> {
    parts.first().filter(|part| matches!(part.fact, Fact::Action(Action::Drop(_))))?.via
}

/// The time to which the action among these facts sets an election timer.
fn election_due(parts: &[Part]) -> Option<Time> {
    let Part { fact: Fact::Action(action), at, .. } = parts.first()? else { return None };
    if parts
        .iter()
        .any(|part| matches!(part.note(), Some(Note::RaftElectionStarted { .. })) && part.via.is_none())
    {
        return Some(at.time);
    }
    Some(at.time + action.election_timeout()?)
}

/// Whether this fact could be the response to a pre-vote. A partition's Raft group reports only rejections.
fn answers_pre_vote(part: &Part) -> bool {
    matches!(
        part.note(),
        Some(
            Note::VoteGranted { pre_vote: true, .. }
                | Note::VoteRefused { pre_vote: true, .. }
                | Note::RaftVoteRefused { .. }
        )
    )
}
