//! Chooses the decisions of a run that a draft asks about.

use super::recording::Recording;
use kraftscope_core::beats::Subject;
use kraftscope_core::decision::{Conclusion, Decision, Procedure, Question, RuleKind, Status, Value};
use kraftscope_core::mode::Mode;

const MAX_QUESTIONS: usize = 6;
/// Routine decisions are added until a draft has this many questions.
const MIN_QUESTIONS: usize = 3;

/// What a question asks, from the most instructive to the most routine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum QuestionKind {
    Leader,
    Vote,
    Election,
    Race,
    Truncation,
    Shrink,
    Expand,
    Write,
    Session,
    Watermark,
    Acknowledgement,
}

impl QuestionKind {
    /// The name in text keys.
    pub(super) const fn name(self) -> &'static str {
        match self {
            QuestionKind::Leader => "leader",
            QuestionKind::Vote => "vote",
            QuestionKind::Election => "election",
            QuestionKind::Race => "race",
            QuestionKind::Truncation => "truncation",
            QuestionKind::Shrink => "shrink",
            QuestionKind::Expand => "expand",
            QuestionKind::Write => "write",
            QuestionKind::Session => "session",
            QuestionKind::Watermark => "watermark",
            QuestionKind::Acknowledgement => "acknowledgement",
        }
    }

    fn of(decision: &Decision, mode: Mode) -> Option<QuestionKind> {
        use Conclusion::*;
        if decision.by_student || decision.rule_override.is_some() {
            return None;
        }
        // No scene shows the elections within a ZooKeeper ensemble.
        let has_ballots = mode != Mode::ZooKeeper;
        let has_offset = decision.partition.is_some() && matches!(decision.result, Value::Offset(_));
        // The other reasons for refusing a write, such as its sequence number, are not in the picture.
        let lacks_replicas = decision
            .checks
            .iter()
            .any(|check| check.question == Question::EnoughInSync && check.status == Status::Failed);
        Some(match decision.conclusion {
            ElectedFromIsr | ElectedFromElr | ElectedLastKnown | ElectedUnclean | LeaderLost => {
                QuestionKind::Leader
            }
            VoteGranted | VoteRefused if has_ballots && decision.rule == RuleKind::Vote => QuestionKind::Vote,
            ElectionWon if has_ballots => QuestionKind::Election,
            RaceWon => QuestionKind::Race,
            Truncated if has_offset => QuestionKind::Truncation,
            Leaves => QuestionKind::Shrink,
            Joins => QuestionKind::Expand,
            WriteRefused if lacks_replicas => QuestionKind::Write,
            Fenced | SessionExpired if decision.procedure != Procedure::Heartbeat => QuestionKind::Session,
            WatermarkAdvanced | Committed if has_offset => QuestionKind::Watermark,
            Acknowledged | WriteFailed => QuestionKind::Acknowledgement,
            _ => return None,
        })
    }
}

/// A decision to ask about, and the scene that shows it.
#[derive(Clone, Debug)]
pub(super) struct Candidate {
    pub(super) kind: QuestionKind,
    pub(super) decision: Decision,
    pub(super) scene: Subject,
}

/// One decision for each conclusion, in the order of the run. They are about the same partition where possible.
pub(super) fn select(recording: &Recording) -> Vec<Candidate> {
    let mut rest = candidates(recording);
    let mut chosen: Vec<Candidate> = Vec::new();
    while chosen.len() < MAX_QUESTIONS {
        let partition = chosen.iter().find_map(|candidate| candidate.decision.partition);
        let main_event = chosen.first().map(|candidate| candidate.decision.event);
        let rank = |Candidate { kind, decision, .. }: &&Candidate| {
            let is_elsewhere = partition.is_some() && decision.partition != partition;
            (*kind, is_elsewhere, Some(decision.event) < main_event, decision.event)
        };
        let Some(best) = rest.iter().min_by_key(rank).cloned() else { break };
        if best.kind >= QuestionKind::Watermark && chosen.len() >= MIN_QUESTIONS {
            break;
        }
        rest.retain(|other| {
            other.decision.event != best.decision.event
                && other.decision.conclusion != best.decision.conclusion
        });
        chosen.push(best);
    }
    chosen.sort_by_key(|candidate| candidate.decision.event);
    chosen
}

fn candidates(recording: &Recording) -> Vec<Candidate> {
    let history = &recording.history;
    let mode = history.genesis().mode;
    // These omit the internal topics.
    let scenes = Subject::all(&history.sim().view(0), usize::MAX);
    let candidate = |decision: Decision| {
        let kind = QuestionKind::of(&decision, mode)?;
        let scene = match kind {
            QuestionKind::Vote | QuestionKind::Election | QuestionKind::Race => {
                decision.partition.map_or(Subject::Quorum, Subject::Voters)
            }
            _ => decision.partition.map_or(Subject::Cluster, Subject::Partition),
        };
        // A student cannot predict the response to an action that has not been shown yet.
        let is_action = history.interventions().iter().any(|action| action.event == decision.event);
        (scenes.contains(&scene) && !is_action).then_some(Candidate { kind, decision, scene })
    };
    history.decisions(recording.start.next()..recording.end.next()).filter_map(candidate).collect()
}
