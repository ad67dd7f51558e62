//! Homework: a list of items is set, worked through, handed in, and graded into a gradebook.
use super::tasks::{self, appears, made, value};
use super::{Case, Page, View, accessibility, export, labs, lessons, scenes, storage};
use anyhow::{Context, Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "the form adds, reorders and removes items, and edits an existing task", run: sets },
    Case { name: "every kind of item is worked through across reloads and graded", run: goes_round },
    Case {
        name: "each student gets other drill questions, and the table shows what was missed",
        run: drills,
    },
    Case { name: "the gradebook comes back with the grades, and scores survive a reload", run: fills },
    Case { name: "Moodle's files list each student once, and a missing maximum is asked for", run: asks },
    Case { name: "a doubtful column is asked for, and every member of a group is graded", run: groups },
    Case { name: "a lesson is no longer homework after the homework is left", run: leaves },
    Case { name: "axe finds nothing in homework", run: accessible },
];

const TASK: &str = "task 3\ntitle Replication\nsay Due on <b>Friday</b>.\nenter name\n\
    ? Who elects?\n- [x] The controller\n- [ ] The brokers\n? Why?\nitem lesson 04-isr\n\
    item challenge 02-another-leader\nitem lab high-watermark\nitem incident 09-flapping\n";

/// The commands that solve the incident.
pub(super) const FLAPPING_FIX: [&str; 2] = ["app stop fleet-agent", "wait 30m"];

fn fragment() -> String {
    tasks::fragment(TASK)
}

fn shows(page: &Page, id: &str, text: &str) -> Result<()> {
    let content = format!("document.querySelector('[data-testid={id}]')?.textContent");
    page.wait_long_until(&format!("{content}?.includes({})", json!(text)))
}

fn open(page: &mut Page) -> Result<()> {
    page.open(&fragment())?;
    appears(page, "homework-progress")
}

fn sets(page: &mut Page) -> Result<()> {
    lessons::open(page, "04-isr")?;
    page.click("more-share")?;
    page.click("share-task")?;
    appears(page, "set-item")?;
    for (kind, name) in
        [("challenge", "02-another-leader"), ("lab", "vote"), ("incident", "01-missing-copies")]
    {
        page.click(&format!("set-kind-{kind}"))?;
        page.click(&format!("set-{kind}-{name}"))?;
    }
    page.click("set-down-0")?;
    // The focus follows the item.
    page.press(&["Enter"])?;
    page.click("set-remove-0")?;
    let link = made(page)?;
    let text = page.js_text("JSON.parse(localStorage.getItem('kraftscope.tasks'))[0]")?;
    let items = "\nitem lab vote\nitem lesson 04-isr\nitem incident 01-missing-copies\n";
    ensure!(text.starts_with("task 5\n") && text.contains(items), "{text}");
    page.open_url(&link)?;
    shows(page, "homework-progress", "0 of 3 done")?;

    tasks::edit(page, TASK)?;
    made(page)?;
    let text = page.js_text("JSON.parse(localStorage.getItem('kraftscope.tasks'))[0]")?;
    ensure!(text.starts_with(&TASK.replace("task 3", "task 5")), "the form changed the task: {text}");
    Ok(())
}

/// Picks the first option of every question, and reaches the goal.
fn take_lesson(page: &mut Page) -> Result<()> {
    const SOLUTION: &str =
        "kraftscope.act('cut broker-1 broker-2'); kraftscope.act('send producer-1 orders-0 - 1');
        kraftscope.until('isr orders-0 lacks broker-2')";
    while !page.sees("lesson-homework")? {
        let controls = page.js_number(scenes::CONTROLS)?;
        ensure!(controls <= 10.0 && !page.sees("solve")?, "{controls} controls, or a solution");
        let seen = page.js(&format!("[{}, {}]", lessons::STATE, lessons::NEXT))?;
        let press = match seen[1]["button"].as_str().context("no button leads on")? {
            "solve" => SOLUTION.to_owned(),
            button => format!("document.querySelector('[data-testid={button}]')?.click()"),
        };
        page.run(&press, &[])?;
        page.wait_until(&format!("({}) !== {}", lessons::STATE, seen[0]))?;
    }
    Ok(())
}

fn solve_challenge(page: &Page) -> Result<()> {
    page.click("item-challenge-02-another-leader")?;
    appears(page, "challenge")?;
    page.run("kraftscope.act('crash broker-1'); kraftscope.until('leader orders-0 = broker-2')", &[])?;
    page.wait_until("document.querySelector('[data-testid=challenge]').dataset.solved === 'true'")?;
    page.click("to-homework")?;
    shows(page, "item-challenge-02-another-leader", "5 of 5 points")
}

fn hand_in(page: &Page, who: &str) -> Result<String> {
    page.type_into("task-who", who)?;
    page.click("task-hand-in")?;
    appears(page, "answer-link")?;
    value(page, "answer-link")
}

/// Opens the drill, and answers yes this many times. Returns the number of right answers.
fn answer_yes(page: &Page, times: usize) -> Result<u64> {
    appears(page, "item-drill-vote-2")?;
    page.click("item-drill-vote-2")?;
    let mut right = 0;
    for _ in 0..times {
        page.wait_long_until("!document.querySelector('[data-testid=drill-next]')")?;
        appears(page, "drill-choice-yes")?;
        page.click("drill-choice-yes")?;
        appears(page, "drill-next")?;
        right += page.count("[data-testid=drill-feedback][data-result=right]")?;
        page.click("drill-next")?;
    }
    page.click("to-homework")?;
    Ok(right)
}

fn drills(page: &mut Page) -> Result<()> {
    page.open("#assign")?;
    appears(page, "set-kind-drill")?;
    page.click("set-kind-drill")?;
    page.click("set-drill-vote-2")?;
    let link = made(page)?;
    page.open_url(&link)?;
    let mut anna = answer_yes(page, 2)?;
    shows(page, "item-drill-vote-2", "2 of 5 answered")?;
    page.open_url(&link)?;
    anna += answer_yes(page, 3)?;
    shows(page, "homework-progress", &format!("1 of 1 done{anna} of 5 points"))?;
    let first = hand_in(page, "Anna")?;
    page.click("task-erase")?;
    page.click("homework-erase")?;
    let ben = answer_yes(page, 5)?;
    page.open_url(&hand_in(page, "Ben")?)?;
    shows(page, "answers-row", &format!("Benyes{ben}"))?;
    page.type_into("answers-paste", &first)?;
    page.click("answers-check")?;
    shows(page, "answers-missed", &format!("({} of 10)", 10 - anna - ben))?;
    let table = page.text_of("answers-table")?;
    ensure!(!table.contains("the same") && !table.contains("confirm"), "{table}");
    Ok(())
}

fn goes_round(page: &mut Page) -> Result<()> {
    open(page)?;
    ensure!(page.text_of("task-words")?.contains("<b>Friday</b>"), "the instructions became HTML");
    solve_challenge(page)?;
    // The item that was open has the focus, and the lesson is above it.
    page.press(&["Shift+Tab", "Enter"])?;
    shows(page, "to-homework", "1/6")?;
    page.wait_until("JSON.parse(sessionStorage['kraftscope.frames'] ?? null)?.place.frames[0]?.activity.state.chapter === '04-isr'")?;
    page.reload()?;
    shows(page, "to-homework", "1/6")?;
    take_lesson(page)?;
    page.click("lesson-homework")?;
    shows(page, "item-lesson-04-isr", "2 of 5 points")?;

    page.click("item-incident-09-flapping")?;
    appears(page, "oncall-input")?;
    for command in FLAPPING_FIX {
        page.type_into("oncall-input", command)?;
        page.press(&["Enter"])?;
    }
    shows(page, "to-homework", "3/6")?;
    page.wait_long_until("!document.querySelector('.notice.busy')")?;
    page.click("oncall-homework")?;
    page.click("item-lab-high-watermark")?;
    labs::listen(page)?;
    ensure!(!labs::check(page, "0")?, "a rule that never commits passed");
    page.click("to-homework")?;
    shows(page, "item-lab-high-watermark", "not solved yet")?;

    page.click("answer-0")?;
    page.click("answer-1")?;
    page.reload()?;
    shows(page, "homework-progress", "4 of 6 done13 of 21 points")?;
    let answer = hand_in(page, "Anna")?;
    page.open_url(&answer)?;
    appears(page, "answers-paste")?;
    page.type_into("answers-paste", &fragment())?;
    page.click("answers-check")?;
    shows(page, "answers-row", "Annano13")?;
    shows(page, "answers-row", "2505unfinished: Where is the high watermark?")?;

    page.open(&fragment())?;
    appears(page, "item-lab-high-watermark")?;
    page.click("item-lab-high-watermark")?;
    // The last rule is checked again when the lab opens.
    appears(page, "lab-verdict")?;
    labs::listen(page)?;
    ensure!(labs::check(page, labs::RIGHT)?, "Kafka's rule failed");
    shows(page, "to-homework", "5/6")?;
    page.click("lab-next")?;
    appears(page, "task-who")?;
    page.open_url(&hand_in(page, "")?)?;
    appears(page, "answers-paste")?;
    page.type_into("answers-paste", &fragment())?;
    page.click("answers-check")?;
    shows(page, "answers-table", "Annayes18")?;

    // The next student on this computer must not inherit the rule.
    open(page)?;
    page.click("task-erase")?;
    page.click("homework-erase")?;
    page.click("item-lab-high-watermark")?;
    page.wait_long_until("document.querySelector('[data-testid=lab-rule]')?.value === 'leader.logEnd'")
}

const CANVAS: &str = "Student,ID,Section,Essay (1),Replication (2),Current Score\r\n    Points Possible,,,5.00,44.00,(read only)\r\n\
    \"Schmidt, Anna\",11,A,4.00,,80.00\r\n\"Ito, Ben\",12,A,,,\r\n\"Kaya, Cem\",13,A,,,\r\n";

fn fills(page: &mut Page) -> Result<()> {
    open(page)?;
    solve_challenge(page)?;
    page.type_into("task-words-field", "=1+1 <b>x</b>")?;
    let anna = hand_in(page, "Someone Else")?;
    page.click("task-erase")?;
    page.click("homework-erase")?;
    shows(page, "homework-progress", "0 of 6 done")?;
    page.click("answer-0")?;
    let ben = hand_in(page, "Benny")?;

    let files = [
        ("task.txt", TASK),
        ("schmidtanna_11_5_answer.txt", &anna),
        ("mail.txt", &ben),
        ("Grades.csv", CANVAS),
    ];
    let files: Result<Vec<_>> =
        files.iter().map(|(name, text)| storage::file(name, text.as_bytes())).collect();
    page.drop_files(&files?)?;
    shows(page, "gradebook", "Schmidt, Anna submitted as “Someone Else”")?;
    shows(page, "gradebook", "“Benny” could not be matched")?;
    page.select("gradebook-assign-1-0", "Ito, Ben")?;
    page.click("answers-score")?;
    ensure!(page.text_of("answers-replies")?.contains("=1+1 <b>x</b>"), "the reply became HTML");
    page.click("answers-score-50")?;
    shows(page, "gradebook-count", "2 of 3")?;

    page.reload()?;
    shows(page, "gradebook-count", "2 of 3")?;
    export::catch(page)?;
    page.click("gradebook-save")?;
    let (name, bytes) = export::caught(page)?;
    let expected = CANVAS.replace("4.00,,", "4.00,11,").replace("12,A,,,", "12,A,,2,");
    let sheet = String::from_utf8(bytes)?;
    ensure!(name == "Grades-graded.csv" && sheet == expected, "{name}: {sheet}");
    Ok(())
}

fn asks(page: &mut Page) -> Result<()> {
    let folder = xtask::shell::root().join("cli/tests/moodle");
    page.drop_files(
        &["task.txt", "submissions.zip", "worksheet.csv", "grade-export.csv"].map(|name| folder.join(name)),
    )?;
    shows(page, "gradebook-question", "does not state this column's maximum")?;
    let state = page.js("[document.querySelectorAll('tr.line').length, document.querySelector('[data-testid=gradebook-save]').disabled]")?;
    ensure!(
        state == json!([3, true]) && value(page, "gradebook-max")?.is_empty(),
        "rows, and no saving: {state}"
    );
    export::catch(page)?;
    page.type_into("gradebook-max", "100")?;
    // Saving is disabled until the worker has scaled the grades.
    shows(page, "gradebook-count", "3 of 3 students graded · 21 points give the grade 100")?;
    page.click("gradebook-save")?;
    let sheet = String::from_utf8(export::caught(page)?.1)?;
    ensure!(sheet.contains("anna@example.com,90.48,") && sheet.contains("wei@example.com,23.81,"), "{sheet}");
    Ok(())
}

fn groups(page: &mut Page) -> Result<()> {
    let folder = xtask::shell::root().join("cli/tests/moodle");
    page.drop_files(
        &["task.txt", "submissions-groups.zip", "worksheet-groups.csv"].map(|name| folder.join(name)),
    )?;
    shows(page, "gradebook-count", "4 of 6 students graded")?;
    shows(page, "gradebook-target", "the column “Grade”")?;
    shows(page, "gradebook", "“Team A” counts for Anna Schmidt; Member A2")?;

    let sheet = "Name,Kafka homework 1,Resit\nAnna Schmidt,,\nBen Ito,absent,\nAverage,#DIV/0!,\n";
    page.drop_files(&[storage::file("own.csv", sheet.as_bytes())?])?;
    shows(page, "gradebook-question", "has “absent” in the row “Ben Ito”")?;
    page.wait_until("document.querySelector('[data-testid=gradebook-save]').disabled")?;
    page.select("gradebook-column", "2")?;
    shows(page, "gradebook-target", "the column “Resit”")?;
    page.type_into("gradebook-max", "21")?;
    shows(page, "gradebook", "Only Anna Schmidt gets the grade")?;
    page.select("gradebook-assign-0-0", "Ben Ito")?;
    shows(page, "gradebook-count", "2 of 2")?;
    let members = [value(page, "gradebook-assign-0-0")?, value(page, "gradebook-assign-0-1")?];
    ensure!(members == ["Anna Schmidt", "Ben Ito"], "the lists show {members:?}");
    ensure!(value(page, "gradebook-assign-0-2")?.is_empty(), "the list for another member is not empty");
    page.reload()?;
    shows(page, "gradebook-count", "2 of 2")?;
    export::catch(page)?;
    page.click("gradebook-save")?;
    let saved = String::from_utf8(export::caught(page)?.1)?;
    ensure!(saved == sheet.replace(",,", ",,19").replace("absent,", "absent,19"), "{saved}");
    Ok(())
}

fn leaves(page: &mut Page) -> Result<()> {
    open(page)?;
    page.click("homework-leave")?;
    lessons::open(page, "04-isr")?;
    ensure!(!page.sees("to-homework")?, "the lesson is still homework");
    Ok(())
}

fn accessible(page: &mut Page) -> Result<()> {
    let grade = format!(
        "location.hash = {homework}; await enter('task-words-field', 'So.'); await enter('task-who', 'Benny');
        await click('task-hand-in'); const answer = (await find('answer-link')).value;
        await click('nav-teach'); await click('course-answers');
        await enter('answers-paste', answer + '\\n' + {homework}); await click('answers-check'); await find('answers-row');
        const chosen = new DataTransfer(), input = await find('answers-gradebook');
        chosen.items.add(new File([{sheet}], 'b.csv'));
        input.files = chosen.files; input.dispatchEvent(new Event('change', {{ bubbles: true }}));
        await find('gradebook-note')",
        homework = json!(fragment()),
        sheet = json!(CANVAS)
    );
    let screens = [
        ("list", "await click('answer-1')"),
        (
            "form",
            "await click('more-open'); await click('more-share'); await click('share-task'); await find('set-item')",
        ),
        ("grades", &grade),
        ("replies", "await click('answers-score')"),
    ];
    accessibility::look_at(page, &fragment(), &screens, View::default())
}
