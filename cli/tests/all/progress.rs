//! Tests the progress reports. Each command has far more work than it could finish, and is ended after its report.

use crate::calls::{command, file};
use std::io::{BufRead, BufReader};
use std::process::Stdio;

/// The interval grows with time, so this many reports take minutes.
const MAX_REPORTS: usize = 100;

fn assert_reports(line: &str, expected: &str) {
    let mut command = command(line);
    command.env("KRAFTSCOPE_PROGRESS", "0.01").stdout(Stdio::null()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("it starts");
    let reports = BufReader::new(child.stderr.take().expect("it is piped")).lines().map_while(Result::ok);
    let mut seen = Vec::new();
    let is_reported = reports.take(MAX_REPORTS).any(|report| {
        seen.push(report.clone());
        report.starts_with('[') && report.contains(expected)
    });
    child.kill().expect("it can be ended");
    child.wait().expect("it ends");
    assert!(is_reported, "{line}: {seen:?}");
}

#[test]
fn long_commands_report_their_position_when_their_output_is_redirected() {
    let long = file("progress-long.txt", &format!("brokers 3\n----\n{}", "run 600s\n".repeat(10_000)));
    for verb in ["run", "describe", "commands"] {
        assert_reports(&format!("{verb} {long}"), "simulating: event ");
    }
    assert_reports(&format!("advise {long}"), "simulating the cluster");
    assert_reports(&format!("compare {long} --seeds 1000"), "progress-long.txt: 0 of 1000 done");
    assert_reports("fuzz --seeds 1000000 --jobs 1", " of 1000000 done; 0 violations");
    assert_reports("measure known --seeds 1000000", "measuring: 0 of 8 done; broker crash, KRaft, seed ");
    assert_reports("lesson tutorials/incidents/09-flapping/en.md --seeds 1000000", "en.md, seed ");
    assert_reports("bench --seconds 1000", "benchmarking: ");
}

#[test]
fn reports_can_be_turned_off_and_a_bad_interval_is_explained() {
    let large =
        file("progress-large.txt", "controllers 1\nbrokers 10\ntopic carts replicas 1\n----\nuntil ready\n");
    let errors = |interval: &str| {
        let output = command(&format!("advise {large}")).env("KRAFTSCOPE_PROGRESS", interval).output();
        String::from_utf8(output.expect("it starts").stderr).expect("text")
    };
    assert_eq!(errors("off"), "");
    for interval in ["0", "-1", "soon"] {
        assert!(errors(interval).contains("seconds above 0, or 'off'"), "{interval}");
    }
}
