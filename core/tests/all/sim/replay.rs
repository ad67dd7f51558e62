//! A replay repeats any part of a run, with the details that the run does not store.

use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::StepId;
use kraftscope_core::note::Note;
use kraftscope_core::world::action::Action;
use std::collections::BTreeMap;

fn run() -> History {
    let text = "brokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\nproducer topics orders interval 300ms\n\
                ----\nuntil ready\nrun 2s\ncut broker-1 broker-2\nrun 2s\nheal all\ncrash broker-3\nrun 20s\n";
    History::from_text(text).expect("a valid scenario")
}

#[test]
fn seeking_in_either_direction_gives_the_state_of_the_run() {
    let mut history = run();
    history.seek(StepId(1100));
    let mut expected = history.clone();
    let mut replay = Replay::before(&history, StepId(1));
    for event in [1200, 1100, 3, 0, 1000, 1001, u64::MAX].map(StepId) {
        replay.seek(&history, event);
        expected.seek(event.min(history.end()));
        assert_eq!(replay.sim().digest(), expected.digest(), "{event:?}");
    }
}

#[test]
fn a_replay_starts_from_the_nearest_snapshot_or_the_cursor() {
    let mut history = run();
    history.seek(StepId(1100));
    assert_eq!(Replay::near(&history, StepId(1099)).event(), StepId(1000));
    assert_eq!(Replay::near(&history, StepId(1101)).event(), StepId(1100));
}

#[test]
fn a_replay_passes_the_end_of_the_run_only_on_request() {
    let mut history = run();
    let mut replay = Replay::after(&history, history.end());
    assert!(!replay.advance(&history));
    assert!(replay.advance_or_simulate(&history));
    history.step();
    assert_eq!(replay.sim().digest(), history.digest());
}

#[test]
fn every_message_is_reported_when_it_is_sent_and_when_it_arrives_or_is_lost() {
    let mut history = run();
    while history.sim().packets().next().is_none() {
        history.step();
    }
    let (dropped, _) = history.sim().packets().next().unwrap();
    history.act(history.now(), Action::Drop(dropped)).unwrap();

    let mut replay = Replay::before(&history, StepId(1));
    let mut sent = BTreeMap::new();
    let mut decisions = Vec::new();
    while replay.event() < history.end() {
        let report = replay.advance_reporting(&history).unwrap();
        let step = replay.step();
        assert!(history.notes_of(step.event).eq(&step.notes));
        let expected = step.action.unwrap().message().map(|id| &sent[&id]);
        assert_eq!(report.message.as_ref().map(|(_, packet)| &packet.parcel), expected, "{step:?}");
        if matches!(step.notes[..], [Note::MessageBlocked { .. } | Note::MessageDropped { .. }]) {
            assert!(!report.is_received, "{step:?}");
        } else if expected.is_some() && !report.decisions.is_empty() {
            assert!(report.is_received, "{step:?}");
        }
        sent.extend(report.sent.into_iter().map(|(id, packet)| (id, packet.parcel)));
        decisions.extend(report.decisions);
    }
    assert!(history.decisions(StepId(0)..StepId(u64::MAX)).eq(decisions));
    assert_eq!(replay.sim().digest(), history.digest());
}
