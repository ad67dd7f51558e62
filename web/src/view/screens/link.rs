//! How views send messages.

#[cfg(test)]
use super::test_page::screen::{Control, offer, offer_field};
use crate::activities::open::Open;
use crate::address::Place;
use crate::platform::dom;
use crate::screens::AppMsg;
use yew::prelude::*;

/// Turns browser events into messages.
#[derive(Clone, Debug, PartialEq)]
pub struct Link(pub Callback<AppMsg>);

impl Link {
    /// Sends a message now.
    pub(crate) fn now(&self, msg: impl Into<AppMsg>) {
        self.0.emit(msg.into());
    }

    /// Sends this message on a click.
    pub(crate) fn on_click(&self, msg: impl Into<AppMsg>) -> Callback<MouseEvent> {
        self.on(msg.into())
    }

    /// Sends this message on any event.
    pub(crate) fn on<Event: 'static>(&self, msg: AppMsg) -> Callback<Event> {
        #[cfg(test)]
        offer(Control::Button(msg.clone()));
        self.0.reform(move |_| msg.clone())
    }

    /// Sends `make(text)` when a field's change is committed.
    pub(crate) fn on_change<M: Into<AppMsg>>(&self, make: impl Fn(String) -> M + 'static) -> Callback<Event> {
        self.0.reform(move |event: Event| make(dom::changed(&event)).into())
    }

    /// Sends `make(text)` on every keystroke in a field.
    pub(crate) fn on_input<M: Into<AppMsg> + 'static>(
        &self,
        make: impl Fn(String) -> M + 'static,
    ) -> Callback<InputEvent> {
        #[cfg(test)]
        let make = offer_field(make);
        self.0.reform(move |event: InputEvent| make(dom::typed(&event)).into())
    }

    /// A link to a place. A plain click opens it in this page, and the browser handles any other.
    pub(crate) fn to(
        &self,
        place: Place,
        id: &str,
        class: &'static str,
        is_current: bool,
        content: Html,
    ) -> Html {
        let href = format!("#{place}");
        #[cfg(test)]
        offer(Control::Button(place.clone().open().into()));
        let link = self.clone();
        let onclick = move |event: MouseEvent| {
            if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
                event.prevent_default();
                link.now(place.clone().open());
            }
        };
        html! { <a {href} {class} data-testid={id.to_owned()} aria-current={is_current.then_some("page")} {onclick}>{ content }</a> }
    }
}
