//! Tests of reading and writing the formats of Kafka's tools.
//!
//! They share one binary, which compiles faster than many.

mod advice;
mod commands;
mod describe;
mod import;
mod sites;
