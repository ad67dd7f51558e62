//! Prepares a scenario for a real cluster: finds the lines that Kafka cannot play, and how long each wait may take.

use crate::kafka::conditions::{is_about_time, is_observable};
use crate::kafka::config::obstacles;
use crate::kafka::install::Kafka;
use crate::kafka::state::State;
use crate::operation;
use anyhow::{Result, anyhow, bail};
use kraftscope_core::digest::Digest;
use kraftscope_core::history::{History, play_line};
use kraftscope_core::id::Text;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_core::scenario::{Condition, Line, Scenario, print_genesis, target};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::words::{Names, show_span};
use std::hash::Hasher;

/// The longest single wait, because the twin runs in real time.
const MAX_WAIT: Span = Span::secs(600);
/// The notes that the twin's consumers report.
const CLIENT_NOTES: [&str; 2] = ["PartitionAssigned", "PartitionRevoked"];

/// A line of the script, as the twin plays it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// An action, and its time in the simulator.
    Act(String, Time),
    Run(Span),
    /// Waits for a condition, which took this long in the simulator.
    Until(String, Span),
    /// The same for a consumer's note.
    UntilNote(String, Span),
    Expect(String),
}

/// A scenario that is ready to be played on Kafka.
#[derive(Clone, Debug)]
pub struct Script {
    /// The cluster, with the release that the twin runs.
    pub genesis: Genesis,
    /// The lines that are played differently, with the reason.
    pub remarks: Vec<String>,
    /// The lines that cannot be played, with the reason. The script ends before the first.
    pub unplayable: Vec<String>,
    pub(crate) fingerprint: String,
    pub(crate) steps: Vec<(u32, Step)>,
    pub(crate) names: Names,
}

impl Script {
    /// Parses a scenario and runs it once in the simulator.
    ///
    /// # Errors
    /// Fails if the scenario is invalid, fails in the simulator, or describes a cluster that Kafka cannot be set up as.
    pub fn read(text: &str) -> Result<Script> {
        let Scenario { genesis, lines } = Scenario::parse(text)?;
        let mut history = History::new(genesis.clone())?;
        let genesis = for_kafka(&genesis)?;
        let names = history.names();
        let mut script = Script {
            genesis,
            remarks: Vec::new(),
            unplayable: Vec::new(),
            steps: Vec::new(),
            names,
            fingerprint: fingerprint(text),
        };
        let settings = &script.genesis.settings;
        if settings.features.changed_from(settings.release).into_iter().next().is_some() {
            script.remarks.push("`switch` lines change only the simulator".to_owned());
        }
        let mut was_set_up = false;
        for (number, line) in lines {
            let began = history.now();
            was_set_up |= history.sim().is_set_up();
            play_line(&mut history, &line).map_err(|error| anyhow!("line {number}: {error}"))?;
            match script.step(number, line, &history, began, was_set_up) {
                Ok(step) if script.unplayable.is_empty() => {
                    script.steps.extend(step.map(|step| (number, step)))
                }
                Ok(_) => {}
                Err(reason) => script.unplayable.push(format!("line {number}: {reason}")),
            }
        }
        Ok(script)
    }

    /// Whether the lines that can be played do anything to the cluster.
    pub fn has_actions(&self) -> bool {
        self.steps.iter().any(|(_, step)| matches!(step, Step::Act(..)))
    }

    /// The step for a line that the simulator has just played from `began` on, or the reason why it cannot be played.
    fn step(
        &mut self,
        number: u32,
        line: Line,
        history: &History,
        began: Time,
        was_set_up: bool,
    ) -> Result<Option<Step>, String> {
        let took = history.now().since(began);
        let mut remark = |text: String| self.remarks.push(format!("line {number}: {text}"));
        Ok(Some(match line {
            _ if took > MAX_WAIT => return Err(format!("the twin waits at most {}", show_span(MAX_WAIT))),
            Line::Show | Line::End => return Ok(None),
            Line::At(..) | Line::Seek(_) => return Err("a real cluster cannot seek to a moment".to_owned()),
            Line::Act(text) if !was_set_up => {
                return Err(format!(
                    "'{text}' comes before the cluster is set up; put 'until ready' before it"
                ));
            }
            Line::Act(text) => {
                self.check(&text).map_err(|reason| format!("'{text}': {reason}"))?;
                Step::Act(text, began)
            }
            Line::Until(_, text) if text == "ready" => return Ok(None),
            Line::Expect(condition, text) if !was_set_up || !is_observable(&condition, &history.names()) => {
                remark(format!("'{text}' cannot be observed on Kafka, so it is not checked there"));
                return Ok(None);
            }
            Line::Expect(_, text) => Step::Expect(text),
            Line::Run(span) => Step::Run(span),
            Line::Until(condition, text)
                if is_observable(&condition, &history.names())
                    && !is_about_time(&condition)
                    && lasts(&condition, history) =>
            {
                Step::Until(text, took)
            }
            Line::Until(_, text)
                if CLIENT_NOTES.iter().any(|note| text.strip_prefix("note ") == Some(note)) =>
            {
                Step::UntilNote(text.replace("note ", ""), took)
            }
            Line::Until(..) | Line::Step(_) => {
                remark(format!("the twin waits {} ms, as the simulator does", took.as_millis()));
                Step::Run(took)
            }
        }))
    }

    fn check(&mut self, line: &str) -> Result<(), String> {
        if let Some(name) = line.strip_prefix("create-topic ").and_then(|rest| rest.split(' ').next()) {
            self.names.0.extend(Text::new(name));
        }
        let is_unknown =
            |word: &&str| word.contains(':') && State::default().select(word, &self.genesis).is_none();
        if let Some(selector) = line.split(' ').find(is_unknown) {
            return Err(format!("the twin does not support the selector '{selector}'; name the nodes"));
        }
        operation::of_line(&target::placeholder(line, &self.names)?, &self.names, &self.genesis).map(drop)
    }
}

/// Whether a condition that has just become true stays so for long enough to be seen on Kafka.
fn lasts(condition: &Condition, history: &History) -> bool {
    let mut later = history.clone();
    play_line(&mut later, &Line::Run(Span::millis(300))).is_ok() && later.holds(condition)
}

/// The comment by which a case file identifies the scenario that it was recorded from.
pub fn fingerprint(scenario: &str) -> String {
    let mut digest = Digest::default();
    digest.write(scenario.as_bytes());
    format!("# Recorded from the scenario with the digest {:016x}.", digest.finish())
}

/// The cluster with the release that the twin runs in its mode. Restarts take as long as the JVM does.
fn for_kafka(genesis: &Genesis) -> Result<Genesis> {
    let mut reasons = obstacles(genesis);
    let (oldest, release) =
        if genesis.mode == Mode::ZooKeeper { (Release::V3_9, "3.9") } else { (Release::V4_0, "4.4") };
    if genesis.settings.release < oldest {
        let version = Kafka::version_for(genesis.mode);
        reasons.push(format!("the twin runs Kafka {version} in this mode, not {}", genesis.settings.release));
    }
    if !reasons.is_empty() {
        bail!("this cluster cannot be played on Kafka: {}", reasons.join("; "));
    }
    let text = print_genesis(&Genesis { start_time: Span::ZERO, checks: true, ..genesis.clone() });
    let rest = text.split_once('\n').unwrap_or_default().1;
    Ok(Scenario::parse(&format!("release {release}\n{rest}----\n"))?.genesis)
}
