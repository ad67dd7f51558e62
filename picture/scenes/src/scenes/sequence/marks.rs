//! The labels of faults, timeouts and decisions.

use super::recording::{Event, Recording};
use super::wording::Wording;
use super::{Cause, Line, Mark, Quantity, Value, arrows, evidence};
use crate::{Paint, parts};
use kraftscope_core::account::Batch;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::{ChangeReason, LeaderChoice, Note, ResignReason};
use kraftscope_core::time::Span;
use kraftscope_core::view::member_node;
use kraftscope_core::wire::{ErrorCode, Message, ProduceRequest};
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::net::Link;
use kraftscope_words::caption::ActionGroup;
use kraftscope_words::{actions, capital, caption, has, message, sentence};

/// A [`Mark`] while the sequence is being selected and shortened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct DraftMark {
    pub(super) node: Option<NodeId>,
    pub(super) label: String,
    pub(super) kind: MarkKind,
    /// The label without the values that a student should predict.
    masked: String,
}

/// What a mark reports. This decides its colour, and whether a recap keeps it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MarkKind {
    /// A fault, a refusal or harm to records.
    Warning,
    /// A decision that the quorum has not committed.
    Uncommitted,
    /// A start, a repair or a commit.
    Success,
    /// A record that waits to reach a broker.
    Send,
    /// Any other action of the user.
    Command,
    /// Anything else that a node does.
    Work,
    /// Rows that are left out.
    Fold,
}

impl DraftMark {
    pub(super) fn plain(node: Option<NodeId>, label: String, kind: MarkKind) -> DraftMark {
        DraftMark { node, masked: label.clone(), label, kind }
    }

    pub(super) fn into_line(self) -> Line {
        let paint = match self.kind {
            MarkKind::Warning | MarkKind::Uncommitted => Paint::Bad,
            MarkKind::Success => Paint::Ok,
            MarkKind::Send => Paint::Producer,
            MarkKind::Command => Paint::Ink,
            MarkKind::Work => self.node.map_or(Paint::Ink, parts::tone),
            MarkKind::Fold => Paint::Quiet,
        };
        Line::Mark(Mark { node: self.node, label: self.label, paint, masked: self.masked })
    }
}

/// The marks of one event, in the order of its notes. `note_marks` adds some for notes that have none.
pub(super) fn of(
    wording: Wording<'_>,
    recording: &Recording,
    index: usize,
    note_marks: &[(Note, DraftMark)],
) -> Vec<DraftMark> {
    let event = &recording.events[index];
    let mut marks = Vec::new();
    if index == recording.first && recording.episode.cause == Cause::Startup {
        marks.push(DraftMark::plain(None, wording.text("episode.startup"), MarkKind::Success));
    }
    if event.is_action && !index.checked_sub(1).is_some_and(|last| is_reverse(&recording.events[last], event))
    {
        let reverse = recording.events.get(index + 1).filter(|next| is_reverse(event, next));
        marks.extend(of_action(wording, event, reverse));
    }
    let shortened = event.changes.iter().find(|change| change.0.quantity == Quantity::LogEnd);
    if let (Action::Crash(..), Some((_, Value::Number(end)))) = (event.action, shortened) {
        let [label, masked] = [wording, wording.masked()].map(|it| it.with("mark.unflushed", it.value(end)));
        marks.push(DraftMark { node: event.node, label, masked, kind: MarkKind::Warning });
    }
    for &node in &event.leftovers {
        let key = if node.is_client() { "mark.old-member" } else { "mark.old-session" };
        marks.push(DraftMark::plain(event.node, wording.with(key, wording.node(node)), MarkKind::Work));
    }
    for note in &event.notes {
        marks.extend(note_marks.iter().filter(|(own, _)| own == note).map(|(_, mark)| mark.clone()));
        let Some(label) = of_note(wording, event, note) else { continue };
        let masked = of_note(wording.masked(), event, note).unwrap_or_default();
        let node = if matches!(note, Note::InvariantBroken { .. }) { None } else { event.node };
        marks.push(DraftMark { node, label, masked, kind: kind_of(note) });
    }
    if event.lost > 0 {
        let mut label = wording.with("mark.lost", event.lost);
        if event.total_lost > event.lost {
            label = wording.fill("mark.lost-total", &[("label", label), ("n", event.total_lost.to_string())]);
        }
        marks.push(DraftMark::plain(None, label, MarkKind::Warning));
    }
    marks.dedup();
    marks
}

/// A record that does not reach a broker soon. It has left if it has a `destination`.
pub(super) fn send(wording: Wording<'_>, event: &Event, destination: Option<NodeId>) -> DraftMark {
    let value = match event.action {
        Action::Call(_, Command::SendValue { value, .. }) if !value.is_empty() => Some(value.to_string()),
        _ => None,
    };
    let label = match (value, destination) {
        (Some(value), Some(broker)) => {
            wording.fill("mark.sent-value", &[("n", value), ("node", wording.node(broker))])
        }
        (None, Some(broker)) => wording.with("mark.sent", wording.node(broker)),
        (Some(value), None) => wording.with("mark.send-value", value),
        (None, None) => wording.text("mark.send"),
    };
    DraftMark::plain(event.node, label, MarkKind::Send)
}

/// Records that were sent with `acks=0`. No event reports their loss.
pub(super) fn missing(wording: Wording<'_>, count: u64) -> DraftMark {
    DraftMark::plain(None, wording.with("mark.missing", count), MarkKind::Warning)
}

/// The rejection of a write with `acks=0`, which no response shows.
pub(super) fn silent_rejection(wording: Wording<'_>, event: &Event) -> Option<DraftMark> {
    let Some(Message::ProduceRequest(ProduceRequest { acks: Acks::Zero, .. })) = event.message() else {
        return None;
    };
    let error = event.notes.iter().find_map(|note| match note {
        Note::ProduceRefused { error, .. } => Some(error.name()),
        _ => None,
    })?;
    Some(DraftMark::plain(event.node, wording.with("mark.rejected", error), MarkKind::Warning))
}

/// The commit of a metadata record.
pub(super) fn commit(wording: Wording<'_>, event: &Event) -> DraftMark {
    let label = match event.commit().map(evidence::holders) {
        Some((holders, voters @ 2..)) => {
            wording.fill("mark.commit", &[("n", holders.len().to_string()), ("total", voters.to_string())])
        }
        _ => wording.text("mark.commit-alone"),
    };
    DraftMark::plain(event.node, label, MarkKind::Success)
}

pub(super) fn append(wording: Wording<'_>, recording: &Recording, index: usize, write: &Batch) -> DraftMark {
    let node = recording.events[index].node;
    let mut args = vec![
        ("n", arrows::records(wording, recording, &write.records)),
        ("offsets", wording.stage.words.offsets(write.offsets.start, write.offsets.end)),
    ];
    args.extend(write.original.map(|offset| ("original", offset.to_string())));
    match write.original {
        Some(_) => DraftMark::plain(node, wording.fill("mark.duplicate", &args), MarkKind::Warning),
        None => DraftMark::plain(node, wording.fill("mark.append", &args), MarkKind::Work),
    }
}

pub(super) fn write_commit(
    wording: Wording<'_>,
    recording: &Recording,
    index: usize,
    write: &Batch,
) -> DraftMark {
    let args = [
        ("n", arrows::records(wording, recording, &write.records)),
        ("offsets", wording.stage.words.offsets(write.offsets.start, write.offsets.end)),
    ];
    DraftMark::plain(recording.events[index].node, wording.fill("mark.committed", &args), MarkKind::Success)
}

/// Says why the running replicas are not elected.
pub(super) fn passed_over(wording: Wording<'_>, event: &Event) -> Option<DraftMark> {
    let (brokers, has_elr) = event.decisions.iter().rev().find_map(evidence::passed_over)?;
    let key = if has_elr && wording.shows_elr() { "mark.not-eligible" } else { "mark.not-in-sync" };
    Some(DraftMark::plain(
        event.node,
        wording.with(key, wording.stage.words.list(&brokers)),
        MarkKind::Warning,
    ))
}

/// Says in words what a table without the high watermark cannot show.
pub(super) fn record_commit(wording: Wording<'_>, event: &Event) -> Option<DraftMark> {
    let commits =
        |note: &Note| matches!(note, Note::HighWatermarkAdvanced { .. } | Note::RaftCommitted { .. });
    event
        .notes
        .iter()
        .any(commits)
        .then(|| DraftMark::plain(event.node, wording.stage.text("commit"), MarkKind::Success))
}

/// An action's label with the name of its node.
fn named(wording: Wording<'_>, action: &Action) -> String {
    let (label, _) = action_label(wording, action);
    match action.nodes().first() {
        Some(&node) if !label.contains(&wording.node(node)) => wording.named(wording.name(node), label),
        _ => capital(&label),
    }
}

/// Whether an event does to the other direction of a link what the previous one did.
fn is_reverse(previous: &Event, event: &Event) -> bool {
    let back = |link: Link| Link { from: link.to, to: link.from };
    let reverse = match previous.action {
        Action::Cut(link) => Action::Cut(back(link)),
        Action::Heal(link) => Action::Heal(back(link)),
        Action::Configure(Change::LinkDelay(link, by)) => {
            Action::Configure(Change::LinkDelay(back(link), by))
        }
        Action::Configure(Change::LinkLoss(link, parts)) => {
            Action::Configure(Change::LinkLoss(back(link), parts))
        }
        _ => return false,
    };
    event.action == reverse
}

/// `reverse` is the next event, if it does the same to the link's other direction.
fn of_action(wording: Wording<'_>, event: &Event, reverse: Option<&Event>) -> Option<DraftMark> {
    let (mut label, kind) = action_label(wording, &event.action);
    match (event.action, reverse) {
        (Action::Cut(link), None) => label = wording.with("mark.cut-one-way", wording.node(link.to)),
        (
            Action::Configure(Change::LinkDelay(..) | Change::LinkLoss(..) | Change::Slow(_, Span::ZERO)),
            _,
        ) => {
            let actions: Vec<Action> = [event].into_iter().chain(reverse).map(|event| event.action).collect();
            label = wording.renamed(&ActionGroup::all(&actions)[0].phrase(&wording.stage.words));
        }
        _ => {}
    }
    if let Some(transfer) = &event.transfer {
        let name = message::title(&wording.stage.words, transfer.packet.api(), transfer.packet.is_request());
        let is_on_arrow = matches!(event.action, Action::Drop(_)) && event.message().is_some();
        return (!is_on_arrow)
            .then(|| DraftMark::plain(Some(transfer.route()[0]), wording.named(name, label), kind));
    }
    let node = event.action.nodes().first().copied().or(event.node);
    // The servers share a column.
    let is_server = node.is_some_and(|node| node.kind() == NodeKind::ZooKeeper);
    Some(DraftMark::plain(node, if is_server { named(wording, &event.action) } else { label }, kind))
}

fn action_label(wording: Wording<'_>, action: &Action) -> (String, MarkKind) {
    let (key, kind) = match *action {
        Action::Crash(_, Loss::Nothing) => ("crashed", MarkKind::Warning),
        Action::Crash(..) => ("power-lost", MarkKind::Warning),
        Action::ReplaceDisk(_) => ("disk-lost", MarkKind::Warning),
        Action::Pause(_) | Action::PauseFor(..) => ("froze", MarkKind::Warning),
        Action::Isolate(_) => ("isolated", MarkKind::Warning),
        Action::Call(_, Command::ShutDown) => ("did.shutdown", MarkKind::Warning),
        Action::Start(_) => ("started", MarkKind::Success),
        Action::Resume(_) => ("resumed", MarkKind::Success),
        Action::Rejoin(_) => ("reconnected", MarkKind::Success),
        Action::HealAll => ("healed", MarkKind::Success),
        Action::Cut(link) => return (wording.with("mark.cut", wording.node(link.to)), MarkKind::Warning),
        Action::Heal(link) => return (wording.with("mark.heal", wording.node(link.to)), MarkKind::Success),
        _ => {
            let label = actions::label(&wording.stage.words, action);
            return (wording.renamed(label.trim_end_matches(['.', '。'])), MarkKind::Command);
        }
    };
    (wording.stage.text(key), kind)
}

fn of_note(wording: Wording<'_>, event: &Event, note: &Note) -> Option<String> {
    let stage = wording.stage;
    let has_election = || {
        event
            .notes
            .iter()
            .any(|note| matches!(note, Note::LeaderElected { .. } | Note::PartitionLeaderless { .. }))
    };
    Some(match *note {
        Note::LeaderElected { leader, choice: LeaderChoice::Eligible, .. } if wording.shows_elr() => {
            wording.with("mark.eligible", wording.value(wording.node(leader)))
        }
        Note::LeaderElected { leader, choice: LeaderChoice::LastKnown, .. } => {
            wording.with("mark.last-known", wording.value(wording.node(leader)))
        }
        Note::LeaderElected { leader, choice: LeaderChoice::Unclean, .. } => {
            wording.with("mark.unclean", wording.value(wording.node(leader)))
        }
        Note::LeaderElected { leader, reason: ChangeReason::PreferredElection, .. } => {
            wording.with("mark.preferred", wording.value(wording.node(leader)))
        }
        Note::LeaderElected { leader, .. } => stage.count("elects", wording.value(wording.node(leader))),
        Note::PartitionLeaderless { .. } => stage.text("no-leader"),
        // In ZooKeeper mode, the write to the znode has said it already.
        Note::IsrChanged { new, .. } if !has_election() && event.metadata_end.is_some() => {
            wording.with("mark.isr", wording.isr(new))
        }
        Note::ElrChanged { old, new, .. } if wording.shows_elr() => {
            let restarted = event.notes.iter().find_map(|note| match *note {
                Note::BrokerRegistered { broker, .. } if old.contains(broker) && !new.contains(broker) => {
                    Some(broker)
                }
                _ => None,
            });
            match restarted {
                Some(broker) => {
                    wording.fill("mark.left-elr", &[("node", wording.node(broker)), ("n", wording.elr(new))])
                }
                None => wording.with("mark.isr", wording.elr(new)),
            }
        }
        Note::HighWatermarkFrozen { isr, min_isr, .. } => {
            wording.shortfall(caption::label(&stage.words, note)?, [isr.len().into(), min_isr.into()])
        }
        Note::BrokerFenced { broker, silent: Span::ZERO, .. } => {
            stage.count("metadata.fenced", wording.node(broker))
        }
        Note::BrokerUnfenced { broker } => stage.count("metadata.unfenced", wording.node(broker)),
        Note::BrokerRegistered { broker, .. } => stage.count("metadata.registered", wording.node(broker)),
        Note::BrokerNodeCreated { .. } => stage.text("registered"),
        Note::ElectionTimedOut { .. } | Note::RaftElectionStarted { .. } if event.transfer.is_none() => {
            wording.text("mark.timeout")
        }
        Note::BecameResigned { reason: ResignReason::CheckQuorum, .. } | Note::RaftLeaderResigned { .. } => {
            wording.text("mark.check-quorum")
        }
        Note::BecameResigned { .. } => stage.text("steps-down"),
        Note::EnsembleLeaderElected { .. } => {
            wording.named(wording.name(event.node?), wording.text("mark.EnsembleLeaderElected"))
        }
        Note::EnsembleMajorityLost { .. } => {
            wording.named(wording.name(event.node?), caption::label(&stage.words, note)?)
        }
        Note::ProduceRetried { .. } if event.transfer.is_none() => stage.text("retry"),
        Note::DeliveryTimedOut { .. } | Note::ProduceFailed { .. } => stage.text("gave-up"),
        Note::GroupMemberExpired { member, .. } => wording.with(
            "mark.expired",
            member_node(member).map_or_else(|| member.to_string(), |node| wording.node(node)),
        ),
        Note::IsrChangeRejected { error: ErrorCode::NewLeaderElected, .. } => {
            wording.text("mark.isr-applied")
        }
        Note::IsrShrinkProposed { out, limit, .. } if out.len() > 1 => {
            let who = stage.words.list(out.sorted().as_slice());
            wording.fill("mark.lagging", &[("who", who), ("limit", stage.words.span(limit))])
        }
        Note::MetadataCommitted { .. } => return None,
        _ if has(stage.words.lang, &format!("sequence.mark.{}", note.row().key)) => {
            wording.fill(&format!("mark.{}", note.row().key), &sentence::said(&stage.words, note).args)
        }
        _ => caption::label(&stage.words, note)?,
    })
}

fn kind_of(note: &Note) -> MarkKind {
    match note {
        Note::ControllerActivated { .. } | Note::ControllerElected { .. } => MarkKind::Success,
        Note::InvariantBroken { .. }
        | Note::LogTruncated { .. }
        | Note::PartitionLeaderless { .. }
        | Note::DeliveryTimedOut { .. }
        | Note::ProduceFailed { .. }
        | Note::ClientDeclined { .. }
        | Note::CommandRefused { .. }
        | Note::ConsumerFailed { .. }
        | Note::StartupFailed { .. } => MarkKind::Warning,
        _ => MarkKind::Work,
    }
}
