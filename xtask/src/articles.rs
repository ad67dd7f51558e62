//! Adds the articles to a site. `kraftscope-articles` generates the pages; their style sheet and scripts are in
//! `static/articles`.
use crate::page::linker::link;
use crate::shell;
use anyhow::{Context, Result};
use page_server::{Server, Site};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::Command;

const GENERATOR: &str = "kraftscope-articles";
const CATALOG_GENERATOR: &str = "kraftscope-catalog";
const PRERENDERER: &str = "kraftscope-prerender";
/// The page's style sheets that the articles share.
const STYLES: [&str; 5] = ["font", "tokens", "base", "header", "scene"];

/// The program that generates the pages.
#[derive(Debug)]
pub struct Generator(PathBuf);

impl Generator {
    /// Compiles it, if it is out of date.
    ///
    /// # Errors
    /// Fails if compilation fails.
    pub fn build() -> Result<Self> {
        compile(GENERATOR).map(Self)
    }

    /// Every page for a static host, with its preview as SVG. `address` is the public URL of the site.
    ///
    /// # Errors
    /// Fails if a text cannot be parsed or run.
    pub fn all(&self, address: Option<&str>) -> Result<BTreeMap<String, String>> {
        printed_files(Command::new(&self.0).arg("all").args(address))
    }

    /// The file at this path, and those that are generated with it.
    ///
    /// # Errors
    /// Fails if its text cannot be parsed or run.
    pub fn file(&self, path: &str) -> Result<BTreeMap<String, String>> {
        printed_files(Command::new(&self.0).args(["file", path]))
    }

    /// The keyframes of the first screen in each language and each of these sizes.
    pub(crate) fn welcome(&self, sizes: &[String]) -> Result<BTreeMap<String, String>> {
        printed_files(Command::new(&self.0).arg("welcome").args(sizes))
    }
}

/// The lists of the built-in material, by their path among the page's texts.
pub(crate) fn catalogs() -> Result<BTreeMap<String, String>> {
    printed_files(&mut Command::new(compile(CATALOG_GENERATOR)?))
}

/// The markup of the links to lessons and to the course, by its path in the folder of prerendered pages.
pub(crate) fn prerendered_pages() -> Result<BTreeMap<String, String>> {
    printed_files(&mut Command::new(compile(PRERENDERER)?))
}

/// Compiles a generator, and returns its path.
fn compile(program: &str) -> Result<PathBuf> {
    // With the whole workspace selected, it shares its compiled dependencies with the tests.
    shell::run(shell::cargo().args(["build", "--quiet", "--workspace", "--bin", program]))?;
    Ok(shell::target_dir()?.join("debug").join(program))
}

fn printed_files(command: &mut Command) -> Result<BTreeMap<String, String>> {
    serde_json::from_str(&shell::output(command)?)
        .with_context(|| format!("{} printed invalid JSON", command.get_program().display()))
}

/// Makes a server generate each page when it is first requested, so that it starts without waiting for them.
pub fn serve(
    server: &Server,
    file: impl Fn(&str) -> Result<BTreeMap<String, String>> + Send + Sync + 'static,
) {
    server.generate("articles/", move |path| file(path).map_err(|error| format!("{error:#}")));
}

/// The style sheet, the scripts and the recordings that pages link to, by their path in the site.
pub(crate) fn assets() -> Result<BTreeMap<String, String>> {
    let read = |path: &str| shell::read(&shell::root().join("static").join(path));
    let shared: Result<String> = STYLES.iter().map(|name| read(&format!("css/{name}.css"))).collect();
    let mut files =
        BTreeMap::from([("articles/style.css".to_owned(), shared? + &read("articles/article.css")?)]);
    files.insert("articles/icon.svg".into(), read("app-icons/icon.svg")?);
    files.insert("articles/article.js".into(), link("articles/article.js")?.compact().script);
    let index = read("../tutorials/recordings/index.txt")?;
    for path in index.lines().filter_map(|line| line.rsplit(' ').next()).filter(|path| !is_solution(path)) {
        files.insert(format!("articles/{path}"), read(&format!("../tutorials/{path}"))?);
    }
    Ok(files)
}

/// Adds those files to a site, and makes its page link to the articles.
///
/// # Errors
/// Fails if a file cannot be read.
pub fn add_to(mut site: Site) -> Result<Site> {
    assets()?.into_iter().for_each(|(name, text)| site.add(&name, text));
    let page = site.get("index.html").context("the site has no index.html")?;
    site.add("index.html", linked(&String::from_utf8_lossy(&page.bytes), ""));
    Ok(site)
}

/// The page with its links to the articles, which `index.html` has in comments. `root` is the site's URL, or empty.
pub(crate) fn linked(html: &str, root: &str) -> String {
    html.replace("<!--articles ", "")
        .replace(" articles-->", "")
        .replace("href=\"articles/", &format!("href=\"{root}articles/"))
}

/// Whether this is the recording of an incident, which is not published because it contains the solution.
pub(crate) fn is_solution(path: &str) -> bool {
    path.starts_with("recordings/incident-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_recordings_of_claims_are_published_but_not_those_of_incidents() {
        let names: Vec<String> = assets().unwrap().into_keys().collect();
        assert!(names.iter().any(|name| name.starts_with("articles/recordings/claim-")));
        assert!(!names.iter().any(|name| name.contains("incident")), "{names:?}");
    }
}
