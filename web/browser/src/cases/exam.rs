//! An exam on paper.
use super::tasks::appears;
use super::{Case, Page, View, accessibility};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "the versions and their key are printed without the form", run: prints },
    Case { name: "axe finds nothing in an exam", run: is_accessible },
];

fn create(page: &Page, versions: &str) -> Result<()> {
    page.click("exam-versions")?;
    page.select_all()?;
    page.press(&[versions, "Enter"])
}

fn prints(page: &mut Page) -> Result<()> {
    page.click("nav-teach")?;
    appears(page, "plan-first-class")?;
    page.click("teach-exam")?;
    create(page, "9")?;
    page.wait_until("document.querySelector('[data-testid=exam-error]').innerText.includes('from 1 to 8')")?;
    create(page, "3")?;
    appears(page, "exam-print")?;
    let counts = [
        page.count(".exam-question")?,
        page.count(".exam-answer")?,
        page.count(".exam-sheet [data-state=key]")?,
    ];
    ensure!(counts == [36, 36, 0], "questions, answers and marked figures: {counts:?}");
    page.select("exam-show", "B")?;
    page.run("window.print = () => { window.printed = true }", &[])?;
    page.click("exam-print")?;
    page.wait_until("window.printed")?;
    page.print_media(true)?;
    let text = page.js_text("document.querySelector('main').innerText")?;
    page.print_media(false)?;
    ensure!(text.contains("Student ID") && text.contains("B12."), "version B is incomplete: {text}");
    ensure!(text.contains("Check code"), "nothing ties the sheet to its key");
    for hidden in ["ELR", "lesson", "A1.", "Answer key", "Seed", "seed", "Print"] {
        ensure!(!text.contains(hidden), "the student's sheet has '{hidden}'");
    }
    Ok(())
}

fn is_accessible(page: &mut Page) -> Result<()> {
    let screens = [("the form and the sheets", "await click('exam-create'); await find('exam-key')")];
    accessibility::look_at(page, "#exam", &screens, View::default())
}
