//! The header and playback controls, with mouse and touch.
use super::{Case, Page, View};
use crate::webdriver::Pointer;
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "the page opens on a healthy cluster that moves by itself", run: opens_moving },
    Case { name: "the play button plays and pauses", run: plays },
    Case { name: "a paused page runs no frames, and plays on from where it stopped", run: sleeps },
    Case { name: "a playing page simulates nothing while its tab is hidden", run: rests_while_hidden },
    Case { name: "buttons step forward and back", run: steps },
    Case { name: "a finger steps on a phone", run: steps_by_touch },
    Case { name: "the language changes at once and stays after a reload", run: keeps_language },
    Case { name: "the colours change at once and stay after a reload", run: keeps_theme },
    Case { name: "every tab of the dock shows its panel", run: shows_panels },
];

fn opens_moving(page: &mut Page) -> Result<()> {
    let before = page.js_number("kraftscope.view().now")?;
    page.wait_until(&format!("kraftscope.view().now > {before}"))?;
    let leaderless =
        page.js_number("kraftscope.view().partitions.filter((p) => p.leader === null).length")?;
    ensure!(leaderless == 0.0, "{leaderless} partitions have no leader");
    let partitions = page.js_number("kraftscope.view().partitions.length")?;
    ensure!(partitions > 0.0, "the page opens on a cluster without a partition");
    Ok(())
}

/// Resolves when the browser has drawn 30 frames in a row in which the page did nothing.
const ASLEEP: &str = "return (async () => {
    for (let quiet = 0; quiet < 30; quiet = kraftscope.frames().count ? 0 : quiet + 1) {
        await new Promise(requestAnimationFrame);
    }
})()";

fn sleeps(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.select("pace", "constant")?;
    page.run(ASLEEP, &[])?;
    let first_frame = "return new Promise((done) => {
        const before = kraftscope.at().time;
        addEventListener('kraftscope-frame', () => done(kraftscope.at().time - before), { once: true });
        kraftscope.play();
    })";
    let skipped = page.run(first_frame, &[])?;
    ensure!(skipped.as_f64() == Some(0.0), "the first frame skipped {skipped} ms");
    let resumed = page.js_number("kraftscope.view().now")?;
    page.wait_until(&format!("kraftscope.view().now > {resumed}"))?;
    page.run("kraftscope.pause()", &[])?;
    page.run(ASLEEP, &[])?;
    // The timeline is a canvas, which must be painted again in the new colours.
    page.look(View { dark: true, ..View::default() })?;
    page.wait_until("kraftscope.frames().count > 0")
}

fn rests_while_hidden(page: &mut Page) -> Result<()> {
    let watch = "window.seen = []; kraftscope.play();
        document.addEventListener('visibilitychange', () => seen.push([document.hidden, kraftscope.at().time]))";
    page.run(watch, &[])?;
    page.open_in_new_tab()?;
    page.run("kraftscope.pause()", &[])?;
    page.run(ASLEEP, &[])?;
    page.look_at_tab(0)?;
    page.wait_until("seen.length === 2 && kraftscope.at().time > seen[1][1]")?;
    let seen = page.js("seen")?;
    ensure!(seen[0][0] == true && seen[0][1] == seen[1][1], "whether it was hidden, and its time: {seen}");
    Ok(())
}

fn plays(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.click("play")?;
    page.wait_until(
        "kraftscope.playing() && document.querySelector('[data-testid=play]').dataset.playing === 'true'",
    )?;
    page.click("play")?;
    page.wait_until(
        "!kraftscope.playing() && document.querySelector('[data-testid=play]').dataset.playing === 'false'",
    )
}

fn steps(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    let start = page.js_number("kraftscope.view().event")?;
    page.click("notable")?;
    page.wait_until(&format!("kraftscope.view().event > {start}"))?;
    let there = page.js_number("kraftscope.view().event")?;
    page.click("back")?;
    page.wait_until(&format!("kraftscope.view().event < {there}"))?;
    page.click("to-start")?;
    page.wait_until("kraftscope.view().event === 0")
}

fn steps_by_touch(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    page.open("")?;
    page.run("kraftscope.pause()", &[])?;
    let start = page.js_number("kraftscope.view().event")?;
    let button = page.middle_of("forward")?;
    ensure!(button.0 < 390 && button.1 < 844, "the button lies outside of the screen, at {button:?}");
    page.drag(Pointer::Touch, &[button])?;
    page.wait_until(&format!("kraftscope.view().event > {start}"))
}

fn keeps_language(page: &mut Page) -> Result<()> {
    for tag in ["zh", "pt", "en"] {
        let is_spoken = format!("document.documentElement.lang.startsWith('{tag}')");
        page.click(&format!("language-{tag}"))?;
        page.wait_until(&is_spoken)?;
        page.reload()?;
        page.wait_until(&is_spoken)?;
    }
    Ok(())
}

fn keeps_theme(page: &mut Page) -> Result<()> {
    let ground = "getComputedStyle(document.body).backgroundColor";
    let light = page.js_text(ground)?;
    page.click("theme-dark")?;
    page.wait_for_paint()?;
    let dark = page.js_text(ground)?;
    ensure!(dark != light, "the menu left the ground at {light}");
    page.reload()?;
    page.wait_for_paint()?;
    let kept = page.js_text(ground)?;
    ensure!(kept == dark, "the reload made {kept} of {dark}");
    Ok(())
}

fn shows_panels(page: &mut Page) -> Result<()> {
    page.click("inspect")?;
    let tabs = page.js_text(
        "[...document.querySelectorAll('[data-testid^=\"tab-\"]')].map((e) => e.dataset.testid).join(' ')",
    )?;
    ensure!(tabs.split(' ').count() >= 3, "the tabs are `{tabs}`");
    for tab in tabs.split(' ') {
        let panel = format!("[data-testid=\"{}\"]", tab.replace("tab-", "panel-"));
        if page.count(&panel)? == 0 {
            page.click(tab)?;
        }
        page.wait_until(&format!("document.querySelector('{panel}')?.checkVisibility()"))?;
    }
    Ok(())
}
