//! Checks that the page starts, both from a server and from disk.
use super::{Case, Page};
use crate::host::Host;
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "the page starts with no error on the console", run: starts },
    Case { name: "the single file starts from disk", run: single_file_starts },
    Case { name: "every URL is relative, so the page works in any folder", run: is_relative },
    Case {
        name: "a first visit loads only files that count towards the size limit",
        run: loads_what_is_weighed,
    },
    Case { name: "a module that cannot start is reported in every language", run: tells_of_a_broken_module },
    Case { name: "without WebAssembly the page names Lockdown Mode", run: names_lockdown_mode },
    Case { name: "a panic shows its message and the saved run", run: shows_a_panic },
];

/// The loading message disappears once the page is running.
fn starts(page: &mut Page) -> Result<()> {
    ensure!(page.count("#boot")? == 0, "the loader's message is still there");
    ensure!(page.count("main")? == 1, "the page needs exactly one <main>");
    Ok(())
}

fn single_file_starts(page: &mut Page) -> Result<()> {
    page.open_single_file()?;
    ensure!(page.count("main")? == 1, "the page needs exactly one <main>");
    Ok(())
}

fn is_relative(page: &mut Page) -> Result<()> {
    let absolute = page.js_text(
        "[...document.querySelectorAll('[src], link[href]:not([rel=canonical])')] \
         .map((e) => e.getAttribute('src') ?? e.getAttribute('href')) \
         .filter((to) => to.startsWith('/') || to.includes('//')).join(' ')",
    )?;
    ensure!(absolute.is_empty(), "these addresses are absolute: {absolute}");
    let foreign = page.js_text(
        "performance.getEntriesByType('resource').map((e) => e.name) \
         .filter((name) => !name.startsWith(location.origin)).join(' ')",
    )?;
    ensure!(foreign.is_empty(), "the page asked others for: {foreign}");
    Ok(())
}

/// `cargo xtask dist` limits the size of the first load, so it must count every file that is loaded.
fn loads_what_is_weighed(page: &mut Page) -> Result<()> {
    let asked = page.js_text(
        "performance.getEntriesByType('resource').map((e) => new URL(e.name).pathname.slice(1)).join(' ')",
    )?;
    ensure!(asked.contains(".wasm"), "the page asked only for {asked}");
    let later: Vec<&str> = asked.split(' ').filter(|name| !xtask::is_first(name)).collect();
    ensure!(later.is_empty(), "xtask/src/first.rs says that these come later: {later:?}");
    Ok(())
}

fn tells_of_a_broken_module(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    let host = page.host(0)?;
    let bindings = format!("kraftscope-{}.js", Host::hash(1));
    host.add(&bindings, "export default () => WebAssembly.instantiate(new Uint8Array(8))");
    page.visit_url(&host.url())?;
    page.wait_until("document.querySelector('#boot[role=alert] .boot-error')?.innerText")?;
    let text = page.js_text("document.getElementById('boot').innerText")?;
    let parts = ["could not start", "无法启动", "Não foi possível iniciar"];
    ensure!(parts.iter().all(|part| text.contains(part)), "the page says: {text}");
    Ok(())
}

fn names_lockdown_mode(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    let host = page.host(0)?;
    host.add("lockdown.js", "delete window.WebAssembly");
    host.rewrite("index.html", |html| html.replace("</head>", "<script src=lockdown.js></script></head>"))?;
    page.visit_url(&host.url())?;
    page.wait_until("document.querySelector('#boot[role=alert] .boot-error')?.innerText")?;
    let text = page.js_text("document.getElementById('boot').innerText")?;
    let names = ["Lockdown Mode", "锁定模式", "Modo de Isolamento"];
    ensure!(names.iter().all(|name| text.contains(name)), "the page says: {text}");
    Ok(())
}

fn shows_a_panic(page: &mut Page) -> Result<()> {
    page.expect_console_errors();
    page.run("kraftscope.pause(); kraftscope.act('crash broker-2')", &[])?;
    page.wait_until(super::storage::KEPT)?;
    // Yew panics if it cannot set an attribute.
    let fail_in_dialogs = "const { setAttribute } = Element.prototype;
        Element.prototype.setAttribute = function (name, value) {
          if (value === 'dialog') throw Error('refused');
          setAttribute.call(this, name, value);
        }";
    page.run(fail_in_dialogs, &[])?;
    page.press(&["?"])?;
    page.wait_until("document.querySelector('[data-testid=panic] pre').textContent.includes('panicked')")?;
    page.wait_until("document.querySelector('[data-testid=panic-session]').value.includes('crash broker-2')")
}
