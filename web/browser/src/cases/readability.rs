//! Legibility and accessibility of text on every screen size, in both languages.
use super::{Case, Page, SCENE_SHAPES, View};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "nothing scrolls sideways on a phone, a projector or a laptop", run: no_sideways_scrolling },
    Case { name: "the page uses the browser's language", run: speaks_chinese },
    Case { name: "no key of a language file is shown in place of words", run: no_bare_keys },
    Case { name: "every control has a name for a screen reader", run: controls_have_names },
    Case { name: "text has enough contrast in both themes", run: contrast },
    Case { name: "reduced motion draws no messages in flight", run: reduced_motion },
    Case { name: "no labels overlap on the stage", run: words_keep_apart },
    Case { name: "on a phone a lesson keeps its partition visible", run: lesson_on_a_phone },
    Case {
        name: "every button fits its label, also in large type on a projector",
        run: buttons_hold_their_words,
    },
    Case { name: "panels fit their text, however long", run: panels_hold_their_words },
    Case { name: "at 400% zoom, a lesson is one scrolling page", run: scrolls_when_large },
];

/// The text nodes on which a contrast check is possible: (text, ratio, needed).
const CONTRAST: &str = include_str!("contrast.js");

fn no_sideways_scrolling(page: &mut Page) -> Result<()> {
    let laptop = View::default();
    let views = [
        View::phone(),
        View { language: "zh-CN", ..View::phone() },
        View { width: 760, height: 900, ..laptop },
        View { width: 900, height: 700, ..laptop },
        View { width: 1024, height: 768, ..laptop },
        View { width: 1024, height: 768, language: "pt-BR", ..laptop },
        View { width: 1200, height: 800, ..laptop },
        View { width: 1366, height: 768, ..laptop },
        View { language: "pt-BR", ..laptop },
        laptop,
        View { width: 320, height: 568, ..View::phone() },
        View { width: 3840, height: 2160, ..laptop },
    ];
    for view in launch::sample(views, 4) {
        page.look(view)?;
        page.open("")?;
        let width = page.js_number("document.documentElement.scrollWidth")?;
        ensure!(
            width <= f64::from(view.width),
            "the page is {width} CSS pixels wide on a screen of {}",
            view.width
        );
    }
    Ok(())
}

fn speaks_chinese(page: &mut Page) -> Result<()> {
    let english = page.js_text("document.documentElement.lang")?;
    ensure!(english.starts_with("en"), "the page says it is in `{english}`");
    page.look(View { language: "zh-CN", ..View::default() })?;
    page.open("")?;
    let chinese = page.js_text("document.documentElement.lang")?;
    ensure!(chinese.starts_with("zh"), "the page says it is in `{chinese}`");
    let letters = page.js_number("(document.body.innerText.match(/[\\u4e00-\\u9fff]/g) ?? []).length")?;
    ensure!(letters > 50.0, "only {letters} Chinese characters are on the page");
    Ok(())
}

fn no_bare_keys(page: &mut Page) -> Result<()> {
    for language in ["en", "zh-CN"] {
        page.look(View { language, ..View::default() })?;
        page.open("")?;
        page.run("kraftscope.pause(); kraftscope.until('acked >= 3'); kraftscope.act('crash broker-1'); kraftscope.step(200)", &[])?;
        page.wait_for_paint()?;
        let bare = page.js_text(
            "(document.body.innerText.match(/\\b[a-z][a-z-]+(\\.[a-z][a-z_-]+)+\\b/g) ?? []).join(' ')",
        )?;
        let bare: Vec<&str> = bare.split(' ').filter(|word| is_bare_key(word)).collect();
        ensure!(bare.is_empty(), "these look like keys: {bare:?}");
    }
    Ok(())
}

/// Kafka settings also contain dots, so translation keys are recognised by their prefix.
fn is_bare_key(word: &str) -> bool {
    ["note.", "why.", "stage.", "inspector.", "dock.", "lesson.", "header.", "error."]
        .iter()
        .any(|start| word.starts_with(start))
}

fn controls_have_names(page: &mut Page) -> Result<()> {
    let nameless = page.js_text(
        "[...document.querySelectorAll('button, a[href], input, select, textarea, [role=button], [role=tab], [tabindex=\"0\"]')] \
         .filter((e) => e.checkVisibility()) \
         .filter((e) => ![e.getAttribute('aria-label'), e.getAttribute('aria-labelledby'), e.title, e.textContent, \
                          e.labels?.[0]?.textContent].some((name) => name?.trim())) \
         .map((e) => e.outerHTML.slice(0, 120)).join('\\n')",
    )?;
    ensure!(nameless.is_empty(), "controls without a name:\n{nameless}");
    Ok(())
}

fn contrast(page: &mut Page) -> Result<()> {
    for dark in [false, true] {
        page.look(View { dark, ..View::default() })?;
        page.wait_for_paint()?;
        let faint = page.run(CONTRAST, &[])?;
        let faint: Vec<&str> =
            faint.as_array().into_iter().flatten().filter_map(|line| line.as_str()).collect();
        ensure!(faint.is_empty(), "dark: {dark}; too faint:\n{}", faint.join("\n"));
    }
    Ok(())
}

fn reduced_motion(page: &mut Page) -> Result<()> {
    page.look(View { reduced_motion: true, ..View::default() })?;
    page.open("")?;
    page.wait_for_paint()?;
    let moving =
        page.js_number("document.getAnimations().filter((a) => a.playState === 'running').length")?;
    ensure!(moving == 0.0, "{moving} animations run although the person asked for none");
    Ok(())
}

/// Pairs of labels on the stage that overlap.
const COLLISIONS: &str = "const words = [...document.querySelectorAll('[data-testid=stage] svg text')]
    .map((e) => [e.textContent, e.getBoundingClientRect()]).filter(([text, r]) => text.trim() && r.width);
  const shared = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 2
    && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 4;
  return words.flatMap(([a, r], i) => words.slice(i + 1)
    .filter(([b, other]) => a !== b && shared(r, other)).map(([b]) => `${a} / ${b}`)).join('; ')";

/// States with many labels: a failover, a reassignment across four brokers, several epochs, one-way cuts, a consumer
/// group, a Raft group failover, and nodes with long IDs.
const CROWDED: [&str; 7] = [
    "k.until('acked >= 5'); k.act('crash broker-1'); k.until('leader orders-0 != broker-1'); k.step(400)",
    "k.load('controllers 3\\nbrokers 4\\ntopic orders partitions 2 replicas 3 first-broker 1\\n\
     producer topics orders interval 400ms\\n----\\nuntil ready\\nreassign orders-0 4,2,3\\n'); k.step(8)",
    "k.until('acked >= 5'); k.act('crash broker-1'); k.until('leader orders-0 != broker-1'); k.act('start broker-1'); \
     k.until('isr orders-0 = 1,2,3'); k.act('elect orders-0'); k.step(900)",
    "k.until('acked >= 5'); k.act('cut broker-1 -> broker-2'); k.act('cut controller-1 -> broker-1'); k.step(50)",
    "k.load('controllers 3\\nbrokers 3\\ntopic orders partitions 3 replicas 3\\nproducer topics orders interval 400ms\\n\
     consumer topics orders group shop\\nconsumer topics orders group shop\\n'); k.until('acked >= 20')",
    "k.mode('kafkaraft'); k.pause(); k.until('acked >= 5'); k.act('crash broker-1'); k.until('note RaftLeaderElected'); \
     k.until('acked >= 16')",
    "k.load('controllers 3 combined\\nbrokers 1001-1004\\ntopic orders partitions 3 replicas 3\\n\
     producer topics orders interval 400ms\\n----\\nuntil ready\\nrun 2s\\ncrash broker-1001\\nrun 3s\\n')",
];

fn words_keep_apart(page: &mut Page) -> Result<()> {
    for view in [View::phone(), View { width: 1024, height: 768, ..View::default() }, View::default()] {
        page.look(view)?;
        for moment in launch::sample(CROWDED, 2) {
            page.open("?new")?;
            page.run(&format!("const k = kraftscope; k.pause(); {moment}"), &[])?;
            page.wait_for_paint()?;
            let found = page.run(COLLISIONS, &[])?;
            ensure!(found == "", "{} wide, after `{moment}`: {found}", view.width);
        }
    }
    Ok(())
}

fn lesson_on_a_phone(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    page.open("")?;
    page.run("kraftscope.lesson('05-acknowledged-and-lost')", &[])?;
    page.wait_for_paint()?;
    let bottom = |css: &str, edge: &str| {
        page.js_number(&format!("document.querySelector('{css}').getBoundingClientRect().{edge}"))
    };
    page.wait_until("document.querySelector('.sc-target')")?;
    let card = bottom(SCENE_SHAPES, "bottom")?;
    let sheet = bottom(".narration", "top")?;
    ensure!(card <= sheet, "the partition ends at {card}, the lesson begins at {sheet}");
    ensure!(!page.sees("sentence")?, "the sentence of the moment takes the picture's room");
    ensure!(!page.sees("scrubber")?, "the lesson's buttons and the transport compete");
    // The second-to-last card is the student's exercise.
    page.run(
        "localStorage.setItem('kraftscope.progress', '05-acknowledged-and-lost 6 0,0,0,0,0,0,-,-')",
        &[],
    )?;
    page.reload()?;
    page.run("kraftscope.lesson('05-acknowledged-and-lost')", &[])?;
    page.wait_until("document.querySelector('[data-testid=goal][data-reached=false]')")?;
    ensure!(page.sees("play")?, "time cannot be let run while the student has to act");
    Ok(())
}

fn panels_hold_their_words(page: &mut Page) -> Result<()> {
    page.run("const k = kraftscope; k.pause(); k.until('acked >= 3')", &[])?;
    page.click("inspect")?;
    for key in ["w", "1"] {
        page.press(&[key])?;
        page.wait_for_paint()?;
        let wide = page.js_number(
            "Math.max(...[...document.querySelectorAll('.side.right *, .explainers *')].map((e) => e.getBoundingClientRect().right))",
        )?;
        ensure!(wide <= 1440.0, "after {key} the right panel reaches to {wide}");
    }
    Ok(())
}

/// Buttons whose text overflows.
const TIGHT: &str = "return [...document.querySelectorAll('button')].filter((e) => e.checkVisibility())
    .filter((e) => e.scrollWidth > e.clientWidth + 1).map((e) => e.textContent.trim()).join('; ')";

fn buttons_hold_their_words(page: &mut Page) -> Result<()> {
    let projector = View { width: 1024, height: 768, ..View::default() };
    for view in [projector, View { language: "zh-CN", ..View::phone() }, View::default()] {
        page.look(view)?;
        page.open("?new")?;
        page.run(
            "const k = kraftscope; k.pause(); k.until('acked >= 3'); k.act('crash broker-1'); k.step(30)",
            &[],
        )?;
        for key in ["Escape", "f", "f"] {
            page.wait_for_paint()?;
            let tight = page.run(TIGHT, &[])?;
            ensure!(tight == "", "{} wide, before {key}: {tight}", view.width);
            page.press(&[key])?;
        }
    }
    Ok(())
}

/// 1280 x 1024 pixels at 400 %, and 1280 x 800 at 200 %.
fn scrolls_when_large(page: &mut Page) -> Result<()> {
    for (width, height) in [(320, 256), (640, 400)] {
        page.look(View { width, height, ..View::default() })?;
        page.open("#lesson=03-leader-dies&card=1")?;
        page.wait_for_paint()?;
        for what in [".sc-target", "[data-testid=before]", "[data-testid=lesson-run]"] {
            let hidden = page.js_text(&format!(
                "(() => {{ const thing = document.querySelector('{what}'); thing.scrollIntoView({{ block: 'center' }}); \
                   const {{ left, top, right, bottom }} = thing.getBoundingClientRect(); \
                   const seen = document.elementFromPoint((left + right) / 2, (top + bottom) / 2); \
                   const fits = left >= 0 && top >= 0 && right <= innerWidth && bottom <= innerHeight; \
                   return fits && thing.contains(seen) ? '' : [left, top, right, bottom, seen?.className].join(' ') }})()"
            ))?;
            ensure!(hidden.is_empty(), "at {width} x {height} no scrolling shows {what}: {hidden}");
        }
        let wide = page.js_number("document.documentElement.scrollWidth")?;
        ensure!(wide <= f64::from(width), "at {width} x {height} the page is {wide} wide");
    }
    Ok(())
}
