//! Verdicts, lessons and pictures agree with the runs.

use super::*;
use crate::activities::compare::story::Topic;
use crate::activities::visit::Visit;
use crate::model::PageMsg;
use kraftscope_core::account::{PhaseKind, working_controller, write_status};
use kraftscope_core::view::Health;

const SEND: &str = "send producer-1 orders-0";

/// `header` has the comments and the topic.
fn after_faults(header: &str, lines: &str) -> Model {
    let lines = lines.replace("; ", "\n").replace("SEND", SEND);
    opened(&format!(
        "{header} partitions 1 first-broker 2\nseed 2\nproducer topics orders\n----\nuntil ready\nrun 3s\n{SEND} - 2\nuntil acked = 2\nuntil time >= 15s\n{lines}\n"
    ))
}

#[test]
fn a_lesson_that_the_runs_contradict_gives_way_to_their_verdict() {
    let mut faults = Vec::new();
    for (name, cluster, lines, expected) in [
        (
            "controller-crash",
            "topic orders replicas 3",
            "slow controller 1500ms; SEND; run 20s",
            "With ZooKeeper, writes slowed down, and waited up to 1.5 s",
        ),
        (
            "majority-lost",
            "brokers 4\ntopic orders replicas 3",
            "crash broker-2; crash broker-3; crash broker-4; SEND; run 40s",
            "In every run, writes stopped, and have not resumed",
        ),
        (
            "leader-shutdown",
            "topic orders replicas 1",
            "shutdown broker-2; run 30s",
            "In every run, writes are blocked",
        ),
        (
            "metadata-majority-lost",
            "brokers 4\ntopic orders replicas 3",
            "crash broker-4; run 30s; crash majority:metadata; slow broker-3 3s; SEND; run 10s",
            "the leader waits for broker 3 · 3.0 s",
        ),
        (
            "leader-crash",
            "topic orders replicas 3",
            "isolate majority:metadata; crash leader:orders-0; SEND; run 40s",
            "the metadata has no majority · 40.0 s",
        ),
    ] {
        let model = after_faults(
            &format!("# compare modes zookeeper kraft kafkaraft\n# scenario {name}\n{cluster}"),
            lines,
        );
        let (chart, caption) = slide(&model).expect("a result");
        let labels = Vec::from_iter(chart.bars[1].segments.iter().map(|it| &it.labels[0]));
        let shown = format!("{} {} {labels:?}", caption.sentence(), caption.why);
        if !shown.contains(expected) || caption.sentence() != model.report().expect("a result").verdict {
            faults.push(shown);
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn equal_sessions_change_the_lesson() {
    for (name, lesson) in [
        ("leader-crash-all", "equal-raft"),
        ("controller-crash", "controller-equal"),
        ("both-crash", "restarted"),
    ] {
        let mut model = built_in(name);
        model.send(CompareMsg::EqualSessions);
        assert_eq!(lessons::declared(state(&model), "# lesson "), Some(lesson));
    }
}

#[test]
fn a_part_of_the_result_shows_its_own_variant_and_leads_back() {
    let mut model = built_in("leader-crash");
    model.send(TimeMsg::ToEnd);
    let text = model.text();
    for destination in state(&model).slide(&model).0.destinations.into_values() {
        model.send(Visit(destination.clone()));
        assert_eq!(
            (model.session.genesis().mode, model.position()),
            (Mode::ALL[destination.run], destination.at)
        );
        model.send(PageMsg::Return);
        assert_eq!(model.text(), text);
    }
}

/// Whether the picture shows what the caption says. `None` unless the step is a phase.
fn shows_its_phase(model: &Model) -> Option<bool> {
    let compare = state(model);
    let beat = &model.reel.shot()?.beat;
    let step = compare.story.as_ref()?.steps.iter().find(|step| step.beat == **beat)?;
    let Topic::Phase(phase) = step.topic else { return None };
    let sim = model.session.history().sim();
    let view = sim.view(0);
    let row = &view.partitions[0];
    let leader = row.copies.iter().find(|copy| Some(copy.broker) == row.leader && copy.health == Health::Up);
    let is_uncommitted = leader.is_some_and(|copy| copy.waiting_produces > 0);
    Some(match phase.kind {
        PhaseKind::Session(node) | PhaseKind::RestartedSession(node) => {
            view.brokers.iter().any(|it| it.id == node && !it.fenced)
                && (row.isr.contains(node) || !row.replicas.contains(node))
        }
        PhaseKind::Follower(node) | PhaseKind::Lag(node, _) => {
            is_uncommitted && (view.mode == Mode::KafkaRaft || row.isr.contains(node))
        }
        PhaseKind::Election(node) => row.leader == Some(node),
        PhaseKind::ElectionTimeout(node) => row.leader != Some(node),
        PhaseKind::ControllerElection => working_controller(sim).is_some(),
        PhaseKind::ControllerTimeout | PhaseKind::NoQuorum => working_controller(sim).is_none(),
        PhaseKind::SmallIsr => row.isr.len() < row.min_isr,
        PhaseKind::Leaderless => leader.is_none(),
        PhaseKind::RequestTimeout => leader.is_some() && !view.producers[0].in_flight.is_empty(),
        PhaseKind::Other(state) => write_status(sim, view.producers[0].id, row.partition).state == state,
        _ => write_status(sim, view.producers[0].id, row.partition).is_stopped(),
    })
}

#[test]
fn the_picture_of_each_phase_shows_the_state_that_its_caption_names() {
    let others = [
        "isolate producer-1; SEND; run 3s; heal all; run 3s",
        "crash broker-3; crash broker-1; SEND; run 25s; start down; run 15s",
        "pause broker-2; SEND; run 4s; resume broker-2; run 3s",
        "cut broker-2 broker-3; SEND; run 46s",
        "crash brokers; SEND; run 22s; start down; run 25s",
        "slow broker-3 2s; slow broker-1 3s; SEND; run 8s",
        "isolate broker-2; SEND; run 35s",
    ];
    let header = "# compare modes zookeeper kraft kafkaraft\ntopic orders replicas 3 min.insync.replicas 2";
    let others =
        test_support::sample(others, 3).into_iter().map(|lines| (lines, after_faults(header, lines)));
    let mut checked = 0;
    let mut faults = Vec::new();
    for (name, mut model) in
        SCRIPTS.iter().map(|(name, _)| (*name, built_in(&format!("{name}-all")))).chain(others)
    {
        while state(&model).screen == Screen::Story {
            let is_shown = shows_its_phase(&model);
            checked += usize::from(is_shown.is_some());
            if is_shown == Some(false) {
                faults.push(format!("{name}, {:?}: {}", model.session.genesis().mode, sentence(&model)));
            }
            press(&mut model, TimeMsg::Forward);
        }
    }
    assert!(faults.is_empty() && checked > 50, "{checked}: {faults:#?}");
}
