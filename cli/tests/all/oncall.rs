//! Tests `kraftscope oncall`, and `kraftscope lesson` on an incident.

use std::io::Write;
use std::process::Stdio;

/// Runs the program with this input, and returns whether it succeeded and its output.
fn run(arguments: &[&str], input: &str) -> (bool, String) {
    let mut command = crate::kraftscope();
    let mut child =
        command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("it starts");
    child.stdin.take().expect("a pipe").write_all(input.as_bytes()).expect("it reads its input");
    let output = child.wait_with_output().expect("the program exits");
    (output.status.success(), String::from_utf8(output.stdout).expect("text"))
}

#[test]
fn the_exit_status_says_whether_the_incident_was_solved() {
    let (solved, printed) =
        run(&["oncall", "9"], "cat > f <<EOF\nwait 60m\nEOF\napp stop \\\n fleet-agent\nwait 10m\n");
    assert!(solved && printed.contains("[FIRING]") && printed.contains("Solved after"), "{printed}");
    let (solved, printed) = run(&["oncall", "09-flapping", "--seed", "2"], "give-up\n");
    assert!(!solved && printed.contains("Not solved"), "{printed}");
    assert_eq!(run(&["oncall"], "").1.lines().count(), 14);
}

#[test]
fn commands_can_be_typed_with_a_chinese_input_method() {
    let (_, printed) = run(&["oncall", "１"], "kafka－topics。sh 、\n ——list ｜ grep ‘consumer——’\n");
    assert!(printed.contains("\n__consumer_offsets\n"), "{printed}");
}

#[test]
fn the_debrief_says_why_a_recovery_is_not_a_solution() {
    let election = "kafka-leader-election --election-type unclean --all-topic-partitions\nwait 5m\n";
    for (incident, input, reason) in [
        ("12", election, "Lost records in payments: 450. The limit was 0."),
        ("12", election, "450 lost in payments, over the limit of 0"),
        ("10", "app stop search\nwait 10m\n", "You left search stopped."),
    ] {
        let (solved, printed) = run(&["oncall", incident], input);
        assert!(!solved && printed.contains(reason), "{printed}");
    }
}

#[test]
fn lesson_checks_an_incident() {
    assert_eq!(
        run(&["lesson", "../tutorials/incidents/12-two-topics-down/zh.md", "--seeds", "1"], ""),
        (true, String::new())
    );
}
