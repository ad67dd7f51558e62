//! Infers `min.insync.replicas`, and whether eligible leader replicas (ELR) are enabled, from the state of partitions.
//!
//! With ELR, a replica becomes eligible if it leaves an ISR that is then below the minimum, and the ISR can become
//! empty. Without ELR, the tool prints an empty column, and the last replica stays in the ISR.
//!
//! Source: `PartitionChangeBuilder.maybePopulateTargetElr`, KIP-966.

use crate::draft::Draft;
use crate::known::{Clues, Partition, Topic};
use crate::remark;
use std::collections::BTreeMap;

/// A partition whose state shows whether ELR is enabled.
pub(crate) struct Evidence {
    pub(crate) is_enabled: bool,
    partition: String,
}

/// Evidence for ELR outranks evidence against it, because an unclean election also leaves an empty ELR.
pub(crate) fn evidence(topics: &BTreeMap<String, Topic>, default_min_isr: Option<u32>) -> Option<Evidence> {
    let all = topics.iter().flat_map(|(name, topic)| {
        let min_isr = topic.min_isr.or(default_min_isr).unwrap_or(1);
        topic.partitions.iter().filter_map(move |(number, partition)| {
            let is_enabled = shows_elr(partition, min_isr)?;
            Some(Evidence { is_enabled, partition: format!("{name}-{number}") })
        })
    });
    all.min_by_key(|evidence| !evidence.is_enabled)
}

/// `None` if the partition could look the same with and without ELR.
fn shows_elr(partition: &Partition, min_isr: u32) -> Option<bool> {
    let is_below_min = partition.isr.len() < partition.replicas.len().min(min_isr as usize);
    match &partition.elr {
        Some(elr) if !elr.is_empty() || partition.isr.is_empty() => Some(true),
        Some(_) if is_below_min => Some(false),
        _ if partition.leader.is_none() && !partition.isr.is_empty() => Some(false),
        _ => None,
    }
}

impl Draft {
    /// Sets the minimum of topics that lack one, and overrides the release's use of ELR if the input contradicts it.
    pub(crate) fn complete_elr(&mut self, clues: &Clues) {
        let default = self.settings.get("min.insync.replicas").and_then(|min| min.parse().ok());
        for (name, topic) in self.topics.iter_mut().filter(|(_, topic)| topic.min_isr.is_none()) {
            let listed = clues.isr_below_min.get(name).copied().unwrap_or(0);
            topic.min_isr = inferred_min_isr(topic, listed, default);
            let lacks_header = topic.factor.is_none();
            let is_replicated = topic.partitions.values().any(|partition| partition.replicas.len() > 1);
            if let Some(min) = topic.min_isr {
                self.remarks.push(remark::inferred_min_isr(format!("{name}={min}")));
            } else if default.is_none() && lacks_header && is_replicated {
                self.remarks.push(remark::assumed_min_isr(name));
            }
        }
        if self.zookeepers > 0 {
            return;
        }
        let by_default = self.release.features().elr;
        if let Some(stated) = clues.elr {
            self.elr = (stated != by_default).then_some(stated);
        } else if let Some(Evidence { is_enabled, partition }) = evidence(&self.topics, default)
            && is_enabled != by_default
        {
            self.elr = Some(is_enabled);
            self.remarks.push(if is_enabled {
                remark::elr_on(partition)
            } else {
                remark::elr_off(partition)
            });
        }
    }
}

/// The minimum that explains a topic's state; `None` if the default does. `listed` is the size of an ISR that is
/// already known to be below the minimum.
fn inferred_min_isr(topic: &Topic, listed: usize, default: Option<u32>) -> Option<u32> {
    let mut at_least = listed + 1;
    let mut at_most = usize::MAX;
    let mut likely = 1;
    for partition in topic.partitions.values() {
        let Some(elr) = &partition.elr else { continue };
        let in_sync = partition.isr.len();
        if !elr.is_empty() {
            // The leader leaves last, so a second eligible replica shows that the leader alone was too few.
            let too_few = if in_sync == 0 && elr.len() > 1 { 1 } else { in_sync };
            at_least = at_least.max(too_few + 1);
            // If replicas leave one at a time, the ISR and the ELR together are exactly the minimum.
            likely = likely.max(in_sync + elr.len());
        } else if in_sync > 0 && in_sync < partition.replicas.len() {
            at_most = at_most.min(in_sync);
        }
    }
    (at_least > default.unwrap_or(1) as usize).then_some(likely.min(at_most).max(at_least) as u32)
}
