//! The system packages that browsers need.
pub(crate) use xtask::install::{install, is_root};

/// A Debian package, and a check for whether its contents are available, however they were installed.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Package {
    pub(crate) name: &'static str,
    pub(crate) is_installed: fn() -> bool,
}

/// The names of the missing packages.
pub(crate) fn missing(packages: &[Package]) -> Vec<&'static str> {
    packages.iter().filter(|package| !(package.is_installed)()).map(|package| package.name).collect()
}
