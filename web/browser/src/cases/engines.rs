//! Typical classroom use in Firefox and WebKit, for students who do not use Chromium.
use super::lessons::take;
use super::{Case, Page};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a lesson is taken to its end", run: takes_a_lesson },
    Case { name: "a challenge is solved by hand", run: solves_a_challenge },
    Case { name: "links open a run and a card at the right position", run: follows_links },
];

/// Plays the first card's beats to the end, where the answer is marked, then clicks through the rest.
fn takes_a_lesson(page: &mut Page) -> Result<()> {
    page.click("nav-learn")?;
    page.click("course-01-partition")?;
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")?;
    page.click("answer-1")?;
    page.click("lesson-run")?;
    page.wait_until("kraftscope.playing()")?;
    page.wait_until("document.querySelector('[data-verdict=right]')?.checkVisibility()")?;
    take(page)?;
    page.click("nav-sandbox")?;
    page.wait_until("!kraftscope.at().lesson")
}

fn solves_a_challenge(page: &mut Page) -> Result<()> {
    page.click("practice-challenges")?;
    page.click("challenge-02-another-leader")?;
    page.wait_until("document.querySelector('[data-testid=challenge]')?.checkVisibility()")?;
    page.wait_for_paint()?;
    page.click_over_css(".sc-target[data-node=broker-1]")?;
    page.click("do-crash")?;
    page.press(&["u"])?;
    page.type_into("until-input", "leader orders-0 = broker-2")?;
    page.click("until-go")?;
    page.wait_until("document.querySelector('[data-testid=challenge]').dataset.solved === 'true'")?;
    ensure!(page.text_of("challenge-shows")?.contains("9 seconds"), "it does not say what it shows");
    Ok(())
}

fn follows_links(page: &mut Page) -> Result<()> {
    let script =
        "const k = kraftscope; k.pause(); k.until('acked >= 3'); k.act('crash broker-1'); k.step(120)";
    page.run(script, &[])?;
    let before = page.js_text("kraftscope.digest()")?;
    page.click("share")?;
    page.wait_until("document.querySelector('[data-testid=share-link]')?.value.includes('#run=')")?;
    let link = page.js_text("document.querySelector('[data-testid=share-link]').value")?;
    page.reset()?;
    page.open_url(&link)?;
    let after = page.js_text("kraftscope.digest()")?;
    ensure!(before == after, "the link {link} led to {after} instead of {before}");
    page.open("#lesson=03-leader-dies&card=3&lang=zh")?;
    page.wait_until("document.querySelector('[data-testid=lesson]')?.dataset.step === '2'")?;
    ensure!(page.text_of("predict")?.contains('？'), "the card's question is not in Chinese");
    Ok(())
}
