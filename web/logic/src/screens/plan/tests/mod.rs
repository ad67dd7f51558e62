mod first_class;
mod kept;
mod own_plans;
mod own_questions;
mod rehearsals;
mod timing;
mod versions;

use super::*;
use crate::activities::lesson::stops::{self, Stop};
use crate::activities::open::Open;
use crate::activities::present::place;
use crate::model::{Msg, RunMsg};
use crate::screens::plan::testing::{NEXT, plan, screen, settle};
use crate::screens::test_page::TestPage;
use kraftscope_tutorials::plan::{MAX_STEP_MINUTES, PLANS};

#[test]
fn every_edit_is_in_the_address() {
    let mut page = TestPage::open("plan=replication");
    for msg in [
        PlanEditorMsg::Toggle(1),
        PlanEditorMsg::Minutes(2, "999".into()),
        PlanEditorMsg::Swap(2, 3),
        PlanEditorMsg::TypeTopic("grades".into()),
        PlanEditorMsg::RenameTopic,
    ] {
        page.send(msg);
    }
    let other = TestPage::open(&page.model.place().expect("an address").to_string());
    assert_eq!(plan(&other), plan(&page));
    assert_eq!((plan(&other).steps[1].skipped, plan(&other).steps[3].minutes), (true, MAX_STEP_MINUTES));
    assert_eq!(plan(&other).topic.as_deref(), Some("grades"));
}

#[test]
fn every_press_of_a_class_is_found_again_after_the_sandbox_or_a_reload() {
    let mut page = TestPage::open("plan=replication");
    page.send(PlanEditorMsg::Minutes(1, "3".into()));
    page.send(PlanEditorMsg::Present(Entry::Title(false)));
    let shown = |TestPage { model, .. }: &TestPage| {
        let run = place::cue_place(model).map(|place| (place, model.session.history().digest()));
        (model.place(), model.cue_index(), stops::stop(model), run)
    };
    for press in 0..200 {
        page.send(PresentMsg::Advance(TimeMsg::Forward));
        page.model.complete_step();
        // A class that leaves during a wrong answer's story returns to its question.
        if page.model.activity.answer_story().is_some() {
            continue;
        }
        page.send(PresentMsg::Vote(2));
        let before = shown(&page);
        page.send(PresentMsg::Toggle);
        page.send(PageMsg::Sandbox);
        if press % 10 == 0 {
            page = TestPage::open("teach");
        }
        page.send(PageMsg::Show(Page::Plan(memory::address("replication"))));
        page.send(PlanEditorMsg::Present(Entry::Bookmark));
        assert_eq!(shown(&page), before, "press {press}");
    }
    page.send(PlanEditorMsg::Reset);
    assert_eq!(memory::address("replication"), "replication");
}

#[test]
fn the_45_minute_class_takes_at_most_90_presses_and_each_can_be_taken_back() {
    let mut page = TestPage::open("plan=replication");
    page.send(PlanEditorMsg::Present(Entry::Title(false)));
    let last_cue = page.screens.plan.class.as_ref().map(|class| class.parts.len() - 1);
    let mut press = |msg: PresentMsg| {
        page.send(msg);
        page.model.complete_step();
        screen(&page.model)
    };
    let mut shown = vec![press(PresentMsg::Advance(TimeMsg::Forward))];
    let mut wrong_returns = Vec::new();
    while let Some(&before) = shown.last().filter(|it| it.0 != last_cue && shown.len() < 200) {
        let after = press(PresentMsg::Advance(TimeMsg::Forward));
        let back = press(PresentMsg::Back(TimeMsg::Back));
        if back != before {
            wrong_returns.push(format!("from {after:?} to {back:?} instead of {before:?}"));
        }
        assert!((0..10).any(|_| press(PresentMsg::Advance(TimeMsg::Forward)) == after), "{wrong_returns:#?}");
        shown.push(after);
    }
    println!("{} presses", shown.len());
    assert!(shown.len() <= 90 && wrong_returns.is_empty(), "{wrong_returns:#?} in {shown:?}");
    let count = |stop| shown.iter().filter(|it| it.2 == Some(stop)).count();
    assert_eq!([Stop::Asked, Stop::Answered].map(count), [11, 11]);
    assert!(count(Stop::Sequence) >= 2, "the commit and the failover end with their sequences");
}

#[test]
fn a_class_does_not_start_with_an_invalid_topic() {
    let mut page = TestPage::open("plan=replication");
    for msg in [
        PlanEditorMsg::TypeTopic("two words".into()),
        PlanEditorMsg::RenameTopic,
        PlanEditorMsg::Present(Entry::Title(false)),
    ] {
        page.send(msg);
    }
    assert_eq!(
        (page.model.presentation.is_on, page.screens.plan.memory.fields.topic_error.as_deref()),
        (false, Some("plan.topic.invalid"))
    );
}

#[test]
fn every_class_ends_with_a_summary_and_its_homework() {
    for name in PLANS {
        let mut page = TestPage::open(&format!("plan={name}"));
        page.send(PlanEditorMsg::Present(Entry::Title(false)));
        let class = page.screens.plan.class.as_ref().expect("a class");
        let last: Vec<_> = class.parts.iter().rev().take(2).map(|(_, part)| *part).collect();
        assert_eq!(last, [Part::Sign, Part::Summary], "{name}");
        assert!(class.open.material.iter().filter(|it| !it.takeaway.is_empty()).count() >= 3, "{name}");
    }
}

#[test]
fn a_class_continues_where_it_stopped_with_its_speaker_window() {
    let mut page = TestPage::open("plan=replication");
    page.send(PlanEditorMsg::Present(Entry::Title(true)));
    (0..30).for_each(|_| page.send(PresentMsg::Advance(TimeMsg::Forward)));
    let cue = page.model.cue_index();
    page.send(PresentMsg::Toggle);
    page.send(PlanEditorMsg::Present(Entry::Bookmark));
    assert_eq!((page.model.cue_index(), page.model.presentation.lecture.notes), (cue, true));
    page.send(PresentMsg::Toggle);
    page.send(PlanEditorMsg::Present(Entry::Step(2)));
    assert!(page.model.presentation.lecture.notes);
}

#[test]
fn f5_continues_what_escape_has_interrupted_and_otherwise_reloads() {
    let f5 =
        |page: &TestPage| page.screens.plan.key_message(Press { key: "F5", ..Press::default() }, &page.model);
    let starts: [(&str, AppMsg); 2] = [
        ("plan=replication", PlanEditorMsg::Present(Entry::Title(false)).into()),
        ("lesson=04-isr", PresentMsg::Toggle.into()),
    ];
    for (link, start) in starts {
        let mut page = TestPage::open(link);
        assert_eq!(f5(&page), None);
        page.send(start);
        for _ in 0..4 {
            let shown = (true, page.model.cue_index(), page.model.place());
            page.send(PresentMsg::Toggle);
            page.send(f5(&page).expect("a shortcut"));
            assert_eq!((page.model.presentation.is_on, page.model.cue_index(), page.model.place()), shown);
            page.send(PresentMsg::Advance(TimeMsg::Forward));
        }
        page.send(PresentMsg::Toggle);
        page.go("lesson=02-election");
        assert_eq!(f5(&page), None);
    }
}

#[test]
fn a_number_key_selects_the_answer_to_a_drill_until_it_is_revealed() {
    let mut page = TestPage::open("plan=replication");
    page.send(PlanEditorMsg::AddDrill("vote-1".parse().expect("a drill")));
    page.send(PlanEditorMsg::Present(Entry::Step(10)));
    let presses = [
        PresentMsg::Vote(1),
        PresentMsg::Vote(2),
        PresentMsg::Advance(TimeMsg::Forward),
        PresentMsg::Vote(1),
    ];
    let chosen = presses.map(|msg| {
        page.send(msg);
        page.screens.plan.class.as_ref()?.poll.as_ref()?.chosen
    });
    assert_eq!(chosen, [Choice::Yes, Choice::No, Choice::No, Choice::No].map(Some));
}

#[test]
fn an_added_drill_is_in_the_address_and_the_remote_steps_through_its_questions() {
    let mut editor = TestPage::open("plan=replication");
    (0..2).for_each(|_| editor.send(PlanEditorMsg::AddDrill("vote-2".parse().expect("a drill"))));
    let mut page = TestPage::open(&editor.model.place().expect("an address").to_string());
    assert_eq!((plan(&page), plan(&page).minutes()), (plan(&editor), 51));
    let shown = |page: &TestPage| {
        let class = page.screens.plan.class.as_ref().expect("a class");
        (class.parts[page.model.cue_index().expect("a cue")].1, class.poll.as_ref().expect("a poll").chosen)
    };
    page.send(PlanEditorMsg::Present(Entry::Step(10)));
    let key = page.screens.plan.open_question(&page.model).expect("a question").question.key;
    page.send(PlanEditorMsg::Choose(key));
    page.send(PlanEditorMsg::Choose((key == Choice::No).into()));
    assert_eq!(shown(&page), (Part::Drill { number: 0, is_revealed: true }, Some(key)));
    page.send(PresentMsg::Advance(TimeMsg::Forward));
    assert!(page.model.activity.consequence().is_some(), "the answer is carried out");
    page.send(RunMsg::Swap);
    (0..4).for_each(|_| page.send(PresentMsg::Advance(TimeMsg::Forward)));
    assert_eq!(shown(&page), (Part::Drill { number: 2, is_revealed: true }, None));
    page.send(PresentMsg::Advance(TimeMsg::Forward));
    assert_eq!(shown(&page).0, Part::Summary);
}

#[test]
fn backspace_and_the_remote_return_from_an_answer_to_the_same_press() {
    let mut page = TestPage::open("plan=replication");
    page.send(PlanEditorMsg::Present(Entry::Title(false)));
    for way_back in [Msg::from(PageMsg::Return), NEXT.into()].iter().cycle().take(6) {
        settle(&mut page, NEXT);
        let before = screen(&page.model);
        page.send(Place::Passage("04-isr".into(), 2).open());
        assert!(!page.model.shows_slide() && !has_headlines(&page.screens.plan, &page.model));
        settle(&mut page, way_back.clone());
        assert_eq!(screen(&page.model), before);
    }
    assert!(has_headlines(&page.screens.plan, &page.model));
}

#[test]
fn a_presented_menu_changes_the_scene_and_closes_with_the_next_press() {
    use crate::run::select::{Ask, Selection, WindowPoint};
    let mut page = TestPage::open("sandbox");
    page.send(PresentMsg::Toggle);
    let partition = Selection::Partition(page.model.session.view().partitions[0].partition);
    for (item, is_close_up) in [("zoom", true), ("zoom-out", false)] {
        page.choose(partition, item);
        assert_eq!(page.model.scene_name().is_some(), is_close_up);
    }
    page.send(PageMsg::Ask(Ask::Menu(partition, WindowPoint::default())));
    page.send(NEXT);
    assert_eq!(page.model.overlay, None);
}

#[test]
fn the_lesson_on_zookeeper_suggests_losing_it() {
    use crate::activities::what_if::{WhatIfMsg, what_if_offers};
    let mut page = TestPage::open("plan=designs");
    page.send(PlanEditorMsg::Present(Entry::Step(1)));
    let first = what_if_offers(&page.model).suggested.remove(0);
    assert_eq!(first.name, "no-zookeeper");
    settle(&mut page, WhatIfMsg::Suppose(Box::new(first)));
    page.send(crate::model::WhyMsg::Toggle);
    page.send(TimeMsg::ToEnd);
    assert!(page.model.shows_form(), "an open Why card does not hide the outcome");
}
