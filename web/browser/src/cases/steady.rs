//! Controls stay where they are, so that a second tap on the same spot hits the same button.
use super::stages::{show, window};
use super::{Case, Page};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] =
    &[Case { name: "a notice, a caption or a card moves no control and keeps the layout", run: holds_still }];

/// The position of each visible control, and whether the producer is beside the brokers or above them. The label of a
/// lesson's main button changes, so positions are those of the lower right corner.
const POSITIONS: &str = "const found = {};
    const controls = '.top :is(a, button, select), .beat-controls > *, .why-button, .where > button, .scrubber > input, #lesson-main';
    for (const control of document.querySelectorAll(controls)) {
      const { right, bottom } = control.getBoundingClientRect();
      if (control.checkVisibility()) found[control.id || control.dataset.testid] = [right, bottom].map(Math.round);
    }
    const box = (node) => document.querySelector(`.sc-target[data-node=${node}]`)?.getBoundingClientRect();
    return { ...found, isWide: box('producer-1')?.right < box('broker-2')?.left };";

/// What happens, its script, and what is on the page afterwards.
const CHANGES: [(&str, &str, &str); 5] = [
    ("the next caption", "kraftscope.beat(1)", ".why-button"),
    ("an error", "try { kraftscope.act('crash broker-99') } catch {}", ".notice[data-bad=true]"),
    (
        "no notice",
        "document.querySelector('[data-testid=notice-dismiss]')?.click()",
        ".app:not(:has(.notice))",
    ),
    ("the Why card", "document.querySelector('.why-button').click()", ".explainer"),
    (
        "no card",
        "document.querySelector('.explainer > header > button').click()",
        ".app:not(:has(.explainer))",
    ),
];

const DOCK_CHANGES: [(&str, &str, &str); 2] = [
    ("Inspect", "document.querySelector('[data-testid=inspect]').click()", ".dock"),
    ("no dock", "document.querySelector('[data-testid=dock-toggle]').click()", ".app:not(:has(.dock))"),
];

fn holds_still(page: &mut Page) -> Result<()> {
    let mut moved = Vec::new();
    for name in ["laptop", "phone"] {
        page.reset()?;
        page.look(window(name)?)?;
        page.open("#sandbox")?;
        for screen in ["sandbox", "question", "challenge"] {
            show(page, screen)?;
            if screen == "question" {
                page.run(
                    "document.querySelector('[data-testid=answer-0]').click(); kraftscope.pause()",
                    &[],
                )?;
                page.wait_until("!document.querySelector('.answer:not([aria-disabled=true])')")?;
            } else {
                page.run("kraftscope.scene('partition orders-0'); kraftscope.act('crash broker-3')", &[])?;
            }
            let mut lines = movements(page, &CHANGES)?;
            if screen == "sandbox" {
                lines.extend(movements(page, &DOCK_CHANGES)?);
            }
            moved.extend(lines.into_iter().map(|line| format!("{name}, {screen}: {line}")));
        }
    }
    ensure!(moved.is_empty(), "{moved:#?}");
    Ok(())
}

/// Makes each change, and describes what has moved.
fn movements(page: &Page, changes: &[(&str, &str, &str)]) -> Result<Vec<String>> {
    let positions = || {
        page.wait_for_paint()?;
        page.wait_until("document.querySelector('.sc-target[data-node=broker-2]')")?;
        page.run(POSITIONS, &[])
    };
    let mut moved = Vec::new();
    let mut before = positions()?;
    for (change, script, sign) in changes {
        page.run(script, &[])?;
        page.wait_until(&format!("document.querySelector('{sign}')"))?;
        let after = positions()?;
        for (control, old) in before.as_object().into_iter().flatten() {
            let new = &after[control];
            if new != old {
                moved.push(format!("with {change}, {control} went from {old} to {new}"));
            }
        }
        before = after;
    }
    Ok(moved)
}
