//! The runs on which the sentences are checked.

use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::rng::Rng;
use test_support::sentences::random_run;

/// A scenario writes many records to reach its rare captions, and drawing every one of those beats would be slow.
const MAX_SCENARIO_REPEATS: usize = 5;

pub(super) struct Run {
    pub(super) name: String,
    pub(super) history: History,
    pub(super) subjects: Vec<Subject>,
    /// Whether the records that a producer sends on its own get beats.
    pub(super) has_workload_beats: bool,
    /// How many beats with the same caption are checked in each scene.
    pub(super) max_repeats: usize,
}

impl Run {
    /// One partition under random faults.
    pub(super) fn with_faults(seed: u64) -> Run {
        Run {
            name: format!("seed {seed}"),
            history: random_run(seed),
            subjects: vec![Subject::Partition(TopicPartition::default()), Subject::Quorum, Subject::Cluster],
            has_workload_beats: true,
            max_repeats: usize::MAX,
        }
    }

    /// A random variant of each scenario in `runs.txt`.
    pub(super) fn of_scenarios(seed: u64) -> Vec<Run> {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/all/statements/runs.txt");
        let text = std::fs::read_to_string(path).expect("the scenarios exist");
        text.split("\nscenario: ").skip(1).map(|scenario| Run::of_scenario(scenario, seed)).collect()
    }

    fn of_scenario(text: &str, seed: u64) -> Run {
        let (title, text) = text.split_once("\nscenes: ").expect("the scenes follow the title");
        let (scenes, text) = text.split_once('\n').expect("a cluster follows the scenes");
        let text = format!("seed {seed}\n{}", variant(text, seed).replace("; ", "\n"));
        let history = History::from_text(&text).unwrap_or_else(|error| panic!("{error} in:\n{text}"));
        let subjects =
            scenes.split(", ").map(|scene| Subject::parse(scene, &history.names()).expect(scene)).collect();
        Run {
            name: format!("{title}, seed {seed}"),
            history,
            subjects,
            has_workload_beats: false,
            max_repeats: MAX_SCENARIO_REPEATS,
        }
    }
}

/// Replaces each `{a|b}` with one of its choices. Each starts at a random choice, and takes the next one with the next
/// seed, so that a few seeds try them all.
fn variant(text: &str, seed: u64) -> String {
    let mut rng = Rng::stream(0, 0);
    let choose = |piece| {
        let choices: Vec<&str> = str::split(piece, '|').collect();
        choices[(u64::from(rng.below(u32::MAX)) + seed) as usize % choices.len()]
    };
    text.split(['{', '}']).map(choose).collect()
}
