//! Each voter has one seat in the ring, and an election can be read from the voters and their wires.

use crate::checks::{DESKTOP, Findings, STAGE_SIZES};
use crate::elections::{controller, items, shows, tally};
use crate::marks::still;
use crate::runs::{cluster, play, story};
use kraftscope_core::beats::{self, Beat, Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::{Form, Hit, Item, Paint, Picture, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

fn quorum(count: usize) -> History {
    cluster(Mode::KRaft, 1, &format!("controllers {count}; brokers 1"))
}

fn frame(history: &mut History, beat: &Beat, size: (f64, f64), progress: f64) -> Picture {
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    Stage::new(words, Subject::Quorum, size).sample(history, beat, [progress].into_iter()).remove(0)
}

fn station(picture: &Picture, voter: NodeId) -> Rect {
    let own: Vec<_> = picture.targets.iter().filter(|target| target.hit == Hit::Node(voter)).collect();
    assert_eq!(own.iter().filter(|target| !target.label.is_empty()).count(), 1, "{voter} has one button");
    // The last is its row.
    own[..own.len() - 1].iter().map(|target| target.area).fold(own[0].area, Rect::union)
}

/// The area of the first shape of a voter's item.
fn outline(picture: &Picture, item: &str, voter: NodeId) -> Rect {
    let Form::Box(area, _) = items(picture, &format!("{item} {voter}"))[0].shapes[0].form else {
        panic!("{item}")
    };
    area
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
            assert!(item.texts().all(|(_, text)| station(&picture, item.owner.unwrap()).encloses(&text)));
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
        assert!(station(&early, leader).grow(30.0).contains(items(&early, "parcel")[0].shift));
        assert_eq!(tally(&early, leader).matches('✓').count(), 1);
        assert!(tally(&last, leader).starts_with("confirmed"));
        assert_eq!(tally(&last, leader).matches('✓').count(), count / 2 + 1);
        assert!(
            items(&last, "wire").iter().any(|label| label.texts().any(|(text, _)| text.starts_with("Here")))
        );
    }
}

#[test]
fn a_click_on_a_wire_selects_the_link_between_its_rings() {
    for count in 3..=5 {
        let picture = still(&quorum(count), Subject::Quorum, &[]);
        let wires = items(&picture, "link");
        assert_eq!(wires.len(), count * (count - 1) / 2);
        for wire in wires {
            let Form::Curve(path) = wire.shapes[0].form else { panic!("{wire:?}") };
            let touches = |node| {
                let ring = outline(&picture, "dial", node);
                [path.at(0.0), path.end()]
                    .iter()
                    .any(|end| (end.distance(ring.middle()) - ring.w / 2.0).abs() < 5.0)
            };
            let hit = picture.hit(path.at(if count == 4 { 0.3 } else { 0.5 })).map(|target| target.hit);
            assert!(
                matches!(hit, Some(Hit::Link(a, b)) if touches(a) && touches(b)),
                "{}: {hit:?}",
                wire.key
            );
        }
    }
}

#[test]
fn figures_keep_their_size_while_the_network_is_split_and_the_logs_drift_apart() {
    let mut history = quorum(5);
    let voter = NodeId::controller(2);
    let whole = outline(&still(&history, Subject::Quorum, &[]), "dial", voter);
    for other in [1, 3, 4] {
        play(
            &mut history,
            &format!("cut controller-2 controller-{other}; cut controller-5 controller-{other}"),
        );
    }
    play(&mut history, "run 20s");
    let split = outline(&still(&history, Subject::Quorum, &[]), "dial", voter);
    assert!((split.w - whole.w).abs() < 0.01);
}

#[test]
fn the_logs_are_aligned_beside_the_ring_and_nothing_moves_during_an_election() {
    for count in [3, 5, 7] {
        let mut history = quorum(count);
        let leader = controller(&history);
        play(&mut history, &format!("run 2200ms; crash {leader}"));
        let before = still(&history, Subject::Quorum, &[]);
        play(&mut history, "until note ControllerActivated");
        let after = still(&history, Subject::Quorum, &[]);
        let first = outline(&after, "shelf", NodeId::controller(1));
        for voter in (1..=count as u16).map(NodeId::controller) {
            let [dial, shelf] = ["dial", "shelf"].map(|item| outline(&after, item, voter));
            assert_eq!(station(&before, voter), station(&after, voter));
            assert_eq!(outline(&before, "shelf", voter), shelf);
            assert!(dial.right() < first.x && (shelf.x, shelf.w) == (first.x, first.w), "{voter} of {count}");
        }
    }
}

#[test]
fn a_metadata_record_says_what_it_decides_and_no_ops_are_folded() {
    let mut history = cluster(Mode::KRaft, 1, "brokers 2; topic orders replicas 2 first-broker 1");
    play(&mut history, "crash broker-1; run 15s");
    let picture = still(&history, Subject::Quorum, &[]);
    let records = items(&picture, "record controller-1");
    let words = |item: &&Item| item.texts().map(|(text, _)| text).collect::<Vec<_>>().join(" ");
    let said: Vec<String> = records.iter().map(words).collect();
    assert!(said.iter().any(|text| text == "e1 broker 2 leads orders-0"), "{said:?}");
    // Only the last no-op has a place of its own.
    assert_eq!(said.iter().filter(|text| *text == "e1").count(), 1, "{said:?}");
}

#[test]
fn a_vote_moves_from_the_candidate_into_its_seat_and_the_winner_is_crowned() {
    let mut history = quorum(3);
    let script = format!("crash {}; until note ControllerActivated", controller(&history));
    let beats = story(&mut history, "quorum", &script);
    let winner = controller(&history);
    let [ballot, elected] =
        [Kind::Ballot, Kind::Elected].map(|kind| beats.iter().rfind(|beat| beat.kind == kind).unwrap());
    for size in STAGE_SIZES {
        let votes_in_ring = [0.85, 1.0].map(|progress| {
            let picture = frame(&mut history, ballot, size, progress);
            let ring = outline(&picture, "dial", winner);
            assert!(items(&picture, "crown").is_empty());
            let shapes = items(&picture, "tally").into_iter().flat_map(|item| &item.shapes);
            shapes
                .filter(|shape| {
                    shape.fill == Paint::Ok
                        && matches!(shape.form, Form::Box(area, _) if ring.encloses(&area))
                })
                .count()
        });
        assert_eq!(votes_in_ring, [1, 0], "{size:?}");
        assert_eq!(items(&frame(&mut history, elected, size, 1.0), &format!("crown {winner}")).len(), 1);
    }
}
