//! Explains in words why something happened, or why nothing is happening.
//!
//! The core's `explain` module computes the chains of causes. This module chooses the note to start from: the clicked
//! note, the latest notable note about the selection, or the latest one overall.

use crate::i18n::words::{Word, Words};
use crate::i18n::{actions, capital, sentence};
use crate::select::Selection;
use crate::session::Session;
use kraftscope_core::explain::{self, Link, Stuck};
use kraftscope_core::history::NoteLog;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::sim::action::Action;
use kraftscope_core::time::Time;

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

/// The chain of causes of the clicked row if the cursor is there, or else of the latest significant note at or before
/// the cursor. Ordered latest first, and empty if there is no such note.
pub fn chain(
    session: &Session,
    asked: Option<(StepId, u64)>,
    selected: Option<Selection>,
    words: &Words<'_>,
) -> Vec<WhyLink> {
    let history = session.history();
    if let Some((event, number)) = asked.filter(|(event, _)| *event == session.event()) {
        let place = number.saturating_sub(history.first_note(event)) as u32;
        return links(session, event, place, words);
    }
    let until = history.first_note(session.event().next());
    let mut latest = history.notes(0..until).rev().take(MAX_SCANNED_NOTES);
    let Some(log) = latest.find(|log| worth(&log.note) && concerns(log, selected, words)) else {
        return Vec::new();
    };
    let place = history.notes_of(log.event).position(|note| *note == log.note).unwrap_or(0);
    links(session, log.event, place as u32, words)
}

fn links(session: &Session, event: StepId, note: u32, words: &Words<'_>) -> Vec<WhyLink> {
    let links = explain::why(session.history(), event, Some(note));
    links.iter().map(|link| describe_link(session, link, words)).collect()
}

/// Whether a note deserves its own explanation. Commits are excluded because they are so frequent that they would hide
/// everything else.
fn worth(note: &Note) -> bool {
    explain::is_notable(note) && !matches!(note, Note::HighWatermarkAdvanced { .. })
}

/// Whether a note happened at the selection or mentions it.
fn concerns(log: &NoteLog, selected: Option<Selection>, words: &Words<'_>) -> bool {
    let Some(selected) = selected else { return true };
    let names = |value: String| sentence::said(words, &log.note).args.iter().any(|(_, arg)| *arg == value);
    match (selected, selected.partition(), selected.node()) {
        (Selection::Group(group), ..) => names(group.to_string()),
        (_, Some(partition), _) => names(words.partition(partition)),
        (_, None, Some(node)) => log.node == Some(node) || names(words.node(node)),
        (_, None, None) => true,
    }
}

fn describe_link(session: &Session, link: &Link, words: &Words<'_>) -> WhyLink {
    let by_person = session.interventions().iter().any(|done| done.event == link.event);
    let (sentence, why, source) = match (link.note, link.action) {
        (_, Some(action)) if by_person => (actions::did(words, &action), String::new(), ""),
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

/// The reasons why nothing is happening, most serious first.
pub fn stuck(session: &Session, words: &Words<'_>) -> Vec<String> {
    let sim = session.history().sim();
    explain::stuck(sim.world(), sim.net())
        .iter()
        .filter(|found| is_serious(found))
        .map(|found| say(found, words))
        .chain(
            unable_to_close(session)
                .into_iter()
                .map(|node| words.tell("stuck.closing", &[("node", words.node(node))])),
        )
        .collect()
}

/// The consumers that were asked to close while their application is busy. A member leaves its group in its next poll.
pub fn unable_to_close(session: &Session) -> Vec<NodeId> {
    let was_asked = |node: NodeId, since: Time| {
        let recent = session.interventions().iter().rev().take_while(|done| done.time >= since);
        recent
            .filter(|done| done.event <= session.event())
            .any(|done| done.action == Action::Call(node, Command::ShutDown))
    };
    let view = session.view();
    let waiting =
        view.consumers.iter().filter(|it| it.busy_since.is_some_and(|since| was_asked(it.id, since)));
    waiting.map(|consumer| consumer.id).collect()
}

/// Conditions that clear by themselves within milliseconds are not worth reporting.
const fn is_serious(found: &Stuck) -> bool {
    !matches!(
        found,
        Stuck::HighWatermarkWaitsFor { .. }
            | Stuck::LeaderNotAware { .. }
            | Stuck::NoControllerYet
            | Stuck::ProduceWaitsForIsr { .. }
            | Stuck::IsrChangeWaitsForController { .. }
    )
}

/// The values for the sentence's placeholders.
fn args_of(found: &Stuck, words: &Words<'_>) -> Vec<(&'static str, String)> {
    let until = |time: Option<Time>| time.map_or_else(|| "?".to_owned(), |time| words.time(time));
    match *found {
        Stuck::NoQuorum { up, needed } | Stuck::NoEnsemble { up, needed } => {
            vec![("up", up.to_string()), ("needed", needed.to_string())]
        }
        Stuck::NoGroupMajority { partition, up, needed } => vec![
            ("partition", words.partition(partition)),
            ("up", up.to_string()),
            ("needed", needed.to_string()),
        ],
        Stuck::NoGroupLeaderYet { partition } => vec![("partition", words.partition(partition))],
        Stuck::ControllerSilent { controller, session_until } => {
            vec![("controller", words.node(controller)), ("until", until(session_until))]
        }
        Stuck::NoControllerYet => Vec::new(),
        Stuck::BrokerNotRegistered { broker, session_until } => {
            vec![("broker", words.node(broker)), ("until", until(session_until))]
        }
        Stuck::FencedBroker { broker, reaches_controller } => {
            vec![("broker", words.node(broker)), ("reaches", reaches_controller.word(words))]
        }
        Stuck::NoLeaderOnlyIsrMemberDown { partition, member, unclean_election } => vec![
            ("partition", words.partition(partition)),
            ("member", words.node(member)),
            ("unclean", unclean_election.word(words)),
        ],
        Stuck::NoLeaderIsrMemberFenced { partition, member }
        | Stuck::NoLeaderUntilElection { partition, member } => {
            vec![("partition", words.partition(partition)), ("member", words.node(member))]
        }
        Stuck::LeaderSilent { partition, leader, session_until } => vec![
            ("partition", words.partition(partition)),
            ("leader", words.node(leader)),
            ("until", until(session_until)),
        ],
        Stuck::LeaderNotAware { partition, leader } => {
            vec![("partition", words.partition(partition)), ("leader", words.node(leader))]
        }
        Stuck::UnderMinIsr { partition, isr, min_isr } => vec![
            ("partition", words.partition(partition)),
            ("isr", words.nodes(&isr)),
            ("min", min_isr.to_string()),
        ],
        Stuck::IsrChangeWaitsForController { partition, leader, proposed } => vec![
            ("partition", words.partition(partition)),
            ("leader", words.node(leader)),
            ("proposed", words.nodes(&proposed)),
        ],
        Stuck::ProduceWaitsForIsr { partition, waiting_for, member } => vec![
            ("partition", words.partition(partition)),
            ("offset", waiting_for.to_string()),
            ("member", words.node(member)),
        ],
        Stuck::HighWatermarkWaitsFor { partition, member, leo, .. } => vec![
            ("partition", words.partition(partition)),
            ("member", words.node(member)),
            ("leo", leo.to_string()),
        ],
        Stuck::ReaderWaitsForTransaction { consumer, partition, offset, producer, until: time, .. } => vec![
            ("consumer", words.node(consumer)),
            ("partition", words.partition(partition)),
            ("offset", offset.to_string()),
            ("producer", words.node(producer)),
            ("until", until(time)),
        ],
    }
}

fn say(found: &Stuck, words: &Words<'_>) -> String {
    let args = args_of(found, words);
    let key = match found {
        Stuck::BrokerNotRegistered { session_until: None, .. } => "BrokerNotRegistered.cut",
        Stuck::LeaderSilent { session_until: None, .. } => "LeaderSilent.unknown",
        Stuck::ReaderWaitsForTransaction { known: false, .. } => "ReaderWaitsForTransaction.hanging",
        Stuck::ReaderWaitsForTransaction { until: None, .. } => "ReaderWaitsForTransaction.decided",
        Stuck::ControllerSilent { session_until: None, .. } => "ControllerSilent.unknown",
        _ => found.key(),
    };
    let text = words.tell(&format!("stuck.{key}"), &args);
    let is_name = args.iter().any(|(name, value)| *name == "partition" && text.starts_with(value.as_str()));
    if is_name { text } else { capital(&text) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Lang;
    use kraftscope_core::id::NodeId;
    use kraftscope_core::mode::Mode;
    use kraftscope_core::sim::genesis::Genesis;

    fn after(line: &str, until: &str) -> Session {
        let mut session = Session::opening(Genesis::default()).expect("the default genesis is valid");
        let actions = session.read(line).expect("the text parses");
        session.act(session.now(), &actions).expect("the action is possible");
        assert_eq!(session.until(until, 20_000), Ok(true));
        session
    }

    #[test]
    fn an_election_is_traced_back_to_the_action_that_stopped_the_leader() {
        let session = after("crash broker-1", "new leader");
        let names = session.names();
        let links =
            chain(&session, None, None, &Words { lang: Lang::English, mode: Mode::KRaft, topics: &names });
        let last = links.last().map(|link| link.sentence.as_str());
        assert_eq!(last, Some("You crashed broker 1."), "{links:#?}");
    }

    #[test]
    fn a_violation_is_listed_before_the_crash_that_caused_it() {
        let broken = Note::InvariantBroken { invariant: 0, partition: None, node: None, offset: None };
        let crashed = Note::Crashed { node: NodeId::broker(1), lost: 0 };
        assert!(crate::session::weight(&broken) > crate::session::weight(&crashed));
    }

    #[test]
    fn a_selection_has_its_own_causal_chain() {
        let session = after("crash broker-1", "new leader");
        let names = session.names();
        let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &names };
        let links = chain(&session, None, Some(Selection::Node(NodeId::broker(1))), &words);
        assert!(links[0].sentence.contains("roker 1"), "{links:#?}");
    }

    #[test]
    fn a_quorum_without_a_majority_explains_the_stall() {
        let session = after("crash controller-1", "time >= 1s");
        let mut session = session;
        let more = session.read("crash controller-2").expect("the text parses");
        session.act(session.now(), &more).expect("the action is possible");
        let names = session.names();
        let lines = stuck(&session, &Words { lang: Lang::English, mode: Mode::KRaft, topics: &names });
        assert!(lines.first().is_some_and(|line| line.contains("majority")), "{lines:?}");
    }

    #[test]
    fn the_line_that_was_clicked_is_explained_and_not_the_latest() {
        let mut session =
            Session::load("controllers 3\nbrokers 3\n----\nuntil ready\ncrash broker-1\nrun 20s\n")
                .expect("a cluster");
        let fenced = session.notes(0..u64::MAX).position(|log| matches!(log.note, Note::BrokerFenced { .. }));
        let number = fenced.expect("it was fenced") as u64;
        let event = session.notes(number..number + 1).next().map(|log| log.event).expect("a note");
        session.seek(event);
        let names = session.names();
        let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &names };
        let links = chain(&session, Some((event, number)), None, &words);
        assert!(links[0].sentence.starts_with("Broker 1 was fenced"), "{}", links[0].sentence);
        assert!(links[1].sentence.contains("crashed"), "{}", links[1].sentence);
    }
}
