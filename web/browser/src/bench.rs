//! `cargo xtask browser-bench`: measures the page's performance in a real browser and prints JSON.
//!
//! It measures the `dist` build, which is what users get, or the `serve` build with `--dev`. Times are measured by the
//! browser, in milliseconds. `--sequence` measures only the sequence, `--scenes` only the close-up scenes, `--labs`
//! only the verdicts, `--why` only the Why card, `--drills` only the next question and a consequence,
//! `--whiteboard` only the verdicts on drawings, `--search` only search, `--outcome` only the results,
//! `--compare` only the opening of comparisons,
//! `--link` only a link to a long run, and `--loading` only visits to `dist/`, or to the folder after `--dist`.
use crate::cases;
use crate::page::Page;
use crate::sizes;
use crate::stage::Stage;
use anyhow::Result;
use serde_json::{Value, json};
use xtask::Profile;
use xtask::shell;

/// The number of frames measured on the large stage.
const PLAYED_FRAMES: u32 = 240;
/// The number of frames measured per scene.
const SCENE_FRAMES: u32 = 900;
/// The number of frames measured during a search.
const BUG_SEARCH_FRAMES: u32 = 600;

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Measurement {
    Scenes,
    Lecture,
    Sequence,
    Labs,
    Why,
    Knobs,
    Drills,
    Whiteboard,
    Search,
    Outcome,
    Compare,
    Link,
    Loading,
}

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Take only this measurement
    only: Option<Measurement>,
    /// Measure the page of `serve`
    #[arg(long)]
    dev: bool,
    /// Play clusters of 3, 15 and 50 brokers for this long each
    #[arg(long, value_name = "SECONDS", conflicts_with = "only")]
    sizes: Option<u32>,
    /// Measure the build in this folder
    #[arg(long, value_name = "DIR")]
    dist: Option<std::path::PathBuf>,
}

pub(crate) fn run(args: Args) -> Result<()> {
    let profile = if args.dev { Profile::Dev } else { Profile::Release };
    let stage = match (args.dist, args.only) {
        (Some(folder), _) => Stage::of_folder(&folder)?,
        (None, Some(Measurement::Loading)) => Stage::of_folder(&shell::root().join("dist"))?,
        (None, Some(Measurement::Search)) => Stage::prepared(profile)?,
        (None, _) => Stage::new(profile)?,
    };
    let page = &mut stage.browser()?;
    // A first visit needs an empty cache.
    if args.only != Some(Measurement::Loading) {
        page.reset()?;
    }
    if let Some(seconds) = args.sizes {
        return sizes::measure(page, seconds);
    }
    let measure = match args.only {
        None => all,
        Some(Measurement::Scenes) => scenes,
        Some(Measurement::Lecture) => crate::lecture::measure,
        Some(Measurement::Sequence) => sequence,
        Some(Measurement::Labs) => labs,
        Some(Measurement::Why) => why,
        Some(Measurement::Knobs) => knobs,
        Some(Measurement::Drills) => drills,
        Some(Measurement::Whiteboard) => whiteboard,
        Some(Measurement::Search) => search,
        Some(Measurement::Outcome) => outcome,
        Some(Measurement::Compare) => comparisons,
        Some(Measurement::Link) => crate::loading::long_link,
        Some(Measurement::Loading) => crate::loading::measure,
    };
    println!("{:#}", measure(page)?);
    Ok(())
}

fn all(page: &mut Page) -> Result<Value> {
    page.open("")?;
    Ok(json!({
        "opened_ms": page.js("kraftscope.opened()")?,
        "digests": cases::compare_with_native(page)?,
        "seek": fresh(page, "kraftscope.bench('seek')")?,
        "memory_after_seeks_bytes": page.js("kraftscope.memory()")?,
        "quorum": fresh(page, "kraftscope.bench('quorum')")?,
        "scenes": scenes(page)?,
        "big_stage": big_stage(page)?,
        "sequence": sequence(page)?,
        "bug-search": bug_search(page)?,
        "why": why(page)?,
        "knobs": knobs(page)?,
        "comparisons": comparisons(page)?,
        "drills": drills(page)?,
        "labs": labs(page)?,
        "whiteboard": whiteboard(page)?,
    }))
}

/// Runs a measurement on a freshly loaded page.
fn fresh(page: &mut Page, expression: &str) -> Result<Value> {
    page.open("")?;
    page.js(expression)
}

/// Main-thread milliseconds per frame for each scene while it plays a fault beat by beat.
fn scenes(page: &mut Page) -> Result<Value> {
    const RUN: &str = "controllers 3\nbrokers 3\ntopic orders partitions 3 replicas 3 first-broker 1\n\
        producer topics orders interval 400ms keys 6\nconsumer topics orders group shop\nconsumer topics orders group shop\n\
        ----\nuntil ready\nrun 20s\n";
    const LARGE: &str = "controllers 3\nbrokers 64\ntopic orders partitions 1000 replicas 3\n\
        producer topics orders interval 400ms keys 6\n----\nuntil ready\nrun 2s\n";
    // Other builds may name the option differently, and have it as their default.
    const BEAT_BY_BEAT: &str = "const pace = document.querySelector('[data-testid=pace]');
        const option = pace.querySelector('[value=beats]');
        if (option) option.selected = true;
        pace.dispatchEvent(new Event('change', { bubbles: true }));";
    let old = format!("{RUN}run 30m\n");
    let zookeeper = LARGE.replace("controllers 3", "release 3.9\nmode zookeeper\nzookeepers 3");
    let mut report = serde_json::Map::new();
    for (run, scene, victim) in [
        (RUN, "partition orders-0", "'broker-1'"),
        (RUN, "quorum", "'controller-' + (k.view().controllers.find((it) => it.active).id - 100)"),
        (RUN, "log orders-0", "'broker-1'"),
        (RUN, "group shop", "'consumer-2'"),
        (RUN, "cluster", "'broker-1'"),
        (LARGE, "cluster", "'broker-1'"),
        (RUN, "metadata", "'broker-1'"),
        (LARGE, "metadata", "'broker-1'"),
        (&old, "cluster", "'broker-1'"),
        (&old, "metadata", "'broker-1'"),
        (&zookeeper, "cluster", "'broker-1'"),
        (&zookeeper, "metadata", "'broker-1'"),
    ] {
        page.open("")?;
        page.reveal("pace")?;
        page.run(BEAT_BY_BEAT, &[])?;
        page.close_menu()?;
        let begin = format!(
            "const k = kraftscope; k.load(arguments[0]); k.scene(arguments[1]); k.act('crash ' + {victim})"
        );
        page.run(&begin, &[json!(run), json!(scene)])?;
        page.wait_for_paint()?;
        let cluster = match run {
            RUN => "",
            LARGE => ", 64 brokers, 1000 partitions",
            _ if run == old => ", after 30 min",
            _ => ", ZooKeeper, 64 brokers, 1000 partitions",
        };
        report.insert(format!("{scene}{cluster}"), played(page, SCENE_FRAMES)?);
    }
    Ok(report.into())
}

/// Milliseconds from a move of each knob of the core course to the next painted frame.
fn knobs(page: &mut Page) -> Result<Value> {
    let body = "const slider = document.querySelector('[data-testid=knob]');
        const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
        return (async () => {
            const times = [];
            while (times.length < 40) {
                await painted();
                const began = performance.now();
                slider.value = (Number(slider.value) + 1) % (Number(slider.max) + 1);
                slider.dispatchEvent(new Event('input', { bubbles: true }));
                await painted();
                times.push(Math.round(performance.now() - began));
            }
            times.sort((a, b) => a - b);
            return { median: times[20], max: times[39] };
        })();";
    let mut report = serde_json::Map::new();
    for link in cases::KNOBS {
        page.open(link)?;
        page.wait_until("document.querySelector('[data-testid=knob]')")?;
        report.insert(link.to_owned(), page.run(body, &[])?);
    }
    Ok(report.into())
}

/// Milliseconds from a question to the frame after its card, at 40 beats of a failover in the default sandbox.
fn why(page: &mut Page) -> Result<Value> {
    let body = "const k = kraftscope;
        const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
        k.pause();
        k.seekTime(60000);
        k.act('crash broker-1');
        return (async () => {
            const times = [];
            while (times.length < 40) {
                k.why('');
                k.beat();
                await painted();
                const began = performance.now();
                k.why(arguments[0]);
                do await painted(); while (!document.querySelector('#why-card'));
                times.push(Math.round(performance.now() - began));
            }
            times.sort((a, b) => a - b);
            return { median: times[20], max: times[39] };
        })();";
    let mut report = serde_json::Map::new();
    for question in ["step", "high-watermark", "leader", "isr", "orders-0@2"] {
        page.reset()?;
        page.open("")?;
        report.insert(question.to_owned(), page.run(body, &[json!(question)])?);
    }
    Ok(report.into())
}

/// Milliseconds from a click to the painted question, over two rounds of each drill, and the longest gap between frames.
fn drills(page: &mut Page) -> Result<Value> {
    let body = "const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
        const shown = async (css) => { do await painted(); while (!document.querySelector(css)); };
        let last = performance.now(), longest = 0, frame;
        const watch = () => {
            longest = Math.max(longest, performance.now() - last);
            last = performance.now();
            frame = requestAnimationFrame(watch);
        };
        watch();
        return (async () => {
            const times = [];
            for (const seed of [1, 2]) {
                for (let position = 0; position < 10; position++) {
                    const began = performance.now();
                    if (position === 0) location.hash = `drill=${arguments[0]}&seed=${seed}`;
                    else document.querySelector('[data-testid=drill-next]').click();
                    await shown(`.round[data-position='${position}'][data-state=figure]`);
                    times.push(Math.round(performance.now() - began));
                    document.querySelector('[data-testid^=drill-choice-]').click();
                    await shown('[data-testid=drill-next]');
                }
            }
            cancelAnimationFrame(frame);
            times.sort((a, b) => a - b);
            return { median: times[10], max: times[19], longest_frame: Math.round(longest) };
        })();";
    let mut report = serde_json::Map::new();
    for rule in ["vote", "leader", "high-watermark", "isr", "acknowledgement", "truncation"] {
        page.reset()?;
        page.open("#practice")?;
        for level in 1..=3 {
            let name = format!("{rule}-{level}");
            let times = page.run(body, &[json!(name)])?;
            report.insert(name, times);
        }
        report.insert(format!("{rule}-consequence"), consequences(page, rule)?);
    }
    Ok(report.into())
}

/// Milliseconds from a click to the painted consequence, or to the news that there is none, for the wrong answers of one
/// round. The first includes the start of the worker.
fn consequences(page: &Page, rule: &str) -> Result<Value> {
    let body = "const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
        const shown = async (css) => { do await painted(); while (!document.querySelector(css)); };
        const button = (id) => document.querySelector(`[data-testid=${id}]`);
        return (async () => {
            const times = [];
            location.hash = `drill=${arguments[0]}-3&seed=3`;
            for (let position = 0; position < 10; position++) {
                await shown(`.round[data-position='${position}'][data-state=figure]`);
                const choices = document.querySelectorAll('[data-testid^=drill-choice-]');
                choices[position % choices.length].click();
                await shown('[data-testid=drill-next]');
                if (button('override-show')) {
                    const began = performance.now();
                    button('override-show').click();
                    await shown('.override-strip [data-playing=true], [data-status=harmless]');
                    times.push(Math.round(performance.now() - began));
                    button('override-back')?.click();
                    await shown('[data-testid=drill-next]');
                }
                button('drill-next').click();
            }
            times.sort((a, b) => a - b);
            return { answers: times.length, median: times[times.length >> 1], max: times.at(-1) };
        })();";
    page.run(body, &[json!(rule)])
}

/// Milliseconds from typing a drawing to its painted verdict, and the longest gap between frames.
fn whiteboard(page: &mut Page) -> Result<Value> {
    page.reset()?;
    page.open("#whiteboard")?;
    page.run(
        concat!(include_str!("whiteboard.js"), "measure().then((report) => { window.report = report; });"),
        &[],
    )?;
    page.wait_long_until("window.report")?;
    page.js("window.report")
}

/// Milliseconds to the painted results: from the arrival of the texts, and from each key of some questions.
fn search(page: &mut Page) -> Result<Value> {
    let english = [
        "why doesn't the replica with the most data become leader",
        "my consumer group keeps rebalancing and reads records twice",
        "org.apache.kafka.common.errors.NotEnoughReplicasException",
        "when does retention delete a segment",
    ];
    let chinese = [
        "leader 宕机以后新的 leader 是怎么选出来的",
        "消费者为什么会重复消费",
        "怎样保证消息不丢失",
        "什么是优先副本",
    ];
    let mut report = serde_json::Map::new();
    for (name, lang, questions) in
        [("en", "en", &english[..]), ("zh", "zh", &chinese), ("single_file", "en", &english[..1])]
    {
        let fragment = format!("#learn&lang={lang}");
        if name == "single_file" {
            page.open_single_file_with(&fragment)?;
        } else {
            let host = page.host(0)?;
            page.open_url(&format!("{}{fragment}", host.url()))?;
        }
        page.wait_long_until(
            "document.querySelector('#search-input') && !document.querySelector('.learn-picture:empty')",
        )?;
        let script = concat!(
            include_str!("search.js"),
            "measure(arguments[0]).then((report) => { window.report = report; });"
        );
        page.run(script, &[json!(questions)])?;
        page.wait_long_until("window.report")?;
        report.insert(name.to_owned(), page.js("window.report")?);
    }
    Ok(report.into())
}

/// Milliseconds to the verdict on each lab's starting rule and solution, including the start of the worker.
fn labs(page: &mut Page) -> Result<Value> {
    let check = "const began = performance.now();
        document.querySelector('[data-testid=lab-check]').click();
        return new Promise((done) => addEventListener('kraftscope-lab', () => done(Math.round(performance.now() - began))));";
    let mut report = serde_json::Map::new();
    for (name, [start, solution]) in cases::labs::all()? {
        let mut time = |rule: &str| {
            page.reset()?;
            page.open(&format!("#lab={name}"))?;
            cases::labs::listen(page)?;
            page.fill("lab-rule", rule)?;
            page.run(check, &[])
        };
        let times = json!({ "start": time(&start)?, "solution": time(&solution)? });
        report.insert(name, times);
    }
    Ok(report.into())
}

/// Main-thread milliseconds per frame while the largest supported stage is playing.
fn big_stage(page: &mut Page) -> Result<Value> {
    let stage = fresh(page, "kraftscope.bench('big-stage')")?;
    let frames = played(page, PLAYED_FRAMES)?;
    Ok(json!({ "stage": stage, "frames": frames, "memory_bytes": page.js("kraftscope.memory()")? }))
}

/// Starts playback and returns the main-thread milliseconds for `frames` frames.
fn played(page: &Page, frames: u32) -> Result<Value> {
    let body = "kraftscope.play();
        kraftscope.frames();
        return new Promise((done) => {
          let left = arguments[0];
          const next = () => (--left > 0 ? requestAnimationFrame(next) : done(kraftscope.frames()));
          requestAnimationFrame(next);
        });";
    page.run(body, &[json!(frames)])
}

/// The time from a click on the switch until the diagram is painted, after one and ten minutes of the default sandbox.
/// Each click finds a new episode: a write, or a failover that has yet to happen. Then the frames of its playback.
fn sequence(page: &mut Page) -> Result<Value> {
    let body = "const k = kraftscope;
        const [start, isFailover] = arguments;
        const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
        k.seekTime(start);
        const scene = k.at().scene;
        return (async () => {
            const times = [];
            while (times.length < 11) {
                k.scene(scene);
                if (isFailover) k.seekTime(start - 1100 * times.length);
                const error = k.act(isFailover ? 'crash broker-1' : 'run 3s');
                if (error) throw Error(error);
                do await painted(); while (document.querySelector('.seq'));
                const began = performance.now();
                document.querySelector('[data-testid=view-switch]').click();
                do await painted(); while (!document.querySelector('.seq-diagram'));
                times.push(Math.round(performance.now() - began));
            }
            const first = times[0];
            times.sort((a, b) => a - b);
            return { first, median: times[5], max: times[10] };
        })();";
    let mut report = serde_json::Map::new();
    for minutes in [1, 10] {
        for episode in ["failover", "write"] {
            page.reset()?;
            page.open("?newcomer#sandbox")?;
            let times = page.run(body, &[json!(minutes * 60_000), json!(episode == "failover")])?;
            report.insert(format!("{episode} after {minutes} min"), times);
        }
    }
    report.insert("frames".to_owned(), played(page, SCENE_FRAMES)?);
    Ok(report.into())
}

/// Runs a search that finds no counterexample during playback. Measures the reported search rate, the interval between
/// frames, and the main-thread time per frame.
fn bug_search(page: &mut Page) -> Result<Value> {
    page.open("")?;
    page.click("tab-bug-search")?;
    for control in
        ["bug-search-faults-none", "bug-search-fault-crash", "bug-search-fault-pause", "bug-search-start"]
    {
        page.click(control)?;
    }
    page.wait_until("document.querySelector('[data-testid=bug-search]').dataset.stage === 'searching'")?;
    let frames = played(page, BUG_SEARCH_FRAMES)?;
    let body = "return new Promise((done) => {
          const times = [];
          const next = (now) => (times.push(now) > arguments[0] ? done(times) : requestAnimationFrame(next));
          requestAnimationFrame(next);
        });";
    let times: Vec<f64> = serde_json::from_value(page.run(body, &[json!(BUG_SEARCH_FRAMES)])?)?;
    let mut gaps: Vec<f64> = times.windows(2).map(|pair| pair[1] - pair[0]).collect();
    gaps.sort_by(f64::total_cmp);
    let at = |percent: usize| gaps[(gaps.len() - 1) * percent / 100];
    let between = json!({ "p50": at(50), "p99": at(99), "max": at(100) });
    let words = page.text_of("bug-search-words")?;
    page.click("bug-search-stop")?;
    Ok(json!({ "words": words, "frames": frames, "between_frames_ms": between }))
}

/// The milliseconds until a comparison is painted: the first one, and then each built-in script with all three modes.
fn comparisons(page: &mut Page) -> Result<Value> {
    let body = "const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
        const find = (id) => document.querySelector(`[data-testid=${id}]`);
        const time = async (act) => {
            const began = performance.now();
            act();
            do await painted(); while (find('busy') || !find('compare-bar-0'));
            return Math.round(performance.now() - began);
        };
        kraftscope.pause();
        return (async () => {
            const key = new KeyboardEvent('keydown', { key: 'v', bubbles: true });
            const report = { first: await time(() => document.body.dispatchEvent(key)) };
            await time(() => find('compare-mode-kafkaraft').click());
            for (const name of [...find('compare-script').options].map((it) => it.value).filter(Boolean)) {
                const field = find('compare-script');
                field.value = name;
                report[name] = await time(() => field.dispatchEvent(new Event('change', { bubbles: true })));
            }
            return report;
        })();";
    page.open("#sandbox")?;
    page.run(body, &[])
}

/// The median times to start a what-if in a new sandbox and to paint its outcome, after one minute and after ten.
fn outcome(page: &mut Page) -> Result<Value> {
    let body = "const [seconds, offer] = arguments;
        const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
        const find = (id) => document.querySelector(`[data-testid=${id}]`);
        const press = (key) => document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
        const until = async (id, act) => {
            const began = performance.now();
            act();
            do await painted(); while (!find(id));
            return Math.round(performance.now() - began);
        };
        kraftscope.pause();
        kraftscope.seekTime(1000 * seconds);
        return (async () => {
            const starts = [];
            const outcomes = [];
            while (starts.length < 15) {
                await until('what-ifs', () => press('i'));
                starts.push(await until('what-if', () => find(`if-${offer}`).click()));
                outcomes.push(await until('result-table', () => press('End')));
                await until('what-if-open', () => find('what-if-return').click());
            }
            const median = (times) => times.sort((a, b) => a - b)[7];
            return { start: median(starts), outcome: median(outcomes), fastest_outcome: Math.min(...outcomes) };
        })();";
    page.open("#sandbox")?;
    page.press(&["f"])?;
    let mut report = serde_json::Map::new();
    for seconds in [60, 600] {
        for offer in ["crash-leader", "crash-followers", "slow"] {
            report.insert(
                format!("{offer} after {seconds} s"),
                page.run(body, &[json!(seconds), json!(offer)])?,
            );
        }
    }
    for seconds in [60, 600] {
        report.insert(format!("sandbox after {seconds} s"), sandbox_result(page, seconds)?);
    }
    Ok(report.into())
}

/// The times from the last step after a leader's crash to the painted verdict, and from *Why?* to the painted form.
fn sandbox_result(page: &mut Page, seconds: u32) -> Result<Value> {
    let body = "const press = async (key) => {
            const began = performance.now();
            document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
            await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
            return Math.round(performance.now() - began);
        };
        return (async () => {
            for (let steps = 0; steps < 200; steps += 1) {
                const verdict = await press('ArrowRight');
                const caption = document.querySelector('[data-testid=sentence]').textContent;
                if (caption.startsWith('Result:')) return { verdict, form: await press('w') };
            }
            throw new Error('there is no result');
        })();";
    page.reset()?;
    page.open("?newcomer#sandbox")?;
    page.run("kraftscope.pause(); kraftscope.seekTime(1000 * arguments[0])", &[json!(seconds)])?;
    page.click("break-menu")?;
    page.click("do-crash-leader")?;
    page.run(body, &[])
}
