//! Why a node does nothing where a student expects it to act, or acts late. No rule runs then, so there is no decision
//! to report.

use super::answer::Situation;
use crate::i18n::capital;
use crate::i18n::decision::are_connected;
use crate::i18n::words::Words;
use kraftscope_core::beats::{Beat, Subject};
use kraftscope_core::decision::{Conclusion, Decision, RuleKind};
use kraftscope_core::history::Replay;
use kraftscope_core::id::NodeKind;
use kraftscope_core::note::Note;
use kraftscope_core::view::{Health, QuorumRole};

/// The first reason that applies to the moment on the screen. `decision` is the one that explains this moment.
pub(super) fn reason(
    situation: &Situation<'_>,
    decision: Option<&Decision>,
    words: &Words<'_>,
) -> Option<String> {
    let reason = match decision {
        Some(decision) => news(situation, decision, words)
            .or_else(|| former_leader(situation, words))
            .or_else(|| reader(situation, decision, words)),
        None => [waking, lost_leader, steady_quorum, frozen_voter, misled_producer]
            .iter()
            .find_map(|it| it(situation, words)),
    };
    reason.map(|text| capital(&text))
}

/// A follower that hears of an earlier election.
fn news(situation: &Situation<'_>, decision: &Decision, words: &Words<'_>) -> Option<String> {
    if !matches!(decision.rule, RuleKind::Leader | RuleKind::Election) || situation.shows(decision) {
        return None;
    }
    let part = situation.beat?.main().find(|part| match part.note() {
        Some(Note::BecameFollower { leader, .. }) => leader.is_some() && leader == decision.subject,
        Some(Note::BecameQuorumFollower { leader, .. }) => Some(leader) == decision.subject,
        _ => false,
    })?;
    let args = [("other", words.node(part.node?)), ("from", words.node(part.via?.from))];
    (part.partition() == decision.partition).then(|| words.tell("why-card.context.news", &args))
}

/// A preferred replica that is back in the ISR, and still follows.
fn former_leader(situation: &Situation<'_>, words: &Words<'_>) -> Option<String> {
    let view = situation.session.view();
    situation.beat?.notes().find_map(|(_, note)| {
        let Note::IsrChanged { partition, old, new, .. } = note else { return None };
        let row = view.partitions.iter().find(|row| row.partition == partition)?;
        let preferred = row.replicas.iter().next()?;
        let is_back = new.contains(preferred) && !old.contains(preferred) && row.leader != Some(preferred);
        is_back.then(|| words.tell("why-card.context.former-leader", &[("node", words.node(preferred))]))
    })
}

/// Why a read is explained by the high watermark.
fn reader(situation: &Situation<'_>, decision: &Decision, words: &Words<'_>) -> Option<String> {
    let node =
        situation.beat?.main().find(|part| matches!(part.note(), Some(Note::RecordsConsumed { .. })))?.node?;
    (decision.conclusion == Conclusion::AllCommitted && decision.rule == RuleKind::HighWatermark)
        .then(|| words.tell("why-card.context.reader", &[("node", words.node(node))]))
}

/// Why the crash of the quorum's leader starts no election at once.
fn lost_leader(situation: &Situation<'_>, words: &Words<'_>) -> Option<String> {
    let view = situation.session.view();
    let followers =
        view.controllers.iter().filter(|it| it.health == Health::Up && it.role == QuorumRole::Follower);
    let world = situation.session.history().sim().world();
    let leader = followers.clone().filter_map(|it| it.leader).find(|it| world.health(*it) == Health::Down)?;
    let misled: Vec<_> = followers.filter(|it| it.leader == Some(leader)).map(|it| it.id).collect();
    let args = [("node", words.node(leader)), ("other", words.list(&misled))];
    shows_controllers(situation).then(|| words.tell("why-card.context.lost-leader", &args))
}

/// A process that resumes finds a message before it finds its overdue timers.
fn waking(situation: &Situation<'_>, words: &Words<'_>) -> Option<String> {
    let (event, node) = situation.beat?.main().find_map(|part| match part.note()? {
        Note::Resumed { node } => Some((part.at.event, node)),
        _ => None,
    })?;
    let history = situation.session.history();
    let mut replay = Replay::after(history, event);
    let time = history.time_of(event)?;
    while replay.advance_or_simulate(history) && replay.step().time <= time {
        let step = replay.step();
        if step.node == Some(node) {
            let args = [("node", words.node(node)), ("other", words.node(step.delivered?.from))];
            return Some(words.tell("why-card.context.waking", &args));
        }
    }
    None
}

/// Why the quorum keeps working although a voter is missing.
fn steady_quorum(situation: &Situation<'_>, words: &Words<'_>) -> Option<String> {
    let view = situation.session.view();
    let sim = situation.session.history().sim();
    let voters = view.controllers.iter().filter(|it| it.voter);
    let leader = voters.clone().filter(|it| it.active).max_by_key(|it| it.epoch)?;
    let reached = voters.clone().filter(|it| are_connected(sim, it.id, leader.id));
    let is_settled = reached.clone().all(|it| it.leader == Some(leader.id) && it.granted.is_empty());
    let count = reached.count();
    let total = voters.count();
    if !shows_controllers(situation) || !is_settled || count == total || 2 * count <= total {
        return None;
    }
    let args = [("node", words.node(leader.id)), ("n", count.to_string()), ("total", total.to_string())];
    Some(words.tell("why-card.context.steady-quorum", &args))
}

fn frozen_voter(situation: &Situation<'_>, words: &Words<'_>) -> Option<String> {
    let node = situation.session.view().controllers.iter().find(|it| it.health == Health::Paused)?.id;
    shows_controllers(situation)
        .then(|| words.tell("why-card.context.frozen-voter", &[("node", words.node(node))]))
}

fn shows_controllers(situation: &Situation<'_>) -> bool {
    let is_about_one =
        |beat: &Beat| beat.main().any(|part| part.node.is_some_and(|it| it.kind() == NodeKind::Controller));
    situation.subject == Subject::Quorum || situation.beat.is_some_and(is_about_one)
}

/// A producer that waits for a broker which is no longer the leader.
fn misled_producer(situation: &Situation<'_>, words: &Words<'_>) -> Option<String> {
    let view = situation.session.view();
    let mut batches = view.producers.iter().flat_map(|it| it.in_flight.iter().map(|batch| (it.id, batch)));
    batches.find_map(|(producer, batch)| {
        let row = situation.subject.partitions(&view).find(|row| row.partition == batch.partition)?;
        let args = [("node", words.node(producer)), ("other", words.node(batch.leader?))];
        (row.leader? != batch.leader?).then(|| words.tell("why-card.context.misled-producer", &args))
    })
}
