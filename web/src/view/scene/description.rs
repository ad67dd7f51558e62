//! The scene in words, for screen readers.

use crate::i18n::{Lang, tr};
use crate::widgets::{parent, text};
use kraftscope_scenes::description::Section;
use yew::prelude::*;

/// A heading for each section, and a paragraph for each fact.
pub(super) fn view(lang: Lang, sections: &[Section]) -> Html {
    let mut parts = vec![text("h2", "", tr(lang, "stage.description"))];
    for section in sections {
        parts.push(text("h3", "", &section.title));
        parts.push(parent("div", "", section.lines.iter().map(|line| text("p", "", line)).collect()));
    }
    html! { <div class="hidden-words sc-words" data-testid="scene-words">{ for parts }</div> }
}
