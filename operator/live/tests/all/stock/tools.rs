//! Runs a sequence of Kafka's command-line tools and checks that they print the same output as with real Kafka.
//!
//! `tools.txt` contains the commands and their output with Apache Kafka 4.2.0 on three combined nodes. With
//! `KRAFTSCOPE_RECORD=127.0.0.1:19091`, the commands run against the new, empty cluster at that address and the file is
//! regenerated.

use super::program::{self, Running, with};
use super::{TIMEOUT, bootstrap};
use crate::cluster::{QUICK, assert_replays, live};
use std::fmt::Write;
use std::time::Instant;

const TRANSCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/all/stock/tools.txt");

/// The non-default settings of the recorded cluster.
const LIKE_RECORDED: &str = "controllers 3 combined\nset offsets.topic.num.partitions 5\n";

/// A substring of a command, a prefix of its output lines, and the reason those lines are not compared.
const MAY_DIFFER: [(&str, &str, &str); 9] = [
    ("quorum", "MaxFollowerLag:", "who fetches at this moment"),
    ("--execute", "{\"version\":1", "it names folders on the brokers' disks"),
    ("--state", "g ", "which broker coordinates a group"),
    ("quorum", "CurrentVoters:", "controllers listen nowhere here"),
    ("quorum", "ClusterId:", "an id"),
    ("quorum", "LeaderId:", "the outcome of an election"),
    ("quorum", "LeaderEpoch:", "how many elections there were"),
    ("quorum", "HighWatermark:", "how much was written before"),
    ("quorum", "MaxFollowerLagTimeMs:", "a time"),
];

/// Runs a command and returns its output, up to and including the exit status line.
fn run(tools: &mut Running, command: &str) -> String {
    tools.write(command);
    let until = Instant::now() + TIMEOUT;
    let mut printed = String::new();
    while !printed.lines().last().is_some_and(|line| line.starts_with("-- exit ")) {
        let line = tools.line(until).unwrap_or_else(|| panic!("{command}: {}", tools.errors()));
        printed += &(line + "\n");
    }
    printed
}

/// Normalises a line by removing addresses, ids and column padding.
fn plain(line: &str) -> String {
    let mut words: Vec<&str> = line.split_whitespace().collect();
    if let Some(place) = words.iter().position(|word| *word == "TopicId:") {
        words.drain(place..(place + 2).min(words.len()));
    }
    let words =
        words.into_iter().map(|word| word.split_once("127.0.0.1:").map_or(word, |(before, _)| before));
    words.collect::<Vec<_>>().join(" ")
}

/// The lines that must match.
fn compared<'a>(command: &str, printed: &'a str) -> impl Iterator<Item = String> + 'a {
    let left_out = MAY_DIFFER.map(|(about, begin, _)| command.contains(about).then_some(begin));
    let lines = printed.lines().map(plain).filter(|line| !line.is_empty());
    lines.filter(move |line| !left_out.iter().flatten().any(|begin| line.starts_with(begin)))
}

#[test]
fn interop_kafkas_tools_print_the_same_output_as_with_real_kafka() {
    let Some(program) = program::java("Tools.java") else { return };
    let real = std::env::var("KRAFTSCOPE_RECORD").ok();
    assert!(real.iter().all(|real| real.starts_with("127.0.0.1:")), "the address must be a loopback address");
    let transcript = std::fs::read_to_string(TRANSCRIPT).expect("the recording exists");
    let live = real.is_none().then(|| live(&format!("{QUICK}{LIKE_RECORDED}")).0);
    let address = live.as_ref().map(bootstrap).or(real).expect("a simulated or a real cluster");
    let mut program = with(program, [&address]);
    program.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/all/stock"));
    let mut tools = Running::start(program, "tools");
    let (head, commands) = transcript.split_once("\n$ ").expect("commands");
    let mut differences = String::new();
    let mut recorded = String::from(head);
    for block in commands.split("\n$ ") {
        let (command, expected) = block.split_once('\n').unwrap_or((block, ""));
        let mut printed = run(&mut tools, command);
        while printed.contains("still in progress") || printed.contains("There is no active reassignment") {
            printed = run(&mut tools, command);
        }
        let there = compared(command, expected);
        let here = compared(command, &printed);
        if live.is_some() && !there.eq(here) {
            writeln!(differences, "\n$ {command}\nKafka:\n{expected}\nhere:\n{printed}").expect("memory");
        }
        write!(recorded, "\n$ {command}\n{}", printed.trim_end()).expect("memory");
    }
    tools.close();
    match live {
        Some(live) => {
            assert!(differences.is_empty(), "{differences}");
            assert_replays(&live.stop());
        }
        None => std::fs::write(TRANSCRIPT, recorded + "\n").expect("the folder exists"),
    }
}
