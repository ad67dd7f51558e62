//! `cargo xtask lockstep`: compares the simulator's components with Kafka's own classes.

use anyhow::{Context, Result};
use clap::Parser;
use kraftscope_lockstep::{COMPONENTS, Comparison, Coverage, Difference, Oracle, shrink};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Instant;

/// A component's comparison ends once this many sequences have differed.
const MAX_DIFFERENCES: u32 = 20;

/// Gives Kafka's own classes and the simulator's components the same random inputs, and compares every step
///
/// The exit status is 0 if both agree, 1 if they differ, and 2 if they could not be compared.
/// See validation/lockstep/README.md.
#[derive(Debug, Parser)]
#[command(bin_name = "cargo xtask lockstep")]
struct Options {
    /// The components to compare
    #[arg(long, value_name = "NAME", value_parser = COMPONENTS, default_values = COMPONENTS)]
    component: Vec<String>,
    /// Continues until N steps of each component have agreed
    #[arg(long, value_name = "N", default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(1..))]
    steps: u64,
    /// The first seed
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u32,
    /// Gives only the simulator this command, such as "switch check_quorum off"
    #[arg(long, value_name = "COMMAND")]
    simulator: Vec<String>,
    /// Saves differences without shrinking them
    #[arg(long)]
    no_shrink: bool,
    /// Prints how often each check of the Why cards passed and failed
    #[arg(long)]
    checks: bool,
    /// The folder for the case files
    #[arg(long, value_name = "DIR", default_value = "target/lockstep")]
    out: PathBuf,
}

fn main() -> ExitCode {
    // `cargo xtask` passes its own command on.
    let arguments =
        std::env::args_os().enumerate().filter(|(place, argument)| *place != 1 || argument != "lockstep");
    match Options::parse_from(arguments.map(|(_, argument)| argument)).run() {
        Ok(differences) => ExitCode::from(u8::from(differences > 0)),
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::from(2)
        }
    }
}

impl Options {
    /// Returns the number of sequences that differ.
    fn run(&self) -> Result<u32> {
        let kafka = &Oracle::install()?;
        println!("Comparing with Apache Kafka {}", kafka.version);
        let results: Vec<_> = std::thread::scope(|scope| {
            let threads: Vec<_> = self
                .component
                .iter()
                .map(|component| scope.spawn(move || self.compare(&mut Oracle::start(kafka)?, component)))
                .collect();
            threads.into_iter().map(|thread| thread.join()).collect()
        });
        let mut coverage = Coverage::default();
        let mut differences = 0;
        for result in results {
            let (found, reached) = result.ok().context("a comparison panicked")??;
            differences += found;
            coverage.merge(&reached);
        }
        if self.checks {
            print!("\n{coverage}");
        }
        Ok(differences)
    }

    fn compare(&self, oracle: &mut Oracle, component: &str) -> Result<(u32, Coverage)> {
        let began = Instant::now();
        let mut comparison = Comparison::new(component, &self.simulator)?;
        let mut symptoms = BTreeSet::new();
        let mut differences = 0;
        let mut seed = u64::from(self.seed);
        while comparison.steps < self.steps && differences < MAX_DIFFERENCES {
            for difference in comparison.compare_seed(oracle, seed)? {
                differences += 1;
                if symptoms.insert(difference.symptom()) {
                    self.save(oracle, difference, &format!("{component}-{seed}-{}", symptoms.len()), seed)?;
                }
            }
            seed += 1;
        }
        println!(
            "{component}: {} steps agree, {differences} of {} sequences differ (seeds {} to {}, {} s)",
            comparison.steps,
            comparison.sequences,
            self.seed,
            seed - 1,
            began.elapsed().as_secs()
        );
        Ok((differences, comparison.coverage))
    }

    fn save(&self, oracle: &mut Oracle, difference: Difference, name: &str, seed: u64) -> Result<()> {
        let difference = if self.no_shrink { difference } else { shrink(oracle, difference)? };
        let file = self.out.join(name).with_extension("txt");
        std::fs::create_dir_all(&self.out)
            .and_then(|()| std::fs::write(&file, difference.case(oracle.version, seed)))
            .with_context(|| format!("cannot write {}", file.display()))?;
        println!("{}, {difference}", file.display());
        Ok(())
    }
}
