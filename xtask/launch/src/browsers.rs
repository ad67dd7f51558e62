//! Finds the browsers that the tests drive, and checks that they can run the page.
use crate::programs::{find_program, require_version};
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

/// The oldest versions that the page supports.
const MIN_CHROMIUM: &str = "123";
const MIN_FIREFOX: &str = "125";
/// A browser that has not exited by then is assumed to be merely slow.
const START_TIMEOUT: Duration = Duration::from_secs(10);

/// The flags that start Chromium without a display and without requests of its own.
pub fn chromium_flags() -> Vec<&'static str> {
    let mut flags = vec![
        "--headless",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--disable-dev-shm-usage",
    ];
    // Chromium refuses to run as root unless its sandbox is disabled.
    if crate::apt::is_root() {
        flags.push("--no-sandbox");
    }
    flags
}

/// `KRAFTSCOPE_BROWSER` (a path, or a name on PATH), or else the first installed browser.
pub fn chromium() -> Option<PathBuf> {
    let on_mac = ["Google Chrome", "Chromium"]
        .map(|name| PathBuf::from(format!("/Applications/{name}.app/Contents/MacOS/{name}")));
    let on_windows = ["ProgramFiles", "ProgramFiles(x86)", "LocalAppData"]
        .into_iter()
        .filter_map(std::env::var_os)
        .map(|folder| Path::new(&folder).join(r"Google\Chrome\Application\chrome.exe"));
    std::env::var_os("KRAFTSCOPE_BROWSER")
        // The driver does not search PATH.
        .map(|named| named.to_str().and_then(find_program).unwrap_or_else(|| named.into()))
        .or_else(|| {
            ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome"]
                .iter()
                .find_map(|name| find_program(name))
        })
        .or_else(|| on_mac.into_iter().chain(on_windows).find(|path| path.is_file()))
}

/// `KRAFTSCOPE_CHROMEDRIVER`, or else the driver on PATH, or else the one in `CHROMEWEBDRIVER`, which hosted CI runners
/// set.
pub fn chromedriver() -> Option<PathBuf> {
    std::env::var_os("KRAFTSCOPE_CHROMEDRIVER")
        .map(PathBuf::from)
        .or_else(|| find_program("chromedriver"))
        .or_else(|| {
            let name = format!("chromedriver{}", std::env::consts::EXE_SUFFIX);
            Some(Path::new(&std::env::var_os("CHROMEWEBDRIVER")?).join(name)).filter(|path| path.is_file())
        })
}

/// `KRAFTSCOPE_FIREFOX`, or else the first installed Firefox.
pub fn firefox() -> Option<PathBuf> {
    let on_mac = PathBuf::from("/Applications/Firefox.app/Contents/MacOS/firefox");
    let on_windows = PathBuf::from(r"C:\Program Files\Mozilla Firefox\firefox.exe");
    std::env::var_os("KRAFTSCOPE_FIREFOX")
        .map(PathBuf::from)
        .or_else(|| ["firefox-esr", "firefox"].into_iter().find_map(find_program))
        .or_else(|| [on_mac, on_windows].into_iter().find(|path| path.is_file()))
}

pub(crate) fn check_chromium() -> Result<(), String> {
    let browser = chromium().ok_or("neither Chromium nor Chrome was found")?;
    let driver = chromedriver().ok_or("`chromedriver` was not found")?;
    let driver_version = require_version(&driver, "--version", MIN_CHROMIUM)?;
    // On Windows, `--version` opens a window and prints nothing.
    if cfg!(windows) {
        return Ok(());
    }
    let version = require_version(&browser, "--version", MIN_CHROMIUM)?;
    if version != driver_version {
        return Err(format!(
            "the browser is version {version}, but chromedriver is version {driver_version}"
        ));
    }
    check_sandbox(&browser)
}

pub(crate) fn check_firefox() -> Result<(), String> {
    require_version(&firefox().ok_or("Firefox was not found")?, "--version", MIN_FIREFOX).map(drop)
}

/// Starts Chromium once. Its sandbox needs user namespaces, which containers and Ubuntu's AppArmor may deny.
fn check_sandbox(browser: &Path) -> Result<(), String> {
    if !cfg!(target_os = "linux") || crate::apt::is_root() {
        return Ok(());
    }
    let profile = std::env::temp_dir().join(format!("kraftscope-sandbox-{}", std::process::id()));
    let mut command = Command::new(browser);
    command.args(chromium_flags()).arg(format!("--user-data-dir={}", profile.display()));
    command.args(["--dump-dom", "about:blank"]);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped());
    let mut process = command.spawn().map_err(|error| format!("cannot start the browser: {error}"))?;
    let errors = BufReader::new(process.stderr.take().expect("the stream is piped"));
    let (sender, receiver) = std::sync::mpsc::channel();
    std::thread::spawn(move || {
        sender.send(errors.lines().map_while(Result::ok).any(|line| is_sandbox_error(&line)))
    });
    let has_failed = receiver.recv_timeout(START_TIMEOUT).unwrap_or(false);
    let _ = process.kill();
    let _ = process.wait();
    let _ = std::fs::remove_dir_all(profile);
    if has_failed {
        return Err(format!("this system does not let {} start its sandbox", browser.display()));
    }
    Ok(())
}

fn is_sandbox_error(line: &str) -> bool {
    ["No usable sandbox", "SUID sandbox helper", "Failed to move to new namespace"]
        .iter()
        .any(|it| line.contains(it))
}
