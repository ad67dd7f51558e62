//! Decisions, from the protocol to the command line. Only this crate links the fuzzer, the labs and the words.

mod command;
mod notes;
mod random_runs;
mod rules;
