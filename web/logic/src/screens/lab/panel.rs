//! What a lab's panel shows, apart from the notebook. It is stored, so that the lab opens as it was left.

use crate::screens::view_state::View;
use serde::{Deserialize, Serialize};

/// A tab of the lab's panel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are those on the page")]
pub enum LabTab {
    #[default]
    Task,
    Verdict,
    Hints,
    Attempts,
    Syntax,
}

/// A point in a counterexample.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Point {
    /// The healthy cluster.
    Start,
    /// The call of the rule that did the damage.
    #[default]
    Call,
    /// The damage.
    Damage,
}

#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Panel {
    pub tab: LabTab,
    /// The rule of the last verdict. Verdicts are not stored, so it is checked again.
    pub checked: Option<String>,
    /// The point of its counterexample that was chosen last.
    pub point: Point,
    /// The caret's byte offset when suggestions were requested.
    pub caret: usize,
    pub suggestions: Vec<String>,
    pub highlighted: usize,
}

impl View for Panel {
    const KEY: &str = "view.lab";
}
