//! The cases that CI runs on every commit: at least one for each screen and each browser API. `required.txt` lists them.

/// The start of each required case's name.
pub(super) fn cases() -> impl Iterator<Item = &'static str> {
    rows().map(|(case, _)| case)
}

/// Each case with the modules that it covers.
fn rows() -> impl Iterator<Item = (&'static str, &'static str)> {
    let lines =
        include_str!("required.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.map(|line| line.split_once('|').unwrap_or((line, ""))).map(|(case, modules)| (case.trim(), modules))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cases::runner::names;
    use std::collections::BTreeSet;
    use std::path::{Path, PathBuf};
    use xtask::shell;

    /// Each folder in these is a screen, or a large part of one.
    const SCREENS: [&str; 3] = ["web/logic/src/screens", "web/logic/src/activities", "web/src/view"];
    /// Each module in these uses a browser API.
    const BROWSER_APIS: [&str; 7] = [
        "web/src/platform",
        "static/articles",
        "static/download",
        "static/embed",
        "static/later",
        "static/later/scorm",
        "static/offline",
    ];

    fn entries(folder: &str) -> impl Iterator<Item = PathBuf> {
        shell::root().join(folder).read_dir().expect(folder).map(|entry| entry.unwrap().path())
    }

    fn module_name(path: PathBuf) -> String {
        let stem = |path: &Path| path.file_stem().unwrap().display().to_string();
        format!("{}/{}", stem(path.parent().unwrap()), stem(&path))
    }

    #[test]
    fn every_screen_and_browser_api_has_a_required_case() {
        let screens = SCREENS.into_iter().flat_map(entries).filter(|path| path.is_dir());
        let is_code =
            |path: &PathBuf| path.is_dir() || path.extension().is_some_and(|it| it == "rs" || it == "js");
        let apis = BROWSER_APIS.into_iter().flat_map(entries).filter(is_code);
        let mut modules: BTreeSet<String> = screens.chain(apis).map(module_name).collect();
        modules.retain(|name| !name.ends_with("/mod") && !name.ends_with("tests"));
        let listed = rows().flat_map(|(_, modules)| modules.split_whitespace()).map(String::from).collect();
        let missing: Vec<_> = modules.difference(&listed).collect();
        assert!(missing.is_empty(), "name a case for {missing:?} in required.txt");
        let unknown: Vec<_> = listed.difference(&modules).collect();
        assert!(unknown.is_empty(), "required.txt names {unknown:?}, which do not exist");
    }

    #[test]
    fn each_row_names_one_case() {
        let wrong: Vec<_> =
            cases().filter(|start| names().filter(|name| name.starts_with(start)).count() != 1).collect();
        assert!(wrong.is_empty(), "these rows of required.txt match no case, or several: {wrong:?}");
    }
}
