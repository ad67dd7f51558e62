//! Messages, timers and the split vote, from the click to the script.

use super::{Item, of, of_message, split_vote};
use crate::activities::challenge::ChallengeMsg;
use crate::activities::lesson::LessonMsg;
use crate::activities::live::{self, LiveMsg};
use crate::i18n::Lang;
use crate::model::{ActMsg, Model, PageMsg, Theme, TimeMsg};
use crate::run::select::{Ask, Selection, WindowPoint};
use crate::run::session::Session;
use kraftscope_core::beats::{Kind, Timeout};
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_scenes::{Hit, Stage};

const SMALL: &str =
    "brokers 3; topic orders partitions 2 replicas 3 first-broker 1; producer topics orders interval 0ms";
const SEND: &str = "send producer-1 orders-0 - 1";

/// A paused sandbox. Semicolons separate lines.
fn sandbox(genesis: &str, script: &str, scene: &str) -> Model {
    let text = format!("{genesis}; ----; until ready; run 8s; {script}").replace("; ", "\n");
    let mut model = Model::new(Session::load(&text).expect(&text), Lang::English, Theme::Auto);
    model.show_named_scene(scene).expect(scene);
    model
}

fn step_to(model: &mut Model, kind: Kind) {
    for _ in 0..30 {
        model.send(TimeMsg::Forward);
        if model.reel.shot().is_some_and(|shot| shot.beat.kind == kind) {
            return;
        }
    }
    panic!("no {kind:?} beat in\n{}", model.session.text());
}

/// The target in the beat's last frame whose name starts like this.
fn target(model: &Model, name: &str) -> Hit {
    let shot = model.reel.shot().expect("a beat");
    let picture = model.words(|words| {
        let stage = Stage::new(*words, model.subject(), (1366.0, 520.0));
        match &shot.ends {
            Some(ends) => stage.animate(&shot.beat, &ends.0, &ends.1).frame(1.0),
            None => stage.lapse(&shot.beat, &model.session.snapshot(model.subject()), 1.0),
        }
    });
    picture
        .targets
        .iter()
        .find(|it| it.label.starts_with(name))
        .unwrap_or_else(|| panic!("no {name} in {:?}", model.caption()))
        .hit
}

fn click(model: &mut Model, name: &str) {
    model.send(PageMsg::Ask(Ask::Click(target(model, name).into(), WindowPoint::default())));
}

fn buttons(model: &Model) -> Vec<Item> {
    of_message(&model.message_card().expect("a card").packet, model)
}

/// Checks that the run's text, which a link contains, replays it, and that one undo leaves this many interventions.
fn assert_is_script(model: &mut Model, earlier: usize) {
    let shared = Session::load(&model.session.text()).expect("a valid script");
    assert_eq!(shared.history().digest(), model.session.history().digest());
    assert_eq!(shared.interventions(), model.session.interventions());
    model.send(ActMsg::Undo);
    assert_eq!(model.session.interventions().len(), earlier);
}

#[test]
fn a_message_can_be_changed_during_its_beat_and_after_it() {
    for (name, words) in
        [("drop", "lost"), ("delay", "delayed by 5 s"), ("deliver", "delivered"), ("duplicate", "sent twice")]
    {
        for has_ended in [false, true] {
            let mut model = sandbox(SMALL, SEND, "partition orders-0");
            step_to(&mut model, Kind::Commit);
            if has_ended {
                model.finish_beat();
            }
            model.send(TimeMsg::Play);
            click(&mut model, "Fetch request from broker");
            assert!(!model.plays_beats());
            model.send(buttons(&model).iter().find(|item| item.name == name).expect(name).msg());
            let caption = model.caption().expect("a beat").sentence();
            assert!(caption.contains(&format!("to broker 1 is {words}")), "{caption}");
            model.send(ActMsg::Line("run 1s".into()));
            assert_eq!(model.session.holds("acked >= 1"), ["deliver", "duplicate"].contains(&name));
            assert_is_script(&mut model, 1);
        }
    }
}

#[test]
fn a_heartbeat_of_a_wait_opens_and_its_card_closes_before_the_scene() {
    let mut model = sandbox(SMALL, "crash broker-2", "partition orders-0");
    step_to(&mut model, Kind::Wait);
    click(&mut model, "BrokerHeartbeat request from broker 3");
    model.send(PageMsg::OpenCounterpart);
    assert_eq!(model.message_card().expect("a card").packet.flight.to, NodeId::broker(3));
    model.send(PageMsg::Close);
    assert!(model.message_card().is_none() && model.subject().partition().is_some());
    click(&mut model, "BrokerHeartbeat");
    model.send(TimeMsg::Forward);
    assert!(model.message_card().is_none());
}

#[test]
fn a_lesson_shows_messages_only_without_an_open_question_and_offers_to_lose_them() {
    let mut outcomes = Vec::new();
    for card in 0..5 {
        let mut model = Model::sample();
        model.send(LessonMsg::OpenAt("01-partition".into(), card));
        while model.session.view().flights.is_empty() && model.session.step() {}
        let flight = Selection::Flight(model.session.view().flights[0].id);
        model.send(PageMsg::Ask(Ask::Click(flight, WindowPoint::default())));
        let is_asking = model.activity.lesson().is_some_and(|lesson| lesson.open_question().is_some());
        assert_eq!(model.message_card().is_none(), is_asking);
        assert!(is_asking || buttons(&model)[0].name == "drop");
        outcomes.push(is_asking);
    }
    assert!(outcomes.contains(&true) && outcomes.contains(&false));
}

/// Opens the request of the first Fetch response that is in flight from the cursor on.
fn open_answered_fetch(model: &mut Model) {
    let response = loop {
        match model.session.view().flights.iter().find(|flight| flight.api == "Fetch" && !flight.request) {
            Some(flight) => break Selection::Flight(flight.id),
            None => assert!(model.session.step()),
        }
    };
    model.send(PageMsg::Ask(Ask::Click(response, WindowPoint::default())));
    assert!(!buttons(model).is_empty());
    model.send(PageMsg::OpenCounterpart);
}

#[test]
fn a_message_from_before_a_challenge_cannot_be_changed() {
    let mut model = Model::after(ChallengeMsg::Open("02-another-leader".into()));
    model.send(TimeMsg::ToStart);
    open_answered_fetch(&mut model);
    let before = model.session.text();
    model.send(buttons(&model)[0].msg());
    assert_eq!(model.notice().map(|notice| notice.key), Some("touch.too-early"));
    assert_eq!(model.session.text(), before);
}

#[test]
fn the_past_of_a_live_cluster_cannot_be_changed() {
    let mut model = Model::sample();
    live::wait_for_cluster(&mut model);
    model.update(LiveMsg::Began("controllers 3\nbrokers 2\n".into(), "127.0.0.1:9092".into()).into());
    let news = r#"{"event":300,"time":9000000,"pace":1,"held":false,"first":0,"lines":[]}"#;
    model.update(LiveMsg::Advanced(serde_json::from_str(news).expect("an update"), Vec::new()).into());
    model.pass(1e6, || true);
    model.send(TimeMsg::ToStart);
    open_answered_fetch(&mut model);
    assert_eq!(buttons(&model), []);
    assert_eq!(split_vote(&model), None);
}

/// Chooses the first item of a menu, which must be *Time out now*, and checks that this note follows at once.
fn time_out(model: &mut Model, target: Selection, note: &str) {
    let earlier = model.session.interventions().len();
    let first_note = model.session.history().first_note(model.session.event());
    let item = of(target, model).first.remove(0);
    assert!(item.label(Lang::English).starts_with("Time out now"), "{note}: {item:?}");
    model.send(item.msg());
    assert!(model.caption().is_some(), "{note}");
    model.finish_beat();
    model.send(ActMsg::Line("run 30ms".into()));
    let history = model.session.history();
    assert!(history.notes(first_note..history.note_count()).any(|log| log.note.row().key == note), "{note}");
    assert!(
        history.notes(0..history.note_count()).all(|log| !matches!(log.note, Note::InvariantBroken { .. }))
    );
    if !item.actions.is_empty() {
        assert_is_script(model, earlier);
    }
}

#[test]
fn a_countdown_that_is_timed_out_has_the_effect_of_its_timeout() {
    let partition = "partition orders-0";
    let group = "consumer topics orders group billing";
    let new_group = format!("set group.protocol consumer; {group}");
    let lag = format!("cut broker-1 broker-2; {SEND}");
    let request = format!("{SEND}; run 1s; cut producer-1 broker-1; {SEND}; run 1s");
    let retention = "set log.retention.ms 20000; set log.retention.check.interval.ms 1000";
    for (genesis, script, scene, timeout, note) in [
        ("", "crash controller", "quorum", Timeout::QuorumFetch, "FetchTimedOut"),
        ("", "crash broker-2", partition, Timeout::BrokerSession, "BrokerFenced"),
        (
            "mode zookeeper; release 3.9",
            "crash broker-2",
            partition,
            Timeout::ZooKeeperSession,
            "SessionExpired",
        ),
        (
            "mode kafkaraft",
            "crash leader:orders-0",
            "quorum orders-0",
            Timeout::RaftElection,
            "RaftElectionStarted",
        ),
        (group, "crash consumer-1", "group billing", Timeout::MemberSession, "GroupMemberExpired"),
        (&new_group, "crash consumer-1", "group billing", Timeout::ConsumerSession, "GroupMemberExpired"),
        (group, "busy consumer-1 330s; run 1s", "group billing", Timeout::Poll, "PollTimedOut"),
        ("", &lag, partition, Timeout::ReplicaLag, "IsrShrinkProposed"),
        ("", &request, partition, Timeout::Request, "ProduceRetried"),
        (retention, SEND, "log orders-0", Timeout::Retention, "SegmentsExpired"),
    ] {
        let mut model = sandbox(&format!("{SMALL}; {genesis}"), script, scene);
        step_to(&mut model, Kind::Wait);
        let countdown = target(&model, &format!("Countdown of {}", timeout.setting()));
        time_out(&mut model, countdown.into(), note);
    }
}

#[test]
fn healthy_voters_and_sessions_can_time_out() {
    let mut model = sandbox(&format!("{SMALL}; consumer topics orders group billing"), "", "quorum");
    for voter in &model.session.view().controllers {
        time_out(
            &mut model,
            Selection::Node(voter.id),
            if voter.active { "BecameResigned" } else { "BecameProspective" },
        );
    }
    model.show_named_scene("cluster").expect("a scene");
    time_out(&mut model, Selection::Timer(NodeId::broker(2), Timer::FenceStaleBrokers), "BrokerFenced");
    time_out(
        &mut model,
        Selection::Timer(NodeId::consumer(1), Timer::GroupCoordinator),
        "GroupMemberExpired",
    );
    let mut model = sandbox(&format!("mode kafkaraft; {SMALL}"), "", "quorum orders-0");
    for follower in model.session.view().partitions[0].copies.iter().filter(|copy| !copy.is_true_leader) {
        time_out(&mut model, Selection::Node(follower.broker), "RaftElectionStarted");
    }
}

#[test]
fn a_raft_partition_offers_its_timers_and_heartbeats_and_keeps_its_scene_for_a_split_vote() {
    let mut model = sandbox(&format!("mode kafkaraft; {SMALL}"), "", "partition orders-1");
    let scene = model.subject();
    for follower in model.session.view().partitions[1].copies.iter().filter(|copy| !copy.is_true_leader) {
        time_out(&mut model, Selection::Timer(follower.broker, Timer::Rafts), "RaftElectionStarted");
        time_out(&mut model, Selection::Node(follower.broker), "RaftElectionStarted");
    }
    step_to(&mut model, Kind::Idle);
    assert!(model.shown_caption().expect("a beat").sentence().contains("heartbeats restart"));
    click(&mut model, "AppendEntries request");
    assert_eq!(buttons(&model)[0].name, "drop");
    model.send(PageMsg::Close);
    model.send(split_vote(&model).expect("an item").msg());
    step_to(&mut model, Kind::Ballot);
    assert_eq!(model.subject(), scene);
    assert!(model.caption().expect("a beat").why.contains("split vote") && model.prefers_reason());
}

/// Steps through the election scene. Two candidates must share an epoch, and the winner must need a later one.
fn assert_splits(genesis: &str) {
    let mut model = sandbox(genesis, "", "cluster");
    model.send(split_vote(&model).expect("an item").msg());
    assert_eq!(model.refusal(), None, "{genesis}");
    let mut candidacies = Vec::new();
    let victory = (0..200).find_map(|_| {
        model.send(TimeMsg::Forward);
        for (_, note) in model.reel.shot()?.beat.notes() {
            match note {
                Note::BecameCandidate { epoch }
                | Note::RaftElectionStarted { epoch, pre_vote: false, .. } => candidacies.push(epoch),
                Note::BecameQuorumLeader { epoch, .. } | Note::RaftLeaderElected { epoch, .. } => {
                    return Some(epoch);
                }
                _ => {}
            }
        }
        None
    });
    assert!(candidacies[0] == candidacies[1] && victory > Some(candidacies[0]), "{genesis}");
    assert_is_script(&mut model, 0);
}

#[test]
fn a_split_vote_is_real_with_and_without_pre_vote() {
    for mode in [
        "release 4.1",
        "release 3.9",
        "mode kafkaraft; set kafkaraft.prevote true",
        "mode kafkaraft; set kafkaraft.prevote false",
    ] {
        for size in [3, 5] {
            for seed in test_support::sample(1..=25, 4) {
                assert_splits(&format!(
                    "{mode}; seed {seed}; controllers {size}; brokers {size}; \
                     topic orders partitions 2 replicas {size}; producer topics orders interval 200ms"
                ));
            }
        }
    }
}

#[test]
fn a_split_vote_is_undone_in_one_step_from_any_of_its_beats() {
    for steps in 0..4 {
        let mut model = sandbox(&format!("mode kafkaraft; {SMALL}"), "", "cluster");
        model.send(ActMsg::SplitVote);
        (0..steps).for_each(|_| {
            model.send(TimeMsg::Forward);
        });
        assert_is_script(&mut model, 0);
    }
}

#[test]
fn an_impossible_split_vote_is_absent_or_gives_its_reason() {
    for genesis in ["mode zookeeper; release 3.9", "controllers 1"] {
        assert_eq!(split_vote(&sandbox(&format!("{genesis}; {SMALL}"), "", "cluster")), None);
    }
    for (script, reason) in
        [("crash controller; run 9s", "majority"), ("isolate controller; run 9s", "reach each other")]
    {
        let mut model = sandbox(SMALL, script, "cluster");
        let before = model.session.text();
        model.send(ActMsg::SplitVote);
        assert!(model.refusal().is_some_and(|text| text.contains(reason)), "{script}");
        assert_eq!(model.session.text(), before);
    }
}

#[test]
fn a_wire_is_cut_and_healed_from_its_menu() {
    let cases = [
        ("kraft", "Link between Broker 1 and Broker 3", ["cut", "heal"]),
        ("zookeeper", "Link between Broker 3 and ZooKeeper", ["cut-off", "join"]),
    ];
    for (mode, name, entries) in cases {
        let mut model = sandbox(&format!("mode {mode}; {SMALL}"), SEND, "partition orders-0");
        step_to(&mut model, Kind::Commit);
        let wire = target(&model, name).into();
        assert!(of(wire, &model).first.iter().any(|item| item.name == "link-slow"));
        for (entry, result) in entries.into_iter().zip(["lacks", "has"]) {
            model.send(of(wire, &model).first.iter().find(|item| item.name == entry).expect(entry).msg());
            model.send(ActMsg::Line("run 60s".into()));
            assert!(model.session.holds(&format!("isr orders-0 {result} broker-3")), "{mode}: {entry}");
        }
    }
}
