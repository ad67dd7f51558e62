//! Rounds of questions: a drill, revision, and the three stories.
use super::{Case, Page};
use crate::page::View;
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a drill survives a reload and ends with its score", run: drill },
    Case { name: "a revision works with the keyboard and without the network", run: revision },
    Case { name: "a lesson ends by offering its missed questions and its drill", run: after_lesson },
    Case { name: "a controller is played through a split vote", run: |page| story(page, "controller") },
    Case { name: "a leader is played while a follower falls behind", run: |page| story(page, "leader") },
    Case { name: "a follower is played through a failover on a phone", run: story_on_phone },
    Case { name: "search finds a drill, and newer progress is not overwritten", run: newer_progress },
];

const ROUND: &str = "document.querySelector('[data-testid=drill]')?.dataset";
const CHOICE: &str = "[data-testid^=drill-choice-], [data-testid^=answer-]";

fn wait_for(page: &Page, id: &str) -> Result<()> {
    page.wait_until(&format!("document.querySelector('[data-testid={id}]')"))
}

fn wait_for_position(page: &Page, position: u64) -> Result<()> {
    page.wait_until(&format!("{ROUND}.position === '{position}' && {ROUND}.state !== 'loading'"))
}

/// Takes the first choice, and returns 1 if it is right.
fn guess(page: &Page) -> Result<u64> {
    ensure!(!page.sees("drill-feedback")?, "feedback before an answer");
    page.click_css(CHOICE)?;
    wait_for(page, "drill-feedback")?;
    ensure!(page.js("document.documentElement.scrollWidth <= innerWidth")? == true, "the page is too wide");
    page.count("[data-testid=drill-feedback][data-result=right]")
}

fn expect_score(page: &Page, right: u64, of: u64) -> Result<()> {
    wait_for(page, "drill-summary")?;
    let summary = page.text_of("drill-summary")?;
    ensure!(summary.contains(&format!("{right} of {of} correct")), "{summary}");
    Ok(())
}

fn drill(page: &mut Page) -> Result<()> {
    page.click("nav-practice")?;
    page.click("drill-vote-1")?;
    page.wait_until("location.hash.startsWith('#drill=vote-1&seed=')")?;
    let mut right = 0;
    for position in 0..10 {
        wait_for_position(page, position)?;
        right += guess(page)?;
        if position == 2 {
            let before = page.text_of("drill")?;
            page.reload()?;
            wait_for(page, "drill-feedback")?;
            ensure!(page.text_of("drill")? == before, "the reload changed the question");
        }
        page.click("drill-next")?;
    }
    expect_score(page, right, 10)?;
    page.js("history.back()")?;
    wait_for(page, "drills")
}

fn revision(page: &mut Page) -> Result<()> {
    page.click("nav-practice")?;
    page.wait_until(
        "!document.querySelector('[data-testid=challenges-count]').textContent.includes('of 0')",
    )?;
    page.without_network(|page| {
        page.click("revision")?;
        for position in 0..10 {
            wait_for_position(page, position)?;
            page.wait_until("document.activeElement.id === 'heading'")?;
            page.press(&["Tab"])?;
            page.wait_until(&format!("document.activeElement.matches('{CHOICE}')"))?;
            page.press(&["Enter"])?;
            page.wait_until("document.activeElement.dataset.testid === 'drill-next'")?;
            page.press(&["Enter"])?;
        }
        wait_for(page, "drill-summary")
    })
}

fn after_lesson(page: &mut Page) -> Result<()> {
    page.js("localStorage.setItem('kraftscope.progress', '02-election v2 10 0,0,-,-,-,-,-,-,-,-,-')")?;
    page.reload()?;
    page.js("location.hash = 'lesson=02-election'")?;
    wait_for(page, "lesson-drill")?;
    let finish = page.text_of("lesson-finished")?;
    ensure!(
        finish.contains("Lesson complete") && finish.contains("0 of 6"),
        "the lesson ends with '{finish}'"
    );
    page.click("lesson-missed")?;
    for (position, right) in [(0, "answer-2"), (1, "answer-1")] {
        wait_for_position(page, position)?;
        page.wait_until("document.querySelector('.round .sc-svg')?.textContent.includes('Controller')")?;
        page.click(right)?;
        page.click("drill-next")?;
    }
    expect_score(page, 2, 2)?;
    page.click("lesson-drill")?;
    page.wait_until("location.hash.startsWith('#drill=vote-1')")
}

/// Watches the run up to the first decision, and skips to the others.
fn story(page: &Page, role: &str) -> Result<()> {
    page.js("location.hash = 'practice'")?;
    page.click(&format!("drill-play-{role}"))?;
    page.click("story-play")?;
    page.wait_until("document.querySelector('.round .caption')")?;
    let stops = page.count(".round-pills > i")?;
    ensure!(stops >= 4, "only {stops} stops");
    let mut right = 0;
    for position in 1..=stops {
        page.wait_long_until(&format!("{ROUND}.state !== 'playback'"))?;
        right += guess(page)?;
        page.click("drill-next")?;
        wait_for_position(page, position)?;
        page.js("document.querySelector('[data-testid=story-skip]')?.click()")?;
    }
    expect_score(page, right, stops)
}

fn story_on_phone(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    story(page, "follower")
}

fn newer_progress(page: &mut Page) -> Result<()> {
    let stored = "localStorage['kraftscope.drills']";
    page.js(&format!("{stored} = 'drills 3'"))?;
    page.click("open-search")?;
    page.type_into("search-dialogue-input", "drill watermark inter")?;
    page.press(&["Enter"])?;
    page.wait_until("location.hash.startsWith('#drill=high-watermark-2')")?;
    guess(page)?;
    ensure!(page.text_of("drills-unreadable")?.contains("newer"));
    ensure!(page.js_text(stored)? == "drills 3");
    page.click("drills-overwrite")?;
    page.wait_until(&format!("{stored}.startsWith('drills 2')"))
}
