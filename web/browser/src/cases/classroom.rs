//! A class takes part in a presentation, and a teacher assembles a plan and drafts a lesson.
use super::plans::{NOTES, appears, open_plan, present_from, shows};
use super::{Case, Page, View, accessibility};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "in class, Q asks for a hosted copy and then shows the card's code", run: shows_a_code },
    Case { name: "in class, two votes are counted from either window and shown together", run: counts },
    Case { name: "in class, a wrong answer to a drill is carried out", run: carries_out },
    Case { name: "a plan takes a lesson and the sandbox's run, and keeps them in its link", run: assembles },
    Case { name: "a lesson is drafted from a run, and fits beside the editor", run: drafts },
    Case { name: "in class, axe finds nothing in the code and the counts", run: is_accessible },
];

fn shows_a_code(page: &mut Page) -> Result<()> {
    open_plan(page, "replication")?;
    present_from(page, "majority")?;
    page.press(&["q"])?;
    ensure!(page.text_of("code-advice")?.contains("Phones cannot reach"), "a local copy has no advice");
    page.type_into("code-address", "https://kafka.example/")?;
    page.press(&["Enter"])?;
    appears(page, "code-picture")?;
    let link = page.js_text("document.querySelector('[data-testid=code-picture]').dataset.link")?;
    ensure!(link == "https://kafka.example/#lesson=02-election&card=timers&lang=en", "the code opens {link}");
    // The margin is white, and the corner of the first finder pattern is black.
    for (offset, colour) in [(0, "255,255,255,255"), (4, "0,0,0,255")] {
        let pen = "document.querySelector('[data-testid=code-picture] canvas').getContext('2d')";
        page.wait_until(&format!("{pen}.getImageData({offset}, {offset}, 1, 1).data.join() === '{colour}'"))?;
    }
    page.press(&["PageDown"])?;
    ensure!(!page.sees("code")?, "the remote does not close the code");
    shows(page, "02-election:1")
}

fn counts(page: &mut Page) -> Result<()> {
    open_plan(page, "replication")?;
    present_from(page, "majority")?;
    page.press(&["n", "h", "1", "4", "Enter", "2", "5", "Tab", "9"])?;
    page.click("hands-again")?;
    page.wait_until(NOTES)?;
    let send = format!("{NOTES}.dispatchEvent(new KeyboardEvent('keydown', {{ key, bubbles: true }}))");
    page.run(&format!("for (const key of '3 5 40') {send}"), &[])?;
    page.wait_until("[...document.querySelectorAll('.hands input')].map(field => field.value).join() === '14,3,25,5,9,40'")?;
    page.press(&["Escape"])?;
    page.wait_until("document.querySelector('[data-testid=vote-3]').ariaChecked === 'true'")
}

fn carries_out(page: &mut Page) -> Result<()> {
    open_plan(page, "replication")?;
    page.select("plan-drill", "truncation-1")?;
    page.click("plan-add-drill")?;
    // This fixes the class's seed, because some wrong answers are harmless.
    page.run("Math.random = () => 0", &[])?;
    present_from(page, "drill-truncation-1")?;
    page.press(&["n", "h", "9", "PageDown", "PageDown"])?;
    appears(page, "override-mark")?;
    page.wait_until(&format!("{NOTES}?.querySelector('[data-testid=plan-drill-key]')"))?;
    page.click("override-back")?;
    page.wait_until("document.querySelector('[data-testid=drill-feedback][data-result=wrong]')")?;
    page.press(&["PageDown"])?;
    ensure!(page.text_of("plan-slide")?.contains("2 of 3"), "the class does not continue");
    Ok(())
}

fn crash_and_go_to_teach(page: &mut Page) -> Result<()> {
    page.look(View { width: 1280, height: 720, ..View::default() })?;
    page.open("#sandbox")?;
    page.run("kraftscope.act('crash broker-1')", &[])?;
    page.click("nav-teach")?;
    appears(page, "plan-first-class")
}

fn assembles(page: &mut Page) -> Result<()> {
    let has_steps =
        |count: usize| format!("document.querySelectorAll('.plan-steps > li').length === {count}");
    crash_and_go_to_teach(page)?;
    page.run("location.hash = 'plan=replication'", &[])?;
    appears(page, "plan-lesson")?;
    page.select("plan-lesson", "15-acks")?;
    page.type_into("plan-new-cards", "2-3")?;
    page.click("plan-add-lesson")?;
    page.wait_long_until(&has_steps(12))?;
    page.type_into("plan-new-title", "Our outage")?;
    page.click("plan-add-sandbox")?;
    page.wait_long_until(&has_steps(13))?;
    let link = page.js_text("location.href")?;
    page.forget(&page.js_text("location.origin")?)?;
    page.open_url(&link)?;
    page.wait_long_until(&has_steps(13))?;
    page.click_css("[data-testid^=plan-step-run] > summary")?;
    page.click_css("[data-testid^=plan-from-run]")?;
    ensure!(page.text_of("strip-title")? == "Our outage", "the run has lost its title");
    page.press(&["PageUp"])?;
    shows(page, "15-acks:3")
}

fn drafts(page: &mut Page) -> Result<()> {
    crash_and_go_to_teach(page)?;
    page.click("teach-draft")?;
    appears(page, "editor-text")?;
    for _ in 0..40 {
        if page.count(".narration .answer")? == 0 {
            page.click_css("#lesson-main")?;
        }
    }
    ensure!(page.count(".narration .answer")? >= 2, "the draft does not reach a question");
    page.wait_until(
        "[...document.querySelectorAll('.narration .answer, [data-testid=nav-teach]')].every(element => { \
            const box = element.getBoundingClientRect(); \
            return element.contains(document.elementFromPoint(box.right - 8, box.bottom - 4)) })",
    )
}

fn is_accessible(page: &mut Page) -> Result<()> {
    let screens = [
        ("the plan", "(await find('plan-step-majority')).firstElementChild.click()"),
        (
            "the counts",
            "await click('plan-from-majority'); await click('present-hands'); await click('hands-again')",
        ),
        ("the code", "await click('overlay-close'); await click('present-code'); await find('code')"),
    ];
    accessibility::look_at(page, "#plan=replication", &screens, View::default())
}
