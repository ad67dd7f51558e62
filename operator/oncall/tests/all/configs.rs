//! `kafka-configs`, and the throttles of `kafka-reassign-partitions`.

use crate::dashboard::latest;
use crate::terminal::{output, start};
use kraftscope_core::history::History;
use kraftscope_oncall::{Incident, IncidentResult, Shift, builtin};
use kraftscope_words::Lang;

const RATE: &str = "kafka-configs --alter --entity-type brokers --entity-default \
                    --add-config leader.replication.throttled.rate=500000";

/// Source: `ReplicationQuotaManager.isThrottled`, KIP-73.
#[test]
fn a_rate_throttles_only_the_listed_replicas() {
    let mut shift = start("8");
    assert!(output(&mut shift, RATE).contains("None are listed"));
    output(
        &mut shift,
        "kafka-configs --alter --topic archive --add-config leader.replication.throttled.replicas=[0:4]",
    );
    shift.enter("wait 3m");
    assert_eq!(shift.outcome(), None);
    let list = "leader.replication.throttled.replicas=[0:1,0:2,0:3]";
    output(&mut shift, &format!("kafka-configs --alter --topic archive --add-config {list}"));
    assert!(output(&mut shift, "kafka-configs --describe --topic archive").contains("replicas=0:1,0:2,0:3 "));
    shift.enter("wait 3m");
    let debrief = shift.debrief().expect("it is over");
    assert_eq!(debrief.outcome, IncidentResult::Solved);
    assert!(History::from_text(&debrief.run).expect("the run opens").unplayed().is_empty());
}

/// Source: `ReassignPartitionsCommand.modifyReassignmentThrottle`, `verifyAssignment` and `cancelAssignment`.
#[test]
fn the_reassignment_tool_sets_and_clears_rates_and_lists() {
    let mut shift = start("8");
    // This keeps the incident from ending.
    shift.enter("app stop checkout");
    let tool = "kafka-reassign-partitions --reassignment-json-file move.json";
    let describe = "kafka-configs --describe --topic archive; kafka-configs --describe --entity-type brokers";
    output(&mut shift, &format!("{tool} --execute --additional --throttle 500000"));
    assert!(!output(&mut shift, &format!("{tool} --verify")).contains("Clearing"), "it is still in progress");
    let set = output(&mut shift, describe);
    assert!(set.contains("follower.replication.throttled.replicas=0:4 "), "{set}");
    assert!(set.contains("leader.replication.throttled.replicas=0:"), "{set}");
    assert_eq!(set.matches("throttled.rate=500000 ").count(), 4, "both rates on both brokers: {set}");
    let cleared = "Clearing broker-level throttles on brokers 1,2,3,4\nClearing topic-level throttles on topic archive\n";
    assert!(output(&mut shift, &format!("{tool} --cancel")).ends_with(cleared));
    assert!(!output(&mut shift, describe).contains("throttled"));
}

#[test]
fn a_rate_in_an_incidents_scenario_throttles_every_replica() {
    let source = builtin("8", Lang::English).expect("built in");
    let source = source.replace("mark moved", "set brokers leader.replication.throttled.rate 500000");
    let mut shift = Incident::read(&source, 1).and_then(Shift::start).expect("it starts");
    shift.enter("app stop checkout");
    assert!(!output(&mut shift, &RATE.replace("500000", "400000")).contains("None are listed"));
    assert!(
        output(&mut shift, "kafka-configs --describe --topic archive").contains("throttled.replicas=0:1,")
    );
}

/// Source: `ReassignPartitionsCommand.executeAssignment`; Kafka 4.2.0 with a dead source broker.
#[test]
fn a_throttle_for_a_dead_broker_times_out_and_moves_nothing() {
    let mut shift = start("7");
    let solution = shift.solution();
    shift.enter(&solution[0]);
    let entry = shift.enter(&format!("{} --throttle 1000000", solution[1]));
    assert!(entry.output.contains("Timed out waiting for a node assignment. Call: incrementalAlterConfigs"));
    assert_eq!((entry.failed, entry.took), (true, 60));
    assert!(latest(&mut shift, "UnderMinIsrPartitionCount")[0] > 0.0);
    assert!(output(&mut shift, &solution[1]).contains("Successfully started"));
}

/// Source: KIP-13, `ClientQuotaManager.DefaultQuotaCallback.quotaLimit`.
#[test]
fn a_clients_own_quota_takes_precedence_over_the_default() {
    let mut shift = start("10");
    let default = "kafka-configs --alter --entity-type clients --entity-default";
    output(&mut shift, &format!("{default} --add-config consumer_byte_rate=90000000"));
    output(&mut shift, "kafka-configs --alter --client checkout --add-config producer_byte_rate=5000000");
    assert_eq!(
        output(&mut shift, "kafka-configs --describe --entity-type clients"),
        "Quota configs for the default client-id are consumer_byte_rate=9.0E7\n\
         Quota configs for client-id 'checkout' are producer_byte_rate=5000000.0\n"
    );
    let own = shift.solution().remove(0);
    shift.enter(&format!("{own}; {default} --add-config consumer_byte_rate=80000000"));
    shift.enter(&format!("{default} --delete-config consumer_byte_rate; wait 5m"));
    assert_eq!(shift.outcome(), Some(IncidentResult::Solved));
}

/// Source: `DynamicBrokerConfig` (KIP-226): topic, then broker, then cluster-wide default.
#[test]
fn a_broker_default_applies_where_nothing_more_specific_is_set() {
    let mut shift = start("3");
    output(&mut shift, "kafka-configs --alter --broker 1 --add-config leader.replication.throttled.rate=7");
    output(&mut shift, &format!("{RATE},log.retention.ms=10000"));
    let all =
        output(&mut shift, "kafka-configs --describe --entity-type brokers --all | grep throttled.rate");
    assert_eq!((all.matches("rate=7 ").count(), all.matches("rate=500000 ").count()), (1, 3), "{all}");
    let own = output(&mut shift, "kafka-configs --describe --entity-type topics | grep retention.ms");
    assert!(own.lines().count() == 2 && !own.contains("=10000 "), "{own}");
    assert!(shift.damage().skipped > 0, "orders has no retention of its own");

    output(&mut shift, "kafka-configs --alter --topic clicks --delete-config retention.ms");
    let clicks = "kafka-configs --describe --topic clicks --all";
    assert!(output(&mut shift, clicks).contains("DYNAMIC_DEFAULT_BROKER_CONFIG:log.retention.ms=10000"));
    output(
        &mut shift,
        "kafka-configs --alter --entity-type brokers --entity-default --delete-config log.retention.ms",
    );
    assert!(output(&mut shift, clicks).contains(" retention.ms=604800000 "));
}

/// Source: `ConfigCommand.parseConfigsToBeAdded`, `ConfigurationControlManager.incrementalAlterConfig`.
#[test]
fn lists_are_set_in_brackets_and_deleted_configs_are_gone() {
    let mut shift = start("1");
    let alter = "kafka-configs --alter --topic orders";
    let added = output(
        &mut shift,
        &format!("{alter} --add-config cleanup.policy=[compact,delete],compression.type=zstd"),
    );
    assert!(added.ends_with("# compression.type is stored, but is not simulated.\n"), "{added}");
    output(
        &mut shift,
        &format!("{alter} --delete-config min.insync.replicas,unclean.leader.election.enable"),
    );
    let configs =
        output(&mut shift, "kafka-configs --describe --topic orders | tail -n +2 | awk '{print $1}'");
    assert_eq!(configs, "cleanup.policy=compact,delete\ncompression.type=zstd\n");
    shift.enter("give-up");
    let run = shift.debrief().expect("it is over").run;
    assert!(History::from_text(&run).expect("the run opens").unplayed().is_empty());
}

/// Source: `LogConfig`, `ThrottledReplicaListValidator`.
#[test]
fn an_invalid_config_gets_kafkas_error_and_changes_nothing() {
    let mut shift = start("1");
    for (config, expected) in [
        (
            "segment.bytes=1000",
            "Invalid value 1000 for configuration segment.bytes: Value must be at least 1048576",
        ),
        ("min.insync.replicas=0", "for configuration min.insync.replicas: Value must be at least 1"),
        ("retention.ms=soon", "Invalid value soon for configuration retention.ms: Not a number of type LONG"),
        ("compression.type=zip", "String must be one of: uncompressed, zstd"),
        ("leader.replication.throttled.replicas=[1,2]", "must be the literal '*' or a list of replicas"),
        ("cleanup.policy=compact,delete", "\"key=[val1,val2]\""),
        ("cleanup.policy=[compact", "\"key=[val1,val2]\""),
    ] {
        let entry =
            shift.enter(&format!("kafka-configs --alter --topic orders --add-config flush.ms=1,{config}"));
        assert!(entry.failed && entry.took == 0 && entry.output.contains(expected), "{}", entry.output);
    }
    assert!(!output(&mut shift, "kafka-configs --describe --topic orders").contains("flush.ms"));
    let before_4_1 =
        output(&mut start("11"), "kafka-configs --alter --topic ledger --add-config segment.bytes=1000");
    assert!(before_4_1.starts_with("Completed"));
}
