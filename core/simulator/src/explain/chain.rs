//! Traces a note back to its root cause: a user action, a fault or a timer.
//!
//! Each step refers to the step that sent its message or armed its timer, and following these links gives the chain.
//! Some causes are not messages: a broker is fenced because its heartbeats stopped. For such notes, `background`
//! searches the history for the event that explains the silence. Steps without notes are omitted. The chain ends at a
//! user action, at a periodic timer, or when no further cause is known.

use crate::explain::{is_notable, lane};
use crate::world::action::Action;
use crate::world::clock::NORMAL_CLOCK_PERCENT;
use crate::world::step::Delivered;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, StepId, Text, TopicPartition};
use kraftscope_protocol::node::Command;
use kraftscope_protocol::note::{ChangeReason, Note, ResignReason};
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::ErrorCode;
use serde::Serialize;

/// The parts of a step that are needed to build a chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StepRef {
    /// The event number.
    pub event: StepId,
    /// The time of the event.
    pub time: Time,
    /// The action performed.
    pub action: Option<Action>,
    /// The node that handled the event.
    pub node: Option<NodeId>,
    /// The step that sent the message or armed the timer.
    pub cause: Option<StepId>,
    /// The message that arrived.
    pub delivered: Option<Delivered>,
    /// The notes emitted.
    pub notes: Vec<Note>,
}

/// One link in a causal chain. Chains list the newest link first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Link {
    /// The event that a click navigates to.
    pub event: StepId,
    /// The time of the event.
    pub time: Time,
    /// The node that handled the event.
    pub node: Option<NodeId>,
    /// The note, or `None` if the action is self-explanatory.
    pub note: Option<Note>,
    /// The action: a user action at the root of a chain, otherwise a delivery or a timer.
    pub action: Option<Action>,
    /// The message that arrived.
    pub delivered: Option<Delivered>,
}

/// The maximum length of a chain, which is more than anyone would read.
const MAX_LINKS: u32 = 12;
/// The maximum number of steps to visit for one chain.
const MAX_STEPS: u32 = 100_000;

/// The causal chain for the most significant note of `event`. Empty if the event is unknown.
pub(crate) fn chain(event: StepId, lookup: impl Fn(StepId) -> Option<StepRef>) -> Vec<Link> {
    let Some(step) = lookup(event) else { return Vec::new() };
    let note = most_significant(&step.notes);
    walk(step, note, &lookup)
}

/// The causal chain for the note of `event` with this zero-based index.
pub(crate) fn chain_of(event: StepId, note: u32, lookup: impl Fn(StepId) -> Option<StepRef>) -> Vec<Link> {
    let Some(step) = lookup(event) else { return Vec::new() };
    let note = step.notes.get(note as usize).copied();
    walk(step, note, &lookup)
}

fn walk(step: StepRef, note: Option<Note>, lookup: &impl Fn(StepId) -> Option<StepRef>) -> Vec<Link> {
    let mut links = alloc::vec![link(&step, note)];
    let mut step = step;
    let mut note = note;
    for _ in 0..MAX_STEPS {
        if links.len() as u32 >= MAX_LINKS {
            break;
        }
        if let Some((earlier, what)) = note.and_then(|note| background(&note, &step, lookup)) {
            if earlier.event != step.event || note != Some(what) {
                links.push(link(&earlier, Some(what)));
            }
            step = earlier;
            note = Some(what);
            continue;
        }
        if let Some(asked) = note.and_then(|note| request(&note, &step, lookup)) {
            links.push(link(&asked, None));
            break;
        }
        if is_root(&step) {
            break;
        }
        let Some(earlier) = step.cause.and_then(lookup) else { break };
        note = most_significant(&earlier.notes);
        if note.is_some() || is_root(&earlier) {
            links.push(link(&earlier, note));
        }
        step = earlier;
    }
    links
}

/// The shutdown request that a broker acts on in a later heartbeat.
fn request(note: &Note, step: &StepRef, lookup: &impl Fn(StepId) -> Option<StepRef>) -> Option<StepRef> {
    let Note::ControlledShutdownBegan { broker } = *note else { return None };
    before(step, lookup).find(|earlier| earlier.action == Some(Action::Call(broker, Command::ShutDown)))
}

fn link(step: &StepRef, note: Option<Note>) -> Link {
    let StepRef { event, time, action, node, delivered, .. } = *step;
    Link { event, time, node, note, action, delivered }
}

/// The most significant note: a notable note, otherwise a note with a lane, otherwise any note.
fn most_significant(notes: &[Note]) -> Option<Note> {
    let weight = |note: &&Note| (is_notable(note), lane(note).is_some());
    // Prefer the first on a tie, because later notes in a step are usually its consequences.
    notes.iter().rev().max_by_key(weight).copied()
}

/// Whether the step has no earlier cause: it is a user action, a random fault or a periodic timer.
fn is_root(step: &StepRef) -> bool {
    match step.action {
        Some(Action::Deliver(_)) => false,
        Some(Action::Fire(_, timer)) => timer.is_clock(),
        Some(_) => true,
        None => false,
    }
}

type Found = Option<(StepRef, Note)>;

/// Finds the event that explains a note better than the message or timer that triggered it.
fn background(note: &Note, step: &StepRef, lookup: &impl Fn(StepId) -> Option<StepRef>) -> Found {
    // Heartbeats are sent every two seconds, so the fault began up to that long after the last one.
    let margin = Span::secs(2);
    match *note {
        Note::BrokerFenced { broker, silent, .. } if silent > Span::ZERO => {
            first_trouble(step, lookup, silent + Span::millis(50), |note| affects(note, broker))
        }
        Note::IsrShrinkProposed { out, silent, .. } => {
            let struck = |note: &Note| out.iter().any(|member| affects(note, member));
            first_trouble(step, lookup, silent + margin, struck)
        }
        Note::FetchTimedOut { leader, timeout, .. } => {
            let me = step.node;
            let struck = |note: &Note| affects(note, leader) || me.is_some_and(|me| cuts(note, me));
            first_trouble(step, lookup, timeout + Span::millis(600), struck)
        }
        Note::BecameResigned { reason: ResignReason::CheckQuorum, .. } => {
            let struck =
                |note: &Note| trouble_of(note).is_some_and(|node| Some(node) != step.node) || is_cut(note);
            first_trouble(step, lookup, Span::secs(5), struck)
        }
        // Skip the votes and pre-votes in between, which would push the fault off the first screen.
        Note::ControllerActivated { .. } => latest_here(step, lookup, |note| {
            matches!(note, Note::BecameQuorumLeader { .. } | Note::ControllerElected { .. })
        }),
        Note::BecameQuorumLeader { .. } => latest(step, lookup, |note| {
            let silent = matches!(note, Note::FetchTimedOut { .. } | Note::ElectionTimedOut { .. });
            silent || matches!(note, Note::BecameResigned { .. })
        }),
        Note::ElectionTimedOut { .. } | Note::BecameProspective { .. } | Note::BecameCandidate { .. } => {
            same_step(note, step, |note| {
                matches!(note, Note::FetchTimedOut { .. } | Note::BecameResigned { .. })
            })
        }
        Note::LeaderElected { reason, .. }
        | Note::PartitionLeaderless { reason, .. }
        | Note::IsrChanged { reason, .. } => same_step(note, step, |note| gives(note, reason)),
        _ => background_of_replica(note, step, lookup),
    }
}

/// Like [`background`], for notes from brokers, replicas and clients.
fn background_of_replica(note: &Note, step: &StepRef, lookup: &impl Fn(StepId) -> Option<StepRef>) -> Found {
    match *note {
        Note::BecameLeader { partition, epoch, .. } => latest(step, lookup, |note| match *note {
            Note::LeaderElected { partition: p, leader_epoch, .. } => p == partition && leader_epoch == epoch,
            _ => false,
        }),
        Note::BecameFollower { partition, epoch, .. } => latest(step, lookup, |note| match *note {
            Note::LeaderElected { partition: p, leader_epoch, .. }
            | Note::PartitionLeaderless { partition: p, leader_epoch, .. } => {
                p == partition && leader_epoch == epoch
            }
            _ => false,
        }),
        Note::IsrChangeAccepted { partition, partition_epoch, .. } => {
            latest(step, lookup, |note| match *note {
                Note::IsrChanged { partition: p, partition_epoch: e, .. } => {
                    p == partition && e == partition_epoch
                }
                _ => false,
            })
        }
        Note::HighWatermarkFrozen { partition, .. } => latest(step, lookup, |note| shrinks(note, partition)),
        Note::BrokerRegistered { broker, .. } => {
            latest(step, lookup, |note| matches!(*note, Note::Started { node } if node == broker))
        }
        Note::BrokerNodeCreated { .. } | Note::BrokerNodeExists { .. } | Note::StartupFailed { .. } => {
            let me = step.node;
            latest(step, lookup, |note| matches!(*note, Note::Started { node } if Some(node) == me))
        }
        Note::ControllerRefused { known, .. } => {
            latest(step, lookup, |note| matches!(*note, Note::ControllerElected { epoch } if epoch == known))
        }
        Note::BrokerUnfenced { broker } => latest(step, lookup, |note| {
            matches!(*note, Note::BrokerRegistered { broker: b, .. } if b == broker) || recovers(note, broker)
        }),
        Note::IsrExpandProposed { partition, joining, .. } => latest(step, lookup, |note| match *note {
            Note::BrokerUnfenced { broker } => broker == joining,
            Note::IsrChanged { partition: p, old, new, .. } => {
                p == partition && old.contains(joining) && !new.contains(joining)
            }
            _ => recovers(note, joining),
        }),
        Note::ProduceRefused { partition, error: ErrorCode::NotEnoughReplicas, .. } => {
            latest(step, lookup, |note| shrinks(note, partition))
        }
        Note::LogTruncated { partition, .. } => latest(
            step,
            lookup,
            |note| matches!(*note, Note::LeaderElected { partition: p, .. } if p == partition),
        ),
        Note::BrokerStopped => {
            let me = step.node;
            latest(
                step,
                lookup,
                |note| matches!(*note, Note::ControlledShutdownBegan { broker } if Some(broker) == me),
            )
        }
        Note::ElectionRefused {
            partition,
            error: ErrorCode::PreferredLeaderNotAvailable | ErrorCode::EligibleLeadersNotAvailable,
        } => latest(step, lookup, |note| shrinks(note, partition)),
        Note::ProduceTimedOut { .. } => {
            let struck = |note: &Note| trouble_of(note).is_some() || is_cut(note);
            first_trouble(step, lookup, Span::secs(31), struck)
        }
        _ => background_of_client(note, step, lookup),
    }
}

/// Like [`background`], for notes from or about clients.
fn background_of_client(note: &Note, step: &StepRef, lookup: &impl Fn(StepId) -> Option<StepRef>) -> Found {
    match *note {
        Note::DeliveryTimedOut { partition, .. }
        | Note::ProduceRetried {
            partition,
            error: ErrorCode::RequestTimedOut | ErrorCode::NetworkException,
            ..
        }
        | Note::ProduceFailed {
            partition,
            error: ErrorCode::RequestTimedOut | ErrorCode::NetworkException,
            ..
        } => silence(partition, step, lookup),
        Note::ProduceRetried { partition, error: ErrorCode::NotEnoughReplicas, .. }
        | Note::ProduceFailed { partition, error: ErrorCode::NotEnoughReplicas, .. } => {
            latest(step, lookup, |note| shrinks(note, partition))
        }
        Note::ProduceRetried { partition, error: ErrorCode::NotLeaderOrFollower, .. } => latest(
            step,
            lookup,
            |note| matches!(*note, Note::LeaderElected { partition: p, .. } if p == partition),
        ),
        Note::PollTimedOut { .. } | Note::StaticPollTimedOut { .. } => {
            latest_here(step, lookup, |note| matches!(note, Note::ApplicationBusy { .. }))
        }
        Note::GroupMemberExpired { member, .. } => {
            let struck = |note: &Note| trouble_of(note).is_some_and(|node| is_member_of(member, node));
            latest(step, lookup, struck)
        }
        Note::RebalanceBegan { .. } => same_step(note, step, |note| {
            matches!(
                note,
                Note::GroupMemberExpired { .. }
                    | Note::GroupMemberLeft { .. }
                    | Note::GroupMemberJoined { .. }
            )
        }),
        _ => None,
    }
}

/// Finds why a producer gets no response: the leader, or a replica that it waits for, is unresponsive.
fn silence(partition: TopicPartition, step: &StepRef, lookup: &impl Fn(StepId) -> Option<StepRef>) -> Found {
    let of_partition = |note: &Note| matches!(*note, Note::BatchSent { partition: p, .. } if p == partition);
    let sent = latest(step, lookup, of_partition);
    let leader = sent.and_then(|(_, note)| match note {
        Note::BatchSent { leader, .. } => Some(leader),
        _ => None,
    });
    let struck = |note: &Note| leader.is_some_and(|leader| affects(note, leader));
    let broker = |note: &Note| trouble_of(note).is_some_and(|node| node.kind() == NodeKind::Broker);
    latest(step, lookup, struck).or_else(|| latest(step, lookup, |note| broker(note) || is_cut(note)))
}

/// Whether this member id, such as `consumer-1-4711`, belongs to the consumer.
fn is_member_of(member: Text, consumer: NodeId) -> bool {
    let name = member.as_str().strip_prefix("consumer-").and_then(|rest| rest.split('-').next());
    consumer.kind() == NodeKind::Consumer
        && name.and_then(|name| name.parse().ok()) == Some(consumer.number())
}

/// Another note in the same step that matches `wanted`.
fn same_step(note: &Note, step: &StepRef, wanted: impl Fn(&Note) -> bool) -> Found {
    let other = step.notes.iter().find(|other| *other != note && wanted(other))?;
    Some((step.clone(), *other))
}

/// Whether `note` accompanies a change made for this reason.
fn gives(note: &Note, reason: ChangeReason) -> bool {
    match reason {
        ChangeReason::Fenced => matches!(note, Note::BrokerFenced { .. }),
        ChangeReason::Unfenced => matches!(note, Note::BrokerUnfenced { .. }),
        ChangeReason::ControlledShutdown => matches!(note, Note::ControlledShutdownBegan { .. }),
        ChangeReason::Restarted => matches!(note, Note::BrokerRegistered { .. }),
        ChangeReason::AlterPartition
        | ChangeReason::PreferredElection
        | ChangeReason::UncleanElection
        | ChangeReason::Unregistered
        | ChangeReason::Reassignment => false,
        ChangeReason::LogDirOffline => matches!(note, Note::ReplicasOffline { .. }),
        ChangeReason::BrokerFailed => matches!(note, Note::BrokerFailed { .. }),
        ChangeReason::BrokerStarted => matches!(note, Note::BrokerStarted { .. }),
        ChangeReason::ControllerElected => matches!(note, Note::ControllerElected { .. }),
    }
}

fn shrinks(note: &Note, partition: TopicPartition) -> bool {
    match *note {
        Note::IsrChanged { partition: p, old, new, .. } => p == partition && new.len() < old.len(),
        _ => false,
    }
}

/// Whether this note ends a fault on `node`.
fn recovers(note: &Note, node: NodeId) -> bool {
    match *note {
        Note::Resumed { node: it } => it == node,
        Note::Slowed { node: it, by } => it == node && by == Span::ZERO,
        Note::ClockSet { node: it, percent } => it == node && percent == NORMAL_CLOCK_PERCENT,
        Note::LinkHealed { from, to } => from == node || to == node,
        _ => false,
    }
}

/// The node that a fault silences.
fn trouble_of(note: &Note) -> Option<NodeId> {
    match *note {
        Note::Crashed { node, .. } | Note::Paused { node } => Some(node),
        Note::Slowed { node, by } if by > Span::ZERO => Some(node),
        Note::ClockSet { node, percent } if percent != NORMAL_CLOCK_PERCENT => Some(node),
        _ => None,
    }
}

fn is_cut(note: &Note) -> bool {
    matches!(note, Note::LinkCut { .. })
}

fn cuts(note: &Note, node: NodeId) -> bool {
    matches!(*note, Note::LinkCut { from, to } if from == node || to == node)
}

/// Whether this note is a fault that may silence `node`.
fn affects(note: &Note, node: NodeId) -> bool {
    trouble_of(note) == Some(node) || cuts(note, node)
}

/// The first step within `back` before `step` that has a note matching `wanted`.
fn first_trouble(
    step: &StepRef,
    lookup: &impl Fn(StepId) -> Option<StepRef>,
    back: Span,
    wanted: impl Fn(&Note) -> bool,
) -> Found {
    let mut found = None;
    for earlier in before(step, lookup) {
        if step.time.since(earlier.time) > back {
            break;
        }
        if let Some(note) = earlier.notes.iter().find(|note| wanted(note)).copied() {
            found = Some((earlier, note));
        }
    }
    found
}

/// The latest step before `step` that has a note matching `wanted`.
fn latest(
    step: &StepRef,
    lookup: &impl Fn(StepId) -> Option<StepRef>,
    wanted: impl Fn(&Note) -> bool,
) -> Found {
    before(step, lookup).find_map(|earlier| noted(earlier, &wanted))
}

/// Like [`latest`], but only for steps on the same node as `step`.
fn latest_here(
    step: &StepRef,
    lookup: &impl Fn(StepId) -> Option<StepRef>,
    wanted: impl Fn(&Note) -> bool,
) -> Found {
    before(step, lookup)
        .filter(|earlier| earlier.node == step.node)
        .find_map(|earlier| noted(earlier, &wanted))
}

fn noted(step: StepRef, wanted: impl Fn(&Note) -> bool) -> Found {
    let note = step.notes.iter().find(|note| wanted(note)).copied()?;
    Some((step, note))
}

fn before(step: &StepRef, lookup: &impl Fn(StepId) -> Option<StepRef>) -> impl Iterator<Item = StepRef> {
    let last = step.event.0.saturating_sub(u64::from(MAX_STEPS));
    // Only an outline may be available for old events.
    (last.max(1)..step.event.0).rev().filter_map(move |event| lookup(StepId(event)))
}
