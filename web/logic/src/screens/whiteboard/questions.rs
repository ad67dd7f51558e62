//! An exam's questions about a drawing, and the simulator's answers in words.

use super::sentences::{Sentence, sentence};
use crate::address::Continuation;
use crate::i18n::words::Words;
use crate::i18n::{Lang, tr};
use kraftscope_whiteboard::{Answers, Ballot, Commitment, Drawing, Kind, SettledRun};
use serde::{Deserialize, Serialize};

/// A question about a state that can happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Question {
    Committed,
    Crash,
    Followers,
    Election,
}

/// An answer in words.
#[derive(Debug, Default)]
pub struct Answer {
    pub sentences: Vec<String>,
    /// What the answer says about single brokers.
    pub lines: Vec<Line>,
    /// The run that shows it, unless nothing would happen in that run.
    pub continuation: Option<Continuation>,
}

#[derive(Debug)]
pub struct Line {
    pub row: usize,
    /// Whether the broker wins, if it is a candidate.
    pub wins: Option<bool>,
    pub text: String,
}

impl Question {
    /// The questions that make sense for this state, starting with the most common one.
    pub fn about(state: &Drawing) -> Vec<Question> {
        let mut all = vec![Question::Committed];
        all.extend(running_leader(state).map(|_| Question::Crash));
        all.push(Question::Followers);
        all.insert(if state.kind == Kind::Raft { 0 } else { all.len() }, Question::Election);
        all
    }

    pub const fn name(self) -> &'static str {
        match self {
            Question::Committed => "committed",
            Question::Crash => "crash",
            Question::Followers => "followers",
            Question::Election => "election",
        }
    }

    pub fn title(self, kind: Kind, lang: Lang) -> String {
        let name = match (self, kind) {
            (Question::Committed, Kind::Raft) => "safe",
            (Question::Election, Kind::Partition) => "successor",
            _ => self.name(),
        };
        tr(lang, &format!("board.question.{name}"))
    }

    pub(super) fn answer(self, state: &Drawing, answers: &Answers, words: &Words<'_>) -> Answer {
        let mut writer = Writer { words, state, answer: Answer::default() };
        let next = (answers.continuation.state != *state).then_some(Continuation::Next);
        let continuation = match self {
            Question::Committed => {
                writer.commitment(&answers.commitment);
                // An answer that names a loss offers only a run with that loss.
                match &answers.commitment.threat {
                    Some(threat) => threat.watch.as_ref().map(|_| Continuation::Loss),
                    None => next,
                }
            }
            Question::Crash => answers.leader_crash.as_ref().map(|outcome| {
                writer.crash(outcome);
                Continuation::Crash
            }),
            Question::Followers => {
                writer.followers(&answers.continuation);
                next
            }
            Question::Election => {
                writer.election(Some(answers));
                None
            }
        };
        Answer { continuation, ..writer.answer }
    }
}

pub(super) fn election_without_history(state: &Drawing, words: &Words<'_>) -> Answer {
    let mut writer = Writer { words, state, answer: Answer::default() };
    writer.election(None);
    writer.answer
}

pub fn running_leader(state: &Drawing) -> Option<usize> {
    state.leader.filter(|&row| !state.rows[row].down)
}

struct Writer<'a> {
    words: &'a Words<'a>,
    state: &'a Drawing,
    answer: Answer,
}

impl<'a> Writer<'a> {
    fn say(&self, key: &str) -> Sentence<'a> {
        sentence(self.words, &format!("answer.{key}"))
    }

    fn add(&mut self, sentence: Sentence<'_>) {
        self.answer.sentences.push(sentence.text());
    }

    fn commitment(&mut self, commitment: &Commitment) {
        match self.state.kind {
            Kind::Partition => self.commitment_by_isr(commitment),
            Kind::Raft => self.commitment_by_majority(commitment),
        }
        let Some(threat) = &commitment.threat else { return };
        let is_on_majority = self.state.kind == Kind::Raft && commitment.safe < commitment.replicated;
        let key = if is_on_majority { "threat.majority" } else { "threat" };
        let epoch = commitment.log[commitment.safe];
        self.add(self.say(key).broker(threat.row).with("offset", commitment.safe).with("epoch", epoch));
        if threat.watch.is_none() {
            let row = &self.state.rows[threat.row];
            self.add(self.say(match self.state.kind {
                Kind::Raft => "threat.later",
                Kind::Partition if row.down && !row.out => "threat.restart",
                Kind::Partition => "threat.isr",
            }));
        }
    }

    fn commitment_by_isr(&mut self, commitment: &Commitment) {
        let Commitment { high_watermark, replicated, is_frozen, .. } = *commitment;
        self.add(
            self.say(if high_watermark == 0 { "committed.none" } else { "committed" })
                .offsets(0, high_watermark),
        );
        let mut members = self.state.rows.iter().zip(&commitment.ends).filter(|(row, _)| !row.out);
        let ends: Vec<String> = members.clone().map(|(_, end)| end.to_string()).collect();
        if is_frozen {
            self.add(self.say("frozen"));
        } else if high_watermark <= replicated {
            let key = match running_leader(self.state) {
                _ if high_watermark == replicated => "slowest",
                Some(_) => "unreported",
                None => "unreported.down",
            };
            self.add(self.say(key).with("ends", ends.join(", ")).with("n", replicated));
            if members.any(|(row, &end)| end < row.end()) {
                self.add(self.say("shared"));
            }
        }
    }

    fn commitment_by_majority(&mut self, commitment: &Commitment) {
        let Commitment { ref log, high_watermark, safe, replicated, .. } = *commitment;
        let has_leader = self.state.leader.is_some();
        let stale_leader = self.state.leader.filter(|&row| self.state.rows[row].log() != *log);
        let holders: Vec<usize> =
            (0..self.state.rows.len()).filter(|&row| commitment.ends[row] >= safe).collect();
        // The epoch of the last record on a majority, if that record is safe.
        let epoch = if safe == replicated { log[..safe].last() } else { None };
        let is_latest_epoch = epoch == log.last();
        if let Some(row) = stale_leader {
            self.add(self.say("stale").broker(row));
        } else if has_leader
            && safe == high_watermark
            && let Some(epoch) = epoch
        {
            let key = if is_latest_epoch { "majority" } else { "inherited" };
            self.add(self.say(key).offsets(0, safe).brokers(&holders).with("epoch", epoch));
            if is_latest_epoch && log.first() != Some(epoch) {
                self.add(self.say("majority.own").with("epoch", epoch));
            }
            return;
        }
        self.add(self.say(if safe == 0 { "safe.none" } else { "safe" }).offsets(0, safe));
        if has_leader && stale_leader.is_none() {
            self.add(
                self.say(if high_watermark == 0 { "known.none" } else { "known" }).offsets(0, high_watermark),
            );
        } else if is_latest_epoch && let Some(epoch) = epoch {
            self.add(self.say("majority.enough").brokers(&holders).with("epoch", epoch));
        }
    }

    fn crash(&mut self, outcome: &SettledRun) {
        self.successor(outcome);
        for repair in &outcome.repairs {
            if let Some(&cut) = repair.cuts.last().filter(|&&cut| cut < self.state.rows[repair.row].end()) {
                self.add(
                    self.say("discards").broker(repair.row).offsets(cut, self.state.rows[repair.row].end()),
                );
            }
        }
        match outcome.lost_committed {
            _ if running_leader(&outcome.state).is_none() => {}
            0 => self.add(self.say("lost").with("n", outcome.lost)),
            lost => self.add(self.say("lost.committed").with("n", lost)),
        }
    }

    fn successor(&mut self, outcome: &SettledRun) {
        self.add(match (running_leader(&outcome.state), self.state.kind) {
            (None, Kind::Partition) => self.say("offline"),
            (None, Kind::Raft) => self.say("leaderless"),
            (Some(row), Kind::Partition) if self.state.rows[row].out => {
                self.say("successor.outside").broker(row)
            }
            (Some(row), Kind::Partition) => self.say("successor").broker(row),
            (Some(row), Kind::Raft) => self.say("winner").broker(row),
        });
    }

    fn followers(&mut self, outcome: &SettledRun) {
        let leader = running_leader(&outcome.state);
        if leader.is_none() || leader != self.state.leader {
            self.successor(outcome);
        } else if outcome.repairs.is_empty() {
            self.add(self.say("alone"));
        }
        // No producer writes, so only an election makes the leader's log grow.
        let has_no_op = leader.is_some_and(|row| outcome.state.rows[row].end() > self.state.rows[row].end());
        for repair in &outcome.repairs {
            let copies_no_op = has_no_op && repair.copied > 0;
            let say = |key: &str| self.say(&format!("{key}{}", if copies_no_op { ".no-op" } else { "" }));
            let deed = match repair.cuts[..] {
                [] => say("keeps"),
                [cut] => say("cuts").with("offset", cut),
                [.., cut] => say("cuts.rounds").with("offset", cut).with("rounds", repair.cuts.len()),
            };
            self.answer.lines.push(Line {
                row: repair.row,
                wins: None,
                text: deed.with("n", repair.copied - usize::from(copies_no_op)).text(),
            });
        }
    }

    /// Without a history, there are no `answers`.
    fn election(&mut self, answers: Option<&Answers>) {
        let leader = running_leader(self.state);
        match self.state.kind {
            Kind::Partition => self.eligible_replicas(answers),
            Kind::Raft => self.ballots(),
        }
        if self.answer.lines.iter().all(|line| self.state.rows[line.row].down) {
            self.answer.lines.clear();
            return self.add(self.say("alone"));
        }
        if let Some(leader) = leader {
            self.add(self.say("suppose").broker(leader));
        }
        if self.state.kind == Kind::Raft {
            let rows = self.state.rows.len();
            return self.add(self.say("quorum").with("n", rows / 2 + 1).with("of", rows));
        }
        self.add(self.say("controller"));
        let failover = answers.map(|answers| answers.leader_crash.as_ref().unwrap_or(&answers.continuation));
        if let Some(chosen) = failover.and_then(|failover| running_leader(&failover.state)) {
            self.add(self.say("chosen").broker(chosen));
        }
    }

    fn ballots(&mut self) {
        for Ballot { row, wins, votes, .. } in self.state.ballots() {
            let is_down = self.state.rows[row].down;
            let key = match votes.len() {
                _ if is_down && wins => "votes.restart",
                _ if is_down => "votes.down",
                1 => "votes.own",
                _ => "votes",
            };
            let voters: Vec<String> = votes.iter().map(|row| (row + 1).to_string()).collect();
            let text = self.say(key).with("list", voters.join(&tr(self.words.lang, "word.comma"))).text();
            self.answer.lines.push(Line { row, wins: (!is_down).then_some(wins), text });
        }
    }

    /// If no member of the ISR is left, only a history shows which other replicas are eligible.
    fn eligible_replicas(&mut self, answers: Option<&Answers>) {
        let Drawing { rows, leader, .. } = self.state;
        let followers = (0..rows.len()).filter(|&row| !rows[row].down && Some(row) != *leader);
        let has_member = followers.clone().any(|row| !rows[row].out);
        for row in followers {
            let simulated = answers.and_then(|answers| answers.candidates.iter().find(|it| it.row == row));
            let wins = simulated.map(|candidate| candidate.wins).or(has_member.then_some(!rows[row].out));
            let key = match wins {
                _ if !rows[row].out => "member",
                Some(true) => "eligible",
                Some(false) => "outside",
                None => "outside.unknown",
            };
            self.answer.lines.push(Line { row, wins, text: self.say(key).text() });
        }
    }
}
