//! Chromium, which every browser command needs: finding or installing it and its driver, and Chromium-only commands.
use crate::install::{self, Package};
use crate::process::{ChildProcess, TempDir};
use crate::shell::find_program;
use crate::webdriver::{Http, Session, TIMEOUT};
use anyhow::{Context, Result, bail};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::process::Command;

/// Without this font, Chinese screenshots show boxes instead of text.
const FONT: Package = Package { name: "fonts-noto-cjk", is_installed: has_chinese_font };
const PACKAGES: &[Package] = &[
    Package { name: "chromium", is_installed: || browser().is_some() },
    Package { name: "chromium-driver", is_installed: || driver().is_some() },
    FONT,
];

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
        install_missing()?;
        let (Some(browser), Some(driver)) = (browser(), driver()) else {
            bail!("{}", advice(&install::missing(PACKAGES)))
        };
        let mut command = Command::new(driver);
        command.args(["--port=0", "--log-level=WARNING"]);
        let (process, port) = ChildProcess::start_and_read_address(&mut command, port_in)?;
        Ok(Self { _process: process, url: format!("http://127.0.0.1:{port}"), browser })
    }

    /// Starts a browser with an empty profile.
    pub(crate) fn session(&self) -> Result<Session> {
        let profile = TempDir::for_profile()?;
        let mut flags: Vec<String> = [
            "--headless",
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--disable-dev-shm-usage",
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
        if install::is_root() {
            flags.push("--no-sandbox".into());
        }
        let wanted = json!({
            "browserName": "chrome",
            "goog:chromeOptions": { "binary": self.browser, "args": flags },
            "goog:loggingPrefs": { "browser": "ALL" },
            "timeouts": { "script": TIMEOUT.as_millis() as u64, "pageLoad": TIMEOUT.as_millis() as u64 },
        });
        Ok(Session::new(Http::open(&self.url, &wanted)?, Vec::new(), profile))
    }
}

/// Extracts the port from chromedriver's startup message.
fn port_in(line: &str) -> Option<&str> {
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

/// `KRAFTSCOPE_BROWSER` (a path, or a name on PATH), or else the first installed browser.
fn browser() -> Option<PathBuf> {
    let on_mac = ["Google Chrome", "Chromium"]
        .map(|name| PathBuf::from(format!("/Applications/{name}.app/Contents/MacOS/{name}")));
    let on_windows = ["ProgramFiles", "ProgramFiles(x86)", "LocalAppData"]
        .into_iter()
        .filter_map(std::env::var_os)
        .map(|folder| Path::new(&folder).join(r"Google\Chrome\Application\chrome.exe"));
    std::env::var_os("KRAFTSCOPE_BROWSER")
        // The driver does not search PATH.
        .map(|named| named.to_str().and_then(find_program).unwrap_or_else(|| named.into()))
        .or_else(|| {
            ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome"]
                .iter()
                .find_map(|name| find_program(name))
        })
        .or_else(|| on_mac.into_iter().chain(on_windows).find(|path| path.is_file()))
}

/// `KRAFTSCOPE_CHROMEDRIVER`, or else the driver on PATH, or else the one in `CHROMEWEBDRIVER`, which hosted CI runners
/// set.
fn driver() -> Option<PathBuf> {
    std::env::var_os("KRAFTSCOPE_CHROMEDRIVER")
        .map(PathBuf::from)
        .or_else(|| find_program("chromedriver"))
        .or_else(|| {
            let name = format!("chromedriver{}", std::env::consts::EXE_SUFFIX);
            Some(Path::new(&std::env::var_os("CHROMEWEBDRIVER")?).join(name)).filter(|path| path.is_file())
        })
}

/// Systems other than Linux ship with a Chinese font.
fn has_chinese_font() -> bool {
    if !cfg!(target_os = "linux") {
        return true;
    }
    let listed = Command::new("fc-list").args([":lang=zh-cn", "family"]).output();
    listed.is_ok_and(|output| output.status.success() && !output.stdout.is_empty())
}

fn install_missing() -> Result<()> {
    let missing = install::missing(PACKAGES);
    if missing.is_empty() {
        return Ok(());
    }
    match install::install(&missing) {
        // A missing font affects only screenshots, not test results.
        Err(_) if missing == [FONT.name] => {
            eprintln!("note: no Chinese font is installed, so screenshots will show boxes");
            Ok(())
        }
        installed => installed.with_context(|| advice(&missing)),
    }
}

fn advice(packages: &[&str]) -> String {
    format!(
        "the browser tests need Chromium or Chrome and a matching chromedriver. Install them and try again:
  Debian: sudo apt-get install {}
  Fedora: sudo dnf install chromium chromedriver
  Arch:   sudo pacman -S chromium
  Windows, macOS and Ubuntu:
          npx @puppeteer/browsers install chrome@stable
          npx @puppeteer/browsers install chromedriver@stable
          Then set KRAFTSCOPE_BROWSER and KRAFTSCOPE_CHROMEDRIVER to the paths that they print.
`cargo xtask test --native` runs the other tests.",
        packages.join(" ")
    )
}
