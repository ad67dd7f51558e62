//! Measures loading: a first visit at 1.6 Mbit/s with a latency of 150 ms, and a link to a long run.
use crate::host::Host;
use crate::page::Page;
use anyhow::{Result, ensure};
use serde_json::{Value, json};
use std::time::Duration;

const BYTES_PER_SECOND: u32 = 200_000;
const LATENCY_MILLIS: u32 = 150;
const FIRST_PAINT: &str = "performance.getEntriesByName('first-contentful-paint')[0].startTime";
const LAYOUT_SHIFT: &str = "return new Promise((done) => {
    new PerformanceObserver((list) => done(list.getEntries().reduce((sum, it) => sum + it.value, 0)))
      .observe({ type: 'layout-shift', buffered: true });
    setTimeout(done, 200, 0);
  })";

fn download_time(bytes: usize) -> Duration {
    Duration::from_millis(LATENCY_MILLIS.into()) + Duration::from_secs(bytes as u64) / BYTES_PER_SECOND
}

/// Milliseconds from the request for a page of `dist/`, served with brotli and an empty cache.
pub(crate) fn measure(page: &mut Page) -> Result<Value> {
    // Each host is an origin of its own, so nothing is cached.
    let hosts: [Host; 2] =
        [page.host(600)?.precompressed(download_time), page.host(600)?.precompressed(download_time)];
    page.throttle(BYTES_PER_SECOND, LATENCY_MILLIS)?;
    let time_until = |page: &Page, condition: &str| {
        page.wait_long_until(condition)?;
        page.js_number("performance.now()").map(f64::round)
    };
    page.visit_url(&format!("{}?newcomer", hosts[0].url()))?;
    let running = time_until(page, "window.kraftscope?.ready")?;
    let first_screen = json!({
        "picture_ms": page.js_number(FIRST_PAINT)?.round(),
        "running_ms": running,
        "layout_shift": page.run(LAYOUT_SHIFT, &[])?,
    });
    page.visit_url(&format!("{}articles/en/how-kafka-keeps-your-data.html", hosts[1].url()))?;
    let steps =
        time_until(page, "performance.getEntriesByType('resource').some((it) => it.name.endsWith('.json'))")?;
    let (before, step) = (page.js(TRANSFERRED)?, "document.querySelector('.forward').click()");
    page.run(step, &[])?;
    page.wait_long_until("document.documentElement.dataset.simulator")?;
    page.run(step, &[])?;
    let moves = time_until(page, "document.querySelector('.is-moving')")?;
    let essay = json!({
        "picture_ms": page.js_number(FIRST_PAINT)?.round(),
        "steps_ms": steps,
        "bytes_before_the_simulator": before,
        "animation_ms": moves,
    });
    Ok(json!({ "first_screen": first_screen, "essay": essay }))
}

const TRANSFERRED: &str = "performance.getEntries().reduce((sum, it) => sum + (it.encodedBodySize ?? 0), 0)";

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
