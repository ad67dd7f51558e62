//! The output of `kraftscope live`, as text for people or as JSON lines for tests.
//!
//! With `--json`, standard output has one `start` object, one `reply` per input line, and one `end` object, which is
//! also the reply to `end`. Everything else goes to standard error.

use kraftscope_live::{Expectations, Failure, Live, Output, Reply};
use serde_json::{Value, json};
use std::io::{self, Write};
use std::path::Path;

/// The output format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Format {
    Text,
    Json,
}

/// The outcome of a session.
pub(super) struct Summary<'a> {
    /// The number of the `end` line, if there was one.
    pub(super) line: Option<u64>,
    pub(super) digest: u64,
    /// The file that the session was saved to.
    pub(super) saved: Option<&'a Path>,
    pub(super) expectations: Expectations,
    /// The reason why the exit status is not zero.
    pub(super) error: Option<&'a str>,
}

/// The value of `bootstrap.servers`.
pub(super) fn bootstrap_servers(live: &Live) -> String {
    live.addresses().map(|(_, address)| address.to_string()).collect::<Vec<_>>().join(",")
}

impl Format {
    /// Prints the addresses of a cluster that is ready for clients.
    pub(super) fn start(self, live: &Live, page: Option<&str>) {
        if self == Format::Json {
            let brokers = live.addresses().map(|(broker, address)| (broker.to_string(), json!(address)));
            let brokers: Value = brokers.collect();
            let servers = bootstrap_servers(live);
            let start = json!({ "type": "start", "ok": true, "bootstrap_servers": servers, "brokers": brokers, "page": page });
            return outln!("{start}");
        }
        for (broker, address) in live.addresses() {
            outln!("{broker} is listening on {address}");
        }
        let is_local = live.addresses().all(|(_, address)| address.ip().is_loopback());
        let who = if is_local { "Only programs on this machine" } else { "Programs on any machine" };
        outln!("{who} can connect. Press Ctrl-C to stop the cluster.");
        outln!("bootstrap.servers={}", bootstrap_servers(live));
        if let Some(url) = page {
            outln!("page: {url}");
        }
    }

    /// Reports that the cluster could not start. The caller also prints the error to standard error.
    pub(super) fn start_failed(self, error: &str) {
        if self == Format::Json {
            outln!("{}", json!({ "type": "start", "ok": false, "error": error }));
        }
    }

    /// Prints a line that is not a reply.
    pub(super) fn note(self, text: &str) {
        match self {
            Format::Text => outln!("{text}"),
            Format::Json => errln!("{text}"),
        }
    }

    /// Answers an input line. It does not exit if the output is closed, because the session must be saved first.
    pub(super) fn reply(self, line: u64, result: &Result<Reply, Failure>) -> io::Result<()> {
        let mut out = io::stdout().lock();
        if self == Format::Json {
            return writeln!(out, "{}", reply_json(line, result));
        }
        match result {
            Ok(reply) => {
                reply.warnings.iter().for_each(|warning| errln!("kraftscope: {warning}"));
                match &reply.output {
                    Output::None | Output::Actions(_) => {}
                    Output::Reached => writeln!(out, "reached at {}", reply.time)?,
                    Output::Lines(lines) => lines.iter().try_for_each(|line| writeln!(out, "{line}"))?,
                    Output::Value(value) => writeln!(out, "{}", value.as_deref().unwrap_or("unknown"))?,
                }
            }
            Err(failure) => errln!("kraftscope: {failure}"),
        }
        Ok(())
    }

    /// Prints the last lines of a session.
    pub(super) fn end(self, summary: &Summary<'_>) {
        let Summary { line, digest, saved, expectations, error } = *summary;
        let digest = format!("{digest:016x}");
        let saved = saved.map(|file| file.display().to_string());
        if self == Format::Text {
            if let Some(file) = saved {
                outln!("Session saved to {file}");
            }
            return outln!("{digest}");
        }
        let mut end = json!({
            "type": "end", "ok": error.is_none(), "line": line, "digest": digest, "saved": saved,
            "failed_expectations": expectations.failed, "pending_expectations": expectations.pending,
        });
        if let Some(error) = error {
            end["error"] = json!(error);
        }
        outln!("{end}");
    }
}

fn reply_json(line: u64, result: &Result<Reply, Failure>) -> Value {
    let mut object = json!({ "type": "reply", "ok": result.is_ok(), "line": line });
    match result {
        Ok(reply) => {
            object["time_us"] = json!(reply.time.0);
            match &reply.output {
                Output::None | Output::Reached => {}
                Output::Actions(actions) => object["actions"] = json!(actions),
                Output::Lines(lines) => object["output"] = json!(lines),
                Output::Value(value) => object["value"] = json!(value),
            }
            if !reply.warnings.is_empty() {
                object["warnings"] = json!(reply.warnings);
            }
        }
        Err(failure) => {
            object["kind"] = json!(failure.kind.name());
            object["error"] = json!(failure.message);
        }
    }
    object
}
