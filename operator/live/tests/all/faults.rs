//! Faults that name a real client by its `client.id`.

use crate::batches::{NO_PRODUCER, batch};
use crate::client::{Client, assert_replays, named, start};
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::{ApiKey, ProduceRequest, ProduceResponse};
use kraftscope_core::history::History;
use kraftscope_live::{FailureKind, Live, Output, Reply};
use std::net::SocketAddr;
use std::thread;

const ORDERS: &str = "topic orders partitions 1 replicas 3 first-broker 1\n";

/// Writes one record with `acks=1` on a new connection. Returns its offset, or `None` if the connection was closed.
fn produce(leader: SocketAddr, client: &'static str) -> Option<i64> {
    let data = PartitionProduceData::default().with_records(Some(batch(NO_PRODUCER, &["tea"])));
    let topic = TopicProduceData::default().with_name(named("orders")).with_partition_data(vec![data]);
    let request = ProduceRequest::default().with_acks(1).with_timeout_ms(30_000).with_topic_data(vec![topic]);
    let response: ProduceResponse = Client::to(leader, client).try_ask(ApiKey::Produce, 9, &request)?;
    Some(response.responses[0].partition_responses[0].base_offset)
}

fn execute(live: &Live, line: &str) -> Reply {
    live.hand().execute(line).unwrap_or_else(|failure| panic!("{line}: {failure}"))
}

fn actions(lines: &[&str]) -> Output {
    Output::Actions(lines.iter().map(|line| line.to_string()).collect())
}

#[test]
fn a_fault_waits_for_its_client_and_spares_any_number_of_other_clients() {
    let (live, addresses) = start(ORDERS);
    let leader = addresses[0];
    let reply = execute(&live, "cut leader:orders-0 -> client:my%20app");
    assert_eq!(reply.output, actions(&["cut broker-1 -> producer-1"]));
    assert!(reply.warnings[0].contains("'my app'"), "{reply:?}");
    let others = ["a", "b", "c", "d", "e", "f", "g", "h", "a"];
    for (offset, client) in (0..).zip(others) {
        assert_eq!(produce(leader, client), Some(offset));
    }
    let cut_off = thread::spawn(move || produce(leader, "my app"));
    execute(&live, "wait hw orders-0 = 10");
    assert_eq!(produce(leader, "i"), Some(10));
    assert!(!cut_off.is_finished(), "the record was appended, but its response is held");
    assert!(execute(&live, "heal broker-1 client:my%20app").warnings.is_empty());
    assert_eq!(cut_off.join().expect("the request gets a response"), Some(9));
    assert_replays(&live.stop());
}

#[test]
fn a_bare_id_names_a_known_client_unless_it_is_a_node_name() {
    let (live, addresses) = start(ORDERS);
    assert!(live.act("crash shop").is_err_and(|error| error.contains("client:ID")));
    assert!(live.act("slow client:typo fast").is_err(), "an invalid line reserves no slot");
    for client in ["shop", "producer-1"] {
        produce(addresses[0], client).expect("the record is acknowledged");
    }
    let clients = ["producer-1 client:shop", "producer-2 client:producer-1"].map(String::from);
    assert_eq!(execute(&live, "clients").output, Output::Lines(clients.into()));
    assert_eq!(execute(&live, "slow producer-1 1ms").output, actions(&["slow producer-1 1ms"]));
    assert_eq!(execute(&live, "slow client:producer-1 1ms").output, actions(&["slow producer-2 1ms"]));
    assert_eq!(execute(&live, "crash shop").output, actions(&["crash producer-1"]));
    // Every connection with this ID is affected.
    assert_eq!([produce(addresses[0], "shop"), produce(addresses[0], "shop")], [None, None]);
    execute(&live, "start shop");
    assert_eq!(produce(addresses[0], "shop"), Some(2));
    assert_replays(&live.stop());
}

#[test]
fn a_command_in_full_width_is_folded_except_for_the_client_id() {
    let (live, addresses) = start(ORDERS);
    execute(&live, "wait leader orders－０ exists within ３０s ＃ 等待");
    produce(addresses[0], "店（一）").expect("the record is acknowledged");
    for line in ["slow 店（一） １ms", "ｓｌｏｗ　client：店（一）　1ms"] {
        assert_eq!(execute(&live, line).output, actions(&["slow producer-1 1ms"]));
    }
    assert_replays(&live.stop());
}

#[test]
fn one_slot_remains_for_the_clients_without_faults() {
    let (live, addresses) = start(&format!("{ORDERS}producer from outside\nproducer from outside\n"));
    execute(&live, "isolate client:a");
    assert!(live.act("isolate client:b").is_err_and(|error| error.contains("'producer from outside'")));
    assert_eq!(produce(addresses[0], "b"), Some(0));
    execute(&live, "rejoin client:a");
    execute(&live, "isolate client:b");
    assert_eq!(produce(addresses[0], "a"), Some(1));
    assert_replays(&live.stop());
}

#[test]
fn a_script_can_name_a_client_but_only_in_a_live_cluster() {
    let scenario = format!("{ORDERS}----\ncrash client:shop\n");
    let (live, addresses) = start(&scenario);
    assert_eq!([produce(addresses[0], "shop"), produce(addresses[0], "other")], [None, Some(0)]);
    assert_replays(&live.stop());
    let error = History::from_text(&scenario).expect_err("there are no real clients");
    assert!(error.message.contains("kraftscope live"), "{error}");
}

/// Source: `ProducerConfig.ACKS_DOC`: with `acks=1`, a record is lost if the leader fails before it is replicated.
#[test]
fn a_record_that_only_the_crashed_leader_had_is_counted_as_lost() {
    let (live, addresses) = start(ORDERS);
    execute(&live, "cut broker-1 broker-2");
    execute(&live, "cut broker-1 broker-3");
    assert_eq!(produce(addresses[0], "shop"), Some(0));
    execute(&live, "crash broker-1");
    execute(&live, "wait leads broker-2 orders-0");
    assert_eq!(execute(&live, "get lost").output, Output::Value(Some("1".into())));
    assert_eq!(execute(&live, "show lost").output, Output::Lines(vec!["orders-0 acks=1 lost=1".into()]));
    assert_replays(&live.stop());
}

/// A cluster whose leader alone has an acknowledged record.
fn with_single_copy(mode: &str, script: &str) -> Live {
    let (live, addresses) = start(&format!("mode {mode}\nfast-failover\n{ORDERS}----\n{script}"));
    execute(&live, "cut broker-1 broker-2");
    execute(&live, "cut broker-1 broker-3");
    assert_eq!(produce(addresses[0], "shop"), Some(0));
    live
}

#[test]
fn an_expectation_about_losses_waits_for_the_next_leader() {
    for (mode, fault) in [
        ("kraft", "crash broker-1"),
        ("kraft", "isolate broker-1"),
        ("kraft", "pause broker-1"),
        ("zookeeper", "isolate broker-1"),
    ] {
        let live = with_single_copy(mode, "");
        execute(&live, "expect lost = 0");
        execute(&live, fault);
        let failure = live.hand().execute("expect lost = 0").expect_err(fault);
        assert_eq!(failure.message, "expectation 'lost = 0' failed: it is 1", "{mode}: {fault}");
        live.stop();
    }
}

#[test]
fn an_undecided_loss_has_no_value_and_satisfies_no_condition() {
    let live = with_single_copy("kraft", "until down broker-1\nexpect lost = 0\n");
    execute(&live, "hold");
    execute(&live, "crash broker-1");
    assert_eq!(execute(&live, "get lost").output, Output::Value(None));
    for (line, kind) in
        [("wait lost = 0 within 0s", FailureKind::Timeout), ("expect lost = 0", FailureKind::Expectation)]
    {
        let failure = live.hand().execute(line).expect_err(line);
        assert!(failure.kind == kind && failure.message.contains("waiting for a new leader"), "{failure}");
    }
    assert_eq!((live.hand().expectations().failed, live.hand().expectations().pending), (1, 1));
    execute(&live, "go");
    execute(&live, "wait lost = 1");
    assert_eq!((live.hand().expectations().failed, live.hand().expectations().pending), (2, 0));
    live.stop();
}

#[test]
fn nothing_is_undecided_if_every_replica_has_every_record() {
    let (live, addresses) = start(ORDERS);
    assert_eq!(produce(addresses[0], "shop"), Some(0));
    for line in ["wait hw orders-0 = 1", "hold", "crash brokers", "expect lost = 0"] {
        execute(&live, line);
    }
    live.stop();
}
