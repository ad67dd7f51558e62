//! Bundles the page for `serve`, `dist` and the browser tests. Start with [`Parts::build`] and [`Profile`].
//!
//! ```no_run
//! let parts = xtask::Parts::build(xtask::Profile::Dev)?;
//! let html = parts.single_file()?;
//! # Ok::<(), anyhow::Error>(())
//! ```
//!
//! `index.html` lists the page's assets in Trunk's syntax. This library reads it, compiles the crates, generates their
//! bindings, and produces either a directory of files or a single file that opens from disk. It does not link any
//! kraftscope crate.
pub mod articles;
mod dist;
mod first;
pub mod install;
mod package;
mod page;
pub mod shell;

pub use dist::Dist;
pub use first::{first_load, is_first, is_prerendered};
pub use page::hosted::fingerprint;

use anyhow::Result;
use page::Folder;
use page_server::{Server, Site};

/// The page's build profile.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Profile {
    /// Fast to build and fast enough to run; used by `serve` and the browser tests.
    Dev,
    /// Optimised for size; used by `dist`.
    Release,
}

/// The compiled page, before bundling.
#[derive(Debug)]
pub struct Parts(page::Parts);

impl Parts {
    /// Compiles the page and reads every file that `index.html` links to.
    ///
    /// # Errors
    /// Fails if compilation fails or a linked file is missing.
    pub fn build(profile: Profile) -> Result<Self> {
        page::build(profile).map(Self)
    }

    /// Like [`Parts::build`], but the worker is compiled only when a bundle needs it.
    ///
    /// # Errors
    /// See [`Parts::build`].
    pub fn build_without_worker(profile: Profile) -> Result<Self> {
        page::build_without_worker(profile).map(Self)
    }

    /// Sets the page's public URL. Share links from the single-file build and from a page on loopback point there.
    ///
    /// # Errors
    /// Fails if `address` is not a valid web URL.
    pub fn publish_at(&mut self, address: String) -> Result<()> {
        page::check_address(&address)?;
        self.0.published = Some(address);
        Ok(())
    }

    /// Adds the files that spare a visitor of [`Parts::hosted_folder`] a wait: the keyframes of the first screen, the
    /// prerendered links, and the catalogues.
    ///
    /// # Errors
    /// Fails if they cannot be generated.
    pub fn prepare(&mut self, generator: &articles::Generator) -> Result<()> {
        self.0.add_welcome(generator)?;
        self.0.add_prerendered()?;
        self.add_catalogs()
    }

    /// Adds only the catalogues. Of these, [`Parts::single_file`] embeds the passages for search.
    ///
    /// # Errors
    /// Fails if their generator cannot be compiled or run.
    pub fn add_catalogs(&mut self) -> Result<()> {
        self.0.catalogs = articles::catalogs()?;
        Ok(())
    }

    /// Bundles the page as a directory without the hosting extras, for tests.
    ///
    /// # Errors
    /// Fails if a file linked from `index.html` cannot be read.
    pub fn folder(&self) -> Result<Site> {
        page::assemble(&self.0, Folder::Plain)
    }

    /// Bundles the page for a static host. It works offline after the first visit.
    ///
    /// # Errors
    /// See [`Parts::folder`].
    pub fn hosted_folder(&self) -> Result<Site> {
        page::assemble(&self.0, Folder::Hosted)
    }

    /// Bundles the page with a script that reloads it after every [`Server::replace`]. It runs without the worker and
    /// the single file until [`Parts::complete`] adds them.
    ///
    /// # Errors
    /// See [`Parts::folder`].
    pub fn reloading_folder(&self) -> Result<Site> {
        page::assemble(&self.0, Folder::Reloading)
    }

    /// Builds the worker and the single file for a server that has the [`Parts::reloading_folder`].
    ///
    /// # Errors
    /// Fails if either cannot be built. A screen that waits for it then shows the error.
    pub fn complete(&self, server: &Server) -> Result<()> {
        page::deferred::complete(&self.0, server)
    }

    /// Returns all files of the npm package.
    ///
    /// # Errors
    /// See [`Parts::folder`] and [`Parts::single_file`].
    pub fn package(&self) -> Result<Site> {
        package::package(self)
    }

    /// Bundles the page as a single file that opens from disk.
    ///
    /// # Errors
    /// Fails if an asset cannot be inlined.
    pub fn single_file(&self) -> Result<String> {
        page::single_file(&self.0)
    }
}

/// Compresses with gzip at the highest level.
pub fn gzip(bytes: &[u8]) -> Vec<u8> {
    page_server::gzip(bytes, flate2::Compression::best())
}
