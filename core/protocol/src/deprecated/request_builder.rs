//! Assembles a request from its [fragments](super::fragments), and forwards a [`Producer`]'s inputs to its
//! [`ExternalClient`] if a program has created it with `outside`.
//!
//! Invariant: fragments apply to one request only, except for the group and member ids, which carry over.

use super::fragments::{GuestHeartbeat, GuestRecords, GuestRequest, GuestTransaction};
use crate::client::producer::MAX_RECORDS_PER_SEND;
use crate::client::{ExternalClient, Producer};
use crate::id::{CallId, NodeId, Offset, Text, TopicId, TopicPartition};
use crate::node::{CommandResult, Input, Out};
use crate::rare::Rare;
use crate::record::{Record, RecordAttributes};
use crate::sequence::{BatchHeader, ProducerIdAndEpoch};
use crate::time::Time;
use crate::wire::*;
use alloc::vec;
use alloc::vec::Vec;
use core::mem::take;
use serde::Serialize;

impl Producer {
    /// Handles the input if this producer wraps an external client, and otherwise returns it.
    pub(crate) fn forward_to_guest(&mut self, now: Time, input: Input, out: &mut Out) -> Option<Input> {
        let Some(guest) = self.guest.as_mut() else { return Some(input) };
        guest.next_value = self.next_value;
        guest.on(now, input, out);
        self.next_value = guest.next_value;
        self.last_error = guest.last_error;
        self.acknowledged = guest.acknowledged;
        self.unanswered = guest.unanswered;
        None
    }
}

impl ExternalClient {
    /// Stores a fragment, or sends the request that it completes.
    pub(crate) fn on_fragment(
        &mut self,
        now: Time,
        call: CallId,
        to: NodeId,
        fragment: GuestRequest,
        out: &mut Out,
    ) {
        if !fragment.is_piece() {
            let request = self.fragments.build(fragment);
            return self.send(now, call, to, request, out);
        }
        if let GuestRequest::Client(name) = fragment {
            self.name = Rare(name);
        }
        match self.fragments.add(self.id, fragment) {
            Some(()) => out.reply(call, CommandResult::Done),
            None => self.send(now, call, to, None, out),
        }
    }
}

/// The fragments received so far for the next request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "deserialize", derive(serde::Deserialize))]
pub(crate) struct RequestBuilder {
    batches: Vec<ProduceBatch>,
    positions: Vec<FetchPartition>,
    member: (Text, Text),
    instance: Option<Text>,
    assignments: Vec<(Text, Vec<TopicPartition>)>,
    offsets: Vec<(TopicPartition, Offset)>,
    subscription: (Vec<TopicId>, Vec<TopicPartition>),
    transaction: Option<(Text, ProducerIdAndEpoch)>,
    joins: Vec<TopicPartition>,
    version_2: bool,
}

impl RequestBuilder {
    /// Returns `None` if the fragment is invalid.
    fn add(&mut self, client: NodeId, fragment: GuestRequest) -> Option<()> {
        match fragment {
            GuestRequest::Records(records) => return self.add_records(client, records),
            GuestRequest::Position { partition, offset, epoch, most } => {
                self.positions.push(FetchPartition {
                    current_leader_epoch: epoch,
                    ..FetchPartition::of_consumer(partition, offset, most)
                })
            }
            GuestRequest::Member { group, member } => self.member = (group, member),
            GuestRequest::Assign { member, partition } => {
                match self.assignments.iter_mut().find(|(known, _)| *known == member) {
                    Some((_, partitions)) => partitions.push(partition),
                    None => self.assignments.push((member, vec![partition])),
                }
            }
            GuestRequest::Offset { partition, offset } => self.offsets.push((partition, offset)),
            GuestRequest::Instance(id) => self.instance = Some(id),
            GuestRequest::Subscribe(topic) => self.subscription.0.push(topic),
            GuestRequest::Owns(partition) => self.subscription.1.push(partition),
            GuestRequest::Transactional(GuestTransaction::Of { id, producer }) => {
                self.transaction = Some((id, producer));
            }
            GuestRequest::Transactional(GuestTransaction::Version2) => self.version_2 = true,
            GuestRequest::Transactional(GuestTransaction::Partition(partition)) => self.joins.push(partition),
            _ => {}
        }
        Some(())
    }

    fn add_records(&mut self, client: NodeId, records: GuestRecords) -> Option<()> {
        let GuestRecords { partition, first, count, key, producer, sequence } = records;
        let index = self.batches.iter().position(|batch| batch.partition == partition);
        let begin = index.map_or(0, |index| self.batches[index].records.len() as u32);
        if count == 0 || count > MAX_RECORDS_PER_SEND - begin {
            return None;
        }
        let records = (0..count).map(|nth| Record {
            stamp: BatchHeader::of(producer, sequence, (begin + nth) as u16),
            ..Record::new(key, client, first.wrapping_add(nth))
        });
        match index {
            Some(index) => self.batches[index].records.extend(records),
            None => self.batches.push(ProduceBatch { partition, records: records.collect() }),
        }
        Some(())
    }

    /// Returns `None` if a required fragment is missing.
    fn build(&mut self, last: GuestRequest) -> Option<Message> {
        let fetcher = Fetcher::Consumer;
        Some(match last {
            GuestRequest::Produce { acks, timeout } => {
                let mut batches = take(&mut self.batches);
                let id = self.transaction.take().map(|(id, _)| id);
                if id.is_some() {
                    let marks = RecordAttributes::in_transaction(!take(&mut self.version_2));
                    batches
                        .iter_mut()
                        .flat_map(|batch| &mut batch.records)
                        .for_each(|record| record.marks = marks);
                }
                Message::ProduceRequest(ProduceRequest::external(acks, timeout, id, batches))
            }
            GuestRequest::Fetch { committed } => {
                Message::FetchRequest(FetchRequest::immediate(committed, take(&mut self.positions)))
            }
            GuestRequest::Metadata => Message::MetadataRequest,
            GuestRequest::InitProducerId => Message::InitProducerIdRequest,
            GuestRequest::EpochEnd { partition, epoch: leader_epoch, current: current_leader_epoch } => {
                let partitions =
                    vec![OffsetForLeaderPartition { partition, current_leader_epoch, leader_epoch }];
                Message::OffsetForLeaderEpochRequest(OffsetForLeaderEpochRequest { fetcher, partitions })
            }
            GuestRequest::ListOffsets { partition, offset } => {
                let request = ListOffsetsRequest { fetcher, partition, current_leader_epoch: None, offset };
                Message::ListOffsetsRequest(request)
            }
            GuestRequest::FindCoordinator(group) => GroupMessage::FindCoordinatorRequest(group).into(),
            GuestRequest::OffsetFetch => self.offset_fetch(None),
            GuestRequest::OffsetFetchAt { epoch } => self.offset_fetch(Some((self.member.1, epoch))),
            GuestRequest::OffsetCommit { generation } => {
                GroupMessage::OffsetCommitRequest(self.commit(generation)).into()
            }
            GuestRequest::Transactional(last) => self.of_transaction(last)?,
            _ => self.of_member(last)?.into(),
        })
    }

    fn of_member(&mut self, last: GuestRequest) -> Option<GroupMessage> {
        let (group, member) = self.member;
        let instance = self.instance.take();
        Some(match last {
            GuestRequest::JoinGroup { session_timeout, rebalance_timeout, strategies } => {
                let (topics, owned) = take(&mut self.subscription);
                let subscription = Subscription { topics, owned, generation: 0 };
                GroupMessage::JoinGroupRequest(JoinGroupRequest {
                    group,
                    member,
                    instance,
                    session_timeout,
                    rebalance_timeout,
                    protocols: strategies
                        .into_iter()
                        .flatten()
                        .map(|strategy| (strategy, subscription.clone()))
                        .collect(),
                    requires_known_member: true,
                })
            }
            GuestRequest::SyncGroup { generation } => {
                let assignments = take(&mut self.assignments);
                let request = SyncGroupRequest { group, generation, member, instance, assignments };
                GroupMessage::SyncGroupRequest(request)
            }
            GuestRequest::Heartbeat { generation } => {
                GroupMessage::HeartbeatRequest(HeartbeatRequest { group, generation, member, instance })
            }
            GuestRequest::LeaveGroup => {
                GroupMessage::LeaveGroupRequest(LeaveGroupRequest { group, member, instance })
            }
            GuestRequest::ConsumerGroupHeartbeat(heartbeat) => {
                let GuestHeartbeat { epoch, rebalance_timeout, assignor, tells_topics, tells_owned } =
                    heartbeat;
                let (topics, owned) = take(&mut self.subscription);
                GroupMessage::ConsumerGroupHeartbeatRequest(ConsumerGroupHeartbeatRequest {
                    group,
                    member,
                    epoch,
                    instance,
                    rebalance_timeout,
                    topics: tells_topics.then_some(topics),
                    assignor,
                    owned: tells_owned.then_some(owned),
                })
            }
            _ => return None,
        })
    }

    fn commit(&mut self, generation: Option<u32>) -> OffsetCommitRequest {
        let (group, member) = self.member;
        let instance = self.instance.take();
        let offsets = take(&mut self.offsets);
        OffsetCommitRequest { group, generation, member, instance, offsets, ..Default::default() }
    }

    fn offset_fetch(&mut self, member: Option<(Text, u32)>) -> Message {
        let partitions = take(&mut self.offsets).into_iter().map(|(partition, _)| partition).collect();
        GroupMessage::OffsetFetchRequest(OffsetFetchRequest { group: self.member.0, member, partitions })
            .into()
    }

    fn of_transaction(&mut self, last: GuestTransaction) -> Option<Message> {
        if let GuestTransaction::FindCoordinator(id) = last {
            return Some(TransactionMessage::FindCoordinatorRequest(id).into());
        }
        let (id, producer) = self.transaction.take()?;
        let message = match last {
            GuestTransaction::InitProducerId { timeout } => {
                let producer = Some(producer).filter(|producer| producer.is_some());
                TransactionMessage::InitProducerIdRequest(InitTransactionsRequest { id, timeout, producer })
            }
            GuestTransaction::AddPartitionsToTxn => {
                let partitions = take(&mut self.joins);
                let request = AddPartitionsToTxnRequest { id, producer, verify_only: false, partitions };
                TransactionMessage::AddPartitionsToTxnRequest(request)
            }
            GuestTransaction::AddOffsetsToTxn(group) => {
                TransactionMessage::AddOffsetsToTxnRequest(AddOffsetsToTxnRequest { id, producer, group })
            }
            GuestTransaction::TxnOffsetCommit { generation } => {
                let commit = self.commit(generation);
                let same_epoch = Rare(!take(&mut self.version_2));
                let request = TxnOffsetCommitRequest { commit, id, producer, same_epoch };
                return Some(GroupMessage::TxnOffsetCommitRequest(request).into());
            }
            GuestTransaction::EndTxn { commit } => {
                let same_epoch = Rare(!take(&mut self.version_2));
                TransactionMessage::EndTxnRequest(EndTxnRequest { id, producer, commit, same_epoch })
            }
            _ => return None,
        };
        Some(message.into())
    }
}
