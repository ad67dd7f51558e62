//! A section that opens and closes. Its screen knows which, so that it can be stored.

use yew::prelude::*;

/// The state of a section, and what changes it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Fold {
    pub is_open: bool,
    pub on_toggle: Callback<()>,
}

impl Fold {
    /// The section, under this summary.
    pub(crate) fn view(&self, class: &'static str, id: &str, summary: String, content: Html) -> Html {
        let onclick = self.on_toggle.reform(|event: MouseEvent| event.prevent_default());
        html! {
            <details {class} data-testid={id.to_owned()} open={self.is_open}>
                <summary {onclick}>{ summary }</summary>{ content }
            </details>
        }
    }
}
