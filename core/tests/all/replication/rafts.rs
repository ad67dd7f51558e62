//! One replica in two Raft groups (kafkaraft). The test acts as the other members and the consumer.

use super::harness::*;
use kraftscope_core::config::{Acks, ReadMode, Settings};
use kraftscope_core::id::{CallId, LeaderEpoch, NodeId, NodeList, Offset, TopicPartition};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::record::PartitionRegistration;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{
    AppendEntriesRequest, AppendEntriesResponse, AppendOutcome, ErrorCode, FetchPartition, Fetcher,
    ListOffsetsRequest, Message, MetadataResponse, OffsetForLeaderEpochRequest, OffsetForLeaderPartition,
    OffsetSpec, PartitionRaftBody, PartitionRaftMessage, RaftMessage,
};

const B4: NodeId = NodeId::broker(4);

/// Two partitions on brokers 1, 2 and 3. The `running` brokers are started, and begin elections when the test lets
/// them.
fn groups(running: &[u16], kafkaraft_read_mode: ReadMode) -> Harness {
    let replication = ReplicationPlane::Raft;
    let settings = Settings { replication, kafkaraft_read_mode, ..Settings::default() };
    let mut harness = Harness::with(settings, &[1, 2, 3], &[1], running);
    let list = NodeList::brokers(&[1, 2, 3]);
    harness.image.partitions.insert(TP1, PartitionRegistration::new(list, list));
    harness.publish();
    harness
}

fn raft(id: TopicPartition, message: RaftMessage<kraftscope_core::record::Record>) -> Message {
    let body = PartitionRaftBody::Raft(message);
    Message::PartitionRaft(Box::new(PartitionRaftMessage { partition: id, body }))
}

fn epoch(harness: &Harness, id: TopicPartition) -> LeaderEpoch {
    harness.brokers[&B1].disk.replicas[&id].vote.epoch
}

/// Broker 2 votes for the candidate, broker 1.
fn vote(harness: &mut Harness, id: TopicPartition) {
    let vote = RaftMessage::Vote { epoch: epoch(harness, id), granted: true, pre_vote: false };
    harness.send(B2, B1, raft(id, vote));
}

/// The AppendEntries requests that broker 1 has sent to broker 2 since the last call.
fn pushed(
    harness: &mut Harness,
    id: TopicPartition,
) -> Vec<AppendEntriesRequest<kraftscope_core::record::Record>> {
    let mut pushed = Vec::new();
    for envelope in std::mem::take(&mut harness.outside) {
        match &envelope.message {
            Message::PartitionRaft(message) if message.partition == id && envelope.to == B2 => {
                if let PartitionRaftBody::Raft(RaftMessage::Append(request)) = &message.body {
                    pushed.push(request.clone());
                }
            }
            _ => harness.outside.push(envelope),
        }
    }
    pushed
}

/// Broker 2 acknowledges everything that it was sent.
fn follow(harness: &mut Harness, id: TopicPartition) {
    for request in pushed(harness, id) {
        let outcome = AppendOutcome::Matched(request.from.plus(request.entries.len() as u64));
        let response = AppendEntriesResponse { epoch: request.epoch, outcome, round: request.round };
        harness.send(B2, B1, raft(id, RaftMessage::Appended(response)));
    }
}

/// Broker 1 has started elections in both groups. It leads the first group, whose first entry is committed.
fn leading() -> Harness {
    let mut harness = groups(&[1], ReadMode::ReadIndex);
    lead(&mut harness);
    harness
}

fn lead(harness: &mut Harness) {
    harness.advance(Span::millis(2000));
    vote(harness, TP);
    follow(harness, TP);
    follow(harness, TP);
    harness.now += Span::millis(1);
}

fn fetch(harness: &mut Harness, ids: &[TopicPartition]) {
    fetch_at(harness, ids, 0);
}

fn fetch_at(harness: &mut Harness, ids: &[TopicPartition], offset: u64) {
    let asked = |&partition| FetchPartition {
        partition,
        current_leader_epoch: None,
        fetch_offset: Offset(offset),
        last_fetched_epoch: None,
        log_start_offset: Offset(0),
        max_records: 100,
    };
    harness.fetch_from(Fetcher::Consumer, CONSUMER, B1, ids.iter().map(asked).collect());
}

fn described(harness: &mut Harness, by: NodeId) -> (Option<NodeId>, Option<LeaderEpoch>) {
    harness.send(CONSUMER, by, Message::MetadataRequest);
    let message = harness.outside.pop().unwrap().message;
    let Message::MetadataResponse(MetadataResponse { partitions, .. }) = message else {
        panic!("{message:?}")
    };
    (partitions[0].leader, partitions[0].leader_epoch)
}

/// Only replicas know their group's leader. Other brokers omit the epoch so that the client accepts their guess
/// (`Metadata.updateLatestMetadata`).
#[test]
fn a_broker_without_a_replica_reports_a_live_replica_as_leader_without_an_epoch() {
    let mut harness = groups(&[4], ReadMode::ReadIndex);
    harness.image.brokers.get_mut(&B1).unwrap().fenced = true;
    harness.image.brokers.get_mut(&B3).unwrap().fenced = true;
    harness.publish();
    assert_eq!(described(&mut harness, B4), (Some(B2), None));
}

/// The epoch of a failed election has no leader. A client that cached it would reject every leader elected in an
/// earlier epoch.
#[test]
fn a_replica_without_a_leader_reports_the_epoch_of_its_last_record() {
    let mut harness = groups(&[1], ReadMode::ReadIndex);
    harness.advance(Span::secs(20));
    assert!(epoch(&harness, TP) > LeaderEpoch(5));
    assert_eq!(described(&mut harness, B1), (None, Some(LeaderEpoch(0))));
    vote(&mut harness, TP);
    let led = epoch(&harness, TP);
    assert_eq!(described(&mut harness, B1), (Some(B1), Some(led)));
}

/// Source: the paper, section 8: a newly elected leader does not know which entries are committed.
#[test]
fn a_read_that_arrived_before_leadership_is_rejected_even_after_the_election() {
    let mut harness = leading();
    fetch(&mut harness, &[TP, TP1]);
    assert_eq!(harness.answers(), [], "a confirmation round for the first partition is in progress");
    vote(&mut harness, TP1);
    assert!(harness.brokers[&B1].partition(TP1).unwrap().is_leader());
    follow(&mut harness, TP);
    assert_eq!(
        harness.answers(),
        [Answer::Records(vec![0], 1), Answer::Error(ErrorCode::NotLeaderOrFollower)]
    );
}

/// Source: the paper, section 8; KIP-320: a deposed leader does not know about later epochs and would make the consumer
/// rewind.
#[test]
fn epoch_and_log_end_offsets_are_returned_after_a_confirmation_round() {
    let mut harness = leading();
    let asked =
        OffsetForLeaderPartition { partition: TP, current_leader_epoch: None, leader_epoch: LeaderEpoch(9) };
    let epoch_ends = OffsetForLeaderEpochRequest { fetcher: Fetcher::Consumer, partitions: vec![asked] };
    let fetcher = Fetcher::Consumer;
    let offset = OffsetSpec::Latest;
    let latest = ListOffsetsRequest { fetcher, partition: TP, current_leader_epoch: None, offset };
    harness.send(CONSUMER, B1, Message::OffsetForLeaderEpochRequest(epoch_ends));
    harness.send(CONSUMER, B1, Message::ListOffsetsRequest(latest));
    let answered =
        |harness: &Harness| harness.outside.iter().filter(|envelope| envelope.to == CONSUMER).count();
    assert_eq!(answered(&harness), 0);
    follow(&mut harness, TP);
    assert_eq!(answered(&harness), 2);
    harness.outside.clear();
    harness.now += Span::millis(1);
    harness.send(CONSUMER, B1, Message::ListOffsetsRequest(latest));
    harness.advance(Span::millis(1000));
    let refused = harness.outside.iter().find_map(|envelope| match envelope.message {
        Message::ListOffsetsResponse(response) => Some(response.error),
        _ => None,
    });
    assert_eq!(refused, Some(ErrorCode::NotLeaderOrFollower), "no follower has responded");
}

/// Source: the paper, figure 3 (leader completeness): a stale leader must not make a consumer rewind, in any read mode.
#[test]
fn a_consumer_that_is_ahead_of_a_stale_leader_is_not_told_to_rewind() {
    let mut harness = groups(&[1], ReadMode::LeaderLocal);
    lead(&mut harness);
    let later = epoch(&harness, TP).next();
    let asked = OffsetForLeaderPartition { partition: TP, current_leader_epoch: None, leader_epoch: later };
    let epoch_ends = OffsetForLeaderEpochRequest { fetcher: Fetcher::Consumer, partitions: vec![asked] };
    harness.send(CONSUMER, B1, Message::OffsetForLeaderEpochRequest(epoch_ends));
    let answered = harness.outside.iter().find_map(|envelope| match &envelope.message {
        Message::OffsetForLeaderEpochResponse(response) => Some(response.partitions[0].error),
        _ => None,
    });
    assert_eq!(answered, Some(ErrorCode::UnknownLeaderEpoch));
    fetch_at(&mut harness, &[TP], 7);
    assert_eq!(harness.answers(), [Answer::Error(ErrorCode::OffsetNotAvailable)]);
}

/// Source: the thesis, section 6.4: a round cannot complete without a majority, so the fetch would block all of its
/// partitions for nothing.
#[test]
fn a_leader_without_a_majority_for_an_election_timeout_rejects_reads_immediately() {
    let mut harness = leading();
    fetch(&mut harness, &[TP]);
    assert_eq!(harness.answers(), []);
    harness.advance(Span::millis(1000));
    assert_eq!(
        harness.answers(),
        [Answer::Error(ErrorCode::NotLeaderOrFollower)],
        "the request has timed out"
    );
    fetch(&mut harness, &[TP]);
    let refused = harness.fetched();
    assert_eq!(refused[0].error, ErrorCode::NotLeaderOrFollower);
    assert_eq!(refused[0].current_leader, None, "the broker knows no other leader");
    harness.outside.clear();
    harness.advance(Span::millis(200));
    follow(&mut harness, TP);
    fetch(&mut harness, &[TP]);
    follow(&mut harness, TP);
    assert_eq!(harness.answers(), [Answer::Records(vec![0], 1)], "broker 2 is back");
}

/// Source: the paper, figure 2: state is written to stable storage before any response is sent.
#[test]
fn a_replica_with_a_failed_disk_sends_nothing_and_starts_no_election() {
    let mut harness = leading();
    harness.drive(B1, |manager, _, _, _, out| manager.fail_append(CallId(1), TP, out));
    harness.produce(B1, Acks::All, 1);
    assert_eq!(harness.acks(), [(ErrorCode::KafkaStorageError, None)]);
    harness.outside.clear();
    harness.advance(Span::millis(499));
    assert_eq!(pushed(&mut harness, TP), [], "not even a heartbeat");
    harness.advance(Span::millis(1));
    assert_eq!(harness.exited, [B1]);
}

/// Source: as above; KAFKA-10778: anything appended after a partial batch is lost when the log is reloaded.
#[test]
fn a_leader_that_cannot_write_its_first_entry_does_not_lead() {
    let mut harness = leading();
    harness.drive(B1, |manager, _, _, _, out| manager.fail_append(CallId(1), TP1, out));
    vote(&mut harness, TP1);
    harness.assert_note(B1, Note::AppendFailed { partition: TP1, offset: Offset(0) });
    assert!(!harness.brokers[&B1].partition(TP1).unwrap().is_leader());
    assert_eq!(pushed(&mut harness, TP1), []);
    assert_eq!(harness.timer(B1, Timer::LogDirFailure), Some(Span::millis(500)));
    harness.advance(Span::millis(500));
    assert_eq!(harness.exited, [B1]);
}
