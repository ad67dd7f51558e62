//! The conditions of the reasons for notes, `why.…`.
//!
//! Most reasons describe how Kafka works, or repeat a field of their note. `general.txt` lists them, so a new reason
//! fails the audit until it is either listed or given a condition.

use super::truth::{Peer, Truth};
use kraftscope_core::explain::partition_of;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::note::Note;
use test_support::sentences::Sentence;

pub(super) fn is_general(key: &str) -> bool {
    key.strip_prefix("why.")
        .is_some_and(|name| include_str!("general.txt").split_whitespace().any(|it| it == name))
}

pub(super) fn holds(sentence: &Sentence, truth: &Truth<'_>, note: &Note) -> Option<bool> {
    let node = truth.step().node?;
    let log = partition_of(note);
    let state = &truth.after;
    let before = truth.before.peer(node, log);
    let after = state.peer(node, log);
    let number = |name| Offset(sentence.number(name));
    let peers = || truth.members(log).into_iter().map(|it| state.peer(it, log));
    let broker = |id: NodeId| state.view.brokers.iter().find(|it| it.id == id).unwrap();
    let has_read_registration =
        |id| broker(id).broker_epoch.is_some_and(|it| broker(id).metadata_offset.0 >= it.0);
    Some(match sentence.key.strip_prefix("why.")? {
        "BecameQuorumLeader" => {
            let has_committed = |it: Peer| it.hw <= number("epoch_start") || it.epoch >= after.epoch;
            truth.has_won(node, log)
                && after.epoch_start() == number("epoch_start")
                && peers().all(has_committed)
        }
        "RaftLeaderElected" | "BecameLeader.kafkaraft" => truth.has_won(node, log) && after.end > before.end,
        "EnsembleLeaderElected" => truth.has_won(node, log),
        "VoteGranted" => truth.of_sender(sentence.node("candidate"), log, |it| it.rank() >= before.rank()),
        "RaftVoteGranted" => {
            (before.epoch < after.epoch || before.voted.is_none())
                && truth.of_sender(sentence.node("candidate"), log, |it| it.rank() >= before.rank())
        }
        "MetadataCommitted" | "RaftCommitted" => {
            truth.is_majority(log, |it| truth.has_had(it, log, number("to")))
        }
        "MetadataLogTruncated" | "LogTruncated.kafkaraft" => {
            let first = number("to");
            peers().all(|it| it.hw <= first || it.epoch_at(first) != before.epoch_at(first))
        }
        "BecameVoter" => state.view.controllers.iter().any(|it| it.id == node && it.voter),
        "BecameObserver" => state.view.controllers.iter().any(|it| it.id == node && !it.voter),
        "SnapshotDownloaded" => after.end == number("end") && before.end == number("from"),
        "ShutdownAllowed.zookeeper" => state
            .view
            .partitions
            .iter()
            .all(|it| it.replicas.len() == 1 || it.leader != Some(sentence.node("broker"))),
        "ControllerActivated" => after.hw > after.epoch_start(),
        "BrokerRegistered" | "BrokerRegistered.kafkaraft" => {
            !state.image(node).is_active(sentence.node("broker"))
        }
        "BrokerUnfenced" => has_read_registration(sentence.node("broker")),
        "BrokerRunning" => has_read_registration(node),
        "BrokerStopped" | "BrokerStopped.kafkaraft" => {
            let mut copies = state.view.partitions.iter().flat_map(|row| &row.copies);
            copies.all(|it| it.broker != node || it.log.flushed == it.log.end)
        }
        "BrokerFailed" => truth.past().any(|it| match it.note {
            Note::SessionExpired { client, .. } | Note::SessionClosed { client, .. } => {
                client == sentence.node("broker")
            }
            _ => false,
        }),
        "ShutdownAllowed" => {
            state.image(node).partitions.values().all(|it| it.leader != Some(sentence.node("broker")))
        }
        "LeaderElected" | "LeaderElected.zookeeper" => {
            let isr = sentence.nodes("isr");
            sentence.nodes("replicas").into_iter().find(|it| isr.contains(it))
                == Some(sentence.node("leader"))
        }
        "LeaderElected.last-known" => {
            let listed = truth.before.listed(node, log);
            // A registration after a crash removes its broker from the ELR before it elects a leader (KIP-966).
            let has_left = |id| {
                truth.noted(|note| matches!(note, Note::BrokerRegistered { broker, .. } if broker == id))
                    && !state.listed(node, log).elr.contains(id)
            };
            listed.isr.is_empty() && listed.elr.iter().all(has_left)
        }
        "LeaderElected.unclean" => state.listed(node, log).isr.as_slice() == [sentence.node("leader")],
        "BecameLeader" | "BecameFollower" => {
            let own = state.sim.world().process(node).and_then(|it| it.broker()?.image.partitions.get(&log?));
            own.is_some_and(|it| u64::from(it.leader_epoch.0) >= sentence.number("epoch"))
        }
        // The broker may read the topic's settings from ZooKeeper before it obeys the request.
        "BecameLeader.zookeeper" | "BecameFollower.zookeeper" => {
            let started = state.sim.world().slot(node).map(|it| it.started_at);
            state.view.brokers.iter().any(|it| truth.last_request("LeaderAndIsr", it.id, node) >= started)
        }
        "HighWatermarkAdvanced" => after.isr.iter().all(|it| truth.has_had(it, log, number("to"))),
        "IsrExpandProposed" => truth.has_had(sentence.node("joining"), log, before.hw),
        "LogTruncated" => before.hw == number("hw"),
        "ProduceTimedOut" => after.end >= number("waiting_for"),
        "DuplicateBatch" => number("base") < before.end,
        "RecordsConsumed" => {
            truth.step().delivered.is_some_and(|it| truth.of_sender(it.from, log, |it| it.hw >= number("to")))
        }
        _ => return None,
    })
}
