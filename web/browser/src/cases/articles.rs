//! The articles. Their text and links are checked natively, in `teaching/articles/tests`.
use super::{Case, Page, View, downloads};
use crate::host::Fault;
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "a figure steps through its beats although its keyframes do not load", run: steps_alone },
    Case { name: "a figure moves without the simulator, until it is paused or scrolled away", run: moves },
    Case { name: "taking over opens the figure's step in the sandbox", run: takes_over },
    Case {
        name: "a figure's control changes its outcome without keyframes, by keyboard and on a phone",
        run: switches_variants,
    },
    Case {
        name: "a figure's control keeps its option until the frames can be loaded",
        run: keeps_the_option,
    },
    Case { name: "a figure's variant moves, and taking over opens its run", run: takes_over_a_variant },
    Case { name: "a question hides its outcome until it is answered", run: asks },
    Case {
        name: "without JavaScript a page shows all its text and pictures, and fits a phone",
        run: without_scripts,
    },
    Case { name: "Learn links to the essay, and the essay to its lesson", run: links_with_learn },
];

const ARTICLE: &str = "articles/en/03-leader-dies.html";
const ESSAY: &str = "articles/en/how-kafka-keeps-your-data.html";
const SECOND_OPTION: &str = "#figure-1 label:nth-child(2) > input";
const FIGURE: &str = "document.getElementById('figure-1')";
/// The keyframes of the first figure.
const KEYFRAMES: [&str; 2] = ["*.1.wide.bin", "*.1.narrow.bin"];
/// The names of the files that have been requested.
const REQUESTS: &str = "performance.getEntriesByType('resource').map((it) => it.name).join(' ')";

fn open(page: &Page, file: &str) -> Result<()> {
    page.visit(file)?;
    page.wait_until(&format!("{FIGURE}.matches('.is-live')"))
}

fn wait_for_step(page: &Page, step: usize) -> Result<()> {
    page.wait_until(&format!("{FIGURE}.querySelectorAll('.captions > li')[{step}].matches('.is-current')"))
}

fn steps_alone(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    page.block(&KEYFRAMES)?;
    open(page, "articles/en/high-watermark.html")?;
    let picture = format!("{FIGURE}.querySelector('.is-wide').textContent");
    let mut seen = page.js_text(&picture)?;
    for (button, step) in [("forward", 1), ("forward", 2), ("back", 1), ("back", 0)] {
        page.click_css(&format!("#figure-1 .{button}"))?;
        wait_for_step(page, step)?;
        page.wait_until(&format!("{picture} !== {}", json!(seen)))?;
        seen = page.js_text(&picture)?;
    }
    let slow = "[...document.querySelectorAll('figure *, .question *')].map((it) => getComputedStyle(it))
        .filter((it) => parseFloat(it.transitionDuration) > 0)
        .filter((it) => parseFloat(it.transitionDuration) > 0.5 || !it.transitionTimingFunction.startsWith('ease-out')).length";
    ensure!(page.js_number(slow)? == 0.0, "a response to a click is slow or does not ease out");
    page.block(&[])
}

/// Steps until a step moves. On a busy machine, the keyframes may be too late for one.
fn step_with_motion(page: &Page) -> Result<()> {
    page.run(&format!("{FIGURE}.scrollIntoView()"), &[])?;
    page.wait_long_until(&format!(
        "{FIGURE}.matches('.is-moving') || (!(performance.now() < window.due) && \
         (window.due = performance.now() + 1500, {FIGURE}.querySelector('.forward').click(), false))"
    ))
}

fn moves(page: &mut Page) -> Result<()> {
    open(page, ESSAY)?;
    // Records how many frames are drawn after this call, until the motion ends.
    let frames_after = |page: &Page, action: &str| {
        let script = format!(
            "{action}; return (async () => {{ let frames = 0; \
             while ({FIGURE}.matches('.is-moving')) {{ frames++; await new Promise(requestAnimationFrame); }} \
             return frames; }})()"
        );
        page.run(&script, &[]).map(|frames| frames.as_u64().unwrap_or(u64::MAX))
    };
    for action in ["scrollTo(0, 3000)", "document.querySelector('.pause').click()"] {
        step_with_motion(page)?;
        let frames = frames_after(page, action)?;
        ensure!(frames <= 5, "{frames} frames were drawn after {action}");
    }
    ensure!(page.count(".pause[aria-pressed=true]")? == 1, "the pause button is not pressed");
    let requests = page.js_text(REQUESTS)?;
    ensure!(!requests.contains("kraftscope-worker"), "the simulator has loaded: {requests}");
    let is_requested = |figure: u8| requests.contains(&format!(".{figure}.wide.bin"));
    ensure!(!(12..=18).any(is_requested), "a figure loads before it is seen: {requests}");
    Ok(())
}

fn takes_over(page: &mut Page) -> Result<()> {
    open(page, "articles/zh/high-watermark.html")?;
    page.click_css("#figure-1 .forward")?;
    wait_for_step(page, 1)?;
    let caption = page.js_text(&format!("{FIGURE}.querySelector('.is-current > b').textContent"))?;
    let link = page.js_text(&format!("{FIGURE}.querySelector('.take-over').href"))?;
    page.click_css("#figure-1 .take-over")?;
    page.wait_long_until("window.kraftscope?.ready")?;
    let at = page.js("kraftscope.at()")?;
    let micros = link.rsplit_once("at=").and_then(|halves| halves.1.split('-').next()?.parse::<f64>().ok());
    let is_there =
        at["time"].as_f64().zip(micros).is_some_and(|(millis, micros)| (millis - micros / 1e3).abs() < 1.0);
    ensure!(is_there && at["scene"] == "partition orders-0", "{at} for '{caption}' at {micros:?}");
    ensure!(
        page.js_text("document.documentElement.lang")?.starts_with("zh"),
        "the sandbox is not in Chinese"
    );
    Ok(())
}

/// Waits until the picture, the outcome and the caption of the essay's first figure all show one copy, or three.
fn wait_for_copies(page: &Page, copies: usize) -> Result<()> {
    let picture =
        format!("[...{FIGURE}.querySelectorAll('.picture > svg')].find((svg) => svg.checkVisibility())");
    page.wait_until(&format!("{picture}.textContent.includes('Broker 3') === {}", copies == 3))?;
    let text = page.js_text(&format!("{FIGURE}.innerText"))?;
    for (phrase, expected) in
        [("nothing is lost", 3), ("gets the order", 3), ("the shop stops", 1), ("nobody can", 1)]
    {
        ensure!(text.contains(phrase) == (copies == expected), "'{phrase}' with {copies} copies: {text}");
    }
    Ok(())
}

fn switches_variants(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    page.block(&KEYFRAMES)?;
    for view in [View::default(), View::phone()] {
        page.look(view)?;
        open(page, ESSAY)?;
        let top = format!("{FIGURE}.querySelector('figcaption').offsetTop");
        let before = page.js_number(&top)?;
        page.click_css(SECOND_OPTION)?;
        wait_for_copies(page, 1)?;
        ensure!(page.js_number(&top)? == before, "the picture has changed its height");
        page.press(&["ArrowLeft"])?;
        wait_for_copies(page, 3)?;
        page.press(&["ArrowRight"])?;
        wait_for_copies(page, 1)?;
        page.press(&["Tab", "Enter"])?;
        wait_for_step(page, 2)?;
        let width = page.js_number("document.documentElement.scrollWidth")?;
        ensure!(width <= f64::from(view.width), "the page is {width} pixels wide");
    }
    page.block(&[])
}

fn keeps_the_option(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    page.block(&["*.wide.bin"])?;
    open(page, ESSAY)?;
    page.click_css(SECOND_OPTION)?;
    page.wait_until(&format!("{FIGURE}.querySelector('input').checked"))?;
    wait_for_copies(page, 3)?;
    downloads::expect_notice(page, "wide.bin", Fault::Dropped)?;
    page.block(&[])?;
    downloads::retry(page)?;
    wait_for_copies(page, 1)
}

fn takes_over_a_variant(page: &mut Page) -> Result<()> {
    open(page, ESSAY)?;
    page.click_css(SECOND_OPTION)?;
    wait_for_copies(page, 1)?;
    step_with_motion(page)?;
    page.click_css("#figure-1 .take-over")?;
    page.wait_long_until(
        "window.kraftscope?.ready && document.querySelector('.sc')?.textContent.includes('rice')",
    )?;
    let picture = page.js_text("document.querySelector('.sc').textContent")?;
    ensure!(picture.contains("Broker 1") && !picture.contains("Broker 3"), "{picture}");
    Ok(())
}

fn asks(page: &mut Page) -> Result<()> {
    open(page, ARTICLE)?;
    let is_shown = |page: &Page| page.js("document.querySelector('.outcome').checkVisibility()");
    ensure!(is_shown(page)? == false, "the outcome is shown before the answer");
    page.click_css(".question li > button")?;
    let verdicts = page.js_text("document.querySelector('.question').innerText")?;
    ensure!(verdicts.contains("Not quite.") && verdicts.contains("Correct."), "{verdicts}");
    ensure!(is_shown(page)? == true, "the outcome is still hidden");
    Ok(())
}

fn without_scripts(page: &mut Page) -> Result<()> {
    let hidden = "[...document.querySelectorAll('article :is(p, li, h2, .picture:not(.is-start))')]
        .filter((it) => !it.checkVisibility({ visibilityProperty: true })).length";
    page.look(View::phone())?;
    page.without_scripts(|page| {
        page.visit("articles/zh/how-kafka-keeps-your-data.html")?;
        ensure!(page.count("figure.is-live")? == 0 && page.count("figure")? >= 18, "the script has run");
        ensure!(page.js_number(hidden)? == 0.0, "{} parts are hidden", page.js_number(hidden)?);
        let width = page.js_number("document.documentElement.scrollWidth")?;
        ensure!(width <= f64::from(View::phone().width), "the page is {width} pixels wide");
        Ok(())
    })?;
    open(page, ARTICLE)?;
    page.print_media(true)?;
    let missing = page.js_number(hidden);
    page.print_media(false)?;
    ensure!(missing? == 0.0, "parts are missing on paper");
    Ok(())
}

fn links_with_learn(page: &mut Page) -> Result<()> {
    page.open("#learn")?;
    page.click("article-essay")?;
    page.wait_long_until(
        "document.querySelector('article > h1')?.textContent === 'How Kafka keeps your data'",
    )?;
    page.click_css(".contents > .button")?;
    page.wait_long_until("window.kraftscope?.ready && kraftscope.at().lesson === '01-partition'")
}
