//! The conditions of the captions about elections.

use super::{Moment, everyone};
use kraftscope_words::{Lang, t};
use test_support::sentences::Sentence;

pub(super) fn holds(key: &str, sentence: &Sentence, Moment { before, after, .. }: &Moment) -> Option<bool> {
    let candidate = || sentence.node("candidate");
    let vote =
        |voter| after.controller(voter).map_or_else(|| after.copy(voter).raft.as_ref()?.voted, |it| it.voted);
    let rank = |voter| after.log(voter).cells.last().map(|it| (it.epoch, it.offset));
    let is_majority = || 2 * sentence.number("granted") > after.peers(candidate()).count() as u64;
    let is_in_epoch = |node| u64::from(after.epoch(node)) == sentence.number("epoch");
    let has_reason = |voter, candidate| {
        let is = |name: &str| {
            sentence.text("reason")
                == t(Lang::English, &format!("beat.refusal.{name}"), &[("m", sentence.text("m").to_owned())])
        };
        (is("IsLeader") && before.is(voter, "Leader"))
            || ((is("LeaderAlive") || is("LeaderKnown"))
                && [before, after].iter().any(|it| it.leader_of(voter).is_some()))
            || (is("LogBehind") && rank(voter) > rank(candidate))
            || (is("OldEpoch") && after.epoch(voter) > before.epoch(candidate))
            || (is("OwnCandidacy") && vote(voter) == Some(voter))
            || (is("VotedForOther") && vote(voter).is_some_and(|it| it != candidate))
    };
    let are_refusals_founded = |candidate| {
        let voters = sentence.nodes("no");
        !voters.is_empty() && voters.into_iter().all(|it| it != candidate && has_reason(it, candidate))
    };
    let may_agree = || {
        let voters = sentence.nodes("yes");
        !voters.is_empty() && voters.into_iter().all(|it| it != candidate() && rank(it) <= rank(candidate()))
    };
    let votes = |candidate| after.peers(candidate).filter(|it| vote(*it) == Some(candidate)).count() as u64;
    let is_short = || !is_majority() && !after.is(candidate(), "Leader");
    Some(match key {
        "tally.refused" | "tally.behind" | "pre-vote.refused" | "pre-vote.behind" => {
            is_short() && are_refusals_founded(candidate())
        }
        "tally.refused.why" => is_short(),
        "tally.open" | "pre-vote.open" => is_short() && may_agree(),
        "tally.outvoted" => is_majority() && are_refusals_founded(candidate()),
        "ballot.mixed" => are_refusals_founded(sentence.node("rival")),
        "ballot.beaten" => {
            everyone(sentence, |it| sentence.text("votes") == "pre-votes" || votes(it) < votes(candidate()))
        }
        "wait.tie" => {
            before.peers(sentence.node("node")).filter(|it| before.is(*it, "Candidate")).count() > 1
        }
        "doomed" | "doomed.fence" => after.sim.world().active_controller() != Some(sentence.node("at")),
        "handover" => {
            before.is(sentence.node("node"), "Leader") && !after.is(sentence.node("node"), "Leader")
        }
        "ballot.deposed" => everyone(sentence, |it| {
            before.is(it, "Leader") && after.epoch(it) > before.epoch(it) && vote(it) == Some(candidate())
        }),
        "ballot.steps-down" => everyone(sentence, |it| {
            before.is(it, "Leader")
                && !after.is(it, "Leader")
                && sentence.number("epoch") > u64::from(before.epoch(it))
        }),
        "follow.exit" => !after.is_up(sentence.node("node")),
        "rival" => everyone(sentence, |it| !after.is(it, "Follower")),
        "ballot.mutual" => everyone(sentence, |it| {
            2 * after.peers(it).filter(|voter| rank(*voter) <= rank(it)).count() > after.peers(it).count()
        }),
        "ballot.tie" => everyone(sentence, |it| {
            vote(it) == Some(it)
                && votes(it) == sentence.number("granted")
                && !after.is(it, "Leader")
                && after.epoch(it) == after.epoch(sentence.node("who"))
        }),
        "follow.gave-up.why" => {
            everyone(sentence, |it| after.leader_of(it) == Some(sentence.node("leader")) || !is_in_epoch(it))
        }
        "pre-vote" | "ballot.open" | "pre-vote.unanswered" | "pre-vote.several" => {
            everyone(sentence, |it| !after.is(it, "Leader"))
        }
        "pre-vote.won" | "tally.pre-vote" => {
            is_majority()
                && may_agree()
                && after.peers(candidate()).filter(|it| rank(*it) <= rank(candidate())).count() as u64
                    >= sentence.number("granted")
        }
        "tally.won" => {
            is_majority()
                && votes(candidate()) >= sentence.number("granted")
                && sentence.nodes("yes").into_iter().all(|it| vote(it) == Some(candidate()))
        }
        "candidate" | "candidate.timeout" | "candidate.again" => {
            everyone(sentence, |it| is_in_epoch(it) && vote(it) == Some(it))
        }
        "candidate.several" => everyone(sentence, |it| vote(it) == Some(it)),
        "ballot.late" => {
            !after.is(candidate(), "Candidate")
                || !is_in_epoch(candidate())
                || after.controller(candidate()).is_some() && sentence.flag("pre_vote")
        }
        "elected" => after.is(sentence.node("at"), "Leader") && is_in_epoch(sentence.node("at")),
        "follow" | "follow.announced" => {
            everyone(sentence, |it| after.leader_of(it) == Some(sentence.node("leader")) && is_in_epoch(it))
        }
        "activate" | "activate.why" | "activate.inherited" => {
            after.controller(sentence.node("at")).is_some_and(|it| it.active && it.log.hw > it.epoch_start)
        }
        "follow.briefly" => everyone(sentence, |it| u64::from(after.epoch(it)) > sentence.number("epoch")),
        "follow.gave-up" => everyone(sentence, |it| after.is(it, "Follower") || after.is(it, "Unattached")),
        _ => return None,
    })
}
