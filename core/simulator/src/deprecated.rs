//! Former names of public items, and items that are no longer used, grouped by their top-level module.
//!
//! Each is re-exported from the module where it used to be, so existing programs still compile.

#[allow(deprecated)]
pub(crate) mod fragments;

pub(crate) mod world {
    /// The former name of [`MAX_BROKERS`](crate::world::genesis::MAX_BROKERS).
    #[deprecated(note = "renamed to MAX_BROKERS")]
    pub const MOST_BROKERS: u8 = crate::world::genesis::MAX_BROKERS;

    /// The former name of [`MAX_CONTROLLERS`](crate::world::genesis::MAX_CONTROLLERS).
    #[deprecated(note = "renamed to MAX_CONTROLLERS")]
    pub const MOST_CONTROLLERS: u8 = crate::world::genesis::MAX_CONTROLLERS;

    /// The former name of [`MAX_ZOOKEEPERS`](crate::world::genesis::MAX_ZOOKEEPERS).
    #[deprecated(note = "renamed to MAX_ZOOKEEPERS")]
    pub const MOST_ZOOKEEPERS: u8 = crate::world::genesis::MAX_ZOOKEEPERS;

    /// The former name of [`MAX_PARTITIONS`](crate::world::genesis::MAX_PARTITIONS).
    #[deprecated(note = "renamed to MAX_PARTITIONS")]
    pub const MOST_PARTITIONS: u32 = crate::world::genesis::MAX_PARTITIONS;

    /// The former name of [`MAX_CLIENTS`](crate::world::genesis::MAX_CLIENTS).
    #[deprecated(note = "renamed to MAX_CLIENTS")]
    pub const MOST_CLIENTS: u16 = crate::world::genesis::MAX_CLIENTS;

    /// The former name of [`MAX_TOPICS`](crate::world::genesis::MAX_TOPICS).
    #[deprecated(note = "renamed to MAX_TOPICS")]
    pub const MOST_TOPICS: u16 = crate::world::genesis::MAX_TOPICS;

    /// The former name of [`NORMAL_CLOCK_PERCENT`](crate::world::clock::NORMAL_CLOCK_PERCENT).
    #[deprecated(note = "renamed to NORMAL_CLOCK_PERCENT")]
    pub const RIGHT: u32 = crate::world::clock::NORMAL_CLOCK_PERCENT;

    /// The former name of [`MAX_CLOCK_PERCENT`](crate::world::clock::MAX_CLOCK_PERCENT).
    #[deprecated(note = "renamed to MAX_CLOCK_PERCENT")]
    pub const FASTEST: u32 = crate::world::clock::MAX_CLOCK_PERCENT;

    /// The former name of [`MessageDescription`](crate::world::message_description::MessageDescription).
    #[deprecated(note = "renamed to MessageDescription")]
    pub type Sent<'a> = crate::world::message_description::MessageDescription<'a>;

    /// The former name of [`message_description`](crate::world::message_description).
    #[deprecated(note = "renamed to message_description")]
    pub mod sent {
        pub use crate::world::message_description::*;
    }
}

pub(crate) mod history {
    /// The former name of [`MAX_EVENTS_PER_LINE`](crate::history::MAX_EVENTS_PER_LINE).
    #[deprecated(note = "renamed to MAX_EVENTS_PER_LINE")]
    pub const MOST_EVENTS: u64 = crate::history::MAX_EVENTS_PER_LINE;

    /// The former name of [`ScriptRunner`](crate::history::ScriptRunner).
    #[deprecated(note = "renamed to ScriptRunner")]
    pub type Reading = crate::history::ScriptRunner;

    /// The former name of [`ActionResult`](crate::history::ActionResult).
    #[deprecated(note = "renamed to ActionResult")]
    pub type Acted = crate::history::ActionResult;
}

pub(crate) mod scenario {
    /// The former name of [`MAX_TEXT_BYTES`](crate::scenario::MAX_TEXT_BYTES).
    #[deprecated(note = "renamed to MAX_TEXT_BYTES")]
    pub const MOST_TEXT: u32 = crate::scenario::MAX_TEXT_BYTES;

    /// The former name of [`Inapplicable`](crate::scenario::target::Inapplicable).
    #[deprecated(note = "renamed to Inapplicable")]
    pub type Nowhere = crate::scenario::target::Inapplicable;

    /// The former name of [`ScriptPosition`](crate::scenario::moment::ScriptPosition).
    #[deprecated(note = "renamed to ScriptPosition")]
    pub type Place = crate::scenario::moment::ScriptPosition;
}

pub(crate) mod measure {
    /// The former name of [`ControllerDowntime`](crate::measure::controller_downtime::ControllerDowntime).
    #[deprecated(note = "renamed to ControllerDowntime")]
    pub type Office = crate::measure::controller_downtime::ControllerDowntime;

    /// The former name of [`ProducerStats`](crate::measure::producer_stats::ProducerStats).
    #[deprecated(note = "renamed to ProducerStats")]
    pub type Answers = crate::measure::producer_stats::ProducerStats;

    /// The former name of [`producer_stats`](crate::measure::producer_stats).
    #[deprecated(note = "renamed to producer_stats")]
    pub mod answers {
        pub use crate::measure::producer_stats::*;
    }

    /// The former name of [`controller_downtime`](crate::measure::controller_downtime).
    #[deprecated(note = "renamed to controller_downtime")]
    pub mod office {
        pub use crate::measure::controller_downtime::*;
    }
}

pub(crate) mod check {
    /// The former name of [`VoidReason`](crate::check::findings::VoidReason).
    #[deprecated(note = "renamed to VoidReason")]
    pub type Why = crate::check::findings::VoidReason;

    /// The former name of [`RunFacts`](crate::check::findings::RunFacts).
    #[deprecated(note = "renamed to RunFacts")]
    pub type Given = crate::check::findings::RunFacts;

    /// The former name of [`InvariantId`](crate::check::table::InvariantId).
    #[deprecated(note = "renamed to InvariantId")]
    pub type Rule = crate::check::table::InvariantId;
}

pub(crate) mod sim {
    /// The former name of [`AckedRecords`](crate::sim::acked_records::AckedRecords).
    #[deprecated(note = "renamed to AckedRecords")]
    pub type Promises = crate::sim::acked_records::AckedRecords;

    /// The former name of [`acked_records`](crate::sim::acked_records).
    #[deprecated(note = "renamed to acked_records")]
    pub mod promises {
        pub use crate::sim::acked_records::*;
    }
}

#[allow(deprecated)]
pub(crate) mod view {
    use alloc::vec::Vec;
    use kraftscope_protocol::id::{CallId, NodeId, Text, TopicId};
    use kraftscope_protocol::node::CommandResult;
    use serde::Serialize;

    /// The outcome of a user's command.
    #[deprecated(note = "no view contains it; use Step::replies")]
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
    pub struct CallView {
        /// The call id.
        pub call: CallId,
        /// The node that replied.
        pub node: NodeId,
        /// The reply.
        pub outcome: CommandResult,
    }

    /// Topic names by id.
    #[deprecated(note = "no view contains it; use World::names")]
    pub type TopicNames = Vec<(TopicId, Text)>;
}

pub(crate) mod compare {
    /// The former name of [`Dimension`](crate::compare::variant::Dimension).
    #[deprecated(note = "renamed to Dimension")]
    pub type Differ = crate::compare::variant::Dimension;

    /// The former name of [`VariantResult`](crate::compare::VariantResult).
    #[deprecated(note = "renamed to VariantResult")]
    pub type Outcome = crate::compare::VariantResult;
}
