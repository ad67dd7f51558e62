//! Former names of public items, and items that are no longer used, grouped by their top-level module.
//!
//! Each is re-exported from the module where it used to be, so existing programs still compile.
//!
//! An enum's former name can be a re-export, because `use Old::*` does not work through a type alias. The compiler
//! does not warn about such a name.

#[allow(deprecated)]
pub(crate) mod fragments;
#[allow(deprecated)]
mod request_builder;

pub(crate) use request_builder::RequestBuilder;

pub(crate) mod client {
    /// The former name of [`MAX_RECORDS_PER_SEND`](crate::client::producer::MAX_RECORDS_PER_SEND).
    #[deprecated(note = "renamed to MAX_RECORDS_PER_SEND")]
    pub const MOST_RECORDS_PER_SEND: u32 = crate::client::producer::MAX_RECORDS_PER_SEND;

    /// The former name of [`external`](crate::client::external).
    pub mod guest {
        pub use crate::client::ExternalClient;

        /// The former name of [`ExternalClient`].
        #[deprecated(note = "renamed to ExternalClient")]
        pub type Guest = ExternalClient;
    }

    /// The former name of [`PartitionerContext`](crate::client::partitioner::PartitionerContext).
    #[deprecated(note = "renamed to PartitionerContext")]
    pub type Choice<'a> = crate::client::partitioner::PartitionerContext<'a>;
}

pub(crate) mod values {
    use crate::id::Offset;

    /// The smallest of these log end offsets; `None` if any is unknown, which blocks the high watermark.
    #[deprecated(note = "the protocol does not use it; use Iterator::min")]
    pub fn minimum_offset(ends: impl IntoIterator<Item = Option<Offset>>) -> Option<Offset> {
        ends.into_iter().min().flatten()
    }

    /// The former name of [`Rng`](crate::values::rng::Rng).
    #[deprecated(note = "renamed to Rng")]
    pub type Dice = crate::values::rng::Rng;

    /// The former name of [`NodeVec`](crate::values::id::NodeVec).
    #[deprecated(note = "renamed to NodeVec")]
    pub type Crowd = crate::values::id::NodeVec;

    /// The former name of [`BatchHeader`](crate::values::sequence::BatchHeader).
    #[deprecated(note = "renamed to BatchHeader")]
    pub type Stamp = crate::values::sequence::BatchHeader;

    /// The former name of [`rng`](crate::rng).
    #[deprecated(note = "renamed to rng")]
    pub mod dice {
        pub use crate::rng::*;
    }
}

pub(crate) mod contract {
    /// The former name of [`CommandResult`](crate::node::CommandResult).
    pub use crate::node::CommandResult as Outcome;

    /// The former name of [`NoteLane`](crate::note::NoteLane).
    pub use crate::note::NoteLane as Lane;

    /// The former name of [`Subsystem`](crate::node::Subsystem).
    #[deprecated(note = "renamed to Subsystem")]
    pub type Part = crate::node::Subsystem;

    /// The former name of [`OffsetForLeaderPartition`](crate::contract::wire::OffsetForLeaderPartition).
    #[deprecated(note = "renamed to OffsetForLeaderPartition")]
    pub type EpochAsked = crate::contract::wire::OffsetForLeaderPartition;

    /// The former name of [`FetchedTransactions`](crate::contract::wire::FetchedTransactions).
    #[deprecated(note = "renamed to FetchedTransactions")]
    pub type Stable = crate::contract::wire::FetchedTransactions;
}

pub(crate) mod group {
    /// The former name of [`MAX_OFFSETS_PARTITIONS`](crate::group::coordinator::MAX_OFFSETS_PARTITIONS).
    #[deprecated(note = "renamed to MAX_OFFSETS_PARTITIONS")]
    pub const MOST_OFFSETS_PARTITIONS: u32 = crate::group::coordinator::MAX_OFFSETS_PARTITIONS;

    /// The former name of [`Requester`](crate::group::Requester).
    #[deprecated(note = "renamed to Requester")]
    pub type Asker = crate::group::Requester;

    /// The former name of [`MemberSubscription`](crate::group::assign::MemberSubscription).
    #[deprecated(note = "renamed to MemberSubscription")]
    pub type Claim = crate::group::assign::MemberSubscription;

    /// The former name of [`GroupAssignment`](crate::group::assign::GroupAssignment).
    #[deprecated(note = "renamed to GroupAssignment")]
    pub type Shares = crate::group::assign::GroupAssignment;

    /// The former name of [`OffsetTimestamps`](crate::group::offset_expiration::OffsetTimestamps).
    #[deprecated(note = "renamed to OffsetTimestamps")]
    pub type Ages = crate::group::offset_expiration::OffsetTimestamps;

    /// The former name of [`GroupRecord`](crate::group::record::GroupRecord).
    #[deprecated(note = "renamed to GroupRecord")]
    pub type Fact = crate::group::record::GroupRecord;

    /// The former name of [`offset_expiration`](crate::group::offset_expiration).
    #[deprecated(note = "renamed to offset_expiration")]
    pub mod ages {
        pub use crate::group::offset_expiration::*;
    }
}

pub(crate) mod transaction {
    /// The former name of [`MAX_TRANSACTIONS_PARTITIONS`](crate::transaction::MAX_TRANSACTIONS_PARTITIONS).
    #[deprecated(note = "renamed to MAX_TRANSACTIONS_PARTITIONS")]
    pub const MOST_TRANSACTIONS_PARTITIONS: u32 = crate::transaction::MAX_TRANSACTIONS_PARTITIONS;
}

pub(crate) mod kraft {
    /// The former name of [`NO_PROGRESS_BACKOFF`](crate::kraft::connection::NO_PROGRESS_BACKOFF).
    #[deprecated(note = "renamed to NO_PROGRESS_BACKOFF")]
    pub const USELESS_ANSWER_PAUSE: crate::time::Span = crate::kraft::connection::NO_PROGRESS_BACKOFF;

    /// The former name of [`VoterChangeRequester`](crate::kraft::reconfig::VoterChangeRequester).
    #[deprecated(note = "renamed to VoterChangeRequester")]
    pub type Asker = crate::kraft::reconfig::VoterChangeRequester;
}

pub(crate) mod metadata {
    /// The former name of [`HeartbeatContext`](crate::metadata::heartbeat::HeartbeatContext).
    #[deprecated(note = "renamed to HeartbeatContext")]
    pub type Circumstances = crate::metadata::heartbeat::HeartbeatContext;

    /// The former name of [`PartitionChangeResult`](crate::metadata::change::PartitionChangeResult).
    #[deprecated(note = "renamed to PartitionChangeResult")]
    pub type Built = crate::metadata::change::PartitionChangeResult;

    /// The former name of [`BrokerTransition`](crate::metadata::fencing::BrokerTransition).
    #[deprecated(note = "renamed to BrokerTransition")]
    pub type Changing = crate::metadata::fencing::BrokerTransition;

    /// The former name of [`ImageChange`](crate::metadata::image::ImageChange).
    #[deprecated(note = "renamed to ImageChange")]
    pub type Touched = crate::metadata::image::ImageChange;
}

pub(crate) mod settings {
    /// The former name of [`MAX_RACK_ENTRIES`](crate::settings::config::MAX_RACK_ENTRIES).
    #[deprecated(note = "renamed to MAX_RACK_ENTRIES")]
    pub const MOST_RACKS: u32 = crate::settings::config::MAX_RACK_ENTRIES;

    /// The former name of [`ConfigConstraint`](crate::settings::config::ConfigConstraint).
    #[deprecated(note = "renamed to ConfigConstraint")]
    pub type Rule = crate::settings::config::ConfigConstraint;
}

pub(crate) mod stored {
    /// The former name of [`RecordAttributes`](crate::stored::record::RecordAttributes).
    #[deprecated(note = "renamed to RecordAttributes")]
    pub type Marks = crate::stored::record::RecordAttributes;
}

pub(crate) mod replication {
    /// The former name of [`ReadRequest`](crate::replication::rafts::ReadRequest).
    #[deprecated(note = "renamed to ReadRequest")]
    pub type Question = crate::replication::rafts::ReadRequest;

    /// The former name of [`CompactionKey`](crate::replication::cleaner::CompactionKey).
    #[deprecated(note = "renamed to CompactionKey")]
    pub type Keyed = crate::replication::cleaner::CompactionKey;

    /// The former name of [`CommitStatus`](crate::replication::purgatory::CommitStatus).
    #[deprecated(note = "renamed to CommitStatus")]
    pub type Waiting = crate::replication::purgatory::CommitStatus;
}

pub(crate) mod zookeeper {
    /// The former name of [`ApplyResult`](crate::zookeeper::database::ApplyResult).
    pub use crate::zookeeper::database::ApplyResult as Outcome;

    /// The former name of [`Caller`](crate::zookeeper::client::Caller).
    #[deprecated(note = "renamed to Caller")]
    pub type Asker = crate::zookeeper::client::Caller;

    /// The former name of [`WriteResult`](crate::zookeeper::tree::WriteResult).
    #[deprecated(note = "renamed to WriteResult")]
    pub type Written = crate::zookeeper::tree::WriteResult;
}
