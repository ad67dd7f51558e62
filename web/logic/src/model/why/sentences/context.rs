//! The conditions of the causes and remarks, `why-card.context.…`.

use super::answers::Case;
use super::truth::Truth;
use kraftscope_core::config::Acks;
use kraftscope_core::decision::Decision;
use kraftscope_core::history::Replay;
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health};
use test_support::sentences::{Sentence, can_talk};

/// The remarks that depend on the beat on the screen.
pub(super) const OF_BEATS: [&str; 8] = [
    "why-card.context.former-leader",
    "why-card.context.frozen-voter",
    "why-card.context.lost-leader",
    "why-card.context.misled-producer",
    "why-card.context.news",
    "why-card.context.reader",
    "why-card.context.steady-quorum",
    "why-card.context.waking",
];

pub(super) fn holds(sentence: &Sentence, truth: &Truth<'_>, decision: &Decision) -> Option<bool> {
    let name = sentence.key.strip_prefix("why-card.context.")?;
    cause(name, sentence, truth, decision).or_else(|| remark(name, sentence, truth, decision))
}

fn cause(name: &str, sentence: &Sentence, truth: &Truth<'_>, decision: &Decision) -> Option<bool> {
    let Decision { node, partition: log, .. } = *decision;
    let state = &truth.after;
    let case = Case::new(truth, decision);
    let others = || sentence.nodes("other").into_iter();
    let health = |id| state.sim.world().health(id);
    let is_cut = |other: NodeId| {
        state.view.links.iter().any(|it| it.cut && [[node, other], [other, node]].contains(&[it.from, it.to]))
    };
    Some(match name {
        "down" => others().all(|it| health(it) == Health::Down),
        "frozen" => others().all(|it| health(it) == Health::Paused),
        "cut" => others().all(is_cut),
        "stale" => {
            let own = state.sim.world().process(node).and_then(|it| it.broker()?.replicas.partition(log?));
            own.is_some_and(|it| it.is_leader())
                && state.row(log).is_some_and(|it| it.leader == others().next() && it.leader != Some(node))
        }
        "waits-for" => case.waits_for(&sentence.nodes("other"), case.after.hw),
        "small-isr" => state.row(log).is_some_and(|it| case.after.isr.len() < it.min_isr),
        "no-majority" | "no-majority.zookeeper" => {
            2 * truth.most_connected(None) <= truth.members(None).len()
        }
        "no-controller" => {
            let named = state.sim.world().ensemble().and_then(|it| it.controller());
            let mut brokers = state.view.brokers.iter().filter(|it| Some(it.id) == named);
            let latest = state.view.controllers.iter().filter(|it| it.active).max_by_key(|it| it.epoch);
            latest.is_none_or(|it| it.health != Health::Up)
                && !brokers.any(|it| it.health == Health::Up && it.controller_epoch.is_some())
        }
        "cannot-confirm" => others().all(|it| !can_talk(state.sim, node, it)),
        "readmitted" => {
            let other = sentence.node("other");
            !state.believes_available(node, other)
                && state.view.brokers.iter().any(|it| it.id == other && !it.fenced)
        }
        "throttle" => truth.past().any(|it| match it.note {
            Note::SettingChanged { node, key, .. } => {
                node == sentence.node("other") && key.as_str().contains("throttled")
            }
            _ => false,
        }),
        _ => return None,
    })
}

fn remark(name: &str, sentence: &Sentence, truth: &Truth<'_>, decision: &Decision) -> Option<bool> {
    let Decision { node, partition: log, .. } = *decision;
    let state = &truth.after;
    let own = state.peer(node, log);
    let other = || sentence.node("other");
    let offsets = decision.offsets.clone().unwrap_or_default();
    let is_active = |view: &ClusterView| view.controllers.iter().any(|it| it.id == node && it.active);
    let then = || truth.past().filter(|it| it.time.to_string() == sentence.text("time"));
    let entry = |holder, offset| state.sim.world().slot(holder)?.logs().replicas.get(&log?)?.log.get(offset);
    let sent = truth.history.step_log(decision.event).and_then(|it| it.cause);
    Some(match name {
        "not-active" => own.leads && !is_active(&state.view) && own.hw <= own.epoch_start(),
        "activated" => is_active(&state.view) && !is_active(&truth.before.view) && own.hw > own.epoch_start(),
        "empty-entry" => {
            let offset = Offset(sentence.number("offset"));
            offset == own.epoch_start() && entry(node, offset).is_some_and(|it| !it.body.producer.is_client())
        }
        "stopped-before" => truth.before.image(node).brokers.get(&other()).is_some_and(|it| it.fenced),
        "new-session" => then().any(|it| {
            matches!(it.note, Note::ControllerActivated { .. })
                && it.node == Some(node)
                && truth.last_request("BrokerHeartbeat", other(), node) <= Some(it.time)
        }),
        "unclean-check" => is_unclean_election_due(sentence, truth, log),
        "incomplete" => {
            let end = state.peer(other(), log).end;
            let replica = state.sim.world().slot(other()).and_then(|it| it.logs().replicas.get(&log?));
            let held: Vec<_> = replica
                .iter()
                .flat_map(|it| it.log.iter(it.log.start(), end))
                .map(|(_, it)| it.body)
                .collect();
            let is_held = |(producer, value): (NodeId, u32)| {
                held.iter()
                    .any(|it| it.producer == producer && (it.value..it.value + it.count).contains(&value))
            };
            end.0 == sentence.number("end") && !state.sim.promises().all().all(is_held)
        }
        "late" => sent
            .and_then(|it| truth.history.step_log(it))
            .is_some_and(|it| it.node == Some(other()) && decision.time.since(it.time) >= Span::millis(100)),
        "removed-since" => {
            let written = Replay::after(truth.history, decision.event);
            let original = Truth::new(truth.history, written.sim(), written.sim()).after.peer(node, log);
            own.end <= offsets.start || own.epoch_at(offsets.start) != original.epoch_at(offsets.start)
        }
        "unreported" => sentence.nodes("other").into_iter().all(|it| {
            entry(it, offsets.start).is_some() && entry(it, offsets.start) == entry(node, offsets.start)
        }),
        "committed-before" => {
            let offset = Offset(sentence.number("offsets"));
            let committed = truth.before.sim.checker().and_then(|it| it.committed(log?)?.get(offset));
            committed.is_some() && committed == entry(node, offset) && other() != node
        }
        "smaller-isr" => {
            !own.isr.contains(other()) && then().any(|it| matches!(it.note, Note::IsrChanged { .. }))
        }
        "removed" | "removed.acknowledged" => {
            let is_last = |note| match note {
                Note::RecordsAppended { base, count, .. } => base.plus(count.into()) >= offsets.end,
                _ => false,
            };
            then().any(|it| it.node == Some(node) && is_last(it.note))
                && (name == "removed" || state.view.producers.iter().any(|it| it.acks == Acks::One))
        }
        "retry" => sent.is_some_and(|sent| {
            let view = Replay::after(truth.history, sent).sim().view(0);
            view.producers
                .iter()
                .any(|it| it.id == other() && it.in_flight.iter().any(|batch| batch.attempts > 1))
        }),
        _ => return None,
    })
}

/// Whether the topic allows unclean elections, and a controller's timer for them has the sentence's interval.
pub(super) fn is_unclean_election_due(
    sentence: &Sentence,
    truth: &Truth<'_>,
    log: Option<TopicPartition>,
) -> bool {
    let interval = Span::secs(60 * sentence.number("interval"));
    let mut timers = truth.after.view.timers.iter().filter(|it| it.timer == Timer::UncleanElection);
    truth.after.row(log).is_some_and(|it| it.unclean_election)
        && timers.any(|it| it.due.since(it.armed_at) == interval)
}

pub(super) fn holds_for_beat(sentence: &Sentence, truth: &Truth<'_>) -> Option<bool> {
    let state = &truth.after;
    let log = Some(TopicPartition::default());
    let node = || sentence.node("node");
    let other = || sentence.node("other");
    Some(match sentence.key.strip_prefix("why-card.context.")? {
        "former-leader" => {
            state.row(log).is_some_and(|it| it.isr.contains(node())) && !state.peer(node(), log).leads
        }
        "frozen-voter" => state.sim.world().health(node()) == Health::Paused,
        "lost-leader" => {
            let follows = |it| state.peer(it, None).leader == Some(node());
            state.sim.world().process(node()).is_none() && sentence.nodes("other").into_iter().all(follows)
        }
        "reader" => {
            let committed = state.sim.checker().and_then(|it| it.committed(log?)).map(|it| it.end());
            let mut positions =
                state.view.consumers.iter().filter(|it| it.id == node()).flat_map(|it| &it.positions);
            positions.all(|(_, position)| Some(*position) <= committed)
        }
        "misled-producer" => {
            let is_sent = |note| matches!(note, Note::BatchSent { leader, .. } if leader == other());
            truth.past().any(|it| it.node == Some(node()) && is_sent(it.note))
                && state.row(log).is_some_and(|it| it.leader != Some(other()))
        }
        "news" => {
            let mut changes = truth.past().filter(|it| {
                it.node == Some(other())
                    && matches!(it.note, Note::BecameFollower { .. } | Note::BecameQuorumFollower { .. })
            });
            let sender = |event| Some(truth.history.step_log(event)?.delivered?.from);
            changes.any(|it| {
                sender(it.event) == Some(sentence.node("from"))
                    && state.view.now.since(it.time) < Span::secs(1)
            })
        }
        "steady-quorum" => {
            let voters = truth.members(None);
            let reached = voters.iter().filter(|it| can_talk(state.sim, node(), **it)).count();
            state.sim.world().active_controller() == Some(node())
                && [reached as u64, voters.len() as u64] == [sentence.number("n"), sentence.number("total")]
                && 2 * reached > voters.len()
        }
        "waking" => {
            truth.past().find(|it| it.note == Note::Resumed { node: node() }).is_some_and(|resumed| {
                let mut later =
                    truth.history.steps(resumed.event.next()..truth.history.end()).map(|(_, it)| it);
                later
                    .find(|it| it.node == Some(node()))
                    .and_then(|it| it.delivered)
                    .is_some_and(|it| it.from == other())
            })
        }
        _ => return None,
    })
}
