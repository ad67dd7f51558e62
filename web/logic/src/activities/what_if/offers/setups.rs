//! What-ifs that repeat the run with another setting or cluster size.

use super::{Situation, partition};
use crate::activities::what_if::assumption::Assumption;
use crate::activities::what_if::variation::{Variation, has_idempotence};
use kraftscope_core::account::voters;
use kraftscope_core::beats::Subject;
use kraftscope_core::config::Acks;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::time::Span;
use kraftscope_core::view::PartitionView;

impl Situation<'_> {
    pub(super) fn setups(&self) -> Vec<Assumption> {
        let genesis = self.history.genesis();
        let is_resizable = genesis.sites.is_empty()
            && genesis.node_ids.is_empty()
            && genesis.voter_lists.is_empty()
            && !genesis.combined
            && genesis.spare_brokers == 0
            && genesis.spare_controllers == 0;
        let row = partition(self.view, self.subject);
        let mut variations = Vec::new();
        if self.is_election() {
            variations.extend([5, 4, 3, 2, 1].map(Variation::Controllers));
            variations.push(Variation::NoPreVote);
        } else if let Some(row) = row {
            variations.extend(self.partition_variations(row));
        }
        variations.retain(|variation| {
            let is_size = matches!(variation, Variation::Controllers(_) | Variation::Replicas(_));
            (is_resizable || !is_size)
                && self.is_news(*variation, row)
                && variation.apply(genesis).is_some_and(|varied| varied.validate().is_ok())
        });
        let assumption = |variation| {
            // The Logs scene draws no followers, and the Cluster scene no values by which to spot a duplicate.
            let needs_close_up = matches!(
                (self.subject, variation),
                (Subject::Logs, Variation::Replicas(_)) | (Subject::Cluster, Variation::NoIdempotence)
            );
            let scene = if needs_close_up { row.map(|row| Subject::Partition(row.partition)) } else { None };
            Assumption { scene, ..Assumption::of_setup(variation) }
        };
        variations.into_iter().map(assumption).collect()
    }

    /// Whether the variation would change the cluster as it is now, after the user's own changes.
    fn is_news(&self, variation: Variation, row: Option<&PartitionView>) -> bool {
        let sim = self.history.sim();
        let genesis = self.history.genesis();
        // A variation does not reach the topics that were created during the run.
        let row = row.filter(|row| (row.partition.topic.0 as usize) < genesis.topics.len());
        match variation {
            Variation::Controllers(count) => voters(sim).len() != u32::from(count),
            Variation::Replicas(count) => row.is_some_and(|row| {
                ![row.replicas.len(), row.replicas.len() - row.removing.len()].contains(&count.into())
            }),
            Variation::Acks(acks) => self.view.producers.iter().any(|producer| producer.acks != acks),
            Variation::MinIsr(count) => row.is_some_and(|row| row.min_isr != count),
            Variation::UncleanElection(is_on) => row.is_some_and(|row| row.unclean_election != is_on),
            Variation::SessionTimeout(span) => genesis.settings.broker_session_timeout != span,
            Variation::LagLimit(span) => genesis.settings.replica_lag_time_max > span,
            Variation::NoIdempotence => has_idempotence(sim, self.view),
            Variation::NoPreVote => genesis.settings.features.pre_vote,
            Variation::AnotherConsumer => true,
        }
    }

    fn partition_variations(&self, row: &PartitionView) -> Vec<Variation> {
        let mut variations = Vec::new();
        if self.history.genesis().producers.iter().all(|spec| spec.transactional.is_none() && !spec.outside) {
            variations.extend([Acks::All, Acks::One, Acks::Zero].map(Variation::Acks));
            variations.push(Variation::NoIdempotence);
        }
        variations.extend([3, 5, 2, 1].map(Variation::Replicas));
        if row.replicas.len() > 1 && self.view.mode.replication() != ReplicationPlane::Raft {
            // The first one is on the other side of the ISR's size.
            let counts = if row.accepts_acks_all { [3, 2, 1] } else { [1, 2, 3] };
            let possible =
                counts.into_iter().filter(|count| *count <= row.replicas.len() - row.removing.len());
            variations.extend(possible.map(Variation::MinIsr));
            variations.push(Variation::UncleanElection(!row.unclean_election));
            variations.push(Variation::LagLimit(Span::secs(5)));
            if !self.view.controllers.is_empty() {
                variations.extend([3, 30].map(Span::secs).map(Variation::SessionTimeout));
            }
        }
        if self.shows_consumers {
            variations.push(Variation::AnotherConsumer);
        }
        variations
    }
}
