//! `kcat -L`: the brokers that are up, and each partition's leader, replicas and ISR.

use super::topics;
use crate::known::{ClusterDescription, Partition, Symptoms};
use crate::remark;

/// The topic whose partitions follow.
#[derive(Debug, Default)]
pub(super) struct Kcat {
    topic: Option<String>,
}

impl Kcat {
    pub(super) fn line(
        &mut self,
        line: &str,
        symptoms: &mut Symptoms,
        known: &mut ClusterDescription,
    ) -> bool {
        let words: Vec<&str> = line.split_whitespace().collect();
        // Tools that run a command on many hosts prefix each line with the host name.
        let has_host = words.first().is_some_and(|word| word.ends_with(':'));
        match &words[usize::from(has_host)..] {
            ["Metadata", "for", ..] if line.contains("(from broker") => {}
            [count, "brokers:" | "topics:"] if count.parse::<u32>().is_ok() => {}
            ["broker", id, "at", ..] => {
                let Some(id) = known.node(id) else { return false };
                known.brokers.insert(id);
                known.reached.insert(id);
                known.lists_all_brokers = true;
                symptoms.lists_running_brokers = true;
                // In KRaft mode this marks a random broker.
                if line.contains("(controller)") {
                    known.remarks.push(remark::columns("(controller)"));
                }
            }
            // A topic with an error has no partitions.
            ["topic", name, "with", count, "partitions:", ..] if name.starts_with('"') => {
                let Some(count) = count.parse().ok().filter(|count| *count > 0) else { return false };
                let name = known.legal_name(name.trim_matches('"'));
                known.topics.entry(name.clone()).or_default().count = Some(count);
                self.topic = Some(name);
            }
            ["partition", ..] => return self.partition(line, symptoms, known).is_some(),
            _ => return false,
        }
        true
    }

    /// `partition 0, leader 2, replicas: 2,3,1, isrs: 2,3, Broker: Replica not available`
    fn partition(&self, line: &str, symptoms: &mut Symptoms, known: &mut ClusterDescription) -> Option<()> {
        let (number, rest) = line.split_once("partition ")?.1.split_once(", leader ")?;
        let (leader, rest) = rest.split_once(", replicas:")?;
        let (replicas, isr) = rest.split_once(", isrs:")?;
        let replicas = known.nodes(replicas);
        let isr = known.nodes(isr);
        if !known.reached.is_empty() {
            known.unreached.extend(replicas.iter().filter(|broker| !known.reached.contains(broker)));
        }
        let partition = Partition { leader: known.node(leader), replicas, isr, elr: None };
        if partition.replicas.is_empty() {
            return None;
        }
        let topic = self.topic.as_ref()?;
        let number = number.parse().ok()?;
        symptoms.note_partition(topic, number, &partition, known);
        topics::check(topic, number, partition, known);
        Some(())
    }
}
