//! The filter of the Events tab. A long run is searched incrementally across frames, so typing never stalls.

use crate::i18n::words::Words;
use crate::i18n::{actions, lower, sentence};
use crate::run::session::Session;
use kraftscope_core::explain;
use kraftscope_core::history::{NoteLog, StepLog};
use kraftscope_core::id::{NodeId, StepId, TopicPartition};
use kraftscope_core::note::NoteLane;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

/// The number of notes or events scanned per slice.
const SLICE_LEN: u64 = 4000;
/// The slice size when each item must be formatted as text first.
const SEARCH_SLICE_LEN: u64 = 800;

/// A row of the list: a note, or an event without notes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    /// The event.
    pub event: StepId,
    /// The number of the note.
    pub note: Option<u64>,
}

/// Messages that change the filter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FilterMsg {
    /// Show only entries from or about this node. `None` shows all nodes.
    Node(Option<NodeId>),
    /// Show only entries about this partition. `None` shows all partitions.
    Partition(Option<TopicPartition>),
    /// Also show message deliveries and timer expiries.
    Every(bool),
}

/// The filter's criteria and the matches so far.
#[derive(Clone, Debug)]
pub struct Filter {
    /// The hidden lanes. `None` represents notes without a lane.
    hidden: Vec<Option<NoteLane>>,
    query: String,
    /// The query in lower case.
    needle: String,
    node: Option<NodeId>,
    partition: Option<TopicPartition>,
    every: bool,
    found: Rc<Vec<Row>>,
    /// The number of notes scanned, or of events if all events are shown.
    scanned: u64,
    past: u64,
}

impl Default for Filter {
    fn default() -> Filter {
        Filter {
            hidden: vec![None, Some(NoteLane::Clients)],
            query: String::new(),
            needle: String::new(),
            node: None,
            partition: None,
            every: false,
            found: Rc::default(),
            scanned: 0,
            past: 0,
        }
    }
}

/// The lanes that can be toggled, in button order. `None` represents notes without a lane.
pub const LANES: [Option<NoteLane>; 6] = [
    Some(NoteLane::Elections),
    Some(NoteLane::Isr),
    Some(NoteLane::Commits),
    Some(NoteLane::Clients),
    Some(NoteLane::Faults),
    None,
];

/// A filter's criteria, as they are stored.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct SavedFilter {
    /// The indexes of the hidden [`LANES`].
    hidden: Vec<usize>,
    query: String,
    node: Option<NodeId>,
    partition: Option<TopicPartition>,
    every: bool,
}

impl Filter {
    pub(super) fn save(&self) -> SavedFilter {
        let Filter { hidden, query, node, partition, every, needle: _, found: _, scanned: _, past: _ } = self;
        let hidden = (0..LANES.len()).filter(|lane| hidden.contains(&LANES[*lane]));
        SavedFilter {
            hidden: hidden.collect(),
            query: query.clone(),
            node: *node,
            partition: *partition,
            every: *every,
        }
    }

    pub(super) fn restored(saved: SavedFilter) -> Filter {
        let SavedFilter { hidden, query, node, partition, every } = saved;
        let hidden = hidden.into_iter().filter_map(|lane| LANES.get(lane).copied()).collect();
        let mut filter = Filter { hidden, node, partition, every, ..Filter::default() };
        filter.search(&query);
        filter
    }

    /// Whether notes of this lane are shown.
    pub fn shows(&self, lane: Option<NoteLane>) -> bool {
        !self.hidden.contains(&lane)
    }

    /// The search query.
    pub fn query(&self) -> &str {
        &self.query
    }

    /// The only node that is shown.
    pub const fn node(&self) -> Option<NodeId> {
        self.node
    }

    /// The only partition that is shown.
    pub const fn partition(&self) -> Option<TopicPartition> {
        self.partition
    }

    /// Whether events without a note are shown.
    pub const fn every(&self) -> bool {
        self.every
    }

    /// The matches so far, in order.
    pub fn found(&self) -> Rc<Vec<Row>> {
        Rc::clone(&self.found)
    }

    /// Whether the whole run has been searched.
    pub fn is_complete(&self, session: &Session) -> bool {
        self.scanned >= self.all(session)
    }

    /// The total number of items to scan.
    fn all(&self, session: &Session) -> u64 {
        if self.every { session.end().0 } else { session.history().note_count() }
    }

    /// Changes the criteria.
    pub(crate) fn change(&mut self, msg: FilterMsg) {
        match msg {
            FilterMsg::Node(node) => self.node = node,
            FilterMsg::Partition(partition) => self.partition = partition,
            FilterMsg::Every(every) => self.every = every,
        }
        self.restart();
    }

    /// Restarts the scan from the first note.
    pub(crate) fn restart(&mut self) {
        self.found = Rc::default();
        self.scanned = 0;
    }

    /// Shows or hides a lane.
    pub(crate) fn toggle(&mut self, lane: Option<NoteLane>) {
        if self.shows(lane) {
            self.hidden.push(lane);
        } else {
            self.hidden.retain(|hidden| *hidden != lane);
        }
        self.restart();
    }

    /// Searches the event descriptions for this text.
    pub(crate) fn search(&mut self, text: &str) {
        self.query = text.to_owned();
        self.needle = lower(text.trim());
        self.restart();
    }

    /// Restarts the scan if the past has changed.
    pub(crate) fn reset_if_cut(&mut self, session: &Session) {
        if self.past != session.past() {
            self.past = session.past();
            self.restart();
        }
    }

    /// Scans the next slice. Returns whether there was anything left to scan.
    pub(crate) fn look(&mut self, session: &Session, words: &Words<'_>) -> bool {
        let all = self.all(session);
        if self.scanned >= all {
            return false;
        }
        let worded = !self.needle.is_empty() || self.node.is_some() || self.partition.is_some();
        let until = all.min(self.scanned + if worded { SEARCH_SLICE_LEN } else { SLICE_LEN });
        let found =
            if self.every { self.events(session, words, until) } else { self.notes(session, words, until) };
        self.scanned = until;
        if !found.is_empty() {
            Rc::make_mut(&mut self.found).extend(found);
        }
        true
    }

    fn notes(&self, session: &Session, words: &Words<'_>, until: u64) -> Vec<Row> {
        let rows = session.history().numbered_notes(self.scanned..until);
        let matching = rows.filter(|(_, log)| self.matches(log, words));
        matching.map(|(number, log)| Row { event: log.event, note: Some(number) }).collect()
    }

    fn events(&self, session: &Session, words: &Words<'_>, until: u64) -> Vec<Row> {
        let history = session.history();
        let mut rows = Vec::new();
        for (event, log) in history.steps(StepId(self.scanned + 1)..StepId(until + 1)) {
            let numbers = history.first_note(event)..history.first_note(event.next());
            if numbers.is_empty() {
                rows.extend(self.shows_event(log, words).then_some(Row { event, note: None }));
                continue;
            }
            let notes = history.numbered_notes(numbers);
            let matching = notes.filter(|(_, log)| self.matches(log, words));
            rows.extend(matching.map(|(number, _)| Row { event, note: Some(number) }));
        }
        rows
    }

    /// Whether an event without a note is shown.
    fn shows_event(&self, log: &StepLog, words: &Words<'_>) -> bool {
        let from = log.delivered.map(|delivered| delivered.from);
        self.partition.is_none()
            && (self.node.is_none() || log.node == self.node || from == self.node)
            && (self.needle.is_empty() || lower(&actions::event(words, log)).contains(&self.needle))
    }

    fn matches(&self, log: &NoteLog, words: &Words<'_>) -> bool {
        self.shows(explain::lane(&log.note))
            && self.concerns(log, words)
            && (self.needle.is_empty()
                || lower(&sentence::note(words, log.node, &log.note)).contains(&self.needle)
                || explain::key(&log.note).to_ascii_lowercase().contains(&self.needle))
    }

    /// Whether a note is about the chosen node and the chosen partition.
    fn concerns(&self, log: &NoteLog, words: &Words<'_>) -> bool {
        if self.node.is_none() && self.partition.is_none() {
            return true;
        }
        let note_args = sentence::said(words, &log.note);
        let names = |name: String| note_args.args.iter().any(|(_, value)| *value == name);
        self.node.is_none_or(|node| log.node == Some(node) || names(words.node(node)))
            && self.partition.is_none_or(|partition| names(words.partition(partition)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Lang;
    use kraftscope_core::mode::Mode;
    use kraftscope_core::world::genesis::Genesis;
    use kraftscope_core::world::words::Names;

    fn session() -> Session {
        Session::opening(Genesis::default()).expect("the default genesis is valid")
    }

    fn found(filter: &mut Filter, session: &Session) -> Vec<Row> {
        let names: std::rc::Rc<Names> = session.names();
        let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &names };
        while filter.look(session, &words) {}
        filter.found().to_vec()
    }

    #[test]
    fn showing_all_events_gives_one_row_per_event() {
        let session = session();
        let mut filter = Filter { hidden: Vec::new(), ..Filter::default() };
        filter.change(FilterMsg::Every(true));
        let rows = found(&mut filter, &session);
        let mut events: Vec<StepId> = rows.iter().map(|row| row.event).collect();
        events.dedup();
        assert_eq!(events, (1..=session.end().0).map(StepId).collect::<Vec<_>>());
        assert!(filter.is_complete(&session));
    }

    #[test]
    fn node_and_partition_filters_keep_only_related_events() {
        let session = session();
        let partition = session.view().partitions[0].partition;
        let mut filter = Filter { hidden: Vec::new(), ..Filter::default() };
        let all = found(&mut filter, &session).len();
        filter.change(FilterMsg::Partition(Some(partition)));
        let some = found(&mut filter, &session).len();
        filter.change(FilterMsg::Node(Some(NodeId::broker(1))));
        let few = found(&mut filter, &session).len();
        assert!(0 < few && few < some && some < all, "{few} {some} {all}");
    }

    #[test]
    fn text_search_is_case_insensitive() {
        let session = session();
        let mut filter = Filter::default();
        filter.search("BECOMES the leader of Orders-0");
        assert!(!found(&mut filter, &session).is_empty());
        filter.search("no such sentence");
        assert_eq!(found(&mut filter, &session), []);
    }
}
