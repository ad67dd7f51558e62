//! Stretches of a run that play without the page: in articles, exports and on the first screen.

pub mod clip;
#[doc(hidden)]
pub mod keyframes;
#[doc(hidden)]
pub mod storyboard;
pub mod welcome;
