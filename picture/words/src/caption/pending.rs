//! What is happening in a beat whose own caption states a result, until the picture has reached that result.

use super::{Caption, distinct, from_key};
use crate::words::Words;
use crate::{has, message};
use kraftscope_core::beats::{Beat, Kind, Part};
use kraftscope_core::id::NodeKind;
use kraftscope_core::note::Note;

/// A sentence that does not give the result away. Most name the message that is on its way.
pub fn pending(words: &Words<'_>, beat: &Beat) -> Caption {
    // A violation is the result of the beat's other facts.
    let kinds = beat.parts.iter().filter_map(|part| part.kind);
    let cause = kinds.filter(|kind| beat.kind == Kind::Violation && *kind < Kind::Violation).max();
    let kind = cause.unwrap_or(beat.kind);
    let mut parts = beat.parts.iter().filter(|part| part.kind == Some(kind));
    let actors = distinct(parts.clone().filter_map(|part| part.node));
    let is_from_controller = parts
        .clone()
        .filter_map(|part| part.via.zip(part.node))
        .any(|(sent, to)| sent.from.kind() == NodeKind::Controller && to.kind() == NodeKind::Broker);
    let name = match (kind, parts.next().and_then(Part::note)) {
        (Kind::Leader, Some(Note::BecameLeader { .. })) => "decision",
        // A smaller ISR commits the records, and no scene draws the metadata that announces it.
        (Kind::Commit, _) if is_from_controller => "decision",
        (Kind::Leaderless, _) => Kind::Leader.name(),
        (Kind::ZnodeRefusal, _) => Kind::ZnodeWrite.name(),
        _ => kind.name(),
    };
    let key = format!("moment.pending.{name}");
    let mut deliveries = beat.parts.iter().filter(|part| part.kind == Some(kind));
    if !has(words.lang, &key)
        && let Some((sent, to)) = deliveries.find_map(|part| part.via.zip(part.node))
    {
        let title = message::title(words, sent.api, sent.request);
        let args = [("message", title), ("from", words.node(sent.from)), ("to", words.node(to))];
        return from_key(words, "moment.pending.message", &args, &[sent.from, to]);
    }
    let args = [("who", words.list(&actors)), ("n", actors.len().to_string())];
    from_key(words, if has(words.lang, &key) { &key } else { "moment.pending" }, &args, &actors)
}
