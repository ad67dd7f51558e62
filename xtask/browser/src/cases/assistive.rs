//! The WCAG criteria that axe-core cannot check: speech, focus, shortcuts, titles, definitions and zoom.
use super::{Case, Page, View};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a log can be read without its picture", run: reads_a_log },
    Case { name: "a new card takes the focus and is read in order", run: reads_a_card },
    Case { name: "a drill's verdict and its next question are announced", run: reads_a_drill },
    Case { name: "English prose is marked on the Portuguese page", run: marks_english },
    Case { name: "the first screen is silent until the user acts", run: is_silent },
    Case { name: "letter shortcuts can be turned off", run: turns_off_letters },
    Case { name: "each page has its own title", run: has_titles },
    Case { name: "a definition is at its word and answers nothing", run: defines },
    Case { name: "zooming keeps the offsets and the caption", run: zooms },
    Case { name: "no row of buttons scrolls sideways at 320 pixels", run: reflows },
    Case { name: "a tall picture opens at the broker in the question", run: shows_the_subject },
];

const WORDS: &str = "document.querySelector('[data-testid=scene-words]').textContent";

fn reads_a_log(page: &mut Page) -> Result<()> {
    page.open("#lesson=22-compaction&card=consumer")?;
    page.wait_until(&format!(
        "{WORDS}.includes('offset 0: removed') && {WORDS}.includes('offset 1: key bob, value Cairo')"
    ))
}

fn reads_a_card(page: &mut Page) -> Result<()> {
    page.open("#lesson=03-leader-dies&card=3")?;
    page.click("lesson-previous")?;
    page.wait_until("document.activeElement.id === 'card-heading' && aloud.textContent")?;
    let shown = page.js_text(
        r"[...document.querySelectorAll('[data-testid=before] p, .question, .answer')].map((it) => it.innerText.trim()).join('\n')",
    )?;
    let said = page.js_text("aloud.textContent")?;
    ensure!(said == shown, "said {said:?}, but showed {shown:?}");
    Ok(())
}

fn reads_a_drill(page: &mut Page) -> Result<()> {
    let is_said = |css: &str| {
        format!("aloud.textContent.includes(document.querySelector('{css}')?.textContent ?? 'nothing yet')")
    };
    page.open("#drill=vote-1&seed=1")?;
    page.observe(&is_said(".drill-feedback h4"), || page.click("drill-choice-yes"))?;
    page.observe(&is_said(".drill-exercise:not(:has(.drill-feedback)) .drill-ask h3"), || {
        page.click("drill-next")
    })
}

fn marks_english(page: &mut Page) -> Result<()> {
    page.look(View { language: "pt-BR", ..View::default() })?;
    page.open("#lesson=10-zookeeper&card=news")?;
    page.wait_until(
        "['[data-testid=before]', '.question', '.answer'].every((css) => document.querySelector(`${css} [lang=en]`))",
    )
}

fn is_silent(page: &mut Page) -> Result<()> {
    page.reset()?;
    page.open("?newcomer")?;
    page.observe("kraftscope.at().beat?.kind === 'commit'", || page.press(&["Tab"]))?;
    ensure!(page.js_text("aloud.textContent")?.is_empty(), "the first screen speaks by itself");
    page.observe("aloud.textContent.includes('crashes')", || page.click("welcome-act"))
}

fn turns_off_letters(page: &mut Page) -> Result<()> {
    page.press(&["?", "Tab", "Space", "Tab"])?;
    page.wait_until("document.activeElement.closest('[data-testid=help]')")?;
    page.reload()?;
    page.press(&["1", "k", "?"])?;
    page.wait_for_paint()?;
    ensure!(
        !page.sees("help")? && !page.js_text("kraftscope.text()")?.contains("crash"),
        "a character is still a shortcut"
    );
    Ok(())
}

fn has_titles(page: &mut Page) -> Result<()> {
    page.open("#lesson=03-leader-dies")?;
    page.wait_until("document.title === 'When the leader dies · Learn · kraftscope'")?;
    for section in ["Learn", "Practice", "Teach", "Sandbox"] {
        page.click(&format!("nav-{}", section.to_lowercase()))?;
        page.wait_until(&format!(
            "document.title.endsWith('{section} · kraftscope') && !document.title.includes('dies')"
        ))?;
    }
    Ok(())
}

fn defines(page: &mut Page) -> Result<()> {
    page.look(View { language: "zh-CN", ..View::phone() })?;
    page.open("#lesson=10-zookeeper&card=news")?;
    page.wait_until("document.querySelector('.answer') && !document.querySelector('.answer .term')")?;
    page.run("document.querySelector('.term').focus()", &[])?;
    page.wait_until(
        "(([word, tip]) => tip.height > 0 && Math.min(Math.abs(word.top - tip.bottom), Math.abs(tip.top - word.bottom)) < 8)(
            ['.term', '.term-tip'].map((css) => document.querySelector(css).getBoundingClientRect()))",
    )?;
    page.press(&["Escape"])?;
    page.wait_until(
        "!document.querySelector('.term-tip').checkVisibility() && document.activeElement.matches('.term')",
    )
}

fn zooms(page: &mut Page) -> Result<()> {
    page.look(View { width: 683, height: 384, ..View::default() })?;
    page.wait_until("['sentence', 'play'].every((id) => document.querySelector(`[data-testid=${id}]`).getBoundingClientRect().bottom <= innerHeight)")?;
    page.open("#lesson=03-leader-dies&card=old-leader")?;
    page.wait_until("[...document.querySelectorAll('.sc-svg text')].some((text) => text.textContent === '5')")
}

fn reflows(page: &mut Page) -> Result<()> {
    page.look(View { width: 320, height: 568, ..View::phone() })?;
    page.open("#sandbox")?;
    page.click("tab-timeline")?;
    page.wait_until(
        "['html', '.nav', '.toolbar', '.tabs'].map((css) => document.querySelector(css))
            .every((it) => it && it.scrollWidth <= it.clientWidth + 1)",
    )
}

fn shows_the_subject(page: &mut Page) -> Result<()> {
    page.look(View { height: 664, ..View::phone() })?;
    for (card, label) in [("news", "Broker 3"), ("next-controller", "/controller")] {
        page.open(&format!("#lesson=10-zookeeper&card={card}"))?;
        page.wait_until(&format!(
            "(([stage, thing]) => thing && thing.top >= stage.top && thing.bottom <= stage.bottom + 1)(
                ['.sc', '.sc-target[aria-label^=\"{label}\"]'].map((css) => document.querySelector(css)?.getBoundingClientRect()))"
        ))?;
    }
    Ok(())
}
