//! The groups of one `__consumer_offsets` partition, and how they are persisted and replayed.
//!
//! Invariant: `Group::apply` restores everything that `Group::sections` produces. Timeouts and pending requests are
//! not persisted, so every member starts a new session on a new coordinator.
//!
//! Source: `GroupMetadataManager.replay`, `onLoaded`; `OffsetMetadataManager.replay`.

use crate::config::Settings;
use crate::group::assign::Catalogue;
use crate::group::classic::{self, ClassicGroup, State};
use crate::group::consumer::ConsumerGroup;
use crate::group::offset_expiration::{OffsetTimestamps, Readers};
use crate::group::offsets::Offsets;
use crate::group::reconcile::{self, MemberState};
use crate::group::record::{GroupRecord, Kind, is_member_id_of, joined, parted};
use crate::id::{LeaderEpoch, NodeId, Offset, Text, TopicId, TopicPartition};
use crate::node::Out;
use crate::sequence::ProducerId;
use crate::short::ShortMap;
use crate::time::{Span, Time};
use crate::wire::{
    CommittedEpochs, CommittedMetadata, ErrorCode, MetadataId, ServerAssignor, Strategy, Subscription,
};
use alloc::vec::Vec;
use serde::Serialize;

/// A group's membership, by protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum Members {
    /// No member has joined; the group only stores offsets.
    #[default]
    Nobody,
    /// The classic protocol.
    Classic(ClassicGroup),
    /// The KIP-848 protocol.
    Consumer(ConsumerGroup),
}

/// A group's members and offsets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Group {
    /// The membership.
    pub members: Members,
    /// The committed offsets.
    pub offsets: Offsets,
    /// The leader epochs committed with the offsets.
    pub(super) epochs: CommittedEpochs,
    /// The metadata committed with the offsets.
    pub(super) metadata: CommittedMetadata,
    /// Offsets committed in open transactions, by producer id.
    pub(super) transactional: ShortMap<ProducerId, Vec<GroupRecord>>,
    /// The ages of the committed offsets.
    pub(super) ages: OffsetTimestamps,
    /// When to check for expired offsets.
    pub(super) next_expiration_check: Option<Time>,
    /// The state already written to the log.
    pub(super) written: Sections,
    /// A classic group's assignment that is not yet committed.
    pub(super) storing: Option<Storing>,
}

/// An assignment that is waiting to commit (the `appendFuture` in `classicGroupSyncToClassicGroup`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Storing {
    /// The generation that it belongs to.
    generation: u32,
    /// The high watermark that it waits for.
    required: Offset,
    /// When the write times out (`offsets.commit.timeout.ms`).
    deadline: Time,
}

/// A part of a group that is written as a unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Section {
    /// A classic group, or the epochs of a KIP-848 group.
    Whole,
    /// A member of a KIP-848 group.
    Member(Text),
    /// A member's target assignment.
    Target(Text),
    /// A committed offset.
    Offset(TopicPartition),
}

/// The facts to write, by section.
pub type Sections = ShortMap<Section, Vec<GroupRecord>>;

impl Group {
    /// Moves the end of this consumer's session to `now`, and returns whether it has one. A restarted consumer can have
    /// two, of which the older one ends.
    pub(super) fn end_session(&mut self, consumer: NodeId, now: Time) -> bool {
        let earliest = match &mut self.members {
            Members::Nobody => None,
            Members::Classic(group) => {
                let own = group.members.iter_mut().filter(|(id, _)| is_member_id_of(**id, consumer));
                own.filter_map(|(_, member)| member.session_ends.as_mut()).min()
            }
            Members::Consumer(group) => {
                let own = group.members.iter_mut().filter(|(id, _)| is_member_id_of(**id, consumer));
                own.map(|(_, member)| &mut member.session_ends).min()
            }
        };
        let Some(session_ends) = earliest else { return false };
        *session_ends = now;
        true
    }

    /// The group's earliest deadline.
    pub(crate) fn next_deadline(&self) -> Option<Time> {
        let members = match &self.members {
            Members::Nobody => None,
            Members::Classic(group) => group.next_deadline(),
            Members::Consumer(group) => group.next_deadline(),
        };
        members
            .into_iter()
            .chain(self.storing.map(|storing| storing.deadline))
            .chain(self.next_expiration_check)
            .min()
    }

    /// Reschedules the expiration check after a change that may have started or stopped the aging of offsets.
    pub(super) fn schedule_expiration(&mut self, now: Time, settings: &Settings) {
        let readers = readers(&self.members);
        self.ages.follow(now, readers);
        self.next_expiration_check = self.ages.next_look(readers, settings);
    }

    /// Removes the expired offsets and returns their number.
    pub(super) fn expire_offsets(&mut self, now: Time, settings: &Settings) -> u32 {
        if self.next_expiration_check.is_none_or(|at| at > now) {
            return 0;
        }
        let expired = self.ages.take_expired(now, readers(&self.members), settings);
        for &at in &expired {
            self.forget(at);
        }
        expired.len() as u32
    }

    /// Removes the committed offset of this partition.
    pub(super) fn forget(&mut self, at: TopicPartition) {
        self.offsets.remove(&at);
        self.epochs.remove(&at);
        self.metadata.remove(&at);
    }

    /// Whether the group has no members.
    pub(super) fn has_no_members(&self) -> bool {
        match &self.members {
            Members::Nobody => true,
            Members::Classic(group) => group.state == State::Empty,
            Members::Consumer(group) => group.members.is_empty(),
        }
    }

    /// Records that the group was written up to `required`. A pending assignment is stored once that offset commits.
    pub(super) fn store(&mut self, required: Offset, deadline: Time) {
        if let Members::Classic(group) = &self.members
            && group.storing
            && self.storing.is_none_or(|storing| storing.generation != group.generation)
        {
            self.storing = Some(Storing { generation: group.generation, required, deadline });
        }
    }

    /// Whether this high watermark commits the pending assignment.
    pub(super) fn is_stored(&self, hw: Offset) -> bool {
        self.storing.is_some_and(|storing| storing.required <= hw)
    }

    /// Whether the pending assignment has timed out.
    pub(super) fn store_expired(&self, now: Time) -> bool {
        self.storing.is_some_and(|storing| storing.deadline <= now)
    }

    /// Called when the pending assignment commits or fails. The members get their responses immediately, because no
    /// other response is queued ahead of them.
    pub(super) fn on_stored(&mut self, now: Time, error: ErrorCode, settings: &Settings, out: &mut Out) {
        let Some(storing) = self.storing.take() else { return };
        if let Members::Classic(group) = &mut self.members
            && group.generation == storing.generation
        {
            group.on_stored(now, error, settings, out);
        }
    }

    /// All state that must be persisted. A classic group's rebalance in progress is not included.
    fn sections(&self) -> Sections {
        let mut sections = match &self.members {
            Members::Nobody => Sections::new(),
            Members::Classic(group) => match group.state {
                State::Empty | State::Stable => Sections::from([(Section::Whole, classic_facts(group))]),
                State::CompletingRebalance if group.storing => {
                    Sections::from([(Section::Whole, classic_facts(group))])
                }
                State::PreparingRebalance(_) | State::CompletingRebalance => self.written.clone(),
            },
            Members::Consumer(group) => consumer_sections(group),
        };
        sections.retain(|section, _| !matches!(section, Section::Offset(_)));
        let offset = |(&at, &offset): (&TopicPartition, &Offset)| {
            (Section::Offset(at), GroupRecord::commit((at, offset), &self.epochs, &self.metadata))
        };
        sections.extend(self.offsets.iter().map(offset));
        sections
    }

    /// The changes since the last write. The caller writes them.
    pub(super) fn unwritten(&self) -> (Vec<GroupRecord>, Sections) {
        let sections = self.sections();
        let mut facts = Vec::new();
        for section in self.written.keys().filter(|section| !sections.contains_key(section)) {
            match *section {
                Section::Member(member) => facts.push(GroupRecord::new(Kind::Gone(member), 0)),
                Section::Offset(at) => facts.push(GroupRecord::new(Kind::Expired(at), 0)),
                Section::Whole | Section::Target(_) => {}
            }
        }
        for (section, told) in &sections {
            if self.written.get(section) != Some(told) {
                facts.extend(told);
            }
        }
        (facts, sections)
    }

    /// Replays one fact from the log.
    pub(super) fn apply(&mut self, id: Text, fact: GroupRecord) {
        match fact.kind {
            Kind::Offset(at) => {
                self.forget(at);
                self.offsets.insert(at, Offset(u64::from(fact.value)));
            }
            Kind::OffsetEpoch(at) => {
                self.epochs.insert(at, LeaderEpoch(fact.value));
            }
            Kind::OffsetMetadata(at) => {
                self.metadata.insert(at, MetadataId(fact.value));
            }
            Kind::Expired(at) => {
                self.forget(at);
                if fact == GroupRecord::deleted_offset(at) {
                    for pending in self.transactional.values_mut() {
                        pending.retain(|fact| fact.kind.offset_partition() != Some(at));
                    }
                }
            }
            Kind::Deleted => *self = Group::default(),
            Kind::Generation => {
                let group = ClassicGroup { generation: fact.value, ..ClassicGroup::new(id) };
                self.members = Members::Classic(group);
            }
            Kind::Epoch => self.consumer(id).epoch = fact.value,
            Kind::TargetEpoch => self.consumer(id).target_epoch = fact.value,
            Kind::TargetOf(member) => {
                self.consumer(id).target.insert(member, Vec::new());
            }
            Kind::Target(member) => {
                self.consumer(id).target.entry(member).or_default().push(fact.partition());
            }
            Kind::Gone(member) => {
                let group = self.consumer(id);
                group.members.remove(&member);
                group.target.remove(&member);
            }
            Kind::Leader(_)
            | Kind::Member(_)
            | Kind::Previous(_)
            | Kind::State(_)
            | Kind::Assignor(_)
            | Kind::Subscribed(_)
            | Kind::Assigned(_)
            | Kind::Revoking(_)
            | Kind::Instance(_) => match &mut self.members {
                Members::Classic(group) => apply_classic(group, fact),
                Members::Consumer(_) | Members::Nobody => apply_member(self.consumer(id), fact),
            },
        }
    }

    fn consumer(&mut self, id: Text) -> &mut ConsumerGroup {
        if !matches!(self.members, Members::Consumer(_)) {
            self.members = Members::Consumer(ConsumerGroup::new(id));
        }
        match &mut self.members {
            Members::Consumer(group) => group,
            Members::Nobody | Members::Classic(_) => unreachable!("the group was converted above"),
        }
    }

    /// Starts the members' sessions after the log is loaded (`onLoaded`).
    pub(super) fn begin(&mut self, now: Time, topics: &Catalogue, settings: &Settings) {
        match &mut self.members {
            Members::Nobody => {}
            Members::Classic(group) => {
                if !group.members.is_empty() {
                    group.state = State::Stable;
                }
                for member in group.members.values_mut() {
                    member.session_timeout = settings.session_timeout;
                    member.rebalance_timeout = settings.max_poll_interval;
                    member.session_ends = Some(now + settings.session_timeout);
                }
            }
            Members::Consumer(group) => {
                for member in group.members.values_mut() {
                    member.session_ends = now + settings.group_consumer_session_timeout;
                    member.rebalance_timeout = settings.max_poll_interval;
                    let revokes = member.state == MemberState::UnrevokedPartitions;
                    member.revoke_by = revokes.then_some(now + settings.max_poll_interval);
                }
                group.refresh(topics);
            }
        }
        self.ages = OffsetTimestamps::begin(now, &self.offsets);
        self.schedule_expiration(now, settings);
        self.written = self.sections();
    }

    /// Fails all pending requests with `error` when the coordinator resigns.
    pub(super) fn give_up(&mut self, error: ErrorCode, out: &mut Out) {
        if let Members::Classic(group) = &mut self.members {
            group.members.values_mut().for_each(|member| member.refuse(error, out));
        }
    }
}

const fn readers(members: &Members) -> Readers<'_> {
    match members {
        Members::Nobody => Readers::Nobody,
        Members::Classic(group) => Readers::Classic(group),
        Members::Consumer(group) => Readers::Consumer(group),
    }
}

fn classic_facts(group: &ClassicGroup) -> Vec<GroupRecord> {
    let mut facts = Vec::from([GroupRecord::new(Kind::Generation, group.generation)]);
    let protocol = group.protocol.unwrap_or_default();
    if let Some(leader) = group.leader {
        facts.push(GroupRecord::new(Kind::Leader(leader), protocol as u32));
    }
    for (&id, member) in &group.members {
        facts.push(GroupRecord::new(Kind::Member(id), group.generation));
        facts.extend(
            member.instance.map(|instance| GroupRecord::new(Kind::Instance(joined(id, instance)), 0)),
        );
        let topics = member.subscription(protocol).map(|told| told.topics.as_slice()).unwrap_or_default();
        facts.extend(topics.iter().map(|topic| GroupRecord::new(Kind::Subscribed(id), u32::from(topic.0))));
        facts.extend(member.assignment.iter().map(|&at| GroupRecord::of(Kind::Assigned(id), at)));
    }
    facts
}

fn apply_classic(group: &mut ClassicGroup, fact: GroupRecord) {
    match fact.kind {
        Kind::Leader(member) => {
            group.leader = Some(member);
            group.protocol = Strategy::ALL.get(fact.value as usize).copied();
        }
        Kind::Member(id) => {
            let protocols = Vec::from([(group.protocol.unwrap_or_default(), Subscription::default())]);
            let member = classic::Member {
                instance: None,
                session_timeout: Span::ZERO,
                rebalance_timeout: Span::ZERO,
                protocols,
                assignment: Vec::new(),
                awaiting: None,
                is_new: false,
                pending_sync: false,
                session_ends: None,
            };
            group.members.insert(id, member);
        }
        Kind::Instance(both) => {
            let Some((id, instance)) = parted(both) else { return };
            if let Some(member) = group.members.get_mut(&id) {
                member.instance = Some(instance);
            }
        }
        Kind::Subscribed(id) => {
            let subscription = group.members.get_mut(&id).and_then(|member| member.protocols.first_mut());
            if let Some((_, subscription)) = subscription {
                subscription.topics.push(TopicId(fact.value as u16));
            }
        }
        Kind::Assigned(id) => {
            if let Some(member) = group.members.get_mut(&id) {
                member.assignment.push(fact.partition());
            }
        }
        _ => {}
    }
}

fn consumer_sections(group: &ConsumerGroup) -> Sections {
    let epochs =
        [GroupRecord::new(Kind::Epoch, group.epoch), GroupRecord::new(Kind::TargetEpoch, group.target_epoch)];
    let mut sections = Sections::from([(Section::Whole, Vec::from(epochs))]);
    for (&id, member) in &group.members {
        let mut facts = Vec::from([
            GroupRecord::new(Kind::Member(id), member.epoch),
            GroupRecord::new(Kind::Previous(id), member.previous_epoch),
        ]);
        if member.state != MemberState::Stable {
            facts.push(GroupRecord::new(Kind::State(id), member.state as u32));
        }
        if member.away {
            facts.push(GroupRecord::new(Kind::State(id), AWAY));
        }
        facts.extend(
            member.instance.map(|instance| GroupRecord::new(Kind::Instance(joined(id, instance)), 0)),
        );
        facts.extend(member.assignor.map(|assignor| GroupRecord::new(Kind::Assignor(id), assignor as u32)));
        facts.extend(
            member.topics.iter().map(|topic| GroupRecord::new(Kind::Subscribed(id), u32::from(topic.0))),
        );
        facts.extend(member.assigned.iter().map(|&at| GroupRecord::of(Kind::Assigned(id), at)));
        facts.extend(member.revoking.iter().map(|&at| GroupRecord::of(Kind::Revoking(id), at)));
        sections.insert(Section::Member(id), facts);
    }
    for (&id, share) in &group.target {
        let mut facts = Vec::from([GroupRecord::new(Kind::TargetOf(id), 0)]);
        facts.extend(share.iter().map(|&at| GroupRecord::of(Kind::Target(id), at)));
        sections.insert(Section::Target(id), facts);
    }
    sections
}

/// The state code of a static member that has left temporarily. It follows the [`MemberState`] codes.
const AWAY: u32 = 3;

fn apply_member(group: &mut ConsumerGroup, fact: GroupRecord) {
    if let Kind::Instance(both) = fact.kind
        && let Some((id, instance)) = parted(both)
    {
        group.members.entry(id).or_default().instance = Some(instance);
        return;
    }
    let (Kind::Member(id)
    | Kind::Previous(id)
    | Kind::State(id)
    | Kind::Assignor(id)
    | Kind::Subscribed(id)
    | Kind::Assigned(id)
    | Kind::Revoking(id)) = fact.kind
    else {
        return;
    };
    let member = group.members.entry(id).or_default();
    match fact.kind {
        Kind::Member(_) => *member = reconcile::Member { epoch: fact.value, ..reconcile::Member::default() },
        Kind::Previous(_) => member.previous_epoch = fact.value,
        Kind::State(_) if fact.value == AWAY => member.away = true,
        Kind::State(_) => {
            let waits = fact.value == MemberState::UnreleasedPartitions as u32;
            member.state =
                if waits { MemberState::UnreleasedPartitions } else { MemberState::UnrevokedPartitions };
        }
        Kind::Assignor(_) => member.assignor = ServerAssignor::ALL.get(fact.value as usize).copied(),
        Kind::Subscribed(_) => member.topics.push(TopicId(fact.value as u16)),
        Kind::Assigned(_) => member.assigned.push(fact.partition()),
        Kind::Revoking(_) => member.revoking.push(fact.partition()),
        _ => {}
    }
}
