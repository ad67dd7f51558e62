//! Repeats Kafka's sequences in one component of the simulator.
//!
//! Each component has a harness in the `java` folder, which takes the commands of the case files and prints the same
//! lines, and a generator, which picks the next input from Kafka's state. Kafka runs in one JVM for each component,
//! opens no socket, and keeps its logs in `/dev/shm`.
//!
//! - `quorum-node`: One to five voters and up to two observers exchange messages, with `kraft.version` 0 or 1. There
//!   are appends, voter changes, snapshots, resignations, shutdowns, crashes, disconnects, delay, loss and one-way
//!   cuts. The role, epoch, vote, ballots, high watermark, log, voter set and every message with its time are
//!   compared.
//! - `controller`: The inputs are registrations, heartbeats, expired sessions, controlled shutdowns, `AlterPartition`,
//!   elections, reassignments and topic configs, with and without ELR. Every record and response is compared, and the
//!   registrations of all brokers and partitions.
//! - `partition-leader`: The inputs are writes; fetches that lag, diverge or have stale epochs; late metadata; late or
//!   refused ISR changes; and changes of `min.insync.replicas`. The ISR, maximal ISR, high watermark, each follower's
//!   progress and every message with its time are compared.
//!
//! A *step* is one input: a message, an operation or an advance of the clock. The inputs of one node form a
//! *sequence*, which ends at its first difference. A component's run ends after 20 sequences have differed.
//!
//! Only the fields that the component prints are compared. The order of messages within a millisecond, of ballots, and
//! of adjacent records about different partitions is ignored. Kafka gets the simulator's random choices, so their
//! distributions are not tested.

use crate::coverage::Coverage;
use crate::difference::Difference;
use crate::oracle::Oracle;
use crate::step::{Step, canonical};
use anyhow::{Context, Result, anyhow};
use kraftscope_core::decision;
use kraftscope_core::scenario::command::Command;
use kraftscope_core::scenario::parts::{self, Component, Part};
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The comparison of one component, with its totals so far.
#[derive(Clone, Debug)]
pub struct Comparison {
    pub(crate) component: &'static Component,
    /// Commands that only the simulator gets, before each sequence.
    setup: Vec<String>,
    /// The number of sequences compared.
    pub sequences: u64,
    /// The number of inputs after which both sides agreed.
    pub steps: u64,
    /// The checks that the simulator made in those steps.
    pub coverage: Coverage,
}

impl Comparison {
    /// Prepares to compare a component that first gets the commands in `setup`, such as a wrong `switch`.
    ///
    /// # Errors
    /// Fails if there is no such component, or if it rejects one of the commands.
    pub fn new(component: &str, setup: &[String]) -> Result<Comparison> {
        let component =
            parts::find(component).with_context(|| format!("there is no component '{component}'"))?;
        let mut part = (component.new)();
        for command in setup {
            run(component, part.as_mut(), command).map_err(|error| anyhow!("'{command}': {error}"))?;
        }
        Ok(Comparison {
            component,
            setup: setup.to_vec(),
            sequences: 0,
            steps: 0,
            coverage: Coverage::default(),
        })
    }

    /// Compares the sequences of a seed, and returns the first difference of each.
    ///
    /// # Errors
    /// Fails if the JVM does.
    pub fn compare_seed(&mut self, oracle: &mut Oracle, seed: u64) -> Result<Vec<Difference>> {
        let sequences = oracle.generate(self.component.name, seed).with_context(|| format!("seed {seed}"))?;
        Ok(sequences.into_iter().filter_map(|sequence| self.compare(sequence)).collect())
    }

    /// Compares the simulator with Kafka's output in `sequence`, up to the first difference.
    pub fn compare(&mut self, sequence: Vec<Step>) -> Option<Difference> {
        self.sequences += 1;
        let mut part = (self.component.new)();
        for command in &self.setup {
            run(self.component, part.as_mut(), command).expect("`new` has run the same commands");
        }
        let mut agreed = Vec::with_capacity(sequence.len());
        for step in sequence {
            let simulate = || decision::collect(|| self.simulate(part.as_mut(), &step));
            let panicked = |_| (vec!["error: the simulator panicked".to_owned()], Vec::new());
            let (output, decisions) = catch_unwind(AssertUnwindSafe(simulate)).unwrap_or_else(panicked);
            if output != step.output && canonical(&output) != canonical(&step.output) {
                return Some(Difference {
                    component: self.component.name,
                    setup: self.setup.clone(),
                    agreed,
                    kafka: step,
                    simulator: output,
                });
            }
            self.steps += u64::from(step.counts);
            self.coverage.record(&decisions);
            agreed.push(Step { output, ..step });
        }
        None
    }

    fn simulate(&self, part: &mut dyn Part, step: &Step) -> Vec<String> {
        let mut output = Vec::new();
        for command in step.commands() {
            match run(self.component, part, command) {
                Ok(printed) => output.extend(printed.lines().map(String::from)),
                Err(error) => output.push(format!("error: {error}")),
            }
        }
        output
    }
}

fn run(component: &Component, part: &mut dyn Part, text: &str) -> Result<String, String> {
    let command = Command::parse(0, text)?;
    command.fits(component.verbs)?;
    part.run(&command)
}
