//! The follower's fetch loop: one request per leader, how it handles each response, and when it backs off.

use super::network::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{BrokerEpoch, Correlation, LeaderEpoch, NodeList, Offset, TopicPartition};
use kraftscope_core::node::{Loss, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::{Entry, PartitionRegistration, Record};
use kraftscope_core::replication::FetchState;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{
    Envelope, ErrorCode, FetchPartition, FetchRequest, FetchResponse, Fetched, FetchedPartition, Fetcher,
    ListOffsetsRequest, ListOffsetsResponse, Message, OffsetSpec,
};

const BACKOFF: Span = Span::millis(1000);

/// Follower 2 with this log. The test acts as the leader, broker 1.
fn follower_over(epochs: &[(u32, u32)], hw: u64, leader_epoch: u32) -> Network {
    let mut network = Network::new(&[1, 2], &[]);
    network.image.partitions.get_mut(&TP).unwrap().leader_epoch = LeaderEpoch(leader_epoch);
    network.start(B2, disk_with(epochs, hw));
    network.publish();
    network
}

/// The fetches that broker 2 has sent to the mock leader since the last call.
fn requests(network: &mut Network) -> Vec<(Correlation, FetchRequest)> {
    let sent = std::mem::take(&mut network.outside);
    sent.into_iter()
        .filter_map(|envelope| match envelope.message {
            Message::FetchRequest(request) => Some((envelope.correlation, request)),
            _ => None,
        })
        .collect()
}

/// The correlation id, offset and last fetched epoch of the only fetch sent for partition 0.
fn asked(network: &mut Network) -> Option<(Correlation, u64, Option<u32>)> {
    let (correlation, request) = requests(network).pop()?;
    let partition = request.partitions[0];
    Some((correlation, partition.fetch_offset.0, partition.last_fetched_epoch.map(|epoch| epoch.0)))
}

fn offsets_asked(network: &mut Network) -> Vec<(Correlation, ListOffsetsRequest)> {
    let sent = std::mem::take(&mut network.outside);
    sent.into_iter()
        .filter_map(|envelope| match envelope.message {
            Message::ListOffsetsRequest(request) => Some((envelope.correlation, request)),
            _ => None,
        })
        .collect()
}

fn fetched(error: ErrorCode, hw: u64, data: Fetched<Record>) -> FetchedPartition {
    FetchedPartition {
        partition: TP,
        error,
        high_watermark: Offset(hw),
        log_start_offset: Offset(0),
        current_leader: None,
        preferred_read_replica: None,
        data,
        stable: Default::default(),
    }
}

fn entries(epochs: &[u32]) -> Fetched<Record> {
    let entry = |&epoch: &u32| {
        let body = Record::new(Default::default(), PRODUCER, 100 + epoch);
        Entry { epoch: LeaderEpoch(epoch), body }
    };
    Fetched::Records(epochs.iter().map(entry).collect())
}

fn answer(network: &mut Network, correlation: Correlation, partition: FetchedPartition) {
    let message = Message::FetchResponse(FetchResponse { partitions: vec![partition] });
    network.deliver(Envelope { from: B1, to: B2, correlation, message });
}

/// The mock leader answers the in-flight fetch with an error.
fn refuse(network: &mut Network, error: ErrorCode) {
    let (correlation, ..) = asked(network).unwrap();
    answer(network, correlation, fetched(error, 0, entries(&[])));
}

fn answer_offset(
    network: &mut Network,
    correlation: Correlation,
    error: ErrorCode,
    offset: u64,
    which: OffsetSpec,
) {
    let response = ListOffsetsResponse {
        leader_epoch: None,
        partition: TP,
        error,
        offset: Offset(offset),
        which,
        timestamp: Default::default(),
    };
    let message = Message::ListOffsetsResponse(response);
    network.deliver(Envelope { from: B1, to: B2, correlation, message });
}

fn state(network: &Network) -> FetchState {
    network.partition(B2).as_follower().unwrap().fetch
}

/// Source: ReplicaManager.initialFetchOffset, ReplicaFetcherThread.buildFetch (3.8).
#[test]
fn a_follower_fetches_from_its_log_end_with_its_latest_epoch() {
    let mut network = follower_over(&[(0, 2), (3, 3)], 4, 7);
    let (_, request) = requests(&mut network).pop().unwrap();
    assert_eq!(request.fetcher, Fetcher::Replica(B2, Some(BrokerEpoch(12))));
    assert_eq!((request.max_wait, request.min_records), (Span::millis(500), 1));
    let partition = request.partitions[0];
    assert_eq!(partition.current_leader_epoch, Some(LeaderEpoch(7)));
    assert_eq!(partition.fetch_offset, Offset(5));
    assert_eq!(partition.last_fetched_epoch, Some(LeaderEpoch(3)));
    let epoch = LeaderEpoch(7);
    let leader = Some(B1);
    network.assert_note(B2, Note::BecameFollower { partition: TP, epoch, leader, leo: Offset(5) });
}

/// Source: AbstractFetcherThread.processFetchRequest (3.8).
#[test]
fn records_are_appended_and_the_next_fetch_continues_after_them() {
    let mut network = follower_over(&[(0, 2)], 2, 1);
    let (correlation, ..) = asked(&mut network).unwrap();
    answer(&mut network, correlation, fetched(ErrorCode::None, 3, entries(&[0, 1, 1])));
    assert_eq!((network.leo(B2), network.hw(B2)), (5, 3));
    assert_eq!(network.cache(B2), [(0, 0), (1, 3)]);
    let (_, offset, epoch) = asked(&mut network).unwrap();
    assert_eq!((offset, epoch), (5, Some(1)));
    network.assert_note(B2, Note::RecordsReplicated { partition: TP, base: Offset(2), count: 3, leader: B1 });
}

/// Source: KAFKA-18723.
#[test]
fn records_from_an_epoch_newer_than_the_known_one_are_skipped() {
    let mut network = follower_over(&[(0, 2)], 2, 1);
    let (correlation, ..) = asked(&mut network).unwrap();
    answer(&mut network, correlation, fetched(ErrorCode::None, 9, entries(&[1, 2, 2])));
    assert_eq!((network.leo(B2), network.hw(B2)), (3, 3));
    assert_eq!(network.cache(B2), [(0, 0), (1, 2)]);
}

/// Source: ReplicaFetcherManager: num.replica.fetchers 1; partitions of one leader share the request.
#[test]
fn all_partitions_of_a_leader_share_one_request_in_flight() {
    let mut network = Network::new(&[1, 2], &[]);
    let second = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
    network.image.partitions.insert(TP1, second);
    let elsewhere = PartitionRegistration::new(NodeList::brokers(&[3, 2]), NodeList::brokers(&[3]));
    let third = TopicPartition { partition: 2, ..TP };
    network.image.partitions.insert(third, elsewhere);
    network.start(B2, Default::default());
    network.publish();
    let sent: Vec<Vec<u16>> = requests(&mut network)
        .iter()
        .map(|(_, request)| request.partitions.iter().map(|p| p.partition.partition).collect())
        .collect();
    assert_eq!(sent, [vec![0, 1], vec![2]]);
    network.publish();
    assert!(requests(&mut network).is_empty());
}

/// Source: AbstractFetcherThread: the thread blocks on one request, so a new partition waits for its response.
#[test]
fn an_added_partition_is_included_in_the_next_request() {
    let mut network = follower_over(&[(0, 2)], 2, 0);
    let (correlation, ..) = asked(&mut network).unwrap();
    let second = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
    network.image.partitions.insert(TP1, second);
    network.publish();
    assert!(requests(&mut network).is_empty());
    answer(&mut network, correlation, fetched(ErrorCode::None, 2, entries(&[])));
    let (_, request) = requests(&mut network).pop().unwrap();
    assert_eq!(request.partitions.len(), 2);
}

/// Source: AbstractFetcherThread.processFetchRequest: the offset and epoch must match the request.
#[test]
fn a_response_to_a_request_from_an_earlier_epoch_is_not_applied() {
    let mut network = follower_over(&[(0, 2)], 2, 1);
    let (correlation, ..) = asked(&mut network).unwrap();
    network.elect(Some(B1), &[1, 2]);
    answer(&mut network, correlation, fetched(ErrorCode::None, 3, entries(&[1])));
    assert_eq!(network.leo(B2), 2);
    let (_, request) = requests(&mut network).pop().unwrap();
    assert_eq!(request.partitions[0].current_leader_epoch, Some(LeaderEpoch(2)));
}

/// Source: each fetcher has one connection, and unexpected responses are dropped.
#[test]
fn late_duplicate_and_unrelated_responses_are_dropped() {
    let mut network = follower_over(&[(0, 2)], 2, 1);
    let (correlation, ..) = asked(&mut network).unwrap();
    answer(&mut network, Correlation(999), fetched(ErrorCode::None, 3, entries(&[1])));
    let message = Message::FetchResponse(FetchResponse {
        partitions: vec![fetched(ErrorCode::None, 3, entries(&[1]))],
    });
    network.deliver(Envelope { from: B3, to: B2, correlation, message });
    assert_eq!(network.leo(B2), 2);
    answer(&mut network, correlation, fetched(ErrorCode::None, 3, entries(&[1])));
    answer(&mut network, correlation, fetched(ErrorCode::None, 3, entries(&[1])));
    assert_eq!(network.leo(B2), 3);
}

/// Source: TCP: a response cannot outlive its connection. In the simulator, it can be delayed indefinitely.
#[test]
fn a_response_to_an_earlier_incarnation_is_dropped() {
    let mut network = follower_over(&[(0, 2)], 2, 1);
    let (old, ..) = asked(&mut network).unwrap();
    network.crash(B2, Loss::Nothing);
    network.restart(B2);
    let (new, offset, _) = asked(&mut network).unwrap();
    assert_eq!(offset, 2);
    answer(&mut network, old, fetched(ErrorCode::None, 3, entries(&[1])));
    assert_eq!(network.leo(B2), 2);
    answer(&mut network, new, fetched(ErrorCode::None, 3, entries(&[1])));
    assert_eq!(network.leo(B2), 3);
}

/// The fetch state after this error, and whether the fetch is retried after the backoff.
fn after(error: ErrorCode) -> (FetchState, bool) {
    let mut network = follower_over(&[(0, 2)], 2, 1);
    refuse(&mut network, error);
    let state = state(&network);
    network.advance(BACKOFF);
    (state, asked(&mut network).is_some())
}

/// Source: AbstractFetcherThread.processFetchRequest, onPartitionFenced (3.8).
#[test]
fn errors_back_off_for_a_second_but_a_fenced_epoch_stops_the_partition() {
    let start = Network::new(&[1], &[]).now;
    let waits = (FetchState::Delayed(start + BACKOFF), true);
    assert_eq!(after(ErrorCode::UnknownLeaderEpoch), waits);
    assert_eq!(after(ErrorCode::NotLeaderOrFollower), waits);
    assert_eq!(after(ErrorCode::UnknownTopicOrPartition), waits);
    assert_eq!(after(ErrorCode::UnknownTopicId), waits);
    assert_eq!(after(ErrorCode::UnknownServerError), waits);
    assert_eq!(after(ErrorCode::FencedLeaderEpoch), (FetchState::Failed, false));
}

/// The mock leader answers the in-flight fetch with an error for this partition and no new records for the others.
fn refuse_one(network: &mut Network, partition: u16) {
    let (correlation, request) = requests(network).pop().unwrap();
    let nothing = |asked: &FetchPartition| FetchedPartition {
        partition: asked.partition,
        error: if asked.partition.partition == partition {
            ErrorCode::UnknownServerError
        } else {
            ErrorCode::None
        },
        ..fetched(ErrorCode::None, 0, entries(&[]))
    };
    let partitions = request.partitions.iter().map(nothing).collect();
    let message = Message::FetchResponse(FetchResponse { partitions });
    network.deliver(Envelope { from: B1, to: B2, correlation, message });
}

/// Source: PartitionFetchState.dueMs: each partition has its own delay.
#[test]
fn partitions_delayed_at_different_times_resume_one_by_one() {
    let mut network = Network::new(&[1, 2], &[]);
    let same = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
    network.image.partitions.insert(TP1, same);
    network.image.partitions.insert(TopicPartition { partition: 2, ..TP }, same);
    network.start(B2, Default::default());
    network.publish();
    refuse_one(&mut network, 0);
    network.advance(Span::millis(300));
    refuse_one(&mut network, 1);
    network.advance(Span::millis(300));
    refuse_one(&mut network, 2);
    assert!(requests(&mut network).is_empty());
    network.advance(Span::millis(400));
    assert_eq!(network.timer(B2, Timer::ReplicaFetchBackoff(B1)), Some(Span::millis(300)));
    let (_, request) = requests(&mut network).pop().unwrap();
    assert_eq!(request.partitions.iter().map(|p| p.partition.partition).collect::<Vec<_>>(), [0]);
    network.advance(Span::millis(600));
    assert_eq!(network.timer(B2, Timer::ReplicaFetchBackoff(B1)), None);
}

/// Source: AbstractFetcherThread.onPartitionFenced, failedPartitions: until the next leader epoch.
#[test]
fn a_stopped_partition_resumes_with_the_next_leader_epoch() {
    let mut network = follower_over(&[(0, 2)], 2, 1);
    refuse(&mut network, ErrorCode::FencedLeaderEpoch);
    assert!(network.brokers[&B2].manager.fetchers().is_empty());
    let error = ErrorCode::FencedLeaderEpoch;
    network.assert_note(B2, Note::ReplicaFetchFailed { partition: TP, leader: B1, error });
    network.change(Default::default());
    assert!(asked(&mut network).is_none());
    network.elect(Some(B1), &[1, 2]);
    assert!(asked(&mut network).is_some());
}

/// Source: AbstractFetcherThread.processFetchRequest: an exception delays every partition of the thread.
#[test]
fn a_fetcher_backs_off_and_retries_after_a_disconnect() {
    let mut network = follower_over(&[(0, 2)], 2, 1);
    requests(&mut network);
    network.disconnect(B2, B1);
    assert_eq!(network.timer(B2, Timer::ReplicaFetchRequest(B1)), None);
    let error = ErrorCode::NetworkException;
    network.assert_note(B2, Note::FetcherBackedOff { leader: B1, error, backoff: BACKOFF });
    network.advance(Span::millis(999));
    assert!(asked(&mut network).is_none());
    network.advance(Span::millis(1));
    assert!(asked(&mut network).is_some());
}

/// Source: ReplicaFetcherBlockingSend, `replica.socket.timeout.ms`: a cut link produces no error.
#[test]
fn without_a_response_the_fetcher_waits_for_the_socket_timeout() {
    let mut network = follower_over(&[(0, 2)], 2, 1);
    let (late, ..) = asked(&mut network).unwrap();
    network.advance(Span::secs(30));
    let error = ErrorCode::RequestTimedOut;
    network.assert_note(B2, Note::FetcherBackedOff { leader: B1, error, backoff: BACKOFF });
    assert!(asked(&mut network).is_none());
    network.advance(BACKOFF);
    let (correlation, ..) = asked(&mut network).unwrap();
    answer(&mut network, late, fetched(ErrorCode::None, 3, entries(&[1])));
    assert_eq!(network.leo(B2), 2);
    answer(&mut network, correlation, fetched(ErrorCode::None, 3, entries(&[1])));
    assert_eq!(network.leo(B2), 3);
}

/// Source: AbstractFetcherThread.fetchOffsetAndTruncate: the leader's log is shorter (3.11).
#[test]
fn a_follower_beyond_the_leaders_log_end_truncates_to_it() {
    let mut network = follower_over(&[(0, 8)], 6, 1);
    refuse(&mut network, ErrorCode::OffsetOutOfRange);
    let (correlation, request) = offsets_asked(&mut network).pop().unwrap();
    assert_eq!(request.offset, OffsetSpec::Latest);
    assert_eq!(request.fetcher, Fetcher::Replica(B2, Some(BrokerEpoch(12))));
    assert_eq!(request.current_leader_epoch, Some(LeaderEpoch(1)));
    answer_offset(&mut network, correlation, ErrorCode::None, 5, OffsetSpec::Latest);
    assert_eq!((network.leo(B2), network.hw(B2)), (5, 5));
    assert_eq!(asked(&mut network).map(|(_, offset, epoch)| (offset, epoch)), Some((5, Some(0))));
    let start = Offset(0);
    let end = Offset(5);
    network
        .assert_note(B2, Note::FetchOffsetOutOfRange { partition: TP, fetch_offset: Offset(8), start, end });
}

/// Source: AbstractFetcherThread.fetchOffsetAndTruncate: the leader's log has grown in the meantime (3.11).
#[test]
fn a_follower_within_the_leaders_log_keeps_fetching() {
    let mut network = follower_over(&[(0, 8)], 6, 1);
    refuse(&mut network, ErrorCode::OffsetOutOfRange);
    let (correlation, _) = offsets_asked(&mut network).pop().unwrap();
    answer_offset(&mut network, correlation, ErrorCode::None, 8, OffsetSpec::Latest);
    let (correlation, _) = offsets_asked(&mut network).pop().unwrap();
    answer_offset(&mut network, correlation, ErrorCode::None, 0, OffsetSpec::Earliest);
    assert_eq!((network.leo(B2), network.hw(B2)), (8, 6));
    assert_eq!(asked(&mut network).map(|(_, offset, _)| offset), Some(8));
}

/// The fetch state after ListOffsets fails with this error.
fn after_offset(error: ErrorCode) -> FetchState {
    let mut network = follower_over(&[(0, 8)], 6, 1);
    refuse(&mut network, ErrorCode::OffsetOutOfRange);
    let (correlation, _) = offsets_asked(&mut network).pop().unwrap();
    answer_offset(&mut network, correlation, error, 0, OffsetSpec::Latest);
    state(&network)
}

/// Source: AbstractFetcherThread.handleOutOfRangeError.
#[test]
fn a_failed_list_offsets_request_backs_off_or_stops_like_a_fetch() {
    let delayed = FetchState::Delayed(Network::new(&[1], &[]).now + BACKOFF);
    assert_eq!(after_offset(ErrorCode::NotLeaderOrFollower), delayed);
    assert_eq!(after_offset(ErrorCode::UnknownLeaderEpoch), delayed);
    assert_eq!(after_offset(ErrorCode::FencedLeaderEpoch), FetchState::Failed);
}

/// Source: AbstractFetcherThread: the same thread sends both offset requests and fetches.
#[test]
fn a_disconnect_during_list_offsets_delays_only_that_partition() {
    let mut network = follower_over(&[(0, 8)], 6, 1);
    let second = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
    network.image.partitions.insert(TP1, second);
    network.publish();
    refuse(&mut network, ErrorCode::OffsetOutOfRange);
    assert_eq!(offsets_asked(&mut network).len(), 1);
    network.disconnect(B2, B1);
    let (_, request) = requests(&mut network).pop().unwrap();
    assert_eq!(request.partitions.iter().map(|p| p.partition).collect::<Vec<_>>(), [TP1]);
    network.advance(BACKOFF);
    assert_eq!(network.timer(B2, Timer::ReplicaFetchBackoff(B1)), None);
}

/// Source: AbstractFetcherManager.removeFetcherForPartitions, shutdownIdleFetcherThreads.
#[test]
fn a_fetcher_without_partitions_is_removed_with_its_timers() {
    let mut network = follower_over(&[(0, 8)], 6, 1);
    let (late, ..) = asked(&mut network).unwrap();
    network.elect(Some(B2), &[2]);
    assert!(network.brokers[&B2].manager.fetchers().is_empty());
    assert_eq!(network.timer(B2, Timer::ReplicaFetchRequest(B1)), None);
    answer(&mut network, late, fetched(ErrorCode::None, 9, entries(&[1])));
    assert_eq!(network.leo(B2), 8);
}

/// Source: a follower whose leader was restarted; this runs the whole loop with no mock brokers.
#[test]
fn a_follower_finds_its_leader_again_after_a_crash() {
    let mut network = Network::with(Settings::default(), &[1, 2], &[1, 2], &[1, 2]);
    network.produce(B1, Acks::One, 3);
    network.advance(Span::secs(1));
    network.crash(B1, Loss::Nothing);
    network.advance(Span::secs(3));
    assert_eq!(network.count_notes(B2, |note| matches!(note, Note::FetcherBackedOff { .. })), 4);
    network.elect(Some(B1), &[1, 2]);
    network.restart(B1);
    network.produce(B1, Acks::All, 2);
    network.advance(Span::secs(2));
    assert_eq!(network.log(B1), network.log(B2));
    assert_eq!(network.leo(B2), 5);
}

/// Source: ReplicaManager.makeFollowers: without a leader, there is nothing to fetch from.
#[test]
fn without_a_leader_nothing_is_fetched() {
    let mut network = follower_over(&[(0, 8)], 6, 1);
    network.elect(None, &[1]);
    assert_eq!(state(&network), FetchState::Idle);
    assert!(network.brokers[&B2].manager.fetchers().is_empty());
    let epoch = LeaderEpoch(2);
    let leo = Offset(8);
    network.assert_note(B2, Note::BecameFollower { partition: TP, epoch, leader: None, leo });
}
