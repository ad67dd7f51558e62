//! A list of the messages in flight, including those that the scene does not draw. Each opens its card.

use crate::i18n::words::Words;
use crate::i18n::{Lang, t, tr};
use crate::model::PageMsg;
use crate::run::select::{Ask, Selection, WindowPoint};
use crate::view::props::Dispatcher;
use kraftscope_core::view::{ClusterView, FlightView};
use kraftscope_core::wire::Api;
use kraftscope_core::world::words::Names;
use yew::prelude::*;

/// The maximum number of messages listed.
const MAX_LISTED_FLIGHTS: usize = 40;

/// The list.
pub(super) fn flights(lang: Lang, view: &ClusterView, send: &Dispatcher) -> Html {
    let count = view.flights.len();
    html! {
        <section class="group" data-testid="flights">
            <h3 class="caps">{ t(lang, "right.flights", &[("n", count.to_string())]) }</h3>
            if count == 0 { <p class="note">{ tr(lang, "right.flights.none") }</p> }
            <ul>{ for view.flights.iter().take(MAX_LISTED_FLIGHTS).map(|flight| line(lang, view, flight, send)) }</ul>
        </section>
    }
}

fn line(lang: Lang, view: &ClusterView, flight: &FlightView, send: &Dispatcher) -> Html {
    let names = Names::default();
    let words = Words { lang, mode: view.mode, topics: &names };
    let due = flight.deliver_at.since(view.now);
    let args = [
        ("due", words.span(due)),
        ("api", flight.api.to_owned()),
        ("from", words.node(flight.from)),
        ("to", words.node(flight.to)),
        ("what", flight.summary.clone()),
    ];
    let key = match (flight.blocked, flight.request) {
        (true, _) => "right.flight.blocked",
        _ if flight.api == Api::Disconnect.name() => "right.flight.disconnect",
        (false, true) => "right.flight.request",
        (false, false) => "right.flight.response",
    };
    let open = PageMsg::Ask(Ask::Click(Selection::Flight(flight.id), WindowPoint::default()));
    html! {
        <li key={flight.id.0} class="flight" data-testid="flight" data-routine={flight.routine.to_string()}>
            <button class="flight-name" onclick={send.on_click(open)}>{ t(lang, key, &args) }</button>
        </li>
    }
}
