//! `kraftscope open`: opens the page in a browser, optionally with a run.
//!
//! The run is passed in the URL fragment, as in a share link. Such a URL may be too long for the operating system to
//! pass to a browser, so the browser opens a small file that redirects to it.

use crate::arguments::{json, read};
use crate::page::page;
use crate::progress;
use kraftscope_core::compare::Dimension;
use kraftscope_tutorials::Challenge;
use kraftscope_words::packed::pack;
use page_server::{Server, Site, open_browser};
use std::collections::BTreeMap;
use std::path::Path;

/// The default port. Browser storage is per origin, so a fixed port keeps the user's saved state between visits.
pub(crate) const PORT: u16 = 8097;
/// The file that redirects the browser to the run.
const RUN: &str = "run.html";

/// Opens the page in a browser, with your last session or a given run
///
/// The page and the articles are served locally until you press Ctrl-C, and work offline.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// A scenario, saved run or challenge, as a file or a link
    #[arg(value_name = "FILE | LINK")]
    what: Option<String>,
    /// The port on 127.0.0.1; if it is in use, the next free port is used
    #[arg(long, value_name = "N", default_value_t = PORT)]
    port: u16,
    /// Prints the URL without opening a browser
    #[arg(long)]
    no_browser: bool,
}

/// Serves the page. Returns only on error.
pub(crate) fn command(options: &Options) -> Result<(), String> {
    let mut site = Site::default();
    let mut name = "";
    if let Some(what) = &options.what {
        site.add(RUN, redirect_page(&fragment(what)?)?);
        name = RUN;
    }
    // If the page has to be built, Cargo shows its own progress.
    progress::stop();
    add_page(&mut site, &page()?);
    let server = Server::start(site, options.port).map_err(|error| error.to_string())?;
    server.generate("articles/", kraftscope_articles::files_for);
    let url = format!("{}{name}", server.url());
    outln!("kraftscope: {url}   (Ctrl-C stops)");
    if !options.no_browser && !open_browser(&url) {
        errln!("kraftscope: could not open a browser: open the URL above manually");
    }
    loop {
        std::thread::park();
    }
}

/// Adds the single-file page, with links to the articles, and the files that it carries for them. Both conventions are
/// those of `xtask/src/page/single.rs`.
fn add_page(site: &mut Site, page: &str) {
    let files = page.lines().find_map(|line| line.strip_prefix("const bootFiles = ")?.strip_suffix(';'));
    let files: BTreeMap<String, String> =
        files.and_then(|file| serde_json::from_str(file).ok()).unwrap_or_default();
    files.into_iter().for_each(|(name, text)| site.add(&name, text));
    site.add("index.html", page.replace("<!--articles ", "").replace(" articles-->", ""));
}

/// The URL fragment that opens this file or link.
fn fragment(what: &str) -> Result<String, String> {
    let file = Path::new(what);
    if let Some((_, fragment)) = what.split_once('#')
        && !file.exists()
    {
        return Ok(fragment.into());
    }
    if what.contains("://") {
        return Err(format!("{what}: this link contains no run (the part after '#'): copy the whole link"));
    }
    let text = read(file)?;
    let wrong = if Challenge::is_challenge(&text) {
        Challenge::read(&text).err().map(|error| error.to_string())
    } else if Dimension::of_text(&text).is_some() {
        None
    } else {
        crate::work::simulate(&text).err().map(|error| error.to_string())
    };
    match wrong {
        Some(error) => Err(format!("{what}: {error}")),
        None => Ok(format!("run={}", pack(&text))),
    }
}

fn redirect_page(fragment: &str) -> Result<String, String> {
    // A link can contain anything, and `<` could close the script element.
    let place = json(&format!("./#{fragment}"))?.replace('<', "\\u003c");
    Ok(format!(
        "<!doctype html><meta charset=\"utf-8\"><title>kraftscope</title><script>location.replace({place})</script>\n"
    ))
}
