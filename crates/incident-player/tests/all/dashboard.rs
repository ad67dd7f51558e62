//! The dashboard's metrics.

use crate::terminal::start;
use kraftscope_oncall::{INCIDENTS, Incident, Shift, builtin};
use kraftscope_tutorials::Language;

/// The current value of each series of a metric that has one, as `metrics` prints it.
fn latest(shift: &mut Shift, metric: &str) -> Vec<f64> {
    let output = shift.enter("metrics").output;
    let row = output.lines().find(|row| row.split(' ').next() == Some(metric)).unwrap_or_default();
    row.split(' ').filter_map(|cell| cell.split_once('=')?.1.parse().ok()).collect()
}

#[test]
fn request_times_tell_a_slow_disk_from_slow_followers() {
    let mut shift = start("6");
    let [total, local, remote] =
        ["TotalTimeMs", "LocalTimeMs", "RemoteTimeMs"].map(|it| latest(&mut shift, it));
    assert_eq!(total.len(), 3);
    for broker in 0..3 {
        assert!(total[broker] > 100.0, "{total:?}");
        assert!((total[broker] - local[broker] - remote[broker]).abs() < 0.2);
    }
    assert_eq!(local.iter().filter(|&&time| time > 100.0).count(), 1, "{local:?}");

    // The leader's network link to its followers is saturated, and its disk is not.
    let mut shift = start("8");
    assert!(latest(&mut shift, "LocalTimeMs")[0] < 10.0 && latest(&mut shift, "RemoteTimeMs")[0] > 100.0);
}

#[test]
fn a_leader_counts_the_isr_changes_that_it_requests() {
    let mut shift = start("2");
    let sum = |shift: &mut Shift, command: &str, metric: &str| -> f64 {
        shift.enter(command);
        let screen = serde_json::to_value(shift.screen()).expect("it serializes");
        let chart = screen["charts"].as_array().into_iter().flatten().find(|chart| chart["name"] == metric);
        let series = chart.expect("a chart")["series"].as_array().into_iter().flatten();
        series.filter_map(|series| series[1].as_array()).flatten().filter_map(|it| it.as_f64()).sum()
    };
    assert_eq!(sum(&mut shift, "status", "IsrExpandsPerSec"), 0.0);
    assert!(sum(&mut shift, "machine restart broker-1", "IsrExpandsPerSec") > 0.0);
    assert_eq!(sum(&mut shift, "status", "IsrShrinksPerSec"), 0.0, "the controller removed the broker");

    let source = builtin("6", Language::English).expect("built in");
    let source = source.replace("limit broker-{B} disk-speed 1200kB/s", "cut broker-1 broker-2");
    let mut shift = Incident::read(&source, 1).and_then(Shift::start).expect("it starts");
    assert!(sum(&mut shift, "status", "IsrShrinksPerSec") > 0.0, "a follower cannot reach its leader");
    assert!(shift.enter("logs broker-1").output.contains("Shrinking ISR from 1,2,3 to 1,3."));
}

#[test]
fn the_screen_names_the_metric_that_fired_the_alert() {
    let (lag, latency) = ("kafka_consumergroup_lag_sum", "request-latency-avg");
    let expected = [
        "UnderReplicatedPartitions",
        lag,
        "disk-used",
        lag,
        lag,
        latency,
        "record-error-rate",
        latency,
        "UnderMinIsrPartitionCount",
        latency,
        lag,
        "OfflinePartitionsCount",
    ];
    assert_eq!(INCIDENTS.iter().map(|name| start(name).screen().alert_metric).collect::<Vec<_>>(), expected);
}

#[test]
fn only_the_timestamps_tell_which_job_restarts_the_brokers() {
    let mut shift = start("9");
    let times = |log: String| -> Vec<String> { log.lines().map(|line| line[..25].to_owned()).collect() };
    let started = times(shift.enter("logs broker-1 | grep 'Starting broker' | tail -n 1").output);
    for job in ["cert-renewer", "fleet-agent", "log-pruner"] {
        let log = shift.enter(&format!("logs {job} | grep broker-1")).output;
        assert!(!log.is_empty() && !log.contains("restart") && !log.contains("KILL"), "{log}");
        assert_eq!(times(log).contains(&started[0]), job == "fleet-agent", "{job}");
    }
}

#[test]
fn the_dashboard_does_not_name_an_unmonitored_reader() {
    let mut shift = start("10");
    let metrics = shift.enter("metrics").output;
    assert!(!metrics.contains("search") && !metrics.contains("reports"), "{metrics}");
    assert!(latest(&mut shift, "LocalTimeMs")[0] > 100.0, "{metrics}");
}
