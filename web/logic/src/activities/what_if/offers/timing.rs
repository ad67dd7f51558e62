//! What-ifs that change an event near the cursor: a message is lost, or another controller times out.

use super::Situation;
use crate::activities::what_if::assumption::{Assumption, Change};
use crate::model::elections::{self, Election};
use crate::model::split_vote;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::note::Note;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::QuorumRole;
use kraftscope_core::wire::Api;
use kraftscope_core::world::action::Action;

/// How many events around the cursor are searched for a message or an election.
const NEARBY_EVENTS: u64 = 1500;
/// An election that began this recently is still the topic.
const ELECTION_AGE: Span = Span::secs(1);
/// How much earlier a rival times out.
const HEAD_START: Span = Span::millis(100);

/// The position just before an event.
fn before(history: &History, event: StepId) -> Position {
    Position { event: StepId(event.0.saturating_sub(1)), time: history.time_of(event).unwrap_or_default() }
}

impl Situation<'_> {
    /// The end of the beat, so that the offers hold still while it plays.
    fn event(&self) -> StepId {
        self.beat.map_or(self.history.event(), |beat| beat.to.event)
    }

    /// The beat's own message, and the nearest of each kind that the scene is about.
    pub(super) fn lost_messages(&self) -> Vec<Assumption> {
        let now = self.event().0;
        let nearby = StepId(now.saturating_sub(NEARBY_EVENTS))
            ..StepId(now + NEARBY_EVENTS).min(self.history.end().next());
        let api = if self.is_election() { Api::Vote } else { Api::Produce };
        let nearest = [true, false].map(|is_request| {
            let steps = self.history.steps(nearby.clone());
            let matching = steps.filter(|(_, step)| {
                step.delivered.is_some_and(|via| via.is(api) && via.request == is_request)
            });
            matching.map(|(event, _)| event).min_by_key(|event| event.0.abs_diff(now))
        });
        let own = self
            .beat
            .and_then(|beat| beat.main().filter(|part| part.via.is_some()).last())
            .map(|part| part.at.event);
        let mut assumptions: Vec<Assumption> = Vec::new();
        for assumption in
            own.into_iter().chain(nearest.into_iter().flatten()).filter_map(|event| self.lose(event))
        {
            if assumptions.iter().all(|other| other.name != assumption.name) {
                assumptions.push(assumption);
            }
        }
        assumptions
    }

    /// The loss of the message that this event delivers.
    fn lose(&self, event: StepId) -> Option<Assumption> {
        let step = self.history.step_log(event)?;
        let via = step.delivered?;
        let name = match (Api::from_name(via.api), via.request) {
            (Some(Api::Disconnect), _) => return None,
            (Some(Api::Produce), true) => "lose-record",
            (Some(Api::Produce), false) => "lose-ack",
            (Some(Api::Vote), false) => "lose-vote",
            _ => "lose",
        };
        let change = Change::Message {
            action: Action::Drop(step.action.message()?),
            api: via.api,
            is_request: via.request,
        };
        Some(Assumption {
            at: Some(before(self.history, event)),
            ..Assumption::new(name, &[via.from, step.node?], change)
        })
    }

    /// The controller that started the current election, and a moment shortly before it did.
    fn election_start(&self) -> Option<(NodeId, Position)> {
        let history = self.history;
        let now = self.event().min(history.end());
        let time = history.time_of(now)?;
        let last_action =
            history.interventions().iter().rfind(|done| done.event <= now).map_or(0, |done| done.event.0);
        let floor = StepId(now.0.saturating_sub(NEARBY_EVENTS).max(last_action));
        let is_timeout =
            |note: &Note| matches!(note, Note::BecameProspective { .. } | Note::BecameCandidate { .. });
        let mut recent =
            history.steps(floor.next()..now.next()).filter(|(_, step)| step.time + ELECTION_AGE >= time);
        let (event, step) = recent.find(|(event, _)| history.notes_of(*event).any(is_timeout))?;
        let time =
            Time(step.time.0.saturating_sub(HEAD_START.0)).max(history.time_of(floor).unwrap_or_default());
        let (event, _) = history.steps(floor..event).rfind(|(_, step)| step.time <= time)?;
        Some((step.node?, Position { event, time }))
    }

    pub(super) fn timeouts(&self) -> Vec<Assumption> {
        let (first, at) = self.election_start().unzip();
        let has_role = |node: NodeId, roles: &[QuorumRole]| {
            self.view.controllers.iter().any(|voter| voter.id == node && roles.contains(&voter.role))
        };
        let mut rivals = self.running_voters();
        rivals.retain(|node| at.is_some() || !has_role(*node, &[QuorumRole::Leader, QuorumRole::Resigned]));
        let name = if at.is_some() { "timeout-first" } else { "timeout" };
        // A timeout ends a pre-vote, and does not start the next one.
        let would_stand = |node| at.is_some() || !has_role(node, &[QuorumRole::Prospective]);
        let others = rivals.iter().filter(|node| Some(**node) != first && would_stand(**node));
        let mut assumptions: Vec<Assumption> =
            others.map(|&node| Assumption::new(name, &[node], Change::Timeout(node))).collect();
        if rivals.len() >= self.majority().max(2) && self.can_split(at) {
            assumptions.push(Assumption::new("split-vote", &[], Change::SplitVote));
        }
        assumptions.into_iter().map(|assumption| Assumption { at, ..assumption }).collect()
    }

    /// The elections that *Break something* stages.
    pub(super) fn elections(&self) -> Vec<Assumption> {
        if !elections::can_stage(self.view, Subject::Quorum) {
            return Vec::new();
        }
        Election::ALL.map(|it| Assumption::new(it.name(), &[], Change::Election(it))).into()
    }

    /// Whether the vote is likely to split at this earlier position, or else at the cursor.
    fn can_split(&self, at: Option<Position>) -> bool {
        match at {
            Some(at) => split_vote::is_likely(&Replay::after(self.history, at.event).sim().view(0)),
            None => split_vote::is_likely(self.view),
        }
    }
}
