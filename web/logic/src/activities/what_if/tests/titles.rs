//! Checks a what-if's title against the simulated state and the notes of its run.

use crate::activities::what_if::assumption::{Assumption, Change};
use crate::activities::what_if::offers;
use crate::activities::what_if::route::Route;
use crate::activities::what_if::variation::Variation;
use kraftscope_core::account::{self, are_connected, log_of, notes_after};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{NodeId, NodeKind, StepId, TopicPartition};
use kraftscope_core::note::{LeaderChoice, Note, VoteRefusal};
use kraftscope_core::process::Process;
use kraftscope_core::view::Health;

pub(super) fn holds(route: &Route, assumption: &Assumption, partition: TopicPartition) -> bool {
    match assumption.change {
        Change::Setup(variation) => route.choices.baseline(&route.plan).is_ok_and(|usual| {
            let consumers = usual.history.genesis().consumers.len();
            is_in_effect(variation, &route.run.history, partition, consumers)
                && !is_in_effect(variation, &usual.history, partition, consumers)
        }),
        _ => happens(route, assumption).unwrap_or(false),
    }
}

fn is_in_effect(
    variation: Variation,
    history: &History,
    partition: TopicPartition,
    consumers: usize,
) -> bool {
    let sim = history.sim();
    let view = sim.view(0);
    let mut rows = view.partitions.iter().filter(|row| row.partition == partition);
    let mut notes = notes_after(history, StepId(0)).map(|log| log.note);
    let settings = sim.settings_of(view.brokers[0].id);
    match variation {
        Variation::Acks(wanted) => {
            view.producers.iter().all(|producer| producer.acks == wanted)
                && !notes.any(|note| matches!(note, Note::BatchSent { acks, .. } if acks != wanted))
        }
        Variation::Controllers(count) => account::voters(sim).len() == u32::from(count),
        Variation::Replicas(count) => {
            rows.all(|row| row.replicas.len() - row.removing.len() == u32::from(count))
        }
        Variation::MinIsr(count) => rows.all(|row| row.min_isr == count),
        Variation::UncleanElection(is_on) => {
            let is_unclean = |note| matches!(note, Note::LeaderElected { choice: LeaderChoice::Unclean, .. });
            rows.all(|row| row.unclean_election == is_on) && (is_on || !notes.any(is_unclean))
        }
        Variation::SessionTimeout(span) => settings.broker_session_timeout == span,
        Variation::LagLimit(span) => settings.replica_lag_time_max == span,
        Variation::NoIdempotence => {
            let mut processes = view.producers.iter().filter_map(|producer| sim.world().process(producer.id));
            !processes.any(|process| matches!(process, Process::Producer(own) if own.transactions.is_some()))
                && !notes.any(|note| matches!(note, Note::ProducerIdAssigned { .. }))
        }
        Variation::NoPreVote => !notes.any(|note| matches!(note, Note::BecameProspective { .. })),
        Variation::AnotherConsumer => {
            view.consumers.len() == consumers + 1
                && !notes.any(|note| matches!(note, Note::ConsumerFailed { .. }))
        }
    }
}

/// `None` if the title names a role that nobody has.
fn happens(route: &Route, assumption: &Assumption) -> Option<bool> {
    let history = &route.run.history;
    let start = route.run.script.start_of(route.first_line).event;
    let before = Replay::after(history, start).into_sim();
    let after = Replay::after(history, route.run.script.end().event).into_sim();
    let view = before.view(0);
    let row = offers::partition(&view, route.choices.subject);
    let leader = row.and_then(|row| row.leader);
    let controller = before.world().active_controller();
    let voters = account::voters(&before);
    let nodes = &assumption.nodes;
    let notes = || notes_after(history, start);
    let all = || after.world().slots.iter().map(|slot| slot.id);
    let has = |note: Note| notes().any(|log| log.note == note);
    let is_down = |node| after.world().health(node) == Health::Down;
    let crashes = |own| notes().any(|log| matches!(log.note, Note::Crashed { node, .. } if node == own));
    let starts = |node| has(Note::Started { node });
    let peers =
        |node: NodeId| Vec::from_iter(all().filter(|it| *it != node && are_connected(&after, node, *it)));
    let end_of = |node| Some(log_of(&after, node, row?.partition)?.end());
    let mut campaigns = notes()
        .filter(|log| matches!(log.note, Note::BecameProspective { .. } | Note::BecameCandidate { .. }));
    Some(match assumption.name {
        "crash" | "crash-two" | "crash-consumer" => nodes.iter().copied().all(crashes),
        "crash-leader" | "crash-partition-leader" => crashes(leader?),
        "crash-controller" => crashes(controller?),
        "crash-both" => crashes(leader?) && crashes(controller?),
        "crash-another" => voters.iter().any(crashes),
        "crash-three" => voters.iter().filter(|node| crashes(*node)).count() == 3,
        "crash-isr" => row?.isr.iter().all(is_down),
        "crash-followers" => row?.replicas.without(leader?).iter().all(is_down),
        "crash-uncopied" => {
            let partition = row?.partition;
            let log = log_of(&after, leader?, partition)?;
            let (offset, entry) = log.series(log_of(&before, leader?, partition)?.end(), log.end()).last()?;
            // The producer's retry can put the same record there, but in the next leader's epoch.
            let epoch_on = |node| Some(log_of(&after, node, partition)?.get(offset)?.epoch);
            let has_copy = |node| epoch_on(node) == Some(entry.epoch);
            is_down(leader?) && !row?.replicas.without(leader?).iter().any(has_copy)
        }
        "stale-survivor" => {
            let survivors = Vec::from_iter(row?.replicas.iter().filter(|node| !is_down(*node)));
            let isr = after.world().registration(row?.partition)?.isr;
            matches!(survivors[..], [node] if !isr.contains(node) && end_of(node) < end_of(leader?))
        }
        "no-controller" => voters.iter().all(is_down),
        "no-zookeeper" => {
            2 * view.zookeepers.iter().filter(|server| !is_down(server.id)).count() <= view.zookeepers.len()
        }
        "no-majority" => account::working_controller(history.sim()).is_none(),
        "outage" => {
            let mut brokers = view.brokers.iter().filter(|broker| broker.health != Health::Down);
            brokers.all(|broker| crashes(broker.id) && starts(broker.id))
        }
        "return" => starts(nodes[0]) || has(Note::Resumed { node: nodes[0] }),
        "empty-disk" => starts(nodes[0]) && end_of(nodes[0]).is_none_or(|end| end.0 == 0),
        "pause-for" => has(Note::Paused { node: nodes[0] }) && has(Note::Resumed { node: nodes[0] }),
        "freeze-leader" => {
            let sent =
                history.interventions().last().is_some_and(|done| crate::run::sending::is_send(done.action));
            sent && has(Note::Paused { node: leader? }) && has(Note::Resumed { node: leader? })
        }
        "shutdown" => history.sim().world().health(nodes[0]) == Health::Down,
        "isolate" => peers(nodes[0]).iter().all(|peer| {
            history.genesis().other_role(nodes[0]) == Some(*peer)
                || (peer.is_client() && nodes[0].kind() != NodeKind::Broker)
        }),
        "isolate-two" => {
            nodes.iter().flat_map(|node| peers(*node)).all(|it| nodes.contains(&it) || !voters.contains(it))
        }
        "zombie" => {
            let peers = peers(leader?);
            peers.contains(&view.producers[0].id) && peers.iter().all(|peer| peer.is_client())
        }
        "cut" => !are_connected(&after, nodes[0], nodes[1]),
        "cut-follower" => !are_connected(&after, nodes[0], leader?),
        "cut-controller" => account::reached(&after, leader?, voters).is_empty(),
        "heal" => after.net().links.is_empty(),
        "slow" => after.net().slow.get(&nodes[0]) > before.net().slow.get(&nodes[0]),
        "send" => notes().filter(|log| log.node == Some(nodes[0])).any(|log| {
            matches!(
                log.note,
                Note::BatchSent { .. } | Note::DeliveryTimedOut { .. } | Note::ProduceFailed { .. }
            )
        }),
        "lose" | "lose-ack" | "lose-record" | "lose-vote" => {
            has(Note::MessageDropped { from: nodes[0], to: nodes[1] })
        }
        "timeout" | "timeout-first" => campaigns.next()?.node == Some(nodes[0]),
        "split-vote" => {
            let mut candidacies = campaigns.filter(|log| matches!(log.note, Note::BecameCandidate { .. }));
            candidacies.next()?.note == candidacies.next()?.note
        }
        "stale-candidate" => {
            notes().any(|log| matches!(log.note, Note::VoteRefused { reason: VoteRefusal::LogBehind, .. }))
        }
        "old-leader" => {
            let truncations = notes().filter(|log| matches!(log.note, Note::MetadataLogTruncated { .. }));
            !crashes(controller?) && truncations.map(|log| log.node).any(|node| node == controller)
        }
        "earlier-epoch" => {
            crashes(controller?) && notes().any(|log| matches!(log.note, Note::ControllerActivated { .. }))
        }
        name => panic!("{name} needs a check"),
    })
}
