//! The run that the page shows, and how it is played. Nothing here knows the model or the browser.
//!
//! [`playback`] decides whether it moves. [`session`] drives the core's history, [`player`] maps wall time to virtual
//! time, and [`reel`] plays beats.

pub mod announcer;
pub mod conditions;
pub mod deadline;
pub mod flow;
pub mod marks;
pub mod playback;
pub mod player;
pub mod reel;
pub mod report;
pub mod roles;
pub mod same;
pub mod select;
pub mod sending;
pub mod session;
pub mod variant;
