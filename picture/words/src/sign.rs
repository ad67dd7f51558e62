//! The kinds of indicator that a lesson can hide until it has taught them, in its scenes and in their captions.

macro_rules! signs {
    ($($(#[$doc:meta])* $name:ident $word:literal;)+) => {
        /// A kind of indicator on the stage. The simplified view shows those that a card requests; the full view shows
        /// all.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Sign {
            $($(#[$doc])* $name,)+
        }

        impl Sign {
            /// All kinds.
            pub const ALL: &[Sign] = &[$(Sign::$name),+];

            /// The keyword in a `focus` block.
            pub const fn word(self) -> &'static str {
                match self {
                    $(Sign::$name => $word,)+
                }
            }
        }
    };
}

signs! {
    /// The high watermark flag.
    HighWatermark "hw";
    /// The followers' log end offsets, as known to the leader.
    LogEnds "log-ends";
    /// The leader epoch of each record.
    Epochs "epochs";
    /// The time remaining in a broker's session.
    Sessions "sessions";
    /// The members of the ISR, and the partition's counters.
    Isr "isr";
    /// The consumers' positions.
    Readers "readers";
    /// The metadata log of the controllers.
    MetadataLog "metadata-log";
    /// The time remaining until a controller's election timeout, and its vote.
    Votes "votes";
    /// The log's segments, and the cleaner's effect on them.
    Segments "segments";
    /// The records that belong to transactions, and each transaction's outcome.
    Transactions "transactions";
    /// The controller's card in the Partition scene.
    Controller "controller";
    /// The `acks` setting of producers.
    Acks "acks";
    /// Which broker a log is on.
    Brokers "brokers";
    /// Which replicas outside the ISR are eligible to lead.
    Elr "elr";
    /// The terms record, offset, replica and ISR in labels, which get everyday words instead.
    Terms "terms";
    /// The clock in the page's header, the settings of timers and the names of invariants.
    Internals "internals";
}
