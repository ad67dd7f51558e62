//! `cargo xtask serve`: serves the page locally and rebuilds it whenever a source file changes.
use crate::shell;
use anyhow::Result;
use page_server::{Server, Site, open_browser};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::{Duration, SystemTime};
use xtask::articles::{self, Generator};
use xtask::{Parts, Profile};

const PORT: u16 = 8080;
/// The page's sources.
const WATCHED: [&str; 12] = [
    "core",
    "picture",
    "tutorials",
    "operator",
    "validation",
    "teaching",
    "web",
    "static",
    "index.html",
    "Cargo.toml",
    "Cargo.lock",
    "rust-toolchain.toml",
];
const POLL: Duration = Duration::from_millis(400);

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// The port on 127.0.0.1
    #[arg(long, default_value_t = PORT)]
    port: u16,
    /// Do not open a browser
    #[arg(long)]
    no_open: bool,
    /// Build the page as `dist` does
    #[arg(long)]
    release: bool,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let profile = if args.release { Profile::Release } else { Profile::Dev };
    let mut seen = snapshot();
    let (parts, site) = build(profile)?;
    let server = Server::start(site, args.port)?;
    articles::serve(&server, |path| {
        println!("articles: generating {path} (the first one compiles the generator)");
        Generator::build()?.file(path)
    });
    if server.port() != args.port {
        println!("port {} is in use; using the next free port", args.port);
    }
    println!("kraftscope: {}   (rebuilds on change; Ctrl-C stops)", server.url());
    if !args.no_open {
        open_browser(&server.url());
    }
    complete(parts, &server);
    loop {
        std::thread::sleep(POLL);
        let now = snapshot();
        if now == seen {
            continue;
        }
        seen = settle(now);
        match build(profile) {
            Ok((parts, site)) => {
                server.replace(site);
                println!("page: reloaded");
                complete(parts, &server);
            }
            Err(error) => eprintln!("error: {error:#}\nserving the previous build until this is fixed"),
        }
    }
}

/// Builds as much as the page needs to start.
fn build(profile: Profile) -> Result<(Parts, Site)> {
    let parts = Parts::build_without_worker(profile)?;
    let site = articles::add_to(parts.reloading_folder()?)?;
    Ok((parts, site))
}

/// Builds the rest, while the page is running.
fn complete(parts: Parts, server: &Server) {
    println!("page: running; now building the worker, which labs, incidents and the teachers' screens need");
    match parts.complete(server) {
        Ok(()) => println!("page: complete at {}", server.url()),
        Err(error) => eprintln!("error: {error:#}\nsome screens will not work until this is fixed"),
    }
}

/// The modification time of every watched file.
fn snapshot() -> BTreeMap<PathBuf, SystemTime> {
    let root = shell::root();
    let mut seen = BTreeMap::new();
    for watched in WATCHED.map(|name| root.join(name)) {
        let files = if watched.is_dir() { shell::files_below(&watched) } else { vec![watched] };
        for file in files {
            if let Ok(changed) = file.metadata().and_then(|metadata| metadata.modified()) {
                seen.insert(file, changed);
            }
        }
    }
    seen
}

/// Waits until the files stop changing, because an editor or `git checkout` may write many files in a row.
fn settle(mut last: BTreeMap<PathBuf, SystemTime>) -> BTreeMap<PathBuf, SystemTime> {
    loop {
        std::thread::sleep(POLL / 4);
        let now = snapshot();
        if now == last {
            return now;
        }
        last = now;
    }
}
