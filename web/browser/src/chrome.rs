//! Chromium, which every browser command needs: starting it and its driver, and Chromium-only commands.
use crate::process::{ChildProcess, TempDir};
use crate::webdriver::{Http, Session, TIMEOUT};
use anyhow::{Context, Result, ensure};
use launch::{Prerequisite, browsers};
use serde_json::{Value, json};
use std::path::PathBuf;
use std::process::Command;

/// A running chromedriver. It stops when dropped, and must outlive its browsers.
#[derive(Debug)]
pub(crate) struct Driver {
    _process: ChildProcess,
    url: String,
    browser: PathBuf,
}

impl Driver {
    /// Starts chromedriver on a free port, first installing any missing packages if permitted.
    pub(crate) fn start() -> Result<Self> {
        for (program, why) in Prerequisite::install(&[Prerequisite::CHROMIUM, Prerequisite::CHINESE_FONT]) {
            ensure!(program.needed_by != Prerequisite::CHROMIUM.needed_by, why);
            eprintln!("warning: {} will not work: {why}", program.needed_by);
        }
        let chromium = browsers::Chromium::find().map_err(anyhow::Error::msg)?;
        let mut command = Command::new(chromium.driver);
        command.args(["--port=0", "--log-level=WARNING"]);
        let (process, port) = ChildProcess::start_and_read_address(&mut command, driver_port)?;
        Ok(Self { _process: process, url: format!("http://127.0.0.1:{port}"), browser: chromium.browser })
    }

    /// Starts a browser with an empty profile.
    pub(crate) fn session(&self) -> Result<Session> {
        let profile = TempDir::for_profile()?;
        let mut flags: Vec<String> = [
            "--headless",
            "--disable-gpu",
            "--disable-dev-shm-usage",
            "--no-first-run",
            // The browser makes no requests of its own.
            "--disable-quic",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            // Disable renderer processes that no case uses: the spare one after every navigation, and the address bar's
            // popups.
            "--disable-features=SpareRendererForSitePerProcess,WebUIOmniboxPopup,WebUIOmniboxAimPopup",
            // The cases load the page hundreds of times. Reusing one renderer saves a quarter of each load.
            "--renderer-process-limit=1",
            "--disable-site-isolation-trials",
            "--force-color-profile=srgb",
            "--hide-scrollbars",
            "--window-size=1440,900",
        ]
        .map(String::from)
        .into();
        flags.push(format!("--user-data-dir={}", profile.path().display()));
        flags.push(format!("--host-resolver-rules=MAP {} 127.0.0.1", crate::host::INSECURE_NAME));
        // Chromium refuses to run as root unless its sandbox is disabled.
        if launch::apt::is_root() {
            flags.push("--no-sandbox".into());
        }
        let wanted = json!({
            "browserName": "chrome",
            "goog:chromeOptions": { "binary": self.browser, "args": flags },
            "goog:loggingPrefs": { "browser": "ALL" },
            "timeouts": { "script": TIMEOUT.as_millis() as u64, "pageLoad": TIMEOUT.as_millis() as u64 },
        });
        let connection = Http::open(&self.url, &wanted).with_context(|| {
            format!("cannot start {}; see \"Browsers\" in CONTRIBUTING.md", self.browser.display())
        })?;
        Ok(Session::new(connection, Vec::new(), profile))
    }
}

/// Extracts the port from chromedriver's startup message.
fn driver_port(line: &str) -> Option<&str> {
    Some(line.trim_end_matches('.').rsplit_once("successfully on port ")?.1)
}

/// Chromium-only commands.
impl Session {
    /// The handles of all tabs, in the order they were opened.
    pub(crate) fn tabs(&self) -> Result<Vec<String>> {
        let all = self.get("/window/handles")?;
        Ok(all.as_array().into_iter().flatten().filter_map(|tab| tab.as_str().map(String::from)).collect())
    }

    /// Opens a new tab and switches to it.
    pub(crate) fn open_tab(&self) -> Result<()> {
        let tab = self.post("/window/new", json!({ "type": "tab" }))?;
        self.look_at(tab["handle"].as_str().context("the new tab has no handle")?)
    }

    /// Switches to a tab and brings it to the front, because background tabs are suspended.
    pub(crate) fn look_at(&self, tab: &str) -> Result<()> {
        self.post("/window", json!({ "handle": tab }))?;
        self.devtools("Page.bringToFront", json!({})).map(drop)
    }

    /// Closes the current tab.
    pub(crate) fn close_tab(&self) -> Result<()> {
        self.delete("/window")
    }

    /// Sends a Chrome DevTools Protocol command.
    pub(crate) fn devtools(&self, command: &str, params: Value) -> Result<Value> {
        self.post("/goog/cdp/execute", json!({ "cmd": command, "params": params }))
    }

    /// The console entries since the last call, as (level, text).
    pub(crate) fn console(&self) -> Result<Vec<(String, String)>> {
        let entries = self.post("/se/log", json!({ "type": "browser" }))?;
        let text = |entry: &Value, name: &str| entry[name].as_str().unwrap_or_default().to_string();
        let entries = entries.as_array().cloned().unwrap_or_default();
        Ok(entries.iter().map(|entry| (text(entry, "level"), text(entry, "message"))).collect())
    }
}
