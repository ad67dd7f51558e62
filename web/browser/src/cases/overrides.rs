//! What another answer than Kafka's would do.
use super::{Case, Page, View};
use anyhow::{Result, bail, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "another answer on a Why card loses a record, and its link replays that", run: from_card },
    Case {
        name: "a wrong answer in a drill is played on a phone, and leads back to its question",
        run: from_drill,
    },
    Case { name: "axe finds nothing in a consequence", run: is_accessible },
];

/// A write waits for a follower that is cut off.
const RUN: &str = "controllers 1\ntopic orders partitions 1 replicas 3 first-broker 1\nproducer topics orders\n----\n\
    until ready\nrun 1s\ncut broker-1 broker-2\nsend producer-1 orders\nuntil note RecordsAppended\n";
const ASK: &str = "kraftscope.scene('partition orders-0'); kraftscope.why('acknowledgement orders-0')";

fn wait_for(page: &Page, id: &str) -> Result<()> {
    page.wait_long_until(&format!("document.querySelector('[data-testid={id}]')"))
}

/// Steps through the consequence, and returns its last sentence.
fn watch(page: &Page) -> Result<String> {
    wait_for(page, "override-mark")?;
    page.wait_long_until(
        "document.querySelector('[data-harm]') || document.querySelector('[data-testid=forward]').click()",
    )?;
    ensure!(page.text_of("override-mark")?.contains("Not Kafka’s behaviour"), "the run is not marked");
    ensure!(page.js("document.documentElement.scrollWidth <= innerWidth")? == true, "the page is too wide");
    page.text_of("sentence")
}

fn from_card(page: &mut Page) -> Result<()> {
    page.run(&format!("kraftscope.load(arguments[0]); {ASK}"), &[json!(RUN)])?;
    let cursor = page.js_number("kraftscope.at().event")?;
    page.click("why-otherwise")?;
    page.click("override-fail")?;
    page.wait_long_until("document.querySelector('[data-status=harmless]')")?;
    ensure!(page.text_of("override-result")?.contains("idempotence"), "Kafka's reason is missing");
    page.click("override-yes")?;
    let harm = watch(page)?;
    ensure!(harm.starts_with("An acknowledged record is lost"), "{harm}");
    let link = page.js_text("location.hash")?;
    page.js("history.back()")?;
    wait_for(page, "override-yes")?;
    ensure!(!page.sees("override-mark")?, "the user's run is marked");
    ensure!(page.js_number("kraftscope.at().event")? == cursor, "the user's run has moved");
    page.reset()?;
    page.open(&link)?;
    ensure!(watch(page)? == harm, "the link shows other harm");
    Ok(())
}

fn from_drill(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    page.open("#drill=isr-1&seed=7")?;
    for position in 0..10 {
        page.wait_until(&format!("document.querySelector('.round[data-position=\"{position}\"]')"))?;
        page.click("drill-choice-yes")?;
        wait_for(page, "drill-feedback")?;
        if page.count("[data-result=right]")? == 1 {
            ensure!(!page.sees("override-show")?, "a right answer has a consequence");
            page.click("drill-next")?;
            continue;
        }
        let question = page.text_of("drill")?;
        for reloads in [false, true] {
            page.click("override-show")?;
            watch(page)?;
            if reloads {
                page.reload()?;
                watch(page)?;
            }
            page.click("override-back")?;
            wait_for(page, "drill-feedback")?;
            ensure!(page.text_of("drill")? == question, "the question has changed");
        }
        return Ok(());
    }
    bail!("'yes' was right ten times")
}

fn is_accessible(page: &mut Page) -> Result<()> {
    let open = format!(
        "k.load({}); {ASK}; (await find('why-otherwise')).click(); (await find('override-yes')).click(); await find('override-mark'); k.pause()",
        json!(RUN)
    );
    super::accessibility::look_at(page, "", &[("what-if", &open)], View::phone())
}
