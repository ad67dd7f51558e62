//! Finds the browsers that the tests drive, and checks that they can run the page.
mod chromium;
mod trial;

pub use chromium::Chromium;

use crate::programs::{find_program, require_version};
use std::path::PathBuf;

/// The oldest version that the page supports.
const MIN_FIREFOX: &str = "125";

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

/// Extracts the port from chromedriver's startup message.
pub fn driver_port(line: &str) -> Option<&str> {
    Some(line.trim_end_matches('.').rsplit_once("successfully on port ")?.1)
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

pub(crate) fn check_firefox() -> Result<(), String> {
    require_version(&firefox().ok_or("Firefox was not found")?, "--version", MIN_FIREFOX).map(drop)
}
