//! What the grading page shows besides its files. It can name students, so it ends with the tab, as the files do.

use crate::screens::json;
use serde::{Deserialize, Serialize};

const KEY: &str = "grading-layout";
/// Unlike the layout, this outlasts the tab.
const TRACE_KEY: &str = "view.grading";

#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Layout {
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

/// All that is left of the files after a tab has closed, so that the page can say why they are gone.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Trace {
    pub has_files: bool,
}

impl Layout {
    pub(super) fn load() -> Layout {
        json::load_view(KEY)
    }

    pub(super) fn save(&self) {
        json::save_view(KEY, self);
    }
}

impl Trace {
    pub(super) fn load() -> Trace {
        json::load_view(TRACE_KEY)
    }

    pub(super) fn save(&self) {
        json::save_view(TRACE_KEY, self);
    }
}
