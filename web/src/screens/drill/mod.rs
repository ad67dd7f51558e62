//! Drills, in which the student makes a node's decisions.

pub mod exercise;
pub mod figure;
