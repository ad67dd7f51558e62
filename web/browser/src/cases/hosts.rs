//! The hosts that a teacher may have: plain HTTP on a classroom's network, and a stock nginx.
use super::tasks::{appears, fragment, value};
use super::{Case, Page, export, offline};
use crate::nginx::{self, Nginx};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "on plain HTTP an answer is copied, or else shown for copying by hand", run: plain_http },
    Case { name: "a link is called copied only if the browser has copied it", run: refusing_clipboard },
    Case { name: "on a stock nginx the page exports, uses its worker and works offline", run: stock_nginx },
];

/// The keys that copy and paste.
const COPY: &str = if cfg!(target_os = "macos") { "Meta+c" } else { "Control+c" };
const PASTE: &str = if cfg!(target_os = "macos") { "Meta+v" } else { "Control+v" };
const NO_FALLBACK: &str = "document.execCommand = () => false";
/// The live regions keep an earlier announcement for a while, out of sight.
const SAYS_COPIED: &str = "[...document.querySelectorAll('#aloud, #dialog-aloud')]
    .reduce((text, region) => text.replace(region.innerText, ''), document.body.innerText).includes('Copied')";

/// Checks the real clipboard by pasting it into a new field.
fn expect_clipboard(page: &Page, expected: &str) -> Result<()> {
    page.run(
        "window.pasted = document.body.appendChild(document.createElement('textarea')); pasted.focus()",
        &[],
    )?;
    page.press(&[PASTE])?;
    let pasted = page.js_text("pasted.remove(), pasted.value")?;
    ensure!(pasted == expected, "the clipboard has `{pasted}` instead of `{expected}`");
    Ok(())
}

fn plain_http(page: &mut Page) -> Result<()> {
    let host = page.host(0)?;
    page.open_url(&(host.insecure_url() + &fragment("task 3\nenter name\nitem lesson 04-isr\n")))?;
    ensure!(page.js("isSecureContext || 'clipboard' in navigator")? == false, "the host counts as secure");
    appears(page, "homework-stored")?;
    page.type_into("task-who", "Anna")?;
    page.click("task-hand-in")?;
    page.wait_until(SAYS_COPIED)?;
    ensure!(page.js("document.activeElement.dataset.testid")? == "task-hand-in", "copying moved the focus");
    expect_clipboard(page, &value(page, "answer-link")?)?;

    page.run(NO_FALLBACK, &[])?;
    page.type_into("task-who", " Li")?;
    page.click("task-hand-in")?;
    page.wait_until("document.activeElement.id === 'copy-text'")?;
    ensure!(page.js(SAYS_COPIED)? == false, "the link is said to be copied");
    page.press(&[COPY, "Escape"])?;
    page.wait_for_paint()?;
    expect_clipboard(page, &value(page, "answer-link")?)
}

fn refusing_clipboard(page: &mut Page) -> Result<()> {
    let refuse =
        "kraftscope.step(); navigator.clipboard.writeText = () => Promise.reject(new Error('denied'))";
    for script in ["kraftscope.pause()", refuse] {
        page.run(script, &[])?;
        page.click("share")?;
        page.wait_until(SAYS_COPIED)?;
        page.wait_for_paint()?;
        expect_clipboard(page, &value(page, "share-link")?)?;
        page.click("overlay-close")?;
    }
    page.run(NO_FALLBACK, &[])?;
    page.click("share")?;
    page.wait_for_paint()?;
    let status = page.text_of("share-copied")?;
    ensure!(status.starts_with("Select the link"), "the dialog says: {status}");
    Ok(())
}

fn stock_nginx(page: &mut Page) -> Result<()> {
    let root = match nginx::unpack() {
        Ok(root) => root,
        Err(why) => {
            return launch::skip("the case on nginx", &format!("{why:#}")).map_err(anyhow::Error::msg);
        }
    };
    let nginx = Nginx::start(&root, page.hosted())?;
    let url = nginx.url();
    page.open_url(&url)?;
    page.run("kraftscope.pause()", &[])?;
    export::catch(page)?;
    let (name, picture) = export::take(page, &[("width", "960")], "picture.png")?;
    ensure!(picture.starts_with(b"\x89PNG"), "{name} is not a PNG");
    offline::use_worker(page)?;
    offline::wait_until_cached(page)?;
    page.fail_on_console_errors()?;
    // Every failed request is logged.
    page.expect_console_errors();
    drop(nginx);
    page.open_url(&url)?;
    offline::open_lesson(page)
}
