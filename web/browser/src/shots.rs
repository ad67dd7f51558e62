//! `cargo xtask shots`: screenshots of the page at fixed moments for visual review, in every size, theme and language.
//!
//! Each moment is reached through the scripting API, so the screenshots are the same on every machine.
use crate::cards;
use crate::page::{Page, View, parse_size};
use crate::stage::Stage;
use anyhow::{Context, Result, ensure};
use std::path::{Path, PathBuf};
use xtask::Profile;

/// Each moment's name and the script that reaches it from the opening state; `k` is `window.kraftscope`.
const MOMENTS: [(&str, &str); 31] = [
    ("opening", "k.until('acked >= 3')"),
    (
        "mid-election",
        "k.until('acked >= 5'); k.act('crash controller-' + (k.view().controllers.find((c) => c.active).id - 100)); k.until('note BecameCandidate')",
    ),
    ("crash", "k.until('acked >= 5'); k.act('crash broker-1')"),
    ("failover", "k.until('acked >= 5'); k.act('crash broker-1'); k.until('leader orders-0 != broker-1')"),
    ("shrunk-isr", "k.until('acked >= 5'); k.act('pause broker-2'); k.until('isr orders-0 lacks broker-2')"),
    (
        "rebalance",
        "k.load('controllers 3\\nbrokers 3\\ntopic orders partitions 3 replicas 3\\nproducer topics orders interval 400ms\\n\
         consumer topics orders group shop\\nconsumer topics orders group shop\\n'); \
         k.until('acked >= 20'); k.act('call consumer-2 shutdown'); k.until('note GroupMemberLeft')",
    ),
    ("zookeeper", "k.mode('zookeeper'); k.pause(); k.until('acked >= 5')"),
    (
        "zookeeper-failover",
        "k.mode('zookeeper'); k.pause(); k.until('acked >= 5'); \
         k.act('crash broker-' + k.view().ensemble.znodes.find((z) => z.path === 'Controller').data.Node); \
         k.until('note SessionExpired'); k.until('acked >= 12')",
    ),
    (
        "zookeeper-zombie",
        "k.mode('zookeeper'); k.pause(); k.until('acked >= 5'); \
         k.act('isolate broker-' + k.view().ensemble.znodes.find((z) => z.path === 'Controller').data.Node); \
         k.until('note SessionExpired')",
    ),
    ("kafkaraft", "k.mode('kafkaraft'); k.pause(); k.until('acked >= 5')"),
    (
        "kafkaraft-failover",
        "k.mode('kafkaraft'); k.pause(); k.until('acked >= 5'); k.act('crash broker-1'); \
         k.until('note RaftLeaderElected'); k.until('acked >= 16')",
    ),
    (
        "kafkaraft-split",
        "k.mode('kafkaraft'); k.pause(); k.until('acked >= 5'); k.act('isolate broker-1'); k.until('note RaftLeaderElected')",
    ),
    ("lesson-step", "k.lesson('03-leader-dies')"),
    (
        "lesson-question",
        "k.lesson('03-leader-dies'); ['lesson-run', 'lesson-skip', 'lesson-next', 'lesson-run', 'lesson-skip', 'lesson-next'].forEach((id) => document.querySelector(`[data-testid=${id}]`)?.click())",
    ),
    ("learn", "click('nav-learn'); return wait(3000)"),
    ("practice", "click('nav-practice'); return wait(500)"),
    ("lab", "location.hash = 'lab=high-watermark'; return wait(5000)"),
    ("on-call", "location.hash = 'incident=02-stalled-invoices&seed=1'; return wait(15000)"),
    ("teach", "click('nav-teach'); return wait(1500)"),
    ("claim", "k.claim('05-stale-reads')"),
    ("claims", "location.hash = 'claims'"),
    (
        "compare",
        "dispatchEvent(new KeyboardEvent('keydown', { key: 'v' })); return wait(2000).then(() => k.beat(7))",
    ),
    (
        "combined",
        "k.load('controllers 3 combined\\nbrokers 1001-1004\\nstart-time 6s\\ntopic orders partitions 3 replicas 3 min.insync.replicas 2\\n\
         producer topics orders interval 400ms\\n----\\nuntil ready\\nrun 2s\\ncrash broker-1001\\nrun 3s\\nstart broker-1001\\nrun 1s\\n')",
    ),
    (
        "large",
        "k.load('brokers 50\\ntopic orders partitions 300 replicas 3 min.insync.replicas 2 first-broker 1\\n\
         producer topics orders interval 400ms\\n----\\nuntil ready\\nrun 1s\\ncrash broker-7\\nrun 12s\\n')",
    ),
    ("journey", "return follow('', 'run 1s')"),
    ("journey-raft", "return follow('mode kafkaraft', 'run 1s')"),
    ("journey-waits", "return follow('', 'crash broker-3\\nsend producer-1 orders-0\\nrun 100ms')"),
    (
        "journey-film",
        "return follow('', 'run 1s').then(() => click('journey-film')).then(() => wait(4500)).then(() => k.pause())",
    ),
    ("sequence", "k.act('crash broker-1'); k.until('leader orders-0 != broker-1'); click('view-switch')"),
    (
        "metrics",
        "k.until('acked >= 5'); k.act('crash broker-1'); k.until('leader orders-0 != broker-1'); \
         k.until('acked >= 20'); k.act('pause broker-2 12s'); k.until('acked >= 40'); \
         click('inspect'); click('tab-metrics')",
    ),
    ("error", "k.load('this is no scenario')"),
];
/// Helpers for the scripts: waiting, clicking, and following the last record of the first log.
const HELP: &str = "const wait = (ms) => new Promise((done) => setTimeout(done, ms));
    const click = (id) => document.querySelector(`[data-testid=${id}]`).click();
    const follow = async (genesis, script) => {
      k.load(`${genesis}\ncontrollers 3\nbrokers 3\ntopic orders partitions 1 replicas 3 min.insync.replicas 2 first-broker 1\n`
        + `producer topics orders acks all\nconsumer topics orders\n----\nuntil ready\nrun 2s\n`
        + `send producer-1 orders-0 - 3\nrun 1s\nsend producer-1 orders-0\n${script}\n`);
      k.pause();
      await wait(300);
      const cell = [...document.querySelectorAll('.sc-svg [data-node=broker-1] > rect.f-r0')].at(-1);
      const { x, y } = cell.getBoundingClientRect();
      cell.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true, clientX: x + 3, clientY: y + 3 }));
      await wait(300);
      click('do-follow');
      await wait(300);
    };";
const SIZES: [(u32, u32); 3] = [(1366, 768), (1024, 768), (390, 844)];
const LANGUAGES: [(&str, &str); 2] = [("en", "en"), ("zh", "zh-CN")];

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Where to write the pictures
    folder: PathBuf,
    /// Parts of names, separated by commas
    #[arg(default_value_t)]
    filter: String,
    /// Capture every card of this lesson
    #[arg(long)]
    lesson: Option<String>,
    /// Capture these challenges, separated by commas
    #[arg(long)]
    challenge: Option<String>,
    /// Capture consecutive frames of this moment
    #[arg(long)]
    film: Option<String>,
    /// How many frames to capture
    #[arg(long, default_value_t = 12)]
    frames: u32,
}

pub(crate) fn run(Args { folder, filter, lesson, challenge, film, frames }: Args) -> Result<()> {
    let folder = std::env::current_dir()?.join(folder);
    let stage = Stage::new(Profile::Dev)?;
    let mut page = stage.browser()?;
    if let Some(names) = challenge {
        return names.split(',').try_for_each(|name| cards::shoot_challenge(&mut page, name, &folder));
    }
    if let Some(lesson) = lesson {
        let (width, height) = size_in(&filter)?;
        let language = if has(&filter, "zh") { "zh-CN" } else { "en" };
        return cards::shoot(&mut page, &lesson, (width, height, language), &folder);
    }
    match &film {
        Some(moment) => shoot_frames(&mut page, moment, frames, &folder),
        None => shoot_stills(&mut page, &filter, &folder),
    }
}

/// The size in a filter such as `390x844-zh`, or the first of [`SIZES`] if it has none.
fn size_in(filter: &str) -> Result<(u32, u32)> {
    let mut parts = filter.split(['-', ',']).map(str::trim);
    let Some(size) = parts.find(|part| part.starts_with(|first: char| first.is_ascii_digit())) else {
        return Ok(SIZES[0]);
    };
    parse_size(size)
        .with_context(|| format!("`{size}` is not a size: give the width and the height, as in `390x844`"))
}

/// Takes a screenshot for each combination of moment, size, theme and language whose name contains every part of
/// `filter`.
fn shoot_stills(page: &mut Page, filter: &str, folder: &Path) -> Result<()> {
    let wanted = |name: &str| filter.split(',').all(|part| has(name, part.trim()));
    let mut count = 0;
    for (moment, script) in MOMENTS {
        for (width, height) in SIZES {
            for (short, language) in LANGUAGES {
                let name = |dark| {
                    format!("{moment}-{width}x{height}-{}-{short}", if dark { "dark" } else { "light" })
                };
                let schemes: Vec<bool> =
                    [false, true].into_iter().filter(|&dark| wanted(&name(dark))).collect();
                let Some(&first) = schemes.first() else { continue };
                let view =
                    View { width, height, touch: width < 500, dark: first, language, ..View::default() };
                reach(page, view, script).with_context(|| name(first))?;
                for dark in schemes {
                    page.look(View { dark, ..view })?;
                    page.wait_for_paint()?;
                    page.screenshot(&folder.join(format!("{}.png", name(dark))))?;
                    count += 1;
                }
            }
        }
    }
    ensure!(count > 0, "no screenshot name matches `{filter}`; the moments are {}", names());
    println!("{count} screenshots in {}", folder.display());
    Ok(())
}

/// Takes `frames` consecutive screenshots during playback, starting at a moment.
fn shoot_frames(page: &mut Page, moment: &str, frames: u32, folder: &Path) -> Result<()> {
    let found = MOMENTS.iter().find(|(name, _)| *name == moment);
    let (_, script) =
        found.with_context(|| format!("unknown moment `{moment}`; the moments are {}", names()))?;
    reach(page, View::default(), script)?;
    page.run("kraftscope.play()", &[])?;
    for number in 0..frames {
        page.screenshot(&folder.join(format!("{moment}-{number:03}.png")))?;
        page.wait_for_paint()?;
    }
    println!("{frames} screenshots in {}", folder.display());
    Ok(())
}

fn reach(page: &mut Page, view: View, script: &str) -> Result<()> {
    page.reset()?;
    page.look(view)?;
    page.open("")?;
    page.run(&format!("const k = kraftscope; k.pause(); {HELP} {script};"), &[]).map(drop)
}

/// A two-letter language code must match a whole part of the name, because `en` also occurs in `opening`.
fn has(name: &str, part: &str) -> bool {
    if part.len() == 2 { name.split('-').any(|whole| whole == part) } else { name.contains(part) }
}

fn names() -> String {
    MOMENTS.map(|(name, _)| name).join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lesson_is_captured_at_any_size_and_a_malformed_size_is_an_error() {
        assert_eq!(size_in("390x664-zh").unwrap(), (390, 664));
        assert_eq!(size_in("zh, 1280x720").unwrap(), (1280, 720));
        assert_eq!(size_in("zh").unwrap(), SIZES[0]);
        assert!(size_in("390-zh").unwrap_err().to_string().contains("`390` is not a size"));
    }
}
