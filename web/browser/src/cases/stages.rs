//! The room that the page gives its scenes. The scene tests draw at the sizes in `stages.txt`, so none may be smaller.
//!
//! A name there is `WINDOW-SCREEN` or `WINDOW-present-SCREEN`. In Present, the size is that of the room before the page
//! enlarges it, which is smaller for the Cluster scene (`-cluster`) and below a what-if's banner (`-banner`). Articles
//! and exports have fixed sizes.
use super::{Case, Page, View};
use anyhow::{Context, Result, bail, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "no stage is smaller than the scene tests assume", run: is_large_enough },
    Case { name: "a notice never covers the picture", run: keeps_notices_apart },
    Case { name: "details, definitions and the inspector never cover the picture", run: keeps_panels_apart },
    Case { name: "a tall picture scrolls to its beat, and with the keyboard", run: scrolls },
    Case { name: "a reload shows the same scene and the same beat", run: keeps_the_beat },
];

const STAGES: &str = include_str!("../../../../picture/scenes/tests/all/stages.txt");
/// In an order in which each can be reached from the one before it.
const SCREENS: [&str; 9] =
    ["first", "sandbox", "why", "compare", "question", "playing", "task", "lesson-pane", "challenge"];
const SCENE: &str = "document.querySelector('[data-testid=scene]')";
/// The size of the smallest text in the visible scenes, in CSS pixels.
pub(super) const SMALLEST_TEXT: &str = "Math.min(...[...document.querySelectorAll('.sc-svg text')] \
    .filter((text) => text.closest('.sc')?.offsetWidth > 0) \
    .map((text) => text.getAttribute('font-size') * text.getScreenCTM().a))";

pub(super) fn window(name: &str) -> Result<View> {
    let (width, height) = match name {
        "phone" => return Ok(View { height: 664, ..View::phone() }),
        "laptop" => (1366, 768),
        "tablet" => (1024, 768),
        "projector" => (1280, 720),
        "hall" => (1920, 1080),
        "embed" => (800, 500),
        "embed_phone" => (358, 520),
        _ => bail!("stages.txt names an unknown window, '{name}'"),
    };
    Ok(View { width, height, ..View::default() })
}

pub(super) fn show(page: &Page, screen: &str) -> Result<()> {
    let go = |fragment: &str| format!("location.hash = '{fragment}'");
    let click = |css: &str| format!("document.querySelector('{css}').click()");
    let (script, sign) = match screen {
        "first" => (String::new(), ".is-welcome"),
        "sandbox" => (go("sandbox"), ".transport"),
        "why" => (click("#why-button"), ".explainers"),
        "compare" => {
            ("dispatchEvent(new KeyboardEvent('keydown', { key: 'v' }))".to_owned(), ".cmp-chart svg")
        }
        "question" => (go("lesson=03-leader-dies&card=5"), ".answer"),
        "playing" => (click("[data-testid=answer-0]"), ".lesson .caption"),
        "task" => (go("lesson=03-leader-dies&card=8"), ".goal"),
        "lesson-pane" => (go("lesson=12-why-not-raft-per-partition&card=idle-raft"), ".cmp-pair"),
        _ => (go("challenge=02-another-leader"), ".challenge"),
    };
    page.run(&script, &[])?;
    page.wait_until(&format!("document.querySelector('{sign}') && !document.querySelector('.busy')"))?;
    page.run("kraftscope.pause(); document.querySelector('[data-testid=notice-dismiss]')?.click()", &[])
        .map(drop)
}

/// Measures the stage that a line of `stages.txt` names. Returns a complaint if it is too small.
fn measure(page: &Page, line: &str) -> Result<Option<String>> {
    let [name, width, height] = line.split(' ').collect::<Vec<_>>()[..] else {
        bail!("stages.txt: expected a name, a width and a height in '{line}'")
    };
    page.look(window(name.split('-').next().context("a window")?)?)?;
    page.wait_for_paint()?;
    let is_present = name.contains("-present-");
    if is_present {
        page.press(&["f"])?;
        page.wait_until("document.querySelector('.app[data-present=true]')")?;
    }
    let real_width = page.js_number(&format!("{SCENE}.offsetWidth"))?;
    let real_height = page.js_number(&format!("{SCENE}.offsetHeight"))?;
    let mut factor = 1.0;
    if is_present {
        page.press(&["f"])?;
        let smallest_text = if name.ends_with("-cluster") || real_width < 660.0 { 13.0 } else { 15.0 };
        factor = if name.contains("pane") {
            f64::min(22.0 / smallest_text, real_width / 320.0)
        } else {
            let growth = f64::min(real_width / 1280.0, real_height / 520.0).max(1.0);
            let wide_from = if name.ends_with("-cluster") { 641.0 } else { 851.0 };
            f64::min(growth * f64::max(20.0 / 15.0, 18.0 / smallest_text), real_width / wide_from)
        };
    }
    let size = [real_width, real_height].map(|side| (side / factor).round());
    let fits = size[0] >= width.parse()? && size[1] >= height.parse()?;
    Ok((!fits).then(|| format!("{line} is only {size:?}")))
}

fn is_large_enough(page: &mut Page) -> Result<()> {
    let mut left: Vec<&str> =
        STAGES.lines().filter(|line| !line.starts_with("article") && !line.starts_with("export")).collect();
    let mut complaints = Vec::new();
    page.reset()?;
    for (address, screens) in [("?newcomer#home", &SCREENS[..]), ("embed.html", &["sandbox", "question"])] {
        page.open(address)?;
        for screen in screens {
            page.look(window("laptop")?)?;
            page.wait_for_paint()?;
            show(page, screen)?;
            let is_shown = |line: &mut &str| {
                line.contains(screen) && line.starts_with("embed") == address.starts_with("embed")
            };
            for line in left.extract_if(.., is_shown) {
                complaints.extend(measure(page, line)?);
            }
        }
    }
    ensure!(
        complaints.is_empty() && left.is_empty(),
        "too small: {complaints:#?}; unknown screens: {left:?}"
    );
    Ok(())
}

fn keeps_notices_apart(page: &mut Page) -> Result<()> {
    let is_apart = format!(
        "const scene = {SCENE}.getBoundingClientRect(); \
         const notice = document.querySelector('[data-testid=notice]').getBoundingClientRect(); \
         return (notice.top >= scene.bottom || notice.left >= scene.right) && notice.bottom <= innerHeight"
    );
    for screen in ["sandbox", "task"] {
        show(page, screen)?;
        for name in ["phone", "tablet", "laptop"] {
            page.look(window(name)?)?;
            page.wait_for_paint()?;
            for mode in ["Present", "the page"] {
                page.press(&["f"])?;
                page.run("try { kraftscope.act('crash broker-99') } catch {}", &[])?;
                page.wait_until("document.querySelector('[data-testid=notice]')")?;
                ensure!(page.run(&is_apart, &[])? == true, "{name}, {screen}, in {mode}");
            }
        }
    }
    Ok(())
}

/// Fails unless the element is shown below or beside a picture of a useful size.
fn ensure_apart(page: &Page, css: &str, name: &str) -> Result<()> {
    page.wait_until(&format!("document.querySelector('{css}')?.offsetHeight > 0"))?;
    let is_apart = format!(
        "const scene = {SCENE}.getBoundingClientRect(); \
         const other = document.querySelector('{css}').getBoundingClientRect(); \
         return (other.top >= scene.bottom - 1 || other.left >= scene.right - 1) && other.top < innerHeight \
           && scene.top >= 0 && scene.height >= 240 && scene.width >= 390"
    );
    ensure!(page.run(&is_apart, &[])? == true, "{name}: {css} leaves too little of the picture");
    Ok(())
}

fn keeps_panels_apart(page: &mut Page) -> Result<()> {
    for screen in ["sandbox", "challenge"] {
        show(page, screen)?;
        for name in ["phone", "tablet"] {
            page.look(window(name)?)?;
            page.wait_for_paint()?;
            page.press(&["1"])?;
            page.press(&["m"])?;
            page.click("do-inspect")?;
            ensure_apart(page, ".side.right", name)?;
        }
    }
    // This card has no second picture, whose edge would take some of a phone's width.
    page.run("location.hash = 'lesson=06-epochs-all-the-way-down&card=1'", &[])?;
    page.wait_until("document.querySelector('.prose-more')")?;
    page.click_css(".prose-more > summary")?;
    for name in ["phone", "tablet", "laptop"] {
        page.look(window(name)?)?;
        page.wait_for_paint()?;
        ensure_apart(page, ".prose-more > .prose", name)?;
        page.run("document.querySelector('.term').focus()", &[])?;
        ensure_apart(page, ".term-tip", name)?;
    }
    Ok(())
}

fn scrolls(page: &mut Page) -> Result<()> {
    page.look(window("embed_phone")?)?;
    let run = "controllers 9\nbrokers 1\n----\nuntil ready\n";
    page.run("const k = kraftscope; k.load(arguments[0]); k.pause(); k.scene('quorum')", &[run.into()])?;
    page.wait_until(&format!("{SCENE}.hasAttribute('data-tall')"))?;
    page.run(&format!("{SCENE}.scrollTop = 0; kraftscope.act('crash controller-9')"), &[])?;
    page.wait_until(&format!(
        "{SCENE}.scrollTop > 0 && [...{SCENE}.querySelectorAll('text')].some((it) => it.textContent.includes('crash') \
         && it.getBoundingClientRect().bottom <= {SCENE}.getBoundingClientRect().bottom)"
    ))?;
    page.run(&format!("{SCENE}.querySelector('.sc-target').focus(); {SCENE}.scrollTop = 0"), &[])?;
    page.press(&["ArrowDown"])?;
    page.wait_until(&format!("{SCENE}.scrollTop > 0"))
}

fn keeps_the_beat(page: &mut Page) -> Result<()> {
    page.run(
        "const k = kraftscope; k.pause(); k.scene('quorum'); k.act('crash controller'); k.beat(3)",
        &[],
    )?;
    survives_a_reload(page)?;
    show(page, "question")?;
    show(page, "playing")?;
    page.run("kraftscope.beat(2)", &[])?;
    survives_a_reload(page)?;
    // This run is too long to load at once.
    show(page, "challenge")?;
    page.run(
        "const k = kraftscope; k.scene('logs'); k.act('run 300s'); k.act('crash broker-3'); k.beat(2)",
        &[],
    )?;
    survives_a_reload(page)
}

fn survives_a_reload(page: &mut Page) -> Result<()> {
    let before = page.js("kraftscope.at()")?;
    page.reload()?;
    page.wait_until("kraftscope.at().beat")?;
    let after = page.js("kraftscope.at()")?;
    ensure!(before["beat"].is_object() && before == after, "{before} became {after}");
    Ok(())
}
