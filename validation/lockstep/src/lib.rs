//! Gives Apache Kafka's own classes and the simulator's components the same inputs, and compares them after each one.
//!
//! The [`Oracle`] is a JVM that generates random inputs, in the language of case files, together with Kafka's output.
//! A [`Comparison`] repeats them in the simulator, and [`shrink()`] reduces a [`Difference`] to a short case. See
//! `validation/lockstep/README.md`.

mod comparison;
mod coverage;
mod difference;
mod oracle;
mod shrink;
mod step;

pub use comparison::Comparison;
pub use coverage::Coverage;
pub use difference::Difference;
pub use oracle::{COMPONENTS, Oracle};
pub use shrink::shrink;
pub use step::Step;
