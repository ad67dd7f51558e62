//! The list of teaching plans, their editor, and the slides of a class.

mod editor;
mod list;
mod own_question;
mod picker;
mod pictures;
mod poll;
mod rehearsing;
mod slides;
mod step;
#[cfg(test)]
mod tests;

pub(super) use editor::address_warning;
pub(crate) use editor::view;
pub(crate) use list::list;
pub(crate) use own_question::below_picture;
pub(crate) use rehearsing::{rehearsal_bar, rehearsal_button};
pub(crate) use slides::{notes, slide};
