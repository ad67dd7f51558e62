//! The part of a beat that one node sends, receives or does.

use super::Belief;
use crate::Snapshot;
use kraftscope_core::beats::{Beat, Cargo, Countdown, Fact, Kind, Part, Pulse, Timeout};
use kraftscope_core::id::NodeKind;
use kraftscope_core::note::Note;
use kraftscope_core::view::ClusterView;
use kraftscope_core::wire::Api;
use kraftscope_core::world::action::Action;
use std::borrow::Cow;

impl Snapshot {
    /// A beat without what is hidden from this snapshot's point of view.
    pub fn witnessed<'b>(&self, beat: &'b Beat) -> Cow<'b, Beat> {
        let Some(belief) = self.belief() else { return Cow::Borrowed(beat) };
        let mut seen = beat.clone();
        seen.parts.retain(|part| belief.does(part) || belief.has_sent(part));
        seen.pulses = beat.pulses.iter().filter_map(|pulse| belief.pulse(*pulse)).collect();
        seen.countdown = beat.countdown.filter(|timer| belief.runs(timer, &self.view));
        seen.sites.clear();
        seen.background.clear();
        if !beat.is_lapse() && seen.main().next().is_none() {
            seen.kind = seen.parts.iter().filter_map(|part| part.kind).max().unwrap_or(Kind::Other);
        }
        Cow::Owned(seen)
    }
}

impl Belief {
    /// Whether a fact happens in its process, and not in the network or the checker.
    pub(crate) fn does(&self, part: &Part) -> bool {
        match part.fact {
            Fact::Action(Action::Call(node, _))
            | Fact::Note(
                Note::Crashed { node, .. }
                | Note::Starting { node, .. }
                | Note::Started { node }
                | Note::Paused { node }
                | Note::Resumed { node },
            ) => node == self.node,
            Fact::Action(_)
            | Fact::Note(
                Note::LinkCut { .. }
                | Note::LinkHealed { .. }
                | Note::MessageDropped { .. }
                | Note::MessageBlocked { .. }
                | Note::MessageDuplicated { .. }
                | Note::QueueBuiltUp { .. }
                | Note::InvariantBroken { .. },
            ) => false,
            Fact::Note(_) => part.node == Some(self.node),
        }
    }

    /// Whether a fact is the arrival of one of its messages. A beat draws these messages only when they arrive.
    fn has_sent(&self, part: &Part) -> bool {
        let is_arrival = matches!(
            part.note(),
            Some(
                Note::RecordsAppended { .. }
                    | Note::RecordsReplicated { .. }
                    | Note::RecordsConsumed { .. }
                    | Note::ProduceAcknowledged { .. }
                    | Note::ProduceRefused { .. }
                    | Note::DuplicateBatch { .. }
                    | Note::HighWatermarkAdvanced { .. }
                    | Note::RaftCommitted { .. }
                    | Note::BrokerUnfenced { .. }
                    | Note::BecameLeader { .. }
                    | Note::BecameFollower { .. }
                    | Note::BecameQuorumFollower { .. }
                    | Note::IsrChangeAccepted { .. }
                    | Note::LogTruncated { .. }
                    | Note::MetadataLogTruncated { .. }
            )
        );
        is_arrival && part.via.is_some_and(|via| via.from == self.node)
    }

    /// To its sender, a blocked message looks like any other.
    fn pulse(&self, pulse: Pulse) -> Option<Pulse> {
        if pulse.cargo != Cargo::Blocked {
            return [pulse.from, pulse.to].contains(&self.node).then_some(pulse);
        }
        let cargo = match (Api::from_name(pulse.api)?, pulse.from.kind()) {
            (Api::BrokerHeartbeat | Api::ZkPing, NodeKind::Broker) => Cargo::Heartbeat,
            (Api::Produce, NodeKind::Producer) => Cargo::Records,
            _ => return None,
        };
        (pulse.from == self.node).then_some(Pulse { cargo, ..pulse })
    }

    /// Whether a timer runs in its process.
    fn runs(&self, timer: &Countdown, view: &ClusterView) -> bool {
        match timer.timeout {
            Timeout::BrokerSession => {
                let mut sessions = view.brokers.iter().filter_map(|broker| broker.session);
                sessions.any(|session| session.broker == timer.node && session.last_contact == timer.since)
            }
            Timeout::ReplicaLag => {
                let copies = view.partitions.iter().flat_map(|row| &row.copies);
                let mut followers = copies.flat_map(|copy| &copy.followers);
                followers
                    .any(|follower| follower.broker == timer.node && follower.last_caught_up == timer.since)
            }
            Timeout::ZooKeeperSession | Timeout::MemberSession | Timeout::ConsumerSession => false,
            _ => timer.node == self.node,
        }
    }
}
