//! The results of the commands that control a live cluster.

use kraftscope_core::time::Time;
use std::fmt;

/// The result of a command that succeeded.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reply {
    /// The simulated time at which the command finished.
    pub time: Time,
    /// The data that the command returned.
    pub output: Output,
    /// Signs that the command may not do what was intended, such as a `client.id` that no client has used.
    pub warnings: Vec<String>,
}

/// The data that a command returns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// The command returns no data.
    None,
    /// The condition of a `wait` became true.
    Reached,
    /// The actions that a line performed, with selectors resolved, as a saved session lists them.
    Actions(Vec<String>),
    /// The lines of `show` or `clients`.
    Lines(Vec<String>),
    /// The value of `get`, or `None` if there is currently no such value.
    Value(Option<String>),
}

/// The reason why a command failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FailureKind {
    /// The line is not a valid command, or its action is not possible now.
    Invalid,
    /// The cluster received an admin command and rejected it.
    Rejected,
    /// The condition of an `expect` is false, or stays undecided.
    Expectation,
    /// The condition of a `wait` did not become true in time.
    Timeout,
    /// The session ended before the command finished.
    Ended,
}

impl FailureKind {
    /// Its name in machine-readable output.
    pub const fn name(self) -> &'static str {
        match self {
            FailureKind::Invalid => "invalid",
            FailureKind::Rejected => "rejected",
            FailureKind::Expectation => "expectation",
            FailureKind::Timeout => "timeout",
            FailureKind::Ended => "ended",
        }
    }
}

/// A command that failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The reason.
    pub kind: FailureKind,
    /// A description of the problem and how to fix it.
    pub message: String,
}

impl Failure {
    pub(crate) fn ended() -> Failure {
        Failure { kind: FailureKind::Ended, message: "the session has ended".into() }
    }
}

/// Converts a parser's error.
impl From<String> for Failure {
    fn from(message: String) -> Failure {
        Failure { kind: FailureKind::Invalid, message }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Failure {}

/// The number of `expect` lines that have not passed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Expectations {
    /// The expectations that were false, invalid or never decided.
    pub failed: usize,
    /// The expectations that the scenario's script has not reached, or that are not decided yet.
    pub pending: usize,
}
