//! Identifies this build. The bundler writes the commit and the licences into the page's head, so that a new commit
//! does not recompile the module.

use super::dom;

/// The release and, if the page was built in a Git clone, its commit: `0.1.0 (7928ee89)`.
pub(crate) fn version() -> String {
    let release = env!("CARGO_PKG_VERSION");
    match dom::attribute("meta[name=kraftscope-commit]", "content") {
        Some(commit) => format!("{release} ({commit})"),
        None => release.to_owned(),
    }
}

/// The URL of the licences of kraftscope and its dependencies. In the single file, it is a `data:` URL.
pub(crate) fn licenses() -> Option<String> {
    dom::attribute("link[rel=license]", "href")
}
