//! The dashboard's metrics.

use crate::terminal::{output, start};
use kraftscope_oncall::{INCIDENTS, Incident, IncidentResult, Shift, builtin};
use kraftscope_words::Lang;

/// The current value of each series of a metric that has one, as `metrics` prints it.
pub(crate) fn latest(shift: &mut Shift, metric: &str) -> Vec<f64> {
    let output = shift.enter("metrics").output;
    let row = output.lines().find(|row| row.split(' ').next() == Some(metric)).unwrap_or_default();
    row.split(' ').filter_map(|cell| cell.split_once('=')?.1.parse().ok()).collect()
}

#[test]
fn request_times_tell_a_slow_disk_from_slow_followers() {
    let mut shift = start("6");
    let [total, local, remote] =
        ["TotalTimeMs", "LocalTimeMs", "RemoteTimeMs"].map(|metric| latest(&mut shift, metric));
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
        series.filter_map(|series| series[1].as_array()).flatten().filter_map(|value| value.as_f64()).sum()
    };
    assert_eq!(sum(&mut shift, "status", "IsrExpandsPerSec"), 0.0);
    assert!(sum(&mut shift, "machine restart broker-1", "IsrExpandsPerSec") > 0.0);
    assert_eq!(sum(&mut shift, "status", "IsrShrinksPerSec"), 0.0, "the controller removed the broker");

    let source = builtin("6", Lang::English).expect("built in");
    let source = source.replace("limit broker-{B} disk-speed 1200kB/s", "cut broker-1 broker-2");
    let mut shift = Incident::read(&source, 1).and_then(Shift::start).expect("it starts");
    assert!(sum(&mut shift, "status", "IsrShrinksPerSec") > 0.0, "a follower cannot reach its leader");
    assert!(shift.enter("logs broker-1").output.contains("Shrinking ISR from 1,2,3 to 1,3."));
}

#[test]
fn the_screen_names_the_metric_that_fired_the_alert() {
    let lag = "kafka_consumergroup_lag_sum";
    let latency = "request-latency-avg";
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
        "UnderReplicatedPartitions",
        "disk-used",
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

/// Source: `Sender.handleProduceResponse`, KIP-219. With this quota, Kafka 4.2.0 reports 10.5 ms.
#[test]
fn request_latency_excludes_the_throttle_time() {
    let mut shift = start("5");
    for client in ["acme", "globex"] {
        output(
            &mut shift,
            &format!("kafka-configs --alter --client {client} --add-config producer_byte_rate=3000"),
        );
    }
    shift.enter("wait 1m");
    let peak = |name: &str| {
        let charts = shift.screen().charts.into_iter().filter(|chart| chart.name == name);
        charts.flat_map(|chart| chart.series).flat_map(|series| series.1).flatten().fold(0.0, f64::max)
    };
    assert!(peak("produce-throttle-time-max") > 5000.0);
    assert!((1.0..50.0).contains(&peak("request-latency-avg")), "{}", peak("request-latency-avg"));
}

/// Source: `SenderMetrics.updateProduceRequestMetrics`, `ReplicaManager.appendToLocalLog`.
#[test]
fn rejected_records_count_as_sent_but_not_as_bytes_in() {
    let mut shift = start("7");
    let [sent, acknowledged, latency] =
        ["record-send-rate", "acknowledged-record-rate", "request-latency-avg"]
            .map(|metric| latest(&mut shift, metric)[0]);
    assert!(sent > 10.0 && acknowledged < 10.0 && latency < 50.0, "{sent} {acknowledged} {latency}");
    let bytes: f64 = latest(&mut shift, "BytesInPerSec").iter().sum();
    assert!((bytes / (1000.0 * acknowledged) - 1.0).abs() < 0.2, "{bytes} B/s for {acknowledged} records/s");
}

/// Source: `ReplicaManager.underReplicatedPartitionCount`, `Partition.isUnderMinIsr`.
#[test]
fn an_offline_partition_is_not_under_replicated() {
    let mut shift = start("12");
    assert_eq!(latest(&mut shift, "OfflinePartitionsCount"), [1.0, 1.0]);
    for metric in ["UnderReplicatedPartitions", "UnderMinIsrPartitionCount"] {
        assert_eq!(latest(&mut shift, metric), [0.0, 0.0], "{metric}");
    }
}

/// Source: `SenderMetricsRegistry`, `FetchMetricsRegistry`.
#[test]
fn throttle_times_have_kafkas_names_and_the_old_name_still_works() {
    let mut shift = start("2");
    let sizes = ["produce-", "fetch-", ""]
        .map(|prefix| latest(&mut shift, &format!("{prefix}throttle-time-max")).len());
    assert_eq!(sizes, [2, 3, 0]);
    assert_eq!(output(&mut shift, "metrics throttle-time-max").lines().count(), 1 + 2 + 3);
}

#[test]
fn low_latency_is_not_healthy_if_writes_are_throttled_or_rejected() {
    for command in [
        "kafka-configs --alter --client checkout --add-config producer_byte_rate=10000",
        "kafka-configs --alter --topic orders --add-config max.message.bytes=10",
    ] {
        let mut shift = start("8");
        let fix = shift.solution().remove(0);
        output(&mut shift, &format!("{command}; {fix}; wait 60m"));
        assert_eq!(shift.outcome(), Some(IncidentResult::TimeUp), "{command}");
    }
}
