//! The wording and the level of log lines.

use crate::terminal::{output, start};
use kraftscope_oncall::{Incident, Shift, builtin};
use kraftscope_words::Lang;

/// Source: `LogDirFailureChannel`, `handleLogDirFailure` of `ReplicaManager` and `LogManager`, `appendToLocalLog`.
#[test]
fn a_failed_disk_is_logged_at_kafkas_levels() {
    let logs =
        |shift: &mut Shift| output(shift, "logs broker-1 -n 999; logs broker-2 -n 999; logs broker-3 -n 999");
    let two_dirs = logs(&mut start("1"));
    assert!(two_dirs.contains("ERROR Error while appending records to orders-"), "{two_dirs}");
    let stopping = two_dirs.lines().find(|line| line.contains("Stopping serving replicas in dir /data2"));
    assert!(stopping.is_some_and(|line| line.contains("] WARN ")), "{two_dirs}");
    assert!(!two_dirs.contains("Error processing append") && !two_dirs.contains("NOT_LEADER"), "{two_dirs}");

    let source = builtin("1", Lang::English).expect("built in").replace(" log-dirs 2", "");
    let source = source.replace(" dir 2", "").replace("until note LogDirOffline", "until note LogDirFailed");
    let one_dir = logs(&mut Incident::read(&source, 1).and_then(Shift::start).expect("it starts"));
    assert!(
        one_dir.contains("ERROR Shutdown broker because all log dirs in /data1 have failed"),
        "{one_dir}"
    );
}

/// Source: `ReplicationControlManager.maybeFenceOneStaleBroker`.
#[test]
fn only_an_expired_session_is_logged_as_a_fencing() {
    let log = output(&mut start("12"), "logs controller-1 | grep Fencing");
    assert!(
        log.lines().all(|line| line.contains(" at epoch ") && line.contains("session has timed out")),
        "{log}"
    );
    let mut brokers: Vec<_> = log.lines().map(|line| line.split(' ').nth(6)).collect();
    brokers.dedup();
    assert!(!brokers.is_empty() && brokers.len() == log.lines().count(), "{log}");
}

/// Source: `AppInfoParser`; `KafkaProducer` and `ClassicKafkaConsumer` log their start at DEBUG.
#[test]
fn clients_log_their_start_under_their_applications_id() {
    let mut shift = start("2");
    shift.enter("app restart billing");
    let log = output(&mut shift, "logs billing | cat");
    for expected in ["billing-2 | [", "INFO Kafka startTimeMs: ", "kafka.consumer for billing unregistered"] {
        assert!(log.contains(expected), "{expected}: {log}");
    }
    assert!(!log.contains("started") && !log.contains("clientId=billing-"), "{log}");
}
