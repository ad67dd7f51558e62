//! Runs whose checks are deferred end up exactly like runs that were checked all along.

use crate::cluster::play;
use kraftscope_core::history::{History, NoteLog, Recheck, ScriptRunner};
use kraftscope_core::id::StepId;
use kraftscope_core::note::Note;

/// A case in which an invariant is violated near the end.
const CASE: &str = include_str!("../../scenarios/bugs/b06-zombie-fetch-is-counted-before.txt");
const LAST_CHECKED: StepId = StepId(20);

fn scenario() -> String {
    let genesis = CASE.lines().skip_while(|line| !line.starts_with("release"));
    let is_played =
        |line: &&str| !["show", "orders-0", "none", "S10", "----"].iter().any(|it| line.starts_with(it));
    let text = genesis.filter(is_played).collect::<Vec<_>>().join("\n");
    text.replacen("until ready", "----\nuntil ready", 1) + "\nrun 20s\n"
}

/// The same run twice: checked, and with the checks after [`LAST_CHECKED`] deferred.
fn both() -> [History; 2] {
    let (mut deferred, mut runner) = ScriptRunner::begin(&scenario()).expect("a scenario");
    deferred.seek(LAST_CHECKED);
    deferred.defer_checks();
    runner.go_on(&mut deferred, u64::MAX).expect("a valid script");
    [History::from_text(&scenario()).expect("a run"), deferred]
}

fn check(run: &mut History) {
    let mut recheck = Recheck::begin(run).expect("checks are deferred");
    while !recheck.go_on(run, 70) {
        assert!(recheck.follows(run));
    }
    recheck.finish(run);
}

fn notes(run: &History) -> Vec<NoteLog> {
    run.notes(0..run.note_count()).copied().collect()
}

fn has_violation(run: &History) -> bool {
    notes(run).iter().any(|log| matches!(log.note, Note::InvariantBroken { .. }))
}

#[track_caller]
fn assert_same(run: &History, expected: &History) {
    assert_eq!((run.digest(), run.to_text()), (expected.digest(), expected.to_text()));
    assert_eq!((notes(run), run.end_moment()), (notes(expected), expected.end_moment()));
    assert_eq!(run.sim().view(8), expected.sim().view(8));
    assert_eq!(run.checked_until(), None);
}

#[test]
fn a_recheck_finds_the_violation_and_leaves_the_cursor_where_it_is() {
    let [mut checked, mut deferred] = both();
    assert!(has_violation(&checked) && !has_violation(&deferred));
    assert_eq!(deferred.digest(), checked.digest());
    checked.seek(StepId(300));
    deferred.seek(StepId(300));
    check(&mut deferred);
    assert_same(&deferred, &checked);
}

#[test]
fn a_replay_loses_the_checker_at_the_same_event() {
    let [_, mut deferred] = both();
    deferred.seek(StepId(LAST_CHECKED.0 - 1));
    assert!(deferred.sim().checker().is_some());
    deferred.seek(LAST_CHECKED.next());
    assert!(deferred.sim().checker().is_none());
}

#[test]
fn each_branch_is_checked_when_it_is_current() {
    for fork in [LAST_CHECKED, StepId(200)] {
        let [mut checked, mut deferred] = both();
        let mut early = Recheck::begin(&deferred).expect("checks are deferred");
        early.go_on(&deferred, 500);
        for run in [&mut checked, &mut deferred] {
            run.seek(fork);
            play(run, &["crash broker-2", "run 20s"]);
        }
        assert!(!early.follows(&deferred));
        check(&mut deferred);
        assert_same(&deferred, &checked);
        for run in [&mut checked, &mut deferred] {
            let [original] = run.take_inactive_branches().try_into().expect("one other branch");
            run.switch(original);
        }
        check(&mut deferred);
        assert_same(&deferred, &checked);
    }
}

#[test]
fn a_branch_from_the_checked_part_needs_no_recheck() {
    let [mut checked, mut deferred] = both();
    for run in [&mut checked, &mut deferred] {
        run.seek(StepId(LAST_CHECKED.0 - 1));
        play(run, &["crash broker-2", "run 5s"]);
    }
    assert_same(&deferred, &checked);
}
