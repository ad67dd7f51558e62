//! The sandbox at the continuous pace.
use super::{Case, Page, View};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case {
        name: "a new sandbox runs through a failover, and speaks only of its turning points",
        run: fails_over,
    },
    Case { name: "the pointer holds a moving message, which opens its card", run: catches },
    Case { name: "with reduced motion, the sandbox opens paused", run: opens_paused },
];

fn open(page: &mut Page) -> Result<()> {
    page.reset()?;
    page.open("?newcomer#sandbox")?;
    page.wait_until("document.querySelector('[data-steady]')")
}

fn fails_over(page: &mut Page) -> Result<()> {
    open(page)?;
    let listen = "window.heard = [];
        new MutationObserver(() => heard.push(aloud.textContent)).observe(aloud, { childList: true })";
    page.run(listen, &[])?;
    page.click("break-menu")?;
    page.click("do-crash-leader")?;
    page.wait_long_until("heard.some((text) => text.includes('Result'))")?;
    ensure!(page.js("kraftscope.playing()")? == true, "the result has paused the cluster");
    let heard = page.js_text("heard.join(' ')")?;
    ensure!(heard.contains("now leads") && !heard.contains("cluster is running"), "it has said: {heard}");
    page.click("why-button")?;
    page.wait_until("document.querySelector('[data-testid=result-table]') && !kraftscope.playing()")
}

fn catches(page: &mut Page) -> Result<()> {
    open(page)?;
    let catch = "return (async () => {
        const frame = () => new Promise(requestAnimationFrame);
        const find = () => document.querySelector('.sc-target[aria-label^=\"Fetch\"]');
        while (!find()) await frame();
        const { x, y, width, height } = find().getBoundingClientRect();
        const at = { bubbles: true, pointerType: 'mouse', clientX: x + width / 2, clientY: y + height / 2 };
        find().dispatchEvent(new PointerEvent('pointermove', at));
        await frame();
        await frame();
        const time = kraftscope.at().time;
        for (let count = 0; count < 20; count++) await frame();
        return kraftscope.at().time - time;
    })()";
    let passed = page.run(catch, &[])?;
    ensure!(passed.as_f64() == Some(0.0), "{passed} ms have passed");
    page.click_over_css(".sc-target[aria-label^='Fetch']")?;
    page.wait_until("document.querySelector('#message')")
}

fn opens_paused(page: &mut Page) -> Result<()> {
    page.reset()?;
    page.look(View { reduced_motion: true, ..View::default() })?;
    page.open("?newcomer#sandbox")?;
    page.wait_for_paint()?;
    ensure!(page.js("kraftscope.playing()")? == false, "it plays");
    Ok(())
}
