use super::notebook::{Attempt, MAX_ATTEMPTS};
use super::*;
use crate::address::Page;
use crate::screens::test_page::TestPage;
use crate::storage;

const FIRST: &str = "lab=high-watermark";
const WRONG: &str = "max(isr.map(r => r.logEnd))";

fn lab(page: &TestPage) -> &Lab {
    page.screens.lab.as_ref().expect("a lab is open")
}

fn check(page: &mut TestPage, rule: &str) -> Verdict {
    page.send(LabMsg::Edit(rule.into(), None));
    page.send(LabMsg::Check);
    *lab(page).verdict.clone().expect("a verdict").1
}

#[test]
fn a_counterexample_opens_at_the_call_and_its_buttons_move_the_cursor() {
    let mut page = TestPage::open(FIRST);
    let found = check(&mut page, WRONG).counterexample.expect("the rule is wrong");
    let call = found.call.expect("a call").event;
    assert_eq!((page.model.session.event().0, page.model.scene_name()), (call, Some(found.scene)));
    page.send(LabMsg::Show(Point::Start));
    assert!(page.model.session.event().0 < call);
    page.send(LabMsg::Show(Point::Damage));
    assert_eq!(page.model.session.event().0, found.end_event);
}

#[test]
fn the_rule_attempts_hints_and_verdict_survive_a_reload() {
    let mut page = TestPage::open(FIRST);
    page.send(LabMsg::Hint);
    check(&mut page, "0");
    let verdict = check(&mut page, WRONG);
    let later = TestPage::open(FIRST);
    assert_eq!(lab(&later).verdict, Some((WRONG.to_owned(), Box::new(verdict))));
    assert_eq!((lab(&later).notebook.hints, lab(&later).notebook.attempts.len()), (1, 2));
}

#[test]
fn a_links_rule_keeps_the_readers_own_as_an_attempt() {
    let mut page = TestPage::open(FIRST);
    page.send(LabMsg::Edit("1 + 1".into(), None));
    page.go(&Place::Lab("high-watermark".into(), Some(WRONG.into())).to_string());
    assert_eq!(
        (lab(&page).rule.as_str(), &lab(&page).notebook.attempts[..]),
        (WRONG, &[Attempt { rule: "1 + 1".into(), passed: None }][..])
    );
}

#[test]
fn the_editor_suggests_names_and_underlines_errors_after_any_letter() {
    let mut page = TestPage::open(FIRST);
    page.send(LabMsg::Edit("replicas.len".into(), Some(12)));
    assert_eq!(lab(&page).panel.suggestions, ["length"]);
    page.send(LabMsg::Edit("replicas.length".into(), Some(15)));
    assert_eq!((&lab(&page).value, lab(&page).panel.suggestions.len()), (&Some(Ok("3".into())), 0));
    page.send(LabMsg::Edit("1 + 😀".into(), Some(8)));
    page.send(LabMsg::Check);
    assert!(matches!(lab(&page).value, Some(Err(Problem { from: 4, .. }))) && lab(&page).verdict.is_none());
}

#[test]
fn damaged_storage_and_an_unknown_lab_do_no_harm() {
    let damaged = r#"{"format":1,"rule":7,"attempts":[null,{"rule":"<b>","passed":false}],"hints":99}"#;
    storage::testing::plant("lab.high-watermark", damaged);
    storage::testing::plant("lab.isr", r#"{"format":9,"passed":true}"#);
    let mut page = TestPage::open("lab=nothing");
    assert!(
        page.model.refusal().is_some()
            && page.model.page == Some(Page::Labs)
            && !Notebook::load("isr").passed
    );
    page.go("lab=1");
    assert_eq!(lab(&page).notebook.attempts, [Attempt { rule: "<b>".into(), passed: Some(false) }]);
    assert_eq!(Some(&lab(&page).rule), lab(&page).brief().map(|brief| &brief.start));
}

#[test]
fn every_lab_refutes_its_starting_rule_on_the_stage_and_passes_its_solution() {
    for name in test_support::sample(kraftscope_tutorials::labs::NAMES, 2) {
        let mut page = TestPage::open(&format!("lab={name}"));
        let Brief { start, solution, .. } = lab(&page).brief().expect("a brief").clone();
        assert!(!check(&mut page, &start).passed && page.model.text().contains("\nrule "), "{name}");
        assert!(check(&mut page, &solution).passed && Notebook::load(name).passed, "{name}");
    }
}

#[test]
fn a_reload_keeps_the_tab_the_point_and_the_verdict_on_an_earlier_rule() {
    let mut page = TestPage::open(FIRST);
    let verdict = check(&mut page, WRONG);
    page.send(LabMsg::Show(Point::Damage));
    page.send(LabMsg::Use("1".into()));
    page.send(LabMsg::Edit("replicas.len".into(), Some(12)));
    page.send(LabMsg::Turn(LabTab::Hints));
    let later = TestPage::open(FIRST);
    assert_eq!(lab(&later).verdict, Some((WRONG.to_owned(), Box::new(verdict))));
    assert_eq!((lab(&later).panel.tab, lab(&later).status), (LabTab::Hints, None));
    assert_eq!(lab(&later).panel.suggestions, ["length"]);
    assert_eq!(lab(&later).notebook, lab(&page).notebook);
    assert_eq!(later.model.session.event(), page.model.session.event());
}

#[test]
fn a_full_list_of_attempts_keeps_the_rule_that_passed() {
    let mut notebook = Notebook::default();
    notebook.record("right", Some(true));
    (0..MAX_ATTEMPTS).for_each(|number| notebook.record(&number.to_string(), Some(false)));
    assert_eq!(["right", "0", "1"].map(|rule| notebook.has_attempt(rule)), [true, false, true]);
}
