//! *Time out now*, for each timer that a scene draws.
//!
//! Firing a timer is enough only if its handler trusts it. Many handlers compare the clock with a deadline, and would
//! find nothing to do. Sessions and Raft replicas have a command with the timeout's effect. For a limit on the age of
//! something, such as a follower's lag, the run skips ahead instead.

use super::{Item, active, expire, health, item, page};
use crate::model::{ActMsg, Model};
use crate::run::select::Selection;
use kraftscope_core::beats::{Countdown, Subject, Timeout};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::node::{Command, Timer};
use kraftscope_core::view::{ClusterView, Health, RaftRoleView};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::words::show_timer;
use kraftscope_scenes::{Hit, countdown_hit};

/// The item for a timer, or for the timer that the scene draws around a process.
pub(crate) fn of(target: Selection, model: &Model) -> Option<Item> {
    let (node, name, timers): (_, _, &[Timer]) = match target {
        Selection::Timer(node, timer) => return of_timer(node, timer, model),
        Selection::Node(node) if node.kind() == NodeKind::Consumer => {
            (node, "time-out-session", &[Timer::GroupCoordinator])
        }
        Selection::Node(node) if node.kind() == NodeKind::Controller => (
            node,
            "time-out",
            &[Timer::CandidateBackoff, Timer::Election, Timer::QuorumFetch, Timer::CheckQuorum],
        ),
        Selection::Node(node) if model.subject().partition().is_some() => (node, "time-out", &[Timer::Rafts]),
        _ => return None,
    };
    timers.iter().find_map(|timer| of_timer(node, *timer, model)).map(|item| Item { name, ..item })
}

/// Whether firing or rescheduling this timer of a process is all that it takes.
pub(super) const fn is_trusted(timer: Timer) -> bool {
    matches!(
        timer,
        Timer::Election
            | Timer::QuorumFetch
            | Timer::CheckQuorum
            | Timer::CandidateBackoff
            | Timer::ZooKeeperElection
    )
}

/// A countdown's setting, or else the timer's name.
pub(crate) fn name(node: NodeId, timer: Timer, model: &Model) -> String {
    match countdown(node, timer, model) {
        Some(countdown) => countdown.timeout.setting().to_owned(),
        None if matches!(
            timer,
            Timer::FenceStaleBrokers | Timer::ZooKeeperTick | Timer::GroupCoordinator
        ) =>
        {
            crate::i18n::tr(model.lang, "touch.session")
        }
        None if timer == Timer::Rafts => Timeout::RaftElection.setting().to_owned(),
        None => show_timer(timer),
    }
}

/// The running countdown with this target.
fn countdown(node: NodeId, timer: Timer, model: &Model) -> Option<Countdown> {
    let mut countdowns = model.session.snapshot(model.subject()).countdowns;
    countdowns.extend(model.reel.shot().and_then(|shot| shot.beat.countdown));
    let is_own = |countdown: &Countdown| countdown_hit(*countdown) == Some(Hit::Timer(node, timer));
    countdowns.into_iter().find(is_own)
}

fn of_timer(node: NodeId, timer: Timer, model: &Model) -> Option<Item> {
    let view = model.session.view();
    let skip_until = |condition| {
        countdown(node, timer, model)?;
        model.permissions().seek_to_act.then(|| page("time-out-skip", ActMsg::SkipUntil(condition)))
    };
    let skip_to = |note: &str| skip_until(format!("note {note}"));
    let action = match timer {
        Timer::FenceStaleBrokers => {
            view.brokers.iter().find(|broker| broker.id == node && !broker.fenced)?;
            Action::Call(active(&view)?, Command::FenceBroker(node))
        }
        Timer::ZooKeeperTick => *expire(node, &view)?.actions.first()?,
        Timer::GroupCoordinator if node.kind() == NodeKind::Broker => return skip_to("GenerationBegan"),
        Timer::GroupCoordinator => {
            let mut groups = view.groups.iter();
            let group = groups.find(|group| {
                group.members.iter().any(|it| it.node() == Some(node) && it.expires.is_some())
            })?;
            Action::Call(group.coordinator, Command::ExpireSession(node))
        }
        Timer::Rafts => {
            campaign(node, model.reel.shot().map_or(model.subject(), |shot| shot.beat.subject), &view)?
        }
        // What follows depends on the producer's retries, so no one note marks this timeout.
        Timer::ClientRequest(_) => {
            return skip_until(format!("time >= {}us", countdown(node, timer, model)?.due().0));
        }
        Timer::IsrCheck => return skip_to("IsrShrinkProposed"),
        Timer::ConsumerPoll => {
            let mut members = view.groups.iter().flat_map(|group| &group.members);
            let is_static = members.any(|member| member.node() == Some(node) && member.instance.is_some());
            return skip_to(if is_static { "StaticPollTimedOut" } else { "PollTimedOut" });
        }
        Timer::ProducerDelivery => return skip_to("DeliveryTimedOut"),
        Timer::TransactionCoordinator => return skip_to("TransactionTimedOut"),
        Timer::LogRetention => return skip_to("SegmentsExpired"),
        Timer::LogCleaner => return skip_to("LogCleaned"),
        // An observer never starts an election.
        _ if view.controllers.iter().any(|it| it.id == node && !it.voter) => return None,
        _ => {
            view.timers.iter().find(|armed| armed.node == node && armed.timer == timer)?;
            Action::Fire(node, timer)
        }
    };
    action
        .nodes()
        .into_iter()
        .all(|owner| health(owner, &view) == Health::Up)
        .then(|| item("fire", vec![action]))
}

/// Starts an election at the broker's replica whose timer is nearest to its end.
fn campaign(broker: NodeId, subject: Subject, view: &ClusterView) -> Option<Action> {
    let deadlines = subject.partitions(view).filter_map(|row| {
        let raft = row.copies.iter().find(|copy| copy.broker == broker)?.raft.as_ref()?;
        (raft.role != RaftRoleView::Leader).then_some((raft.deadline, row.partition))
    });
    let (_, partition) = deadlines.min()?;
    Some(Action::Call(broker, Command::ElectLeader { partition, unclean: false }))
}
