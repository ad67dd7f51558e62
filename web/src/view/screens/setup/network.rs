//! Network conditions: the current latency per hop and the rates of random faults.

use crate::i18n::actions::percent;
use crate::i18n::{Lang, t, tr};
use crate::model::ActMsg;
use crate::view::screens::Link;
use kraftscope_core::world::action::{Action, Change, Rate};
use kraftscope_core::world::net::Latency;
use yew::prelude::*;

/// The rates offered, in parts per million.
const PARTS: [u32; 5] = [0, 1_000, 10_000, 50_000, 200_000];

/// The current network conditions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct NetworkConditions {
    /// The latency of one hop.
    pub(super) latency: Latency,
    /// Fault rates in parts per million.
    pub(super) rates: Vec<(Rate, u32)>,
}

/// The section for these conditions.
pub(super) fn network(lang: Lang, conditions: &NetworkConditions, send: &Link) -> Html {
    let onchange = send.on_change(|name| {
        let latency = Latency::parse(&name).unwrap_or_default();
        ActMsg::Do(vec![Action::Configure(Change::Latency(latency))])
    });
    html! {
        <details class="group" data-testid="chance">
            <summary><h2>{ tr(lang, "left.chance") }</h2></summary>
            <p class="note">{ tr(lang, "left.chance.what") }</p>
            <label class="pair">
                <span>{ tr(lang, "left.latency") }</span>
                <select class="field" data-testid="weather-latency" {onchange}>
                    { for Latency::ALL.map(|latency| html! {
                        <option key={latency.name()} value={latency.name()} selected={latency == conditions.latency}>
                            { tr(lang, &format!("latency.{}", latency.name())) }
                        </option>
                    }) }
                </select>
            </label>
            { for Rate::ALL.map(|rate| line(lang, rate, conditions, send)) }
        </details>
    }
}

fn line(lang: Lang, rate: Rate, conditions: &NetworkConditions, send: &Link) -> Html {
    let now = conditions.rates.iter().find(|(known, _)| *known == rate).map_or(0, |(_, parts)| *parts);
    let onchange = send.on_change(move |parts| {
        ActMsg::Do(vec![Action::Configure(Change::Rate(rate, parts.parse().unwrap_or(0)))])
    });
    let mut offered = PARTS.to_vec();
    if !offered.contains(&now) {
        offered.push(now);
    }
    html! {
        <label class="pair" key={rate.name()}>
            <span>{ tr(lang, &format!("rate.{}", rate.name())) }</span>
            <select class="field" data-testid={format!("rate-{}", rate.name())} {onchange}>
                { for offered.into_iter().map(|parts| html! {
                    <option key={parts} value={parts.to_string()} selected={parts == now}>
                        { t(lang, "left.percent", &[("n", percent(parts))]) }
                    </option>
                }) }
            </select>
        </label>
    }
}
