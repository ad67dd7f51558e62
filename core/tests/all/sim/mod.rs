//! Whole clusters driven by the simulator: the behaviour that a user sees and measures in the UI.

mod acks;
mod cut_links;
mod default_cluster;
mod deferred_checks;
mod early_shutdown;
mod external;
mod faults;
mod gaps;
mod limits;
mod overrides;
mod random_faults;
mod recordings;
mod replay;
mod scenario_errors;
mod script_clock;
mod semantics;
mod settling;
mod show_metadata;
mod sites;
mod snapshots;
mod timing;
mod voters;
