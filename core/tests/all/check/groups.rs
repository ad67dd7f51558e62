//! G1 to G4: the assignments of group members and the offsets at which they resume.

use super::harness::{Harness, ORDERS, broker};
use kraftscope_core::client::{Consumer, ConsumerSpec};
use kraftscope_core::group::coordinator::groups::Members;
use kraftscope_core::id::{NodeId, Offset, Text, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::world::genesis::Genesis;

const CONSUMER: NodeId = NodeId::consumer(1);
const OTHER: NodeId = NodeId::consumer(2);

fn group() -> Text {
    Text::new("billing").expect("a short name")
}

/// A cluster with two consumers in a group.
fn harness() -> Harness {
    let mut genesis = Genesis::default();
    let group = Some(group());
    genesis.consumers = vec![ConsumerSpec { group, ..genesis.consumers[0].clone() }; 2];
    Harness::of(genesis)
}

/// Assigns the partition to the consumer in generation 9.
fn assigned(harness: &mut Harness, consumer: NodeId) -> Vec<&'static str> {
    member(harness, consumer).positions.remove(&ORDERS);
    if let Some(membership) = &mut member(harness, consumer).membership {
        membership.epoch = 9;
    }
    harness.look(consumer, vec![Note::PartitionAssigned { group: group(), partition: ORDERS, epoch: 9 }])
}

/// The consumer learns that its group has committed this offset and resumes there.
fn begins(harness: &mut Harness, consumer: NodeId, offset: Offset) -> Vec<&'static str> {
    let member = member(harness, consumer);
    member.positions.get_or_insert_with(ORDERS, Default::default).seek(offset, None);
    if let Some(membership) = &mut member.membership {
        membership.committed.insert(ORDERS, offset);
    }
    harness.look(consumer, vec![])
}

fn member(harness: &mut Harness, consumer: NodeId) -> &mut Consumer {
    let Process::Consumer(consumer) = harness.process(consumer) else { panic!("not a consumer") };
    consumer
}

fn consumed(to: u64) -> Note {
    Note::RecordsConsumed { partition: ORDERS, from: Offset(0), to: Offset(to) }
}

fn committed(to: u64) -> Note {
    Note::OffsetCommitted { group: group(), partition: ORDERS, offset: Offset(to) }
}

/// Source: KIP-62: within a group, each partition has one consumer.
#[test]
fn g1_detects_a_partition_owned_by_two_members() {
    let mut harness = harness();
    let shards = &mut harness.broker(2).groups.shards;
    let groups = shards.values_mut().flat_map(|shard| shard.groups.values_mut());
    let Some(Members::Classic(group)) = groups.map(|group| &mut group.members).next() else {
        panic!("not a classic group")
    };
    let all = (0..3).map(|partition| TopicPartition { partition, ..ORDERS }).collect::<Vec<_>>();
    group.members.values_mut().for_each(|member| member.assignment.clone_from(&all));
    assert_eq!(harness.look(broker(2), vec![]), ["G1"]);
}

/// Source: KIP-62, KIP-848: within a generation or a target assignment, each partition is assigned to one member.
#[test]
fn g2_detects_a_partition_assigned_to_two_members_in_one_generation() {
    let mut harness = harness();
    assert!(assigned(&mut harness, CONSUMER).is_empty());
    assert!(assigned(&mut harness, CONSUMER).is_empty());
    assert_eq!(assigned(&mut harness, OTHER), ["G2"]);
}

/// Source: `OffsetMetadataManager`: a commit is acknowledged only once it is durable.
#[test]
fn g3_detects_a_member_that_starts_before_the_committed_offset() {
    let mut harness = harness();
    assert!(assigned(&mut harness, CONSUMER).is_empty());
    assert!(harness.look(CONSUMER, vec![consumed(7), committed(7)]).is_empty());
    assert!(begins(&mut harness, CONSUMER, Offset(7)).is_empty());
    assigned(&mut harness, OTHER);
    assert_eq!(begins(&mut harness, OTHER, Offset(6)), ["G3"]);
}

/// Source: Jepsen, poll-skip.
#[test]
fn g4_detects_a_member_that_starts_past_what_its_group_has_read() {
    let mut harness = harness();
    assert!(assigned(&mut harness, CONSUMER).is_empty());
    harness.look(CONSUMER, vec![consumed(700), committed(700)]);
    assert_eq!(begins(&mut harness, CONSUMER, Offset(701)), ["G4"]);
}
