//! Measures whether continuous playback lasts a lecture, with 6 brokers and 8 partitions.
use crate::page::Page;
use anyhow::Result;
use serde_json::{Value, json};

const CLUSTER: &str = "controllers 3\nbrokers 6\ntopic orders partitions 8 replicas 3 first-broker 1\n\
    producer topics orders interval 2s keys 40\nconsumer topics orders\n----\nuntil ready\nrun 20s\n";
/// Five simulated minutes with a failure. Slow motion makes them last ten minutes on the screen.
const EPISODE: &str = "crash broker-2\nrun 1m\nstart broker-2\nrun 4m\n";
const EPISODES_PER_LECTURE: usize = 9;

/// Plays for 20 s. A frame is dropped if the next one comes after one and a half frames at 60 Hz.
const PLAY: &str = "if (!kraftscope.playing()) document.querySelector('[data-testid=play]').click();
    const began = performance.now();
    let before = began, dropped = 0;
    kraftscope.frames();
    return new Promise((done) => {
      const next = (now) => {
        dropped += Math.max(0, Math.round((now - before) * 0.06) - 1);
        before = now;
        if (now - began < 20000) requestAnimationFrame(next);
        else done({ script_ms: kraftscope.frames(), dropped });
      };
      requestAnimationFrame(next);
    });";

pub(crate) fn measure(page: &mut Page) -> Result<Value> {
    let late = format!("{CLUSTER}{}", EPISODE.repeat(EPISODES_PER_LECTURE));
    Ok(json!({ "at_the_start": play(page, CLUSTER)?, "after_a_lecture": play(page, &late)? }))
}

fn play(page: &mut Page, run: &str) -> Result<Value> {
    page.reset()?;
    page.open("")?;
    page.run("kraftscope.load(arguments[0]); kraftscope.scene('cluster')", &[json!(run)])?;
    page.wait_long_until("!document.querySelector('[data-testid=busy], [data-testid=checking]')")?;
    let healthy = page.run(PLAY, &[])?;
    // The user's own action has a result, and a program's has none.
    page.click("break-menu")?;
    page.click_css("[data-testid^=do-crash-leader]")?;
    let failover = page.run(PLAY, &[])?;
    page.run("kraftscope.pause()", &[])?;
    let memory = page.js("kraftscope.memory()")?;
    let event = page.js_number("kraftscope.at().event")?;
    page.reload()?;
    page.wait_long_until(&format!("kraftscope.at().event === {event}"))?;
    let reload = page.js("Math.round(performance.now())")?;
    Ok(
        json!({ "healthy": healthy, "failover": failover, "events": event, "memory_bytes": memory, "reload_ms": reload }),
    )
}
