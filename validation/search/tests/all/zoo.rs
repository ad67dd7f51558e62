//! Checks that random search finds each historical bug within its recorded number of seeds.
//!
//! The slow ones are left to `kraftscope zoo`, which searches for all of them.

use kraftscope_core::release::Release;
use kraftscope_search::zoo::{BUGS, Bug, Reach};

/// Bugs that are recorded with more seeds than this are slow.
const FEW: u64 = 100;

fn recorded_seeds(bug: &Bug) -> u64 {
    match bug.reach {
        Reach::Seeds(seeds) => seeds,
        Reach::Not(_) => 0,
    }
}

/// The bugs in this half of the list that should be found within a few seeds but are not.
fn missed(part: usize) -> Vec<&'static str> {
    let few = |bug: &&Bug| matches!(bug.reach, Reach::Seeds(seeds) if seeds <= FEW);
    let missed = |bug: &&Bug| matches!(bug.search(0, recorded_seeds(bug)), Ok(None) | Err(_));
    let mine = BUGS.iter().filter(few).enumerate().filter(|(place, _)| place % 2 == part).map(|(_, bug)| bug);
    mine.filter(missed).map(|bug| bug.name).collect()
}

/// Source: every entry names its Kafka issue or KIP.
#[test]
fn bugs_that_need_few_seeds_are_found_first_half() {
    assert_eq!(missed(0), [""; 0]);
}

/// Source: every entry names its Kafka issue or KIP.
#[test]
fn bugs_that_need_few_seeds_are_found_second_half() {
    assert_eq!(missed(1), [""; 0]);
}

/// A bug must come from its release and switches: without them, its search profile finds nothing.
/// Source: 4.2 has none of the bugs.
#[test]
fn the_same_seeds_find_nothing_in_a_release_without_the_bugs() {
    let sound = |bug: &Bug| Bug { release: Release::default(), switches: &[], ..*bug };
    let few = BUGS.iter().filter(|bug| matches!(bug.reach, Reach::Seeds(seeds) if seeds <= 20));
    let shown = few.filter(|bug| sound(bug).search(0, 5) != Ok(None));
    assert_eq!(shown.map(|bug| bug.name).collect::<Vec<_>>(), [""; 0]);
}

/// Any change to the simulator gives every seed another run, so a search must not depend on one lucky seed. Nor may it
/// find some other bug that violates the same invariant.
/// Source: KAFKA-769, KIP-903, KAFKA-15221, KIP-380.
#[test]
fn bugs_with_narrow_windows_are_found_from_any_first_seed_and_not_with_their_fix() {
    for name in test_support::sample(["b14", "b22", "b23", "b29"], 1) {
        let bug = Bug::find(name).unwrap();
        let fixed = Bug { switches: &bug.switches[1..], ..*bug };
        let shows = |bug: &Bug, seed| bug.shows_in(&bug.play(seed).unwrap());
        let with_fix = (0..recorded_seeds(bug).min(FEW)).find(|&seed| shows(&fixed, seed));
        assert_eq!(with_fix, None, "{name} with its fix");
        for first in test_support::sample([0, 10_000, 20_000], 1) {
            let mut seeds = first..first + recorded_seeds(bug).min(FEW);
            assert!(seeds.any(|seed| shows(bug, seed) && !shows(&fixed, seed)), "{name} from seed {first}");
        }
    }
}

/// Every bug has either an invariant that reveals it or a reason why it is not searched for.
#[test]
fn every_bug_has_an_invariant_or_a_reason() {
    let explained = |bug: &Bug| match bug.reach {
        Reach::Seeds(seeds) => seeds > 0 && !bug.promises.is_empty(),
        Reach::Not(reason) => !reason.is_empty(),
    };
    assert!(BUGS.iter().all(explained));
}
