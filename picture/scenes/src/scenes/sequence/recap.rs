//! Shortens a partition's episode to one screen, for the summary of a lesson.
//!
//! Actions stay, and so does every event that changes a value of the table.

use super::marks::{DraftMark, MarkKind};
use super::recording::Recording;
use super::selection::Step;
use super::table::Table;
use super::wording::Wording;
use super::{Lifeline, Quantity, Variable};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::wire::{Api, Message};
use kraftscope_core::world::action::Action;
use kraftscope_words::caption::distinct;

/// The arrows and marks that fit a projector.
pub(super) const MAX_LINES: usize = 13;

/// What a sequence leaves out. Each level includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Omission {
    Nothing,
    /// Failed messages, the replication of the metadata log, and what followers learn from it.
    Background,
    /// Requests for metadata, registrations and appends.
    Routine,
    /// All messages except writes and the news of the last election, and repeated warnings.
    Causes,
}

impl Omission {
    pub(super) fn trim_table(self, recording: &Recording, table: &mut Table) {
        let has_write = recording.own_events().iter().any(|event| event.message().is_some_and(is_write));
        let is_bystander = |node: NodeId| is_follower(recording, node) || (node.is_client() && !has_write);
        let is_omitted = |it: &Variable| it.quantity == Quantity::Leader && it.node.is_some_and(is_bystander);
        table.variables.retain(|variable| self == Omission::Nothing || !is_omitted(variable));
    }

    pub(super) fn trim_steps(
        self,
        wording: Wording<'_>,
        recording: &Recording,
        table: &Table,
        steps: &mut [Step],
    ) {
        if self == Omission::Nothing {
            return;
        }
        join_cuts(wording, recording, steps);
        drop_premature_warning(recording, steps);
        let is_essential = |step: &Step| {
            let event = &recording.events[step.index];
            event.is_action || !table.changed_by(event).is_empty()
        };
        let is_warning = |mark: &DraftMark| matches!(mark.kind, MarkKind::Warning | MarkKind::Uncommitted);
        let last_with = |is_wanted: &dyn Fn(&Step) -> bool| {
            steps.iter().rfind(|step| is_wanted(step)).map(|step| step.index)
        };
        let last_warning = last_with(&|step| {
            step.marks.iter().any(|mark| mark.node.is_some() && is_warning(mark)) && !is_essential(step)
        });
        let last_election = last_with(&|step| {
            let changed = table.changed_by(&recording.events[step.index]);
            changed.iter().any(|it| it.quantity == Quantity::Leader && it.node.is_none())
        });
        for step in steps.iter_mut().filter(|step| !is_essential(step)) {
            let event = &recording.events[step.index];
            let Some(transfer) = &event.transfer else {
                // A single controller commits without a message.
                step.marks.retain(|mark| mark.kind != MarkKind::Success || event.node.is_some_and(is_broker));
                continue;
            };
            let [from, to] = transfer.route();
            let level = match event.message() {
                Some(message) if is_write(message) => {
                    step.marks.retain(|mark| self < Omission::Routine || is_warning(mark));
                    continue;
                }
                _ if transfer.delivery().is_none() => Omission::Background,
                Some(Message::MetadataFetchRequest(_)) => Omission::Background,
                Some(Message::MetadataFetchResponse(_)) if !is_broker(to) || is_follower(recording, to) => {
                    Omission::Background
                }
                Some(Message::MetadataFetchResponse(_)) if Some(step.index) > last_election => continue,
                _ if is_broker(from) && is_broker(to) => Omission::Causes,
                _ => Omission::Routine,
            };
            if level <= self {
                let is_repeat = self == Omission::Causes && Some(step.index) < last_warning;
                step.arrow = None;
                step.marks.retain(|mark| is_warning(mark) && (mark.node.is_none() || !is_repeat));
            }
        }
    }
}

fn is_write(message: &Message) -> bool {
    message.api() == Api::Produce.name()
}

fn is_broker(node: NodeId) -> bool {
    node.kind() == NodeKind::Broker
}

/// Whether this is a broker that leads neither before the episode nor after it.
fn is_follower(recording: &Recording, node: NodeId) -> bool {
    is_broker(node)
        && [&recording.initial, &recording.last]
            .into_iter()
            .all(|values| Lifeline::of(node, values) != Lifeline::Leading)
}

/// A card can end at the moment of a decision. It is then no fault that the decision is not committed yet.
fn drop_premature_warning(recording: &Recording, steps: &mut [Step]) {
    let end = recording.events.last().map(|event| event.at.time);
    for step in steps.iter_mut().filter(|step| Some(recording.events[step.index].at.time) == end) {
        step.marks.retain(|mark| mark.kind != MarkKind::Uncommitted);
    }
}

/// Gives a single mark to the links of one node that are cut at the same time.
fn join_cuts(wording: Wording<'_>, recording: &Recording, steps: &mut [Step]) {
    let cut = |step: &Step| {
        let event = &recording.events[step.index];
        matches!(event.action, Action::Cut(..)).then_some(event.at.time)
    };
    for cuts in steps.chunk_by_mut(|one, next| cut(one).is_some() && cut(one) == cut(next)) {
        let marks: Vec<&DraftMark> = cuts.iter().flat_map(|step| &step.marks).collect();
        // Each direction of a link has its own step.
        if cuts.len() != 2 * marks.len()
            || marks.len() < 2
            || marks.iter().any(|mark| mark.node != marks[0].node)
        {
            continue;
        }
        let ends = cuts.iter().flat_map(|step| recording.events[step.index].action.nodes());
        let peers = distinct(ends.filter(|node| Some(*node) != marks[0].node));
        let label = wording.with("mark.cuts", wording.stage.words.list(&peers));
        let joined = DraftMark::plain(marks[0].node, label, marks[0].kind);
        cuts.iter_mut().for_each(|step| step.marks.clear());
        cuts[0].marks.push(joined);
    }
}
