//! The version and the licences in the page's menu.
use super::{Case, Page};
use anyhow::{Result, ensure};
use serde_json::json;
use xtask::shell;

pub(super) const CASES: &[Case] = &[Case {
    name: "the site and the single file show their version and carry the licences",
    run: identifies,
}];

fn identifies(page: &mut Page) -> Result<()> {
    check_licenses(page, &read_menu(page)?)?;
    page.open_single_file()?;
    let link = read_menu(page)?;
    // The page's content security policy forbids reading a `data:` URL.
    page.show("")?;
    check_licenses(page, &link)
}

/// Checks the version, and returns the URL of the licences.
fn read_menu(page: &Page) -> Result<String> {
    page.click("more-open")?;
    let version = page.text_of("version")?;
    ensure!(
        version.starts_with(concat!("kraftscope ", env!("CARGO_PKG_VERSION"))),
        "the menu says {version}"
    );
    if shell::output(shell::command("git").args(["--git-dir=.git", "rev-parse", "HEAD"])).is_ok() {
        let commit = version.split(['(', ')']).nth(1).unwrap_or_default();
        shell::output(shell::command("git").args(["--git-dir=.git", "cat-file", "commit", commit]))?;
    }
    page.js_text("document.querySelector('[data-testid=licenses]').href")
}

fn check_licenses(page: &Page, link: &str) -> Result<()> {
    let text = page.run("return fetch(arguments[0]).then((it) => it.text())", &[json!(link)])?;
    let expected = shell::read(&shell::root().join("static/LICENSES.txt"))?;
    ensure!(text == expected, "{link:.40} does not have the text of static/LICENSES.txt");
    Ok(())
}
