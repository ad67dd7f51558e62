//! Checks what a question and its feedback say about the cluster against the state of the question's run.

use super::{feedback, prompt};
use crate::drill::{Choice, Drill, LEVELS, Question, Rule, Series};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::Note;
use kraftscope_core::view::{ClusterView, ReplicaRole, ReplicaView};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, transcript};
use test_support::sentences::{Audit, Sentence};

/// The corrections that state only a rule.
const GENERAL: [&str; 11] = [
    "append-is-enough",
    "counts-records",
    "cuts-at-watermark",
    "drops-last-epoch",
    "fetching-is-enough",
    "isr-majority",
    "longest-log",
    "min-isr-copies",
    "must-be-longer",
    "must-match-leader",
    "replica-majority",
];

/// The cluster on either side of the decision.
struct Truth<'a> {
    question: &'a Question,
    before: ClusterView,
    after: ClusterView,
    notes: Vec<Note>,
}

fn copy(view: &ClusterView, node: NodeId) -> Option<&ReplicaView> {
    view.partitions.first()?.copies.iter().find(|copy| copy.broker == node)
}

impl Truth<'_> {
    fn holds(&self, sentence: &Sentence, answer: Choice) -> Option<bool> {
        let name = sentence.key.rsplit('.').next()?;
        match self.question.situation.rule() {
            Rule::Vote => self.vote(name),
            Rule::Leader => self.election(name, sentence, answer),
            Rule::Truncation => self.truncation(name, answer),
            _ => self.replication(name, answer),
        }
    }

    fn vote(&self, name: &str) -> Option<bool> {
        let decision = &self.question.decision;
        let [me, candidate] = [decision.node, decision.subject?]
            .map(|id| self.before.controllers.iter().find(|it| it.id == id));
        let [own, other] =
            [me?, candidate?].map(|it| (it.log.cells.last().map(|cell| cell.epoch), it.log.end));
        Some(match name {
            "vote" => candidate?.voted == decision.subject,
            "ignores-log" => other < own,
            "votes-twice" => other >= own && me?.voted.is_some() && me?.voted != decision.subject,
            _ => return None,
        })
    }

    fn election(&self, name: &str, sentence: &Sentence, answer: Choice) -> Option<bool> {
        let row = self.before.partitions.first()?;
        let isr = row.isr.without(row.leader?);
        let winner = self.after.partitions.first()?.leader;
        let chosen = if let Choice::Broker(node) = answer { Some(node) } else { None };
        let is_fenced = |node| self.after.brokers.iter().any(|broker| broker.id == node && broker.fenced);
        Some(match name {
            "leader" => row.leader == Some(sentence.node("node")) && is_fenced(row.leader?),
            "any-live-replica" => !isr.is_empty() && !isr.contains(chosen?),
            "elr-before-isr" => {
                row.elr.contains(chosen?) && winner == row.replicas.iter().find(|node| isr.contains(*node))
            }
            "ignores-elr" => isr.is_empty() && row.elr.contains(winner?),
            "ignores-fencing" => is_fenced(chosen?),
            "lowest-id" => !is_fenced(chosen?) && (isr.contains(chosen?) || row.elr.contains(chosen?)),
            "unclean-fallback" => isr.is_empty() && !row.elr.contains(chosen?) && !row.unclean_election,
            _ => return None,
        })
    }

    fn truncation(&self, name: &str, answer: Choice) -> Option<bool> {
        let decision = &self.question.decision;
        let me = copy(&self.before, decision.node)?;
        let leader = copy(&self.before, decision.subject?)?;
        let Choice::Offset(cut) = answer else { return None };
        let last_epoch = |copy: &ReplicaView| {
            copy.log.cells.iter().find(|cell| cell.offset.0 + 1 == cut).map(|cell| cell.epoch)
        };
        Some(match name {
            "truncation" => leader.is_true_leader,
            "keeps-whole-epoch" => last_epoch(leader).is_none() || last_epoch(leader) > last_epoch(me),
            "trusts-leader-end" => last_epoch(leader).is_some() && last_epoch(me) > last_epoch(leader),
            _ => return None,
        })
    }

    fn replication(&self, name: &str, answer: Choice) -> Option<bool> {
        let decision = &self.question.decision;
        let row = self.after.partitions.first()?;
        let me = copy(&self.after, decision.node)?;
        let shared =
            row.copies.iter().filter(|copy| me.isr.contains(copy.broker)).map(|copy| copy.log.end).min()?;
        let offset = if let Choice::Offset(offset) = answer { Some(Offset(offset)) } else { None };
        let batch_end = decision.offsets.as_ref().map(|batch| batch.end);
        let reports = |in_isr: bool| {
            me.followers.iter().filter(move |it| me.isr.contains(it.broker) == in_isr).map(|it| it.leo)
        };
        let has_timed_out = self.notes.iter().any(|note| matches!(note, Note::ProduceTimedOut { .. }));
        Some(match name {
            "high-watermark" | "isr" | "join" => me.role == ReplicaRole::Leader,
            "acknowledgement" => me.role == ReplicaRole::Leader && me.log.end >= batch_end? && !has_timed_out,
            "own-log-end" => reports(true).any(|end| end < offset),
            "every-replica" => reports(false).any(|end| end == offset),
            "waits-for-whole-log" => shared > offset? && me.log.hw > offset,
            "all-means-every-replica" => reports(false).any(|end| end < batch_end),
            "ignores-min-isr" => shared >= batch_end? && me.isr.len() < row.min_isr,
            "fails-below-min-isr" => me.log.end >= batch_end? && me.isr.len() < row.min_isr,
            "ignores-epoch-start" => me.log.hw < me.epoch_start,
            _ => return None,
        })
    }
}

fn check(audit: &mut Audit, question: &Question) {
    let history = History::from_text(&question.run).expect("the question's run");
    let truth = Truth {
        question,
        before: Replay::before(&history, question.decision.event).sim().view(100),
        after: history.sim().view(0),
        notes: history.notes_of(history.event()).copied().collect(),
    };
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &question.topics };
    let situation = &question.situation;
    for answer in situation.choices() {
        let (_, said) =
            transcript::record(|| (prompt(&words, situation), feedback(&words, situation, answer)));
        audit.check(said, || format!("{answer} to {situation:?}"), |sentence| truth.holds(sentence, answer));
    }
}

#[test]
fn the_context_and_the_corrections_of_a_question_are_true() {
    let is_factual = |key: &&str| {
        key.starts_with("drill.context.")
            || key.strip_prefix("drill.correction.").is_some_and(|name| !GENERAL.contains(&name))
    };
    let mut audit = Audit::new(transcript::keys().filter(is_factual));
    for seed in test_support::sample(1..=4, 1) {
        for drill in
            Rule::ALL.into_iter().flat_map(|rule| (1..=LEVELS).map(move |level| Drill { rule, level }))
        {
            let mut series = Series::new(seed);
            for index in 0..10 {
                check(&mut audit, &series.question(drill, index).expect("a question"));
            }
        }
    }
    audit.finish();
}
