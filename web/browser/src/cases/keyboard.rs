//! Keyboard-only use.
use super::{Case, Page};
use anyhow::{Result, bail, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "space plays and pauses", run: plays },
    Case { name: "the arrow keys step forward and back", run: steps },
    Case { name: "k stops the selected broker and r starts it again", run: kills },
    Case { name: "the tab key reaches the controls and the focus is visible", run: focus_is_seen },
    Case { name: "a question is answered, and the next card read, by keys alone", run: answers },
    Case { name: "the goal of a lesson is reached by keys alone", run: reaches_a_goal },
    Case { name: "a challenge is solved by keys alone", run: solves },
    Case { name: "each beat is announced to screen readers, including a new leader", run: speaks },
    Case { name: "the keys of an input method neither run a command nor close the search", run: composes },
];

fn plays(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.press(&["Space"])?;
    page.wait_until("kraftscope.playing()")?;
    page.press(&["Space"])?;
    page.wait_until("!kraftscope.playing()")
}

/// Safari sends the last key of a composition without `isComposing`.
fn composes(page: &mut Page) -> Result<()> {
    page.click("open-search")?;
    page.type_into("search-dialogue-input", "broker")?;
    let compose = "for (const key of ['Enter', 'Escape']) for (const isComposing of [true, false])
        document.activeElement.dispatchEvent(new KeyboardEvent('keydown', { key, isComposing, keyCode: 229, bubbles: true }))";
    page.run(compose, &[])?;
    page.wait_for_paint()?;
    ensure!(page.sees("search-dialogue-input")?, "the search has closed");
    page.press(&["Escape"])?;
    page.wait_until("!document.querySelector('[data-testid=search-dialogue-input]')")
}

/// One step back undoes one step forward, both during a beat's animation and after it.
fn steps(page: &mut Page) -> Result<()> {
    const BEAT: &str = "JSON.stringify(kraftscope.at().beat)";
    page.run("kraftscope.pause(); kraftscope.beat(2)", &[])?;
    let start = event(page)?;
    let first = page.js(BEAT)?;
    for has_ended in [false, true] {
        page.press(&["ArrowRight"])?;
        page.wait_until(&format!("{BEAT} !== {first}"))?;
        if has_ended {
            page.wait_until("kraftscope.at().event === kraftscope.at().beat.event")?;
            ensure!(event(page)? > start, "the next beat has not moved the cursor");
        }
        page.press(&["ArrowLeft"])?;
        page.wait_until(&format!("{BEAT} === {first} && kraftscope.view().event === {start}"))?;
    }
    Ok(())
}

/// The event at the cursor.
fn event(page: &Page) -> Result<f64> {
    page.js_number("kraftscope.view().event")
}

fn kills(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.press(&["2", "k"])?;
    page.wait_until("kraftscope.text().includes('crash broker-2')")?;
    page.press(&["r"])?;
    page.wait_until("kraftscope.text().includes('start broker-2')")
}

/// The focused element, and whether its focus is visible as an outline, a shadow or a stroke in the focus colour.
const FOCUSED: &str = "
    const element = document.activeElement;
    const probe = document.body.appendChild(document.createElement('i'));
    probe.style.color = 'var(--focus)';
    const colour = getComputedStyle(probe).color;
    probe.remove();
    const style = getComputedStyle(element);
    const stroked = [element, ...element.children].some((e) => getComputedStyle(e).stroke === colour);
    const shows = style.outlineStyle !== 'none' || style.boxShadow !== 'none' || stroked;
    const name = element.dataset.testid ?? element.getAttribute('aria-label') ?? element.textContent.slice(0, 30);
    return [shows || element === document.body, `${element.tagName} ${name}`];";

/// Twenty Tab presses reach at least ten different controls.
fn focus_is_seen(page: &mut Page) -> Result<()> {
    let mut seen = std::collections::BTreeSet::new();
    for _ in 0..20 {
        page.press(&["Tab"])?;
        let focused = page.run(FOCUSED, &[])?;
        ensure!(focused[0] == true, "the focus is not seen on {}", focused[1]);
        seen.insert(focused[1].to_string());
    }
    ensure!(seen.len() >= 10, "twenty tabs reached only {seen:?}");
    Ok(())
}

/// The number of Tab presses that is enough to reach any control in a lesson.
const MAX_TABS: usize = 40;

/// The test ID of the focused element.
const FOCUS: &str = "document.activeElement.dataset.testid ?? document.activeElement.id";

/// Presses Tab until this control has focus.
fn reach(page: &Page, id: &str) -> Result<()> {
    page.wait_until(&format!("document.querySelector('[data-testid={id}]')?.checkVisibility()"))?;
    for _ in 0..MAX_TABS {
        if page.js_text(FOCUS)? == id {
            return Ok(());
        }
        page.press(&["Tab"])?;
    }
    bail!("{MAX_TABS} tabs do not reach {id}")
}

fn enter(page: &Page, id: &str) -> Result<()> {
    reach(page, id)?;
    page.press(&["Enter"])
}

fn answers(page: &mut Page) -> Result<()> {
    page.open("#lesson=03-leader-dies&card=2")?;
    reach(page, "answer-0")?;
    // The first option's story waits for the last card.
    page.press(&["ArrowDown", "ArrowUp", "Enter"])?;
    page.wait_until(&format!("({FOCUS}) === 'lesson-skip'"))?;
    enter(page, "lesson-skip")?;
    page.wait_until(
        "aloud.textContent.includes(document.querySelector('[data-testid=explanation]')?.innerText.slice(2))",
    )?;
    enter(page, "lesson-next")?;
    page.wait_until("kraftscope.at().card === 3 && document.activeElement.id === 'card-heading'")
}

fn reaches_a_goal(page: &mut Page) -> Result<()> {
    page.open("#lesson=03-leader-dies&card=8")?;
    page.wait_until("document.querySelector('[data-testid=goal]')")?;
    page.press(&["1", "k", "2", "k", "+", "+", "+"])?;
    page.wait_until("document.querySelector('[data-testid=goal]').dataset.reached === 'true'")?;
    enter(page, "lesson-next")
}

fn solves(page: &mut Page) -> Result<()> {
    page.open("#challenge=02-another-leader")?;
    page.press(&["1", "k", "+", "+", "+"])?;
    play_past_deadline(page)?;
    page.wait_until("document.querySelector('.goal').dataset.reached === 'true'")
}

/// Continues at the stop before a timeout, and at one for messages on the wire if that comes first.
fn play_past_deadline(page: &Page) -> Result<()> {
    page.wait_until("document.querySelector('[data-testid=wait], [data-testid=let-arrive]')")?;
    if page.sees("let-arrive")? {
        page.press(&["Space"])?;
    }
    page.wait_until("document.querySelector('[data-testid=wait]')")?;
    page.press(&["Space"])
}

fn speaks(page: &mut Page) -> Result<()> {
    // The first line is the caption, and its reason follows.
    const SAID: &str = r"aloud.textContent.split('\n')[0].trim()";
    page.play_by_beats()?;
    page.run("kraftscope.pause()", &[])?;
    for _ in 0..3 {
        page.press(&["ArrowRight"])?;
        page.wait_until(&format!("{SAID} && {SAID} === kraftscope.at().beat?.text"))?;
        page.wait_until(&format!("{SAID} === document.querySelector('[data-testid=sentence]').textContent"))?;
    }
    page.observe(&format!("{SAID}.includes('lead') && kraftscope.at().beat?.kind === 'leader'"), || {
        page.press(&["1", "k", "Space"])?;
        play_past_deadline(page)
    })
}
