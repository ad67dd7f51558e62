//! Drives Firefox directly over Marionette, the protocol that geckodriver translates WebDriver into.
//!
//! A message consists of its length, a colon and JSON. A request is `[0, id, command, parameters]` and its response is
//! `[1, id, error, result]`. The commands are WebDriver's, under different names.
use crate::engine::Engine;
use crate::process::{ChildProcess, TempDir};
use crate::webdriver::{Crash, Session, TIMEOUT, Transport, check_error};
use anyhow::{Context, Result, bail, ensure};
use launch::{Prerequisite, browsers};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::Command;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use xtask::shell;

pub(crate) const ENGINE: Engine = Engine { name: "Firefox", prerequisite: Prerequisite::FIREFOX, start };

/// Disabling DNS keeps Firefox on this machine. The other preferences turn off work that no case needs.
const PREFERENCES: &[(&str, &str)] = &[
    ("network.dns.disabled", "true"),
    ("network.captive-portal-service.enabled", "false"),
    ("network.connectivity-service.enabled", "false"),
    ("marionette.port", "0"),
    ("app.normandy.enabled", "false"),
    ("app.update.enabled", "false"),
    ("browser.newtabpage.enabled", "false"),
    ("browser.startup.page", "0"),
    ("datareporting.healthreport.uploadEnabled", "false"),
    ("datareporting.policy.dataSubmissionEnabled", "false"),
    ("extensions.update.enabled", "false"),
];

fn start() -> Result<Session> {
    let profile = TempDir::for_profile()?;
    let line = |(name, value): &(&str, &str)| format!("user_pref(\"{name}\", {value});\n");
    shell::write(&profile.path().join("user.js"), PREFERENCES.iter().map(line).collect::<String>())?;
    let mut command = Command::new(browsers::firefox().context("Firefox was not found")?);
    command.args(["--headless", "--marionette", "--no-remote", "--profile"]).arg(profile.path());
    // Firefox refuses to run as root in another user's home directory.
    let mut browser = ChildProcess::quiet(command.env("HOME", profile.path()))?;
    let port = profile.path().join("MarionetteActivePort");
    let until = Instant::now() + TIMEOUT;
    let port: u16 = loop {
        if let Some(port) = std::fs::read_to_string(&port).ok().and_then(|port| port.trim().parse().ok()) {
            break port;
        }
        ensure!(!browser.has_ended() && Instant::now() < until, "Firefox did not open its port");
        std::thread::sleep(Duration::from_millis(25));
    };
    let stream = TcpStream::connect(("127.0.0.1", port)).context("cannot connect to Firefox")?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.set_nodelay(true)?;
    let mut line = Connection { stream: BufReader::new(stream), last: 0 };
    line.receive().context("Firefox sent no handshake")?;
    line.ask("WebDriver:NewSession", &json!({}))?;
    Ok(Session::new(Marionette(Mutex::new(line)), vec![browser], profile))
}

#[derive(Debug)]
struct Marionette(Mutex<Connection>);

#[derive(Debug)]
struct Connection {
    stream: BufReader<TcpStream>,
    /// The ID of the last command.
    last: u32,
}

impl Transport for Marionette {
    fn call(&self, method: &str, path: &str, mut body: Value) -> Result<Value> {
        let parts: Vec<&str> = path.trim_start_matches('/').split('/').collect();
        if let ["element", id, _] = *parts {
            body["id"] = json!(id);
        }
        let command = match *parts {
            ["url"] => "Navigate",
            ["execute", "sync"] => "ExecuteScript",
            ["element"] => "FindElement",
            ["element", _, "text"] => "GetElementText",
            ["element", _, "click"] => "ElementClick",
            ["element", _, "value"] => "ElementSendKeys",
            ["actions"] => "PerformActions",
            ["window", "rect"] => "SetWindowRect",
            ["print"] => "Print",
            ["screenshot"] => {
                body["full"] = json!(false);
                "TakeScreenshot"
            }
            _ => bail!("no Marionette command for {method} {path}: add one in firefox.rs"),
        };
        let mut line = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut answer = line.ask(&format!("WebDriver:{command}"), &body)?;
        Ok(answer["value"].take())
    }
}

impl Connection {
    fn ask(&mut self, command: &str, parameters: &Value) -> Result<Value> {
        self.last += 1;
        let message = json!([0, self.last, command, parameters]).to_string();
        write!(self.stream.get_mut(), "{}:{message}", message.len())?;
        let mut answer = self.receive().with_context(|| format!("Firefox did not respond to {command}"))?;
        check_error(&answer[2])?;
        Ok(answer[3].take())
    }

    fn receive(&mut self) -> Result<Value> {
        let mut length = Vec::new();
        if self.stream.read_until(b':', &mut length)? == 0 {
            bail!(Crash);
        }
        let length = String::from_utf8_lossy(&length).trim_end_matches(':').parse()?;
        let mut message = vec![0; length];
        self.stream.read_exact(&mut message)?;
        Ok(serde_json::from_slice(&message)?)
    }
}
