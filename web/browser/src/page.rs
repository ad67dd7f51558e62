//! A page under test, with methods for user actions and for waiting on conditions.
mod conditions;
mod waits;

use crate::host::Host;
use crate::stage::Bundles;
use crate::webdriver::{Element, Pointer, Session, file_url};
use anyhow::{Context, Result, ensure};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use page_server::Site;
use serde_json::{Value, json};
use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use xtask::shell;

/// The timeout for loading the page: long enough for a large module on a slow, busy machine.
const LOAD_TIMEOUT: Duration = Duration::from_secs(60);
/// Yew defers a render on a busy machine, and the page completes it on any key event. Only `cases::busy` prevents this.
const FINISH_RENDER: &str =
    "if (window.kraftscope?.ready && !window.busy?.isOn) dispatchEvent(new KeyboardEvent('keyup'));";

/// A browser with the page loaded.
#[derive(Debug)]
pub(crate) struct Page {
    session: Session,
    url: String,
    bundles: Arc<Bundles>,
    /// Whether the browser is Chromium, which supports commands beyond standard WebDriver.
    chromium: bool,
    /// The console entries of the current case.
    console: Vec<(String, String)>,
    errors_expected: bool,
    /// The hosts of the current case. They run until the page has left them, so that no late request fails.
    hosts: RefCell<Vec<Host>>,
}

/// The emulated viewport and user preferences.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct View {
    /// CSS pixels.
    pub(crate) width: u32,
    /// CSS pixels.
    pub(crate) height: u32,
    pub(crate) dark: bool,
    pub(crate) reduced_motion: bool,
    /// Whether to emulate touch input instead of a mouse.
    pub(crate) touch: bool,
    /// The browser's preferred language, such as `en` or `zh-CN`.
    pub(crate) language: &'static str,
}

impl Default for View {
    fn default() -> Self {
        Self { width: 1440, height: 900, dark: false, reduced_motion: false, touch: false, language: "en" }
    }
}

impl View {
    /// A phone in portrait orientation.
    pub(crate) fn phone() -> Self {
        Self { width: 390, height: 844, touch: true, ..Self::default() }
    }
}

/// Parses a viewport's width and height, as in `390x844`.
pub(crate) fn parse_size(text: &str) -> Option<(u32, u32)> {
    let (width, height) = text.split_once('x')?;
    Some((width.parse().ok()?, height.parse().ok()?))
}

impl Page {
    pub(crate) fn new(session: Session, url: String, bundles: Arc<Bundles>) -> Self {
        Self {
            session,
            url,
            bundles,
            chromium: true,
            console: Vec::new(),
            errors_expected: false,
            hosts: RefCell::default(),
        }
    }

    /// Creates a page in a browser other than Chromium. There, [`Page::look`] sets only the size, and blocking
    /// requests, printing and clearing other origins are unsupported. `url` must be a page that records its own console
    /// errors.
    pub(crate) fn elsewhere(session: Session, url: String, bundles: Arc<Bundles>) -> Self {
        Self { chromium: false, ..Self::new(session, url, bundles) }
    }

    /// Resets everything left by the previous case: storage, console, viewport and theme.
    pub(crate) fn reset(&mut self) -> Result<()> {
        // The page saves its run on unload, which may happen after storage is cleared below. A page opened from disk
        // has separate storage, which only such a page can clear.
        let forget = "Storage.prototype.setItem = () => {}; window.name = ''; \
                      try { sessionStorage.clear(); localStorage.clear() } catch {}";
        self.session.run(forget, &[])?;
        if self.chromium {
            self.close_other_tabs()?;
        }
        self.session.goto("about:blank")?;
        self.look(View::default())?;
        if self.chromium {
            self.forget(&self.url)?;
            // A later host may get the same port.
            self.hosts.take().iter().try_for_each(|host| self.forget(&host.url()))?;
            self.block(&[])?;
            self.session.console()?;
        }
        self.console.clear();
        self.errors_expected = false;
        Ok(())
    }

    fn close_other_tabs(&self) -> Result<()> {
        let tabs = self.session.tabs()?;
        let Some((first, others)) = tabs.split_first() else { return Ok(()) };
        for other in others {
            self.session.look_at(other)?;
            self.session.close_tab()?;
        }
        self.session.look_at(first)
    }

    /// Clears all storage for this URL's origin.
    pub(crate) fn forget(&self, url: &str) -> Result<()> {
        let everything = json!({ "origin": url.trim_end_matches('/'), "storageTypes": "all" });
        self.session.devtools("Storage.clearDataForOrigin", everything).map(drop)
    }

    /// Changes the viewport and preferences without reloading.
    pub(crate) fn look(&self, view: View) -> Result<()> {
        if !self.chromium {
            return self.session.resize(view.width, view.height);
        }
        let scheme = if view.dark { "dark" } else { "light" };
        let motion = if view.reduced_motion { "reduce" } else { "no-preference" };
        let features = json!([
            { "name": "prefers-color-scheme", "value": scheme },
            { "name": "prefers-reduced-motion", "value": motion },
        ]);
        let size = json!({ "width": view.width, "height": view.height, "deviceScaleFactor": 1, "mobile": view.touch });
        self.session.devtools("Emulation.setEmulatedMedia", json!({ "features": features }))?;
        self.session.devtools("Emulation.setDeviceMetricsOverride", size)?;
        self.session.devtools("Emulation.setTouchEmulationEnabled", json!({ "enabled": view.touch }))?;
        let agent = self.session.run("return navigator.userAgent", &[])?;
        let agent = json!({ "userAgent": agent, "acceptLanguage": view.language });
        self.session.devtools("Emulation.setUserAgentOverride", agent).map(drop)
    }

    /// Loads the page with `rest` (`?query` or `#fragment`) appended to its URL, and waits until it is ready.
    pub(crate) fn open(&mut self, rest: &str) -> Result<()> {
        let url = format!("{}{rest}", self.url);
        self.open_url(&url)
    }

    /// Loads the page in a new tab and switches to it.
    pub(crate) fn open_in_new_tab(&mut self) -> Result<()> {
        self.session.open_tab()?;
        self.open("")
    }

    /// Switches to the tab with this index, counting from 0 in the order they were opened.
    pub(crate) fn look_at_tab(&self, number: usize) -> Result<()> {
        self.session.look_at(self.session.tabs()?.get(number).context("no such tab")?)
    }

    /// Drags files over the centre of the page.
    pub(crate) fn hold_files(&self, paths: &[PathBuf]) -> Result<()> {
        self.drag_files("dragEnter", paths)?;
        self.drag_files("dragOver", paths)
    }

    /// Drops files on the centre of the page.
    pub(crate) fn drop_files(&self, paths: &[PathBuf]) -> Result<()> {
        self.hold_files(paths)?;
        self.drag_files("drop", paths)
    }

    fn drag_files(&self, moment: &str, paths: &[PathBuf]) -> Result<()> {
        let data = json!({ "items": [], "files": paths, "dragOperationsMask": 1 });
        let event = json!({ "type": moment, "x": 700, "y": 400, "data": data });
        self.session.devtools("Input.dispatchDragEvent", event).map(drop)
    }

    /// Reloads the page and waits until it is ready.
    pub(crate) fn reload(&mut self) -> Result<()> {
        self.session.run("window.left = true; location.reload()", &[])?;
        self.wait("!window.left && window.kraftscope && kraftscope.ready", LOAD_TIMEOUT)
    }

    /// Goes back `pages` entries in the browser history.
    pub(crate) fn go_back(&mut self, pages: u32) -> Result<()> {
        self.session.run(&format!("window.left = true; history.go(-{pages})"), &[])?;
        self.wait("!window.left && window.kraftscope && kraftscope.ready", LOAD_TIMEOUT)
    }

    /// Loads the page without waiting for it to be ready.
    pub(crate) fn open_without_waiting(&self) -> Result<()> {
        self.visit("")
    }

    /// Loads another file from the same server.
    pub(crate) fn visit(&self, file: &str) -> Result<()> {
        self.session.goto(&format!("{}{file}", self.url))
    }

    /// Starts a new host that serves the page with its service worker.
    pub(crate) fn host(&self, max_age_seconds: u32) -> Result<Host> {
        let host = Host::start(self.bundles.hosted.clone(), max_age_seconds)?;
        self.hosts.borrow_mut().push(host.clone());
        Ok(host)
    }

    /// The files for a static host.
    pub(crate) fn hosted(&self) -> &Site {
        &self.bundles.hosted
    }

    /// The compiled page, for a case that bundles it in another way.
    pub(crate) fn parts(&self) -> Result<&xtask::Parts> {
        self.bundles.parts.as_ref().context("this case cannot run on dist/")
    }

    /// Opens the single-file build from disk.
    pub(crate) fn open_single_file(&mut self) -> Result<()> {
        self.open_single_file_with("")
    }

    /// Opens the single-file build with `rest` appended to its URL.
    pub(crate) fn open_single_file_with(&mut self, rest: &str) -> Result<()> {
        self.open_url(&format!("{}{rest}", file_url(&self.bundles.single)))
    }

    /// The path of the single-file build.
    pub(crate) fn single_file(&self) -> &Path {
        &self.bundles.single
    }

    /// Replaces the page with this HTML.
    pub(crate) fn show(&self, html: &str) -> Result<()> {
        self.session.goto("about:blank")?;
        self.session.run("document.write(arguments[0]); document.close()", &[json!(html)]).map(drop)
    }

    /// Loads a URL of the page, such as a share link, and waits until it is ready.
    pub(crate) fn open_url(&mut self, url: &str) -> Result<()> {
        self.visit_url(url)?;
        self.wait("window.kraftscope && kraftscope.ready", LOAD_TIMEOUT)
    }

    /// Loads any URL without waiting for the page to be ready.
    pub(crate) fn visit_url(&mut self, url: &str) -> Result<()> {
        self.listen()?;
        // Changing only the fragment would not reload the page.
        self.session.goto("about:blank")?;
        self.session.goto(url)
    }

    /// Evaluates a JavaScript expression.
    pub(crate) fn js(&self, expression: &str) -> Result<Value> {
        self.run(&format!("return ({expression});"), &[]).with_context(|| format!("`{expression}`"))
    }

    /// Evaluates a JavaScript expression that returns a string.
    pub(crate) fn js_text(&self, expression: &str) -> Result<String> {
        let value = self.js(expression)?;
        let text = value.as_str().with_context(|| format!("`{expression}` is {value}, not a string"))?;
        Ok(text.into())
    }

    /// Evaluates a JavaScript expression that returns a number.
    pub(crate) fn js_number(&self, expression: &str) -> Result<f64> {
        let value = self.js(expression)?;
        value.as_f64().with_context(|| format!("`{expression}` is {value}, not a number"))
    }

    /// Runs a JavaScript function body, which receives `args` as `arguments`. It sees the result of every earlier action.
    pub(crate) fn run(&self, body: &str, args: &[Value]) -> Result<Value> {
        self.session.run(&format!("{FINISH_RENDER}\n{body}"), args)
    }

    /// Waits for the element with this `data-testid` and clicks it, after opening the menu or panel that holds it.
    pub(crate) fn click(&self, id: &str) -> Result<()> {
        self.reveal(id)?;
        self.click_css(&test_id(id))
    }

    /// Waits for the first element that matches the selector and clicks it.
    pub(crate) fn click_css(&self, css: &str) -> Result<()> {
        // WebDriver scrolls an element to the very edge, which may be behind a bar of buttons.
        let scroll = "const it = document.querySelector(arguments[0]); \
                      if (it?.closest('.page, [data-testid=left]')) it.scrollIntoView({ block: 'center' })";
        self.wait_for(css)?;
        self.run(scroll, &[json!(css)])?;
        self.with_element(css, |element| self.session.click(element))
            .with_context(|| format!("clicking `{css}`"))
    }

    /// Selects an option in the list with this `data-testid`.
    pub(crate) fn select(&self, id: &str, value: &str) -> Result<()> {
        let change = "const list = document.querySelector(`[data-testid=${arguments[0]}]`);
            list.value = arguments[1]; list.dispatchEvent(new Event('change', { bubbles: true }))";
        let is_in_menu = self.reveal(id)?;
        let options = format!("[...document.querySelector({}).options]", json!(test_id(id)));
        self.wait_until(&format!("{options}.some((it) => it.value === {})", json!(value)))?;
        self.run(change, &[json!(id), json!(value)])?;
        if is_in_menu { self.close_menu() } else { Ok(()) }
    }

    /// Types into a field.
    pub(crate) fn type_into(&self, id: &str, text: &str) -> Result<()> {
        self.reveal(id)?;
        let css = test_id(id);
        self.with_element(&css, |element| self.session.type_into(element, text))
            .with_context(|| format!("typing into `{css}`"))
    }

    /// Chooses the pace that stops for choices and results.
    pub(crate) fn play_by_beats(&self) -> Result<()> {
        self.select("pace", "beats")?;
        self.close_menu()
    }

    /// Presses keys, such as `["Space", "Shift+ArrowRight", "k"]`.
    pub(crate) fn press(&self, keys: &[&str]) -> Result<()> {
        self.session.press(keys).with_context(|| format!("pressing {keys:?}"))
    }

    /// Drags a pointer along a path of viewport coordinates.
    pub(crate) fn drag(&self, pointer: Pointer, path: &[(i64, i64)]) -> Result<()> {
        self.session.drag(pointer, path)
    }

    /// Right-clicks the first element that matches the selector.
    pub(crate) fn right_click_css(&self, css: &str) -> Result<()> {
        self.session.right_click(self.middle_of_css(css)?)
    }

    /// Clicks whatever is on top at the centre of the first element that matches the selector.
    pub(crate) fn click_over_css(&self, css: &str) -> Result<()> {
        self.drag(Pointer::Mouse, &[self.middle_of_css(css)?])
    }

    /// Clicks the top left part of a process's card, because a record can be at its centre.
    pub(crate) fn click_card(&self, css: &str) -> Result<()> {
        let card = format!("document.querySelector({})", json!(css));
        self.wait_until(&card)?;
        let area = format!("{card}.getBoundingClientRect()");
        let x = self.js_number(&format!("{area}.left + 70"))? as i64;
        let y = self.js_number(&format!("{area}.top + 16"))? as i64;
        self.drag(Pointer::Mouse, &[(x, y)])
    }

    /// The centre of the element with this `data-testid`, in viewport CSS pixels.
    pub(crate) fn middle_of(&self, id: &str) -> Result<(i64, i64)> {
        self.middle_of_css(&test_id(id))
    }

    /// Whether an element with this `data-testid` exists and is visible.
    pub(crate) fn sees(&self, id: &str) -> Result<bool> {
        let seen =
            self.js(&format!("!!document.querySelector({})?.checkVisibility()", json!(test_id(id))))?;
        Ok(seen == true)
    }

    /// The visible text of the element with this `data-testid`.
    pub(crate) fn text_of(&self, id: &str) -> Result<String> {
        let css = test_id(id);
        let read = |element: &Element| {
            self.wait_for_fade_in(&css)?;
            self.session.text(element)
        };
        self.with_element(&css, read).with_context(|| format!("reading `{css}`"))
    }

    /// The number of elements that match the selector.
    pub(crate) fn count(&self, css: &str) -> Result<u64> {
        let count = self.run("return document.querySelectorAll(arguments[0]).length", &[json!(css)])?;
        count.as_u64().context("the count is not a number")
    }

    /// Allows console errors in the current case.
    pub(crate) fn expect_console_errors(&mut self) {
        self.errors_expected = true;
    }

    /// Fails if an error was logged to the console since the last reset.
    pub(crate) fn fail_on_console_errors(&mut self) -> Result<()> {
        self.listen()?;
        let severe = self.console.iter().filter(|(level, _)| level == "SEVERE");
        // Chromium itself logs each request that fails in `without_network`.
        let mut errors =
            severe.map(|(_, text)| text.as_str()).filter(|text| !text.ends_with("ERR_INTERNET_DISCONNECTED"));
        let first = if self.errors_expected { None } else { errors.next() };
        ensure!(first.is_none(), "an error was logged to the console: {}", first.unwrap_or_default());
        Ok(())
    }

    /// Collects new console entries.
    fn listen(&mut self) -> Result<()> {
        let entries = self.console_entries()?;
        self.console.extend(entries);
        Ok(())
    }

    fn console_entries(&self) -> Result<Vec<(String, String)>> {
        if self.chromium {
            return self.session.console();
        }
        let errors = self.session.run("return window.complaints?.splice(0) ?? []", &[])?;
        let errors = errors.as_array().into_iter().flatten().filter_map(Value::as_str);
        Ok(errors.map(|text| ("SEVERE".into(), text.into())).collect())
    }

    /// Switches between print and screen media emulation.
    pub(crate) fn print_media(&self, paper: bool) -> Result<()> {
        let media = json!({ "media": if paper { "print" } else { "" } });
        self.session.devtools("Emulation.setEmulatedMedia", media).map(drop)
    }

    /// Prints the page to a PDF file.
    pub(crate) fn print(&self, path: &Path) -> Result<()> {
        shell::write(path, self.session.print()?)
    }

    /// Saves a screenshot.
    pub(crate) fn screenshot(&self, path: &Path) -> Result<()> {
        shell::write(path, self.session.screenshot()?)
    }

    /// Takes a screenshot as a WebP file with this quality, from 0 to 100.
    pub(crate) fn screenshot_webp(&self, quality: u8) -> Result<Vec<u8>> {
        let options = json!({ "format": "webp", "quality": quality });
        let reply = self.session.devtools("Page.captureScreenshot", options)?;
        Ok(STANDARD.decode(reply["data"].as_str().context("the screenshot has no data")?)?)
    }

    /// Collects whatever diagnostics are still available after a failure.
    pub(crate) fn transcript(&self) -> String {
        let ask = |expression: &str| {
            self.js(expression).map_or_else(
                |error| format!("{error:#}"),
                |value| value.as_str().map_or_else(|| value.to_string(), String::from),
            )
        };
        let mut console = self.console.clone();
        console.extend(self.console_entries().unwrap_or_default());
        let console: String = console.iter().map(|(level, text)| format!("{level}: {text}\n")).collect();
        format!(
            "# address\n{}\n\n# console\n{console}\n# text\n{}\n\n# scenario\n{}\n",
            ask("location.href"),
            ask("document.body.innerText"),
            ask("window.kraftscope ? kraftscope.text() : 'no handle'"),
        )
    }
}

/// The selector for the thing in the scene whose description starts with this text.
pub(crate) fn thing(description: &str) -> String {
    format!(".sc-target[aria-label^={}]", json!(description))
}

fn test_id(id: &str) -> String {
    format!("[data-testid={}]", json!(id))
}
