//! Short timeouts for tests that run in real time.
//!
//! Like the production preset, this has no state of its own: it changes ordinary settings, and saved runs list them
//! individually. The values suit one-way latencies of up to 35 ms.
//! Source: `KRaftConfigs`, `QuorumConfig`, `ReplicationConfigs`, `GroupCoordinatorConfig`.

use crate::world::genesis::Genesis;

/// The settings that the preset changes.
const SETTINGS: [(&str, &str); 10] = [
    ("broker.session.timeout.ms", "400"),
    ("broker.heartbeat.interval.ms", "100"),
    // A follower may ask the new leader before the leader knows that it was elected. `acks=all` waits for its retry.
    ("replica.fetch.backoff.ms", "50"),
    // This must exceed the 500 ms for which the quorum's leader holds a fetch (`KafkaRaftClient.MAX_FETCH_WAIT_MS`).
    ("controller.quorum.fetch.timeout.ms", "700"),
    ("controller.quorum.election.timeout.ms", "150"),
    ("controller.quorum.election.backoff.max.ms", "150"),
    ("group.initial.rebalance.delay.ms", "0"),
    // The minimum that ZooKeeper grants is two ticks of 3 s.
    ("zookeeper.session.timeout.ms", "6000"),
    ("kafkaraft.election.timeout.ms", "300"),
    ("kafkaraft.heartbeat.interval.ms", "60"),
];

impl Genesis {
    /// The same cluster with timeouts so short that a crashed leader is replaced within a second.
    #[must_use]
    pub(crate) fn with_fast_failover(mut self) -> Genesis {
        for (key, value) in SETTINGS {
            // Every value is within the setting's bounds.
            let _ = self.settings.set(key, value);
        }
        self
    }
}
