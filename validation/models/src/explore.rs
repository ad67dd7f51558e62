//! Breadth-first search over all states of a [`Model`]. It finds the number of states, the depth, and the shortest
//! counterexample to each invariant.
//!
//! By default a violation does not stop the search, so the state count is complete either way. The search runs
//! incrementally ([`Explorer::advance`]) so that a web page or progress indicator stays responsive. States are
//! identified by fingerprint ([`crate::seen`]). Only each state's parent and successor index are stored (6 bytes); a
//! path is rebuilt by following the parents and then replaying. If a limit stops the search early, [`Explorer::cut`]
//! reports it; otherwise the results are complete.

use crate::seen::{OutOfMemory, Seen};
use alloc::collections::VecDeque;
use alloc::vec::Vec;

/// A state machine that is small enough to explore exhaustively.
pub trait Model {
    /// A state. Keep it small, because a whole level of the search is held in memory.
    type State: Clone;
    /// A transition label, used to display paths.
    type Action: Clone;

    /// The initial state.
    fn initial(&self) -> Self::State;

    /// A well-mixed 64-bit hash: equal for equivalent states, and almost certainly different otherwise.
    fn fingerprint(&self, state: &Self::State) -> u64;

    /// Calls `visit` for every successor, in an order that depends only on the state. There can be at most 65,536.
    fn successors(&self, state: &Self::State, visit: impl FnMut(Self::Action, Self::State));

    /// The invariants that this state violates: bit `i` for invariant `i`.
    fn broken(&self, state: &Self::State) -> u64;

    /// The witnesses (conditions that must *sometimes* hold) that this state satisfies: bit `i` for witness `i`.
    fn witnessed(&self, _state: &Self::State) -> u64 {
        0
    }
}

/// Limits that stop a search before it is complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of distinct states. A million take 15 to 25 MB, plus two levels of full states.
    pub states: u64,
    /// The maximum path length, in states.
    pub depth: u32,
    /// Whether to stop at the first violation.
    pub stop_when_broken: bool,
}

impl Default for Limits {
    fn default() -> Self {
        Self { states: 50_000_000, depth: u32::MAX, stop_when_broken: false }
    }
}

/// The reason a search stopped early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cut {
    /// [`Limits::states`] was reached.
    States,
    /// [`Limits::depth`] was reached, and deeper states exist.
    Depth,
    /// There was not enough memory to grow the fingerprint table.
    Memory,
    /// An invariant was violated and [`Limits::stop_when_broken`] is set.
    Broken,
}

/// The first state found that violates an invariant. No violating state has a shorter path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The invariant, as a bit index in [`Model::broken`].
    pub promise: u32,
    /// The index of the state, in discovery order.
    pub index: u32,
    /// The length of the path to the state, in states, including the initial state.
    pub length: u32,
}

/// The search tree, indexed in discovery order.
#[derive(Clone, Debug)]
struct Tree<S> {
    limits: Limits,
    /// The parent of each state.
    parents: Vec<u32>,
    /// The index of each state among its parent's successors.
    branches: Vec<u16>,
    /// States waiting to be expanded.
    waiting: VecDeque<S>,
    /// The deepest non-empty level, starting at 1.
    depth: u32,
    witnessed: u64,
    findings: Vec<Finding>,
    /// A bit set of the invariants in `findings`.
    broken: u64,
    cut: Option<Cut>,
}

/// A search in progress.
#[derive(Clone, Debug)]
pub struct Explorer<M: Model> {
    model: M,
    seen: Seen,
    tree: Tree<M::State>,
    /// The number of states expanded, which is also the index of the first waiting state.
    expanded: u32,
    /// The level of the next state to expand.
    layer: u32,
    /// The index of the first state in the next level.
    layer_end: u32,
    generated: u64,
}

impl<M: Model> Explorer<M> {
    /// Starts a search from the model's initial state.
    pub fn new(model: M, limits: Limits) -> Self {
        let limits = Limits { states: limits.states.min(u64::from(u32::MAX)), ..limits };
        let mut tree = Tree {
            limits,
            parents: Vec::new(),
            branches: Vec::new(),
            waiting: VecDeque::new(),
            depth: 1,
            witnessed: 0,
            findings: Vec::new(),
            broken: 0,
            cut: None,
        };
        let mut seen = Seen::default();
        let initial = model.initial();
        // The initial table always has room for one state.
        let _ = seen.insert(model.fingerprint(&initial));
        tree.admit((0, 0), 1, (model.broken(&initial), model.witnessed(&initial)), initial);
        Self { model, seen, tree, expanded: 0, layer: 1, layer_end: 1, generated: 0 }
    }

    /// Expands up to `budget` states. Returns `false` once the search has finished.
    pub fn advance(&mut self, budget: u32) -> bool {
        for _ in 0..budget {
            if self.tree.cut.is_some() || self.tree.waiting.is_empty() {
                return false;
            }
            if self.expanded == self.layer_end {
                self.layer += 1;
                self.layer_end = self.tree.parents.len() as u32;
            }
            if self.layer >= self.tree.limits.depth {
                self.tree.cut = Some(Cut::Depth);
                return false;
            }
            self.expand();
        }
        true
    }

    /// Runs the search to completion.
    pub fn run(mut self) -> Self {
        while self.advance(1 << 16) {}
        self
    }

    /// The number of distinct states found.
    pub fn states(&self) -> u64 {
        self.tree.parents.len() as u64
    }

    /// The number of successors generated, including duplicates.
    pub fn generated(&self) -> u64 {
        self.generated
    }

    /// The number of states waiting to be expanded.
    pub fn waiting(&self) -> u64 {
        self.tree.waiting.len() as u64
    }

    /// The number of states on the path to the deepest state found, including the initial state (TLC's depth).
    pub fn depth(&self) -> u32 {
        self.tree.depth
    }

    /// The first violation of each invariant, shortest path first.
    pub fn findings(&self) -> &[Finding] {
        &self.tree.findings
    }

    /// The first violation of the invariant with bit index `promise`.
    pub fn finding(&self, promise: u32) -> Option<Finding> {
        self.tree.findings.iter().copied().find(|finding| finding.promise == promise)
    }

    /// The witnesses seen so far: the union of [`Model::witnessed`] over all states.
    #[cfg(test)]
    pub(crate) fn witnessed(&self) -> u64 {
        self.tree.witnessed
    }

    /// The reason the search stopped early, or `None` if it is complete or still running.
    pub fn cut(&self) -> Option<Cut> {
        self.tree.cut
    }

    /// The model.
    pub fn model(&self) -> &M {
        &self.model
    }

    /// The path to a state. Each state is paired with the action that led to it, or `None` for the initial state.
    pub fn path(&self, index: u32) -> Vec<(Option<M::Action>, M::State)> {
        let mut branches = Vec::new();
        let mut at = index;
        while at != 0 {
            branches.push(self.tree.branches[at as usize]);
            at = self.tree.parents[at as usize];
        }
        let mut state = self.model.initial();
        let mut path = alloc::vec![(None, state.clone())];
        for branch in branches.into_iter().rev() {
            let mut number = 0u32;
            let mut chosen = None;
            self.model.successors(&state, |action, successor| {
                if number == u32::from(branch) {
                    chosen = Some((action, successor));
                }
                number += 1;
            });
            let (action, successor) = chosen.expect("successors should be deterministic");
            path.push((Some(action), successor.clone()));
            state = successor;
        }
        path
    }

    fn expand(&mut self) {
        let Self { model, seen, tree, generated, .. } = self;
        let Some(state) = tree.waiting.pop_front() else { return };
        let parent = self.expanded;
        let length = self.layer + 1;
        self.expanded += 1;
        let mut branch = 0u32;
        model.successors(&state, |_, successor| {
            *generated += 1;
            match seen.insert(model.fingerprint(&successor)) {
                Ok(true) => {
                    let origin = (parent, u16::try_from(branch).expect("at most 65,536 successors"));
                    let marks = (model.broken(&successor), model.witnessed(&successor));
                    tree.admit(origin, length, marks, successor);
                }
                Ok(false) => {}
                Err(OutOfMemory) => tree.cut = Some(Cut::Memory),
            }
            branch += 1;
        });
    }
}

impl<S> Tree<S> {
    /// Records a new state with its parent, path length, violations and witnesses.
    fn admit(&mut self, (parent, branch): (u32, u16), length: u32, (broken, shown): (u64, u64), state: S) {
        if self.parents.len() as u64 >= self.limits.states {
            self.cut = Some(Cut::States);
        }
        if self.cut.is_some() {
            return;
        }
        let index = self.parents.len() as u32;
        self.parents.push(parent);
        self.branches.push(branch);
        self.waiting.push_back(state);
        self.depth = length;
        self.witnessed |= shown;
        if broken & !self.broken != 0 {
            self.note(broken & !self.broken, index, length);
        }
    }

    fn note(&mut self, fresh: u64, index: u32, length: u32) {
        self.broken |= fresh;
        let bits = (0..64).filter(|bit| fresh & (1 << bit) != 0);
        self.findings.extend(bits.map(|promise| Finding { promise, index, length }));
        if self.limits.stop_when_broken {
            self.cut = Some(Cut::Broken);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::seen::fold;

    /// Two counters that go up to `top`. The invariants are that they are never both 2 and never sum to 7.
    struct Counters {
        top: u8,
    }

    impl Model for Counters {
        type State = (u8, u8);
        type Action = &'static str;

        fn initial(&self) -> (u8, u8) {
            (0, 0)
        }

        fn fingerprint(&self, &(a, b): &(u8, u8)) -> u64 {
            fold(fold(0, u64::from(a)), u64::from(b))
        }

        fn successors(&self, &(a, b): &(u8, u8), mut visit: impl FnMut(&'static str, (u8, u8))) {
            if a < self.top {
                visit("left", (a + 1, b));
            }
            if b < self.top {
                visit("right", (a, b + 1));
            }
        }

        fn broken(&self, &(a, b): &(u8, u8)) -> u64 {
            u64::from((a, b) == (2, 2)) | u64::from(a + b == 7) << 1
        }

        fn witnessed(&self, &(a, b): &(u8, u8)) -> u64 {
            u64::from(a == 3) | u64::from(b == 4) << 1
        }
    }

    fn counters(limits: Limits) -> Explorer<Counters> {
        Explorer::new(Counters { top: 3 }, limits).run()
    }

    /// Source: by definition; there are 4 × 4 states, and the farthest is 6 steps away.
    #[test]
    fn every_state_is_counted_once_and_the_deepest_gives_the_depth() {
        let search = counters(Limits::default());
        assert_eq!((search.states(), search.generated(), search.depth()), (16, 24, 7));
        assert_eq!(search.cut(), None);
    }

    /// Source: by definition.
    #[test]
    fn a_violation_has_a_shortest_path_and_does_not_end_the_search() {
        let search = counters(Limits::default());
        let finding = search.finding(0).unwrap();
        assert_eq!((finding.length, search.finding(1)), (5, None));
        let path = search.path(finding.index);
        assert_eq!(path.len(), 5);
        assert_eq!(path[0], (None, (0, 0)));
        assert_eq!(path[4].1, (2, 2));
        assert!(path[1..].iter().all(|(action, _)| action.is_some()));
    }

    /// Source: by definition.
    #[test]
    fn unreached_witnesses_are_not_reported() {
        assert_eq!(counters(Limits::default()).witnessed(), 0b01);
    }

    /// Source: an incomplete search must be reported as incomplete.
    #[test]
    fn the_limit_that_ends_a_search_is_reported() {
        let search = counters(Limits { states: 9, ..Limits::default() });
        assert_eq!((search.states(), search.cut()), (9, Some(Cut::States)));
        let search = counters(Limits { depth: 4, ..Limits::default() });
        assert_eq!((search.depth(), search.cut()), (4, Some(Cut::Depth)));
        let search = counters(Limits { stop_when_broken: true, ..Limits::default() });
        assert_eq!((search.findings().len(), search.cut()), (1, Some(Cut::Broken)));
        let search = counters(Limits { states: 16, depth: 7, ..Limits::default() });
        assert_eq!(search.states(), 16);
    }
}
