//! Cluster metadata: the replayed image, the active controller and the broker lifecycle.
//!
//! Reading order: [`image`] (the replayed log), [`change`] (a partition's next registration), `leader_choice` (its next
//! leader), [`fencing`] (when a broker is fenced, and how its status affects partitions), [`heartbeat`] (liveness), the
//! other decisions, then [`controller`] with `requests` and `tasks`, which run them. [`lifecycle`] is the broker's
//! side. [`producer_ids`] and [`producer_id_manager`] are the two sides of producer id allocation; [`directories`] has
//! both sides of recording where replicas are stored.

pub mod alter_partition;
pub mod change;
pub mod channel;
pub mod controller;
pub mod controller_result;
pub mod deferred;
pub mod directories;
pub mod election;
pub mod fencing;
pub mod heartbeat;
pub mod image;
mod image_writer;
pub mod internal;
mod leader_choice;
pub mod lifecycle;
mod load;
pub mod placement;
pub mod producer_id_manager;
pub mod producer_ids;
pub mod reassign;
pub mod reassignment;
pub mod registration;
pub mod replayed;
mod requests;
mod seam;
pub mod snapshot_generator;
mod tasks;
pub mod topic_name;
pub mod topics;
