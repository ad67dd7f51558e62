//! Tests of the Why card, from a student's question to the decision that is shown.

use crate::activities::lesson::LessonMsg;
use crate::activities::open::OpenMsg;
use crate::address::Address;
use crate::address::Explanation;
use crate::i18n::Lang;
use crate::i18n::decision::{self, Card};
use crate::model::coursework::homework::Homework;
use crate::model::why::*;
use crate::model::{ActMsg, Effect, LinkMsg, Model, PageMsg, TextMsg, Theme, TimeMsg};
use crate::run::session::Session;
use crate::why::{self};
use kraftscope_core::beats::Kind;
use kraftscope_core::beats::Subject;
use kraftscope_core::decision::Decision;
use kraftscope_core::decision::{Conclusion, Origin, RuleKind};
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_scenes::Query;

const CLUSTER: &str = "brokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n\
    producer topics orders interval 2000ms\n----\nuntil ready\nrun 5s\n";
const KRAFT: &str = "controllers 3";
const MODES: [&str; 3] = [KRAFT, "mode zookeeper", "mode kafkaraft\ncontrollers 3"];

fn run_in(mode: &str, script: &str) -> Model {
    let session = Session::load(&format!("{mode}\n{CLUSTER}{script}")).unwrap();
    let mut model = Model::new(session, Lang::English, Theme::Auto);
    model.show_named_scene("partition orders-0").unwrap();
    model
}

fn after(script: &str) -> Model {
    run_in(KRAFT, script)
}

fn ask(model: &mut Model, question: &str) -> Decision {
    model.send(WhyMsg::Ask(Query::parse(question, &model.session.names()).unwrap()));
    shown(model).unwrap_or_else(|| panic!("'{question}' has no answer"))
}

fn shown(model: &Model) -> Option<Decision> {
    model.why_contents()?.decision().cloned()
}

fn card(model: &Model) -> Card {
    model.words(|words| decision::card(words, &shown(model).unwrap()))
}

fn step(model: &mut Model) -> Kind {
    model.send(TimeMsg::Forward);
    model.complete_step();
    // A result is a step without a beat.
    model.reel.shot().map(|shot| shot.beat.kind).unwrap_or_else(|| step(model))
}

fn step_to(model: &mut Model, kind: Kind) {
    assert!((0..60).any(|_| step(model) == kind), "no beat of kind {kind:?}");
}

#[test]
fn the_card_follows_a_record_from_its_append_to_its_acknowledgement() {
    let mut model = after("");
    step_to(&mut model, Kind::Append);
    assert_eq!(ask(&mut model, "step").conclusion, Conclusion::Appended);
    for (kind, conclusion) in [
        (Kind::Replicate, Conclusion::WatermarkHeld),
        (Kind::Commit, Conclusion::WatermarkAdvanced),
        (Kind::Acknowledge, Conclusion::Acknowledged),
    ] {
        step_to(&mut model, kind);
        assert_eq!(shown(&model).unwrap().conclusion, conclusion);
    }
    step_to(&mut model, Kind::Replicate);
    assert_eq!(shown(&model).unwrap().conclusion, Conclusion::WatermarkAdopted);
    model.send(PageMsg::Close);
    assert!(model.why_contents().is_none());
    assert_ne!(model.subject(), Subject::Cluster);
}

#[test]
fn a_truncation_is_the_lower_of_two_numbers() {
    let mut model = after(
        "cut broker-1 broker-2\ncut broker-1 broker-3\nrun 5s\nisolate broker-1\nrun 12s\nheal all\nrun 5s",
    );
    let removed = ask(&mut model, "truncation").offsets.unwrap();
    let values: Vec<String> =
        card(&model).values.iter().map(|it| format!("{} {}", it.label, it.value)).collect();
    let expected = [
        format!("The leader’s epoch 0 ends at {}", removed.start),
        format!("Its own epoch 0 ends at {}", removed.end),
        format!("It cuts at the lower one {}", removed.start),
    ];
    assert_eq!(values, expected);
}

#[test]
fn the_code_loads_when_it_is_unfolded_and_is_withheld_from_homework_on_its_rule() {
    let mut model = after("");
    let decision = ask(&mut model, "high-watermark");
    assert_eq!(model.update(WhyMsg::Unfold(Fold::Checks).into())[0], Effect::Fetch("rules.txt".into()));
    model
        .send(TextMsg::Loaded("rules.txt".into(), "\n@ a.rs vote\nfn a\n@ b.rs high-watermark\nfn b".into()));
    let code = RuleSource::Shown { path: "b.rs".into(), text: "fn b".into() };
    for (item, expected) in [
        ("lab vote", code),
        ("lab high-watermark", RuleSource::Withheld),
        ("drill high-watermark-1", RuleSource::Withheld),
    ] {
        model.coursework.homework =
            Some(Homework::read(&format!("task 4\nitem drill isr-1\nitem {item}\n")).unwrap());
        assert_eq!(model.rule_source(&decision), Some(expected), "{item}");
    }
}

#[test]
fn what_has_not_happened_is_explained() {
    for (script, question, conclusion) in [
        ("pause broker-3\nrun 3s", "high-watermark", Conclusion::WatermarkHeld),
        ("pause broker-3\nrun 3s", "acknowledgement", Conclusion::AcknowledgementWaits),
        ("pause broker-3\nrun 3s", "fencing broker-3", Conclusion::StaysUnfenced),
        ("pause broker-3\nrun 15s", "isr", Conclusion::StaysOut),
        ("crash broker-1\ncrash broker-2\ncrash broker-3\nrun 15s", "leader", Conclusion::NoLeader),
    ] {
        assert_eq!(ask(&mut after(script), question).conclusion, conclusion, "{question}");
    }
}

#[test]
fn a_leader_is_explained_by_its_election_long_afterwards() {
    let expected = [Conclusion::ElectedFromIsr, Conclusion::ElectedFromIsr, Conclusion::ElectionWon];
    for (mode, conclusion) in MODES.into_iter().zip(expected) {
        let mut model = run_in(mode, "crash broker-1\nrun 90s");
        assert_eq!(ask(&mut model, "leader").conclusion, conclusion, "{mode}");
        assert_eq!(model.highlighted_decision(), None);
        model.send(WhyMsg::Visit);
        assert_eq!(model.highlighted_decision().map(|it| it.event), Some(model.session.event()));
    }
}

#[test]
fn an_election_is_traced_back_to_the_action_that_stopped_the_leader() {
    let mut model = after("");
    model.send(ActMsg::Line("crash broker-1".into()));
    model.send(TimeMsg::Until("new leader".into()));
    ask(&mut model, "leader");
    assert_eq!(model.why_contents().unwrap().answer.causes.last().unwrap().sentence, "You crashed broker 1.");
}

#[test]
fn the_event_that_was_clicked_is_explained_and_not_the_latest() {
    let mut model = after("crash broker-1\nrun 20s");
    let mut notes = model.session.history().numbered_notes(0..u64::MAX);
    let (number, &log) = notes.find(|(_, log)| matches!(log.note, Note::BrokerFenced { .. })).unwrap();
    drop(notes);
    model.send(TimeMsg::SeekNote(log.event, number));
    assert!(model.why_contents().is_none());
    model.send(WhyMsg::Toggle);
    assert_eq!(shown(&model).unwrap().conclusion, Conclusion::Fenced);
    assert!(model.why_contents().unwrap().answer.causes[1].sentence.contains("crashed"));
}

#[test]
fn a_quorum_without_a_majority_explains_the_stall() {
    let mut model = after("crash controller-1\ncrash controller-2");
    model.send(WhyMsg::Toggle);
    assert!(model.why_contents().unwrap().answer.obstacles[0].contains("majority"));
}

#[test]
fn two_records_at_one_offset_have_their_own_answers() {
    let cuts = ["broker-2", "broker-3", "controller-1", "controller-2", "controller-3"];
    let script: String = cuts.iter().map(|other| format!("cut broker-1 {other}\n")).collect();
    let mut model = after(&format!("{script}run 15s\ncut broker-1 producer-1\nrun 70s"));
    let offset = model.session.view().partitions[0].copies[0].log.hw.unwrap();
    assert_eq!(ask(&mut model, &format!("orders-0@{offset} broker-1")).conclusion, Conclusion::WatermarkHeld);
    assert_eq!(
        ask(&mut model, &format!("orders-0@{offset} broker-3")).conclusion,
        Conclusion::WatermarkAdvanced
    );
}

#[test]
fn an_input_leads_to_the_fetch_that_reported_it_and_back() {
    let mut model = after("pause broker-3\nrun 5s");
    let cursor = model.session.event();
    let follower = NodeId::broker(3);
    let decision = ask(&mut model, "high-watermark");
    let mut inputs = decision.checks.iter().flat_map(|check| &check.operands);
    let input = *inputs.find(|it| it.origin == Origin::FetchOffset && it.node == Some(follower)).unwrap();
    model.send(WhyMsg::Trace(input));
    let message = model.session.log().unwrap().delivered.unwrap();
    assert_eq!((message.api, message.from), ("Fetch", follower));
    let known = |sim: &kraftscope_core::sim::Sim| sim.view(0).partitions[0].copies[0].followers[1].leo;
    let mut earlier = model.session.history().clone();
    earlier.back();
    assert!(known(earlier.sim()) < known(model.session.history().sim()));
    model.send(WhyMsg::Return);
    assert_eq!(model.session.event(), cursor);
    assert_eq!(shown(&model), Some(decision));
}

#[test]
fn every_decisive_beat_has_a_decision_whose_inputs_can_be_traced() {
    const DECISIVE: [Kind; 15] = [
        Kind::Append,
        Kind::Commit,
        Kind::Acknowledge,
        Kind::Reject,
        Kind::Duplicate,
        Kind::Truncate,
        Kind::Propose,
        Kind::Isr,
        Kind::Leader,
        Kind::Leaderless,
        Kind::Fence,
        Kind::Ballot,
        Kind::PreVote,
        Kind::Elected,
        Kind::Race,
    ];
    let script = "cut broker-1 broker-2\ncut broker-1 broker-3\nrun 4s\ncrash broker-1\nrun 25s\nheal all\n\
        start broker-1\nrun 10s\ncut broker-2 broker-3\nrun 50s\nheal all\nrun 5s";
    let mut faults = std::collections::BTreeSet::new();
    for mode in test_support::sample(MODES, 1) {
        let mut model = run_in(mode, script);
        let controller = model.session.history().sim().world().active_controller().unwrap();
        model.session.play(&[format!("crash {controller}"), "run 25s".into()]).unwrap();
        model.send(TimeMsg::SeekTime(kraftscope_core::time::Time(4_000_000)));
        model.show_scene(Subject::Cluster);
        model.send(WhyMsg::Toggle);
        let end = model.session.end();
        while model.session.event() < end {
            let kind = step(&mut model);
            if DECISIVE.contains(&kind) && shown(&model).is_none() {
                faults.insert(format!("{mode}: {}", model.caption().unwrap().sentence()));
            }
            for decision in &model.why_contents().unwrap().answer.decisions {
                let inputs = decision.checks.iter().flat_map(|check| &check.operands);
                for input in inputs.filter(|input| why::is_learned(input)) {
                    if why::learned_at(model.session.history(), decision, input).is_none() {
                        faults.insert(format!("{mode}: {:?} {:?}", decision.conclusion, input.origin));
                    }
                }
            }
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn a_link_opens_the_same_card_and_point_of_view() {
    let mut model = after("pause broker-3\nrun 15s");
    ask(&mut model, "isr orders-0 broker-3");
    model.send(crate::model::ViewpointMsg::Set(Some(NodeId::broker(1))));
    let [Effect::Link(address)] = &*model.update(LinkMsg::Share.into()) else { panic!("a link") };
    let mut other = after("");
    other.sync_slices = 0;
    other.send(OpenMsg::Link(Box::new(Address::read(&address.to_string()).unwrap().unwrap())));
    other.work(|| true);
    assert_eq!(card(&other), card(&model));
    assert_eq!(other.viewpoint, model.viewpoint);
}

#[test]
fn an_unknown_name_gets_a_list_of_the_valid_ones() {
    let mut model = after("");
    for (why, see_as, expected) in [
        ("watermark", "", "high-watermark"),
        ("isr broker-7", "", "broker-3"),
        ("isr orders-5", "", "orders-5"),
        ("isr vote", "", "at most one"),
        ("", "client", "producer-1"),
    ] {
        model.send(WhyMsg::Open(Explanation { why: Some(why.into()), see_as: Some(see_as.into()) }));
        assert!(model.refusal().unwrap().contains(expected), "{:?}", model.refusal());
        assert!(model.why_contents().is_none());
    }
}

#[test]
fn a_lesson_shows_its_values_only_after_the_question_is_answered() {
    let lesson = format!(
        "# Waiting\n\n```genesis\n{KRAFT}\n{CLUSTER}```\n\n## A frozen follower\n\n\
        ```scene\npartition orders-0\nwhy high-watermark\nsee-as broker-1\n```\n\nText.\n\n\
        ```predict\n? Does it move?\n- [x] No :: It waits.\n- [ ] Yes :: It cannot.\n```\n\n\
        ```scenario\npause broker-3\nrun 3s\n```\n"
    );
    let mut model = after("");
    model.send(OpenMsg::Text(lesson));
    model.send(WhyMsg::Toggle);
    assert!(model.why_contents().is_none());
    assert_eq!(model.shown_viewpoint(), None);
    assert_eq!(model.lesson_values(), []);
    model.send(LessonMsg::Answer(0));
    assert!(model.why_contents().is_none() && !model.lesson_values().is_empty());
    model.send(WhyMsg::Toggle);
    assert_eq!(shown(&model).unwrap().rule, RuleKind::HighWatermark);
    assert_eq!(model.shown_viewpoint(), Some(NodeId::broker(1)));
}

#[test]
fn an_incident_and_a_lab_are_not_explained() {
    let incident = format!("incident={}", kraftscope_tutorials::incidents::INCIDENTS[0]);
    for place in [incident.as_str(), "lab=vote"] {
        let mut model = after("");
        model.send(OpenMsg::Link(Box::new(Address::read(&format!("{place}&why=step")).unwrap().unwrap())));
        model.send(WhyMsg::Toggle);
        assert!(model.activity.exercise().is_some() && model.why_contents().is_none(), "{place}");
    }
}

#[test]
fn the_watermark_is_the_new_leaders_and_not_the_stale_ones() {
    let mut model = after("isolate broker-1\nrun 12s");
    assert_eq!(ask(&mut model, "high-watermark").node, NodeId::broker(2));
}

#[test]
fn the_card_adds_what_the_deciding_node_cannot_know() {
    for (script, question, expected) in [
        ("pause broker-3\nrun 3s", "high-watermark", "Broker 3 is frozen."),
        ("isolate broker-1\nrun 12s", "high-watermark broker-1", "Broker 2 leads now"),
        ("pause broker-3\nrun 15s", "orders-0@3", "Broker 3 left the ISR"),
        (
            "crash majority:metadata\ncrash broker-3\nrun 5s",
            "acknowledgement",
            "The commit waits for broker 3. Broker 3 is down. The ISR cannot change, because the controllers have no majority.",
        ),
        ("crash majority:metadata\ncrash broker-3\nrun 50s", "isr", "the controllers have no majority"),
        (
            "crash broker-3\nrun 4s\ncrash controller\nrun 6s",
            "fencing broker-3",
            "restarts every broker’s timeout",
        ),
        (
            "crash broker-1\nrun 15s\nstart broker-1\nuntil unfenced broker-1",
            "isr broker-1",
            "has not heard that yet",
        ),
        ("crash controller\nuntil note BecameQuorumLeader", "step", "not the active controller yet"),
        (
            "cut broker-1 broker-2\ncut broker-1 broker-3\nrun 5s\nisolate broker-1\nrun 12s\nheal all\nrun 5s",
            "truncation",
            "while it acted as the leader",
        ),
    ] {
        let mut model = after(script);
        ask(&mut model, question);
        let remarks = model.why_contents().unwrap().answer.remarks[0].join(" ");
        assert!(remarks.contains(expected), "{question}: {remarks}");
    }
}

#[test]
fn a_missing_follower_causes_no_election_and_the_card_says_why() {
    let mut model = after("");
    let follower = model.session.view().controllers.iter().find(|it| !it.active).unwrap().id;
    model.show_scene(Subject::Quorum);
    model.send(ActMsg::Line(format!("pause {follower}")));
    model.send(WhyMsg::Toggle);
    assert!(model.why_contents().unwrap().answer.inaction.clone().unwrap().contains("2 of 3"));
    model.send(TimeMsg::Until("time >= 20s".into()));
    model.send(ActMsg::Line(format!("resume {follower}")));
    model.send(WhyMsg::Ask(Query::STEP));
    assert!(model.why_contents().unwrap().answer.inaction.clone().unwrap().contains("first reads"));
}
