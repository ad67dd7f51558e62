//! The test cases, by subject.

mod admin;
mod changes;
mod configs;
mod groups;
mod records;
mod topics;
mod transactions;
