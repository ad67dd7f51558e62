//! `cargo xtask package --verify`: installs the command from the packaged crates and runs it.
//!
//! The crates are unpacked outside the clone, so one that reads a file from outside its package fails to compile.
use anyhow::{Context, Result, ensure};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use xtask::shell;

const VERSION: &str = env!("CARGO_PKG_VERSION");
const CLI: &str = "kraftscope-cli";

/// Command lines that use each kind of embedded file, and a part of their output.
const CHECKS: [(&[&str], &str); 4] = [
    (&["claims"], " passed"),
    (&["oncall"], "01-missing-copies"),
    (&["lab", "high-watermark", "--rule", "min(isr.map(r => r.logEnd))"], "No counterexample"),
    (&["run", "--beats", "scenario.txt"], "crash"),
];

/// `packages` is the folder with the `.crate` files.
pub(crate) fn run(packages: &Path) -> Result<()> {
    let folder = std::env::temp_dir().join(format!("kraftscope-packages-{}", std::process::id()));
    let verified = install(packages, &folder).and_then(|program| try_out(&program, &folder));
    let _ = std::fs::remove_dir_all(&folder);
    verified?;
    println!("package: the command installs from the crates and runs");
    Ok(())
}

/// Returns the installed program.
fn install(packages: &Path, folder: &Path) -> Result<PathBuf> {
    let mut cargo = shell::cargo();
    // An unoptimised build takes a third of the time and reads the same files.
    cargo.args(["install", "--debug", "--root", ".", "--path", &format!("{CLI}-{VERSION}")]);
    for entry in std::fs::read_dir(packages)? {
        let entry = entry?;
        let file = entry.file_name().to_string_lossy().into_owned();
        let Some(name) = file.strip_suffix(&format!("-{VERSION}.crate")) else { continue };
        let packed = flate2::read::GzDecoder::new(std::fs::File::open(entry.path())?);
        tar::Archive::new(packed).unpack(folder).with_context(|| format!("cannot unpack {file}"))?;
        // The crates depend on each other through the registry, where they are not published.
        let path = folder.join(format!("{name}-{VERSION}"));
        cargo.arg("--config").arg(format!("patch.crates-io.{name}.path='{}'", path.display()));
    }
    shell::run(outside_the_clone(&mut cargo, folder))?;
    Ok(folder.join("bin").join(format!("kraftscope{}", std::env::consts::EXE_SUFFIX)))
}

fn outside_the_clone<'a>(command: &'a mut Command, folder: &Path) -> &'a mut Command {
    command.current_dir(folder).env_remove("KRAFTSCOPE_PAGE").env_remove("CARGO_TARGET_DIR")
}

fn try_out(program: &Path, folder: &Path) -> Result<()> {
    let scenario = shell::read(&shell::root().join("web/compare/leader-crash.txt"))?;
    shell::write(&folder.join("scenario.txt"), scenario)?;
    for (args, expected) in CHECKS {
        let output = shell::output(outside_the_clone(Command::new(program).args(args), folder))?;
        ensure!(output.contains(expected), "`kraftscope {}` printed:\n{output}", args.join(" "));
    }
    let mut open = Command::new(program);
    open.args(["open", "--no-browser"]).stdout(Stdio::piped());
    let mut server = outside_the_clone(&mut open, folder).spawn()?;
    let page = server.stdout.take().context("no output").and_then(fetch_page);
    server.kill()?;
    server.wait()?;
    let page = page.context("`kraftscope open` serves no page")?;
    ensure!(page.contains("kraftscopeWorker"), "`kraftscope open` does not serve the packaged page");
    Ok(())
}

/// Requests the page from the address that `kraftscope open` prints.
fn fetch_page(output: impl Read) -> Result<String> {
    let mut lines = BufReader::new(output).lines().map_while(Result::ok);
    let host = lines.find_map(|line| Some(line.split_once("http://")?.1.split('/').next()?.to_owned()));
    let host = host.context("it printed no address")?;
    let mut connection = TcpStream::connect(&host)?;
    write!(connection, "GET / HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n")?;
    Ok(std::io::read_to_string(connection)?)
}
