//! Tests in a real browser.
//!
//! # Adding one
//! A case is a function `fn(&mut Page) -> Result<()>` and a line in the `CASES` of its file; the name is the sentence
//! that it proves. A new file is a line in [`AREAS`]. The case starts on a freshly loaded page of 1440×900 CSS pixels
//! in English and light colours, with empty storage, and a cluster that is ready.
//!
//! - Look at and work the page as a person does: [`Page::click`], [`Page::press`], [`Page::text_of`], by the
//!   `data-testid` of an element.
//! - Reach a moment by the page's handle, `window.kraftscope`: `page.js("kraftscope.until('new leader')")`.
//! - Wait for a condition with [`Page::wait_until`]. There is no sleep, and no case needs one.
//! - Compare with `ensure!`, and say the values.
//!
//! Cases run in Chromium. Those of [`engines`] run in Firefox and in WebKit, where [`Page`] can do what every browser
//! does; a machine that cannot have these skips them and says so.
//!
//! A case fails as well when anything reached `console.error`, or the page panicked, unless it called
//! [`Page::expect_console_errors`]. What a failing case saw lies in `target/browser/`. A case that passes only when it
//! is tried again is called unsteady in the report.
mod access;
mod acting;
mod busy;
mod claims;
mod compare;
mod controls;
mod dock;
mod embed;
mod engines;
mod figures;
mod groups;
mod handle;
mod harness;
mod hunt;
mod journey;
mod keyboard;
mod learning;
mod lessons;
mod life;
mod links;
mod live;
mod modes;
mod own;
mod picture;
mod present;
mod reading;
mod size;
mod smoke;
mod taking;
mod tasks;
mod texts;
mod trouble;

pub(crate) use handle::compare_with_native;

use crate::engine::{ENGINES, Engine};
use crate::page::{Page, View};
use crate::shell;
use crate::stage::Stage;
use anyhow::{Result, ensure};
use std::path::Path;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Instant;
use xtask::Profile;

/// More browsers than this wait for one another.
const BROWSERS: usize = 4;

/// A test: the sentence that it proves, and how.
pub(crate) struct Case {
    name: &'static str,
    run: fn(&mut Page) -> Result<()>,
}

/// The files of this folder, in the order in which they run.
const AREAS: &[(&str, &[Case])] = &[
    ("harness", harness::CASES),
    ("smoke", smoke::CASES),
    ("texts", texts::CASES),
    ("picture", picture::CASES),
    ("handle", handle::CASES),
    ("links", links::CASES),
    ("trouble", trouble::CASES),
    ("embed", embed::CASES),
    ("keyboard", keyboard::CASES),
    ("busy", busy::CASES),
    ("controls", controls::CASES),
    ("dock", dock::CASES),
    ("figures", figures::CASES),
    ("hunt", hunt::CASES),
    ("acting", acting::CASES),
    ("groups", groups::CASES),
    ("journey", journey::CASES),
    ("size", size::CASES),
    ("modes", modes::CASES),
    ("compare", compare::CASES),
    ("learning", learning::CASES),
    ("tasks", tasks::CASES),
    ("lessons", lessons::CASES),
    ("life", life::CASES),
    ("claims", claims::CASES),
    ("reading", reading::CASES),
    ("taking", taking::CASES),
    ("present", present::CASES),
    ("access", access::CASES),
    ("own", own::CASES),
    ("live", live::CASES),
];

/// So often another browser may crash under a case.
const MOST_FALLS: u32 = 3;

/// How many cases passed and failed.
#[derive(Debug, Clone, Copy, Default)]
struct Tally {
    passed: usize,
    /// Of those that passed: how many did only when they were tried again.
    unsteady: usize,
    failed: usize,
    /// Those of a browser that this machine cannot have.
    skipped: usize,
}

/// A case under the name by which it is chosen and reported.
type Named = (String, &'static Case);

/// Those whose name contains `filter`.
fn named(filter: &str, area: &str, cases: &'static [Case], place: &str) -> Vec<Named> {
    let named = cases.iter().map(|case| (format!("{area}::{}{place}", case.name), case));
    named.filter(|(name, _)| name.contains(filter)).collect()
}

/// Runs every case whose `area::name` contains `filter`, in a few browsers side by side: those of [`AREAS`] in
/// Chromium, then those of [`engines`] in each of the others.
pub(crate) fn run(filter: &str) -> Result<()> {
    let wanted: Vec<_> = AREAS.iter().flat_map(|(area, cases)| named(filter, area, cases, "")).collect();
    let elsewhere: Vec<_> = ENGINES
        .iter()
        .map(|engine| {
            let place = format!(", in {}", engine.name);
            (engine, named(filter, "engines", engines::CASES, &place), OnceLock::new())
        })
        .filter(|(_, cases, _)| !cases.is_empty())
        .collect();
    ensure!(!wanted.is_empty() || !elsewhere.is_empty(), "no browser test has `{filter}` in its name");
    let stage = Stage::new(Profile::Dev)?;
    let browsers = std::thread::available_parallelism().map_or(1, usize::from).min(BROWSERS);
    let (next, next_engine) = (AtomicUsize::new(0), AtomicUsize::new(0));
    let work = || {
        let mut tally = Tally::default();
        if next.load(Ordering::Relaxed) < wanted.len() {
            let mut page = stage.browser()?;
            while let Some((name, case)) = wanted.get(next.fetch_add(1, Ordering::Relaxed)) {
                tally.add(&mut page, name, case)?;
            }
        }
        while let Some((engine, cases, there)) = elsewhere.get(next_engine.fetch_add(1, Ordering::Relaxed)) {
            match there.get_or_init(|| engine.ensure()) {
                Ok(()) => tally.add_engine(&stage, engine, cases)?,
                Err(error) => {
                    tally.skipped += cases.len();
                    println!("skipped what runs in {}: {error:#}", engine.name);
                }
            }
        }
        Ok(tally)
    };
    let tallies: Vec<Result<Tally>> = std::thread::scope(|scope| {
        // What the others need is installed while Chromium is at work.
        scope.spawn(|| {
            for (engine, _, there) in &elsewhere {
                there.get_or_init(|| engine.ensure());
            }
        });
        let threads = browsers.min(wanted.len().max(elsewhere.len()));
        let running: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        running.into_iter().map(|browser| browser.join().expect("a case returns its errors")).collect()
    });
    let mut all = Tally::default();
    for tally in tallies {
        let tally = tally?;
        all.passed += tally.passed;
        all.unsteady += tally.unsteady;
        all.failed += tally.failed;
        all.skipped += tally.skipped;
    }
    if all.unsteady > 0 {
        println!("{} passed only at the second try: see UNSTEADY above", all.unsteady);
    }
    let skipped = if all.skipped > 0 { format!(", {} skipped", all.skipped) } else { String::new() };
    println!("browser: {} passed, {} failed{skipped}", all.passed, all.failed);
    ensure!(all.failed == 0, "the browser tests above failed");
    Ok(())
}

impl Tally {
    /// Runs cases in another browser than Chromium. One that crashes takes its case with it, and says nothing about the page:
    /// the case goes on in a new one, and is skipped when that falls, too.
    fn add_engine(&mut self, stage: &Stage, engine: &Engine, cases: &[Named]) -> Result<()> {
        let mut page = match stage.other_browser(engine) {
            Ok(page) => page,
            Err(error) => {
                self.failed += cases.len();
                println!("FAILED  what runs in {}: {error:#}", engine.name);
                return Ok(());
            }
        };
        for (name, case) in cases {
            let mut falls = 0;
            while let Err(error) = self.add(&mut page, name, case) {
                falls += 1;
                page = stage.other_browser(engine)?;
                if falls == MOST_FALLS {
                    self.skipped += 1;
                    println!("skipped {name}: {} crashed {falls} times: {error:#}", engine.name);
                    break;
                }
            }
        }
        Ok(())
    }

    /// Runs a case. One that fails is tried once more: a browser on a loaded machine has hiccups of its own, and a
    /// broken page fails twice. What passes only then is said aloud, with what the first try saw.
    fn add(&mut self, page: &mut Page, name: &str, case: &Case) -> Result<()> {
        let started = Instant::now();
        let Err(first) = run_case(page, case) else {
            self.passed += 1;
            println!("ok      {name} ({})", shell::seconds(started));
            return Ok(());
        };
        let evidence = save_evidence(page, name)?;
        let verdict = if run_case(page, case).is_ok() {
            self.passed += 1;
            self.unsteady += 1;
            "UNSTEADY"
        } else {
            self.failed += 1;
            "FAILED  "
        };
        println!("{verdict}{name} ({})\n        {first:#}\n        see {evidence}", shell::seconds(started));
        Ok(())
    }
}

fn run_case(page: &mut Page, case: &Case) -> Result<()> {
    page.reset()?;
    page.open("")?;
    (case.run)(page)?;
    page.fail_on_console_errors()
}

/// Saves a picture, the text and the scenario of the page that failed; returns the path without its ending.
fn save_evidence(page: &Page, name: &str) -> Result<String> {
    let safe = name.replace(|c: char| !c.is_ascii_alphanumeric(), "-");
    let stem = shell::target_dir()?.join("browser").join(safe);
    page.screenshot(&stem.with_extension("png"))?;
    shell::write(&stem.with_extension("txt"), page.transcript())?;
    Ok(format!("{}.png and .txt", Path::new(&stem).display()))
}
