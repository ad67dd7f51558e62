//! Injecting faults and asking why: menus, the search dialog, conditions, lists and branches.
use super::{Case, Page, thing};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a broker's menu crashes it, and Ctrl+Z undoes the crash", run: crashes_and_undoes },
    Case { name: "the inspector of a broker shows its state and explains it", run: inspects },
    Case { name: "the search dialog finds a command by a few letters", run: finds_by_letters },
    Case { name: "time runs until a condition holds", run: runs_until },
    Case { name: "Escape closes dialogs", run: escape_closes },
    Case { name: "a message in flight can be dropped from the list", run: drops_from_the_list },
    Case { name: "the setup form builds a different cluster", run: reshapes },
    Case { name: "a message in flight is picked in the picture and dropped", run: drops_from_the_picture },
    Case {
        name: "a message is opened with the keyboard after its beat, and lost",
        run: drops_after_its_beat,
    },
    Case { name: "a controller's timer is picked in the picture and fired", run: fires_a_timer },
    Case { name: "a rack is crashed from its menu", run: crashes_a_rack },
    Case { name: "settings are changed in the picture, by pointer and by keyboard", run: changes_settings },
];

fn ready(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.until('acked >= 5')", &[])?;
    page.wait_for_paint()
}

fn crashes_and_undoes(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.right_click_css(&thing("Broker 2"))?;
    page.click("do-crash")?;
    page.wait_until("kraftscope.text().includes('crash broker-2')")?;
    page.wait_until("kraftscope.view().brokers.find((b) => b.id === 2).health !== 'Up'")?;
    page.press(&["Control+z"])?;
    page.wait_until("!kraftscope.text().includes('crash broker-2')")?;
    page.wait_until("kraftscope.view().brokers.find((b) => b.id === 2).health === 'Up'")
}

fn changes_settings(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.click("setting-acks")?;
    page.click("value-1")?;
    page.wait_until("kraftscope.text().includes('producer-1 acks 1')")?;
    page.select("scene-picker", "partition orders-0")?;
    let minimum = "document.querySelector('[data-testid=setting-min-isr]')";
    page.wait_until(minimum)?;
    page.js(&format!("{minimum}.focus()"))?;
    page.press(&["Enter"])?;
    page.wait_until("document.activeElement.dataset.testid === 'value-2'")?;
    page.press(&["ArrowUp", "Enter"])?;
    page.wait_until("kraftscope.text().includes('min-isr orders 1')")
}

fn inspects(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.inspect(&thing("Broker 2"))?;
    page.wait_until("document.querySelector('[data-testid=inspector]')?.innerText.includes('roker 2')")?;
    page.run("kraftscope.act('crash broker-1'); kraftscope.until('leader orders-0 != broker-1')", &[])?;
    page.wait_until(
        "document.querySelector('[data-testid=sentence]').innerText.includes('fences broker 1')",
    )?;
    let why = page.text_of("why-line")?;
    ensure!(why.len() > 20, "the page gives no reason but `{why}`");
    Ok(())
}

fn finds_by_letters(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.press(&["Control+k"])?;
    page.type_into("search-dialogue-input", "crash broker 3")?;
    page.wait_until("document.querySelectorAll('[data-testid=search-item]').length > 0")?;
    page.click("search-item")?;
    page.wait_until("kraftscope.text().includes('crash broker-3')")
}

fn runs_until(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.press(&["u"])?;
    page.type_into("until-input", "acked >= 20")?;
    page.click("until-go")?;
    page.wait_until("kraftscope.view().producers.reduce((sum, p) => sum + p.acknowledged, 0) >= 20")
}

fn escape_closes(page: &mut Page) -> Result<()> {
    ready(page)?;
    for key in ["?", "/", "u"] {
        page.press(&[key])?;
        page.wait_until("document.querySelectorAll('[role=dialog]').length === 1")?;
        page.wait_until("document.querySelector('[role=dialog]').contains(document.activeElement)")
            .map_err(|error| error.context(format!("the focus is not in what `{key}` opened")))?;
        page.press(&["Escape"])?;
        page.wait_until("document.querySelectorAll('[role=dialog]').length === 0")?;
    }
    Ok(())
}

fn drops_from_the_list(page: &mut Page) -> Result<()> {
    ready(page)?;
    if !page.sees("flights")? {
        page.click("inspect")?;
    }
    page.run("while (kraftscope.view().flights.length === 0) kraftscope.step()", &[])?;
    let flights = page.js_number("kraftscope.view().flights.length")?;
    page.click_css(".flight-name")?;
    page.click("message-drop")?;
    page.wait_until("/\\bdrop \\S+ re(quest|sponse) /.test(kraftscope.text())")?;
    let left = page.js_number("kraftscope.view().flights.length")?;
    ensure!(left < flights, "{flights} messages were in flight before, {left} after");
    Ok(())
}

fn drops_from_the_picture(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.run("do kraftscope.step(); while (!kraftscope.view().flights.some((it) => it.api === 'Produce' && it.request))", &[])?;
    page.wait_for_paint()?;
    page.right_click_css(&thing("Produce from producer 1"))?;
    page.click("message-drop")?;
    page.wait_until("kraftscope.text().includes('drop Produce request producer-1')")
}

fn drops_after_its_beat(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.click("break-menu")?;
    page.click("do-split-vote")?;
    let response = format!("document.querySelector({:?})", thing("Vote response from"));
    page.run("for (let beat = 0; beat < 2; beat++) kraftscope.beat()", &[])?;
    page.wait_until(&response)?;
    page.run(&format!("{response}.focus()"), &[])?;
    page.press(&["Enter"])?;
    page.wait_until("document.activeElement.querySelector(':scope.explainer [data-field=VoteGranted]')")?;
    page.click("message-counterpart")?;
    page.wait_until("document.querySelector('[data-field=LastOffsetEpoch]')")?;
    page.click("message-drop")?;
    page.wait_until("kraftscope.text().includes('drop Vote request controller-')")
}

fn fires_a_timer(page: &mut Page) -> Result<()> {
    ready(page)?;
    page.right_click_css(&thing("Timer "))?;
    page.click("do-fire")?;
    page.wait_until("/\\bfire controller-\\d/.test(kraftscope.text())")?;
    page.right_click_css(&thing("Controller 2"))?;
    page.press(&["Escape"])?;
    if !page.sees("inspector")? {
        page.click("inspect")?;
    }
    page.click("log-entry")?;
    page.wait_until("document.querySelector('.inspector-title').innerText.includes('__cluster_metadata')")
}

fn crashes_a_rack(page: &mut Page) -> Result<()> {
    let text = "brokers 6\\nset broker.rack a,b,c,a,b,c\\ntopic orders partitions 2 replicas 3\\n----\\nuntil ready\\n";
    page.run(&format!("kraftscope.load('{text}'); kraftscope.pause()"), &[])?;
    page.wait_for_paint()?;
    page.right_click_css(&thing("Rack b"))?;
    page.click("do-crash-rack")?;
    page.wait_until(
        "kraftscope.view().brokers.filter((it) => it.health === 'Down').map((it) => it.id).join() === '2,5'",
    )?;
    page.wait_until("document.querySelector('.sc-svg').textContent.includes('Rack b: down')")
}

fn reshapes(page: &mut Page) -> Result<()> {
    ready(page)?;
    if !page.sees("field-brokers")? {
        page.click("toggle-left")?;
    }
    let set = "const field = document.querySelector('[data-testid=field-brokers]'); field.value = ''; field.focus()";
    page.run(set, &[])?;
    page.type_into("field-brokers", "5")?;
    page.click("apply")?;
    page.wait_until("kraftscope.view().brokers.length === 5")?;
    // Earlier actions are replayed on the new cluster configuration.
    page.run("kraftscope.act('crash broker-1')", &[])?;
    page.run(set, &[])?;
    page.type_into("field-brokers", "4")?;
    page.click("apply-again")?;
    page.wait_until("kraftscope.view().brokers.length === 4 && kraftscope.text().includes('crash broker-1')")
}
