//! A record's journey: opened from a menu, the inspector or the search dialog, shown as a strip, and replayed as beats.
use super::{Case, Page, View};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a producer sends one record and it is followed to its reader", run: sends_and_follows },
    Case {
        name: "a record is followed from its menu and each picture leads to its event",
        run: follows_from_the_menu,
    },
    Case { name: "the inspector and the search dialog follow a record as well", run: follows_from_elsewhere },
    Case { name: "a journey is replayed as beats in the scene of its partition", run: replays },
    Case { name: "the strip fits on a phone and works by keyboard", run: fits_on_a_phone },
];

const RECORD: &str = "[data-testid=stage] [data-node=broker-1] > rect.f-r0";
const READ: &str = "document.querySelector('[data-picture=Read]')?.dataset.happened === 'true'";

/// Loads one partition with one fully replicated and consumed record.
fn ready(page: &mut Page) -> Result<()> {
    let text = "controllers 3\\nbrokers 3\\ntopic orders partitions 1 replicas 3 min.insync.replicas 2 first-broker 1\\n\
                producer topics orders acks all\\nconsumer topics orders\\n----\\nuntil ready\\nrun 1s\\n\
                send producer-1 orders-0\\nrun 1s\\n";
    page.run(&format!("kraftscope.load('{text}'); kraftscope.pause()"), &[])?;
    page.wait_for_paint()
}

fn sends_and_follows(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.right_click_css(&super::thing("Producer 1"))?;
    page.click("do-send-follow")?;
    page.wait_until(READ)?;
    let strip = page.text_of("journey")?;
    ensure!(strip.contains("appended it at offset 1"), "the strip says:\n{strip}");
    page.click("journey-close")?;
    page.wait_until("!document.querySelector('[data-testid=journey]')")
}

fn follows_from_the_menu(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.right_click_css(RECORD)?;
    page.click("do-follow")?;
    page.wait_until(READ)?;
    let end = page.js_number("kraftscope.view().event")?;
    page.click_css("[data-picture=Appended] button")?;
    page.wait_until(&format!("kraftscope.view().event < {end}"))?;
    let ends = "kraftscope.view().partitions[0].copies.map((copy) => copy.log.end).join()";
    let seen = page.js_text(ends)?;
    ensure!(seen == "1,0,0", "when the leader has it, the logs end at {seen}");
    page.wait_until("document.querySelector('[data-picture=Appended] [aria-current=step]')")?;
    page.wait_until("document.querySelector('[data-picture=Copied]').dataset.passed === 'false'")
}

fn follows_from_elsewhere(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.click_over_css(RECORD)?;
    page.click("why-record")?;
    page.click("do-inspect")?;
    page.click_css("[data-testid=inspector] .inspector-do")?;
    page.wait_until(READ)?;
    page.click("journey-close")?;
    page.press(&["/"])?;
    page.type_into("search-dialogue-input", "follow this")?;
    page.press(&["Enter"])?;
    page.wait_until(READ)
}

fn replays(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.right_click_css(RECORD)?;
    page.click("do-follow")?;
    page.wait_until(READ)?;
    page.observe(
        "kraftscope.at().scene === 'partition orders-0' && kraftscope.at().beat?.kind === 'replicate'",
        || page.click("journey-film"),
    )?;
    page.wait_until("!kraftscope.playing()")?;
    page.wait_until("document.querySelector('[data-picture=Read]').dataset.passed === 'true'")
}

fn fits_on_a_phone(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    page.open("")?;
    ready(page)?;
    page.run("kraftscope.pause()", &[])?;
    page.press(&["/"])?;
    page.type_into("search-dialogue-input", "follow")?;
    page.press(&["Enter"])?;
    page.wait_until(READ)?;
    let wide = page.js_number("document.querySelector('[data-testid=journey]').scrollWidth")?;
    ensure!(wide <= 390.0, "the strip is {wide} pixels wide");
    page.run("document.querySelector('[data-picture=Sent] button').focus()", &[])?;
    page.press(&["Enter"])?;
    page.wait_until("document.querySelector('[data-picture=Appended]').dataset.passed === 'false'")
}
