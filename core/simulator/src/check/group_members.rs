//! Invariants for the assignments of group members and the offsets at which they resume.
//!
//! G2 OneOwnerPerGeneration: a partition has one owner per generation. Source: KIP-62, KIP-848.
//! G3 CommitKept: a member never resumes before its group's last acknowledged commit. Source: `OffsetMetadataManager`.
//! G4 NothingSkipped: a group never resumes past what its members have read. Source: Jepsen, poll-skip.
//!
//! These are checked when a member is assigned a partition and when it learns its start offset. With KIP-848, the
//! generation is the member epoch. A member whose generation is older than a commit is stale, and may get an old offset
//! from a deposed coordinator. Groups whose coordinators have lost records are not checked.
//!
//! Consumers with the same `group.instance.id` are one member. G3 does not apply to a partition once an application has
//! committed an offset of its own choice, because commits may then go backwards.

use super::findings::{Findings, Subject};
use super::seen::partition::Partitions;
use super::seen::truth::Truth;
use super::table::InvariantId;
use alloc::vec::Vec;
use kraftscope_protocol::client::Consumer;
use kraftscope_protocol::group::coordinator::partition_of;
use kraftscope_protocol::id::{NodeId, Offset, Text, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::short::ShortMap;

/// A group's state for one partition.
#[derive(Clone, Copy, Debug, Default)]
struct GroupPartition {
    /// The latest generation in which the partition was assigned, and its owner.
    owner: Option<(u32, Owner)>,
    /// The last acknowledged commit: the member's generation and the offset.
    committed: Option<(u32, Offset)>,
    /// The furthest offset that members have read or been moved to.
    read: Offset,
    /// Whether an application has committed an offset of its own choice.
    manual: bool,
}

/// The identity of a member across restarts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Owner {
    Dynamic(NodeId),
    /// Identified by its `group.instance.id`.
    Static(Text),
}

/// Ghost state for consumer groups.
#[derive(Clone, Debug, Default)]
pub(super) struct GroupGhost {
    group_partitions: ShortMap<Text, ShortMap<TopicPartition, GroupPartition>>,
    /// Members that do not know their start offset yet.
    waiting: Vec<(NodeId, TopicPartition)>,
}

impl GroupGhost {
    /// Forgets offsets that have expired (KIP-211), were deleted with their group or were reset by an administrator.
    pub(super) fn forget(&mut self, notes: &[Note]) {
        for note in notes {
            match *note {
                Note::OffsetsExpired { group, .. } | Note::GroupDeleted { group, .. } => {
                    let of_group = self.group_partitions.entry(group).or_default();
                    of_group.values_mut().for_each(|share| share.committed = None);
                }
                Note::OffsetsReset { group, partition, offset } => {
                    let share = self.group_partitions.entry(group).or_default().entry(partition).or_default();
                    share.committed = None;
                    share.read = share.read.max(offset);
                }
                _ => {}
            }
        }
    }

    /// Checks a consumer after it has handled an input.
    pub(super) fn observe(
        &mut self,
        truth: &Truth,
        partitions: &mut Partitions,
        (id, consumer): (NodeId, &Consumer),
        notes: &[Note],
        findings: &mut Findings,
    ) {
        let Some(membership) = &consumer.membership else { return };
        if notes.is_empty() && self.waiting.is_empty() {
            return;
        }
        let keeper = partition_of(&truth.image, membership.group);
        let me = consumer.spec.instance.map_or(Owner::Dynamic(id), Owner::Static);
        for note in notes {
            match *note {
                Note::PartitionAssigned { group, partition, epoch } => {
                    let share = self.group_partitions.entry(group).or_default().entry(partition).or_default();
                    let known = share.owner.filter(|&(of, _)| of >= epoch);
                    let same = known.is_none_or(|(of, owner)| of > epoch || owner == me);
                    findings.check(
                        InvariantId::G2,
                        same || !is_sound(partitions, keeper, partition),
                        Subject::copy(partition, id),
                    );
                    share.owner = known.or(Some((epoch, me)));
                    self.waiting.push((id, partition));
                }
                Note::PartitionRevoked { partition, .. } => {
                    self.waiting.retain(|waits| *waits != (id, partition));
                }
                Note::OffsetCommitted { group, partition, offset } => {
                    let share = self.group_partitions.entry(group).or_default().entry(partition).or_default();
                    share.committed = Some((membership.epoch, offset));
                }
                Note::ManualCommitRequested { group, partition, offset } => {
                    let share = self.group_partitions.entry(group).or_default().entry(partition).or_default();
                    share.manual = true;
                    share.read = share.read.max(offset);
                }
                Note::PositionReset { partition, to, .. } | Note::RecordsConsumed { partition, to, .. } => {
                    let share = self
                        .group_partitions
                        .entry(membership.group)
                        .or_default()
                        .entry(partition)
                        .or_default();
                    share.read = share.read.max(to);
                }
                Note::Started { .. } => self.waiting.retain(|(waits, _)| *waits != id),
                _ => {}
            }
        }
        for (_, partition) in self.waiting.extract_if(.., |(waits, at)| {
            *waits == id && consumer.positions.get(at).is_some_and(|position| position.offset.is_some())
        }) {
            let share =
                self.group_partitions.entry(membership.group).or_default().entry(partition).or_default();
            let begin = consumer.positions.get(&partition).and_then(|at| at.offset).unwrap_or_default();
            let reported = membership.committed.contains_key(&partition);
            // A delayed commit overwrites a later one, because commits carry no ordering information.
            let kept = !findings.is_orderly()
                || share.manual
                || share.committed.is_none_or(|(generation, offset)| {
                    generation > membership.epoch || (reported && begin >= offset)
                });
            let sound = is_sound(partitions, keeper, partition);
            // Transaction markers, aborted records and records removed by compaction are skipped silently.
            let read = partitions.ghost(partition).next_record(share.read).min(begin).max(share.read);
            let subject = Subject::copy(partition, id).at(begin);
            findings.check(InvariantId::G3, kept || !sound, subject);
            findings.check(InvariantId::G4, !reported || begin <= read || !sound, subject);
            share.read = share.read.max(begin);
        }
    }
}

/// Whether the guarantees hold for both this partition and the partition that stores the group.
fn is_sound(partitions: &mut Partitions, keeper: Option<TopicPartition>, at: TopicPartition) -> bool {
    keeper.is_some_and(|keeper| partitions.ghost(keeper).void.is_none())
        && partitions.ghost(at).void.is_none()
}
