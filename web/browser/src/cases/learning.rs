//! Help for first-time visitors, and user-made challenges.
use super::{Case, Page, thing};
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case {
        name: "a thing in the cluster has a tooltip for the pointer and the keyboard",
        run: explains_signs,
    },
    Case { name: "the simple view omits the details of the full view", run: changes_depth },
    Case { name: "the result of a run becomes a challenge with a link", run: makes_a_challenge },
];

fn explains_signs(page: &mut Page) -> Result<()> {
    const TIP: &str = "document.querySelector('[data-testid=scene-tip]')?.textContent";
    page.run("kraftscope.pause()", &[])?;
    page.wait_for_paint()?;
    let point = "const thing = document.querySelector(arguments[0]), { x, bottom } = thing.getBoundingClientRect();
        thing.dispatchEvent(new PointerEvent('pointermove', { bubbles: true, pointerType: 'mouse', clientX: x + 9, clientY: bottom - 4 }))";
    page.run(point, &[json!(thing("orders-0 on broker 1"))])?;
    page.wait_until(&format!("{TIP}?.includes('Leader, in ISR')"))?;
    let stops = "document.querySelectorAll('.sc-target[tabindex=\"0\"]').length";
    ensure!(page.js_number(stops)? == 1.0, "the tab key stops more than once in the picture");
    page.run("document.querySelector('.sc-target[tabindex=\"0\"]').focus()", &[])?;
    let focused = "document.activeElement.getAttribute('aria-label')";
    let before = page.js_text(focused)?;
    page.press(&["ArrowDown"])?;
    page.wait_until(&format!("{focused} !== {}", json!(before)))?;
    ensure!(page.js_number(stops)? == 1.0, "the tab key stops more than once after an arrow");
    page.wait_until(TIP)
}

fn changes_depth(page: &mut Page) -> Result<()> {
    let timers = format!("document.querySelectorAll({}).length", json!(thing("Timer ")));
    page.wait_until(&format!("{timers} > 0"))?;
    page.click("depth")?;
    page.wait_until(&format!("{timers} === 0"))?;
    page.reload()?;
    page.wait_until("document.querySelector('.sc-target')")?;
    ensure!(page.js_number(&timers)? == 0.0, "the plain picture is forgotten by a reload");
    page.click("depth")?;
    page.wait_until(&format!("{timers} > 0"))
}

fn makes_a_challenge(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.act('crash broker-1'); kraftscope.until('leader orders-0 = broker-2')", &[])?;
    page.click("course-make")?;
    page.wait_until("document.querySelector('[data-testid=make-goal]')")?;
    page.click("make-goal")?;
    page.type_into("make-title", "Another leader")?;
    page.type_into("make-task", "Let somebody else lead.")?;
    page.click("make-share")?;
    page.wait_until("document.querySelector('[data-testid=share-link]')?.value.includes('#')")?;
    let link = page.js_text("document.querySelector('[data-testid=share-link]').value")?;
    let fragment = link.split_once('#').map_or("", |(_, fragment)| fragment).to_owned();
    page.reset()?;
    page.open(&format!("#{fragment}"))?;
    page.wait_until(
        "document.querySelector('[data-testid=challenge]')?.innerText.includes('Another leader')",
    )?;
    page.run("kraftscope.act('crash broker-1'); kraftscope.until('leader orders-0 = broker-2')", &[])?;
    page.wait_until("document.querySelector('[data-testid=challenge]').dataset.solved === 'true'")
}
