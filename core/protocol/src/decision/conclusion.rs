//! The ways in which a decision can end.

/// The answer to the rule's question.
#[derive(PartialEq, Eq)]
enum Answer {
    Yes,
    No,
}

/// Whether the node acts on its answer.
#[derive(PartialEq, Eq)]
enum State {
    Changed,
    Same,
}

table! {
    /// What a node concludes.
    Conclusion: (Answer, State);
    /// The voter grants its vote or pre-vote.
    VoteGranted "vote-granted" (Answer::Yes, State::Changed),
    /// The voter refuses.
    VoteRefused "vote-refused" (Answer::No, State::Same),
    /// A majority has granted its pre-vote.
    PreVoteWon "pre-vote-won" (Answer::Yes, State::Changed),
    /// A majority has granted its vote.
    ElectionWon "election-won" (Answer::Yes, State::Changed),
    /// A majority is no longer possible.
    ElectionLost "election-lost" (Answer::No, State::Changed),
    /// The candidate waits for more votes.
    ElectionOpen "election-open" (Answer::No, State::Same),
    /// A voter starts an election.
    ElectionStarted "election-started" (Answer::Yes, State::Changed),
    /// An election times out without a winner.
    ElectionAbandoned "election-abandoned" (Answer::Yes, State::Changed),
    /// A leader without a majority resigns.
    Resigned "resigned" (Answer::Yes, State::Changed),
    /// The broker has created `/controller`.
    RaceWon "race-won" (Answer::Yes, State::Changed),
    /// Another broker was first.
    RaceLost "race-lost" (Answer::No, State::Same),
    /// A majority has more records.
    Committed "committed" (Answer::Yes, State::Changed),
    /// Some records cannot be committed yet.
    CommitWaits "commit-waits" (Answer::No, State::Same),
    /// The high watermark is already at the log end.
    AllCommitted "all-committed" (Answer::No, State::Same),
    /// The whole ISR has more records.
    WatermarkAdvanced "watermark-advanced" (Answer::Yes, State::Changed),
    /// A follower holds the high watermark back.
    WatermarkHeld "watermark-held" (Answer::No, State::Same),
    /// The ISR is too small for the high watermark to move.
    WatermarkFrozen "watermark-frozen" (Answer::No, State::Same),
    /// A follower moves its own high watermark.
    WatermarkAdopted "watermark-adopted" (Answer::Yes, State::Changed),
    /// The controller fences the broker.
    Fenced "fenced" (Answer::Yes, State::Changed),
    /// The broker remains fenced.
    StaysFenced "stays-fenced" (Answer::Yes, State::Same),
    /// The controller unfences the broker.
    Unfenced "unfenced" (Answer::No, State::Changed),
    /// The broker remains active.
    StaysUnfenced "stays-unfenced" (Answer::No, State::Same),
    /// The ZooKeeper session continues.
    SessionAlive "session-alive" (Answer::No, State::Same),
    /// ZooKeeper expires the session.
    SessionExpired "session-expired" (Answer::Yes, State::Changed),
    /// A controlled shutdown begins.
    ShutdownBegins "shutdown-begins" (Answer::No, State::Changed),
    /// The controlled shutdown is not complete.
    ShutdownWaits "shutdown-waits" (Answer::No, State::Same),
    /// The broker is fenced and may stop.
    ShutdownAllowed "shutdown-allowed" (Answer::Yes, State::Changed),
    /// A new partition gets its leader.
    FirstLeader "first-leader" (Answer::Yes, State::Changed),
    /// The preferred replica is elected.
    ElectedPreferred "elected-preferred" (Answer::Yes, State::Changed),
    /// An ISR member is elected.
    ElectedFromIsr "elected-from-isr" (Answer::Yes, State::Changed),
    /// An ELR member is elected.
    ElectedFromElr "elected-from-elr" (Answer::Yes, State::Changed),
    /// The last known leader is elected.
    ElectedLastKnown "elected-last-known" (Answer::Yes, State::Changed),
    /// A replica that may lack committed records is elected.
    ElectedUnclean "elected-unclean" (Answer::Yes, State::Changed),
    /// The leader stays.
    LeaderKept "leader-kept" (Answer::Yes, State::Same),
    /// The leader has no successor.
    LeaderLost "leader-lost" (Answer::No, State::Changed),
    /// Nobody can be elected.
    NoLeader "no-leader" (Answer::No, State::Same),
    /// The leader proposes to add the follower.
    Joins "joins" (Answer::Yes, State::Changed),
    /// The follower may not join.
    StaysOut "stays-out" (Answer::No, State::Same),
    /// The follower stays in the ISR.
    StaysIn "stays-in" (Answer::Yes, State::Same),
    /// The ISR keeps its last member.
    KeptAsLast "kept-as-last" (Answer::No, State::Same),
    /// The leader proposes to remove the follower.
    Leaves "leaves" (Answer::No, State::Changed),
    /// The controller removes the replica from the ISR.
    Removed "removed" (Answer::Yes, State::Changed),
    /// The controller moves the replica from the ISR to the ELR.
    MovedToElr "moved-to-elr" (Answer::Yes, State::Changed),
    /// An earlier ISR change must complete first.
    IsrChangePending "isr-change-pending" (Answer::No, State::Same),
    /// The proposed ISR is accepted.
    IsrAccepted "isr-accepted" (Answer::Yes, State::Changed),
    /// The proposed ISR is rejected.
    IsrRefused "isr-refused" (Answer::No, State::Same),
    /// The leader appends an `acks=all` batch.
    Appended "appended" (Answer::Yes, State::Changed),
    /// The leader appends and acknowledges an `acks=1` batch.
    AppendedAndAcknowledged "appended-and-acknowledged" (Answer::Yes, State::Changed),
    /// The leader appends an `acks=0` batch.
    AppendedWithoutReply "appended-without-reply" (Answer::Yes, State::Changed),
    /// The write succeeds without a second copy.
    AlreadyAppended "already-appended" (Answer::Yes, State::Same),
    /// The batch is already in the log.
    DuplicateBatch "duplicate-batch" (Answer::Yes, State::Same),
    /// The write is rejected.
    WriteRefused "write-refused" (Answer::No, State::Same),
    /// The batch has a wrong epoch or sequence number.
    BatchRefused "batch-refused" (Answer::No, State::Same),
    /// The batch is not a duplicate.
    NewBatch "new-batch" (Answer::No, State::Same),
    /// The leader acknowledges the batch.
    Acknowledged "acknowledged" (Answer::Yes, State::Changed),
    /// The batch is not committed yet.
    AcknowledgementWaits "acknowledgement-waits" (Answer::No, State::Same),
    /// An appended batch is answered with an error.
    WriteFailed "write-failed" (Answer::No, State::Changed),
    /// The follower removes records.
    Truncated "truncated" (Answer::Yes, State::Changed),
    /// The follower has nothing to remove.
    LogKept "log-kept" (Answer::No, State::Same),
    /// The follower halts instead of truncating.
    Halted "halted" (Answer::No, State::Changed),
    /// The request is answered with an error.
    RequestRefused "request-refused" (Answer::No, State::Same),
    /// The sender's log diverges from the leader's.
    Diverged "diverged" (Answer::No, State::Same),
}

impl Conclusion {
    /// Whether a node that reaches this conclusion acts on it, as opposed to waiting or refusing.
    pub fn is_change(self) -> bool {
        self.row().1 == State::Changed
    }

    pub(super) fn is_yes(self) -> bool {
        self.row().0 == Answer::Yes
    }
}
