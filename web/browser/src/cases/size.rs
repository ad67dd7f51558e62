//! Realistically large clusters and long runs, and the form and menus that create them.
use super::{Case, Page, thing};
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "a long job shows progress, and can be stopped and resumed", run: stops },
    Case { name: "only the progress is rendered during a long job", run: renders_progress },
    Case { name: "a cluster of twenty brokers counts and names its unhealthy partitions", run: lists },
    Case { name: "a topic gets a partition from its menu, and is deleted", run: deletes_topic },
    Case { name: "a link that mail would cut off recommends the file", run: warns_of_link },
];

/// Records whether each of the next ten changes to the page is within the progress indicator.
const WATCH: &str = "
    window.changes = [];
    new MutationObserver((records) => {
      if (changes.length < 10) changes.push(records.every(({ target }) => document.querySelector('[data-testid=busy]')?.contains(target)));
    }).observe(document.querySelector('.app'), { subtree: true, childList: true, attributes: true, characterData: true })";

/// Presses the stop button once the progress names the condition. On an idle machine, the job reaches its limit of
/// events before a click of the driver arrives.
const STOP_WHEN_SHOWN: &str = "
    const timer = setInterval(() => {
      if (!document.querySelector('[data-testid=busy]')?.innerText.includes('acked')) return;
      clearInterval(timer);
      document.querySelector('[data-testid=busy-stop]').click();
      window.isStopped = true;
    }, 10)";

fn renders_progress(page: &mut Page) -> Result<()> {
    let cluster = "brokers 3\ntopic orders partitions 3 replicas 3\nproducer topics orders interval 100ms\n";
    let text = format!("{cluster}----\nuntil ready\n{}", "run 1m\n".repeat(600));
    page.run("kraftscope.open([new File([arguments[0]], 'long.txt')])", &[json!(text)])?;
    page.wait_until("document.querySelector('[data-testid=busy]')")?;
    let first = page.js_number("kraftscope.at().event")?;
    page.wait_until(&format!("kraftscope.at().event > {first} + 5000"))?;
    page.run(WATCH, &[])?;
    page.wait_until("changes.length === 10")?;
    let changes = page.js_text("changes.join()")?;
    ensure!(!changes.contains("false"), "more than the progress was rendered: {changes}");
    page.click("busy-stop")?;
    page.wait_until("kraftscope.view().event === kraftscope.at().event")
}

fn warns_of_link(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.click("share")?;
    page.wait_until("document.querySelector('[data-testid=share-link]')")?;
    ensure!(!page.sees("share-long")?, "a short link is called long");
    page.press(&["Escape"])?;
    let acts = "for (let i = 0; i < 900; i++) { \
                kraftscope.act(`send producer-1 orders key-${i * 7919 % 9973} 1`); kraftscope.step(3); }";
    page.run(acts, &[])?;
    page.click("share")?;
    page.wait_until("document.querySelector('[data-testid=share-long]')")
}

fn stops(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.press(&["u"])?;
    page.type_into("until-input", "acked >= 1000000")?;
    page.run(STOP_WHEN_SHOWN, &[])?;
    page.click("until-go")?;
    page.wait_until("window.isStopped && !document.querySelector('[data-testid=busy]')")?;
    let stopped = page.js_number("kraftscope.view().now")?;
    page.click("notice-back")?;
    page.wait_until(&format!("kraftscope.view().now > {stopped}"))
}

fn lists(page: &mut Page) -> Result<()> {
    let text = "brokers 20\\ntopic orders partitions 40 replicas 3 min.insync.replicas 2 first-broker 1\\n\
                producer topics orders interval 400ms\\n----\\nuntil ready\\nrun 1s\\n";
    page.run(&format!("kraftscope.load('{text}'); kraftscope.pause()"), &[])?;
    page.wait_until("document.querySelector('.sc-svg').textContent.includes('40 healthy')")?;
    page.right_click_css(&thing("Broker 1:"))?;
    page.click("do-crash")?;
    page.run("kraftscope.until('leader orders-0 != broker-1 and time >= 13s')", &[])?;
    page.wait_until("document.querySelector('.sc-svg').textContent.includes('6 under-replicated')")?;
    page.inspect(&thing("Partition orders-"))?;
    page.wait_until("document.querySelector('[data-testid=inspector]')?.innerText.includes('orders-')")
}

fn deletes_topic(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.until('acked >= 5')", &[])?;
    let of =
        |topic: &str| format!("kraftscope.view().partitions.filter((p) => p.topic === '{topic}').length");
    page.wait_for_paint()?;
    page.right_click_css(&thing("Partition payments-0"))?;
    page.click("do-add-partition")?;
    page.run("kraftscope.until('acked >= 8')", &[])?;
    page.wait_until(&format!("{} === 2", of("payments")))?;
    // By then the list of reasons is empty.
    page.run("kraftscope.until('time >= 400s')", &[])?;
    page.right_click_css(&thing("Partition payments-0"))?;
    page.click("do-delete-topic")?;
    page.run("kraftscope.until('time >= 401s')", &[])?;
    page.wait_until(&format!("{} === 0", of("payments")))?;
    page.wait_until("!document.querySelector(\"[data-testid=stage] [aria-label*='payments-0']\")")
}
