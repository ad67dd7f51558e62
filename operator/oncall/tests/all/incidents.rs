//! Plays every built-in incident on twenty seeds in a full run, on two in CI, and on one otherwise.

use kraftscope_oncall::{INCIDENTS, Incident, builtin, review};
use kraftscope_words::Lang;

const SEEDS: u64 = 20;

fn source(name: &str, language: Lang) -> &'static str {
    builtin(name, language).expect("a built-in incident")
}

macro_rules! incidents {
    ($($test:ident $number:literal),+) => {$(
        /// Doing nothing fails, the mistake does harm, and the solution works.
        #[test]
        fn $test() {
            let current = u64::from(kraftscope_tutorials::incidents::INCIDENT_SEEDS.start);
            let seeds = [1, current].map(|first| test_support::sample(first..first + SEEDS, 1));
            for seed in seeds.into_iter().flatten() {
                assert_eq!(review(source($number, Lang::English), seed), Vec::<String>::new(), "seed {seed}");
            }
        }
    )+

        #[test]
        fn every_incident_is_played() {
            assert_eq!([$($number),+].len(), INCIDENTS.len());
        }
    };
}

incidents! {
    a_failed_log_directory "1", a_poison_record "2", raised_retention "3", a_rebalance_storm "4", a_hot_key "5",
    a_slow_disk "6", a_lost_zone "7", an_unthrottled_reassignment "8", a_hasty_rolling_restart "9",
    a_reader_outside_the_page_cache "10", a_hanging_transaction "11", an_unclean_election "12",
    a_link_between_sites "13", a_hanging_upload "14"
}

#[test]
fn both_languages_have_the_same_blocks() {
    let blocks = |text: &'static str| text.split("```").skip(1).step_by(2).collect::<Vec<_>>();
    for name in INCIDENTS {
        assert_eq!(blocks(source(name, Lang::English)), blocks(source(name, Lang::Chinese)), "{name}");
    }
}

#[test]
fn the_seed_varies_the_cause() {
    for name in INCIDENTS {
        let read = |seed| {
            let mut incident = Incident::read(source(name, Lang::English), seed).expect("it parses");
            incident.seed = 0;
            incident
        };
        assert!((2..=SEEDS).any(|seed| read(seed) != read(1)), "{name}");
    }
}

#[test]
fn a_faulty_incident_is_reported() {
    let good = source("2", Lang::English);
    for (from, to, problem) in [
        ("--shift-by 1", "--shift-by 0", "the solution does not work"),
        ("--to-latest", "--to-earliest", "the mistake does no harm"),
        ("billing <= 500", "billing <= 500000", "healthy when the alert fires"),
        ("mark stuck", "mark other", "add 'mark stuck'"),
        ("level 1", "level 9", "line 11"),
        ("mark stuck", "log nobody INFO hello", "there is no log 'nobody'"),
        ("level 1", "unmonitored nobody", "needs an 'app nobody"),
        ("run 150s", "run soon", "is not a duration"),
    ] {
        let found = review(&good.replace(from, to), 1).join("; ");
        assert!(found.contains(problem), "{to}: {found}");
    }
}
