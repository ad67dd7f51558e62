use super::dashboard;
use crate::screens::incident::Logbook;
use crate::screens::incident::testing::{NAME, incident};
use crate::screens::test_page::TestPage;
use crate::storage;

#[test]
fn a_stored_attempt_continues_and_damaged_parts_are_ignored() {
    let old = r#"{"format":1,"progress":{"seed":7,"commands":["changes"],"branched":false,"ended":false},
        "best":{"result":"costly","elapsed":310},"form":3}"#;
    storage::testing::plant(&format!("oncall.{NAME}"), old);
    let page = TestPage::open("incident=1");
    let open = incident(&page);
    let best = Logbook::load(NAME).best.expect("the best result");
    assert_eq!(
        (open.progress().seed, open.progress().commands, best.elapsed),
        (7, vec!["changes".to_owned()], 310)
    );
    let Some(Ok(screen)) = &open.screen else { panic!("{:?}", open.screen) };
    let overview: Vec<_> =
        dashboard::charts_of(screen, "overview").into_iter().map(|at| &screen.charts[at].name).collect();
    assert!(
        *overview[0] == screen.alert_metric && overview.iter().any(|name| *name == "TotalTimeMs"),
        "{overview:?}"
    );
    storage::testing::plant("oncall.other", r#"{"format":1,"progress":{"seed":7,"commands":[1]},"best":3}"#);
    assert_eq!(Logbook::load("other"), Logbook::default());
}
