//! Reports group changes by comparing the state before and after an input.

use super::groups::{Group, Members};
use crate::group::classic::{ClassicGroup, State};
use crate::group::consumer::ConsumerGroup;
use crate::id::Text;
use crate::node::Out;
use crate::note::Note;
use alloc::vec::Vec;

/// The kind of input that changed a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    /// A request.
    Request,
    /// A timeout.
    Time,
}

/// Emits notes for members that joined or left and for rebalance progress.
pub(super) fn note_changes(group: Text, before: &Group, after: &Group, cause: Cause, out: &mut Out) {
    let old = ids(&before.members);
    let new = ids(&after.members);
    let replaces = |one: Option<Text>, others: &[(Text, Option<Text>)]| {
        one.filter(|&instance| others.iter().any(|&(_, other)| other == Some(instance)))
    };
    for &(member, instance) in old.iter().filter(|entry| !new.contains(entry)) {
        if replaces(instance, &new).is_none() {
            out.note(match cause {
                Cause::Request => Note::GroupMemberLeft { group, member },
                Cause::Time => Note::GroupMemberExpired { group, member },
            });
        }
    }
    for &(member, instance) in new.iter().filter(|entry| !old.contains(entry)) {
        out.note(match replaces(instance, &old) {
            Some(instance) => Note::StaticMemberReplaced { group, instance, member },
            None => Note::GroupMemberJoined { group, member, members: new.len() as u32 },
        });
    }
    match (&before.members, &after.members) {
        (Members::Classic(old), Members::Classic(new)) => note_classic(group, old, new, out),
        (_, Members::Classic(new)) => note_classic(group, &ClassicGroup::default(), new, out),
        (Members::Consumer(old), Members::Consumer(new)) => note_consumer(group, old, new, out),
        (_, Members::Consumer(new)) => note_consumer(group, &ConsumerGroup::default(), new, out),
        (_, Members::Nobody) => {}
    }
}

/// The member id and instance id of each member.
fn ids(members: &Members) -> Vec<(Text, Option<Text>)> {
    match members {
        Members::Nobody => Vec::new(),
        Members::Classic(group) => group.members.iter().map(|(&id, member)| (id, member.instance)).collect(),
        Members::Consumer(group) => group.members.iter().map(|(&id, member)| (id, member.instance)).collect(),
    }
}

fn note_classic(group: Text, old: &ClassicGroup, new: &ClassicGroup, out: &mut Out) {
    let prepares = |state: &State| matches!(state, State::PreparingRebalance(_));
    let rejoined = new.generation > old.generation;
    if prepares(&new.state) && !prepares(&old.state) || (rejoined && !prepares(&old.state)) {
        out.note(Note::RebalanceBegan { group, generation: old.generation });
    }
    if rejoined && let Some(leader) = new.leader {
        let members = new.members.len() as u32;
        out.note(Note::GenerationBegan { group, generation: new.generation, leader, members });
    }
    if rejoined && new.leader.is_none() {
        out.note(Note::GroupEmptied { group, generation: new.generation });
    }
    if new.state == State::Stable && old.state != State::Stable {
        let members = new.members.len() as u32;
        out.note(Note::RebalanceCompleted { group, generation: new.generation, members });
    }
}

fn note_consumer(group: Text, old: &ConsumerGroup, new: &ConsumerGroup, out: &mut Out) {
    let members = new.members.len() as u32;
    if new.target_epoch > old.target_epoch {
        out.note(Note::TargetAssigned { group, epoch: new.target_epoch, members });
    }
    if new.members.is_empty() && !old.members.is_empty() {
        out.note(Note::GroupEmptied { group, generation: new.epoch });
    }
    let stable = |group: &ConsumerGroup| group.state() == crate::group::consumer::GroupState::Stable;
    // A static member that returns within its session makes the group stable again without a rebalance.
    let returned = new.epoch == old.epoch && old.members.values().any(|member| member.away);
    if stable(new) && !stable(old) && !returned {
        out.note(Note::RebalanceCompleted { group, generation: new.epoch, members });
    }
}
