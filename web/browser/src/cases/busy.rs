//! Keyboard input on a machine so busy that keys arrive faster than the page renders.
use super::{Case, Page};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "the search dialog runs everything that was typed", run: obeys },
    Case {
        name: "keys typed after the slash go to the search dialog and trigger no shortcut",
        run: takes_letters,
    },
    Case { name: "no arrow key press is lost", run: counts_arrows },
];

/// Makes every render appear slow, so that Yew yields until its timer fires, and holds back all timers.
const BUSY: &str = "
    const [now, later, held] = [Date.now, setTimeout, []];
    let ahead = 0;
    Date.now = () => now() + (ahead += 20);
    window.setTimeout = (work, delay, ...rest) => (delay === 0 ? -held.push(work) : later(work, delay, ...rest));
    window.busy = { held, isOn: true, end() {
      this.isOn = false; Date.now = now; window.setTimeout = later; held.forEach((work) => later(work));
    } };
    kraftscope.pause()";

/// Runs `work` while Yew is yielding.
pub(super) fn meanwhile(page: &Page, work: impl FnOnce() -> Result<()>) -> Result<()> {
    page.run(BUSY, &[])?;
    page.wait_until("busy.held.length > 0")?;
    work()?;
    page.run("busy.end()", &[]).map(drop)
}

fn obeys(page: &mut Page) -> Result<()> {
    page.press(&["/"])?;
    page.type_into("search-dialogue-input", "descr")?;
    page.wait_for_paint()?;
    meanwhile(page, || page.press(&["i", "b", "e", "Enter"]))?;
    page.wait_until("document.querySelector('[data-testid=own-paste]')")
}

fn takes_letters(page: &mut Page) -> Result<()> {
    // K is pressed before the slash is released, as happens in fast typing.
    meanwhile(page, || page.press(&["2", "/+k", "r", "a", "f", "t"]))?;
    let text = page.js_text("kraftscope.text()")?;
    ensure!(!text.contains("crash broker-2"), "a letter was taken for a command: {text}");
    page.wait_until("document.querySelector('#search-dialogue-input')?.value === 'kraft'")
}

fn counts_arrows(page: &mut Page) -> Result<()> {
    page.press(&["/"])?;
    page.wait_until("document.activeElement.id === 'search-dialogue-input'")?;
    meanwhile(page, || page.press(&["ArrowDown", "ArrowDown", "ArrowDown"]))?;
    page.wait_until("document.querySelectorAll('[data-testid=search-item]')[3].ariaSelected === 'true'")
}
