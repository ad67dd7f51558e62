//! The events that led to a decision or a note, in words. The core's `explain` module computes the chain.

use super::answer::Situation;
use crate::i18n::words::Words;
use crate::i18n::{actions, sentence};
use crate::run::session::Session;
use kraftscope_core::decision::Decision;
use kraftscope_core::explain::{self, Clue, Link};
use kraftscope_core::history::NoteLog;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::note::{Note, Value};
use kraftscope_core::time::Time;
use kraftscope_scenes::Query;

/// One link of a chain of causes, in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WhyLink {
    /// The event to seek to on a click.
    pub event: StepId,
    /// The time of the event.
    pub time: Time,
    /// A description of the event.
    pub sentence: String,
    /// The reason it had to happen. Empty if there is nothing to add.
    pub why: String,
    /// The KIP or Kafka class that defines the rule. Empty for a user action.
    pub source: &'static str,
}

/// The maximum number of notes to scan backwards from the cursor.
const MAX_SCANNED_NOTES: usize = 4000;

/// The causes of a past decision, or else of the note that a general question is about. The latest comes first.
pub(super) fn chain(
    situation: &Situation<'_>,
    query: Query,
    decision: Option<&Decision>,
    words: &Words<'_>,
) -> Vec<WhyLink> {
    let history = situation.session.history();
    let (event, index) = if let Some(decision) = decision.filter(|it| !it.is_review) {
        let is_own = |note| Clue::of(note).is_some_and(|clue| clue.fits(decision));
        (decision.event, history.notes_of(decision.event).position(is_own))
    } else {
        let found =
            if query == Query::STEP { start(situation) } else { latest_about(situation.session, query) };
        let Some((event, _, note)) = found else { return Vec::new() };
        (event, history.notes_of(event).position(|other| *other == note))
    };
    let links = explain::why(history, event, index.map(|index| index as u32));
    links.iter().map(|link| describe_link(situation.session, link, words)).collect()
}

/// The note that the page is showing, with its event and its node.
pub(super) fn start(situation: &Situation<'_>) -> Option<(StepId, Option<NodeId>, Note)> {
    let session = situation.session;
    match (situation.beat, situation.note) {
        (Some(beat), _) => beat.main().find_map(|part| Some((part.at.event, part.node, part.note()?))),
        (None, Some((_, number))) => {
            session.notes(number..number + 1).next().map(|log| (log.event, log.node, log.note))
        }
        (None, None) => session.latest_notable(situation.subject),
    }
}

/// Whether a note deserves its own explanation. Commits are so frequent that they would hide everything else.
pub(super) fn is_significant(note: &Note) -> bool {
    explain::is_notable(note) && !matches!(note, Note::HighWatermarkAdvanced { .. })
}

/// The latest significant note about the node or partition of a question that has no rule.
fn latest_about(session: &Session, query: Query) -> Option<(StepId, Option<NodeId>, Note)> {
    if query.rule.is_some() || query.offset.is_some() {
        return None;
    }
    let concerns = |log: &NoteLog| {
        let names = |value: Value| log.note.fields().iter().any(|field| field.1 == value);
        query.partition.is_none_or(|partition| names(Value::Partition(partition)))
            && query.node.is_none_or(|node| log.node == Some(node) || names(Value::Node(node)))
    };
    let until = session.history().first_note(session.event().next());
    let mut latest = session.notes(0..until).rev().take(MAX_SCANNED_NOTES);
    latest.find(|log| is_significant(&log.note) && concerns(log)).map(|log| (log.event, log.node, log.note))
}

fn describe_link(session: &Session, link: &Link, words: &Words<'_>) -> WhyLink {
    let by_person = session.interventions().iter().any(|done| done.event == link.event);
    let (sentence, why, source) = match (link.note, link.action) {
        (note, Some(action)) if by_person => {
            let why = note.map(|note| sentence::why(words, link.node, &note));
            (actions::did(words, &action), why.unwrap_or_default(), "")
        }
        (Some(note), _) => (
            sentence::note(words, link.node, &note),
            sentence::why(words, link.node, &note),
            explain::source(&note, words.mode),
        ),
        (None, _) => {
            let log = session.history().step_log(link.event);
            (log.map(|log| actions::event(words, log)).unwrap_or_default(), String::new(), "")
        }
    };
    WhyLink { event: link.event, time: link.time, sentence, why, source }
}
