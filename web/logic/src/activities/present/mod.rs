//! Presents activities to a class: opens the cues of a plan, and draws the strip and the speaker's notes.

pub mod place;
pub mod plan;
#[cfg(test)]
mod tests;
