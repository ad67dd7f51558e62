//! A list of the messages in flight, for keyboards and screen readers. It is also easier to click than a dot.

use super::super::props::Dispatcher;
use crate::i18n::words::Words;
use crate::i18n::{Lang, t, tr};
use crate::menu;
use crate::model::{ActMsg, PageMsg};
use crate::select::Selection;
use kraftscope_core::scenario::words::Names;
use kraftscope_core::view::{ClusterView, FlightView};
use kraftscope_core::wire::Api;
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
    let target = Selection::Flight(flight.id);
    let buttons = menu::of_flight(flight.id).into_iter().enumerate().map(|(i, item)| {
        let label = t(lang, &format!("do.{}", item.name), &item.args);
        html! {
            <button key={i} class="button quiet small" data-testid={format!("flight-{}", item.name)}
                onclick={send.on_click(ActMsg::Do(item.actions))}>{ label }</button>
        }
    });
    html! {
        <li key={flight.id.0} class="flight" data-testid="flight" data-routine={flight.routine.to_string()}>
            <button class="flight-name" onclick={send.on_click(PageMsg::Select(Some(target)))}>{ t(lang, key, &args) }</button>
            <span class="deeds">{ for buttons }</span>
        </li>
    }
}
