//! Tests the conclusion and progress output of `kraftscope advise`.

use std::path::Path;
use std::process::Command;

/// Runs the command and returns its standard output and standard error.
fn advise(name: &str, genesis: &str, script: &str) -> [String; 2] {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, format!("{genesis}\n----\nuntil ready\n{script}\n")).expect("a file");
    let output =
        Command::new(env!("CARGO_BIN_EXE_kraftscope")).arg("advise").arg(path).output().expect("it starts");
    assert!(output.status.success(), "{output:?}");
    [output.stdout, output.stderr].map(|text| String::from_utf8(text).expect("text"))
}

#[test]
fn only_servers_that_are_unavailable_are_blamed() {
    let [advice, progress] = advise("advise-one.txt", "controllers 1\nbrokers 1\ntopic carts replicas 1", "");
    assert!(
        advice.ends_with("although all servers are running.\n") && progress.is_empty(),
        "{advice}{progress}"
    );
    let combined = "controllers 3 combined\nbrokers 3\ntopic carts partitions 3 replicas 3";
    let [advice, _] = advise("advise-combined.txt", combined, "crash broker-2\nrun 20s");
    assert!(advice.ends_with("Unavailable now: broker-2.\n"), "{advice}");
    assert!(!advice.contains("no impact") && !advice.contains("new leaders"), "{advice}");
}

#[test]
fn a_large_cluster_shows_progress_on_standard_error() {
    let [advice, progress] =
        advise("advise-large.txt", "controllers 1\nbrokers 10\ntopic carts replicas 3", "");
    let done: Vec<String> = (1..=10).map(|count| format!("{count} of 10 brokers done")).collect();
    assert_eq!(progress.lines().skip(1).collect::<Vec<_>>(), done);
    assert!(advice.ends_with("one at a time: 1, 2, 3, 4, 5, 6, 7, 8, 9, 10\n"), "{advice}");
}
