//! The checks that can catch a mutant. Each is compiled when the first mutant reaches it.

use super::copy::WorkingCopy;
use super::program::{Program, TestResult};
use crate::shell;
use anyhow::{Result, bail};
use std::time::{Duration, Instant};

/// The timeout of a program without a mutant.
const BASELINE_TIMEOUT: Duration = Duration::from_secs(3600);
/// With a mutant, a check may take this many times as long as without one.
const MAX_SLOWDOWN: u32 = 10;
const MIN_TIMEOUT: Duration = Duration::from_secs(120);

#[derive(Debug)]
pub(super) struct Check {
    pub(super) name: &'static str,
    /// The Cargo arguments that build its programs.
    build: &'static str,
    /// The arguments of those programs.
    arguments: &'static [&'static str],
    /// Empty until they have been built and have passed without a mutant.
    programs: Vec<Program>,
    timeout: Duration,
}

impl Check {
    /// All checks, cheapest first.
    pub(super) fn all() -> [Self; 4] {
        [
            Self::new("scenarios", "build -p kraftscope-core --example cases", &["tests/scenarios"]),
            Self::new("fuzz", "build -p kraftscope-search --example fuzz", &["200"]),
            Self::new("tests", "test --no-run -p kraftscope-core --test all", &[]),
            // Selecting the core as well keeps the features, and so the compiled dependencies, the same.
            Self::new(
                "tests",
                "test --no-run -p kraftscope-core -p kraftscope-protocol -p kraftscope-simulator --lib",
                &[],
            ),
        ]
    }

    fn new(name: &'static str, build: &'static str, arguments: &'static [&'static str]) -> Self {
        Self { name, build, arguments, programs: Vec::new(), timeout: BASELINE_TIMEOUT }
    }

    /// Runs the check on the mutant at this index. It is an error if it does not compile, or fails without a mutant.
    pub(super) fn judge(&mut self, copy: &WorkingCopy, mutant: usize) -> Result<TestResult> {
        if self.programs.is_empty() {
            self.prepare(copy)?;
        }
        self.run(Some(mutant))
    }

    fn prepare(&mut self, copy: &WorkingCopy) -> Result<()> {
        println!("-- {}: compiling once for all mutants (cargo {})", self.name, self.build);
        self.programs = copy.build(self.build)?;
        let began = Instant::now();
        match self.run(None)? {
            TestResult::Passed => {
                println!("-- {}: passed without a mutant ({})", self.name, shell::seconds(began))
            }
            TestResult::Failed(line) => bail!("{}: failed without a mutant: {line}", self.name),
            TestResult::Unfinished => bail!("{}: timed out or was killed without a mutant", self.name),
        }
        self.timeout = MIN_TIMEOUT.max(began.elapsed() * MAX_SLOWDOWN);
        Ok(())
    }

    fn run(&self, mutant: Option<usize>) -> Result<TestResult> {
        let mut outcome = TestResult::Passed;
        for program in &self.programs {
            match program.run(self.arguments, mutant, self.timeout)? {
                TestResult::Passed => {}
                TestResult::Unfinished => outcome = TestResult::Unfinished,
                failed @ TestResult::Failed(_) => return Ok(failed),
            }
        }
        Ok(outcome)
    }
}
