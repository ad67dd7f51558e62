//! Maps each command to the program that implements it, and builds that program.
use crate::cargo::{self, cargo};
use launch::PAGE_PACKAGES;
use std::process::{Child, Command, Stdio};

/// The CPU-seconds for a first build of a tool alone, a tool with the page, and the page for `dist`.
const TOOL: u64 = 160;
const PAGE: u64 = 440;
const SMALL_PAGE: u64 = 800;
/// The CPU-seconds to compile and run the generator of the articles.
const ARTICLES: u64 = 800;

/// A package whose binary implements a command.
#[derive(Debug)]
pub(crate) struct Tool {
    package: &'static str,
    /// The build profile of the page, if the tool needs the page.
    page: Option<&'static str>,
    /// The page's binaries that the tool needs before it can start.
    binaries: &'static [&'static str],
    /// The generator of the articles, if the tool runs it. Compiling it beside the page keeps all cores busy.
    generator: Option<&'static str>,
}

impl Tool {
    pub(crate) fn of(command: &str, args: &[String]) -> Option<Self> {
        let has = |flag: &str| args.iter().any(|arg| arg == flag);
        let (package, page) = match command {
            "serve" => ("xtask", Some(if has("--release") { launch::WASM_RELEASE } else { "wasm-dev" })),
            "page" => ("xtask", Some(launch::WASM_RELEASE)),
            "clients" | "scripts" | "tidy" | "docs" | "licenses" | "mutants" | "speed" => ("xtask", None),
            "lockstep" => ("kraftscope-lockstep", None),
            "twin" => ("kraftscope-twin", None),
            "dist" | "package" => ("xtask-dist", Some(launch::WASM_RELEASE)),
            "shots" | "picture" | "manual" | "animation" => ("browser-tests", Some("wasm-dev")),
            "browser-bench" if has("loading") => ("browser-tests", None),
            "browser-bench" => {
                ("browser-tests", Some(if has("--dev") { "wasm-dev" } else { launch::WASM_RELEASE }))
            }
            _ => return None,
        };
        let generator = (command == "dist").then_some("kraftscope-articles");
        let binaries = if command == "serve" { &PAGE_PACKAGES[..1] } else { &PAGE_PACKAGES[..] };
        Some(Self { package, page, binaries, generator })
    }

    /// Builds the program and hands over to it. Returns only on failure.
    pub(crate) fn build_and_run(&self, args: &[String]) -> Result<(), String> {
        let has_program = cargo::program(self.package).is_file();
        match self.page {
            Some(profile) if !has_program || !cargo::has_page(profile) => self.build_with_page(profile)?,
            None if !has_program => {
                announce("compiling the tool for this command", TOOL);
                cargo::run(&mut self.build())?;
            }
            Some(_) | None => {}
        }
        cargo::run(self.build().arg("--quiet"))?;
        become_program(cargo::built(self.package).args(args))
    }

    /// Selects the whole workspace, as the tests do, so that they share the compiled dependencies.
    fn build(&self) -> Command {
        let mut command = cargo(&["build", "--workspace", "--bin", self.package]);
        command.args(self.generator.iter().flat_map(|generator| ["--bin", generator]));
        command
    }

    /// Compiles the page in the foreground and the tool in the background, because neither saturates the CPU alone.
    /// Errors in the tool are reported later, when it is run.
    fn build_with_page(&self, profile: &str) -> Result<(), String> {
        let page = if profile == launch::WASM_RELEASE { SMALL_PAGE } else { PAGE };
        let generator = if self.generator.is_some() { ARTICLES } else { 0 };
        announce("compiling the page and its build tool", page + TOOL + generator);
        cargo::ensure_target()?;
        // The page takes longer and ends with one large crate, so the tool leaves it most of the cores until then.
        let mut tool = self.build();
        if self.generator.is_none() {
            tool.args(["--jobs", &cores().div_ceil(2).to_string()]);
        }
        let beside = tool.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
        let page = cargo::run(&mut cargo::build_page(self.binaries, profile));
        if let Ok(beside) = beside {
            finish(beside, page.is_ok());
        }
        page
    }
}

/// Waits for the background build, or kills it if it is not needed.
fn finish(mut beside: Child, is_needed: bool) {
    if !is_needed {
        let _ = beside.kill();
    } else if matches!(beside.try_wait(), Ok(None)) {
        eprintln!("kraftscope: the page is compiled; waiting for the tool");
    }
    let _ = beside.wait();
}

/// Prints the current step with a time estimate.
pub(crate) fn announce(what: &str, seconds: u64) {
    let cores = cores();
    // Cores beyond four are idle for much of the build.
    let time = match seconds / cores.min(4) {
        short @ 0..90 => format!("{} seconds", short.next_multiple_of(10)),
        long => format!("{} minutes", long.div_ceil(60)),
    };
    eprintln!(
        "kraftscope: {what}. The first run takes about {time} on {cores} idle cores; later runs are much faster."
    );
}

fn cores() -> u64 {
    std::thread::available_parallelism().map_or(1, |cores| cores.get() as u64)
}

/// Replaces this process with the program, so that signals reach it directly.
#[cfg(unix)]
fn become_program(command: &mut Command) -> Result<(), String> {
    use std::os::unix::process::CommandExt;
    Err(format!("cannot start the tool: {}", command.exec()))
}

#[cfg(not(unix))]
fn become_program(command: &mut Command) -> Result<(), String> {
    let status = command.status().map_err(|error| format!("cannot start the tool: {error}"))?;
    std::process::exit(status.code().unwrap_or(1))
}
