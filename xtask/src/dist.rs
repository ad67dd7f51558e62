//! Replaces the contents of `dist/` while other builds wait and readers carry on.
//!
//! A build writes to a folder of its own, so one that fails or is interrupted changes nothing. Its files are then renamed
//! into `dist/` one by one, and the pages that refer to the others come last. So a reader never finds a file half
//! written, or a page without its files. Renaming the folder instead would leave a moment without one, and would strand
//! a server that runs in it.
use crate::shell;
use anyhow::{Context, Result};
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

/// The folder of the lock and the unfinished build. The target directory could differ between two builds, or be on
/// another file system.
const WORK: &str = ".dist";

/// Exclusive access to `dist/`, until it is dropped.
#[derive(Debug)]
pub struct Dist {
    root: PathBuf,
    _lock: File,
}

impl Dist {
    /// Waits until no other process uses the `dist/` in this folder.
    ///
    /// # Errors
    /// Fails if the lock cannot be created.
    pub fn lock(root: &Path) -> Result<Self> {
        let lock = shell::lock(&root.join(WORK).join("lock"), "another build of dist/")?;
        Ok(Self { root: root.to_path_buf(), _lock: lock })
    }

    /// The path of `dist/`.
    pub fn path(&self) -> PathBuf {
        self.root.join("dist")
    }

    /// Lets `write` fill an empty folder, and then makes its files the only ones in `dist/`.
    ///
    /// # Errors
    /// Fails if `write` does, or if a file cannot be moved or removed.
    pub fn replace<T>(&self, write: impl FnOnce(&Path) -> Result<T>) -> Result<T> {
        let staging = self.root.join(WORK).join("new");
        shell::remove_folder(&staging)?;
        let written = write(&staging)?;
        publish(&staging, &self.path())?;
        shell::remove_folder(&staging)?;
        Ok(written)
    }
}

fn publish(staging: &Path, dist: &Path) -> Result<()> {
    let new = entries(staging)?;
    let mut files: Vec<&PathBuf> = new.iter().filter(|name| staging.join(name).is_file()).collect();
    files.sort_by_key(|name| rank(name));
    for name in files {
        let path = dist.join(name);
        fs::create_dir_all(path.parent().unwrap_or(dist))
            .and_then(|()| fs::rename(staging.join(name), &path))
            .with_context(|| format!("cannot replace {}", path.display()))?;
    }
    // In reverse order, a folder comes after its contents.
    for name in entries(dist)?.iter().rev().filter(|name| !new.contains(*name)) {
        let path = dist.join(name);
        let is_folder = path.is_dir() && !path.is_symlink();
        let removed = if is_folder { fs::remove_dir(&path) } else { fs::remove_file(&path) };
        removed.with_context(|| format!("cannot remove {}", path.display()))?;
    }
    Ok(())
}

/// A file refers only to those of a lower rank: the service worker lists the pages, which name their scripts.
fn rank(name: &Path) -> u8 {
    let name = name.to_string_lossy();
    match name.trim_end_matches(".gz").trim_end_matches(".br") {
        "offline.js" => 2,
        page if page.ends_with(".html") => 1,
        _ => 0,
    }
}

/// The relative paths of all files and folders, including hidden ones. Links are not followed.
fn entries(folder: &Path) -> Result<BTreeSet<PathBuf>> {
    let mut found = BTreeSet::new();
    let mut open = vec![PathBuf::new()];
    while let Some(inside) = open.pop() {
        let path = folder.join(&inside);
        for entry in fs::read_dir(&path).with_context(|| format!("cannot list {}", path.display()))? {
            let entry = entry?;
            let name = inside.join(entry.file_name());
            if entry.file_type()?.is_dir() {
                open.push(name.clone());
            }
            found.insert(name);
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    const BYTES: usize = 50_000;

    fn project(name: &str) -> PathBuf {
        let root = std::env::temp_dir().join(format!("kraftscope-{name}-{}", std::process::id()));
        shell::remove_folder(&root).unwrap();
        root
    }

    /// Builds a site whose page names its script. The script's name sorts after the page's.
    fn build(root: &Path, version: usize) -> Result<()> {
        let script = format!("texts-{version}/start.js");
        Dist::lock(root)?.replace(|folder| {
            shell::write(&folder.join("index.html"), format!("{script:BYTES$}"))?;
            shell::write(&folder.join(&script), " ".repeat(BYTES))
        })
    }

    /// Reads the page and its script, as a server's visitor would.
    fn visit(dist: &Path) {
        let page = || fs::read_to_string(dist.join("index.html")).expect("the page always exists");
        let first = page();
        assert_eq!(first.len(), BYTES);
        match fs::read(dist.join(first.trim())) {
            Ok(script) => assert_eq!(script.len(), BYTES),
            Err(_) => assert!(page() != first, "the current page lacks its script"),
        }
    }

    #[test]
    fn simultaneous_builds_leave_one_whole_site_and_never_show_a_damaged_one() {
        let root = project("two-builds");
        let dist = root.join("dist");
        build(&root, 0).unwrap();
        std::thread::scope(|scope| {
            let root = &root;
            let builders = [1..40, 40..80].map(|mut versions| {
                scope.spawn(move || versions.try_for_each(|version| build(root, version)))
            });
            while !builders.iter().all(|builder| builder.is_finished()) {
                visit(&dist);
            }
            builders.into_iter().for_each(|builder| builder.join().unwrap().unwrap());
        });
        visit(&dist);
        assert_eq!(entries(&dist).unwrap().len(), 3, "the page, one folder and its script");
        shell::remove_folder(&root).unwrap();
    }

    #[test]
    fn a_failed_build_changes_nothing_and_leaves_nothing_to_the_next() {
        let root = project("failed-build");
        let dist = root.join("dist");
        build(&root, 1).unwrap();
        let before = entries(&dist).unwrap();
        let failed: Result<()> = Dist::lock(&root).unwrap().replace(|folder| {
            shell::write(&folder.join("index.html"), "half")?;
            shell::write(&folder.join("stray.js"), "")?;
            anyhow::bail!("the disk is full")
        });
        assert!(failed.is_err());
        visit(&dist);
        build(&root, 1).unwrap();
        assert_eq!(entries(&dist).unwrap(), before);
        shell::remove_folder(&root).unwrap();
    }
}
