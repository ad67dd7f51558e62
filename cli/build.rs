//! Embeds the page in the binary, so that `kraftscope open` needs no other files.
//!
//! | Source | Where the page comes from |
//! |---|---|
//! | a release | `page/` next to this file, where the release workflow puts it |
//! | a clone made by `cargo install --git` | built by this script |
//! | a development clone, whose `.cargo/config.toml` sets `KRAFTSCOPE_PAGE` | that file, read at run time |
use std::env::{var, var_os};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const TARGET: &str = "wasm32-unknown-unknown";
/// Variables that Cargo sets for this build. The nested build must not inherit them, because it uses a different target
/// and directory.
const INHERITED_VARS: [&str; 8] = [
    "RUSTFLAGS",
    "CARGO_ENCODED_RUSTFLAGS",
    "CARGO_BUILD_RUSTFLAGS",
    "CARGO_BUILD_TARGET",
    "CARGO_BUILD_TARGET_DIR",
    "CARGO_BUILD_BUILD_DIR",
    "RUSTC_WORKSPACE_WRAPPER",
    "TARGET",
];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed=KRAFTSCOPE_PAGE");
    if let Err(error) = put_page() {
        // Keep it on one line: Cargo does not treat further lines as part of the error.
        println!("cargo::error={}", error.replace('\n', " "));
    }
}

fn put_page() -> Result<(), String> {
    let folder =
        PathBuf::from(var_os("OUT_DIR").ok_or("OUT_DIR is not set: this script must be run by Cargo")?);
    let page = folder.join("kraftscope.html");
    let packed = Path::new("page/kraftscope.html");
    let clone = Path::new("..").canonicalize().map_err(|error| error.to_string())?;
    let place = var("KRAFTSCOPE_PAGE").unwrap_or_default();
    println!("cargo::rustc-env=KRAFTSCOPE_PAGE={place}");
    let put = if !place.is_empty() {
        fs::write(&page, "")
    } else if packed.is_file() {
        println!("cargo::rerun-if-changed={}", packed.display());
        fs::copy(packed, &page).map(drop)
    } else {
        return build(&clone, &folder, &page);
    };
    put.map_err(|error| format!("{}: {error}", page.display()))
}

/// Builds the page with the clone's xtask. It needs a separate target directory, because Cargo has locked the current
/// one.
fn build(clone: &Path, folder: &Path, page: &Path) -> Result<(), String> {
    let rustc = var_os("RUSTC").unwrap_or_else(|| "rustc".into());
    let asked = Command::new(rustc).args(["--print", "target-libdir", "--target", TARGET]).output();
    let library = asked.map(|asked| String::from_utf8_lossy(&asked.stdout).trim().to_string());
    if !library.is_ok_and(|library| Path::new(&library).is_dir()) {
        return Err(format!(
            "the page needs the WebAssembly target, which is not installed: run `rustup target add \
                {TARGET}` (or install your distribution's package for that target) and try again"
        ));
    }
    let target = folder.join("page");
    // An interrupted build may have left partial output from another commit.
    let _ = fs::remove_dir_all(&target);
    let mut cargo = Command::new(var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    for name in INHERITED_VARS {
        cargo.env_remove(name);
    }
    cargo.args(["run", "--locked", "--package", "xtask", "--", "page"]).arg(page);
    let built = cargo.current_dir(clone).env("CARGO_TARGET_DIR", &target).output();
    let built = built.map_err(|error| format!("cannot start cargo to build the page: {error}"))?;
    if !built.status.success() {
        let stderr = String::from_utf8_lossy(&built.stderr);
        let last: Vec<&str> = stderr.lines().rev().take(12).collect();
        let last: Vec<&str> = last.into_iter().rev().collect();
        return Err(format!("failed to build the page: {}", last.join(" | ")));
    }
    // Free about a gigabyte of build output.
    let _ = fs::remove_dir_all(target);
    Ok(())
}
