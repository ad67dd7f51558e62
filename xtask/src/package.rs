//! The npm package: the `web/npm` directory plus the page.
use crate::{Parts, shell};
use anyhow::{Context, Result};
use page_server::Site;

/// All files of the package, keyed by their path in it.
pub(crate) fn package(parts: &Parts) -> Result<Site> {
    let root = shell::root();
    let folder = root.join("web/npm");
    let mut files = Site::default();
    for path in shell::files_below(&folder) {
        let name = path.strip_prefix(&folder).context("files_below returns paths below the folder")?;
        files.add(&name.to_string_lossy().replace('\\', "/"), shell::read_bytes(&path)?);
    }
    files.add("LICENSE", shell::read_bytes(&root.join("LICENSE"))?);
    for (name, file) in parts.hosted_folder()?.iter() {
        files.put(&format!("page/{name}"), file.clone());
    }
    files.add("page/kraftscope.html", parts.single_file()?);
    Ok(files)
}
