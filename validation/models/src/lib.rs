//! Abstract models of Kafka replication, and a model checker that explores all of their states.
//!
//! Start with [`run::Search`] to check a built-in model, or implement [`explore::Model`] to check your own.
//!
//! ```
//! use kraftscope_models::explore::Limits;
//! use kraftscope_models::rules::Rules;
//! use kraftscope_models::run::{Search, Subject};
//! use kraftscope_models::spec::{Size, Spec};
//!
//! // Before KIP-101, followers truncated to the high watermark, which can lose records.
//! let subject = Subject::Partition(Rules::of(Spec::HighWatermark));
//! let size = Size { replicas: 2, log: 2, records: 2, max_epoch: 1 };
//! let mut search = Search::new(subject, size, Limits::default())?;
//! while search.advance(1_000) {}
//! assert_eq!(search.states(), 1_251);
//! assert!(search.verdicts().iter().any(|verdict| verdict.length.is_some()));
//! # Ok::<(), String>(())
//! ```
//!
//! There are five models of a partition, one for each version of the protocol, and one model of asynchronous ISR
//! changes. All are ports of Jason Gustafson's TLA+ modules (hachikuji/kafka-specification). They are small enough to
//! explore exhaustively, so their exact state counts serve as a test oracle: a mistake in a rule or in the explorer
//! changes the count. They are also the reference against which the simulator's protocol code is checked, step by step.
//!
//! Reading order: [`spec`] (models and sizes), [`replicas`] (the state interface), [`rules`] (transitions),
//! [`invariants`] (invariants), [`packed`] (the state in 40 bytes), [`partition`] and [`async_isr`] (the models),
//! [`explore`] (breadth-first search, using [`seen`]), [`words`] (formatting), [`run`].
//!
//! The models deliberately ignore time, messages and disks, and do not depend on `kraftscope-core`.
//!
//! Left out: TypeOk and LeaderInIsr, which are false as published; fairness and liveness; symmetry reduction, so that
//! every count can be compared with TLC's.
#![no_std]

extern crate alloc;

pub mod async_isr;
pub mod explore;
pub mod invariants;
pub mod packed;
pub mod partition;
pub mod replicas;
pub mod rules;

pub mod run;
pub mod seen;
pub mod spec;
pub mod words;
