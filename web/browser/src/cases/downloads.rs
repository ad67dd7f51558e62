//! Each kind of download fails in turn. The page names the problem, keeps its link, and recovers without a reload.
//!
//! The articles' downloads are in [`super::articles`], and the first screen's optional ones in [`super::welcome`].
use super::tasks::appears;
use super::{Case, Page, export};
use crate::host::{Fault, Host};
use anyhow::{Context, Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "the page starts once its loader, style, module and texts arrive", run: starts },
    Case { name: "a link opens once its text, catalogue or worker arrives", run: opens_links },
    Case { name: "an export continues once its script or the single file arrives", run: exports },
];

const NOTICE: &str = "document.getElementById('download-failed')";
/// The browser keeps a damaged file for this many seconds, unless the page bypasses its cache.
const CACHED: u32 = 600;
/// The parts that the export checks. Packing the real file is slow, and the cases of [`super::scorm`] do that.
const SINGLE_FILE: &str = r#"<meta charset="utf-8"><script>const bootFiles = {};</script>
    <p>A half-uploaded copy ends before this button.</p><button id="boot-end"></button>"#;

/// Waits for the notice about a file.
pub(super) fn expect_notice(page: &Page, file: &str, fault: Fault) -> Result<()> {
    let problem = match fault {
        Fault::Dropped => "Check your connection",
        Fault::Status(404) => "missing from the server",
        Fault::Status(_) => "server returned an error",
        Fault::Truncated | Fault::SignIn => "incomplete or altered",
    };
    page.wait_long_until(&format!(
        "{}.every((it) => {NOTICE}.innerText.includes(it))",
        json!([file, problem])
    ))
}

/// Presses *Try now* until the notice is gone, which it may be already.
pub(super) fn retry(page: &Page) -> Result<()> {
    page.wait_long_until(&format!("({NOTICE}?.querySelector('button').click(), !{NOTICE})"))
}

/// Breaks a file while `action` needs it, and then repairs it.
fn interrupt(
    page: &Page,
    host: &Host,
    (file, fault): (&'static str, Fault),
    action: impl FnOnce() -> Result<()>,
) -> Result<()> {
    host.damage(&[(file, fault)]);
    action()?;
    expect_notice(page, file, fault)?;
    host.damage(&[]);
    retry(page)
}

/// Opens a running cluster without a service worker, which would cache the files.
fn open(page: &mut Page) -> Result<Host> {
    page.expect_console_errors();
    let host = page.host(CACHED)?;
    page.open_url(&host.insecure_url())?;
    page.run("window.isSamePage = true", &[])?;
    Ok(host)
}

fn expect_link(page: &Page, link: &str) -> Result<()> {
    let found = page.js_text("window.isSamePage ? location.hash : 'a reload'")?;
    ensure!(found.starts_with(link), "{link} has become {found}");
    Ok(())
}

fn starts(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    let link = "#lesson=03-leader-dies";
    for (file, fault) in [
        ("boot.js", Fault::Dropped),
        ("style.css", Fault::Truncated),
        ("kraftscope.js", Fault::Status(503)),
        ("kraftscope_bg.wasm", Fault::Truncated),
        ("i18n/en.json", Fault::Truncated),
        ("03-leader-dies/en.md", Fault::SignIn),
    ] {
        let host = page.host(CACHED)?;
        host.damage(&[(file, fault)]);
        page.visit_url(&(host.insecure_url() + link))?;
        page.run("window.isSamePage = true", &[])?;
        expect_notice(page, file, fault)?;
        if file == "03-leader-dies/en.md" {
            // The rest of the page works without the lesson.
            page.wait_long_until("window.kraftscope?.ready")?;
        }
        expect_link(page, link).context(file)?;
        host.damage(&[]);
        retry(page)?;
        appears(page, "lesson").context(file)?;
        expect_link(page, link).context(file)?;
        page.wait_until("getComputedStyle(document.body).getPropertyValue('--style-end')")?;
    }
    Ok(())
}

fn opens_links(page: &mut Page) -> Result<()> {
    let host = open(page)?;
    // The page writes a changed run into its URL whenever it saves.
    let link = "#lesson=04-isr";
    interrupt(page, &host, ("glossary/en.md", Fault::Dropped), || {
        page.run("location.hash = arguments[0]", &[json!(link)])?;
        expect_notice(page, "glossary/en.md", Fault::Dropped)?;
        page.run("localStorage.removeItem('kraftscope.frames'); kraftscope.play()", &[])?;
        page.wait_long_until("localStorage['kraftscope.frames']")?;
        expect_link(page, link)
    })?;
    appears(page, "lesson")?;
    let worker = [
        ("later/worker.js", Fault::Status(404)),
        ("kraftscope-worker_loader.js", Fault::Truncated),
        ("kraftscope-worker.wasm", Fault::Dropped),
    ];
    let links: [(&str, &str, &[_]); 3] = [
        ("#teach", "plan-first-class", &[("catalog/plans-en.txt", Fault::Status(503))]),
        ("#lab=high-watermark", "lab-rule", &worker),
        // The worker reads this lesson.
        ("#plan=replication", "plan-present", &[("02-election/en.md", Fault::SignIn)]),
    ];
    for (link, result, faults) in links {
        host.damage(faults);
        page.run("location.hash = arguments[0]", &[json!(link)])?;
        for (index, (file, fault)) in faults.iter().enumerate() {
            expect_notice(page, file, *fault)?;
            expect_link(page, link)?;
            ensure!(!page.sees(result)?, "{link} has opened without {file}");
            // Nobody presses a button here.
            host.damage(&faults[index + 1..]);
        }
        appears(page, result)?;
        expect_link(page, link)?;
        page.wait_until(&format!("!{NOTICE}"))?;
    }
    interrupt(page, &host, ("claims/en.md", Fault::Dropped), || {
        page.run("location.hash = 'claim=05-stale-reads'", &[]).map(drop)
    })?;
    appears(page, "claim")?;
    interrupt(page, &host, ("i18n/zh.json", Fault::Status(500)), || page.click("language-zh"))?;
    page.wait_until("document.documentElement.lang === 'zh'")
}

fn exports(page: &mut Page) -> Result<()> {
    let host = open(page)?;
    export::catch(page)?;
    page.click("share")?;
    interrupt(page, &host, ("later/picture.js", Fault::Truncated), || page.click("picture.png"))?;
    ensure!(export::caught(page)?.1.starts_with(b"\x89PNG"), "the picture is not a PNG");

    host.add("kraftscope.html", SINGLE_FILE);
    page.run("location.hash = 'plan=replication'", &[])?;
    appears(page, "scorm-export")?;
    interrupt(page, &host, ("kraftscope.html", Fault::Truncated), || page.click("scorm-export"))?;
    page.wait_long_until("window.caught?.[0].endsWith('.zip')")?;
    expect_link(page, "#plan=replication")
}
