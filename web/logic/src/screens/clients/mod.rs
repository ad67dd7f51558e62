//! The connection to a cluster that serves real clients, and the tab that lists their requests and responses.
//!
//! The server's side and the format of its messages are in `cli/src/live/page.rs`. Times are virtual microseconds.

use super::{Command, Context, json};
use crate::activities::live::{LiveClient, LiveMsg};
use crate::browser::{clock, random};
use crate::i18n::{Lang, t, tr};
use kraftscope_core::id::NodeId;
use serde_json::Value;

const MAX_RESPONSES: usize = 300;
/// A client is shown as waiting after this long.
const LONG_WAIT_MICROS: u64 = 700_000;
/// An unanswered request for the whole run is not repeated for this long.
const MIN_HELLO_INTERVAL_MS: f64 = 1000.0;

/// What the connection to the cluster reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Signal {
    /// The subscription has started.
    Opened,
    /// The cluster sent this JSON.
    Update(String),
    /// The subscription has ended.
    Closed,
    /// A command was not delivered.
    Unreachable,
}

/// A request, and its response if it has one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exchange {
    seat: u16,
    pub client: String,
    pub broker: u64,
    pub request: String,
    pub at: u64,
    /// `None` if the connection was cut.
    pub response: Option<String>,
    pub took: u64,
}

impl Exchange {
    fn read(value: &Value) -> Exchange {
        let number = |name: &str| value[name].as_u64().unwrap_or_default();
        Exchange {
            seat: number("seat") as u16,
            client: json::text(&value["client"]),
            broker: number("broker"),
            request: json::text(&value["what"]),
            at: number("at"),
            response: value["answer"].as_str().map(str::to_owned),
            took: number("took"),
        }
    }

    /// The request's API, without its version.
    fn api(&self) -> String {
        self.request.split(' ').next().unwrap_or_default().to_owned()
    }

    pub fn error(&self, lang: Lang) -> Option<String> {
        let Some(response) = &self.response else { return Some(tr(lang, "live.cut")) };
        let is_code = |word: &&str| {
            word.trim_matches('_').contains('_')
                && word.bytes().all(|it| it.is_ascii_uppercase() || it == b'_')
        };
        response.split(|it: char| !it.is_alphanumeric() && it != '_').find(is_code).map(str::to_owned)
    }
}

pub fn duration(micros: u64) -> String {
    let tenths = (micros + 50_000) / 100_000;
    if micros < 1_000_000 {
        format!("{} ms", (micros + 500) / 1000)
    } else {
        format!("{}.{} s", tenths / 10, tenths % 10)
    }
}

/// The connection and the traffic that it has reported.
#[derive(Debug, Default)]
pub struct Clients {
    /// Identifies this page, so that replies can be routed back to it. Empty while there is no subscription.
    id: String,
    greeted_at: Option<f64>,
    pub now: u64,
    /// The number of responses that the cluster has sent.
    answered: u64,
    pub waiting: Vec<Exchange>,
    pub responses: Vec<Exchange>,
    /// Each client's latest response.
    latest: Vec<Exchange>,
}

impl Clients {
    /// Requests the run from its start, and subscribes to updates.
    pub(super) fn listen(&mut self, cx: &mut Context<'_>) {
        if self.greeted_at.is_some_and(|at| clock() - at < MIN_HELLO_INTERVAL_MS) {
            return;
        }
        self.greeted_at = Some(clock());
        if self.id.is_empty() {
            self.id = format!("p{}", random(u32::MAX));
            cx.run(Command::Subscribe);
        } else {
            self.send("hello", cx);
        }
    }

    pub(super) fn send(&self, command: &str, cx: &mut Context<'_>) {
        cx.run(Command::Post(format!("{} {command}", self.id)));
    }

    pub(super) fn update(&mut self, signal: Signal, cx: &mut Context<'_>) {
        match signal {
            Signal::Opened => self.send("hello", cx),
            Signal::Update(text) => {
                if let Some(msg) = self.hear(&text, cx.model.lang) {
                    cx.send(msg);
                }
            }
            Signal::Unreachable => cx.send(LiveMsg::Ended),
            Signal::Closed => {
                self.id.clear();
                cx.send(LiveMsg::Ended);
            }
        }
    }

    fn hear(&mut self, text: &str, lang: Lang) -> Option<LiveMsg> {
        let update: Value = serde_json::from_str(text).unwrap_or_default();
        if update["to"].as_str().is_some_and(|to| to != self.id) {
            return None;
        }
        if let Some(why) = update["refused"].as_str() {
            return Some(LiveMsg::Refused(why.to_owned()));
        }
        if let Some(run) = update["beginning"].as_str() {
            *self = Clients { id: self.id.clone(), ..Clients::default() };
            return Some(LiveMsg::Began(run.to_owned(), json::text(&update["servers"])));
        }
        self.record(&update);
        let guests = self.latest.iter().map(|last| self.status(last, update["held"] == true, lang)).collect();
        Some(
            serde_json::from_str(text).map_or_else(
                |error| LiveMsg::Refused(error.to_string()),
                |news| LiveMsg::Advanced(news, guests),
            ),
        )
    }

    fn record(&mut self, update: &Value) {
        let answers = json::items(&update["answers"]);
        let answered = update["answered"].as_u64().unwrap_or_default();
        let known = answers.len().saturating_sub(answered.saturating_sub(self.answered) as usize);
        self.answered = answered;
        self.now = update["time"].as_u64().unwrap_or_default();
        self.waiting = json::items(&update["waiting"]).iter().map(Exchange::read).collect();
        for exchange in answers[known..].iter().map(Exchange::read) {
            self.latest.retain(|last| last.seat != exchange.seat);
            self.latest.push(exchange.clone());
            self.responses.push(exchange);
        }
        self.responses.drain(..self.responses.len().saturating_sub(MAX_RESPONSES));
        for first in &self.waiting {
            if self.latest.iter().all(|last| last.seat != first.seat) {
                self.latest.push(Exchange { response: Some(String::new()), ..first.clone() });
            }
        }
    }

    /// A client's status on the stage.
    fn status(&self, last: &Exchange, is_held: bool, lang: Lang) -> LiveClient {
        let waited = |request: &Exchange| self.now.saturating_sub(request.at);
        let waiting =
            self.waiting.iter().find(|it| it.seat == last.seat && (is_held || waited(it) > LONG_WAIT_MICROS));
        let error = if waiting.is_none() { last.error(lang) } else { None };
        let summary = match (waiting, &error) {
            (Some(request), _) => {
                t(lang, "live.waiting", &[("what", request.api()), ("time", duration(waited(request)))])
            }
            (None, Some(error)) => format!("{} ✕ {error} {}", last.api(), duration(last.took)),
            (None, None) => format!("{} ✓ {}", last.api(), duration(last.took)),
        };
        LiveClient { seat: NodeId(last.seat), summary, bad: error.is_some() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_response_is_listed_once_and_its_error_is_shown() {
        let answer = r#"{"seat":7,"client":"kcat","broker":1,"what":"Produce v7","at":5,"answer":"orders-0: NOT_ENOUGH_REPLICAS","took":2000}"#;
        let update = format!(
            r#"{{"event":3,"time":9,"pace":1,"held":false,"first":0,"lines":[],"waiting":[],"answers":[{answer}],"answered":1}}"#
        );
        let mut clients = Clients::default();
        clients.hear(&update, Lang::English);
        let Some(LiveMsg::Advanced(_, guests)) = clients.hear(&update, Lang::English) else {
            panic!("an update")
        };
        assert_eq!(
            (clients.responses.len(), &*guests[0].summary, guests[0].bad),
            (1, "Produce ✕ NOT_ENOUGH_REPLICAS 2 ms", true)
        );
        assert_eq!(clients.hear(r#"{"refused":"no","to":"another page"}"#, Lang::English), None);
    }
}
