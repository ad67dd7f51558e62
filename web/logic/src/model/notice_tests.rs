//! How long notices stay, and where they are shown.

use super::{ActMsg, Model, Notice, Overlay, PageMsg, PresentMsg, RunMsg, TimeMsg};

fn outlasts_a_minute(notice: Notice) -> bool {
    let mut model = Model::sample();
    model.notify(notice);
    for _ in 0..600 {
        model.fade(100.0);
    }
    model.notice.is_some()
}

#[test]
fn only_errors_and_buttons_that_are_nowhere_else_stay() {
    let loaded = || Notice::good("notice.loaded", Vec::new());
    assert!(outlasts_a_minute(Notice::refusal("no such broker".into())));
    assert!(outlasts_a_minute(loaded().with_button("notice.stopped.on", ActMsg::Line("run 1s".into()))));
    assert!(!outlasts_a_minute(loaded()));
    assert!(!outlasts_a_minute(loaded().with_way_back()));
    assert!(!outlasts_a_minute(loaded().with_button("notice.undo", ActMsg::Undo)));
}

#[test]
fn the_next_step_of_a_presentation_clears_an_error() {
    let mut model = Model::sample();
    model.send(PresentMsg::Toggle);
    model.notify(Notice::refusal("no such broker".into()));
    model.send(PresentMsg::Advance(TimeMsg::Forward));
    assert_eq!(model.refusal(), None);
}

#[test]
fn a_dialog_shows_only_the_errors_that_were_raised_while_it_was_open() {
    let places = |model: &Model| (model.dialog_error().is_some(), model.page_notice().is_some());
    let mut model = Model::sample();
    model.send(RunMsg::Foreign);
    model.send(PageMsg::Open(Overlay::Share(None)));
    assert_eq!(places(&model), (false, true));
    model.send(RunMsg::Foreign);
    assert_eq!(places(&model), (true, false));
    model.send(PageMsg::Close);
    assert_eq!(places(&model), (false, true));
}
