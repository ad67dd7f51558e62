//! Constraints between settings: combinations that Kafka rejects, and ones that it accepts but that are probably
//! mistakes.
//!
//! Sources: `KafkaConfig.validateValues`, `KafkaProducer.configureDeliveryTimeout`,
//! `CommonClientConfigs.warnDisablingExponentialBackoff`, `ProducerConfig`. Kafka raises the delivery timeout if it is
//! unset; here all settings except `enable.idempotence` count as set.

use super::error::{ConfigConstraint, ConfigError};
use super::table::settings;
use super::{Acks, EnableIdempotence, GroupProtocol, Rack, Racks, Settings};
use crate::release::Release;
use crate::time::Span;
use alloc::vec::Vec;
use core::ops::RangeInclusive;
use serde::{Deserialize, Serialize};

/// `KafkaRaftClient.MAX_FETCH_WAIT_MS`: how long a metadata fetch may be parked.
const MAX_FETCH_WAIT: Span = Span::millis(500);

/// `MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION_FOR_IDEMPOTENCE`: the number of batches that a broker remembers per producer.
const MAX_IDEMPOTENT_IN_FLIGHT_REQUESTS: u32 = 5;

/// The default range from `group.consumer.min.session.timeout.ms` to `group.consumer.max.session.timeout.ms`.
const CONSUMER_SESSIONS: RangeInclusive<Span> = Span::secs(45)..=Span::secs(60);
/// The default range from `group.consumer.min.heartbeat.interval.ms` to `group.consumer.max.heartbeat.interval.ms`.
const CONSUMER_HEARTBEATS: RangeInclusive<Span> = Span::secs(5)..=Span::secs(15);

/// A valid but unwise configuration. The message text is in the web page's language files under [`Warning::key`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(tag = "warning")]
pub enum Warning {
    /// There is only one replica, so a single crash takes the partition offline.
    SingleReplica,
    /// `min.insync.replicas` = replication factor, so acks=all writes fail as soon as one replica is down.
    NoFaultTolerance {
        /// The value of both settings.
        replicas: u32,
    },
    /// `min.insync.replicas` > replication factor: capped at it since 3.7, so there is no fault tolerance.
    MinIsrAboveReplicationFactor {
        /// `min.insync.replicas`.
        min_isr: u32,
        /// The replication factor.
        replicas: u32,
    },
    /// The heartbeat interval is at least the session timeout, so brokers are fenced repeatedly.
    HeartbeatNotBelowSession {
        /// `broker.heartbeat.interval.ms`.
        heartbeat: Span,
        /// `broker.session.timeout.ms`.
        session: Span,
    },
    /// The heartbeat interval exceeds half the session timeout, so one lost heartbeat fences a broker (Kafka logs an
    /// error).
    HeartbeatAboveHalfSession {
        /// `broker.heartbeat.interval.ms`.
        heartbeat: Span,
        /// `broker.session.timeout.ms`.
        session: Span,
    },
    /// In an idle quorum, followers time out on the leader before their parked fetch returns.
    QuorumFetchTimeoutBelowWait {
        /// `controller.quorum.fetch.timeout.ms`.
        timeout: Span,
        /// How long a metadata fetch of an idle quorum waits.
        wait: Span,
    },
    /// Unclean leader election may lose acknowledged records.
    UncleanElection,
    /// `acks` is not `all`: acknowledged records may be lost with the leader.
    AcksNotAll {
        /// The setting.
        acks: Acks,
    },
    /// `acks` is not `all`, so a `min.insync.replicas` above 1 offers no protection.
    MinIsrWithoutAcksAll {
        /// `min.insync.replicas`.
        min_isr: u32,
    },
    /// `retries` = 0, so the first transient error reaches the application.
    NoRetries,
    /// `retry.backoff.ms` > `retry.backoff.max.ms`, so the backoff is fixed at the maximum (Kafka logs a warning).
    StaticRetryBackoff {
        /// `retry.backoff.ms`.
        backoff: Span,
        /// `retry.backoff.max.ms`.
        max: Span,
    },
    /// The consumer's long poll outlasts its request timeout: every fetch of an idle partition fails.
    FetchWaitNotBelowRequestTimeout {
        /// `fetch.max.wait.ms`.
        wait: Span,
        /// `request.timeout.ms`.
        timeout: Span,
    },
    /// `group.protocol=consumer` before 4.0: the brokers answer `UNSUPPORTED_VERSION`.
    ConsumerProtocolTooNew,
    /// The KIP-848 session timeout or heartbeat interval is outside the allowed range, so real brokers would not start.
    ConsumerGroupTimes {
        /// `group.consumer.session.timeout.ms`.
        session: Span,
        /// `group.consumer.heartbeat.interval.ms`.
        heartbeat: Span,
    },
    /// `heartbeat.interval.ms` is not below `session.timeout.ms`, so a real consumer would not start.
    ConsumerHeartbeatNotBelowSession {
        /// `heartbeat.interval.ms`.
        heartbeat: Span,
        /// `session.timeout.ms`.
        session: Span,
    },
}

impl Warning {
    /// The key of the message in the web page's language files.
    pub const fn key(&self) -> &'static str {
        match self {
            Warning::SingleReplica => "warning-single-replica",
            Warning::NoFaultTolerance { .. } => "warning-no-fault-tolerance",
            Warning::MinIsrAboveReplicationFactor { .. } => "warning-min-isr-above-replication-factor",
            Warning::HeartbeatNotBelowSession { .. } => "warning-heartbeat-not-below-session",
            Warning::HeartbeatAboveHalfSession { .. } => "warning-heartbeat-above-half-session",
            Warning::QuorumFetchTimeoutBelowWait { .. } => "warning-quorum-fetch-timeout-below-wait",
            Warning::UncleanElection => "warning-unclean-election",
            Warning::AcksNotAll { .. } => "warning-acks-not-all",
            Warning::MinIsrWithoutAcksAll { .. } => "warning-min-isr-without-acks-all",
            Warning::NoRetries => "warning-no-retries",
            Warning::StaticRetryBackoff { .. } => "warning-static-retry-backoff",
            Warning::FetchWaitNotBelowRequestTimeout { .. } => "warning-fetch-wait-not-below-request-timeout",
            Warning::ConsumerProtocolTooNew => "warning-consumer-protocol-too-new",
            Warning::ConsumerGroupTimes { .. } => "warning-consumer-group-times",
            Warning::ConsumerHeartbeatNotBelowSession { .. } => {
                "warning-consumer-heartbeat-not-below-session"
            }
        }
    }
}

impl Settings {
    /// Checks that Kafka would start with these settings and that the simulator supports them.
    ///
    /// # Errors
    /// The first out-of-range setting in table order, or else the first violated rule.
    pub fn validate(&self) -> Result<(), ConfigError> {
        for setting in settings() {
            setting.check((setting.read)(self))?;
        }
        let rules = [
            (
                ConfigConstraint::ReplicaSocketTimeout,
                self.replica_fetch_wait_max <= self.replica_socket_timeout,
            ),
            (ConfigConstraint::ReplicaFetchWait, self.replica_fetch_wait_max <= self.replica_lag_time_max),
            (
                ConfigConstraint::RaftHeartbeat,
                self.kafkaraft_heartbeat_interval < self.kafkaraft_election_timeout,
            ),
            (ConfigConstraint::DeliveryTimeout, self.delivery_timeout >= self.linger + self.request_timeout),
            (
                ConfigConstraint::RackAwareWithoutRack,
                !self.partitioner_rack_aware || self.client_rack != Racks::NONE,
            ),
        ];
        match rules.iter().chain(&self.idempotence_rules(self.default_acks(false))).find(|(_, holds)| !holds)
        {
            Some(&(rule, _)) => Err(ConfigError::Rule(rule)),
            None => Ok(()),
        }
    }

    /// `ProducerConfig.postProcessAndValidateIdempotenceConfigs` for a producer with these `acks`.
    fn idempotence_rules(&self, acks: Acks) -> [(ConfigConstraint, bool); 3] {
        let is_set = self.enable_idempotence == EnableIdempotence::Explicit(true);
        let must_fit = is_set || (self.enable_idempotence.is_on() && !self.release.is_before(Release::V4_0));
        let in_flight = self.max_in_flight_requests_per_connection;
        [
            (ConfigConstraint::IdempotenceRetries, !is_set || self.retries > 0),
            (ConfigConstraint::IdempotenceAcks, !is_set || acks == Acks::All),
            (
                ConfigConstraint::IdempotenceInFlight,
                !must_fit || in_flight <= MAX_IDEMPOTENT_IN_FLIGHT_REQUESTS,
            ),
        ]
    }

    /// Checks that Kafka would start a producer that sets its own `acks`.
    ///
    /// # Errors
    /// The violated rule.
    pub fn validate_acks(&self, acks: Acks) -> Result<(), ConfigError> {
        match self.idempotence_rules(acks).iter().find(|(_, holds)| !holds) {
            Some(&(rule, _)) => Err(ConfigError::Rule(rule)),
            None => Ok(()),
        }
    }

    /// Whether a producer with these `acks` is idempotent. A conflicting default is silently disabled, and 0.10 has no
    /// idempotence.
    pub fn is_idempotent(&self, acks: Acks) -> bool {
        self.enable_idempotence.is_on()
            && acks == Acks::All
            && self.retries > 0
            && self.max_in_flight_requests_per_connection <= MAX_IDEMPOTENT_IN_FLIGHT_REQUESTS
            && !self.release.is_before(Release::V1_1)
    }

    /// The rack whose partition leaders this producer prefers. Always `None` before 4.4.
    pub(crate) fn preferred_rack(&self, producer: u16) -> Option<Rack> {
        let aware = self.partitioner_rack_aware && !self.release.is_before(Release::V4_4);
        aware.then(|| self.rack_of_client(producer)).flatten()
    }

    /// The warnings for topics with this replication factor.
    pub fn warnings(&self, replication_factor: u32) -> Vec<Warning> {
        let mut warnings = Vec::new();
        self.warn_of_replicas(replication_factor, &mut warnings);
        self.warn_of_sessions(&mut warnings);
        self.warn_of_clients(&mut warnings);
        self.warn_of_groups(&mut warnings);
        warnings
    }

    /// Warns about settings that Kafka rejects but the simulator accepts, because saved runs must still open.
    fn warn_of_groups(&self, warnings: &mut Vec<Warning>) {
        if self.group_protocol == GroupProtocol::Consumer && self.release.is_before(Release::V4_0) {
            warnings.push(Warning::ConsumerProtocolTooNew);
        }
        let session = self.group_consumer_session_timeout;
        let heartbeat = self.group_consumer_heartbeat_interval;
        if !CONSUMER_SESSIONS.contains(&session) || !CONSUMER_HEARTBEATS.contains(&heartbeat) {
            warnings.push(Warning::ConsumerGroupTimes { session, heartbeat });
        }
        let heartbeat = self.heartbeat_interval;
        let session = self.session_timeout;
        if heartbeat >= session {
            warnings.push(Warning::ConsumerHeartbeatNotBelowSession { heartbeat, session });
        }
    }

    fn warn_of_replicas(&self, replicas: u32, warnings: &mut Vec<Warning>) {
        let min_isr = self.min_insync_replicas;
        if min_isr > replicas {
            warnings.push(Warning::MinIsrAboveReplicationFactor { min_isr, replicas });
        } else if replicas == 1 {
            warnings.push(Warning::SingleReplica);
        } else if min_isr == replicas {
            warnings.push(Warning::NoFaultTolerance { replicas });
        }
        if self.unclean_leader_election_enable {
            warnings.push(Warning::UncleanElection);
        }
    }

    fn warn_of_sessions(&self, warnings: &mut Vec<Warning>) {
        let heartbeat = self.broker_heartbeat_interval;
        let session = self.broker_session_timeout;
        if heartbeat >= session {
            warnings.push(Warning::HeartbeatNotBelowSession { heartbeat, session });
        } else if heartbeat * 2 > session {
            warnings.push(Warning::HeartbeatAboveHalfSession { heartbeat, session });
        }
        // An idle quorum answers a parked fetch with the next NoOpRecord, or when its wait is over.
        let idle = self.metadata_max_idle_interval;
        let wait = if idle == Span::ZERO { MAX_FETCH_WAIT } else { MAX_FETCH_WAIT.min(idle) };
        let timeout = self.controller_quorum_fetch_timeout;
        if timeout <= wait {
            warnings.push(Warning::QuorumFetchTimeoutBelowWait { timeout, wait });
        }
    }

    fn warn_of_clients(&self, warnings: &mut Vec<Warning>) {
        if self.acks != Acks::All {
            warnings.push(Warning::AcksNotAll { acks: self.acks });
            if self.min_insync_replicas > 1 {
                warnings.push(Warning::MinIsrWithoutAcksAll { min_isr: self.min_insync_replicas });
            }
        }
        if self.retries == 0 && self.acks != Acks::Zero {
            warnings.push(Warning::NoRetries);
        }
        if self.retry_backoff > self.retry_backoff_max {
            let backoff = self.retry_backoff;
            let max = self.retry_backoff_max;
            warnings.push(Warning::StaticRetryBackoff { backoff, max });
        }
        if self.fetch_max_wait >= self.request_timeout {
            let wait = self.fetch_max_wait;
            let timeout = self.request_timeout;
            warnings.push(Warning::FetchWaitNotBelowRequestTimeout { wait, timeout });
        }
    }
}
