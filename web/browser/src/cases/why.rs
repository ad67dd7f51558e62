//! The Why card.
use super::{Case, Page, View};
use crate::webdriver::Pointer;
use anyhow::{Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case {
        name: "a click on the watermark, the ISR or a record explains it beside the picture",
        run: by_click,
    },
    Case { name: "the card is opened, traced and closed by keyboard", run: by_keyboard },
    Case { name: "opening the card moves no control and keeps the layout", run: keeps_the_page },
    Case { name: "the folded part has the code, and the next answer starts at its top", run: unfolds },
    Case { name: "an element opens a card and a point of view", run: embedded },
    Case { name: "axe finds nothing in the cards", run: is_accessible },
];

/// The leader waits for a frozen follower.
const RUN: &str = "controllers 3\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n\
    producer topics orders interval 2000ms\n----\nuntil ready\nrun 3s\npause broker-3\nrun 3s\n";

fn load(page: &Page) -> Result<()> {
    page.run(
        "kraftscope.load(arguments[0]); kraftscope.pause(); kraftscope.scene('partition orders-0')",
        &[json!(RUN)],
    )?;
    page.wait_until("document.querySelector('.sc-svg').textContent.includes('high watermark')")
}

fn wait_for_title(page: &Page, words: &str) -> Result<()> {
    page.wait_until(&format!("document.querySelector('#why-card h2')?.textContent.includes('{words}')"))
}

/// Clicks the first text of the picture that contains these words, once it has stopped moving.
fn click_text(page: &Page, words: &str) -> Result<()> {
    let middle = format!(
        "(() => {{ const box = [...document.querySelectorAll('.sc-svg text')].find((it) => it.textContent.includes('{words}'))
            .getBoundingClientRect(); return [box.x + box.width / 2, box.y + box.height / 2].map(Math.round) }})()"
    );
    let picture = "document.querySelector('.sc-svg').outerHTML";
    for _ in 0..200 {
        let before = page.js(picture)?;
        page.wait_for_paint()?;
        if page.js(picture)? == before {
            return page.drag(Pointer::Mouse, &[serde_json::from_value(page.js(&middle)?)?]);
        }
    }
    anyhow::bail!("the picture does not come to rest")
}

fn by_click(page: &mut Page) -> Result<()> {
    for view in [View::default(), View::phone()] {
        page.look(view)?;
        load(page)?;
        for (thing, title) in
            [("high watermark", "high watermark"), ("ISR", "ISR"), ("tea", "high watermark")]
        {
            click_text(page, thing)?;
            wait_for_title(page, title)?;
            let is_apart = "const [stage, cards] = ['.stage', '.explainers'].map((it) => document.querySelector(it).getBoundingClientRect());
                return cards.left >= stage.right - 1 || cards.top >= stage.bottom - 1";
            ensure!(page.run(is_apart, &[])? == true, "the card covers the picture");
            page.click("why-card-close")?;
            page.wait_for_paint()?;
        }
    }
    Ok(())
}

fn by_keyboard(page: &mut Page) -> Result<()> {
    load(page)?;
    page.press(&["w"])?;
    page.wait_until("document.activeElement.id === 'why-card'")?;
    let tab_to = |words: &str| -> Result<()> {
        for _ in 0..30 {
            page.press(&["Tab"])?;
            // The body has every word, and has the focus when no control does.
            ensure!(
                page.js("document.activeElement !== document.body")? == true,
                "the focus is lost before '{words}'"
            );
            if page.js_text("document.activeElement.textContent")?.contains(words) {
                return page.press(&["Enter"]);
            }
        }
        anyhow::bail!("Tab does not reach '{words}'")
    };
    tab_to("More questions")?;
    tab_to("high watermark")?;
    wait_for_title(page, "high watermark")?;
    let cursor = page.js_number("kraftscope.at().event")?;
    tab_to("Every check")?;
    tab_to("Broker 3")?;
    tab_to("learn this")?;
    page.wait_until(&format!(
        "kraftscope.at().event < {cursor} && document.activeElement.id === 'why-card'"
    ))?;
    tab_to("Go back")?;
    page.wait_until(&format!("kraftscope.at().event === {cursor}"))?;
    page.press(&["Escape"])?;
    page.wait_until("!document.querySelector('#why-card') && document.activeElement.id === 'why-button'")
}

fn keeps_the_page(page: &mut Page) -> Result<()> {
    let controls = "[...document.querySelectorAll('.top button, .beat-controls button, #why-button')]
        .map((it) => it.getBoundingClientRect()).map((box) => [box.x, box.y].map(Math.round)).join(' ')";
    let is_wide = "(() => { const left = (name) => [...document.querySelectorAll('.sc-svg text')]
        .find((it) => it.textContent === name).getBoundingClientRect().left;
        return left('Producer 1') - left('Broker 1') > 100 })()";
    for (view, expected) in
        [(View { width: 1024, height: 768, ..View::default() }, true), (View::phone(), false)]
    {
        page.look(view)?;
        load(page)?;
        page.wait_for_paint()?;
        let before = page.js(controls)?;
        let room = "document.querySelector('.sc-svg').getAttribute('viewBox')";
        let room_before = page.js(room)?;
        page.click("why-button")?;
        page.wait_until(
            "document.querySelector('#why-card') \
             && document.querySelector('.sc-svg').clientWidth <= document.querySelector('.sc').clientWidth + 1",
        )?;
        page.wait_until(&format!("{is_wide} === {expected}"))?;
        ensure!(page.js(controls)? == before, "a control has moved");
        page.wait_for_paint()?;
        ensure!(expected || page.js(room)? == room_before, "the phone's scene has another layout");
        page.click("why-card-close")?;
    }
    Ok(())
}

fn unfolds(page: &mut Page) -> Result<()> {
    page.look(View::phone())?;
    load(page)?;
    page.run("kraftscope.why('high-watermark')", &[])?;
    page.run(
        "new MutationObserver(() => { window.firstChecks ??= document.querySelector('.why-checks') })
            .observe(document.body, { childList: true, subtree: true })",
        &[],
    )?;
    page.click("why-unfold-checks")?;
    page.wait_until("document.querySelector('.why-code')?.textContent.includes('fn decide_high_watermark')")?;
    ensure!(page.js("firstChecks.isConnected")? == true, "the arrival of the code has rebuilt the checks");
    ensure!(page.count(".why-sign")? == 0, "a number has a tick or a cross");
    page.click("why-unfold-more")?;
    ensure!(
        page.js_number("document.querySelector('#cards').scrollTop")? > 0.0,
        "the sheet has not scrolled"
    );
    page.click("why-more")?;
    page.wait_until(
        "document.querySelector('#cards').scrollTop === 0 && !document.querySelector('.why-more')",
    )
}

fn embedded(page: &mut Page) -> Result<()> {
    page.visit("examples/page.html")?;
    let attributes = json!({ "scenario": RUN, "why": "high-watermark", "see-as": "broker-1" });
    page.run(
        "window.scope = document.querySelector('#crash');
        scope.addEventListener('error', (event) => { window.said = event.message });
        Object.entries(arguments[0]).forEach((it) => scope.setAttribute(...it))",
        &[attributes],
    )?;
    let text = "scope.shadowRoot.querySelector('iframe')?.contentDocument.body?.innerText";
    page.wait_long_until(&format!(
        "{text}?.includes('The lowest') && {text}.includes('What broker 1 knows')"
    ))?;
    page.run("scope.removeAttribute('why'); scope.setAttribute('see-as', 'broker-9')", &[])?;
    page.wait_until(&format!("window.said?.includes('broker-3') && !{text}.includes('The lowest')"))
}

fn is_accessible(page: &mut Page) -> Result<()> {
    let open_all = "k.pause(); k.scene('partition orders-0'); while (k.beat().kind !== 'commit');
        k.why(); k.seeAs('broker-1');
        (await find('why-unfold-checks')).click(); await find('why-code');
        (await find('why-card')).querySelectorAll('details').forEach((it) => { it.open = true });
        let arrow;
        while (!(arrow = document.querySelector('.viewpoint .sc-target[aria-label*=Fetch]'))) await new Promise(requestAnimationFrame);
        arrow.dispatchEvent(new MouseEvent('click', { bubbles: true }));
        if (!(await find('message')).textContent.includes('FetchOffset')) throw Error('another message is open')";
    super::accessibility::look_at(page, "", &[("cards", open_all)], View::phone())
}
