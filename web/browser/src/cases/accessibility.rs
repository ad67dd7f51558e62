//! Accessibility checks with axe-core: WCAG 2.2 level AA on every screen, in both themes and both languages.
use super::{Case, Page, View, npm_script};
use anyhow::{Context, Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "axe finds nothing in the sandbox", run: at_work },
    Case { name: "axe finds nothing in lessons and challenges", run: in_lessons },
    Case { name: "axe finds nothing in Learn, Practice and Teach", run: on_pages },
    Case { name: "axe finds nothing in a result", run: in_a_result },
    Case { name: "axe finds nothing in dialogs", run: over_the_page },
    Case { name: "axe finds nothing in the lower panel", run: in_the_dock },
    Case { name: "axe finds nothing on a phone", run: on_a_phone },
];

/// Pinned, because each version adds rules.
const AXE: &str = "axe-core@4.14.2";

/// Returns one line per violation: the rule, the count and the first elements. Colour rules are checked in both themes,
/// all others once. The stage's colours have a separate case.
const RUN_AXE: &str = "
    const [isDark] = arguments;
    const lines = ({ violations }) => violations.flatMap(({ id, nodes }) => nodes.slice(0, 3).map(({ target, html, any, all }) =>
      `${id} (${nodes.length}): ${target.join(' ')} ${html.slice(0, 140)} ${(any[0] ?? all[0])?.message ?? ''}`));
    return (async () => {
      const level = { runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'], resultTypes: ['violations'] };
      const headings = { 'empty-heading': { enabled: true }, 'page-has-heading-one': { enabled: true } };
      const others = { ...level, rules: { ...headings, 'color-contrast': { enabled: false } } };
      const colours = { ...level, runOnly: { type: 'rule', values: ['color-contrast'] } };
      return [...(isDark ? [] : lines(await axe.run(document, others))), ...lines(await axe.run({ exclude: [['.sc-svg']] }, colours))];
    })()";

/// Defines `find(id)`, `click(id)` and `enter(id, text)`, which wait for the element with this `data-testid`.
const HELPERS: &str = "const k = kraftscope;
    const find = async (id) => { for (const began = Date.now(); ; ) {
      const found = document.querySelector(`[data-testid=${id}]`);
      if (found) return found;
      if (Date.now() - began > 90_000) throw Error(`${id} does not appear`);
      await new Promise(requestAnimationFrame);
    } };
    const click = async (id) => (await find(id)).click();
    const enter = async (id, value) => Object.assign(await find(id), { value }).dispatchEvent(new Event('input', { bubbles: true }));";

const FAILOVER: &str =
    "k.pause(); k.until('acked >= 3'); k.act('crash broker-1'); k.until('leader orders-0 != broker-1')";

/// Visits each screen and collects the violations in both themes. A full run does so in both languages.
///
/// A screen is a name and the script that navigates to it from the previous screen.
pub(super) fn look_at(
    page: &mut Page,
    query: &str,
    screens: &[(&str, impl std::fmt::Display)],
    view: View,
) -> Result<()> {
    let Some(axe) = npm_script("axe", AXE, "axe-core/axe.min.js")? else { return Ok(()) };
    let mut all = Vec::new();
    for language in launch::sample(["en", "zh-CN"], 1) {
        page.fail_on_console_errors()?;
        page.reset()?;
        page.look(View { language, ..view })?;
        page.open(query)?;
        page.run(&format!("{axe}; window.axe = axe"), &[])?;
        for (name, steps) in screens {
            page.run(&format!("return (async () => {{ {HELPERS} {steps} }})()"), &[])
                .with_context(|| format!("opening {name}"))?;
            for dark in [false, true] {
                page.look(View { language, dark, ..view })?;
                page.wait_for_paint()?;
                let found = page.run(RUN_AXE, &[json!(dark)])?;
                let found = found.as_array().into_iter().flatten().filter_map(|line| line.as_str());
                all.extend(found.map(|line| format!("{name}, {language}, dark: {dark}: {line}")));
            }
        }
    }
    ensure!(all.is_empty(), "{} findings:\n{}", all.len(), all.join("\n"));
    Ok(())
}

fn at_work(page: &mut Page) -> Result<()> {
    let mode = |mode: &str| format!("k.mode('{mode}'); k.pause(); k.until('acked >= 3')");
    let large = "controllers 3\\nbrokers 30\\ntopic orders partitions 60 replicas 3\\n";
    let screens = [
        ("failover", FAILOVER.to_owned()),
        ("set up", click("toggle-left")),
        ("selected broker", format!("{}; {}", click("inspect"), press("2"))),
        ("quorum", "k.scene('quorum')".to_owned()),
        ("ZooKeeper", format!("k.scene('cluster'); {}", mode("zookeeper"))),
        ("kafkaraft", mode("kafkaraft")),
        ("large", format!("k.load('{large}'); k.pause()")),
    ];
    look_at(page, "", &screens, View::default())
}

fn in_a_result(page: &mut Page) -> Result<()> {
    let what_if = [press("f"), click("what-if-open"), click("if-crash-leader"), press("End")].join("; ");
    let screens = [
        ("form", format!("k.pause(); k.seekTime(10000); {what_if}; await find('result-table')")),
        ("visit", click("compare-bar-0-1")),
    ];
    look_at(page, "#sandbox", &screens, View::default())
}

fn in_lessons(page: &mut Page) -> Result<()> {
    let screens = [
        ("first visit", "k.pause()".to_owned()),
        ("question", "k.lesson('01-partition')".to_owned()),
        // In the second language the stored answer is restored, and a button starts the beats.
        // They are paused, or they could end before they are skipped.
        (
            "answer",
            "await click('answer-1'); document.querySelector('[data-testid=lesson-run]')?.click(); k.pause()"
                .to_owned(),
        ),
        ("verdict", click("lesson-skip")),
        ("group", "k.lesson('18-rebalance')".to_owned()),
        ("challenge", "k.challenge('06-no-leader')".to_owned()),
    ];
    look_at(page, "?newcomer", &screens, View::default())
}

fn on_pages(page: &mut Page) -> Result<()> {
    let screens = [
        ("learn", "await click('nav-learn'); await find('course-01-partition')"),
        ("claims", "await click('course-claims'); await find('claims')"),
        (
            "answers",
            "await click('nav-learn'); await enter('search-input', 'after append'); await find('search-watch')",
        ),
        ("drills", "await click('nav-practice'); await find('drills')"),
        (
            "drill",
            "await click('drill-vote-1'); await click('drill-choice-yes'); await find('drill-feedback')",
        ),
        (
            "story",
            "await click('nav-practice'); await click('drill-play-controller'); await click('story-play'); await click('story-skip'); await click('answer-0')",
        ),
        (
            "practice",
            "await click('nav-practice'); await click('practice-challenges'); await find('challenges')",
        ),
        ("teach", "await click('nav-teach'); await find('plan-first-class')"),
    ];
    look_at(page, "", &screens, View::default())
}

/// Presses a key.
fn press(key: &str) -> String {
    format!("document.body.dispatchEvent(new KeyboardEvent('keydown', {{ key: '{key}', bubbles: true }}))")
}

/// Clicks an element.
fn click(id: &str) -> String {
    format!("await click('{id}')")
}

fn over_the_page(page: &mut Page) -> Result<()> {
    let over = |steps: String| format!("{}; {steps}", press("Escape"));
    let screens = [
        ("keys", format!("k.pause(); {}", press("?"))),
        ("commands", over(press("/"))),
        ("save or share", over(click("share"))),
        ("faults", over(click("break-menu"))),
        ("modes", over(click("mode-menu"))),
        ("more", over(click("more-open"))),
        ("your work", click("more-backup")),
        ("speed", over(click("speed-menu"))),
        ("until", click("until")),
        ("compare", over(["mode-menu", "compare"].map(click).join("; "))),
        ("present", over(["compare", "more-open", "present"].map(click).join("; "))),
    ];
    look_at(page, "", &screens, View::default())
}

fn in_the_dock(page: &mut Page) -> Result<()> {
    let tabs = ["timeline", "events", "metrics", "checks", "bug-search"];
    let mut screens = vec![("failover", format!("{FAILOVER}; {}", click("inspect")))];
    screens.extend(tabs.map(|name| (name, click(&format!("tab-{name}")))));
    screens.push((
        "sequence",
        ["inspect", "view-switch", "row-1"].map(click).join("; ") + "; await find('sequence-table')",
    ));
    look_at(page, "", &screens, View::default())
}

fn on_a_phone(page: &mut Page) -> Result<()> {
    let screens = [
        ("run", FAILOVER.to_owned()),
        ("sequence", ["nav-sandbox", "view-switch", "row-1"].map(click).join("; ")),
        ("lesson", "k.lesson('03-leader-dies')".to_owned()),
    ];
    look_at(page, "?newcomer", &screens, View::phone())
}
