//! What the programs in `java/` report about their process. Each kind of process fills in only its own fields.

use serde::Deserialize;
use std::collections::BTreeMap;

/// The state of one process. Partitions are named as in a scenario.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Report {
    /// The JVM has come as far as a process of the simulator is at its start.
    pub(crate) started: bool,
    /// A broker has finished its startup, or a client knows its partitions.
    pub(crate) ready: bool,
    pub(crate) control: Option<Control>,
    pub(crate) metadata: Option<Metadata>,
    pub(crate) replicas: BTreeMap<String, Replica>,
    pub(crate) acknowledged: Vec<Acknowledgement>,
    pub(crate) failed: u64,
    /// The error code of the last record that failed.
    pub(crate) error: String,
    pub(crate) consumed: u64,
    pub(crate) positions: BTreeMap<String, u64>,
    /// How often a consumer did what the simulator's note of this name records.
    pub(crate) notes: BTreeMap<String, u64>,
    /// The error code of each of the administrator's commands.
    pub(crate) answers: Vec<String>,
    /// The committed offsets of each group.
    pub(crate) committed: BTreeMap<String, BTreeMap<String, u64>>,
    /// The state of each transactional ID.
    pub(crate) transactions: BTreeMap<String, String>,
}

/// A KRaft controller, or the broker that is the controller in ZooKeeper mode.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Control {
    pub(crate) role: String,
    pub(crate) epoch: u32,
    pub(crate) active: bool,
}

/// The committed metadata that a controller or a ZooKeeper server has.
#[derive(Clone, Debug, Default, Deserialize)]
pub(crate) struct Metadata {
    /// The offset in the metadata log, or the zxid.
    pub(crate) version: i64,
    pub(crate) partitions: BTreeMap<String, Registration>,
    pub(crate) unfenced: Vec<u16>,
}

/// Kafka's `PartitionRegistration`.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Registration {
    pub(crate) replicas: Vec<u16>,
    pub(crate) isr: Vec<u16>,
    pub(crate) removing_replicas: Vec<u16>,
    pub(crate) adding_replicas: Vec<u16>,
    pub(crate) elr: Vec<u16>,
    pub(crate) last_known_elr: Vec<u16>,
    /// Negative if there is none.
    pub(crate) leader: i32,
    pub(crate) leader_epoch: u32,
    pub(crate) partition_epoch: u32,
    pub(crate) recovering: bool,
}

/// A broker's copy of a partition.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Replica {
    pub(crate) leads: bool,
    pub(crate) start: u64,
    pub(crate) end: u64,
    pub(crate) hw: u64,
    pub(crate) stable: u64,
    /// The ID that the producer gave each record.
    pub(crate) records: Vec<String>,
    /// Present if its topic is tiered. `records` then covers only the local log.
    pub(crate) tiering: Option<Tiering>,
}

/// What a replica of a tiered topic knows beyond its local log.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Tiering {
    pub(crate) local_start: u64,
    /// The offset after the highest one that it knows to be uploaded.
    pub(crate) uploaded: u64,
    /// Its leader epoch cache: the first offset of each epoch.
    pub(crate) epochs: BTreeMap<u32, u64>,
    /// The finished remote segments, once the broker has read their metadata.
    pub(crate) segments: Option<Vec<RemoteSegment>>,
}

/// A finished upload.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct RemoteSegment {
    pub(crate) base: u64,
    pub(crate) end: u64,
    /// The leader epoch of its last record.
    pub(crate) epoch: u32,
    pub(crate) uploader: u16,
    /// Whether it is outside the leader's epoch history, according to Kafka's own check.
    pub(crate) diverges: bool,
}

/// A record that a producer was told is written.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Acknowledgement {
    pub(crate) id: String,
    pub(crate) partition: String,
    pub(crate) offset: u64,
}

impl Replica {
    /// The first offset on the broker's own disk.
    pub(crate) fn local_start(&self) -> u64 {
        self.tiering.as_ref().map_or(self.start, |tiering| tiering.local_start)
    }

    pub(crate) fn uploaded(&self) -> u64 {
        self.tiering.as_ref().map_or(0, |tiering| tiering.uploaded)
    }
}

impl RemoteSegment {
    /// The line of `show remote`.
    pub(crate) fn show(&self, partition: &str) -> String {
        let RemoteSegment { base, end, epoch, uploader, .. } = self;
        let diverges = if self.diverges { " diverges" } else { "" };
        format!("{partition} {base}..{end} epoch={epoch} broker-{uploader} finished{diverges}")
    }
}

impl Registration {
    pub(crate) fn leader(&self) -> Option<u16> {
        u16::try_from(self.leader).ok()
    }

    /// The line of `show partitions`.
    pub(crate) fn show(&self, name: &str) -> String {
        let Registration { replicas, isr, leader_epoch, partition_epoch, .. } = self;
        let leader = self.leader().map_or("none".to_owned(), |leader| leader.to_string());
        let mut line = format!(
            "{name} replicas={replicas:?} isr={isr:?} leader={leader} leader-epoch={leader_epoch} \
             partition-epoch={partition_epoch}"
        );
        let lists = [
            ("removing", &self.removing_replicas),
            ("adding", &self.adding_replicas),
            ("elr", &self.elr),
            ("last-known-elr", &self.last_known_elr),
        ];
        line.extend(
            lists.iter().filter(|(_, list)| !list.is_empty()).map(|(key, list)| format!(" {key}={list:?}")),
        );
        line + if self.recovering { " recovery=RECOVERING" } else { "" }
    }
}
