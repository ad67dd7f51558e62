//! Labs: the list, the editor, verdicts, counterexamples on the stage, links and reloads.
use super::oncall::{FIND, appears, type_keys};
use super::{Case, Page, View, accessibility};
use anyhow::{Context, Result, ensure};
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "every lab refutes its starting rule and passes its solution", run: solutions },
    Case { name: "the editor completes names and underlines errors", run: editing },
    Case { name: "a counterexample opens at the call and plays to its end", run: counterexample },
    Case { name: "a lab is passed by keyboard, and a search is cancelled", run: by_keyboard },
    Case { name: "the rule, attempts, hints and verdict survive a reload", run: reload },
    Case { name: "a link carries a rule without losing the reader's own", run: link },
    Case { name: "a run keeps its rule in the sandbox", run: sandbox },
    Case { name: "damaged storage and an unknown lab do no harm", run: bad_input },
    Case { name: "the single file judges a rule", run: single_file },
    Case { name: "axe finds nothing in a lab", run: accessible },
];

const FIRST: &str = "#lab=high-watermark";
pub(super) const RIGHT: &str = "min(isr.map(r => r.logEnd))";
const WRONG: &str = "max(isr.map(r => r.logEnd))";
const FIELD: &str = "document.querySelector('[data-testid=lab-rule]')";
/// Collects the details of the page's `kraftscope-lab` events in `verdicts`.
const LISTEN: &str = "window.verdicts ?? addEventListener('kraftscope-lab', ({ detail }) => verdicts.push(detail)); window.verdicts = []";

fn open_first(page: &mut Page) -> Result<()> {
    page.open(FIRST)?;
    listen(page)
}

/// Waits for the lab that is opening, and collects its verdicts from now on.
pub(super) fn listen(page: &Page) -> Result<()> {
    page.run(LISTEN, &[])?;
    loaded(page)
}

/// Waits until the stage shows its run.
fn loaded(page: &Page) -> Result<()> {
    page.wait_long_until("document.querySelector('.oc-run') && !document.querySelector('.notice.busy')")?;
    ensure!(page.count(".notice[data-bad=true]")? == 0, "{}", page.text_of("notice")?);
    Ok(())
}

fn rule_is(page: &Page, rule: &str) -> Result<()> {
    page.wait_long_until(&format!("{FIELD}?.value === {}", json!(rule)))
}

fn write(page: &Page, rule: &str) -> Result<()> {
    page.run(
        &format!("{FIELD}.value = arguments[0]; {FIELD}.dispatchEvent(new Event('input'))"),
        &[json!(rule)],
    )
    .map(drop)
}

/// Waits for the next verdict and its run. Returns whether the rule passed.
fn verdict(page: &Page) -> Result<bool> {
    page.wait_long_until("verdicts.length > 0")?;
    loaded(page)?;
    let verdict = page.js("verdicts.shift()")?;
    ensure!(verdict["rule"] == page.js(&format!("{FIELD}.value"))?, "{verdict} is for another rule");
    Ok(verdict["passed"] == true)
}

pub(super) fn check(page: &Page, rule: &str) -> Result<bool> {
    write(page, rule)?;
    page.click("lab-check")?;
    verdict(page)
}

fn solutions(page: &mut Page) -> Result<()> {
    open_first(page)?;
    let names = page.run("return kraftscopeLater('judge.names')", &[])?;
    let names = names.as_array().context("no list of labs")?;
    // Each lab leads to the next, so the sample is the first two.
    let taken = if launch::is_full() { names.len() } else { 2 };
    for name in &names[..taken] {
        let brief = page
            .run("return kraftscopeLater('judge.brief', arguments[0], 'en')", std::slice::from_ref(name))?;
        let text = |field: &str| brief[field].as_str().unwrap_or_default();
        page.wait_long_until(&format!(
            "document.querySelector('.lab h2')?.textContent.endsWith({})",
            brief["title"]
        ))?;
        rule_is(page, text("start"))?;
        loaded(page)?;
        ensure!(!check(page, text("start"))?, "{name}: the starting rule passed");
        let run = page.js_text("kraftscope.text()")?;
        ensure!(run.contains("\nrule "), "{name}: the stage does not show the counterexample:\n{run}");
        ensure!(check(page, text("solution"))?, "{name}: {}", page.text_of("lab-summary")?);
        page.click("lab-next")?;
    }
    if taken == names.len() {
        appears(page, "labs-count")?;
        let count = page.text_of("labs-count")?;
        ensure!(count == "7 of 7 passed", "{count}");
    }
    Ok(())
}

fn editing(page: &mut Page) -> Result<()> {
    let selected = |word: &str| {
        format!(
            "document.getElementById({FIELD}.getAttribute('aria-activedescendant'))?.textContent === '{word}'"
        )
    };
    open_first(page)?;
    write(page, "")?;
    page.click("lab-rule")?;
    type_keys(page, "repli", "c")?;
    page.wait_until(&selected("replicas"))?;
    page.press(&["Tab"])?;
    type_keys(page, ".le", "n")?;
    page.wait_until(&selected("length"))?;
    page.press(&["Enter"])?;
    rule_is(page, "replicas.length")?;
    page.wait_until("document.querySelector('[data-testid=lab-value] code')?.textContent === '3'")?;
    write(page, "1 + nonsense + 2")?;
    appears(page, "lab-mark")?;
    let (marked, message) = (page.text_of("lab-mark")?, page.text_of("lab-value")?);
    ensure!(marked == "nonsense" && message.contains("nonsense"), "'{marked}' is underlined: {message}");
    page.click("lab-check")?;
    page.wait_long_until(&format!("document.activeElement === {FIELD} && {FIELD}.ariaInvalid === 'true'"))?;
    ensure!(page.js_number("verdicts.length")? == 0.0, "a malformed rule got a verdict");
    Ok(())
}

fn counterexample(page: &mut Page) -> Result<()> {
    let event = |page: &Page| page.js_number("kraftscope.at().event");
    open_first(page)?;
    ensure!(!check(page, WRONG)?, "a wrong rule passed");
    let found = page.run(
        "return kraftscopeLater('judge.judge', 'high-watermark', arguments[0], 'en')",
        &[json!(WRONG)],
    )?;
    let found = &found["Ok"]["counterexample"];
    let (call, end) =
        (found["call"]["event"].as_f64().context("no call")?, found["end_event"].as_f64().context("no end")?);
    ensure!(event(page)? == call, "the cursor is at {}, the call at {call}", event(page)?);
    ensure!(
        page.js_text("kraftscope.at().scene.replace(' ', ':')")? == found["scene"],
        "another scene is shown"
    );
    ensure!(page.text_of("lab-answer")? == found["call"]["answer"], "another answer is shown");
    page.click("lab-start")?;
    let start = event(page)?;
    ensure!(start < call, "the start is at {start}, the call at {call}");
    page.press(&["ArrowRight"])?;
    page.wait_until(&format!("kraftscope.at().beat && kraftscope.at().event > {start}"))?;
    page.js("kraftscope.beat(500)")?;
    ensure!(event(page)? == end, "the beats end at {}, the counterexample at {end}", event(page)?);
    page.click("lab-call")?;
    ensure!(event(page)? == call, "the button does not return to the call");
    page.click("lab-damage")?;
    ensure!(event(page)? == end, "the button does not lead to the damage");
    page.press(&["ArrowLeft"])?;
    page.wait_until("kraftscope.at().beat")
}

fn by_keyboard(page: &mut Page) -> Result<()> {
    page.js("kraftscope.pause(), kraftscope.act('crash broker-2')")?;
    let own = page.js_text("kraftscope.digest()")?;
    page.run(LISTEN, &[])?;
    page.press(&["/"])?;
    type_keys(page, "labs", "Enter")?;
    appears(page, "labs-list")?;
    page.press(&["Tab", "Enter"])?;
    loaded(page)?;
    // Past the five sections and their content.
    page.press(&["Tab"; 7])?;
    page.press(&["Control+a"])?;
    page.type_into("lab-rule", RIGHT)?;
    rule_is(page, RIGHT)?;
    page.press(&["Control+Enter", "Escape"])?;
    ensure!(page.text_of("lab-check")?.starts_with("Check"), "the search was not cancelled");
    page.press(&["Control+Enter"])?;
    ensure!(verdict(page)?, "{}", page.text_of("lab-summary")?);
    page.wait_until("document.activeElement.dataset.testid === 'lab-outcome'")?;
    page.click("lab-list")?;
    page.click("labs-leave")?;
    ensure!(page.js_text("kraftscope.digest()")? == own, "the user's own run has changed");
    Ok(())
}

fn reload(page: &mut Page) -> Result<()> {
    open_first(page)?;
    page.click("lab-tab-hints")?;
    page.click("lab-more-hints")?;
    check(page, "0")?;
    check(page, WRONG)?;
    let at = page.js_text("kraftscope.digest()")?;
    page.reload()?;
    rule_is(page, WRONG)?;
    appears(page, "lab-verdict")?;
    loaded(page)?;
    ensure!(page.js_text("kraftscope.digest()")? == at, "another moment is shown");
    write(page, "min(")?;
    page.reload()?;
    rule_is(page, "min(")?;
    page.click("lab-tab-hints")?;
    ensure!(page.count("[data-testid=lab-hint]")? == 1, "the hint is hidden again");
    page.click("lab-tab-attempts")?;
    ensure!(page.count("[data-testid=lab-attempt]")? == 2, "{}", page.text_of("lab-sheet")?);
    page.click("lab-attempt")?;
    rule_is(page, WRONG)
}

fn link(page: &mut Page) -> Result<()> {
    open_first(page)?;
    write(page, WRONG)?;
    page.click("lab-share")?;
    appears(page, "share-link")?;
    let link = page.js_text("document.querySelector('[data-testid=share-link]').value")?;
    page.press(&["Escape"])?;
    write(page, "1 + 1")?;
    page.open_url(&link)?;
    rule_is(page, WRONG)?;
    page.click("lab-tab-attempts")?;
    ensure!(page.text_of("lab-attempt")?.contains("1 + 1"), "the reader's own rule is lost");
    write(page, "2")?;
    page.reload()?;
    rule_is(page, "2")
}

fn sandbox(page: &mut Page) -> Result<()> {
    let has_rule = |page: &Page, after: &str| {
        page.wait_long_until("!document.querySelector('.oc-run, .notice.busy')")?;
        let run = page.js_text("kraftscope.text()")?;
        ensure!(run.contains(&format!("rule high-watermark {WRONG}\n")), "no rule after {after}:\n{run}");
        Ok(())
    };
    open_first(page)?;
    check(page, WRONG)?;
    page.click("lab-explore")?;
    has_rule(page, "leaving the lab")?;
    page.reload()?;
    has_rule(page, "a reload")?;
    let link = page.js_text("kraftscope.share()")?;
    page.forget(&page.js_text("location.origin")?)?;
    page.open_url(&link)?;
    has_rule(page, "following its link")?;
    page.js("kraftscope.mode('zookeeper'), kraftscope.mode('kafkaraft'), kraftscope.mode('kraft')")?;
    has_rule(page, "switching modes")?;
    if !page.sees("left")? {
        page.click("toggle-left")?;
    }
    page.click("add-topic")?;
    page.click("apply")?;
    has_rule(page, "changing the cluster")?;
    page.click("remove-rule")?;
    page.click("apply")?;
    page.wait_until("!kraftscope.text().includes('rule ')")
}

fn bad_input(page: &mut Page) -> Result<()> {
    let damaged = [
        (
            "high-watermark",
            r#"{"format":1,"rule":7,"attempts":[null,{"rule":"<b id=marked>","passed":false}],"hints":99}"#,
        ),
        ("leader", "null"),
        ("isr", r#"{"format":9,"passed":true}"#),
    ];
    for (name, text) in damaged {
        page.run(
            "localStorage.setItem(`kraftscope.lab.${arguments[0]}`, arguments[1])",
            &[json!(name), json!(text)],
        )?;
    }
    page.open("#lab=nothing")?;
    appears(page, "labs-unknown")?;
    ensure!(page.text_of("labs-count")?.starts_with('0'), "an unknown format was read");
    page.click("labs-high-watermark")?;
    loaded(page)?;
    page.click("lab-tab-hints")?;
    page.click("lab-tab-attempts")?;
    page.click("lab-attempt")?;
    appears(page, "lab-mark")?;
    ensure!(page.count("#marked")? == 0, "a rule became markup");
    Ok(())
}

fn single_file(page: &mut Page) -> Result<()> {
    page.open_single_file_with(FIRST)?;
    listen(page)?;
    ensure!(!check(page, WRONG)?, "a wrong rule passed");
    Ok(())
}

fn accessible(page: &mut Page) -> Result<()> {
    let write = |rule: &str| {
        format!(
            "(await find('lab-rule')).focus(); {FIELD}.select(); document.execCommand('insertText', false, '{rule}');"
        )
    };
    let screens = [
        ("list", "await find('labs-list')".to_owned()),
        (
            "task",
            format!("(await find('labs-high-watermark')).click(); {} await find('lab-mark')", write("isr.")),
        ),
        ("refuted", format!("{} (await find('lab-check')).click(); await find('lab-damage')", write(WRONG))),
        ("attempts", "(await find('lab-tab-attempts')).click()".to_owned()),
        ("passed", format!("{} (await find('lab-check')).click(); await find('lab-next')", write(RIGHT))),
        ("syntax", format!("{} (await find('lab-tab-syntax')).click()", write("0"))),
    ];
    accessibility::look_at(
        page,
        "#labs",
        &screens.map(|(name, way)| (name, format!("{FIND} {way}"))),
        View::default(),
    )
}
