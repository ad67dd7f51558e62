//! `kraftscope run`: what it reports when an expectation fails or a setting does not apply.

use crate::calls::{call, file};

#[test]
fn a_failed_expectation_keeps_the_notes_and_names_the_clauses_that_fail() {
    let text = "mode zookeeper\n----\nuntil ready\nuntil time >= 10s\ncrash broker-2\nstart broker-2\nrun 5s\n\
                expect running broker-1 and running broker-2 and lost = 1 and down broker-3\n";
    let path = file("failed-notes.txt", text);
    let (notes, error, good) = call(&format!("run {path}"));
    assert!(!good && notes.contains("StartupFailed error=NodeExists"), "{notes}");
    for part in [
        "line 8: ",
        "does not hold: 'running broker-2' is false (it stopped at 10.",
        ": the znode of its previous session still existed); 'lost = 1' is false (it is 0); ",
        "'down broker-3' is false (it has been running since ",
    ] {
        assert!(error.contains(part), "{error}");
    }
    assert_eq!(call(&format!("run {path} --json")).0, "");
}

#[test]
fn a_failed_expectation_keeps_the_output_of_earlier_show_lines() {
    let text = "topic orders\n----\nuntil ready\nshow partitions\ncrash broker-1\nexpect running broker-1\nshow time\n";
    let (shown, error, good) = call(&format!("run {}", file("failed-show.txt", text)));
    assert!(!good && shown.starts_with("orders-0 replicas=") && shown.lines().count() == 1, "{shown}");
    assert!(error.contains("line 6: ") && error.trim_end().ends_with(": it crashed"), "{error}");
}

/// Source: KIP-354.
#[test]
fn a_setting_that_the_release_lacks_is_an_error_unless_the_run_was_recorded() {
    let cluster = "release 2.0\ntopic orders max.compaction.lag.ms 5000\n----\nuntil ready\n";
    for (verb, rest) in [("run", ""), ("run", "show time\n"), ("describe", ""), ("commands", "")] {
        for (header, opens, label) in [("", false, "line 2"), ("format 4\n", true, "warning")] {
            let (_, message, good) =
                call(&format!("{verb} {}", file("old.txt", &format!("{header}{cluster}{rest}"))));
            assert_eq!(good, opens, "{message}");
            assert!(
                message.contains(&format!("{label}: Kafka 2.0 has no setting max.compaction.lag.ms")),
                "{message}"
            );
        }
    }
}

const ONE_WRITE: &str = "brokers 2\ntopic orders partitions 1 replicas 2 first-broker 1\n\
                         producer topics orders interval 0ms\n----\nuntil ready\nrun 4s\n\
                         send producer-1 orders-0 - value tea\nrun 1s\n";

#[test]
fn a_sequence_is_printed_as_mermaid_for_a_scene() {
    let path = file("sequence.txt", ONE_WRITE);
    let (write, ..) = call(&format!("run {path} --sequence"));
    assert!(write.starts_with("sequenceDiagram\n"), "{write}");
    assert!(write.contains("producer1->>broker1: Produce tea, acks=all\n"), "{write}");
    let (election, ..) = call(&format!("run {path} --sequence --scene quorum"));
    assert!(election.contains("becomes the active controller") && !election.contains("tea"), "{election}");
    let (_, error, good) = call(&format!("run {path} --sequence --scene group:nobody"));
    assert!(!good && error.contains("choose one of: "), "{error}");
    for other in ["--beats", "--decisions", "--trace", "--digest"] {
        assert!(!call(&format!("run {path} --sequence {other}")).2, "{other}");
    }
}

#[test]
fn a_printed_sequence_folds_nothing_and_calls_no_starting_server_down() {
    let text = "controllers 3\nbrokers 1\n----\ncut controller-1 controller-2\nrun 10s\n\
        crash controller-1\ncrash controller-2\nrun 30s\n";
    let (printed, ..) = call(&format!("run {} --sequence --scene quorum", file("sequence-all.txt", text)));
    assert!(printed.contains("unreachable") && !printed.contains("rows above repeat"), "{printed}");
    assert!(!printed.contains("controller 3 is down"), "{printed}");
}

#[test]
fn a_sequence_in_json_has_an_object_for_each_row() {
    let text = format!("{ONE_WRITE}cut broker-1 broker-2\nrun 1s\n");
    let (lines, ..) = call(&format!("run {} --sequence --json", file("sequence-json.txt", &text)));
    let rows: Vec<serde_json::Value> = lines.lines().map(|line| line.parse().unwrap()).collect();
    assert!(rows.is_sorted_by_key(|row| row["time"].as_u64().unwrap()));
    let append = rows.iter().find(|row| row["values"]["broker-1"]["logEnd"] == 1).unwrap();
    assert_eq!(append["scene"], "partition orders-0");
    assert_eq!(append["values"]["broker-1"]["highWatermark"], 0);
    assert_eq!(append["messages"][0]["from"], "producer-1");
    assert_eq!(append["messages"][0]["to"], "broker-1");
    assert_eq!(append["messages"][0]["event"], append["event"]);
    let blocked = &rows.last().unwrap()["messages"][0];
    assert_eq!(blocked.get("event"), Some(&serde_json::Value::Null), "{blocked}");
}

/// Source: `maxTextSize` in Mermaid's configuration schema.
#[test]
fn a_sequence_that_is_too_long_for_mermaid_can_be_printed_by_episode() {
    let writes = "send producer-1 orders-0 - value milk\nrun 1s\n".repeat(100);
    let path = file("sequence-long.txt", &format!("{ONE_WRITE}{writes}"));
    let (whole, warning, good) = call(&format!("run {path} --sequence"));
    assert!(good && whole.len() > 50_000, "{}", whole.len());
    assert!(warning.contains("at most 50000") && warning.contains("--episode N (0 to "), "{warning}");
    let (one, warning, good) = call(&format!("run {path} --sequence --episode 50"));
    assert!(good && !warning.contains("warning"), "{warning}");
    assert_eq!(one.matches("Produce milk").count(), 1, "{one}");
    let (rows, ..) = call(&format!("run {path} --sequence --episode 50 --json"));
    assert!(!rows.is_empty() && rows.lines().all(|row| row.contains("\"episode\":50,")), "{rows}");
    let (_, error, good) = call(&format!("run {path} --sequence --episode 500"));
    assert!(!good && error.contains("no episode 500; choose 0 to "), "{error}");
}

#[test]
fn a_result_for_another_program_can_be_written_without_the_shell() {
    let path = file("out-scenario.txt", ONE_WRITE);
    let out = file("out-result.txt", "");
    for line in [format!("run {path} --sequence"), format!("commands {path}")] {
        let (printed, _, good) = call(&format!("{line} --out {out}"));
        assert!(good && printed.is_empty(), "{printed}");
        assert_eq!(std::fs::read_to_string(&out).unwrap(), call(&line).0);
    }
    for other in ["", " --beats", " --json", " --trace", " --decisions"] {
        assert!(!call(&format!("run {path}{other} --out {out}")).2, "{other}");
        assert!(!call(&format!("run {path}{other} --episode 0")).2, "{other}");
    }
}

#[test]
fn only_check_needs_the_expected_output_of_a_show() {
    let script = "topic orders replicas 3\n----\nuntil ready\ncrash broker-1\nrun 12s\n";
    let plain = file("no-show.txt", script);
    let path = file("bare-show.txt", &format!("{script}show partitions\n"));
    let options = ["outcome", "sequence", "beats", "json", "decisions", "trace", "digest"];
    let runs = options.map(|option| format!("run --{option}"));
    for command in runs.iter().map(String::as_str).chain(["describe", "commands", "advise"]) {
        let (output, error, good) = call(&format!("{command} {path}"));
        assert!(good, "{command}: {error}");
        assert_eq!(output, call(&format!("{command} {plain}")).0, "{command}");
    }
    let (output, error, good) = call(&format!("check {path}"));
    let report = output + &error;
    assert!(!good && report.contains("6: a line '----' is missing"), "{report}");
}
