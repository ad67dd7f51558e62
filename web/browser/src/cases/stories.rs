//! What a student does in the core course beside answering: acts in the picture, knobs, and the stories of wrong answers.
use super::{Case, Page, View};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a wrong answer plays out by keyboard and by ear, on a phone", run: plays_out },
    Case { name: "a student sends the first record and cuts a log in the picture", run: acts },
    Case { name: "a knob turns by keyboard, stays in place, fits a phone and survives a reload", run: knobs },
    Case { name: "a phone scrolls sideways to a card's second picture", run: scrolls_to_contrast },
    Case { name: "the first screen takes the visitor's own order", run: takes_own_order },
    Case { name: "the sandbox sends a typed record, which stays text", run: sends_own_record },
];

/// The knobs of the core course.
pub(crate) const KNOBS: [&str; 6] = [
    "#lesson=01-partition&card=slowest",
    "#lesson=03-leader-dies&card=timeout",
    "#lesson=04-isr&card=lag-time",
    "#lesson=15-acks&card=window",
    "#lesson=09-zombie-leader&card=duration",
    "#lesson=08-unclean-election&card=worst-day",
];

const HARM: &str = "document.querySelector('[data-testid=story-harm]')";

fn plays_out(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    page.open("#lesson=01-partition&card=commit")?;
    page.run("document.querySelector('[data-testid=answer-0]').focus()", &[])?;
    page.observe("aloud.textContent.includes('read tea at once')", || page.press(&["Enter"]))?;
    ensure!(page.text_of("story-departure")?.contains("Kafka does not do this"), "the story has no warning");
    page.wait_until("document.activeElement.dataset.testid === 'story-skip'")?;
    page.observe("aloud.textContent.includes('no longer exists')", || page.press(&["Enter"]))?;
    let is_in_view = format!(
        "{HARM}.getBoundingClientRect().bottom <= {HARM}.closest('.narration-words').getBoundingClientRect().bottom + 1"
    );
    page.wait_until(&is_in_view)?;
    page.press(&["Enter"])?;
    page.wait_until("document.querySelector('[data-testid=explanation][data-verdict=wrong]')")?;
    ensure!(!page.js_text("kraftscope.text()")?.contains("what-if"), "the override is in the lesson's run");
    Ok(())
}

fn acts(page: &mut Page) -> Result<()> {
    page.open("#lesson=01-partition&card=reading")?;
    page.click("answer-1")?;
    page.wait_until("document.querySelector('[data-testid=act]')")?;
    page.click_over_css(".sc-target[aria-label^='Producer 1']")?;
    page.wait_until("kraftscope.view().partitions[0].copies[0].log.end > 0")?;
    page.open("#lesson=03-leader-dies&card=old-leader")?;
    page.click("answer-2")?;
    page.click_css("[data-testid=act] [data-testid=answer-0]")?;
    page.wait_until("document.querySelector('[data-testid=act] [data-verdict=wrong]')")?;
    page.click_css("[data-testid=act] [data-testid=answer-1]")?;
    page.wait_until("kraftscope.view().partitions[0].copies[0].log.end === 5")
}

fn knobs(page: &mut Page) -> Result<()> {
    const SLIDER: &str = "document.querySelector('[data-testid=knob]')";
    page.look(View::phone())?;
    for link in KNOBS {
        page.open(link)?;
        page.wait_until(SLIDER)?;
        let place = format!("JSON.stringify({SLIDER}.getBoundingClientRect())");
        let before =
            (page.js_text(&place)?, page.text_of("knob-result")?, page.js_text("kraftscope.text()")?);
        page.run(&format!("{SLIDER}.focus()"), &[])?;
        let is_last = page.js(&format!("{SLIDER}.value === {SLIDER}.max"))? == true;
        page.press(&[if is_last { "Home" } else { "End" }])?;
        page.wait_until(&format!("kraftscope.text() !== {}", serde_json::json!(before.2)))?;
        let result = page.text_of("knob-result")?;
        ensure!(result != before.1 && page.js_text(&place)? == before.0, "{link}: {result}");
        ensure!(page.js_text(&format!("{SLIDER}.ariaValueText"))?.contains(&result), "{link} is silent");
        page.wait_until("document.querySelector('.knob').getBoundingClientRect().bottom <= innerHeight")?;
        page.reload()?;
        page.wait_until(SLIDER)?;
        ensure!(page.text_of("knob-result")? == result, "{link} forgets its position");
    }
    let result = page.text_of("knob-result")?;
    page.click("knob-watch")?;
    page.wait_until("document.querySelector('[data-testid=story-step]')")?;
    page.reload()?;
    page.click("story-skip")?;
    page.wait_until(HARM)?;
    ensure!(page.text_of("story-harm")? == result, "the steps end with another result");
    page.click("story-return")?;
    page.wait_until(SLIDER)?;
    ensure!(page.text_of("knob-result")? == result, "the steps have moved the knob");
    Ok(())
}

fn scrolls_to_contrast(page: &mut Page) -> Result<()> {
    const CONTRAST: &str = "document.querySelector('[data-testid=contrast]')";
    page.look(View::phone())?;
    page.open("#lesson=04-isr&card=return")?;
    page.click("answer-1")?;
    page.wait_long_until(CONTRAST)?;
    let place = format!("{CONTRAST}.getBoundingClientRect()");
    page.wait_until(&format!("{place}.left > innerWidth * 0.9 && {place}.left < innerWidth - 10"))?;
    page.click_css(".prose-more > summary")?;
    page.run(&format!("{CONTRAST}.parentElement.scrollLeft = innerWidth"), &[])?;
    page.wait_until(&format!(
        "{place}.left >= 0 && {place}.right <= innerWidth + 1 && {place}.height >= 240"
    ))?;
    ensure!(page.js("document.documentElement.scrollWidth <= innerWidth")? == true, "the page scrolls too");
    Ok(())
}

fn takes_own_order(page: &mut Page) -> Result<()> {
    page.reset()?;
    page.open("#home")?;
    page.click("welcome-order")?;
    page.type_into("own-record-input", "pizza")?;
    page.press(&["Enter"])?;
    page.wait_until("[...document.querySelectorAll('.sc-svg text')].some((it) => it.textContent === 'pizza')")
}

fn sends_own_record(page: &mut Page) -> Result<()> {
    page.reset()?;
    page.open("?newcomer#sandbox")?;
    page.click("send-menu")?;
    page.click("do-send-own")?;
    page.type_into("own-record-input", "<b>")?;
    // With its query, the page would start over.
    page.run("history.replaceState(history.state, '', location.pathname + location.hash)", &[])?;
    page.reload()?;
    page.wait_until("document.querySelector('[data-testid=own-record-input]')?.value === '<b>'")?;
    // A full log has no room for a longer value.
    page.type_into("own-record-input", "i")?;
    page.press(&["Enter"])?;
    page.wait_until("!document.querySelector('[data-testid=own-record-input]')")?;
    page.select("scene-picker", "partition orders-0")?;
    page.wait_until("[...document.querySelectorAll('.sc-svg text')].some((it) => it.textContent === '<b>i')")
}
