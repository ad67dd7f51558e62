//! Claims: the list, opening a run with one click, and links.
use super::{Case, Page, SCENE_SHAPES, View};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "Learn leads to the list, and a click opens a paused run", run: picks },
    Case { name: "a link opens the list, and another one a run", run: links },
    Case { name: "a reload keeps the claim open at its moment", run: reloads },
    Case { name: "on a phone the claim keeps the partition visible", run: on_a_phone },
    Case { name: "a claim that was reproduced on Kafka links to its recording", run: reproduced },
];

const LOOK: &str = "document.querySelector('[data-testid=look]')?.innerText ?? ''";

fn picks(page: &mut Page) -> Result<()> {
    page.open("?new")?;
    page.click("nav-learn")?;
    page.click("course-claims")?;
    page.wait_until("document.querySelector('[data-testid=claims]')?.checkVisibility()")?;
    let entries = page.count(".claims-entry")?;
    ensure!(entries == page.count(".claims-entry .verdict")?, "a claim has no verdict");
    page.click("run-05-stale-reads")?;
    page.wait_until("document.querySelector('[data-testid=claim]')?.checkVisibility()")?;
    ensure!(!page.sees("claims")?, "the list still covers the run");
    ensure!(page.js("kraftscope.playing()")? == false, "the run does not stand still");
    ensure!(!page.js_text(LOOK)?.is_empty(), "nothing says what to look at");
    let before = page.js_text("kraftscope.digest()")?;
    page.run("kraftscope.step(50)", &[])?;
    ensure!(page.js_text("kraftscope.digest()")? != before, "the run cannot be played on");
    page.click("claim-again")?;
    page.wait_until(&format!("kraftscope.digest() === '{before}'"))?;
    page.click("claim-next")?;
    page.wait_until("document.querySelector('[data-testid=claim]').dataset.claim === '6'")?;
    page.click("claim-all")?;
    page.wait_until("document.querySelector('[data-testid=claims]')?.checkVisibility()")
}

fn links(page: &mut Page) -> Result<()> {
    page.run("localStorage.clear()", &[])?;
    page.open("#claims")?;
    page.wait_until("document.querySelector('[data-testid=claims]')?.checkVisibility()")?;
    page.open("#claim=05-stale-reads")?;
    page.wait_until("document.querySelector('[data-testid=claim]')?.dataset.run === '05-stale-reads'")?;
    page.open("#claim=nothing")?;
    page.wait_until("[...document.querySelectorAll('[role=alert]')].some((e) => e.innerText.trim())")
}

fn reloads(page: &mut Page) -> Result<()> {
    page.run("kraftscope.claim('05-stale-reads')", &[])?;
    let before = (page.js_text(LOOK)?, page.js_text("kraftscope.digest()")?);
    page.reload()?;
    page.wait_until("document.querySelector('[data-testid=claim]')?.checkVisibility()")?;
    let after = (page.js_text(LOOK)?, page.js_text("kraftscope.digest()")?);
    ensure!(before == after, "the reload led to {after:?} instead of {before:?}");
    page.run("kraftscope.claim('')", &[])?;
    page.reload()?;
    ensure!(!page.sees("claim")?, "a claim that was closed is open again");
    Ok(())
}

fn on_a_phone(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    page.open("")?;
    page.run("kraftscope.claim('05-stale-reads')", &[])?;
    page.wait_for_paint()?;
    let edge = |css: &str, edge: &str| {
        page.js_number(&format!("document.querySelector('{css}').getBoundingClientRect().{edge}"))
    };
    page.wait_until("document.querySelector('.sc-target')")?;
    let card = edge(SCENE_SHAPES, "bottom")?;
    let sheet = edge(".bottom", "top")?.min(edge(".side.left", "top")?);
    ensure!(card <= sheet, "the partition ends at {card}, the claim begins at {sheet}");
    ensure!(page.sees("play")? && page.sees("sentence")?, "the run cannot be played with its captions");
    Ok(())
}

fn reproduced(page: &mut Page) -> Result<()> {
    page.run("kraftscope.claim('01-kraft')", &[])?;
    ensure!(page.text_of("reproduced")? == "Reproduced on Apache Kafka 4.4", "the mark is missing");
    let link =
        "return fetch(document.querySelector('[data-testid=reproduced]').href).then((it) => it.text())";
    let recording = page.run(link, &[])?;
    ensure!(
        recording.as_str().is_some_and(|text| text.starts_with("# Recorded on Apache Kafka 4.4")),
        "{recording}"
    );
    page.run("kraftscope.claim('15-kafkaraft')", &[])?;
    page.wait_until("document.querySelector('[data-testid=claim]')?.dataset.run === '15-kafkaraft'")?;
    ensure!(!page.sees("reproduced")?, "a run that Kafka cannot have is marked");
    Ok(())
}
