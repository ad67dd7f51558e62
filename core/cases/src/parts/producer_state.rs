//! `component: producer-state`: one replica's state for idempotent producers.

use super::quorum_transcript::MAX_APPEND_RECORDS;
use super::{Component, Part};
use crate::command::{Command, Verb, at_most, number, small, span};
use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, Offset, Text, TopicId, TopicPartition};
use kraftscope_protocol::record::{Entry, Record};
use kraftscope_protocol::replication::producer_state::{ProducerStateEntry, Verdict};
use kraftscope_protocol::replication::{ReplicaDisk, ReplicaLog};
use kraftscope_protocol::sequence::{BatchHeader, ProducerEpoch, ProducerId, ProducerIdAndEpoch, Sequence};
use kraftscope_protocol::time::Time;

pub(super) const COMPONENT: Component = Component {
    name: "producer-state",
    about: "a replica's state for idempotent producers (ProducerStateManager)",
    verbs: &[
        Verb { usage: "log", about: "Resets to an empty log." },
        Verb {
            usage: "append producer=ID epoch=N sequence=N [count=N] [replicated]",
            about: "Appends a batch that starts at this sequence number. A leader validates it and appends it if \
                it is new; with `replicated`, a follower appends it. Prints the error, the base offset, and \
                `duplicate` if the log already had the batch.",
        },
        Verb {
            usage: "truncate OFFSET",
            about: "Truncates the log and rebuilds the state from the remaining records.",
        },
        Verb {
            usage: "restart [clean]",
            about: "Restarts the broker; after a clean shutdown it loads a snapshot.",
        },
        Verb { usage: "advance SPAN", about: "Advances the clock." },
        Verb { usage: "expire SPAN", about: "Expires producers that have been idle for this long." },
        Verb {
            usage: "show",
            about: "Prints each producer's epoch and its last batches as `FIRST-LAST@OFFSET` (sequence numbers \
                and base offset).",
        },
    ],
    new: || Box::new(ProducerStatePart::new()),
};

const TP: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };
/// Maximum number of records that one case may append.
const MAX_TOTAL_RECORDS: u64 = 20 * MAX_APPEND_RECORDS;

#[derive(Debug)]
struct ProducerStatePart {
    disk: ReplicaDisk,
    now: Time,
}

impl Part for ProducerStatePart {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        match command.verb {
            "log" => *self = ProducerStatePart::new(),
            "append" => return self.append(command),
            "truncate" => {
                let to = Offset(command.read(0, number)?);
                self.replica().truncate_to(to);
            }
            "restart" => {
                if command.has("clean") {
                    let end = self.replica().leo();
                    self.disk.shut_down_cleanly([(TP, end)]);
                }
                self.disk.load();
            }
            "advance" => self.now += command.read(0, span)?,
            "expire" => {
                let now = self.now;
                let limit = command.read(0, span)?;
                self.replica().producers.remove_expired(now, limit);
            }
            _ => return Ok(self.show()),
        }
        Ok(String::new())
    }
}

impl ProducerStatePart {
    fn new() -> ProducerStatePart {
        let disk = ReplicaDisk {
            replicas: [(TP, ReplicaLog::default())].into_iter().collect(),
            ..ReplicaDisk::default()
        };
        ProducerStatePart { disk, now: Time(1_000_000) }
    }

    fn replica(&mut self) -> &mut ReplicaLog {
        self.disk.replicas.get_or_insert_with(TP, ReplicaLog::default)
    }

    fn append(&mut self, command: &Command<'_>) -> Result<String, String> {
        let producer = ProducerIdAndEpoch {
            producer_id: ProducerId(command.need("producer", small)?),
            epoch: ProducerEpoch(command.need("epoch", at_most(u64::from(ProducerEpoch::MAX.0)))? as u16),
        };
        let base = Sequence(command.need("sequence", at_most(u64::from(Sequence::MAX.0)))? as u32);
        let count = command.or("count", 1, at_most(MAX_APPEND_RECORDS))?.max(1) as u32;
        let now = self.now;
        let replica = self.replica();
        if replica.leo().0 > MAX_TOTAL_RECORDS {
            return Err(format!("too many records: the maximum is {MAX_TOTAL_RECORDS}"));
        }
        if !command.has("replicated") {
            match replica.producers.check(producer, base, count) {
                Verdict::New => {}
                Verdict::Duplicate(batch) => {
                    return Ok(format!("NONE offset={} duplicate", batch.first_offset()));
                }
                Verdict::Refused { error, expected, epoch } => {
                    return Ok(format!("{} expected={} epoch={}", error.name(), expected.0, epoch.0));
                }
            }
        }
        let first = replica.leo();
        for index in 0..count {
            let mut body = Record::new(Text::default(), NodeId::producer(1), index);
            body.stamp = BatchHeader::of(producer, base, index as u16);
            replica.append(Entry { epoch: LeaderEpoch(0), body }, now);
        }
        Ok(format!("NONE offset={first}"))
    }

    fn show(&mut self) -> String {
        let line = |(id, entry): (&ProducerId, &ProducerStateEntry)| {
            let batches: Vec<String> = entry
                .batches()
                .iter()
                .map(|batch| {
                    format!("{}-{}@{}", batch.first_sequence().0, batch.last_sequence.0, batch.first_offset())
                })
                .collect();
            format!("producer={} epoch={} batches=[{}]", id.0, entry.epoch.0, batches.join(", "))
        };
        let lines: Vec<String> = self.replica().producers.producers().iter().map(line).collect();
        if lines.is_empty() { String::from("none") } else { lines.join("\n") }
    }
}
