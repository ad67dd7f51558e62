//! `cargo xtask shots DIR --lesson NAME`: screenshots of every card of a lesson, before (`a`) and after (`b`) its
//! script runs.
use crate::page::{Page, View};
use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use std::path::Path;

/// Clicks the button that advances the lesson and returns its ID, or null at the end.
const CLICK_NEXT: &str = "const button = (id) => document.querySelector(`[data-testid=${id}]`);
    const next = ['answer-0', 'lesson-skip', 'lesson-run', 'hint', 'solve', 'lesson-next']
      .find((id) => button(id) && !button(id).disabled);
    if (next) button(next).click();
    return next ?? null;";

/// Takes screenshots of a challenge: at the start, with its hints, and after its solution has run.
pub(crate) fn shoot_challenge(page: &mut Page, name: &str, folder: &Path) -> Result<()> {
    page.reset()?;
    page.look(View::default())?;
    page.open("?newcomer")?;
    let begin = "const refused = kraftscope.challenge(arguments[0]); kraftscope.pause(); return refused;";
    let refused = page.run(begin, &[json!(name)])?;
    ensure!(refused.is_null(), "{refused}");
    let press = "for (const id of arguments) document.querySelector(`[data-testid=${id}]`)?.click()";
    for (moment, buttons) in [
        ('a', &[][..]),
        ('b', &["challenge-hint", "challenge-hint"]),
        ('c', &["challenge-solve"]),
        ('d', &["challenge-skip"]),
    ] {
        let buttons: Vec<Value> = buttons.iter().map(|id| json!(id)).collect();
        page.run(press, &buttons)?;
        page.wait_for_paint()?;
        if moment != 'c' {
            page.screenshot(&folder.join(format!("{name}-{moment}.png")))?;
        }
    }
    println!("{name} in {}", folder.display());
    Ok(())
}

/// An upper bound on the clicks needed for any lesson.
const MAX_PRESSES: u32 = 200;

pub(crate) fn shoot(
    page: &mut Page,
    lesson: &str,
    (width, height, language): (u32, u32, &'static str),
    folder: &Path,
) -> Result<()> {
    page.reset()?;
    page.look(View { width, height, touch: width < 1000, language, ..View::default() })?;
    page.open("?newcomer")?;
    let refused = page.run("return kraftscope.lesson(arguments[0])", &[json!(lesson)])?;
    ensure!(refused.is_null(), "{refused}");
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")?;
    let mut count = 0;
    let mut capture = |page: &Page, moment: char| -> Result<()> {
        let card = page.js_text("document.querySelector('[data-testid=lesson]').dataset.step")?;
        let card: u32 = card.parse().context("invalid card number")?;
        page.wait_for_paint()?;
        // New records fade in.
        std::thread::sleep(std::time::Duration::from_millis(250));
        count += 1;
        page.screenshot(&folder.join(format!("{lesson}-{width}x{height}-{:02}{moment}.png", card + 1)))
    };
    capture(page, 'a')?;
    for _ in 0..MAX_PRESSES {
        let pressed = page.run(CLICK_NEXT, &[])?;
        match pressed.as_str() {
            None => break,
            Some("lesson-next") => capture(page, 'a')?,
            Some("lesson-skip") => capture(page, 'b')?,
            Some(_) => {}
        }
    }
    println!("{count} screenshots in {}", folder.display());
    Ok(())
}
