//! The views of the [`screens`](crate::screens), under the same names.

pub(crate) mod alerts;
pub(crate) mod assign;
pub(crate) mod audience;
pub(crate) mod backup;
pub(crate) mod bug_search;
pub(crate) mod clients;
pub(crate) mod drafts;
pub(crate) mod drill;
pub(crate) mod editor;
pub(crate) mod exam;
pub(crate) mod files;
pub(crate) mod grading;
pub(crate) mod homework;
pub(crate) mod import;
pub(crate) mod incident;
pub(crate) mod lab;
pub(crate) mod learn;
mod link;
pub(crate) mod overrides;
pub(crate) mod plan;
#[cfg(test)]
mod playback_tests;
pub(crate) mod practice;
pub(crate) mod search;
pub(crate) mod setup;
pub(crate) mod teach;
#[cfg(test)]
mod test_page;
pub(crate) mod tools;
#[cfg(test)]
mod walk_tests;
pub(crate) mod whiteboard;

pub use link::Link;
