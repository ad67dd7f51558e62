//! The leader's side of replication.
use super::replica::*;
use kraftscope_core::id::Offset;
use kraftscope_core::kraft::MAX_FETCH_RECORDS;
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::release::Release;
use kraftscope_core::wire::{ErrorCode, Message, MetadataFetchRequest};

/// A leader with records from epochs 1, 3 and 5, and the leader change for epoch 6 at offset 9.
fn leader() -> Replica {
    Replica::leader(3, 6, &[(1, 3), (3, 3), (5, 3)])
}

/// Source: `KafkaRaftClientTest.testLeaderImmediatelySendsDivergingEpoch` (S-22).
#[test]
fn a_fetch_with_an_epoch_that_the_leader_never_saw_gets_the_diverging_epoch_immediately() {
    let mut leader = leader();
    let response = leader.fetch(2, 6, 2).expect("not parked");
    assert_eq!((response.error, parts_at(&response)), (ErrorCode::None, (1, 3)));
    assert_eq!(
        leader.told(),
        [Note::MetadataLogDiverged {
            replica: c(2),
            fetch_offset: Offset(6),
            epoch: epoch(1),
            end: Offset(3)
        }]
    );
}

/// Source: `RaftLog.validateOffsetAndEpoch`, `KafkaMetadataLogTest.testValidateOffset*`.
#[test]
fn the_fetch_offset_and_epoch_are_validated_against_the_leaders_log() {
    let mut leader = leader();
    let mut parts = |offset, epoch| leader.fetch(2, offset, epoch).map(|r| parts_at(&r));
    assert_eq!(parts(5, 1), Some((1, 3)), "beyond the end of that epoch");
    assert_eq!(parts(10, 5), Some((5, 9)));
    assert_eq!(parts(11, 6), Some((6, 10)), "beyond the log end");
    assert_eq!(parts(7, 4), Some((3, 6)));
    assert_eq!(parts(4, 0), Some((0, 0)), "below the first epoch");
    let mut valid = |offset, epoch| leader.fetch(2, offset, epoch).map(|r| count(&r));
    assert_eq!(valid(0, 0), Some(10));
    assert_eq!(valid(0, 5), Some(10), "offset 0 is always valid");
    assert_eq!(valid(3, 1), Some(7));
    assert_eq!(valid(2, 1), Some(8));
    assert_eq!(valid(9, 5), Some(1));
}

/// Source: `validateLeaderOnlyRequest`; a leader does not step down because a fetch has a higher epoch.
#[test]
fn fetches_from_other_epochs_are_rejected_and_change_nothing() {
    let mut leader = leader();
    let mut error = |e: u32| {
        let request =
            MetadataFetchRequest { current_leader_epoch: epoch(e), ..leader.fetch_request(2, 10, 5) };
        leader.fetch_with(2, request).map(|r| (r.error, r.leader, r.epoch))
    };
    assert_eq!(error(5), Some((ErrorCode::FencedLeaderEpoch, Some(c(1)), epoch(6))));
    assert_eq!(error(7), Some((ErrorCode::UnknownLeaderEpoch, Some(c(1)), epoch(6))));
    assert_eq!(leader.election(), ("Leader", 6, Some(1), None));
    let mut follower = Replica::follower(3, 6, 3, &[]);
    assert_eq!(
        follower.fetch(2, 0, 0).map(|r| (r.error, r.leader)),
        Some((ErrorCode::NotLeaderOrFollower, Some(c(3))))
    );
}

/// Source: `KafkaRaftClientTest.testPurgatoryFetchSatisfiedByWrite`.
#[test]
fn a_parked_fetch_is_answered_by_the_next_append() {
    let mut leader = Replica::leader(3, 1, &[]);
    leader.fetch(2, 1, 1);
    assert_eq!(leader.fetch(2, 1, 1), None);
    leader.sent.clear();
    leader.advance(ms(100));
    leader.append(3);
    assert!(
        matches!(&leader.sent[..], [(to, _, Message::MetadataFetchResponse(r))] if *to == c(2) && count(r) == 3)
    );
    assert_eq!(leader.remaining(Timer::ParkedFetch(c(2))), None);
    assert_eq!(leader.remaining(Timer::CheckQuorum), Some(ms(3000)), "the response counts as a fetch");
}

/// Source: KIP-1166, `isHighWatermarkUpdated`, `fetchPurgatory.completeAll` in `onUpdateLeaderHighWatermark`.
#[test]
fn from_4_1_a_new_high_watermark_completes_all_parked_fetches() {
    let told = |release| {
        let mut leader = Replica::leader_with(5, 1, &[], settings(release));
        for n in [9, 3] {
            assert_eq!(leader.fetch(n, 1, 1), None, "no high watermark yet");
        }
        leader.sent.clear();
        leader.fetch(2, 1, 1);
        assert_eq!(leader.hw(), Some(1));
        let high_watermarks = leader.sent.iter().map(|(to, _, m)| match m {
            Message::MetadataFetchResponse(r) => (*to, r.high_watermark),
            other => panic!("{other:?}"),
        });
        high_watermarks.collect::<Vec<_>>()
    };
    assert_eq!(told(Release::V4_1), [(c(9), Some(Offset(1))), (c(3), Some(Offset(1)))]);
    assert_eq!(told(Release::V4_0), []);
}

/// Source: KIP-1166: a fetch that carries an older high watermark is answered immediately.
#[test]
fn from_4_1_a_fetch_with_a_stale_high_watermark_is_not_parked() {
    let answered = |release| {
        let mut leader = Replica::leader_with(3, 1, &[], settings(release));
        leader.fetch(2, 1, 1);
        let request = MetadataFetchRequest { high_watermark: None, ..leader.fetch_request(3, 1, 1) };
        leader.fetch_with(3, request).map(|r| r.high_watermark)
    };
    assert_eq!(answered(Release::V4_1), Some(Some(Offset(1))));
    assert_eq!(answered(Release::V4_0), None);
}

/// Source: `handleFetchRequest`: "just return the original fetch response"; before 4.1 that may be an old high
/// watermark.
#[test]
fn before_4_1_a_timed_out_fetch_returns_the_high_watermark_from_its_arrival() {
    let mut leader = Replica::leader_with(5, 1, &[], settings(Release::V4_0));
    assert_eq!(leader.fetch(9, 1, 1), None);
    leader.fetch(2, 1, 1);
    leader.fetch(3, 1, 1);
    assert_eq!(leader.hw(), Some(1));
    leader.sent.clear();
    leader.fire(Timer::ParkedFetch(c(9)));
    assert!(
        matches!(&leader.sent[..], [(_, _, Message::MetadataFetchResponse(r))] if r.high_watermark.is_none())
    );
}

/// Source: KafkaRaftClient constant `MAX_FETCH_SIZE_BYTES`, measured in records here.
#[test]
fn a_fetch_returns_a_limited_number_of_records() {
    let mut leader = Replica::leader(3, 2, &[(1, MAX_FETCH_RECORDS + 5)]);
    let response = leader.fetch(2, 0, 0).expect("a response");
    assert_eq!(count(&response) as u64, MAX_FETCH_RECORDS);
}

/// Source: TCP never duplicates messages, but the simulated network can. A duplicate must not displace the parked
/// fetch.
#[test]
fn a_late_duplicate_of_an_older_fetch_does_not_replace_the_parked_one() {
    let mut leader = Replica::leader(3, 1, &[]);
    leader.fetch(2, 1, 1);
    assert_eq!(leader.fetch(2, 1, 1), None);
    leader.fetch(2, 0, 0);
    leader.sent.clear();
    leader.append(1);
    assert_eq!(leader.sent.len(), 1);
}

/// Source: once the connection is closed, no client is waiting for the response.
#[test]
fn a_disconnect_drops_the_parked_fetch() {
    let mut leader = Replica::leader(3, 1, &[]);
    leader.fetch(2, 1, 1);
    assert_eq!(leader.fetch(2, 1, 1), None);
    leader.disconnect(2);
    assert_eq!((leader.state().parked(), leader.remaining(Timer::ParkedFetch(c(2)))), (&[][..], None));
}
