//! How followers truncate their logs, and what releases before 2.7 got wrong. The bugs themselves are case files in
//! `core/tests/scenarios/bugs/`.

use super::harness::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{LeaderEpoch, NodeList, Offset};
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::record::PartitionRegistration;
use kraftscope_core::release::Release;
use kraftscope_core::replication::FetchState;
use kraftscope_core::switches::Truncation;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, Message};

const SOON: Span = Span::secs(3);

fn settings(release: Release) -> Settings {
    Settings::of(release)
}

/// Two brokers, led by the first.
fn pair(settings: Settings) -> Harness {
    let mut harness = Harness::with(settings, &[1, 2], &[1, 2], &[1, 2]);
    harness.settle();
    harness
}

/// Three brokers with this ISR, led by the first.
fn three(settings: Settings, isr: &[u16]) -> Harness {
    let mut harness = Harness::with(settings, &[1, 2, 3], isr, &[1, 2, 3]);
    harness.settle();
    harness
}

fn truncating(harness: &Harness) -> FetchState {
    harness.partition(B2).as_follower().unwrap().fetch
}

/// An uncleanly elected leader has a shorter log than the old leader, which then returns.
fn longer_than_the_leader(mut settings: Settings, unclean: bool) -> Harness {
    settings.unclean_leader_election_enable = unclean;
    let mut harness = pair(settings);
    harness.produce(B1, Acks::All, 2);
    harness.advance(Span::secs(6));
    harness.stop(B2);
    harness.elect(Some(B1), &[1]);
    harness.produce(B1, Acks::All, 3);
    harness.stop(B1);
    harness.elect(Some(B2), &[2]);
    harness.restart(B2);
    harness.restart(B1);
    harness.advance(SOON);
    harness
}

/// Source: ReplicaFetcherThread.handleOffsetOutOfRange, branch 0.10.2.
#[test]
fn with_0_10_a_log_longer_than_the_leaders_stops_the_broker() {
    let harness = longer_than_the_leader(settings(Release::V0_10), false);
    assert_eq!(harness.exited, [B1]);
    harness.assert_note(B1, Note::ReplicaHalted { partition: TP, leo: Offset(5), leader_end: Offset(2) });
    assert_eq!(harness.leo(B1), 5);
}

/// Source: ReplicaFetcherThread.handleOffsetOutOfRange, branch 0.10.2.
#[test]
fn with_0_10_a_longer_log_is_truncated_if_unclean_election_is_allowed() {
    let harness = longer_than_the_leader(settings(Release::V0_10), true);
    assert_eq!((harness.exited.len(), harness.leo(B1)), (0, 2));
}

/// A follower whose request is rejected by a broker that is not the leader yet.
fn refused(settings: Settings) -> Harness {
    let mut harness = Harness::with(settings, &[1, 2], &[1, 2], &[]);
    harness.start(B1, disk_with(&[(0, 3)], 3));
    harness.start(B2, disk_with(&[(0, 3)], 1));
    harness.image.partitions.get_mut(&TP).unwrap().leader_epoch = LeaderEpoch(1);
    harness.publish_to(B2);
    harness.settle();
    harness
}

/// Source: AbstractFetcherThread.handlePartitionsWithErrors: the partition stays in the truncating state and the
/// request is retried.
#[test]
fn a_rejected_epoch_request_is_retried_after_a_backoff() {
    let mut harness = refused(settings(Release::V1_1));
    assert_eq!(truncating(&harness), FetchState::Truncating(harness.now + Span::secs(1)));
    assert_eq!(harness.timer(B2, Timer::ReplicaFetchBackoff(B1)), Some(Span::secs(1)));
    harness.publish_to(B1);
    harness.advance(Span::millis(999));
    assert!(matches!(truncating(&harness), FetchState::Truncating(_)));
    harness.advance(Span::millis(1));
    assert_eq!(truncating(&harness), FetchState::Fetching);
}

/// Source: AbstractFetcherThread: after a disconnect, the request is retried with a delay.
#[test]
fn an_epoch_request_is_retried_after_a_disconnect_and_a_backoff() {
    let mut harness = refused(settings(Release::V1_1));
    harness.advance(Span::secs(1));
    harness.disconnect(B2, B1);
    harness.publish_to(B1);
    harness.advance(Span::secs(2));
    assert_eq!(truncating(&harness), FetchState::Fetching);
}

fn cuts(harness: &Harness) -> Vec<(u64, u64)> {
    let cut = |(_, note): &(_, Note)| match note {
        Note::LogTruncated { from, to, .. } => Some((from.0, to.0)),
        _ => None,
    };
    harness.notes.iter().filter_map(cut).collect()
}

/// Source: LeaderEpochFileCache.endOffsetFor, branch 1.1: the end offset is undefined below the first known epoch.
#[test]
fn with_1_1_an_epoch_below_the_first_known_one_has_no_end() {
    let mut harness = Harness::with(settings(Release::V1_1), &[1, 2], &[1, 2], &[]);
    harness.image.partitions.get_mut(&TP).unwrap().leader_epoch = LeaderEpoch(5);
    harness.start(B1, disk_with(&[(3, 4)], 0));
    harness.start(B2, disk_with(&[(1, 2)], 1));
    harness.publish();
    harness.settle();
    assert_eq!(cuts(&harness), [(2, 1)]);
}

/// Source: KAFKA-18723 (3.9.1): records from a later leader epoch are left for a later fetch.
#[test]
fn without_the_epoch_check_a_follower_accepts_records_from_later_epochs() {
    let mut settings = settings(Release::V2_0);
    settings.features.truncation = Truncation::EpochAndEndOffset;
    let mut late = |refuses| {
        settings.features.follower_refuses_later_epochs = refuses;
        let mut harness = three(settings, &[1, 2, 3]);
        harness.elect_for(1, &[1, 2, 3], &[1]);
        harness.produce(B1, Acks::One, 1);
        // After rejecting the records, the follower repeats the same fetch until it learns of the epoch.
        for _ in 0..10 {
            harness.pick_up(0).into_iter().for_each(|envelope| harness.deliver(envelope));
        }
        harness.leo(B3)
    };
    assert_eq!((late(false), late(true)), (1, 0));
}

/// Source: OffsetsForLeaderEpochRequest: a broker returns an error for a partition that it does not host or does not
/// lead.
#[test]
fn an_epoch_request_to_the_wrong_broker_is_rejected() {
    use kraftscope_core::wire::{Fetcher, OffsetForLeaderEpochRequest, OffsetForLeaderPartition};
    let mut harness = pair(Settings::default());
    let mut ask = |to, partition, epoch: Option<u32>| {
        let asked = OffsetForLeaderPartition {
            partition,
            current_leader_epoch: epoch.map(LeaderEpoch),
            leader_epoch: LeaderEpoch(0),
        };
        let request = OffsetForLeaderEpochRequest { fetcher: Fetcher::Consumer, partitions: vec![asked] };
        harness.send(CONSUMER, to, Message::OffsetForLeaderEpochRequest(request));
        match harness.outside.pop().unwrap().message {
            Message::OffsetForLeaderEpochResponse(response) => {
                let answer = response.partitions[0];
                (answer.error, answer.end_offset.map(|end| end.0))
            }
            other => panic!("{other:?}"),
        }
    };
    assert_eq!(ask(B1, TP, Some(0)), (ErrorCode::None, Some(0)));
    assert_eq!(ask(B1, TP, None), (ErrorCode::None, Some(0)));
    assert_eq!(ask(B2, TP, Some(0)), (ErrorCode::NotLeaderOrFollower, None));
    assert_eq!(ask(B1, TP, Some(1)), (ErrorCode::UnknownLeaderEpoch, None));
    assert_eq!(ask(B1, TP1, None), (ErrorCode::UnknownTopicOrPartition, None));
}

/// A follower that is outside the ISR and one epoch behind fetches the leader's entire log.
fn late_fetch(checks: bool, needs_current: bool) -> (Vec<Vec<u16>>, usize) {
    let mut settings = Settings::default();
    settings.features.fetch_checks_leader_epoch = checks;
    settings.features.expansion_needs_current_epoch = needs_current;
    let mut harness = Harness::with(settings, &[1, 2], &[1], &[1]);
    harness.produce(B1, Acks::One, 2);
    let late = harness.ask(TP, 2, Some(0));
    harness.elect(Some(B1), &[1]);
    harness.fetch_with(B2, B1, late);
    let refused = |answer: &Answer| matches!(answer, Answer::Error(ErrorCode::FencedLeaderEpoch));
    let answers = harness.answers();
    (harness.proposed(), answers.iter().filter(|answer| refused(answer)).count())
}

/// Source: KIP-320: a fetch in another leader epoch fails with FENCED_LEADER_EPOCH and cannot expand the ISR.
#[test]
fn a_fetch_from_an_older_epoch_does_not_expand_the_isr() {
    assert_eq!(late_fetch(true, true), (vec![], 1));
    assert_eq!(late_fetch(false, true), (vec![], 0));
    assert_eq!(late_fetch(false, false), (vec![vec![1, 2]], 0));
}

/// Source: ReplicaManager.initialFetchOffset: an empty log has no epoch to compare (3.10).
#[test]
fn an_empty_follower_copies_the_whole_log() {
    let mut harness = Harness::new(&[1, 2], &[]);
    harness.image.partitions.get_mut(&TP).unwrap().leader_epoch = LeaderEpoch(4);
    harness.start(B1, disk_with(&[(0, 3), (2, 2)], 0));
    harness.start(B2, disk_with(&[], 0));
    harness.publish();
    harness.settle();
    assert_eq!(harness.log(B1), harness.log(B2));
    let second = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
    harness.image.partitions.insert(TP1, second);
    harness.publish();
    harness.advance(SOON);
    assert_eq!(harness.brokers[&B2].disk.replicas.len(), 2);
}
