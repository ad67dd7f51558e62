//! The textbook experiments under steady traffic, with only the items that a menu starts with; and what menus leave out.

use super::{faults, of, setting};
use crate::activities::challenge::ChallengeMsg;
use crate::activities::lesson::LessonMsg;
use crate::model::{ActMsg, Model};
use crate::run::select::Selection;
use crate::run::session::Session;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::world::action::Action;
use kraftscope_scenes::controls::Setting;

const PRODUCER: NodeId = NodeId::producer(1);

/// Chooses an item of a node's menu, or else of *Break something*, and runs until the condition holds.
#[track_caller]
fn choose(model: &mut Model, node: impl Into<Option<NodeId>>, name: &str, condition: &str) {
    let items = node.into().map_or_else(|| faults(model), |node| of(Selection::Node(node), model).first);
    model.send(items.iter().find(|item| item.name == name).expect(name).msg());
    assert_eq!(model.refusal(), None, "{name}");
    assert_eq!(model.session.until(condition, 20_000), Ok(true), "{condition}");
    model.follow();
}

fn set(model: &mut Model, setting: Setting, label: &str) {
    assert!(setting::changeable(model).contains(&setting));
    let value = setting::values(setting, model).into_iter().find(|value| value.label == label);
    model.send(value.and_then(|value| value.item).expect(label).msg());
}

fn names(model: &Model, node: NodeId) -> Vec<&'static str> {
    let menu = of(Selection::Node(node), model);
    menu.first.iter().chain(&menu.rest).map(|item| item.name).collect()
}

#[test]
fn a_record_with_acks_1_is_lost_in_three_choices() {
    let mut model = Model::steady();
    set(&mut model, Setting::Acks(PRODUCER), "acks=1");
    choose(&mut model, NodeId::broker(1), "cut-followers", "acked >= 13");
    assert!(model.notice().is_some_and(|notice| notice.args[0].1.contains("2 and 3")));
    choose(&mut model, NodeId::broker(1), "crash", "lost >= 1");
}

#[test]
fn writes_are_refused_below_the_minimum_that_the_picture_sets() {
    let mut model = Model::steady();
    set(&mut model, Setting::MinIsr(TopicPartition::default()), "min.insync.replicas=3");
    choose(&mut model, NodeId::broker(3), "crash", "isr orders-0 = 1,2");
    model.send(ActMsg::Line("run 1s".into()));
    assert!(!model.session.view().partitions[0].accepts_acks_all);
}

#[test]
fn a_slow_follower_leaves_the_isr_and_rejoins_it() {
    for (node, repair) in [(Some(NodeId::broker(2)), "unslow"), (None, "heal-network")] {
        let mut model = Model::steady();
        choose(&mut model, None, "slow-follower", "isr orders-0 = 1,3 and unfenced broker-2");
        choose(&mut model, node, repair, "isr orders-0 = 1,2,3");
    }
}

#[test]
fn a_broker_offers_the_election_that_it_would_win() {
    let mut model = Model::steady();
    let [first, second, third] = [1, 2, 3].map(NodeId::broker);
    assert!(!names(&model, first).iter().any(|name| name.starts_with("elect")));
    choose(&mut model, first, "crash", "leader orders-0 = broker-2");
    choose(&mut model, first, "start", "isr orders-0 has broker-1");
    choose(&mut model, first, "elect", "leads broker-1 orders-0");
    choose(&mut model, third, "cut-leader", "isr orders-0 lacks broker-3");
    choose(&mut model, second, "crash", "fenced broker-2");
    choose(&mut model, first, "crash", "leader orders-0 = none");
    choose(&mut model, third, "elect-unclean", "leader orders-0 = broker-3");
}

#[test]
fn the_quorum_is_lost_and_restored() {
    let mut model = Model::steady();
    choose(&mut model, None, "lose-quorum", "controller = none and time > 60s");
    choose(&mut model, None, "start-all", "controller exists");
}

/// Source: KIP-98.
#[test]
fn a_lost_acknowledgement_makes_a_duplicate_only_without_idempotence() {
    let mut model = Model::steady();
    for (name, has_duplicate) in [("idempotence-off", true), ("idempotence-on", false)] {
        choose(&mut model, PRODUCER, name, "ready");
        choose(&mut model, PRODUCER, "lose-ack", "acked >= 35");
        let view = model.session.view();
        assert_eq!(
            view.partitions[0].copies[0].log.end.0 > u64::from(view.producers[0].acknowledged),
            has_duplicate
        );
    }
}

#[test]
fn an_added_consumer_takes_a_partition_from_the_first_and_changes_nothing_else() {
    let mut model = Model::steady();
    set(&mut model, Setting::Acks(PRODUCER), "acks=1");
    model.send(ActMsg::Line("add-partitions orders 2".into()));
    model.send(ActMsg::Line("run 1s".into()));
    let owned =
        |model: &Model| model.session.view().consumers[0].membership.as_ref().map(|it| it.owned.len());
    choose(&mut model, NodeId::consumer(1), "add-consumer", "running consumer-2");
    assert_eq!(owned(&model), Some(2));
    model.send(ActMsg::Line("run 15s".into()));
    assert_eq!(owned(&model), Some(1));
    choose(&mut model, NodeId::consumer(1), "add-consumer", "running consumer-3");
    let genesis = model.session.genesis();
    assert_eq!((genesis.topics[0].partitions, genesis.producers[0].keys), (2, 0));
    assert_eq!(genesis.producers[0].acks, Some(kraftscope_core::config::Acks::One));
}

#[test]
fn the_start_of_an_added_consumer_is_the_only_action_even_after_a_reload() {
    let mut model = Model::steady();
    choose(&mut model, NodeId::consumer(1), "add-consumer", "running consumer-2");
    let reloaded = Session::load(&model.text()).expect("a run");
    for session in [&model.session, &reloaded] {
        let actions: Vec<Action> = session.shown_interventions().iter().map(|done| done.action).collect();
        assert_eq!(actions, [Action::Start(NodeId::consumer(2))]);
    }
}

#[test]
fn a_menu_has_only_what_fits_its_node() {
    let mut model = Model::steady();
    let menu = of(Selection::Node(PRODUCER), &model);
    for label in menu.first.iter().chain(&menu.rest).map(|item| menu.label(item, model.lang)) {
        assert!(
            !["page cache", "clients", "producer 1:"].iter().any(|words| label.contains(words)),
            "{label}"
        );
    }
    model.send(ActMsg::Line("shutdown broker-1".into()));
    let offered = names(&model, NodeId::broker(1));
    assert!(
        offered.contains(&"crash") && !offered.contains(&"shutdown") && !offered.contains(&"delete-topic")
    );
}

#[test]
fn a_task_offers_no_forbidden_or_unrelated_action_and_does_not_lead_with_its_answer() {
    let model = Model::after(ChallengeMsg::Open("18-even-with-acks-all".into()));
    assert_eq!(
        setting::changeable(&model),
        [Setting::Sending(PRODUCER), Setting::MinIsr(TopicPartition::default())]
    );
    assert!(!names(&model, PRODUCER).contains(&"acks"));
    assert!(!names(&model, NodeId::broker(1)).iter().any(|name| name.ends_with("-disk")));
    let mut model = Model::after(LessonMsg::OpenAt("09-zombie-leader".into(), 0));
    assert_eq!(setting::changeable(&model), []);
    while model.profile().goal.is_none() {
        model.send(LessonMsg::Next);
    }
    let offered = names(&model, NodeId::broker(2));
    assert!(
        offered[0] == "crash" && offered.contains(&"isolate-servers") && !offered.contains(&"replace-disk")
    );
}
