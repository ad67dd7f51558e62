//! The branches of a run: their names, their number, and what a reload keeps of them.

use crate::i18n::Lang;
use crate::input::menu;
use crate::model::{ActMsg, Model, RunMsg, Theme, TimeMsg};
use crate::run::session::{MAX_BRANCHES, SessionExtras};
use kraftscope_core::mode::Mode;
use kraftscope_core::time::{Span, Time};

fn play(model: &mut Model, lines: &[&str]) {
    for line in lines {
        model.send(ActMsg::Line((*line).into()));
        model.work(|| true);
        assert_eq!(model.refusal(), None, "{line}");
    }
}

fn choose_fault(model: &mut Model, name: &str) {
    let item = menu::faults(model).into_iter().find(|item| item.name == name).expect(name);
    model.send(item.msg());
}

fn switch(model: &mut Model, number: u32) {
    model.send(ActMsg::Switch(number));
    model.work(|| true);
}

fn names(model: &Model) -> Vec<String> {
    model.session.branches(Lang::English).into_iter().map(|branch| branch.name).collect()
}

fn restored(text: String, json: &str) -> Model {
    let mut model = Model::reading(text, Lang::English, Theme::Auto).expect("a run");
    model.work(|| true);
    model.session.restore_extras(serde_json::from_str(json).expect("extras"));
    model
}

fn reloaded(model: &Model) -> Model {
    restored(model.session.text(), &serde_json::to_string(&model.session.extras()).expect("JSON"))
}

/// Broker 1 crashes and restarts in the first branch. In the second, broker 2 is paused before that.
fn branched() -> Model {
    let mut model = Model::sample();
    play(&mut model, &["seek 16s", "crash broker-1", "run 4s", "start broker-1", "run 3s"]);
    play(&mut model, &["seek 15s", "pause broker-2", "run 1s"]);
    model
}

#[test]
fn a_branch_is_named_by_what_was_done_in_it() {
    assert_eq!(
        names(&branched()),
        ["Broker 1 crashes at 16.000 s → Broker 1 starts at 20.000 s", "Broker 2 freezes at 15.000 s"]
    );
}

#[test]
fn branches_that_end_alike_are_named_by_where_they_differ() {
    let mut model = Model::sample();
    let lines = ["seek 15s", "crash broker-1", "run 1s", "crash broker-2", "run 1s", "crash broker-3"];
    play(&mut model, &lines);
    model.send(ActMsg::Move(0, Time::ZERO + Span::millis(15_500)));
    let name = |time| format!("Broker 1 crashes at {time} → Broker 2 crashes at 16.000 s → …");
    assert_eq!(names(&model), ["15.000 s", "15.500 s"].map(name));
}

#[test]
fn a_reload_keeps_every_branch_with_its_name_and_its_events() {
    let mut model = branched();
    let mut loaded = reloaded(&model);
    for number in [0, 1, 0] {
        assert_eq!(loaded.session.branches(Lang::English), model.session.branches(Lang::English));
        assert_eq!(loaded.session.extras(), model.session.extras());
        switch(&mut model, number);
        switch(&mut loaded, number);
        assert_eq!(loaded.session.text(), model.session.text());
        assert_eq!(loaded.session.history().digest(), model.session.history().digest());
    }
}

#[test]
fn a_stored_branch_keeps_its_own_topics_and_its_lost_messages() {
    let mut model = Model::steady();
    choose_fault(&mut model, "lose-ack");
    play(&mut model, &["create-topic audit 1 3", "run 2s", "send producer-1 audit-0", "run 1s"]);
    let digest = model.session.history().digest();
    model.send(TimeMsg::ToStart);
    assert_eq!(reloaded(&model).session.interventions(), model.session.interventions());
    play(&mut model, &["run 2s", "pause broker-2"]);
    let mut loaded = reloaded(&model);
    assert_eq!(names(&loaded), names(&model));
    switch(&mut loaded, 0);
    assert_eq!(loaded.session.history().digest(), digest);
}

#[test]
fn stopping_the_replay_of_a_branch_changes_nothing() {
    let mut model = reloaded(&branched());
    let before = (model.session.text(), model.session.extras());
    model.sync_slices = 0;
    model.send(ActMsg::Switch(0));
    assert_eq!(model.progress().map(|progress| progress.key), Some("busy.branch"));
    model.send(RunMsg::Stop);
    assert_eq!((model.session.text(), model.session.extras()), before);
}

#[test]
fn a_reload_keeps_the_future_after_the_cursor() {
    let mut model = Model::sample();
    play(&mut model, &["crash broker-1", "run 20s", "seek 15s"]);
    let loaded = reloaded(&model);
    assert_eq!((loaded.session.now(), loaded.session.end()), (model.session.now(), model.session.end()));
    assert_eq!(loaded.session.marks(), model.session.marks());
}

#[test]
fn a_reload_keeps_which_interventions_were_one_action() {
    let mut model = Model::sample();
    play(&mut model, &["crash broker-2", "crash broker-3"]);
    let mut loaded = reloaded(&model);
    assert_eq!(loaded.session.action_count(), 2);
    loaded.send(ActMsg::Undo);
    assert_eq!(loaded.session.shown_interventions().len(), 1);
}

#[test]
fn a_reload_and_another_branch_keep_a_fault_that_was_chosen_by_role() {
    let mut model = Model::steady();
    choose_fault(&mut model, "crash-controller");
    model.send(ActMsg::Undo);
    let mut loaded = reloaded(&model);
    switch(&mut loaded, 0);
    let mut loaded = reloaded(&loaded);
    loaded.send(RunMsg::Mode(Mode::ZooKeeper));
    loaded.work(|| true);
    assert_eq!(loaded.notice().map(|notice| notice.key), Some("notice.mode.roles"));
}

#[test]
fn damaged_extras_leave_the_run_usable() {
    let text = branched().session.text();
    let damaged = r#"{"current": 9, "grouping": {"count": 2, "actions": [[7, 1], [1, 900]]},
        "branches": [{"shared": 99, "lines": ["@17s fly", "run 900h", "@18s crash broker-9"], "end": [19000000, 0]}, {}]}"#;
    let mut model = restored(text.clone(), damaged);
    assert_eq!((model.session.text(), names(&model).len()), (text, 3));
    switch(&mut model, 0);
    assert_eq!(model.notice().map(|notice| notice.key), Some("notice.unplayed"));
    model.session.restore_extras(SessionExtras::default());
    assert_eq!(model.session.branch_count(), 1);
}

#[test]
fn undo_leaves_one_branch_and_its_notice_leads_there() {
    let mut model = branched();
    choose_fault(&mut model, "cut-follower");
    play(&mut model, &["run 1s"]);
    let done = model.session.interventions().to_vec();
    model.send(ActMsg::Undo);
    assert_eq!(model.session.branch_count(), 3);
    let (_, back) = model.notice().and_then(|notice| notice.back.clone()).expect("a button");
    model.send(*back);
    assert_eq!(model.session.interventions(), done);
}

#[test]
fn undoing_several_actions_leaves_one_branch() {
    let mut model = Model::sample();
    play(&mut model, &["crash broker-2", "run 1s", "crash broker-3", "run 1s"]);
    model.send(ActMsg::Undo);
    model.send(ActMsg::Undo);
    assert_eq!(names(&model)[1..], ["No actions"]);
}

#[test]
fn the_oldest_branch_makes_room_with_a_notice_that_names_it() {
    let mut model = Model::sample();
    for tenth in 0..MAX_BRANCHES {
        play(&mut model, &[&format!("seek {}ms", 15_000 + tenth * 100), "crash broker-1"]);
        model.send(ActMsg::Undo);
    }
    let notice = model.notice().expect("a notice");
    assert_eq!(
        (notice.key, notice.args[1].1.as_str()),
        ("notice.branch-dropped", "Broker 1 crashes at 15.000 s")
    );
    let loaded = reloaded(&model);
    assert_eq!((loaded.session.branch_count(), loaded.session.dropped_branch_count()), (MAX_BRANCHES, 1));
}

#[test]
fn a_lost_acknowledgement_is_lost_again_in_another_mode_and_with_another_seed() {
    for mut model in [Model::sample(), Model::steady()] {
        choose_fault(&mut model, "lose-ack");
        model.send(TimeMsg::ToEnd);
        play(&mut model, &["run 1s"]);
        let modes = [Mode::ZooKeeper, Mode::KafkaRaft, Mode::KRaft].map(RunMsg::Mode);
        for change in [RunMsg::Reseed].into_iter().chain(modes) {
            model.send(change.clone());
            model.work(|| true);
            let text = model.session.text();
            let lost = text.lines().filter(|line| line.contains(" drop Produce response "));
            assert_eq!(lost.count(), 1, "{change:?}: {text}");
            assert_eq!(model.session.branch_count(), 1);
            play(&mut model, &["run 2s"]);
        }
    }
}
