//! Captions in a lesson, which use only the words that the course has taught.
//!
//! An explanation with an untaught word is left out. A sentence with one is replaced by `beat.NAME.plain`, or else
//! by the first screen's.

use super::{Caption, Draft, Phrase, from_key};
use crate::words::Words;
use crate::{Sign, actions, has};
use kraftscope_core::beats::{Beat, Fact, Kind, Part};
use kraftscope_core::note::Note;

/// The beat without the facts that a scene with these signs hidden does not show.
pub fn without_hidden(beat: &Beat, hidden: &[Sign]) -> Beat {
    let is_hidden = |part: &Part| match part.note() {
        Some(Note::ElrChanged { .. }) => part.kind != Some(beat.kind) && hidden.contains(&Sign::Elr),
        Some(Note::HighWatermarkAdvanced { .. }) => beat.kind == Kind::Append && hidden.contains(&Sign::Isr),
        _ => false,
    };
    Beat { parts: beat.parts.iter().copied().filter(|part| !is_hidden(part)).collect(), ..beat.clone() }
}

/// Adapts the usual `caption` of a beat to a lesson. An action that `is_scripted` is not attributed to the student.
pub fn in_lesson(
    words: &Words<'_>,
    beat: &Beat,
    mut caption: Caption,
    is_untaught: &dyn Fn(&str) -> bool,
    is_scripted: bool,
) -> Caption {
    let beat = &super::partition::narrowed(beat);
    let draft = || Draft { words, beat, lab: None, args: Vec::new(), named: Vec::new() };
    if let Some(Part { fact: Fact::Action(action), node, .. }) = beat.main().next()
        && caption.sentence() == actions::did(words, action)
        && (is_scripted || is_untaught(&caption.sentence()))
        && let Some(text) = actions::happened(words, action)
    {
        caption.phrases =
            super::link(words, vec![Phrase { text, strong: false, node: None }], node.as_slice());
    }
    if is_untaught(&caption.sentence()) {
        let mut draft = draft();
        let key = draft.lapse().or_else(|| draft.fault()).or_else(|| draft.note());
        if let Some(key) = key.map(|key| format!("{key}.plain")).filter(|key| draft.template(key).is_some()) {
            caption = draft.finish(&key);
        } else if beat.kind == Kind::Idle {
            caption = draft.finish("idle");
        }
    }
    if is_untaught(&caption.sentence())
        && matches!(beat.kind, Kind::Replicate | Kind::Read | Kind::Isr | Kind::Truncate | Kind::Fence)
        && let Some(plain) = plain(words, beat).filter(|plain| !is_untaught(&plain.sentence()))
    {
        caption = plain;
    }
    if is_untaught(&caption.why) {
        caption.why.clear();
    }
    caption
}

/// The caption in the first screen's words, `welcome.beat.NAME`, if it has one for this beat.
pub fn plain(words: &Words<'_>, beat: &Beat) -> Option<Caption> {
    let beat = &super::partition::narrowed(beat);
    let mut draft = Draft { words, beat, lab: None, args: Vec::new(), named: Vec::new() };
    let own = draft.key()?;
    // Most beats of one kind share a text.
    let names = [own.as_str(), own.split('.').next()?];
    let key =
        names.map(|name| format!("welcome.beat.{name}")).into_iter().find(|key| has(words.lang, key))?;
    Some(from_key(words, &key, &draft.args, &draft.named))
}

/// A caption from a `beats` block. A phrase between asterisks is emphasised.
pub fn authored(text: &str) -> Caption {
    let pieces = text.split('*').enumerate().filter(|(_, piece)| !piece.is_empty());
    let phrases =
        pieces.map(|(place, piece)| Phrase { text: piece.to_owned(), strong: place % 2 == 1, node: None });
    Caption { phrases: phrases.collect(), why: String::new() }
}
