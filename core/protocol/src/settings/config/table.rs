//! The table of all settings. Each row has a field with its type, its default and its defaults in older releases,
//! followed by its key, its group and its other [`Setting`] attributes.
//!
//! Rows are sorted by [`Group`]. The web page and scenario text list settings in this order.
//!
//! Constraints between settings are in [`super::rules`].

use super::setting::{Bound, Group, Kind, Scope, Setting, Type};
use super::value::Field;
use super::{
    Acks, CleanupPolicy, EnableIdempotence, ExplicitDefaults, GroupProtocol, IsolationLevel, OffsetReset,
    Racks, ReadMode, ReplicaSelector, Semantics, Strategy, ThrottledRate, TimestampType,
};
use crate::mode::ReplicationPlane;
use crate::release::Release;
use crate::rule::Rule;
use crate::switches::Features;
use crate::time::Span;
use serde::{Deserialize, Serialize};

/// The value that means "no limit" for retention and compaction lag. Kafka writes -1 or `Long.MAX_VALUE`.
pub const UNLIMITED: u64 = i32::MAX as u64;

/// The value of a local retention limit that means "the same as the total limit". Kafka writes -2.
pub const SAME_AS_TOTAL: u64 = UNLIMITED - 1;

/// The largest `LONG` limit of a log: 31,000 years in milliseconds, or a petabyte.
pub const MAX_LONG: u64 = 1_000_000_000_000_000;

/// The limit that a value sets: `u64::MAX` for [`UNLIMITED`].
pub const fn long_limit(value: u64) -> u64 {
    if value == UNLIMITED { u64::MAX } else { value }
}

/// The largest value of a setting. All but the `LONG` limits of logs end at the largest `INT`: 24.8 days, or a count of
/// about two billion.
const fn max_of(kafka_type: Type, scope: Scope) -> u64 {
    if matches!((kafka_type, scope), (Type::Long, Scope::Topic)) { MAX_LONG } else { UNLIMITED }
}

macro_rules! settings {
    ($(
        $(#[$doc:meta])*
        $field:ident: $type:ty = $default:expr $(, before $since:ident $old:expr)?;
            $key:literal $group:ident $kafka_type:ident $kind:ident $min:literal.. $bound:ident $scope:ident $source:literal;
    )*) => {
        /// Every setting of a run. Each field is named after Kafka's key, with underscores for dots and without the
        /// unit.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
        pub struct Settings {
            /// The release being simulated.
            pub release: Release,
            /// The switches of that release.
            pub features: Features,
            /// Which kraftscope's behaviour the run has. This has no key; see [`Settings::set_semantics`].
            pub semantics: Semantics,
            /// How partitions are replicated. This has no key; it follows from the cluster's mode.
            pub replication: ReplicationPlane,
            /// Which settings were set to their default by name, where that differs from leaving them unset.
            pub explicit_defaults: ExplicitDefaults,
            /// A student's rule that replaces one of Kafka's. This has no key; a scenario's `rule` line sets it.
            pub rule: Option<Rule>,
            $(
                #[doc = concat!("`", $key, "`.")]
                $(#[$doc])*
                pub $field: $type,
            )*
        }

        impl Settings {
            /// Kafka's defaults in this release.
            pub const fn of(release: Release) -> Settings {
                Settings {
                    release,
                    features: release.features(),
                    semantics: Semantics::Current,
                    replication: ReplicationPlane::Isr,
                    explicit_defaults: ExplicitDefaults::NONE,
                    rule: None,
                    $($field: settings!(@default release, $default $(, $since $old)?),)*
                }
            }
        }

        static ROWS: &[Setting] = &[$(
            Setting {
                key: $key,
                kind: Kind::$kind,
                kafka_type: Type::$kafka_type,
                min: $min,
                max: max_of(Type::$kafka_type, Scope::$scope),
                bound: Bound::$bound,
                group: Group::$group,
                scope: Scope::$scope,
                source: $source,
                read: |settings| settings.$field.read(Kind::$kind),
                write: |settings, value| settings.$field.write(Kind::$kind, value),
            },
        )*];
    };
    (@default $release:ident, $default:expr) => { $default };
    (@default $release:ident, $default:expr, $since:ident $old:expr) => {
        if $release.is_before(Release::$since) { $old } else { $default }
    };
}

settings! {
    // The metadata quorum.
    /// Randomized in `[base, 2 * base)`.
    controller_quorum_election_timeout: Span = Span::millis(1000);
        "controller.quorum.election.timeout.ms" Quorum Int Millis 1.. Simulator Static "QuorumConfig";
    /// No jitter.
    controller_quorum_fetch_timeout: Span = Span::millis(2000);
        "controller.quorum.fetch.timeout.ms" Quorum Int Millis 1.. Simulator Static "QuorumConfig";
    controller_quorum_election_backoff_max: Span = Span::millis(1000);
        "controller.quorum.election.backoff.max.ms" Quorum Int Millis 0.. Kafka Static "QuorumConfig";
    controller_quorum_append_linger: Span = Span::millis(25);
        "controller.quorum.append.linger.ms" Quorum Int Millis 0.. Kafka Static "QuorumConfig";
    controller_quorum_request_timeout: Span = Span::millis(2000);
        "controller.quorum.request.timeout.ms" Quorum Int Millis 1.. Simulator Static "QuorumConfig";
    controller_quorum_retry_backoff: Span = Span::millis(20);
        "controller.quorum.retry.backoff.ms" Quorum Int Millis 0.. Kafka Static "QuorumConfig";
    /// From 4.2 (KIP-853).
    controller_quorum_auto_join_enable: bool = false;
        "controller.quorum.auto.join.enable" Quorum Boolean Bool 0.. Kafka Static "QuorumConfig";
    /// 0 disables NoOpRecords.
    metadata_max_idle_interval: Span = Span::millis(500);
        "metadata.max.idle.interval.ms" Quorum Int Millis 0.. Kafka Static "MetadataLogConfig";
    /// The maximum size of a snapshot chunk.
    controller_quorum_fetch_snapshot_max_records: u32 = 1000;
        "controller.quorum.fetch.snapshot.max.bytes" Quorum Int Records 1.. Kafka Static "QuorumConfig";
    /// The size of the committed records that triggers a snapshot.
    metadata_log_max_records_between_snapshots: u32 = 4000;
        "metadata.log.max.record.bytes.between.snapshots" Quorum Long Records 1.. Kafka Static "MetadataLogConfig";
    /// 0 disables time-based snapshots.
    metadata_log_max_snapshot_interval: Span = Span::secs(3600);
        "metadata.log.max.snapshot.interval.ms" Quorum Long Millis 0.. Kafka Static "MetadataLogConfig";
    /// The size that the log and snapshots retain in total.
    metadata_max_retention_records: u32 = 20_000;
        "metadata.max.retention.bytes" Quorum Long Records 0.. Simulator Static "MetadataLogConfig";

    // The active controller.
    broker_session_timeout: Span = Span::millis(9000);
        "broker.session.timeout.ms" Controller Int Millis 1.. Simulator Static "KRaftConfigs";
    auto_leader_rebalance_enable: bool = true;
        "auto.leader.rebalance.enable" Controller Boolean Bool 0.. Kafka Static "ReplicationConfigs";
    leader_imbalance_check_interval: Span = Span::secs(300);
        "leader.imbalance.check.interval.seconds" Controller Long Seconds 1.. Kafka Static "ReplicationConfigs";
    /// In ZooKeeper mode, a broker is rebalanced only if it fails to lead more than this percentage of its preferred
    /// partitions.
    leader_imbalance_per_broker_percentage: u32 = 10;
        "leader.imbalance.per.broker.percentage" Controller Int Count 0.. Simulator Static "ReplicationConfigs";
    /// The time that a controller's single thread spends per partition: on each ZooKeeper response, or in KRaft on each
    /// partition that an event changes.
    controller_partition: Span = Span::micros(10);
        "kraftscope.controller.partition.us" Controller Long Micros 0.. Simulator Static "kraftscope";
    /// Topics may override it.
    unclean_leader_election_enable: bool = false, before V1_1 true;
        "unclean.leader.election.enable" Controller Boolean Bool 0.. Kafka Topic "ReplicationConfigs";
    unclean_leader_election_interval: Span = Span::secs(300);
        "unclean.leader.election.interval.ms" Controller Long Millis 1.. Kafka Static "ReplicationConfigs";

    // Brokers.
    broker_heartbeat_interval: Span = Span::millis(2000);
        "broker.heartbeat.interval.ms" Broker Int Millis 1.. Simulator Static "KRaftConfigs";
    initial_broker_registration_timeout: Span = Span::millis(60_000);
        "initial.broker.registration.timeout.ms" Broker Int Millis 1.. Simulator Static "KRaftConfigs";
    controlled_shutdown_enable: bool = true;
        "controlled.shutdown.enable" Broker Boolean Bool 0.. Kafka Static "ServerConfigs";
    /// How long a broker takes to apply each partition update: a record of the metadata log in KRaft, an entry
    /// of LeaderAndIsr, UpdateMetadata or StopReplica with ZooKeeper.
    broker_partition: Span = Span::micros(10);
        "kraftscope.broker.partition.us" Broker Long Micros 0.. Simulator Static "kraftscope";
    /// The rack of each broker.
    broker_rack: Racks = Racks::NONE;
        "broker.rack" Broker String Racks 0.. Simulator Static "ServerConfigs";
    /// Whether a real client's Metadata request creates a missing topic.
    auto_create_topics_enable: bool = true;
        "auto.create.topics.enable" Broker Boolean Bool 0.. Kafka Static "ServerLogConfigs";
    /// The partition count of a topic that a real client creates without giving one.
    num_partitions: u32 = 1;
        "num.partitions" Broker Int Count 1.. Kafka Static "ServerLogConfigs";
    /// The same for the replication factor; see [`Settings::topic_replication_factor`]. Kafka's default is 1.
    default_replication_factor: u32 = 3;
        "default.replication.factor" Broker Int Count 1.. Simulator Static "ReplicationConfigs";
    /// The number of connections that a broker accepts from real clients. Kafka has no limit by default.
    max_connections: u32 = 1000;
        "max.connections" Broker Int Count 0.. Kafka Static "SocketServerConfigs";

    // Replication and logs. The `kafkaraft` keys configure the Raft group of each partition and are not Kafka's.
    /// Topics may override it.
    min_insync_replicas: u32 = 1;
        "min.insync.replicas" Replication Int Count 1.. Kafka Topic "ServerLogConfigs";
    /// How long a follower may lag before its leader drops it from the ISR (KIP-537, 2.5).
    replica_lag_time_max: Span = Span::millis(30_000), before V2_5 Span::millis(10_000);
        "replica.lag.time.max.ms" Replication Long Millis 1.. Simulator Static "ReplicationConfigs";
    replica_fetch_wait_max: Span = Span::millis(500);
        "replica.fetch.wait.max.ms" Replication Int Millis 1.. Simulator Static "ReplicationConfigs";
    replica_fetch_min_bytes: u32 = 1;
        "replica.fetch.min.bytes" Replication Int Records 0.. Simulator Static "ReplicationConfigs";
    /// The bytes per second that a leader sends to out-of-sync followers (KIP-73).
    leader_replication_throttled_rate: ThrottledRate = ThrottledRate::NONE;
        "leader.replication.throttled.rate" Replication Long Records 0.. Kafka Static "QuotaConfig";
    /// The bytes per second that a broker fetches for its out-of-sync replicas (KIP-73).
    follower_replication_throttled_rate: ThrottledRate = ThrottledRate::NONE;
        "follower.replication.throttled.rate" Replication Long Records 0.. Kafka Static "QuotaConfig";
    /// The maximum size per partition in a follower's fetch.
    replica_fetch_max_records: u32 = 100;
        "replica.fetch.max.bytes" Replication Int Records 1.. Simulator Static "ReplicationConfigs";
    replica_fetch_response_max_bytes: u32 = 10 << 20;
        "replica.fetch.response.max.bytes" Replication Int Records 1.. Simulator Static "ReplicationConfigs";
    /// From 2.4.
    replica_selector: ReplicaSelector = ReplicaSelector::None;
        "replica.selector.class" Replication String ReplicaSelector 0.. Kafka Static "ReplicationConfigs";
    /// A segment is deleted once the later ones hold this many bytes. [`UNLIMITED`] (written -1) keeps all of them.
    log_retention_records: u64 = UNLIMITED;
        "log.retention.bytes" Replication Long Records 0.. Simulator Topic "LogConfig";
    /// The maximum size of a segment; 0 means unlimited. Topics may override the log settings, except the check
    /// intervals.
    log_segment_records: u32 = 0;
        "log.segment.bytes" Replication Int Records 0.. Simulator Topic "LogConfig";
    log_roll: u64 = 604_800_000;
        "log.roll.ms" Replication Long Millis 1.. Kafka Topic "LogConfig";
    log_retention: u64 = 604_800_000;
        "log.retention.ms" Replication Long Millis 0.. Kafka Topic "LogConfig";
    log_retention_check_interval: Span = Span::millis(300_000);
        "log.retention.check.interval.ms" Replication Long Millis 1.. Kafka Static "ServerLogConfigs";
    log_cleanup_policy: CleanupPolicy = CleanupPolicy::Delete;
        "log.cleanup.policy" Replication String CleanupPolicy 0.. Kafka Topic "LogConfig";
    /// In hundredths.
    log_cleaner_min_cleanable_ratio: u32 = 50;
        "log.cleaner.min.cleanable.ratio" Replication Double Ratio 0.. Kafka Topic "CleanerConfig";
    log_cleaner_min_compaction_lag: u64 = 0;
        "log.cleaner.min.compaction.lag.ms" Replication Long Millis 0.. Kafka Topic "CleanerConfig";
    /// A record is eligible for cleaning after this time, whatever the dirty ratio (KIP-354).
    log_cleaner_max_compaction_lag: Span = Span::millis(UNLIMITED);
        "log.cleaner.max.compaction.lag.ms" Replication Long Millis 1.. Kafka Topic "CleanerConfig";
    /// How long a tombstone is retained after the cleaner first sees it.
    log_cleaner_delete_retention: u64 = 86_400_000;
        "log.cleaner.delete.retention.ms" Replication Long Millis 0.. Kafka Topic "CleanerConfig";
    /// The maximum size of a batch, after compression.
    message_max_bytes: u32 = 1_048_588, before V2_5 1_000_012;
        "message.max.bytes" Replication Int Records 0.. Kafka Topic "ServerConfigs";
    log_message_timestamp_type: TimestampType = TimestampType::CreateTime;
        "log.message.timestamp.type" Replication String TimestampType 0.. Kafka Topic "ServerLogConfigs";
    /// How far in the past a producer's timestamp may be, in milliseconds (KIP-937).
    log_message_timestamp_before_max: u64 = UNLIMITED;
        "log.message.timestamp.before.max.ms" Replication Long Millis 0.. Kafka Topic "ServerLogConfigs";
    /// How far in the future a producer's timestamp may be, in milliseconds (KIP-1030).
    log_message_timestamp_after_max: u64 = 3_600_000, before V4_0 UNLIMITED;
        "log.message.timestamp.after.max.ms" Replication Long Millis 0.. Kafka Topic "ServerLogConfigs";
    /// How long the cleaner waits after finding nothing to clean.
    log_cleaner_backoff: Span = Span::millis(15_000);
        "log.cleaner.backoff.ms" Replication Long Millis 1.. Simulator Static "CleanerConfig";
    /// Lets topics set `remote.storage.enable` (KIP-405, from 3.6).
    remote_log_storage_system_enable: bool = false;
        "remote.log.storage.system.enable" Replication Boolean Bool 0.. Kafka Static "RemoteLogManagerConfig";
    /// How often a leader uploads and deletes remote segments, and a follower checks what has been uploaded.
    remote_log_manager_task_interval: Span = Span::secs(30);
        "remote.log.manager.task.interval.ms" Replication Long Millis 1.. Kafka Static "RemoteLogManagerConfig";
    /// How long a consumer's fetch waits for the object store.
    remote_fetch_max_wait: Span = Span::millis(500);
        "remote.fetch.max.wait.ms" Replication Int Millis 1.. Kafka Static "RemoteLogManagerConfig";
    /// How long a broker keeps a segment of a tiered topic on its own disk, or [`SAME_AS_TOTAL`].
    log_local_retention: u64 = SAME_AS_TOTAL;
        "log.local.retention.ms" Replication Long Millis 0.. Kafka Topic "RemoteLogManagerConfig";
    /// The same limit in bytes.
    log_local_retention_bytes: u64 = SAME_AS_TOTAL;
        "log.local.retention.bytes" Replication Long Records 0.. Kafka Topic "RemoteLogManagerConfig";
    replica_fetch_backoff: Span = Span::millis(1000);
        "replica.fetch.backoff.ms" Replication Int Millis 0.. Kafka Static "ReplicationConfigs";
    replica_socket_timeout: Span = Span::millis(30_000);
        "replica.socket.timeout.ms" Replication Int Millis 1.. Simulator Static "ReplicationConfigs";
    replica_high_watermark_checkpoint_interval: Span = Span::millis(5000);
        "replica.high.watermark.checkpoint.interval.ms" Replication Long Millis 1.. Simulator Static "ReplicationConfigs";
    /// Randomized in `[base, 2 * base]`.
    kafkaraft_election_timeout: Span = Span::millis(1000);
        "kafkaraft.election.timeout.ms" Replication Int Millis 1.. Simulator Static "kafkaraft";
    kafkaraft_heartbeat_interval: Span = Span::millis(200);
        "kafkaraft.heartbeat.interval.ms" Replication Int Millis 1.. Simulator Static "kafkaraft";
    kafkaraft_append_max_entries: u32 = 64;
        "kafkaraft.append.max.entries" Replication Int Count 1.. Simulator Static "kafkaraft";
    kafkaraft_read_mode: ReadMode = ReadMode::ReadIndex;
        "kafkaraft.read.mode" Replication String ReadMode 0.. Simulator Static "kafkaraft";
    kafkaraft_prevote: bool = false;
        "kafkaraft.prevote" Replication Boolean Bool 0.. Simulator Static "kafkaraft";
    /// How long a broker remembers an idle producer id. Before 3.4 (KIP-854) brokers used
    /// `transactional.id.expiration.ms` for this.
    producer_id_expiration: Span = Span::millis(86_400_000), before V3_4 Span::millis(604_800_000);
        "producer.id.expiration.ms" Replication Int Millis 1.. Kafka Static "TransactionLogConfig";
    producer_id_expiration_check_interval: Span = Span::millis(600_000);
        "producer.id.expiration.check.interval.ms" Replication Int Millis 1.. Kafka Static "TransactionLogConfig";

    // Producers.
    /// KIP-679.
    acks: Acks = Acks::All, before V3_0 Acks::One;
        "acks" Producer String Acks 0.. Kafka Client "ProducerConfig";
    /// KIP-679.
    enable_idempotence: EnableIdempotence = EnableIdempotence::Default(true), before V3_0 EnableIdempotence::Default(false);
        "enable.idempotence" Producer Boolean Bool 0.. Kafka Client "ProducerConfig";
    /// KIP-91, 2.1.
    retries: u32 = i32::MAX as u32, before V2_3 0;
        "retries" Producer Int Count 0.. Kafka Client "ProducerConfig";
    max_in_flight_requests_per_connection: u32 = 5;
        "max.in.flight.requests.per.connection" Producer Int Count 1.. Kafka Client "ProducerConfig";
    linger: Span = Span::millis(5), before V4_0 Span::ZERO;
        "linger.ms" Producer Long Millis 0.. Kafka Client "ProducerConfig";
    /// The size of a record's value, unless its producer or its `send` gives another. 0 means that every record takes
    /// one byte in all.
    record_bytes: u32 = 0;
        "kraftscope.record.bytes" Producer Int Records 0.. Simulator Static "kraftscope";
    /// The size at which a batch is full. A larger record gets a batch of its own.
    batch_records: u32 = 16;
        "batch.size" Producer Int Records 1.. Simulator Client "ProducerConfig";
    /// The maximum size of a request, and of one record before compression.
    max_request_size: u32 = 1 << 20;
        "max.request.size" Producer Int Records 0.. Kafka Client "ProducerConfig";
    /// The memory for batches that are not complete yet. A send waits while it is used up.
    buffer_memory: u32 = 32 << 20;
        "buffer.memory" Producer Long Records 0.. Kafka Client "ProducerConfig";
    /// Shorter queues get more records (KIP-794).
    partitioner_adaptive_partitioning_enable: bool = true;
        "partitioner.adaptive.partitioning.enable" Producer Boolean Bool 0.. Kafka Client "ProducerConfig";
    partitioner_ignore_keys: bool = false;
        "partitioner.ignore.keys" Producer Boolean Bool 0.. Kafka Client "ProducerConfig";
    /// Records without a key go to partitions whose leader is in the producer's rack (KIP-1123, 4.4).
    partitioner_rack_aware: bool = false;
        "partitioner.rack.aware" Producer Boolean Bool 0.. Kafka Client "ProducerConfig";
    /// For producers and consumers; see `Settings::of_consumer` for consumers before 2.0.
    request_timeout: Span = Span::millis(30_000);
        "request.timeout.ms" Producer Int Millis 1.. Simulator Client "CommonClientConfigs";
    delivery_timeout: Span = Span::millis(120_000);
        "delivery.timeout.ms" Producer Int Millis 1.. Simulator Client "ProducerConfig";
    retry_backoff: Span = Span::millis(100);
        "retry.backoff.ms" Producer Long Millis 0.. Kafka Client "CommonClientConfigs";
    /// Before 3.7 (KIP-580), the backoff was constant.
    retry_backoff_max: Span = Span::millis(1000), before V3_7 Span::millis(100);
        "retry.backoff.max.ms" Producer Long Millis 0.. Kafka Client "CommonClientConfigs";
    reconnect_backoff: Span = Span::millis(50);
        "reconnect.backoff.ms" Producer Long Millis 0.. Kafka Client "CommonClientConfigs";
    /// Before 0.11 (KIP-144), the backoff was constant.
    reconnect_backoff_max: Span = Span::millis(1000), before V1_1 Span::millis(50);
        "reconnect.backoff.max.ms" Producer Long Millis 0.. Kafka Client "CommonClientConfigs";
    socket_connection_setup_timeout: Span = Span::millis(10_000);
        "socket.connection.setup.timeout.ms" Producer Long Millis 1.. Simulator Client "CommonClientConfigs";
    socket_connection_setup_timeout_max: Span = Span::millis(30_000);
        "socket.connection.setup.timeout.max.ms" Producer Long Millis 1.. Simulator Client "CommonClientConfigs";
    /// How long a send waits for a topic's metadata or for memory.
    max_block: Span = Span::millis(60_000);
        "max.block.ms" Producer Long Millis 0.. Kafka Client "ProducerConfig";
    /// How long a transaction may be open, in milliseconds.
    transaction_timeout: Span = Span::millis(60_000);
        "transaction.timeout.ms" Producer Int Millis 1.. Simulator Client "ProducerConfig";
    metadata_max_age: Span = Span::millis(300_000);
        "metadata.max.age.ms" Producer Long Millis 1.. Simulator Client "CommonClientConfigs";

    // Consumers.
    fetch_max_wait: Span = Span::millis(500);
        "fetch.max.wait.ms" Consumer Int Millis 0.. Kafka Client "ConsumerConfig";
    fetch_min_bytes: u32 = 1;
        "fetch.min.bytes" Consumer Int Records 0.. Kafka Client "ConsumerConfig";
    /// The maximum size per partition in a consumer's fetch.
    max_partition_fetch_records: u32 = 100;
        "max.partition.fetch.bytes" Consumer Int Records 1.. Simulator Client "ConsumerConfig";
    fetch_max_bytes: u32 = 50 << 20;
        "fetch.max.bytes" Consumer Int Records 1.. Simulator Client "ConsumerConfig";
    max_poll_records: u32 = 500;
        "max.poll.records" Consumer Int Count 1.. Kafka Client "ConsumerConfig";
    auto_offset_reset: OffsetReset = OffsetReset::Latest;
        "auto.offset.reset" Consumer String OffsetReset 0.. Kafka Client "ConsumerConfig";
    isolation_level: IsolationLevel = IsolationLevel::ReadUncommitted;
        "isolation.level" Consumer String IsolationLevel 0.. Kafka Client "ConsumerConfig";
    /// The rack of each consumer, and of each producer for `partitioner.rack.aware`.
    client_rack: Racks = Racks::NONE;
        "client.rack" Consumer String Racks 0.. Simulator Client "CommonClientConfigs";

    // Groups, transactions and their coordinators.
    group_protocol: GroupProtocol = GroupProtocol::Classic;
        "group.protocol" Coordinator String GroupProtocol 0.. Kafka Client "ConsumerConfig";
    /// Kafka's default also lists cooperative-sticky as a second choice.
    partition_assignment_strategy: Strategy = Strategy::Range;
        "partition.assignment.strategy" Coordinator String Strategy 0.. Kafka Client "ConsumerConfig";
    /// KIP-735.
    session_timeout: Span = Span::millis(45_000), before V3_0 Span::millis(10_000);
        "session.timeout.ms" Coordinator Int Millis 1.. Simulator Client "ConsumerConfig";
    heartbeat_interval: Span = Span::millis(3000);
        "heartbeat.interval.ms" Coordinator Int Millis 1.. Simulator Client "ConsumerConfig";
    /// How long a member may take to rejoin.
    max_poll_interval: Span = Span::millis(300_000);
        "max.poll.interval.ms" Coordinator Int Millis 1.. Kafka Client "ConsumerConfig";
    enable_auto_commit: bool = true;
        "enable.auto.commit" Coordinator Boolean Bool 0.. Kafka Client "ConsumerConfig";
    auto_commit_interval: Span = Span::millis(5000);
        "auto.commit.interval.ms" Coordinator Int Millis 1.. Simulator Client "ConsumerConfig";
    /// Whether a consumer commits the leader epoch along with the offset, as Kafka's Java consumer does from 2.1 on
    /// (KIP-320). A consumer that resumes there first checks for log truncation. Many other clients do not commit the
    /// epoch.
    commit_leader_epoch: bool = true, before V2_3 false;
        "kraftscope.commit.leader.epoch" Coordinator Boolean Bool 0.. Simulator Client "kraftscope";
    /// The partition count of `__consumer_offsets`. The default is 3 to keep the display readable; Kafka's is 50.
    offsets_topic_num_partitions: u32 = 3;
        "offsets.topic.num.partitions" Coordinator Int Count 1.. Kafka Static "GroupCoordinatorConfig";
    /// While this is unset, a cluster with fewer brokers uses all of them, like the sample configuration that ships
    /// with Kafka. Once it is set, the topic is not created until there are enough brokers.
    offsets_topic_replication_factor: u32 = 3;
        "offsets.topic.replication.factor" Coordinator Int Count 1.. Kafka Static "GroupCoordinatorConfig";
    /// How long a coordinator waits for a write to commit.
    offsets_commit_timeout: Span = Span::millis(5000);
        "offsets.commit.timeout.ms" Coordinator Int Millis 1.. Kafka Static "GroupCoordinatorConfig";
    /// KIP-211. The default was one day before 2.0 (KIP-186).
    offsets_retention: Span = Span::secs(7 * 24 * 3600), before V2_0 Span::secs(24 * 3600);
        "offsets.retention.minutes" Coordinator Int Minutes 1.. Kafka Static "GroupCoordinatorConfig";
    /// How often a coordinator checks for expired offsets.
    offsets_retention_check_interval: Span = Span::secs(600);
        "offsets.retention.check.interval.ms" Coordinator Long Millis 1.. Kafka Static "GroupCoordinatorConfig";
    /// How long an empty group waits for more members (KIP-134, 0.11).
    group_initial_rebalance_delay: Span = Span::millis(3000), before V1_1 Span::ZERO;
        "group.initial.rebalance.delay.ms" Coordinator Int Millis 0.. Kafka Static "GroupCoordinatorConfig";
    group_min_session_timeout: Span = Span::millis(6000);
        "group.min.session.timeout.ms" Coordinator Int Millis 1.. Simulator Static "GroupCoordinatorConfig";
    group_max_session_timeout: Span = Span::millis(1_800_000), before V2_3 Span::millis(300_000);
        "group.max.session.timeout.ms" Coordinator Int Millis 1.. Simulator Static "GroupCoordinatorConfig";
    /// The maximum number of members in a classic group.
    group_max_size: u32 = i32::MAX as u32;
        "group.max.size" Coordinator Int Count 1.. Kafka Static "GroupCoordinatorConfig";
    /// KIP-848.
    group_consumer_session_timeout: Span = Span::millis(45_000);
        "group.consumer.session.timeout.ms" Coordinator Int Millis 1.. Kafka Static "GroupCoordinatorConfig";
    /// KIP-848.
    group_consumer_heartbeat_interval: Span = Span::millis(5000);
        "group.consumer.heartbeat.interval.ms" Coordinator Int Millis 1.. Kafka Static "GroupCoordinatorConfig";
    /// The minimum time between two target assignment computations (KIP-1263, 4.3).
    group_consumer_assignment_interval: Span = Span::secs(1), before V4_3 Span::ZERO;
        "group.consumer.assignment.interval.ms" Coordinator Int Millis 0.. Kafka Static "GroupCoordinatorConfig";
    /// The partition count of `__transaction_state`. The default is 3 to keep the display readable; Kafka's is 50.
    transaction_state_log_num_partitions: u32 = 3;
        "transaction.state.log.num.partitions" Coordinator Int Count 1.. Kafka Static "TransactionLogConfig";
    /// While this is unset, a cluster with fewer brokers uses all of them, like the sample configuration that ships
    /// with Kafka. Once it is set, the topic is not created until there are enough brokers.
    transaction_state_log_replication_factor: u32 = 3;
        "transaction.state.log.replication.factor" Coordinator Int Count 1.. Kafka Static "TransactionLogConfig";
    /// `min.insync.replicas` of `__transaction_state`; see [`Settings::transaction_log_min_isr`].
    transaction_state_log_min_isr: u32 = 2;
        "transaction.state.log.min.isr" Coordinator Int Count 1.. Kafka Static "TransactionLogConfig";
    /// The largest `transaction.timeout.ms` that a coordinator accepts.
    transaction_max_timeout: Span = Span::millis(900_000);
        "transaction.max.timeout.ms" Coordinator Int Millis 1.. Kafka Static "TransactionStateManagerConfig";
    /// A coordinator forgets a transactional id that has had no transaction for this long.
    transactional_id_expiration: Span = Span::millis(604_800_000);
        "transactional.id.expiration.ms" Coordinator Int Millis 1.. Kafka Static "TransactionStateManagerConfig";
    /// How often a coordinator checks for expired transactional ids.
    transaction_remove_expired_interval: Span = Span::millis(3_600_000);
        "transaction.remove.expired.transaction.cleanup.interval.ms" Coordinator Int Millis 1.. Kafka Static "TransactionStateManagerConfig";
    /// How often a coordinator checks for timed-out transactions, in milliseconds.
    transaction_abort_interval: Span = Span::millis(10_000), before V2_5 Span::millis(60_000);
        "transaction.abort.timed.out.transaction.cleanup.interval.ms" Coordinator Int Millis 1.. Kafka Static "TransactionStateManagerConfig";

    // ZooKeeper.
    /// KIP-537, 2.5.
    zookeeper_session_timeout: Span = Span::millis(18_000), before V2_5 Span::millis(6_000);
        "zookeeper.session.timeout.ms" ZooKeeper Int Millis 1.. Simulator Static "ZkConfigs";
    /// Before 1.1 a broker waited for each response (KAFKA-5642).
    zookeeper_max_in_flight_requests: u32 = 10, before V1_1 1;
        "zookeeper.max.in.flight.requests" ZooKeeper Int Count 1.. Kafka Static "ZkConfigs";
    /// The time that an ensemble member spends serving a read.
    zookeeper_read: Span = Span::micros(20);
        "kraftscope.zookeeper.read.us" ZooKeeper Int Micros 0.. Simulator Static "kraftscope";
    /// The time that the ensemble leader spends on a transaction.
    zookeeper_write: Span = Span::micros(50);
        "kraftscope.zookeeper.write.us" ZooKeeper Int Micros 0.. Simulator Static "kraftscope";
}

/// Every setting, in the order that the web page shows them.
pub fn settings() -> &'static [Setting] {
    ROWS
}

/// The setting with this key.
pub fn find(key: &str) -> Option<&'static Setting> {
    settings().iter().find(|setting| setting.key == key)
}

#[cfg(test)]
mod tests {
    #[test]
    fn rows_are_sorted_by_group() {
        assert!(super::settings().is_sorted_by_key(|setting| setting.group));
    }
}
