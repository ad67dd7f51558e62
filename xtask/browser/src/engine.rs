//! The browsers other than Chromium, which run a few of the cases: their packages and how to start them.
use crate::install::{self, Package};
use crate::webdriver::Session;
use crate::{firefox, webkit};
use anyhow::{Context, Result};

/// A browser that may not be installed.
#[derive(Debug)]
pub(crate) struct Engine {
    pub(crate) name: &'static str,
    pub(crate) packages: &'static [Package],
    /// Starts the browser with an empty profile.
    pub(crate) start: fn() -> Result<Session>,
}

pub(crate) const ENGINES: &[Engine] = &[firefox::ENGINE, webkit::ENGINE];

impl Engine {
    /// Installs any missing packages. The error lists them and explains how to install them manually.
    pub(crate) fn ensure(&self) -> Result<()> {
        let missing = install::missing(self.packages);
        if missing.is_empty() {
            return Ok(());
        }
        install::install(&missing).with_context(|| {
            let names = missing.join(" ");
            format!("{names} is missing (Debian: sudo apt-get install {names})")
        })
    }
}
