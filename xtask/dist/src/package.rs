//! `cargo xtask package`: builds the npm package, which includes the page, and the library crates.
use anyhow::{Context, Result};
use page_server::Site;
use std::path::PathBuf;
use tar::{Builder, Header};
use xtask::{Parts, shell};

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
    // Cargo would compile every crate on its own; `--verify` compiles them once, as a user does.
    let mut cargo = shell::cargo();
    cargo.args(["package", "--workspace", "--no-verify", "--allow-dirty", "--quiet"]);
    // With a mirror of crates.io, Cargo cannot resolve the crates' dependencies on each other for their lock files.
    cargo.arg("--exclude-lockfile");
    shell::run(cargo.args(unpublished()?.iter().flat_map(|name| ["--exclude", name])))?;
    println!("{} ({} bytes; unpacked in {})", npm.display(), packed.len(), open.display());
    println!("the library crates are in {}", folder.display());
    Ok(folder)
}

/// The workspace's crates with `publish = false`. Cargo would package them too, and fail on their dependencies.
fn unpublished() -> Result<Vec<String>> {
    let metadata = shell::metadata()?;
    let packages = metadata["packages"].as_array().context("`cargo metadata` lists no packages")?;
    let private = packages.iter().filter(|package| package["publish"].as_array().is_some_and(Vec::is_empty));
    Ok(private.filter_map(|package| package["name"].as_str().map(str::to_owned)).collect())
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
