//! The box for the audience's text. A remote cannot scroll, so a long text gets a smaller font.

use crate::platform::size::{SizeWatch, shrink_to_fit};
use yew::html::ChildrenProps;
use yew::prelude::*;

/// The style sheet takes 1 px from a font of 28 px for each step. Before that, a question's premise takes four.
const MAX_SHRINK_STEPS: u32 = 14;

/// Its children, in the largest font at which they fit.
#[component]
pub(super) fn FittedWords(props: &ChildrenProps) -> Html {
    let node = use_node_ref();
    use_effect_with(node.clone(), |node| {
        let watched = node.clone();
        let watch = SizeWatch::of(node, move |_, _| shrink_to_fit(&watched, MAX_SHRINK_STEPS));
        move || drop(watch)
    });
    use_effect({
        let node = node.clone();
        move || shrink_to_fit(&node, MAX_SHRINK_STEPS)
    });
    html! { <div class="strip-words" ref={node}>{ props.children.clone() }</div> }
}
