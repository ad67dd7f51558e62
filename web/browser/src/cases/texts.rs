//! Texts load on demand: one language at startup, and each lesson when it is opened.
use super::{Case, Page, View, downloads};
use crate::host::Fault;
use anyhow::{Context, Result, ensure};
use serde_json::json;
use xtask::shell;

pub(super) const CASES: &[Case] = &[
    Case { name: "the first load has one language file and no lesson", run: loads_little },
    Case { name: "a Chinese browser reads Chinese and fetches no English", run: speaks_chinese },
    Case {
        name: "a lesson that an API call fails to load is reported, and a retry loads it",
        run: tries_again,
    },
    Case {
        name: "a language file that fails to load is reported in the visitor's language",
        run: tells_without_words,
    },
    Case { name: "the single file includes the lessons, claims and languages", run: single_file_has_all },
    Case {
        name: "a hosted page lists its plans and searches its lessons without the worker",
        run: lists_from_files,
    },
    Case {
        name: "the worker fetches the lessons that it needs, and reports a lost one",
        run: worker_fetches_lessons,
    },
];

/// The texts fetched so far, without their directory.
const FETCHED: &str = "performance.getEntriesByType('resource').map((e) => e.name.split(/texts-[0-9a-f]+\\//)[1]) \
                       .filter(Boolean).join(' ')";

fn loads_little(page: &mut Page) -> Result<()> {
    page.open("?new")?;
    let fetched = page.js_text(FETCHED)?;
    ensure!(fetched.split(' ').all(|file| file == "i18n/en.json"), "fetched at once: {fetched}");
    // Any lesson file that the code includes would end up in the WebAssembly module.
    ensure_no_lesson(
        page,
        "performance.getEntriesByType('resource').find((it) => it.name.endsWith('.wasm')).name",
    )
}

/// Searches the module at the URL that this expression gives.
fn ensure_no_lesson(page: &Page, url: &str) -> Result<()> {
    let lesson = shell::read(&shell::root().join("tutorials/chapters/01-partition/en.md"))?;
    let line = lesson
        .lines()
        .find(|line| line.is_ascii() && line.len() > 60)
        .context("a lesson without a long line")?;
    let search = format!(
        "return (async (line) => {{
          const module = new TextDecoder('latin1').decode(await (await fetch({url})).arrayBuffer());
          return module.startsWith('\\0asm') ? module.includes(line) : 'no module';
        }})(arguments[0])"
    );
    let found = page.run(&search, &[line.into()])?;
    ensure!(found == false, "the module brings a lesson along ({found}): {line}");
    Ok(())
}

fn lists_from_files(page: &mut Page) -> Result<()> {
    let host = page.host(0)?;
    host.withhold(&["kraftscope-worker"]);
    page.open_url(&format!("{}#teach", host.url()))?;
    page.wait_until("document.querySelector('[data-testid=plan-first-class]')")?;
    page.click("open-search")?;
    page.type_into("search-dialogue-input", "marker file")?;
    page.wait_until("document.querySelector('[data-testid=search-item]')")
}

fn worker_fetches_lessons(page: &mut Page) -> Result<()> {
    // This address has no service worker, which could have stored the lessons.
    let host = page.host(0)?;
    page.open_url(&format!("{}#plan=replication", host.insecure_url()))?;
    page.wait_long_until("document.querySelector('[data-testid=plan-present]')")?;
    ensure_no_lesson(page, "(await (await fetch(kraftscopeWorker())).text()).match(/[\\w-]+\\.wasm/)[0]")?;
    page.expect_console_errors();
    host.clear();
    page.run("location.hash = 'plan=operations'", &[])?;
    downloads::expect_notice(page, "chapters/", Fault::Status(404))
}

fn speaks_chinese(page: &mut Page) -> Result<()> {
    page.look(View { language: "zh-CN", ..View::default() })?;
    page.open("?new")?;
    let fetched = page.js_text(FETCHED)?;
    let lang = page.js_text("document.documentElement.lang")?;
    ensure!(lang == "zh" && fetched.split(' ').all(|file| file == "i18n/zh.json"), "{lang}: {fetched}");
    Ok(())
}

const OPEN_LESSON: &str = "location.hash = 'lesson=03-leader-dies'";

fn tries_again(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    page.block(&["*chapters*"])?;
    let error = page.js_text("kraftscope.lesson('03-leader-dies')")?;
    ensure!(error.contains("Could not load"), "the call returns: {error}");
    page.wait_until("document.querySelector('[data-testid=notice][role=alert]')")?;
    ensure!(!page.sees("lesson")?, "a lesson is open that has not come");
    page.block(&[])?;
    page.click("notice-back")?;
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")
}

fn tells_without_words(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    page.block(&["*i18n*"])?;
    page.look(View { language: "zh-CN", ..View::default() })?;
    page.open_without_waiting()?;
    page.wait_until("document.getElementById('download-failed').innerText.includes('请检查网络连接')")
}

fn single_file_has_all(page: &mut Page) -> Result<()> {
    page.open_single_file()?;
    page.run(OPEN_LESSON, &[])?;
    page.wait_until("document.querySelector('[data-testid=lesson]')?.checkVisibility()")?;
    let title = "document.querySelector('[data-testid=lesson] h2').innerText";
    let before = page.js_text(title)?;
    page.click("language-zh")?;
    page.wait_until(&format!("{title} !== {}", json!(before)))?;
    let refused = page.js("kraftscope.claim('05-stale-reads')")?;
    ensure!(
        refused.is_null() && page.js("!!kraftscope.view()")? == true,
        "the claim does not open: {refused}"
    );
    // The worker reads the lessons of a plan.
    page.run("location.hash = 'plan=replication'", &[])?;
    page.wait_long_until("document.querySelector('[data-testid=plan-present]')")
}
