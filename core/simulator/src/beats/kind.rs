//! The kinds of beats, and which of them merge.

macro_rules! kinds {
    ($($(#[$doc:meta])* $name:ident $word:literal $(= $number:literal)?;)+) => {
        /// The kind of a beat. When one event has facts of several kinds, the last in this list wins.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Kind {
            $($(#[$doc])* $name $(= $number)?,)+
        }

        impl Kind {
            /// All kinds.
            pub const ALL: &[Kind] = &[$(Kind::$name),+];

            /// The name used in printed output and in the JavaScript API.
            pub const fn name(self) -> &'static str {
                match self {
                    $(Kind::$name => $word,)+
                }
            }
        }
    };
}

kinds! {
    // These kinds have negative numbers, so that the others keep theirs.
    /// Records are lost. It takes no time and follows the beat that caused the loss. A search never finds it: it comes
    /// from the run's turning points.
    Loss "loss" = -66;
    /// A Raft leader checks whether it can answer a consumer's Fetch.
    ReadCheck "read-check" = -65;
    /// A change of the metadata begins, before anything is stored.
    Decide "decide" = -64;
    /// A controller appends to the metadata log.
    LogAppend "log-append";
    /// Nodes fetch metadata records.
    LogFetch "log-fetch";
    /// Metadata records are committed.
    LogCommit "log-commit";
    /// A watch notifies brokers.
    Watch "watch";
    /// Brokers read znodes.
    ZnodeRead "znode-read";
    /// ZooKeeper refuses a write.
    ZnodeRefusal "znode-refusal";
    /// Znodes are created, changed or deleted.
    ZnodeWrite "znode-write";
    /// Brokers apply metadata records, or settings that they have read.
    Apply "apply";
    /// The controller sends LeaderAndIsr or StopReplica.
    Push "push";
    /// The controller sends UpdateMetadata.
    CacheUpdate "cache-update";
    /// A metadata snapshot is written or downloaded.
    Snapshot "snapshot";
    /// A controller stops being active.
    Renounce "renounce";
    /// Time passes with only routine traffic.
    Idle "idle" = 0;
    /// Time passes while a timer counts down.
    Wait "wait";
    /// A consumer commits its offset.
    OffsetCommit "offset-commit";
    /// A consumer receives records.
    Read "read";
    /// A producer receives an acknowledgement.
    Acknowledge "acknowledge";
    /// The high watermark advances.
    Commit "commit";
    /// Followers replicate records.
    Replicate "replicate";
    /// A producer's records reach the leader's log.
    Append "append";
    /// A notable event that has no kind of its own.
    Other "other";
    /// A producer gets no response and will try again.
    Retry "retry";
    /// A leader rejects records.
    Reject "reject";
    /// A leader recognises a batch that it already has.
    Duplicate "duplicate";
    /// A producer reports a failure to its application.
    GiveUp "give-up";
    /// A message is lost.
    Lost "lost";
    /// A record starts a new segment.
    Roll "roll";
    /// A leader copies closed segments to the remote tier.
    Upload "upload";
    /// A broker reads from the remote tier for a consumer.
    Download "download";
    /// Retention deletes segments.
    Delete "delete";
    /// The cleaner compacts a log.
    Clean "clean";
    /// A transaction marker is written.
    Marker "marker";
    /// Consumers give up partitions.
    Revoke "revoke";
    /// Consumers receive partitions.
    Assign "assign";
    /// All members have joined and a new assignment is computed.
    Plan "plan";
    /// A consumer joins its group.
    Join "join";
    /// A consumer leaves its group, or is removed from it.
    Leave "leave";
    /// A replica truncates its log.
    Truncate "truncate";
    /// A follower restarts its log at the end of a remote segment.
    Bootstrap "bootstrap";
    /// A leader proposes an ISR change.
    Propose "propose";
    /// The ISR changes.
    Isr "isr";
    /// A partition is left without a leader.
    Leaderless "leaderless";
    /// A partition gets a new leader.
    Leader "leader";
    /// A broker is admitted to the cluster.
    Unfence "unfence";
    /// A broker's session ends.
    Fence "fence";
    /// Voters learn of the new leader.
    Follow "follow";
    /// A quorum leader steps down.
    Resign "resign";
    /// Voters respond to a vote request.
    Ballot "ballot";
    /// A voter asks whether it would win an election (pre-vote), and the others answer.
    PreVote "pre-vote";
    /// A voter starts an election.
    Candidate "candidate";
    /// A new controller becomes active.
    Activate "activate";
    /// A candidate wins a majority.
    Elected "elected";
    /// Brokers race to create `/controller` in ZooKeeper.
    Race "race";
    /// A safety invariant is violated.
    Violation "violation";
    /// An application passes records to a producer.
    Send "send";
    /// A producer has records that it cannot deliver yet.
    Stall "stall";
    /// An intervention that has no kind of its own.
    Action "action";
    /// Links are restored.
    Heal "heal";
    /// Links are cut.
    Cut "cut";
    /// Processes resume.
    Resume "resume";
    /// Processes freeze.
    Pause "pause";
    /// Processes start.
    Start "start";
    /// Processes crash.
    Crash "crash";
}

impl Kind {
    /// Whether only the Metadata scene has this kind of beat.
    pub const fn is_metadata(self) -> bool {
        (self as i8) >= (Kind::Decide as i8) && (self as i8) < 0
    }

    /// Whether a steady workload causes this kind of beat repeatedly.
    pub const fn is_traffic(self) -> bool {
        use Kind::{Acknowledge, Append, Commit, Marker, OffsetCommit, Read, Reject, Replicate, Retry, Roll};
        matches!(self, Kind::Upload | Kind::Download | Kind::ReadCheck)
            || matches!(
                self,
                OffsetCommit
                    | Read
                    | Acknowledge
                    | Commit
                    | Replicate
                    | Append
                    | Roll
                    | Reject
                    | Retry
                    | Marker
            )
    }

    /// The kind of the beat after it absorbs a fact of kind `next`, or `None` if that fact starts a new beat.
    pub(super) fn merged(self, next: Kind) -> Option<Kind> {
        match (self, next) {
            // The description of each of these covers only one log or one fact.
            (Kind::Other | Kind::Action | Kind::Clean | Kind::Delete, _) => None,
            (Kind::Send, Kind::Append | Kind::Roll | Kind::Reject)
            | (Kind::Leaderless, Kind::Leader)
            | (Kind::Append, Kind::Roll) => Some(next),
            (Kind::Roll, Kind::Append)
            | (Kind::Reject, Kind::Retry)
            | (Kind::Fence, Kind::Isr)
            | (Kind::Leader, Kind::Resign)
            | (Kind::Activate, Kind::Follow) => Some(self),
            _ => (self == next).then_some(self),
        }
    }
}
