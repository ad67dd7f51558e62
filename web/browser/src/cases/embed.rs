//! The page when embedded in other pages or opened from the command line.
use super::{Case, Page, View};
use anyhow::{Context, Result, ensure};
use serde_json::json;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use xtask::shell;

pub(super) const CASES: &[Case] = &[
    Case { name: "embedded clusters have separate runs and share one module", run: embeds },
    Case { name: "an element reports steps, goals and errors", run: tells },
    Case { name: "an element offers scenes and beats", run: offers_beats },
    Case { name: "an embedded lesson has its scene and text with any controls", run: embeds_a_lesson },
    Case { name: "a link to a run carries its scene", run: links_a_scene },
    Case { name: "an embedded local file shows only the picture", run: embeds_from_disk },
    Case { name: "the command line opens the page with a run", run: opens },
];

/// The iframe windows of all the elements.
const WINDOWS: &str = "[...document.querySelectorAll('kraft-scope')].map((e) => e.shadowRoot.querySelector('iframe')?.contentWindow)";

fn embeds(page: &mut Page) -> Result<()> {
    page.visit("examples/page.html")?;
    let kept = "JSON.stringify([{ ...localStorage }, { ...sessionStorage }])";
    let own = page.js_text(kept)?;
    page.wait_long_until(&format!("{WINDOWS}.every((w) => w?.kraftscope?.ready)"))?;
    let digests = format!("{WINDOWS}.map((w) => w.kraftscope.digest())");
    let before = page.js(&digests)?;
    page.run("return document.querySelector('#crash').call('act', 'crash broker-2')", &[])?;
    let after = page.js(&digests)?;
    ensure!(before[0] != after[0] && before[1] == after[1], "a crash in one of {before} led to {after}");
    let of = |list: &str| format!("{list}.filter((entry) => entry.name.endsWith('.wasm')).length");
    let here = page.js_number(&of("performance.getEntriesByType('resource')"))?;
    let there = page
        .js_number(&of(&format!("{WINDOWS}.flatMap((w) => w.performance.getEntriesByType('resource'))")))?;
    ensure!(
        (here, there) == (1.0, 0.0),
        "the module was loaded {here} times here and {there} times in frames"
    );
    let header = page.js_number(&format!("{WINDOWS}[0].document.querySelector('.header').offsetHeight"))?;
    ensure!(header == 0.0, "an embedded page has its header, {header} pixels high");
    // A page saves its run on unload at the latest.
    page.run("document.querySelectorAll('kraft-scope, iframe').forEach((frame) => frame.remove())", &[])?;
    let after = page.js_text(kept)?;
    ensure!(own.contains("kraftscope.frames") && own == after, "what the reader had is now: {after}");
    Ok(())
}

/// A challenge that is solved by one crash.
const CHALLENGE: &str = "level 1\ntitle Another leader\ngoal leader orders-0 = broker-2\npar 1\nsolution crash broker-1\n\
    controllers 1\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n----\nuntil ready\n";

fn tells(page: &mut Page) -> Result<()> {
    page.visit("examples/page.html")?;
    let begin = "const scope = document.querySelector('#crash'); window.heard = [];
        for (const kind of ['step', 'goal-reached', 'error']) scope.addEventListener(kind, () => heard.push(kind));
        scope.setAttribute('scenario', arguments[0])";
    page.run(begin, &[json!(CHALLENGE)])?;
    let solve = "const scope = document.querySelector('#crash');
        return scope.call('act', 'crash broker-1').then(() => scope.call('until', 'leader orders-0 = broker-2'))";
    page.run(solve, &[])?;
    page.wait_until("heard.includes('step') && heard.includes('goal-reached')")?;
    page.expect_console_errors();
    page.run("document.querySelector('#crash').setAttribute('scenario', 'nowhere.txt')", &[])?;
    page.wait_until("heard.includes('error')")?;
    let said =
        page.js_text("document.querySelector('#crash').shadowRoot.querySelector('[role=alert]').innerText")?;
    ensure!(said.contains("nowhere.txt: 404"), "the element says: {said}");
    Ok(())
}

fn offers_beats(page: &mut Page) -> Result<()> {
    page.visit("examples/page.html")?;
    let calls = "window.scope = document.querySelector('#crash'); window.heard = [];
        scope.addEventListener('beat', ({ detail }) => heard.push(detail.text));
        scope.addEventListener('error', ({ message }) => { window.refused = message; });
        return (async () => {
          const { scene } = await scope.call('at');
          const [first, , back] = [await scope.beat(), await scope.beat(), await scope.beatBack()];
          window.shown = back.text;
          return [scene, first.text === back.text, (await scope.beats()).length > 1, (await scope.scenes()).includes('quorum')];
        })()";
    let answers = page.run(calls, &[])?;
    ensure!(answers == json!(["partition orders-0", true, true, true]), "{answers}");
    page.wait_until("heard.includes(shown)")?;
    let change = "return scope.call('digest').then(async (before) => {
          scope.setAttribute('scene', 'quorum');
          scope.setAttribute('scene', 'partition nothing-0');
          return [(await scope.call('at')).scene, before === await scope.call('digest'), refused.includes('nothing')];
        })";
    let answers = page.run(change, &[])?;
    ensure!(answers == json!(["quorum", true, true]), "{answers}");
    Ok(())
}

fn embeds_a_lesson(page: &mut Page) -> Result<()> {
    page.look(View { width: 832, height: 520, ..View::default() })?;
    for (controls, expected) in
        [("none", (false, false)), ("transport", (true, false)), ("full", (true, true))]
    {
        page.open(&format!("?embed&controls={controls}#lesson=03-leader-dies&card=2"))?;
        page.wait_until("document.querySelector('.sc-svg')?.getBoundingClientRect().height > 200")?;
        let has_header = page.js_number("document.querySelector('.header').offsetHeight")? > 0.0;
        let seen = (page.sees("play")?, has_header);
        ensure!(seen == expected && page.sees("predict")?, "{controls}: buttons and header {seen:?}");
        let clipped = page.js_number(
            "[...document.querySelectorAll('.narration-words')].map((it) => it.scrollHeight - it.clientHeight)[0]",
        )?;
        ensure!(clipped <= 1.0, "{controls}: {clipped} pixels of the question are hidden");
        page.screenshot(&shell::target_dir()?.join("browser").join(format!("embed-{controls}.png")))?;
    }
    Ok(())
}

fn links_a_scene(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.scene('partition orders-0')", &[])?;
    let link = page.js_text("kraftscope.share()")?;
    ensure!(link.ends_with("&scene=partition=orders-0"), "{link}");
    // From then on, the tab takes the link for an older state of its own run.
    page.wait_until("location.hash.includes('scene=')")?;
    page.run("kraftscope.scene('cluster')", &[])?;
    page.open_url(&link)?;
    page.wait_until("kraftscope.at().scene === 'partition orders-0'")
}

fn embeds_from_disk(page: &mut Page) -> Result<()> {
    page.open_single_file_with("?embed&controls=none&lang=zh&theme=dark")?;
    page.wait_until("document.querySelector('[data-testid=embed-open]')?.innerText.includes('打开')")?;
    let header = page.js_number("document.querySelector('.header').offsetHeight")?;
    let seen = (page.sees("sentence")?, page.sees("play")?, header);
    ensure!(seen == (true, false, 0.0), "sentence, buttons and height of the header: {seen:?}");
    let theme = page.js_text("document.documentElement.dataset.theme")?;
    ensure!(theme == "dark", "the theme is {theme}");
    Ok(())
}

fn opens(page: &mut Page) -> Result<()> {
    let program = std::env::var("KRAFTSCOPE_CLI").context("KRAFTSCOPE_CLI names the command line")?;
    let file = shell::target_dir()?.join("browser").join("open.txt");
    shell::write(&file, "brokers 3\ntopic orders replicas 3\n----\nuntil ready\ncrash broker-2\nrun 1s\n")?;
    let mut command = Command::new(program);
    command.args(["open", "--port", "0", "--no-browser"]).arg(file);
    command.env("KRAFTSCOPE_PAGE", page.single_file());
    let mut opened = command.stdout(Stdio::piped()).spawn()?;
    let mut said = String::new();
    BufReader::new(opened.stdout.take().context("it is piped")?).read_line(&mut said)?;
    let url = said.split_whitespace().nth(1).context("it says no address")?;
    let shown = page.open_url(url).and_then(|()| page.js_text("kraftscope.text()"));
    let answered = super::search::open_answer(page);
    opened.kill()?;
    opened.wait()?;
    let shown = shown?;
    ensure!(shown.contains("crash broker-2"), "the page shows:\n{shown}");
    answered
}
