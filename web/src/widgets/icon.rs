//! Button icons, as inline SVG in the text colour.

use yew::prelude::*;

/// The paths by name, on a grid of 16 × 16.
fn path(name: &str) -> &'static str {
    match name {
        "back" => "M12.5 3 6 8l6.5 5V3zM3.5 3h2v10h-2z",
        "play" => "M4 2.5v11L13 8z",
        "pause" => "M3.5 3h3v10h-3zM9.5 3h3v10h-3z",
        "forward" => "M3.5 3 10 8l-6.5 5V3zM10.5 3h2v10h-2z",
        "crown" => "M1.4 13.5 0 4.2l4.7 3.1L8 1.2l3.3 6.1L16 4.2l-1.4 9.3z",
        "close" => {
            "M3.3 4.4 4.4 3.3 8 6.9l3.6-3.6 1.1 1.1L9.1 8l3.6 3.6-1.1 1.1L8 9.1l-3.6 3.6-1.1-1.1L6.9 8z"
        }
        "search" => {
            "M6.8 1a5.8 5.8 0 0 1 4.6 9.3l3.8 3.8-1.1 1.1-3.8-3.8A5.8 5.8 0 1 1 6.8 1zm0 1.6a4.2 4.2 0 1 0 0 8.4 4.2 4.2 0 0 0 0-8.4z"
        }
        "language" => {
            "M8 .5a7.5 7.5 0 1 1 0 15 7.5 7.5 0 0 1 0-15zM5.9 2.2a6.2 6.2 0 0 0-4 5.2h2.7c.1-2 .5-3.8 1.3-5.2zm4.2 0c.8 1.4 1.2 3.2 1.3 5.2h2.7a6.2 6.2 0 0 0-4-5.2zM8 1.9C6.8 3.1 6 5 5.9 7.4h4.2C10 5 9.2 3.1 8 1.9zM1.9 8.6a6.2 6.2 0 0 0 4 5.2c-.8-1.4-1.2-3.2-1.3-5.2zm4 0C6 11 6.8 12.9 8 14.1c1.2-1.2 2-3.1 2.1-5.5zm5.5 0c-.1 2-.5 3.8-1.3 5.2a6.2 6.2 0 0 0 4-5.2z"
        }
        "code" => {
            "M1 1h6v6H1zM3 3v2h2V3zM9 1h6v6H9zM11 3v2h2V3zM1 9h6v6H1zM3 11v2h2v-2zM9 9h3v3H9zM12 12h3v3h-3z"
        }
        "undo" => "M6 1.5v3.2h4a4.65 4.65 0 0 1 0 9.3H5v-1.7h5a2.95 2.95 0 0 0 0-5.9H6v3.2L1 5.55z",
        "redo" => "M10 1.5v3.2H6A4.65 4.65 0 0 0 6 14h5v-1.7H6a2.95 2.95 0 0 1 0-5.9h4v3.2l5-4.05z",
        "sequence" => {
            "M1 1h1.5v14H1zM13.5 1H15v14h-1.5zM3.5 4.3H9V2.2L12.8 5 9 7.8V5.7H3.5zM12.5 10.3H7V8.2L3.2 11 7 13.8v-2.1h5.5z"
        }
        "bars" => "M2 2h7v3H2zM2 6.5h12v3H2zM2 11h4v3H2z",
        "side" => "M1 2h14v12H1zM10.4 3.5v9h3.1v-9z",
        "more" => {
            "M3 6.5a1.5 1.5 0 1 1 0 3 1.5 1.5 0 0 1 0-3zM8 6.5a1.5 1.5 0 1 1 0 3 1.5 1.5 0 0 1 0-3zM13 6.5a1.5 1.5 0 1 1 0 3 1.5 1.5 0 0 1 0-3z"
        }
        "check" => "M6.3 12.6 2 8.3l1.3-1.3 3 3L12.7 3.4 14 4.7z",
        _ => "M2 2h12v12H2z",
    }
}

/// The icon with this name.
pub(crate) fn icon(name: &str) -> Html {
    html! {
        <svg class="sign" viewBox="0 0 16 16" width="16" height="16" aria-hidden="true" focusable="false">
            <path d={path(name)} fill="currentColor" fill-rule="evenodd" />
        </svg>
    }
}
