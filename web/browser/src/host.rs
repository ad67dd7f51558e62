//! A static host for the tests of the service worker. Unlike the project's own server it can fail, redirect, and let
//! browsers cache pages, as public hosts do.
use crate::link::Link;
use anyhow::{Context, Result, ensure};
use page_server::{File, Site};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// A name that the tests' Chromium resolves to 127.0.0.1. Unlike that address, it is not a secure context.
pub(crate) const INSECURE_NAME: &str = "classroom.test";

/// Each host has its own port, and so its own service worker and caches. It stops when its last clone is dropped.
#[derive(Debug, Clone)]
pub(crate) struct Host {
    address: SocketAddr,
    site: Arc<Site>,
    state: Arc<Mutex<State>>,
    /// Counts the clones.
    owners: Arc<()>,
}

/// How a host responds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Health {
    #[default]
    Up,
    /// Closes every connection without a response.
    Unreachable,
    /// Responds to everything with status 503.
    Failing,
}

/// What goes wrong with a single file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fault {
    /// The connection closes without a response.
    Dropped,
    Status(u16),
    /// A successful response has the first half of the file, as during an upload.
    Truncated,
    /// A successful response has a network's sign-in page.
    SignIn,
}

#[derive(Debug, Default)]
struct State {
    /// By the end of a file's name without its hash.
    faults: Vec<(&'static str, Fault)>,
    files: BTreeMap<String, File>,
    health: Health,
    max_age_seconds: u32,
    /// If set, files are served with gzip, over this link.
    link: Option<Arc<Link>>,
    /// A request for a file whose name contains one of these gets no response yet.
    withheld: &'static [&'static str],
    /// A response with a file whose name contains one of these pauses halfway.
    stalled: &'static [&'static str],
    stopped: bool,
}

impl Host {
    /// Serves version 1 of `site`, which browsers may cache for `max_age_seconds`.
    pub(crate) fn start(site: Arc<Site>, max_age_seconds: u32) -> Result<Self> {
        let listener = TcpListener::bind(("127.0.0.1", 0))?;
        let state = Arc::new(Mutex::new(State { max_age_seconds, ..State::default() }));
        let host =
            Self { address: listener.local_addr()?, site, state: state.clone(), owners: Arc::default() };
        host.deploy(1)?;
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten().take_while(|_| !lock(&state).stopped) {
                let state = state.clone();
                // An error means that the browser closed the connection.
                std::thread::spawn(move || respond(&stream, &state).ok());
            }
        });
        Ok(host)
    }

    /// Ends in a slash.
    pub(crate) fn url(&self) -> String {
        format!("http://{}/", self.address)
    }

    /// The same host, as a plain-HTTP server on a classroom's network.
    pub(crate) fn insecure_url(&self) -> String {
        format!("http://{INSECURE_NAME}:{}/", self.address.port())
    }

    pub(crate) fn set_health(&self, health: Health) {
        lock(&self.state).health = health;
    }

    /// Delays the files whose names contain one of these texts until a later call leaves that text out.
    pub(crate) fn withhold(&self, parts: &'static [&'static str]) {
        lock(&self.state).withheld = parts;
    }

    /// Like [`Host::withhold`], but sends the first half of each file at once.
    pub(crate) fn stall(&self, parts: &'static [&'static str]) {
        lock(&self.state).stalled = parts;
    }

    /// Breaks the files whose names, without their hash, end in these texts, and repairs all others.
    pub(crate) fn damage(&self, faults: &[(&'static str, Fault)]) {
        lock(&self.state).faults = faults.to_vec();
    }

    /// Changes the text of a file until the next deployment.
    pub(crate) fn rewrite(&self, name: &str, change: impl FnOnce(&str) -> String) -> Result<()> {
        rewrite(&mut lock(&self.state).files, name, change)
    }

    /// Replaces all files with a version of the site, in which every hash is the version's number.
    pub(crate) fn deploy(&self, version: u32) -> Result<()> {
        let hashes: BTreeSet<&str> = self.site.iter().filter_map(|(name, _)| hash_in(name)).collect();
        ensure!(!hashes.is_empty(), "the page has no hashed files");
        let rename = |text: &str| {
            hashes.iter().fold(text.to_owned(), |text, old| text.replace(old, &Self::hash(version)))
        };
        let mut files = BTreeMap::new();
        let mut fingerprints = Vec::new();
        for (name, file) in self.site.iter() {
            let mut file = file.clone();
            // Only these files name hashed ones.
            if !name.contains('/') && (name.ends_with(".html") || name.ends_with(".js")) {
                let text = rename(&String::from_utf8_lossy(&file.bytes));
                fingerprints.push([&file.bytes[..], text.as_bytes()].map(xtask::fingerprint));
                file.bytes = text.replacen("\"version\":\"", &format!("\"version\":\"{version}-"), 1).into();
            }
            files.insert(rename(name), file);
        }
        rewrite(&mut files, "offline.js", |script| {
            fingerprints.iter().fold(script.to_owned(), |script, [old, new]| script.replace(old, new))
        })?;
        lock(&self.state).files = files;
        Ok(())
    }

    /// Serves the site unchanged over a slow link, with the gzip version of each file that has one.
    pub(crate) fn behind(self, link: Link) -> Self {
        let files = self.site.iter().map(|(name, file)| (name.to_owned(), file.clone())).collect();
        let mut state = lock(&self.state);
        state.files = files;
        state.link = Some(Arc::new(link));
        drop(state);
        self
    }

    /// The hash in the names of a version's files.
    pub(crate) fn hash(version: u32) -> String {
        format!("{version:016}")
    }

    /// The name of a version's style sheet.
    pub(crate) fn style_sheet(version: u32) -> String {
        format!("style-{}.css", Self::hash(version))
    }

    /// Adds a file that is not part of the site.
    pub(crate) fn add(&self, name: &str, text: &str) {
        lock(&self.state).files.insert(name.into(), File { bytes: text.to_owned().into(), hashed: false });
    }

    /// Removes every file.
    pub(crate) fn clear(&self) {
        lock(&self.state).files.clear();
    }
}

impl Drop for Host {
    fn drop(&mut self) {
        if Arc::strong_count(&self.owners) > 1 {
            return;
        }
        lock(&self.state).stopped = true;
        // Wakes the thread that waits for connections.
        let _ = TcpStream::connect(self.address);
    }
}

fn rewrite(
    files: &mut BTreeMap<String, File>,
    name: &str,
    change: impl FnOnce(&str) -> String,
) -> Result<()> {
    let file = files.get_mut(name).with_context(|| format!("the host has no {name}"))?;
    file.bytes = change(&String::from_utf8_lossy(&file.bytes)).into();
    Ok(())
}

fn hash_in(name: &str) -> Option<&str> {
    name.split(['-', '.', '/'])
        .find(|part| part.len() == 16 && part.bytes().all(|byte| byte.is_ascii_hexdigit()))
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Handles the single request on a connection.
fn respond(mut stream: &TcpStream, state: &Mutex<State>) -> std::io::Result<()> {
    let lines = BufReader::new(stream).lines().map_while(Result::ok);
    let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
    let Some(path) = head.first().and_then(|line| line.split([' ', '?']).nth(1)) else { return Ok(()) };
    let index = if path.ends_with('/') { "index.html" } else { "" };
    let name = format!("{}{index}", path.trim_start_matches('/'));
    let wait_while_in = |list: fn(&State) -> &'static [&'static str]| {
        let is_listed = |state: &State| !state.stopped && list(state).iter().any(|part| name.contains(part));
        while is_listed(&lock(state)) {
            std::thread::sleep(Duration::from_millis(20));
        }
    };
    wait_while_in(|state| state.withheld);
    let state = lock(state);
    let (status, headers, body) = match (state.health, state.files.get(&name)) {
        (Health::Unreachable, _) => return Ok(()),
        (Health::Failing, _) => (503, String::new(), "unavailable".into()),
        (Health::Up, Some(file)) => {
            let kind = content_type(&name);
            let age = state.max_age_seconds;
            let packed = if state.link.is_some() { state.files.get(&format!("{name}.gz")) } else { None };
            let encoding = if packed.is_some() { "Content-Encoding: gzip\r\n" } else { "" };
            let headers = format!("Content-Type: {kind}\r\nCache-Control: max-age={age}\r\n{encoding}");
            (200, headers, packed.unwrap_or(file).bytes.clone())
        }
        (Health::Up, None) if state.files.contains_key(&format!("{name}/index.html")) => {
            (301, format!("Location: {path}/\r\n"), "moved".into())
        }
        (Health::Up, None) => (404, String::new(), "not found".into()),
    };
    let plain_name = hash_in(&name).map_or(name.clone(), |hash| name.replace(&format!("-{hash}"), ""));
    let fault = state.faults.iter().find(|(end, _)| plain_name.ends_with(end)).map(|(_, fault)| *fault);
    let (status, headers, body) = match fault {
        None => (status, headers, body),
        Some(Fault::Dropped) => return Ok(()),
        Some(Fault::Status(status)) => (status, String::new(), "failed".into()),
        Some(Fault::Truncated) => (status, headers, body.slice(..body.len() / 2)),
        Some(Fault::SignIn) => (200, "Content-Type: text/html\r\n".into(), "<!DOCTYPE html>Sign in".into()),
    };
    let link = state.link.clone();
    drop(state);
    let length = body.len();
    let head =
        format!("HTTP/1.1 {status} \r\n{headers}Content-Length: {length}\r\nConnection: close\r\n\r\n");
    if let Some(link) = link {
        return link.send(stream, &[head.as_bytes(), &body].concat());
    }
    stream.write_all(head.as_bytes())?;
    let (first_half, second_half) = body.split_at(length / 2);
    stream.write_all(first_half)?;
    wait_while_in(|state| state.stalled);
    stream.write_all(second_half)
}

/// Browsers require these content types and sniff the others.
fn content_type(name: &str) -> &'static str {
    match name.rsplit('.').next() {
        Some("html") => "text/html",
        Some("js") => "text/javascript",
        Some("css") => "text/css",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        _ => "application/octet-stream",
    }
}
