//! The components of the active controller, and the broker lifecycle as seen by the controller and by the broker.

mod activation;
mod alter_partition;
mod change;
mod controller;
mod elections;
mod fencing;
mod heartbeat;
mod lifecycle;
mod placement;
mod producer_ids;
mod registration;
mod timing;
mod topics;
