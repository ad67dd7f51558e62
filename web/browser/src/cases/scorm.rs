//! SCORM packages: exported with one click, and run in a frame of a course system that behaves like Moodle.
//!
//! The course system is the SCORM 1.2 runtime of scorm-again, extended with Moodle's rules for sending values, falling
//! back to beacons, ending a session, *Preview*, review mode and *Force completed*.
use super::tasks::{appears, made};
use super::{Case, Page, View, export};
use crate::host::Host;
use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

pub(super) const CASES: &[Case] = &[
    Case { name: "a package reports its score and resumes elsewhere, for its student only", run: reports },
    Case {
        name: "work that is too large or damaged is reported, and a reload repeats a failed commit",
        run: warns,
    },
    Case {
        name: "work that Moodle only claims to have is not called saved, and arrives after the outage",
        run: doubts,
    },
    Case { name: "work in doubt arrives whole on the next visit, or can be handed in as a file", run: exits },
    Case {
        name: "a drill resumes at its next question and reports a point for each right answer",
        run: drills,
    },
    Case { name: "a grade survives sequences of two tabs, reloads, outages and logins", run: survives },
    Case { name: "a page that wakes from sleep leaves newer work alone", run: wakes },
    Case { name: "a break inside a challenge costs neither its progress nor its points", run: rests },
    Case {
        name: "the finished page says whether the course system has the grade, and sends it",
        run: concludes,
    },
    Case { name: "in a locked attempt, Moodle's own pages take the work and show the grade", run: bypasses },
    Case { name: "an unfinished challenge continues after a login", run: continues },
    Case { name: "a course file is a whole page, and keeps its progress across logins", run: mirrors },
    Case { name: "the playback controls are in view in Moodle's default frame", run: fits },
    Case { name: "a preview or an early exit costs no grade, and an ungraded visit says so", run: ungraded },
    Case { name: "the single file exports a plan's homework, which also works alone", run: stands_alone },
];

const RUNTIME: &str = "scorm-again@3.4.3";
const TASK: &str = "task 3\ntitle Replication & <ISR>\nenter name\n? Why?\n\
    item challenge 02-another-leader\nitem incident 09-flapping\n";

/// The course system's page; see `course.js`. The frame has the size and position of Moodle's at 1366 × 768.
const COURSE: &str = r#"<!doctype html><title>Course</title><link rel="icon" href="data:,">
<meta name="viewport" content="width=device-width"><style>body { margin: 290px 0 80px }
nav { position: fixed; inset: 0 0 auto; height: 61px; background: gray }
iframe { display: block; width: min(714px, 100%); height: 666px; margin: auto; border: 0 }</style>
<script src="scorm12.js"></script><body><nav></nav><script src="course.js"></script>"#;

/// The files of a zip file.
fn unzip(mut bytes: &[u8]) -> Result<Vec<(String, String)>> {
    let mut files = Vec::new();
    while bytes.starts_with(b"PK\x03\x04") {
        let size = u32::from_le_bytes(bytes[18..22].try_into()?) as usize;
        let (name, rest) = bytes[30..].split_at(u16::from_le_bytes(bytes[26..28].try_into()?).into());
        let text = match bytes[8] {
            0 => std::io::read_to_string(&rest[..size])?,
            _ => std::io::read_to_string(flate2::read::DeflateDecoder::new(&rest[..size]))?,
        };
        files.push((str::from_utf8(name)?.to_owned(), text));
        bytes = &rest[size..];
    }
    Ok(files)
}

/// Clicks the export button, checks the manifest, and returns the page that it names.
fn export(page: &Page, title: &str) -> Result<String> {
    export::catch(page)?;
    page.click("scorm-export")?;
    let mut files = unzip(&export::caught(page)?.1)?.into_iter();
    let ((first, manifest), (second, html)) = files.next().zip(files.next()).context("two files")?;
    let read = "const xml = new DOMParser().parseFromString(arguments[0], 'text/xml'); \
        return [xml.querySelector('item > title').textContent, xml.querySelector('resource').getAttribute('href')]";
    let found = page.run(read, &[json!(manifest)])?;
    ensure!(first == "imsmanifest.xml" && found == json!([title, second]), "{first} has {found}");
    let has_licenses =
        html.contains(r#"rel="license" href="data:text/plain"#) && html.contains("Apache License");
    ensure!(has_licenses, "the package lacks the licence notices");
    Ok(html)
}

/// The package's page for a task, and the runtime's script. `None` if the runtime cannot be installed.
fn package(page: &mut Page, task: &str) -> Result<Option<[String; 2]>> {
    let Some(runtime) = super::npm_script("scorm", RUNTIME, "scorm-again/dist/scorm12.js")? else {
        return Ok(None);
    };
    super::tasks::edit(page, task)?;
    made(page)?;
    Ok(Some([export(page, "Replication & <ISR>")?, runtime]))
}

/// Opens a course system that has nothing but the package. Its origin is new, so the browser has stored nothing for it.
fn course(page: &mut Page, [html, runtime]: &[String; 2]) -> Result<Host> {
    let host = page.host(0)?;
    host.clear();
    for (name, text) in [("index.html", html.as_str()), ("scorm12.js", runtime), ("course.html", COURSE)] {
        host.add(name, text);
    }
    host.add("course.js", include_str!("course.js"));
    page.visit_url(&format!("{}course.html", host.url()))?;
    Ok(host)
}

/// Enters as the student whose attempt is in `stored`.
fn launch(page: &Page, student: &Value, progress: &str) -> Result<()> {
    page.run("launch(arguments[0])", std::slice::from_ref(student))?;
    shows(page, "homework-progress", progress)
}

fn shows(page: &Page, id: &str, text: &str) -> Result<()> {
    page.wait_long_until(&format!("find('{id}')?.textContent.includes({})", json!(text)))
}

fn click(page: &Page, id: &str) -> Result<()> {
    page.wait_long_until(&format!("find('{id}')"))?;
    page.run(&format!("find('{id}').click()"), &[]).map(drop)
}

fn solve_challenge(page: &Page) -> Result<()> {
    click(page, "item-challenge-02-another-leader")?;
    page.wait_long_until("find('challenge')")?;
    page.run(
        "page.kraftscope.act('crash broker-1'); page.kraftscope.until('leader orders-0 = broker-2')",
        &[],
    )?;
    page.wait_until("find('challenge').dataset.solved === 'true'")?;
    click(page, "to-homework")?;
    shows(page, "homework-progress", "1 of ")
}

fn solve_rest(page: &Page) -> Result<()> {
    page.run("enter('task-words-field', '因为')", &[])?;
    click(page, "item-incident-09-flapping")?;
    page.wait_long_until("find('oncall-input')")?;
    for command in super::homework::FLAPPING_FIX {
        page.run("enter('oncall-input', arguments[0]); find('oncall-input').focus()", &[json!(command)])?;
        page.press(&["Enter"])?;
    }
    shows(page, "to-homework", "3/3")?;
    ensure!(page.js("stored[STATUS]")? == "incomplete", "the attempt was completed before the hand-in");
    click(page, "to-homework")?;
    click(page, "task-hand-in")
}

/// Ends any outage, and enters again. The visit that ends must not write.
fn reload(page: &Page, progress: &str) -> Result<()> {
    let writes = page.js("(accepts = Infinity, isCut = false, calls.length = 0, leave(), calls.filter((it) => it !== 'GetValue'))")?;
    ensure!(writes == json!([]), "a page that may be out of date called {writes}");
    launch(page, &student("11", "Schmidt, Anna"), progress)?;
    page.wait_until("isShown('lms-saved')")
}

/// Closes the frame of a graded visit, and returns the attempt on the server.
fn leave(page: &Page) -> Result<Value> {
    page.run("leave()", &[])?;
    let end =
        page.js("[calls.at(-1), errors, stored['core.exit'], read('core.session_time') > '00:00:00']")?;
    ensure!(end == json!(["Finish", [], "suspend", true]), "the session ended with {end}");
    page.js("stored")
}

fn set_attempt(page: &Page, attempt: &Value) -> Result<()> {
    page.run("stored = arguments[0]", std::slice::from_ref(attempt)).map(drop)
}

fn student(id: &str, name: &str) -> Value {
    json!({ "student_id": id, "student_name": name })
}

fn reports(page: &mut Page) -> Result<()> {
    let Some(files) = package(page, TASK)? else { return Ok(()) };
    let anna = student("11", "Schmidt, Anna");
    let _first = course(page, &files)?;
    launch(page, &anna, "0 of 3 done")?;
    ensure!(page.js_text("find('task-who').value")? == "Anna Schmidt", "the name was not taken");
    ensure!(page.js("isShown('homework-leave')")? == false, "the homework can be left");
    solve_challenge(page)?;
    page.wait_long_until("stored[SCORE] === '50' && stored.suspend_data && isShown('lms-saved')")?;
    ensure!(page.js("isShown('homework-stored')")? == false, "the browser is said to save the work");
    let attempt = leave(page)?;
    ensure!(attempt["core.lesson_status"] == "incomplete" && attempt["core.score.max"] == "100", "{attempt}");

    set_attempt(page, &json!({}))?;
    launch(page, &student("12", "Ito, Ben"), "0 of 3 done")?;
    let left = page.js(
        "Object.keys({ ...localStorage, ...sessionStorage }).filter((key) => !/(depth|token)$/.test(key))",
    )?;
    ensure!(left == json!([]) && leave(page)?["suspend_data"].is_null(), "the browser kept {left}");

    let _second = course(page, &files)?;
    set_attempt(page, &attempt)?;
    launch(page, &anna, "1 of 3 done")?;
    solve_rest(page)?;
    page.wait_long_until("stored[SCORE] === '100' && stored[STATUS] === 'completed'")?;
    leave(page)?;
    launch(page, &anna, "3 of 3 done")?;
    shows(page, "lms-banner", "the course system has a score of 100% for this attempt")
}

fn drills(page: &mut Page) -> Result<()> {
    let task = "task 4\ntitle Replication & <ISR>\nitem drill vote-2\n";
    let Some(files) = package(page, task)? else { return Ok(()) };
    let _host = course(page, &files)?;
    let mut right = 0;
    for questions in [2, 3] {
        launch(page, &student("11", "Schmidt, Anna"), &format!("0 of 1 done{right} of 5 points"))?;
        click(page, "item-drill-vote-2")?;
        for _ in 0..questions {
            page.wait_long_until("!find('drill-next')")?;
            click(page, "drill-choice-yes")?;
            page.wait_long_until("find('drill-next')")?;
            right += u32::from(page.js_text("find('drill-feedback').dataset.result")? == "right");
            click(page, "drill-next")?;
        }
        leave(page)?;
    }
    page.wait_until(&format!("stored[SCORE] === '{}' && stored[STATUS] === 'completed'", right * 20))
}

/// An older tab that has missed the other's work, unsent work that meets a login, *Back* and another student.
/// `static/tests` plays many more sequences, without the app.
const HARD_SEQUENCE: &str = "choose 1,reload 0,freeze 0,drill 1,exit 1,drill 0,networkFails 0,drill 0,login 0,back 0,choose 0,otherStudent 1";

fn survives(page: &mut Page) -> Result<()> {
    let questions = "? Which?\n- [x] This\n- [ ] That\n".repeat(3);
    let task = format!(
        "task 4\ntitle Replication & <ISR>\nenter name\n{questions}? Why?\nitem drill vote-1\nitem drill vote-2\n"
    );
    let Some(files) = package(page, &task)? else { return Ok(()) };
    let host = course(page, &files)?;
    host.add("sequences.js", include_str!("course_sequences.js"));
    host.add("tabs.html", &format!(r#"{COURSE}<script src="sequences.js"></script>"#));
    page.visit_url(&format!("{}tabs.html", host.url()))?;
    play_sequence(page, &format!("start('{HARD_SEQUENCE}'.split(','), 0)"))?;
    for seed in launch::sample(0..20, 1) {
        play_sequence(page, &format!("start(randomEvents({seed}, 16), {seed})"))?;
    }
    Ok(())
}

/// Runs a call of `course_sequences.js`. Each of its events has its own timeout.
fn play_sequence(page: &Page, call: &str) -> Result<()> {
    page.run(call, &[])?;
    loop {
        let state = page.js("[outcome, trace.length, trace.join()]")?;
        if let Some(outcome) = state[0].as_str() {
            ensure!(outcome == "passed", "{call}: {outcome} after {}", state[2]);
            return Ok(());
        }
        page.wait_long_until(&format!("outcome || trace.length > {}", state[1]))
            .with_context(|| format!("{call} stopped after {}", state[2]))?;
    }
}

fn warns(page: &mut Page) -> Result<()> {
    let Some(files) = package(page, TASK)? else { return Ok(()) };
    let anna = student("11", "Schmidt, Anna");
    let _host = course(page, &files)?;
    launch(page, &anna, "0 of 3 done")?;
    page.run("accepts = 0", &[])?;
    solve_challenge(page)?;
    shows(page, "lms-banner", "has not reached the course system")?;
    reload(page, "1 of 3 done")?;
    let essay = "enter('task-words-field', crypto.getRandomValues(new Uint32Array(2000)).join(' '))";
    page.run(essay, &[])?;
    let text = page.js("find('task-words-field').value")?;
    shows(page, "lms-warning", "too long")?;
    page.wait_until(
        "stored[SCORE] === '50' && page.document.documentElement.dataset.lms === 'partly-saved'",
    )?;
    ensure!(page.js("isShown('lms-saved')")? == false, "all of the work is said to be saved");
    leave(page)?;
    page.run("localStorage.clear()", &[])?;
    launch(page, &anna, "2 of 3 done5 of 10 points")?;
    let text_after = page.js("find('task-words-field').value")?;
    ensure!(text_after == text, "the written answer has changed");
    let attempt = leave(page)?;

    let _elsewhere = course(page, &files)?;
    set_attempt(page, &attempt)?;
    launch(page, &anna, "2 of 3 done5 of 10 points")?;
    shows(page, "lms-warning", "may be cut short here")?;
    leave(page)?;

    page.run("stored.suspend_data = 'damaged'", &[])?;
    launch(page, &anna, "0 of 3 done")?;
    shows(page, "lms-warning", "could not be restored")?;
    page.run("enter('task-words-field', 'Because')", &[])?;
    page.wait_until("stored.suspend_data !== 'damaged'")?;
    ensure!(leave(page)?["core.score.raw"] == "50", "the score went down");
    Ok(())
}

/// The page warns and offers the file, and the server has no score.
const IN_DOUBT: &str = "isShown('lms-file') && !isShown('lms-saved') && !(SCORE in stored)";
/// The server has the solved challenge, and the page says so.
const SAVED: &str =
    "stored[SCORE] === '50' && stored.suspend_data && isShown('lms-saved') && !find('lms-banner')";

/// Enters a new attempt on a working server.
fn begin(page: &Page) -> Result<()> {
    set_attempt(page, &json!({}))?;
    launch(page, &student("11", "Schmidt, Anna"), "0 of 3 done")?;
    page.wait_until("isShown('lms-saved')")
}

fn doubts(page: &mut Page) -> Result<()> {
    let Some(files) = package(page, TASK)? else { return Ok(()) };
    let _host = course(page, &files)?;
    begin(page)?;
    page.run("isCut = true", &[])?;
    solve_challenge(page)?;
    page.switch_tabs()?;
    page.wait_until(&format!("beaconCount > 0 && !document.hidden && {IN_DOUBT}"))?;
    page.run("isCut = false", &[])?;
    page.switch_tabs()?;
    page.wait_long_until(SAVED)?;
    page.run("leave()", &[])?;

    begin(page)?;
    page.without_network(|page| {
        solve_challenge(page)?;
        page.wait_until(IN_DOUBT)
    })?;
    page.run("find('homework').click()", &[])?;
    page.wait_long_until(SAVED)?;
    page.run("leave()", &[])?;

    // No event announces this outage or its end, and the student reloads the frame during it.
    begin(page)?;
    page.run("isCut = true", &[])?;
    solve_challenge(page)?;
    page.wait_until(IN_DOUBT)?;
    page.run("page.isOld = true; page.location.reload()", &[])?;
    page.wait_long_until(&format!("!page.isOld && {IN_DOUBT}"))?;
    reload(page, "1 of 3 done")?;
    page.wait_long_until(SAVED)
}

fn wakes(page: &mut Page) -> Result<()> {
    let Some(files) = package(page, TASK)? else { return Ok(()) };
    let _phone = course(page, &files)?;
    begin(page)?;
    solve_challenge(page)?;
    let newer = leave(page)?;

    let _laptop = course(page, &files)?;
    begin(page)?;
    set_attempt(page, &newer)?;
    page.run("calls.length = 0; sleep(); enter('task-words-field', 'Because')", &[])?;
    shows(page, "homework-progress", "2 of 3 done")?;
    page.wait_until(&format!("{SAVED} && stored['core.lesson_location'] === '2/3'"))?;
    reload(page, "2 of 3 done")?;
    page.wait_until(SAVED)
}

fn rests(page: &mut Page) -> Result<()> {
    let Some(files) = package(page, TASK)? else { return Ok(()) };
    let _host = course(page, &files)?;
    begin(page)?;
    click(page, "item-challenge-02-another-leader")?;
    page.wait_long_until("find('challenge')")?;
    page.run("page.kraftscope.act('crash broker-1'); sleep()", &[])?;
    page.run("page.kraftscope.until('leader orders-0 = broker-2')", &[])?;
    page.wait_long_until("stored[SCORE] === '50' && page.document.documentElement.dataset.lms === 'saved'")?;
    let state = page.js("[find('challenge').dataset.solved, isShown('lms-banner'), page.length]")?;
    ensure!(state == json!(["true", false, 0]), "after the break: {state}");
    leave(page).map(drop)
}

fn concludes(page: &mut Page) -> Result<()> {
    let task = "task 3\ntitle Replication & <ISR>\n? Which?\n- [x] This\n- [ ] That\nitem challenge 02-another-leader\n";
    let Some(files) = package(page, task)? else { return Ok(()) };
    let _host = course(page, &files)?;
    launch(page, &student("11", "Schmidt, Anna"), "0 of 2 done")?;
    solve_challenge(page)?;
    page.run("accepts = 0; sleep(); find('answer-0').click()", &[])?;
    let shown = "['grade-saved', 'grade-saving', 'grade-unsaved', 'grade-send', 'task-hand-in'].filter(isShown).join()";
    page.wait_until(&format!("{shown} === 'grade-saving'"))?;
    page.wait_long_until(&format!("{shown} === 'grade-unsaved,grade-send' && stored[SCORE] === '83.33'"))?;
    // Another break stops the automatic tries.
    page.run("sleep(); accepts = Infinity", &[])?;
    click(page, "grade-send")?;
    page.wait_long_until(&format!("{shown} === 'grade-saved' && stored[SCORE] === '100'"))?;
    shows(page, "grade-saved", "The course system has your score for this attempt: 6 of 6 points")
}

fn exits(page: &mut Page) -> Result<()> {
    let Some(files) = package(page, TASK)? else { return Ok(()) };
    let _host = course(page, &files)?;
    let mut answer = Vec::new();
    for outage in ["accepts = 0", "isCut = true"] {
        begin(page)?;
        page.run(outage, &[])?;
        solve_challenge(page)?;
        solve_rest(page)?;
        page.wait_until(IN_DOUBT)?;
        page.run(
            "page.URL.createObjectURL = (blob) => { window.caught = ['answer.txt', blob]; return '' }; \
            page.HTMLAnchorElement.prototype.click = () => {}",
            &[],
        )?;
        click(page, "lms-file")?;
        answer = export::caught(page)?.1;
        reload(page, "3 of 3 done")?;
        let attempt = page.js("(leave(), stored)")?;
        let result =
            ["score.raw", "score.max", "lesson_status"].map(|name| attempt[format!("core.{name}")].clone());
        ensure!(
            result == ["100", "100", "completed"] && attempt["suspend_data"].is_string(),
            "after {outage}: {attempt}"
        );
    }
    page.open("")?;
    let open = "const chosen = new DataTransfer(); chosen.items.add(new File([arguments[0]], 'answer.txt')); \
        kraftscope.open(chosen.files)";
    page.run(open, &[json!(String::from_utf8(answer)?)])?;
    appears(page, "answers-row")?;
    let row = page.js_text("document.querySelector('[data-testid=answers-row]').textContent")?;
    ensure!(
        row.contains("Anna Schmidtyes") && row.contains("points so far: 10"),
        "the answer's row is: {row}"
    );
    Ok(())
}

/// Parts of the pages that Moodle 5.0dev sent during a locked attempt. The entry page has no form.
const MOODLE_PAGES: [(&str, &str); 4] = [
    (
        "view",
        r#"<script>M.cfg = {"sesskey":"aCwBRdy09Q","siteId":1,"userId":3};</script>
        <body  id="page-mod-scorm-view" class="pagelayout-incourse course-2 context-13 cmid-1 cm-type-scorm">"#,
    ),
    (
        "prereqs",
        r#"<a data-scoid="2" title="a=1&amp;scoid=2&amp;attempt=1">&nbsp;Week 1&nbsp;(Score:&nbsp;6.25)</a>"#,
    ),
    (
        "index",
        r#"<td class="cell c1" style="text-align:left;"><a href="view.php?id=1">Week 1</a></td>
        <td class="cell c3 lastcol" style="text-align:left;">Score: 6.25</td>"#,
    ),
    ("datamodel", "true\n0"),
];

fn bypasses(page: &mut Page) -> Result<()> {
    let Some(files) = package(page, TASK)? else { return Ok(()) };
    let host = course(page, &files)?;
    for (script, text) in MOODLE_PAGES {
        host.add(&format!("mod/scorm/{script}.php"), text);
    }
    page.run("launch(arguments[0]); poseAsMoodle()", &[student("11", "Schmidt, Anna")])?;
    shows(page, "lms-banner", "Your grade in the course system is currently 6.25")?;
    page.run("accepts = 0; watchForms()", &[])?;
    solve_challenge(page)?;
    page.wait_long_until("isShown('lms-saved') && forms.at(-1)?.get('cmi__core__score__raw') === '50'")?;
    let state = page.js("[forms.at(-1).get('attempt'), forms.at(-1).get('sesskey'), page.length]")?;
    ensure!(state == json!(["1", "aCwBRdy09Q", 0]), "the work was sent with {state}");
    Ok(())
}

fn continues(page: &mut Page) -> Result<()> {
    let Some(files) = package(page, TASK)? else { return Ok(()) };
    let _host = course(page, &files)?;
    begin(page)?;
    click(page, "item-challenge-02-another-leader")?;
    page.wait_long_until("find('challenge')")?;
    page.run("page.kraftscope.act('crash broker-1')", &[])?;
    page.wait_until("Object.keys(localStorage).some((key) => /runs$/.test(key))")?;
    click(page, "to-homework")?;
    shows(page, "homework-progress", "0 of 3 done")?;
    leave(page)?;
    page.run("localStorage.clear()", &[])?;
    launch(page, &student("11", "Schmidt, Anna"), "0 of 3 done")?;
    click(page, "item-challenge-02-another-leader")?;
    page.wait_long_until("find('challenge') && page.kraftscope.text().includes('crash broker-1')")?;
    page.run("page.kraftscope.until('leader orders-0 = broker-2')", &[])?;
    page.wait_long_until("stored[SCORE] === '50'")
}

fn mirrors(page: &mut Page) -> Result<()> {
    const FILE: &str = "pluginfile.php/14/mod_resource/content/1/kraftscope.html";
    let host = page.host(0)?;
    host.clear();
    host.add(FILE, &std::fs::read_to_string(page.single_file())?);
    host.add(
        "login.html",
        "<link rel=icon href=data:,><script>localStorage.clear(); sessionStorage.clear()</script>",
    );
    let task = super::tasks::fragment("task 3\n? Which?\n- [x] This\n- [ ] That\nitem lesson 04-isr\n");
    let address = format!("{}{FILE}?embed=1{task}", host.url());
    let has_point =
        "document.querySelector('[data-testid=homework-progress]')?.textContent.includes('1 of 2 done')";
    page.open_url(&address)?;
    appears(page, "answer-0")?;
    page.click("answer-0")?;
    page.wait_until(has_point)?;
    ensure!(page.sees("open-search")?, "the page has no navigation");
    page.visit_url(&format!("{}login.html", host.url()))?;
    page.open_url(&address)?;
    page.wait_long_until(has_point)
}

fn fits(page: &mut Page) -> Result<()> {
    let Some(files) = package(page, TASK)? else { return Ok(()) };
    let _host = course(page, &files)?;
    // The second size is what a browser's toolbars leave of the first.
    for (width, height) in [(1366, 768), (1366, 625), (390, 664)] {
        page.look(View { width, height, ..View::default() })?;
        begin(page)?;
        page.run("isCut = true; enter('task-words-field', 'Because')", &[])?;
        click(page, "item-challenge-02-another-leader")?;
        page.wait_long_until("find('challenge') && find('lms-file')")?;
        page.wait_until("['back', 'play', 'forward', 'to-homework', 'lms-file'].every(isInView)")?;
        page.run("isCut = false; leave(); scrollTo(0, 0)", &[])?;
    }
    Ok(())
}

fn ungraded(page: &mut Page) -> Result<()> {
    let Some(files) = package(page, TASK)? else { return Ok(()) };
    let anna = [student("11", "Schmidt, Anna")];
    let _host = course(page, &files)?;
    page.run("launch(arguments[0]); leaveWhileLoading()", &anna)?;
    page.wait_long_until("calls.at(-1) === 'Finish'")?;
    let attempt = page.js("stored")?;
    ensure!(attempt["core.lesson_status"] == "incomplete", "leaving early stored {attempt}");

    page.run("stored = {}; launch(arguments[0], 'Preview')", &anna)?;
    shows(page, "lms-banner", "This visit is not graded. You are in a preview")?;
    click(page, "item-challenge-02-another-leader")?;
    page.wait_long_until("find('challenge') && isShown('lms-banner')")?;
    let attempt = page.js("(leave(), stored)")?;
    ensure!(attempt == json!({ "core.lesson_status": "browsed" }), "the preview stored {attempt}");

    page.run("forceCompleted = true", &[])?;
    launch(page, &anna[0], "0 of 3 done")?;
    page.run("enter('task-words-field', 'Because')", &[])?;
    page.wait_until("stored.suspend_data && isShown('lms-saved') && !find('lms-banner')")?;
    page.run("leave()", &[])?;
    launch(page, &anna[0], "1 of 3 done")?;
    shows(page, "lms-banner", "This visit is not graded. The course system has closed your attempt")?;
    let state = page.js("[isShown('lms-saved'), isShown('task-hand-in'), errors]")?;
    ensure!(state == json!([false, true, []]), "in review mode: {state}");
    Ok(())
}

fn stands_alone(page: &mut Page) -> Result<()> {
    page.open_single_file_with("#plan=replication")?;
    appears(page, "scorm-export")?;
    let html = export(page, "Replication")?;
    let host = page.host(0)?;
    host.clear();
    host.add("index.html", &html);
    page.open_url(&host.url())?;
    appears(page, "item-lesson-15-acks")?;
    ensure!(page.sees("task-hand-in")? && !page.sees("lms-warning")?, "it is not ordinary homework");
    page.click("item-lesson-15-acks")?;
    appears(page, "to-homework")
}
