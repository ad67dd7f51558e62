//! The labels of faults, timeouts and decisions.

use super::recording::{Event, Recording};
use super::wording::Wording;
use super::{Cause, Mark, Quantity, Value, arrows, evidence};
use crate::{Paint, parts};
use kraftscope_core::account::Batch;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::net::Link;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::{ChangeReason, LeaderChoice, Note, ResignReason};
use kraftscope_core::sim::action::{Action, Change};
use kraftscope_core::time::Span;
use kraftscope_core::view::member_node;
use kraftscope_core::wire::ErrorCode;
use kraftscope_words::caption::ActionGroup;
use kraftscope_words::{actions, capital, caption, has, message, sentence};

impl Mark {
    pub(super) fn plain(node: Option<NodeId>, label: String, paint: Paint) -> Mark {
        Mark { node, masked: label.clone(), label, paint }
    }
}

/// The marks of one event, in the order of its notes. `note_marks` adds some for notes that have none.
pub(super) fn of(
    wording: Wording<'_>,
    recording: &Recording,
    index: usize,
    note_marks: &[(Note, Mark)],
) -> Vec<Mark> {
    let event = &recording.events[index];
    let mut marks = Vec::new();
    if index == recording.first && recording.episode.cause == Cause::Startup {
        marks.push(Mark::plain(None, wording.text("episode.startup"), Paint::Ok));
    }
    if event.is_action && !index.checked_sub(1).is_some_and(|last| is_reverse(&recording.events[last], event))
    {
        let reverse = recording.events.get(index + 1).filter(|next| is_reverse(event, next));
        marks.extend(of_action(wording, event, reverse));
    }
    let shortened = event.changes.iter().find(|change| change.0.quantity == Quantity::LogEnd);
    if let (Action::Crash(..), Some((_, Value::Number(end)))) = (event.action, shortened) {
        let [label, masked] = [wording, wording.masked()].map(|it| it.with("mark.unflushed", it.value(end)));
        marks.push(Mark { node: event.node, label, masked, paint: Paint::Bad });
    }
    for &node in &event.leftovers {
        let key = if node.is_client() { "mark.old-member" } else { "mark.old-session" };
        marks.push(Mark::plain(
            event.node,
            wording.with(key, wording.node(node)),
            event.node.map_or(Paint::Ink, parts::tone),
        ));
    }
    for note in &event.notes {
        marks.extend(note_marks.iter().filter(|(own, _)| own == note).map(|(_, mark)| mark.clone()));
        let Some(label) = of_note(wording, event, note) else { continue };
        let masked = of_note(wording.masked(), event, note).unwrap_or_default();
        let node = if matches!(note, Note::InvariantBroken { .. }) { None } else { event.node };
        marks.push(Mark { node, label, masked, paint: paint(event, note) });
    }
    if event.lost > 0 {
        let mut label = wording.with("mark.lost", event.lost);
        if event.total_lost > event.lost {
            label = wording.fill("mark.lost-total", &[("label", label), ("n", event.total_lost.to_string())]);
        }
        marks.push(Mark::plain(None, label, Paint::Bad));
    }
    marks.dedup();
    marks
}

/// A record that does not reach a broker soon. It has left if it has a `destination`.
pub(super) fn send(wording: Wording<'_>, event: &Event, destination: Option<NodeId>) -> Mark {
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
    Mark::plain(event.node, label, Paint::Producer)
}

/// Records that were sent with `acks=0`. No event reports their loss.
pub(super) fn missing(wording: Wording<'_>, count: u64) -> Mark {
    Mark::plain(None, wording.with("mark.missing", count), Paint::Bad)
}

/// The commit of a metadata record.
pub(super) fn commit(wording: Wording<'_>, event: &Event) -> Mark {
    let label = match event.commit().map(evidence::holders) {
        Some((holders, voters @ 2..)) => {
            wording.fill("mark.commit", &[("n", holders.len().to_string()), ("total", voters.to_string())])
        }
        _ => wording.text("mark.commit-alone"),
    };
    Mark::plain(event.node, label, Paint::Ok)
}

pub(super) fn append(wording: Wording<'_>, recording: &Recording, index: usize, write: &Batch) -> Mark {
    let node = recording.events[index].node;
    let mut args = vec![
        ("n", arrows::records(wording, recording, &write.records)),
        ("offsets", wording.stage.words.offsets(write.offsets.start, write.offsets.end)),
    ];
    args.extend(write.original.map(|offset| ("original", offset.to_string())));
    match write.original {
        Some(_) => Mark::plain(node, wording.fill("mark.duplicate", &args), Paint::Bad),
        None => Mark::plain(node, wording.fill("mark.append", &args), node.map_or(Paint::Ink, parts::tone)),
    }
}

pub(super) fn write_commit(wording: Wording<'_>, recording: &Recording, index: usize, write: &Batch) -> Mark {
    let args = [
        ("n", arrows::records(wording, recording, &write.records)),
        ("offsets", wording.stage.words.offsets(write.offsets.start, write.offsets.end)),
    ];
    Mark::plain(recording.events[index].node, wording.fill("mark.committed", &args), Paint::Ok)
}

/// Says why the running replicas are not elected.
pub(super) fn passed_over(wording: Wording<'_>, event: &Event) -> Option<Mark> {
    let (brokers, has_elr) = event.decisions.iter().rev().find_map(evidence::passed_over)?;
    let key = if has_elr && wording.shows_elr() { "mark.not-eligible" } else { "mark.not-in-sync" };
    Some(Mark::plain(event.node, wording.with(key, wording.stage.words.list(&brokers)), Paint::Bad))
}

/// Says in words what a table without the high watermark cannot show.
pub(super) fn record_commit(wording: Wording<'_>, event: &Event) -> Option<Mark> {
    let commits =
        |note: &Note| matches!(note, Note::HighWatermarkAdvanced { .. } | Note::RaftCommitted { .. });
    event.notes.iter().any(commits).then(|| Mark::plain(event.node, wording.stage.text("commit"), Paint::Ok))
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
fn of_action(wording: Wording<'_>, event: &Event, reverse: Option<&Event>) -> Option<Mark> {
    let (mut label, paint) = action_label(wording, &event.action);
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
            .then(|| Mark::plain(Some(transfer.route()[0]), wording.named(name, label), paint));
    }
    let node = event.action.nodes().first().copied().or(event.node);
    // The servers share a column.
    let is_server = node.is_some_and(|node| node.kind() == NodeKind::ZooKeeper);
    Some(Mark::plain(node, if is_server { named(wording, &event.action) } else { label }, paint))
}

fn action_label(wording: Wording<'_>, action: &Action) -> (String, Paint) {
    let (key, paint) = match *action {
        Action::Crash(_, Loss::Nothing) => ("crashed", Paint::Bad),
        Action::Crash(..) => ("power-lost", Paint::Bad),
        Action::ReplaceDisk(_) => ("disk-lost", Paint::Bad),
        Action::Pause(_) | Action::PauseFor(..) => ("froze", Paint::Bad),
        Action::Isolate(_) => ("isolated", Paint::Bad),
        Action::Call(_, Command::ShutDown) => ("did.shutdown", Paint::Bad),
        Action::Start(_) => ("started", Paint::Ok),
        Action::Resume(_) => ("resumed", Paint::Ok),
        Action::Rejoin(_) => ("reconnected", Paint::Ok),
        Action::HealAll => ("healed", Paint::Ok),
        Action::Cut(link) => return (wording.with("mark.cut", wording.node(link.to)), Paint::Bad),
        Action::Heal(link) => return (wording.with("mark.heal", wording.node(link.to)), Paint::Ok),
        _ => {
            let label = actions::label(&wording.stage.words, action);
            return (wording.renamed(label.trim_end_matches(['.', '。'])), Paint::Ink);
        }
    };
    (wording.stage.text(key), paint)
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

fn paint(event: &Event, note: &Note) -> Paint {
    match note {
        Note::ControllerActivated { .. } | Note::ControllerElected { .. } => Paint::Ok,
        Note::InvariantBroken { .. }
        | Note::LogTruncated { .. }
        | Note::PartitionLeaderless { .. }
        | Note::DeliveryTimedOut { .. }
        | Note::ProduceFailed { .. }
        | Note::ClientDeclined { .. }
        | Note::StartupFailed { .. } => Paint::Bad,
        _ => event.node.map_or(Paint::Ink, parts::tone),
    }
}
