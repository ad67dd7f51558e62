//! The files of the built-in incidents, `incidents/NAME/{en,zh}.md`. The crate `kraftscope-oncall` plays them.

use kraftscope_words::Lang;

macro_rules! incidents {
    ($($name:literal),+ $(,)?) => {
        /// The names of the built-in incidents, easiest first.
        pub const INCIDENTS: &[&str] = &[$($name),+];

        const TITLES: &[[&str; Lang::WRITTEN.len()]] = &[$([
            crate::title::title!(concat!("../incidents/", $name, "/en.md")),
            crate::title::title!(concat!("../incidents/", $name, "/zh.md")),
        ]),+];

        const FILES: &[[&str; Lang::WRITTEN.len()]] = &[$([
            include_str!(concat!("../incidents/", $name, "/en.md")),
            include_str!(concat!("../incidents/", $name, "/zh.md")),
        ]),+];
    };
}

incidents![
    "01-missing-copies",
    "02-stalled-invoices",
    "03-running-out",
    "04-busy-and-behind",
    "05-one-long-queue",
    "06-slow-checkout",
    "07-rejected-orders",
    "08-midnight-latency",
    "09-flapping",
    "10-nothing-changed",
    "11-frozen-ledger",
    "12-two-topics-down",
    "13-before-the-power-down",
    "14-small-disks",
];

/// The file of a built-in incident, by its name or its number.
pub fn builtin(name: &str, language: Lang) -> Option<&'static str> {
    let number = name.parse::<usize>().ok();
    let index = (0..INCIDENTS.len()).find(|&index| INCIDENTS[index] == name || number == Some(index + 1))?;
    Some(FILES[index][language.of_lessons() as usize])
}

/// The title of a built-in incident. Unlike [`builtin`], this does not link the files into a program.
pub fn title(name: &str, language: Lang) -> Option<&'static str> {
    Some(TITLES[INCIDENTS.iter().position(|known| *known == name)?][language.of_lessons() as usize])
}

/// The seeds that new attempts at an incident draw. Lower ones have the semantics of kraftscope 0.1, which drew them, so
/// that stored attempts, answers and links keep their results.
pub const INCIDENT_SEEDS: std::ops::Range<u32> = 1_000_000..2_000_000;

/// The result of replaying a student's shift.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplayedShift {
    /// Why the incident is not solved; `None` if it is.
    pub failure: Option<String>,
    /// The number of commands that changed the cluster.
    pub decisions: u32,
    /// The run, as scenario text.
    pub run: String,
}
