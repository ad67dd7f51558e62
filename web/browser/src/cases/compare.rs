//! Comparisons: one variant at a time above the bars, the result, and the cards of lessons that compare.
use super::stages::window;
use super::{Case, Page, export};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "two designs take ten presses, and end with the result", run: opens },
    Case { name: "an action applies to every variant and can be undone", run: does },
    Case { name: "a line that a mode cannot run is named", run: leaves_out },
    Case { name: "a mode can be added and removed again", run: chooses_modes },
    Case { name: "the verdict on three modes is shown to its last line", run: shows_whole_verdict },
    Case { name: "releases are compared on the script of KIP-101", run: compares_releases },
    Case { name: "a setting is compared with the values that are typed", run: compares_settings },
    Case { name: "the buttons of the result vary it, and a phase leads back to the scene", run: varies },
    Case { name: "the exported picture has every variant", run: exports },
    Case { name: "a lesson card that writes has a bar for each cluster", run: in_a_lesson },
    Case { name: "nothing scrolls on a projector, or sticks out on a phone", run: fits },
];

pub(super) fn wait_for(page: &Page, id: &str, text: &str) -> Result<()> {
    page.wait_long_until(&format!(
        "!document.querySelector('.busy') && document.querySelector('[data-testid={id}]')?.textContent.includes('{text}')"
    ))
}

fn open_it(page: &Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.click("compare")?;
    wait_for(page, "compare-shown", "ZooKeeper")
}

fn opens(page: &mut Page) -> Result<()> {
    open_it(page)?;
    for shown in ["KRaft", "Result"] {
        for _ in 0..5 {
            page.press(&["PageDown"])?;
        }
        wait_for(page, "compare-shown", shown)?;
    }
    wait_for(page, "compare-chart", "rest of broker")?;
    wait_for(page, "sentence", "timeouts are settings")?;
    page.click("compare-close")?;
    page.wait_until("!document.querySelector('[data-testid=comparison]')")
}

fn does(page: &mut Page) -> Result<()> {
    open_it(page)?;
    for action in [
        "each-controller",
        "each-metadata",
        "each-leader",
        "each-slow",
        "each-majority",
        "start-all",
        "heal-network",
    ] {
        page.click(&format!("do-{action}"))?;
        wait_for(page, "compare-shown", "ZooKeeper")?;
    }
    page.wait_until("kraftscope.text().includes('start down') && kraftscope.text().includes('heal all')")?;
    page.click("do-undo")?;
    page.wait_until("!kraftscope.text().includes('heal all') && kraftscope.text().includes('start down')")
}

fn leaves_out(page: &mut Page) -> Result<()> {
    open_it(page)?;
    page.run("kraftscope.act('crash zookeeper-1')", &[])?;
    wait_for(page, "compare-problems", "KRaft: ‘crash zookeeper-1’ was skipped")?;
    wait_for(page, "sentence", "crashes")
}

fn chooses_modes(page: &mut Page) -> Result<()> {
    open_it(page)?;
    page.click("compare-mode-zookeeper")?;
    ensure!(page.text_of("compare-shown")? == "ZooKeeper", "one mode alone is no comparison");
    page.click("compare-mode-kafkaraft")?;
    wait_for(page, "compare-chart", "kafkaraft (not in Kafka)")?;
    page.click("compare-mode-zookeeper")?;
    wait_for(page, "compare-shown", "KRaft")
}

fn shows_whole_verdict(page: &mut Page) -> Result<()> {
    open_it(page)?;
    page.click("compare-mode-kafkaraft")?;
    wait_for(page, "compare-chart", "kafkaraft")?;
    page.press(&["End"])?;
    wait_for(page, "compare-shown", "Result")?;
    page.wait_until(
        "[...document.querySelectorAll('.moment')].every((it) => it.scrollHeight <= it.clientHeight + 1)",
    )
}

fn compares_releases(page: &mut Page) -> Result<()> {
    open_it(page)?;
    page.select("compare-script", "kip-101")?;
    wait_for(page, "compare-shown", "0.10.2")?;
    page.press(&["End"])?;
    page.click("compare-measurements")?;
    wait_for(page, "figure-lost-0", "1")?;
    wait_for(page, "figure-lost-1", "0")?;
    page.select("compare-release-0", "4.0")?;
    wait_for(page, "figure-lost-0", "0")
}

fn compares_settings(page: &mut Page) -> Result<()> {
    open_it(page)?;
    page.select("compare-kind", "set")?;
    wait_for(page, "compare-shown", "min.insync.replicas = 1")?;
    page.select("compare-setting", "acks")?;
    wait_for(page, "compare-shown", "acks = 1")?;
    let body = "const field = document.querySelector('[data-testid=compare-value-0]'); field.value = '0'; \
                field.dispatchEvent(new Event('change', { bubbles: true }))";
    page.run(body, &[])?;
    wait_for(page, "compare-shown", "acks = 0")
}

fn varies(page: &mut Page) -> Result<()> {
    open_it(page)?;
    page.press(&["End"])?;
    for (button, verdict) in [
        ("compare-equal", "equally fast"),
        ("compare-scale", "number of partitions"),
        ("compare-majority", "Raft stops"),
        ("compare-minimum", "min.insync.replicas"),
    ] {
        page.click(button)?;
        wait_for(page, "sentence", verdict)?;
    }
    page.click("compare-bar-1-1")?;
    wait_for(page, "visit", "KRaft")?;
    page.click("visit-return")?;
    wait_for(page, "compare-shown", "Result")
}

fn exports(page: &mut Page) -> Result<()> {
    open_it(page)?;
    export::catch(page)?;
    let (_, svg) = export::take(page, &[("size", "slide")], "picture.svg")?;
    let svg = String::from_utf8(svg)?;
    for text in ["The leader crashes", "ZooKeeper", "KRaft", "rest of broker", "timeouts are settings"] {
        ensure!(svg.contains(text), "the slide lacks '{text}'");
    }
    Ok(())
}

fn in_a_lesson(page: &mut Page) -> Result<()> {
    let lesson = "# A\n```genesis\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\nproducer topics orders\n\
        ----\nuntil ready\nrun 3s\n```\n## B\n```scene\npartition orders-0\ncompare modes zookeeper\n```\nC\n\
        ```scenario\ncrash broker-1\nsend producer-1 orders-0\nuntil acked = 1\n```\n";
    page.run("kraftscope.load(arguments[0])", &[lesson.into()])?;
    page.click("lesson-run")?;
    page.click("lesson-skip")?;
    wait_for(page, "compare-chart", "rest of broker")?;
    page.click("compare-bar-0")?;
    wait_for(page, "scene", "zookeeper.session.timeout.ms")
}

fn fits(page: &mut Page) -> Result<()> {
    open_it(page)?;
    page.click("compare-mode-kafkaraft")?;
    wait_for(page, "compare-chart", "kafkaraft")?;
    for (name, side) in [("projector", "Height"), ("phone", "Width")] {
        page.press(&["f"])?;
        page.look(window(name)?)?;
        page.press(&["Home"])?;
        for _ in 0..15 {
            page.run("kraftscope.beat()", &[])?;
            page.wait_for_paint()?;
            page.wait_until(&format!(
                "[...document.querySelectorAll('.compare, .sc, .cmp-chart')].every((it) => it.scroll{side} <= it.client{side} + 1)"
            ))?;
        }
        wait_for(page, "compare-shown", "Result")?;
    }
    Ok(())
}
