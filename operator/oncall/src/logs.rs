//! The logs of brokers, controllers and clients, in Kafka's words.
//!
//! Source: the log statements of Kafka 4.2 and its Java clients, without stack traces, ids and addresses.

use crate::damage::group_of;
use crate::incident::App;
use crate::metrics::name_of;
use kraftscope_core::id::{NodeId, NodeKind, NodeList};
use kraftscope_core::note::{LeaderChoice, Note};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::world::words::Names;
use kraftscope_tools::print::{member_identity, timestamp};
use std::collections::{BTreeMap, VecDeque};

/// The number of lines that each log keeps.
const MAX_LINES: usize = 3000;
/// The class that logs the start and the end of a client. The clients' own lines for those are at DEBUG.
const APP_INFO: &str = "org.apache.kafka.common.utils.AppInfoParser";

/// The time of day. A run starts at midnight.
pub(crate) fn clock(time: Time) -> String {
    let seconds = time.0 / 1_000_000;
    format!("{:02}:{:02}:{:02}", seconds / 3600 % 24, seconds / 60 % 60, seconds % 60)
}

/// Broker ids as Kafka lists them: `1,2,3`.
pub(crate) fn ids(nodes: &NodeList) -> String {
    nodes.iter().map(|id| id.number().to_string()).collect::<Vec<_>>().join(",")
}

/// The recent lines of every log, by the name of its process.
#[derive(Debug, Default)]
pub(crate) struct Logs(BTreeMap<String, VecDeque<String>>);

impl Logs {
    pub(crate) fn write(&mut self, source: &str, now: Time, line: &str) {
        let lines = self.0.entry(source.to_owned()).or_default();
        if lines.len() == MAX_LINES {
            lines.pop_front();
        }
        lines.push_back(format!("[2026-01-01 {},{:03}] {line}", clock(now), now.0 / 1000 % 1000));
    }

    pub(crate) fn lines(&self, source: &str) -> impl Iterator<Item = &str> {
        self.0.get(source).into_iter().flatten().map(String::as_str)
    }

    pub(crate) fn observe(&mut self, (sim, names, apps): (&Sim, &Names, &[App]), node: NodeId, note: &Note) {
        let client_id = apps.iter().find(|app| app.nodes.contains(&node)).map(|app| app.name.as_str());
        let client_id = || client_id.map_or_else(|| node.to_string(), str::to_owned);
        let text = match node.kind() {
            NodeKind::Broker => lifecycle(node, note)
                .or_else(|| disks(sim, node, names, note))
                .or_else(|| errors(node, names, note))
                .or_else(|| replication(node, names, note))
                .or_else(|| crate::uploads::log_line(node, names, note))
                .or_else(|| groups(sim, node, note)),
            NodeKind::Controller => fencing(sim, note).or_else(|| controller(names, note)),
            NodeKind::Producer | NodeKind::Consumer if matches!(note, Note::Started { .. }) => {
                Some(format!("INFO Kafka startTimeMs: {} ({APP_INFO})", timestamp(sim.now())))
            }
            NodeKind::Consumer if matches!(note, Note::Stopped) => {
                Some(format!("INFO App info kafka.consumer for {} unregistered ({APP_INFO})", client_id()))
            }
            NodeKind::Producer => producer(names, note)
                .map(|(level, text)| format!("{level} [Producer clientId={}] {text}", client_id())),
            NodeKind::Consumer => consumer(names, note).map(|(level, text)| {
                let group = group_of(sim, node).map_or_else(|| "null".to_owned(), |group| group.to_string());
                format!("{level} [Consumer clientId={}, groupId={group}] {text}", client_id())
            }),
            NodeKind::ZooKeeper => None,
        };
        for line in text.iter().flat_map(|text| text.lines()) {
            self.write(&name_of(apps, node), sim.now(), line);
        }
    }
}

fn lifecycle(node: NodeId, note: &Note) -> Option<String> {
    let id = node.number();
    Some(match *note {
        Note::Starting { .. } => {
            format!("INFO [BrokerServer id={id}] Starting broker (kafka.server.BrokerServer)")
        }
        Note::LogsRecovering { logs, .. } => format!(
            "INFO Recovering {logs} logs from /data1 since no clean shutdown file was found \
             (kafka.log.LogManager)"
        ),
        Note::BrokerRunning { .. } => {
            format!("INFO [KafkaRaftServer nodeId={id}] Kafka Server started (kafka.server.KafkaRaftServer)")
        }
        Note::BrokerStopped => {
            format!("INFO [BrokerServer id={id}] shut down completed (kafka.server.BrokerServer)")
        }
        _ => return None,
    })
}

/// Source: `LogDirFailureChannel.maybeAddOfflineLogDir`, `handleLogDirFailure` of `ReplicaManager` and `LogManager`.
fn disks(sim: &Sim, node: NodeId, names: &Names, note: &Note) -> Option<String> {
    let disk = || sim.world().slot(node).map(|slot| slot.logs());
    Some(match *note {
        Note::LogDirOffline { dir, full, .. } => {
            // The note does not say which write failed, so this names the directory's largest log.
            let log = disk()?.logs_in(dir - 1).max_by_key(|(_, log)| log.disk_bytes());
            format!(
                "ERROR Error while appending records to {} in dir /data{dir}: java.io.IOException: {} \
                 (org.apache.kafka.storage.internals.log.LogDirFailureChannel)\nWARN [ReplicaManager \
                 broker={}] Stopping serving replicas in dir /data{dir} because the log directory has \
                 failed. (kafka.server.ReplicaManager)",
                log.map_or_else(|| "__cluster_metadata-0".to_owned(), |(id, _)| names.show(id)),
                if full { "No space left on device" } else { "Input/output error" },
                node.number()
            )
        }
        Note::LogDirFailed if disk()?.dirs.len() <= 1 => "ERROR Shutdown broker because all log dirs in \
                                                          /data1 have failed (kafka.log.LogManager)"
            .to_owned(),
        Note::LogDirFailed => "ERROR Shutdown broker because the metadata log dir /data1 has failed \
                               (kafka.server.ReplicaManager)"
            .to_owned(),
        _ => return None,
    })
}

/// Kafka logs the errors of a normal leader change at DEBUG, or not at all.
///
/// Source: `AbstractFetcherThread.processFetchRequest`, `ReplicaManager.appendToLocalLog`.
fn errors(node: NodeId, names: &Names, note: &Note) -> Option<String> {
    use ErrorCode as E;
    let id = node.number();
    match *note {
        Note::FetcherBackedOff { leader, error, .. } => {
            let (level, text) = match error {
                E::NotLeaderOrFollower | E::UnknownLeaderEpoch | E::FencedLeaderEpoch => return None,
                E::NetworkException | E::RequestTimedOut => {
                    ("WARN", format!("Error in response for fetch request: {}", error.name()))
                }
                E::UnknownTopicOrPartition | E::UnknownTopicId => {
                    ("WARN", format!("Received {} from the leader", error.name()))
                }
                _ => ("ERROR", format!("Error for partition: {}", error.name())),
            };
            Some(format!(
                "{level} [ReplicaFetcher replicaId={id}, leaderId={}, fetcherId=0] {text} \
                 (kafka.server.ReplicaFetcherThread)",
                leader.number()
            ))
        }
        Note::ProduceRefused { partition, error, .. } => {
            let level = match error {
                E::UnknownTopicOrPartition
                | E::UnknownTopicId
                | E::NotLeaderOrFollower
                | E::MessageTooLarge
                | E::RecordListTooLarge
                | E::KafkaStorageError => return None,
                E::InvalidProducerEpoch => "INFO",
                _ => "ERROR",
            };
            Some(format!(
                "{level} [ReplicaManager broker={id}] Error processing append operation on partition {}: {} \
                 (kafka.server.ReplicaManager)",
                names.show(partition),
                error.name()
            ))
        }
        _ => None,
    }
}

fn replication(node: NodeId, names: &Names, note: &Note) -> Option<String> {
    let id = node.number();
    let of = |partition| format!("[Partition {} broker={id}]", names.show(partition));
    let log = |partition| format!("[UnifiedLog partition={}]", names.show(partition));
    Some(match *note {
        Note::BecameLeader { partition, epoch, epoch_start, hw } => format!(
            "INFO [Broker id={id}] Leader {} starts at leader epoch {epoch} from offset {epoch_start} with \
             high watermark {hw} (state.change.logger)",
            names.show(partition)
        ),
        Note::IsrShrinkProposed { partition, out, isr, .. } => format!(
            "INFO {} Shrinking ISR from {} to {}. Out of sync replicas: {} (kafka.cluster.Partition)",
            of(partition),
            ids(&isr),
            ids(&isr.iter().filter(|id| !out.iter().any(|gone| gone == *id)).collect()),
            ids(&out)
        ),
        Note::IsrChangeAccepted { partition, isr, partition_epoch } => format!(
            "INFO {} ISR updated to {} and version updated to {partition_epoch} (kafka.cluster.Partition)",
            of(partition),
            ids(&isr)
        ),
        Note::LogTruncated { partition, to, .. } => {
            format!("INFO {} Truncating to offset {to} (kafka.log.UnifiedLog)", log(partition))
        }
        Note::SegmentsExpired { partition, segments, retention, .. } => format!(
            "INFO {} Deleting {segments} segment(s) due to log retention time {}ms breach based on the \
             largest record timestamp in the segment (kafka.log.UnifiedLog)",
            log(partition),
            retention.as_millis()
        ),
        Note::SegmentsOverSize { partition, segments, .. } => format!(
            "INFO {} Deleting {segments} segment(s) due to log retention size breach (kafka.log.UnifiedLog)",
            log(partition)
        ),
        _ => return None,
    })
}

fn groups(sim: &Sim, node: NodeId, note: &Note) -> Option<String> {
    let id = |member| member_identity(sim, member, true).id;
    let text = match *note {
        Note::RebalanceBegan { group, generation } => {
            format!(
                "Preparing to rebalance group {group} in state PreparingRebalance with old generation \
                 {generation}"
            )
        }
        Note::GenerationBegan { group, generation, members, .. } => {
            format!("Stabilized group {group} generation {generation} with {members} members.")
        }
        Note::GroupMemberLeft { group, member } => {
            format!("Member {} has left group {group} through explicit `LeaveGroup` request", id(member))
        }
        Note::GroupMemberExpired { group, member } => {
            format!("Member {} in group {group} has failed, removing it from the group.", id(member))
        }
        _ => return None,
    };
    Some(format!(
        "INFO [GroupCoordinator id={}] {text} (org.apache.kafka.coordinator.group.GroupMetadataManager)",
        node.number()
    ))
}

/// The controller logs a fencing only if the session has expired.
///
/// Source: `ReplicationControlManager.maybeFenceOneStaleBroker`.
fn fencing(sim: &Sim, note: &Note) -> Option<String> {
    let Note::BrokerFenced { broker, silent, .. } = *note else { return None };
    if silent == Span::ZERO {
        return None;
    }
    let registration = sim.world().truth()?.brokers.get(&broker)?;
    Some(format!(
        "INFO [QuorumController] Fencing broker {} at epoch {} because its session has timed out. \
         (org.apache.kafka.controller.ReplicationControlManager)",
        broker.number(),
        registration.broker_epoch.0
    ))
}

fn controller(names: &Names, note: &Note) -> Option<String> {
    let (level, text) = match *note {
        Note::BrokerUnfenced { broker } => {
            ("INFO", format!("The request from broker {} to unfence has been granted.", broker.number()))
        }
        Note::ControlledShutdownBegan { broker } => (
            "INFO",
            format!(
                "Unfenced broker {} has requested and been granted a controlled shutdown.",
                broker.number()
            ),
        ),
        Note::ReplicasOffline { broker, partitions } => (
            "WARN",
            format!(
                "Directories in broker {} marked offline: changing {partitions} partition(s)",
                broker.number()
            ),
        ),
        Note::LeaderElected { partition, leader, choice: LeaderChoice::Unclean, .. } => (
            "INFO",
            format!("UNCLEAN partition change for {}: leader: {}", names.show(partition), leader.number()),
        ),
        Note::TopicConfigured { topic, key, value } => (
            "INFO",
            format!(
                "Replayed ConfigRecord for ConfigResource(type=TOPIC, name='{}') which {}",
                names.name(topic),
                if key.is_unset(value) {
                    format!("removed configuration {}", key.names().0)
                } else {
                    format!("set configuration {} to {}", key.names().0, key.show(value))
                }
            ),
        ),
        Note::ReassignmentBegan { partition, adding, removing, .. } => (
            "INFO",
            format!(
                "Reassigning {}: addingReplicas: [{}], removingReplicas: [{}]",
                names.show(partition),
                ids(&adding),
                ids(&removing)
            ),
        ),
        Note::ReassignmentCompleted { partition, replicas, .. } => (
            "INFO",
            format!(
                "Completed the reassignment of {}: replicas: [{}]",
                names.show(partition),
                ids(&replicas)
            ),
        ),
        _ => return None,
    };
    Some(format!("{level} [QuorumController] {text} (org.apache.kafka.controller.ReplicationControlManager)"))
}

fn producer(names: &Names, note: &Note) -> Option<(&'static str, String)> {
    const TIMEOUT: &str = "org.apache.kafka.common.errors.TimeoutException";
    Some(match *note {
        Note::Stopped => {
            ("INFO", format!("Closing the Kafka producer with timeoutMillis = {} ms.", i64::MAX))
        }
        Note::ProduceRetried { partition, error, .. } => (
            "WARN",
            format!(
                "Got error produce response on topic-partition {}, retrying. Error: {}",
                names.show(partition),
                error.name()
            ),
        ),
        Note::DeliveryTimedOut { partition, count, timeout, .. } => (
            "ERROR",
            format!(
                "{TIMEOUT}: Expiring {count} record(s) for {}:{} ms has passed since batch creation",
                names.show(partition),
                timeout.as_millis()
            ),
        ),
        Note::BufferExhausted { timeout, .. } => (
            "ERROR",
            format!(
                "org.apache.kafka.clients.producer.BufferExhaustedException: Failed to allocate memory \
                 within the configured max blocking time {} ms.",
                timeout.as_millis()
            ),
        ),
        Note::ProduceFailed { partition, error, count, .. } => (
            "ERROR",
            format!("Failed to send {count} record(s) to {}: {}", names.show(partition), error.name()),
        ),
        Note::TransactionEnded { commit: false, .. } => {
            ("INFO", "Aborting incomplete transaction".to_owned())
        }
        _ => return None,
    })
}

fn consumer(names: &Names, note: &Note) -> Option<(&'static str, String)> {
    Some(match *note {
        Note::PartitionAssigned { partition, .. } => {
            ("INFO", format!("Adding newly assigned partitions: [{}]", names.show(partition)))
        }
        Note::PartitionRevoked { partition, .. } => {
            ("INFO", format!("Revoke previously assigned partitions [{}]", names.show(partition)))
        }
        Note::PollTimedOut { .. } => (
            "WARN",
            "consumer poll timeout has expired. This means the time between subsequent calls to poll() was \
             longer than the configured max.poll.interval.ms, which typically implies that the poll loop is \
             spending too much time processing messages."
                .to_owned(),
        ),
        Note::MemberFenced { error, .. } => {
            ("INFO", format!("Resetting generation and member id due to: encountered {}", error.name()))
        }
        Note::PositionReset { partition, from, to } => (
            "INFO",
            format!(
                "Fetch position {from} is out of range for partition {}, resetting offset to {to}",
                names.show(partition)
            ),
        ),
        Note::RecordUnreadable { partition, offset, .. } => (
            "ERROR",
            format!(
                "org.apache.kafka.common.errors.RecordDeserializationException: Error deserializing VALUE \
                 for partition {} at offset {offset}. If needed, please seek past the record to continue \
                 consumption.",
                names.show(partition)
            ),
        ),
        _ => return None,
    })
}
