//! Compiles the web crate to a WebAssembly module with JavaScript bindings.
//!
//! wasm-bindgen is used as a library, at the exact version in Cargo.lock, so nothing needs to be installed. Its output
//! is cached by the hash of its input, because most runs of `cargo xtask test` do not change the page.
pub(crate) use crate::Profile;
use crate::shell;
use anyhow::{Context, Result};
use sha2::{Digest, Sha256};
use std::path::Path;
use std::time::Instant;
use wasm_bindgen_cli_support::Bindgen;

/// The output of wasm-bindgen.
#[derive(Debug)]
pub(crate) struct Bindings {
    pub(crate) js: String,
    pub(crate) wasm: Vec<u8>,
    /// Scripts included by crates, with their paths relative to `snippets/`.
    pub(crate) snippets: Vec<(String, String)>,
}

impl Profile {
    fn name(self) -> &'static str {
        match self {
            Self::Dev => "wasm-dev",
            Self::Release => launch::WASM_RELEASE,
        }
    }
}

/// How the JavaScript side is loaded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Form {
    /// An ES module, for the page.
    Module,
    /// A classic script that defines `wasm_bindgen`, for `importScripts` in a worker.
    Script,
}

/// Compiles binaries in a single Cargo run.
pub(crate) fn compile(bins: &[&str], profile: Profile) -> Result<()> {
    shell::run(shell::cargo().args(launch::page_build_args(bins, profile.name())))
}

/// Generates the bindings for a compiled binary under `name`.
pub(crate) fn bound(bin: &str, name: &str, form: Form, profile: Profile) -> Result<Bindings> {
    let started = Instant::now();
    let target = shell::target_dir()?;
    let module = target.join(launch::WASM_TARGET).join(profile.name()).join(format!("{bin}.wasm"));
    let out = target.join("page").join(profile.name()).join(name);
    // `dist`, `page`, `serve` and the tests share this folder.
    let _lock = shell::lock(&out.with_extension("lock"), "another build of the page")?;
    if bind(&module, &out, name, form, profile)? {
        eprintln!("page: generated bindings for {name} in {}", shell::seconds(started));
    }
    read(&out, name)
}

/// Runs wasm-bindgen unless `out` is already up to date, and orders a release's functions for compression. Returns whether
/// it ran.
fn bind(module: &Path, out: &Path, name: &str, form: Form, profile: Profile) -> Result<bool> {
    let bytes = shell::read_bytes(module)?;
    let key = Sha256::digest(&bytes);
    let stamp = out.join("stamp");
    if std::fs::read(&stamp).is_ok_and(|old| old == key.as_slice()) {
        return Ok(false);
    }
    shell::remove_folder(out)?;
    let mut bindgen = Bindgen::new();
    match form {
        Form::Module => bindgen.web(true)?,
        Form::Script => bindgen.no_modules(true)?,
    }
    .input_bytes(name, bytes)
    .typescript(false)
    .remove_name_section(profile == Profile::Release)
    .remove_producers_section(profile == Profile::Release)
    .omit_default_module_path(true)
    .generate(out)
    .context("wasm-bindgen rejected the module")?;
    if profile == Profile::Release {
        let module = out.join(format!("{name}_bg.wasm"));
        shell::write(&module, function_order::reordered(&shell::read_bytes(&module)?)?)?;
    }
    shell::write(&stamp, key)?;
    Ok(true)
}

fn read(out: &Path, name: &str) -> Result<Bindings> {
    let mut snippets = Vec::new();
    let folder = out.join("snippets");
    for path in shell::files_below(&folder) {
        let inside = path.strip_prefix(&folder).expect("files_below returns paths below the folder");
        snippets.push((inside.to_string_lossy().replace('\\', "/"), shell::read(&path)?));
    }
    let js = shell::read(&out.join(format!("{name}.js")))?;
    let wasm = shell::read_bytes(&out.join(format!("{name}_bg.wasm")))?;
    Ok(Bindings { js, wasm, snippets })
}

#[cfg(test)]
mod tests {
    use crate::shell;

    /// Clippy and the native tests would never see WebAssembly-only code.
    #[test]
    fn no_code_is_specific_to_webassembly() {
        for folder in ["core", "picture", "tutorials", "operator", "validation", "teaching", "web"] {
            for path in shell::files_below(&shell::root().join(folder)) {
                if path.extension().is_some_and(|extension| extension == "rs") {
                    // Both branches of `cfg!` are compiled everywhere.
                    let text = shell::read(&path).unwrap().replace("cfg!(target_arch", "");
                    assert!(!text.contains("target_arch") && !text.contains("target_family"), "{path:?}");
                }
            }
        }
    }
}
