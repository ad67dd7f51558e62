//! The browsers other than Chromium, which run a few of the cases.
use crate::webdriver::Session;
use crate::{firefox, webkit};
use anyhow::Result;
use launch::Prerequisite;

/// A browser that may not be installed.
#[derive(Debug)]
pub(crate) struct Engine {
    pub(crate) name: &'static str,
    pub(crate) prerequisite: Prerequisite,
    /// Starts the browser with an empty profile.
    pub(crate) start: fn() -> Result<Session>,
}

impl Engine {
    /// Starts the browser once, because one that is installed may still be unusable. The error names the remedy.
    pub(crate) fn check(&self) -> Result<(), String> {
        self.prerequisite.check()?;
        let problem =
            |error| self.prerequisite.with_remedy(&format!("{} does not start: {error:#}", self.name));
        (self.start)().map(drop).map_err(problem)
    }
}

pub(crate) const ENGINES: &[Engine] = &[firefox::ENGINE, webkit::ENGINE];
