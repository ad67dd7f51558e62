//! The evidence and the tools for tiered storage.

use crate::dashboard::latest;
use crate::terminal::{output, start};
use kraftscope_oncall::{IncidentResult, Shift};

/// The id of the broker whose upload hangs. It leads the partition with the number before it.
fn stuck_broker(shift: &Shift) -> usize {
    shift.solution()[0].rsplit('-').next().and_then(|id| id.parse().ok()).expect("a broker")
}

/// Source: `RemoteLogManager.RLMCopyTask.recordLagStats`, `GetOffsetShell`.
#[test]
fn a_hanging_upload_shows_in_the_copy_rate_the_log_and_the_offsets_but_not_in_the_lag() {
    let mut shift = start("14");
    let broker = stuck_broker(&shift);
    let rates = output(&mut shift, "metrics | grep RemoteCopyBytesPerSec");
    assert!(rates.contains(&format!("broker-{broker}=0")) && rates.matches("=0").count() == 1, "{rates}");
    assert_eq!(latest(&mut shift, "RemoteCopyLagSegments")[broker - 1], 0.0);
    let last = output(&mut shift, &format!("logs broker-{broker} | grep RLMCopyTask | tail -n 1"));
    assert!(last.contains("Copying 0000"), "{last}");
    let [tiered, local, earliest] = ["latest-tiered", "earliest-local", "earliest"].map(|time| {
        let printed = output(&mut shift, &format!("kafka-get-offsets --topic events --time {time}"));
        let offset = printed.lines().nth(broker - 1).and_then(|line| line.rsplit(':').next()?.parse().ok());
        offset.unwrap_or(u64::MAX)
    });
    assert_eq!((tiered + 1, earliest), (local, 0));
    let read = "kafka-console-consumer --topic events --partition 0 --offset 0 --max-messages 1 --property print.offset=true";
    assert!(output(&mut shift, read).starts_with("Offset:0\t"));
}

#[test]
fn a_lower_local_retention_does_not_help_but_a_new_leader_does() {
    let mut shift = start("14");
    let broker = stuck_broker(&shift);
    let before = latest(&mut shift, "disk-used")[0];
    output(&mut shift, "kafka-configs --alter --topic events --add-config local.retention.ms=1000");
    shift.enter("wait 3m");
    assert!(latest(&mut shift, "disk-used")[0] > before);
    let partition = broker - 1;
    let replicas = [broker % 3 + 1, (broker + 1) % 3 + 1, broker];
    let plan =
        format!(r#"{{"partitions":[{{"topic":"events","partition":{partition},"replicas":{replicas:?}}}]}}"#);
    output(&mut shift, &format!("echo '{plan}' > plan.json"));
    output(&mut shift, "kafka-reassign-partitions --execute --reassignment-json-file plan.json");
    output(&mut shift, "kafka-leader-election --election-type preferred --all-topic-partitions");
    shift.enter("wait 5m");
    assert_eq!(shift.outcome(), Some(IncidentResult::Solved));
}

/// Source: `LogConfigTest`.
#[test]
fn the_configs_of_a_tiered_topic_are_validated_together() {
    let mut shift = start("14");
    let alter = "kafka-configs --alter --topic events";
    for change in [
        "--add-config retention.ms=1000",
        "--add-config cleanup.policy=compact",
        "--delete-config remote.storage.enable",
    ] {
        let entry = shift.enter(&format!("{alter} {change}"));
        assert!(entry.failed && entry.output.contains("InvalidConfigurationException"), "{change}");
    }
    assert!(shift.enter("kafka-configs --alter --entity-type brokers --entity-default --add-config remote.storage.enable=true").failed);
    output(&mut shift, &format!("{alter} --add-config retention.ms=2000,local.retention.ms=1000"));
    let described = output(&mut shift, "kafka-configs --describe --topic events --all");
    for config in [
        "retention.ms=2000",
        "local.retention.ms=1000",
        "local.retention.bytes=-2",
        "remote.storage.enable=true",
    ] {
        assert!(described.contains(&format!("  {config} ")), "{config}: {described}");
    }
}

/// Stored attempts are graded by replaying their commands, so these must keep their effect and their duration.
#[test]
fn a_cluster_without_tiers_or_sites_does_not_have_their_tools() {
    let mut shift = start("3");
    for command in ["kafka-get-offsets --time earliest-local", "ssh broker-1 ping broker-2"] {
        let entry = shift.enter(command);
        assert!(entry.failed && entry.took == 0, "{command}");
    }
    let stored =
        output(&mut shift, "kafka-configs --alter --topic clicks --add-config remote.storage.enable=true");
    assert!(stored.contains("is stored, but is not simulated"), "{stored}");
    assert!(!output(&mut shift, "metrics").contains("RemoteCopy"));
}
