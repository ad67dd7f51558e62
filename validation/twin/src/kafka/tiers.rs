//! Tiered storage: the object store, the cluster that holds `__remote_log_metadata`, and small segments.
//!
//! The simulator does not model the metadata topic, so no fault of a script may reach it. It therefore has a one-node
//! cluster of its own, which the brokers reach without a proxy.
//!
//! The object store is a shared directory behind Kafka's own `LocalTieredStorage`.
//!
//! - Small segments: A topic's `segment.bytes` is passed as `internal.segment.bytes`, because Kafka 4 requires at
//!   least 1 MiB.
//! - Sizes that count records: Each record is padded to a batch of 4 KiB, and the retention sizes and a topic's
//!   `segment.bytes` are converted. The simulator never splits a batch between segments, so a `send` must not cross
//!   the end of one.
//! - The first retention check: It comes after one interval, or after 30 s if that is sooner, as in the simulator.
//!
//! If `remote.log.manager.task.interval.ms` and `log.retention.check.interval.ms` add up to 1.4 s or less, every step
//! also compares each replica's `start`, `local-start`, `uploaded` and leader epoch cache, and the finished remote
//! segments. With longer intervals, these depend on the phases of the timers, and only the script's own conditions are
//! checked. A consumer's log lists the offset and the leader epoch of each record that it read.

use super::config::{Properties, of, record_size};
use super::links::PORT;
use anyhow::Result;
use kraftscope_core::mode::Mode;
use kraftscope_core::replication::tiered::StoreCondition;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::Genesis;
use std::fs;
use std::net::Ipv4Addr;
use std::path::Path;

/// The options with which the metadata topic's node formats its disk.
pub(super) const FORMAT: &str = "--cluster-id=kraftscopeTwinMetadatA";
/// The file from which `ObjectStore.java` reads the store's health.
const HEALTH: &str = "object-store.health";
/// The size of each record, as a batch of its own, if the scenario's sizes count records.
const RECORD: u64 = 4096;
/// The sizes that the twin converts from records to bytes.
const SIZES: [&str; 5] = [
    "segment.bytes",
    "retention.bytes",
    "local.retention.bytes",
    "log.retention.bytes",
    "log.local.retention.bytes",
];
/// The default of `log.initial.task.delay.ms`.
const FIRST_RETENTION_CHECK: Span = Span::secs(30);
/// The default of `log.retention.check.interval.ms`.
const RETENTION_INTERVAL: Span = Span::secs(300);

pub(super) fn is_enabled(genesis: &Genesis) -> bool {
    genesis.settings.remote_log_storage_system_enable
}

fn retention_interval(genesis: &Genesis) -> Span {
    let own =
        genesis.settings.changed().into_iter().find(|(key, _)| *key == "log.retention.check.interval.ms");
    own.and_then(|(_, value)| value.parse().ok()).map_or(RETENTION_INTERVAL, Span::millis)
}

/// The longest that a broker takes to notice an upload and then to delete its own copy.
pub(crate) fn period(genesis: &Genesis) -> Span {
    Span(genesis.settings.remote_log_manager_task_interval.0 + retention_interval(genesis).0)
}

/// Whether a condition waits for a periodic task, whose phase depends on how long a JVM took to start.
pub(crate) fn awaits_task(condition: &str) -> bool {
    condition
        .split(" and ")
        .any(|clause| clause.starts_with("uploaded ") || clause.starts_with("local-start "))
}

fn counts_records(genesis: &Genesis) -> bool {
    is_enabled(genesis) && record_size(genesis).is_none()
}

/// Whether this key is a size in records that [`convert`] turns into bytes.
pub(super) fn is_converted(key: &str, genesis: &Genesis) -> bool {
    counts_records(genesis) && SIZES.contains(&key)
}

/// A setting or a topic config as Kafka needs it. Each size gets a margin of half a record.
pub(crate) fn convert(genesis: &Genesis, key: &str, value: &str) -> (String, String) {
    let records = if is_converted(key, genesis) { value.parse::<u64>().ok() } else { None };
    let bytes = records.map(|records| match key {
        "segment.bytes" => (records * RECORD + RECORD / 2).min(i32::MAX as u64),
        _ => records.saturating_mul(RECORD).saturating_sub(RECORD / 2).min(i64::MAX as u64),
    });
    // From 4.0 on, `segment.bytes` must be at least 1 MiB.
    let is_internal = key == "segment.bytes" && is_enabled(genesis) && genesis.mode == Mode::KRaft;
    let key = if is_internal { "internal.segment.bytes" } else { key };
    (key.to_owned(), bytes.map_or(value.to_owned(), |bytes| bytes.to_string()))
}

/// What a producer needs so that sizes can count records.
pub(super) fn of_producer(genesis: &Genesis) -> Properties {
    match counts_records(genesis) {
        true => of([("batch.size", &0), ("twin.batch-bytes", &RECORD)]),
        false => Properties::new(),
    }
}

/// What a broker needs to use the object store in `folder`, and the metadata topic at `metadata`.
pub(super) fn of_broker(genesis: &Genesis, folder: &Path, metadata: Ipv4Addr) -> Properties {
    of([
        ("remote.log.storage.manager.class.name", &"ObjectStore"),
        ("remote.log.metadata.manager.listener.name", &"PLAINTEXT"),
        ("rsm.config.dir", &folder.display()),
        ("rsm.config.health", &folder.join(HEALTH).display()),
        ("rlmm.config.remote.log.metadata.common.client.bootstrap.servers", &format!("{metadata}:{PORT}")),
        ("rlmm.config.remote.log.metadata.topic.num.partitions", &1),
        ("rlmm.config.remote.log.metadata.topic.replication.factor", &1),
        ("rlmm.config.remote.log.metadata.topic.min.isr", &1),
        // A simulated broker checks retention at its first interval, if that comes sooner.
        ("log.initial.task.delay.ms", &retention_interval(genesis).min(FIRST_RETENTION_CHECK).as_millis()),
    ])
}

/// The properties of the node that holds the metadata topic.
pub(super) fn of_metadata_node(address: Ipv4Addr, disk: &Path) -> Properties {
    let broker = format!("{address}:{PORT}");
    let controller = format!("{address}:{}", PORT + 1);
    of([
        ("node.id", &1),
        ("process.roles", &"broker,controller"),
        ("listeners", &format!("PLAINTEXT://{broker},CONTROLLER://{controller}")),
        ("controller.listener.names", &"CONTROLLER"),
        ("controller.quorum.voters", &format!("1@{controller}")),
        ("log.dirs", &disk.display()),
        ("log.cleaner.dedupe.buffer.size", &4_194_304),
        ("auto.create.topics.enable", &false),
    ])
}

/// Changes the health of the object store in `folder`. A broker never reads half of the change.
pub(super) fn set_health(folder: &Path, condition: StoreCondition) -> Result<()> {
    let text = match condition {
        StoreCondition::Up => "up".to_owned(),
        StoreCondition::Slow(latency) => format!("slow {}", latency.as_millis()),
        StoreCondition::Down => "down".to_owned(),
        StoreCondition::Hanging => "hang".to_owned(),
    };
    let next = folder.join(HEALTH).with_extension("next");
    fs::write(&next, text)?;
    Ok(fs::rename(next, folder.join(HEALTH))?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::scenario::Scenario;

    const TIERED: &str = "set remote.log.storage.system.enable true\n";

    fn converted(lines: &str, key: &str, value: &str) -> String {
        let genesis = Scenario::parse(&format!("{lines}----\n")).expect("a scenario").genesis;
        let (key, value) = convert(&genesis, key, value);
        format!("{key}={value}")
    }

    #[test]
    fn sizes_in_records_become_bytes_with_a_margin() {
        assert_eq!(converted(TIERED, "segment.bytes", "4"), "internal.segment.bytes=18432");
        assert_eq!(converted(TIERED, "local.retention.bytes", "4"), "local.retention.bytes=14336");
        assert_eq!(converted(TIERED, "retention.bytes", "0"), "retention.bytes=0");
        assert_eq!(
            converted(&format!("mode zookeeper\n{TIERED}"), "segment.bytes", "4"),
            "segment.bytes=18432"
        );
    }

    #[test]
    fn a_condition_on_uploads_or_local_deletion_awaits_a_task() {
        assert!(
            awaits_task("acked = 4 and uploaded orders-0 = 3") && awaits_task("local-start orders-0 > 0")
        );
        assert!(!awaits_task("start orders-0 = 3"));
    }

    #[test]
    fn other_values_are_unchanged() {
        assert_eq!(converted(TIERED, "local.retention.bytes", "-2"), "local.retention.bytes=-2");
        assert_eq!(converted(TIERED, "local.retention.ms", "4"), "local.retention.ms=4");
        assert_eq!(converted("", "segment.bytes", "4"), "segment.bytes=4");
        let in_bytes = format!("{TIERED}set kraftscope.record.bytes 100\n");
        assert_eq!(converted(&in_bytes, "segment.bytes", "900"), "internal.segment.bytes=900");
    }
}
