//! Picks the routine messages that a scene shows while time passes.

use super::classify::Classifier;
use super::{Beat, Cargo, Kind, Part, Pulse, Subject};
use crate::world::step::{Delivered, Step};
use kraftscope_protocol::id::{NodeId, NodeKind};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::wire::Api;

const MAX_PULSES: usize = 512;

/// Thins out a beat's pulses as it grows longer.
#[derive(Debug)]
pub(super) struct PulseSampler {
    /// Pulses on one route are kept at least this far apart.
    gap: Span,
}

impl PulseSampler {
    pub(super) const fn new() -> PulseSampler {
        PulseSampler { gap: Span::millis(20) }
    }

    pub(super) fn add(&mut self, beat: &mut Beat, pulse: Pulse) {
        if beat.pulses.len() >= MAX_PULSES {
            self.gap = Span(self.gap.0 * 2).max(Span(pulse.time.since(beat.from.time).0 / 16));
            for earlier in core::mem::take(&mut beat.pulses) {
                self.keep(beat, earlier);
            }
        }
        self.keep(beat, pulse);
    }

    fn keep(&self, beat: &mut Beat, pulse: Pulse) {
        let mut recent = beat.pulses.iter().rev().take_while(|other| pulse.time.since(other.time) < self.gap);
        let is_new =
            !recent.any(|other| (other.from, other.to, other.cargo) == (pulse.from, pulse.to, pulse.cargo));
        if is_new && beat.pulses.len() < MAX_PULSES {
            beat.pulses.push(pulse);
        }
    }
}

impl Classifier {
    /// The pulse of an event whose facts form no beat.
    pub(super) fn pulse(&self, step: &Step, parts: &[Part]) -> Option<Pulse> {
        let carries_records = |part: &&Part| {
            matches!(part.kind, Some(Kind::Append | Kind::Replicate | Kind::Read))
                && !part.is_follower_watermark()
        };
        let records = parts.iter().find(carries_records).and_then(|part| {
            let Delivered { from, api, .. } = part.via?;
            Some(Pulse { time: part.at.time, from, to: part.node?, cargo: Cargo::Records, api })
        });
        records.or_else(|| self.routine_pulse(step))
    }

    /// Whether routine messages of this process are part of the subject.
    fn involves(&self, node: NodeId) -> bool {
        match self.subject {
            Subject::Cluster => true,
            Subject::Metadata => !node.is_client(),
            Subject::Quorum if self.view.ensemble.is_some() => !node.is_client(),
            Subject::Quorum => node.kind() == NodeKind::Controller,
            Subject::Partition(_) if node.kind() != NodeKind::Broker => {
                node.is_client() || !self.subject.is_raft_group(self.view.mode)
            }
            Subject::Partition(own) | Subject::Voters(own) => {
                self.row(own).is_some_and(|row| row.replicas.contains(node))
            }
            Subject::Log(_) | Subject::Logs => false,
            Subject::Group(group) => {
                self.view
                    .consumers
                    .iter()
                    .any(|consumer| consumer.id == node && consumer.group == Some(group))
                    || self
                        .view
                        .groups
                        .iter()
                        .any(|candidate| candidate.coordinator == node && candidate.group == group)
            }
        }
    }

    /// The routine message that this event delivered or blocked, if the subject's scene shows it.
    fn routine_pulse(&self, step: &Step) -> Option<Pulse> {
        let Delivered { from, api, request } = step.delivered?;
        let to = step.node?;
        let cargo = match (step.notes.first(), Api::from_name(api)?, self.subject) {
            (Some(Note::MessageBlocked { .. }), ..) => Cargo::Blocked,
            (Some(Note::ConnectionRefused { .. } | Note::MessageDropped { .. }), ..) => return None,
            _ if !request => return None,
            (_, Api::BrokerHeartbeat | Api::ZkPing, _) if from.kind() == NodeKind::Broker => Cargo::Heartbeat,
            (_, Api::Heartbeat | Api::ConsumerGroupHeartbeat, Subject::Group(_) | Subject::Cluster) => {
                Cargo::Heartbeat
            }
            (None, Api::AppendEntries, Subject::Partition(_) | Subject::Voters(_) | Subject::Cluster) => {
                Cargo::Heartbeat
            }
            (None, Api::Fetch, Subject::Quorum | Subject::Cluster) if from.kind() == NodeKind::Controller => {
                Cargo::Fetch
            }
            // Without producers, the followers' empty fetches are all that happens between brokers.
            (None, Api::Fetch, Subject::Cluster)
                if self.view.producers.is_empty()
                    && [from, to].iter().all(|node| node.kind() == NodeKind::Broker) =>
            {
                Cargo::Fetch
            }
            _ => return None,
        };
        (self.involves(from) && self.involves(to)).then_some(Pulse { time: step.time, from, to, cargo, api })
    }
}
