//! On call: the list of incidents, a shift, its debrief, and an incident set as a task.
use super::{Case, Page, View, accessibility};
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "an incident is solved by keyboard, across a reload", run: by_keyboard },
    Case { name: "the debrief shows a moment, branches, and keeps the own run", run: debrief },
    Case { name: "damaged storage and an unknown incident do no harm", run: bad_input },
    Case { name: "an incident is set as a task, handed in and graded", run: as_a_task },
    Case { name: "the single file plays an incident", run: single_file },
    Case { name: "axe finds nothing on call", run: accessible },
];

const FIRST: &str = "#incident=01-missing-copies&seed=7";

pub(super) fn appears(page: &Page, id: &str) -> Result<()> {
    page.wait_long_until(&format!("document.querySelector('[data-testid={id}]')"))
}

fn has_entries(page: &Page, count: usize) -> Result<()> {
    page.wait_long_until(&format!(
        "document.querySelectorAll('[data-testid=oncall-entry]').length === {count}"
    ))
}

fn prompt_is(page: &Page, text: &str) -> Result<()> {
    page.wait_until(&format!("document.querySelector('[data-testid=oncall-input]').value === '{text}'"))
}

/// Types into whatever has the focus, then presses a key.
pub(super) fn type_keys(page: &Page, text: &str, key: &str) -> Result<()> {
    let letters: Vec<String> = text.chars().map(|letter| letter.to_string().replace(' ', "Space")).collect();
    page.press(&letters.iter().map(String::as_str).chain([key]).collect::<Vec<_>>())
}

/// Waits for the debrief and for its run to load.
fn revealed(page: &Page) -> Result<()> {
    appears(page, "oncall-debrief")?;
    page.wait_long_until("document.querySelector('.oc-run') && !document.querySelector('.notice.busy')")
}

fn give_up(page: &Page) -> Result<()> {
    page.click("oncall-give-up")?;
    page.click("oncall-give-up-yes")?;
    revealed(page)
}

/// Finds the failed disk in the first incident's terminal and replaces it, with the focus on the prompt.
fn replace_the_disk(page: &Page, entries: usize) -> Result<()> {
    type_keys(page, "metrics OfflineLogDirectoryCount", "Enter")?;
    has_entries(page, entries + 1)?;
    page.run("document.querySelector('[data-testid=oncall-section-cluster]').click()", &[])?;
    let broker = page.js_text(
        "document.querySelector('[data-testid=chart-OfflineLogDirectoryCount] ul').textContent.match(/(broker-\\d) 1/)[1]",
    )?;
    type_keys(page, "mach", "Tab")?;
    prompt_is(page, "machine ")?;
    type_keys(page, "replace-d", "Tab")?;
    prompt_is(page, "machine replace-disk ")?;
    type_keys(page, &format!("{broker} /data2"), "Enter")?;
    type_keys(page, "wait 15m", "Enter")?;
    revealed(page)
}

fn by_keyboard(page: &mut Page) -> Result<()> {
    page.open(FIRST)?;
    appears(page, "oncall-shift")?;
    ensure!(page.count(".stage")? == 0, "the stage is not covered");
    type_keys(page, "changes", "Enter")?;
    has_entries(page, 1)?;
    let clock = page.text_of("oncall-clock")?;
    page.reload()?;
    has_entries(page, 1)?;
    ensure!(page.text_of("oncall-clock")? == clock, "the reload moved the clock from {clock}");
    page.press(&["ArrowUp"])?;
    prompt_is(page, "changes")?;
    page.press(&["ArrowDown", "Tab"])?;
    page.wait_until("document.activeElement.dataset.testid === 'oncall-complete'")?;
    page.press(&["Shift+Tab"])?;
    replace_the_disk(page, 1)?;
    let outcome = page.text_of("oncall-outcome")?;
    ensure!(outcome.contains("Solved"), "{outcome}");
    page.click("oncall-list")?;
    appears(page, "incident-01-missing-copies")?;
    let card = page.text_of("incident-01-missing-copies")?;
    ensure!(card.contains("Solved"), "{card}");
    Ok(())
}

fn debrief(page: &mut Page) -> Result<()> {
    page.js("kraftscope.pause(), kraftscope.act('crash broker-2')")?;
    let own = page.js_text("kraftscope.digest()")?;
    page.click("practice-incidents")?;
    appears(page, "oncall-incidents")?;
    page.click("incident-01-missing-copies")?;
    appears(page, "oncall-shift")?;
    type_keys(page, "changes", "Enter")?;
    type_keys(page, "machine restart broker-1", "Enter")?;
    has_entries(page, 2)?;
    give_up(page)?;
    let cause = page.js_number("kraftscope.at().event")?;
    page.click_css("[data-testid=oncall-decision] .oc-moment")?;
    let decision = page.js_number("kraftscope.at().event")?;
    ensure!(0.0 < cause && cause < decision, "the cause is at event {cause}, the decision at {decision}");
    page.press(&["ArrowRight"])?;
    page.wait_until(&format!("kraftscope.at().beat && kraftscope.at().event > {decision}"))?;
    page.click("oncall-branch-decision")?;
    has_entries(page, 1)?;
    ensure!(page.count(".stage")? == 0, "the stage is not covered again");
    page.click("oncall-list")?;
    page.click("nav-sandbox")?;
    ensure!(page.js_text("kraftscope.digest()")? == own, "the user's own run has changed");
    Ok(())
}

fn bad_input(page: &mut Page) -> Result<()> {
    let damaged = [
        ("01-missing-copies", r#"{"format":1,"progress":{"seed":7,"commands":[1]},"best":3}"#),
        ("02-stalled-invoices", "{"),
        ("03-running-out", r#"{"format":9}"#),
    ];
    for (name, text) in damaged {
        page.run(
            "localStorage.setItem(`kraftscope.oncall.${arguments[0]}`, arguments[1])",
            &[json!(name), json!(text)],
        )?;
    }
    page.open("#incident=99-nothing")?;
    appears(page, "notice")?;
    page.click("incident-01-missing-copies")?;
    appears(page, "oncall-shift")?;
    page.type_into("oncall-input", "echo '<b id=marked>'")?;
    page.press(&["Enter"])?;
    has_entries(page, 1)?;
    ensure!(page.count("#marked")? == 0, "a command became markup");
    Ok(())
}

fn as_a_task(page: &mut Page) -> Result<()> {
    let value = |page: &Page, id: &str| {
        appears(page, id)?;
        page.js_text(&format!("document.querySelector('[data-testid={id}]').value"))
    };
    page.click("course-task")?;
    page.click("set-kind-incident")?;
    page.click("set-incident-01-missing-copies")?;
    page.click("set-add")?;
    page.type_into("set-asked", "What broke?")?;
    page.click("set-make")?;
    let task = value(page, "set-link")?;
    page.open_url(&task)?;
    appears(page, "task-words")?;
    replace_the_disk(page, 0)?;
    page.type_into("task-words-field", "A disk.")?;
    page.type_into("task-who", "Anna")?;
    page.click("task-hand-in")?;
    let answer = value(page, "answer-link")?;
    page.open_url(&answer)?;
    appears(page, "answers-row")?;
    let row = page.text_of("answers-row")?;
    ensure!(["Anna", "yes", "A disk."].iter().all(|cell| row.contains(cell)), "{row}");
    Ok(())
}

fn single_file(page: &mut Page) -> Result<()> {
    page.open_single_file_with(FIRST)?;
    appears(page, "oncall-shift")?;
    give_up(page)
}

fn accessible(page: &mut Page) -> Result<()> {
    let screens = [
        ("list", "await find('oncall-incidents')"),
        (
            "shift",
            "(await find('incident-01-missing-copies')).click(); (await find('oncall-log-broker-1')).click(); await find('oncall-entry')",
        ),
        (
            "debrief",
            "(await find('oncall-give-up')).click(); (await find('oncall-give-up-yes')).click(); await find('oncall-debrief')",
        ),
    ];
    accessibility::look_at(page, "#incidents", &screens, View::default())
}
