//! Bundles the page as a single file that opens from disk, with no server or network.
//!
//! The module and texts are embedded as gzipped base64 and decompressed by the browser. A local file cannot load other
//! files, so everything is inlined. The content security policy allows only this script, by its hash, and the blobs
//! that it creates from the embedded modules.
//!
//! A SCORM package is this file with a task in a `meta` element; see `static/later/scorm/package.js`. It may load the
//! course system's player in a frame (`server.js`).
use super::index::Link;
use super::{Parts, Profile, root_of, script_hash, with_head};
use crate::{articles, shell};
use anyhow::{Context, Result, bail};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use std::collections::BTreeMap;

/// The prefix of the catalogues that are worth embedding, because the worker needs simulations to compute them.
const PASSAGES: &str = "catalog/passages-";

/// Detects before the first paint whether the page is embedded. The directory bundle has a separate file for embedding.
const MARK: &str =
    "if (/[?&]embed\\b/.test(location.search)) document.documentElement.dataset.embed = 'transport'";

/// Builds `kraftscope.html`.
pub(crate) fn single_file(parts: &Parts) -> Result<String> {
    if let Some((name, _)) = parts.bindings.snippets.first() {
        bail!("a crate includes the script `{name}`, which the single-file build cannot import");
    }
    let script = script(parts)?;
    let [hash, mark] = [script.as_str(), MARK].map(script_hash);
    let policy = format!(
        "default-src 'none'; script-src 'sha256-{hash}' 'sha256-{mark}' 'wasm-unsafe-eval' blob:; style-src 'unsafe-inline'; \
         img-src data: blob:; font-src data:; worker-src blob:; connect-src 'self'; frame-src 'self'; \
         object-src 'none'; base-uri 'none'; form-action 'none'"
    );
    let mut style = Some(format!("<script>{MARK}</script>\n    <style>\n{}</style>", parts.css));
    let html = parts.index.replace(|link| {
        Ok(match link {
            Link::Rust(_) => format!("<script type=\"module\">{script}</script>"),
            Link::Css(_) => style.take().unwrap_or_default(),
            Link::Inline(path) => shell::read(&shell::root().join(path))?,
            Link::Icon(path) => {
                let kind = if path.ends_with(".svg") { "svg+xml" } else { "png" };
                let data = STANDARD.encode(shell::read_bytes(&shell::root().join(path))?);
                format!("<link rel=\"icon\" href=\"data:image/{kind};base64,{data}\">")
            }
            Link::Worker(_) | Link::CopyFile(_) | Link::CopyDir(_) | Link::Texts(..) => String::new(),
        })
    })?;
    let html =
        parts.published.as_ref().map_or(html.clone(), |article| articles::linked(&html, &root_of(article)));
    let html = with_licenses(&without_links(&html)?)?;
    with_head(&html, &policy, parts.published.as_deref())
}

/// Embeds the licences in their link. That is in the head, which is all that a page on disk can copy into a SCORM package.
fn with_licenses(html: &str) -> Result<String> {
    let link = r#"<link rel="license" href="LICENSES.txt">"#;
    if !html.contains(link) {
        bail!(
            "index.html: `{link}` is missing, but the single file embeds the licences there: add it to the head"
        );
    }
    let url = text_url(&shell::read(&shell::root().join("static/LICENSES.txt"))?);
    Ok(html.replacen(link, &format!(r#"<link rel="license" href="{url}">"#), 1))
}

/// A `data:` URL that is safe in an attribute, and leaves the words readable in an editor.
fn text_url(text: &str) -> String {
    let mut url = "data:text/plain;charset=utf-8,".to_owned();
    for letter in text.chars() {
        if letter.is_ascii_control() || "%#\"&<>".contains(letter) {
            url.push_str(&format!("%{:02X}", u32::from(letter)));
        } else {
            url.push(letter);
        }
    }
    url
}

/// The bindings, the initializer and the module in one script.
fn script(parts: &Parts) -> Result<String> {
    let js = parts.bindings.js.as_str();
    let Some((bindings, exports)) = js.rsplit_once("export {") else {
        bail!("the wasm-bindgen bindings do not end with `export {{ … }}`");
    };
    let init = exports
        .split(',')
        .find_map(|name| name.trim().trim_end_matches([' ', '}', ';', '\n']).strip_suffix(" as default"));
    let init = init.context("the wasm-bindgen bindings have no default export")?.trim();
    let hooks = &parts.initializer;
    // A development build is large and rebuilt often.
    let compression = match parts.profile {
        Profile::Dev => flate2::Compression::fast(),
        Profile::Release => flate2::Compression::best(),
    };
    let packed = |wasm: &[u8]| STANDARD.encode(page_server::gzip(wasm, compression));
    let module = packed(&parts.bindings.wasm);
    let passages = parts.catalogs.iter().filter(|(name, _)| name.starts_with(PASSAGES));
    let texts: BTreeMap<_, _> = parts.texts.iter().chain(passages).collect();
    let texts = packed(&serde_json::to_vec(&texts)?);
    let worker = parts.worker()?;
    let worker = serde_json::to_string(&worker_script(&worker.js, &packed(&worker.wasm)))?;
    // `kraftscope open` reads this line, and serves its files beside the articles.
    let files = serde_json::to_string(&articles::assets()?)?;
    let text = format!(
        "\n{hooks}\n{bindings}\n\
         const bootFiles = {files};\n\
         const bootWorker = {worker};\n\
         const bootLessons = () => Object.fromEntries(Object.entries(kraftscopeTexts).filter(([name]) => /^(chapters|articles)/.test(name)));\n\
         const bootWorkerParts = () => [`self.kraftscopeTexts = ${{JSON.stringify(bootLessons())}};`, bootWorker];\n\
         globalThis.kraftscopeWorker = () => URL.createObjectURL(new Blob(bootWorkerParts(), {{ type: 'text/javascript' }}));\n\
         const bootUnpack = (packed) => {{\n  \
           const bytes = Uint8Array.from(atob(packed), (c) => c.charCodeAt(0));\n  \
           return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')));\n\
         }};\n\
         globalThis.kraftscopeTexts = {{}};\n\
         const bootHooks = initializer();\n\
         bootHooks.onStart();\n\
         try {{\n  \
           globalThis.kraftscopeTexts = await bootUnpack('{texts}').json();\n  \
           if (document.querySelector('meta[name=kraftscope-task]')) await kraftscopeLater('scorm/lms.start');\n  \
           await bootHooks.restoreStorage();\n  \
           await {init}({{ module_or_path: await bootUnpack('{module}').arrayBuffer() }});\n  \
           bootHooks.onSuccess();\n\
         }} catch (error) {{\n  \
           bootHooks.onFailure(error);\n\
         }}\n"
    );
    Ok(text.replace("</script", "<\\/script"))
}

/// The whole worker as one script, because a worker created from a blob cannot import other files.
fn worker_script(bindings: &str, module: &str) -> String {
    format!(
        "{bindings}\n\
         const packed = Uint8Array.from(atob('{module}'), (c) => c.charCodeAt(0));\n\
         const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));\n\
         new Response(stream).arrayBuffer().then((bytes) => wasm_bindgen({{ module_or_path: bytes }})).catch(reportError);\n"
    )
}

/// Removes the links that need a server: the manifest and the home screen icons.
fn without_links(html: &str) -> Result<String> {
    let mut kept = String::new();
    for line in html.lines() {
        let link = line.trim_start();
        if !(link.starts_with("<link rel=\"manifest\"") || link.starts_with("<link rel=\"apple-touch-icon\""))
        {
            kept.push_str(line);
            kept.push('\n');
        }
    }
    Ok(kept)
}
