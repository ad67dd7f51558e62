//! The bug zoo: historical Kafka bugs, each with the switches that reintroduce it.
//!
//! Every entry has two scenario files, `core/tests/scenarios/bugs/NAME-…-before.txt` and `-after.txt`. With the old
//! behaviour, the named invariant is violated or the cluster stalls; with the fix, neither happens. A search for an
//! entry generates clusters and faults from the entry's [`SearchProfile`], and succeeds when one of the entry's invariants is
//! violated. The number of seeds this takes is recorded, and `kraftscope zoo` enforces it.
//!
//! Invariant: an entry's seed generates the same run on every platform. Search profiles do not affect the runs
//! generated from presets.

mod bugs;
mod profile;

pub use bugs::BUGS;
pub use profile::SearchProfile;

use crate::hunt::Found;
use crate::plan::FaultPlan;
use crate::run::Run;
use crate::swarm::{Swarm, owned};
use kraftscope_core::config::Settings;
use kraftscope_core::release::Release;
use kraftscope_core::world::genesis::Genesis;

/// A historical Kafka bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bug {
    /// The bug's name, such as `b06`.
    pub name: &'static str,
    /// A one-line description.
    pub about: &'static str,
    /// The Kafka issue or KIP.
    pub source: &'static str,
    /// The release to simulate.
    pub release: Release,
    /// Overrides of the release's switches.
    pub switches: &'static [(&'static str, &'static str)],
    /// The invariants that reveal the bug: checker rules, liveness goals or client invariants.
    pub promises: &'static [&'static str],
    /// The search profile.
    pub ground: SearchProfile,
    /// Whether random search finds the bug.
    pub reach: Reach,
}

/// Whether random search finds a bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// It is found within this many seeds, starting from seed 0. The number includes a margin.
    Seeds(u64),
    /// It is not searched for, for this reason.
    Not(&'static str),
}

/// A bug that was found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caught {
    /// The number of seeds tried, including the successful one.
    pub seeds: u64,
    /// The failing run.
    pub found: Found,
}

impl Bug {
    /// The settings of the bug's release, with its switches applied.
    pub fn settings(&self) -> Settings {
        let mut settings = Settings::of(self.release);
        for (name, value) in self.switches {
            let known = settings.features.set(name, value);
            debug_assert_eq!(known, Ok(()), "every switch in the zoo should be valid");
        }
        settings
    }

    /// Looks up a bug by name.
    ///
    /// # Errors
    /// If there is no such bug. The message lists the valid names.
    pub fn find(name: &str) -> Result<&'static Bug, String> {
        BUGS.iter().find(|bug| bug.name == name).ok_or_else(|| {
            let known: Vec<String> = BUGS.iter().map(|bug| format!("{} ({})", bug.name, bug.about)).collect();
            format!("unknown bug '{name}': expected one of\n  {}", known.join("\n  "))
        })
    }

    /// The swarm that this bug's runs are generated from.
    pub fn swarm(&self) -> Swarm {
        Swarm {
            mode: self.ground.mode,
            releases: vec![self.release],
            demand: self.ground.demand,
            size: self.ground.size,
            faults: self.ground.faults.to_vec(),
            acks: self.ground.acks,
            min_isr: self.ground.min_isr,
            unclean: None,
            consumers: false,
            switches: owned(self.switches),
            refines: false,
            short_lives: false,
            transactions: false,
            sites: false,
            tiered: false,
        }
    }

    /// Generates the cluster and fault plan for this seed.
    pub fn draw(&self, seed: u64) -> (Genesis, FaultPlan) {
        let (mut genesis, mut plan) = self.swarm().draw(seed);
        self.ground.shape(&mut genesis, &mut plan);
        (genesis, plan)
    }

    /// Runs this seed to completion.
    ///
    /// # Errors
    /// If the profile does not describe a valid cluster.
    pub fn play(&self, seed: u64) -> Result<Run, String> {
        let (genesis, plan) = self.draw(seed);
        let run = Run::new(genesis, plan).map_err(|error| error.to_string())?;
        Ok(run.counting_losses(self.ground.losses).seeking(self.promises).finished())
    }

    /// Whether this run exhibits the bug.
    pub fn shows_in(&self, run: &Run) -> bool {
        let few = |run: &Run| run.sim().checker().is_some_and(|checker| checker.losses().next().is_none());
        run.violation().is_some_and(|violation| {
            self.promises.contains(&violation.rule) && (violation.excuse.is_none() || few(run))
        })
    }

    /// Searches for the bug in at most `max` seeds, starting at `from`.
    ///
    /// # Errors
    /// If the profile does not describe a valid cluster.
    pub fn search(&self, from: u64, max: u64) -> Result<Option<Caught>, String> {
        for number in 0..max {
            let seed = from.wrapping_add(number);
            let run = self.play(seed)?;
            if self.shows_in(&run)
                && let Some(found) = Found::of(seed, &run)
            {
                return Ok(Some(Caught { seeds: number + 1, found }));
            }
        }
        Ok(None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::kraft::MAX_FETCH_WAIT;
    use kraftscope_core::time::Span;

    /// Otherwise every idle fetch times out and no leader lasts, which would be caused by the profile rather than the
    /// bug.
    /// Source: KafkaRaftClient.MAX_FETCH_WAIT_MS.
    #[test]
    fn every_profile_has_a_fetch_timeout_above_the_fetch_max_wait() {
        let longest = Span(MAX_FETCH_WAIT.0 + 50_000);
        for bug in BUGS {
            let settings = bug.draw(0).0.settings;
            assert!(settings.controller_quorum_request_timeout > longest, "{}", bug.name);
            assert!(settings.controller_quorum_fetch_timeout > longest, "{}", bug.name);
        }
    }

    #[test]
    fn every_bug_has_valid_switches_and_a_profile_that_generates_clusters() {
        for bug in BUGS {
            let mut features = bug.release.features();
            for (name, value) in bug.switches {
                assert_eq!(features.set(name, value), Ok(()), "{}", bug.name);
            }
            for seed in 0..300 {
                assert_eq!(bug.draw(seed).0.validate(), Ok(()), "{} seed {seed}", bug.name);
            }
            assert!(Bug::find(bug.name).is_ok());
        }
        assert!(Bug::find("b99").is_err_and(|error| error.contains("b06")));
    }
}
