//! Presentation mode: readable from the back row, and usable with a two-button remote.
use super::plans::{NOTES, open_plan, present_from, shows};
use super::stages::SMALLEST_TEXT;
use super::{Case, Page, View};
use anyhow::{Context, Result, bail, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a remote operates no control that merely has the focus", run: ignores_the_focus },
    Case { name: "a remote alone walks a lesson, and all of it can be read", run: walks },
    Case { name: "the class votes, and the speaker window stays in sync", run: votes },
    Case { name: "the user's run is presented large, and leaving restores the page", run: shows_a_run },
    Case { name: "a challenge keeps its task, and a blocked window is reported", run: keeps_the_task },
    Case { name: "every broker of a large cluster is on the projector", run: shows_every_broker },
    Case { name: "a what-if is stepped with the remote, and returns to the same beat", run: takes_what_ifs },
    Case { name: "labels keep their size with many nodes, with a card and in a drill", run: keeps_labels },
];

/// The smallest font sizes in pixels: of the scene, of the strip, of a question's premise, and of the main text.
const SMALLEST: &str = "['.sc text', '.strip-words :is(p, span, li)', '[data-stop=asked] .strip-words p',
    '.strip-words, .strip :is(.question, .strip-answer, .strip-moment, .strip-key, .strip-result)'].map((css) => Math.min(99,
    ...[...document.querySelectorAll(css)].filter((e) => e.checkVisibility() && e.textContent.trim() && !e.closest('kbd'))
      .map((e) => parseFloat(getComputedStyle(e).fontSize) * (e.getScreenCTM?.().a ?? 1))))";
const STOP: &str = "document.querySelector('[data-testid=strip]')?.dataset.stop";
/// An upper bound on the key presses needed for any lesson.
const MAX_PRESSES: usize = 120;

fn projector(page: &mut Page, (width, height): (u32, u32)) -> Result<()> {
    page.look(View { width, height, ..View::default() })?;
    page.open("")
}

/// Checks that all visible text is large and nothing is clipped.
fn is_readable(page: &Page) -> Result<()> {
    page.wait_for_paint()?;
    let sizes = page.js(SMALLEST)?;
    // The browser rounds an SVG's box, which changes its scale by a few parts in 100,000.
    let size = |place: usize| (sizes[place].as_f64().unwrap_or_default() * 100.0).round() / 100.0;
    let [scene, minor, premise, words] = [0, 1, 2, 3].map(size);
    ensure!(
        scene >= 18.0 && minor >= 18.0 && premise >= 22.0 && words >= 28.0,
        "the text is too small: {sizes}"
    );
    let cut = "const s = document.querySelector('.strip-words'), t = document.querySelector('.sc'); \
        return s.getBoundingClientRect().bottom > innerHeight + 1 || s.scrollWidth > s.clientWidth + 1 \
        || s.scrollHeight > s.clientHeight || t.scrollHeight > t.clientHeight + 1";
    ensure!(page.run(cut, &[])? == false, "something is cut off");
    // The area that takes a click on a broken link is larger than its sign.
    let covered = "const { top } = document.querySelector('.strip').getBoundingClientRect(); \
        return [...document.querySelectorAll('.sc-target:not([aria-label^=Broken])')].some((it) => it.getBoundingClientRect().bottom > top + 1)";
    ensure!(page.run(covered, &[])? == false, "the strip covers a part of the scene");
    Ok(())
}

fn walks(page: &mut Page) -> Result<()> {
    [(1280, 720), (1024, 768)].into_iter().try_for_each(|size| walks_on(page, size))
}

fn walks_on(page: &mut Page, size: (u32, u32)) -> Result<()> {
    page.reset()?;
    projector(page, size)?;
    page.run("kraftscope.lesson('03-leader-dies')", &[])?;
    page.press(&["f"])?;
    page.wait_until(&format!("{STOP} === 'said'"))?;
    let edge = |node: &str, side: &str| {
        format!("document.querySelector('.sc-target[data-node={node}]')?.getBoundingClientRect().{side}")
    };
    page.wait_until(&format!("{} < {}", edge("broker-1", "right"), edge("producer-1", "left")))
        .context("the layout is not wide")?;
    let frame = "JSON.stringify([...document.querySelectorAll('.strip, .strip-tools')].map((it) => it.getBoundingClientRect()))";
    let first_frame = page.js(frame)?;
    // A key beat becomes the next stop when its motion ends, so the page lists the stops itself.
    let observer = format!("new MutationObserver(() => (window.stops ??= []).push({STOP}))");
    page.run(
        &format!(
            "{observer}.observe(document.querySelector('.strip'), {{ attributeFilter: ['data-stop'] }})"
        ),
        &[],
    )?;
    for press in 0..MAX_PRESSES {
        if page.js_text(STOP)? == "sequence" {
            walks_the_sequence(page)?;
        }
        ensure!(page.js(frame)? == first_frame, "the strip or its buttons have moved");
        let stop = page.js_text(STOP)?;
        is_readable(page).with_context(|| format!("{size:?}, press {press} ({stop})"))?;
        if stop == "learned" {
            break;
        }
        let place = page.js_text("document.querySelector('.strip-place').innerText")?;
        let beat = page.js("JSON.stringify(kraftscope.at().beat)")?;
        page.press(&["PageDown"])?;
        page.wait_until(&format!(
            "{STOP} !== '{stop}' || JSON.stringify(kraftscope.at().beat) !== {beat} || document.querySelector('.strip-place').innerText !== '{place}'"
        ))?;
    }
    let all = page.js_text("stops.join(' ')")?;
    ensure!(all.ends_with("learned"), "the remote came no further than this: {all}");
    ensure!(all.contains("asked watched answered"), "the remote did not stop everywhere: {all}");
    Ok(())
}

/// Each press reveals a row without scrolling, and the press after the last row shows the lesson's points.
fn walks_the_sequence(page: &mut Page) -> Result<()> {
    let rows = "document.querySelector('.seq-diagram')?.parentElement";
    // Moving the highlight adds no text.
    let texts = "document.querySelector('.seq-diagram')?.querySelectorAll('text').length";
    for presses in 0..MAX_PRESSES {
        if page.js_text(STOP)? == "learned" {
            ensure!(presses > 2, "the sequence took only {presses} presses");
            return Ok(());
        }
        page.wait_until(&format!("{rows}.scrollHeight <= {rows}.clientHeight"))?;
        let before = page.js_number(texts)?;
        page.press(&["PageDown"])?;
        page.wait_until(&format!("{texts} > {before} || {STOP} === 'learned'"))?;
    }
    bail!("the sequence does not end")
}

fn votes(page: &mut Page) -> Result<()> {
    projector(page, (1920, 1080))?;
    page.run("kraftscope.lesson('03-leader-dies')", &[])?;
    page.press(&["f", "n"])?;
    page.wait_until(&format!("{NOTES}?.dataset.stop === 'said'"))?;
    for _ in 0..MAX_PRESSES {
        if page.js_text(STOP)? == "asked" {
            break;
        }
        page.press(&["PageDown"])?;
        page.wait_for_paint()?;
    }
    page.wait_until(&format!("{STOP} === 'asked' && {NOTES}.dataset.stop === 'asked'"))?;
    let notes = page.js_text(&format!("{NOTES}.innerText"))?;
    let reasons = page.js_number(&format!("{NOTES}.querySelectorAll('li small').length"))?;
    ensure!(reasons == 3.0 && !notes.contains('{'), "the notes lack the reasons or a figure: {notes}");
    page.press(&["2"])?;
    page.wait_until("document.querySelector('[data-testid=vote-2]').ariaChecked === 'true'")?;
    page.click("vote-1")?;
    page.wait_until("document.querySelector('[data-testid=vote-1]').ariaChecked === 'true'")?;
    ensure!(page.js_text(STOP)? == "asked", "a vote has shown the answer");
    is_readable(page)?;
    page.press(&["b"])?;
    page.wait_until("document.querySelector('[data-testid=black]')")?;
    page.press(&["PageDown"])?;
    page.wait_until("!document.querySelector('[data-testid=black]')")?;
    page.click("present-onward")?;
    page.wait_until(&format!("{STOP} !== 'asked'"))?;
    page.click("present-back")?;
    page.wait_until(&format!("{STOP} === 'asked'"))?;
    page.run("document.activeElement.blur()", &[])?;
    page.press(&["1", " "])?;
    page.wait_long_until(
        "document.querySelector('.strip-result[data-verdict=wrong] + [data-verdict=right]')",
    )?;
    is_readable(page)?;
    page.click("present-notes")?;
    page.click("present-leave")?;
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")
}

fn takes_what_ifs(page: &mut Page) -> Result<()> {
    const WHAT_IF: &str = "document.querySelector('[data-testid=what-if]')";
    const MOMENT: &str = "JSON.stringify(kraftscope.at())";
    projector(page, (1366, 768))?;
    page.run("kraftscope.lesson('02-election')", &[])?;
    page.press(&["f"])?;
    for _ in 0..MAX_PRESSES {
        if page.js("kraftscope.at().beat?.kind === 'ballot'")? == true {
            break;
        }
        page.press(&["PageDown"])?;
        page.wait_for_paint()?;
    }
    // The list finishes the beat's animation.
    page.press(&["i"])?;
    page.wait_until("document.querySelector('[data-testid=what-ifs]')")?;
    page.press(&["Escape"])?;
    let moment = page.js(MOMENT)?;
    let is_back = format!("!{WHAT_IF} && {STOP} === 'watched' && {MOMENT} === {moment}");
    ensure!(page.count(".what-if-chip")? == 0, "the class sees the suggestions");
    page.press(&["i"])?;
    page.click("if-controllers")?;
    page.wait_until(&format!("{WHAT_IF} && kraftscope.view().controllers.length === 5"))?;
    page.press(&["Backspace"])?;
    page.wait_until(&is_back)?;
    page.click("what-if-open")?;
    page.click("if-timeout-first")?;
    page.wait_until(WHAT_IF)?;
    let mut presses = 0;
    while page.js(&format!("{WHAT_IF}.dataset.over"))? == "false" && presses < MAX_PRESSES {
        is_readable(page)?;
        page.press(&["PageDown"])?;
        page.wait_for_paint()?;
        presses += 1;
    }
    ensure!((3..20).contains(&presses), "the election took {presses} presses");
    page.press(&["PageDown"])?;
    page.wait_until(&is_back)?;
    page.press(&["n"])?;
    let suggestion = format!("{NOTES}?.querySelector('[data-testid=if-lose-vote]')");
    page.wait_until(&suggestion)?;
    page.run(&format!("{suggestion}.click()"), &[])?;
    page.click("what-if-return")?;
    page.wait_until(&is_back)
}

fn shows_a_run(page: &mut Page) -> Result<()> {
    projector(page, (1024, 768))?;
    let run = "controllers 3\\nbrokers 3\\ntopic orders partitions 2 replicas 3\\ntopic payments partitions 2 replicas 3\\n\
        topic stock partitions 1 replicas 3\\nproducer topics orders interval 400ms\\n----\\nuntil ready\\nrun 5s\\n";
    page.run(&format!("kraftscope.load('{run}')"), &[])?;
    let panels =
        "[...document.querySelectorAll('.side, .dock')].map((e) => e.className + e.clientWidth).join()";
    let before = page.js_text(panels)?;
    page.press(&["f"])?;
    page.wait_until("document.querySelector('[data-testid=strip]')")?;
    is_readable(page)?;
    let event = page.js_number("kraftscope.view().event")?;
    page.press(&["PageDown"])?;
    page.wait_until(&format!("kraftscope.view().event > {event}"))?;
    page.press(&["Escape"])?;
    page.wait_until("document.querySelector('[data-testid=more-open]')")?;
    let after = page.js_text(panels)?;
    ensure!(before == after, "the panels were {before} and are {after}");
    Ok(())
}

fn keeps_labels(page: &mut Page) -> Result<()> {
    open_plan(page, "replication")?;
    page.select("plan-drill", "high-watermark-3")?;
    page.click("plan-add-drill")?;
    present_from(page, "drill-high-watermark-3")?;
    shows(page, "drill")?;
    page.wait_until("document.querySelector('.drill-figure')")?;
    let smallest = page.js_number(
        "Math.min(...[...document.querySelectorAll('.drill-exercise *')].filter((it) => it.textContent.trim())
            .map((it) => parseFloat(getComputedStyle(it).fontSize)))",
    )?;
    ensure!(smallest >= 18.0, "a drill has text of {smallest} px");

    page.reset()?;
    projector(page, (1024, 768))?;
    let run = "controllers 9\nbrokers 7\ntopic orders partitions 1 replicas 7\nproducer topics orders\n----\nuntil ready\n";
    page.run(
        "const k = kraftscope; k.load(arguments[0]); k.pause(); k.scene('partition orders-0')",
        &[run.into()],
    )?;
    page.press(&["f"])?;
    page.wait_until("document.querySelector('.lecture .sc-target[data-node=broker-7]')")?;
    is_readable(page)?;
    for (script, sign) in [
        ("kraftscope.why('high-watermark')", "#why-card"),
        ("kraftscope.scene('quorum')", "[data-scene=quorum][data-tall]"),
    ] {
        page.run(script, &[])?;
        page.wait_until(&format!("document.querySelector('{sign}')"))?;
        page.wait_for_paint()?;
        page.wait_until(&format!("{SMALLEST_TEXT} > 17.99")).context(script)?;
    }
    Ok(())
}

fn keeps_the_task(page: &mut Page) -> Result<()> {
    projector(page, (1024, 768))?;
    page.run("kraftscope.challenge('02-another-leader')", &[])?;
    page.press(&["f"])?;
    page.wait_until("document.querySelector('[data-testid=strip-goal]')?.checkVisibility()")?;
    is_readable(page)?;
    page.run("window.open = () => null", &[])?;
    page.press(&["n"])?;
    page.wait_until("document.querySelector('[data-testid=notice][data-bad=true]')?.checkVisibility()")
}

fn shows_every_broker(page: &mut Page) -> Result<()> {
    projector(page, (1024, 768))?;
    page.run("kraftscope.load('brokers 9\\ntopic orders partitions 9 replicas 3\\n')", &[])?;
    page.press(&["f"])?;
    page.wait_until("document.querySelectorAll('.lecture .sc-target[data-node^=broker]').length === 9")
}

fn ignores_the_focus(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); document.querySelector('[data-testid=scene-picker]').focus()", &[])?;
    let scene = page.js_text("kraftscope.at().scene")?;
    let time = page.js_number("kraftscope.at().time")?;
    page.press(&["PageDown"])?;
    page.wait_until(&format!("kraftscope.at().time > {time}"))?;
    page.press(&["f"])?;
    page.wait_until("document.querySelector('[data-testid=strip]')")?;
    ensure!(page.js_text("kraftscope.at().scene")? == scene, "a key has chosen another scene");
    page.click("present-back")?;
    page.press(&[" "])?;
    page.wait_until("kraftscope.playing()")
}
