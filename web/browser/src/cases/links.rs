//! Share links, which contain a whole session and are untrusted input.
use super::{Case, Page};
use anyhow::{Context, Result, ensure};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use flate2::Compression;
use flate2::write::DeflateEncoder;
use std::io::Write;

pub(super) const CASES: &[Case] = &[
    Case { name: "a share link brings back the same moment", run: shares },
    Case { name: "a long run opens first, and is then checked in the background", run: checks_later },
    Case { name: "a reload right after an action loses nothing", run: reloads_at_once },
    Case { name: "a hostile link shows a message and a page that works", run: survives_hostile_links },
    Case { name: "a card has a link, and the back button returns to the previous card", run: links_to_cards },
    Case { name: "an invalid link keeps the user's run", run: keeps_ones_run },
    Case { name: "the first save does not overwrite a link that was just entered", run: keeps_early_link },
    Case { name: "a local file links to the published page", run: links_from_a_disk },
];

fn shares(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.until('acked >= 3'); kraftscope.act('crash broker-1'); kraftscope.step(120)", &[])?;
    let before = page.js_text("kraftscope.digest()")?;
    let link = page.js_text("kraftscope.share()")?;
    page.run("localStorage.clear()", &[])?;
    page.open_url(&link)?;
    let after = page.js_text("kraftscope.digest()")?;
    ensure!(before == after, "the link {link} led to {after} instead of {before}");
    Ok(())
}

fn checks_later(page: &mut Page) -> Result<()> {
    const RUN: &str =
        "brokers 3\ntopic orders replicas 3\nproducer topics orders interval 10ms\n----\nstep 80000\n";
    const STATUS: &str = "document.querySelector('[data-testid=checking]')";
    let open = format!(
        "const watch = () => ({STATUS} ? (window.wasChecking = true) : requestAnimationFrame(watch));
        watch();
        kraftscope.open([new File([arguments[0]], 'run.txt')])"
    );
    page.run(&open, &[RUN.into()])?;
    page.wait_long_until(&format!("window.wasChecking && !{STATUS}"))?;
    page.wait_until("kraftscope.view().partitions[0].copies[0].log.cells[0].ever_committed")
}

/// The page saves the run on unload, even right after a change.
fn reloads_at_once(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.until('acked >= 3')", &[])?;
    page.wait_until(super::storage::KEPT)?;
    page.run("kraftscope.act('crash broker-2'); kraftscope.seek(kraftscope.view().event + 60)", &[])?;
    let before = page.js_text("kraftscope.digest()")?;
    page.reload()?;
    let after = page.js_text("kraftscope.digest()")?;
    ensure!(before == after, "the reload led to {after} instead of {before}");
    Ok(())
}

/// A truncated link, invalid characters, markup, a decompression bomb, and invalid runs.
fn survives_hostile_links(page: &mut Page) -> Result<()> {
    let link = page.js_text("kraftscope.share()")?;
    let fragment = link.split_once('#').map_or("", |(_, fragment)| fragment);
    let half = fragment[..fragment.len() / 2].to_string();
    let hostile = [
        half,
        "run=%00%ff%fe".into(),
        "run=<img src=x onerror=\"window.hurt = true\">".into(),
        format!("run={}", "A".repeat(1_000_000)),
        packed(&vec![b'\n'; 50_000_000]),
        packed(b"brokers 4000000000\n----\n"),
        packed(b"<script>window.hurt = true</script>"),
        packed(b"seed 1\n----\nrun 99999999999999999999s\n"),
        packed(b"seed 1\n----\nuntil acked >= 1000000000\n"),
    ];
    for fragment in launch::sample(hostile, 3) {
        page.open(&format!("#{fragment}"))?;
        let shown: String = fragment.chars().take(60).collect();
        page.wait_until("[...document.querySelectorAll('[role=alert]')].some((e) => e.innerText.trim())")
            .with_context(|| format!("no message for #{shown}"))?;
        ensure!(page.js("!!window.hurt")? == false, "markup of #{shown} ran");
        let before = page.js_number("kraftscope.step(0)")?;
        let after = page.js_number("kraftscope.step(5)")?;
        ensure!(after >= before + 5.0, "after #{shown} the page stands still at event {after}");
    }
    Ok(())
}

/// A link to a card opens it in another browser, in the right language. The back button returns to the previous card
/// and then to the user's own run.
fn links_to_cards(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.act('crash broker-2')", &[])?;
    let own = page.js_text("kraftscope.digest()")?;
    page.run("kraftscope.lesson('03-leader-dies')", &[])?;
    page.click("lesson-run")?;
    page.wait_long_until("document.querySelector('[data-testid=lesson-next]')")?;
    page.click("lesson-next")?;
    page.wait_until("location.hash === '#lesson=03-leader-dies&card=cut-off'")?;
    page.click("more-open")?;
    page.click("more-share")?;
    page.wait_until("document.querySelector('[data-testid=share-link]')")?;
    let link = page.js_text("document.querySelector('[data-testid=share-link]').value")?;
    ensure!(
        link.ends_with("#lesson=03-leader-dies&card=cut-off&lang=en&depth=full"),
        "the card's link is {link}"
    );
    page.click("share-run")?;
    page.wait_until("document.querySelector('[data-testid=share-link]')?.value.includes('#run=')")?;
    page.click("share-card")?;
    page.wait_until("document.querySelector('[data-testid=share-link]')?.value.includes('#lesson=')")?;
    page.click("overlay-close")?;
    page.run("history.back()", &[])?;
    page.wait_until(&at_card(0))?;
    page.run("history.back()", &[])?;
    page.wait_until("!document.querySelector('[data-testid=lesson]')")?;
    let after = page.js_text("kraftscope.digest()")?;
    ensure!(own == after, "the back button led to {after} instead of one's own run {own}");
    page.run("history.forward()", &[])?;
    page.wait_until(&at_card(0))?;
    page.reset()?;
    page.open_url(&link.replace("lang=en", "lang=zh"))?;
    page.wait_until(&at_card(1))?;
    ensure!(page.js_text("document.documentElement.lang")? == "zh", "the link's language is not heard");
    page.reload()?;
    page.wait_until(&at_card(1))
}

fn at_card(card: u32) -> String {
    format!("document.querySelector('[data-testid=lesson]')?.dataset.step === '{card}'")
}

/// A link to something unknown shows an error and keeps the user's run.
fn keeps_ones_run(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.until('acked >= 3'); kraftscope.act('crash broker-2')", &[])?;
    page.wait_until(super::storage::KEPT)?;
    let own = page.js_text("kraftscope.digest()")?;
    for fragment in ["quiz=7", "lesson=99-nothing", "challenge=nothing", "run=AAAA"] {
        page.run(&format!("location.hash = '{fragment}'"), &[])?;
        page.wait_until("[...document.querySelectorAll('[role=alert]')].some((e) => e.innerText.trim())")
            .with_context(|| format!("no message for #{fragment}"))?;
        page.open(&format!("?#{fragment}"))?;
        page.wait_until("[...document.querySelectorAll('[role=alert]')].some((e) => e.innerText.trim())")
            .with_context(|| format!("no message for #{fragment} in a page that is opened"))?;
        let after = page.js_text("kraftscope.digest()")?;
        ensure!(own == after, "#{fragment} cost one's run");
    }
    Ok(())
}

/// The browser changes the URL before it reports the change, and the page may save in between.
fn keeps_early_link(page: &mut Page) -> Result<()> {
    page.run_in_every_document(
        "if (location.hash === '#lesson=99-early') {
            const store = Storage.prototype.setItem;
            Storage.prototype.setItem = function (key, value) {
                store.call(this, key, value);
                if (key !== 'kraftscope.frames') return;
                Storage.prototype.setItem = store;
                location.hash = 'lesson=01-partition';
            };
        }",
    )?;
    page.run("kraftscope.pause(); kraftscope.until('acked >= 3'); kraftscope.act('crash broker-2')", &[])?;
    page.open("?#lesson=99-early")?;
    page.wait_until(&at_card(0))
}

/// A page opened from disk warns that its links will not work for others, unless it knows its public URL.
fn links_from_a_disk(page: &mut Page) -> Result<()> {
    page.open_single_file()?;
    page.click("share")?;
    page.wait_until("document.querySelector('[data-testid=share-what]')?.innerText.includes('local file')")?;
    ensure!(!page.sees("share-link")?, "there is a link to a disk");
    page.click("overlay-close")?;
    page.run(
        "document.head.append(Object.assign(document.createElement('link'), { rel: 'canonical', href: 'https://example.org/kafka/' }))",
        &[],
    )?;
    page.click("share")?;
    page.wait_until("document.querySelector('[data-testid=share-link]')?.value.startsWith('https://example.org/kafka/#run=')")
}

/// Encodes arbitrary text as a link fragment, the same way the page does.
pub(super) fn packed(text: &[u8]) -> String {
    let mut encoder = DeflateEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(text).expect("a vector takes every byte");
    let bytes = encoder.finish().expect("a vector takes every byte");
    format!("run={}", URL_SAFE_NO_PAD.encode(bytes))
}
