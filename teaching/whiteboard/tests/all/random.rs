//! Legal states from the abstract models. For all 1,000 of each kind, with times:
//!
//! `KRAFTSCOPE_FULL=true cargo test -p kraftscope-whiteboard --test all random:: -- --nocapture`
//!
//! `WHITEBOARD_SEED` sets the first seed.

use crate::histories::assert_natural;
use crate::models::{State, partition, raft};
use crate::{drawing, replay, verdict};
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_core::view::{Health, LogView};
use kraftscope_whiteboard::Verdict;
use std::time::Instant;
use test_support::sample;

/// Reads the state from the page's view, which the planner does not use.
fn shown(history: &History) -> State {
    let view = history.sim().view(0);
    let has_isr = view.mode == Mode::KRaft;
    let partition = &view.partitions[0];
    let copies = || partition.copies.iter();
    let epochs = |log: &LogView| {
        let epoch_at =
            |offset| log.epochs.iter().rfind(|entry| entry.start.0 <= offset).expect("an epoch").epoch.0;
        (0..log.end.0).map(epoch_at).collect()
    };
    let running_leader = copies().find(|copy| copy.is_true_leader && copy.health == Health::Up);
    State {
        logs: copies().map(|copy| epochs(&copy.log)).collect(),
        down: copies().map(|copy| copy.health == Health::Down).collect(),
        out: copies().map(|copy| has_isr && !copy.in_isr).collect(),
        leader: copies().position(|copy| copy.is_true_leader),
        hw: running_leader.and_then(|copy| copy.log.hw).map(|hw| hw.0 as usize),
        min_isr: has_isr.then_some(partition.min_isr as usize),
    }
}

fn sweep(generate: fn(u64) -> State) {
    let first = std::env::var("WHITEBOARD_SEED").map_or(0, |seed| seed.parse().expect("a number"));
    let mut times = Vec::new();
    let mut missed = 0;
    for seed in test_support::fixed_sample(first..first + 1000, 20) {
        let state = generate(seed);
        let text = state.text();
        let began = Instant::now();
        let verdict = verdict(&text);
        times.push(began.elapsed());
        match verdict {
            Verdict::Possible(solution) => {
                let history = replay(&solution, "");
                assert_eq!(shown(&history), state, "{text}");
                assert_natural(&solution, history);
                if seed % 4 == 0 {
                    let candidates = solution.answers().expect(&text).candidates;
                    for ballot in solution.state.ballots().iter().filter(|ballot| !state.down[ballot.row]) {
                        let candidate = candidates.iter().find(|it| it.row == ballot.row).expect(&text);
                        assert_eq!(
                            (candidate.wins, &candidate.votes),
                            (ballot.wins, &ballot.votes),
                            "{text}"
                        );
                    }
                }
            }
            Verdict::Impossible(violation) => panic!("{text}: {violation:?}"),
            Verdict::NotFound(hint) => {
                println!("not found: {text} ({hint:?})");
                missed += 1;
            }
        }
    }
    times.sort();
    let count = times.len();
    let percentiles = [50, 95, 99, 100].map(|percent| times[(count - 1) * percent / 100]);
    println!("{} of {count} reached; p50, p95, p99, max: {percentiles:.0?}", count - missed);
    assert!(missed <= count.div_ceil(100));
}

#[test]
fn legal_partitions_are_reached_exactly() {
    sweep(partition::generate);
}

#[test]
fn legal_raft_groups_are_reached_exactly() {
    sweep(raft::generate);
}

#[test]
fn the_models_reach_the_limits_and_break_no_rule() {
    for (generate, max_rows) in [(partition::generate as fn(u64) -> State, 5), (raft::generate, 7)] {
        let states: Vec<State> = sample(0..10_000, 300).into_iter().map(generate).collect();
        assert_eq!(states.iter().map(State::records).max(), Some(16));
        assert_eq!(states.iter().map(State::epochs).max(), Some(8));
        assert_eq!(states.iter().map(|state| state.logs.len()).max(), Some(max_rows));
        for text in states.iter().map(State::text) {
            assert_eq!(drawing(&text).violation(), None, "{text}");
        }
    }
}
