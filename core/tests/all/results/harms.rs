//! The harm that the ledger finds in particular runs, and its cause.

use expect_test::{Expect, expect};
use kraftscope_core::account::{self, Account, Ledger, Position, RecordClass, Track};
use kraftscope_core::compare::{self, Script, Variant};
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;

const TOPIC: &str = "topic orders replicas 3 first-broker 1";
const GROUP: &str = "consumer topics orders group billing";
const RETENTION: &str = "segment.ms 5000 retention.ms 10000; set log.retention.check.interval.ms 5000";
const WIPE: &str = "replace-disk broker-1; replace-disk broker-2; replace-disk broker-3";

/// `cluster` continues the topic's line. Lines are separated by semicolons.
fn text(cluster: &str, script: &str) -> String {
    format!("{TOPIC} {cluster}; ----; until ready; {script}").replace("; ", "\n")
}

fn run(cluster: &str, script: &str) -> History {
    History::from_text(&text(cluster, script)).unwrap()
}

fn check(cluster: &str, script: &str, expected: Expect) {
    let history = run(cluster, script);
    let ledger = Ledger::of(&history, Position::default());
    assert_eq!(account::lost_count(history.sim()), ledger.lost_acknowledged);
    let mut found = format!("sent {}, stored {}, removed {}", ledger.sent, ledger.stored, ledger.removed);
    for harm in ledger.harms {
        let cause = harm.cause.map_or("no cause".to_owned(), |cause| format!("{cause:?}"));
        found += &format!("\n{} {:?}: {cause}", harm.count, harm.kind);
    }
    expected.assert_eq(&found);
}

#[test]
fn an_earlier_deletion_does_not_hide_the_losses_of_acks_0() {
    let cluster = "; producer topics orders acks 0 interval 400ms";
    let script =
        "run 5s; delete-records orders-0 1; run 5s; isolate broker-1; run 5s; crash broker-1; run 20s";
    check(
        cluster,
        script,
        expect![[r#"
        sent 87, stored 23, removed 1
        63 LostUnacknowledged: NotDelivered { broker: NodeId(1) }"#]],
    );
}

#[test]
fn records_at_a_cut_link_wait_until_their_broker_is_replaced() {
    let cluster = "; mode zookeeper; producer topics orders acks 0 interval 1s";
    check(cluster, "run 10s; isolate broker-1; run 5s", expect!["sent 15, stored 9, removed 0"]);
    check(
        cluster,
        "run 10s; isolate broker-1; run 40s",
        expect![[r#"
        sent 50, stored 9, removed 0
        41 LostUnacknowledged: NotDelivered { broker: NodeId(1) }"#]],
    );
}

#[test]
fn a_record_is_destroyed_with_its_last_copy() {
    let script = format!("run 3s; expect destroyed = 0; {WIPE}; run 1s; expect lost = 0 and destroyed = 3");
    check(
        "; producer topics orders",
        &format!("send producer-1 orders - 3; {script}"),
        expect![[r#"
        sent 3, stored 0, removed 0
        3 Lost: EmptyDisk { broker: NodeId(3) }"#]],
    );
    check(
        "; producer topics orders acks 1",
        "cut b1 b2; cut b1 b3; send p1 orders; run 1s; crash b1; run 15s; expect lost = 1 and destroyed = 0; \
         heal all; start b1; until destroyed = 1",
        expect![[r#"
            sent 1, stored 0, removed 0
            1 Lost: Unreplicated { leader: NodeId(1), successor: NodeId(2) }"#]],
    );
}

#[test]
fn a_copy_in_flight_saves_a_record_that_its_leader_loses() {
    let script = "run 2s; send p1 orders; until note RecordsAppended; crash b1 unflushed; run 1s";
    check("; producer topics orders acks 1", script, expect!["sent 1, stored 1, removed 0"]);
}

#[test]
fn a_retry_without_idempotence_is_stored_and_read_twice() {
    check(
        "; producer topics orders acks 1; consumer topics orders",
        "send p1 orders; run 2s; cut b1 -> p1; send p1 orders; run 1s; crash b1; run 40s",
        expect![[r#"
            sent 2, stored 2, removed 0
            1 StoredTwice: RetryWithoutIdempotence { producer: NodeId(161) }
            1 ReadTwice: StoredTwice"#]],
    );
}

#[test]
fn a_deletion_is_no_loss() {
    let producer = "producer topics orders interval 1s";
    check(
        &format!("{RETENTION}; checks off; {producer}"),
        "run 40s",
        expect!["sent 41, stored 11, removed 30"],
    );
    check(
        &format!("{RETENTION}; {producer}"),
        &format!("run 40s; {WIPE}"),
        expect![[r#"
        sent 41, stored 0, removed 30
        11 Lost: EmptyDisk { broker: NodeId(3) }"#]],
    );
    check(
        &format!("; mode zookeeper; {producer}"),
        "run 5s; crash broker-3; run 30s; delete-topic orders; run 5s; expect destroyed = 0",
        expect!["sent 38, stored 0, removed 36"],
    );
}

#[test]
fn uploaded_records_stay_stored() {
    check(
        "remote.storage.enable true segment.ms 5000 local.retention.ms 5000; set remote.log.storage.system.enable true; \
         set log.retention.check.interval.ms 5000; producer topics orders interval 1s",
        "run 70s; expect local-start orders-0 > 0; replace-disk b2; start b2; run 30s; crash b1; run 15s; \
         expect leads b2 orders-0",
        expect!["sent 116, stored 116, removed 0"],
    );
}

#[test]
fn a_loss_names_the_way_in_which_the_next_leader_came_to_lack_the_record() {
    let producer = "; producer topics orders interval 1s";
    check(
        producer,
        "run 37s; crash b1 unflushed; crash b2 unflushed; crash b3 unflushed",
        expect![[r#"
        sent 38, stored 3, removed 0
        35 Lost: PowerFailure { broker: NodeId(3) }"#]],
    );
    check(
        producer,
        "crash b2; crash b3; run 15s; crash b1; start b2; run 15s; elect orders-0 unclean; run 5s",
        expect![[r#"
            sent 36, stored 21, removed 0
            15 Lost: UncleanElection { successor: NodeId(2) }"#]],
    );
    check(
        &format!("{producer} acks 1"),
        "isolate b1; heal b1 p1; run 15s",
        expect![[r#"
        sent 16, stored 1, removed 0
        9 Lost: Unreplicated { leader: NodeId(1), successor: NodeId(2) }
        6 Lost: StaleLeader { leader: NodeId(1), successor: NodeId(2) }"#]],
    );
}

#[test]
fn a_producer_reports_a_failure_unless_it_crashes_first() {
    let script = "send p1 orders; run 1s; crash brokers; run 1s; send p1 orders - 4";
    check(
        "; producer topics orders",
        &format!("{script}; run 125s"),
        expect![[r#"
        sent 5, stored 1, removed 0
        4 Failed: DeliveryTimeout { producer: NodeId(161) }"#]],
    );
    check(
        "; producer topics orders",
        &format!("{script}; crash p1"),
        expect![[r#"
        sent 5, stored 1, removed 0
        4 LostUnacknowledged: ProducerCrashed { producer: NodeId(161) }"#]],
    );
}

#[test]
fn a_group_without_a_committed_offset_skips_records() {
    check(
        &format!("partitions 3 min.insync.replicas 2; producer topics orders interval 1s; {GROUP}; {GROUP}"),
        "run 10s; crash consumer-1; run 10s; crash broker-1; run 70s",
        expect![[r#"
            sent 91, stored 91, removed 0
            25 Skipped: NoCommittedOffset { consumer: NodeId(202) }
            5 Skipped: NoCommittedOffset { consumer: NodeId(202) }"#]],
    );
    check(
        &format!("; producer topics orders; {GROUP}"),
        "run 10s; send p1 orders - 3; run 10s; shutdown u1; run 2s; delete-topic orders; run 2s; \
         create-topic orders 1 3; run 2s; send p1 orders - 4; run 5s; start u1; run 30s",
        expect![[r#"
            sent 7, stored 4, removed 3
            4 Skipped: TopicRecreated { consumer: NodeId(201) }"#]],
    );
}

#[test]
fn a_reset_or_retention_takes_records_from_a_stopped_group() {
    let clients = format!("; producer topics orders interval 1s; {GROUP}");
    check(
        &clients,
        "run 15s; shutdown u1; run 5s; reset-offsets billing orders-0 latest; run 1s",
        expect![[r#"
            sent 22, stored 22, removed 0
            5 Skipped: OffsetsReset"#]],
    );
    check(
        &format!("{RETENTION}{clients}"),
        "run 15s; shutdown u1; run 30s",
        expect![[r#"
        sent 46, stored 10, removed 36
        20 Skipped: DeletedUnread"#]],
    );
}

#[test]
fn records_are_read_twice_when_a_member_crashes_or_freezes() {
    check(
        &format!("; producer topics orders; {GROUP}; {GROUP}"),
        "run 10s; send p1 orders - 6; run 10s; send p1 orders; until consumed = 7; crash u1; run 60s",
        expect![[r#"
            sent 7, stored 7, removed 0
            1 ReadTwice: Uncommitted { previous: NodeId(201), consumer: NodeId(202) }"#]],
    );
    check(
        &format!(
            "partitions 3; producer topics orders interval 1s; {GROUP}; {GROUP}; {GROUP}; set group.protocol consumer"
        ),
        "run 11s; pause consumer-1 60s; run 10s; shutdown consumer-2; run 70s",
        expect![[r#"
            sent 92, stored 92, removed 0
            24 ReadTwice: StaleOwner { consumer: NodeId(201), owner: NodeId(203) }"#]],
    );
}

#[test]
fn a_processor_that_restarts_harms_nothing() {
    check(
        "; topic copies replicas 3; set auto.offset.reset earliest; producer topics orders interval 1s; \
         producer topics copies transactional.id copy reads orders group copiers",
        "run 15s; until note TransactionOpened; crash p2; start p2; run 60s",
        expect!["sent 153, stored 152, removed 0"],
    );
}

#[test]
fn with_acks_all_the_producer_sends_an_uncopied_record_again() {
    let history = run(
        "; producer topics orders",
        "run 2s; cut b1 b2; cut b1 b3; send p1 orders; run 1s; crash b1; run 15s",
    );
    let ledger = Ledger::of(&history, Position::default());
    let record = Track { producer: NodeId::producer(1), value: 0, partition: Default::default() };
    let fate = ledger.fate(record).unwrap();
    assert_eq!((fate.class, fate.is_acknowledged, fate.was_resent), (RecordClass::Stored, true, true));
    assert_eq!(ledger.fate(Track { value: 1, ..record }), None);
}

#[test]
fn a_ledger_that_starts_late_says_so_and_finds_the_same_harm() {
    let cluster = "; checks off; producer topics orders interval 100ms; consumer topics orders";
    let start = Position::of(&run(cluster, "step 41000"));
    let history = run(cluster, "step 41000; crash u1; start u1; run 5s");
    let account = Account::new(&history, start);
    let late = account.ledger();
    let mut whole = Ledger::of(&history, Position::default());
    assert_eq!(whole.readers[0].prior.take(), Some(0), "only the whole run shows this");
    assert!(late.since.is_some() && whole.since.is_none() && late.readers[0].read_twice > 1000);
    assert_eq!((late.sent, &late.readers, &late.harms), (whole.sent, &whole.readers, &whole.harms));
}

#[test]
fn a_comparison_tells_lost_records_from_expired_ones_without_the_checker() {
    let cluster = format!("{RETENTION}; producer topics orders interval 1s");
    let script = format!("run 40s; {WIPE}");
    let compared = Script::parse(&text(&format!("{cluster}; checks off"), &script)).unwrap();
    let summary = compare::play(&compared, &Variant::default(), u64::MAX).unwrap().0.summary;
    assert_eq!(summary.lost, account::lost_count(run(&cluster, &script).sim()));
    assert!(0 < summary.lost && summary.lost < summary.acknowledged);
}

#[test]
fn a_record_that_is_gone_before_its_acknowledgement_arrives_is_lost() {
    let script = "send producer-1 orders-0; run 1s; cut broker-1 broker-2; cut broker-1 broker-3; \
        link-delay broker-1 producer-1 1s; send producer-1 orders-0; until leo orders-0 broker-1 = 2; \
        replace-disk broker-1; run 15s";
    let history = run("; producer topics orders acks 1 interval 0ms", script);
    assert_eq!(Ledger::of(&history, Position::default()).lost_acknowledged, 1);
    assert_eq!(account::lost_count(history.sim()), 1);
}
