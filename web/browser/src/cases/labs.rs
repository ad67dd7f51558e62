//! Labs: the list, the editor, verdicts, counterexamples on the stage, links and reloads.
use super::oncall::{appears, type_keys};
use super::{Case, Page, View, accessibility, script_api};
use anyhow::{Context, Result, ensure};
use serde_json::json;
use xtask::shell;

pub(super) const CASES: &[Case] = &[
    Case { name: "a lab's verdict is the same in the browser and natively", run: same_verdicts },
    Case { name: "the editor completes names and underlines errors", run: editing },
    Case { name: "a counterexample opens at the call and plays to its end", run: counterexample },
    Case { name: "a lab is passed by keyboard, and a search is cancelled", run: by_keyboard },
    Case { name: "a link carries a rule without losing the reader's own", run: link },
    Case { name: "a run keeps its rule in the sandbox", run: sandbox },
    Case { name: "an unknown lab is reported, and a rule stays text", run: bad_input },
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
pub(crate) fn listen(page: &Page) -> Result<()> {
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
    page.fill("lab-rule", rule)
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

/// Each lab's name, starting rule and solution.
pub(crate) fn all() -> Result<Vec<(String, [String; 2])>> {
    let files = shell::files_below(&shell::root().join("tutorials/labs"));
    let read = |file: &std::path::PathBuf| {
        let name = file.parent().and_then(|parent| parent.file_name());
        let text = shell::read(file)?;
        let rule = |key| text.lines().find_map(|line| line.strip_prefix(key)).map(String::from).context(key);
        Ok((name.context("no folder")?.to_string_lossy().into(), [rule("start ")?, rule("solution ")?]))
    };
    files.iter().filter(|file| file.ends_with("lab.txt")).map(read).collect()
}

fn same_verdicts(page: &mut Page) -> Result<()> {
    for (name, rules) in launch::sample(all()?, 2) {
        page.open(&format!("#lab={name}"))?;
        listen(page)?;
        for rule in rules {
            let in_browser = json!([check(page, &rule)?, page.text_of("lab-summary")?]);
            let native = script_api::cli().args(["lab", &name, "--json", "--rule", &rule]).output()?.stdout;
            let native: serde_json::Value = serde_json::from_slice(&native)?;
            ensure!(
                in_browser == json!([native["passed"], native["summary"]]),
                "{rule}: {in_browser}, but {native}"
            );
            if let Some(call) = native["counterexample"]["call"]["event"].as_f64() {
                ensure!(page.js_number("kraftscope.at().event")? == call, "{rule}: the call is another one");
            }
        }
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
    write(page, "replic")?;
    page.press(&["Alt+ArrowDown"])?;
    page.wait_until(&selected("replicas"))?;
    write(page, "1 + nonsense + 2")?;
    // The previous text may have been underlined too.
    page.wait_long_until("document.querySelector('[data-testid=lab-mark]')?.textContent === 'nonsense'")?;
    let marked = page.text_of("lab-mark")?;
    let message = page.text_of("lab-value")?;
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
    let call = event(page)?;
    page.click("lab-damage")?;
    let end = event(page)?;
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

/// Presses Tab until this control has the focus.
fn tab_to(page: &Page, id: &str) -> Result<()> {
    for _ in 0..10 {
        page.press(&["Tab"])?;
        if page.js("document.activeElement.dataset.testid")? == id {
            return Ok(());
        }
    }
    anyhow::bail!("ten presses of Tab do not reach `{id}`")
}

fn by_keyboard(page: &mut Page) -> Result<()> {
    page.js("kraftscope.pause(), kraftscope.act('crash broker-2')")?;
    let own = page.js_text("kraftscope.digest()")?;
    page.run(LISTEN, &[])?;
    page.press(&["/"])?;
    type_keys(page, "labs", "Enter")?;
    appears(page, "labs-list")?;
    tab_to(page, "labs-high-watermark")?;
    page.press(&["Enter"])?;
    loaded(page)?;
    tab_to(page, "lab-rule")?;
    page.select_all()?;
    page.type_into("lab-rule", RIGHT)?;
    rule_is(page, RIGHT)?;
    page.press(&["Control+Enter", "Escape"])?;
    ensure!(page.text_of("lab-check")?.starts_with("Check"), "the search was not cancelled");
    page.press(&["Control+Enter"])?;
    ensure!(verdict(page)?, "{}", page.text_of("lab-summary")?);
    page.wait_until("document.activeElement.dataset.testid === 'lab-outcome'")?;
    page.click("lab-list")?;
    page.click("nav-sandbox")?;
    ensure!(page.js_text("kraftscope.digest()")? == own, "the user's own run has changed");
    Ok(())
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
    let stored = r#"{"format":1,"attempts":[{"rule":"<b id=marked>","passed":false}]}"#;
    page.run("localStorage.setItem('kraftscope.lab.high-watermark', arguments[0])", &[json!(stored)])?;
    page.open("#lab=nothing")?;
    appears(page, "notice")?;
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
            format!(
                "(await find('labs-high-watermark')).click(); await find('scene'); {} await find('lab-mark')",
                write("isr.")
            ),
        ),
        ("refuted", format!("{} (await find('lab-check')).click(); await find('lab-damage')", write(WRONG))),
        ("attempts", "(await find('lab-tab-attempts')).click()".to_owned()),
        ("passed", format!("{} (await find('lab-check')).click(); await find('lab-next')", write(RIGHT))),
        ("syntax", format!("{} (await find('lab-tab-syntax')).click()", write("0"))),
    ];
    accessibility::look_at(page, "#labs", &screens, View::default())
}
