//! A split network is drawn as two sides.

use crate::checks::{Findings, texts};
use crate::marks::still;
use crate::runs::{SMALL, cluster, play, story, told};
use kraftscope_core::beats::{self, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_scenes::{Hit, Picture, Stage};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, Sign};

/// The script that cuts these servers off from the others.
fn split(history: &History, side: &[NodeId]) -> String {
    let others = history
        .sim()
        .world()
        .slots
        .iter()
        .map(|slot| slot.id)
        .filter(|id| !id.is_client() && !side.contains(id));
    let cuts: Vec<String> =
        others.flat_map(|other| side.iter().map(move |own| format!("cut {own} {other}"))).collect();
    cuts.join("; ")
}

fn count(picture: &Picture, prefix: &str) -> usize {
    picture.items.iter().filter(|item| item.key.starts_with(prefix)).count()
}

#[test]
fn five_controllers_split_into_named_sides_until_a_link_joins_them() {
    let mut history = cluster(Mode::KRaft, 1, "controllers 5; brokers 3");
    let side = [2, 5].map(NodeId::controller);
    let script = split(&history, &side);
    let beats = story(&mut history, "quorum", &script);
    assert_eq!(
        told(&history, &beats),
        "The network splits: controllers 2 and 5 cannot reach controllers 1, 3 and 4. \
         Only a side with a majority can elect a leader.\n"
    );
    let draw = |history: &History| still(history, Subject::Quorum, &[Sign::MetadataLog]);
    let shows = |picture: &Picture, wanted: &str| texts(picture).iter().any(|(text, _)| *text == wanted);
    let picture = draw(&history);
    assert!(
        shows(&picture, "#2 #5 · 2 of 5: no majority") && shows(&picture, "#1 #3 #4 · 3 of 5: a majority")
    );
    // Each of the two has lost both neighbours, and only the wires within a side remain.
    assert_eq!(["tear", "cut", "link", "side ground"].map(|prefix| count(&picture, prefix)), [4, 0, 4, 2]);

    play(&mut history, "crash controller-1");
    assert!(!shows(&draw(&history), "#1 #3 #4 · 3 of 5: a majority"));
    play(&mut history, "heal controller-2 controller-3");
    let picture = draw(&history);
    assert_eq!((count(&picture, "tear"), count(&picture, "cut")), (0, 5));
}

#[test]
fn racks_sites_and_tiles_are_torn_too() {
    let sites = "brokers 4; site east b1 b2 c1 c2; site west b3 b4 c3";
    let layouts: [(&str, &[u16], usize); 5] = [
        // The ring has one tear.
        (sites, &[3, 4], 2),
        (sites, &[1], 2),
        ("brokers 4; set broker.rack a,a,b,b", &[1, 2], 2),
        ("brokers 3; set broker.rack a,b,c", &[2], 3),
        ("brokers 12", &[4, 9], 3),
    ];
    let mut findings = Findings::default();
    for (layout, brokers, tears) in layouts {
        let mut history =
            cluster(Mode::KRaft, 1, &format!("{layout}; topic orders replicas 3 first-broker 1"));
        let side: Vec<NodeId> =
            brokers.iter().copied().map(NodeId::broker).chain([NodeId::controller(3)]).collect();
        let script = split(&history, &side);
        let stretch = play(&mut history, &script);
        let picture = still(&history, Subject::Cluster, &[]);
        assert_eq!((count(&picture, "tear"), count(&picture, "cut")), (tears, 0), "{layout} {brokers:?}");
        let lanes = still(&history, Subject::Partition(TopicPartition::default()), &[]);
        assert_eq!(count(&lanes, "tear") > 1, brokers[0] <= 3, "{layout} {brokers:?}");
        findings.check_frames(layout, &mut history, Subject::Cluster, &[], stretch);
    }
    findings.assert_none();
}

#[test]
fn a_broker_that_reaches_the_active_controller_has_a_whole_wire_while_the_others_vote() {
    let mut history = cluster(Mode::KRaft, 1, "topic orders replicas 3 first-broker 1");
    let active = history.sim().world().active_controller().unwrap();
    let script = format!("{}; run 5s", split(&history, &[NodeId::broker(1), active]));
    let stretch = play(&mut history, &script);
    let beats = beats::between(&history, Subject::Cluster, stretch, false);
    let vote = beats.iter().find(|beat| beat.kind == beats::Kind::Ballot).unwrap();
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage::new(words, Subject::Cluster, (1366.0, 558.0));
    let picture = stage.sample(&mut history, vote, std::iter::once(1.0)).remove(0);
    let is_cut = |broker| {
        picture
            .items
            .iter()
            .any(|it| it.key.starts_with("cut ") && it.key.contains("controller") && it.key.contains(broker))
    };
    assert_eq!(["broker-1", "broker-2"].map(is_cut), [false, true]);
}

#[test]
fn only_the_rack_on_the_smaller_side_is_called_cut_off() {
    let mut history = cluster(Mode::KRaft, 1, "brokers 4; set broker.rack a,a,b,b; topic orders replicas 3");
    let script = split(&history, &[1, 2].map(NodeId::broker));
    play(&mut history, &script);
    let picture = still(&history, Subject::Cluster, &[]);
    let racks = picture.targets.iter().filter(|target| matches!(target.hit, Hit::Rack(_)));
    let cut_off: Vec<bool> = racks.map(|rack| rack.label.contains("cut off")).collect();
    assert_eq!(cut_off, [true, false]);
}

#[test]
fn split_quorums_render_valid_beats() {
    let mut findings = Findings::default();
    for (voters, smaller) in test_support::sample([(5, 2), (3, 1), (4, 2), (5, 1), (7, 3), (9, 4)], 2) {
        let mut history = cluster(Mode::KRaft, 1, &format!("controllers {voters}; brokers 2"));
        let side: Vec<NodeId> =
            (1..=smaller).map(|n| NodeId::controller(2 * n)).chain([NodeId::broker(1)]).collect();
        let script = format!("{}; run 3s; heal all", split(&history, &side));
        let stretch = play(&mut history, &script);
        for hidden in [&[][..], &[Sign::MetadataLog]] {
            findings.check_frames(
                &format!("{smaller} of {voters} without {hidden:?}"),
                &mut history,
                Subject::Quorum,
                hidden,
                stretch,
            );
        }
    }
    findings.assert_none();
}

#[test]
fn a_split_cluster_is_torn_in_every_scene_that_has_both_sides() {
    let mut findings = Findings::default();
    let orders = TopicPartition::default();
    for (mode, server, election) in [
        (Mode::KRaft, NodeId::controller(3), Subject::Quorum),
        (Mode::ZooKeeper, NodeId::zookeeper(3), Subject::Quorum),
        (Mode::KafkaRaft, NodeId::controller(3), Subject::Voters(orders)),
    ] {
        let mut history = cluster(mode, 1, SMALL);
        let script =
            format!("{}; send producer-1 orders-0; run 3s", split(&history, &[server, NodeId::broker(2)]));
        let stretch = play(&mut history, &script);
        for subject in [Subject::Cluster, Subject::Partition(orders), election] {
            findings.check_frames(mode.name(), &mut history, subject, &[], stretch);
            assert!(count(&still(&history, subject, &[]), "tear") > 0, "{mode:?} {subject:?}");
        }
    }
    findings.assert_none();
}
