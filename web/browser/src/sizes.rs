//! `browser-bench --sizes SECONDS`: the cost of frames and long runs for clusters of different sizes.
//!
//! Each cluster plays at maximum speed for the given time. One line of JSON is printed as each one finishes.
use crate::page::Page;
use anyhow::Result;
use serde_json::json;

/// Brokers and partitions.
const SIZES: [(u32, u32); 3] = [(3, 10), (15, 200), (50, 1000)];

/// Plays for the given number of seconds and measures the work per frame and the interval between frames.
const PLAY: &str = "kraftscope.play();
    kraftscope.frames();
    return new Promise((done) => {
      const gaps = [];
      const began = performance.now();
      let before = began;
      const next = () => {
        const now = performance.now();
        gaps.push(now - before);
        before = now;
        if (now - began < arguments[0] * 1000) return requestAnimationFrame(next);
        gaps.sort((a, b) => a - b);
        const at = (share) => gaps[Math.floor((gaps.length - 1) * share)];
        done({ work_ms: kraftscope.frames(), between_ms: { p50: at(0.5), p99: at(0.99), max: at(1) } });
      };
      requestAnimationFrame(next);
    });";

/// The duration of one browser call in seconds, short enough to avoid the driver's timeout.
const SLICE: u32 = 20;

pub(crate) fn measure(page: &mut Page, seconds: u32) -> Result<()> {
    for (brokers, partitions) in SIZES {
        page.open("?new")?;
        let text = format!(
            "brokers {brokers}\ntopic orders partitions {partitions} replicas 3\nproducer topics orders interval 100ms\n"
        );
        page.run("kraftscope.load(arguments[0])", &[json!(text)])?;
        page.select("pace", "constant")?;
        page.select("speed-factor", "100")?;
        page.close_menu()?;
        let mut frames = json!(null);
        for _ in 0..seconds.div_ceil(SLICE) {
            frames = page.run(PLAY, &[json!(SLICE.min(seconds))])?;
        }
        let report = json!({
            "brokers": brokers,
            "partitions": partitions,
            "last_frames": frames,
            "played_s": page.js("kraftscope.view().now / 1e6")?,
            "events": page.js("kraftscope.view().event")?,
            "memory_bytes": page.js("kraftscope.memory()")?,
        });
        println!("{report}");
    }
    Ok(())
}
