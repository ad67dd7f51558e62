//! The counterexample search: every control, and a full search from the query to playback of the result.
use super::{Case, Page};
use anyhow::{Result, ensure};
use serde_json::json;
use std::time::{Duration, Instant};

pub(super) const CASES: &[Case] = &[
    Case { name: "an old protocol is refuted, and the counterexample plays", run: finds },
    Case { name: "the single file searches as well", run: finds_in_single_file },
    Case { name: "the search uses the form's values and can be stopped", run: asks },
];

const STAGE: &str = "document.querySelector('[data-testid=bug-search]').dataset.stage";
const WORDS: &str = "document.querySelector('[data-testid=bug-search-words]').textContent";

/// A search that finds nothing would run forever.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(300);

fn choose(page: &Page, id: &str, value: &str) -> Result<()> {
    let body = "const field = document.querySelector(`[data-testid=bug-search-${arguments[0]}]`); field.value = arguments[1]; \
                field.dispatchEvent(new Event('change', { bubbles: true })); return field.value";
    let now = page.run(body, &[json!(id), json!(value)])?;
    ensure!(now == json!(value), "{id} offers no {value}, but {now}");
    Ok(())
}

/// Searches until there is a result. The duration depends on the machine, so this waits as long as the search makes
/// progress.
fn search(page: &Page) -> Result<()> {
    // An animating stage takes CPU time away from the worker.
    page.run("kraftscope.pause()", &[])?;
    page.observe(&format!("{STAGE} !== 'found'"), || page.click("bug-search-start"))?;
    let began = Instant::now();
    while page.js_text(STAGE)? != "found" {
        let said = page.js(WORDS)?;
        ensure!(began.elapsed() < SEARCH_TIMEOUT, "the search does not end: {said}");
        page.wait_long_until(&format!("{STAGE} === 'found' || {WORDS} !== {said}"))?;
    }
    Ok(())
}

fn finds(page: &mut Page) -> Result<()> {
    page.click("tab-bug-search")?;
    choose(page, "release", "0.10.2")?;
    choose(page, "min-isr", "2")?;
    // The search also finds data loss that the configuration permits; if so, search again.
    for _ in 0..8 {
        search(page)?;
        if page.count("[data-testid=bug-search-excuse]")? == 0 {
            break;
        }
    }
    page.wait_until("kraftscope.text().includes('\\nrelease 0.10.2\\n') && kraftscope.playing()")?;
    page.run("kraftscope.pause(); kraftscope.seek(1e9)", &[])?;
    let broken = "document.querySelector('[data-testid=tab-checks]').classList.contains('is-broken')";
    page.wait_until(broken)?;
    let event = page.js_number("kraftscope.view().event")?;
    page.run("kraftscope.seek(0)", &[])?;
    page.click("bug-search-open")?;
    page.wait_until("kraftscope.playing()")?;
    page.run("kraftscope.pause(); kraftscope.seek(1e9)", &[])?;
    page.wait_until(&format!("kraftscope.view().event === {event} && {broken}"))?;
    ensure!(page.text_of("bug-search-statement")?.ends_with('.'), "the broken promise is not said in words");
    Ok(())
}

fn finds_in_single_file(page: &mut Page) -> Result<()> {
    page.open_single_file()?;
    page.click("tab-bug-search")?;
    choose(page, "release", "0.10.2")?;
    search(page)
}

fn asks(page: &mut Page) -> Result<()> {
    page.click("tab-bug-search")?;
    page.click("bug-search-faults-none")?;
    let chips = |pressed: bool, count: u32| {
        let css = format!("[data-testid^=bug-search-fault-][aria-pressed={pressed}]");
        page.wait_until(&format!("document.querySelectorAll('{css}').length === {count}"))
    };
    chips(true, 0)?;
    page.click("bug-search-fault-pause")?;
    chips(true, 1)?;
    choose(page, "unclean", "true")?;
    choose(page, "unclean", "false")?;
    choose(page, "acks", "1")?;
    choose(page, "acks", "all")?;
    choose(page, "min-isr", "2")?;
    choose(page, "switch", "maximal_isr")?;
    choose(page, "switch", "")?;
    page.click("bug-search-start")?;
    page.wait_until(&format!("{STAGE} === 'searching' && /[1-9]/.test({WORDS})"))?;
    ensure!(
        page.count("[data-testid=bug-search-release]:disabled")? == 1,
        "the question stands while it is searched"
    );
    page.click("bug-search-stop")?;
    page.wait_until(&format!("{STAGE} === 'stopped'"))?;
    page.click("bug-search-faults-all")?;
    chips(false, 0)
}
