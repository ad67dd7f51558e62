//! A minimal W3C WebDriver client for the browser commands.
//!
//! It is independent of kraftscope and of any particular browser. [`chrome`](crate::chrome),
//! [`firefox`](crate::firefox) and [`webkit`](crate::webkit) each start a browser and provide the transport.
use crate::process::{ChildProcess, TempDir};
use anyhow::{Context, Result, bail};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use std::path::Path;
use std::time::Duration;

/// The JSON key of WebDriver element references.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";
/// A command that takes longer than this is considered hung.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(180);

/// How drivers report that the browser or its tab has died.
const CRASH_REPORTS: [&str; 5] =
    ["tab crashed", "page crash", "invalid session id", "chrome not reachable", "disconnected:"];

/// The cause of an error if the browser or its tab has died.
#[derive(Debug)]
pub(crate) struct Crash;

impl std::fmt::Display for Crash {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("the browser crashed")
    }
}

impl std::error::Error for Crash {}

/// A running browser, which is closed on drop.
#[derive(Debug)]
pub(crate) struct Session {
    transport: Box<dyn Transport>,
    // These must outlive the browser, and are dropped in this order.
    _programs: Vec<ChildProcess>,
    _folder: TempDir,
}

/// Sends WebDriver commands to a browser. Dropping it ends the session.
pub(crate) trait Transport: std::fmt::Debug + Send {
    /// `path` is the part of the standard endpoint that follows the session ID.
    fn call(&self, method: &str, path: &str, body: Value) -> Result<Value>;
}

/// The standard transport: HTTP to a driver.
#[derive(Debug)]
pub(crate) struct Http {
    url: String,
    agent: ureq::Agent,
}

/// An element of the current page.
#[derive(Debug, Clone)]
pub(crate) struct Element(String);

/// The pointing device.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pointer {
    Mouse,
    Touch,
}

impl Http {
    /// Asks the driver at this URL to start a browser.
    pub(crate) fn open(driver: &str, capabilities: &Value) -> Result<Self> {
        let config = ureq::Agent::config_builder()
            .timeout_global(Some(TIMEOUT))
            .http_status_as_error(false)
            .proxy(None);
        let mut http = Self { url: format!("{driver}/session"), agent: config.build().new_agent() };
        let wanted = json!({ "capabilities": { "alwaysMatch": capabilities } });
        let answer = http.call("POST", "", wanted).context("the browser did not start")?;
        let id = answer["sessionId"].as_str().context("the driver returned no session ID")?;
        http.url = format!("{}/{id}", http.url);
        Ok(http)
    }
}

impl Transport for Http {
    fn call(&self, method: &str, path: &str, body: Value) -> Result<Value> {
        let url = format!("{}{path}", self.url);
        let mut answer = match method {
            "GET" => self.agent.get(url).call(),
            "DELETE" => self.agent.delete(url).call(),
            _ => self.agent.post(url).header("Content-Type", "application/json").send(body.to_string()),
        }
        .context("the browser driver did not respond")?;
        // A screenshot of a large page is a few megabytes of base64.
        let text = answer.body_mut().with_config().limit(256 << 20).read_to_string()?;
        let mut json: Value =
            serde_json::from_str(&text).context("the browser driver returned invalid JSON")?;
        let value = json["value"].take();
        check_error(&value)?;
        Ok(value)
    }
}

impl Drop for Http {
    fn drop(&mut self) {
        let _ = self.call("DELETE", "", Value::Null);
    }
}

/// Converts a browser's error response into an error.
pub(crate) fn check_error(answer: &Value) -> Result<()> {
    let Some(error) = answer["error"].as_str() else { return Ok(()) };
    let message = answer["message"].as_str().unwrap_or_default();
    let text = format!("{error}: {}", message.lines().next().unwrap_or_default());
    if error != "javascript error" && CRASH_REPORTS.iter().any(|report| text.contains(report)) {
        return Err(Crash).context(text);
    }
    bail!(text)
}

impl Session {
    /// The session takes ownership of the browser's helper `programs` and its `folder`.
    pub(crate) fn new(
        transport: impl Transport + 'static,
        programs: Vec<ChildProcess>,
        folder: TempDir,
    ) -> Self {
        Self { transport: Box::new(transport), _programs: programs, _folder: folder }
    }

    pub(crate) fn get(&self, path: &str) -> Result<Value> {
        self.transport.call("GET", path, json!({}))
    }

    pub(crate) fn delete(&self, path: &str) -> Result<()> {
        self.transport.call("DELETE", path, json!({})).map(drop)
    }

    pub(crate) fn post(&self, path: &str, body: Value) -> Result<Value> {
        self.transport.call("POST", path, body)
    }

    pub(crate) fn goto(&self, url: &str) -> Result<()> {
        self.post("/url", json!({ "url": url })).map(drop)
    }

    /// Sets the viewport size in CSS pixels. The surrounding window is larger.
    pub(crate) fn resize(&self, width: u32, height: u32) -> Result<()> {
        let wanted = [i64::from(width), i64::from(height)];
        let mut window = wanted;
        for _ in 0..2 {
            self.post("/window/rect", json!({ "width": window[0], "height": window[1] }))?;
            let page = self.run("return [innerWidth, innerHeight]", &[])?;
            for side in 0..2 {
                window[side] += wanted[side] - page[side].as_i64().unwrap_or_default();
            }
        }
        Ok(())
    }

    /// Runs a function body and returns its result, awaiting it if it is a promise.
    pub(crate) fn run(&self, body: &str, args: &[Value]) -> Result<Value> {
        self.post("/execute/sync", json!({ "script": body, "args": args }))
    }

    pub(crate) fn find(&self, css: &str) -> Result<Element> {
        let answer = self.post("/element", json!({ "using": "css selector", "value": css }));
        let answer = answer.with_context(|| format!("no element `{css}`"))?;
        Ok(Element(answer[ELEMENT].as_str().context("the response has no element reference")?.into()))
    }

    pub(crate) fn text(&self, element: &Element) -> Result<String> {
        let text = self.get(&format!("/element/{}/text", element.0))?;
        Ok(text.as_str().unwrap_or_default().into())
    }

    /// Clicks as a user would: scrolls the element into view and clicks its centre. Fails if it is covered.
    pub(crate) fn click(&self, element: &Element) -> Result<()> {
        self.post(&format!("/element/{}/click", element.0), json!({})).map(drop)
    }

    /// Types into an element.
    pub(crate) fn type_into(&self, element: &Element, text: &str) -> Result<()> {
        self.post(&format!("/element/{}/value", element.0), json!({ "text": text })).map(drop)
    }

    /// Presses keys in sequence on the focused element. A key is a single character or a name from [`key_code`];
    /// `Shift+x` holds the modifier.
    pub(crate) fn press(&self, keys: &[&str]) -> Result<()> {
        let mut actions = Vec::new();
        for chord in keys {
            let parts: Vec<&str> = if chord.len() > 1 { chord.split('+').collect() } else { vec![chord] };
            let codes: Vec<String> = parts.iter().map(|key| key_code(key)).collect::<Result<_>>()?;
            actions.extend(codes.iter().map(|code| json!({ "type": "keyDown", "value": code })));
            actions.extend(codes.iter().rev().map(|code| json!({ "type": "keyUp", "value": code })));
        }
        self.act(json!([{ "type": "key", "id": "keyboard", "actions": actions }]))
    }

    /// Presses the pointer at the first point, moves it through the rest and releases it. Points are in viewport CSS
    /// pixels.
    pub(crate) fn drag(&self, pointer: Pointer, path: &[(i64, i64)]) -> Result<()> {
        let Some((&(x, y), rest)) = path.split_first() else { bail!("a drag needs at least one point") };
        let to =
            |(x, y): (i64, i64), ms: u32| json!({ "type": "pointerMove", "duration": ms, "x": x, "y": y });
        let mut actions = vec![to((x, y), 0), json!({ "type": "pointerDown", "button": 0 })];
        actions.extend(rest.iter().map(|&point| to(point, 60)));
        actions.push(json!({ "type": "pointerUp", "button": 0 }));
        let kind = if pointer == Pointer::Touch { "touch" } else { "mouse" };
        let parameters = json!({ "pointerType": kind });
        self.act(json!([{ "type": "pointer", "id": kind, "parameters": parameters, "actions": actions }]))
    }

    /// Right-clicks to open the context menu.
    pub(crate) fn right_click(&self, (x, y): (i64, i64)) -> Result<()> {
        let actions = json!([
            { "type": "pointerMove", "duration": 0, "x": x, "y": y },
            { "type": "pointerDown", "button": 2 },
            { "type": "pointerUp", "button": 2 },
        ]);
        self.act(json!([{ "type": "pointer", "id": "mouse", "parameters": { "pointerType": "mouse" }, "actions": actions }]))
    }

    fn act(&self, actions: Value) -> Result<()> {
        self.post("/actions", json!({ "actions": actions })).map(drop)
    }

    /// A PNG of the viewport.
    pub(crate) fn screenshot(&self) -> Result<Vec<u8>> {
        let text = self.get("/screenshot")?;
        STANDARD.decode(text.as_str().unwrap_or_default()).context("the screenshot is not valid base64")
    }

    /// Prints the page as a PDF.
    pub(crate) fn print(&self) -> Result<Vec<u8>> {
        let text =
            self.post("/print", json!({ "page": { "width": 21.0, "height": 29.7 }, "background": true }))?;
        STANDARD.decode(text.as_str().unwrap_or_default()).context("the PDF is not valid base64")
    }
}

/// The WebDriver code for a non-character key.
fn key_code(key: &str) -> Result<String> {
    let code = match key {
        "Backspace" => '\u{E003}',
        "Tab" => '\u{E004}',
        "Enter" => '\u{E007}',
        "Shift" => '\u{E008}',
        "Control" => '\u{E009}',
        "Alt" => '\u{E00A}',
        "Meta" => '\u{E03D}',
        "Escape" => '\u{E00C}',
        "Space" => ' ',
        "F5" => '\u{E035}',
        "PageUp" => '\u{E00E}',
        "PageDown" => '\u{E00F}',
        "End" => '\u{E010}',
        "Home" => '\u{E011}',
        "ArrowLeft" => '\u{E012}',
        "ArrowUp" => '\u{E013}',
        "ArrowRight" => '\u{E014}',
        "ArrowDown" => '\u{E015}',
        "Delete" => '\u{E017}',
        _ => {
            let mut characters = key.chars();
            match (characters.next(), characters.next()) {
                (Some(character), None) => character,
                _ => bail!("unknown key `{key}`: add it to key_code in webdriver.rs"),
            }
        }
    };
    Ok(code.to_string())
}

/// Converts a path to a `file:` URL.
pub(crate) fn file_url(path: &Path) -> String {
    // The browser escapes all other characters itself.
    let path = path.display().to_string().replace('%', "%25").replace('#', "%23").replace('?', "%3F");
    format!("file://{path}")
}
