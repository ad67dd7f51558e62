//! Loading and replacing the run.

use crate::activities::lesson::LessonMsg;
use crate::activities::open::OpenMsg;
use crate::address::Place;
use crate::i18n::Lang;
use crate::model::Theme;
use crate::model::run::*;
use crate::model::{ActMsg, Model, Notice};
use kraftscope_core::beats::Subject;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;

#[test]
fn starting_over_keeps_the_scene_if_the_new_cluster_has_it() {
    let partition = |name: &str| {
        let mut model = Model::sample();
        model.send(OpenMsg::Text("brokers 3\ntopic orders partitions 9\n----\nuntil ready\n".into()));
        let scene = Subject::parse(name, &model.session.names()).expect("a scene");
        model.show_scene(scene);
        model.send(RunMsg::Fresh);
        model.subject().show(&model.session.names())
    };
    assert_eq!(partition("partition orders-0"), "partition orders-0");
    assert_eq!(partition("partition orders-8"), "cluster");
}

#[test]
fn a_run_that_depends_on_a_gap_says_so() {
    let mut model = Model::sample();
    let notice = |model: &Model| model.notice().map(|notice| notice.key);
    model.send(OpenMsg::Text(
        "format 4\nrelease 3.5\nlimit brokers log-dirs 2\ntopic orders\n----\nuntil ready\n".into(),
    ));
    assert_eq!(notice(&model), Some("gap.log-dirs"));
    model.send(ActMsg::Line("config orders message.timestamp.after.max.ms 1000".into()));
    assert_eq!(notice(&model), Some("gap.setting"));
    model.send(ActMsg::Line("crash broker-1".into()));
    assert_ne!(notice(&model), Some("gap.setting"));
}

#[test]
fn a_change_of_mode_or_release_that_is_not_simulated_is_refused() {
    let mut model =
        Model::after(OpenMsg::Text("limit brokers log-dirs 2\ntopic orders\n----\nuntil ready\n".into()));
    let cluster = model.session.genesis().clone();
    for change in [RunMsg::Mode(Mode::ZooKeeper), RunMsg::Release(Release::V3_5)] {
        model.send(change);
        assert_eq!(model.notice().map(|notice| (notice.key, notice.bad)), Some(("gap.log-dirs", true)));
        assert_eq!(*model.session.genesis(), cluster);
    }
}

#[test]
fn a_release_without_kraft_switches_to_zookeeper() {
    let mut model = Model::sample();
    model.send(RunMsg::Release(Release::V2_3));
    let genesis = model.session.genesis();
    assert_eq!((genesis.mode, genesis.settings.release), (Mode::ZooKeeper, Release::V2_3));
}

#[test]
fn a_link_that_opens_over_the_users_run_keeps_its_warning() {
    let text = "format 4\nrelease 3.5\nlimit brokers log-dirs 2\n";
    let mut model = Model::reading(text.into(), Lang::English, Theme::Auto).expect("a run");
    model.borrow_instead_of(Some(Model::after(ActMsg::Line("crash broker-1".into())).save().own));
    assert_eq!(model.notice().cloned(), Some(Notice::good("gap.log-dirs", Vec::new()).with_way_back()));
}

#[test]
fn a_file_opens_in_the_activity_that_matches_its_format() {
    let task = "task 1\ntitle Failover\nlevel 1\ngoal leader orders-0 = broker-2\npar 1\ncontrollers 1\n\
        brokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n----\nuntil ready\n";
    let mut model = Model::sample();
    model.send(OpenMsg::Text(task.into()));
    assert!(matches!(model.place(), Some(Place::Task(_))));
    let link = "https://example.org/kafka/#lesson=03-leader-\r\ndies&card=2\r\n";
    model.send(OpenMsg::Text(link.into()));
    assert_eq!(model.place(), Some(Place::Lesson("03-leader-dies".into(), Some(2))));
    model.send(OpenMsg::Text("https://example.org/\n".into()));
    assert!(model.refusal().is_some() && model.place().is_some());
}

#[test]
fn a_run_from_a_link_offers_a_way_back_to_the_users_run() {
    let mut model = Model::sample();
    let own = model.session.history().digest();
    let mut other = Model::reading("seed 9\n".into(), Lang::English, Theme::Auto).expect("a run");
    other.borrow_instead_of(Some(model.save().own));
    assert!(other.has_previous());
    // A lesson in between changes nothing.
    other.send(LessonMsg::Open("01".into()));
    other.send(LessonMsg::Open(String::new()));
    other.send(RunMsg::Swap);
    assert_eq!(other.session.history().digest(), own);
    model.send(RunMsg::Swap);
    assert_eq!(model.session.history().digest(), own, "there is no previous run");
}
