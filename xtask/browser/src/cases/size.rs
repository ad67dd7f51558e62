//! Realistically large clusters and long runs, and the form and menus that create them.
use super::{Case, Page, thing};
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "a long job shows progress, and can be stopped and resumed", run: stops },
    Case { name: "only the progress is rendered during a long job", run: renders_progress },
    Case { name: "a cluster of twenty brokers counts and names its unhealthy partitions", run: lists },
    Case {
        name: "brokers have their own ids, combined roles, and start as slowly as Java",
        run: starts_slowly,
    },
    Case { name: "a topic gets a partition from its menu, and is deleted", run: deletes_topic },
    Case { name: "an empty group's offsets are reset from its menu, and deleted", run: deletes_group },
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

fn fill(page: &Page, field: &str, text: &str) -> Result<()> {
    let body = "const field = document.querySelector(`[data-testid=field-${arguments[0]}]`); \
                field.value = arguments[1]; \
                for (const name of ['input', 'change']) field.dispatchEvent(new Event(name, { bubbles: true }))";
    page.run(body, &[json!(field), json!(text)]).map(drop)
}

fn starts_slowly(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    if !page.sees("field-brokers")? {
        page.click("toggle-left")?;
    }
    fill(page, "brokers", "1001-1003")?;
    fill(page, "combined", "true")?;
    fill(page, "start-time", "6s")?;
    page.wait_until("!document.querySelector('[data-testid=apply]').disabled")?;
    page.click("apply")?;
    page.wait_until("kraftscope.text().includes('controllers 3 combined')")?;
    let text = page.js_text("kraftscope.text()")?;
    ensure!(text.contains("brokers 1001-1003") && text.contains("start-time 6s"), "the run is now:\n{text}");
    page.run("kraftscope.pause(); kraftscope.until('acked >= 2')", &[])?;
    let broker = &thing("Broker 1002");
    page.right_click_css(broker)?;
    page.click("do-crash")?;
    page.wait_until("kraftscope.view().controllers[1].health === 'Down'")?;
    page.right_click_css(broker)?;
    page.click("do-start")?;
    page.wait_until("kraftscope.view().brokers[1].phase === 'Starting'")?;
    page.right_click_css(broker)?;
    page.click("do-start-now")?;
    page.wait_until(
        "[kraftscope.view().brokers, kraftscope.view().controllers].every((all) => all[1].health === 'Up')",
    )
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

fn deletes_group(page: &mut Page) -> Result<()> {
    let text = "topic orders partitions 1 replicas 3\\nproducer topics orders interval 400ms\\n\
                consumer topics orders group shop\\n----\\nuntil ready\\nrun 10s\\nshutdown consumer-1\\nrun 2s\\n";
    page.run(&format!("kraftscope.load('{text}'); kraftscope.pause()"), &[])?;
    let group = &thing("Group shop");
    page.wait_until("kraftscope.view().groups[0]?.members.length === 0")?;
    page.wait_for_paint()?;
    page.right_click_css(group)?;
    page.click("do-reset-earliest")?;
    page.wait_until("kraftscope.text().includes('reset-offsets shop orders-0 0')")?;
    // The notice covers the group.
    page.click("notice-dismiss")?;
    page.right_click_css(group)?;
    page.click("do-delete-group")?;
    page.wait_until("kraftscope.view().groups.length === 0")
}
