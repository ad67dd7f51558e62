//! Converts an image to and from the records of a snapshot.
//!
//! Invariant: an image rebuilt from its own records equals the original. Every field is destructured here, so a new
//! field does not compile until it is serialized.
//!
//! Source: `MetadataImage.write` and its sub-images, `MetadataDelta.finishSnapshot`.

use super::image::{BrokerRegistration, Image, TopicImage};
use crate::id::{NodeId, TopicId, TopicPartition};
use crate::record::{MetadataRecord, TopicConfig};
use crate::sequence::ProducerId;
use alloc::vec::Vec;

impl Image {
    /// The records that describe the whole image: brokers, topics with their partitions, configs and producer ids.
    pub fn records(&self) -> Vec<MetadataRecord> {
        let Image {
            brokers,
            topics,
            partitions,
            next_producer_id,
            min_insync_replicas,
            unclean_leader_election_enable,
            deleted: _,
        } = self;
        let mut records = Vec::with_capacity(brokers.len() + topics.len() + partitions.len());
        for (&broker, registration) in brokers {
            write_broker(broker, registration, &mut records);
        }
        // Kafka's snapshots omit deleted topics, because its random topic ids are never reused.
        for (&topic, &name) in self.deleted_topics() {
            records.extend([MetadataRecord::Topic { topic, name }, MetadataRecord::RemoveTopic { topic }]);
        }
        for (&topic, TopicImage { name, .. }) in topics {
            records.push(MetadataRecord::Topic { topic, name: *name });
        }
        for (&partition, &registration) in partitions {
            records.push(MetadataRecord::Partition { partition, registration });
        }
        write_configs(None, *min_insync_replicas, *unclean_leader_election_enable, &mut records);
        for (&topic, image) in topics {
            let TopicImage { name: _, min_insync_replicas, unclean_leader_election_enable, logs } = image;
            write_configs(Some(topic), *min_insync_replicas, *unclean_leader_election_enable, &mut records);
            let config = |(key, value)| MetadataRecord::Config { topic: Some(topic), key, value };
            records.extend(logs.iter().map(config));
        }
        if *next_producer_id > ProducerId(0) {
            // The owner of the last block no longer matters (`ProducerIdsImage.write`).
            let (broker, broker_epoch) = Default::default();
            records.push(MetadataRecord::ProducerIds {
                broker,
                broker_epoch,
                next_producer_id: *next_producer_id,
            });
        }
        records
    }

    /// Builds an image from these records alone.
    pub fn of(records: &[MetadataRecord]) -> Image {
        let mut image = Image::default();
        for record in records {
            image.apply(record);
        }
        image
    }

    /// The partitions that differ between the two images or exist in only one.
    pub(crate) fn partitions_unlike(&self, other: &Image) -> Vec<TopicPartition> {
        let gone = other.partitions.keys().filter(|id| !self.partitions.contains_key(id));
        let unlike = self.partitions.iter().filter(|(id, mine)| other.partitions.get(id) != Some(mine));
        gone.chain(unlike.map(|(id, _)| id)).copied().collect()
    }
}

fn write_broker(broker: NodeId, registration: &BrokerRegistration, records: &mut Vec<MetadataRecord>) {
    let &BrokerRegistration {
        incarnation,
        broker_epoch,
        fenced,
        in_controlled_shutdown,
        rack,
        directory,
        offline,
    } = registration;
    records.push(MetadataRecord::RegisterBroker {
        broker,
        incarnation,
        broker_epoch,
        fenced,
        rack,
        directory,
    });
    if !offline.is_empty() {
        records.push(MetadataRecord::OfflineLogDirs { broker, offline });
    }
    if in_controlled_shutdown {
        records.push(MetadataRecord::BrokerRegistrationChange {
            broker,
            broker_epoch,
            fenced: None,
            in_controlled_shutdown,
        });
    }
}

fn write_configs(
    topic: Option<TopicId>,
    min_isr: Option<u32>,
    unclean: Option<bool>,
    records: &mut Vec<MetadataRecord>,
) {
    let mut write = |key, value: Option<u64>| {
        records.extend(value.map(|value| MetadataRecord::Config { topic, key, value }));
    };
    write(TopicConfig::MinInsyncReplicas, min_isr.map(u64::from));
    write(TopicConfig::UncleanLeaderElectionEnable, unclean.map(u64::from));
}
