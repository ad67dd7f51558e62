//! The scenario and the steps of a solution.

use crate::{drawing, replay, solution, state_of};
use kraftscope_core::history::{History, play_line};
use kraftscope_core::id::TopicPartition;
use kraftscope_core::scenario::Line;
use kraftscope_core::time::Span;
use kraftscope_core::wire::Message;
use kraftscope_core::world::net::Net;
use kraftscope_core::world::queue::Parcel;
use kraftscope_whiteboard::{Cause, Change, Drawing, Handover, Kind, Limit, Misfit, Solution};

/// Checks that nothing is left of the preparation, and that a healthy cluster takes a write without an election.
pub(crate) fn assert_natural(solution: &Solution, mut history: History) {
    let state = &solution.state;
    let sim = history.sim();
    assert!(
        solution.steps.last().is_none_or(|step| step.state == *state),
        "{state}{:?}",
        solution.steps.last()
    );
    assert!(*sim.net() == Net::default() && sim.held().is_empty() && history.gaps().is_empty(), "{state}");
    assert!(history.genesis().settings.changed().into_iter().next().is_none(), "{state}");
    assert_eq!(sim.world().machines.configs.lines(), "set producer-1 client.id kraftscope-draw\n", "{state}");
    let replicas = sim.view(0).partitions[0].replicas;
    assert_eq!(replicas, replicas.sorted(), "{state}");
    for (due, _, packet) in sim.queue().packets() {
        let may_carry_records = matches!(
            packet.parcel,
            Parcel::Message(
                _,
                Message::FetchResponse(_) | Message::ProduceRequest(_) | Message::PartitionRaft(_)
            )
        );
        assert!(due.since(packet.sent_at) <= Span::millis(2) && !may_carry_records, "{state}{packet:?}");
    }
    let has_loss = solution
        .steps
        .iter()
        .any(|step| matches!(step.change, Change::LostPower { .. } | Change::MinIsrRaised { .. }));
    assert!(has_loss || sim.checker().expect("checks are on").lost().next().is_none(), "{state}");

    let running = state.rows.iter().filter(|row| !row.down).count();
    let is_healthy = match state.kind {
        Kind::Partition => {
            state.rows.iter().all(|row| row.out || !row.down) && Some(running) >= state.min_insync_replicas
        }
        Kind::Raft => {
            2 * running > state.rows.len()
                && !solution.steps.iter().any(|step| matches!(step.change, Change::CutOff { .. }))
        }
    };
    let acknowledged = sim.view(0).producers[0].acknowledged;
    for line in ["run 300ms", "send producer-1 orders", "run 2s"] {
        let line = Line::parse(line, &history.names()).expect("a line");
        play_line(&mut history, &line).expect("it runs");
    }
    assert_eq!(history.sim().checker().expect("checks are on").broken_count(), 0, "{state}");
    if is_healthy && state.leader.is_some() {
        let view = history.sim().view(0);
        assert_eq!(view.producers[0].acknowledged, acknowledged + 1, "{state}");
        assert_eq!(view.partitions[0].leader_epoch.0, solution.epoch, "{state}");
    }
}

#[test]
fn unusual_states_are_reached_and_each_step_shows_the_real_run() {
    for text in [
        "partition / - / -",
        "partition / 1 1 2 2 leader / 1 1 2 / 1 1 1 out down / high-watermark 3",
        "partition / 0 1 / -",
        "partition / 1 1 leader / 1 1 1 1",
        "partition / 1 1 1 leader / 1 down / high-watermark 3",
        "partition / 1 leader down / 1 1 1",
        "partition / 1 1 1 out down / 1 out",
        "partition / 1 1 1 leader / 1 1 out / high-watermark 2",
        "partition / 1 1 1 / 1 out / - out / min.insync.replicas 2",
        "partition / 1 1 1 / 1 out / min.insync.replicas 2 / high-watermark 2",
        "partition / 1 1 1 3 leader / 1 1 1 / 1 2 out / high-watermark 2",
        "partition / 1 2 leader / 1 2 / - out down / high-watermark 0",
        "partition / 7 40 e120 / 7 41",
        "raft / - / - / - down",
        "raft / 1 1 1 leader / 1 2 / 1 2",
        "raft / 1 1 down / 1 1 down / 1 down",
        "raft / 1 1 1 leader / 1 1 1 / 1 1 1 / high-watermark 1",
        "raft / 1 3 5 / 1 2 / 1 2 / 1 2 / 1 3 5 leader",
        "raft / 7 40 e120 leader / 7 / 7",
    ] {
        let solution = solution(text);
        let mut history = replay(&solution, "");
        assert_eq!(state_of(&history), drawing(text).completed(), "{text}");
        assert_natural(&solution, history.clone());
        for step in &solution.steps {
            history.seek(step.event);
            assert_eq!(state_of(&history), step.state, "{text}");
        }
    }
}

fn changes(text: &str) -> Vec<Change> {
    solution(text).steps.into_iter().map(|step| step.change).collect()
}

#[test]
fn a_history_says_who_led_wrote_and_copied() {
    let copied = |rows: &[usize], end| Change::Copied { rows: rows.to_vec(), end, truncated: Vec::new() };
    assert_eq!(
        changes("partition / 1 1 1 / 1 1 / 1 1 down"),
        [
            Change::Appointed { leader: 0 },
            Change::Wrote { leader: 0, start: 0, end: 2 },
            copied(&[1, 2], 2),
            Change::Committed { high_watermark: 2 },
            Change::Wrote { leader: 0, start: 2, end: 3 },
            Change::WentDown { rows: vec![2] },
        ]
    );
    assert_eq!(
        changes("raft / 1 1 / 1 2 leader / 1"),
        [
            Change::Elected { leader: 0, votes: vec![0, 1, 2] },
            copied(&[1, 2], 1),
            Change::Committed { high_watermark: 1 },
            Change::Wrote { leader: 0, start: 1, end: 2 },
            Change::Elected { leader: 1, votes: vec![1, 2] },
        ]
    );
}

#[test]
fn a_run_is_drawn_in_the_order_of_its_replicas_if_it_fits() {
    let draw = |script: &str| {
        let text = format!("topic t replicas 3 first-broker 2\nproducer topics t\n----\n{script}");
        Drawing::of_run(History::from_text(&text).expect("a scenario").sim(), TopicPartition::default())
    };
    let written = "until running p1\nsend p1 t - 2\nrun 1s\n";
    assert_eq!(
        draw(&format!("{written}crash b1")),
        Ok(drawing("partition / 0 0 / 0 0 / 0 0 down").completed())
    );
    assert_eq!(draw(&format!("{written}delete-records t-0 1")), Err(Misfit::RecordsRemoved));
    assert_eq!(draw(&format!("{written}send p1 t - 15\nrun 1s")), Err(Misfit::Limit(Limit::Records)));
    assert_eq!(draw(""), Err(Misfit::NoPartition));
}

#[test]
fn a_history_says_why_each_leader_was_replaced() {
    for (text, expected, line) in [
        ("partition / 0 0 0 / 0 0 1 leader", (0, 1, Cause::PreferredElection, 2..3), "\nelect orders-0"),
        ("raft / 1 1 / 1 2 leader / 1", (0, 1, Cause::Timeout, 0..0), "\ncall broker-2 elect"),
        ("raft / 1 3 leader / - / -", (0, 0, Cause::FailedElection, 0..0), "\ncall broker-2 elect"),
    ] {
        let Solution { steps, scenario, .. } = solution(text);
        let handover = (0..=steps.len()).find_map(|end| Handover::at_end_of(&steps[..end])).expect(text);
        assert!(
            scenario.contains(line) && handover.to_string().lines().all(|comment| scenario.contains(comment))
        );
        assert_eq!((handover.from, handover.to, handover.cause, handover.kept), expected);
    }
}
