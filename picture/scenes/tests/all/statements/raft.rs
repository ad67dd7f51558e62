//! The conditions of the texts about a partition's Raft group.

use super::{Moment, everyone};
use kraftscope_core::id::{NodeId, NodeKind};
use test_support::sentences::Sentence;

pub(super) fn captions(
    key: &str,
    sentence: &Sentence,
    Moment { beat, before, after, .. }: &Moment,
) -> Option<bool> {
    let at = || sentence.node("at");
    Some(match key {
        "wait.former-session" => {
            let node = sentence.node("node");
            after.is_up(node) && after.copy(node).raft.is_none() && after.broker(node).session.is_some()
        }
        "expire.former" => everyone(sentence, |it| {
            before.is_up(it) && before.copy(it).raft.is_none() && after.broker(it).fenced
        }),
        "rivals" => everyone(sentence, |it| after.is(it, "Candidate") || after.is(it, "Prospective")),
        "read-check.majority" => {
            let answered = beat.main().next()?.at.time;
            let followers = &after.copy(at()).raft.as_ref()?.progress;
            // The caption's arguments round the wait.
            let wait = sentence.span("waited").0 * 11 / 10 + 1000;
            let recent =
                followers.iter().filter_map(|it| it.acked).filter(|it| answered.since(*it).0 <= wait);
            after.is(at(), "Leader") && 2 * (recent.count() + 1) > followers.len() + 1
        }
        "read-check.lease" => after.copy(at()).raft.as_ref()?.lease_until > Some(beat.to.time),
        "read-check.followers" => {
            after.is(at(), "Leader") && after.log(at()).hw?.0 <= sentence.number("offset")
        }
        _ => return None,
    })
}

pub(super) fn remarks(
    key: &str,
    sentence: &Sentence,
    Moment { beat, before, after, .. }: &Moment,
) -> Option<bool> {
    let owner = || sentence.node("owner");
    let raft = |node: NodeId| after.copy(node).raft.as_ref();
    let is_majority = || sentence.number("n") == u64::from(after.row().replicas.len() / 2 + 1);
    Some(match key {
        "raft.first" => {
            let own = raft(owner())?.deadline;
            let waiting = after
                .peers(owner())
                .filter(|it| after.is_up(*it) && !after.is(*it, "Leader") && !after.has_working_leader(*it));
            let deadlines: Vec<_> = waiting.filter_map(raft).map(|it| it.deadline).collect();
            deadlines.len() > 1 && deadlines.iter().all(|it| own <= *it)
        }
        "raft.votes" => {
            let counted = raft(owner())?.votes;
            let has_voted = |it: &NodeId| raft(*it).is_some_and(|it| it.voted == Some(owner()));
            let cast = after.peers(owner()).filter(|it| counted.contains(*it) || has_voted(it)).count();
            after.is(owner(), "Candidate")
                && (u64::from(counted.len())..=cast as u64).contains(&sentence.number("n"))
        }
        "raft.late-ack" => {
            let leader = beat.main().next()?.node?;
            let known = raft(leader)?.progress.iter().find(|it| it.broker == owner())?.matched;
            known < after.log(owner()).end
                && after.view.flights.iter().any(|it| (it.from, it.to) == (owner(), leader))
        }
        "raft.confirms" => {
            after.epoch(owner()) == after.epoch(beat.main().next()?.node?) || !after.is_up(owner())
        }
        "vote.earlier" => !after.is_up(owner()) && before.view.flights.iter().any(|it| it.from == owner()),
        "tally.entry" if owner().kind() == NodeKind::Controller => {
            let voters = after.view.controllers.iter().filter(|it| it.voter).count() as u64;
            let leader = after.view.controllers.iter().find(|it| it.id == owner())?;
            let is_first = leader.epoch_start?.0 == sentence.number("offset");
            after.is(owner(), "Leader") && sentence.number("n") == voters / 2 + 1 && is_first
        }
        "tally.entry" => {
            let last = after.log(owner()).epochs.last()?;
            // Only an entry of the leader's own epoch is committed by a count.
            let is_own = last.epoch.0 == after.epoch(owner()) && last.start.0 <= sentence.number("offset");
            after.is(owner(), "Leader") && is_majority() && is_own
        }
        "tally.read" => after.is(owner(), "Leader") && is_majority(),
        _ => return None,
    })
}
