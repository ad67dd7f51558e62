//! Each queueing model against arithmetic, and against a real Kafka where one was measured.

use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::scenario::{Scenario, genesis};
use kraftscope_core::world::load::Load;

const SIZES: &str = "controllers 1\nlatency fixed\nset kraftscope.record.bytes 1000\n";
const BULK: &str = "set batch.size 1000000\nset max.request.size 2000000\nset buffer.memory 500000000\n";

fn run(cluster: &str, script: &str) -> History {
    let history = History::from_text(&format!("{SIZES}{cluster}\n----\nuntil ready\nrun 2s\n{script}\n"));
    let history = history.unwrap_or_else(|error| panic!("{error}"));
    assert_eq!(history.sim().checker().map(|checker| checker.broken_count()), Some(0));
    history
}

/// The seconds that `timed` takes after `before`.
fn seconds(cluster: &str, before: &str, timed: &str) -> f64 {
    let start = run(cluster, before).now();
    let end = run(cluster, &format!("{before}\n{timed}")).now();
    end.since(start).0 as f64 / 1e6
}

#[track_caller]
fn assert_near(what: &str, found: f64, expected: f64, tolerance: f64) {
    println!("{what}: {found:.2}, expected {expected}");
    assert!((found / expected - 1.0).abs() <= tolerance, "{what}: {found} is not near {expected}");
}

fn load(history: &History, broker: u16) -> &Load {
    history.sim().world().machines.loads.get(&NodeId::broker(broker)).expect("the broker has handled traffic")
}

const SEND_100_MB: &str = "send producer-1 orders-0 - 10000\n";

fn send_100_mb() -> String {
    SEND_100_MB.repeat(10) + "until acked >= 100000"
}

#[test]
fn a_leader_sends_every_byte_once_per_follower() {
    for (replicas, expected) in [(1, 10.0), (3, 20.0)] {
        let cluster = format!(
            "{BULK}topic orders replicas {replicas} first-broker 1\nproducer topics orders\nlimit broker-1 bandwidth 10MB/s"
        );
        // With one partition, a batch is received before it is sent on, unless the producer does not wait.
        let script = format!("acks producer-1 1\n{}\nuntil hw orders-0 >= 100000", send_100_mb());
        assert_near("bandwidth", seconds(&cluster, "", &script), expected, 0.05);
    }
}

#[test]
fn one_slow_follower_disk_slows_only_writes_with_acks_all() {
    let cluster = |acks| {
        format!(
            "{BULK}topic orders replicas 3 first-broker 1\nproducer topics orders acks {acks}\nlimit broker-3 disk-speed 5MB/s"
        )
    };
    assert_near("disk speed", seconds(&cluster("all"), "", &send_100_mb()), 20.0, 0.05);
    assert!(seconds(&cluster("1"), "", &send_100_mb()) < 1.0);
}

#[test]
fn a_request_takes_the_same_time_regardless_of_its_batch() {
    let cluster = |batch| {
        format!(
            "brokers 1\ntopic orders\nproducer topics orders\nset batch.size {batch}\nlimit brokers request-time 10ms"
        )
    };
    let send = "send producer-1 orders-0 - 1000\nuntil acked >= 1000";
    assert_near("one record per request", seconds(&cluster(1), "", send), 10.0, 0.02);
    assert_near("ten records per request", seconds(&cluster(10_500), "", send), 1.0, 0.05);
}

#[test]
fn only_a_reader_that_is_further_behind_than_the_page_cache_uses_the_disk() {
    let read = |cache| {
        let cluster = format!(
            "brokers 1\n{BULK}topic orders\nproducer topics orders interval 100ms burst 500\nconsumer topics orders\n\
             limit brokers disk-speed 20MB/s page-cache {cache}"
        );
        let history = run(
            &cluster,
            "crash consumer-1\nuntil acked >= 100000\ninterval producer-1 0ms\nstart consumer-1\nrun 20s\nexpect consumed >= 100000",
        );
        load(&history, 1).traffic.read_from_disk as f64 / 1e6
    };
    assert_eq!(read("200MB"), 0.0);
    assert_near("MB read from disk", read("30MB"), 70.0, 0.06);
}

/// Source: Kafka 4.2.0 recovered 101 MB in 635 ms and 405 MB in 2,179 ms, and needed about 100 ms after a clean stop.
#[test]
fn recovery_takes_time_by_size_and_only_after_an_unclean_stop() {
    let cluster = format!(
        "brokers 1\n{BULK}topic orders\nproducer topics orders\nlimit brokers recovery-speed 200MB/s"
    );
    let start = |stop: &str| {
        let before = format!("{}\n{stop} broker-1\nrun 20s", send_100_mb());
        seconds(&cluster, &before, "start broker-1\nuntil running broker-1")
    };
    assert_near("recovery", start("crash"), 0.5, 0.03);
    assert_eq!(start("shutdown"), 0.0);
    run(&cluster, &format!("{}\ncrash broker-1\nstart broker-1\nexpect note LogsRecovering", send_100_mb()));
}

/// Source: Kafka 4.2.0 with the Java consumer took 10.6 s for 1,000 records at 10 ms each, in ten polls.
#[test]
fn a_consumer_spends_processing_time_on_each_record() {
    let cluster = "brokers 1\ntopic orders\nproducer topics orders\nconsumer topics orders group g\n\
        set batch.size 1040000\nset max.poll.records 100\nlimit consumers record-time 10ms";
    let send = "send producer-1 orders-0 - 1000";
    // The last poll returns its records a second before they have been processed.
    assert_near(
        "record time",
        seconds(cluster, "run 5s", &format!("{send}\nuntil consumed >= 1000")) + 1.0,
        10.0,
        0.03,
    );
    run(cluster, &format!("run 5s\n{send}\nrun 2500ms\nexpect consumed <= 300\nrun 15s\nexpect lag g = 0"));
}

/// Source: on Kafka 4.4.0, 400 records of 10 kB offered at 500 kB/s took 35.9 s under a quota of 100 kB/s, and the first
/// 105 went at full speed.
#[test]
fn a_producer_quota_allows_a_burst_and_then_holds_the_average() {
    let cluster = "brokers 1\ntopic orders\nproducer topics orders size 10kB\nlimit producer-1 producer_byte_rate 100kB/s";
    let offer =
        "interval producer-1 20ms\nrun 8s\ninterval producer-1 0ms\nuntil acked >= 399\nexpect failed = 0";
    assert_near("produce quota", seconds(cluster, "", offer), 35.9, 0.06);
    assert_near(
        "first burst",
        seconds(cluster, "", "interval producer-1 20ms\nuntil note ClientThrottled") * 50.0,
        105.0,
        0.06,
    );
}

/// Source: on Kafka 4.2.0, a backlog of 30 MB took 25.1 s under a quota of 1 MB/s.
#[test]
fn a_consumer_quota_paces_a_reader() {
    let cluster = "brokers 1\ntopic orders\nproducer topics orders size 10kB\nconsumer topics orders\n\
        limit consumer-1 consumer_byte_rate 1MB/s";
    let before = "crash consumer-1\nsend producer-1 orders-0 - 3000\nuntil acked >= 3000";
    assert_near(
        "fetch quota",
        seconds(cluster, before, "start consumer-1\nuntil consumed >= 3000"),
        25.1,
        0.15,
    );
}

#[test]
fn an_overloaded_broker_recovers_once_the_limit_is_lifted() {
    let cluster = "topic orders replicas 3 first-broker 1\nproducer topics orders interval 100ms\nlimit broker-1 bandwidth 500B/s";
    let script = "until note QueueBuiltUp\nrun 200s\nlimit brokers bandwidth none\nrun 100s";
    assert!(seconds(cluster, script, "send producer-1 orders-0 - 1\nuntil note ProduceAcknowledged") < 0.2);
}

/// Source: `ReplicationQuotaManagerTest.shouldThrottleAllDefinedReplicas`, `shouldSupportWildcardThrottledReplicas`.
#[test]
fn a_throttle_applies_only_to_the_listed_partitions() {
    let cluster = format!("{BULK}topic orders replicas 1 first-broker 1\nproducer topics orders");
    for side in ["leader", "follower"] {
        for (list, is_throttled) in
            [("none", false), ("orders:1,other:0", false), ("other:*,orders:1,0", true), ("orders:*", true)]
        {
            // The restart shows that a new process keeps the list.
            let before = format!(
                "{}\nset brokers {side}.replication.throttled.rate 5000000\n\
                 set brokers {side}.replication.throttled.partitions {list}\ncrash broker-2\nstart broker-2\nrun 12s",
                send_100_mb()
            );
            let taken = seconds(&cluster, &before, "reassign orders-0 2\nuntil isr orders-0 has broker-2");
            assert!(if is_throttled { taken > 15.0 } else { taken < 2.0 }, "{side} {list}: {taken} s");
        }
    }
    for list in ["0", "orders", "orders:x", "orders:0,", ":1"] {
        let text = format!("----\nset broker-1 leader.replication.throttled.partitions {list}\n");
        let error = History::from_text(&text).expect_err(list).to_string();
        assert!(error.starts_with("line 2") && error.contains("such as orders:0,2"), "{error}");
    }
}

/// Source: KIP-13; `ClientQuotaManager.getOrCreateQuotaSensors` has one sensor per client id.
#[test]
fn clients_with_the_same_id_share_a_quota() {
    let acked = |second_id: &str| {
        let cluster = format!(
            "topic orders replicas 1 first-broker 1\nproducer topics orders interval 20ms\n\
             producer topics orders interval 20ms\nlimit producers producer_byte_rate 20kB/s\n\
             set producer-1 client.id shop\nset producer-2 client.id {second_id}"
        );
        load(&run(&cluster, "run 100s"), 1).traffic.produced as f64 / 100e3
    };
    assert_near("separate quotas", acked("other"), 44.0, 0.15);
    assert_near("a shared quota", acked("shop"), 22.0, 0.15);
}

#[test]
fn a_throttle_applies_to_a_running_broker() {
    let cluster = format!("{BULK}topic orders replicas 1 first-broker 1\nproducer topics orders");
    let before = format!(
        "{}\nset brokers leader.replication.throttled.rate 5000000\nexpect note SettingChanged",
        send_100_mb()
    );
    assert_near(
        "throttle",
        seconds(&cluster, &before, "reassign orders-0 2\nuntil isr orders-0 has broker-2"),
        20.0,
        0.1,
    );
}

#[test]
fn node_limits_and_settings_round_trip_through_text() {
    let text = "limit brokers disk-size 2GiB log-dirs 2\nbrokers 2\ntopic orders\nconsumer topics orders fails-on junk\n\
        set consumer-1 max.poll.records 5\nlimit consumer-1 record-time 1.5ms\n----\n";
    let first = Scenario::parse(text).expect("valid").genesis;
    let printed = genesis::print_genesis(&first);
    assert!(printed.contains("limit broker-2 disk-size 2GiB log-dirs 2\n"), "{printed}");
    assert_eq!(Scenario::parse(&(printed + "----\n")).expect("valid").genesis, first);
}

#[test]
fn an_invalid_limit_is_explained() {
    for (text, hint) in [
        ("limit broker-1 bandwidth fast\n----", "such as 50MB/s"),
        ("limit broker-1 record-time 1ms\n----", "expected one of bandwidth"),
        ("limit broker-9 disk-size 1GB\n----", "there is no broker-9"),
        ("limit controller-1 disk-size 1GB\n----", "only brokers and clients"),
        ("set broker-1 linger.ms 5\n----", "cannot be set for this node alone"),
        ("----\nfail-disk broker-1 dir 2", "log-dirs"),
        ("----\nreplace-disk broker-1 dir 1", "metadata log"),
    ] {
        let error = History::from_text(text).expect_err(text).to_string();
        assert!(error.contains(hint), "{text}: {error}");
    }
}
