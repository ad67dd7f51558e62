//! The checks and reports that several implementations of a rule have in common.

use super::{Conclusion, Origin, Question, Reporter, check, inputs, report};
use crate::epochs::EpochEnd;
use crate::id::{LeaderEpoch, NodeId, NodeList, Offset};
use crate::note::LeaderChoice;
use crate::quorum::{Tally, majority};
use crate::wire::ErrorCode;

/// Where a voter's log ends.
#[derive(Clone, Copy)]
pub(crate) struct LogPosition {
    pub(crate) node: NodeId,
    /// The epoch of the last record; 0 for an empty log.
    pub(crate) last_epoch: LeaderEpoch,
    pub(crate) end: Offset,
}

/// Whether a candidate's log is at least as up to date as the voter's (the Raft paper, section 5.4.1).
pub(crate) fn is_up_to_date(theirs: LogPosition, mine: LogPosition) -> bool {
    let is_recent = check!(
        LastEpochRecent,
        theirs.last_epoch >= mine.last_epoch,
        LastEpoch.is(theirs.last_epoch).in_field("LastOffsetEpoch"),
        LastEpoch.is(mine.last_epoch)
    );
    let is_long_enough = (theirs.last_epoch == mine.last_epoch).then_some(theirs.end >= mine.end);
    report!(check(
        Question::LogLongEnough,
        None,
        is_long_enough,
        &[LogEnd.is(theirs.end).in_field("LastOffset"), LogEnd.is(mine.end)]
    ));
    is_long_enough.unwrap_or(is_recent)
}

/// Where a follower truncates when the leader reports that `theirs.epoch` ends at `theirs.end` (KIP-279). `mine` is the
/// follower's own answer for that epoch, and `leo` is its log end offset.
pub(crate) fn shared_end(mine: Option<EpochEnd>, theirs: EpochEnd, leo: Offset) -> Offset {
    let Some(mine) = mine else { return capped_epoch_end(theirs.end, leo) };
    let shares_epoch = check!(
        SharesEpoch,
        mine.epoch == theirs.epoch,
        LastEpoch.is(mine.epoch),
        LastEpoch.is(theirs.epoch).in_field("Epoch")
    );
    // A log that never had the leader's epoch falls back to the end of the previous one, which the next fetch asks about.
    let mut end = mine.end;
    if shares_epoch {
        report!(term(Question::LeaderEpochEnd, EpochEnd.is(theirs.end).in_field("EndOffset"), leo));
        end = end.min(theirs.end);
    }
    report!(term(Question::OwnEpochEnd, EpochEnd.is(mine.end), leo).chosen(Some(end)));
    end
}

/// Where a follower truncates if it can use only the leader's end offset of an epoch.
pub(crate) fn capped_epoch_end(end: Offset, leo: Offset) -> Offset {
    let capped = end.min(leo);
    report!(
        term(Question::LeaderEpochEnd, EpochEnd.is(end).in_field("EndOffset"), leo)
            .term(Question::OwnEnd, LogEnd.is(leo), leo)
            .chosen(Some(capped))
    );
    capped
}

#[inline]
pub(crate) fn meets_min_isr(isr: NodeList, min_isr: u32) -> bool {
    check!(MinIsrMet, isr.len() >= min_isr, Isr.is(isr.len()), Setting("min.insync.replicas").is(min_isr))
}

impl Reporter {
    #[cold]
    pub(crate) fn finish_vote(self, granted: bool) {
        self.finish(if granted { Conclusion::VoteGranted } else { Conclusion::VoteRefused });
    }

    /// Names the broker whose replica the controller takes offline.
    #[cold]
    pub(crate) fn unavailable(self, broker: NodeId) -> Reporter {
        self.subject(Some(broker)).check(
            Question::Available,
            Some(broker),
            Some(false),
            &[Origin::Liveness.is(false).of(broker)],
        )
    }

    /// Finishes the report of a request that fails with `NOT_CONTROLLER` or `STALE_BROKER_EPOCH`.
    #[cold]
    pub(crate) fn refuse_broker(self, conclusion: Conclusion, error: ErrorCode) {
        let question = if error == ErrorCode::NotController {
            Question::ActiveController
        } else {
            Question::SameRegistration
        };
        self.failed(question, &[]).refuse(conclusion, error);
    }

    /// Adds each voter's answer.
    #[cold]
    pub(crate) fn ballots(self, voters: NodeList, granted: NodeList, refused: NodeList) -> Reporter {
        for voter in voters.iter() {
            let answer =
                (granted.contains(voter) || refused.contains(voter)).then(|| granted.contains(voter));
            self.check(Question::Ballot, Some(voter), answer, &[Origin::Vote.is(answer).of(voter)]);
        }
        self
    }

    #[cold]
    pub(crate) fn finish_tally(
        self,
        voters: NodeList,
        granted: NodeList,
        refused: NodeList,
        tally: Tally,
        pre_vote: bool,
    ) {
        let needed = Origin::Majority.is(majority(voters.len()));
        self.ballots(voters, granted, refused);
        self.check(
            Question::HasMajority,
            None,
            Some(tally == Tally::Won),
            &[Origin::Votes.is(granted.len()), needed],
        );
        match tally {
            Tally::Won if pre_vote => self.finish(Conclusion::PreVoteWon),
            Tally::Won => self.finish(Conclusion::ElectionWon),
            Tally::Open => self.finish(Conclusion::ElectionOpen),
            Tally::Lost => {
                let possible = Origin::PossibleVotes.is(voters.len().saturating_sub(refused.len()));
                self.failed(Question::MajorityPossible, &[possible, needed]).finish(Conclusion::ElectionLost);
            }
        }
    }

    /// Finishes the report of an election whose timer has run out.
    #[cold]
    pub(crate) fn abandon_election(self, voters: NodeList, granted: NodeList, refused: NodeList) {
        let votes = [Origin::Votes.is(granted.len()), Origin::Majority.is(majority(voters.len()))];
        self.ballots(voters, granted, refused)
            .failed(Question::WonInTime, &votes)
            .finish(Conclusion::ElectionAbandoned);
    }

    /// Finishes a commit decision that moves the high watermark from `hw` to `new_hw`, if there is one.
    #[cold]
    pub(crate) fn finish_commit(self, hw: Offset, new_hw: Option<Offset>, leo: Offset) {
        self.result(new_hw.unwrap_or(hw).into()).offsets(hw..new_hw.unwrap_or(leo));
        self.finish(match new_hw {
            Some(_) => Conclusion::Committed,
            None if hw < leo => Conclusion::CommitWaits,
            None => Conclusion::AllCommitted,
        });
    }

    /// Finishes a truncation of a log that ended at `from` and now ends at `to`.
    #[cold]
    pub(crate) fn finish_truncation(self, from: Offset, to: Offset) {
        self.result(to.into()).offsets(to..from);
        self.finish(if to < from { Conclusion::Truncated } else { Conclusion::LogKept });
    }

    /// Finishes the report of a Fetch that is answered with the diverging epoch `mine`.
    #[cold]
    pub(crate) fn finish_divergence(
        self,
        last_epoch: Option<LeaderEpoch>,
        fetch_offset: Offset,
        mine: EpochEnd,
    ) {
        let has_epoch = last_epoch.unwrap_or_default() == mine.epoch;
        let epochs =
            [Origin::LastEpoch.is(last_epoch).in_field("LastFetchedEpoch"), Origin::LastEpoch.is(mine.epoch)];
        self.check(Question::HasItsEpoch, None, Some(has_epoch), &epochs);
        if has_epoch {
            self.failed(
                Question::WithinEpoch,
                &[Origin::LogEnd.is(fetch_offset).in_field("FetchOffset"), Origin::EpochEnd.is(mine.end)],
            );
        }
        self.finish(Conclusion::Diverged);
    }

    /// Finishes the report of a new partition, whose available replicas form `isr` and whose first member leads.
    #[cold]
    pub(crate) fn finish_first_leader(self, replicas: NodeList, isr: NodeList) {
        let Some(leader) = isr.first() else { return self.cancel() };
        for replica in replicas.iter() {
            let is_available = isr.contains(replica);
            self.check(
                Question::Available,
                Some(replica),
                Some(is_available),
                &[Origin::Liveness.is(is_available).of(replica)],
            );
            if replica == leader {
                break;
            }
        }
        self.subject(Some(leader))
            .inputs(inputs::leader(leader, isr, isr, NodeList::EMPTY))
            .finish(Conclusion::FirstLeader);
    }
}

impl From<LeaderChoice> for Conclusion {
    fn from(choice: LeaderChoice) -> Conclusion {
        match choice {
            LeaderChoice::Preferred => Conclusion::ElectedPreferred,
            LeaderChoice::InSync => Conclusion::ElectedFromIsr,
            LeaderChoice::Eligible => Conclusion::ElectedFromElr,
            LeaderChoice::LastKnown => Conclusion::ElectedLastKnown,
            LeaderChoice::Unclean => Conclusion::ElectedUnclean,
        }
    }
}
