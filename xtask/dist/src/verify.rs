//! `cargo xtask package --verify`: compiles the packaged libraries, and runs their examples.
//!
//! The crates are unpacked outside the clone, so one that reads a file from outside its package fails to compile.
use anyhow::{Context, Result};
use std::path::Path;
use xtask::shell;

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Each library, and Cargo's arguments to try it.
const CHECKS: [(&str, &[&str]); 4] = [
    ("kraftscope-core", &["run", "--example", "failover"]),
    ("kraftscope-search", &["run", "--example", "fuzz", "1"]),
    ("kraftscope-live", &["build"]),
    ("kraftscope-tools", &["build"]),
];

/// `packages` is the folder with the `.crate` files.
pub(crate) fn run(packages: &Path) -> Result<()> {
    let folder = std::env::temp_dir().join(format!("kraftscope-packages-{}", std::process::id()));
    let verified = verify(packages, &folder);
    let _ = std::fs::remove_dir_all(&folder);
    verified?;
    println!("package: the libraries work outside the clone");
    Ok(())
}

fn verify(packages: &Path, folder: &Path) -> Result<()> {
    let unpacked = |name: &str| folder.join(format!("{name}-{VERSION}"));
    // The crates depend on each other through the registry, where they are not published.
    let mut patches = Vec::new();
    for entry in std::fs::read_dir(packages)? {
        let entry = entry?;
        let file = entry.file_name().to_string_lossy().into_owned();
        let Some(name) = file.strip_suffix(&format!("-{VERSION}.crate")) else { continue };
        let packed = flate2::read::GzDecoder::new(std::fs::File::open(entry.path())?);
        tar::Archive::new(packed).unpack(folder).with_context(|| format!("cannot unpack {file}"))?;
        patches.push(format!("--config=patch.crates-io.{name}.path='{}'", unpacked(name).display()));
    }
    for (name, args) in CHECKS {
        let mut cargo = shell::cargo();
        cargo.current_dir(unpacked(name)).env("CARGO_TARGET_DIR", folder.join("target"));
        shell::output(cargo.args(&patches).args(args))?;
    }
    Ok(())
}
