//! Extras for a hosted page: a slim version for embedding, and a service worker for offline use.
use super::Site;
use crate::first::is_welcome_data;
use crate::{is_first, shell};
use anyhow::{Result, bail};
use serde_json::json;
use sha2::{Digest, Sha256};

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

/// Adds the service worker, prefixed with the names of the site's current files.
pub(crate) fn add_worker(site: &mut Site) -> Result<()> {
    let mut hash = Sha256::new();
    for (name, file) in site.iter() {
        hash.update(name);
        hash.update(&file.bytes);
    }
    // A cached page starts before its keyframes could.
    let names = site.iter().map(|(name, _)| name).filter(|name| !is_welcome_data(name));
    let (first, rest): (Vec<&str>, Vec<&str>) = names.partition(|name| is_first(name));
    let first: Vec<&str> =
        first.into_iter().map(|name| if name == "index.html" { "./" } else { name }).collect();
    let kept = json!({ "version": format!("{:x}", hash.finalize()), "first": first, "rest": rest });
    let worker = shell::read(&shell::root().join("static/offline/worker.js"))?;
    site.add("offline.js", format!("self.KEPT = {kept};\n{worker}"));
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
    fn the_service_worker_lists_the_page_by_url_and_caches_lessons_later() {
        let mut site = Site::default();
        site.add("index.html", "page");
        let lessons = site.add_hashed_folder("texts", &[("chapters/a.md".into(), "a".into())].into());
        add_worker(&mut site).unwrap();
        let worker = String::from_utf8(site.get("offline.js").unwrap().bytes.to_vec()).unwrap();
        let kept = format!("\"first\":[\"./\"],\"rest\":[\"{lessons}/chapters/a.md\"],\"version\":\"");
        assert!(worker.contains(&kept), "{}", &worker[..200]);
    }
}
