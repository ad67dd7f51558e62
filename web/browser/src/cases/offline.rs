//! The service worker of a hosted page: outages, new versions, and other addresses on the same host.
use super::tasks::appears;
use super::{Case, Page, downloads, search};
use crate::host::{Fault, Health, Host};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a hosted page works without a network and announces a new version", run: works_offline },
    Case {
        name: "an open page keeps its worker in an update, and the new version works offline",
        run: updates,
    },
    Case { name: "the offline copy pauses while the page waits for a file", run: gives_way },
    Case { name: "a visit is offered the newest version despite the HTTP cache", run: loads_fresh_page },
    Case { name: "a rollback does not delete the version that it restores", run: survives_rollback },
    Case { name: "redirects and missing addresses reach the visitor, server errors do not", run: passes_on },
    Case { name: "the cached version runs until an update has arrived whole", run: survives_bad_updates },
    Case {
        name: "with full storage the cached version runs, and the new one opens online",
        run: survives_full_storage,
    },
    Case {
        name: "Teach says whether the copy is complete, also if the host rewrites HTML",
        run: reports_the_copy,
    },
    Case {
        name: "the offline copy is complete and updates on a host that hides the icons",
        run: needs_no_icon,
    },
    Case {
        name: "the released service worker is replaced, with the damaged file that it kept",
        run: upgrades,
    },
];

/// The cache lifetime that GitHub Pages sets for every file, in seconds.
const CACHED: u32 = 600;

/// Whether every file in the host's list is cached.
const IS_CACHED: &str = "async () => {
    const { first, rest } = (window.list ??= JSON.parse(/KEPT = (.*);/.exec(await (await fetch('offline.js')).text())[1]));
    const cache = await caches.open((await caches.keys())[0]);
    const urls = new Set((await cache.keys()).map((file) => file.url));
    return [...first, ...rest].every((file) => urls.has(new URL(file, location).href));
  }";

/// Looks for a new worker until the active one has this file. A single call could join a check that began before the
/// deployment.
const UPDATE: &str = "return (async () => {
    let files = [];
    navigator.serviceWorker.addEventListener('message', ({ data }) => { files = data.files });
    const registration = await navigator.serviceWorker.ready;
    while (!files.includes(arguments[0]) || registration.active.state !== 'activated') {
      await registration.update();
      if (!registration.installing && !registration.waiting) registration.active.postMessage('version');
      await new Promise((next) => setTimeout(next, 200));
    }
  })()";

/// Ends the delay before the page's next attempt.
const RECONNECT: &str = "dispatchEvent(new Event('online'))";

/// Leaves an empty cache behind, as a failed installation does.
const INTERRUPTED_UPDATE: &str =
    "return caches.keys().then(([name]) => caches.open(`${name}-unfinished`)).then(() => {})";

/// Waits until a first visit has cached everything.
pub(crate) fn wait_until_cached(page: &Page) -> Result<()> {
    page.wait_long_until("navigator.serviceWorker.controller")?;
    page.wait_long_until(&format!(
        "(window.check ??= ({IS_CACHED})().then((it) => (window.isCached = it)).finally(() => (check = null)), window.isCached)"
    ))
}

/// Visits version 1 on a new host, and waits until the worker has stored it.
fn first_visit(page: &mut Page, max_age_seconds: u32) -> Result<Host> {
    let host = page.host(max_age_seconds)?;
    page.forget(&host.url())?;
    page.open_url(&host.url())?;
    page.run("kraftscope.pause()", &[])?;
    wait_until_cached(page)?;
    // Every failed request is logged.
    page.expect_console_errors();
    Ok(host)
}

/// Deploys a version and lets the open page's worker update to it.
fn update(page: &Page, host: &Host, version: u32) -> Result<()> {
    host.deploy(version)?;
    page.run(UPDATE, &[Host::style_sheet(version).into()]).map(drop)
}

/// Waits for the button that offers a new version.
fn wait_for_offer(page: &Page, button: &str) -> Result<()> {
    page.wait_long_until(&format!("document.querySelector('[data-testid={button}]') || !{RECONNECT}"))
}

/// Clicks that button, and waits for the version to start.
fn accept(page: &Page, button: &str, version: u32) -> Result<()> {
    wait_for_offer(page, button)?;
    page.click(button)?;
    let style = Host::style_sheet(version);
    page.wait_long_until(&format!(
        "document.querySelector('link[href=\"{style}\"]') && window.kraftscope?.ready"
    ))
}

fn expect_status(page: &Page, text: &str) -> Result<()> {
    page.wait_long_until(&format!(
        "document.querySelector('[data-testid=offline-copy]').innerText.includes('{text}')"
    ))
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
    search::open_answer(page)?;
    open_lesson(page)?;
    page.run("kraftscope.lesson('')", &[])?;
    host.set_health(Health::Up);
    update(page, &host, 2)?;
    accept(page, "newer-load", 2)?;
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
    // Otherwise the next page would open with the plan, and start its worker at once.
    page.click("nav-sandbox")?;
    host.set_health(Health::Unreachable);
    page.open_url(&host.url())?;
    expect_version(page, 2)?;
    let worker = use_worker(page)?;
    ensure!(worker.contains(&Host::hash(2)), "the page of version 2 started {worker}");
    open_lesson(page)
}

fn loads_fresh_page(page: &mut Page) -> Result<()> {
    let host = first_visit(page, CACHED)?;
    // Otherwise a check that the first visit began could finish the update before the second.
    host.withhold(&["kraftscope-worker"]);
    host.deploy(2)?;
    page.open_url(&host.url())?;
    host.withhold(&[]);
    accept(page, "newer-load", 2)
}

fn survives_bad_updates(page: &mut Page) -> Result<()> {
    let host = first_visit(page, CACHED)?;
    host.damage(&[("kraftscope_bg.wasm", Fault::Dropped), ("index.html", Fault::Truncated)]);
    page.open_url(&host.url())?;
    for fault in [("kraftscope_bg.wasm", Fault::Dropped), ("kraftscope_bg.wasm", Fault::Truncated)] {
        host.damage(&[fault]);
        host.deploy(2)?;
        page.open_url(&host.url())?;
        wait_for_offer(page, "newer-online")?;
        expect_version(page, 1)?;
    }
    open_lesson(page)?;
    host.damage(&[]);
    wait_for_offer(page, "newer-load")?;
    host.set_health(Health::Unreachable);
    accept(page, "newer-load", 2)
}

fn survives_full_storage(page: &mut Page) -> Result<()> {
    let host = first_visit(page, 0)?;
    page.set_quota(&host.url(), Some(1))?;
    host.deploy(2)?;
    page.open_url(&format!("{}#teach", host.url()))?;
    expect_version(page, 1)?;
    accept(page, "newer-online", 2)?;
    expect_status(page, "different version")?;
    open_lesson(page)?;
    host.set_health(Health::Unreachable);
    page.open_url(&host.url())?;
    expect_version(page, 1)?;
    page.set_quota(&host.url(), None)
}

fn reports_the_copy(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    let host = page.host(0)?;
    host.add("injected.js", "window.isInjected = true");
    host.rewrite("index.html", |html| {
        html.replace("</head>", "<script src=injected.js></script></head>")
            .replace("</html>", "")
            .replace('\n', "\n ")
    })?;
    host.damage(&[("01-partition/zh.md", Fault::Status(503)), ("04-isr/en.md", Fault::Truncated)]);
    let teach = format!("{}#teach", host.url());
    page.open_url(&teach)?;
    expect_status(page, "incomplete (99%)")?;
    ensure!(
        page.js("isInjected")? == true && !page.sees("newer")?,
        "a rewritten page counts as another version"
    );
    page.run("location.hash = 'lesson=04-isr'", &[])?;
    downloads::expect_notice(page, "04-isr/en.md", Fault::Status(502))?;
    host.set_health(Health::Unreachable);
    page.open_url(&format!("{}#lesson=03-leader-dies", host.url()))?;
    appears(page, "lesson")?;
    page.click("nav-teach")?;
    appears(page, "offline-finish")?;
    host.damage(&[]);
    host.set_health(Health::Up);
    // An automatic retry may remove the button first.
    page.run("document.querySelector('[data-testid=offline-finish]')?.click()", &[])?;
    expect_status(page, "Ready for offline use")?;
    page.open_url(&format!("{}#teach", host.insecure_url()))?;
    expect_status(page, "needs HTTPS")
}

fn needs_no_icon(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    let host = page.host(0)?;
    host.damage(&[("icon.svg", Fault::Status(404)), (".png", Fault::Status(404))]);
    page.open_url(&format!("{}#teach", host.url()))?;
    expect_status(page, "Ready for offline use")?;
    update(page, &host, 2)?;
    host.set_health(Health::Unreachable);
    page.open_url(&host.url())?;
    expect_version(page, 2)?;
    host.damage(&[]);
    host.set_health(Health::Up);
    page.open_url(&host.url())?;
    page.wait_long_until(
        "(caches.match('app-icons/icon-192.png').then((icon) => (window.hasIcon = Boolean(icon))), window.hasIcon)",
    )
}

fn upgrades(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    let host = page.host(0)?;
    host.rewrite("offline.js", |script| {
        let files = script.lines().next().unwrap_or_default();
        format!("{files} }}\n{}", include_str!("released_worker.js"))
    })?;
    page.open_url(&format!("{}#teach", host.url()))?;
    wait_until_cached(page)?;
    host.damage(&[("kraftscope_bg.wasm", Fault::Truncated)]);
    host.deploy(2)?;
    page.visit_url(&format!("{}#teach", host.url()))?;
    downloads::expect_notice(page, "kraftscope_bg.wasm", Fault::Truncated)?;
    host.damage(&[]);
    expect_status(page, "Ready for offline use")?;
    host.set_health(Health::Unreachable);
    page.open_url(&host.url())?;
    expect_version(page, 2)?;
    open_lesson(page)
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

fn gives_way(page: &mut Page) -> Result<()> {
    let host = page.host(0)?;
    host.withhold(&["/challenges/"]);
    host.stall(&["awaited"]);
    host.add("awaited.txt", "A file that arrives slowly");
    host.add("other.txt", "A file that arrives at once");
    page.open_url(&host.url())?;
    page.wait_long_until("navigator.serviceWorker.controller")?;
    page.run("return fetch('awaited.txt').then((response) => { window.awaited = response })", &[])?;
    host.withhold(&[]);
    // These round trips would give the copy time to store a challenge.
    let stored = page.run(
        "return (async () => {
           for (let trip = 0; trip < 30; trip++) await (await fetch('other.txt')).text();
           const cache = await caches.open((await caches.keys())[0]);
           return (await cache.keys()).filter((file) => file.url.includes('/challenges/')).length;
         })()",
        &[],
    )?;
    ensure!(stored == 0, "the copy has downloaded {stored} challenges beside the page's file");
    host.stall(&[]);
    wait_until_cached(page)
}
