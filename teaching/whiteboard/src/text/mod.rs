//! The text of a drawing.
//!
//! ```text
//! line      = "drawing 1" | "partition" | "raft" | setting | header | row
//! setting   = ("high-watermark" | "min.insync.replicas") number {note}
//! row       = [label] {attribute} {record | "-" | "_"} {attribute | note}
//! label     = name | {word | attribute} ":"
//! attribute = "leader" | "follower" | "out" | "down" | ("LEO" | "HW" | "term") number
//! record    = field {(":" | "@" | "/") field} | field "(" {field} ")" | "(" field {"," field} ")"
//! field     = number | "e" number | "offset" number | name
//! note      = "(" text ")" | "<-" text | text after a log in brackets
//! ```
//!
//! Every token is understood, reported in a [`Warning`], or refused with a [`ParseError`] that has an example. Only
//! layout and `#` comments are skipped.
//!
//! `token` and `keyword` split a line. `parse` classifies it, with `header`, `label`, `attribute`, `record` and `row` for
//! the rules above. `notation` then decides, once for all rows, which field is the epoch, and `build` makes the drawing.
//! `numbering` reports records that may be a header or labels.

mod attribute;
mod build;
mod error;
mod header;
mod keyword;
mod label;
mod notation;
mod numbering;
mod parse;
mod print;
mod record;
mod remark;
mod row;
mod token;

pub use error::{Advice, ParseError, Problem};
pub use remark::{Remark, Warning};

/// The number of the text format. Higher ones are rejected.
pub const FORMAT: u32 = 1;
/// The size above which a text is rejected unread.
pub const MAX_TEXT_BYTES: usize = 20_000;
