//! Runs the cases in a few browsers in parallel.
use super::verdict::{Tally, Verdict};
use super::{AREAS, Case, DIST_AREAS, QUICK_CASES, engines, required};
use crate::engine::{ENGINES, Engine};
use crate::page::Page;
use crate::stage::Stage;
use anyhow::{Context, Result, ensure};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Instant;
use xtask::Profile;
use xtask::shell;

/// Running more browsers than this only slows them all down.
const MAX_BROWSERS: usize = 4;
/// How many cases CI draws besides the required ones.
const DRAWN_CASES: usize = 15;

/// A case with the name by which it is selected and reported.
type NamedCase = (String, &'static Case);

/// The cases for Firefox or WebKit.
struct EngineCases {
    engine: &'static Engine,
    cases: Vec<NamedCase>,
}

/// State shared by the threads of a run.
struct Runner {
    stage: Stage,
    strict: bool,
    tally: Mutex<Tally>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Parts of names, separated by `|`
    #[arg(default_value_t)]
    filter: String,
    /// Skip and retry nothing
    #[arg(long)]
    strict: bool,
    /// Run the cases of `DIST_AREAS` on the files in dist/
    #[arg(long)]
    dist: bool,
    /// Run only the `QUICK_CASES`
    #[arg(long = "quick")]
    is_quick: bool,
    /// Run the cases that `filter_for_ci` chooses
    #[arg(long = "ci")]
    is_ci: bool,
    /// Build the page as `dist` does
    #[arg(long)]
    release: bool,
    /// Leave out the cases that `--dist` has run on that build
    #[arg(long = "after-dist")]
    is_after_dist: bool,
}

/// Runs every case whose `area::name` contains a `|`-separated part of the filter: those of [`AREAS`] in Chromium, then those of [`engines`] in
/// the other browsers.
pub(crate) fn run(args: Args) -> Result<()> {
    let Args { filter, strict, dist, is_quick, is_ci, release, is_after_dist } = args;
    let profile = if release { Profile::Release } else { Profile::Dev };
    let filter = if is_quick {
        QUICK_CASES.join("|")
    } else if is_ci {
        filter_for_ci()
    } else {
        filter
    };
    let (mut in_chromium, elsewhere) = select(&filter, dist);
    if is_after_dist && filter.is_empty() {
        in_chromium.retain(|(name, _)| !DIST_AREAS.iter().any(|area| name.split("::").next() == Some(area)));
    }
    ensure!(!in_chromium.is_empty() || !elsewhere.is_empty(), "no browser test has `{filter}` in its name");
    let stage = if dist {
        Stage::of_dist()?
    } else if is_quick {
        Stage::new(profile)?
    } else {
        Stage::prepared(profile)?
    };
    let runner = Runner { stage, strict, tally: Mutex::default() };
    let next_case = AtomicUsize::new(0);
    let next_engine = AtomicUsize::new(0);
    let work = || {
        runner.run_cases(queue(&in_chromium, &next_case), || runner.stage.browser().context("Chromium"))?;
        queue(&elsewhere, &next_engine).try_for_each(|engine| runner.run_engine(engine))
    };
    let results: Vec<Result<()>> = std::thread::scope(|scope| {
        let browsers = std::thread::available_parallelism().map_or(1, usize::from).min(MAX_BROWSERS);
        let threads: Vec<_> = (0..browsers).map(|_| scope.spawn(work)).collect();
        threads.into_iter().map(|thread| thread.join().expect("a case returns its errors")).collect()
    });
    let tally = runner.tally();
    println!("{}", tally.report(if dist { "dist" } else { "browser" }));
    results.into_iter().collect::<Result<()>>()?;
    ensure!(tally.is_green(), "the browser tests above failed");
    Ok(())
}

/// Selects the quick and the [`required`] cases, and a sample of the others, which it prints.
fn filter_for_ci() -> String {
    let always: Vec<&str> = QUICK_CASES.into_iter().chain(required::cases()).collect();
    let others: Vec<String> =
        names().filter(|name| !always.iter().any(|start| name.starts_with(start))).collect();
    println!("besides the required cases, these {DRAWN_CASES} of the other {} run:", others.len());
    let drawn = launch::draw(others, DRAWN_CASES);
    drawn.iter().for_each(|name| println!("  {name}"));
    format!("{}|{}", always.join("|"), drawn.join("|"))
}

/// The name of every case, in every browser.
pub(super) fn names() -> impl Iterator<Item = String> {
    let (in_chromium, elsewhere) = select("", false);
    in_chromium.into_iter().chain(elsewhere.into_iter().flat_map(|engine| engine.cases)).map(|(name, _)| name)
}

/// Returns the cases for Chromium and the cases for the other browsers.
fn select(filter: &str, dist: bool) -> (Vec<NamedCase>, Vec<EngineCases>) {
    let named = |area: &str, cases: &'static [Case], suffix: &str| -> Vec<NamedCase> {
        let named = cases.iter().map(|case| (format!("{area}::{}{suffix}", case.name), case));
        named.filter(|(name, _)| filter.split('|').any(|part| name.contains(part))).collect()
    };
    if dist {
        let areas = AREAS.iter().filter(|(area, _)| DIST_AREAS.contains(area));
        return (areas.flat_map(|(area, cases)| named(area, cases, ", in dist")).collect(), Vec::new());
    }
    let elsewhere = ENGINES.iter().map(|engine| {
        let cases = named("engines", engines::CASES, &format!(", in {}", engine.name));
        EngineCases { engine, cases }
    });
    let in_chromium = AREAS.iter().flat_map(|(area, cases)| named(area, cases, "")).collect();
    (in_chromium, elsewhere.filter(|engine| !engine.cases.is_empty()).collect())
}

/// The items that no other thread has taken yet.
fn queue<'a, T>(items: &'a [T], next: &'a AtomicUsize) -> impl Iterator<Item = &'a T> {
    std::iter::from_fn(move || items.get(next.fetch_add(1, Ordering::Relaxed)))
}

impl Runner {
    fn tally(&self) -> MutexGuard<'_, Tally> {
        self.tally.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn run_engine(&self, engine: &EngineCases) -> Result<()> {
        let name = engine.engine.name;
        let prerequisite = engine.engine.prerequisite;
        if let Err(why) = engine.engine.check() {
            launch::skip(prerequisite.needed_by, &why).map_err(anyhow::Error::msg)?;
            self.tally().skipped += engine.cases.len();
            return Ok(());
        }
        self.run_cases(engine.cases.iter(), || self.stage.other_browser(engine.engine).context(name))
    }

    /// Runs cases in one browser. A failed attempt may have crashed the browser or left it hanging, so the next attempt
    /// gets a new one. Returns an error if the browser does not start.
    fn run_cases<'a>(
        &self,
        cases: impl Iterator<Item = &'a NamedCase>,
        start: impl Fn() -> Result<Page>,
    ) -> Result<()> {
        let mut browser = None;
        for (name, case) in cases {
            if browser.is_none() {
                browser = Some(start()?);
            }
            let started = Instant::now();
            let verdict = Verdict::of(self.strict, |attempt| {
                let mut page = browser.take().map_or_else(&start, Ok)?;
                if let Err(error) = run_case(&mut page, case) {
                    let evidence = save_evidence(&page, &format!("{name}-{attempt}"));
                    let evidence = evidence.unwrap_or_else(|why| format!("no screenshot: {why:#}"));
                    return Err(error.context(format!("attempt {attempt} ({evidence})")));
                }
                browser = Some(page);
                Ok(())
            });
            println!("{}", verdict.describe(&format!("{name} ({})", shell::seconds(started))));
            self.tally().add(name, &verdict);
        }
        Ok(())
    }
}

fn run_case(page: &mut Page, case: &Case) -> Result<()> {
    page.reset()?;
    page.open("")?;
    (case.run)(page)?;
    page.fail_on_console_errors()
}

/// Saves a screenshot and a transcript of the page; returns a line that points to them.
fn save_evidence(page: &Page, name: &str) -> Result<String> {
    let safe = name.replace(|c: char| !c.is_ascii_alphanumeric(), "-");
    let stem = shell::target_dir()?.join("browser").join(safe);
    page.screenshot(&stem.with_extension("png"))?;
    shell::write(&stem.with_extension("txt"), page.transcript())?;
    Ok(format!("see {}.png and .txt", stem.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_quick_case_names_one_case_in_chromium() {
        for name in QUICK_CASES {
            let (cases, elsewhere) = select(name, false);
            assert_eq!((cases.len(), elsewhere.len()), (1, 0), "{name}");
        }
    }

    #[test]
    fn every_area_for_dist_exists() {
        let (cases, elsewhere) = select("", true);
        let mut areas: Vec<&str> = cases.iter().filter_map(|(name, _)| name.split("::").next()).collect();
        areas.dedup();
        assert_eq!((areas.len(), elsewhere.len()), (DIST_AREAS.len(), 0), "{areas:?}");
    }
}
