//! The questions that checks ask. Each is phrased so that "yes" means that the check has passed.

/// How a check takes part in its decision.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// A condition that is central to the rule.
    Main,
    /// A condition that nearly always holds.
    Routine,
    /// An offset that enters the decision's formula.
    Term,
}

table! {
    /// What a check asks. "I" is the deciding node, and "it" is the decision's subject.
    Question: Kind;
    /// Is the request valid?
    ValidRequest "valid-request" Kind::Routine,
    /// Is the request meant for me?
    RightVoter "right-voter" Kind::Routine,
    /// Is the request's epoch at least mine?
    EpochCurrent "epoch-current" Kind::Main,
    /// Is the proposed epoch later than mine?
    EpochNewer "epoch-newer" Kind::Main,
    /// Am I as up to date as the sender?
    EpochKnown "epoch-known" Kind::Routine,
    /// Am I only a voter, not the leader?
    NotLeading "not-leading" Kind::Routine,
    /// Did I stay out of this epoch's race?
    NotCampaigning "not-campaigning" Kind::Routine,
    /// Have I lost contact with the leader?
    LeaderSilent "leader-silent" Kind::Main,
    /// Is this epoch still without a leader?
    EpochLeaderless "epoch-leaderless" Kind::Main,
    /// Is my one vote still available to it?
    VoteAvailable "vote-available" Kind::Main,
    /// Does its log end in my last epoch, or a later one?
    LastEpochRecent "last-epoch-recent" Kind::Main,
    /// If in the same epoch: is its log at least as long?
    LogLongEnough "log-long-enough" Kind::Main,
    /// Did the check's node say yes?
    Ballot "ballot" Kind::Main,
    /// Do I have a majority?
    HasMajority "has-majority" Kind::Main,
    /// Could I still get one?
    MajorityPossible "majority-possible" Kind::Main,
    /// Does the leader want to keep leading?
    LeaderStays "leader-stays" Kind::Routine,
    /// Did I hear from a leader before my timer ran out?
    LeaderHeard "leader-heard" Kind::Main,
    /// Did I get a majority before my timer ran out?
    WonInTime "won-in-time" Kind::Main,
    /// Am I in contact with a majority, counting myself?
    MajorityReachable "majority-reachable" Kind::Main,
    /// Did a majority answer recently enough?
    MajorityHeard "majority-heard" Kind::Main,
    /// Was /controller missing when I looked?
    ControllerVacant "controller-vacant" Kind::Main,
    /// Did I create it first?
    CreatedFirst "created-first" Kind::Main,
    /// My own log ends at this offset.
    OwnEnd "own-end" Kind::Term,
    /// The check's node: its last Fetch asked for this offset.
    FollowerEnd "follower-end" Kind::Term,
    /// The check's node, about to rejoin: its last Fetch asked for this offset.
    OutsiderEnd "outsider-end" Kind::Term,
    /// The check's node: its log matches mine up to this offset.
    MatchedEnd "matched-end" Kind::Term,
    /// The leader's response puts the high watermark at this offset.
    LeaderWatermark "leader-watermark" Kind::Term,
    /// In the leader's log, the epoch ends at this offset.
    LeaderEpochEnd "leader-epoch-end" Kind::Term,
    /// My records up to that epoch end at this offset.
    OwnEpochEnd "own-epoch-end" Kind::Term,
    /// My own high watermark is this offset.
    OwnWatermark "own-watermark" Kind::Term,
    /// The leader's log ends at this offset.
    LeaderEnd "leader-end" Kind::Term,
    /// Does a majority have a record of my epoch?
    OwnEpochReplicated "own-epoch-replicated" Kind::Routine,
    /// Is that at least the current high watermark?
    NotBackwards "not-backwards" Kind::Routine,
    /// Does the ISR still meet min.insync.replicas?
    MinIsrMet "min-isr-met" Kind::Routine,
    /// Does the ISR have min.insync.replicas members?
    EnoughInSync "enough-in-sync" Kind::Main,
    /// Am I the active controller?
    ActiveController "active-controller" Kind::Routine,
    /// Does its broker epoch match its registration?
    SameRegistration "same-registration" Kind::Routine,
    /// Did its last heartbeat arrive recently enough?
    SessionCurrent "session-current" Kind::Main,
    /// Does the operator let it keep its session?
    OperatorAllows "operator-allows" Kind::Main,
    /// Does it want to keep running?
    KeepsRunning "keeps-running" Kind::Routine,
    /// Has it reported that it is ready to serve?
    ReadyToServe "ready-to-serve" Kind::Main,
    /// Has it read the metadata log up to its registration?
    MetadataCaughtUp "metadata-caught-up" Kind::Main,
    /// Has it handed over every partition that it led?
    LeadershipsMoved "leaderships-moved" Kind::Main,
    /// Have the other brokers learned that?
    OthersInformed "others-informed" Kind::Main,
    /// Can the check's node lead?
    CanLead "can-lead" Kind::Main,
    /// ISR and ELR are empty: is the last leader back?
    LastLeaderBack "last-leader-back" Kind::Main,
    /// Is an unclean election allowed?
    UncleanAllowed "unclean-allowed" Kind::Main,
    /// Is the check's node available?
    Available "available" Kind::Main,
    /// Does the ISR have another member?
    OthersInIsr "others-in-isr" Kind::Routine,
    /// Is my last ISR change complete?
    IsrSettled "isr-settled" Kind::Routine,
    /// Is it a replica of this partition?
    Assigned "assigned" Kind::Routine,
    /// Has it fetched from me in this epoch?
    HasFetched "has-fetched" Kind::Routine,
    /// Does my metadata list it as available?
    BrokerActive "broker-active" Kind::Main,
    /// Has it fetched from me since it last started?
    FetchedSinceStart "fetched-since-start" Kind::Routine,
    /// Has it reached the high watermark?
    ReachedWatermark "reached-watermark" Kind::Main,
    /// Has it reached the start of my epoch?
    ReachedEpochStart "reached-epoch-start" Kind::Main,
    /// Does it have my whole log?
    HasWholeLog "has-whole-log" Kind::Main,
    /// If not: was it caught up recently enough?
    CaughtUpRecently "caught-up-recently" Kind::Main,
    /// Is the request's leader epoch the current one?
    SameLeaderEpoch "same-leader-epoch" Kind::Main,
    /// Is the sender the leader?
    SenderLeads "sender-leads" Kind::Routine,
    /// Is it based on the partition's latest version?
    SameVersion "same-version" Kind::Main,
    /// Is the check's node available, under the same registration?
    EligibleMember "eligible-member" Kind::Main,
    /// Did ZooKeeper accept my version of the znode?
    ZnodeWritten "znode-written" Kind::Main,
    /// Is its transaction still open?
    TransactionOpen "transaction-open" Kind::Routine,
    /// Does my disk work?
    DiskWorks "disk-works" Kind::Routine,
    /// Do I believe that I am the leader?
    Leads "leads" Kind::Main,
    /// Are the size, keys and timestamps valid?
    ValidRecords "valid-records" Kind::Routine,
    /// Is this the producer's next batch?
    NextBatch "next-batch" Kind::Routine,
    /// Has the high watermark reached the batch's end?
    BatchCommitted "batch-committed" Kind::Main,
    /// Can the request wait any longer?
    TimeLeft "time-left" Kind::Main,
    /// Do I know this producer?
    KnownProducer "known-producer" Kind::Routine,
    /// Is its sequence number new among the last five batches?
    UnseenSequence "unseen-sequence" Kind::Main,
    /// Is its producer epoch up to date?
    ProducerEpochCurrent "producer-epoch-current" Kind::Routine,
    /// Is its sequence number the one I expect?
    NextSequence "next-sequence" Kind::Main,
    /// Do I have the epoch that the leader named?
    SharesEpoch "shares-epoch" Kind::Main,
    /// At this offset, do our records have the same epoch?
    SameRecordEpoch "same-record-epoch" Kind::Main,
    /// Would I keep every committed record?
    KeepsCommitted "keeps-committed" Kind::Routine,
    /// Do I have the epoch of its last record?
    HasItsEpoch "has-its-epoch" Kind::Main,
    /// Does its log end within my records of that epoch?
    WithinEpoch "within-epoch" Kind::Main,
    /// Is the offset in my local log?
    OffsetInLog "offset-in-log" Kind::Main,
    /// What does the student's rule answer?
    StudentRule "student-rule" Kind::Main,
}

impl Question {
    /// Whether the check nearly always passes, and is then of little interest.
    pub fn is_routine(self) -> bool {
        self.row() == Kind::Routine
    }

    /// Whether the check supplies an offset to the formula. It passes if that offset covers the deciding node's log.
    pub fn is_term(self) -> bool {
        self.row() == Kind::Term
    }
}
