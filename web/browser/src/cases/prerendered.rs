//! A link to a hosted page: what it shows while the module downloads, and the simulator taking over from that.
use super::welcome::{COUNT_EMPTY_FRAMES, DIFFERENCES, MODULE};
use super::{Case, Page, View};
use crate::host::Host;
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "a link shows its card at once, and the simulator takes over in place", run: takes_over },
    Case { name: "a lesson is chosen and answered before the module has loaded", run: keeps_clicks },
    Case {
        name: "an early click on a letter answers, and the question is not asked again",
        run: keeps_letter,
    },
    Case { name: "the page keeps what the reader has scrolled to and typed", run: keeps_place },
    Case { name: "any other link says what is opening, without an unrelated picture", run: announces },
];

/// The centre of every visible text and control, with its text.
const PARTS: &str = "[...document.querySelectorAll('.app :is(svg text, p, h2, button.answer, .turn button, .tile.is-lesson)')]
    .filter((it) => it.checkVisibility({ visibilityProperty: true, opacityProperty: true }))
    .filter((it) => it.textContent && !it.closest('.hidden-words, .still'))
    .map((it) => [it.tagName + it.textContent, it.getBoundingClientRect()])
    .filter(([, area]) => area.y < innerHeight)
    .map(([name, area]) => [name, area.x + area.width / 2, area.y + area.height / 2])";

/// Opens a link as a new visitor, on a host that withholds the module.
fn open_slowly(page: &mut Page, link: &str) -> Result<Host> {
    let host = page.host(0)?;
    host.withhold(&[MODULE]);
    page.visit_url(&format!("{}?newcomer#{link}", host.url()))?;
    Ok(host)
}

fn start(page: &Page, host: &Host) -> Result<()> {
    host.withhold(&[]);
    page.wait_long_until("window.kraftscope?.ready")?;
    page.wait_for_paint()
}

fn takes_over(page: &mut Page) -> Result<()> {
    let laptop = View { width: 1366, height: 768, ..View::default() };
    let projector = View { width: 1280, height: 720, language: "zh-CN", ..View::default() };
    let phone = View { width: 390, height: 664, language: "pt-BR", ..View::phone() };
    let links = [
        (laptop, "lesson=03-leader-dies&card=successor"),
        (laptop, "lesson=02-election"),
        (projector, "lesson=04-isr&card=2"),
        (phone, "lesson=01-partition"),
        (projector, "learn"),
    ];
    for (view, link) in links {
        page.reset()?;
        page.look(view)?;
        let host = open_slowly(page, link)?;
        page.wait_until("document.querySelector('.prerendered .sc-svg text')")?;
        page.wait_for_paint()?;
        let before = page.js(PARTS)?;
        ensure!(before.as_array().is_some_and(|parts| parts.len() > 5), "{link} shows only {before}");
        page.run(COUNT_EMPTY_FRAMES, &[])?;
        start(page, &host)?;
        let moved = page.run(DIFFERENCES, &[before, page.js(PARTS)?])?;
        ensure!(moved == json!([]), "{link} at {view:?}: these have changed: {moved}");
        ensure!(page.js_number("emptyFrames")? <= 1.0, "{link}: the stage was empty for a moment");
    }
    Ok(())
}

fn keeps_clicks(page: &mut Page) -> Result<()> {
    let host = open_slowly(page, "learn")?;
    page.wait_until("document.querySelector('.prerendered .learn-picture svg')")?;
    page.click_css("[data-click=course-03-leader-dies]")?;
    page.wait_until("document.querySelector('.prerendered [data-click=lesson]')")?;
    page.js("location.hash = 'lesson=03-leader-dies&card=successor'")?;
    page.wait_until("document.querySelector('.prerendered')?.textContent.includes('Which broker')")?;
    let option = page.js_text("document.querySelector('[data-click=answer-1]').lastChild.textContent")?;
    page.click_css("[data-click=answer-1]")?;
    start(page, &host)?;
    page.wait_until("!document.querySelector('[data-testid=predict][data-answered=false]')")?;
    page.wait_until(&format!("document.querySelector('.narration').textContent.includes({})", json!(option)))
}

fn keeps_letter(page: &mut Page) -> Result<()> {
    let host = open_slowly(page, "lesson=03-leader-dies&card=successor")?;
    let letter =
        "[...document.querySelectorAll('.prerendered .sc-svg text')].find((it) => it.textContent === 'B')";
    page.wait_until(letter)?;
    let click = "const { x, y, width, height } = letter.getBoundingClientRect();
        letter.dispatchEvent(new MouseEvent('click', { bubbles: true, clientX: x + width / 2, clientY: y + height / 2 }))";
    page.run(&format!("const letter = {letter}; {click}"), &[])?;
    start(page, &host)?;
    page.wait_until("localStorage.getItem('kraftscope.progress')?.includes('chose=successor:')")?;
    host.withhold(&[MODULE]);
    page.visit_url(&format!("{}?again#lesson=03-leader-dies&card=successor", host.url()))?;
    page.wait_until("document.getElementById('boot-opening')?.textContent")?;
    ensure!(page.js("!document.querySelector('.prerendered')")? == true, "the question is asked again");
    start(page, &host)
}

fn keeps_place(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    let host = open_slowly(page, "learn")?;
    page.wait_until("document.querySelector('.prerendered .learn-picture svg')")?;
    page.run("document.querySelector('.prerendered .places').scrollTop = 300", &[])?;
    page.wait_for_paint()?;
    start(page, &host)?;
    page.wait_until("document.querySelector('.places').scrollTop === 300")?;
    page.reset()?;
    let host = open_slowly(page, "learn")?;
    page.wait_until("document.querySelector('.prerendered input')")?;
    page.click_css(".prerendered input")?;
    page.press(&["i", "s", "r"])?;
    start(page, &host)?;
    page.wait_until("location.hash === '#search=isr'")
}

fn announces(page: &mut Page) -> Result<()> {
    page.look(View { language: "zh-CN", ..View::default() })?;
    let host = open_slowly(page, "challenge=02-another-leader")?;
    page.wait_until("document.getElementById('boot-wait').innerText.trim() === '正在打开挑战……'")?;
    let is_visible = "document.querySelector('.stage').checkVisibility({ visibilityProperty: true })";
    ensure!(page.js(is_visible)? == false, "the first screen's picture is shown");
    start(page, &host)?;
    page.wait_until("kraftscope.at().challenge === '02-another-leader'")
}
