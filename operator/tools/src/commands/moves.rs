//! Reassignments. Consecutive ones share a JSON file, as they do in a real plan.
//!
//! The tool returns at once, and exits with 0 whatever the state of a move. So each step polls until its moves have
//! ended, and fails unless the partitions then have the planned replicas.
//!
//! Source: `ReassignPartitionsCommand`.

use super::shell::{self, JSON_FILE, option};
use super::translate::{BOOTSTRAP, ZOOKEEPER};
use super::{Caveat, Step};
use crate::print::Reply;
use crate::read::list;
use kraftscope_core::release::Release;
use serde_json::{Value, json};

const POLL_SECONDS: u32 = 10;

/// The reassignment of one partition, or its cancellation.
#[derive(Debug)]
pub(super) struct Move {
    pub(super) topic: String,
    pub(super) partition: u16,
    /// The target replicas, or those that a cancellation restores.
    pub(super) replicas: Vec<u16>,
    pub(super) cancel: bool,
    /// Whether this partition was being reassigned.
    pub(super) interrupts: bool,
    /// Whether the run cancels this move before it ends, so that the script must not wait for it.
    pub(super) is_cancelled_later: bool,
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
            (other.cancel, other.is_cancelled_later, reply.failed, reply.unknown_broker)
                == (next.cancel, next.is_cancelled_later, next_reply.failed, next_reply.unknown_broker)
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
        let file = shell::write_json(json!({ "version": 1, "partitions": partitions }));
        let commands = match self.release.is_before(Release::V2_6) {
            true => self.through_zookeeper(),
            false => self.through_brokers(first),
        };
        let command = format!("{file}\n{commands}");
        let mut lines: Vec<&str> =
            self.moves.iter().filter_map(|(_, reply)| reply.output.as_deref()).collect();
        lines.dedup();
        let caveat = reply.unknown_broker.map(|_| Caveat::StoppedBroker);
        Step { caveat, ..Step::run(command) }.with_reply(Reply { output: Some(lines.join("\n")), ..*reply })
    }

    fn through_brokers(&self, first: &Move) -> String {
        let tool = format!("kafka-reassign-partitions.sh {BOOTSTRAP} --reassignment-json-file {JSON_FILE}");
        // Without `--preserve-throttles` the tool removes every replication throttle, although the script sets none.
        let start = match (first.cancel, first.additional) {
            (true, _) => format!("{tool} --cancel --preserve-throttles"),
            (false, true) => format!("{tool} --execute --additional"),
            (false, false) => format!("{tool} --execute"),
        };
        if first.is_cancelled_later {
            return format!(
                "{start}\n# The run cancels this reassignment, so the script does not wait for it."
            );
        }
        let verify = format!("{tool} --verify --preserve-throttles");
        let is_pending = reports("still in progress");
        let completed = r#""$(echo "$report" | grep -c '^Reassignment of partition .* is complete')""#;
        let is_done = format!("[ {completed} -eq {} ]", self.moves.len());
        format!("{start}\n{}", poll(&verify, &is_pending, &is_done))
    }

    /// Before 2.6, `--verify` always removes throttles, so the partitions themselves are polled.
    fn through_zookeeper(&self) -> String {
        let tool = format!("kafka-reassign-partitions.sh {ZOOKEEPER} --reassignment-json-file {JSON_FILE}");
        let mut lines =
            vec![format!("report=$({tool} --execute)"), require(&reports("Successfully started"))];
        for (one, _) in &self.moves {
            let topic = option("topic", &one.topic.replace('.', r"\."));
            let describe = format!("kafka-topics.sh {ZOOKEEPER} --describe {topic}");
            let isr = vec!["[0-9]+"; one.replicas.len()].join(",");
            let replicas = list(&one.replicas);
            let is_done = reports(&format!(
                "Partition: {}[^0-9].*Replicas: {replicas}[^0-9,]+Isr: {isr}",
                one.partition
            ));
            lines.push(poll(&describe, &format!("! {is_done}"), &is_done));
        }
        lines.join("\n")
    }
}

/// Repeats a command, whose output is in `$report`, while one condition holds, and then requires another.
fn poll(command: &str, is_pending: &str, is_done: &str) -> String {
    format!(
        "while report=$({command}) && {is_pending}; do\n    echo \"$report\"\n    sleep {POLL_SECONDS}\ndone\n{}",
        require(is_done)
    )
}

/// Prints `$report`, and fails unless the condition holds. An `exit` would close the terminal of a pasted step.
fn require(condition: &str) -> String {
    format!(
        "echo \"$report\"\n{condition} || {{ echo 'The reassignment did not go as planned.' >&2; false; }}"
    )
}

/// The condition that `$report` matches this regular expression.
fn reports(pattern: &str) -> String {
    format!(r#"echo "$report" | grep -Eq '{pattern}'"#)
}
