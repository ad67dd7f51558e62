//! The plots of Kafka's metrics.
use super::{Case, Page};
use crate::webdriver::Pointer;
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "metrics that changed are shown, and all when asked", run: plots },
    Case { name: "a click on a plot and arrow keys go to a moment", run: seeks_by_plot },
];

/// Opens the metrics of a paused run in which a broker crashed.
fn open(page: &Page) -> Result<()> {
    page.run(
        "kraftscope.pause(); kraftscope.act('crash 1'); kraftscope.until('leader orders-0 != broker-1')",
        &[],
    )?;
    page.click("tab-metrics")?;
    page.wait_until("document.querySelectorAll('.tl-names > span').length > 2")
}

fn focus(page: &Page) -> Result<()> {
    page.run("document.querySelector('[data-testid=timeline]').focus()", &[]).map(drop)
}

const SAID: &str = "document.querySelector('[data-testid=timeline]').ariaValueText";

/// An expression for a metric's value at the cursor.
fn value(name: &str) -> String {
    format!(
        "[...document.querySelectorAll('.metric')].find((row) => row.textContent.startsWith('{name}'))?.querySelector('b').textContent"
    )
}

fn plots(page: &mut Page) -> Result<()> {
    open(page)?;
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
    open(page)?;
    page.wait_for_paint()?;
    let end = page.js_number("kraftscope.view().now")?;
    let canvas = "document.querySelector('.tl-canvas').getBoundingClientRect()";
    let x = page.js_number(&format!("{canvas}.x"))? as i64;
    let y = page.js_number(&format!("{canvas}.y"))? as i64;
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
