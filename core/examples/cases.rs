//! Checks the case files under a directory, using all CPU cores, and stops at the first case whose output differs.
//!
//! `cargo run -p kraftscope-core --example cases -- core/tests/scenarios`

use kraftscope_core::scenario::check;
use std::io::{Error, Result};
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

fn main() -> Result<()> {
    let mut files = Vec::new();
    std::env::args_os().skip(1).try_for_each(|folder| collect(Path::new(&folder), &mut files))?;
    let waiting = Mutex::new(files.into_iter());
    let failed = AtomicBool::new(false);
    let work = || {
        while !failed.load(Ordering::Relaxed) {
            let Some(file) = waiting.lock().ok().and_then(|mut files| files.next()) else { return };
            let passes = |text: String| check(&text).is_ok_and(|report| report.passed());
            if !std::fs::read_to_string(&file).is_ok_and(passes) {
                println!("{}", file.display());
                failed.store(true, Ordering::Relaxed);
            }
        }
    };
    let threads = std::thread::available_parallelism()?.get();
    std::thread::scope(|scope| (0..threads).for_each(|_| drop(scope.spawn(work))));
    if failed.into_inner() { Err(Error::other("a case did not produce its expected output")) } else { Ok(()) }
}

fn collect(folder: &Path, files: &mut Vec<PathBuf>) -> Result<()> {
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            collect(&path, files)?;
        } else if path.extension().is_some_and(|ending| ending == "txt") {
            files.push(path);
        }
    }
    Ok(())
}
