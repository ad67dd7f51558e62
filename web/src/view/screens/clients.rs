//! The list of the live cluster's requests and responses.

use super::{Link, tools};
use crate::activities::live::{self};
use crate::i18n::tr;
use crate::model::Model;
use crate::screens::clients::{Clients, Exchange, duration};
use crate::widgets::{self, parent, tagged, text};
use yew::prelude::*;

/// The tab, with the newest request first.
pub(crate) fn view(clients: &Clients, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let line = |class, exchange: &Exchange, response: String, took| {
        let client =
            if exchange.client.is_empty() { tr(lang, "live.nameless") } else { exchange.client.clone() };
        let cells = [
            duration(exchange.at),
            client,
            exchange.broker.to_string(),
            exchange.request.clone(),
            response,
            duration(took),
        ];
        parent("tr", class, cells.map(|cell| text("td", "", cell)).into())
    };
    let waiting = clients
        .waiting
        .iter()
        .map(|it| line("is-waiting", it, tr(lang, "live.waits-still"), clients.now.saturating_sub(it.at)));
    let answered = clients.responses.iter().rev().map(|it| {
        line(
            if it.error(lang).is_some() { "is-bad" } else { "" },
            it,
            it.response.clone().unwrap_or_else(|| tr(lang, "live.cut")),
            it.took,
        )
    });
    let rows: Vec<Html> = waiting.chain(answered).collect();
    let head = ["time", "client", "broker", "request", "answer", "took"]
        .map(|name| text("th", "", tr(lang, &format!("live.{name}"))));
    let list = match rows.is_empty() {
        true => tagged("p", "note", "live-none", tr(lang, "live.nobody").into()),
        false => parent(
            "table",
            "live-table",
            vec![
                parent("thead", "", vec![parent("tr", "", head.into())]),
                tagged("tbody", "", "live-rows", rows.into_iter().collect()),
            ],
        ),
    };
    let servers = format!("bootstrap.servers={}", live::cluster(model).map_or("", |live| &live.servers));
    let controls = vec![
        tagged("code", "mono", "live-servers", servers.clone().into()),
        tools::copy_button("live-copy", lang, servers, link),
        widgets::note(tr(lang, "live.what")),
    ];
    tools::panel(controls, tr(lang, "dock.clients"), list)
}
