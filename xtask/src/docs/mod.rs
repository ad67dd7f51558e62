//! `cargo xtask docs`: builds the library's documentation, and checks that it shows exactly the items in [`ITEMS`].
use anyhow::{Result, ensure};
use std::collections::BTreeSet;
use std::path::Path;
use xtask::shell;

/// The paths of the documented items, one per line.
const ITEMS: &str = "xtask/src/docs/items.txt";
/// Selects every library, and the programs that have none. Cargo ignores `doc = false` for selected targets.
const INTERNAL_ARGS: [&str; 5] =
    ["--features=internal-docs", "--lib", "--bin=kraftscope", "--bin=browser-tests", "--bin=xtask-dist"];

pub(crate) fn run(mut args: shell::Args) -> Result<()> {
    let write = args.flag("--write");
    let internal = args.flag("--internal");
    args.finish()?;
    ensure!(!(write && internal), "use either --write or --internal");
    if internal {
        return build(&INTERNAL_ARGS);
    }
    build(&[])?;
    let documented = documented_items(&shell::target_dir()?.join("doc"))?;
    let file = shell::root().join(ITEMS);
    if write {
        shell::write(&file, documented.iter().map(|item| item.clone() + "\n").collect::<String>())?;
    }
    compare(&shell::read(&file)?, &documented)?;
    println!("docs: {} items; start with kraftscope_core", documented.len());
    Ok(())
}

fn build(args: &[&str]) -> Result<()> {
    // Rustdoc keeps the pages of earlier builds.
    shell::run(shell::cargo().args(["clean", "--doc"]))?;
    shell::run(
        shell::cargo()
            .args(["doc", "--workspace", "--no-deps"])
            .args(args)
            .env("RUSTDOCFLAGS", "-D warnings"),
    )
}

fn documented_items(folder: &Path) -> Result<BTreeSet<String>> {
    let mut items = BTreeSet::new();
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        let index = entry.path().join("all.html");
        if index.is_file() {
            let library = entry.file_name();
            items.extend(
                item_paths(&shell::read(&index)?).map(|path| format!("{}::{path}", library.display())),
            );
        }
    }
    Ok(items)
}

/// The paths on a crate's page "List of all items".
fn item_paths(html: &str) -> impl Iterator<Item = &str> {
    html.split("<li><a href=\"").skip(1).filter_map(|entry| {
        let (link, _) = entry.split_once("</a>")?;
        let (_, path) = link.split_once(".html\">")?;
        Some(path)
    })
}

fn compare(list: &str, documented: &BTreeSet<String>) -> Result<()> {
    let listed: BTreeSet<String> = list.lines().map(String::from).collect();
    let added = documented.difference(&listed).map(|item| format!("+ {item}\n"));
    let removed = listed.difference(documented).map(|item| format!("- {item}\n"));
    let changes: String = added.chain(removed).collect();
    ensure!(
        changes.is_empty(),
        "the documented items differ from {ITEMS}:\n{changes}Make new items private or hide them (see \
         CONTRIBUTING.md). If users need this change, run `cargo xtask docs --write`."
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_to_sections_are_not_items() {
        let html =
            r##"<li><a href="#structs">Structs</a></li><li><a href="sim/struct.Sim.html">sim::Sim</a></li>"##;
        assert_eq!(item_paths(html).collect::<Vec<_>>(), ["sim::Sim"]);
    }

    #[test]
    fn added_and_removed_items_are_reported() {
        let documented = BTreeSet::from(["Sim".into(), "Step".into()]);
        assert!(compare("Sim\nStep\n", &documented).is_ok());
        let error = compare("History\nSim\n", &documented).unwrap_err().to_string();
        assert!(error.contains(":\n+ Step\n- History\n"), "{error}");
    }
}
