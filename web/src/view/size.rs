//! Measures an element for a component.

use crate::platform::prerender;
use crate::platform::size::SizeWatch;
use yew::prelude::*;

/// The width and the height of an element; zero until it has been rendered. A prerendered element fills the stage.
#[hook]
pub(super) fn use_size(element: &NodeRef) -> (f64, f64) {
    let size = use_state_eq(|| prerender::assumed_stage().unwrap_or_default());
    let element = element.clone();
    let setter = size.setter();
    use_effect_with((), move |()| {
        let watch = SizeWatch::of(&element, move |width, height| setter.set((width, height)));
        watch.iter().for_each(SizeWatch::report);
        move || drop(watch)
    });
    *size
}
