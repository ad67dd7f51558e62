//! A node's point of view.

use crate::i18n::Lang;
use crate::input::menu;
use crate::model::Model;
use crate::model::viewpoint::*;
use crate::model::{PageMsg, Theme};
use crate::run::select::Selection;
use crate::run::session::Session;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::belief::Aspect;

fn cut_off_leader_as(node: NodeId) -> Model {
    let text = "controllers 3\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n\
                producer topics orders interval 2000ms\n----\nuntil ready\nrun 3s\nisolate broker-1\nrun 12s";
    let mut model = Model::new(Session::load(text).unwrap(), Lang::English, Theme::ALL[0]);
    let items = menu::of(Selection::Node(node), &model).first;
    model.update(items.iter().find(|item| item.name == "see-as").unwrap().msg());
    model
}

fn has_wrong_leader(model: &Model) -> bool {
    model.differences().iter().any(|difference| difference.aspect == Aspect::Leader)
}

#[test]
fn the_search_stops_at_the_event_that_corrects_the_producer() {
    let mut model = cut_off_leader_as(NodeId::producer(1));
    model.sync_slices = 1;
    model.update(ViewpointMsg::FindOut.into());
    assert_eq!(model.progress().unwrap().key, "belief.busy");
    model.work(|| true);
    assert!(matches!(model.discovery(), Some(Discovery::Found(..))));
    assert!(!has_wrong_leader(&model));
    model.session.back();
    assert!(has_wrong_leader(&model));
    assert_eq!(model.discovery(), None);
}

#[test]
fn a_cut_off_leader_finds_out_only_after_the_repair() {
    let broker = NodeId::broker(1);
    let mut model = cut_off_leader_as(broker);
    let run = model.session.text();
    model.update(ViewpointMsg::FindOut.into());
    assert!(matches!(model.discovery(), Some(Discovery::Never(_))));
    assert_eq!(model.session.text(), run);
    assert_eq!(model.remedy(broker), Some(Action::Rejoin(broker)));
    model.update(ViewpointMsg::Repair(Action::Rejoin(broker)).into());
    assert!(!has_wrong_leader(&model));
}

#[test]
fn escape_leaves_the_point_of_view_before_the_scene() {
    let mut model = cut_off_leader_as(NodeId::controller(1));
    model.show_scene(Subject::Quorum);
    model.update(PageMsg::Close.into());
    assert_eq!(model.viewpoint, None);
    assert_eq!(model.subject(), Subject::Quorum);
}

#[test]
fn nothing_is_shown_while_the_page_may_not_explain() {
    let mut model = cut_off_leader_as(NodeId::broker(1));
    model.welcome = true;
    assert_eq!(model.shown_viewpoint(), None);
    assert_eq!(model.differences(), []);
}
