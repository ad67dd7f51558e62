//! The files that `cargo xtask serve` builds while the page is already running: the worker and the single file.
//!
//! [`STATUS`] names each of them once it is served, or has the error of its build. `static/later/deferred.js` polls it.
//! A request that waited instead would hold one of the browser's few connections for minutes.
use super::{Parts, Site, TEXTS, add_web_worker, single_file};
use anyhow::Result;
use page_server::Server;
use serde_json::json;

pub(super) const STATUS: &str = "deferred.json";

/// Adds a file and those that it needs to a site, and returns its name.
type Build = fn(&Parts, &mut Site) -> Result<String>;

/// The keys in [`STATUS`], in the order of their builds.
const FILES: [(&str, Build); 2] = [("worker", add_worker), ("single", add_single_file)];

/// Builds the files, and serves each as soon as it is ready.
pub(crate) fn complete(parts: &Parts, server: &Server) -> Result<()> {
    let mut status = json!({});
    for (key, build) in FILES {
        let mut files = Site::default();
        let built = build(parts, &mut files);
        match &built {
            Ok(name) => status[key] = json!(name),
            Err(error) => status["error"] = json!(format!("{error:#}")),
        }
        files.add(STATUS, status.to_string());
        server.extend(&files);
        built?;
    }
    Ok(())
}

fn add_worker(parts: &Parts, site: &mut Site) -> Result<String> {
    let texts = site.add_hashed_folder(TEXTS, &parts.texts);
    Ok(add_web_worker(site, parts.worker()?, &texts))
}

/// The SCORM export fetches it, as it does from `dist/`.
fn add_single_file(parts: &Parts, site: &mut Site) -> Result<String> {
    let name = "kraftscope.html";
    site.add(name, single_file(parts)?);
    Ok(name.to_owned())
}
