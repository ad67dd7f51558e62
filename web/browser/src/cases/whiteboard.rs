//! The whiteboard.
use super::{Case, Page, View, accessibility};
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "clicks and keys draw logs that survive a reload and run", run: draws },
    Case { name: "the single file answers figure 7 and plays an election", run: answers },
    Case { name: "an element shows a drawing", run: embeds },
    Case { name: "axe finds nothing on the whiteboard", run: is_accessible },
];

fn has_text(page: &Page, text: &str) -> Result<()> {
    page.wait_until(&format!("document.querySelector('#board-text').value === {}", json!(text)))
}

fn shows(page: &Page, css: &str) -> Result<()> {
    page.wait_long_until(&format!("document.querySelector('{css}')?.checkVisibility()"))
}

fn draws(page: &mut Page) -> Result<()> {
    const LOGS: &str = "partition\n1 1 1 1 1\n1 1 1 1\n1 1 1";
    page.click("more-open")?;
    page.click("more-whiteboard")?;
    page.wait_until("document.activeElement.id === 'heading'")?;
    for cell in ["1-4", "2-3", "3-2"] {
        page.click_css(&format!("#board-cell-{cell}"))?;
    }
    has_text(page, LOGS)?;
    page.press(&["ArrowRight", "0"])?;
    shows(page, "[data-verdict=impossible] #board-cell-3-3.is-marked")?;
    page.press(&["Control+z"])?;
    has_text(page, LOGS)?;
    page.reload()?;
    has_text(page, LOGS)?;
    page.click("board-run-start")?;
    shows(page, "[data-testid=to-whiteboard]")?;
    page.wait_long_until(
        "kraftscope.view().partitions[0].copies.map((copy) => copy.log.end).join() === '5,4,3'",
    )?;
    page.run("history.back()", &[])?;
    has_text(page, LOGS)
}

fn answers(page: &mut Page) -> Result<()> {
    page.open_single_file_with("#whiteboard=raft-figure-7")?;
    page.click("board-ask-election")?;
    shows(page, ".is-winner")?;
    let winners =
        page.js_text("[...document.querySelectorAll('.is-winner')].map((it) => it.innerText.at(-1)).join()")?;
    ensure!(winners == "2,4,5", "the winners are {winners}");
    page.click("board-run-broker-2")?;
    shows(page, ".drawn-strip .caption")?;
    page.press(&["End"])?;
    page.wait_until("kraftscope.view().partitions[0].leader === 2")?;
    page.click("to-whiteboard")?;
    shows(page, ".is-winner")
}

fn embeds(page: &mut Page) -> Result<()> {
    page.visit("examples/page.html")?;
    let add = "window.scope = document.createElement('kraft-scope');
        scope.setAttribute('drawing', arguments[0]);
        document.body.replaceChildren(scope)";
    page.run(add, &[json!("\n  raft\n  1 2\n  1\n  1 3\n")])?;
    page.wait_long_until(
        "scope.shadowRoot.querySelector('iframe').contentDocument.querySelector('[data-verdict=possible] #board-cell-3-1').innerText === 'e3'",
    )
}

fn is_accessible(page: &mut Page) -> Result<()> {
    let screens = [
        ("an answer", "await click('board-ask-election'); await find('board-answer-election')"),
        ("the history", "await click('board-history'); await click('board-forward')"),
        (
            "a broken rule",
            r"await enter('board-text', 'partition\n2 1\n1 out down'); await find('board-min-isr')",
        ),
    ];
    accessibility::look_at(page, "#whiteboard=raft-figure-8", &screens, View::phone())
}
