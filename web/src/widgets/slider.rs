//! A slider with a few named positions.

use crate::platform::dom;
use yew::prelude::*;

/// The contents of a [`slider`].
#[derive(Debug)]
pub(crate) struct Slider {
    /// The test id.
    pub(crate) id: &'static str,
    /// What it changes.
    pub(crate) name: Html,
    /// The text of each position.
    pub(crate) labels: Vec<String>,
    /// The index of the current position.
    pub(crate) position: usize,
    /// A position that has a remark below its label.
    pub(crate) remark: Option<(usize, String)>,
    /// What a screen reader says after the position's label.
    pub(crate) description: String,
}

/// The slider, which reports the index of each position that it is moved to.
pub(crate) fn slider(slider: Slider, on_move: &Callback<usize>) -> Html {
    let Slider { id, name, labels, position, remark, description } = slider;
    let last = labels.len() - 1;
    let oninput = on_move.reform(move |event: InputEvent| dom::typed(&event).parse().unwrap_or(0).min(last));
    // These keys would otherwise also step through the run.
    let onkeydown = |event: KeyboardEvent| {
        let key = event.key();
        if key.starts_with("Arrow") || key == "Home" || key == "End" {
            event.stop_propagation();
        }
    };
    let remark_at =
        |index: usize| remark.as_ref().filter(|(of, _)| *of == index).map(|(_, text)| text.clone());
    let spoken = [labels[position].clone(), remark_at(position).unwrap_or_default(), description].join(" ");
    let tick = |(index, label): (usize, &String)| {
        html! {
            <span data-current={(index == position).to_string()}>
                { label }{ for remark_at(index).map(|text| html! { <small>{ text }</small> }) }
            </span>
        }
    };
    html! {
        <label class="card-slider">
            <span>{ name }{ " " }<b>{ &labels[position] }</b></span>
            <input type="range" data-testid={id} min="0" max={last.to_string()} value={position.to_string()}
                aria-valuetext={spoken.trim().to_owned()} {oninput} {onkeydown} />
            <span class="card-ticks" aria-hidden="true">{ for labels.iter().enumerate().map(tick) }</span>
        </label>
    }
}
