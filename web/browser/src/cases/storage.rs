//! Failures in the page's environment never lose the user's work, and are explained in one sentence.
use super::links::packed;
use super::{Case, Page};
use anyhow::{Context, Result, ensure};
use serde_json::json;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};
use xtask::shell;

pub(super) const CASES: &[Case] = &[
    Case { name: "two tabs keep separate runs and share lesson progress", run: has_two_tabs },
    Case { name: "full storage is reported once after each reload", run: full_storage },
    Case { name: "disabled storage is reported once after each reload", run: keeps_nothing },
    Case { name: "a reload restores an open challenge and task", run: reloads_what_is_open },
    Case { name: "a reload restores a draft", run: reloads_drafts },
    Case { name: "a reload keeps what was typed into a plan a moment ago", run: reloads_typing },
    Case { name: "a hidden page stores its run without waiting for a frame", run: stores_when_hidden },
    Case { name: "an old run that cuts a link is labelled, also above a stored run", run: labels_old_cuts },
    Case { name: "the back button returns from a link to the user's run", run: goes_back },
    Case { name: "a link that mail has altered opens, or is reported as truncated", run: mends_links },
    Case { name: "a file that is dropped or chosen opens in the right view", run: opens_files },
    Case { name: "dropping an unsupported file never navigates away", run: refuses_files },
];

const DIGEST: &str = "kraftscope.digest()";
/// A run with a user action in it.
const OWN: &str = "kraftscope.pause(); kraftscope.until('acked >= 3'); kraftscope.act('crash broker-2')";
/// Whether the next tab would start with the displayed run.
pub(super) const KEPT: &str =
    "localStorage['kraftscope.frames']?.includes(JSON.stringify(kraftscope.text()))";
const UNKEPT: &str =
    "!!document.querySelector('[data-testid=notice]')?.innerText.includes('cannot save your work')";

/// A task with a question, whose goal is a leader change.
const TASK: &str = "task 1\ntitle Failover\nenter name\n? Why?\nlevel 1\ngoal leader orders-0 = broker-2\npar 1\n\
    controllers 1\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n----\nuntil ready\n";

fn value(page: &Page, id: &str) -> Result<String> {
    page.wait_until(&format!("document.querySelector('[data-testid={id}]')"))?;
    page.js_text(&format!("document.querySelector('[data-testid={id}]').value"))
}

/// Checks that the current run is still `own`.
fn is_kept(page: &mut Page, own: &str, after: &str) -> Result<()> {
    let now = page.js_text(DIGEST)?;
    ensure!(now == own, "after {after} the run is {now} instead of {own}");
    Ok(())
}

fn has_two_tabs(page: &mut Page) -> Result<()> {
    page.run(OWN, &[])?;
    let own = page.js_text(DIGEST)?;
    page.wait_until(KEPT)?;
    page.open_in_new_tab()?;
    page.run("kraftscope.lesson('02-election')", &[])?;
    page.wait_until("localStorage.getItem('kraftscope.progress')?.includes('02-election')")?;
    page.look_at_tab(0)?;
    page.run("kraftscope.lesson('04-isr'); kraftscope.lesson('')", &[])?;
    is_kept(page, &own, "a lesson in each tab")?;
    page.click("nav-learn")?;
    for lesson in ["02-election", "04-isr"] {
        page.wait_until(&format!(
            "document.querySelector('[data-testid=course-{lesson}]')?.parentElement.dataset.state === 'begun'"
        ))
        .with_context(|| format!("{lesson} was forgotten"))?;
    }
    page.click("nav-sandbox")?;
    page.reload()?;
    is_kept(page, &own, "a reload of the first tab")?;
    ensure!(!page.sees("lesson")?, "the first tab shows the lesson of the second");
    page.look_at_tab(1)?;
    page.reload()?;
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")?;
    ensure!(page.js_text("kraftscope.at().lesson")? == "02-election", "the second tab lost its lesson");
    Ok(())
}

fn full_storage(page: &mut Page) -> Result<()> {
    let fill = "for (let size = 1 << 23; size > 0; size >>= 1) \
                try { localStorage.setItem(`other${size}`, 'x'.repeat(size)) } catch {}";
    page.run(fill, &[])?;
    ensure!(page.js(UNKEPT)? == false, "it is said before there is anything to lose");
    page.run(OWN, &[])?;
    page.wait_until(UNKEPT)?;
    page.click("notice-dismiss")?;
    page.run("kraftscope.act('crash broker-3')", &[])?;
    page.wait_until(&KEPT.replace("localStorage", "sessionStorage"))?;
    ensure!(page.js(UNKEPT)? == false, "it is said again");
    let own = page.js_text(DIGEST)?;
    page.reload()?;
    is_kept(page, &own, "a reload")?;
    page.observe(UNKEPT, || page.run("kraftscope.act('start broker-3')", &[]).map(drop))?;
    page.run("Object.keys(localStorage).filter((key) => key.startsWith('other')).forEach((key) => localStorage.removeItem(key))", &[])?;
    page.run("kraftscope.act('crash broker-3')", &[])?;
    page.wait_until(KEPT)?;
    ensure!(page.js(UNKEPT)? == false, "it is said although there is room");
    Ok(())
}

fn keeps_nothing(page: &mut Page) -> Result<()> {
    page.open("?blocked")?;
    page.run(OWN, &[])?;
    page.wait_until(UNKEPT)?;
    let own = page.js_text(DIGEST)?;
    page.wait_until("location.hash.startsWith('#run=')")?;
    page.reload()?;
    is_kept(page, &own, "a reload")?;
    page.observe(UNKEPT, || page.run("kraftscope.act('crash broker-3')", &[]).map(drop))?;
    let before = page.js_text("location.hash")?;
    page.run("kraftscope.act('start broker-3')", &[])?;
    page.wait_until(&format!("location.hash !== {}", json!(before)))?;
    ensure!(page.js(UNKEPT)? == false, "it is said again");
    page.run("kraftscope.lesson('01-partition')", &[])?;
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")
}

fn reloads_what_is_open(page: &mut Page) -> Result<()> {
    page.run("kraftscope.challenge('02-another-leader'); kraftscope.act('crash broker-3')", &[])?;
    page.click("challenge-hint")?;
    page.run("kraftscope.pause()", &[])?;
    let own = page.js_text(DIGEST)?;
    let actions = page.text_of("challenge-actions")?;
    page.reload()?;
    page.wait_until("document.querySelector('[data-testid=hint-text]')")?;
    is_kept(page, &own, "a reload in a challenge")?;
    ensure!(page.text_of("challenge-actions")? == actions, "the actions are forgotten");

    page.open(&format!("#{}", packed(TASK.as_bytes()).replace("run=", "task=")))?;
    page.type_into("task-words-field", "It hears")?;
    page.reload()?;
    ensure!(value(page, "task-words-field")? == "It hears", "the words are forgotten");
    page.click("task-next")?;
    page.type_into("task-who", "Anna Sch")?;
    page.run("kraftscope.act('crash broker-3'); kraftscope.pause()", &[])?;
    let own = page.js_text(DIGEST)?;
    page.reload()?;
    ensure!(value(page, "task-who")? == "Anna Sch", "the name is forgotten");
    is_kept(page, &own, "a reload in a task")
}

fn reloads_drafts(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.act('crash broker-1'); kraftscope.until('leader orders-0 = broker-2')", &[])?;
    page.click("course-make")?;
    page.click("make-goal")?;
    page.type_into("make-title", "Mine")?;
    page.reload()?;
    ensure!(value(page, "make-title")? == "Mine", "the title is forgotten");
    ensure!(page.count("[data-testid=make-goal]:checked")? == 1, "the goal is forgotten");

    page.click("make-task-set")?;
    page.click("set-add")?;
    page.type_into("set-asked", "Who chooses?")?;
    page.wait_until("localStorage.getItem('kraftscope.drafts.homework')?.includes('Who chooses?')")?;
    page.reload()?;
    ensure!(value(page, "set-asked")? == "Who chooses?", "the question is forgotten");
    ensure!(value(page, "set-title")? == "Mine", "the task is another one");
    page.click("nav-sandbox")?;

    page.click("share")?;
    page.click("lesson.edit")?;
    page.type_into("editor-text", "Half a sentence")?;
    let text = value(page, "editor-text")?;
    page.reload()?;
    ensure!(value(page, "editor-text")? == text && text.contains("Half a"), "the lesson is forgotten");
    page.click("editor-close")?;
    page.reload()?;
    ensure!(!page.sees("editor-text")? && !page.sees("set-asked")?, "what was closed is open again");
    page.click("nav-teach")?;
    page.click("teach-lesson")?;
    ensure!(value(page, "editor-text")? == text, "closing the editor has erased the lesson");
    Ok(())
}

fn reloads_typing(page: &mut Page) -> Result<()> {
    super::plans::open_plan(page, "blank")?;
    for title in ["Week", "Week 3"] {
        // One task types and reloads, so no timer can come between them.
        let type_and_reload = "const field = document.querySelector('[data-testid=plan-title]');
            field.value = arguments[0];
            field.dispatchEvent(new InputEvent('input', { bubbles: true }));
            window.isOld = true;
            location.reload()";
        page.run(type_and_reload, &[json!(title)])?;
        page.wait_long_until("!window.isOld && document.querySelector('[data-testid=plan-title]')")?;
        ensure!(value(page, "plan-title")? == title, "{title:?} is forgotten");
        ensure!(!page.sees("plan-outdated")?, "{title:?} is called an earlier version");
    }
    let stored = "Object.keys(JSON.parse(localStorage.getItem('kraftscope.own-plans')).plans).length";
    ensure!(page.js(stored)? == 1, "the plan was not stored exactly once");
    Ok(())
}

fn stores_when_hidden(page: &mut Page) -> Result<()> {
    let hide = "document.dispatchEvent(new Event('visibilitychange', { bubbles: true }))";
    ensure!(page.run(&format!("{OWN}; {hide}; return {KEPT}"), &[])? == true, "the action is not stored");
    Ok(())
}

fn labels_old_cuts(page: &mut Page) -> Result<()> {
    page.run(OWN, &[])?;
    page.wait_until(KEPT)?;
    page.open(&format!(
        "#{}",
        packed(b"cut-links-keep-latest\nbrokers 3\n----\nuntil ready\nisolate broker-1\nrun 1s\n")
    ))?;
    ensure!(page.text_of("old-rule")?.contains("for cut links"), "the label is another one");
    page.click("notice-back")?;
    page.wait_until("!document.querySelector('[data-testid=old-rule]')")
}

fn goes_back(page: &mut Page) -> Result<()> {
    let other = format!("#{}", packed(b"seed 9\n----\nuntil ready\ncrash broker-3\n"));
    page.run(OWN, &[])?;
    let own = page.js_text(DIGEST)?;
    page.wait_until(KEPT)?;
    // Another site is visited between the two pages.
    page.open(&other)?;
    ensure!(page.js_text(DIGEST)? != own, "the link opens nothing");
    page.click("notice-back")?;
    is_kept(page, &own, "the way back")?;
    page.wait_until(KEPT)?;
    page.open(&other)?;
    page.go_back(2)?;
    is_kept(page, &own, "the back button from a run")?;
    page.run("location.hash = 'lesson=03-leader-dies&card=2'", &[])?;
    page.wait_until("kraftscope.at().lesson === '03-leader-dies'")?;
    page.run("history.back()", &[])?;
    page.wait_until("!kraftscope.at().lesson")?;
    is_kept(page, &own, "the back button from a lesson")
}

fn mends_links(page: &mut Page) -> Result<()> {
    page.run(OWN, &[])?;
    let own = page.js_text(DIGEST)?;
    let link = page.js_text("kraftscope.share()")?;
    let (_, run) = link.split_once('#').context("a link without a run")?;
    let (half, rest) = run.split_at(run.len() / 2);
    for changed in [
        format!("{run}."),
        format!("{run})"),
        format!("{run}>"),
        format!("{half}%0D%0A{rest}"),
        run.replace('=', "%253D"),
    ] {
        page.reset()?;
        page.open(&format!("#{changed}"))?;
        is_kept(page, &own, &format!("#{changed}"))?;
    }
    page.run("location.hash = 'lesson=03-leader-dies&card=2&la'", &[])?;
    page.wait_until("kraftscope.at().lesson === '03-leader-dies' && kraftscope.at().card === 2")?;
    page.run("kraftscope.lesson('')", &[])?;
    for cut in [half, "lesson="] {
        page.run("location.hash = arguments[0]", &[json!(cut)])?;
        page.wait_until(
            "document.querySelector('[data-testid=notice][data-bad=true]')?.innerText.includes('run is unchanged')",
        )?;
        page.click("notice-dismiss")?;
        is_kept(page, &own, cut)?;
    }
    Ok(())
}

/// Writes a file to disk, as a user's editor would. Each file gets its own folder, because parallel cases use the same
/// names.
pub(super) fn file(name: &str, bytes: &[u8]) -> Result<PathBuf> {
    static COUNT: AtomicU32 = AtomicU32::new(0);
    let folder = COUNT.fetch_add(1, Ordering::Relaxed).to_string();
    let path = shell::target_dir()?.join("browser").join("files").join(folder).join(name);
    shell::write(&path, bytes)?;
    Ok(path)
}

fn opens_files(page: &mut Page) -> Result<()> {
    page.run(OWN, &[])?;
    let own = page.js_text(DIGEST)?;
    let text = page.js_text("kraftscope.text()")?;
    let notepad: Vec<u8> = [0xfeff]
        .into_iter()
        .chain(text.replace('\n', "\r\n").encode_utf16())
        .flat_map(u16::to_le_bytes)
        .collect();
    let marked = format!("\u{feff}{}\r\n\r\n\0", text.replace('\n', "\r\n"));
    for (name, bytes) in [("notepad.txt", notepad), ("marked.txt", marked.into_bytes())] {
        let path = file(name, &bytes)?;
        page.run("kraftscope.load('seed 9')", &[])?;
        page.observe(
            "document.querySelector('[data-testid=drop-here]')?.innerText.includes('Drop')",
            || page.hold_files(std::slice::from_ref(&path)),
        )?;
        page.drop_files(&[path])?;
        page.wait_until(&format!("{DIGEST} === {}", json!(own))).with_context(|| name.to_owned())?;
        page.wait_until("!document.querySelector('[data-testid=drop-here]')")?;
    }
    // *Open a file* reads them in the same way.
    let choose = "HTMLInputElement.prototype.click = function () {
        const chosen = new DataTransfer();
        chosen.items.add(new File([arguments_[0]], 'run.txt'));
        this.files = chosen.files;
        this.dispatchEvent(new Event('change'));
    }";
    page.run(&format!("const arguments_ = arguments; kraftscope.load('seed 9'); {choose}"), &[json!(text)])?;
    page.click("share")?;
    page.click("import")?;
    page.wait_until(&format!("{DIGEST} === {}", json!(own)))?;

    let lesson = "\u{feff}# Mine\r\n\r\n## One card\r\n\r\nRead this.\r\n";
    page.drop_files(&[file("lesson.md", lesson.as_bytes())?])?;
    page.wait_until("kraftscope.at().lesson === 'own'")?;
    page.drop_files(&[file("task.txt", TASK.as_bytes())?])?;
    page.wait_until("document.querySelector('[data-testid=task-title]')?.innerText === 'Failover'")?;
    page.run("kraftscope.challenge('')", &[])?;
    is_kept(page, &own, "a lesson and a task")?;
    let answer = page.js_text("location.href.split('#')[0]")?
        + "#"
        + &packed(b"answer 1\ntask 00000000 Failover\nwho Anna\n");
    let answer = answer.replace("run=", "answer=");
    page.drop_files(&[file("anna.txt", answer.as_bytes())?, file("ben.txt", answer.as_bytes())?])?;
    page.wait_long_until(
        "document.querySelector('[data-testid=answers-news]')?.innerText.includes('does not have the task')",
    )
}

fn refuses_files(page: &mut Page) -> Result<()> {
    page.run(OWN, &[])?;
    let own = page.js_text(DIGEST)?;
    page.run("window.stays = true", &[])?;
    let photo = file("photo.jpg", &[0xff, 0xd8, 0xff, 0xe0, 0, 16])?;
    let paper = file("paper.pdf", b"%PDF-1.7\n%\xe2\xe3\xcf\xd3\n")?;
    let archive = file("photos.zip", b"PK\x05\x06\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0")?;
    let run = file("run.txt", b"seed 7\n")?;
    for files in
        [vec![photo], vec![paper], vec![archive], vec![file("empty.txt", b"\r\n")?], vec![run.clone(), run]]
    {
        page.drop_files(&files)?;
        page.wait_long_until(
            "document.querySelector('[data-testid=notice]')?.innerText.includes('one text file at a time')",
        )
        .with_context(|| format!("{files:?}"))?;
        page.click("notice-dismiss")?;
        ensure!(page.js("window.stays")? == true, "the browser left the page for {files:?}");
        is_kept(page, &own, &format!("{files:?}"))?;
    }
    Ok(())
}
