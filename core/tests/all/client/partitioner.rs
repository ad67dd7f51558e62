//! Choosing the partition for a record.

use kraftscope_core::client::accumulator::{ProducerRecord, RecordAccumulator};
use kraftscope_core::client::metadata::Metadata;
use kraftscope_core::client::murmur2::{partition_for_key, to_positive};
use kraftscope_core::client::partitioner::{BuiltInPartitioner, LoadStats, PartitionerContext};
use kraftscope_core::config::{Racks, Settings};
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeList, Text, TopicId, TopicPartition};
use kraftscope_core::node::Out;
use kraftscope_core::record::Record;
use kraftscope_core::time::Time;
use kraftscope_core::wire::{MetadataResponse, PartitionMetadata};
use std::collections::BTreeSet;

const TOPIC: TopicId = TopicId(0);

/// Metadata for one topic, given each partition's leader (0 for none).
fn metadata(leaders: &[u16]) -> Metadata {
    let mut metadata = Metadata::new(NodeList::brokers(&[1, 2, 3]), Vec::new());
    let partitions = leaders.iter().zip(0..).map(|(&leader, partition)| PartitionMetadata {
        partition: TopicPartition { topic: TOPIC, partition },
        leader: (leader > 0).then_some(NodeId::broker(leader)),
        leader_epoch: Some(LeaderEpoch(0)),
    });
    let response = MetadataResponse {
        brokers: NodeList::brokers(&[1, 2, 3]).into(),
        topics: vec![(TOPIC, Text::new("orders").expect("short"))],
        partitions: partitions.collect(),
    };
    metadata.update(&response, &Settings::default(), Time::ZERO, &mut Out::new(1));
    metadata
}

fn record(key: &str) -> ProducerRecord {
    let key = Text::new(key).expect("short");
    let record = Record::new(key, NodeId::producer(1), 0);
    ProducerRecord { topic: TOPIC, partition: None, record }
}

/// Appends `count` records and returns their partitions.
fn append(
    accumulator: &mut RecordAccumulator,
    metadata: &Metadata,
    settings: &Settings,
    count: u32,
) -> Vec<u16> {
    let mut out = Out::new(3);
    (0..count)
        .map(|_| {
            accumulator.try_append((record(""), 0), metadata, settings, Time::ZERO, &mut out).0.partition
        })
        .collect()
}

fn choice<'a>(metadata: &'a Metadata, settings: &'a Settings) -> PartitionerContext<'a> {
    PartitionerContext { topic: TOPIC, metadata, settings, producer: NodeId::producer(1) }
}

/// How often each of three partitions is chosen in 8000 draws.
fn spread(partitioner: &BuiltInPartitioner, metadata: &Metadata) -> [u32; 3] {
    spread_with(partitioner, metadata, &Settings::default())
}

fn spread_with(partitioner: &BuiltInPartitioner, metadata: &Metadata, settings: &Settings) -> [u32; 3] {
    let mut out = Out::new(5);
    let mut counts = [0; 3];
    for _ in 0..8000 {
        let mut fresh = BuiltInPartitioner { sticky: None, produced: 0, load: partitioner.load.clone() };
        counts[usize::from(fresh.current(choice(metadata, settings), &mut out))] += 1;
    }
    counts
}

/// Source: `BuiltInPartitioner.updatePartitionLoadStats`.
#[test]
fn there_are_no_weights_for_equal_queues_or_fewer_than_two() {
    assert_eq!(LoadStats::of([(0, 2), (1, 2)].into_iter(), 2), None);
    assert_eq!(LoadStats::of([(0, 7)].into_iter(), 1), None);
    assert_eq!(LoadStats::of([].into_iter(), 3), None);
}

/// Source: `BuiltInPartitionerTest.adaptivePartitionsTest`.
#[test]
fn shorter_queues_get_more_records() {
    let load = LoadStats::of([(0, 0), (1, 3), (2, 1)].into_iter(), 3);
    let partitioner = BuiltInPartitioner { load, ..BuiltInPartitioner::default() };
    let [a, b, c] = spread(&partitioner, &metadata(&[1, 2, 3]));
    assert!(
        (3800..4200).contains(&a) && (900..1100).contains(&b) && (2800..3200).contains(&c),
        "{a} {b} {c}"
    );
}

/// Source: KIP-1123, `BuiltInPartitioner.createPartitionLoadStatsForThisRackIfNeeded`.
#[test]
fn a_rack_aware_producer_weighs_only_the_queues_in_its_rack() {
    let racks = |text| Racks::parse(text).expect("racks");
    let settings = Settings {
        partitioner_rack_aware: true,
        broker_rack: racks("a,b,a"),
        client_rack: racks("a"),
        ..Settings::default()
    };
    let load = LoadStats::of([(0, 5), (1, 0), (2, 3)].into_iter(), 3);
    let partitioner = BuiltInPartitioner { load, ..BuiltInPartitioner::default() };
    let [a, b, c] = spread_with(&partitioner, &metadata(&[1, 2, 3]), &settings);
    assert!((1850..2150).contains(&a) && b == 0 && (5850..6150).contains(&c), "{a} {b} {c}");
    let [a, b, c] = spread_with(&partitioner, &metadata(&[2, 2, 2]), &settings);
    assert!(a > 0 && b > c && c > a, "no partition has a leader in the producer's rack: {a} {b} {c}");
}

/// Source: `BuiltInPartitionerTest.unavailablePartitionsTest`.
#[test]
fn without_weights_all_partitions_with_a_leader_are_equally_likely() {
    let [a, b, c] = spread(&BuiltInPartitioner::default(), &metadata(&[1, 0, 3]));
    assert!((3800..4200).contains(&a) && b == 0 && (3800..4200).contains(&c), "{a} {b} {c}");
}

/// Source: `BuiltInPartitioner.nextPartition`.
#[test]
fn without_any_leader_all_partitions_are_equally_likely() {
    let [a, b, c] = spread(&BuiltInPartitioner::default(), &metadata(&[0, 0, 0]));
    assert!(a > 2400 && b > 2400 && c > 2400, "{a} {b} {c}");
}

/// Source: KIP-794: the switch is deferred while the last batch can still grow, up to twice `batch.size`.
#[test]
fn a_deferred_switch_is_forced_at_twice_the_batch_size() {
    let metadata = metadata(&[1, 2, 3]);
    let settings = Settings { batch_records: 4, ..Settings::default() };
    let mut out = Out::new(3);
    let mut partitioner = BuiltInPartitioner { sticky: Some(1), ..BuiltInPartitioner::default() };
    let switched: Vec<_> =
        (0..8).map(|_| partitioner.maybe_switch(1, false, choice(&metadata, &settings), &mut out)).collect();
    assert_eq!(switched, [false, false, false, false, false, false, false, true]);
}

/// Source: `RecordAccumulator.partitionChanged`: once the batch has been sent, there is no open batch for the next
/// record.
#[test]
fn a_deferred_switch_happens_once_the_batch_is_drained() {
    let metadata = metadata(&[1, 0, 0]);
    let settings = Settings { batch_records: 4, ..Settings::default() };
    let mut accumulator = RecordAccumulator::default();
    append(&mut accumulator, &metadata, &settings, 3);
    accumulator.drain_up_to((NodeId::broker(1), u32::MAX), &metadata, &BTreeSet::new(), None, Time::ZERO);
    append(&mut accumulator, &metadata, &settings, 3);
    let produced = |accumulator: &RecordAccumulator| accumulator.partitioners[&TOPIC].produced;
    assert_eq!(produced(&accumulator), 6, "a batch that grows keeps the partition");
    accumulator.drain_up_to((NodeId::broker(1), u32::MAX), &metadata, &BTreeSet::new(), None, Time::ZERO);
    append(&mut accumulator, &metadata, &settings, 1);
    assert_eq!(produced(&accumulator), 1, "the switch reset the count");
}

/// Source: `RecordAccumulator.partitionReady`: there are no weights until every partition has a queue.
#[test]
fn queues_are_weighted_once_every_partition_has_one() {
    let metadata = metadata(&[1, 2, 3]);
    let settings = Settings { batch_records: 1, ..Settings::default() };
    let mut accumulator = RecordAccumulator::default();
    append(&mut accumulator, &metadata, &settings, 1);
    accumulator.ready(&metadata, &BTreeSet::new(), &settings, Time::ZERO);
    assert_eq!(accumulator.partitioners[&TOPIC].load, None);
    for partition in [0, 0, 1, 2, 2, 2] {
        let what = ProducerRecord { partition: Some(partition), ..record("") };
        accumulator.try_append((what, 0), &metadata, &settings, Time::ZERO, &mut Out::new(1));
    }
    accumulator.ready(&metadata, &BTreeSet::new(), &settings, Time::ZERO);
    assert!(accumulator.partitioners[&TOPIC].load.is_some());
    let off = Settings { partitioner_adaptive_partitioning_enable: false, ..settings };
    accumulator.ready(&metadata, &BTreeSet::new(), &off, Time::ZERO);
    assert_eq!(accumulator.partitioners[&TOPIC].load, None, "partitioner.adaptive.partitioning.enable=false");
}

/// Source: `Utils.toPositive`: `number & 0x7fffffff`, not the absolute value.
#[test]
fn the_sign_bit_is_dropped() {
    assert_eq!([0, 1, -1, i32::MIN, i32::MAX].map(to_positive), [0, 1, 0x7fff_ffff, 0, 0x7fff_ffff]);
}

/// A topic without partitions is rejected earlier, but the hash must still not divide by zero.
#[test]
fn a_topic_without_partitions_yields_partition_zero() {
    assert_eq!(partition_for_key(b"abc", 0), 0);
}
