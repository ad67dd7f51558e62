//! Reassignments. Consecutive ones share a JSON file, as they do in a real plan.
//!
//! Source: `ReassignPartitionsCommand`.

use super::translate::{BOOTSTRAP, ZOOKEEPER};
use super::{Caveat, Step, shell};
use crate::print::Reply;
use kraftscope_core::release::Release;
use serde_json::{Value, json};

/// The reassignment of one partition, or its cancellation.
#[derive(Debug)]
pub(super) struct Move {
    pub(super) topic: String,
    pub(super) partition: u16,
    /// The target replicas. A cancellation ignores them, but the file format requires them.
    pub(super) replicas: Vec<u16>,
    pub(super) cancel: bool,
    /// Another reassignment was in progress, in which case the tool requires `--additional`.
    pub(super) additional: bool,
}

/// Moves that are submitted in one invocation of the tool.
#[derive(Debug)]
pub(super) struct Plan {
    release: Release,
    moves: Vec<(Move, Reply)>,
}

impl Plan {
    pub(super) const fn new(release: Release) -> Plan {
        Plan { release, moves: Vec::new() }
    }

    /// The tool rejects the whole file if it names a partition twice or names a stopped broker, so such moves get their
    /// own file.
    pub(super) fn accepts(&self, next: &Move, next_reply: &Reply) -> bool {
        self.moves.iter().all(|(other, reply)| {
            (other.cancel, reply.failed, reply.unknown_broker)
                == (next.cancel, next_reply.failed, next_reply.unknown_broker)
                && (&other.topic, other.partition) != (&next.topic, next.partition)
        })
    }

    pub(super) fn add(&mut self, next: Move, reply: Reply) {
        self.moves.push((next, reply));
    }

    pub(super) fn into_step(self) -> Step {
        let Some((first, reply)) = self.moves.first() else { return Step::default() };
        let entry = |(one, _): &(Move, Reply)| json!({ "topic": one.topic, "partition": one.partition, "replicas": one.replicas });
        let partitions: Vec<Value> = self.moves.iter().map(entry).collect();
        let file = shell::write_json("reassign.json", json!({ "version": 1, "partitions": partitions }));
        let uses_zookeeper = self.release.is_before(Release::V2_6);
        let address = if uses_zookeeper { ZOOKEEPER } else { BOOTSTRAP };
        let tool = format!("kafka-reassign-partitions.sh {address} --reassignment-json-file reassign.json");
        let additional = if first.additional && !uses_zookeeper { " --additional" } else { "" };
        // Without this flag the tool removes every replication throttle, although the script sets none.
        let preserve = if uses_zookeeper { "" } else { " --preserve-throttles" };
        let command = match first.cancel {
            true => format!("{file}\n{tool} --cancel{preserve}"),
            false => format!("{file}\n{tool} --execute{additional}\n{tool} --verify{preserve}"),
        };
        let mut lines: Vec<&str> =
            self.moves.iter().filter_map(|(_, reply)| reply.output.as_deref()).collect();
        lines.dedup();
        let caveat = reply.unknown_broker.map(|_| Caveat::StoppedBroker);
        Step { caveat, ..Step::run(command) }.with_reply(Reply { output: Some(lines.join("\n")), ..*reply })
    }
}
