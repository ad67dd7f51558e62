//! The Metadata scene.
use super::{Case, Page};
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] =
    &[Case { name: "a metadata record is opened and explained by keyboard", run: by_keyboard }];

const RUN: &str = "controllers 3\nbrokers 3\n----\nuntil ready\ncreate-topic orders on 2,3,1\nrun 2s\ncrash broker-2\nrun 15s\n";
const RECORD: &str = "document.querySelector('.sc-target[aria-label*=PartitionChangeRecord]')";

fn by_keyboard(page: &mut Page) -> Result<()> {
    page.run("const k = kraftscope; k.load(arguments[0]); k.pause(); k.scene('metadata')", &[json!(RUN)])?;
    page.wait_until(RECORD)?;
    page.js(&format!("{RECORD}.focus()"))?;
    page.press(&["Enter"])?;
    page.wait_until("document.activeElement.dataset.testid === 'do-why-written'")?;
    let menu = page.text_of("menu")?;
    ensure!(menu.contains("partitionId") && menu.contains("isr"), "the menu has no fields: {menu}");
    page.press(&["Enter"])?;
    page.wait_until("document.querySelector('#why-card h2')?.textContent.includes('broker 3')")
}
