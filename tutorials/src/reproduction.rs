//! The lessons and claims whose outcome was reproduced on a real Kafka cluster.

use crate::{Chapter, Example};

/// One line for each: its name, Kafka's release and the recording. The twin's tests derive it from the recordings.
const INDEX: &str = include_str!("../recordings/index.txt");

/// A run on Apache Kafka that had the same outcome as a lesson or a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reproduction {
    /// Kafka's release: `4.4`.
    pub release: &'static str,
    /// The path of the recording: `recordings/03-leader-dies-1.txt`.
    pub file: &'static str,
}

fn find(name: &str) -> Option<Reproduction> {
    let rest = INDEX.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '))?;
    rest.split_once(' ').map(|(release, file)| Reproduction { release, file })
}

impl Chapter {
    /// The recording that confirms this lesson's main outcome.
    pub fn reproduction(&self) -> Option<Reproduction> {
        find(self.name)
    }
}

impl Example {
    /// The recording that confirms what this run shows.
    pub fn reproduction(&self) -> Option<Reproduction> {
        find(&format!("claim-{}", self.name))
    }
}
