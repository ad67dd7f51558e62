//! Record lifetime and transactions: how the stage shows them, and the actions available.
use super::{Case, Page, thing};
use anyhow::Result;
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case {
        name: "segments, gaps and tombstones are shown, and a key is deleted from its record",
        run: compacts,
    },
    Case {
        name: "a transaction is started and committed from the menu, and its marker shows its state",
        run: commits,
    },
];

const COMPACTED: &str = "controllers 1\nbrokers 3\n\
    topic users partitions 1 replicas 3 first-broker 1 cleanup.policy compact segment.bytes 2 min.cleanable.dirty.ratio 0.1\n\
    producer topics users\nset log.cleaner.backoff.ms 1000\n----\nuntil ready and running producer-1\nrun 1s\n\
    send producer-1 users-0 ann\nrun 50ms\nsend producer-1 users-0 bob\nrun 50ms\nsend producer-1 users-0 ann\nrun 50ms\n\
    send producer-1 users-0 bob\nrun 50ms\nsend producer-1 users-0 cid\nuntil removed users-0 = 2\n";

const TRANSACTION: &str = "controllers 1\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n\
    producer topics orders transactional.id pay commit-every 0\n\
    consumer topics orders isolation.level read_committed\nset auto.offset.reset earliest\n----\n\
    until ready and running producer-1\nrun 1s\n";

const TEXTS: &str = "[...document.querySelectorAll('.sc-svg text')].map((text) => text.textContent)";

fn load(page: &Page, scenario: &str) -> Result<()> {
    page.run("kraftscope.load(arguments[0]); kraftscope.pause()", &[json!(scenario)])?;
    page.wait_for_paint()
}

fn compacts(page: &mut Page) -> Result<()> {
    load(page, COMPACTED)?;
    page.wait_until("document.querySelectorAll('.sc-svg rect[stroke-dasharray=\"1 7\"]').length === 6")?;
    page.right_click_css(".sc-svg [data-node=broker-1] > rect.f-r0")?;
    page.click("do-tombstone")?;
    page.run("kraftscope.until('leo users-0 broker-1 = 6')", &[])?;
    page.wait_until(&format!("{TEXTS}.includes('∅ null')"))?;
    page.select("scene-picker", "log users-0")?;
    page.wait_until(&format!("{TEXTS}.filter((text) => text.startsWith('closed')).length >= 2"))
}

fn commits(page: &mut Page) -> Result<()> {
    load(page, TRANSACTION)?;
    let client = thing("Producer 1");
    page.right_click_css(&client)?;
    page.click("do-begin")?;
    page.run("kraftscope.act('send producer-1 orders-0 - 2'); kraftscope.until('hw orders-0 = 2')", &[])?;
    page.wait_until(&format!(
        "{TEXTS}.includes('in a transaction') && document.querySelector('.sc-svg .f-warning-bed')"
    ))?;
    page.right_click_css(&client)?;
    page.click("do-commit")?;
    page.run("kraftscope.until('consumed = 2'); kraftscope.until('time >= 2s')", &[])?;
    page.wait_until("document.querySelectorAll('.sc-svg [data-node] > rect.f-ok').length === 3 && !document.querySelector('.sc-svg .f-warning-bed')")
}
