//! Former names of public items, grouped by the top-level module that defines them.
//!
//! Each is re-exported from the module where it used to be, so existing programs still compile.

pub(crate) mod caption {
    /// The former name of [`MAX_CAPTION_WORDS`](crate::caption::MAX_CAPTION_WORDS).
    #[deprecated(note = "renamed to MAX_CAPTION_WORDS")]
    pub const MOST_WORDS: usize = crate::caption::MAX_CAPTION_WORDS;
}

pub(crate) mod drill {
    /// The former name of [`FigureNode`](crate::drill::FigureNode).
    #[deprecated(note = "renamed to FigureNode")]
    pub type Lane = crate::drill::FigureNode;
}

pub(crate) mod outcome {
    /// The former name of [`LabelledLane`](crate::outcome::LabelledLane).
    #[deprecated(note = "renamed to LabelledLane")]
    pub type Lane = crate::outcome::LabelledLane;

    /// The former name of [`RunReport`](crate::outcome::RunReport).
    #[deprecated(note = "renamed to RunReport")]
    pub type Sheet = crate::outcome::RunReport;
}

pub(crate) mod sentence {
    /// The former name of [`NoteArgs`](crate::sentence::NoteArgs).
    #[deprecated(note = "renamed to NoteArgs")]
    pub type Said = crate::sentence::NoteArgs;
}

/// The former name of [`actions`](crate::actions).
#[deprecated(note = "renamed to actions")]
pub mod doings {
    pub use crate::actions::{did, event, happened, label, percent};
}
