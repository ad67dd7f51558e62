//! The figures and marks of the scenes, beside text.

use kraftscope_scenes::emblem::{self, Emblem};
use kraftscope_scenes::guess::letter;
use yew::prelude::*;

/// The usual sizes in pixels. A small broker has no slot and no light, so that its number can be read.
const LARGE: f64 = 44.0;
const SMALL: f64 = 22.0;

/// The figure of a process. Its crown needs room above it.
pub(crate) fn large(emblem: Emblem) -> Html {
    Html::from_html_unchecked(emblem.element(LARGE).into())
}

/// The figure of a process within a line of text.
pub(crate) fn small(emblem: Emblem) -> Html {
    Html::from_html_unchecked(emblem.element(SMALL).into())
}

/// The letter that links the option at this position of a list to its mark in the picture.
pub(crate) fn option(position: usize) -> Html {
    html! {
        <i class="guess-badge" aria-hidden="true" data-letter={letter(position)}>
            { Html::from_html_unchecked(emblem::diamond().into()) }
        </i>
    }
}
