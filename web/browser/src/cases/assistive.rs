//! The WCAG criteria that axe-core cannot check: speech, focus, shortcuts, titles, definitions and zoom.
use super::{Case, Page, View};
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "a log can be read without its picture", run: reads_a_log },
    Case { name: "with reduced motion, a paused picture and its words agree", run: agrees_with_its_words },
    Case { name: "a new card takes the focus and is read in order", run: reads_a_card },
    Case { name: "a drill's verdict and its next question are announced", run: reads_a_drill },
    Case { name: "a screen reader's click opens what Enter opens", run: clicks_like_enter },
    Case { name: "a screen reader's click answers a drill and draws on the whiteboard", run: clicks_buttons },
    Case { name: "a modal dialog contains its errors and announcements", run: speaks_in_dialogs },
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

fn agrees_with_its_words(page: &mut Page) -> Result<()> {
    page.look(View { reduced_motion: true, ..View::default() })?;
    page.open("#sandbox")?;
    let run =
        "topic orders partitions 1 replicas 3\nproducer topics orders interval 400ms\n----\nuntil ready\n";
    page.run("kraftscope.load(arguments[0]); kraftscope.act('crash broker-1')", &[json!(run)])?;
    let silence = |text: &str| format!("{text}.match(/no heartbeat for [\\d.]+ s/)?.[0]");
    let drawn = silence("document.querySelector('[data-testid=stage] svg').textContent");
    let mut readings = Vec::new();
    for millis in (5000..5400).step_by(100) {
        page.run("kraftscope.seekTime(arguments[0])", &[json!(millis)])?;
        page.wait_until(&format!("{drawn} && !{}.includes({drawn})", json!(readings)))?;
        page.wait_until(&format!("{drawn} === {}", silence(WORDS)))?;
        readings.push(page.js_text(&drawn)?);
    }
    Ok(())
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

/// What Chromium's accessibility interface sends to an SVG shape, as a function of the element.
const READER_CLICK: &str = "((element) => element.dispatchEvent(new PointerEvent('click',
    { bubbles: true, cancelable: true, detail: 1, clientX: 0, clientY: 0, pointerType: 'mouse' })))";
/// The text of the open menu or message card.
const OPENED: &str =
    "(document.querySelector('.menu') ?? document.querySelector('[data-testid=message]'))?.textContent ?? ''";

fn clicks_like_enter(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    for scene in ["cluster", "partition orders-0", "quorum", "metadata", "log orders-0"] {
        ensure!(page.run("return kraftscope.scene(arguments[0])", &[json!(scene)])?.is_null(), "no {scene}");
        compares_click_with_enter(page)?;
    }
    // The options of this question are marked in the picture.
    page.open("#lesson=03-leader-dies&card=successor")?;
    compares_click_with_enter(page)
}

/// Activates every button of the picture in both ways.
fn compares_click_with_enter(page: &Page) -> Result<()> {
    page.wait_until("document.querySelector('.sc-target')")?;
    page.wait_for_paint()?;
    let opened = || -> Result<String> {
        page.wait_for_paint()?;
        let text = page.js_text(OPENED)?;
        if !text.is_empty() {
            page.press(&["Escape"])?;
            page.wait_until(&format!("({OPENED}) === ''"))?;
        }
        Ok(text)
    };
    let mut menus = 0;
    for index in 0..page.count(".sc-target")? {
        let target = format!("document.querySelectorAll('.sc-target')[{index}]");
        let name = page.js_text(&format!("{target}.ariaLabel"))?;
        page.run(&format!("{READER_CLICK}({target})"), &[])?;
        let by_click = opened()?;
        page.wait_until(&format!("document.activeElement === {target}"))?;
        page.press(&["Enter"])?;
        let by_enter = opened()?;
        ensure!(by_click == by_enter, "{name}: a click opens {by_click:?}, but Enter opens {by_enter:?}");
        menus += usize::from(!by_click.is_empty());
    }
    ensure!(menus > 0, "nothing has a menu");
    Ok(())
}

fn clicks_buttons(page: &mut Page) -> Result<()> {
    let click = |page: &Page, css: &str| {
        let element = format!("document.querySelector('{css}')");
        page.wait_long_until(&element)?;
        page.run(&format!("{READER_CLICK}({element})"), &[])
    };
    page.open("#drill=vote-1&seed=1")?;
    click(page, "[data-testid=drill-choice-yes]")?;
    page.wait_until("document.querySelector('.drill-feedback')")?;
    page.open("#whiteboard")?;
    page.wait_until("document.querySelector('.board-cell.is-next')")?;
    let cell = page.js_text("document.querySelector('.board-cell.is-next').id")?;
    click(page, &format!("#{cell}"))?;
    page.wait_until(&format!("document.querySelector('#{cell}.is-record')"))?;
    click(page, "[data-testid=board-broker-1]")?;
    page.wait_until("document.querySelector('[data-testid=board-menu]')")
}

fn speaks_in_dialogs(page: &mut Page) -> Result<()> {
    let said = "document.querySelector('[aria-modal=true] [aria-live]').textContent";
    page.run("kraftscope.pause()", &[])?;
    page.click("share")?;
    page.drop_files(&[super::storage::file("photo.jpg", &[0xff, 0xd8, 0xff, 0xe0, 0, 16])?])?;
    page.wait_long_until("document.querySelector('[aria-modal=true] [role=alert]')?.checkVisibility()")?;
    ensure!(page.count("[data-testid=notice]")? == 1, "the error is also outside the dialog");
    page.press(&["Escape"])?;
    page.wait_until("document.querySelector('.app [role=alert][data-testid=notice]')")?;
    // An alert of the page itself is repeated in the dialog.
    page.observe(
        &format!("document.querySelector('[aria-modal=true]') && {said}.includes('one text file')"),
        || page.press(&["?"]),
    )?;
    page.observe(&format!("{said}.includes('roker 1')"), || {
        page.run("kraftscope.act('crash broker-1')", &[]).map(drop)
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
    let acknowledged = "kraftscope.view().producers[0].acknowledged";
    let before = page.js_number(acknowledged)?;
    page.observe(&format!("{acknowledged} > {before}"), || page.press(&["Tab"]))?;
    ensure!(page.js_text("aloud.textContent")?.is_empty(), "the first screen speaks by itself");
    page.observe("aloud.textContent.includes('crashes')", || page.click("welcome-act"))
}

fn turns_off_letters(page: &mut Page) -> Result<()> {
    page.press(&["?", "Tab", "Space", "Tab"])?;
    page.wait_until("document.activeElement.closest('[data-testid=help]')")?;
    // A dialog would still be open after the reload.
    page.press(&["Escape"])?;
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
