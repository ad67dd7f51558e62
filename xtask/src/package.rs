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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_package_can_be_imported_on_a_server() -> Result<()> {
        if let Err(why) = launch::Prerequisite::NODE.check() {
            return launch::skip("importing the npm package", &why).map_err(anyhow::Error::msg);
        }
        let folder = shell::target_dir()?.join("npm-import");
        for (from, to) in [
            ("web/npm/package.json", "package.json"),
            ("web/npm/index.js", "index.js"),
            ("static/embed/kraft-scope.js", "page/kraft-scope.js"),
        ] {
            shell::write(&folder.join(to), shell::read(&shell::root().join(from))?)?;
        }
        let example =
            "import { KraftScope } from 'kraftscope'; KraftScope.page = '/k/'; console.log(KraftScope.page)";
        shell::write(&folder.join("example.js"), example)?;
        assert_eq!(shell::output(shell::command("node").arg(folder.join("example.js")))?.trim(), "/k/");
        Ok(())
    }
}
