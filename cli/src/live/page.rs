//! Connects the page to the running cluster. The page receives events over the server's channel, replays the same run,
//! and sends back the user's actions.
//!
//! A page sends its name, a space, and either `hello` or a command for [`Handle::act`]. It receives JSON objects:
//! `beginning` with the start of the run, in reply to `hello`; `event` and related fields from a [`Progress`]; and
//! `refused` with the reason, addressed by `to`. Every message is broadcast, and each page applies only what it has not
//! seen yet.
//!
//! Only pages from this server can use the channel, so other sites in the same browser cannot control the cluster.

use kraftscope_live::{ClientRequest, CompletedRequest, Cursor, Handle, Progress};
use page_server::Server;
use serde_json::{Value, json};
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;

/// The interval between updates to the pages.
const UPDATE_INTERVAL: Duration = Duration::from_millis(50);

/// Sends updates to the pages and executes their commands until the program exits.
pub(super) fn serve(server: &Server, hand: &Handle, addresses: &str) {
    let commands = server.hear();
    let mut known = Cursor::default();
    let mut last = None;
    loop {
        match commands.recv_timeout(UPDATE_INTERVAL) {
            Ok(text) => {
                let (who, word) = text.split_once(' ').unwrap_or((&text, "hello"));
                if word == "hello" {
                    let beginning = json!({ "beginning": hand.beginning(), "servers": addresses, "to": who });
                    server.tell(&beginning.to_string());
                    known = Cursor::default();
                    last = None;
                } else if let Err(why) = hand.act(word) {
                    server.tell(&json!({ "refused": why, "to": who }).to_string());
                }
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return,
        }
        let look = hand.look(known);
        // A paused cluster has no updates to send.
        let now = (look.event, look.time, look.pace.to_bits(), look.is_held, look.waiting.len(), look.known);
        if last != Some(now) {
            server.tell(&update(&look, known).to_string());
            known = look.known;
            last = Some(now);
        }
    }
}

fn update(look: &Progress, known: Cursor) -> Value {
    let lines: Vec<Value> = look.lines.iter().map(|(event, line)| json!([event.0, line])).collect();
    let waiting: Vec<Value> = look.waiting.iter().map(asked).collect();
    let answers: Vec<Value> = look.answers.iter().map(answered).collect();
    json!({
        "event": look.event.0, "time": look.time.0, "pace": look.pace, "held": look.is_held,
        "first": known.lines, "lines": lines,
        "waiting": waiting, "answers": answers, "answered": look.known.answers,
    })
}

fn asked(asked: &ClientRequest) -> Value {
    let ClientRequest { seat, client, broker, what, at } = asked;
    json!({ "seat": seat.0, "client": client, "broker": broker.number(), "what": what, "at": at.0 })
}

fn answered(answered: &CompletedRequest) -> Value {
    let mut update_json = asked(&answered.asked);
    update_json["answer"] = json!(answered.answer);
    update_json["took"] = json!(answered.took.0);
    update_json
}
