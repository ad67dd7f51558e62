//! The form of a result: its timeline, its ledger, and the visits that they lead to.
use super::compare::wait_for;
use super::scenes::loses_a_record;
use super::stages::window;
use super::{Case, Page, export};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "Why opens the form, which is exported and shows the lost record", run: explains },
    Case { name: "a what-if ends with the form, on a projector and on a phone", run: concludes },
];

fn explains(page: &mut Page) -> Result<()> {
    loses_a_record(page)?;
    page.click("why-button")?;
    wait_for(page, "result-table", "1 lost")?;
    ensure!(page.count("#why-card")? == 0, "another write is explained");
    page.click_css("[data-testid^=result-record-0-]")?;
    wait_for(page, "visit", "is lost.")?;
    page.press(&["Backspace"])?;
    page.wait_until("document.activeElement.id === 'result-form'")?;
    export::catch(page)?;
    let (_, svg) = export::take(page, &[("size", "slide")], "picture.svg")?;
    let svg = String::from_utf8(svg)?;
    for text in ["was lost", "broker 1 crashes", "the leader is down", "1 lost"] {
        ensure!(svg.contains(text), "the slide lacks '{text}'");
    }
    Ok(())
}

fn concludes(page: &mut Page) -> Result<()> {
    page.open("#sandbox")?;
    page.run("kraftscope.pause(); kraftscope.seekTime(10000)", &[])?;
    page.press(&["f"])?;
    page.click("what-if-open")?;
    page.click("if-crash-leader")?;
    page.press(&["End"])?;
    for (name, side) in [("projector", "Height"), ("phone", "Width")] {
        page.look(window(name)?)?;
        wait_for(page, "result-table", "the leader is down")?;
        page.wait_until(&format!("[...document.querySelectorAll('.cmp-chart')].every((it) => it.scroll{side} <= it.client{side} + 1)"))?;
        page.run("document.querySelector('[data-testid=compare-bar-0-1]').focus()", &[])?;
        page.press(&["Enter"])?;
        wait_for(page, "visit", "the leader is down")?;
        page.press(&["Backspace"])?;
    }
    page.click("result-toggle")?;
    page.wait_until("document.querySelector('[data-testid=what-if] [data-testid=scene]')")
}
