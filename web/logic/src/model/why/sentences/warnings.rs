//! The conditions of the warnings about the cluster, `stuck.…`.

use super::context::is_unclean_election_due;
use super::truth::{LogId, Truth};
use crate::i18n::caption::rounded;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::transaction::TransactionState;
use kraftscope_core::view::{Health, PartitionView};
use test_support::sentences::{Sentence, can_talk};

pub(super) fn holds(sentence: &Sentence, truth: &Truth<'_>) -> Option<bool> {
    let name = sentence.key.strip_prefix("stuck.")?;
    let view = &truth.after.view;
    let world = truth.after.sim.world();
    let broker = || view.brokers.iter().find(|it| it.id == sentence.node("broker")).unwrap();
    let is_silent_controller = || {
        let controller = sentence.node("controller");
        world.ensemble().is_some_and(|it| it.controller() == Some(controller))
            && is_out_of_contact(truth, controller)
    };
    Some(match name {
        "NoQuorum" | "NoEnsemble" => lacks_majority(sentence, truth, None),
        "ControllerSilent" => {
            is_silent_controller() && has_session(sentence, truth, sentence.node("controller"))
        }
        "ControllerSilent.unknown" => is_silent_controller(),
        "BrokerNotRegistered" => {
            let id = broker().id;
            let registered = world.truth().and_then(|it| it.brokers.get(&id)).map(|it| it.incarnation);
            registered != world.slot(id).map(|it| it.incarnation) && has_session(sentence, truth, id)
        }
        "BrokerNotRegistered.cut" | "BrokerNotRegistered.cut.zookeeper" => {
            let has_epoch = world.process(broker().id).and_then(|it| it.broker()?.broker_epoch()).is_some();
            (broker().fenced || !has_epoch) && is_out_of_contact(truth, broker().id)
        }
        "FencedBroker" => broker().fenced && is_out_of_contact(truth, broker().id),
        "older-write" => {
            let producer = view.producers.iter().find(|it| it.id == sentence.node("node"))?;
            producer.acks != Acks::All && producer.in_flight.iter().any(|batch| batch.leader.is_some())
        }
        "closing" => {
            view.consumers.iter().any(|it| it.id == sentence.node("node") && it.busy_since.is_some())
        }
        _ => {
            let is_named = |row: &&PartitionView| {
                format!("{}-{}", row.topic, row.partition.partition) == sentence.text("partition")
            };
            match view.partitions.iter().find(is_named) {
                Some(row) => of_partition(name, sentence, truth, row)?,
                // Without an active controller, the view takes its metadata from a running broker.
                None => {
                    view.brokers.iter().all(|it| it.health == Health::Down || it.metadata_offset == Offset(0))
                }
            }
        }
    })
}

fn of_partition(name: &str, sentence: &Sentence, truth: &Truth<'_>, row: &PartitionView) -> Option<bool> {
    let state = &truth.after;
    let log = Some(row.partition);
    let member = || state.view.brokers.iter().find(|it| it.id == sentence.node("member")).unwrap();
    let image = state.latest_image().unwrap();
    let listed = image.partitions[&row.partition];
    let is_candidate = || {
        listed.leader.is_none()
            && [listed.isr, listed.elr, listed.last_known_elr].iter().any(|it| it.contains(member().id))
    };
    let is_silent_leader = || {
        listed.leader == Some(sentence.node("leader")) && is_out_of_contact(truth, sentence.node("leader"))
    };
    let is_blocked = || {
        let offset = Offset(sentence.number("offset"));
        let reader = state.view.consumers.iter().find(|it| it.id == sentence.node("consumer"));
        reader.is_some_and(|it| it.positions.contains(&(row.partition, offset)))
            && row.copies.iter().any(|it| it.is_true_leader && it.log.last_stable == Some(offset))
    };
    let mut transactions = state.view.transactions.iter().filter(|it| it.partitions.contains(&row.partition));
    Some(match name {
        "NoGroupMajority" => lacks_majority(sentence, truth, log),
        "NoGroupLeaderYet" => {
            row.leader.is_none_or(|leader| !truth.is_majority(log, |it| can_talk(state.sim, leader, it)))
        }
        "LeaderSilent" | "LeaderSilent.zookeeper" => {
            is_silent_leader() && has_session(sentence, truth, sentence.node("leader"))
        }
        "LeaderSilent.unknown" => is_silent_leader(),
        "NoLeaderOnlyIsrMemberDown" => is_candidate() && member().health != Health::Up,
        "NoLeaderOnlyIsrMemberDown.unclean" => {
            row.leader.is_none() && is_unclean_election_due(sentence, truth, log)
        }
        "NoLeaderIsrMemberFenced" => {
            is_candidate() && member().health == Health::Up && !image.is_active(member().id)
        }
        "NoLeaderIsrMemberFenced.zookeeper" => is_candidate() && member().health == Health::Up,
        "NoLeaderUntilElection" => is_candidate() && image.is_active(member().id),
        "UnderMinIsr" => row.leader.is_some_and(|leader| {
            let sizes = [state.peer(leader, log).isr.len(), row.min_isr].map(u64::from);
            sizes == [sentence.number("n"), sentence.number("min")] && sizes[0] < sizes[1]
        }),
        "ReaderWaitsForTransaction" => {
            is_blocked()
                && transactions.any(|it| {
                    it.times_out
                        .is_some_and(|at| rounded(at.since(truth.after.view.now)) == sentence.span("until"))
                })
        }
        "ReaderWaitsForTransaction.decided" => {
            is_blocked() && transactions.any(|it| it.state != TransactionState::Ongoing)
        }
        "ReaderWaitsForTransaction.hanging" => is_blocked() && transactions.next().is_none(),
        _ => return None,
    })
}

fn lacks_majority(sentence: &Sentence, truth: &Truth<'_>, log: LogId) -> bool {
    let up = truth.most_connected(log) as u64;
    let needed = truth.members(log).len() as u64 / 2 + 1;
    up < needed && [up, needed] == [sentence.number("up"), sentence.number("needed")]
}

/// Whether a fault keeps a broker from the active controller, or from all of ZooKeeper.
fn is_out_of_contact(truth: &Truth<'_>, broker: NodeId) -> bool {
    let state = &truth.after;
    let active = state.view.controllers.iter().filter(|it| it.active).max_by_key(|it| it.epoch);
    let servers: Vec<NodeId> =
        state.view.zookeepers.iter().map(|it| it.id).chain(active.map(|it| it.id)).collect();
    state.sim.world().health(broker) != Health::Up
        || (!servers.is_empty() && servers.iter().all(|it| !can_talk(state.sim, broker, *it)))
}

/// Whether a session of the broker ends after the time that the sentence names.
fn has_session(sentence: &Sentence, truth: &Truth<'_>, broker: NodeId) -> bool {
    let view = &truth.after.view;
    let in_zookeeper = view.ensemble.iter().flat_map(|it| &it.sessions).map(|it| (it.client, it.expires));
    let mut all = view
        .controllers
        .iter()
        .flat_map(|it| &it.sessions)
        .map(|it| (it.broker, it.expires))
        .chain(in_zookeeper);
    all.any(|(owner, expires)| owner == broker && rounded(expires.since(view.now)) == sentence.span("until"))
}
