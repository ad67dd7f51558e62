//! Applies a leader's rules outside any event, to report why something has not happened.

use super::isr::IsrEligibility;
use super::manager::ReplicaManager;
use crate::id::TopicPartition;
use crate::metadata::image::Image;
use crate::node::Out;
use crate::time::Time;

impl ReplicaManager {
    /// Reports the high watermark, each follower's ISR membership and each waiting batch as of now.
    pub(crate) fn review(&self, now: Time, image: &Image, id: TopicPartition) {
        let Some((partition, log)) = self.hosted(id) else { return };
        let out = &mut Out::default();
        if self.rafts.is_some() {
            self.clone().review_group(now, image, id, out);
        } else if let Some(leader) = partition.as_leader() {
            partition.clone().maybe_increment_hw(id, log.leo(), now, image, &self.settings, out);
            self.out_of_sync(now, id, out);
            for follower in leader.followers.iter().filter(|follower| !partition.isr().contains(follower.id))
            {
                self.should_expand(now, id, follower.id, IsrEligibility::of(image, follower.id), out);
            }
        }
        for (_, produce) in self.produces.iter() {
            for batch in produce.batches.iter().filter(|batch| batch.result.partition == id) {
                if let Some(required) = batch.required {
                    self.batch_verdict(image, produce.from, &batch.result, required, out);
                }
            }
        }
    }
}
