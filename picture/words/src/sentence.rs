//! Describes a note: one plain sentence with its numbers, the reason behind it, and the source of the rule.
//!
//! The texts are in the language files under `note.<Variant>` and `why.<Variant>`; a test checks that none is missing.

use crate::caption::rounded;
use crate::words::{Word, Words};
use crate::{capital, t, tr};
use kraftscope_core::check::INVARIANTS;
use kraftscope_core::id::NodeId;
use kraftscope_core::note::{LeaderChoice, Note, Value};

/// A note's variant name and its arguments by field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NoteArgs {
    /// The name of the variant.
    pub name: &'static str,
    /// Each field's name and its value as text.
    pub args: Vec<(&'static str, String)>,
}

/// Extracts a note's name and arguments.
pub fn said(words: &Words<'_>, note: &Note) -> NoteArgs {
    let mut args: Vec<(&'static str, String)> =
        note.fields().into_iter().map(|(field, value)| (field, value.word(words))).collect();
    let mut replace = |name: &str, text: String| {
        if let Some(arg) = args.iter_mut().find(|(field, _)| *field == name) {
            arg.1 = text;
        }
    };
    if let Note::LimitSet { limit, .. } | Note::QueueBuiltUp { limit, .. } = *note {
        replace("limit", tr(words.lang, &format!("limit.{limit}")));
    }
    match *note {
        // Show the value as a user would write it.
        Note::TopicConfigured { key, value, .. } => replace("value", key.show(value)),
        Note::SegmentsOverSize { retention, .. } => replace("retention", retention.to_string()),
        Note::QueueBuiltUp { wait, .. } => replace("wait", words.span(rounded(wait))),
        Note::ClientThrottled { time, .. } if time.0 >= 1000 => replace("time", words.span(rounded(time))),
        _ => {}
    }
    NoteArgs { name: note.row().key, args }
}

impl Word for Value {
    fn word(&self, words: &Words<'_>) -> String {
        match self {
            Value::Number(value) => value.to_string(),
            Value::Yes(value) => value.word(words),
            Value::Span(value) => value.word(words),
            Value::Node(value) => value.word(words),
            Value::Nodes(value) => value.word(words),
            Value::Topic(value) => value.word(words),
            Value::Partition(value) => value.word(words),
            Value::Text(value) => value.word(words),
            Value::Path(value) => value.word(words),
            Value::Error(value) => value.word(words),
            Value::Vote(value) => value.word(words),
            Value::Halt(value) => value.word(words),
            Value::Resign(value) => value.word(words),
            Value::Change(value) => value.word(words),
            Value::Choice(value) => value.word(words),
            Value::Config(value) => value.word(words),
            Value::Acks(value) => value.word(words),
            Value::Event(value) => value.word(words),
            Value::ZooKeeper(value) => value.word(words),
            Value::Nobody => tr(words.lang, NodeId::NONE),
            Value::Unknown => tr(words.lang, u64::NONE),
        }
    }
}

/// What happened, as a sentence. `at` is the process at which it happened.
pub fn note(words: &Words<'_>, at: Option<NodeId>, note: &Note) -> String {
    render(words, at, note, "note")
}

/// Why it happened, as a sentence.
pub fn why(words: &Words<'_>, at: Option<NodeId>, note: &Note) -> String {
    render(words, at, note, "why")
}

/// The name under which the text is stored. An election that may lose records has its own explanation, and
/// a lifted limit its own sentence.
fn key(kind: &str, note: &Note, name: &'static str) -> &'static str {
    match note {
        Note::LeaderElected { choice: LeaderChoice::Unclean, .. } if kind == "why" => "LeaderElected.unclean",
        Note::LeaderElected { choice: LeaderChoice::LastKnown, .. } if kind == "why" => {
            "LeaderElected.last-known"
        }
        Note::LimitSet { value, .. } if kind == "note" && value.as_str() == "none" => "LimitSet.none",
        _ => name,
    }
}

fn render(words: &Words<'_>, at: Option<NodeId>, note: &Note, kind: &str) -> String {
    let mut said = said(words, note);
    said.args.push(("at", at.word(words)));
    if let Note::InvariantBroken { invariant, partition, node, offset } = note
        && let Some(row) = INVARIANTS.get(usize::from(*invariant))
    {
        let offset = offset.map(|offset| t(words.lang, "dock.checks.offset", &[("n", offset.to_string())]));
        let places = [
            partition.map(|partition| words.partition(partition)),
            node.map(|node| words.node(node)),
            offset,
        ];
        let places: Vec<String> = places.into_iter().flatten().collect();
        let place = if places.is_empty() { String::new() } else { format!(" ({})", places.join(", ")) };
        said.args.push(("place", place));
        said.args.push(("rule", row.id.to_owned()));
        said.args.push(("name", tr(words.lang, &format!("check.{}.name", row.id))));
        said.args.push(("statement", tr(words.lang, &format!("check.{}.statement", row.id))));
    }
    let text = words.tell(&format!("{kind}.{}", key(kind, note, said.name)), &said.args);
    // Topic names are never capitalized, even at the start of a sentence.
    let is_name = |(name, value): &(&str, String)| {
        matches!(*name, "partition" | "topic" | "key" | "member") && text.starts_with(value.as_str())
    };
    if said.args.iter().any(is_name) { text } else { capital(&text) }
}
