//! Measures loading: visits at 1.6 Mbit/s with a latency of 150 ms, and a link to a long run.
use crate::host::Host;
use crate::link::Link;
use crate::page::Page;
use anyhow::{Result, ensure};
use serde_json::{Value, json};
use std::time::Duration;

const BYTES_PER_SECOND: u32 = 200_000;
const LATENCY: Duration = Duration::from_millis(150);
const FIRST_PAINT: &str = "performance.getEntriesByName('first-contentful-paint')[0].startTime";
const LAYOUT_SHIFT: &str = "return new Promise((done) => {
    new PerformanceObserver((list) => done(list.getEntries().reduce((sum, it) => sum + it.value, 0)))
      .observe({ type: 'layout-shift', buffered: true });
    setTimeout(done, 200, 0);
  })";

/// An impatient visitor, who runs in the page because a driver would add its own delays. `window.reached` has the time
/// of each milestone, and the requests and bytes until then. `?crash` clicks *Crash the leader* at once. In an article,
/// the first figure is stepped until it moves.
const VISITOR: &str = "window.reached = {};
    const find = (selector) => document.querySelector(selector);
    const reach = (name, isReached) => {
      if (!isReached || reached[name]) return;
      const files = performance.getEntries().filter((it) => it.responseEnd > 0);
      const bytes = files.reduce((sum, it) => sum + (it.transferSize > 0 ? it.encodedBodySize : 0), 0);
      reached[name] = { ms: Math.round(performance.now()), requests: files.length, bytes };
    };
    let due = 0;
    const watch = () => {
      requestAnimationFrame(watch);
      const caption = find('.is-welcome .caption')?.textContent;
      reach('moves', caption);
      reach('crashes', caption?.includes('crashes'));
      reach('shows', find('.lesson .prose') && find('.is-lesson .sc-svg text') || find('.tile.is-lesson svg'));
      reach('announces', find('#boot-opening')?.textContent);
      reach('runs', window.kraftscope?.ready);
      reach('lists', find('a[href^=\"#plan=\"]'));
      reach('animates', find('figure.is-moving'));
      const crash = find('[data-click=welcome-act]');
      if (location.search.includes('crash') && crash?.textContent && due === 0) {
        due = Infinity;
        crash.click();
      }
      if (find('figure.is-live') && !reached.animates && performance.now() > due) {
        due = performance.now() + 400;
        find('figure').scrollIntoView();
        find('figure .forward').click();
      }
    };
    requestAnimationFrame(watch);
    // The tests' browser asks for the full view, but this visitor is new.
    if (location.search.startsWith('?newcomer')) localStorage.removeItem('kraftscope.depth')";

/// Milliseconds from the request for a page of `dist/`, served with gzip.
pub(crate) fn measure(page: &mut Page) -> Result<Value> {
    page.run_in_every_document(VISITOR)?;
    let host = slow_host(page)?;
    let first_visit = json!({
        "moves": visit(page, &host, "?newcomer", "moves")?,
        "runs": milestone(page, "runs")?,
        "picture_ms": page.js_number(FIRST_PAINT)?.round(),
        "layout_shift": page.run(LAYOUT_SHIFT, &[])?,
    });
    crate::cases::wait_until_cached(page)?;
    let second_visit = json!({ "runs": visit(page, &host, "?newcomer", "runs")? });
    let host = slow_host(page)?;
    let crash = visit(page, &host, "?newcomer&crash", "crashes")?;
    let host = slow_host(page)?;
    let card = json!({
        "shows": visit(page, &host, "?newcomer#lesson=03-leader-dies&card=successor", "shows")?,
        "runs": milestone(page, "runs")?,
        "layout_shift": page.run(LAYOUT_SHIFT, &[])?,
    });
    let host = slow_host(page)?;
    let course = visit(page, &host, "?newcomer#learn", "shows")?;
    let host = slow_host(page)?;
    let teach = json!({
        "lists": visit(page, &host, "#teach", "lists")?,
        "announces": page.js("reached.announces ?? null")?,
    });
    let host = slow_host(page)?;
    let essay = json!({
        "animates": visit(page, &host, "articles/en/how-kafka-keeps-your-data.html", "animates")?,
        "picture_ms": page.js_number(FIRST_PAINT)?.round(),
    });
    Ok(json!({
        "first_visit": first_visit,
        "crash_the_leader": crash,
        "second_visit": second_visit,
        "link_to_a_card": card,
        "course": course,
        "teaching_plans": teach,
        "essay": essay,
    }))
}

/// Each host is an origin of its own, so nothing of it is cached.
fn slow_host(page: &Page) -> Result<Host> {
    Ok(page.host(600)?.behind(Link::new(BYTES_PER_SECOND, LATENCY)))
}

/// Opens a page, and waits for a milestone of the [`VISITOR`].
fn visit(page: &mut Page, host: &Host, path: &str, name: &str) -> Result<Value> {
    page.visit_url(&format!("{}{path}", host.url()))?;
    milestone(page, name)
}

fn milestone(page: &Page, name: &str) -> Result<Value> {
    page.wait_long_until(&format!("reached.{name}"))?;
    page.js(&format!("reached.{name}"))
}

/// The run that `kraftscope bench` calls `half_hour_6x60`. One line may not take that many events.
const HALF_HOUR: &str = "\
brokers 6
topic events partitions 60 replicas 3 min.insync.replicas 2
producer topics events interval 20ms burst 1000 keys 600
consumer topics events
set kraftscope.record.bytes 1000
set batch.size 1048576
----
until ready
run 300s
run 300s
run 300s
run 300s
run 300s
run 300s
";

/// Watches every frame until the progress bar is gone, and then sets `window.loaded`.
const WATCH_PROGRESS: &str = "const steps = new Set();
    let [last, longest] = [performance.now(), 0];
    const frame = () => {
      const [now, bar] = [performance.now(), document.querySelector('[data-testid=busy] progress')];
      [last, longest] = [now, Math.max(longest, now - last)];
      if (bar) steps.add(bar.value);
      if (bar || steps.size === 0) return requestAnimationFrame(frame);
      window.loaded = {
        opened_ms: Math.round(now),
        longest_frame_ms: Math.round(longest),
        progress_steps: steps.size,
        memory_bytes: kraftscope.memory(),
        events: kraftscope.at().event,
      };
    };
    requestAnimationFrame(frame)";

/// Opens a share link to half an hour of a large cluster, and waits for its deferred checks. Times are counted
/// from the request for the page.
pub(crate) fn long_link(page: &mut Page) -> Result<Value> {
    page.open("")?;
    let error = page.run(
        "const error = kraftscope.load(arguments[0]); kraftscope.pause(); return error",
        &[json!(HALF_HOUR)],
    )?;
    ensure!(error.as_str().is_none_or(str::is_empty), "{error}");
    let link = page.js_text("kraftscope.share()")?;
    page.visit_url(&link)?;
    page.run(WATCH_PROGRESS, &[])?;
    page.wait_long_until("window.loaded")?;
    let mut report = page.js("window.loaded")?;
    page.wait_long_until("!document.querySelector('[data-testid=checking]')")?;
    report["checked_ms"] = page.js("Math.round(performance.now())")?;
    report["memory_after_checks_bytes"] = page.js("kraftscope.memory()")?;
    Ok(report)
}
