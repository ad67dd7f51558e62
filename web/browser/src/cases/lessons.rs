//! The lessons, taken by a student who always gives the first answer and asks for the solution.
use super::{Case, Page, View};
use anyhow::{Context, Result, bail, ensure};
use serde_json::json;
use xtask::shell;

pub(super) const CASES: &[Case] = &[
    Case { name: "every lesson can be taken to its end by its buttons", run: can_be_taken },
    Case { name: "a prediction is judged after the run and not before", run: judges_late },
    Case { name: "a prediction is made by pointing at a broker", run: points },
    Case { name: "the slider for partitions drives the failover bars", run: slides },
    Case { name: "a paused card continues with its main button", run: continues },
    Case { name: "a wrong action is explained, and a skipped task is not done", run: retries },
    Case { name: "the text of every card fits its strip without scrolling", run: text_fits },
    Case { name: "on a phone, the picture keeps its size from question to conclusion", run: keeps_the_size },
    Case { name: "the user's run is restored after a lesson", run: keeps_the_run },
    Case { name: "a challenge is solved by acting, and leads to the next", run: solves_a_challenge },
    Case { name: "the list of lessons shows progress and opens lessons", run: lists_the_course },
    Case { name: "a lesson's card rests on its key beat with its answer, also after a reload", run: rests },
    Case {
        name: "the search dialog finds words inside lessons, and says when there are none",
        run: searches,
    },
];

/// An upper bound on the clicks needed for any lesson.
const MAX_PRESSES: usize = 120;

/// The lessons to take: all of them in a full run.
fn names() -> Result<Vec<String>> {
    let chapters = shell::root().join("tutorials/chapters");
    let mut names = Vec::new();
    for entry in std::fs::read_dir(&chapters).context("no chapters")? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.sort();
    ensure!(!names.is_empty(), "there is no lesson");
    Ok(launch::sample(names, 3))
}

fn can_be_taken(page: &mut Page) -> Result<()> {
    for name in names()? {
        open(page, &name)?;
        take(page).with_context(|| format!("lesson {name}"))?;
    }
    Ok(())
}

pub(super) fn open(page: &mut Page, name: &str) -> Result<()> {
    let answer = page.run("return kraftscope.lesson(arguments[0])", &[json!(name)])?;
    ensure!(answer.is_null(), "lesson {name} does not open: {answer}");
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")
}

/// Keeps clicking the next button until the lesson ends.
pub(super) fn take(page: &mut Page) -> Result<()> {
    take_and_check(page, |_| Ok(()))
}

/// Like [`take`], but runs a check before every click.
pub(super) fn take_and_check(page: &mut Page, check: impl Fn(&Page) -> Result<()>) -> Result<()> {
    for _ in 0..MAX_PRESSES {
        // Fetch all three in one request, because the lessons take hundreds of clicks.
        let seen = page.js(&format!("[{STATE}, {HIDDEN}, {NEXT}]"))?;
        let before = &seen[0];
        let hidden = &seen[1];
        ensure!(*hidden == json!([]), "the scene lacks something: {hidden}");
        check(page)?;
        match seen[2]["button"].as_str().with_context(|| format!("no button leads on: {before}"))? {
            "lesson-skip" | "story-skip" => skip(page)?,
            "lesson-after" | "lesson-leave" => {
                ensure!(page.sees("lesson-play-on")?, "the last card does not offer its cluster");
                let done = page.js_text("document.querySelector('[data-testid=lesson]').dataset.done")?;
                ensure!(done == "true", "the last step is reached, but the lesson is not done");
                return Ok(());
            }
            button => page.click(button)?,
        }
        page.wait_until(&format!("({STATE}) !== {before}"))?;
    }
    bail!("{MAX_PRESSES} presses did not reach the end")
}

/// The test id of the button to press next. *Skip* is there whether a script is playing or has paused.
pub(super) const NEXT: &str = "(() => {
    const find = (id, rest = '') => document.querySelector(`[data-testid=${id}]${rest}`);
    const visible = (id) => find(id)?.checkVisibility() && id;
    const button = find('predict', '[data-answered=false]') && 'answer-0'
      || ['story-skip', 'story-return', 'lesson-skip', 'lesson-run', 'hint'].find(visible)
      || find('goal', '[data-reached=false]') && 'solve'
      || ['lesson-next', 'lesson-after', 'lesson-leave'].find(visible);
    return { button: button || null };
  })()";

/// Texts with a missing translation or an unfilled placeholder.
const HIDDEN: &str =
    "[...document.querySelectorAll('.sc-svg text, .narration p')].map((text) => text.textContent)
    .filter((text) => /\\b(scene|beat)\\.[a-z]|\\{[a-z]/.test(text))";

/// Skips to the end of the script, unless it has already finished.
fn skip(page: &Page) -> Result<()> {
    page.run("document.querySelector('[data-testid=lesson-skip], [data-testid=story-skip]')?.click()", &[])
        .map(drop)
}

/// The parts of a lesson's state that a click can change.
pub(super) const STATE: &str = "[document.querySelector('[data-testid=lesson]')?.dataset.step, \
    ...[...document.querySelectorAll('[data-testid=predict], [data-testid=goal]')].map((e) => e.dataset.answered + e.dataset.reached), \
    ...[...document.querySelectorAll('.turn button, .goal button')].map((e) => e.dataset.testid), \
    document.querySelector('[data-testid=hint-text]')?.textContent, \
    !!document.querySelector('[data-testid=after]'), kraftscope.view().event].join(' ')";

fn judges_late(page: &mut Page) -> Result<()> {
    open(page, "03-leader-dies")?;
    for _ in 0..MAX_PRESSES {
        if page.count("[data-testid=predict][data-answered=false]")? > 0 {
            break;
        }
        let next = ["lesson-skip", "lesson-run", "lesson-next"]
            .into_iter()
            .find(|id| page.sees(id).unwrap_or(false));
        let before = page.js_text(STATE)?;
        page.click(next.context("no button leads on to a prediction")?)?;
        page.wait_until(&format!("({STATE}) !== {}", json!(before)))?;
    }
    page.click("answer-0")?;
    page.wait_until("document.querySelector('[data-testid=lesson-skip]')")?;
    ensure!(
        page.count("[data-verdict=right], [data-verdict=wrong]")? == 0,
        "the answer is judged before the run"
    );
    // Answering starts the script; one click skips to its end.
    skip(page)?;
    page.wait_until("document.querySelector('[data-verdict=right]')")
}

fn points(page: &mut Page) -> Result<()> {
    let has_badge = |letter: char| {
        format!(
            "[...document.querySelectorAll('.sc-svg text')].some((text) => text.textContent === '{letter}')"
        )
    };
    page.open("#lesson=03-leader-dies&card=successor")?;
    page.wait_until(&has_badge('A'))?;
    page.observe(&format!("{} && !{}", has_badge('B'), has_badge('A')), || {
        page.click_over_css(".sc-target[aria-label^='Broker 2,']")
    })?;
    skip(page)?;
    page.wait_until("document.querySelector('[data-testid=explanation][data-verdict=right]')")
}

fn slides(page: &mut Page) -> Result<()> {
    let shows =
        |text: &str| format!("document.querySelector('.card-chart svg')?.textContent.includes('{text}')");
    page.open("#lesson=11-zookeeper-to-kraft&card=scale")?;
    page.wait_until(&shows("15.4 s"))?;
    page.click("partition-slider")?;
    page.wait_until(&shows("17.3 s"))?;
    page.press(&["ArrowRight"])?;
    page.wait_until(&shows("23.8 s"))
}

/// Native tests cover when a card pauses by itself, so this case does not wait for that.
fn continues(page: &mut Page) -> Result<()> {
    const MAIN: &str = "document.getElementById('lesson-main').dataset.testid";
    page.open("#lesson=01-partition&card=one-server")?;
    page.click("lesson-run")?;
    page.click("play")?;
    page.wait_until(&format!("{MAIN} === 'lesson-continue'"))?;
    ensure!(page.sees("lesson-skip")?, "a paused card cannot be skipped");
    page.click("lesson-continue")?;
    page.wait_until(&format!("{MAIN} === 'lesson-skip' && document.activeElement.id === 'lesson-main'"))
}

fn retries(page: &mut Page) -> Result<()> {
    page.open("#lesson=18-rebalance&card=7")?;
    page.wait_until("document.querySelector('[data-testid=goal-where]')")?;
    page.run("kraftscope.act('crash consumer-2')", &[])?;
    page.wait_until("document.querySelector('[data-testid=goal-mistake]')")?;
    page.click("lesson-retry")?;
    page.wait_until("document.getElementById('lesson-main').textContent === 'Skip task'")?;
    page.click("lesson-next")?;
    page.wait_until("document.querySelector('[data-testid=task-skipped]')")?;
    page.click("lesson-task")?;
    page.wait_until("document.querySelector('[data-testid=goal][data-reached=false]')")
}

fn rests(page: &mut Page) -> Result<()> {
    const CHOICE: &str =
        "/this time.*as before/.test(document.querySelector('[data-testid=prediction]')?.innerText)";
    const CHOSEN: &str =
        "/^You chose.*as before/.test(document.querySelector('[data-testid=prediction]')?.innerText)";
    const KEY: &str = "/leaves the ELR/.test(document.querySelector('[data-testid=key-caption]')?.innerText)";
    page.look(View::phone())?;
    page.open("#lesson=07-last-replica-standing&card=7")?;
    page.click("answer-1")?;
    page.wait_until(CHOICE)?;
    skip(page)?;
    page.wait_until(&format!("{CHOSEN} && {KEY}"))?;
    ensure!(page.sees("prediction")? && page.sees("key-caption")?, "the phone hides a part of the card");
    page.reload()?;
    page.wait_until(&format!("{CHOSEN} && {KEY}"))
}

fn searches(page: &mut Page) -> Result<()> {
    page.click("open-search")?;
    page.type_into("search-dialogue-input", "marker file")?;
    page.wait_until("document.querySelector('[data-testid=search-item]')")?;
    page.press(&["Enter"])?;
    page.wait_until("location.hash === '#passage=07-last-replica-standing&card=with-elr'")?;
    page.press(&["f"])?;
    page.wait_until("document.querySelector('[data-testid=strip]')")?;
    page.press(&["/"])?;
    page.type_into("search-dialogue-input", "giraffe")?;
    page.wait_until("/^No results/.test(document.querySelector('[data-testid=search-empty]')?.innerText)")
}

/// Takes every lesson without waiting for its beats, and returns the stops whose text needs scrolling.
const OVERFLOWING: &str = "const found = [];
    const button = (id) => document.querySelector(`[data-testid=${id}]`);
    kraftscope.lesson(arguments[0]);
    for (let presses = 0; presses < 120; presses += 1) {
      await new Promise((done) => setTimeout(done));
      const words = document.querySelector('.narration-words');
      const over = words.scrollHeight - words.clientHeight;
      if (over > 10) found.push(`${arguments[0]} card ${kraftscope.at().card}: ${over} px`);
      const next = ['answer-0', 'lesson-skip', 'lesson-run', 'hint', 'solve', 'lesson-next'].map(button).find(Boolean);
      if (!next) break;
      next.click();
    }
    return found;";

fn text_fits(page: &mut Page) -> Result<()> {
    let mut found = Vec::new();
    let laptop = View { width: 1366, height: 768, ..View::default() };
    for view in [laptop, View { width: 1024, language: "zh-CN", ..laptop }, View::phone()] {
        page.reset()?;
        page.look(view)?;
        page.open("?newcomer")?;
        for name in names()? {
            let over = page.run(&format!("return (async () => {{ {OVERFLOWING} }})()"), &[json!(name)])?;
            found.extend(
                over.as_array().into_iter().flatten().map(|line| format!("{} wide: {line}", view.width)),
            );
        }
    }
    ensure!(found.is_empty(), "{}", found.join("\n"));
    Ok(())
}

fn keeps_the_size(page: &mut Page) -> Result<()> {
    const HEIGHT: &str = "document.querySelector('.stage').offsetHeight";
    page.look(View { height: 664, ..View::phone() })?;
    // This card also changes to a point of view.
    page.open("#lesson=03-leader-dies&card=crash")?;
    page.wait_until(
        "document.querySelector('[data-testid=viewpoint-title]')?.innerText.includes('After your answer')",
    )?;
    let height = page.js(HEIGHT)?;
    page.click("answer-1")?;
    page.wait_until("document.querySelector('.viewpoint[data-shown=true]')")?;
    ensure!(page.js(HEIGHT)? == height, "the picture has another size while it plays");
    page.click("lesson-skip")?;
    page.wait_until("document.querySelector('[data-testid=explanation]')")?;
    ensure!(page.js(HEIGHT)? == height, "the picture has another size beside the conclusion");
    Ok(())
}

fn keeps_the_run(page: &mut Page) -> Result<()> {
    page.run(
        "kraftscope.pause(); kraftscope.act('crash broker-2'); kraftscope.until('fenced broker-2')",
        &[],
    )?;
    let own = page.js_text("kraftscope.digest()")?;
    open(page, "01-partition")?;
    ensure!(page.js_text("kraftscope.digest()")? != own, "the lesson plays on one's own run");
    page.reload()?;
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")?;
    page.run("kraftscope.lesson('')", &[])?;
    let back = page.js_text("kraftscope.digest()")?;
    ensure!(back == own, "the run came back as {back} instead of {own}");
    Ok(())
}

fn solves_a_challenge(page: &mut Page) -> Result<()> {
    const SOLVED: &str = "document.querySelector('[data-testid=challenge]')?.dataset.solved === 'true'";
    page.click("practice-challenges")?;
    page.click("challenge-02-another-leader")?;
    page.wait_until("document.querySelector('[data-testid=challenge]')")?;
    page.click("challenge-hint")?;
    ensure!(page.sees("hint-text")?, "no hint is shown");
    page.click("challenge-hint")?;
    page.click("challenge-solve")?;
    page.click("play")?;
    page.wait_until("document.querySelector('[data-testid=challenge-actions]').textContent.length > 0")?;
    page.click("challenge-again")?;
    page.run("kraftscope.act('crash broker-1'); kraftscope.until('leader orders-0 = broker-2')", &[])?;
    page.wait_until(SOLVED)?;
    ensure!(page.sees("challenge-shows")?, "it does not say what it shows");
    page.click("challenge-next")?;
    page.wait_until(&format!("!({SOLVED})"))?;
    page.click("nav-sandbox")?;
    page.wait_until("!document.querySelector('[data-testid=challenge]')")
}

fn lists_the_course(page: &mut Page) -> Result<()> {
    page.click("nav-learn")?;
    page.click("track-old-bugs")?;
    page.click("course-05-acknowledged-and-lost")?;
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")?;
    // Learn now starts with that lesson's track.
    page.click("nav-learn")?;
    page.wait_until(
        "document.querySelector('[data-testid=course-05-acknowledged-and-lost]')?.parentElement.dataset.state === 'begun'",
    )?;
    page.click("course-claims")?;
    page.wait_until("document.querySelector('[data-testid=claims]')")
}
