//! The conditions of the captions about elections.

use super::{Moment, everyone};
use kraftscope_words::{Lang, tr};
use test_support::sentences::Sentence;

pub(super) fn holds(key: &str, sentence: &Sentence, Moment { before, after, .. }: &Moment) -> Option<bool> {
    let candidate = || sentence.node("candidate");
    let vote =
        |voter| after.controller(voter).map_or_else(|| after.copy(voter).raft.as_ref()?.voted, |it| it.voted);
    let rank = |voter| after.log(voter).cells.last().map(|it| (it.epoch, it.offset));
    let is_majority = || 2 * sentence.number("granted") > after.peers(candidate()).count() as u64;
    let is_in_epoch = |node| u64::from(after.epoch(node)) == sentence.number("epoch");
    let has_reason = |voter, candidate| {
        let is = |name: &str| sentence.text("reason") == tr(Lang::English, &format!("beat.refusal.{name}"));
        (is("IsLeader") && before.is(voter, "Leader"))
            || ((is("LeaderAlive") || is("LeaderKnown"))
                && [before, after].iter().any(|it| it.leader_of(voter).is_some()))
            || (is("LogBehind") && rank(voter) > rank(candidate))
            || (is("OldEpoch") && after.epoch(voter) > before.epoch(candidate))
            || (is("OwnCandidacy") && vote(voter) == Some(voter))
            || (is("VotedForOther") && vote(voter).is_some_and(|it| it != candidate))
    };
    let are_refusals_founded = |candidate| {
        after.peers(candidate).filter(|it| *it != candidate && has_reason(*it, candidate)).count() as u64
            >= sentence.number("m")
    };
    Some(match key {
        "tally.refused.why" => are_refusals_founded(candidate()),
        "ballot.deposed" => everyone(sentence, |it| {
            before.is(it, "Leader") && after.epoch(it) > before.epoch(it) && vote(it) == Some(candidate())
        }),
        "ballot.mutual" => everyone(sentence, |it| {
            2 * after.peers(it).filter(|voter| rank(*voter) <= rank(it)).count() > after.peers(it).count()
        }),
        "ballot.tie" | "ballot.tie.why" => everyone(sentence, |it| {
            vote(it) == Some(it)
                && !after.is(it, "Leader")
                && after.epoch(it) == after.epoch(sentence.node("who"))
        }),
        "follow.gave-up.why" => {
            everyone(sentence, |it| after.leader_of(it) == Some(sentence.node("leader")) || !is_in_epoch(it))
        }
        "pre-vote" | "ballot.refused-all" | "pre-vote.unanswered" => {
            everyone(sentence, |it| !after.is(it, "Leader"))
        }
        "pre-vote.won" | "tally.pre-vote" => {
            is_majority()
                && after.peers(candidate()).filter(|it| rank(*it) <= rank(candidate())).count() as u64
                    >= sentence.number("granted")
        }
        "tally.won" => {
            is_majority()
                && after.peers(candidate()).filter(|it| vote(*it) == Some(candidate())).count() as u64
                    >= sentence.number("granted")
        }
        "tally.open" | "tally.refused" | "tally.behind" => !is_majority() && !after.is(candidate(), "Leader"),
        "tally.behind.why" => after.peers(candidate()).any(|it| rank(it) > rank(candidate())),
        "candidate" | "candidate.timeout" => everyone(sentence, |it| is_in_epoch(it) && vote(it) == Some(it)),
        "candidate.several" => everyone(sentence, |it| vote(it) == Some(it)),
        "ballot.late" => {
            !after.is(candidate(), "Candidate")
                || !is_in_epoch(candidate())
                || after.controller(candidate()).is_some() && sentence.flag("pre_vote")
        }
        "elected" => after.is(sentence.node("at"), "Leader") && is_in_epoch(sentence.node("at")),
        "follow" => {
            everyone(sentence, |it| after.leader_of(it) == Some(sentence.node("leader")) && is_in_epoch(it))
        }
        "activate" => after.controller(sentence.node("at"))?.active,
        "activate.why" => after.controller(sentence.node("at")).is_some_and(|it| it.log.hw > it.epoch_start),
        "follow.briefly" => everyone(sentence, |it| u64::from(after.epoch(it)) > sentence.number("epoch")),
        "follow.gave-up" => everyone(sentence, |it| after.is(it, "Follower") || after.is(it, "Unattached")),
        _ => return None,
    })
}
