//! Helpers for running Cargo and finding its build output.
use launch::WASM_TARGET;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// CI compiles only once, and runs long sweeps. So it needs no incremental state, and gains from optimising across
/// codegen units, which is what Cargo means by `lto = false`.
const CI_SETTINGS: [(&str, &str); 2] = [("CARGO_INCREMENTAL", "0"), ("CARGO_PROFILE_DEV_LTO", "false")];

/// A Cargo command with these arguments, run in the project root.
pub(crate) fn cargo(words: &[&str]) -> Command {
    let mut command = command(&std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.args(words);
    command
}

/// A command for a workspace binary that Cargo has already built.
pub(crate) fn built(name: &str) -> Command {
    command(program(name).as_os_str())
}

fn command(program: &OsStr) -> Command {
    let mut command = Command::new(program);
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2);
    command.current_dir(root.expect("this package is two levels below the project root"));
    // Programs that call Cargo themselves must inherit the same settings, or everything is rebuilt.
    if launch::is_ci() {
        command.envs(CI_SETTINGS.into_iter().filter(|(name, _)| std::env::var_os(name).is_none()));
    }
    command
}

/// Compiles some of the page's binaries. The bundler runs Cargo again later, which is then a no-op.
pub(crate) fn build_page(binaries: &[&str], profile: &str) -> Command {
    cargo(&launch::page_build_args(binaries, profile))
}

/// The path of a workspace binary, which Cargo puts next to this one.
pub(crate) fn program(name: &str) -> PathBuf {
    let own = std::env::current_exe().unwrap_or_default();
    own.with_file_name(format!("{name}{}", std::env::consts::EXE_SUFFIX))
}

/// Whether the page has been compiled before.
pub(crate) fn has_page(profile: &str) -> bool {
    let target = program("launch").parent().and_then(Path::parent).map(Path::to_path_buf).unwrap_or_default();
    target.join(WASM_TARGET).join(profile).join("kraftscope-web.wasm").is_file()
}

/// Runs a command with inherited output.
pub(crate) fn run(command: &mut Command) -> Result<(), String> {
    let status = command.status().map_err(|error| format!("cannot start cargo: {error}"))?;
    if status.success() { Ok(()) } else { Err(format!("cargo failed ({status}); see its output above")) }
}

/// Installs the WebAssembly target with rustup if it is missing.
pub(crate) fn ensure_target() -> Result<(), String> {
    let asked = Command::new("rustc").args(["--print", "target-libdir", "--target", WASM_TARGET]).output();
    let folder = asked.map_err(|error| format!("cannot start rustc: {error}"))?.stdout;
    if Path::new(String::from_utf8_lossy(&folder).trim()).is_dir() {
        return Ok(());
    }
    eprintln!("adding the Rust target {WASM_TARGET}");
    let added = Command::new("rustup").args(["target", "add", WASM_TARGET]).stdin(Stdio::null()).status();
    if added.is_ok_and(|status| status.success()) {
        return Ok(());
    }
    Err(format!(
        "the Rust target {WASM_TARGET} is missing and rustup could not add it: connect to the network and \
            run `rustup target add {WASM_TARGET}`, or install your distribution's package for that target"
    ))
}
