//! `cargo xtask scripts`: checks the page's JavaScript: its JSDoc types with TypeScript, and its formatting and lints
//! with Biome. `--write` formats it first. It then runs the tests in `static/tests`.
//!
//! Installs pinned versions of both in the target directory with npm. If that fails, it is an error in CI;
//! elsewhere the check is skipped, since the page itself does not need Node.
use crate::shell;
use anyhow::Result;
use std::path::PathBuf;

/// Pinned, because browser type definitions differ between versions.
const TYPESCRIPT: &str = "typescript@7.1.2";
const BIOME: &str = "@biomejs/biome@2.6.13";

/// The directories with a `tsconfig.json`. The service worker has its own, because its globals differ from a page's.
const PROJECTS: [&str; 2] = ["static", "static/offline"];
const TESTS: [&str; 5] = [
    "static/tests/attempts.test.mjs",
    "static/tests/clicks.test.mjs",
    "static/tests/course.test.mjs",
    "static/tests/download.test.mjs",
    "static/tests/mirror.test.mjs",
];

pub(crate) fn run(write: bool) -> Result<()> {
    let biome = || xtask::install::npm("biome", BIOME, "@biomejs/biome/bin/biome");
    let (compiler, biome) = match compiler().and_then(|compiler| Ok((compiler, biome()?))) {
        Ok(tools) => tools,
        Err(why) => {
            return launch::skip(launch::Prerequisite::NODE.needed_by, &format!("{why:#}"))
                .map_err(anyhow::Error::msg);
        }
    };
    for project in PROJECTS {
        shell::run(shell::command("node").arg(&compiler).args(["-p", project]))?;
    }
    let mut check = shell::command("node");
    check.arg(biome).args(["check", "--error-on-warnings"]).args(write.then_some("--write"));
    shell::run(check.current_dir(shell::root().join("static")))?;
    for test in TESTS {
        shell::run(shell::command("node").arg(test))?;
    }
    println!("scripts: no type errors, no lints, formatted, and tested");
    Ok(())
}

fn compiler() -> Result<PathBuf> {
    launch::Prerequisite::NODE.check().map_err(anyhow::Error::msg)?;
    // Some releases of Node.js, such as 20.9, refuse `bin/tsc`, which is a module without a file extension.
    xtask::install::npm("typescript", TYPESCRIPT, "typescript/lib/tsc.js")
}
