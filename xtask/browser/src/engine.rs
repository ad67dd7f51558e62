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

pub(crate) const ENGINES: &[Engine] = &[firefox::ENGINE, webkit::ENGINE];
