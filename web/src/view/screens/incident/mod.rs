//! An incident: the shift with its dashboard and terminal, and the debrief.

mod dashboard;
mod debrief;
mod shift;
mod terminal;
#[cfg(test)]
mod tests;

pub(crate) use shift::view;
