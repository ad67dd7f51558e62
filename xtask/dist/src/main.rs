//! `cargo xtask dist`: builds the files for a static host, and a single-file build for local use.
//!
//! `KRAFTSCOPE_URL` is the URL where the page will be published; the articles' canonical links, their sitemap and
//! share links from the single file point there. The build fails if a first visit loads more than
//! [`MAX_FIRST_LOAD_BYTES`], or if the site exceeds [`MAX_SITE_BYTES`] or [`MAX_SITE_FILES`].
//! For `cargo xtask package`, see [`package`].
mod package;
mod preview;
mod verify;

use anyhow::{Context, Result, ensure};
use clap::Parser;
use launch::parallel;
use page_server::{File, Site};
use std::io::Write;
use std::path::{Path, PathBuf};
use xtask::articles::{self, Generator};
use xtask::{Dist, Parts, Profile, shell};

/// A tripwire for the total size of the module, its texts and the other files of a first visit, in bytes after gzip,
/// which is what most hosts serve. It catches accidents, such as a large dependency in the page, and is no reason to
/// choose a worse design.
const MAX_FIRST_LOAD_BYTES: usize = 3_300_000;
/// What a teacher's web space can be expected to take.
const MAX_SITE_BYTES: u64 = 90_000_000;
const MAX_SITE_FILES: usize = 3_000;
/// A smaller text gets no compressed copy, because it would arrive in one round trip anyway.
const MIN_GZIP_BYTES: usize = 12_000;
/// Brotli saves noticeable time only on larger files, such as the modules.
const MIN_BROTLI_BYTES: usize = 200_000;
/// The folder of the articles.
const ARTICLES: &str = "articles";

#[derive(Debug, Parser)]
#[command(bin_name = "cargo xtask")]
enum Command {
    Dist,
    Package {
        /// Compile the packaged crates outside the clone
        #[arg(long)]
        verify: bool,
    },
}

fn main() {
    if let Err(error) = run() {
        eprintln!("error: {error:#}");
        std::process::exit(1);
    }
}

fn run() -> Result<()> {
    let command = Command::parse();
    // The lock also covers the files that `package` writes.
    let dist = Dist::lock(&shell::root())?;
    let mut parts = Parts::build(Profile::Release)?;
    let address = std::env::var("KRAFTSCOPE_URL").ok().filter(|address| !address.is_empty());
    if let Some(address) = address.clone() {
        parts.publish_at(address).context("KRAFTSCOPE_URL")?;
    }
    if let Command::Package { verify } = command {
        parts.add_catalogs()?;
        let folder = package::run(&parts)?;
        return if verify { verify::run(&folder) } else { Ok(()) };
    }
    let generator = Generator::build()?;
    parts.prepare(&generator)?;
    let site = articles::add_to(parts.hosted_folder()?)?;
    let single = parts.single_file()?;
    let weights = dist.replace(|folder| {
        let (weights, articles) = parallel::join(
            || write_site(folder, &site),
            || write_articles(&generator, folder, address.as_deref()),
        );
        articles?;
        shell::write(&folder.join("kraftscope.html"), &single)?;
        weights
    })?;
    let [first_load, brotli] = report(&weights);
    println!("{:<42}{:>10}", "kraftscope.html (all in one)", single.len());
    println!("first load: {first_load} bytes with gzip (limit {MAX_FIRST_LOAD_BYTES}), {brotli} with brotli");
    ensure!(
        first_load <= MAX_FIRST_LOAD_BYTES,
        "the first load is unexpectedly large: find the file in the last column that has grown, and check \
         whether the first screen needs it (see xtask/src/first.rs)"
    );
    let files = shell::files_below(&dist.path());
    let bytes = files.iter().map(|file| Ok(file.metadata()?.len())).sum::<Result<u64>>()?;
    println!(
        "site: {bytes} bytes (limit {MAX_SITE_BYTES}) in {} files (limit {MAX_SITE_FILES})",
        files.len()
    );
    ensure!(
        bytes <= MAX_SITE_BYTES && files.len() <= MAX_SITE_FILES,
        "the site is too large for many hosts: pack or join its most numerous files"
    );
    Ok(())
}

/// Writes the page's files. Returns their sizes, without the files that only the articles use.
fn write_site<'a>(dist: &Path, site: &'a Site) -> Result<Vec<(&'a str, [usize; 3])>> {
    let files: Vec<_> = site.iter().collect();
    let weights = parallel::map(&files, |&(name, file)| {
        Ok((name, write(dist, name, &file.bytes).with_context(|| name.to_string())?))
    });
    let mut weights = weights.into_iter().collect::<Result<Vec<_>>>()?;
    weights.retain(|(name, _)| !name.starts_with(ARTICLES));
    Ok(weights)
}

/// Writes the generated files of the articles.
fn write_articles(generator: &Generator, dist: &Path, address: Option<&str>) -> Result<()> {
    let files = generator.all(address)?;
    let painter = preview::Painter::new()?;
    let written = parallel::map(&Vec::from_iter(&files), |&(name, text)| match name.strip_suffix(".svg") {
        Some(stem) => {
            shell::write(&dist.join(format!("{stem}.png")), painter.png(text).context(name.clone())?)
        }
        None => write(dist, name, &File::of_text(name, text, false).bytes).map(drop),
    });
    written.into_iter().collect::<Result<()>>()?;
    println!("{ARTICLES}: {} pages", files.keys().filter(|name| name.ends_with(".html")).count());
    Ok(())
}

/// Writes a file, and the compressed copies that are worth their space. Returns its size as it is, from a host that
/// compresses with gzip, and from one that also sends the brotli copies.
fn write(dist: &Path, name: &str, bytes: &[u8]) -> Result<[usize; 3]> {
    let path = &dist.join(name);
    shell::write(path, bytes)?;
    if !is_text(path) {
        return Ok([bytes.len(); 3]);
    }
    let beside = |ending: &str| PathBuf::from(format!("{}.{ending}", path.display()));
    let gzip = xtask::gzip(bytes);
    if bytes.len() >= MIN_GZIP_BYTES {
        shell::write(&beside("gz"), &gzip)?;
    }
    if bytes.len() < MIN_BROTLI_BYTES || name.starts_with(ARTICLES) {
        return Ok([bytes.len(), gzip.len(), gzip.len()]);
    }
    let brotli = brotli(bytes);
    shell::write(&beside("br"), &brotli)?;
    Ok([bytes.len(), gzip.len(), brotli.len()])
}

/// Prints the size of each file, with one for all prerendered links; returns the size of the first load with gzip and with brotli.
fn report(weights: &[(&str, [usize; 3])]) -> [usize; 2] {
    println!("{:<42}{:>10}{:>10}{:>10}{:>12}", "dist/", "bytes", "gzip", "brotli", "first load");
    let [first, first_brotli] = [1, 2].map(|column| {
        let packed: Vec<_> = weights.iter().map(|&(name, sizes)| (name, sizes[column])).collect();
        xtask::first_load(&packed)
    });
    for ((name, [bytes, gzip, brotli]), first) in weights.iter().zip(&first) {
        if *first == 0 && xtask::is_prerendered(name) {
            continue;
        }
        let first = if *first > 0 { first.to_string() } else { String::new() };
        println!("{name:<42}{bytes:>10}{gzip:>10}{brotli:>10}{first:>12}");
    }
    [first, first_brotli].map(|sizes| sizes.iter().sum())
}

/// Whether this file type is worth compressing.
fn is_text(path: &Path) -> bool {
    let compressible = ["html", "js", "css", "wasm", "svg", "json", "webmanifest", "txt", "md"];
    path.extension().and_then(|extension| extension.to_str()).is_some_and(|kind| compressible.contains(&kind))
}

fn brotli(bytes: &[u8]) -> Vec<u8> {
    let mut out = Vec::new();
    let mut encoder = brotli::CompressorWriter::new(&mut out, 1 << 16, 11, 24);
    encoder.write_all(bytes).expect("writing to a Vec cannot fail");
    drop(encoder);
    out
}
