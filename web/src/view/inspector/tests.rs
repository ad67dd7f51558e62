//! Checks that every fact is translated and matches the cluster's state.

use super::*;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Offset, TopicId, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::scenario::Condition;
use kraftscope_core::time::Time;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::znode::Path;

fn english_facts(history: &History, selected: Selection) -> Vec<facts::Fact> {
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let view = history.sim().view(24);
    let stored = StoredMetadata::of(history.sim(), &view, Some(selected));
    let ctx = InspectorContext { words, view: &view, stored: &stored };
    [facts_of(&ctx, selected), stored::fields(&ctx)].concat()
}

fn opening_in(mode: Mode) -> History {
    let mut history = History::new(Genesis::default().in_mode(mode)).unwrap();
    history.seek_time(Time(8_000_000), 100_000);
    let sent = Condition::parse("note BatchSent", &history.names()).unwrap();
    assert!(history.until(&sent, 100_000), "the producer sends every 400 ms");
    history
}

const ORDERS: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };

fn everything(view: &ClusterView) -> Vec<Selection> {
    let broker = NodeId::broker(1);
    let timer = &view.timers[0];
    let keeper = if view.controllers.is_empty() { NodeId::zookeeper(1) } else { NodeId::controller(1) };
    let log = view.log_of(keeper).unwrap();
    let mut all = vec![
        Selection::Node(keeper),
        Selection::Node(broker),
        Selection::Node(NodeId::producer(1)),
        Selection::Node(NodeId::consumer(1)),
        Selection::Partition(ORDERS),
        Selection::Replica { partition: ORDERS, broker },
        Selection::Record { partition: ORDERS, broker, offset: Offset(0) },
        Selection::MetadataRecord { controller: keeper, offset: log.cells[0].offset },
        Selection::Timer(timer.node, timer.timer),
        Selection::Link { from: broker, to: NodeId::broker(2) },
    ];
    let znodes = view.ensemble.iter().flat_map(|kept| &kept.znodes);
    all.extend(znodes.map(|znode| Selection::Znode(znode.path)));
    all
}

#[test]
fn everything_that_can_be_selected_has_facts_in_both_languages() {
    for (mode, lang) in Mode::ALL.into_iter().flat_map(|mode| Lang::ALL.map(|lang| (mode, lang))) {
        let history = opening_in(mode);
        let view = history.sim().view(24);
        let names = history.names();
        for selected in everything(&view) {
            let stored = StoredMetadata::of(history.sim(), &view, Some(selected));
            let ctx = InspectorContext {
                words: Words { lang, mode, topics: &names },
                view: &view,
                stored: &stored,
            };
            let facts = facts_of(&ctx, selected);
            assert!(!facts.is_empty(), "{selected:?}");
            let missing = facts.iter().find(|fact| {
                fact.name.starts_with("inspector.")
                    || fact.value.starts_with("inspector.")
                    || fact.value.is_empty()
            });
            assert_eq!(missing, None, "{selected:?} in {lang:?}");
            assert!(!heading::kind(&ctx, selected).contains("inspector."), "{selected:?}");
            assert!(!heading::title(&ctx, selected).contains("inspector."), "{selected:?}");
        }
    }
}

#[test]
fn every_listed_setting_exists() {
    for mode in Mode::ALL {
        let history = opening_in(mode);
        for selected in everything(&history.sim().view(24)) {
            let settings = settings::settings(selected, mode, &history.genesis().settings);
            assert_eq!(settings.len(), settings::keys(selected, mode).len(), "{selected:?}");
        }
    }
}

#[test]
fn a_setting_has_the_value_that_applies_to_the_selection() {
    let text = "topic orders replicas 3 min.insync.replicas 2 unclean.leader.election.enable true\n\
        topic mails replicas 3\nproducer topics orders acks 1\nset producer-1 linger.ms 70\n\
        consumer topics orders group billing\nset consumer-1 session.timeout.ms 20000\n\
        ----\nuntil ready\nmin-isr mails 3\nrun 1s\n";
    let history = History::from_text(text).unwrap();
    let view = history.sim().view(0);
    let replica = Selection::Replica { partition: ORDERS, broker: NodeId::broker(1) };
    let producer = Selection::Node(NodeId::producer(1));
    let group = Selection::Group(history.genesis().consumers[0].group.unwrap());
    for (selected, key, value) in [
        (replica, "min.insync.replicas", "2"),
        (replica, "unclean.leader.election.enable", "true"),
        (Selection::Partition(view.partitions[1].partition), "min.insync.replicas", "3"),
        (producer, "acks", "1"),
        (producer, "linger.ms", "70"),
        (group, "session.timeout.ms", "20000"),
    ] {
        let in_effect = settings::in_effect(history.sim().world(), &view, Some(selected));
        let facts = settings::settings(selected, view.mode, &in_effect);
        assert_eq!(facts.iter().find(|fact| fact.name == key).unwrap().value, value, "{key}");
    }
}

#[test]
fn a_leader_lists_its_followers() {
    let history = opening_in(Mode::KRaft);
    let leader = history.sim().view(24).partitions[0].leader.unwrap();
    let facts = english_facts(&history, Selection::Replica { partition: ORDERS, broker: leader });
    let followers = facts.iter().filter(|fact| fact.name == "follower").count();
    assert_eq!(followers, 2);
}

#[test]
fn a_selection_that_no_longer_exists_has_no_facts() {
    assert_eq!(english_facts(&opening_in(Mode::KRaft), Selection::Node(NodeId::broker(99))), vec![]);
}

fn long_after_a_failover(mode: &str) -> History {
    let script = "until ready\ncreate-topic orders on 2,3,1\nrun 2s\ncrash broker-2\nrun 200s";
    History::from_text(&format!("mode {mode}\nbrokers 3\n----\n{script}")).unwrap()
}

fn value_of(facts: &[Fact], name: &str) -> String {
    facts.iter().find(|fact| fact.name == name).expect(name).value.clone()
}

#[test]
fn a_failovers_records_stay_listed_and_open_with_their_fields() {
    let history = long_after_a_failover("kraft");
    let controller = NodeId::controller(1);
    let stored =
        StoredMetadata::of(history.sim(), &history.sim().view(24), Some(Selection::Node(controller)));
    let [(_, "BrokerRegistrationChangeRecord"), (offset, "PartitionChangeRecord"), ..] = stored.entries[..]
    else {
        panic!("{:?}", stored.entries);
    };
    let facts = english_facts(&history, Selection::MetadataRecord { controller, offset });
    assert_eq!(["topicId", "leader", "isr"].map(|name| value_of(&facts, name)), ["\"orders\"", "3", "[3,1]"]);
}

#[test]
fn a_partitions_state_znode_opens_with_its_real_path_and_fields() {
    let facts =
        english_facts(&long_after_a_failover("zookeeper"), Selection::Znode(Path::PartitionState(ORDERS)));
    assert_eq!(
        ["path", "version", "leader", "isr"].map(|name| value_of(&facts, name)),
        ["/brokers/topics/orders/partitions/0/state", "1", "3", "[3,1]"]
    );
}
