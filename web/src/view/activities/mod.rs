//! The views of the [activities](crate::activities), under the same names.

pub mod answer_story;
pub mod challenge;
pub mod claim;
pub mod compare;
pub mod consequence;
pub mod demonstration;
pub mod drawn;
pub mod lesson;
pub mod live;
pub mod present;
pub mod visit;
pub mod what_if;
