//! The three modes: the header control, ZooKeeper's tree and sessions, and Raft groups.
use super::{Case, Page, View, thing};
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "the list of releases and the form fit the mode", run: fits },
    Case {
        name: "the mode changes from the search dialog, and on a phone from a list",
        run: search_and_list,
    },
    Case {
        name: "the znode tree shows the controller, and a click shows a znode's details",
        run: shows_tree,
    },
    Case { name: "expiring a session from the menu deletes the broker's znode", run: ends_session },
    Case { name: "a member of the ensemble crashes and starts again by keys", run: loses_member },
    Case { name: "a controller that is cut off gets a zombie badge", run: shows_zombie },
    Case { name: "a row shows a Raft group without an ISR", run: shows_group },
    Case { name: "a Raft group elects another leader without the controller", run: elects },
    Case { name: "the counterexample search uses the selected mode", run: searches },
];

fn enter(page: &Page, mode: &str, view: &str) -> Result<()> {
    page.click(&format!("mode-{mode}"))?;
    page.wait_until(&format!("kraftscope.view().mode === '{view}'"))?;
    let told = page.js_number("(kraftscope.pause(), kraftscope.until('acked >= 5'))")?;
    ensure!(told > 0.0, "in {mode} mode five records are never acknowledged");
    page.wait_for_paint()
}

/// The condition that the scene has this text.
fn shows(text: &str) -> String {
    format!("document.querySelector('.sc-svg').textContent.includes({})", json!(text))
}

fn choose(page: &Page, id: &str, value: &str) -> Result<()> {
    let body = "const field = document.querySelector(`[data-testid=${arguments[0]}]`); field.value = arguments[1]; \
                for (const name of ['input', 'change']) field.dispatchEvent(new Event(name, { bubbles: true })); \
                return field.value";
    let now = page.run(body, &[json!(id), json!(value)])?;
    ensure!(now == json!(value), "{id} offers no {value}, but {now}");
    Ok(())
}

fn fits(page: &mut Page) -> Result<()> {
    let releases = |page: &Page| {
        page.click("mode-menu")?;
        let all = page.js_text(
            "[...document.querySelectorAll('[data-testid=release] option')].map((e) => e.value).join(' ')",
        )?;
        page.close_menu().map(|()| all)
    };
    enter(page, "zookeeper", "ZooKeeper")?;
    let offered = releases(page)?;
    ensure!(offered.starts_with("0.10.2") && offered.ends_with("3.9"), "ZooKeeper is offered {offered}");
    if !page.sees("field-brokers")? {
        page.click("toggle-left")?;
    }
    page.wait_until(
        "document.querySelector('[data-testid=field-zookeepers]') && !document.querySelector('[data-testid=field-controllers]')",
    )?;
    choose(page, "field-zookeepers", "5")?;
    page.wait_until("!document.querySelector('[data-testid=apply]').disabled")?;
    page.click("apply")?;
    page.wait_until("kraftscope.view().zookeepers.length === 5")?;
    enter(page, "kafkaraft", "KafkaRaft")?;
    let offered = releases(page)?;
    ensure!(offered.starts_with("3.9") && offered.ends_with("4.4"), "kafkaraft is offered {offered}");
    page.wait_until("!document.querySelector('[data-testid=field-group]')")
}

fn search_and_list(page: &mut Page) -> Result<()> {
    page.press(&["/"])?;
    page.type_into("search-dialogue-input", "mode: kafkaraft")?;
    page.press(&["Enter"])?;
    page.wait_until("kraftscope.view().mode === 'KafkaRaft'")?;
    page.look(View::phone())?;
    page.open("")?;
    page.click("mode-zookeeper")?;
    page.wait_until("kraftscope.view().mode === 'ZooKeeper'")
}

fn shows_tree(page: &mut Page) -> Result<()> {
    enter(page, "zookeeper", "ZooKeeper")?;
    page.wait_until(&shows("/controller: broker "))?;
    page.wait_until(&shows("/brokers/ids: 3 of 3"))?;
    let controllers = page.count(".sc-target[data-node^=broker][aria-label*=': controller']")?;
    ensure!(controllers == 1, "{controllers} brokers are marked as the controller");
    page.run("document.querySelector(arguments[0]).focus()", &[json!(thing("ZooKeeper, /controller"))])?;
    page.press(&["Enter"])?;
    page.click("do-inspect")?;
    let facts = "document.querySelector('[data-testid=inspector]').innerText";
    page.wait_until(&format!("{facts}.includes('/controller') && {facts}.includes('ephemeral')"))?;
    page.wait_until(&format!("{facts}.includes('watched by')"))
}

fn ends_session(page: &mut Page) -> Result<()> {
    enter(page, "zookeeper", "ZooKeeper")?;
    page.press(&["3", "m"])?;
    page.click("do-expire-session")?;
    page.press(&["u"])?;
    page.click("until-session-expired")?;
    page.wait_until(&shows("/brokers/ids: 2 of 3"))
}

fn loses_member(page: &mut Page) -> Result<()> {
    enter(page, "zookeeper", "ZooKeeper")?;
    page.run("document.querySelector('[data-testid=stage] [aria-label^=\"ZooKeeper 1\"]').focus()", &[])?;
    page.press(&["Enter", "Escape", "k"])?;
    page.wait_until("kraftscope.view().zookeepers[0].health === 'Down'")?;
    page.press(&["r"])?;
    page.wait_until("kraftscope.view().zookeepers[0].health === 'Up'")
}

fn shows_zombie(page: &mut Page) -> Result<()> {
    enter(page, "zookeeper", "ZooKeeper")?;
    page.run(
        "const office = kraftscope.view().ensemble.znodes.find((z) => z.path === 'Controller').data.Node; \
         kraftscope.act(`isolate broker-${office}`); kraftscope.until('note SessionExpired')",
        &[],
    )?;
    page.run("kraftscope.until('note ControllerElected')", &[])?;
    page.wait_until(&shows("stale controller"))
}

fn shows_group(page: &mut Page) -> Result<()> {
    enter(page, "kafkaraft", "KafkaRaft")?;
    let said = page.js_text(
        "document.querySelector('[data-testid=stage] [aria-label^=\"Partition orders-0\"], [data-testid=stage] [aria-label^=\"orders-0\"]').getAttribute('aria-label')",
    )?;
    ensure!(said.contains("Raft group") && said.contains("no ISR"), "the row is told as {said}");
    page.run("document.querySelector(arguments[0]).focus()", &[json!(thing("Partition orders-0"))])?;
    page.press(&["Enter"])?;
    page.click("do-inspect")?;
    let facts = "document.querySelector('[data-testid=inspector]').innerText";
    page.wait_until(&format!("{facts}.includes('a Raft group has no ISR') && {facts}.includes('2 of 3')"))
}

fn elects(page: &mut Page) -> Result<()> {
    enter(page, "kafkaraft", "KafkaRaft")?;
    page.run(
        "const leader = kraftscope.view().partitions[0].leader; kraftscope.act(`crash broker-${leader}`); \
         kraftscope.until('note RaftElectionStarted')",
        &[],
    )?;
    page.wait_until(
        "document.querySelector('.sc-target:is([aria-label*=Prospective], [aria-label*=Candidate])')",
    )?;
    page.press(&["u"])?;
    page.click("until-new-leader")?;
    page.wait_until("kraftscope.view().partitions.some((p) => p.leader_epoch > 1)")
}

fn searches(page: &mut Page) -> Result<()> {
    page.click("tab-bug-search")?;
    choose(page, "bug-search-mode", "kafkaraft")?;
    let releases = "[...document.querySelectorAll('[data-testid=bug-search-release] option')].map((e) => e.value).join(' ')";
    page.wait_until(&format!("{releases} === '3.9 4.0 4.1 4.2 4.3 4.4'"))?;
    choose(page, "bug-search-mode", "zookeeper")?;
    page.wait_until(&format!("{releases}.startsWith('0.10.2')"))
}
