//! What a student does in the core course beside answering: acts in the picture, and the stories of wrong answers.
use super::{Case, Page, View};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a wrong answer plays out by keyboard and by ear, on a phone", run: plays_out },
    Case { name: "a student sends the first record and cuts a log in the picture", run: acts },
    Case { name: "the sandbox sends a typed record, which stays text", run: sends_own_record },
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
    page.open("#lesson=01-partition&card=log")?;
    page.wait_until("document.querySelector('[data-testid=act]')")?;
    page.click_over_css(".sc-target[aria-label^='Producer 1']")?;
    page.wait_until("kraftscope.view().partitions[0].copies[0].log.end > 1")?;
    page.open("#lesson=03-leader-dies&card=old-leader")?;
    page.click("answer-2")?;
    page.click_css("[data-testid=act] [data-testid=answer-0]")?;
    page.wait_until("document.querySelector('[data-testid=act] [data-verdict=wrong]')")?;
    page.click_css("[data-testid=act] [data-testid=answer-1]")?;
    page.wait_until("kraftscope.view().partitions[0].copies[0].log.end === 5")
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
