//! Close-up scenes, beats, and the minimal UI around them.
use super::{Case, Page, View, thing};
use anyhow::{Result, ensure};
use serde_json::json;

// Depending on the scenes crate would make every browser command compile the core natively.
#[path = "../../../../picture/scenes/src/picture/text/widths.rs"]
mod widths;

pub(super) const CASES: &[Case] = &[
    Case { name: "the first screen shows a failover and leads to the course and the sandbox", run: greets },
    Case { name: "the first screen and every stop of a lesson have at most ten controls", run: is_quiet },
    Case { name: "a record's motion is visible, in type of at least 15 pixels", run: moves },
    Case { name: "with reduced motion a beat shows only its last frame", run: holds_still },
    Case { name: "the menu zooms into a scene, a link carries it, and escape zooms out", run: zooms },
    Case { name: "a script steps through a controller failover by beats", run: steps_by_script },
    Case {
        name: "a name in a caption highlights its process, and a process offers its menu",
        run: links_words,
    },
    Case { name: "a lesson survives the sandbox's tools and another mode", run: keeps_the_lesson },
    Case { name: "a new sandbox has one partition, and its network splits and heals", run: splits },
    Case { name: "a caption waits for its result, and a click leaves no outline", run: stays_calm },
    Case {
        name: "an experiment offers the wire, waits at its deadline and ends with its result",
        run: loses_a_record,
    },
    Case { name: "keys and values stay text in a scene", run: escapes },
    Case { name: "text is as wide in the browser as the layout takes it to be", run: measures_text },
];

const SCENE: &str = "document.querySelector('[data-testid=scene]')?.dataset.scene";
/// Counts the visible controls, except for answers, objects in the scene, and the header's links to other pages.
pub(super) const CONTROLS: &str =
    "[...document.querySelectorAll('button:not(.answer), select, input, summary, a[href]')]
    .filter((control) => control.checkVisibility() && !control.matches('.header a')).length";
const ONE_PARTITION: &str = "controllers 3\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n\
    producer topics orders\nconsumer topics orders\n----\nuntil ready\nrun 1s\n";

fn first_visit(page: &mut Page, view: View) -> Result<()> {
    page.reset()?;
    page.look(view)?;
    page.open("?newcomer")
}

fn laptop() -> View {
    View { width: 1366, height: 768, ..View::default() }
}

fn greets(page: &mut Page) -> Result<()> {
    first_visit(page, laptop())?;
    page.wait_until(&format!("{SCENE} === 'partition orders-0' && kraftscope.at().time > 0"))?;
    page.observe(
        "/silent for [\\d.]+ s.*limit 9 s/.test(document.querySelector('.sc-svg')?.textContent)",
        || page.click("welcome-act"),
    )?;
    page.wait_until("kraftscope.view().partitions[0].leader !== 1")?;
    page.click("welcome-course")?;
    page.wait_until("kraftscope.at().lesson === '01-partition'")?;
    first_visit(page, laptop())?;
    page.click("welcome-sandbox")?;
    page.wait_until(
        "kraftscope.at().scene === 'cluster' && document.querySelector('[data-testid=break-menu]')",
    )
}

fn is_quiet(page: &mut Page) -> Result<()> {
    for view in [laptop(), View::phone()] {
        first_visit(page, view)?;
        let count = page.js_number(CONTROLS)?;
        ensure!((5.0..=10.0).contains(&count), "the first screen has {count} controls");
        super::lessons::open(page, "04-isr")?;
        super::lessons::take_and_check(page, |page| {
            let count = page.js_number(CONTROLS)?;
            ensure!(count <= 10.0, "{count} controls at {}", page.js("kraftscope.at()")?);
            Ok(())
        })?;
    }
    Ok(())
}

/// Starts the beat in which a record is appended. Returns the number of distinct positions at which its value is drawn.
fn places_of_a_record(page: &mut Page) -> Result<u64> {
    let body = "const k = kraftscope;
        k.load(arguments[0]); k.scene('partition orders-0'); k.act('send producer-1 orders-0 ada value parcel'); k.beat(0);
        await new Promise((done) => setTimeout(done, 1000));
        document.querySelector('[data-testid=forward]').click();
        const places = new Set();
        // However long a frame takes, it advances a beat by at most 100 ms.
        for (let played = 0; played < 2500;) {
          const began = performance.now();
          await new Promise(requestAnimationFrame);
          played += Math.min(performance.now() - began, 100);
          const value = [...document.querySelectorAll('.sc-svg text')].findLast((text) => text.textContent === 'parcel');
          if (value) places.add(Math.round(value.getBoundingClientRect().x));
        }
        return places.size;";
    Ok(page
        .run(&format!("return (async () => {{ {body} }})()"), &[json!(ONE_PARTITION)])?
        .as_u64()
        .unwrap_or(0))
}

fn moves(page: &mut Page) -> Result<()> {
    let places = places_of_a_record(page)?;
    ensure!(places >= 3, "the record was drawn at {places} places");
    first_visit(page, laptop())?;
    for scene in [
        "",
        "k.lesson('04-isr')",
        "k.lesson('02-election')",
        "k.lesson('18-rebalance')",
        "k.lesson('22-compaction')",
    ] {
        page.run(&format!("const k = kraftscope; {scene}"), &[])?;
        page.wait_for_paint()?;
        page.wait_until("document.querySelector('.sc-svg text')")?;
        let smallest = page.js_number(
            "Math.min(...[...document.querySelectorAll('.sc-svg text')].map((text) => text.getAttribute('font-size') * text.getScreenCTM().a))",
        )?;
        ensure!(smallest >= 14.95, "`{scene}` has type of {smallest} pixels");
    }
    Ok(())
}

fn holds_still(page: &mut Page) -> Result<()> {
    page.look(View { reduced_motion: true, ..View::default() })?;
    let places = places_of_a_record(page)?;
    ensure!(places == 1, "the record was drawn at {places} places");
    Ok(())
}

fn zooms(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.click_css(&thing("Partition orders-0"))?;
    page.click("do-zoom")?;
    page.wait_until(&format!("{SCENE} === 'partition orders-0'"))?;
    let link = page.js_text("kraftscope.share()")?;
    page.press(&["Escape"])?;
    page.wait_until(&format!("{SCENE} === 'cluster'"))?;
    page.select("scene-picker", "quorum")?;
    page.wait_until(&format!("{SCENE} === 'quorum'"))?;
    page.reset()?;
    page.open_url(&link)?;
    page.wait_until(&format!("{SCENE} === 'partition orders-0'"))
}

fn steps_by_script(page: &mut Page) -> Result<()> {
    let body = "const k = kraftscope;
        k.load(arguments[0]); k.scene('quorum');
        const began = k.at().event;
        k.act('crash controller-' + (k.view().controllers.find((it) => it.active).id - 100));
        const kinds = [k.at().beat.kind];
        while (kinds.length < 30 && kinds.at(-1) !== 'activate') kinds.push(k.beat().kind);
        return [kinds, k.beats(began, k.at().event).map((beat) => beat.kind), k.beatBack().kind, k.scenes(), k.scene('nothing')];";
    let got = page.run(body, &[json!(ONE_PARTITION)])?;
    let kinds = got[0].as_array().cloned().unwrap_or_default();
    ensure!(kinds.len() <= 14 && kinds.contains(&json!("ballot")), "the failover is {}", got[0]);
    ensure!(got[1] == got[0] && got[2] == kinds[kinds.len() - 2], "stepping and listing differ: {got}");
    ensure!(
        got[3].as_array().is_some_and(|all| all.contains(&json!("log orders-0"))) && got[4].is_string(),
        "{got}"
    );
    Ok(())
}

fn links_words(page: &mut Page) -> Result<()> {
    first_visit(page, laptop())?;
    page.run("kraftscope.act('pause broker-2'); kraftscope.pause()", &[])?;
    page.wait_until(
        "document.querySelector('.phrase[data-node=broker-2]') && document.querySelector('.sc-target')",
    )?;
    page.click_css(".phrase[data-node=broker-2]")?;
    page.wait_until("document.querySelector('.sc-target[data-node=broker-2][data-lit]')")?;
    page.run("document.querySelector('.sc-target[data-node=broker-3]').focus()", &[])?;
    page.press(&["Enter"])?;
    page.click("do-crash")?;
    page.wait_until("kraftscope.text().includes('crash broker-3')")
}

fn keeps_the_lesson(page: &mut Page) -> Result<()> {
    const AT_CARD: &str = "kraftscope.at().lesson === '04-isr' && kraftscope.at().card === 3";
    page.open("#lesson=04-isr&card=3")?;
    page.click("more-open")?;
    page.click("more-tools")?;
    page.wait_until(&format!("{AT_CARD} && document.querySelector('[data-testid=inspect]')"))?;
    page.click("mode-zookeeper")?;
    page.wait_until("kraftscope.view().ensemble && !document.querySelector('[data-testid=busy]')")?;
    page.click("to-lesson")?;
    page.wait_until(&format!("{AT_CARD} && document.querySelector('.app.is-quiet')"))
}

fn splits(page: &mut Page) -> Result<()> {
    page.reset()?;
    page.open("?newcomer#sandbox")?;
    page.run("kraftscope.pause()", &[])?;
    ensure!(
        page.js_number("kraftscope.view().partitions.length")? == 1.0,
        "the sandbox has several partitions"
    );
    page.click("break-menu")?;
    page.click("do-split-network")?;
    page.wait_until("kraftscope.at().beat?.text.startsWith('The network splits')")?;
    page.select("scene-picker", "quorum")?;
    page.wait_until("document.querySelector('.sc-svg')?.textContent.includes('no majority')")?;
    page.click("do-heal-network")?;
    page.wait_until("kraftscope.view().links.length === 0")
}

pub(super) fn loses_a_record(page: &mut Page) -> Result<()> {
    page.reset()?;
    page.open("?newcomer#sandbox")?;
    page.play_by_beats()?;
    page.run("kraftscope.pause()", &[])?;
    page.click("send-menu")?;
    page.click("do-stop-sending")?;
    let prepare =
        "const k = kraftscope; k.pause(); k.seekTime(k.at().time + 3000); k.act('acks producer-1 1')";
    page.run(prepare, &[])?;
    let end = "kraftscope.view().partitions[0].copies[0].log.end";
    let before = page.js_number(end)?;
    page.click("send-menu")?;
    page.click("do-send-one")?;
    page.run("kraftscope.beat()", &[])?;
    page.wait_until(&format!("kraftscope.at().beat?.kind === 'append' && {end} === {before} + 1"))?;
    page.click("break-menu")?;
    page.click("do-crash-leader")?;
    page.click("lose-copies")?;
    page.press(&["+", "+", "+"])?;
    page.click("play")?;
    page.click("wait")?;
    page.wait_until("/^Result: .*lost/.test(document.querySelector('[data-testid=sentence]').textContent)")
}

fn stays_calm(page: &mut Page) -> Result<()> {
    const IS_PENDING: &str = "document.querySelector('.moment .sentence').textContent.trim().endsWith('…')";
    let body = "const k = kraftscope; k.load(arguments[0]); k.pause(); k.scene('partition orders-0');
        k.act('send producer-1 orders-0');
        for (let beats = 0; beats < 9 && k.beat().kind !== 'commit'; beats += 1);
        k.beatBack();";
    page.run(body, &[json!(ONE_PARTITION)])?;
    page.observe(IS_PENDING, || page.click("forward"))?;
    page.wait_until(&format!("kraftscope.at().beat.kind === 'commit' && !({IS_PENDING})"))?;
    page.press(&["ArrowLeft"])?;
    let outline =
        page.js_text("getComputedStyle(document.querySelector('[data-testid=forward]')).outlineStyle")?;
    ensure!(outline == "none", "a clicked button gets an outline from a shortcut");
    page.click_css(".sc-target[data-node=producer-1]")?;
    page.press(&["Escape"])?;
    page.wait_until(
        "[...document.querySelectorAll('.sc-target')]
            .every((it) => ['none', 'rgba(0, 0, 0, 0)'].includes(getComputedStyle(it).stroke))",
    )
}

fn escapes(page: &mut Page) -> Result<()> {
    let run = format!("{ONE_PARTITION}send producer-1 orders-0 <b>& value <i/>\nrun 1s\n");
    page.run("kraftscope.load(arguments[0]); kraftscope.scene('log orders-0')", &[json!(run)])?;
    page.wait_until(
        "['<b>&', '<i/>'].every((text) => document.querySelector('.sc-svg')?.textContent.includes(text))",
    )?;
    ensure!(page.count(".sc-svg b, .sc-svg i")? == 0, "a key has become markup");
    Ok(())
}

/// The native tests find covered text by the widths in `kraftscope_scenes::text`, which hold only for the bundled font.
fn measures_text(page: &mut Page) -> Result<()> {
    const TEXTS: &str = "[...document.querySelectorAll('.sc-svg text')].filter((text) => text.textContent).map((text) =>
        [text.textContent, +text.getAttribute('font-size'), text.hasAttribute('font-weight'), text.getComputedTextLength()])";
    for language in ["en", "zh-CN"] {
        page.look(View { language, ..laptop() })?;
        page.open("?new")?;
        page.run(
            "kraftscope.pause(); kraftscope.act('crash broker-1'); kraftscope.beat(); kraftscope.beat()",
            &[],
        )?;
        page.wait_for_paint()?;
        let texts: Vec<(String, f64, bool, f64)> = serde_json::from_value(page.js(TEXTS)?)?;
        ensure!(texts.len() > 20, "the scene has only {texts:?}");
        for (text, size, is_bold, drawn) in texts {
            let known = |c: char| {
                widths::WIDTHS.iter().find(|entry| entry.0 == c).map(|entry| entry.1[usize::from(is_bold)])
            };
            let expected: f64 =
                text.chars().map(|c| f64::from(known(c).unwrap_or(1000)) * size / 1000.0).sum();
            ensure!((drawn - expected).abs() <= 1.0, "'{text}' is {drawn} wide instead of {expected}");
        }
    }
    Ok(())
}
