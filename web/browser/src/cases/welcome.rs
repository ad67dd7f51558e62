//! The first screen of a hosted page: its keyframes, and the simulator taking over from them.
use super::{Case, Page, View};
use crate::host::Host;
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "the first screen moves and crashes its leader before the module has loaded", run: moves },
    Case { name: "the simulator takes over from the keyframes without a jump", run: takes_over },
    Case { name: "a click that needs other texts waits for the language file", run: waits_for_words },
    Case { name: "without its keyframes the first screen still starts", run: starts_without_keyframes },
];

pub(super) const MODULE: &str = "kraftscope_bg";
const LANGUAGE_FILE: &str = "/i18n/";
const CAPTION: &str = "document.querySelector('.is-welcome .caption')?.textContent";

/// The centre of every visible shape, caption and button, with its text.
const PARTS: &str =
    "[...document.querySelectorAll('.sc-svg :is(rect, text, path, circle), .caption > p, .narration button')]
    .filter((it) => it.checkVisibility({ visibilityProperty: true, opacityProperty: true }))
    .filter((it) => !it.closest('defs, .sc-target, .f-none:not([stroke-width])') && !it.matches('text:empty'))
    .map((it) => [it.tagName + (it.matches('.icon') ? '' : it.textContent), it.getBoundingClientRect()])
    .map(([name, area]) => [name, area.x + area.width / 2, area.y + area.height / 2])";

/// Those of the parts before and after that have no match within a pixel and a half.
pub(super) const DIFFERENCES: &str = "const missing = (some, others) => some.filter(([name, x, y]) =>
      !others.some((other) => other[0] === name && Math.hypot(other[1] - x, other[2] - y) < 1.5));
    return [...missing(arguments[0], arguments[1]), ...missing(arguments[1], arguments[0])]";

/// Counts the frames that begin without a picture. The frame that draws the page's first picture is one of them.
pub(super) const COUNT_EMPTY_FRAMES: &str = "window.emptyFrames = 0;
    const frame = () => {
      requestAnimationFrame(frame);
      if (!document.querySelector('.sc-svg text')) emptyFrames++;
    };
    frame()";

/// The texts and labels that show a key instead of its text.
const KEYS: &str = "[...document.querySelectorAll('body *')]
    .flatMap((it) => [it.children.length ? '' : it.textContent, it.getAttribute('aria-label'), it.getAttribute('title')])
    .filter((text) => /\\b[a-z-]{3,}\\.[A-Za-z-]{2,}/.test(text ?? '') && !/min\\.insync|\\.ms\\b/.test(text))";

/// Opens the first screen on a host that withholds the module and the language file, and waits for the keyframes.
fn open_slowly(page: &mut Page) -> Result<Host> {
    let host = page.host(0)?;
    host.withhold(&[MODULE, LANGUAGE_FILE]);
    page.visit_url(&format!("{}?newcomer", host.url()))?;
    page.wait_until("document.querySelector('.still.is-moving') && kraftscopeWelcome.words")?;
    Ok(host)
}

/// Lets the module load, but not the language file.
fn start(page: &Page, host: &Host) -> Result<()> {
    host.withhold(&[LANGUAGE_FILE]);
    page.wait_long_until("window.kraftscope?.ready")?;
    page.wait_for_paint()
}

fn moves(page: &mut Page) -> Result<()> {
    let host = open_slowly(page)?;
    let picture = "document.querySelector('.keyframes').innerHTML";
    let first = page.js_text(picture)?;
    page.wait_until(&format!("{picture} !== {}", json!(first)))?;
    page.observe(&format!("{CAPTION}?.includes('crashes')"), || page.click_css("[data-click=welcome-act]"))?;
    let button = page.js_text("document.querySelector('[data-click=welcome-act]').textContent")?;
    ensure!(button == "Restart broker 1", "the button says '{button}'");
    host.withhold(&[]);
    page.wait_long_until("window.kraftscope?.ready")?;
    page.wait_until("kraftscope.view().partitions[0].leader > 1")?;
    let run = page.js_text("kraftscope.text()")?;
    ensure!(
        run.matches("crash broker-1").count() == 1 && !run.contains("start broker"),
        "the run is:\n{run}"
    );
    ensure!(
        page.js("document.activeElement.dataset.testid")? == "welcome-act",
        "the button has lost the focus"
    );
    Ok(())
}

fn takes_over(page: &mut Page) -> Result<()> {
    let laptop = View { width: 1366, height: 768, ..View::default() };
    let tablet = View { width: 768, height: 1024, language: "zh-CN", ..View::default() };
    let phone = View { width: 390, height: 664, language: "pt-BR", ..View::phone() };
    // The number of the beat, the number of beats before the crash, and the milliseconds into the beat.
    for (view, position) in [(laptop, [2, 0, 600]), (tablet, [5, 3, 1000]), (phone, [4, 1, 2500])] {
        page.reset()?;
        page.look(view)?;
        let host = open_slowly(page)?;
        page.click_css("[data-click=play]")?;
        let seek = "const [beats, crashAfter, millis] = arguments[0]; \
                    Object.assign(kraftscopeWelcome, { beats, crashAfter, millis })";
        page.run(seek, &[json!(position)])?;
        page.wait_for_paint()?;
        let before = page.js(PARTS)?;
        ensure!(before.as_array().is_some_and(|parts| parts.len() > 50), "the keyframes show only {before}");
        page.run(COUNT_EMPTY_FRAMES, &[])?;
        start(page, &host)?;
        let moved = page.run(DIFFERENCES, &[before, page.js(PARTS)?])?;
        ensure!(moved == json!([]), "{view:?}: these have changed: {moved}");
        ensure!(page.js_number("emptyFrames")? <= 1.0, "{view:?}: the stage was empty for a moment");
        let keys = page.js(KEYS)?;
        ensure!(keys == json!([]), "add the sections of {keys} to xtask/src/page/welcome.rs");
    }
    Ok(())
}

fn waits_for_words(page: &mut Page) -> Result<()> {
    let host = open_slowly(page)?;
    start(page, &host)?;
    page.observe(&format!("{CAPTION}?.includes('crashes')"), || page.click("welcome-act"))?;
    page.click("nav-learn")?;
    page.wait_for_paint()?;
    ensure!(page.sees("welcome")?, "the course has opened without its texts");
    host.withhold(&[]);
    page.wait_until("document.querySelector('[data-testid=course-03-leader-dies]')")?;
    let text = page.js_text("document.body.innerText")?;
    ensure!(!text.contains("course.") && !text.contains("learn."), "the course shows keys: {text}");
    Ok(())
}

fn starts_without_keyframes(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    page.block(&["*/welcome-*"])?;
    let host = page.host(0)?;
    page.open_url(&format!("{}?newcomer", host.url()))?;
    page.wait_until(&format!("document.querySelector('.is-welcome .caption') && {CAPTION}"))?;
    ensure!(page.text_of("welcome-act")? == "Crash the leader", "the page has no texts");
    Ok(())
}
