//! What a sequence tells of a write, from its request to its acknowledgement or loss.

use super::{BUSY, PARTITION, TWO_REPLICAS, WRITE, assert_run_tells, assert_tells, current, run};
use crate::runs::SMALL;
use kraftscope_core::mode::Mode;
use kraftscope_core::note::Note;
use kraftscope_scenes::sequence::Options;

/// Source: the table of LEO and HW for one record in <https://time.geekbang.org/column/article/112118>, as its
/// readers' notes reproduce it.
#[test]
fn one_record_gives_the_textbook_table_of_offsets() {
    let sequence = current(&run(Mode::KRaft, 1, TWO_REPLICAS, WRITE), PARTITION);
    let titles: Vec<_> = sequence.headings.iter().map(|heading| &heading.title).collect();
    assert_eq!(titles, ["LEO", "2’s LEO", "HW", "LEO", "HW"]);
    let table: Vec<_> =
        sequence.entries(Options::default()).iter().map(|entry| entry.values.concat()).collect();
    // The fifth row is the acknowledgement, which the source leaves out.
    assert_eq!(table, ["00000", "10000", "10010", "11110", "11110", "11111"]);
    let reason = sequence.rows[5].cells[4].reason.unwrap();
    assert!(
        matches!(reason.note, Note::HighWatermarkAdvanced { .. })
            && reason.event == sequence.rows[3].at.event
    );
}

#[test]
fn a_lost_record_is_reported() {
    let script = format!("cut broker-1 broker-2; {WRITE}; crash broker-1");
    let history = run(Mode::KRaft, 1, &format!("{TWO_REPLICAS} acks 1"), &script);
    assert_tells(
        &current(&history, PARTITION),
        &["✓ acknowledged", "crashes", "1 acknowledged record is lost"],
    );
}

#[test]
fn a_write_that_waits_is_named_when_it_is_acknowledged() {
    let history = run(Mode::KRaft, 1, SMALL, &format!("pause broker-3; {WRITE}"));
    assert_tells(
        &current(&history, PARTITION),
        &["Produce tea, acks=all (waits)", "acknowledged · tea, after"],
    );
}

#[test]
fn an_interrupted_write_is_followed_to_its_commit_and_its_duplicate() {
    let script =
        "send producer-1 orders-0 - value plum; until leo orders-0 broker-2 = 1; crash broker-1; run 20s";
    assert_run_tells(
        &run(Mode::KRaft, 1, &format!("set enable.idempotence false; {SMALL}"), script),
        PARTITION,
        &[
            "broker1-->>broker2: plum",
            "crashes",
            "commits plum at offset 0",
            "plum again at offset 1",
            "on brokers 2 and 3",
        ],
    );
}

#[test]
fn a_write_to_a_frozen_leader_is_sent_and_later_appended_in_vain() {
    let script = format!("send producer-1 orders-0; run 1s; pause b1; {WRITE}; run 14s; resume b1; run 3s");
    let parts = ["sends tea to broker 1", "broker1: appends tea at offset 1", "truncates"];
    assert_run_tells(&run(Mode::KRaft, 1, SMALL, &script), PARTITION, &parts);
}

#[test]
fn counts_and_waits_cover_everything_that_they_stand_for() {
    let history = run(Mode::KRaft, 1, BUSY, "pause b1; run 20s; resume b1; run 2s");
    assert_run_tells(&history, PARTITION, &["resumes", "Produce, again and again ×5"]);
    let history = run(Mode::KRaft, 1, SMALL, &format!("cut b1 b3; {WRITE}; run 50s"));
    assert_run_tells(&history, PARTITION, &["REQUEST_TIMED_OUT", "tea, after 39."]);
    let history =
        run(Mode::ZooKeeper, 1, &format!("{BUSY} acks 1"), "cut b1 z1; cut b1 z2; cut b1 z3; run 30s");
    let lost = kraftscope_core::account::lost_count(history.sim());
    assert_run_tells(&history, PARTITION, &[&format!("({lost} in total)")]);
}

#[test]
fn an_acknowledgement_after_the_request_timeout_is_shown_as_ignored() {
    let script = format!("send p1 orders; run 2s; cut b1 -> p1; {WRITE}; run 34s; heal all; run 5s");
    assert_run_tells(
        &run(Mode::KRaft, 1, SMALL, &script),
        PARTITION,
        &["network repaired", "too late: ignored"],
    );
}

#[test]
fn queued_writes_are_appended_in_order_and_a_followed_write_is_acknowledged() {
    let genesis = "topic orders replicas 2 first-broker 1; producer topics orders interval 500ms";
    let text = assert_run_tells(
        &run(Mode::KRaft, 1, genesis, "crash b2; run 15s"),
        PARTITION,
        &["appends", "commits", "appends"],
    );
    let appends = text.lines().filter(|line| line.contains("appends"));
    let offsets: Vec<u32> = appends.filter_map(|line| line.rsplit(' ').next()?.parse().ok()).collect();
    assert!(offsets.len() > 3 && offsets.is_sorted(), "{text}");

    let history = run(Mode::ZooKeeper, 1, BUSY, &format!("cut b1 b3; {WRITE}; run 55s"));
    assert_run_tells(&history, PARTITION, &["REQUEST_TIMED_OUT", "commits tea", "acknowledged · tea"]);
}

#[test]
fn losses_are_marked_without_an_acknowledgement_and_without_a_controller() {
    let script = format!("cut b1 b2; {WRITE}; {WRITE}; crash b1; run 15s");
    let history = run(Mode::KRaft, 1, &format!("{TWO_REPLICAS} acks 0"), &script);
    assert_run_tells(&history, PARTITION, &["elects broker 2", "the leader lacks 2 records"]);

    let script = format!(
        "{WRITE}; run 35s; {WRITE}; crash c1; crash b1 unflushed; crash b2 unflushed; run 5s; start down; run 30s"
    );
    let history = run(Mode::KRaft, 1, &format!("controllers 1; {TWO_REPLICAS}"), &script);
    let text = assert_run_tells(&history, PARTITION, &["record is lost", "controller1: starts"]);
    assert_eq!(text.matches("record is lost").count(), 1, "{text}");
}

#[test]
fn a_write_into_a_cut_link_has_a_row_while_it_is_on_its_way() {
    let genesis = "topic orders replicas 3 first-broker 1; producer topics orders acks 0 interval 500ms";
    let send = "send producer-1 orders-0";
    let script = format!("{send}; run 3s; isolate b1; run 1s; {send}; run 1s; {send}; run 5s");
    let text = assert_run_tells(&run(Mode::ZooKeeper, 1, genesis, &script), PARTITION, &[]);
    assert!(!text.contains("Nothing has happened"), "{text}");
}

#[test]
fn an_append_that_is_marked_has_its_request_and_its_acknowledgement() {
    let genesis = format!("set enable.idempotence false; {BUSY}");
    let history = run(Mode::ZooKeeper, 1, &genesis, "cut b1 -> p1; run 35s; heal all; run 5s");
    let text = assert_run_tells(&history, PARTITION, &["network repaired", " again at offset"]);
    let (_, text) = text.split_once("network repaired").unwrap();
    for (before, after) in text.lines().filter_map(|line| line.split_once(" again at ")) {
        let record = before.split_once("appends ").unwrap().1;
        let offset = after.split_once(" (").unwrap().0;
        assert!(
            text.contains(&format!("Produce {record}")) && text.contains(&format!("acknowledged · {offset}")),
            "{text}"
        );
    }
}
