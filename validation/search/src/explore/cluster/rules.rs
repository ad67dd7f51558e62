//! The invariants and witnesses of the cluster world.
//!
//! The invariants use the codes from the checker's table, which has their statements. They are implemented
//! independently here, over whole states instead of steps.

use super::Bounds;
use super::member::Member;
use crate::explore::world::{broken_if, get};
use kraftscope_core::check::InvariantId;
use kraftscope_core::config::Settings;
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeList, TopicPartition};
use kraftscope_core::log::Log;
use kraftscope_core::metadata::image::Image;
use kraftscope_core::note::Note;
use kraftscope_core::record::{Entry, LeaderRecoveryState, PartitionRegistration, Record};
use kraftscope_core::replication::{LeaderState, Partition};
use serde::Serialize;

/// The invariants that are checked.
pub(super) const PROMISES: &[InvariantId] = &[
    InvariantId::L2,
    InvariantId::L4,
    InvariantId::L7,
    InvariantId::P1,
    InvariantId::P3,
    InvariantId::P5,
    InvariantId::S1,
    InvariantId::S2,
    InvariantId::S3,
    InvariantId::S4,
    InvariantId::S5,
    InvariantId::S7,
    InvariantId::S10,
    InvariantId::S11,
    InvariantId::S14,
    InvariantId::C1,
];

/// Situations that a meaningful search must reach. Bit `i` is witness `i`.
pub(super) const WITNESSES: &[&str] = &[
    "a record is committed",
    "the ISR shrinks",
    "the ISR expands again",
    "another leader is elected",
    "a log is truncated",
    "a replica outside the ISR is eligible to lead",
    "records are lost in a power loss",
    "log divergence is detected",
    "a fetch from another epoch is rejected",
    "an ISR change is rejected",
];

/// The witnesses that are reachable within these bounds.
pub(super) fn expected(bounds: &Bounds, settings: &Settings) -> u64 {
    let unrest = bounds.fences > 0 || bounds.crashes > 0;
    let shrinks = unrest && bounds.brokers > 1 && bounds.max_partition_epoch > 0;
    let elects = unrest && bounds.brokers > 1 && bounds.max_leader_epoch > 0;
    let elr = settings.features.elr && shrinks && bounds.min_isr == u32::from(bounds.brokers);
    u64::from(bounds.records > 0)
        | u64::from(shrinks) << 1
        | u64::from(shrinks && bounds.max_partition_epoch > 2) << 2
        | u64::from(elects) << 3
        | u64::from(elr) << 5
        | u64::from(bounds.records > 0 && bounds.lossy_crashes > 0) << 6
}

type DataLog = Log<Record>;

/// Whether the two logs are equal below `end`.
fn agree(one: &DataLog, other: &DataLog, end: u64) -> bool {
    (0..end).all(|offset| get(one, offset).is_some() && get(one, offset) == get(other, offset))
}

/// This broker's replica of the only partition.
fn partition(member: &Member) -> Option<(TopicPartition, &Partition, &DataLog)> {
    let broker = member.broker()?;
    let (&id, partition) = broker.replicas.partitions().iter().next()?;
    let log = &broker.replicas.disk.replicas.get(&id)?.log;
    Some((id, partition, log))
}

/// The only partition, if this broker leads it.
fn leading(member: &Member) -> Option<(&Partition, &LeaderState, &DataLog)> {
    let (_, partition, log) = partition(member)?;
    Some((partition, partition.as_leader()?, log))
}

fn registration(image: &Image) -> Option<(TopicPartition, &PartitionRegistration)> {
    image.partitions.first_key_value().map(|(&id, registration)| (id, registration))
}

/// The invariants violated by one step of one member.
pub(super) fn of_step(before: &Member, after: &Member, notes: &[Note], settings: &Settings) -> u64 {
    let mut broken =
        of_registration(before, after, settings) | broken_if(has_exposed(before, notes), InvariantId::S3);
    if let Some((_, _, log)) = partition(after) {
        let epochs: Vec<_> =
            (0..log.end().0).filter_map(|at| get(log, at)).map(|entry| entry.epoch).collect();
        broken |= broken_if(!epochs.is_sorted(), InvariantId::L2);
    }
    let (Some((was, _, old)), Some((is, leader, new))) = (leading(before), leading(after)) else {
        return broken;
    };
    if was.leader_epoch != is.leader_epoch {
        return broken;
    }
    broken |= broken_if(!agree(old, new, old.end().0), InvariantId::L7);
    broken |= broken_if(is.hw < was.hw, InvariantId::S14);
    if is.hw > was.hw {
        let others = leader.isr.maximal().without(after.id());
        let waited = others
            .iter()
            .all(|id| leader.follower(id).and_then(|follower| follower.leo).is_some_and(|leo| leo >= is.hw));
        let broker = after.broker();
        let min_isr = broker.and_then(|broker| {
            let (&id, _) = broker.replicas.partitions().iter().next()?;
            Some(broker.image.effective_min_isr(id, settings))
        });
        let enough = !settings.features.strict_min_isr
            || min_isr.is_none_or(|min_isr| leader.isr.committed().len() >= min_isr);
        broken |= broken_if(!waited || !enough, InvariantId::S7);
    }
    broken
}

/// Whether a replica adopted a high watermark and then truncated below it, exposing the truncated records to consumers
/// (KAFKA-14704).
fn has_exposed(before: &Member, notes: &[Note]) -> bool {
    let Some((_, was, _)) = partition(before) else { return false };
    let exposes = |note: &Note| matches!(*note, Note::LogTruncated { to, hw, .. } if hw > to && hw > was.hw);
    notes.iter().any(exposes)
}

/// The invariants violated by a controller's decision.
fn of_registration(before: &Member, after: &Member, settings: &Settings) -> u64 {
    let Some(image) = after.controller().map(|controller| controller.control.image()) else { return 0 };
    let Some((id, is)) = registration(image) else { return 0 };
    let stray = is.leader.is_some_and(|leader| !is.isr.contains(leader) || !image.is_active(leader));
    let mut broken = broken_if(stray, InvariantId::P3);
    broken |= broken_if(!settings.features.elr && is.isr.is_empty(), InvariantId::P5);
    if let Some(earlier) = before.controller()
        && earlier.control.is_active()
        && let Some(was) = earlier.control.image().partitions.get(&id)
    {
        let raised = is.partition_epoch >= was.partition_epoch
            && is.leader_epoch >= was.leader_epoch
            && (is.leader == was.leader || is.leader_epoch > was.leader_epoch);
        broken |= broken_if(
            !raised && after.controller().is_some_and(|controller| controller.control.is_active()),
            InvariantId::P1,
        );
    }
    broken
}

/// The invariants violated by a pair of members.
pub(super) fn of_pair(one: &Member, other: &Member) -> u64 {
    let (Some(a), Some(b)) = (any_copy(one), any_copy(other)) else { return 0 };
    let differs = (0..a.end().0.min(b.end().0)).any(|offset| match (get(a, offset), get(b, offset)) {
        (Some(a), Some(b)) => a.epoch == b.epoch && a.body != b.body,
        _ => false,
    });
    broken_if(differs, InvariantId::L4)
}

/// A replica's log, whether or not its broker is running.
fn any_copy(member: &Member) -> Option<&DataLog> {
    member.copy(TopicPartition { topic: FIRST_TOPIC, partition: 0 }).map(|copy| &copy.log)
}

/// The only topic that is ever created.
const FIRST_TOPIC: kraftscope_core::id::TopicId = kraftscope_core::id::TopicId(0);

/// The invariants violated by the cluster as a whole. Records committed by a leader must be on every member of its ISR,
/// and every committed record must be on every member of the controller's ISR and on every other electable replica.
pub(super) fn of_all(ghost: &Ghost, members: &[&Member], settings: &Settings, bounds: &Bounds) -> u64 {
    let lost = broken_if(is_lost(ghost, members, settings, bounds), InvariantId::S11);
    if ghost.void {
        return lost;
    }
    let truth = members.iter().filter_map(|member| member.controller());
    let truth = truth
        .filter(|controller| controller.control.is_active())
        .max_by_key(|controller| controller.quorum.epoch());
    let truth = truth
        .and_then(|controller| registration(controller.control.stable().image()))
        .map(|(_, truth)| truth);
    let holds =
        |log: &DataLog| (0..).zip(&ghost.committed).all(|(offset, entry)| get(log, offset) == Some(entry));
    let missing = |ids: NodeList, holds: &dyn Fn(&DataLog) -> bool| {
        let others = ids.iter().filter_map(|id| find(members, id));
        let mut relied_on = others.filter(|other| !other.lost_records);
        relied_on.any(|other| any_copy(other).is_none_or(|log| !holds(log)))
    };
    let mut broken = truth.map_or(0, |truth| {
        broken_if(missing(truth.isr, &holds), InvariantId::S2)
            | broken_if(missing(truth.elr, &holds), InvariantId::S4)
    });
    for member in members {
        let Some((partition, leader, log)) = leading(member) else { continue };
        let like = |theirs: &DataLog| agree(theirs, log, partition.hw.0);
        broken |= broken_if(missing(leader.isr.committed(), &like), InvariantId::S1);
    }
    broken | lost
}

/// The minimum number of replicas that have a record when it is committed.
const fn copies(settings: &Settings, bounds: &Bounds) -> u32 {
    if settings.features.strict_min_isr { bounds.min_isr } else { 1 }
}

/// Whether a record acknowledged with acks=all is gone, even though fewer replicas have lost records than held it.
fn is_lost(ghost: &Ghost, members: &[&Member], settings: &Settings, bounds: &Bounds) -> bool {
    let lossy = members.iter().filter(|member| member.lost_records).count() as u32;
    let is_somewhere = |offset: u64, entry: &Entry<Record>| {
        members.iter().copied().filter_map(any_copy).any(|log| get(log, offset) == Some(entry))
    };
    bounds.acks_all
        && lossy < copies(settings, bounds)
        && (0..).zip(&ghost.committed).any(|(offset, entry)| !is_somewhere(offset, entry))
}

fn find<'a>(members: &[&'a Member], id: NodeId) -> Option<&'a Member> {
    members.iter().copied().find(|member| member.id() == id)
}

/// The witnesses that a step satisfies.
pub(super) fn shown(after: &Member, notes: &[Note]) -> u64 {
    let mut shown = u64::from(after.lost_records) << 6;
    for note in notes {
        shown |= match *note {
            Note::HighWatermarkAdvanced { .. } => 1,
            Note::BecameLeader { epoch, .. } if epoch.0 > 0 => 1 << 3,
            Note::LogTruncated { .. } => 1 << 4,
            Note::LogDiverged { .. } => 1 << 7,
            Note::FetchRefused { .. } => 1 << 8,
            Note::AlterPartitionRefused { .. } => 1 << 9,
            _ => 0,
        };
    }
    if let Some((_, registration)) =
        after.controller().and_then(|controller| registration(controller.control.image()))
    {
        shown |= u64::from(registration.isr.len() < registration.replicas.len()) << 1;
        let grown = registration.isr.len() == registration.replicas.len();
        shown |= u64::from(grown && registration.partition_epoch.0 > 0) << 2;
        shown |= u64::from(!registration.elr.is_empty()) << 5;
    }
    shown
}

/// Whether this leader came from an unclean election, and so may lack committed records (KIP-704).
fn is_unclean(leader: &Member) -> bool {
    let broker = leader.broker();
    let known = broker.and_then(|broker| registration(&broker.image)).map(|(_, known)| known.recovery);
    known == Some(LeaderRecoveryState::Recovering)
}

/// History that the invariants need but no process stores.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Ghost {
    /// Every record that was ever committed.
    committed: Vec<Entry<Record>>,
    /// The latest epoch in which any broker has become leader.
    newest: u32,
    /// The latest epoch that a controller has decided, with its ISR and ELR.
    decided: (LeaderEpoch, NodeList, NodeList),
    /// Whether the guarantees are void, because the elected replica had lost records or was outside the ISR and ELR.
    void: bool,
    /// The total number of replicas that have lost records.
    losses: u32,
}

impl Ghost {
    /// Records one step of one member, and returns the invariants it violates.
    pub(super) fn learn(
        &mut self,
        before: &Member,
        after: &Member,
        settings: &Settings,
        bounds: &Bounds,
    ) -> u64 {
        self.losses += u32::from(after.lost_records && !before.lost_records);
        self.hear(after);
        let mut broken = self.cut(before, after);
        let Some((_, partition, log)) = partition(after) else { return self.given(broken) };
        let leads = partition.is_leader();
        let led = leading(before).is_some_and(|(was, ..)| was.leader_epoch == partition.leader_epoch);
        let epoch = partition.leader_epoch.0;
        if leads && !led && epoch >= self.newest {
            self.newest = epoch;
            if is_unclean(after) {
                self.void = true;
                return 0;
            }
            let holds = |(at, entry)| get(log, at) == Some(entry);
            let complete = (0..).zip(&self.committed).all(holds);
            self.void |= !complete && after.lost_records && !settings.features.elr;
            let given = bounds.acks_all && self.losses < copies(settings, bounds);
            if given && !complete && self.void {
                return broken_if(true, InvariantId::C1);
            }
            broken |= broken_if(!complete, InvariantId::S5) | broken_if(given && !complete, InvariantId::C1);
        }
        for offset in 0..partition.hw.0.min(log.end().0) {
            let Some(entry) = get(log, offset) else { continue };
            match self.committed.get(offset as usize) {
                Some(known) => broken |= broken_if(known != entry, InvariantId::S3),
                None if leads => self.committed.push(*entry),
                None => broken |= broken_if(true, InvariantId::S3),
            }
        }
        self.given(broken)
    }

    const fn given(&self, broken: u64) -> u64 {
        if self.void { 0 } else { broken }
    }

    fn hear(&mut self, after: &Member) {
        let active = after.controller().filter(|controller| controller.control.is_active());
        if let Some((_, truth)) =
            active.and_then(|controller| registration(controller.control.stable().image()))
        {
            self.decided = (truth.leader_epoch, truth.isr, truth.elr);
        }
    }

    /// A running replica must not truncate a committed record, unless it is outside the ISR and ELR and still follows
    /// the leader of an old epoch, in which case nothing relies on it.
    fn cut(&self, before: &Member, after: &Member) -> u64 {
        let (Some((_, _, old)), Some((_, is, new))) = (partition(before), partition(after)) else { return 0 };
        let (newest, isr, elr) = self.decided;
        if is.leader_epoch != newest && !isr.contains(after.id()) && !elr.contains(after.id()) {
            return 0;
        }
        let lost = (0..)
            .zip(&self.committed)
            .any(|(at, entry)| get(old, at) == Some(entry) && get(new, at) != Some(entry));
        broken_if(lost, InvariantId::S10)
    }
}
