//! `cargo xtask package`: builds the npm package and the crates, with the page included.
use anyhow::{Context, Result};
use page_server::Site;
use std::path::{Path, PathBuf};
use tar::{Builder, Header};
use xtask::{Parts, shell};

/// The path of the page in the packaged CLI crate.
const PAGE: &str = "cli/page/kraftscope.html";

/// Returns the folder with the packages.
pub(crate) fn run(parts: &Parts) -> Result<PathBuf> {
    let files = parts.package()?;
    let folder = shell::target_dir()?.join("package");
    let open = folder.join("npm");
    shell::remove_folder(&open)?;
    for (name, file) in files.iter() {
        shell::write(&open.join(name), &file.bytes)?;
    }
    let version = env!("CARGO_PKG_VERSION");
    let packed = xtask::gzip(&archive(&files)?);
    let npm = folder.join(format!("kraftscope-{version}.tgz"));
    shell::write(&npm, &packed)?;
    shell::write(&shell::root().join(PAGE), parts.single_file()?)?;
    // Cargo would compile every crate on its own; `--verify` compiles them once, as a user does.
    let mut cargo = shell::cargo();
    cargo.args(["package", "--workspace", "--no-verify", "--allow-dirty", "--quiet"]);
    // With a mirror of crates.io, Cargo cannot resolve the crates' dependencies on each other for their lock files.
    cargo.arg("--exclude-lockfile");
    let packaged = shell::run(cargo.args(unpublished()?.iter().flat_map(|name| ["--exclude", name])));
    // Otherwise `cargo install --path cli` would embed this page after the sources have changed.
    std::fs::remove_file(shell::root().join(PAGE)).with_context(|| format!("cannot remove {PAGE}"))?;
    packaged?;
    let command_line = folder.join(format!("kraftscope-cli-{version}.crate"));
    println!("{} ({} bytes; unpacked in {})", npm.display(), packed.len(), open.display());
    println!("{} ({} bytes) and its dependencies", command_line.display(), size(&command_line)?);
    Ok(folder)
}

/// The workspace's crates with `publish = false`. Cargo would package them too, and fail on their dependencies.
fn unpublished() -> Result<Vec<String>> {
    let metadata = shell::output(shell::cargo().args(["metadata", "--no-deps", "--format-version", "1"]))?;
    let metadata: serde_json::Value = serde_json::from_str(&metadata)?;
    let packages = metadata["packages"].as_array().context("`cargo metadata` lists no packages")?;
    let private = packages.iter().filter(|package| package["publish"].as_array().is_some_and(Vec::is_empty));
    Ok(private.filter_map(|package| package["name"].as_str().map(str::to_owned)).collect())
}

fn size(path: &Path) -> Result<u64> {
    Ok(path.metadata().with_context(|| format!("cannot find {}", path.display()))?.len())
}

/// Creates the tarball that npm expects: all files under `package`, with scripts marked executable.
fn archive(files: &Site) -> Result<Vec<u8>> {
    let mut archive = Builder::new(Vec::new());
    for (name, file) in files.iter() {
        let mut header = Header::new_gnu();
        header.set_size(file.bytes.len() as u64);
        header.set_mode(if name.starts_with("bin/") { 0o755 } else { 0o644 });
        archive.append_data(&mut header, format!("package/{name}"), &file.bytes[..])?;
    }
    archive.into_inner().context("cannot finish the archive")
}
