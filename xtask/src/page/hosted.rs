//! Extras for a hosted page: a slim version for embedding, and a service worker for offline use.
use super::Site;
use super::linker::link;
use crate::first::{is_icon, is_prerendered, is_welcome_data};
use crate::is_first;
use anyhow::{Result, bail};
use serde_json::json;
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;

/// Derives the slim version of the page from `index.html`. The frames on one page share the module, so the slim version
/// does not preload it. It is also not installable as an app, and has no first screen.
pub(crate) fn slim(html: &str) -> Result<String> {
    let root = "<html lang=\"en\">";
    if !html.contains(root) {
        bail!("index.html: `{root}` is missing, but the slim version needs it: start the page with this tag");
    }
    let is_left_out = |line: &&str| {
        ["rel=\"manifest\"", "rel=\"apple-touch-icon\"", "as=\"fetch\"", "href=\"welcome-"]
            .iter()
            .any(|link| line.contains(link))
    };
    let lines = html.lines().filter(|line| !is_left_out(line)).flat_map(|line| [line, "\n"]);
    Ok(lines.collect::<String>().replacen(root, "<html lang=\"en\" data-embed=\"transport\">", 1))
}

/// The length and the start of the digest of a file, by which `static/offline/copy.js` detects accidental damage.
pub fn fingerprint(bytes: &[u8]) -> String {
    let digest = Sha256::digest(bytes);
    format!("{}:{:x}", bytes.len(), u32::from_be_bytes([digest[0], digest[1], digest[2], digest[3]]))
}

/// Adds the service worker, prefixed with a list of the site's current files. `loader` is the name of the boot script.
pub(crate) fn add_worker(site: &mut Site, loader: &str) -> Result<()> {
    // A cached page starts before its placeholder could show these.
    let is_for_placeholder = |name: &str| is_welcome_data(name) || is_prerendered(name);
    let mut hash = Sha256::new();
    let mut fingerprints = BTreeMap::new();
    for (name, file) in site.iter() {
        let fingerprint = fingerprint(&file.bytes);
        hash.update(name);
        hash.update(&fingerprint);
        // Some hosts optimise pictures.
        if file.hashed && !is_icon(name) && !is_for_placeholder(name) {
            fingerprints.insert(name, fingerprint);
        }
    }
    let names = site.iter().map(|(name, _)| name).filter(|name| !is_for_placeholder(name));
    let (icons, names): (Vec<&str>, Vec<&str>) = names.partition(|name| is_icon(name));
    let (first, rest): (Vec<&str>, Vec<&str>) = names.into_iter().partition(|name| is_first(name));
    let first: Vec<&str> =
        first.into_iter().map(|name| if name == "index.html" { "./" } else { name }).collect();
    let kept = json!({
        "fingerprints": fingerprints,
        "first": first,
        "icons": icons,
        "loader": loader,
        "rest": rest,
        "version": fingerprint(&hash.finalize()),
    });
    let worker = link("offline/worker.js")?.compact().script;
    // The braces make a file that is cut short a syntax error, so it cannot replace a working service worker.
    site.add("offline.js", format!("{{ self.KEPT = {kept};\n{worker}}}\n"));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_embed_page_preloads_no_module_and_is_not_installable() {
        let html = "<html lang=\"en\">\n<link rel=\"manifest\" href=\"m\">\n<link rel=\"preload\" href=\"w\" as=\"fetch\">\n<script>\n";
        assert_eq!(slim(html).unwrap(), "<html lang=\"en\" data-embed=\"transport\">\n<script>\n");
        assert!(slim("<html>").is_err());
    }

    #[test]
    fn the_service_worker_lists_the_page_by_url_and_lessons_and_icons_separately() {
        let mut site = Site::default();
        site.add("index.html", "page");
        site.add("app-icons/icon.svg", "picture");
        let lessons = site.add_hashed_folder("texts", &[("chapters/a.md".into(), "a".into())].into());
        add_worker(&mut site, "boot.js").unwrap();
        let worker = String::from_utf8(site.get("offline.js").unwrap().bytes.to_vec()).unwrap();
        let lesson = format!("{lessons}/chapters/a.md");
        let kept = format!(
            r#"{{"{lesson}":"1:ca978112"}},"first":["./"],"icons":["app-icons/icon.svg"],"loader":"boot.js","rest":["{lesson}"],"version":""#
        );
        assert!(worker.contains(&kept), "{}", &worker[..200]);
    }
}
