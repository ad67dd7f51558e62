//! Says in words why nothing is happening.

use crate::i18n::capital;
use crate::i18n::caption::rounded;
use crate::i18n::decision::are_connected;
use crate::i18n::words::Words;
use crate::run::session::Session;
use kraftscope_core::account::{State, write_status};
use kraftscope_core::config::Acks;
use kraftscope_core::decision::Conclusion;
use kraftscope_core::explain::{self, Stuck};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::world::action::Action;

/// How many notes are searched for a broker's latest attempt to register.
const MAX_SCANNED_NOTES: usize = 4000;

/// The reasons why nothing is happening, most serious first.
pub fn stuck(session: &Session, words: &Words<'_>) -> Vec<String> {
    let sim = session.history().sim();
    explain::stuck(sim.world(), sim.net())
        .into_iter()
        .filter_map(|found| warning(session.history(), found, words))
        .chain(
            unable_to_close(session)
                .into_iter()
                .map(|node| words.tell("stuck.closing", &[("node", words.node(node))])),
        )
        .chain(older_write(session, words))
        .collect()
}

/// The warning for a producer that no longer uses `acks=all`, but still waits for a write that it sent with it.
///
/// Source: `SocketServer`, which mutes a connection until its request is answered.
pub fn older_write(session: &Session, words: &Words<'_>) -> Option<String> {
    let waits_for_commit = |producer, partition| {
        let state = write_status(session.history().sim(), producer, partition).state;
        matches!(state, State::Followers(_) | State::SlowFollowers(_) | State::SmallIsr(_))
    };
    let view = session.view();
    let producer = view.producers.iter().find(|it| {
        it.acks != Acks::All && it.in_flight.iter().any(|batch| waits_for_commit(it.id, batch.partition))
    })?;
    Some(words.tell("stuck.older-write", &[("node", words.node(producer.id))]))
}

/// The consumers that were asked to close while their application is busy. A member leaves its group in its next poll.
pub(crate) fn unable_to_close(session: &Session) -> Vec<NodeId> {
    let was_asked = |node: NodeId, since: Time| {
        let recent = session.interventions().iter().rev().take_while(|done| done.time >= since);
        recent
            .filter(|done| done.event <= session.event())
            .any(|done| done.action == Action::Call(node, Command::ShutDown))
    };
    let view = session.view();
    let waiting =
        view.consumers.iter().filter(|it| it.busy_since.is_some_and(|since| was_asked(it.id, since)));
    waiting.map(|consumer| consumer.id).collect()
}

/// `None` for a wait that is part of normal operation, for example when a broker has only just started.
fn warning(history: &History, found: Stuck, words: &Words<'_>) -> Option<String> {
    let sim = history.sim();
    let node = |name, id| (name, words.node(id));
    let place = |id| ("partition", words.partition(id));
    let until = |time: Time| ("until", words.span(rounded(time.since(sim.now()))));
    let count = |name, n: u32| (name, n.to_string());
    let (variant, args) = match found {
        Stuck::NoQuorum { up, needed } | Stuck::NoEnsemble { up, needed } => {
            ("", vec![count("up", up), count("needed", needed)])
        }
        Stuck::NoGroupMajority { partition, up, needed } => {
            ("", vec![place(partition), count("up", up), count("needed", needed)])
        }
        Stuck::NoGroupLeaderYet { partition } => ("", vec![place(partition)]),
        Stuck::ControllerSilent { controller, session_until } => match session_until {
            Some(time) => ("", vec![node("controller", controller), until(time)]),
            None => (".unknown", vec![node("controller", controller)]),
        },
        Stuck::BrokerNotRegistered { broker, .. } if is_cut_off(sim, broker) => {
            (".cut", vec![node("broker", broker)])
        }
        Stuck::BrokerNotRegistered { broker, session_until: Some(time) }
            if time > sim.now() && was_refused(history, broker) =>
        {
            ("", vec![node("broker", broker), until(time)])
        }
        Stuck::FencedBroker { broker, .. } if is_cut_off(sim, broker) => ("", vec![node("broker", broker)]),
        Stuck::NoLeaderOnlyIsrMemberDown { partition, .. } if awaits_unclean_election(sim, partition) => {
            let interval = words.span(history.genesis().settings.unclean_leader_election_interval);
            (".unclean", vec![place(partition), ("interval", interval)])
        }
        Stuck::NoLeaderOnlyIsrMemberDown { partition, member, .. }
        | Stuck::NoLeaderIsrMemberFenced { partition, member }
        | Stuck::NoLeaderUntilElection { partition, member } => {
            ("", vec![place(partition), node("member", member)])
        }
        Stuck::LeaderSilent { partition, leader, session_until } => match session_until {
            Some(time) if time > sim.now() => {
                ("", vec![place(partition), node("leader", leader), until(time)])
            }
            _ => (".unknown", vec![place(partition), node("leader", leader)]),
        },
        Stuck::UnderMinIsr { partition, isr, min_isr } => {
            ("", vec![place(partition), count("n", isr.len()), count("min", min_isr)])
        }
        Stuck::ReaderWaitsForTransaction {
            consumer,
            partition,
            offset,
            producer,
            known,
            until: deadline,
        } => {
            let mut args = vec![
                node("consumer", consumer),
                place(partition),
                ("offset", offset.to_string()),
                node("producer", producer),
            ];
            args.extend(deadline.map(until));
            match deadline {
                _ if !known => (".hanging", args),
                None => (".decided", args),
                Some(_) => ("", args),
            }
        }
        Stuck::BrokerNotRegistered { .. }
        | Stuck::FencedBroker { .. }
        | Stuck::HighWatermarkWaitsFor { .. }
        | Stuck::LeaderNotAware { .. }
        | Stuck::NoControllerYet
        | Stuck::ProduceWaitsForIsr { .. }
        | Stuck::IsrChangeWaitsForController { .. } => return None,
    };
    let text = words.tell(&format!("stuck.{}{variant}", found.key()), &args);
    let is_name = args.iter().any(|(name, value)| *name == "partition" && text.starts_with(value.as_str()));
    Some(if is_name { text } else { capital(&text) })
}

/// Whether a broker cannot reach the active controller, or any ZooKeeper server.
fn is_cut_off(sim: &Sim, broker: NodeId) -> bool {
    let world = sim.world();
    match world.ensemble() {
        Some(_) => !world.of_kind(NodeKind::ZooKeeper).any(|server| are_connected(sim, broker, server.id)),
        None => world.active_controller().is_some_and(|active| !are_connected(sim, broker, active)),
    }
}

/// Whether the controller has refused a broker's latest attempt to register.
fn was_refused(history: &History, id: NodeId) -> bool {
    let mut notes =
        history.notes(0..history.first_note(history.event().next())).rev().take(MAX_SCANNED_NOTES);
    let latest = notes.find_map(|log| match log.note {
        Note::RegistrationRefused { broker, error: ErrorCode::DuplicateBrokerRegistration }
            if broker == id =>
        {
            Some(true)
        }
        Note::BrokerRegistered { broker, .. } | Note::Started { node: broker } if broker == id => Some(false),
        _ => None,
    });
    latest.unwrap_or(false)
}

/// Whether only the controller's periodic task stands between a partition and its next leader.
pub(crate) fn awaits_unclean_election(sim: &Sim, partition: TopicPartition) -> bool {
    let Some(controller) = sim.world().active_controller().filter(|it| it.kind() == NodeKind::Controller)
    else {
        return false;
    };
    sim.review(controller, Some(partition)).iter().any(|it| it.conclusion == Conclusion::ElectedUnclean)
}
