//! `cargo xtask test`: which jobs run, and in what order.
//!
//! There are three lanes, because none keeps the processor busy alone: the checks of the source, the native builds and
//! tests, and the page with the tests that drive Kafka or a browser. Native cargo commands select the whole workspace:
//! most subsets would resolve other features and compile the libraries again. `test-support` prevents that for the
//! subset of a default run. Clippy checks the page as native code, since no line of it is specific to WebAssembly; a
//! test in xtask enforces that.
//!
//! A test that repeats one check over many inputs takes them from [`launch::sample`], which native tests get from
//! `test_support`. `CONTRIBUTING.md` compares a default run, CI and a full run.
//!
//! The summary marks a job that exceeds its budget but does not fail it, because times depend on the machine's load.
use crate::cargo::{self, cargo, program};
use crate::plan::{self, Job};
use crate::tools::{self, Tool};
use launch::{Prerequisite, SAMPLE_VAR};
use std::process::Command;
use std::time::Duration;

/// The job that builds `xtask`.
const TOOL: &str = "build xtask";
/// The job that builds the test programs, and the programs that the browser tests run.
const BUILD: &str = "build the tests";
/// The job that installs the Kafka clients.
const CLIENTS: &str = "install Kafka clients";
/// The job that compiles the page and its worker.
const PAGE: &str = "build the page";
/// The job that writes `dist/`.
const DIST: &str = "build dist";
/// The prefix of the tests that run Kafka or its clients.
const INTEROP: &str = "interop_";
/// What a default run leaves out.
const NOT_FULL: &str = "Clippy, doc tests, dist, the core's unit tests, the tests of the command and \
    its tools, and all but a sample of the browser cases and of each long sweep: `cargo xtask test --full` runs them";
/// The packages whose own tests a default run leaves out.
const NOT_QUICK: [&str; 14] = [
    // `kraftscope-core` has most of their tests. Their unit tests would compile them a second time, with optimisation.
    "kraftscope-cases",
    "kraftscope-protocol",
    "kraftscope-simulator",
    // Neither the core nor the page.
    "kraftscope-articles",
    "kraftscope-cli",
    "kraftscope-labs",
    "kraftscope-live",
    "kraftscope-lockstep",
    "kraftscope-models",
    "kraftscope-oncall",
    "kraftscope-prerender",
    "kraftscope-search",
    "kraftscope-tools",
    "kraftscope-twin",
];

/// The parts of the suite that can be run alone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Suite {
    All,
    /// [`Suite::Rust`] and [`Suite::Kafka`].
    Native,
    Rust,
    Tidy,
    Kafka,
    Browser,
    Dist,
}

#[derive(Debug)]
struct Options<'a> {
    suite: Suite,
    /// Only browser cases whose names contain this string are run.
    filter: &'a str,
    /// A browser case is not retried even if its browser crashes.
    strict: bool,
    /// Nothing may be skipped. `--strict` implies it.
    ci: bool,
    /// Nothing is sampled, and `dist` is included. `--strict` implies it.
    full: bool,
    /// Whether Chromium is usable. Without it, the jobs that need it are left out.
    has_browser: bool,
    /// What CI draws its samples from. Other runs have none.
    seed: Option<String>,
}

pub(crate) fn run(args: &[String]) -> Result<(), String> {
    let mut options = Options::parse(args, launch::is_ci(), launch::is_full())?;
    if options.suite == Suite::Tidy {
        return Tool::of("tidy", &[]).map_or(Ok(()), |tool| tool.build_and_run(&["tidy".into()]));
    }
    cargo::ensure_target()?;
    let mut skipped = options.skip(&Prerequisite::install(&options.prerequisites()))?;
    if options.is_quick() {
        skipped.push(format!("{}{NOT_FULL}", launch::SKIPPED));
    }
    if options.ci && !options.full {
        let seed = options.seed.insert(sample_seed());
        skipped.push(format!(
            "{}what is outside this run's samples, which `CI=true {SAMPLE_VAR}={seed}` repeats",
            launch::SKIPPED
        ));
    }
    skipped.iter().for_each(|line| println!("{line}"));
    let budget = options.budget([13, 48, 90]);
    if options.suite == Suite::All {
        tools::announce("running the tests", 2 * budget);
    }
    let mut summary = plan::run(options.lanes(), std::io::stdout());
    skipped.iter().for_each(|line| summary.scan(line));
    println!("\n{}", summary.text(Duration::from_secs(budget)));
    if summary.has_passed() { Ok(()) } else { Err("see the output of the jobs marked FAILED".into()) }
}

/// The value of [`SAMPLE_VAR`], or else the commit, or without Git the version.
fn sample_seed() -> String {
    let commit = || {
        let git = Command::new("git")
            .args(["-C", env!("CARGO_MANIFEST_DIR"), "rev-parse", "HEAD"])
            .output()
            .ok()?;
        String::from_utf8_lossy(&git.stdout).get(..8).map(String::from)
    };
    std::env::var(SAMPLE_VAR).ok().or_else(commit).unwrap_or_else(|| env!("CARGO_PKG_VERSION").into())
}

impl<'a> Options<'a> {
    fn parse(args: &'a [String], ci: bool, full: bool) -> Result<Self, String> {
        let mut options =
            Self { suite: Suite::All, filter: "", strict: false, ci, full, has_browser: true, seed: None };
        let command = args.iter().position(|arg| arg == "test");
        for (_, arg) in args.iter().enumerate().filter(|(at, _)| Some(*at) != command) {
            let suite = match arg.as_str() {
                "--native" => Suite::Native,
                "--tidy" => Suite::Tidy,
                "--rust" => Suite::Rust,
                "--kafka" | "--clients" => Suite::Kafka,
                "--browser" => Suite::Browser,
                "--dist" => Suite::Dist,
                "--strict" => {
                    options.strict = true;
                    options.ci = true;
                    options.full = true;
                    continue;
                }
                "--full" => {
                    options.full = true;
                    continue;
                }
                filter if !filter.starts_with("--") && options.filter.is_empty() => {
                    options.filter = filter;
                    continue;
                }
                _ => return Err(format!("unexpected argument `{arg}`; see `cargo xtask help`")),
            };
            if ![Suite::All, suite].contains(&options.suite) {
                return Err(format!("`{arg}` selects a second part of the tests: run one part at a time"));
            }
            options.suite = suite;
        }
        Ok(options)
    }

    /// Whether this is the README's command, which leaves the slow checks to CI.
    fn is_quick(&self) -> bool {
        self.suite == Suite::All && !self.ci && !self.full
    }

    /// Whether [`NOT_QUICK`] is left out. Browser cases that are chosen by name may need its programs.
    fn excludes_packages(&self) -> bool {
        self.is_quick() && self.filter.is_empty()
    }

    fn tests_rust(&self) -> bool {
        matches!(self.suite, Suite::All | Suite::Native | Suite::Rust)
    }

    fn tests_kafka(&self) -> bool {
        matches!(self.suite, Suite::All | Suite::Native | Suite::Kafka) && !self.is_quick()
    }

    fn tests_page(&self) -> bool {
        matches!(self.suite, Suite::All | Suite::Browser | Suite::Dist) && self.has_browser
    }

    /// Drawing and compressing every article takes too long for the other runs.
    fn builds_dist(&self) -> bool {
        self.suite == Suite::Dist || self.suite == Suite::All && self.full
    }

    /// Picks the minutes of a default run after `cargo xtask serve`, of CI or of a full run, and returns seconds.
    fn budget(&self, [default, ci, full]: [u64; 3]) -> u64 {
        let minutes = match (self.full, self.ci) {
            (true, _) => full,
            (false, true) => ci,
            (false, false) => default,
        };
        minutes * 60
    }

    /// The programs that this run needs besides Rust.
    fn prerequisites(&self) -> Vec<Prerequisite> {
        let mut needed = Vec::new();
        if self.suite != Suite::Kafka {
            needed.push(Prerequisite::NODE);
        }
        if self.tests_page() {
            needed.extend([Prerequisite::CHROMIUM, Prerequisite::CHINESE_FONT]);
        }
        if self.tests_page() && self.suite != Suite::Dist && !self.is_quick() {
            needed.extend([Prerequisite::FIREFOX, Prerequisite::WEBKIT, Prerequisite::APT]);
        }
        if self.tests_kafka() {
            needed.extend([Prerequisite::JAVA, Prerequisite::PYTHON, Prerequisite::KCAT]);
        }
        needed
    }

    /// Returns a line for each unusable program. Fails if nothing may be skipped, or if nothing would be left to run.
    fn skip(&mut self, unusable: &[(Prerequisite, String)]) -> Result<Vec<String>, String> {
        self.has_browser = unusable.iter().all(|(it, _)| it.needed_by != Prerequisite::CHROMIUM.needed_by);
        let lines: Vec<String> =
            unusable.iter().map(|(it, why)| format!("{}: {why}", it.needed_by)).collect();
        if self.ci && !lines.is_empty() {
            return Err(format!(
                "CI=true and --strict allow no skipping, but these cannot run:\n{}",
                lines.join("\n")
            ));
        }
        if !self.has_browser && self.suite != Suite::All {
            return Err(format!("these cannot run:\n{}", lines.join("\n")));
        }
        Ok(lines.iter().map(|line| format!("{}{line}", launch::SKIPPED)).collect())
    }

    fn lanes(&self) -> Vec<Vec<Job>> {
        // Kafka and the browsers both have timeouts, so they take turns.
        let external = self.build_page().into_iter().chain(self.kafka()).chain(self.page()).collect();
        let mut lanes = vec![self.source(), self.native(), external];
        for job in lanes.iter_mut().flatten() {
            job.command.envs(self.ci.then_some(("CI", "true")));
            job.command.envs(self.full.then_some((launch::FULL_VAR, "true")));
            job.command.envs(self.seed.iter().map(|seed| (SAMPLE_VAR, seed)));
        }
        lanes
    }

    /// The jobs that need only `xtask`, and so can fail early.
    fn source(&self) -> Vec<Job> {
        let mut jobs = Vec::new();
        if self.tests_rust() {
            jobs.push(Job::new("formatting", 60, cargo(&["fmt", "--all", "--check"])));
            jobs.push(Job::new("tidy", 60, xtask("tidy")).after(TOOL));
            jobs.push(Job::new("JavaScript", 60, xtask("scripts")).after(TOOL));
        }
        if self.tests_kafka() {
            jobs.push(Job::new(CLIENTS, 180, xtask("clients")).after(TOOL));
        }
        jobs
    }

    /// The native builds, which Cargo runs one at a time, and the tests that need only Rust.
    fn native(&self) -> Vec<Job> {
        let is_thorough = self.tests_rust() && !self.is_quick();
        let mut jobs = vec![Job::new(TOOL, 240, cargo(&["build", "--workspace", "--bin", "xtask"]))];
        if is_thorough {
            let mut clippy =
                cargo(&["clippy", "--workspace", "--all-targets", "--keep-going", "--", "-D", "warnings"]);
            // Recording incremental state slows a first run down, and unchanged crates are skipped without it.
            clippy.env("CARGO_INCREMENTAL", "0");
            jobs.push(Job::new("clippy", 600, clippy));
        }
        jobs.push(self.build());
        if self.tests_rust() {
            let tests = self.cargo_test(&["--tests", "--", "--quiet", "--skip", INTEROP]);
            jobs.push(Job::new("native tests", self.budget([5, 20, 40]), tests).after(BUILD));
        }
        if is_thorough {
            jobs.push(Job::new("doc tests", 240, self.cargo_test(&["--doc", "--", "--quiet"])).after(BUILD));
        }
        jobs
    }

    fn kafka(&self) -> Option<Job> {
        let tests = self.cargo_test(&["--test", "*", "--", "--nocapture", INTEROP]);
        self.tests_kafka().then(|| Job::new("Kafka tests", 600, tests).after(CLIENTS).after(BUILD))
    }

    /// One Cargo run keeps the cores busier than several would.
    fn build(&self) -> Job {
        let mut build = self.cargo(&["build", "--keep-going"]);
        if self.tests_rust() {
            build.arg("--tests");
        } else if self.tests_kafka() {
            build.args(["--test", "*"]);
        }
        if self.tests_page() {
            build.args(["--bin", "browser-tests"]);
        }
        if self.tests_page() && !self.excludes_packages() {
            let programs =
                ["kraftscope", "kraftscope-articles", "kraftscope-catalog", "kraftscope-prerender"];
            let programs = programs.into_iter().chain(self.builds_dist().then_some("xtask-dist"));
            build.args(programs.flat_map(|name| ["--bin", name]));
        }
        Job::new(BUILD, 900, build)
    }

    /// CI and a full run test the release build, which is the one that users get.
    fn build_page(&self) -> Option<Job> {
        let is_release = self.strict || self.suite != Suite::Browser && !self.is_quick();
        let profile = if is_release { launch::WASM_RELEASE } else { "wasm-dev" };
        self.tests_page().then(|| Job::new(PAGE, 960, cargo::build_page(&launch::PAGE_PACKAGES, profile)))
    }

    /// The jobs that bundle and test the page.
    fn page(&self) -> Vec<Job> {
        let mut jobs = Vec::new();
        if !self.tests_page() {
            return jobs;
        }
        if self.builds_dist() {
            let mut dist = cargo::built("xtask-dist");
            dist.arg("dist");
            jobs.push(Job::new(DIST, 480, dist).after(BUILD).after(PAGE));
            let filter = if self.suite == Suite::Dist { self.filter } else { "" };
            jobs.push(self.browser("smoke tests of dist", 300, &["test", "--dist", filter]).after(DIST));
        }
        let (budget, args): (u64, &[&str]) = match self.suite {
            Suite::Dist => return jobs,
            Suite::All if self.full => (1800, &["test", "--release", "--after-dist", self.filter]),
            Suite::All if self.ci && self.filter.is_empty() => (900, &["test", "--release", "--ci"]),
            Suite::All if self.ci => (1800, &["test", "--release", self.filter]),
            Suite::All if self.filter.is_empty() => (240, &["test", "--quick"]),
            _ if self.strict => (1800, &["test", "--release", self.filter]),
            _ => (1800, &["test", self.filter]),
        };
        jobs.push(self.browser("browser tests", budget, args).after(BUILD).after(PAGE));
        jobs
    }

    fn browser(&self, title: &'static str, budget_seconds: u64, args: &[&str]) -> Job {
        let mut browser = cargo::built("browser-tests");
        browser.args(args).args(self.strict.then_some("--strict"));
        browser.env("KRAFTSCOPE_CLI", program("kraftscope"));
        Job::new(title, budget_seconds, browser)
    }

    /// A Cargo command for the packages that this run tests.
    fn cargo(&self, words: &[&str]) -> Command {
        let mut command = cargo(words);
        command.arg("--workspace");
        if self.excludes_packages() {
            command.args(NOT_QUICK.into_iter().flat_map(|package| ["--exclude", package]));
        }
        command
    }

    fn cargo_test(&self, args: &[&str]) -> Command {
        let mut command = self.cargo(&["test", "--no-fail-fast"]);
        command.args(args);
        command
    }
}

fn xtask(command: &str) -> Command {
    let mut xtask = cargo::built("xtask");
    xtask.arg(command);
    xtask
}

#[cfg(test)]
mod tests {
    use super::*;

    fn jobs(line: &str, ci: bool) -> Result<Vec<Job>, String> {
        let args: Vec<String> = line.split(' ').map(String::from).collect();
        Ok(Options::parse(&args, ci, false)?.lanes().into_iter().flatten().collect())
    }

    fn titles(line: &str, ci: bool) -> Vec<&'static str> {
        jobs(line, ci).unwrap().iter().map(|job| job.title).collect()
    }

    fn titles_with(argument: &str, line: &str, ci: bool) -> Vec<&'static str> {
        let jobs = jobs(line, ci).unwrap().into_iter();
        jobs.filter(|job| job.command.get_args().any(|arg| arg == argument)).map(|job| job.title).collect()
    }

    #[test]
    fn dist_is_built_and_tested_in_a_full_run_and_on_request() {
        for (line, ci) in
            [("test --dist", true), ("test --strict", false), ("test --full", false), ("test --dist", false)]
        {
            assert_eq!(titles_with("dist", line, ci), [DIST], "{line}");
            assert_eq!(titles_with("--dist", line, ci), ["smoke tests of dist"], "{line}");
        }
        for (line, ci) in
            [("test", false), ("test", true), ("test --native", true), ("test --browser --strict", true)]
        {
            assert!(titles_with("dist", line, ci).is_empty(), "{line}");
        }
    }

    /// The nightly workflow runs these parts.
    #[test]
    fn four_parts_make_a_whole_strict_run() {
        let parts = ["rust", "browser", "kafka", "dist"].map(|part| format!("test --strict --{part}"));
        let in_parts: Vec<_> = parts.iter().flat_map(|line| titles(line, false)).collect();
        assert!(titles("test --strict", false).iter().all(|title| in_parts.contains(title)));
        assert_eq!(titles_with("--release", "test --strict --browser", false), ["browser tests"]);
    }

    #[test]
    fn ci_leaves_only_dist_to_a_strict_run() {
        let in_ci = titles("test", true);
        let mut only_strict = titles("test --strict", false);
        only_strict.retain(|title| !in_ci.contains(title));
        assert_eq!(only_strict, [DIST, "smoke tests of dist"]);
        assert!(titles_with("--after-dist", "test", true).is_empty());
    }

    #[test]
    fn a_default_run_leaves_the_slow_jobs_to_ci() {
        let by_default = titles("test", false);
        let mut only_ci = titles("test", true);
        only_ci.retain(|title| !by_default.contains(title));
        assert_eq!(only_ci, [CLIENTS, "clippy", "doc tests", "Kafka tests"]);
    }

    #[test]
    fn a_missing_browser_is_skipped_unless_it_is_required() {
        let unusable = [(Prerequisite::CHROMIUM, "not found".to_owned())];
        let args = ["test", "--browser"].map(String::from);
        let mut options = Options::parse(&args[..1], false, false).unwrap();
        assert_eq!(options.skip(&unusable).unwrap(), ["skipped: the browser tests: not found"]);
        assert!(options.page().is_empty());
        for (args, ci) in [(&args[..1], true), (&args[..], false)] {
            let error = Options::parse(args, ci, false).unwrap().skip(&unusable).unwrap_err();
            assert!(error.ends_with("the browser tests: not found"), "{error}");
        }
    }

    #[test]
    fn ci_compiles_only_the_release_page() {
        assert_eq!(titles_with("wasm-release", "test", true), ["build the page"]);
        assert_eq!(titles_with("--release", "test", true), ["browser tests"]);
        assert!(titles_with("wasm-dev", "test", true).is_empty());
    }

    #[test]
    fn strict_forbids_retries_and_skips_and_ci_only_skips() {
        assert_eq!(titles_with("--strict", "test --strict", false), ["smoke tests of dist", "browser tests"]);
        assert!(titles_with("--strict", "test", true).is_empty());
        let in_ci =
            |job: &Job| job.command.get_envs().any(|env| env == ("CI".as_ref(), Some("true".as_ref())));
        assert!(jobs("test --strict", false).unwrap().iter().all(in_ci));
        assert!(!jobs("test", false).unwrap().iter().any(in_ci));
    }

    #[test]
    fn a_full_run_is_passed_to_every_job() {
        let is_full = |job: &Job| job.command.get_envs().any(|(name, _)| name == launch::FULL_VAR);
        for (line, ci) in [("test --full", false), ("test --browser --full", false), ("test --strict", true)]
        {
            assert!(jobs(line, ci).unwrap().iter().all(is_full), "{line}");
        }
        assert!(!jobs("test", false).unwrap().iter().any(is_full));
    }

    #[test]
    fn only_a_default_run_leaves_out_packages_and_takes_the_quick_browser_cases() {
        assert_eq!(titles_with("--exclude", "test", false), [BUILD, "native tests"]);
        assert_eq!(titles_with("--quick", "test", false), ["browser tests"]);
        for (line, ci) in
            [("test", true), ("test --full", false), ("test --browser", false), ("test dock", false)]
        {
            assert!(titles_with("--exclude", line, ci).is_empty(), "{line}");
            assert!(titles_with("--quick", line, ci).is_empty(), "{line}");
        }
    }

    #[test]
    fn ci_draws_browser_cases_unless_all_or_some_are_asked_for() {
        assert_eq!(titles_with("--ci", "test", true), ["browser tests"]);
        for line in ["test --strict", "test --full", "test --browser", "test dock"] {
            assert!(titles_with("--ci", line, true).is_empty(), "{line}");
        }
    }

    #[test]
    fn a_filter_reaches_the_browser_even_if_it_is_the_word_test() {
        assert_eq!(titles_with("offline", "test --browser offline", false), ["browser tests"]);
        let args = ["test", "--browser", "test"].map(String::from);
        assert_eq!(Options::parse(&args, false, false).unwrap().filter, "test");
    }

    #[test]
    fn arguments_that_would_be_ignored_are_errors() {
        for (line, named) in
            [("test --strikt", "`--strikt`"), ("test a b", "`b`"), ("test --native --dist", "`--dist`")]
        {
            let error = jobs(line, false).unwrap_err();
            assert!(error.contains(named), "{error}");
        }
    }
}
