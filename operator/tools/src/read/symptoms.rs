//! Recognizes reports of a fault in input that is otherwise not imported: error messages, logs, damaged or replaced rows,
//! and the status of Kubernetes resources.

use super::kubernetes::text;
use crate::known::{ClusterDescription, Partition, Symptoms};
use serde_json::Value;

/// Parts of errors that a healthy cluster returns for a wrong or forbidden request, in lowercase.
const REQUEST_ERRORS: [&str; 13] = [
    "does not exist",
    "already exists",
    "unknown topic",
    "unknowntopic",
    "notfoundexception",
    "not a recognized option",
    "illegalargumentexception",
    "invalidconfig",
    "invalidreplicationfactor",
    "recordtoolarge",
    "unsupported",
    "authoriz",
    "authenticat",
];

/// Parts of a line that report a fault whatever its log level is, in lowercase and without spaces or underscores.
const FAULTS: [&str; 9] = [
    "leader:none",
    "leader:-1",
    "broker:leadernotavailable",
    "notenoughreplicas",
    "kafkastorage",
    "requesttimedout",
    "timeoutexception",
    "allbrokerconnectionsaredown",
    "crashloopbackoff",
];

impl Symptoms {
    /// Notes an error message. An unknown error counts as a fault.
    pub(super) fn note_error(&mut self, number: usize, line: &str) {
        let line = line.to_ascii_lowercase();
        if !REQUEST_ERRORS.iter().any(|part| line.contains(part)) {
            self.first_error.get_or_insert(number);
        }
    }

    /// Notes a partition that is about to be recorded. Two descriptions need not be in chronological order.
    pub(super) fn note_partition(
        &mut self,
        topic: &str,
        number: u32,
        new: &Partition,
        known: &ClusterDescription,
    ) {
        let earlier = known.topics.get(topic).and_then(|topic| topic.partitions.get(&number));
        let is_leader_outside = new.leader.is_some_and(|leader| !new.isr.contains(&leader));
        if is_leader_outside || earlier.is_some_and(|earlier| earlier.is_worse_than(new)) {
            self.repaired_partitions.insert(format!("{topic}-{number}"));
        }
    }

    /// Notes any other line that is skipped.
    pub(super) fn note_skipped(&mut self, number: usize, line: &str) {
        let line = line.to_ascii_lowercase().replace([' ', '\t', '_'], "");
        if FAULTS.iter().any(|part| line.contains(part)) {
            self.first_error.get_or_insert(number);
        }
    }
}

/// Whether the status of a workload or of Strimzi's `Kafka` says that it is not ready. A manifest has no status.
pub(super) fn is_unready(resource: &Value) -> bool {
    let count = |pointer| resource.pointer(pointer).and_then(Value::as_u64).unwrap_or(0);
    // Kubernetes omits `readyReplicas` if it is 0.
    let lacks_pods =
        count("/status/replicas") > 0 && count("/status/readyReplicas") < count("/spec/replicas");
    let mut conditions =
        resource.pointer("/status/conditions").and_then(Value::as_array).into_iter().flatten();
    lacks_pods
        || conditions.any(|condition| {
            let status = text(condition, "/status").to_ascii_lowercase();
            matches!(
                (text(condition, "/type").as_str(), status.as_str()),
                ("Ready", "false") | ("NotReady", "true")
            )
        })
}
