//! The two parts of the release build's module: what runs on the first, and how the page gets the rest.
use super::{Case, Page};
use anyhow::{Context, Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case {
        name: "the first screen, the course, a lesson and the sandbox run without the rest",
        run: first_part,
    },
    Case {
        name: "a screen that is opened before the rest has arrived downloads it",
        run: downloads_on_demand,
    },
    Case {
        name: "if the rest cannot be downloaded, the page says so and keeps the run",
        run: reports_failure,
    },
];

const REST: &str = "*kraftscope_rest*";
const STOPPED: &str = "document.querySelector('[data-testid=panic]')";

/// Whether the module is split. A development build's is not.
fn is_split(page: &Page) -> Result<bool> {
    if page.js("'kraftscopeRest' in window")? == true {
        return Ok(true);
    }
    launch::skip("the parts of the module", "only a release build is split").map_err(anyhow::Error::msg)?;
    Ok(false)
}

/// Opens a page as a new visitor who cannot download the rest.
fn open_without_rest(page: &mut Page, fragment: &str) -> Result<()> {
    page.reset()?;
    page.expect_console_errors();
    page.block(&[REST])?;
    page.open(&format!("?newcomer{fragment}"))
}

fn first_part(page: &mut Page) -> Result<()> {
    if !is_split(page)? {
        return Ok(());
    }
    for fragment in ["", "#learn", "#lesson=01-partition", "#lesson=03-leader-dies", "#sandbox"] {
        let remedy =
            || format!("`{fragment}` needs the rest: remove its code from xtask/src/page/split/mod.rs");
        open_without_rest(page, fragment).with_context(remedy)?;
        match fragment {
            "" => page.click("welcome-act")?,
            "#learn" => {}
            "#sandbox" => drop(page.js("kraftscope.act('crash broker-1')")?),
            _ => page.press(&["PageDown"; 3])?,
        }
        page.wait_for_paint()?;
        ensure!(page.js(&format!("!{STOPPED}"))? == true, remedy());
    }
    Ok(())
}

fn downloads_on_demand(page: &mut Page) -> Result<()> {
    if !is_split(page)? {
        return Ok(());
    }
    page.run_in_every_document(
        "const original = fetch;
         const stalls = (url) => location.search === '?stalled' && String(url).includes('kraftscope_rest');
         window.fetch = (url, ...more) => (stalls(url) ? new Promise(() => {}) : original(url, ...more))",
    )?;
    page.open("?stalled#lab=high-watermark")?;
    page.wait_until("document.querySelector('[data-testid=lab-check]')")?;
    let requests =
        "performance.getEntriesByType('resource').filter((it) => it.name.includes('kraftscope_rest'))";
    let kinds = page.js_text(&format!("{requests}.map((it) => it.initiatorType).join()"))?;
    ensure!(kinds == "xmlhttprequest", "the rest was requested by: {kinds}");
    Ok(())
}

fn reports_failure(page: &mut Page) -> Result<()> {
    if !is_split(page)? {
        return Ok(());
    }
    open_without_rest(page, "#sandbox")?;
    page.js("kraftscope.act('crash broker-1')")?;
    page.wait_until("localStorage['kraftscope.session']?.includes('crash broker-1')")?;
    page.js("location.hash = 'lab=high-watermark'")?;
    page.wait_until(STOPPED)?;
    let text = page.text_of("panic")?;
    ensure!(
        text.contains("could not be downloaded") && text.contains("kraftscope_rest"),
        "the page says: {text}"
    );
    page.block(&[])?;
    page.open("?")?;
    let run = page.js_text("kraftscope.text()")?;
    ensure!(run.contains("crash broker-1"), "after a restart the run is:\n{run}");
    Ok(())
}
