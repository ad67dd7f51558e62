//! Random retention settings of a few seconds, so that every fault is tested against logs that are being trimmed,
//! compacted or tiered.

use crate::rng::SearchRng;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::Genesis;

/// Configures short segments that are either deleted after a few seconds or compacted.
pub(crate) fn draw(genesis: &mut Genesis, rng: &mut SearchRng) {
    let settings = &mut genesis.settings;
    settings.log_segment_records = rng.pick(&[1, 2, 5, 20]).unwrap_or(5);
    settings.log_retention_check_interval = Span::millis(rng.pick(&[200, 1000, 3000]).unwrap_or(1000));
    settings.log_cleaner_backoff = Span::millis(rng.pick(&[100, 1000, 3000]).unwrap_or(1000));
    if rng.percent(30) {
        settings.log_roll = u64::from(rng.between(200, 3000));
    }
    for topic in &mut genesis.topics {
        let mut set = |key, value: u32| topic.logs.set(key, Some(u64::from(value)));
        let policy = rng.pick(&[0, 1, 1, 2]).unwrap_or(1);
        set(TopicConfig::CleanupPolicy, policy);
        set(TopicConfig::MinCleanableDirtyRatio, rng.pick(&[0, 10, 50]).unwrap_or(50));
        set(TopicConfig::DeleteRetentionMs, rng.pick(&[0, 1000, 10_000]).unwrap_or(1000));
        if rng.percent(30) {
            let lag = rng.between(100, 5000);
            set(TopicConfig::MinCompactionLagMs, lag);
            set(TopicConfig::MaxCompactionLagMs, 2 * lag);
        }
        if policy != 1 && rng.percent(70) {
            set(TopicConfig::RetentionMs, rng.between(500, 20_000));
        }
        if policy != 1 && rng.percent(50) {
            set(TopicConfig::RetentionBytes, rng.between(0, 99));
        }
    }
    for producer in &mut genesis.producers {
        producer.keys = rng.pick(&[1, 3, 10]).unwrap_or(3);
    }
}

/// Configures short segments that are uploaded and leave the disks within seconds. Most are then kept for the whole run.
pub(crate) fn draw_tiers(genesis: &mut Genesis, rng: &mut SearchRng) {
    let settings = &mut genesis.settings;
    settings.remote_log_storage_system_enable = true;
    settings.remote_log_manager_task_interval = Span::millis(rng.pick(&[200, 1000, 3000]).unwrap_or(1000));
    settings.log_segment_records = rng.pick(&[1, 2, 5, 20]).unwrap_or(5);
    settings.log_retention_check_interval = Span::millis(rng.pick(&[200, 1000, 3000]).unwrap_or(1000));
    if rng.percent(30) {
        settings.log_roll = u64::from(rng.between(200, 3000));
    }
    for topic in &mut genesis.topics {
        let mut set = |key, value: u32| topic.logs.set(key, Some(u64::from(value)));
        set(TopicConfig::RemoteStorageEnable, 1);
        set(TopicConfig::LocalRetentionMs, rng.between(0, 3000));
        if rng.percent(25) {
            set(TopicConfig::RetentionMs, rng.between(3000, 20_000));
        }
        if rng.percent(40) {
            set(TopicConfig::LocalRetentionBytes, rng.between(0, 20));
            if rng.percent(40) {
                set(TopicConfig::RetentionBytes, rng.between(20, 200));
            }
        }
    }
}
