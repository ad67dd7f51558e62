//! The overlays with which an audience takes part in a presentation.

mod code;
mod hands;

pub(crate) use code::view as code_view;
pub(crate) use hands::view as hands_view;
