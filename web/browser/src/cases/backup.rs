//! Saving all work to a file and loading it, and what the page says about the browser's storage.
use super::tasks::{appears, fragment, value};
use super::{Case, Page, export, storage};
use anyhow::{Result, ensure};
use std::path::PathBuf;

pub(super) const CASES: &[Case] = &[
    Case { name: "work from a browser without storage is loaded in another", run: moves },
    Case { name: "a file replaces work only when asked, and Safari's limit is named", run: replaces },
];

const LOADED: &str = "document.querySelector('[data-testid=notice]')?.innerText.includes('has been loaded.')";

/// Saves the work from the open dialog, under this name.
fn save(page: &Page, name: &str) -> Result<PathBuf> {
    export::catch(page)?;
    page.click("backup-save")?;
    let path = storage::file(name, &export::caught(page)?.1)?;
    page.click("overlay-close")?;
    Ok(path)
}

fn moves(page: &mut Page) -> Result<()> {
    page.open(&format!("?blocked{}", fragment("task 3\nenter name\nitem lesson 04-isr\n")))?;
    appears(page, "work-not-stored")?;
    page.type_into("task-who", "Anna")?;
    page.click("backup-open")?;
    let path = save(page, "moved-work.txt")?;

    page.open("#learn")?;
    page.run("navigator.storage.persist = async () => { window.isAsked = true }", &[])?;
    page.click("backup-open")?;
    page.type_into("backup-file", &path.to_string_lossy())?;
    page.wait_until(&format!("{LOADED} && window.isAsked"))?;
    page.reload()?;
    appears(page, "homework-stored")?;
    ensure!(value(page, "task-who")? == "Anna", "the name is lost");
    Ok(())
}

fn replaces(page: &mut Page) -> Result<()> {
    let work =
        "const k = kraftscope; k.pause(); k.act('crash broker-2'); k.act('run 60s'); const own = k.digest();
        k.challenge('02-another-leader'); k.act('crash broker-3'); k.pause();
        localStorage['kraftscope.lab.vote'] = JSON.stringify({ format: 1, rule: 'true' });
        return [own, k.digest()]";
    let digests = page.run(work, &[])?;
    page.run("Object.defineProperty(navigator, 'vendor', { value: 'Apple Computer, Inc.' })", &[])?;
    page.click("more-backup")?;
    appears(page, "work-expires")?;
    let path = save(page, "replacing-work.txt")?;

    page.run("kraftscope.load('seed 9'); localStorage.removeItem('kraftscope.lab.vote')", &[])?;
    page.drop_files(&[path])?;
    appears(page, "backup-run")?;
    ensure!(page.js("kraftscope.text().includes('seed 9')")? == true, "the run was replaced without asking");
    page.click("backup-replace")?;
    page.wait_until(&format!("{LOADED} && localStorage['kraftscope.lab.vote']"))?;
    ensure!(page.sees("challenge")? && page.js("kraftscope.digest()")? == digests[1], "the attempt is lost");
    page.click("nav-sandbox")?;
    page.wait_until(&format!("kraftscope.digest() === {}", digests[0]))
}
