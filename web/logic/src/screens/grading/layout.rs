//! What the grading page shows besides its files. It can name students, so it ends with the tab, as the files do.

use crate::screens::view_state::View;
use serde::{Deserialize, Serialize};

#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layout {
    pub pasted: String,
    /// Why the latest files were not added.
    pub refusal: String,
    pub shows_replies: bool,
    pub hides_solved: bool,
    pub expanded: Vec<usize>,
    /// The answers whose lists of students have been used.
    pub offered: Vec<usize>,
    /// A student's run is on the stage.
    pub is_looking: bool,
}

impl View for Layout {
    const KEY: &str = "grading-layout";
}

/// All that is left of the files after a tab has closed, so that the page can say why they are gone.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Trace {
    pub has_files: bool,
}

impl View for Trace {
    /// Unlike the layout, this outlasts the tab.
    const KEY: &str = "view.grading";
}
