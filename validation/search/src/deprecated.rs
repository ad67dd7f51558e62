//! Former names of public items, grouped by the top-level module that defines them.
//!
//! Each is re-exported from the module where it used to be, so existing programs still compile.

pub(crate) mod explore {
    /// The former name of [`MAX_IN_FLIGHT_MESSAGES`](crate::explore::global_state::MAX_IN_FLIGHT_MESSAGES).
    #[deprecated(note = "renamed to MAX_IN_FLIGHT_MESSAGES")]
    pub const MOST_MESSAGES: usize = crate::explore::global_state::MAX_IN_FLIGHT_MESSAGES;

    /// The former name of [`MAX_NODES`](crate::explore::world::MAX_NODES).
    #[deprecated(note = "renamed to MAX_NODES")]
    pub const MOST_NODES: usize = crate::explore::world::MAX_NODES;

    /// The former name of [`EARLY_TIMERS`](crate::explore::world::EARLY_TIMERS).
    #[deprecated(note = "renamed to EARLY_TIMERS")]
    pub const HASTE: crate::explore::world::Budget = crate::explore::world::EARLY_TIMERS;

    /// The former name of [`KNOWN_BUGS`](crate::explore::cluster::KNOWN_BUGS).
    #[deprecated(note = "renamed to KNOWN_BUGS")]
    pub const KNOWN_HOLES: [&str; 2] = crate::explore::cluster::KNOWN_BUGS;

    /// The former name of [`NodeIndex`](crate::explore::world::NodeIndex).
    #[deprecated(note = "renamed to NodeIndex")]
    pub type Place = crate::explore::world::NodeIndex;

    /// The former name of [`GlobalState`](crate::explore::global_state::GlobalState).
    #[deprecated(note = "renamed to GlobalState")]
    pub type Board = crate::explore::global_state::GlobalState;

    /// The former name of [`FieldRule`](crate::explore::canonical::FieldRule).
    #[deprecated(note = "renamed to FieldRule")]
    pub type Treat = crate::explore::canonical::FieldRule;

    /// The former name of [`global_state`](crate::explore::global_state).
    #[deprecated(note = "renamed to global_state")]
    pub mod board {
        pub use crate::explore::global_state::*;
    }

    /// The former name of [`canonical`](crate::explore::canonical).
    #[deprecated(note = "renamed to canonical")]
    pub mod essence {
        pub use crate::explore::canonical::*;
    }
}

pub(crate) mod script {
    /// The former name of [`ScriptedAction`](crate::script::ScriptedAction).
    #[deprecated(note = "renamed to ScriptedAction")]
    pub type Deed = crate::script::ScriptedAction;
}

pub(crate) mod deadlines {
    /// The former name of [`LivenessDeadlines`](crate::deadlines::LivenessDeadlines).
    #[deprecated(note = "renamed to LivenessDeadlines")]
    pub type Patience = crate::deadlines::LivenessDeadlines;
}

pub(crate) mod rng {
    /// The former name of [`SearchRng`](crate::rng::SearchRng).
    #[deprecated(note = "renamed to SearchRng")]
    pub type Luck = crate::rng::SearchRng;
}

pub(crate) mod zoo {
    /// The former name of [`SearchProfile`](crate::zoo::SearchProfile).
    #[deprecated(note = "renamed to SearchProfile")]
    pub type Ground = crate::zoo::SearchProfile;
}

pub(crate) mod preset {
    /// The former name of [`SafetyRequirement`](crate::preset::SafetyRequirement).
    #[deprecated(note = "renamed to SafetyRequirement")]
    pub type Demand = crate::preset::SafetyRequirement;
}

pub(crate) mod converge {
    /// The former name of [`UnmetGoal`](crate::converge::UnmetGoal).
    #[deprecated(note = "renamed to UnmetGoal")]
    pub type Missing = crate::converge::UnmetGoal;
}

pub(crate) mod history {
    /// The former name of [`ClientInvariant`](crate::history::ClientInvariant).
    #[deprecated(note = "renamed to ClientInvariant")]
    pub type Promise = crate::history::ClientInvariant;

    /// The former name of [`HistoryEvent`](crate::history::HistoryEvent).
    #[deprecated(note = "renamed to HistoryEvent")]
    pub type What = crate::history::HistoryEvent;

    /// The former name of [`WrittenRecord`](crate::history::WrittenRecord).
    #[deprecated(note = "renamed to WrittenRecord")]
    pub type Written = crate::history::WrittenRecord;
}

pub(crate) mod root {
    /// The former name of [`rng`](crate::rng).
    #[deprecated(note = "renamed to rng")]
    pub mod luck {
        pub use crate::rng::*;
    }

    /// The former name of [`deadlines`](crate::deadlines).
    #[deprecated(note = "renamed to deadlines")]
    pub mod patience {
        pub use crate::deadlines::*;
    }
}
