//! Finds a seed with which the same controllers win the elections in a changed quorum.
//!
//! An assumption names a controller by its number. With other winners, "controller 2 crashes" would ask about the leader in
//! one cluster, and about a follower in the other.

use super::script::Script;
use super::script_run::ScriptRun;
use super::variation::Variation;
use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::world::genesis::Genesis;

/// Three given controllers out of five time out in turn with one seed in 60.
const MAX_SEEDS: u64 = 300;
/// No further seed is tried after this many events, because the user is waiting.
const MAX_EVENTS: u64 = 60_000;

/// The first seed, from the cluster's own on, that plays the most lines of the script without renaming a controller.
pub(super) fn seed(genesis: &Genesis, variations: &[Variation], script: &Script, subject: Subject) -> u64 {
    let mut best = genesis.seed;
    let mut most_lines = 0;
    let mut events = 0;
    for seed in (0..MAX_SEEDS).map(|index| genesis.seed.wrapping_add(index)) {
        let mut candidate = genesis.clone();
        candidate.seed = seed;
        let Ok(history) = History::new(candidate) else { break };
        let mut run = ScriptRun::new(history, Script::default(), variations.to_vec());
        while run.swaps.is_empty() && run.play_next(script, subject) == Ok(true) {}
        // No seed elects a controller that the quorum lacks.
        if run.swaps.first().is_none_or(|(expected, _)| run.lacks(*expected)) {
            return seed;
        }
        if run.script.lines.len() > most_lines {
            best = seed;
            most_lines = run.script.lines.len();
        }
        events += run.history.end().0;
        if events > MAX_EVENTS {
            break;
        }
    }
    best
}
