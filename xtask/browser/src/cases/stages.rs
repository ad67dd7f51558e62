//! The room that the page gives its scenes. The film tests draw at the sizes in `stages.txt`, so none may be smaller.
//!
//! A name there is `WINDOW-SCREEN` or `WINDOW-present-SCREEN`. In Present, the size is that of the room before the page
//! enlarges it, which is smaller for the Cluster scene (`-cluster`). Articles and exports have fixed sizes.
use super::{Case, Page, View};
use anyhow::{Context, Result, bail, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "no stage is smaller than the film tests assume", run: has_its_room },
    Case { name: "a notice never covers the picture", run: keeps_notices_apart },
    Case { name: "a reload shows the same scene and the same beat", run: keeps_the_beat },
];

const STAGES: &str = include_str!("../../../../crates/scenes/tests/film/stages.txt");
/// In an order in which each can be reached from the one before it.
const SCREENS: [&str; 9] =
    ["first", "sandbox", "pane-3", "pane-2", "question", "playing", "task", "lesson-pane", "challenge"];
const SCENE: &str = "document.querySelector('[data-testid=scene]')";

fn window(name: &str) -> Result<View> {
    let (width, height) = match name {
        "phone" => return Ok(View { height: 664, ..View::phone() }),
        "laptop" => (1366, 768),
        "tablet" => (1024, 768),
        "hall" => (1920, 1080),
        "embed" => (800, 500),
        "embed_phone" => (358, 520),
        _ => bail!("stages.txt names an unknown window, '{name}'"),
    };
    Ok(View { width, height, ..View::default() })
}

fn show(page: &Page, screen: &str) -> Result<()> {
    let go = |fragment: &str| format!("location.hash = '{fragment}'");
    let click = |css: &str| format!("document.querySelector('{css}').click()");
    let (script, sign) = match screen {
        "first" => (String::new(), ".is-welcome"),
        "sandbox" => (go("sandbox"), ".transport"),
        "pane-3" => (click("[data-testid=compare]"), "[data-panes=\"3\"]"),
        "pane-2" => (click("[data-testid=compare-mode-kafkaraft]"), "[data-panes=\"2\"]"),
        "question" => (go("lesson=03-leader-dies&card=4"), ".answer"),
        "playing" => (click(".answer"), ".lesson .caption"),
        "task" => (go("lesson=03-leader-dies&card=8"), ".goal"),
        "lesson-pane" => (go("lesson=12-why-not-raft-per-partition&card=2"), ".cmp-pair"),
        _ => (go("challenge=02-another-leader"), ".level"),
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
        let smallest_text = if name.ends_with("-cluster") { 13.0 } else { 15.0 };
        factor = f64::min(22.0 / smallest_text, real_width / 320.0);
    }
    let room = [real_width, real_height].map(|side| (side / factor).round());
    let fits = room[0] >= width.parse()? && room[1] >= height.parse()?;
    Ok((!fits).then(|| format!("{line} is only {room:?}")))
}

fn has_its_room(page: &mut Page) -> Result<()> {
    let mut left: Vec<&str> =
        STAGES.lines().filter(|it| !it.starts_with("article") && !it.starts_with("export")).collect();
    let mut complaints = Vec::new();
    page.reset()?;
    for (address, screens) in [("?newcomer#home", &SCREENS[..]), ("embed.html", &["sandbox", "question"])] {
        page.open(address)?;
        for screen in screens {
            page.look(window("laptop")?)?;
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

fn keeps_the_beat(page: &mut Page) -> Result<()> {
    page.run(
        "const k = kraftscope; k.pause(); k.scene('quorum'); k.act('crash controller'); k.beat(3)",
        &[],
    )?;
    let before = page.js("kraftscope.at()")?;
    page.reload()?;
    let after = page.js("kraftscope.at()")?;
    ensure!(before["beat"].is_object() && before == after, "{before} became {after}");
    Ok(())
}
