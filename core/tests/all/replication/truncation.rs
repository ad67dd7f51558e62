//! How followers truncate their logs, and what releases before 2.7 got wrong. The bugs themselves are case files in
//! `core/tests/scenarios/bugs/`.

use super::network::*;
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
fn pair(settings: Settings) -> Network {
    let mut network = Network::with(settings, &[1, 2], &[1, 2], &[1, 2]);
    network.settle();
    network
}

/// Three brokers with this ISR, led by the first.
fn three(settings: Settings, isr: &[u16]) -> Network {
    let mut network = Network::with(settings, &[1, 2, 3], isr, &[1, 2, 3]);
    network.settle();
    network
}

fn truncating(network: &Network) -> FetchState {
    network.partition(B2).as_follower().unwrap().fetch
}

/// An uncleanly elected leader has a shorter log than the old leader, which then returns.
fn longer_than_the_leader(mut settings: Settings, unclean: bool) -> Network {
    settings.unclean_leader_election_enable = unclean;
    let mut network = pair(settings);
    network.produce(B1, Acks::All, 2);
    network.advance(Span::secs(6));
    network.stop(B2);
    network.elect(Some(B1), &[1]);
    network.produce(B1, Acks::All, 3);
    network.stop(B1);
    network.elect(Some(B2), &[2]);
    network.restart(B2);
    network.restart(B1);
    network.advance(SOON);
    network
}

/// Source: ReplicaFetcherThread.handleOffsetOutOfRange, branch 0.10.2.
#[test]
fn with_0_10_a_log_longer_than_the_leaders_stops_the_broker() {
    let network = longer_than_the_leader(settings(Release::V0_10), false);
    assert_eq!(network.exited, [B1]);
    network.assert_note(B1, Note::ReplicaHalted { partition: TP, leo: Offset(5), leader_end: Offset(2) });
    assert_eq!(network.leo(B1), 5);
}

/// Source: ReplicaFetcherThread.handleOffsetOutOfRange, branch 0.10.2.
#[test]
fn with_0_10_a_longer_log_is_truncated_if_unclean_election_is_allowed() {
    let network = longer_than_the_leader(settings(Release::V0_10), true);
    assert_eq!((network.exited.len(), network.leo(B1)), (0, 2));
}

/// A follower whose request is rejected by a broker that is not the leader yet.
fn refused(settings: Settings) -> Network {
    let mut network = Network::with(settings, &[1, 2], &[1, 2], &[]);
    network.start(B1, disk_with(&[(0, 3)], 3));
    network.start(B2, disk_with(&[(0, 3)], 1));
    network.image.partitions.get_mut(&TP).unwrap().leader_epoch = LeaderEpoch(1);
    network.publish_to(B2);
    network.settle();
    network
}

/// Source: AbstractFetcherThread.handlePartitionsWithErrors: the partition stays in the truncating state and the
/// request is retried.
#[test]
fn a_rejected_epoch_request_is_retried_after_a_backoff() {
    let mut network = refused(settings(Release::V1_1));
    assert_eq!(truncating(&network), FetchState::Truncating(network.now + Span::secs(1)));
    assert_eq!(network.timer(B2, Timer::ReplicaFetchBackoff(B1)), Some(Span::secs(1)));
    network.publish_to(B1);
    network.advance(Span::millis(999));
    assert!(matches!(truncating(&network), FetchState::Truncating(_)));
    network.advance(Span::millis(1));
    assert_eq!(truncating(&network), FetchState::Fetching);
}

/// Source: AbstractFetcherThread: after a disconnect, the request is retried with a delay.
#[test]
fn an_epoch_request_is_retried_after_a_disconnect_and_a_backoff() {
    let mut network = refused(settings(Release::V1_1));
    network.advance(Span::secs(1));
    network.disconnect(B2, B1);
    network.publish_to(B1);
    network.advance(Span::secs(2));
    assert_eq!(truncating(&network), FetchState::Fetching);
}

fn cuts(network: &Network) -> Vec<(u64, u64)> {
    let cut = |(_, note): &(_, Note)| match note {
        Note::LogTruncated { from, to, .. } => Some((from.0, to.0)),
        _ => None,
    };
    network.notes.iter().filter_map(cut).collect()
}

/// Source: LeaderEpochFileCache.endOffsetFor, branch 1.1: the end offset is undefined below the first known epoch.
#[test]
fn with_1_1_an_epoch_below_the_first_known_one_has_no_end() {
    let mut network = Network::with(settings(Release::V1_1), &[1, 2], &[1, 2], &[]);
    network.image.partitions.get_mut(&TP).unwrap().leader_epoch = LeaderEpoch(5);
    network.start(B1, disk_with(&[(3, 4)], 0));
    network.start(B2, disk_with(&[(1, 2)], 1));
    network.publish();
    network.settle();
    assert_eq!(cuts(&network), [(2, 1)]);
}

/// Source: KAFKA-18723 (3.9.1): records from a later leader epoch are left for a later fetch.
#[test]
fn without_the_epoch_check_a_follower_accepts_records_from_later_epochs() {
    let mut settings = settings(Release::V2_0);
    settings.features.truncation = Truncation::EpochAndEndOffset;
    let mut late = |refuses| {
        settings.features.follower_refuses_later_epochs = refuses;
        let mut network = three(settings, &[1, 2, 3]);
        network.elect_for(1, &[1, 2, 3], &[1]);
        network.produce(B1, Acks::One, 1);
        // After rejecting the records, the follower repeats the same fetch until it learns of the epoch.
        for _ in 0..10 {
            network.pick_up(0).into_iter().for_each(|envelope| network.deliver(envelope));
        }
        network.leo(B3)
    };
    assert_eq!((late(false), late(true)), (1, 0));
}

/// Source: OffsetsForLeaderEpochRequest: a broker returns an error for a partition that it does not host or does not
/// lead.
#[test]
fn an_epoch_request_to_the_wrong_broker_is_rejected() {
    use kraftscope_core::wire::{Fetcher, OffsetForLeaderEpochRequest, OffsetForLeaderPartition};
    let mut network = pair(Settings::default());
    let mut ask = |to, partition, epoch: Option<u32>| {
        let asked = OffsetForLeaderPartition {
            partition,
            current_leader_epoch: epoch.map(LeaderEpoch),
            leader_epoch: LeaderEpoch(0),
        };
        let request = OffsetForLeaderEpochRequest { fetcher: Fetcher::Consumer, partitions: vec![asked] };
        network.send(CONSUMER, to, Message::OffsetForLeaderEpochRequest(request));
        match network.outside.pop().unwrap().message {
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
    let mut network = Network::with(settings, &[1, 2], &[1], &[1]);
    network.produce(B1, Acks::One, 2);
    let late = network.ask(TP, 2, Some(0));
    network.elect(Some(B1), &[1]);
    network.fetch_with(B2, B1, late);
    let refused = |answer: &Answer| matches!(answer, Answer::Error(ErrorCode::FencedLeaderEpoch));
    let answers = network.answers();
    (network.proposed(), answers.iter().filter(|answer| refused(answer)).count())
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
    let mut network = Network::new(&[1, 2], &[]);
    network.image.partitions.get_mut(&TP).unwrap().leader_epoch = LeaderEpoch(4);
    network.start(B1, disk_with(&[(0, 3), (2, 2)], 0));
    network.start(B2, disk_with(&[], 0));
    network.publish();
    network.settle();
    assert_eq!(network.log(B1), network.log(B2));
    let second = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
    network.image.partitions.insert(TP1, second);
    network.publish();
    network.advance(SOON);
    assert_eq!(network.brokers[&B2].manager.disk.replicas.len(), 2);
}
