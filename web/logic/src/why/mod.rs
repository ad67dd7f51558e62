//! Finds the answer to a student's "why?".
//!
//! `clue` turns a note or a timer into a question. `search` follows the latest note that fits a question to its
//! decision, or asks the nodes what they would decide now, and `answer` chooses among the results. `causes` adds the
//! events that led there, `stuck` what blocks the cluster, and `inaction` why a node has no reason to act. `learned`
//! finds when a node came to know an input, and `origin` the decision behind a metadata record or a znode.
//!
//! A scene lists its landmarks, such as the high watermark or a ballot. They turn a click into a `Query`, and a
//! decision into highlights.

mod answer;
mod causes;
mod clue;
mod inaction;
mod learned;
pub mod origin;
mod search;
mod stuck;

pub use answer::{Answer, Situation, label};
pub use causes::WhyLink;
pub use learned::{is_learned, learned_at};
pub(crate) use stuck::{awaits_unclean_election, unable_to_close};
pub use stuck::{older_write, stuck};
