//! The banner above a rehearsed what-if.

use crate::model::Model;
use crate::widgets::{parent, text};
use yew::prelude::*;

/// The stage, below the question of the what-if that its frame belongs to.
pub(crate) fn framed(stage: Html, model: &Model) -> Html {
    match model.activity.demonstration().map(|state| &state.frame().what_if) {
        Some(title) if !title.is_empty() => parent(
            "div",
            "what-if-frame",
            vec![parent("div", "what-if-banner", vec![text("b", "", title)]), stage],
        ),
        _ => stage,
    }
}
