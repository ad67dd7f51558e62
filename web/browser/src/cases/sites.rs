//! Sites and tiered storage: from *Set up* to the scenes and their menus.
use super::{Case, Page, thing};
use anyhow::Result;

pub(super) const CASES: &[Case] = &[
    Case { name: "the form stretches the cluster, and a site loses power from its menu", run: loses_a_site },
    Case { name: "the form enables tiered storage, and the object store fails from its menu", run: tiers },
];

fn set_up(page: &mut Page, field: &str, value: &str) -> Result<()> {
    if !page.sees("field-brokers")? {
        page.click("toggle-left")?;
    }
    page.select(field, value)?;
    page.wait_until("!document.querySelector('[data-testid=apply]').disabled")?;
    page.click("apply")
}

fn shows(page: &Page, text: &str) -> Result<()> {
    page.wait_until(&format!("document.querySelector('.sc-svg').textContent.includes('{text}')"))
}

fn loses_a_site(page: &mut Page) -> Result<()> {
    set_up(page, "field-sites", "2.5")?;
    page.wait_until("kraftscope.text().includes('site north controller-3')")?;
    page.run("kraftscope.pause(); kraftscope.until('time >= 5s')", &[])?;
    shows(page, "Round trips")?;
    page.right_click_css(&thing("Site west"))?;
    page.click("do-crash-site")?;
    page.wait_until("!kraftscope.view().sites[1].powered")?;
    shows(page, "no power")
}

fn tiers(page: &mut Page) -> Result<()> {
    set_up(page, "field-tiers", "true")?;
    page.wait_until("kraftscope.text().includes('remote.storage.enable true')")?;
    page.run("kraftscope.pause(); kraftscope.until('local-start orders-0 > 0')", &[])?;
    shows(page, "uploaded")?;
    page.right_click_css(&thing("Remote tier"))?;
    page.click("do-store-down")?;
    shows(page, "store is down")
}
