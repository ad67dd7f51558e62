//! The scenes from one node's point of view.

use crate::checks::{self, CheckResult, Findings};
use crate::runs::{self, SMALL};
use crate::{labels, rules};
use kraftscope_core::beats::{self, Beat, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, StepId, TopicId, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::node::Loss;
use kraftscope_core::time::Time;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::{Picture, Snapshot, Stage, belief};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

/// The stage beside the card on a laptop and a tablet, and above it on a phone.
const STAGE_SIZES: [(f64, f64); 3] = [(950.0, 500.0), (700.0, 500.0), (384.0, 320.0)];
const ORDERS: Subject = Subject::Partition(TopicPartition { topic: TopicId(0), partition: 0 });

fn subjects(history: &History) -> Vec<Subject> {
    Subject::all(&history.sim().view(0), 1)
        .into_iter()
        .filter(|candidate| belief::supports(*candidate))
        .collect()
}

fn still(history: &History, node: NodeId, subject: Subject, time: Time) -> Picture {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let snapshot = Snapshot::seen_by(history, history.event(), node, subject).expect("the node exists");
    Stage::new(words, subject, STAGE_SIZES[0]).still(&snapshot, time)
}

fn frames(stage: &Stage<'_>, history: &History, node: NodeId, beat: &Beat) -> [Picture; 3] {
    let seen = |event| Snapshot::seen_by(history, event, node, stage.subject).expect("the node exists");
    let samples = [0.4, 0.85, 1.0];
    let after = seen(beat.to.event);
    if beat.is_lapse() {
        return samples.map(|progress| stage.lapse(beat, &after, progress));
    }
    let animation = stage.animate(beat, &seen(beat.from.event), &after);
    samples.map(|progress| animation.frame(progress))
}

fn text_of(picture: &Picture) -> String {
    checks::texts(picture).into_iter().map(|(text, _)| text).collect::<Vec<_>>().join("|")
}

fn table(history: &History, node: NodeId, subject: Subject) -> Vec<String> {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let differences = belief::differences(history.sim(), node, subject);
    differences.iter().map(|difference| difference.describe(&words, subject).join(" | ")).collect()
}

#[test]
fn nothing_that_happens_to_other_nodes_changes_the_picture() {
    for mode in Mode::ALL {
        let (mut history, (from, until)) = runs::with_faults(mode, 1);
        let subjects = subjects(&history);
        let nodes: Vec<NodeId> = belief::viewpoints(history.sim()).collect();
        let everyone: Vec<NodeId> = history.sim().world().slots.iter().map(|slot| slot.id).collect();
        let rounds = 3 * nodes.len() as u64;
        // Each round replaces the rest of the run, so they go backwards.
        for (round, &node) in (0..rounds).rev().zip(nodes.iter().cycle()) {
            history.seek(StepId(from.event.0 + (until.event.0 - from.event.0) * round / rounds));
            let time = history.now();
            let pictures = |history: &History| -> Vec<Picture> {
                subjects.iter().map(|subject| still(history, node, *subject, time)).collect()
            };
            // While it is frozen, the others continue: they fence it, elect leaders and write records.
            let _ = history.act(time, Action::Isolate(node));
            let _ = history.act(time, Action::Pause(node));
            let before = pictures(&history);
            let truth = history.sim().view(16);
            runs::play(&mut history, "run 20s");
            assert!(pictures(&history) == before, "{node} saw the others run, from {time} in {mode:?}");
            for &other in everyone.iter().filter(|other| **other != node) {
                let _ = history.act(history.now(), Action::Crash(other, Loss::Unflushed));
            }
            assert_ne!(history.sim().view(16).brokers, truth.brokers);
            assert!(pictures(&history) == before, "{node} saw the others crash, from {time} in {mode:?}");
        }
    }
}

#[test]
fn an_event_at_another_node_does_not_change_the_picture() {
    for mode in Mode::ALL {
        let (mut history, stretch) = runs::with_faults(mode, 4);
        let subjects = subjects(&history);
        let nodes: Vec<NodeId> = belief::viewpoints(history.sim()).collect();
        let beats = beats::between(&history, Subject::Cluster, stretch, false);
        let mut compared = 0;
        for (part, &subject) in
            beats.iter().filter_map(|beat| beat.main().next()).zip(subjects.iter().cycle())
        {
            let actor = history.step_log(part.at.event).unwrap().node;
            let bystanders = nodes.iter().filter(|node| ![actor, part.node].contains(&Some(**node)));
            let pictures = |history: &History| -> Vec<Picture> {
                bystanders.clone().map(|node| still(history, *node, subject, part.at.time)).collect()
            };
            history.seek(StepId(part.at.event.0 - 1));
            let before = pictures(&history);
            history.step();
            assert!(pictures(&history) == before, "{part:?} in {subject:?}, {mode:?}");
            compared += before.len();
        }
        assert!(compared > 50, "{compared}");
    }
}

#[test]
fn a_cut_off_leader_and_its_producer_miss_the_election() {
    let mut history = runs::cluster(Mode::KRaft, 1, SMALL);
    let broker = NodeId::broker(1);
    runs::play(&mut history, "send producer-1 orders-0 k 2; run 2s");
    assert_eq!(table(&history, broker, ORDERS), [""; 0]);
    let story = runs::story(&mut history, "cluster", "isolate broker-1; run 12s");
    let expected = [
        "Leader | broker 1 | broker 2",
        "Leader epoch | 0 | 1",
        "ISR | 1, 2, 3 | 2, 3",
        "Status of broker 1 | alive | fenced",
    ];
    assert_eq!(table(&history, broker, ORDERS), expected);
    assert_eq!(table(&history, NodeId::producer(1), ORDERS)[0], expected[0]);
    let text = text_of(&still(&history, broker, ORDERS, history.now()));
    assert!(
        text.contains("leader · e0") && text.contains("last heard 12 s ago") && text.contains('?'),
        "{text}"
    );

    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage::new(words, Subject::Cluster, STAGE_SIZES[0]);
    for beat in &story {
        let text = text_of(&frames(&stage, &history, broker, beat)[2]);
        assert_eq!(text.contains("Broker 1 does not see this happen"), !beat.is_lapse(), "{text}");
        assert!(
            ["fenced", "network", "timeout", "new leader"].iter().all(|word| !text.contains(word)),
            "{text}"
        );
    }
}

#[test]
fn a_node_that_is_down_says_so() {
    let mut history = runs::cluster(Mode::KRaft, 1, SMALL);
    runs::play(&mut history, "crash broker-1");
    for subject in subjects(&history) {
        assert!(text_of(&still(&history, NodeId::broker(1), subject, history.now())).contains("It is down"));
    }
}

#[test]
fn every_node_of_a_quiet_cluster_is_up_to_date() {
    for mode in Mode::ALL {
        let mut history = runs::cluster(mode, 1, SMALL);
        runs::play(&mut history, "send producer-1 orders-0 k 2; run 3s");
        for node in belief::viewpoints(history.sim()) {
            assert_eq!(table(&history, node, Subject::Cluster), [""; 0], "{node} in {mode:?}");
        }
    }
}

fn verdicts(stage: &Stage<'_>, frames: &[Picture; 3]) -> [(&'static str, CheckResult); 9] {
    let last = &frames[2];
    let mut steady = frames.iter().filter(|frame| !rules::is_reordering(frame));
    [
        ("labels are translated", checks::translated(last, stage.words.lang)),
        ("text is inside and apart", checks::legible(last)),
        ("no text is covered", steady.try_for_each(rules::uncovered)),
        ("no text is clipped", frames.iter().try_for_each(rules::unclipped)),
        ("no text is faded", rules::unfaded(last)),
        ("no line crosses text", rules::uncrossed(last, |_| true)),
        ("lines avoid other processes", rules::lines_avoid_others(last)),
        ("slots are free", labels::slots_are_free(last)),
        ("text is large enough", checks::size(stage, last)),
    ]
}

#[test]
fn beats_are_readable_from_any_point_of_view() {
    let mut findings = Findings::default();
    let mut screens = Lang::ALL.into_iter().flat_map(|lang| STAGE_SIZES.map(|size| (lang, size))).cycle();
    for (mode, seed) in Mode::ALL.into_iter().zip([8, 1, 7]) {
        let (mut history, stretch) = runs::with_faults(mode, seed);
        let names = history.names();
        let nodes: Vec<NodeId> = belief::viewpoints(history.sim()).collect();
        for subject in subjects(&history) {
            for (beat, &other) in
                beats::between(&history, subject, stretch, false).iter().zip(nodes.iter().cycle())
            {
                history.seek(beat.from.event);
                let actor = beat.main().find_map(|part| part.node).filter(|node| nodes.contains(node));
                for (node, (lang, size)) in actor.into_iter().chain([other]).zip(&mut screens) {
                    let stage = Stage::new(Words { lang, mode, topics: &names }, subject, size);
                    let place = || {
                        let scene = subject.show(&names);
                        format!(
                            "{mode:?} {seed}, {scene} as {node}, {:?} at {}, {size:?}",
                            beat.kind, beat.to.time
                        )
                    };
                    for (rule, verdict) in verdicts(&stage, &frames(&stage, &history, node, beat)) {
                        findings.check(rule, place, verdict);
                    }
                }
            }
        }
    }
    findings.assert_none();
}

#[test]
fn a_voter_sees_the_request_and_its_own_answer_but_no_tally() {
    let mut history = runs::cluster(Mode::KRaft, 1, SMALL);
    let leader = history.sim().world().active_controller().unwrap();
    let story = runs::story(&mut history, "quorum", &format!("crash {leader}; run 6s"));
    let beat = story.iter().rfind(|beat| beat.kind == beats::Kind::Ballot).unwrap();
    let voter = beat.main().find_map(|part| part.node).unwrap();
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let text =
        text_of(&frames(&Stage::new(words, Subject::Quorum, STAGE_SIZES[0]), &history, voter, beat)[2]);
    assert!(
        text.contains("Vote for me")
            && text.contains('✓')
            && !text.contains("votes")
            && !text.contains("majority"),
        "{text}"
    );
}
