//! Finds the browsers that the tests drive, and checks their versions.
use crate::programs::{find_program, require_version};
use std::path::PathBuf;

/// The oldest versions that the page supports.
const MIN_CHROMIUM: &str = "123";
const MIN_FIREFOX: &str = "125";

/// Chrome comes first, because Ubuntu's Chromium is a snap, which cannot read every folder.
const CHROMIUM: [&str; 6] = [
    "google-chrome",
    "google-chrome-stable",
    "chromium",
    "chromium-browser",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    r"C:\Program Files\Google\Chrome\Application\chrome",
];
const FIREFOX: [&str; 4] = [
    "firefox-esr",
    "firefox",
    "/Applications/Firefox.app/Contents/MacOS/firefox",
    r"C:\Program Files\Mozilla Firefox\firefox",
];

/// A Chrome or Chromium, and a chromedriver of the same version.
#[derive(Debug)]
pub struct Chromium {
    pub browser: PathBuf,
    pub driver: PathBuf,
}

impl Chromium {
    /// The programs that `KRAFTSCOPE_BROWSER` and `KRAFTSCOPE_CHROMEDRIVER` name, or else the installed ones.
    ///
    /// # Errors
    /// Fails if one is missing or too old, or if their versions differ.
    pub fn find() -> Result<Self, String> {
        let browser = find("KRAFTSCOPE_BROWSER", &CHROMIUM).ok_or("neither Chromium nor Chrome was found")?;
        let driver =
            find("KRAFTSCOPE_CHROMEDRIVER", &["chromedriver"]).ok_or("`chromedriver` was not found")?;
        let driver_version = require_version(&driver, "--version", MIN_CHROMIUM)?;
        // On Windows, the browser's `--version` opens a window and prints nothing.
        let version = if cfg!(windows) {
            driver_version
        } else {
            require_version(&browser, "--version", MIN_CHROMIUM)?
        };
        if version != driver_version {
            return Err(format!(
                "{} is version {version}, but {} is version {driver_version}: run `npx @puppeteer/browsers install \
                    chromedriver@{version}`, and set KRAFTSCOPE_CHROMEDRIVER to the path that it prints",
                browser.display(),
                driver.display()
            ));
        }
        Ok(Self { browser, driver })
    }
}

/// `KRAFTSCOPE_FIREFOX`, or else the first installed Firefox.
pub fn firefox() -> Option<PathBuf> {
    find("KRAFTSCOPE_FIREFOX", &FIREFOX)
}

pub(crate) fn check_firefox() -> Result<(), String> {
    require_version(&firefox().ok_or("Firefox was not found")?, "--version", MIN_FIREFOX).map(drop)
}

/// The program that `variable` names, or else the first of `programs` that exists. Each is a path or a name on PATH.
fn find(variable: &str, programs: &[&str]) -> Option<PathBuf> {
    match std::env::var(variable) {
        Ok(name) => Some(find_program(&name).unwrap_or_else(|| name.into())),
        Err(_) => programs.iter().copied().find_map(find_program),
    }
}
