//! Teaching plans: prepared on one page, and taught with a remote.
use super::{Case, Page, View, accessibility};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a remote alone presents the 45-minute class, up to the homework's code", run: teaches },
    Case { name: "a plan is edited, shared as a link and taught with its new topic", run: edits },
    Case { name: "a class continues after Escape and after a reload, and keeps its clock", run: continues },
    Case { name: "the remote and the speaker window keep working in an incident", run: passes_an_incident },
    Case { name: "an added drill is put to the room, and only the speaker has its answer", run: drills },
    Case { name: "a typed answer to a drill is judged, and played with every broker in view", run: types },
    Case { name: "a lecturer's own plan is written, rehearsed, kept, presented and printed", run: builds },
    Case { name: "a lesson in a plan shows headlines, and T its text", run: shows_headlines },
    Case { name: "Back leads from a class to its plan, and Forward into the class", run: goes_back },
    Case { name: "the first class opens with one click", run: opens_first_class },
    Case { name: "a lecturer's own question is put to the vote, and then answered", run: holds_a_vote },
    Case { name: "a wrong plan or topic name is reported", run: rejects },
    Case { name: "axe finds nothing in a plan and its slides", run: is_accessible },
];

pub(super) const NOTES: &str = "open('', 'kraftscope-notes').document.querySelector('[data-testid=notes]')";
const SLIDE: &str = "document.querySelector('[data-testid=plan-slide]')";
/// What the audience sees: a slide's kind, a lesson's name and card, or `challenge`.
const SHOWN: &str = "document.querySelector('[data-testid=plan-slide]') \
    ? document.querySelector('[data-testid=plan-slide]').dataset.show \
    : kraftscope.at().lesson ? `${kraftscope.at().lesson}:${kraftscope.at().card}` : 'challenge'";
/// An upper bound on the key presses of the 45-minute class.
const MAX_PRESSES: usize = 400;

/// Waits until the element is visible. The editor has hidden buttons.
pub(super) fn appears(page: &Page, id: &str) -> Result<()> {
    page.wait_long_until(&format!("document.querySelector('[data-testid={id}]')?.checkVisibility()"))
}

pub(super) fn open_plan(page: &mut Page, name: &str) -> Result<()> {
    page.look(View { width: 1024, height: 768, ..View::default() })?;
    page.open(&format!("#plan={name}"))?;
    appears(page, "plan-present")
}

pub(super) fn present_from(page: &Page, step: &str) -> Result<()> {
    if page.count(&format!("[data-testid=plan-step-{step}][open]"))? == 0 {
        page.click_css(&format!("[data-testid=plan-step-{step}] > summary"))?;
    }
    page.click(&format!("plan-from-{step}"))
}

pub(super) fn shows(page: &Page, what: &str) -> Result<()> {
    page.wait_until(&format!("({SHOWN}) === '{what}'"))
}

fn notes_have(page: &Page, text: &str) -> Result<()> {
    page.wait_until(&format!("{NOTES}?.innerText.includes('{text}')"))
}

fn goes_back(page: &mut Page) -> Result<()> {
    open_plan(page, "replication")?;
    page.click("plan-present")?;
    appears(page, "plan-slide")?;
    page.run("history.back()", &[])?;
    appears(page, "plan-present")?;
    page.run("history.forward()", &[])?;
    appears(page, "plan-slide")
}

fn teaches(page: &mut Page) -> Result<()> {
    page.click("nav-teach")?;
    appears(page, "plan-first-class")?;
    page.click("plan-first-class")?;
    appears(page, "plan-present-notes")?;
    page.click("plan-present-notes")?;
    shows(page, "title")?;
    notes_have(page, "The clock starts")?;
    let mut seen = Vec::new();
    for _ in 0..MAX_PRESSES {
        page.press(&["PageDown"])?;
        seen.push(page.js_text(SHOWN)?);
        if seen.last().is_some_and(|shown| shown == "homework") {
            break;
        }
    }
    seen.retain(|shown| !shown.is_empty() && shown != "title");
    seen.dedup();
    let cards = |first: u8, last: u8| (first..=last).map(|card| format!("own:{card} ")).collect::<String>();
    let steps = [cards(1, 2), cards(3, 16), cards(17, 17)].join("question ");
    let planned = format!("question {steps}question summary homework");
    let seen = seen.join(" ");
    ensure!(seen == planned, "the class saw: {seen}");
    page.wait_long_until("document.querySelector('[data-testid=plan-code] canvas')")?;
    ensure!(page.text_of("plan-link")?.contains("#task="), "the last slide has no link to the homework");
    page.wait_long_until(&format!("{SLIDE}.innerText.includes('Where is the high watermark?')"))?;
    notes_have(page, "minutes 43–45 of 45")?;
    notes_have(page, "min ahead")
}

fn edits(page: &mut Page) -> Result<()> {
    open_plan(page, "replication")?;
    for id in [
        "plan-include-opening",
        "plan-include-replicas",
        "plan-include-isr",
        "plan-include-challenge",
        "plan-include-review",
        "plan-up-isr",
        "plan-up-isr",
    ] {
        page.click(id)?;
    }
    page.click("plan-topic")?;
    page.select_all()?;
    page.press(&["g", "r", "a", "d", "e", "s"])?;
    // The click must wait until the new name has been checked.
    page.click("plan-present")?;
    page.wait_long_until(SLIDE)?;
    let link = page.js_text("location.href")?;
    page.forget(&page.js_text("location.origin")?)?;
    page.look(View { language: "zh-CN", ..View::default() })?;
    page.open_url(&format!("{link}&lang=zh"))?;
    appears(page, "plan-total")?;
    ensure!(page.text_of("plan-total")? == "43 分钟", "the link lost the edits: {link}");
    page.click("plan-present")?;
    shows(page, "title")?;
    ensure!(
        page.js_text(&format!("{SLIDE}.querySelector('li').innerText"))? == "同步副本",
        "the order was lost"
    );
    page.press(&["PageDown"])?;
    page.wait_until("kraftscope.at().scene === 'partition grades-0'")?;
    page.press(&["Escape"])?;
    appears(page, "plan-continue")?;
    present_from(page, "challenge")?;
    shows(page, "challenge")?;
    let mut presses = 0;
    while page.js("kraftscope.at().reached")? != true {
        ensure!(presses < MAX_PRESSES, "the solution does not reach the goal");
        page.press(&["PageDown"])?;
        presses += 1;
    }
    ensure!(presses > 3, "the solution took only {presses} presses");
    ensure!(page.js("kraftscope.text().includes('orders')")? == false, "the challenge kept its topic");
    page.press(&["Escape"])?;
    appears(page, "plan-reset")?;
    page.click("plan-reset")?;
    page.wait_long_until("document.querySelector('[data-testid=plan-total]')?.innerText === '45 分钟'")?;
    page.click("to-teach")?;
    appears(page, "plan-elections")
}

fn continues(page: &mut Page) -> Result<()> {
    open_plan(page, "elections")?;
    present_from(page, "votes")?;
    shows(page, "02-election:6")?;
    page.press(&["n"])?;
    notes_have(page, "Compare the lengths")?;
    notes_have(page, "On schedule")?;
    page.run("const now = Date.now; Date.now = () => now() + 10 * 60_000", &[])?;
    notes_have(page, "3 min behind")?;
    page.press(&["Escape"])?;
    appears(page, "plan-continue")?;
    page.click("plan-continue")?;
    notes_have(page, "3 min behind")?;
    page.press(&["Escape"])?;
    appears(page, "plan-continue")?;
    page.press(&["F5"])?;
    appears(page, "strip")?;
    page.reload()?;
    appears(page, "strip")?;
    shows(page, "02-election:6")?;
    page.press(&["PageUp"])?;
    shows(page, "question")
}

fn passes_an_incident(page: &mut Page) -> Result<()> {
    open_plan(page, "operations")?;
    present_from(page, "missing-copies")?;
    shows(page, "incident")?;
    ensure!(page.text_of("plan-link")?.contains("#incident=01-missing-copies&seed="), "no link to join");
    page.press(&["n", "PageDown"])?;
    page.wait_long_until("document.activeElement.matches('.oc-host :is(input, textarea)')")?;
    notes_have(page, "replace-disk")?;
    page.press(&["PageDown"])?;
    shows(page, "question")?;
    page.press(&["PageDown"])?;
    shows(page, "30-racks:1")
}

fn drills(page: &mut Page) -> Result<()> {
    open_plan(page, "replication")?;
    page.select("plan-drill", "vote-2")?;
    page.click("plan-add-drill")?;
    present_from(page, "drill-vote-2")?;
    shows(page, "drill")?;
    page.press(&["n"])?;
    page.wait_until(&format!("{NOTES}?.querySelector('[data-testid=plan-drill-key]')"))?;
    ensure!(page.count("[data-testid=drill-feedback][data-result]")? == 0, "the room sees the answer");
    let grants = page.js(&format!("{NOTES}.innerText.includes('Grant the vote')"))? == true;
    page.click(if grants { "drill-choice-yes" } else { "drill-choice-no" })?;
    page.wait_until("document.querySelector('[data-testid=drill-feedback][data-result]')")?;
    page.press(&["PageDown"])?;
    page.wait_until("document.querySelector('[data-testid=override-strip] [data-testid=sentence]')")?;
    ensure!(page.count("[data-testid=override-mark]")? == 0, "Kafka's own answer is marked as a what-if");
    page.click("override-back")?;
    page.wait_until("document.querySelector('[data-testid=drill-feedback][data-result]')")?;
    page.press(&["PageDown"; 4])?;
    page.wait_until(&format!(
        "{SLIDE}.innerText.includes('3 of 3') && {SLIDE}.querySelector('[data-result=unanswered]')"
    ))?;
    page.press(&["PageDown"])?;
    shows(page, "summary")
}

fn types(page: &mut Page) -> Result<()> {
    open_plan(page, "replication")?;
    page.select("plan-drill", "high-watermark-3")?;
    page.click("plan-add-drill")?;
    page.run("Math.random = () => 0", &[])?;
    present_from(page, "drill-high-watermark-3")?;
    shows(page, "drill")?;
    ensure!(page.count("[data-commit=uncommitted]")? > 0, "every record is drawn as committed");
    let lowest = page.js_text("document.querySelector('.drill-gap').textContent")?;
    page.press(&[&lowest])?;
    page.wait_until("document.querySelector('.drill-gap').dataset.state === 'selected'")?;
    ensure!(!page.sees("drill-feedback")?, "the key has revealed the answer");
    page.press(&["PageDown"])?;
    page.wait_until("document.querySelector('[data-testid=drill-feedback][data-result=wrong]')")?;
    page.press(&["PageDown"])?;
    appears(page, "override-mark")?;
    let scene = "document.querySelector('[data-testid=scene]')";
    page.wait_until(&format!(
        "{scene}.textContent.includes('Broker') && {scene}.scrollHeight <= {scene}.clientHeight + 1"
    ))
}

fn builds(page: &mut Page) -> Result<()> {
    const MARKUP: &str = "<i>a</i>";
    open_plan(page, "blank")?;
    page.type_into("plan-title", "Week 3")?;
    page.click("plan-add-text")?;
    page.type_into("plan-line-text-1", MARKUP)?;
    page.click("plan-rehearse")?;
    appears(page, "rehearsal")?;
    page.press(&["f", "1", "k", "PageDown", "PageDown"])?;
    page.click("rehearsal-add")?;
    page.wait_long_until("document.activeElement.id.startsWith('plan-heading-shown')")?;
    page.click("to-teach")?;
    page.reload()?;
    appears(page, "plan-blank")?;
    page.click_css("[data-testid^=plan-blank-]")?;
    appears(page, "plan-handout")?;
    page.run("window.print = () => { window.printed = true }", &[])?;
    page.click("plan-handout")?;
    page.wait_long_until("window.printed")?;
    ensure!(page.count("#paper img")? == 1 && page.count("#paper i")? == 0, "the handout is wrong");
    page.click("plan-present")?;
    ensure!(page.text_of("plan-slide")?.contains("Week 3"), "the title is lost");
    page.press(&["PageDown"])?;
    page.wait_until(&format!("{SLIDE}.innerText.includes('{MARKUP}')"))?;
    page.press(&["PageDown", "PageDown"])?;
    page.wait_until("/roker 1/.test(document.querySelector('[data-testid=sentence]')?.innerText)")?;
    page.press(&["End", "PageDown"])?;
    shows(page, "summary")
}

fn shows_headlines(page: &mut Page) -> Result<()> {
    const HAS_PREMISE: &str = "document.querySelector('.strip-words').innerText.includes('checkout')";
    page.open("#plan=replication")?;
    appears(page, "plan-present")?;
    page.click("plan-present")?;
    page.wait_long_until(SLIDE)?;
    page.press(&["n", "PageDown", "PageDown"])?;
    notes_have(page, "checkout")?;
    ensure!(page.js(HAS_PREMISE)? == false, "the room sees the paragraph");
    page.press(&["t"])?;
    page.wait_until(HAS_PREMISE)?;
    page.press(&["t", "PageDown", "PageDown", "PageDown", "PageDown", "PageDown"])?;
    appears(page, "strip-headline")?;
    appears(page, "present-why")?;
    page.press(&["?"])?;
    let help = "document.querySelector('[data-testid=help]')";
    page.wait_until(&format!("{help} && {help}.scrollWidth <= {help}.clientWidth"))
}

fn opens_first_class(page: &mut Page) -> Result<()> {
    page.click("nav-teach")?;
    page.click("teach-first")?;
    page.wait_long_until(SLIDE)?;
    page.press(&["PageDown", "PageDown"])?;
    shows(page, "own:1")
}

fn holds_a_vote(page: &mut Page) -> Result<()> {
    open_plan(page, "blank")?;
    page.click("plan-add-text")?;
    page.type_into("plan-question-text-1", "Who leads?")?;
    appears(page, "plan-choice-text-1")?;
    page.type_into("plan-choice-text-1", "Broker 1\nBroker 2")?;
    appears(page, "plan-right-text-1")?;
    page.select("plan-right-text-1", "2")?;
    page.click("plan-present")?;
    page.wait_long_until(SLIDE)?;
    page.press(&["PageDown"])?;
    page.wait_until(&format!("{SLIDE}.querySelectorAll('.strip-answer').length === 2"))?;
    ensure!(page.count(".strip-answer[data-verdict=right]")? == 0, "the room sees the answer");
    page.press(&["PageDown"])?;
    page.wait_until(
        "document.querySelector('.strip-answer[data-verdict=right]')?.innerText.includes('Broker 2')",
    )
}

fn rejects(page: &mut Page) -> Result<()> {
    page.open("#plans")?;
    appears(page, "plan-elections")?;
    page.open("#plan=nothing")?;
    appears(page, "plan-wrong")?;
    page.click("plan-operations")?;
    appears(page, "plan-topic")?;
    for (keys, reason) in
        [(&["1", "x"][..], "Start with a letter"), (&["a", "u", "d", "i", "t"], "already uses")]
    {
        page.click("plan-topic")?;
        page.select_all()?;
        page.press(keys)?;
        page.click("plan-present")?;
        page.wait_long_until(&format!("document.querySelector('main').innerText.includes('{reason}')"))?;
    }
    ensure!(page.js_text("location.hash")? == "#plan=operations", "a wrong name reached the link");
    Ok(())
}

fn is_accessible(page: &mut Page) -> Result<()> {
    let screens = [
        ("the editor", "await click('plan-first-class'); await find('plan-present')"),
        ("the notes", "(await find('plan-step-homework')).firstElementChild.click()"),
        ("the summary", "await click('plan-from-homework'); await find('plan-slide')"),
        ("the homework", "await click('present-onward'); await find('plan-code')"),
    ];
    accessibility::look_at(page, "#plans", &screens, View::default())
}
