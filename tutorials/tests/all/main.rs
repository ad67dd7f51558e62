//! Tests of the lessons, challenges and claims.
//!
//! They share one binary, which compiles faster than many.

mod challenges;
mod chapters;
mod chinese_terms;
mod claims;
mod declared_timing;
mod drawings;
mod drills;
mod formats;
mod old_timing;
mod pinned;
mod questions;
mod takeaways;
