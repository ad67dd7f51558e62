//! A step in which the simulator differs from Kafka, and the case file that reproduces it.

use crate::step::{Step, canonical};
use std::collections::BTreeSet;
use std::fmt;

/// A sequence up to its first step that differs.
#[derive(Clone, Debug)]
pub struct Difference {
    pub(crate) component: &'static str,
    /// The commands that only the simulator got.
    pub(crate) setup: Vec<String>,
    /// The earlier steps, with their lines in the simulator's order.
    pub(crate) agreed: Vec<Step>,
    /// The step that differs, with Kafka's output.
    pub(crate) kafka: Step,
    pub(crate) simulator: Vec<String>,
}

impl Difference {
    /// The inputs that lead to the difference.
    pub fn inputs(&self) -> Vec<String> {
        self.agreed.iter().chain([&self.kafka]).map(|step| step.input.clone()).collect()
    }

    /// The command, and the names in the lines that only one side printed. Differences with the same symptom
    /// probably have the same cause.
    pub fn symptom(&self) -> String {
        let verb = self.kafka.input.split(' ').next().unwrap_or_default();
        let kafka = canonical(&self.kafka.output);
        let simulator = canonical(&self.simulator);
        format!(
            "{verb}: {:?} instead of {:?}",
            names_only_in(&simulator, &kafka),
            names_only_in(&kafka, &simulator)
        )
    }

    /// A case file that expects Kafka's output, and so fails until the simulator is fixed.
    pub fn case(&self, version: &str, seed: u64) -> String {
        let mut lines = vec![
            format!(
                "# The expected output was recorded on Apache Kafka {version}, from `cargo xtask lockstep`."
            ),
            format!("scenario: the difference in seed {seed}"),
            format!("component: {}", self.component),
            String::new(),
        ];
        lines.extend_from_slice(&self.setup);
        for step in &self.agreed {
            lines.extend(step.commands().map(String::from));
            if !step.output.is_empty() {
                lines.push(expectation(step));
            }
        }
        lines.extend(self.kafka.commands().map(String::from));
        lines.push(expectation(&self.kafka));
        lines.join("\n")
    }
}

fn expectation(step: &Step) -> String {
    let output = if step.output.is_empty() { "ok".to_owned() } else { step.output.join("\n") };
    format!("----\n{output}\n")
}

/// The lines that `others` lacks, without their numbers and fields.
fn names_only_in(lines: &[String], others: &[String]) -> BTreeSet<String> {
    let is_name = |word: &&str| word.chars().all(|c| c.is_ascii_alphabetic() || c == '_');
    let names = |line: &String| line.split(' ').filter(is_name).collect::<Vec<_>>().join(" ");
    lines.iter().filter(|line| !others.contains(line)).map(names).collect()
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "step {}: {}", self.agreed.len() + 1, self.kafka.input)?;
        for (side, output) in [("Kafka:    ", &self.kafka.output), ("simulator:", &self.simulator)] {
            if output.is_empty() {
                writeln!(f, "  {side} (nothing)")?;
            }
            for line in output {
                writeln!(f, "  {side} {line}")?;
            }
        }
        Ok(())
    }
}
