//! Setup shared by all browser commands: builds and serves the page, and starts browsers.
use crate::chrome::Driver;
use crate::engine::Engine;
use crate::page::Page;
use anyhow::{Context, Result, ensure};
use page_server::{File, Server, Site};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use xtask::articles::{self, Generator};
use xtask::{Parts, Profile, shell};

/// Cases use the full view, unless they open the page as a first-time visitor.
const FULL: &str =
    "try { if (location.search !== '?newcomer') localStorage['kraftscope.depth'] ??= 'full' } catch {}";

/// Emulates a browser with storage disabled.
const BLOCKED: &str = "if (location.search === '?blocked') for (const name of ['localStorage', 'sessionStorage']) \
    Object.defineProperty(window, name, { get() { throw new DOMException('denied', 'SecurityError') } })";
/// Records console errors, which only Chromium exposes to the driver. `ResizeObserver` loop warnings are harmless and
/// ignored.
const RECORD_ERRORS: &str = "const complaints = window.complaints = []; \
    console.error = (...words) => complaints.push(words.join(' ')); \
    addEventListener('error', (e) => { if (!e.message?.startsWith('ResizeObserver loop')) \
        complaints.push(e.message ?? `${e.target.outerHTML} does not load`) }, true); \
    addEventListener('unhandledrejection', (e) => complaints.push(String(e.reason)));";
/// The copy of the page that includes the error recorder.
const RECORDING_PAGE: &str = "noting.html";

/// The served page and the browser driver. It must outlive its pages.
#[derive(Debug)]
pub(crate) struct Stage {
    driver: Driver,
    server: Server,
    bundles: Arc<Bundles>,
}

/// The forms of the page other than the one that is served.
#[derive(Debug)]
pub(crate) struct Bundles {
    /// The single-file build.
    pub(crate) single: PathBuf,
    /// The files for a static host.
    pub(crate) hosted: Arc<Site>,
    /// What they were made from, unless they were read from `dist/`.
    pub(crate) parts: Option<Parts>,
}

impl Stage {
    pub(crate) fn new(profile: Profile) -> Result<Self> {
        Self::build(profile, false)
    }

    /// The same with the keyframes and the catalogues, which take some seconds to generate.
    pub(crate) fn prepared(profile: Profile) -> Result<Self> {
        Self::build(profile, true)
    }

    fn build(profile: Profile, is_prepared: bool) -> Result<Self> {
        let driver = Driver::start()?;
        let mut parts = Parts::build(profile)?;
        let generator = is_prepared.then(Generator::build).transpose()?;
        if let Some(generator) = &generator {
            parts.prepare(generator)?;
        }
        let single = shell::target_dir()?.join("page").join("kraftscope.html");
        let html = parts.single_file()?;
        let mut site = with_example(articles::add_to(parts.folder()?)?)?;
        shell::write(&single, &html)?;
        site.add("kraftscope.html", html);
        let server = Server::start(site, 0)?;
        articles::serve(&server, move |path| match &generator {
            Some(generator) => generator.file(path),
            None => Generator::build()?.file(path),
        });
        let bundles = Bundles { single, hosted: Arc::new(parts.hosted_folder()?), parts: Some(parts) };
        Ok(Self { driver, server, bundles: Arc::new(bundles) })
    }

    /// Serves the files that `cargo xtask dist` wrote.
    pub(crate) fn of_dist() -> Result<Self> {
        let dist = xtask::Dist::lock(&shell::root())?;
        Self::of_folder(&dist.path())
    }

    /// Serves a copy of `dist/`, which may be of another version.
    pub(crate) fn of_folder(dist: &Path) -> Result<Self> {
        let single = dist.join("kraftscope.html");
        ensure!(single.is_file(), "{} is missing: run `cargo xtask dist`", single.display());
        let mut served = Site::default();
        let mut hosted = Site::default();
        for path in shell::files_below(dist).into_iter().filter(|path| *path != single) {
            let name = path.strip_prefix(dist)?.to_string_lossy().replace('\\', "/");
            let file = File { bytes: shell::read_bytes(&path)?.into(), hashed: false };
            served.put(&name, file.clone());
            hosted.put(&name, file);
        }
        // The SCORM export fetches it.
        served.add("kraftscope.html", shell::read(&single)?);
        Ok(Self {
            driver: Driver::start()?,
            server: Server::start(served, 0)?,
            bundles: Arc::new(Bundles { single, hosted: Arc::new(hosted), parts: None }),
        })
    }

    /// Starts a new browser with a blank page.
    pub(crate) fn browser(&self) -> Result<Page> {
        let session = self.driver.session()?;
        for source in [FULL, BLOCKED] {
            session.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source }))?;
        }
        Ok(Page::new(session, self.server.url(), self.bundles.clone()))
    }

    /// Starts a browser other than Chromium.
    pub(crate) fn other_browser(&self, engine: &Engine) -> Result<Page> {
        let session = (engine.start)()?;
        let url = format!("{}{RECORDING_PAGE}", self.server.url());
        Ok(Page::elsewhere(session, url, self.bundles.clone()))
    }
}

/// The page plus the npm package's example, with a copy of the page at the path it has in the package.
fn with_example(page: Site) -> Result<Site> {
    let mut site = Site::default();
    for (name, file) in page.iter() {
        site.put(name, file.clone());
        site.put(&format!("page/{name}"), file.clone());
    }
    let index = site.get("index.html").context("the page has no index.html")?;
    let index = String::from_utf8_lossy(&index.bytes).into_owned();
    site.add(
        RECORDING_PAGE,
        index.replacen("<head>", &format!("<head><script>{RECORD_ERRORS} {FULL}</script>"), 1),
    );
    let name = "examples/page.html";
    site.add(name, shell::read_bytes(&shell::root().join("web/npm").join(name))?);
    Ok(site)
}
