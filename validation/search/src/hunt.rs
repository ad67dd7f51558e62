//! An incremental search for a counterexample, used by the web app's worker.
//!
//! ```
//! use kraftscope_search::hunt::{Hunt, HuntSpec, HuntState};
//! use kraftscope_search::shrink::Shrink;
//!
//! let spec = HuntSpec { switches: vec![("truncation".into(), "high-watermark".into())], ..HuntSpec::default() };
//! let mut hunt = Hunt::new(spec)?;
//! for _ in 0..20 {
//!     if let HuntState::Found(found) = hunt.advance(10_000) {
//!         let mut shrink = Shrink::new(&found);
//!         while !shrink.advance(100_000) {}
//!         assert!(shrink.finding().steps > 0);
//!         break;
//!     }
//! }
//! # Ok::<(), String>(())
//! ```

use crate::fault::Fault;
use crate::preset::{SafetyRequirement, Size};
use crate::refine::Mismatch;
use crate::run::{Ending, Run};
use crate::script::ScriptedAction;
use crate::swarm::Swarm;
use crate::tally::Tally;
use crate::violation::Violation;
use kraftscope_core::config::Acks;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_core::world::genesis::Genesis;
use serde::{Deserialize, Serialize};

/// The parameters that stay fixed while everything else is randomized.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HuntSpec {
    /// The `acks` setting of all producers.
    pub acks: Acks,
    /// The `min.insync.replicas` setting of all topics.
    pub min_isr: u32,
    /// The `unclean.leader.election.enable` setting of all topics.
    pub unclean: bool,
    /// How metadata is stored and partitions are replicated.
    pub mode: Mode,
    /// The Kafka release to simulate.
    pub release: Release,
    /// Overrides of the release's switches, as name and value (`on`, `off`, …).
    pub switches: Vec<(String, String)>,
    /// The faults that may be injected.
    pub faults: Vec<Fault>,
    /// The first seed.
    pub seed: u64,
}

impl Default for HuntSpec {
    fn default() -> HuntSpec {
        HuntSpec {
            acks: Acks::All,
            min_isr: 2,
            unclean: false,
            mode: Mode::KRaft,
            release: Release::default(),
            switches: Vec::new(),
            faults: Fault::ALL.iter().copied().filter(|fault| *fault != Fault::Unclean).collect(),
            seed: 0,
        }
    }
}

/// The progress of a search.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Progress {
    /// The number of finished runs.
    pub seeds: u64,
    /// The total number of events.
    pub events: u64,
    /// Statistics for the finished runs.
    pub tally: Tally,
}

/// A run that violated an invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// The run's seed.
    pub seed: u64,
    /// The violation.
    pub violation: Violation,
    /// The cluster.
    pub genesis: Genesis,
    /// The actions that were performed.
    pub script: Vec<ScriptedAction>,
    /// When the storm ended, and which nodes were healed.
    pub ending: Ending,
    /// Whether losses that the configuration allows counted as violations.
    pub counts_losses: bool,
    /// Where the run diverged from the abstract model, if that is the violation.
    pub mismatch: Option<Mismatch>,
    /// Whether every step was checked against the abstract model.
    pub refines: bool,
    /// The invariants that were checked; empty means all.
    pub sought: &'static [&'static str],
}

/// The result of advancing a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HuntState {
    /// No violation has been found yet.
    Searching(Progress),
    /// A violation was found. Advancing again continues with the next seed.
    Found(Box<Found>),
}

/// A counterexample search in progress.
#[derive(Clone, Debug)]
pub struct Hunt {
    swarm: Swarm,
    counts_losses: bool,
    next: u64,
    run: Option<(u64, Run)>,
    progress: Progress,
}

impl Found {
    /// The violation in `run`, which was generated from `seed`, if it has one.
    pub fn of(seed: u64, run: &Run) -> Option<Found> {
        run.violation().map(|violation| Found {
            seed,
            violation: *violation,
            genesis: run.sim().world().genesis.as_ref().clone(),
            script: run.script().to_vec(),
            ending: run.ending(),
            counts_losses: run.counts_losses(),
            mismatch: run.mismatch().cloned(),
            refines: run.refines(),
            sought: run.sought(),
        })
    }
}

impl Hunt {
    /// Creates a search over small clusters with three brokers and one partition.
    ///
    /// # Errors
    /// If a switch has an invalid name or value, or the settings do not describe a valid cluster. The message explains
    /// how to fix it.
    pub fn new(spec: HuntSpec) -> Result<Hunt, String> {
        let swarm = Swarm {
            mode: spec.mode,
            releases: vec![spec.release],
            demand: SafetyRequirement::ShowMe,
            refines: false,
            short_lives: false,
            transactions: false,
            sites: false,
            tiered: false,
            size: Size::Small,
            faults: spec.faults,
            acks: Some(spec.acks),
            min_isr: Some(spec.min_isr),
            unclean: Some(spec.unclean),
            consumers: false,
            switches: spec.switches,
        };
        Hunt::of(swarm, spec.seed, true)
    }

    /// Creates a search over any swarm, starting at `seed`.
    ///
    /// # Errors
    /// See [`Hunt::new`].
    pub(crate) fn of(swarm: Swarm, seed: u64, counts_losses: bool) -> Result<Hunt, String> {
        swarm.check()?;
        swarm.draw(seed).0.validate().map_err(|error| error.to_string())?;
        Ok(Hunt { swarm, counts_losses, next: seed, run: None, progress: Progress::default() })
    }

    /// The progress so far.
    pub const fn progress(&self) -> Progress {
        self.progress
    }

    /// Runs for about `budget` events.
    pub fn advance(&mut self, budget: u64) -> HuntState {
        let mut left = budget.max(1);
        while left > 0 {
            let Some((seed, mut run)) = self.run.take().or_else(|| self.begin()) else { break };
            let before = run.sim().event().0;
            let over = run.advance(left);
            let events = run.sim().event().0 - before;
            self.progress.events += events;
            left = left.saturating_sub(events.max(1));
            if !over {
                self.run = Some((seed, run));
                continue;
            }
            self.progress.seeds += 1;
            self.progress.tally.add(&run.tally());
            if let Some(found) = Found::of(seed, &run) {
                return HuntState::Found(Box::new(found));
            }
        }
        HuntState::Searching(self.progress)
    }

    fn begin(&mut self) -> Option<(u64, Run)> {
        let seed = self.next;
        self.next = seed.wrapping_add(1);
        let (genesis, plan) = self.swarm.draw(seed);
        // The generated cluster is valid, because `Hunt::of` has checked the caller's settings.
        let run = Run::new(genesis, plan).ok()?;
        Some((seed, run.counting_losses(self.counts_losses)))
    }
}
