//! Reports the quorum's decisions, and lets a student's rule or an override replace a vote.
//!
//! See [seams](crate::decision#seams).

use super::follow::Truncation;
use super::vote::{VoteOutcome, candidate_position};
use super::{Ballots, LeaderState, Quorum, Role};
use crate::decision::{imposed, inputs, is_reporting, is_seam_active, report};
use crate::epochs::EpochEnd;
use crate::id::{NodeId, Offset};
use crate::node::Out;
use crate::note::VoteRefusal;
use crate::quorum::Tally;
use crate::rule::{Answer, Case, Point};
use crate::time::Span;
use crate::wire::{ErrorCode, VoteRequest, VoteResponse};

/// A student's rule replaces the checks of the earlier vote and the logs. An override replaces the whole verdict.
pub(super) fn vote(
    quorum: &Quorum,
    request: &VoteRequest,
    outcome: VoteOutcome,
    out: &mut Out,
) -> VoteOutcome {
    if !is_seam_active(&quorum.settings) {
        return outcome;
    }
    let mut verdict = begin_vote(quorum, request);
    let role_allows = matches!(verdict, Ok(()) | Err(VoteRefusal::VotedForOther | VoteRefusal::LogBehind));
    let voted = if role_allows {
        if request.pre_vote { None } else { quorum.vote_in(request.replica_epoch) }
    } else {
        quorum.voted()
    };
    let inputs = || inputs::vote(candidate_position(request), quorum.log_position(), voted.map(|key| key.id));
    report!(inputs(inputs()));
    if role_allows && let Some(rule) = quorum.settings.rule_for(Point::Vote) {
        let granted = rule.decide(inputs(), &mut out.rule_calls);
        report!(by_student(granted));
        verdict = if granted { Ok(()) } else { verdict.and(Err(VoteRefusal::ByRule)) };
    }
    let candidate = request.replica.id;
    let case = if request.pre_vote { Case::PreVote(candidate) } else { Case::Vote(candidate) };
    let outcome = match imposed(quorum.settings.rule_override(), case, &mut out.rule_calls) {
        Some(Answer::Yes) if verdict.is_err() => forced_vote(quorum, request, role_allows),
        Some(Answer::Yes) | None => quorum.outcome_of(request, verdict),
        Some(_) => quorum.outcome_of(request, verdict.and(Err(VoteRefusal::ByRule))),
    };
    report!(finish_vote(outcome.verdict.is_ok()));
    outcome
}

/// Begins the report with Kafka's checks, and returns their verdict.
#[cold]
fn begin_vote(quorum: &Quorum, request: &VoteRequest) -> Result<(), VoteRefusal> {
    let epoch = request.replica_epoch;
    report!(begin(if request.pre_vote { Procedure::PreVote } else { Procedure::Vote }, None));
    let verdict = quorum.decide_vote(request);
    report!(
        subject(Some(request.replica.id))
            .operands(
                Question::EpochCurrent,
                &[Epoch.is(epoch).in_field("ReplicaEpoch"), Epoch.is(quorum.epoch())]
            )
            .operands(Question::LeaderSilent, &[Leader.is(quorum.leader_in(epoch))])
            .operands(Question::EpochLeaderless, &[Leader.is(quorum.leader_in(epoch))])
            .operands(Question::VoteAvailable, &[Vote.is(quorum.vote_in(epoch).map(|key| key.id))])
            .compared_logs(candidate_position(request), quorum.log_position())
    );
    verdict
}

/// A vote that only an override grants. An old epoch or a role that cannot vote has no place to store it.
fn forced_vote(quorum: &Quorum, request: &VoteRequest, is_storable: bool) -> VoteOutcome {
    let granted = quorum.outcome_of(request, Ok(()));
    // A candidate that hears of a leader or a later epoch gives up without counting the vote.
    let response = VoteResponse {
        error: ErrorCode::None,
        leader: None,
        epoch: request.replica_epoch,
        vote_granted: true,
    };
    VoteOutcome { stores_vote: granted.stores_vote && is_storable, response, ..granted }
}

pub(super) fn tally(quorum: &Quorum, ballots: &Ballots, tally: Tally) {
    let pre_vote = matches!(quorum.role, Role::Prospective { .. });
    report!(begin(Procedure::Election, None).subject(Some(quorum.me.id)));
    report!(finish_tally(quorum.voters().ids(), ballots.granted, ballots.refused, tally, pre_vote));
}

pub(super) fn election_timeout(quorum: &Quorum) {
    report!(begin(Procedure::Timeout, None));
    match quorum.role.ballots() {
        Some(ballots) => report!(abandon_election(quorum.voters().ids(), ballots.granted, ballots.refused)),
        None => report!(failed(Question::LeaderHeard, &[]).finish(Conclusion::ElectionStarted)),
    }
}

pub(super) fn fetch_timeout(leader: NodeId, has_resigned: bool, timeout: Span) {
    report!(begin(Procedure::Timeout, None).subject(Some(leader)));
    report!(check(Question::LeaderStays, None, Some(!has_resigned), &[]));
    if !has_resigned {
        report!(failed(Question::LeaderHeard, &[Setting("controller.quorum.fetch.timeout.ms").is(timeout)]));
    }
    report!(finish(Conclusion::ElectionStarted));
}

#[inline(always)]
pub(super) fn commit(leader: &LeaderState, hw: Option<Offset>, committed: Offset) {
    if is_reporting() {
        report_commit(leader, hw, committed);
    }
}

#[cold]
fn report_commit(leader: &LeaderState, hw: Option<Offset>, committed: Offset) {
    let leo = leader.replicas()[leader.me as usize].end.unwrap_or_default();
    report!(begin(Procedure::Commit, None));
    if leader.is_voter() || leader.counts_itself {
        report!(term(Question::OwnEnd, LogEnd.is(leo), leo));
    }
    for (position, voter) in (0..).zip(leader.voters()) {
        if position != leader.me {
            report!(term(Question::FollowerEnd, FetchOffset.is(voter.end).of(voter.key.id), leo));
        }
    }
    let replicated = leader.offset_reached_by_majority();
    let new_hw = leader.decide_commit(hw);
    report!(
        chosen(replicated)
            .operands(
                Question::OwnEpochReplicated,
                &[MajorityOffset.is(replicated), EpochStart.is(leader.epoch_start)]
            )
            .finish_commit(hw.unwrap_or(committed), new_hw, leo)
    );
}

pub(super) fn truncation(quorum: &Quorum, reply: EpochEnd, verdict: Truncation) {
    if !is_reporting() {
        return;
    }
    let leo = quorum.disk.log.end();
    let hw = quorum.log_hw;
    report!(begin(Procedure::QuorumTruncation, None).subject(quorum.leader()));
    let shared = quorum.shared_end(reply);
    let is_safe = matches!(verdict, Truncation::To(_));
    report!(
        inputs(inputs::truncation(Some(reply), quorum.disk.epochs.entries(), leo, hw))
            .epoch_ends(quorum.own_end_of(reply.epoch), reply, leo)
            .check(
                Question::KeepsCommitted,
                None,
                Some(is_safe),
                &[EpochEnd.is(shared), HighWatermark.is(hw)]
            )
    );
    match verdict {
        Truncation::To(to) | Truncation::BelowHighWatermark(to) => report!(finish_truncation(leo, to)),
        Truncation::Halt(_) => report!(result(leo.into()).finish(Conclusion::Halted)),
    }
}
