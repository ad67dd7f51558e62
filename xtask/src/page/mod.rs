//! Bundles `index.html` and its assets into a [`Site`].
//!
//! A site is held in memory, so a rebuild replaces it atomically and a browser never loads a partial page. Invariant: a
//! hashed file name always identifies exactly the same bytes, and every URL is relative, so the site works from any
//! directory of any static host.
pub(crate) mod deferred;
pub(crate) mod hosted;
mod index;
pub(crate) mod linker;
pub(crate) mod prerendered;
mod rules;
mod single;
mod wasm;
pub(crate) mod welcome;

pub(crate) use page_server::Site;
pub(crate) use single::single_file;
pub(crate) use wasm::Profile;

use crate::articles::Generator;
use crate::shell;
use anyhow::{Context, Result, bail};
use base64::Engine;
use index::{Index, Link, Rust};
use serde_json::json;
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::OnceLock;
use wasm::Form;

/// Allows requests only to the page's own origin, and no inline content except the style attributes that components
/// set. [`assemble`] adds the hash of one inline script.
const POLICY: &str = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self' 'unsafe-inline'; \
     img-src 'self' data: blob:; font-src 'self' data:; worker-src 'self' blob:; connect-src 'self'; object-src 'none'; \
     base-uri 'none'; form-action 'none'";

/// The worker's file name in the bundle.
const WORKER: &str = "kraftscope-worker";
/// The folder of the texts in the bundle.
const TEXTS: &str = "texts";
/// Ends the style sheet, so that `static/download/files.js` can tell whether all of it has loaded.
const STYLE_END: &str = ":root { --style-end: 1; }\n";

/// The page's assets before they get file names: the input for both the directory and the single-file build.
#[derive(Debug)]
pub(crate) struct Parts {
    index: Index,
    bindings: wasm::Bindings,
    /// The web worker, which keeps searches from blocking the page. It is built on first use.
    worker: OnceLock<wasm::Bindings>,
    initializer: String,
    css: String,
    /// The texts that the page fetches at run time, keyed by request path.
    texts: BTreeMap<String, String>,
    profile: Profile,
    /// The page's public URL.
    pub(crate) published: Option<String>,
    /// The files of the [`welcome`] folder, which only a site for a static host has.
    welcome: Option<BTreeMap<String, String>>,
    /// The same for the [`prerendered`] folder.
    prerendered: Option<BTreeMap<String, String>>,
    /// The lists of the built-in material, by their path among the texts. Without them, the page asks its worker.
    pub(crate) catalogs: BTreeMap<String, String>,
}

impl Parts {
    pub(crate) fn add_welcome(&mut self, generator: &Generator) -> Result<()> {
        self.welcome = Some(welcome::files(generator, &self.texts)?);
        Ok(())
    }

    pub(crate) fn add_prerendered(&mut self) -> Result<()> {
        self.prerendered = Some(prerendered::files(&self.texts)?);
        Ok(())
    }

    fn worker(&self) -> Result<&wasm::Bindings> {
        if let Some(worker) = self.worker.get() {
            return Ok(worker);
        }
        wasm::compile(&[self.index.worker()?], self.profile)?;
        let worker = bind_worker(self.index.worker()?, self.profile)?;
        Ok(self.worker.get_or_init(|| worker))
    }
}

/// Compiles the page and its worker, and reads every file that `index.html` links to.
pub(crate) fn build(profile: Profile) -> Result<Parts> {
    let index = Index::read(&shell::root().join("index.html"))?;
    wasm::compile(&[&index.rust()?.bin, index.worker()?], profile)?;
    let worker_bin = index.worker()?.to_owned();
    std::thread::scope(|scope| {
        let worker = scope.spawn(|| bind_worker(&worker_bin, profile));
        let parts = read_parts(index, profile)?;
        let worker = worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
        Ok(Parts { worker: worker.into(), ..parts })
    })
}

fn bind_worker(bin: &str, profile: Profile) -> Result<wasm::Bindings> {
    wasm::bound(bin, WORKER, Form::Script, profile)
}

/// Like [`build`], but leaves the worker until a bundle needs it.
pub(crate) fn build_without_worker(profile: Profile) -> Result<Parts> {
    let index = Index::read(&shell::root().join("index.html"))?;
    wasm::compile(&[&index.rust()?.bin], profile)?;
    read_parts(index, profile)
}

/// Generates the bindings of the compiled page, and reads its other files.
fn read_parts(index: Index, profile: Profile) -> Result<Parts> {
    let root = shell::root();
    let rust = index.rust()?;
    let bindings = wasm::bound(&rust.bin, "kraftscope", Form::Module, profile)?;
    let initializer = linker::link(rust.initializer.trim_start_matches("static/"))?.compact().script;
    let mut css = String::new();
    for path in index.css() {
        let text = shell::read(&root.join(path))?;
        forbid_links(path, &text)?;
        css.push_str(&without_comments(&text));
        css.push('\n');
    }
    let texts = texts(&index)?;
    Ok(Parts {
        index,
        bindings,
        worker: OnceLock::new(),
        initializer,
        css,
        texts,
        profile,
        published: None,
        welcome: None,
        prerendered: None,
        catalogs: BTreeMap::new(),
    })
}

/// Reads every file in the page's text directories, and the rules' functions.
fn texts(index: &Index) -> Result<BTreeMap<String, String>> {
    let mut texts = BTreeMap::new();
    for (from, to) in index.texts() {
        let folder = shell::root().join(from);
        for path in shell::files_below(&folder) {
            let name = format!("{to}/{}", inside(&path, &folder));
            let text = match to {
                "later" => linker::link(&name)?.module(),
                "i18n" => without_spaces(&shell::read(&path)?).with_context(|| path.display().to_string())?,
                _ => shell::read(&path)?,
            };
            texts.insert(name, text);
        }
    }
    texts.retain(|path, _| !crate::articles::is_solution(path));
    texts.insert(rules::FILE.to_owned(), rules::functions()?);
    Ok(texts)
}

fn without_spaces(json: &str) -> Result<String> {
    Ok(serde_json::from_str::<serde_json::Value>(json)?.to_string())
}

/// The purpose of a directory bundle.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Folder {
    /// For tests: only the page.
    Plain,
    /// For development: a script reloads the page after a rebuild, and some files are [`deferred`].
    Reloading,
    /// For a static host: a service worker caches the page for offline use.
    Hosted,
}

/// The hashed names of the files and folders that the page starts with.
struct Names {
    bindings: String,
    css: String,
    wasm: String,
    texts: String,
    /// `None` if it is [`deferred`].
    worker: Option<String>,
    /// Set if the site has the keyframes of the first screen.
    welcome: Option<String>,
    /// Set if the site has prerendered links.
    prerendered: Option<String>,
}

/// Bundles the page as a directory.
pub(crate) fn assemble(parts: &Parts, folder: Folder) -> Result<Site> {
    let root = shell::root();
    let mut site = Site::default();
    let wasm = site.add_hashed("kraftscope_bg", "wasm", parts.bindings.wasm.clone());
    let bindings = site.add_hashed("kraftscope", "js", parts.bindings.js.clone().into_bytes());
    for (name, text) in &parts.bindings.snippets {
        site.add(&format!("snippets/{name}"), text.clone().into_bytes());
    }
    let mut texts = parts.texts.clone();
    if folder == Folder::Hosted {
        texts.extend(parts.catalogs.clone());
    }
    let texts = site.add_hashed_folder(TEXTS, &texts);
    let worker = match folder {
        Folder::Plain | Folder::Hosted => Some(add_web_worker(&mut site, parts.worker()?, &texts)),
        Folder::Reloading => None,
    };
    let welcome = if folder == Folder::Hosted { parts.welcome.as_ref() } else { None };
    let welcome = welcome.map(|files| site.add_hashed_folder(welcome::FOLDER, files));
    let prerendered = if folder == Folder::Hosted { parts.prerendered.as_ref() } else { None };
    let prerendered = prerendered.map(|files| site.add_hashed_folder(prerendered::FOLDER, files));
    let css = site.add_hashed("style", "css", parts.css.clone() + STYLE_END);
    let mut style = Some(format!(r#"<link rel="stylesheet" href="{css}">"#));
    let names = Names { bindings, css, wasm, texts, worker, welcome, prerendered };
    let boot = site.add_hashed("boot", "js", boot_script(parts, &names, folder));
    let rescue = linker::link("download/rescue.js")?.compact().script;
    let html = parts.index.replace(|link| {
        Ok(match link {
            Link::Rust(Rust { .. }) => start_tags(&names, &boot, &rescue, folder),
            Link::Worker(_) | Link::Texts(..) => String::new(),
            Link::Css(_) => style.take().unwrap_or_default(),
            Link::Inline(path) => shell::read(&root.join(path))?,
            Link::Icon(path) => add_icon(&mut site, &root, path)?,
            Link::CopyFile(path) => {
                site.add(file_name(path)?, shell::read_bytes(&root.join(path))?);
                String::new()
            }
            Link::CopyDir(path) => {
                add_folder(&mut site, &root.join(path), file_name(path)?)?;
                String::new()
            }
        })
    })?;
    let policy = POLICY.replace("script-src", &format!("script-src 'sha256-{}'", script_hash(&rescue)));
    let html = with_head(&html, &policy, parts.published.as_deref())?;
    site.add("embed.html", hosted::slim(&html)?);
    site.add("index.html", html);
    match folder {
        Folder::Plain => {}
        Folder::Reloading => {
            site.add("reload.js", include_str!("reload.js"));
            site.add(deferred::STATUS, "{}");
        }
        Folder::Hosted => hosted::add_worker(&mut site, &boot)?,
    }
    Ok(site)
}

/// Adds the worker, and returns the name of its script. That name is hashed, because a page only understands the worker
/// of its own build. The script asks `static/later/worker.js` for its module, and fetches lessons from the folder `texts`.
fn add_web_worker(site: &mut Site, worker: &wasm::Bindings, texts: &str) -> String {
    let module = site.add_hashed(WORKER, "wasm", worker.wasm.clone());
    let request = json!({ "module": module, "size": worker.wasm.len() });
    let bindings = &worker.js;
    // The braces make a file that is cut short a syntax error.
    let script = format!(
        "{{\nconst moduleRequest = {request};\n\
         self.kraftscopeTexts = './{texts}';\n\
         {bindings}\n\
         onmessage = ({{ data }}) => wasm_bindgen({{ module_or_path: data }}).catch(reportError);\n\
         postMessage(moduleRequest);\n}}\n"
    );
    site.add_hashed(&format!("{WORKER}_loader"), "js", script)
}

/// The loader, with the names of this build's files. Its own hashed name therefore identifies the build.
fn boot_script(parts: &Parts, names: &Names, folder: Folder) -> String {
    let Names { bindings, css, wasm, texts, worker, welcome, prerendered } = names;
    let has_catalogs = folder == Folder::Hosted && !parts.catalogs.is_empty();
    let worker = match worker {
        Some(name) => format!("globalThis.kraftscopeWorker = () => './{name}';"),
        None => "globalThis.kraftscopeIsDeferred = true;".to_owned(),
    };
    let build = json!({
        "bindings": bindings,
        "module": wasm,
        "size": parts.bindings.wasm.len(),
        "sheet": css,
        "keyframes": welcome,
        "prerendered": prerendered,
        "isHosted": folder == Folder::Hosted,
    });
    format!(
        "{}globalThis.kraftscopeTexts = './{texts}';\n\
         globalThis.kraftscopeHasCatalogs = {has_catalogs};\n\
         {worker}\n\
         export const loading = initializer().load({build});\n",
        parts.initializer
    )
}

/// The hash by which a content security policy allows an inline script.
fn script_hash(script: &str) -> String {
    base64::engine::general_purpose::STANDARD.encode(Sha256::digest(script))
}

/// Requests all scripts at once, because each import would take a round trip of its own. The module has a low priority,
/// so that a server sends the small files of the first screen before it.
fn start_tags(names: &Names, boot: &str, rescue: &str, folder: Folder) -> String {
    let player = names.welcome.as_ref().map(|folder| format!("{folder}/{}", welcome::SCRIPT));
    let mut tags = String::new();
    for script in std::iter::once(&names.bindings).chain(&player) {
        tags.push_str(&format!("<link rel=\"modulepreload\" href=\"{script}\">\n    "));
    }
    tags.push_str(&format!(
        "<link rel=\"preload\" href=\"{}\" as=\"fetch\" type=\"application/wasm\" fetchpriority=\"low\" crossorigin>\n    \
         <script type=\"module\" id=\"loader\" src=\"{boot}\"></script>\n    \
         <script type=\"module\">{rescue}</script>",
        names.wasm
    ));
    if folder == Folder::Reloading {
        tags.push_str("\n    <script src=\"reload.js\" defer></script>");
    }
    tags
}

/// Checks that the address is a valid base URL for share links.
pub(crate) fn check_address(address: &str) -> Result<()> {
    let web = address.starts_with("https://") || address.starts_with("http://");
    let plain = |byte: u8| byte.is_ascii_alphanumeric() || b":/.-_~%[]".contains(&byte);
    if web && address.bytes().all(plain) {
        return Ok(());
    }
    bail!("`{address}` is not a valid page URL: it must start with https:// and contain no `?` or `#`")
}

/// The folder of a published page, ending in a slash.
fn root_of(address: &str) -> String {
    format!("{}/", address.trim_end_matches("index.html").trim_end_matches('/'))
}

/// Inserts the content security policy at the start of the head, so that it applies to everything after it, followed by
/// the commit and the public URL.
fn with_head(html: &str, policy: &str, published: Option<&str>) -> Result<String> {
    let head = "<meta charset=\"utf-8\">";
    if !html.contains(head) {
        bail!(
            "index.html: `{head}` is missing, but the content security policy must follow it: add it at \
                the start of the head"
        );
    }
    let mut meta = format!("{head}\n    <meta http-equiv=\"Content-Security-Policy\" content=\"{policy}\">");
    if let Some(commit) = commit() {
        meta.push_str(&format!("\n    <meta name=\"kraftscope-commit\" content=\"{commit}\">"));
    }
    if let Some(address) = published {
        check_address(address)?;
        let preview = format!("{}articles/previews/index.png", root_of(address));
        meta.push_str(&format!("\n    <meta property=\"og:image\" content=\"{preview}\">"));
        meta.push_str(&format!("\n    <meta property=\"og:url\" content=\"{address}\">"));
        meta.push_str("\n    <meta name=\"twitter:card\" content=\"summary_large_image\">");
        meta.push_str(&format!("\n    <link rel=\"canonical\" href=\"{address}\">"));
    }
    Ok(html.replacen(head, &meta, 1))
}

/// The abbreviated hash of the checked-out commit. It is read once, so that all bundles of one build agree.
fn commit() -> Option<&'static str> {
    static COMMIT: OnceLock<Option<String>> = OnceLock::new();
    // Without `--git-dir`, a source archive that was unpacked in another repository would get that repository's commit.
    let args = ["--git-dir=.git", "rev-parse", "--short=8", "HEAD"];
    COMMIT.get_or_init(|| shell::output(shell::command("git").args(args)).ok()).as_deref().map(str::trim)
}

fn add_icon(site: &mut Site, root: &Path, path: &str) -> Result<String> {
    let extension =
        Path::new(path).extension().and_then(|e| e.to_str()).context("the icon has no file extension")?;
    let name = site.add_hashed("icon", extension, shell::read_bytes(&root.join(path))?);
    Ok(format!(r#"<link rel="icon" href="{name}">"#))
}

fn add_folder(site: &mut Site, folder: &Path, name: &str) -> Result<()> {
    for path in shell::files_below(folder) {
        site.add(&format!("{name}/{}", inside(&path, folder)), shell::read_bytes(&path)?);
    }
    Ok(())
}

/// The path of a file relative to `folder`, in URL form.
fn inside(path: &Path, folder: &Path) -> String {
    let inside = path.strip_prefix(folder).expect("files_below returns paths below the folder");
    inside.to_string_lossy().replace('\\', "/")
}

fn file_name(path: &str) -> Result<&str> {
    Path::new(path)
        .file_name()
        .and_then(|name| name.to_str())
        .with_context(|| format!("`{path}` has no file name"))
}

/// A style sheet or a script without its block comments, which every first visit would download.
fn without_comments(css: &str) -> String {
    let mut kept = String::new();
    let mut rest = css;
    while let Some((before, after)) = rest.split_once("/*")
        && let Some((_, after)) = after.split_once("*/")
    {
        kept.push_str(before);
        rest = after;
    }
    kept + rest
}

/// The style sheets are concatenated into a file in another directory, which would break relative URLs.
fn forbid_links(path: &str, css: &str) -> Result<()> {
    for (number, line) in css.lines().enumerate() {
        let bad = line.split("url(").skip(1).any(|rest| {
            let target = rest.trim_start_matches(['"', '\'']);
            !target.starts_with("data:") && !target.starts_with('#')
        });
        if bad || line.trim_start().starts_with("@import") {
            bail!(
                "{path}:{}: the style sheets are joined into one: use a data: URL or link it in index.html",
                number + 1
            );
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_published_page_has_a_canonical_link() {
        let head = |published| with_head("<meta charset=\"utf-8\">", "default-src 'self'", published);
        let page = head(Some("https://example.org/kafka/")).expect("an address");
        assert!(page.ends_with("<link rel=\"canonical\" href=\"https://example.org/kafka/\">"), "{page}");
        assert!(!head(None).expect("no address").contains("canonical"));
    }

    #[test]
    fn a_published_page_has_a_complete_preview() {
        let index = shell::read(&shell::root().join("index.html")).expect("the page");
        let page = with_head(&index, POLICY, Some("https://example.org/kafka/")).expect("an address");
        for name in ["og:type", "og:title", "og:description", "og:image", "og:url", "twitter:card"] {
            assert_eq!(page.matches(&format!("\"{name}\" content=")).count(), 1, "{name}");
        }
    }

    #[test]
    fn style_sheets_lose_their_comments() {
        assert_eq!(without_comments("/* a */b{}/* c\n*/d{}"), "b{}d{}");
    }

    #[test]
    fn an_invalid_public_url_is_rejected() {
        for wrong in ["", "example.org", "file:///tmp/", "https://a.org/#x", "https://a.org/\"><script>"] {
            assert!(check_address(wrong).is_err(), "{wrong}");
        }
    }
}
