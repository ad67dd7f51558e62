//! User configuration: the release, the switches that differ between releases, and every setting under its Kafka key.

pub mod config;
pub mod release;
mod semantics;
pub mod switches;
mod version;
