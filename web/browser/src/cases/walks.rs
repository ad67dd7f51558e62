//! Seeded walks with real clicks and keys. `walk_tests` in the web crate takes many more, natively.
use super::{Case, Page, View};
use anyhow::{Context, Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] =
    &[Case { name: "a random walk survives a reload, Back and Forward, and a new tab", run: walk_all }];

/// The link at which each walk starts, and its seed.
const WALKS: [(&str, u32); 3] = [("#sandbox", 1), ("#lesson=03-leader-dies&card=2", 2), ("#challenge=02", 3)];
const STEPS_PER_WALK: u32 = 4;
const PRESSES_PER_STEP: usize = 3;
const RIGHT_ARROW: &str = "\u{E014}";
const LINES: [&str; 3] = ["crash broker-1", "isolate broker-3", "crash controller"];

/// Clicks one of the buttons of the card or the playback bar that neither open a menu nor leave the page.
const CLICK: &str = "const buttons = [...document.querySelectorAll('main button, footer button')].filter((button) =>
        button.checkVisibility() && !button.disabled && !button.ariaHasPopup && !button.closest('.hidden-words')
        && !/notice|share|export|present/.test(button.dataset.testid));
    buttons[arguments[0] % buttons.length]?.click()";
/// The words on the screen, and the state of the run. A notice reports what has just happened, so it does not count.
const SCREEN: &str = "(() => {
    const notice = document.querySelector('[data-testid=notice]')?.innerText ?? '';
    const words = [...document.querySelectorAll('main, footer')].map((part) => part.innerText).join(' ');
    const { event, scene, sequence, card } = kraftscope.at();
    return JSON.stringify([event, scene, sequence, card, kraftscope.digest(), words.replace(notice, '').replace(/\\s+/g, ' ').trim()]);
})()";

fn walk_all(page: &mut Page) -> Result<()> {
    WALKS
        .into_iter()
        .try_for_each(|(link, seed)| walk(page, link, seed).with_context(|| format!("from {link}")))
}

fn walk(page: &mut Page, link: &str, seed: u32) -> Result<()> {
    let mut state = seed;
    let mut random = move || {
        state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        (state >> 16) as usize
    };
    page.open("#learn")?;
    page.run("location.hash = arguments[0]", &[json!(link)])?;
    page.wait_until("document.querySelector('[data-testid=stage]')")?;
    for step in 0..STEPS_PER_WALK {
        page.run(
            "kraftscope.pause(); kraftscope.act(arguments[0])",
            &[json!(LINES[random() % LINES.len()])],
        )?;
        for _ in 0..PRESSES_PER_STEP {
            match random() % 2 {
                0 => page.press(&[RIGHT_ARROW])?,
                _ => drop(page.run(CLICK, &[json!(random())])?),
            }
        }
        let before = still_screen(page)?;
        match step % 3 {
            0 => page.reload()?,
            1 => {
                for direction in ["history.back()", "history.forward()"] {
                    let hash = page.js("location.hash")?;
                    page.run(direction, &[])?;
                    page.wait_until(&format!("location.hash !== {hash}"))?;
                    page.wait_for_paint()?;
                }
            }
            _ => {
                page.wait_until("localStorage['kraftscope.frames']")?;
                page.run("dispatchEvent(new Event('pagehide'))", &[])?;
                page.open_in_new_tab()?;
                // A tab of another size could have another layout.
                page.look(View::default())?;
            }
        }
        let shown = page.wait_until(&format!("{SCREEN} === {}", json!(before)));
        ensure!(shown.is_ok(), "step {step} has changed\n{before}\ninto\n{}", page.js_text(SCREEN)?);
    }
    Ok(())
}

/// Closes any menu, pauses, and waits until the screen no longer changes.
fn still_screen(page: &Page) -> Result<String> {
    page.run("document.querySelector('.veil')?.click()", &[])?;
    let mut screen = String::new();
    loop {
        page.run("kraftscope.pause()", &[])?;
        page.run("return new Promise((done) => setTimeout(done, 700))", &[])?;
        let next = page.js_text(SCREEN)?;
        if next == screen {
            return Ok(screen);
        }
        screen = next;
    }
}
