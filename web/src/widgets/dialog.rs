//! Modal dialogs. Some screen readers ignore everything outside one, so each has its own live region and shows the errors
//! that are raised while it is open.

use super::icon::icon;
use crate::i18n::{Lang, tr};
use crate::platform::speech;
use yew::prelude::*;

/// The error for the open dialog, as a context.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct DialogError(pub Option<Html>);

/// A dialog in the centre of the page.
pub(crate) fn dialog(
    lang: Lang,
    id: &'static str,
    title: String,
    close: Callback<MouseEvent>,
    body: Html,
) -> Html {
    html! {
        <div class="veil" onclick={close.clone()}>
            <section class="dialogue" role="dialog" aria-modal="true" aria-label={title.clone()} data-testid={id}
                onclick={|event: MouseEvent| event.stop_propagation()}>
                <div class="dialogue-head">
                    <h2>{ title }</h2>
                    <button class="button quiet icon" id="overlay-close" data-testid="overlay-close" aria-label={tr(lang, "close")}
                        onclick={close}>{ icon("close") }</button>
                </div>
                <DialogMessages />
                { body }
            </section>
        </div>
    }
}

/// A dialog's error and live region.
#[component]
pub(crate) fn DialogMessages() -> Html {
    let error = use_context::<DialogError>().and_then(|error| error.0);
    html! { <>{ live_region(speech::DIALOG_REGION) }{ for error }</> }
}

/// An element for `speech` to write to.
pub(crate) fn live_region(id: &'static str) -> Html {
    html! { <p class="hidden-words aloud" {id} aria-live="polite" aria-atomic="true" data-testid={id} /> }
}
