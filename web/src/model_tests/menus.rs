//! What the items of a menu do in an activity.

use crate::activities::compare::findings::Role;
use crate::activities::compare::problems::problems;
use crate::activities::compare::{CompareMsg, VariantRun};
use crate::activities::lesson::LessonMsg;
use crate::activities::lesson::stops::{self, Stop};
use crate::activities::open::OpenMsg;
use crate::activities::what_if::what_if_title;
use crate::i18n::Lang;
use crate::input::menu;
use crate::model::{Model, PageMsg, PresentMsg, RunMsg, TimeMsg};
use crate::run::select::{Ask, Selection, WindowPoint};
use kraftscope_core::beats::Kind;
use kraftscope_core::id::PacketId;
use kraftscope_core::mode::Mode;

#[test]
fn a_fault_from_the_menu_hits_the_same_role_in_every_mode() {
    for mode in Mode::ALL {
        let mut model = Model::after(RunMsg::Mode(mode));
        let faults = menu::faults(&model);
        model.send(faults.iter().find(|item| item.name == "crash-leader").expect("an item").msg());
        model.send(CompareMsg::Toggle);
        model.send(CompareMsg::Mode(Mode::KafkaRaft));
        for model in [&Model::after(OpenMsg::Text(model.text())), &model] {
            let compare = model.activity.comparison().expect("a comparison is open");
            assert_eq!(problems(compare, Lang::English), [""; 0], "{}", model.text());
            let hits_leader = |run: &&VariantRun| {
                let roles = Vec::from_iter(run.findings.targets.iter().map(|victim| victim.role));
                matches!(roles[..], [Role::Leader | Role::ControllerAndLeader])
            };
            assert_eq!(compare.runs.iter().filter(hits_leader).count(), 3, "{}", model.text());
        }
    }
}

/// Everything that a what-if must leave as it was.
fn state(model: &Model) -> impl PartialEq + use<> {
    let run = (model.session.history().digest(), model.position(), model.playback.end());
    let picture = (model.subject(), model.reel.shot().cloned());
    (run, picture, stops::stop(model), model.presentation.lecture.clone(), model.activity.lesson().cloned())
}

#[test]
fn a_student_can_lose_the_message_of_an_arrow() {
    let first_arrow = Selection::Flight(PacketId(1 << 63));
    let mut model = Model::after(LessonMsg::Open("03-leader-dies".into()));
    model.send(PresentMsg::Toggle);
    while model.reel.shot().is_none_or(|shot| shot.beat.kind != Kind::Append) {
        assert_ne!(stops::stop(&model), Some(Stop::Summary), "the lesson has no append");
        model.send(PresentMsg::Advance(TimeMsg::Forward));
        model.complete_step();
    }
    model.send(PresentMsg::Toggle);
    let before = state(&model);
    model.send(PageMsg::Ask(Ask::Click(first_arrow, WindowPoint::default())));
    let items = menu::of_message(&model.message_card().expect("a message").packet, &model);
    model.send(items[0].msg());
    assert!(what_if_title(&model, model.activity.what_if().expect("a what-if")).ends_with("is lost?"));
    model.send(PageMsg::Return);
    assert!(state(&model) == before);
}
