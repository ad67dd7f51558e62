//! Waits for the page. A case is not retried, so it must pass however long a busy machine delays any step.
use super::Page;
use crate::webdriver::{Crash, Element};
use anyhow::{Result, bail};
use serde_json::json;
use std::time::{Duration, Instant};

/// The timeout for all waits but loading the page.
const WAIT_TIMEOUT: Duration = Duration::from_secs(20);
/// Each poll takes processor time from the page, so the interval doubles from the first of these to the second.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(25);
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(100);

impl Page {
    /// Waits until a JavaScript condition holds.
    pub(crate) fn wait_until(&self, condition: &str) -> Result<()> {
        self.wait(condition, WAIT_TIMEOUT)
    }

    /// Like [`Page::wait_until`], with a longer timeout for results from a worker.
    pub(crate) fn wait_long_until(&self, condition: &str) -> Result<()> {
        self.wait(condition, WAIT_TIMEOUT * 9)
    }

    /// A condition that throws does not hold yet: its element may be missing, or the page may be navigating.
    pub(super) fn wait(&self, condition: &str, patience: Duration) -> Result<()> {
        let until = Instant::now() + patience;
        let mut interval = MIN_POLL_INTERVAL;
        loop {
            let is_last_try = Instant::now() > until;
            match self.js(&format!("!!({condition})")) {
                Ok(value) if value == true => return Ok(()),
                Err(error) if is_last_try || error.is::<Crash>() => return Err(error),
                Ok(_) if is_last_try => {
                    bail!("timed out after {} s waiting for: {condition}", patience.as_secs())
                }
                Ok(_) | Err(_) => std::thread::sleep(interval),
            }
            interval = MAX_POLL_INTERVAL.min(2 * interval);
        }
    }

    /// Waits until all pending changes are painted, fonts have loaded and transitions have finished.
    pub(crate) fn wait_for_paint(&self) -> Result<()> {
        let body = "return (async () => {
            const frame = () => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
            await document.fonts.ready;
            await frame();
            const ends = (a) => Number.isFinite(a.effect?.getComputedTiming().endTime) && a.playState === 'running';
            await Promise.allSettled(document.getAnimations().filter(ends).map((a) => a.finished));
            await frame();
          })()";
        self.run(body, &[]).map(drop)
    }

    /// Waits until no part of the first matching element is still transparent at the start of an animation. WebDriver
    /// leaves out the text of such a part.
    pub(super) fn wait_for_fade_in(&self, css: &str) -> Result<()> {
        self.wait_until(&format!(
            "!document.getAnimations().some(({{ playState, timeline, effect: {{ target }} }}) => {{
              const element = document.querySelector({});
              const isRunning = playState === 'running' && timeline === document.timeline;
              const affectsElement = element?.contains(target) || target.contains(element);
              return isRunning && affectsElement && getComputedStyle(target).opacity === '0';
            }})",
            json!(css)
        ))
    }

    /// Runs `action` and waits until a JavaScript condition has held, however briefly. The page checks the condition
    /// after every change to the document, so it cannot pass between two polls.
    pub(crate) fn observe(&self, condition: &str, action: impl FnOnce() -> Result<()>) -> Result<()> {
        let watch = format!(
            "window.wasObserved = false;
            new MutationObserver((_, observer) => {{
              if (!({condition})) return;
              window.wasObserved = true;
              observer.disconnect();
            }}).observe(document, {{ subtree: true, childList: true, attributes: true, characterData: true }})"
        );
        self.run(&watch, &[])?;
        action()?;
        self.wait_until(&format!("window.wasObserved || ({condition})"))
    }

    /// The centre of the first matching element. A scene is drawn a frame after a change and may then zoom, so this
    /// waits until two frames agree. Something that keeps moving is measured after 60 frames.
    pub(super) fn middle_of_css(&self, css: &str) -> Result<(i64, i64)> {
        self.wait_for(css)?;
        let body = "return (async () => {
            let last = null;
            for (let frame = 0; frame < 60; frame++) {
              await new Promise(requestAnimationFrame);
              const box = document.querySelector(arguments[0])?.getBoundingClientRect();
              const point = box && [Math.round(box.x + box.width / 2), Math.round(box.y + box.height / 2)];
              if (point && frame > 1 && `${point}` === `${last}`) break;
              last = point;
            }
            return last;
          })()";
        let point = self.run(body, &[json!(css)])?;
        let (Some(x), Some(y)) = (point[0].as_i64(), point[1].as_i64()) else {
            bail!("`{css}` has disappeared")
        };
        Ok((x, y))
    }

    /// Waits for the first matching element and calls `work` on it. Retries if the page re-renders the element in
    /// between, as lists do, since a user would not notice that.
    pub(super) fn with_element<T>(&self, css: &str, work: impl Fn(&Element) -> Result<T>) -> Result<T> {
        let until = Instant::now() + WAIT_TIMEOUT;
        loop {
            self.wait_for(css)?;
            let done = self.session.find(css).and_then(|element| work(&element));
            match done {
                Err(error) if Instant::now() < until && is_transient(&error) => {}
                done => return done,
            }
        }
    }

    pub(super) fn wait_for(&self, css: &str) -> Result<()> {
        self.wait_until(&format!("document.querySelector({})", json!(css)))
    }
}

/// Whether the error means that an element was removed after it was found, or is still hidden.
fn is_transient(error: &anyhow::Error) -> bool {
    let codes = ["stale element reference", "no such element", "element not interactable"];
    error.chain().any(|cause| codes.iter().any(|code| cause.to_string().starts_with(code)))
}
