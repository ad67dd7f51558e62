//! Chooses the decisions that answer a question, and the questions to offer next.

use super::causes::{self, WhyLink};
use super::search::{Search, answers, is_open};
use super::{clue, inaction};
use crate::i18n::decision::{card, cause, remark};
use crate::i18n::words::Words;
use crate::run::session::Session;
use kraftscope_core::beats::{self, Beat, Subject};
use kraftscope_core::decision::{Conclusion, Decision, RuleKind};
use kraftscope_core::id::{Offset, StepId, TopicPartition};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::note::Note;
use kraftscope_core::view::LogView;
use kraftscope_scenes::Query;
use std::collections::BTreeSet;

/// The most decisions that an answer offers.
const MAX_DECISIONS: usize = 8;
/// A cause of this many sentences gets no further remark.
const MAX_REMARKS: usize = 2;
/// The most events of a beat that are replayed to offer its decisions without a note.
const MAX_BEAT_EVENTS: u64 = 600;

/// What the student is looking at.
#[derive(Clone, Copy, Debug)]
pub struct Situation<'a> {
    /// The run, at its cursor.
    pub session: &'a Session,
    /// The scene.
    pub subject: Subject,
    /// The beat on the screen.
    pub beat: Option<&'a Beat>,
    /// The event and number of the note that was chosen in the list of events.
    pub note: Option<(StepId, u64)>,
}

/// The contents of the Why card.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Answer {
    /// The decisions that answer the question, the best first, followed by the scene's open decisions.
    pub decisions: Vec<Decision>,
    /// For each decision, what its node cannot see: the cause of its wait, and a remark.
    pub remarks: Vec<Vec<String>>,
    /// Why a node does nothing at this moment.
    pub inaction: Option<String>,
    /// Whether the first decision answers the question.
    pub is_direct: bool,
    /// The events that led here, the latest first.
    pub causes: Vec<WhyLink>,
    /// What the cluster is waiting for.
    pub obstacles: Vec<String>,
    /// Other questions about the scene.
    pub questions: Vec<Query>,
}

impl Situation<'_> {
    /// Answers a question.
    pub(crate) fn answer(&self, query: Query, words: &Words<'_>) -> Answer {
        self.answer_with(None, query, words)
    }

    /// The same, starting with a decision that is known to answer it.
    pub(crate) fn answer_with(&self, known: Option<Decision>, query: Query, words: &Words<'_>) -> Answer {
        let mut search = Search::new(self.session);
        let partition = query.partition.or_else(|| self.partition());
        let mut reviews = search.reviews(partition);
        if partition.is_some() {
            reviews.extend(search.reviews(None));
        }
        let mut found = match query.offset {
            _ if query == Query::STEP => self.of_step(&mut search, &reviews),
            Some(offset) if query.rule.is_none() => self.of_record(&mut search, &reviews, query, offset),
            _ => of_query(&mut search, &reviews, self.completed(query)),
        };
        if query == Query::STEP
            && let Some(imposed) = self.imposed()
        {
            found.insert(0, imposed);
        }
        found.splice(0..0, known);
        let is_direct = !found.is_empty();
        let causes = causes::chain(self, query, found.first(), words);
        found.extend(self.open_decisions(&reviews, partition));
        let mut decisions: Vec<Decision> = Vec::new();
        let mut titles = BTreeSet::new();
        for decision in found {
            if decisions.len() < MAX_DECISIONS && titles.insert((decision.node, card(words, &decision).title))
            {
                decisions.push(decision);
            }
        }
        let mut questions = self.standing_questions(partition);
        questions.retain(|it| {
            *it != query
                && !decisions
                    .iter()
                    .any(|known| it.rule.is_some() && answers(known, search.in_this_mode(*it)))
        });
        let direct_answer = if is_direct { decisions.first() } else { None };
        Answer {
            remarks: decisions.iter().map(|decision| self.remarks(decision, words)).collect(),
            inaction: if query.rule.is_none() { inaction::reason(self, direct_answer, words) } else { None },
            decisions,
            is_direct,
            causes,
            obstacles: super::stuck(self.session, words),
            questions,
        }
    }

    fn remarks(&self, decision: &Decision, words: &Words<'_>) -> Vec<String> {
        let history = self.session.history();
        let mut remarks =
            if self.shows(decision) { cause(words, history.sim(), decision) } else { Vec::new() };
        if remarks.len() < MAX_REMARKS {
            remarks.extend(remark(words, history, history.sim(), decision));
        }
        remarks
    }

    /// Whether a decision is made in the beat on the screen, so that the picture shows what it has compared.
    pub fn shows(&self, decision: &Decision) -> bool {
        let cursor = self.session.event();
        let first = self.beat.map_or(cursor, |beat| beat.from.event.min(cursor));
        (first..=cursor).contains(&decision.event)
    }

    /// The decision that a what-if replaces, if the screen shows it or its announcement. It may have no note.
    fn imposed(&self) -> Option<Decision> {
        let history = self.session.history();
        let (set_up, _) = history.rule_override()?;
        let event = set_up.next();
        let decision = history.decisions(event..event.next()).find(|it| it.rule_override.is_some())?;
        let is_in_beat = self.beat.is_some_and(|beat| beat.from.event < event && event <= beat.to.event);
        (self.session.event() == set_up || is_in_beat).then_some(decision)
    }

    /// The partition of the scene, or else of the beat, or else the first one shown.
    fn partition(&self) -> Option<TopicPartition> {
        let of_beat =
            |beat: &Beat| beat.subject.partition().or_else(|| beat.main().find_map(|part| part.partition()));
        let first = || self.subject.partitions(&self.session.view()).next().map(|row| row.partition);
        self.subject.partition().or_else(|| of_beat(self.beat?)).or_else(first)
    }

    /// A question that needs a partition and names none is about the scene's.
    fn completed(&self, query: Query) -> Query {
        let partition = match query.rule {
            None | Some(RuleKind::Fencing | RuleKind::Controller) => None,
            Some(
                RuleKind::Vote
                | RuleKind::PreVote
                | RuleKind::Election
                | RuleKind::Timeout
                | RuleKind::Commit,
            ) => {
                let is_raft = self.session.genesis().mode.replication() == ReplicationPlane::Raft;
                if is_raft { self.subject.partition() } else { None }
            }
            Some(_) => self.partition(),
        };
        query.within(query.partition.or(partition))
    }

    fn of_step(&self, search: &mut Search<'_>, reviews: &[Decision]) -> Vec<Decision> {
        let Some(beat) = self.beat else {
            let log = causes::start(self);
            return Vec::from_iter(log.and_then(|(event, _, note)| search.decisions.behind(event, &note)));
        };
        if let Some(part) = beat.main().find(|part| part.is_follower_watermark()) {
            let made = search.decisions.in_events(part.at.event..part.at.event.next()).iter();
            let is_own =
                |it: &&Decision| it.rule == RuleKind::FollowerWatermark && it.partition == part.partition();
            return made.filter(is_own).cloned().collect();
        }
        let details = beat.parts.iter().filter(|part| part.kind != Some(beat.kind) && part.node.is_some());
        let parts = beat.main().chain(details).filter(|part| part.at.event <= self.session.event());
        let events = parts.clone().map(|part| part.at.event);
        // Pre-votes in kafkaraft and the tally after each answer have no notes.
        let mut unnoted = Vec::new();
        if let Some((first, last)) = events.clone().min().zip(events.max()) {
            let partition = beat.main().find_map(|part| part.partition());
            let first = first.max(StepId(last.0.saturating_sub(MAX_BEAT_EVENTS)));
            let own =
                search.decisions.in_events(first..last.next()).iter().filter(|it| it.partition == partition);
            let is_wanted = |it: &&Decision| match it.rule {
                RuleKind::PreVote | RuleKind::Vote | RuleKind::Timeout => true,
                RuleKind::Election | RuleKind::Isr | RuleKind::Acknowledgement => it.changed,
                _ => false,
            };
            unnoted.extend(own.filter(is_wanted).cloned());
        }
        let behind = parts.filter_map(|part| search.decisions.behind(part.at.event, &part.note()?));
        let mut found: Vec<Decision> = behind.take(MAX_DECISIONS).collect();
        if let Some(first) = found.first().filter(|it| it.rule == RuleKind::AlterPartition) {
            let proposal = Query::new(RuleKind::Isr).within(first.partition);
            found.extend(search.latest(proposal));
        }
        if !found.is_empty() {
            found.append(&mut unnoted);
        }
        // An open tally, or the election of a leader that a node only follows, says least about this beat.
        let is_secondary = |it: &Decision| it.rule == RuleKind::Election && (is_open(it) || !self.shows(it));
        let (secondary, mut found): (Vec<_>, Vec<_>) = found.into_iter().partition(is_secondary);
        found.extend(secondary);
        // Among the answers to one candidate, a refusal is what needs explaining.
        let candidate = found
            .iter()
            .find(|it| matches!(it.rule, RuleKind::Vote | RuleKind::PreVote))
            .map(|it| it.subject);
        let refusal = found
            .iter()
            .position(|it| it.conclusion == Conclusion::VoteRefused && Some(it.subject) == candidate);
        if beat.kind != beats::Kind::Elected
            && let Some(index) = refusal
        {
            found[..=index].rotate_right(1);
        }
        let partition = self.partition();
        let waiting = beat.countdown.iter().filter_map(|countdown| clue::of_countdown(countdown, partition));
        // A Raft group does not wait for the controller to fence a failed broker.
        let is_raft_group = self.subject.is_raft_group(self.session.genesis().mode);
        let awaited = beat.main().filter_map(|part| clue::awaited_after(&part.note()?));
        for query in
            waiting.chain(awaited.filter(|query| !is_raft_group || query.rule != Some(RuleKind::Fencing)))
        {
            found.extend(reviews.iter().find(|it| answers(it, search.in_this_mode(query))).cloned());
        }
        found
    }

    /// Why a record is committed and acknowledged, or not yet, and why it was accepted.
    fn of_record(
        &self,
        search: &mut Search<'_>,
        reviews: &[Decision],
        query: Query,
        offset: Offset,
    ) -> Vec<Decision> {
        let view = self.session.view();
        let log_of = |node| match query.partition {
            Some(partition) => {
                let row = view.partitions.iter().find(|row| row.partition == partition)?;
                row.copies.iter().find(|copy| copy.broker == node).map(|copy| &copy.log)
            }
            None => view.log_of(node),
        };
        let epoch_in =
            |log: &LogView| log.epochs.iter().rfind(|entry| entry.start <= offset).map(|it| it.epoch);
        let epoch = query.node.and_then(log_of).and_then(epoch_in);
        // After a divergence, another log has another record at this offset.
        let has_it = |node| epoch.is_none() || log_of(node).and_then(epoch_in) == epoch;
        let mut found = Vec::new();
        for rule in [RuleKind::HighWatermark, RuleKind::Acknowledgement, RuleKind::Write] {
            let query = search.in_this_mode(Query::new(rule).within(query.partition).at(offset));
            let open = reviews.iter().find(|it| is_open(it) && answers(it, query) && has_it(it.node));
            let decision = open.cloned().or_else(|| {
                search
                    .latest_where(query, |log| log.node.is_some_and(|node| node.is_client() || has_it(node)))
            });
            found.extend(decision.filter(|it| has_it(it.node)));
        }
        found
    }

    /// What has not happened yet in the scene, and what its timers are waiting for.
    fn open_decisions(&self, reviews: &[Decision], partition: Option<TopicPartition>) -> Vec<Decision> {
        let countdowns = self.session.snapshot(self.subject).countdowns;
        let awaited: Vec<Query> =
            countdowns.iter().filter_map(|it| clue::of_countdown(it, partition)).collect();
        let is_shown = |it: &Decision| it.partition == partition || it.rule != RuleKind::Commit;
        let is_wanted =
            |it: &&Decision| (is_open(it) && is_shown(it)) || awaited.iter().any(|query| answers(it, *query));
        reviews.iter().filter(is_wanted).cloned().collect()
    }

    fn standing_questions(&self, partition: Option<TopicPartition>) -> Vec<Query> {
        let view = self.session.view();
        let rules: &[RuleKind] = match partition {
            None if !view.zookeepers.is_empty() => &[RuleKind::Leader],
            Some(_) if view.mode.replication() == ReplicationPlane::Isr => {
                &[RuleKind::Leader, RuleKind::HighWatermark, RuleKind::Isr]
            }
            _ => &[RuleKind::Leader, RuleKind::Commit],
        };
        rules.iter().map(|rule| Query::new(*rule).within(partition)).chain([Query::STEP]).collect()
    }
}

/// What is still open comes first. For the rest, a leader is explained by its election, and a state by how it is now.
fn of_query(search: &mut Search<'_>, reviews: &[Decision], asked: Query) -> Vec<Decision> {
    let query = search.in_this_mode(asked);
    let current = reviews.iter().filter(|it| answers(it, query) && it.conclusion != Conclusion::LeaderKept);
    let (mut found, settled): (Vec<_>, Vec<_>) = current.cloned().partition(is_open);
    let is_about_leader = asked.rule == Some(RuleKind::Leader);
    let past = search.latest_where(query, |log| match log.note {
        Note::ControllerElectionLost { .. }
        | Note::ElectionLost { .. }
        | Note::BecameCandidate { .. }
        | Note::RaftElectionStarted { .. } => !is_about_leader,
        _ => query.rule.is_some() || causes::is_significant(&log.note),
    });
    match query.rule {
        Some(RuleKind::HighWatermark | RuleKind::Commit) => {
            found = reviews.iter().filter(|it| answers(it, query)).cloned().collect();
            if found.is_empty() {
                found.extend(past);
            }
        }
        Some(RuleKind::Isr | RuleKind::Fencing) if found.is_empty() => {
            found.extend(settled.into_iter().chain(past))
        }
        _ => found.extend(past.into_iter().chain(settled)),
    }
    found
}

/// A question in words.
pub fn label(query: Query, words: &Words<'_>) -> String {
    let key = match query.rule {
        _ if query.offset.is_some() => "record",
        None if query == Query::STEP => "step",
        Some(rule @ (RuleKind::Leader | RuleKind::HighWatermark | RuleKind::Isr | RuleKind::Commit)) => {
            rule.name()
        }
        Some(RuleKind::Vote | RuleKind::PreVote | RuleKind::Election) => "vote",
        _ => "other",
    };
    words.tell(&format!("why-card.ask.{key}"), &[])
}
