//! One replica in two Raft groups (kafkaraft). The test acts as the other members and the consumer.

use super::network::*;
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
fn groups(running: &[u16], kafkaraft_read_mode: ReadMode) -> Network {
    let replication = ReplicationPlane::Raft;
    let settings = Settings { replication, kafkaraft_read_mode, ..Settings::default() };
    let mut network = Network::with(settings, &[1, 2, 3], &[1], running);
    let list = NodeList::brokers(&[1, 2, 3]);
    network.image.partitions.insert(TP1, PartitionRegistration::new(list, list));
    network.publish();
    network
}

fn raft(id: TopicPartition, message: RaftMessage<kraftscope_core::record::Record>) -> Message {
    let body = PartitionRaftBody::Raft(message);
    Message::PartitionRaft(Box::new(PartitionRaftMessage { partition: id, body }))
}

fn epoch(network: &Network, id: TopicPartition) -> LeaderEpoch {
    network.brokers[&B1].manager.disk.replicas[&id].vote.epoch
}

/// Broker 2 votes for the candidate, broker 1.
fn vote(network: &mut Network, id: TopicPartition) {
    let vote = RaftMessage::Vote { epoch: epoch(network, id), granted: true, pre_vote: false };
    network.send(B2, B1, raft(id, vote));
}

/// The AppendEntries requests that broker 1 has sent to broker 2 since the last call.
fn pushed(
    network: &mut Network,
    id: TopicPartition,
) -> Vec<AppendEntriesRequest<kraftscope_core::record::Record>> {
    let mut pushed = Vec::new();
    for envelope in std::mem::take(&mut network.outside) {
        match &envelope.message {
            Message::PartitionRaft(message) if message.partition == id && envelope.to == B2 => {
                if let PartitionRaftBody::Raft(RaftMessage::Append(request)) = &message.body {
                    pushed.push(request.clone());
                }
            }
            _ => network.outside.push(envelope),
        }
    }
    pushed
}

/// Broker 2 acknowledges everything that it was sent.
fn follow(network: &mut Network, id: TopicPartition) {
    for request in pushed(network, id) {
        let outcome = AppendOutcome::Matched(request.from.plus(request.entries.len() as u64));
        let response = AppendEntriesResponse { epoch: request.epoch, outcome, round: request.round };
        network.send(B2, B1, raft(id, RaftMessage::Appended(response)));
    }
}

/// Broker 1 has started elections in both groups. It leads the first group, whose first entry is committed.
fn leading() -> Network {
    let mut network = groups(&[1], ReadMode::ReadIndex);
    lead(&mut network);
    network
}

fn lead(network: &mut Network) {
    network.advance(Span::millis(2000));
    vote(network, TP);
    follow(network, TP);
    follow(network, TP);
    network.now += Span::millis(1);
}

fn fetch(network: &mut Network, ids: &[TopicPartition]) {
    fetch_at(network, ids, 0);
}

fn fetch_at(network: &mut Network, ids: &[TopicPartition], offset: u64) {
    let asked = |&partition| FetchPartition {
        partition,
        current_leader_epoch: None,
        fetch_offset: Offset(offset),
        last_fetched_epoch: None,
        log_start_offset: Offset(0),
        max_records: 100,
    };
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, ids.iter().map(asked).collect());
}

fn described(network: &mut Network, by: NodeId) -> (Option<NodeId>, Option<LeaderEpoch>) {
    network.send(CONSUMER, by, Message::MetadataRequest);
    let message = network.outside.pop().unwrap().message;
    let Message::MetadataResponse(MetadataResponse { partitions, .. }) = message else {
        panic!("{message:?}")
    };
    (partitions[0].leader, partitions[0].leader_epoch)
}

/// Only replicas know their group's leader. Other brokers omit the epoch so that the client accepts their guess
/// (`Metadata.updateLatestMetadata`).
#[test]
fn a_broker_without_a_replica_reports_a_live_replica_as_leader_without_an_epoch() {
    let mut network = groups(&[4], ReadMode::ReadIndex);
    network.image.brokers.get_mut(&B1).unwrap().fenced = true;
    network.image.brokers.get_mut(&B3).unwrap().fenced = true;
    network.publish();
    assert_eq!(described(&mut network, B4), (Some(B2), None));
}

/// The epoch of a failed election has no leader. A client that cached it would reject every leader elected in an
/// earlier epoch.
#[test]
fn a_replica_without_a_leader_reports_the_epoch_of_its_last_record() {
    let mut network = groups(&[1], ReadMode::ReadIndex);
    network.advance(Span::secs(20));
    assert!(epoch(&network, TP) > LeaderEpoch(5));
    assert_eq!(described(&mut network, B1), (None, Some(LeaderEpoch(0))));
    vote(&mut network, TP);
    let led = epoch(&network, TP);
    assert_eq!(described(&mut network, B1), (Some(B1), Some(led)));
}

/// Source: the paper, section 8: a newly elected leader does not know which entries are committed.
#[test]
fn a_read_that_arrived_before_leadership_is_rejected_even_after_the_election() {
    let mut network = leading();
    fetch(&mut network, &[TP, TP1]);
    assert_eq!(network.answers(), [], "a confirmation round for the first partition is in progress");
    vote(&mut network, TP1);
    assert!(network.brokers[&B1].manager.partition(TP1).unwrap().is_leader());
    follow(&mut network, TP);
    assert_eq!(
        network.answers(),
        [Answer::Records(vec![0], 1), Answer::Error(ErrorCode::NotLeaderOrFollower)]
    );
}

/// Source: the paper, section 8; KIP-320: a deposed leader does not know about later epochs and would make the consumer
/// rewind.
#[test]
fn epoch_and_log_end_offsets_are_returned_after_a_confirmation_round() {
    let mut network = leading();
    let asked =
        OffsetForLeaderPartition { partition: TP, current_leader_epoch: None, leader_epoch: LeaderEpoch(9) };
    let epoch_ends = OffsetForLeaderEpochRequest { fetcher: Fetcher::Consumer, partitions: vec![asked] };
    let fetcher = Fetcher::Consumer;
    let offset = OffsetSpec::Latest;
    let latest = ListOffsetsRequest { fetcher, partition: TP, current_leader_epoch: None, offset };
    network.send(CONSUMER, B1, Message::OffsetForLeaderEpochRequest(epoch_ends));
    network.send(CONSUMER, B1, Message::ListOffsetsRequest(latest));
    let answered =
        |network: &Network| network.outside.iter().filter(|envelope| envelope.to == CONSUMER).count();
    assert_eq!(answered(&network), 0);
    follow(&mut network, TP);
    assert_eq!(answered(&network), 2);
    network.outside.clear();
    network.now += Span::millis(1);
    network.send(CONSUMER, B1, Message::ListOffsetsRequest(latest));
    network.advance(Span::millis(1000));
    let refused = network.outside.iter().find_map(|envelope| match envelope.message {
        Message::ListOffsetsResponse(response) => Some(response.error),
        _ => None,
    });
    assert_eq!(refused, Some(ErrorCode::NotLeaderOrFollower), "no follower has responded");
}

/// Source: the paper, figure 3 (leader completeness): a stale leader must not make a consumer rewind, in any read mode.
#[test]
fn a_consumer_that_is_ahead_of_a_stale_leader_is_not_told_to_rewind() {
    let mut network = groups(&[1], ReadMode::LeaderLocal);
    lead(&mut network);
    let later = epoch(&network, TP).next();
    let asked = OffsetForLeaderPartition { partition: TP, current_leader_epoch: None, leader_epoch: later };
    let epoch_ends = OffsetForLeaderEpochRequest { fetcher: Fetcher::Consumer, partitions: vec![asked] };
    network.send(CONSUMER, B1, Message::OffsetForLeaderEpochRequest(epoch_ends));
    let answered = network.outside.iter().find_map(|envelope| match &envelope.message {
        Message::OffsetForLeaderEpochResponse(response) => Some(response.partitions[0].error),
        _ => None,
    });
    assert_eq!(answered, Some(ErrorCode::UnknownLeaderEpoch));
    fetch_at(&mut network, &[TP], 7);
    assert_eq!(network.answers(), [Answer::Error(ErrorCode::OffsetNotAvailable)]);
}

/// Source: the thesis, section 6.4: a round cannot complete without a majority, so the fetch would block all of its
/// partitions for nothing.
#[test]
fn a_leader_without_a_majority_for_an_election_timeout_rejects_reads_immediately() {
    let mut network = leading();
    fetch(&mut network, &[TP]);
    assert_eq!(network.answers(), []);
    network.advance(Span::millis(1000));
    assert_eq!(
        network.answers(),
        [Answer::Error(ErrorCode::NotLeaderOrFollower)],
        "the request has timed out"
    );
    fetch(&mut network, &[TP]);
    let refused = network.fetched();
    assert_eq!(refused[0].error, ErrorCode::NotLeaderOrFollower);
    assert_eq!(refused[0].current_leader, None, "the broker knows no other leader");
    network.outside.clear();
    network.advance(Span::millis(200));
    follow(&mut network, TP);
    fetch(&mut network, &[TP]);
    follow(&mut network, TP);
    assert_eq!(network.answers(), [Answer::Records(vec![0], 1)], "broker 2 is back");
}

/// Source: the paper, figure 2: state is written to stable storage before any response is sent.
#[test]
fn a_replica_with_a_failed_disk_sends_nothing_and_starts_no_election() {
    let mut network = leading();
    network.drive(B1, |manager, _, _, _, out| manager.fail_append(CallId(1), TP, out));
    network.produce(B1, Acks::All, 1);
    assert_eq!(network.acks(), [(ErrorCode::KafkaStorageError, None)]);
    network.outside.clear();
    network.advance(Span::millis(499));
    assert_eq!(pushed(&mut network, TP), [], "not even a heartbeat");
    network.advance(Span::millis(1));
    assert_eq!(network.exited, [B1]);
}

/// Source: as above; KAFKA-10778: anything appended after a partial batch is lost when the log is reloaded.
#[test]
fn a_leader_that_cannot_write_its_first_entry_does_not_lead() {
    let mut network = leading();
    network.drive(B1, |manager, _, _, _, out| manager.fail_append(CallId(1), TP1, out));
    vote(&mut network, TP1);
    network.assert_note(B1, Note::AppendFailed { partition: TP1, offset: Offset(0) });
    assert!(!network.brokers[&B1].manager.partition(TP1).unwrap().is_leader());
    assert_eq!(pushed(&mut network, TP1), []);
    assert_eq!(network.timer(B1, Timer::LogDirFailure), Some(Span::millis(500)));
    network.advance(Span::millis(500));
    assert_eq!(network.exited, [B1]);
}
