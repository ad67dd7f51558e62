//! Pages that were stored in a released format.

use crate::model::{ActMsg, Model, PageMsg, PresentMsg, RunMsg};
use crate::storage::{self, testing};
use crate::view::app::narration;
use crate::view::screens::test_page::TestPage;

#[test]
fn a_what_if_in_a_class_above_a_run_with_two_branches_opens_from_frames_1() {
    testing::clear();
    testing::plant("frames", include_str!("frames-1.json"));
    let mut page = TestPage::start("");
    page.rest();
    assert!(page.model.cue_index().is_some() && page.model.activity.what_if().is_some());
    assert_eq!(page.model.position().time.0, 22_623_160);
    assert!(narration(&page.model, None).sentence.contains("heartbeat from broker 1"));
    page.send(PageMsg::Return);
    assert_eq!(page.model.activity.lesson().map(|lesson| lesson.chapter.name), Some("03-leader-dies"));
    page.send(PresentMsg::Toggle);
    page.send(PageMsg::Sandbox);
    page.rest();
    assert!(page.model.text().contains("crash broker-2"));
    assert_eq!((page.model.scene_name(), page.model.session.branch_count()), (Some("quorum".into()), 2));
}

/// Stores a tab as 0.1 did, and opens it.
fn open_old(values: [(&str, &str); 3]) -> TestPage {
    testing::clear();
    for (name, text) in values {
        testing::plant(name, text);
    }
    TestPage::start("")
}

#[test]
fn the_runs_and_bookmarks_of_an_earlier_release_open() {
    let own = Model::after(ActMsg::Line("crash broker-2".into())).text();
    let drawn = "whiteboard=lagging-followers&play=start";
    let cases = [
        ("challenge=02-another-leader", "level 1,0, 02-another-leader".to_owned()),
        ("challenge=02-another-leader", "level 02-another-leader".to_owned()),
        ("claim=05-stale-reads", "claim 05-stale-reads".to_owned()),
        ("lesson=04-isr", "04-isr open".to_owned()),
        ("passage=04-isr&card=2", "passage 04-isr 2".to_owned()),
        ("lab=1", format!("incident lab={}", kraftscope_tutorials::labs::NAMES[0])),
        (drawn, format!("drawn {drawn}")),
        ("home", "home".to_owned()),
    ];
    for (link, bookmark) in cases {
        testing::clear();
        let shown = &TestPage::start(link).model;
        let mut page = open_old([("session", &shown.text()), ("lesson", &bookmark), ("own", &own)]);
        assert_eq!(page.model.place(), shown.place(), "{bookmark}");
        page.save();
        assert_eq!(storage::load("lesson"), None);
        page.send(PageMsg::Sandbox);
        assert_eq!(page.model.text(), own, "{bookmark}");
    }
}

#[test]
fn a_run_of_an_earlier_release_opens_in_its_scene_with_the_previous_run() {
    let run = Model::after(ActMsg::Line("crash broker-2".into())).text();
    let previous = Model::after(ActMsg::Line("crash broker-3".into())).text();
    let mut page = open_old([("session", &run), ("scene", "v1 quorum"), ("own", &previous)]);
    assert_eq!((page.model.text(), page.model.scene_name()), (run, Some("quorum".to_owned())));
    page.send(RunMsg::Swap);
    assert_eq!(page.model.text(), previous);
}
