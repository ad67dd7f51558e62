//! The results of a search: statistics, violations with their counterexamples, and witness coverage.

use super::global_state::GlobalState;
use super::replay::Played;
use super::walk::{Move, Walk};
use super::world::World;
use kraftscope_core::check::InvariantId;
use kraftscope_models::explore::{Cut, Explorer};

/// A world whose paths can be replayed in the simulator.
pub trait Playable: World + Sized {
    /// The invariants that are checked.
    const PROMISES: &'static [InvariantId];
    /// Situations that the search should reach. Bit `i` is witness `i`.
    const WITNESSES: &'static [&'static str];

    /// A bit set of the witnesses that are reachable within the bounds.
    fn must_show(&self) -> u64;
    /// Replays a path in the simulator. Returns `None` if the simulator cannot follow it.
    fn play(walk: &Walk<Self>, path: &[(Option<Move>, GlobalState)]) -> Option<Played>;
}

/// An invariant violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Breach {
    /// The violated invariant.
    pub rule: InvariantId,
    /// The length of the shortest counterexample in states, including the initial state.
    pub length: u32,
    /// A short description of each move in the counterexample.
    pub path: Vec<String>,
    /// The counterexample, replayed in the simulator.
    pub played: Option<Played>,
}

/// The results of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The number of distinct states.
    pub states: u64,
    /// The number of successors generated.
    pub generated: u64,
    /// The length of the path to the deepest state, in states.
    pub depth: u32,
    /// The number of distinct states of individual nodes.
    pub local_states: u64,
    /// The reason the search stopped early, if it did.
    pub cut: Option<Cut>,
    /// Whether some states were not explored because they had too many messages in flight.
    pub overflowed: bool,
    /// Whether some steps were not explored because they exceeded the world's bounds, such as the maximum epoch.
    pub bounded: bool,
    /// The violations, shortest counterexample first.
    pub breaches: Vec<Breach>,
    /// The witnesses that were reached.
    pub seen: Vec<&'static str>,
    /// The witnesses that were expected but never reached.
    pub missed: Vec<&'static str>,
}

impl Report {
    /// Summarizes a finished or running search, and replays its counterexamples.
    pub fn of<W: Playable>(search: &Explorer<Walk<W>>) -> Report {
        let walk = search.model();
        let is_complete = search.cut().is_none() && !walk.has_overflowed();
        let shown = walk.shown();
        let expected = walk.world().must_show();
        let witnesses = |bits: u64| {
            let names = W::WITNESSES.iter().enumerate();
            names.filter(|(bit, _)| bits & (1 << bit) != 0).map(|(_, &name)| name).collect()
        };
        let breach = |finding: &kraftscope_models::explore::Finding| {
            let rule = W::PROMISES.iter().copied().find(|&rule| rule as u32 == finding.promise)?;
            let path = search.path(finding.index);
            let played = W::play(walk, &path);
            let path = path.iter().filter_map(|(made, _)| made.map(|made| walk.describe(made))).collect();
            Some(Breach { rule, length: finding.length, path, played })
        };
        Report {
            states: search.states(),
            generated: search.generated(),
            depth: search.depth(),
            local_states: walk.local_states(),
            cut: search.cut(),
            overflowed: walk.has_overflowed(),
            bounded: walk.is_bounded(),
            breaches: search.findings().iter().filter_map(breach).collect(),
            seen: witnesses(shown),
            // An incomplete search might still have reached them.
            missed: if is_complete { witnesses(expected & !shown) } else { Vec::new() },
        }
    }

    /// Whether every state within the bounds was visited.
    pub fn is_complete(&self) -> bool {
        self.cut.is_none() && !self.overflowed
    }
}
