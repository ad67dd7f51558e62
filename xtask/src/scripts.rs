//! `cargo xtask scripts`: type-checks the page's JavaScript with TypeScript, using its JSDoc annotations.
//!
//! Uses `tsc` from PATH, or installs it in the target directory with npm. If neither works, that is an error in CI;
//! elsewhere the check is skipped, since the page itself does not need Node.
use crate::shell::{self, find_program};
use anyhow::{Context, Result};
use std::path::PathBuf;

/// Pinned, because browser type definitions differ between versions.
const TYPESCRIPT: &str = "typescript@7.1.2";

/// The directories with a `tsconfig.json`. The service worker has its own, because its globals differ from a page's.
const PROJECTS: [&str; 2] = ["static", "static/offline"];

pub(crate) fn run() -> Result<()> {
    let compiler = match compiler() {
        Ok(compiler) => compiler,
        Err(why) => {
            return launch::skip("the JavaScript type check", &format!("{why:#}"))
                .map_err(anyhow::Error::msg);
        }
    };
    for project in PROJECTS {
        shell::run(shell::command("node").arg(&compiler).args(["-p", project]))?;
    }
    println!("scripts: no type errors");
    Ok(())
}

fn compiler() -> Result<PathBuf> {
    find_program("node").context("`node` was not found: install Node.js")?;
    if let Some(compiler) = find_program("tsc") {
        return Ok(compiler);
    }
    xtask::install::npm("typescript", TYPESCRIPT, "typescript/bin/tsc")
}
