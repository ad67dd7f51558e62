//! The sequence: the second view of a run.
use super::{Case, Page, View};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case {
        name: "the plain episodes fit a laptop, and their rows, arrows and values respond",
        run: responds,
    },
    Case { name: "a phone lists the rows, also after a reload", run: lists },
];

const CLUSTER: &str = "brokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n\
    producer topics orders interval 0ms\n----\nuntil ready\nrun 8s\n";
const WRITE: &str = "send producer-1 orders-0 - value tea\nrun 3s\n";
const ROWS: &str = "document.querySelector('[data-testid=sequence-rows]')";
const TABLE: &str = "document.querySelector('[data-testid=sequence-table]')?.textContent";

fn load(page: &Page, script: &str, scene: &str) -> Result<()> {
    let body = "kraftscope.load(arguments[0]); kraftscope.pause(); kraftscope.scene(arguments[1])";
    page.run(body, &[format!("{CLUSTER}{script}").into(), scene.into()])?;
    page.wait_until(&format!("!{ROWS}"))
}

fn reaches_row(page: &Page, row: usize) -> Result<()> {
    page.wait_until(&format!("{ROWS}?.dataset.row === '{row}'"))
}

fn responds(page: &mut Page) -> Result<()> {
    page.look(View { width: 1366, height: 768, ..View::default() })?;
    let failover = format!("{WRITE}crash broker-1\n{WRITE}");
    for (script, scene, text) in [
        ("crash controller", "quorum", "BeginQuorumEpoch"),
        (failover.as_str(), "partition orders-0", "fences broker 1"),
        (WRITE, "partition orders-0", "Fetch from 1"),
    ] {
        load(page, script, scene)?;
        page.click("view-sequence")?;
        page.wait_until(&format!(
            "{TABLE}.includes('{text}') && {ROWS}.scrollHeight <= {ROWS}.clientHeight"
        ))?;
    }
    page.click("sequence-hide")?;
    reaches_row(page, 0)?;
    ensure!(
        page.count(".seq-value")? == 0 && page.js_text(TABLE)?.contains("???"),
        "the values ahead are shown"
    );
    page.press(&["ArrowRight"])?;
    reaches_row(page, 1)?;
    page.click("sequence-hide")?;
    page.click_css(".seq-value[title*='HW = 1']")?;
    page.wait_until("document.activeElement.id === 'why-card'")?;
    page.press(&["Escape"])?;
    page.wait_until("document.activeElement.id === 'why-button'")?;
    page.run(&format!("document.querySelector('[data-testid=row-0]').click(); {ROWS}.focus()"), &[])?;
    page.press(&["ArrowDown"])?;
    reaches_row(page, 1)?;
    page.run("document.querySelector('.seq-message[tabindex]').focus()", &[])?;
    page.press(&["Enter"])?;
    ensure!(page.text_of("message-title")?.contains("Produce"), "the arrow opens another message");
    page.click("message-drop")?;
    page.wait_until(&format!("{TABLE}.includes('lost')"))?;
    page.click("view-picture")?;
    page.wait_until("document.querySelector('[data-testid=scene]')")
}

fn lists(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    load(page, WRITE, "partition orders-0")?;
    page.click("view-switch")?;
    page.click("row-1")?;
    reaches_row(page, 1)?;
    // The address follows with a delay, and the scene that it names can take precedence over the stored one.
    page.wait_until("location.hash.includes('scene=sequence')")?;
    page.reload()?;
    reaches_row(page, 1)?;
    let list = page.text_of("sequence-list")?;
    ensure!(list.contains("Producer 1 → Broker 1: Produce tea") && list.contains("HW = 1"), "{list}");
    ensure!(page.js(&format!("{ROWS}.scrollWidth <= {ROWS}.clientWidth"))? == true, "the list is too wide");
    page.click("arrow-1-0")?;
    page.wait_until("document.querySelector('[data-testid=message-delay]')")
}
