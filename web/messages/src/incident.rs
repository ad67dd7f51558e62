//! Incidents. Times of day are seconds since midnight, and fields that end in `html` have all text escaped.

use kraftscope_words::Lang;
use serde::{Deserialize, Serialize};

/// Everything that determines a shift.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    pub name: String,
    pub seed: u64,
    pub lang: Lang,
    pub commands: Vec<String>,
}

/// What the operator sees.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Screen {
    pub title: String,
    pub brief_html: String,
    pub alert: String,
    pub alerted: u64,
    pub now: u64,
    pub deadline: u64,
    pub goals: Vec<Goal>,
    /// The applications that the operator has stopped and must start again.
    pub stopped: Vec<String>,
    pub healthy_for: Option<u64>,
    pub hold: u64,
    /// The times of the charts' samples.
    pub times: Vec<u64>,
    pub charts: Vec<Chart>,
    /// The chart whose metric fired the alert.
    pub alert_metric: String,
    pub logs: Vec<String>,
    pub entries: Vec<Entry>,
}

/// A condition of health.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Goal {
    pub metric: String,
    pub series: Option<String>,
    pub unit: String,
    pub at_least: bool,
    pub bound: f64,
    pub value: Option<f64>,
    pub met: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Chart {
    pub section: String,
    pub name: String,
    pub unit: String,
    pub source: String,
    pub series: Vec<(String, Vec<Option<f64>>)>,
}

/// A command and its output. `at` counts seconds from the alert.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub command: String,
    pub output: String,
    pub at: u64,
    pub took: u64,
    pub acted: bool,
    pub failed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum IncidentResult {
    Solved,
    Costly,
    TimeUp,
}

/// The cost of a period.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Damage {
    /// Seconds in which some records could not be written or read at all.
    pub down: u64,
    /// Seconds in which a goal was not met, but records kept flowing.
    pub degraded: u64,
    /// The number of records, in the order of [`HARMS`].
    pub records: [u64; 4],
}

/// The kinds of damage to records, as named in text keys.
pub const HARMS: [&str; 4] = ["lost", "skipped", "duplicated", "failed"];

/// One kind of damage to one topic.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TopicDamage {
    /// An index into [`HARMS`].
    pub harm: usize,
    pub topic: String,
    pub records: u64,
    /// The incident's limit, if it was exceeded.
    pub limit: Option<u64>,
}

/// The damage between two decisions, and what it affected.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Period {
    pub damage: Damage,
    /// Each topic, group or application that was down, and for how many seconds.
    pub down: Vec<(String, u64)>,
    pub topics: Vec<TopicDamage>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Debrief {
    pub outcome: IncidentResult,
    pub elapsed: u64,
    pub damage: Damage,
    pub exceeded: Vec<TopicDamage>,
    /// Each weakened safeguard's owner and setting.
    pub weakened: Vec<(String, String)>,
    pub stopped: Vec<String>,
    pub story: Vec<Chapter>,
    pub decisions: Vec<Decision>,
    pub before_first: Period,
    pub solution: Vec<String>,
    /// The whole shift as scenario text.
    pub run: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chapter {
    pub heading: Option<String>,
    pub html: String,
    pub text: String,
    /// Each link's title and URL.
    pub links: Vec<(String, String)>,
    pub moment: Option<Moment>,
}

/// A point in the recorded shift.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Moment {
    pub clock: String,
    pub event: u64,
    pub scene: String,
    /// The names of what the scene marks.
    pub causes: Vec<String>,
    /// The id and the application's name of each client.
    pub applications: Vec<(u16, String)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decision {
    pub command: String,
    pub at: u64,
    pub after: Period,
    pub moment: Moment,
}
