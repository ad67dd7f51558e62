//! The supported Helm charts, and the fields from which each takes Kafka's settings. Helm ignores any other field.
//!
//! Sources: the templates of `bitnami/kafka` 23, 31 and 32, Confluent's `cp-kafka`, and `incubator/kafka`.

use super::image;
use super::kubernetes::text;
use crate::known::version;
use serde_json::Value;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Chart {
    /// Bitnami's before version 24, with one kind of node, and a field for each of some settings.
    Bitnami23,
    /// Bitnami's versions 24 to 31, with `extraConfig`.
    Bitnami24,
    /// Bitnami's since version 32, with `overrideConfiguration` and without ZooKeeper.
    Bitnami32,
    Confluent,
    Incubator,
}

/// The fields of any chart that hold settings or topics. Bitnami's charts have some of them for each kind of node too.
pub(super) const SETTING_FIELDS: [&str; 11] = [
    "config",
    "existingConfigmap",
    "extraConfig",
    "extraConfigYaml",
    "overrideConfiguration",
    "configurationOverrides",
    "extraEnvVars",
    "customEnv",
    "envOverrides",
    "provisioning",
    "topics",
];

/// The fields of [`Chart::Bitnami23`] that each hold one setting.
pub(super) const SINGLE_SETTINGS: [&str; 29] = [
    "advertisedListeners",
    "authorizerClassName",
    "autoCreateTopicsEnable",
    "defaultReplicationFactor",
    "deleteTopicEnable",
    "interBrokerListenerName",
    "interBrokerProtocolVersion",
    "listenerSecurityProtocolMap",
    "logFlushIntervalMessages",
    "logFlushIntervalMs",
    "logMessageFormatVersion",
    "logRetentionBytes",
    "logRetentionCheckIntervalMs",
    "logRetentionHours",
    "logSegmentBytes",
    "logsDirs",
    "maxMessageBytes",
    "numIoThreads",
    "numNetworkThreads",
    "numPartitions",
    "numRecoveryThreadsPerDataDir",
    "offsetsTopicReplicationFactor",
    "socketReceiveBufferBytes",
    "socketRequestMaxBytes",
    "socketSendBufferBytes",
    "sslEndpointIdentificationAlgorithm",
    "transactionStateLogMinIsr",
    "transactionStateLogReplicationFactor",
    "zookeeperConnectionTimeoutMs",
];

/// The fields that suggest a chart. A node count is the strongest evidence.
struct Evidence {
    counts: &'static [&'static str],
    others: &'static [&'static str],
}

const BITNAMI: Evidence = Evidence {
    counts: &["/replicaCount", "/controller/replicaCount", "/broker/replicaCount"],
    others: &[
        "/image/repository",
        "/image/tag",
        "/kraft",
        "/listeners",
        "/auth",
        "/sasl",
        "/provisioning",
        "/externalAccess",
        "/externalZookeeper",
        "/extraConfig",
        "/extraConfigYaml",
        "/overrideConfiguration",
        "/extraEnvVars",
        "/zookeeper",
    ],
};
const CONFLUENT: Evidence = Evidence {
    counts: &["/brokers"],
    others: &[
        "/imageTag",
        "/configurationOverrides",
        "/customEnv",
        "/cp-zookeeper",
        "/heapOptions",
        "/nodeport",
    ],
};
const INCUBATOR: Evidence = Evidence {
    counts: &["/replicas"],
    others: &[
        "/imageTag",
        "/configurationOverrides",
        "/envOverrides",
        "/zookeeper",
        "/kafkaHeapOptions",
        "/topics",
    ],
};

/// Fields that Bitnami's chart has had since version 24.
const SINCE_24: [&str; 7] = [
    "/controller",
    "/broker",
    "/listeners/client",
    "/extraConfig",
    "/extraConfigYaml",
    "/overrideConfiguration",
    "/sasl",
];

pub(super) fn has(values: &Value, pointer: &str) -> bool {
    values.pointer(pointer).is_some()
}

/// Whether Bitnami's values have the field at the top level or for a kind of node.
fn has_anywhere(values: &Value, field: &str) -> bool {
    ["", "/controller", "/broker"].iter().any(|nodes| has(values, &format!("{nodes}/{field}")))
}

impl Evidence {
    fn weight(&self, values: &Value) -> usize {
        let found = |pointers: &[&str]| pointers.iter().filter(|pointer| has(values, pointer)).count();
        3 * found(self.counts) + found(self.others)
    }
}

impl Chart {
    /// The chart that fits the values best. `field` is their name as a subchart.
    pub(super) fn of(field: &str, values: &Value) -> Chart {
        let [bitnami, confluent, incubator] = [BITNAMI, CONFLUENT, INCUBATOR].map(|it| it.weight(values));
        if field == "cp-kafka" {
            Chart::Confluent
        } else if image::is_bitnami(&text(values, "/image/repository")) || bitnami >= confluent.max(incubator)
        {
            Chart::of_bitnami(values)
        } else if confluent >= incubator {
            Chart::Confluent
        } else {
            Chart::Incubator
        }
    }

    fn of_bitnami(values: &Value) -> Chart {
        let is_kraft_off = text(values, "/kraft/enabled") == "false";
        // Since version 24, values with ZooKeeper have no nodes unless they set a count for `broker` or `controller`.
        let is_empty =
            is_kraft_off && !has(values, "/broker/replicaCount") && !has(values, "/controller/replicaCount");
        if is_empty || !SINCE_24.iter().any(|pointer| has(values, pointer)) {
            return Chart::Bitnami23;
        }
        let has_old = has_anywhere(values, "extraConfig") || has_anywhere(values, "extraConfigYaml");
        let has_new = has_anywhere(values, "overrideConfiguration");
        let is_new = if is_kraft_off || text(values, "/zookeeper/enabled") == "true" {
            false
        } else if has_old == has_new {
            // Values often keep the old field after an upgrade.
            has_kafka_4(values).unwrap_or(has_new || has(values, "/brokerRackAwareness"))
        } else {
            has_new
        };
        if is_new { Chart::Bitnami32 } else { Chart::Bitnami24 }
    }

    /// The versions of the chart that these fields imply, if they come with other Kafka releases than the image's.
    pub(super) fn contradicted_versions(self, values: &Value) -> Option<&'static str> {
        match (self, has_kafka_4(values)?) {
            (Chart::Bitnami23, true) => Some("< 24"),
            (Chart::Bitnami24, true) => Some("24–31"),
            (Chart::Bitnami32, false) => Some("≥ 32"),
            _ => None,
        }
    }

    pub(super) const fn is_bitnami(self) -> bool {
        matches!(self, Chart::Bitnami23 | Chart::Bitnami24 | Chart::Bitnami32)
    }

    /// The default image, whose rules for environment variables also hold for a copy under another name.
    pub(super) const fn image(self) -> &'static str {
        if self.is_bitnami() { "bitnami/kafka" } else { "cp-kafka" }
    }

    /// Whether the chart has this field of [`SETTING_FIELDS`].
    pub(super) fn reads(self, field: &str) -> bool {
        match field {
            "extraConfig" | "extraConfigYaml" => self == Chart::Bitnami24,
            "overrideConfiguration" => self == Chart::Bitnami32,
            "configurationOverrides" => !self.is_bitnami(),
            "customEnv" => self == Chart::Confluent,
            "envOverrides" | "topics" => self == Chart::Incubator,
            _ => self.is_bitnami(),
        }
    }
}

/// Version 32 of Bitnami's chart is the first with Kafka 4. `None` if the tag is not a Kafka version.
fn has_kafka_4(values: &Value) -> Option<bool> {
    let release = image::release(&format!("bitnami/kafka:{}", text(values, "/image/tag")))?;
    Some(version(&release).0 >= 4)
}
