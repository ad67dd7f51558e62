//! The service worker of a hosted page: outages, new versions, and other addresses on the same host.
use super::{Case, Page};
use crate::host::{Health, Host};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a hosted page works without a network and announces a new version", run: works_offline },
    Case {
        name: "an open page keeps its worker in an update, and the new version works offline",
        run: updates,
    },
    Case { name: "a visit gets the newest version despite the HTTP cache", run: loads_fresh_page },
    Case { name: "a rollback does not delete the version that it restores", run: survives_rollback },
    Case { name: "redirects and missing addresses reach the visitor, server errors do not", run: passes_on },
];

/// The cache lifetime that GitHub Pages sets for every file, in seconds.
const CACHED: u32 = 600;

/// The worker stores the challenges last.
pub(super) const ALL_STORED: &str = "return (async () => {
    for (;;) {
      for (const name of await caches.keys()) {
        const files = await (await caches.open(name)).keys();
        if (files.some((file) => file.url.includes('/levels/'))) return;
      }
      await new Promise((next) => setTimeout(next, 50));
    }
  })()";

/// Looks for a new worker until one is active. A single call could join a check that began before the deployment.
const UPDATE: &str = "return (async () => {
    let active = false;
    navigator.serviceWorker.addEventListener('message', () => { active = true });
    while (!active) {
      await (await navigator.serviceWorker.ready).update();
      await new Promise((next) => setTimeout(next, 200));
    }
  })()";

/// Leaves an empty cache behind, as a failed installation does.
const INTERRUPTED_UPDATE: &str =
    "return caches.keys().then(([name]) => caches.open(`${name}-unfinished`)).then(() => {})";

/// Visits version 1 on a new host, and waits until the worker has stored it.
fn first_visit(page: &mut Page, max_age_seconds: u32) -> Result<Host> {
    let host = page.host(max_age_seconds)?;
    page.forget(&host.url())?;
    page.open_url(&host.url())?;
    page.run("kraftscope.pause()", &[])?;
    page.run(ALL_STORED, &[])?;
    // Every failed request is logged.
    page.expect_console_errors();
    Ok(host)
}

/// Deploys a version and lets the open page's worker update to it.
fn update(page: &Page, host: &Host, version: u32) -> Result<()> {
    host.deploy(version)?;
    page.run(UPDATE, &[]).map(drop)
}

fn expect_version(page: &Page, version: u32) -> Result<()> {
    let found = page.js_text("document.querySelector('link[rel=stylesheet]').getAttribute('href')")?;
    ensure!(found == Host::style_sheet(version), "expected version {version}, but the page links {found}");
    Ok(())
}

/// Opens a lesson without the scripting API, whose synchronous requests bypass the service worker.
pub(super) fn open_lesson(page: &Page) -> Result<()> {
    page.click("nav-learn")?;
    page.click("course-03-leader-dies")?;
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")
}

/// Opens a teaching plan, which the web worker reads together with its lessons. Returns the worker's script.
pub(super) fn use_worker(page: &Page) -> Result<String> {
    page.run("Worker = class extends Worker { constructor(url) { super(url); window.started = url } }", &[])?;
    page.click("nav-teach")?;
    page.wait_long_until("document.querySelector('a[href^=\"#plan=\"]')")?;
    page.click_css("a[href^='#plan=']")?;
    page.wait_long_until("document.querySelector('[data-testid=plan-present]')")?;
    page.js_text("fetch(started).then((script) => script.text())")
}

fn works_offline(page: &mut Page) -> Result<()> {
    let host = first_visit(page, 0)?;
    page.run("kraftscope.act('crash broker-2')", &[])?;
    let digest = page.js_text("kraftscope.digest()")?;
    host.set_health(Health::Unreachable);
    page.reload()?;
    let offline = page.js_text("kraftscope.digest()")?;
    ensure!(offline == digest, "without a network the run is {offline} instead of {digest}");
    open_lesson(page)?;
    page.run("kraftscope.lesson('')", &[])?;
    host.set_health(Health::Up);
    update(page, &host, 2)?;
    page.click("newer-load")?;
    let style = Host::style_sheet(2);
    page.wait_until(&format!(
        "document.querySelector('link[href=\"{style}\"]') && window.kraftscope?.ready"
    ))?;
    let updated = page.js_text("kraftscope.digest()")?;
    ensure!(updated == digest, "in the new version the run is {updated} instead of {digest}");
    Ok(())
}

/// No page of version 2 opens before the outage, and the HTTP cache still has the page of version 1.
fn updates(page: &mut Page) -> Result<()> {
    let host = first_visit(page, CACHED)?;
    page.run(INTERRUPTED_UPDATE, &[])?;
    update(page, &host, 2)?;
    let is_kept = page.js("caches.match(kraftscopeWorker()).then(Boolean)")?;
    ensure!(is_kept == true, "the update deleted the open page's files");
    let worker = use_worker(page)?;
    ensure!(worker.contains(&Host::hash(1)), "the page of version 1 started {worker}");
    host.set_health(Health::Unreachable);
    page.open_url(&host.url())?;
    expect_version(page, 2)?;
    let worker = use_worker(page)?;
    ensure!(worker.contains(&Host::hash(2)), "the page of version 2 started {worker}");
    open_lesson(page)
}

fn loads_fresh_page(page: &mut Page) -> Result<()> {
    let host = first_visit(page, CACHED)?;
    host.deploy(2)?;
    page.open_url(&host.url())?;
    expect_version(page, 2)
}

/// A failed installation leaves a cache behind, so the cache of an earlier version can be the oldest of three.
fn survives_rollback(page: &mut Page) -> Result<()> {
    let host = first_visit(page, 0)?;
    update(page, &host, 2)?;
    page.run(INTERRUPTED_UPDATE, &[])?;
    update(page, &host, 1)?;
    host.set_health(Health::Unreachable);
    page.open_url(&host.url())?;
    expect_version(page, 1)
}

fn passes_on(page: &mut Page) -> Result<()> {
    let host = first_visit(page, 0)?;
    let expect_text = |page: &mut Page, path: &str, expected: &str| {
        page.visit_url(&format!("{}{path}", host.url()))?;
        let shown = page.js_text("`${location.pathname} ${document.body.innerText.slice(0, 40)}`")?;
        ensure!(shown == expected, "/{path} shows `{shown}` instead of `{expected}`");
        Ok(())
    };
    host.add("other/index.html", "another site");
    expect_text(page, "other", "/other/ another site")?;
    expect_text(page, "missing", "/missing not found")?;
    host.set_health(Health::Failing);
    expect_text(page, "other/", "/other/ unavailable")?;
    page.open_url(&format!("{}index.html?from=embed.html", host.url()))?;
    expect_version(page, 1)?;
    host.set_health(Health::Up);
    host.clear();
    expect_text(page, "", "/ not found")
}
