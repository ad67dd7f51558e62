//! One sentence for each row, and its reason.

use super::recording::{Event, Recording};
use super::wording::Wording;
use super::{Line, Quantity, Transfer, Value};
use kraftscope_core::note::Note;
use kraftscope_words::caption::{ActionGroup, Caption, Phrase};
use kraftscope_words::{actions, capital, message, sentence};

pub(super) fn plain(text: String, why: String) -> Caption {
    Caption { phrases: vec![Phrase { text, strong: false, node: None }], why }
}

/// The caption of the row with these events and lines.
pub(super) fn of(wording: Wording<'_>, recording: &Recording, indexes: &[usize], lines: &[Line]) -> Caption {
    let words = &wording.stage.words;
    let events = || indexes.iter().map(|&index| &recording.events[index]);
    let is_before = indexes[0] < recording.first;
    let notes = events().flat_map(|event| event.notes.iter().map(|note| (event.node, note)));
    let is_taught =
        |note: &Note| wording.shows_watermark() || !matches!(note, Note::HighWatermarkAdvanced { .. });
    let main = notes.filter(|(_, note)| !is_before && is_taught(note)).max_by_key(|(node, note)| {
        let is_decisive = matches!(
            note,
            Note::LeaderElected { .. }
                | Note::PartitionLeaderless { .. }
                | Note::BecameLeader { .. }
                | Note::ProduceAcknowledged { .. }
                | Note::InvariantBroken { .. }
        );
        (is_decisive, recording.scope.weigh(*node, note))
    });
    let (text, why) = if let Some(event) = events().find(|event| event.is_action) {
        let all: Vec<_> = events().filter(|event| event.is_action).map(|event| event.action).collect();
        let text = if all.len() > 1 {
            let phrases: Vec<String> =
                ActionGroup::all(&all).iter().map(|group| group.phrase(words)).collect();
            capital(&wording.with("caption.actions", words.join(&phrases)))
        } else {
            actions::happened(words, &event.action).unwrap_or_else(|| actions::did(words, &event.action))
        };
        (text, String::new())
    } else if let Some((Some(node), &Note::ProduceAcknowledged { base, count, .. })) = main {
        let args = [("node", wording.name(node)), ("n", words.offsets(base, base.plus(count.into())))];
        (wording.fill("caption.acknowledged", &args), String::new())
    } else if let Some((node, note)) = main {
        (sentence::note(words, node, note), sentence::why(words, node, note))
    } else if let Some(learned) = events().find_map(|event| of_offset(wording, event)) {
        learned
    } else {
        match &lines[0] {
            Line::Arrow(arrow) => of_message(wording, &arrow.messages[0], is_before),
            Line::Mark(mark) => {
                let named = mark.node.map(|node| wording.named(wording.name(node), mark.label.clone()));
                (named.unwrap_or_else(|| mark.label.clone()), String::new())
            }
        }
    };
    let lost: u64 = events().map(|event| event.lost).sum();
    let why = if lost > 0 { wording.with("mark.lost", lost) } else { why };
    plain(wording.renamed(&text), wording.renamed(&why))
}

/// A replica learns an offset, which no note reports.
fn of_offset(wording: Wording<'_>, event: &Event) -> Option<(String, String)> {
    event.changes.iter().find_map(|(variable, value)| {
        let Value::Number(offset) = value else { return None };
        let mut args = vec![("node", wording.name(variable.node?)), ("n", offset.to_string())];
        match variable.quantity {
            Quantity::HighWatermark if wording.shows_watermark() => {
                Some((wording.fill("caption.watermark", &args), wording.text("caption.watermark.why")))
            }
            Quantity::FollowerEnd(follower) => {
                args.push(("follower", wording.node(follower)));
                Some((wording.fill("caption.remote", &args), String::new()))
            }
            _ => None,
        }
    })
}

fn of_message(wording: Wording<'_>, transfer: &Transfer, is_parked: bool) -> (String, String) {
    let words = &wording.stage.words;
    let packet = &transfer.packet;
    let [from, to] = transfer.route().map(|node| words.node(node));
    let args =
        [("from", from), ("to", to), ("message", message::title(words, packet.api(), packet.is_request()))];
    let is_fetch = packet.is_request() && packet.api() == "Fetch";
    let (key, why) = match transfer.delivery() {
        _ if is_parked && is_fetch => ("caption.parked", wording.text("caption.parked.why")),
        Some(_) => ("caption.delivered", message::purpose(words, packet.api())),
        None => ("caption.failed", message::purpose(words, packet.api())),
    };
    (capital(&wording.fill(key, &args)), why)
}
