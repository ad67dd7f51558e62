//! Every activity is entered from every other and left again.

use crate::activities::challenge::ChallengeMsg;
use crate::activities::claim::ClaimMsg;
use crate::activities::compare::CompareMsg;
use crate::activities::drawn::{DrawnMsg, DrawnState};
use crate::activities::exercise::ExerciseMsg;
use crate::activities::lesson::LessonMsg;
use crate::activities::live::{self, LiveMsg};
use crate::activities::open::OpenMsg;
use crate::address::{Continuation, Place};
use crate::i18n::Lang;
use crate::model::activity::OpenActivity;
use crate::model::{ActMsg, Model, PageMsg, RunMsg, TimeMsg};
use kraftscope_core::history::seal;
use kraftscope_core::time::Span;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Sandbox,
    Live,
    Lesson,
    Challenge,
    Incident,
    Lab,
    Claim,
    Compare,
    Home,
    WhatIf,
}

const ENTERED: [Kind; 7] =
    [Kind::Lesson, Kind::Challenge, Kind::Incident, Kind::Lab, Kind::Claim, Kind::Compare, Kind::Home];

const CONSEQUENCE: &str = "# consequence 1: acknowledged-loss broker-2 0 0ms\nformat 3\ncontrollers 1\n\
    topic orders replicas 3\n----\n@5s what-if controller-1 leader orders-0 nobody\nseek 6s\n";

fn kind(model: &Model) -> Kind {
    match &model.activity {
        OpenActivity::Sandbox(_) => Kind::Sandbox,
        OpenActivity::Home(_) => Kind::Home,
        OpenActivity::Live(_) => Kind::Live,
        OpenActivity::Lesson(_) => Kind::Lesson,
        OpenActivity::Challenge(_) => Kind::Challenge,
        OpenActivity::Exercise(exercise) if exercise.is_lab() => Kind::Lab,
        OpenActivity::Exercise(_) => Kind::Incident,
        OpenActivity::Claim(_) => Kind::Claim,
        OpenActivity::Comparison(_) => Kind::Compare,
        OpenActivity::Consequence(_) => Kind::WhatIf,
        it => panic!("{it:?} was not entered"),
    }
}

/// A page with a run of the user's own.
fn page(bottom: Kind) -> Model {
    let mut model = Model::sample();
    if bottom == Kind::Live {
        live::wait_for_cluster(&mut model);
        model.send(LiveMsg::Began("brokers 3\n".into(), "127.0.0.1:9092".into()));
    } else {
        model.send(ActMsg::Line("crash broker-2".into()));
    }
    model
}

fn enter(model: &mut Model, next: Kind) {
    match next {
        Kind::Lesson => model.send(LessonMsg::Open("03-leader-dies".into())),
        Kind::Challenge => model.send(ChallengeMsg::Open("02-another-leader".into())),
        Kind::Incident | Kind::Lab => {
            model.send(ExerciseMsg::Open(if next == Kind::Lab {
                Place::Lab("1".into(), None)
            } else {
                Place::Incident("1".into(), None)
            }));
            model.send(ExerciseMsg::Reveal("brokers 3\n----\nuntil ready\n".into()));
        }
        Kind::Claim => model.send(ClaimMsg::Open("05-stale-reads".into())),
        Kind::Home => model.send(PageMsg::Home),
        Kind::WhatIf => model.send(OpenMsg::Text(seal(CONSEQUENCE.to_owned()))),
        Kind::Compare if kind(model) == Kind::Compare => model.send(CompareMsg::Kind("set".into())),
        Kind::Compare => model.send(CompareMsg::Toggle),
        Kind::Sandbox | Kind::Live => unreachable!("the page opens on one of these"),
    }
    assert_eq!(kind(model), next);
}

fn leave(model: &mut Model) {
    match kind(model) {
        Kind::Lesson => model.send(LessonMsg::Open(String::new())),
        Kind::Challenge => model.send(ChallengeMsg::Leave),
        Kind::Incident | Kind::Lab | Kind::Home => model.send(PageMsg::Sandbox),
        Kind::Claim => model.send(ClaimMsg::Open(String::new())),
        Kind::Compare => model.send(CompareMsg::Close),
        Kind::WhatIf => model.send(RunMsg::Swap),
        Kind::Sandbox | Kind::Live => unreachable!("no activity is suspended"),
    }
}

/// The state that must be unchanged when an activity resumes.
fn state(model: &Model) -> impl PartialEq + std::fmt::Debug + use<> {
    let panels = (model.panels.right_open, model.panels.dock_open);
    (kind(model), model.place(), model.session.history().digest(), model.activity.save(model), panels)
}

#[test]
fn every_activity_is_entered_from_every_other_and_left_again() {
    for bottom in [Kind::Sandbox, Kind::Live] {
        for (first, second) in ENTERED.into_iter().flat_map(|first| ENTERED.map(|second| (first, second))) {
            let mut model = page(bottom);
            let own = state(&model);
            let own_text = model.text();
            enter(&mut model, first);
            let between = state(&model);
            enter(&mut model, second);
            assert_eq!(model.own_text().as_deref(), Some(&*own_text), "{bottom:?}, {first:?}, {second:?}");
            assert_eq!(model.is_live(), bottom == Kind::Live);
            leave(&mut model);
            let is_replaced = (first == Kind::Compare) == (second == Kind::Compare);
            if !is_replaced {
                assert_eq!(state(&model), between, "{bottom:?}, {first:?}, {second:?}");
                leave(&mut model);
            }
            assert_eq!(state(&model), own, "{bottom:?}, {first:?}, {second:?}");
            assert_eq!(model.own_text(), None);
        }
    }
}

#[test]
fn the_run_of_a_drawing_is_entered_from_any_activity_and_keeps_the_users_run() {
    let drawn = DrawnState { address: "lagging-followers".into(), continuation: Continuation::Start };
    for other in ENTERED {
        let mut model = page(Kind::Sandbox);
        let own_text = model.text();
        enter(&mut model, other);
        model.send(DrawnMsg::Open(drawn.clone(), "brokers 3\n----\nuntil ready\n".into()));
        assert_eq!(model.activity.drawn(), Some(&drawn), "{other:?}");
        enter(&mut model, Kind::Lesson);
        assert_eq!(model.own_text().as_deref(), Some(&*own_text), "{other:?}");
    }
}

#[test]
fn a_consequence_returns_to_any_activity_and_gives_way_to_any() {
    for other in ENTERED {
        let mut model = page(Kind::Sandbox);
        let own_text = model.text();
        enter(&mut model, other);
        let before = state(&model);
        enter(&mut model, Kind::WhatIf);
        leave(&mut model);
        assert_eq!(state(&model), before, "{other:?}");
        enter(&mut model, Kind::WhatIf);
        // A recording cannot be compared.
        enter(&mut model, if other == Kind::Compare { Kind::Lesson } else { other });
        assert_eq!(model.own_text().as_deref(), Some(&*own_text), "{other:?}");
    }
}

#[test]
fn the_stack_does_not_grow_when_activities_alternate() {
    let mut model = page(Kind::Sandbox);
    for next in [Kind::Compare, Kind::Lesson, Kind::Compare, Kind::Claim, Kind::Compare, Kind::Challenge] {
        enter(&mut model, next);
    }
    assert_eq!(model.stack().skip(1).count(), 2, "the sandbox and the first comparison");
}

#[test]
fn a_challenge_is_not_solved_in_a_comparison() {
    let mut model = page(Kind::Sandbox);
    enter(&mut model, Kind::Challenge);
    enter(&mut model, Kind::Compare);
    model.send(ActMsg::Line("crash broker-1".into()));
    model.send(TimeMsg::SeekTime(model.session.now() + Span::secs(60)));
    assert_eq!((model.judge(), model.place()), (None, None));
    leave(&mut model);
    let challenge = model.activity.challenge().expect("the challenge continues");
    assert_eq!((challenge.solved, challenge.actions), (None, 0));
}

#[test]
fn restarting_a_challenge_keeps_the_users_run() {
    let mut model = page(Kind::Sandbox);
    let own = state(&model);
    enter(&mut model, Kind::Challenge);
    model.send(ChallengeMsg::Again);
    leave(&mut model);
    assert_eq!(state(&model), own);
}

#[test]
fn a_suspended_lesson_continues_in_the_language_of_the_page() {
    let mut model = page(Kind::Sandbox);
    enter(&mut model, Kind::Lesson);
    let english = model.title();
    enter(&mut model, Kind::Compare);
    model.send(PageMsg::SetLang(Lang::Chinese));
    leave(&mut model);
    assert!(kind(&model) == Kind::Lesson && model.title() != english && !model.title().is_ascii());
}

#[test]
fn a_new_run_ends_every_activity_and_the_users_run_stays_stored() {
    for next in ENTERED {
        let mut model = page(Kind::Sandbox);
        let own = model.text();
        enter(&mut model, next);
        model.send(RunMsg::Fresh);
        assert_eq!(
            (kind(&model), model.save().shelf.own.map(|it| it.run)),
            (Kind::Sandbox, Some(own)),
            "{next:?}"
        );
    }
}
