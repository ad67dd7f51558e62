//! Time-based diagrams: messages between nodes, and Kafka metrics.
use super::{Case, Page, View};
use crate::webdriver::Pointer;
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "a click on a message in space-time goes to its event", run: clicks_message },
    Case { name: "arrow keys move through the space-time diagram and announce the position", run: walks },
    Case { name: "lanes show the chosen partition, and routine traffic when asked", run: lanes },
    Case { name: "metrics that changed are shown, and all when asked", run: plots },
    Case { name: "a click on a plot and arrow keys go to a moment", run: seeks_by_plot },
    Case { name: "a tap selects a message on a phone", run: touches },
];

/// Opens a diagram of a paused run in which a broker crashed.
fn open(page: &Page, tab: &str) -> Result<()> {
    page.run(
        "kraftscope.pause(); kraftscope.act('crash 1'); kraftscope.until('leader orders-0 != broker-1')",
        &[],
    )?;
    page.click(&format!("tab-{tab}"))?;
    page.wait_until("document.querySelectorAll('.tl-names > span').length > 2")
}

fn focus(page: &Page) -> Result<()> {
    page.run("document.querySelector('[data-testid=timeline]').focus()", &[]).map(drop)
}

const EVENT: &str = "kraftscope.view().event";
const SAID: &str = "document.querySelector('[data-testid=timeline]').ariaValueText";

/// The screen position where the current event arrived.
fn place(page: &Page) -> Result<(i64, i64)> {
    let x = page.js_number("document.querySelector('[data-testid=caret]').getBoundingClientRect().x + 1")?;
    let row = "document.querySelector('.tl-names .is-marked').getBoundingClientRect()";
    let y = page.js_number(&format!("{row}.y + {row}.height / 2"))?;
    Ok((x as i64, y as i64))
}

/// Steps back a few events and zooms in far enough to tell events apart.
fn approach(page: &Page) -> Result<f64> {
    // With all traffic shown, the lanes do not depend on the cursor.
    page.click("figure-more")?;
    focus(page)?;
    let end = page.js_number(EVENT)?;
    page.press(&["ArrowLeft", "ArrowLeft", "ArrowLeft"])?;
    page.wait_until(&format!("{EVENT} < {end}"))?;
    page.press(&["+"; 12])?;
    page.wait_until("document.querySelector('.tl-names .is-marked')")?;
    page.wait_for_paint()?;
    page.js_number(EVENT)
}

fn clicks_message(page: &mut Page) -> Result<()> {
    open(page, "space-time")?;
    let event = approach(page)?;
    let (x, y) = place(page)?;
    page.run(&format!("kraftscope.seek({event} - 4)"), &[])?;
    page.wait_for_paint()?;
    page.drag(Pointer::Mouse, &[(x, y), (x, y)])?;
    page.wait_until(&format!("{EVENT} === {event}"))
}

fn walks(page: &mut Page) -> Result<()> {
    open(page, "space-time")?;
    let event = approach(page)?;
    let row = "document.querySelector('.tl-names .is-marked').textContent";
    let (said, lane) = (page.js_text(SAID)?, page.js_text(row)?);
    ensure!(said.contains(" s: "), "it says `{said}`");
    let first = page.js(&format!(
        "{} === {}",
        "document.querySelector('.tl-names > span').textContent",
        json!(lane)
    ))?;
    page.press(&[if first == json!(true) { "ArrowDown" } else { "ArrowUp" }])?;
    page.wait_until(&format!("{row} !== {}", json!(lane)))?;
    page.run(&format!("kraftscope.seek({event})"), &[])?;
    page.wait_until(&format!("{row} === {}", json!(lane)))
}

fn lanes(page: &mut Page) -> Result<()> {
    open(page, "space-time")?;
    let before = page.text_of("figure-of")?;
    ensure!(before.contains("orders-"), "the lanes show `{before}`");
    page.click_css(&super::thing("Partition payments-0"))?;
    page.close_menu()?;
    page.wait_until("document.querySelector('[data-testid=figure-of]').textContent.includes('payments-0')")?;
    let drawn = "document.querySelector('.tl-canvas').toDataURL()";
    page.wait_for_paint()?;
    let before = page.js_text(drawn)?;
    page.click("figure-more")?;
    page.wait_until(&format!("{drawn} !== {}", json!(before)))
}

/// An expression for a metric's value at the cursor.
fn value(name: &str) -> String {
    format!(
        "[...document.querySelectorAll('.metric')].find((row) => row.textContent.startsWith('{name}'))?.querySelector('b').textContent"
    )
}

fn plots(page: &mut Page) -> Result<()> {
    open(page, "metrics")?;
    page.wait_until(&format!("{} === '4'", value("UnderReplicatedPartitions")))?;
    let title = page.js_text("document.querySelector('.metric').title")?;
    ensure!(
        title.contains("kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions"),
        "the title is `{title}`"
    );
    ensure!(page.js(&value("OfflinePartitionsCount"))?.is_null(), "a metric that never changed is shown");
    page.click("figure-more")?;
    page.wait_until(&format!("{} === '0'", value("OfflinePartitionsCount")))?;
    page.run("kraftscope.seekTime(kraftscope.view().now / 1000 - 3000)", &[])?;
    page.wait_until(&format!("{} === '0'", value("UnderReplicatedPartitions")))
}

fn seeks_by_plot(page: &mut Page) -> Result<()> {
    open(page, "metrics")?;
    page.wait_for_paint()?;
    let end = page.js_number("kraftscope.view().now")?;
    let canvas = "document.querySelector('.tl-canvas').getBoundingClientRect()";
    let (x, y) =
        (page.js_number(&format!("{canvas}.x"))? as i64, page.js_number(&format!("{canvas}.y"))? as i64);
    page.drag(Pointer::Mouse, &[(x + 100, y + 20), (x + 100, y + 20)])?;
    page.wait_until(&format!("kraftscope.view().now < {end} / 2"))?;
    focus(page)?;
    page.press(&["ArrowRight"])?;
    page.wait_until(&format!(
        "{} === '4' && {SAID}.endsWith('UnderReplicatedPartitions 4')",
        value("UnderReplicatedPartitions")
    ))?;
    page.press(&["ArrowDown"])?;
    page.wait_until(&format!("!{SAID}.includes('UnderReplicatedPartitions')"))
}

fn touches(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    page.open("")?;
    open(page, "space-time")?;
    let event = approach(page)?;
    let (x, y) = place(page)?;
    page.run(&format!("kraftscope.seek({event} - 4)"), &[])?;
    page.wait_for_paint()?;
    page.drag(Pointer::Touch, &[(x, y), (x, y)])?;
    page.wait_until(&format!("{EVENT} === {event}"))
}
