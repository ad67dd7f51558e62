//! The caption of an idle beat: its obstacle if it has one, and only otherwise its routine traffic.

use super::Draft;
use crate::template;
use kraftscope_core::account::State;
use kraftscope_core::beats::{Cargo, METADATA_PARTITION, Obstacle, Pulse, Subject};
use kraftscope_core::id::{NodeId, NodeKind};

const SMALL_ISR: &str = State::SmallIsr(0).name();
const STALE_LEADER: &str = State::StaleLeader(NodeId(0)).name();

impl Draft<'_> {
    pub(super) fn idle(&mut self) -> &'static str {
        match self.beat.obstacle() {
            // The states assume Kafka's rules.
            Some(_) if self.lab.is_some() => "idle",
            Some(obstacle) => self.obstacle(obstacle),
            None => self.routine(),
        }
    }

    fn obstacle(&mut self, obstacle: Obstacle) -> &'static str {
        let Obstacle { partition, is_of_writes, state, is_constant, .. } = obstacle;
        if partition == METADATA_PARTITION {
            return if is_constant { "idle.no-controller" } else { "idle" };
        }
        // Some of the usual labels name a broker, which the scene may not show.
        let keys = [format!("beat.idle.state.{state}"), format!("outcome.state.{state}")];
        let is_general =
            |key: &&String| template(self.words.lang, key).is_some_and(|text| !text.contains('{'));
        let label =
            self.words.tell(keys.iter().find(is_general).map_or("outcome.state.wait", String::as_str), &[]);
        self.args.extend([("state", label), ("partition", self.words.partition(partition))]);
        match (state, is_of_writes, is_constant) {
            (STALE_LEADER, _, true) => "idle.stale",
            (STALE_LEADER, _, false) => "idle",
            (SMALL_ISR, true, true) => "idle.rejected",
            (_, true, true) => "idle.writes",
            (_, true, false) => "idle.writes.partly",
            (_, false, true) => "idle.reads",
            (_, false, false) => "idle.reads.partly",
        }
    }

    fn routine(&self) -> &'static str {
        let pulses = &self.beat.pulses;
        let subject = self.beat.subject;
        let carries = |cargo| pulses.iter().any(|pulse| pulse.cargo == cargo);
        let renews = pulses.iter().any(|pulse| pulse.cargo == Cargo::Heartbeat && !pulse.is_raft_heartbeat());
        // Outside the quorum's scene, "the followers" are those of a partition.
        let is_of_follower = |pulse: &Pulse| {
            pulse.cargo == Cargo::Fetch
                && (subject == Subject::Quorum || pulse.from.kind() == NodeKind::Broker)
        };
        let texts = [
            (carries(Cargo::Blocked), "idle.blocked"),
            (renews && matches!(subject, Subject::Group(_)), "idle.heartbeats"),
            (carries(Cargo::Records), "idle.records"),
            (renews, "idle.heartbeats"),
            (carries(Cargo::Heartbeat), "idle.raft"),
            (pulses.iter().any(is_of_follower), "idle.fetches"),
        ];
        texts.into_iter().find(|(applies, _)| *applies).map_or("idle", |(_, key)| key)
    }
}
