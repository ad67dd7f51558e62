//! Finds a history that leads to drawn logs of a Kafka partition or a Raft group.
//!
//! Nothing is written into disks. The result is an ordinary scenario, so it proves that the state can arise.
//!
//! ```
//! use kraftscope_whiteboard::{Drawing, Verdict, solve};
//!
//! let drawing = Drawing::parse("partition\n1 1 1 1 1\n1 1 1\n1 1 1 1").expect("a drawing");
//! let Ok(Verdict::Possible(solution)) = solve(&drawing, &|| false) else { panic!("no history") };
//! assert_eq!(solution.state.high_watermark, Some(3));
//!
//! let crash = solution.answers().and_then(|answers| answers.leader_crash).expect("there is a leader");
//! assert_eq!(crash.state.leader, Some(1));
//! ```
//!
//! | To | Use | Simulates |
//! |---|---|---|
//! | Read or print the text | [`Drawing::parse`], [`Drawing::parse_with_warnings`]; `to_string`, [`Drawing::to_stored_text`] | No |
//! | Edit | The fields of [`Drawing`], which may hold any values | No |
//! | Show what is assumed | [`Drawing::completed`] at once, and [`Solution::state`] when there is one | No |
//! | Switch the kind | [`Drawing::to_kind`] | No |
//! | Draw a moment of a run | [`Drawing::of_run`] | No |
//! | Offer examples | [`EXAMPLES`] | No |
//! | Find a broken rule | [`Drawing::violation`] | No |
//! | Count Raft's votes | [`Drawing::ballots`] | No |
//! | Get a verdict | [`solve`] | Yes |
//! | Run from the drawing | [`Solution::scenario`], which ends at the drawn state | |
//! | Tell the history | [`Solution::steps`], [`Handover`] | |
//! | Answer an exam's questions | [`Solution::answers`]; each answer has a [`Watch`] | Yes |
//!
//! Rows and offsets count from 0, and row 0 is `broker-1` of `orders-0`. Results are plain data that postcard can encode,
//! so a page can leave the simulating functions to its worker, and does not link them. The crate has no clock and no
//! random source.

#![warn(missing_docs)]

mod answers;
mod ballot;
mod drawing;
mod epoch_plan;
mod examples;
mod handover;
pub mod lesson;
mod logs;
mod message_filter;
mod observe;
mod partition;
mod raft;
mod recorder;
mod rules;
mod step;
mod text;
mod verdict;

pub use answers::{Answers, Candidate, Commitment, Repair, SettledRun, Threat, Watch};
pub use ballot::Ballot;
pub use drawing::{Drawing, Epoch, Kind, Limit, MAX_EPOCH, MAX_EPOCHS, MAX_RECORDS, Row};
pub use examples::{Credit, EXAMPLES, Example};
pub use handover::{Cause, Handover};
pub use observe::Misfit;
pub use rules::{Cell, Rule, Violation};
pub use step::{Change, Step};
pub use text::{Advice, FORMAT, MAX_TEXT_BYTES, ParseError, Problem, Remark, Warning};
pub use verdict::{Hint, Solution, Verdict, solve};
