//! What the user does on the stage. Each activity has one folder with its state, messages, logic and tests.
//!
//! Its state implements [`Activity`](crate::model::activity::Activity), and its methods drive the run and the player
//! through a [`Context`](crate::model::Context). A function that takes the whole model opens an activity, passes a
//! message to it, or is a step that it requests. [`open`], [`restore`] and [`present`] are not activities: they lead to
//! them.

pub mod answer_story;
pub mod challenge;
pub mod claim;
pub mod compare;
pub mod consequence;
pub mod demonstration;
pub mod drawn;
pub mod exercise;
pub mod lesson;
pub mod live;
pub mod open;
pub mod present;
pub mod restore;
pub mod visit;
pub mod what_if;
