//! Chooses a Chrome or Chromium, and a chromedriver that can start it.
use super::trial::{self, Failure};
use crate::programs::{find_program, require_version};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

/// The oldest version that the page supports.
const MIN_VERSION: &str = "123";
/// How much of a program is read to see whether it is a script that starts a snap.
const MAX_SCRIPT_BYTES: u64 = 16_384;
const SANDBOX_ERRORS: [&str; 3] =
    ["No usable sandbox", "SUID sandbox helper", "Failed to move to new namespace"];

/// A browser and its driver.
#[derive(Debug)]
pub struct Chromium {
    browser: PathBuf,
    driver: PathBuf,
}

impl Chromium {
    /// The first installed pair in which the driver starts the browser. A success is remembered.
    ///
    /// # Errors
    /// The error says what is wrong with each pair.
    pub fn find() -> Result<&'static Self, String> {
        static WORKING: OnceLock<Chromium> = OnceLock::new();
        if let Some(pair) = WORKING.get() {
            return Ok(pair);
        }
        let pair = choose(browsers(), &drivers(), Self::check)?;
        Ok(WORKING.get_or_init(|| pair))
    }

    /// The command that starts the driver on a free port.
    pub fn driver_command(&self) -> Command {
        let mut command = Command::new(&self.driver);
        command.args(["--port=0", "--log-level=WARNING"]);
        command
    }

    /// The driver's option `binary`. A snap's driver finds its own browser, and may not run the snap's launcher.
    pub fn binary(&self) -> Option<&Path> {
        if is_snap(&self.browser) && is_snap(&self.driver) { None } else { Some(&self.browser) }
    }

    fn check(&self) -> Result<(), String> {
        self.check_versions()?;
        let start = || trial::run(self.driver_command(), self.binary(), trial::TIMEOUT);
        // On a busy machine, the driver can lose its port or give up on the browser after a minute.
        let result = start().or_else(|failure| if failure.is_timeout { Err(failure) } else { start() });
        result.map_err(|failure| self.explain(&failure))
    }

    fn check_versions(&self) -> Result<(), String> {
        let driver_version = require_version(&self.driver, "--version", MIN_VERSION)?;
        // On Windows, the browser's `--version` opens a window and prints nothing.
        if cfg!(windows) {
            return Ok(());
        }
        let version = require_version(&self.browser, "--version", MIN_VERSION)?;
        if version == driver_version {
            return Ok(());
        }
        Err(format!(
            "{} is version {version}, but {} is version {driver_version}: run `npx @puppeteer/browsers install \
                chromedriver@{version}`, and set KRAFTSCOPE_CHROMEDRIVER to the path that it prints",
            self.browser.display(),
            self.driver.display()
        ))
    }

    fn explain(&self, failure: &Failure) -> String {
        let problem = format!("{} cannot start {}", self.driver.display(), self.browser.display());
        if failure.log.iter().any(|line| SANDBOX_ERRORS.iter().any(|error| line.contains(error))) {
            return format!(
                "{problem}, because this system blocks its sandbox: on Debian, install chromium-sandbox; on Ubuntu, \
                    use Google Chrome's installer; in a container, allow user namespaces"
            );
        }
        let remedy = if is_snap(&self.browser) || is_snap(&self.driver) {
            "a snap needs its own browser and driver, and a target directory in a visible folder of your home \
                directory; or use Google Chrome"
        } else {
            "reinstall them, or choose others with KRAFTSCOPE_BROWSER and KRAFTSCOPE_CHROMEDRIVER"
        };
        let output = failure.log.last().map(|line| format!("; last output: {line}")).unwrap_or_default();
        format!("{problem} ({}{output}): {remedy}", failure.reason)
    }
}

/// The first pair that passes `check`. Snaps come last, because they cannot read every folder.
fn choose(
    mut browsers: Vec<PathBuf>,
    drivers: &[PathBuf],
    check: impl Fn(&Chromium) -> Result<(), String>,
) -> Result<Chromium, String> {
    if browsers.is_empty() {
        return Err("neither Chromium nor Chrome was found".into());
    }
    if drivers.is_empty() {
        return Err("`chromedriver` was not found".into());
    }
    browsers.sort_by_key(|browser| is_snap(browser));
    let mut problems = Vec::new();
    for browser in browsers {
        for driver in drivers {
            let pair = Chromium { browser: browser.clone(), driver: driver.clone() };
            match check(&pair) {
                Ok(()) => return Ok(pair),
                Err(problem) if problems.contains(&problem) => {}
                Err(problem) => problems.push(problem),
            }
        }
    }
    Err(problems.join(". "))
}

/// `KRAFTSCOPE_BROWSER`, or else the installed browsers, with Chrome first.
fn browsers() -> Vec<PathBuf> {
    if let Some(browser) = named_by("KRAFTSCOPE_BROWSER") {
        return vec![browser];
    }
    let chrome = ["google-chrome", "google-chrome-stable", "chrome"].into_iter().find_map(find_program);
    let chromium = ["chromium", "chromium-browser"].into_iter().find_map(find_program);
    let on_mac = ["Google Chrome", "Chromium"]
        .map(|name| PathBuf::from(format!("/Applications/{name}.app/Contents/MacOS/{name}")));
    let on_windows = ["ProgramFiles", "ProgramFiles(x86)", "LocalAppData"]
        .into_iter()
        .filter_map(std::env::var_os)
        .map(|folder| Path::new(&folder).join(r"Google\Chrome\Application\chrome.exe"));
    chrome.into_iter().chain(chromium).chain(on_mac).chain(on_windows).filter(|path| path.is_file()).collect()
}

/// `KRAFTSCOPE_CHROMEDRIVER`, or else the drivers on PATH and in `CHROMEWEBDRIVER`, which hosted CI runners set.
fn drivers() -> Vec<PathBuf> {
    if let Some(driver) = named_by("KRAFTSCOPE_CHROMEDRIVER") {
        return vec![driver];
    }
    let name = format!("chromedriver{}", std::env::consts::EXE_SUFFIX);
    let on_runner = std::env::var_os("CHROMEWEBDRIVER").map(|folder| Path::new(&folder).join(name));
    let on_path = ["chromedriver", "chromium.chromedriver"].into_iter().filter_map(find_program);
    on_path.chain(on_runner).filter(|path| path.is_file()).collect()
}

/// The program that a variable names, as a path or as a name on PATH.
fn named_by(variable: &str) -> Option<PathBuf> {
    let name = std::env::var_os(variable)?;
    Some(name.to_str().and_then(find_program).unwrap_or_else(|| name.into()))
}

/// Whether a program is a snap's launcher, or one of the scripts in Ubuntu's `/usr/bin` that call a launcher.
fn is_snap(program: &Path) -> bool {
    if program.parent().is_some_and(|folder| folder.ends_with("snap/bin")) {
        return true;
    }
    let mut text = String::new();
    let read =
        std::fs::File::open(program).and_then(|file| file.take(MAX_SCRIPT_BYTES).read_to_string(&mut text));
    read.is_ok() && text.contains("/snap/bin/")
}

#[cfg(test)]
mod tests {
    use super::*;

    const SNAP: &str = "/snap/bin/chromium";
    const SNAP_DRIVER: &str = "/snap/bin/chromium.chromedriver";

    fn pair(browser: &str, driver: &str) -> Chromium {
        Chromium { browser: browser.into(), driver: driver.into() }
    }

    #[test]
    fn a_snap_is_chosen_only_if_no_other_browser_starts() {
        let chosen = |broken: &[&str]| {
            let check = |pair: &Chromium| match broken.iter().find(|name| pair.browser == Path::new(name)) {
                Some(name) => Err(format!("{name} fails")),
                None => Ok(()),
            };
            choose(vec![SNAP.into(), "chrome".into()], &["driver".into()], check).map(|pair| pair.browser)
        };
        assert_eq!(chosen(&[]), Ok("chrome".into()));
        assert_eq!(chosen(&["chrome"]), Ok(SNAP.into()));
        assert_eq!(chosen(&["chrome", SNAP]), Err(format!("chrome fails. {SNAP} fails")));
    }

    #[test]
    fn a_snaps_driver_is_not_given_the_launcher() {
        let script = std::env::temp_dir().join(format!("kraftscope-snap-{}", std::process::id()));
        std::fs::write(&script, format!("#!/bin/sh\nexec {SNAP_DRIVER} \"$@\"\n")).unwrap();
        assert_eq!(pair(SNAP, script.to_str().unwrap()).binary(), None);
        std::fs::remove_file(script).unwrap();
        assert_eq!(pair(SNAP, SNAP_DRIVER).binary(), None);
        assert_eq!(pair("chrome", SNAP_DRIVER).binary(), Some(Path::new("chrome")));
    }

    #[test]
    fn each_cause_has_its_remedy() {
        for (browser, line, remedy) in [
            ("chrome", "FATAL: No usable sandbox!", "install chromium-sandbox"),
            (SNAP, "Permission denied", "your home directory"),
            ("chrome", "libnss3.so is missing", "libnss3.so is missing): reinstall"),
        ] {
            let failure = Failure { reason: "exited".into(), log: vec![line.into()], is_timeout: false };
            let text = pair(browser, "driver").explain(&failure);
            assert!(text.contains(remedy), "{text}");
        }
    }
}
