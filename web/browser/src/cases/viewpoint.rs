//! *See as*: from a node's menu to the moment when it finds out.
use super::{Case, Page, thing};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a cut-off broker keeps its beliefs until it is reconnected", run: finds_out },
    Case { name: "the inspector lists beliefs and facts separately", run: inspects },
];

fn cut_off_broker(page: &Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.right_click_css(&thing("Broker 1"))?;
    page.click("do-isolate")?;
    page.run("kraftscope.pause(); kraftscope.until('time >= 25s')", &[])?;
    page.wait_until("document.querySelector('.sc-svg').textContent.includes('fenced')")
}

fn finds_out(page: &mut Page) -> Result<()> {
    cut_off_broker(page)?;
    page.right_click_css(&thing("Broker 1"))?;
    page.click("do-see-as")?;
    page.wait_until("document.querySelector('.viewpoint .sc-svg')?.textContent.includes('s ago')")?;
    page.wait_until("document.activeElement.id === 'viewpoint'")?;
    ensure!(page.text_of("viewpoint-title")? == "What broker 1 knows");
    ensure!(!page.text_of("scene")?.contains("fenced"), "the picture shows what broker 1 cannot know");
    ensure!(page.text_of("belief-table")?.contains("leader"));
    page.click("belief-find")?;
    page.wait_long_until("!!document.querySelector('[data-testid=belief-remedy]')")?;
    page.click("belief-remedy")?;
    page.wait_until(
        "document.querySelector('[data-testid=belief-result]').textContent.includes('found out')",
    )?;
    page.press(&["Escape"])?;
    page.wait_until("!document.querySelector('.viewpoint')")
}

fn inspects(page: &mut Page) -> Result<()> {
    cut_off_broker(page)?;
    page.inspect(&thing("Broker 1"))?;
    ensure!(page.text_of("inspector-fact")?.contains("fenced"));
    let beliefs = page.text_of("inspector-belief")?;
    ensure!(beliefs.contains("broker epoch") && !beliefs.contains("fenced"), "{beliefs}");
    Ok(())
}
