//! Each voter appears once, and an election can be read from the voters and their wires.

use crate::checks::{DESKTOP, Findings, STAGE_SIZES};
use crate::elections::{controller, items, shows, tally};
use crate::marks::still;
use crate::runs::{cluster, play, story};
use kraftscope_core::beats::{self, Beat, Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::{Form, Hit, Picture, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

fn quorum(count: usize) -> History {
    cluster(Mode::KRaft, 1, &format!("controllers {count}; brokers 1"))
}

fn frame(history: &mut History, beat: &Beat, size: (f64, f64), progress: f64) -> Picture {
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    Stage::new(words, Subject::Quorum, size).sample(history, beat, [progress].into_iter()).remove(0)
}

fn card(picture: &Picture, voter: NodeId) -> Rect {
    let own: Vec<_> = picture.targets.iter().filter(|target| target.hit == Hit::Node(voter)).collect();
    assert_eq!(own.len(), 1, "{voter} appears once");
    own[0].area
}

#[test]
fn each_of_three_rivals_has_a_tally_and_a_refusal_names_the_vote() {
    let mut history = quorum(5);
    let others = |verb| [1, 2, 4, 5].map(|number| format!("{verb} controller-{number}")).join("; ");
    play(
        &mut history,
        &format!("crash controller-3; run 3s; {}; start controller-3; run 500ms", others("crash")),
    );
    let stretch = play(&mut history, &format!("{}; until note ControllerActivated", others("start")));
    let beats = beats::between(&history, Subject::Quorum, stretch, false);
    let [ballot, elected] =
        [Kind::Ballot, Kind::Elected].map(|kind| beats.iter().rfind(|beat| beat.kind == kind).unwrap());
    for size in STAGE_SIZES {
        let picture = frame(&mut history, ballot, size, 1.0);
        assert_eq!(items(&picture, "tally").len(), 3, "{size:?}");
        assert!(shows(&picture, "No: I voted for 5"), "{size:?}");
    }
    for beat in [ballot, elected] {
        let picture = frame(&mut history, beat, DESKTOP, 1.0);
        assert_eq!(tally(&picture, NodeId::controller(2)), "votes 1✕ 2✓ 3✕ 4✕ 5✕");
        for item in items(&picture, "tally") {
            assert!(item.texts().all(|(_, text)| card(&picture, item.owner.unwrap()).encloses(&text)));
        }
    }
    let mut findings = Findings::default();
    history.seek(stretch.1.event);
    findings.check_frames("three rivals", &mut history, Subject::Quorum, &[], stretch);
    findings.assert_none();
}

#[test]
fn the_first_record_travels_to_the_followers_before_a_majority_confirms_it() {
    for count in [3, 5] {
        let mut history = quorum(count);
        let script = format!("crash {}; until note ControllerActivated", controller(&history));
        let beats = story(&mut history, "quorum", &script);
        let leader = controller(&history);
        let [early, last] =
            [0.37, 1.0].map(|progress| frame(&mut history, beats.last().unwrap(), DESKTOP, progress));
        assert!(card(&early, leader).grow(30.0).contains(items(&early, "parcel")[0].shift));
        assert_eq!(tally(&early, leader).matches('✓').count(), 1);
        assert!(tally(&last, leader).starts_with("confirmed"));
        assert_eq!(tally(&last, leader).matches('✓').count(), count / 2 + 1);
        assert!(
            items(&last, "wire").iter().any(|label| label.texts().any(|(text, _)| text.starts_with("Here")))
        );
    }
}

#[test]
fn a_click_on_a_wire_selects_the_link_between_its_cards() {
    for count in 3..=5 {
        let picture = still(&quorum(count), Subject::Quorum, &[]);
        let wires = items(&picture, "link");
        assert_eq!(wires.len(), count * (count - 1) / 2);
        for wire in wires {
            let Form::Curve(path) = wire.shapes[0].form else { panic!("{wire:?}") };
            let touches = |node| {
                [path.at(0.0), path.end()].iter().any(|end| card(&picture, node).grow(5.0).contains(*end))
            };
            let hit = picture.hit(path.at(0.5)).map(|target| target.hit);
            assert!(
                matches!(hit, Some(Hit::Link(a, b)) if touches(a) && touches(b)),
                "{}: {hit:?}",
                wire.key
            );
        }
    }
}

#[test]
fn cards_keep_their_size_while_the_network_is_split_and_the_logs_drift_apart() {
    let mut history = quorum(5);
    let voter = NodeId::controller(2);
    let whole = card(&still(&history, Subject::Quorum, &[]), voter);
    for other in [1, 3, 4] {
        play(
            &mut history,
            &format!("cut controller-2 controller-{other}; cut controller-5 controller-{other}"),
        );
    }
    play(&mut history, "run 20s");
    let split = card(&still(&history, Subject::Quorum, &[]), voter);
    assert_eq!((split.w, split.h), (whole.w, whole.h));
}
