//! Stretches of a run that play without the page: in articles, exports and on the first screen.

pub mod clip;
pub mod keyframes;
pub mod storyboard;
pub mod welcome;
