//! Random record sizes and bursts, so that faults are also tested against logs that hold series of records.

use crate::rng::SearchRng;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::sizes::BATCH_HEADER_BYTES;
use kraftscope_core::world::genesis::Genesis;

/// Enough for a record of the largest drawn size.
const BYTES_PER_RECORD: u32 = 150;

/// Gives the records of one run in eight a real size, and scales the size limits that were drawn as record counts.
pub(crate) fn draw(genesis: &mut Genesis, rng: &mut SearchRng) {
    if rng.between(1, 8) != 1 {
        return;
    }
    let settings = &mut genesis.settings;
    settings.record_bytes = rng.pick(&[1, 40, 100]).unwrap_or(100);
    let bytes = |records: u32| BATCH_HEADER_BYTES + records * BYTES_PER_RECORD;
    for limit in [
        &mut settings.batch_records,
        &mut settings.replica_fetch_max_records,
        &mut settings.max_partition_fetch_records,
        &mut settings.controller_quorum_fetch_snapshot_max_records,
        &mut settings.metadata_log_max_records_between_snapshots,
        &mut settings.metadata_max_retention_records,
    ] {
        *limit = bytes(*limit);
    }
    if settings.log_segment_records > 0 {
        settings.log_segment_records = bytes(settings.log_segment_records).max(settings.batch_records);
    }
    for topic in &mut genesis.topics {
        for key in [TopicConfig::RetentionBytes, TopicConfig::LocalRetentionBytes] {
            let retention = topic.logs.get(key);
            topic.logs.set(key, retention.map(|records| bytes(records as u32).into()));
        }
    }
    // A fetch carries at least one batch, so a burst that fits into one cannot outpace the followers.
    let max = (settings.batch_records / BYTES_PER_RECORD).min(5);
    for producer in genesis.producers.iter_mut().filter(|producer| producer.reads.is_none()) {
        producer.burst = Some(rng.between(1, max));
    }
}
