//! Files that the user opens or saves, and the output of Kafka's tools.

use crate::Texts;
use kraftscope_grading::{MAX_FILE_BYTES, is_archive};
use serde::{Deserialize, Serialize};

/// A chosen or dropped file, or pasted text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct File {
    pub name: String,
    #[serde(with = "serde_bytes")]
    pub bytes: Vec<u8>,
}

impl File {
    /// Whether the page has read only the start of the file, because it is too large and not an archive.
    pub fn is_partial(&self) -> bool {
        self.bytes.len() > MAX_FILE_BYTES && !is_archive(&self.bytes)
    }
}

/// What some files contain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Contents {
    /// The description of a real cluster.
    Cluster,
    /// Answers to a task.
    Answers,
    Other,
}

/// An imported cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Imported {
    /// The scenario.
    pub text: String,
    /// Each remark's severity and text, most serious first.
    pub remarks: Vec<(String, String)>,
}

/// What stops if one more broker goes down.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Advice {
    /// Each running broker.
    pub brokers: Vec<BrokerAdvice>,
    /// The gaps in the input that affect the advice.
    pub caveats: Vec<String>,
    /// What to paste to settle the restarts that are in doubt.
    pub next_step: Option<String>,
    /// The servers that are already unavailable.
    pub unavailable: Vec<String>,
    /// The outage that persists without another fault.
    pub outage: Impact,
    /// Which brokers to start to end that outage.
    pub remedies: Vec<String>,
    /// Only for a cluster with sites.
    pub sites: Option<SiteAdvice>,
}

/// The impact of one broker's restart and of its crash, in that order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokerAdvice {
    pub broker: u16,
    pub certain: [Impact; 2],
    /// What else can happen in a cluster that the input allows.
    pub possible: [Impact; 2],
    pub has_unknown_facts: bool,
    pub has_unreproduced_fault: bool,
    pub is_restart_safe: bool,
}

/// What happens if a site or a link between two sites fails.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SiteAdvice {
    /// The site of the active controller.
    pub controller: Option<String>,
    /// The partitions whose acknowledged writes reach only one site even without a fault.
    pub one_site: Vec<String>,
    /// One site or the two ends of a link, the impact of losing it, and the partitions that then write to one site.
    pub faults: Vec<(Vec<String>, Impact, Vec<String>)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Impact {
    /// The partitions that lose their leader, and those that reject writes.
    pub leaders: Vec<String>,
    pub writes: Vec<String>,
    /// Whether the cluster loses its controller.
    pub controller: bool,
    /// Each partition's next leader.
    pub heirs: Vec<(String, u16)>,
}

/// A file to generate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Export {
    /// A run's events up to `end`. `shown` lists the rows to export, each as an event followed by its note's number or -1.
    Events { run: String, end: u64, texts: Texts, table: Table, shown: Option<Vec<i64>> },
    /// A printable lesson, as HTML with placeholders for pictures. `chapter` names a built-in lesson.
    Handout { lesson: String, chapter: Option<String>, texts: Texts },
    /// A run's actions as commands for Kafka's tools.
    Commands { run: String, end: u64 },
    /// A lesson's questions as `markdown`, `gift` or `qti`.
    Questions { lesson: String, format: String },
    /// Homework as a SCORM 1.2 package. `page` is the single-file build, and `fragment` opens the task.
    Scorm { task: String, fragment: String, page: String },
}

/// The format of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Table {
    Csv,
    Json,
}

/// A Kafka tool and its options.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Tool {
    #[default]
    Topics,
    UnderReplicated,
    UnderMinIsr,
    AtMinIsr,
    Unavailable,
    Status,
    Replication,
    Groups,
    /// The run's actions as commands.
    Done,
}

/// The result of running a tool.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolOutput {
    /// The tool's output, or the script of the run's actions. Empty if the tool gave up.
    pub printed: String,
    /// The tool's diagnostic output.
    pub aside: String,
    /// How long the tool waited for a server that could answer, such as `60 s`.
    pub waited: Option<String>,
    /// Whether the tool gave up.
    pub failed: bool,
    /// The brokers' own view, while no server can answer.
    pub known: String,
    /// The run's actions.
    pub done: Vec<ToolCommand>,
}

/// An action as a command line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolCommand {
    pub command: String,
    pub runnable: bool,
    /// The name of a caveat, as in text keys.
    pub caveat: Option<String>,
    pub output: String,
}
