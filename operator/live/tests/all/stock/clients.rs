//! kcat, kafka-python and the Java client each produce, consume in a group, and recover when the leader crashes.
//!
//! The clients get no warning of the failure.

use super::program::{self, Running, with};
use super::{TIMEOUT, bootstrap};
use crate::cluster::{QUICK, assert_replays, live};
use kraftscope_live::Live;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// The number of records that each client sends, one every 50 ms.
const COUNT: usize = 100;
/// broker-1 is the leader until it crashes.
const ORDERS: &str = "topic orders partitions 1 replicas 3 first-broker 1\n";

/// The records that a program has reported so far.
#[derive(Debug, Default)]
struct Progress {
    acked: Vec<usize>,
    read: Vec<usize>,
    /// The longest gap between two consumed records.
    pause: Duration,
}

impl Progress {
    /// Collects the program's output until all records have been consumed, crashing the leader partway through.
    fn hear(live: &Live, program: &Running) -> Progress {
        let mut told = Progress::default();
        let until = Instant::now() + TIMEOUT;
        let mut last = Instant::now();
        let mut crashed = false;
        let mut missing: BTreeSet<usize> = (0..COUNT).collect();
        while !missing.is_empty() {
            let Some(line) = program.line_with_context(until, || told.progress()) else {
                panic!("the client exited early\n{}stderr:\n{}", told.progress(), program.errors())
            };
            let (what, number) = line.split_once(' ').expect("a word and a number");
            let number = number.parse().unwrap_or_else(|_| panic!("{line}"));
            if what == "acked" {
                told.acked.push(number);
                continue;
            }
            if !told.read.is_empty() {
                told.pause = told.pause.max(last.elapsed());
            }
            last = Instant::now();
            told.read.push(number);
            missing.remove(&number);
            if !crashed && told.read.len() > COUNT / 4 {
                live.act("crash broker-1").expect("the action is enabled");
                crashed = true;
            }
        }
        told
    }

    /// The records acknowledged and read so far, for a failure message.
    fn progress(&self) -> String {
        format!("acknowledged: {:?}\nread: {:?}\n", self.acked, self.read)
    }

    /// Asserts that every record was consumed and that, ignoring duplicates, they arrived in the order sent.
    fn is_whole(&self, name: &str) {
        println!("{name}: {} read, the longest pause was {:?}", self.read.len(), self.pause);
        let mut seen = BTreeSet::new();
        let first: Vec<usize> = self.read.iter().copied().filter(|&number| seen.insert(number)).collect();
        assert_eq!(first, (0..COUNT).collect::<Vec<_>>());
    }
}

#[test]
fn interop_kcat_writes_and_reads_in_a_group_while_the_leader_dies() {
    let Some(consumer) = program::kcat() else { return };
    let (live, _news) = live(&format!("{QUICK}{ORDERS}"));
    let brokers = bootstrap(&live);
    let consumer = with(consumer, ["-b", &brokers, "-G", "readers", "-X", "auto.offset.reset=earliest"]);
    let consumer = with(consumer, ["-q", "-u", "-f", "read %s\\n", "orders"]);
    let consumer = Running::start(consumer, "kcat-consumer");
    // kcat sends nothing until its input ends, so start a new process every few records, as a shell script would.
    let sending = std::thread::spawn(move || {
        for few in (0..COUNT).collect::<Vec<_>>().chunks(5) {
            let producer = program::kcat().expect("kcat is installed");
            let producer = with(producer, ["-b", &brokers, "-P", "-t", "orders", "-X", "acks=all"]);
            let mut producer = Running::start(producer, "kcat-producer");
            few.iter().for_each(|number| producer.write(&number.to_string()));
            producer.close();
            assert!(producer.end(TIMEOUT).success(), "every record was delivered");
            std::thread::sleep(Duration::from_millis(100));
        }
    });
    let told = Progress::hear(&live, &consumer);
    sending.join().expect("the producer has sent every record");
    told.is_whole("kcat");
    drop(consumer);
    assert_replays(&live.stop());
}

#[test]
fn interop_kafka_python_writes_and_reads_in_a_group_while_the_leader_dies() {
    let Some(program) = program::python("steady.py") else { return };
    steady(program, "kafka-python", []);
}

#[test]
fn interop_the_java_client_writes_and_reads_in_a_group_while_the_leader_dies() {
    let Some(program) = program::java("Steady.java") else { return };
    steady(program, "java", ["classic"]);
}

/// Source: KIP-848.
#[test]
fn interop_the_java_client_recovers_with_the_consumer_protocol() {
    let Some(program) = program::java("Steady.java") else { return };
    steady(program, "java-consumer", ["consumer"]);
}

fn steady<const N: usize>(program: std::process::Command, name: &str, more: [&str; N]) {
    let (live, _news) = live(&format!("{QUICK}{ORDERS}"));
    let program = with(program, [&bootstrap(&live), "orders", &COUNT.to_string()]);
    let program = Running::start(with(program, more), name);
    let mut told = Progress::hear(&live, &program);
    // The last acknowledgements may arrive after the records have been consumed.
    while let Some(line) = program.line_with_context(Instant::now() + TIMEOUT, || told.progress()) {
        let number = line.strip_prefix("acked ").and_then(|number| number.parse().ok());
        told.acked.push(number.unwrap_or_else(|| panic!("{line}")));
    }
    told.is_whole(name);
    told.acked.sort_unstable();
    assert_eq!(told.acked, (0..COUNT).collect::<Vec<_>>(), "each record is acknowledged once");
    assert!(program.end(TIMEOUT).success());
    assert_replays(&live.stop());
}

#[test]
fn interop_kcat_reads_records_that_are_only_in_the_remote_tier() {
    let Some((producer, consumer)) = program::kcat().zip(program::kcat()) else { return };
    let (live, _news) = live(&format!(
        "{QUICK}set remote.log.storage.system.enable true\nset remote.log.manager.task.interval.ms 100\n\
         set log.retention.check.interval.ms 100\ntopic events remote.storage.enable true local.retention.ms 1\n"
    ));
    let brokers = bootstrap(&live);
    let mut producer =
        Running::start(with(producer, ["-b", &brokers, "-P", "-t", "events"]), "kcat-tiered-producer");
    let values = ["one", "two", "three"];
    values.iter().for_each(|value| producer.write(value));
    producer.close();
    assert!(producer.end(TIMEOUT).success(), "every record was delivered");
    live.hand().execute("wait local-start events-0 = 3").expect("the records leave the leader's disk");
    let consumer = with(consumer, ["-b", &brokers, "-C", "-t", "events", "-o", "beginning", "-q", "-u"]);
    let consumer = Running::start(consumer, "kcat-tiered-consumer");
    let until = Instant::now() + TIMEOUT;
    assert_eq!(values.map(|_| consumer.line(until).unwrap_or_default()), values);
    drop(consumer);
    assert_replays(&live.stop());
}
