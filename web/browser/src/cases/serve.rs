//! The page as `cargo xtask serve` provides it: first without its worker and the single file.
use super::tasks::appears;
use super::{Case, Page};
use anyhow::{Result, ensure};
use page_server::{Server, Site};

pub(super) const CASES: &[Case] = &[
    Case { name: "a screen waits for the worker, says so, and then continues", run: waits },
    Case { name: "a failed build of the worker ends the wait with its error", run: reports_failure },
];

/// Opens a screen that needs the worker, on a server that does not have it yet.
fn open_early(page: &mut Page) -> Result<Server> {
    let server = Server::start(page.parts()?.reloading_folder()?, 0)?;
    page.open_url(&server.url())?;
    ensure!(!page.sees("building")?, "the sandbox waits for the worker");
    page.click("nav-teach")?;
    appears(page, "building")?;
    Ok(server)
}

fn waits(page: &mut Page) -> Result<()> {
    let server = open_early(page)?;
    ensure!(!page.sees("plan-first-class")?, "the plans are listed without the worker");
    page.run("kraftscopeLater('scorm/package.page').then((html) => { window.hasSingleFile = !!html })", &[])?;
    page.parts()?.complete(&server)?;
    appears(page, "plan-first-class")?;
    // A reload would have lost the promise.
    page.wait_long_until("window.hasSingleFile && !document.querySelector('[data-testid=building]')")
}

fn reports_failure(page: &mut Page) -> Result<()> {
    let server = open_early(page)?;
    let mut status = Site::default();
    status.add("deferred.json", r#"{ "error": "the disk is full" }"#);
    server.extend(&status);
    page.wait_until("document.body.innerText.includes('the disk is full')")?;
    page.wait_until("!document.querySelector('[data-testid=building]')")
}
