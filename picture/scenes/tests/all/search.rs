//! The ways of finding beats agree with each other.

use crate::checks::order;
use crate::runs::{SMALL, cluster, group, play, with_faults};
use kraftscope_core::beats::{self, Beat, Position, Progress, Search, Stretch, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_core::time::Time;

#[test]
fn searching_backwards_finds_the_same_beats_as_searching_forwards() {
    for mode in Mode::ALL {
        let (history, (_, until)) = with_faults(mode, 1);
        for subject in Subject::all(&history.sim().view(0), 1) {
            let all = beats::between(&history, subject, (Position::default(), until), false);
            for end in (0..all.len()).rev().step_by(all.len() / 5 + 1) {
                let found = beats::before(&history, subject, all[end].to, false);
                let outline = |beats: &[Beat]| {
                    beats.iter().map(|beat| (beat.kind, beat.from, beat.to)).collect::<Vec<_>>()
                };
                let expected = &all[(end + 1).saturating_sub(found.len().max(1))..=end];
                assert_eq!(outline(&found), outline(expected), "{mode:?}, {subject:?}");
            }
        }
        assert_eq!(beats::before(&history, Subject::Cluster, Position::default(), false), []);
    }
}

fn next(history: &History, time: Time, subject: Subject, budget: u64) -> Beat {
    let mut search =
        Search::new(history.sim().clone(), time, subject, Stretch { until: None, workload: true });
    for _ in 0..100_000 {
        match search.advance(history, budget) {
            Progress::Pending => {}
            Progress::Found(beat, _) => return *beat,
            Progress::End => panic!("an endless run has ended"),
        }
    }
    panic!("the search does not end");
}

#[test]
fn a_search_in_an_endless_run_makes_progress_with_any_budget() {
    let endless = Position { event: StepId(u64::MAX), time: Time(u64::MAX) };
    for (mode, fault) in Mode::ALL.into_iter().zip(["crash broker-1", "isolate broker-2", "pause broker-1"]) {
        let genesis = format!("{} {}", SMALL.replace("0ms", "700ms"), group(mode));
        for subject in Subject::all(&cluster(mode, 1, &genesis).sim().view(0), 1) {
            let mut history = cluster(mode, 1, &genesis);
            let mut reached = Position::of(&history);
            for number in 0..24 {
                if number == 8 {
                    reached = play(&mut history, fault).1;
                }
                let beat = next(&history, reached.time, subject, 7);
                assert_eq!(beat, next(&history, reached.time, subject, u64::MAX), "{mode:?}, {subject:?}");
                assert_eq!(order(&beat, reached, endless), Ok(()), "{mode:?}, {subject:?}");
                reached = beat.to;
                while history.event() < reached.event {
                    history.step();
                }
            }
        }
    }
}
