//! A drawing as a run, as the start of a lesson, and as a step of a plan.

use super::Command;
use super::drafts::Kind;
use super::editor::EditorMsg;
use super::plan::{Entry, PickerMsg, PlanEditorMsg, Source};
use super::test_page::TestPage;
use crate::activities::lesson::LessonMsg;
use crate::activities::open::OpenMsg;
use crate::address::Place;
use crate::i18n::Lang;
use crate::model::{ActMsg, Model, PresentMsg, Theme, TimeMsg};
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;

const PARTITION: &str = "partition\n1 1 3 3  leader\n1 1 3\n1 1 2    out\n";
const RAFT: &str = "raft\n1 2 4 down\n1 2\n1 2\n1\n1 3\n";

fn open_run(text: &str) -> Model {
    let mut model = Model::sample();
    model.send(OpenMsg::Text(kraftscope_whiteboard::lesson::solve(text).expect("a history").scenario));
    model
}

#[track_caller]
fn assert_at_drawing(model: &Model) {
    assert_eq!(model.session.drawn_start().map(|start| start.event), Some(model.session.event()));
    assert_eq!(model.scene_name().as_deref(), Some("partition:orders-0"));
    assert!(!model.playback.is_playing() && model.caption().is_none());
    assert!(model.session.latest_notable(model.subject()).is_none());
}

#[test]
fn a_file_a_link_and_a_reload_open_at_the_drawn_state_without_a_notice() {
    for text in [PARTITION, RAFT] {
        let file = open_run(text);
        let link = TestPage::open(&Place::Run(file.text()).to_string()).model;
        let mut reloaded = Model::reading(file.text(), Lang::English, Theme::Auto).expect("a run");
        reloaded.restore_view(None);
        for model in [file, link, reloaded] {
            assert_at_drawing(&model);
            assert_eq!((model.notice().map(|notice| notice.key), model.session.action_count()), (None, 0));
        }
    }
}

#[test]
fn neither_going_back_nor_undo_enters_the_preparation() {
    let mut model = open_run(PARTITION);
    for back in [TimeMsg::Back, TimeMsg::ToStart, TimeMsg::SeekTime(Time::ZERO)] {
        model.send(TimeMsg::Forward);
        model.complete_step();
        assert!(model.caption().is_some());
        model.send(back.clone());
        model.send(back);
        assert_at_drawing(&model);
    }
    model.send(ActMsg::Line("crash broker-1".into()));
    model.send(ActMsg::Undo);
    model.send(ActMsg::Undo);
    assert_at_drawing(&model);
}

#[test]
fn the_next_beat_after_an_event_of_the_preparation_starts_at_the_drawn_state() {
    let mut model = open_run(RAFT);
    model.send(TimeMsg::Seek(StepId(50)));
    model.send(TimeMsg::Forward);
    model.complete_step();
    assert_eq!(model.reel.shot().map(|shot| shot.beat.from), model.session.drawn_start());
}

#[test]
fn the_editor_previews_a_drawing_and_selects_the_line_of_an_error() {
    let mut page = TestPage::open("teach");
    page.send(EditorMsg::Drawing(PARTITION.into()));
    assert_at_drawing(&page.model);
    let text = Kind::Lesson.drafts().pop().expect("a draft");
    assert!(text.contains(&format!("```drawing\n{PARTITION}```")), "{text}");

    let mut student = TestPage::open(&format!("{}&card=2", Place::Run(text.clone())));
    assert_at_drawing(&student.model);
    student.send(LessonMsg::Run);
    student.send(LessonMsg::Skip);
    assert!(student.model.session.holds("leader orders-0 = broker-2"));

    let broken = text.replacen("2    out", "2 away", 1);
    page.send(EditorMsg::Type(broken.clone()));
    page.send(EditorMsg::Play);
    let selected = page.commands.iter().rev().find_map(|command| match command {
        Command::Select(_, from, to) => broken.get(*from..*to),
        _ => None,
    });
    assert_eq!(selected, Some("1 1 2 away"));
}

#[test]
fn drawings_are_in_a_plans_link_and_the_remote_presents_them() {
    let mut editor = TestPage::open("teach");
    editor.send(PlanEditorMsg::AddDrawing(PARTITION.into()));
    editor.send(PickerMsg::Title("Figure 8".into()));
    editor.send(PickerMsg::Link("https://kafka.example/#whiteboard=raft-figure-8".into()));
    editor.send(PickerMsg::Add(Source::Link));
    let mut page = TestPage::open(&editor.model.place().expect("an address").to_string());
    page.send(PlanEditorMsg::Present(Entry::Step(12)));
    assert_at_drawing(&page.model);
    let reaches_second = (0..100).any(|_| {
        page.send(PresentMsg::Advance(TimeMsg::Forward));
        page.model.complete_step();
        page.model.activity.lesson().is_some_and(|state| state.lesson.title == "Figure 8")
    });
    assert!(reaches_second);
    assert_at_drawing(&page.model);
}
