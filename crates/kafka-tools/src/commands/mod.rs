//! Turns the actions of a run into commands for Kafka's own tools, to be run against a real cluster.
//!
//! Runs are shared as links, so the names in them are untrusted, and the script must never do more than the simulation
//! did. An action becomes a runnable command only if that command has the same effect on a real cluster. Every other
//! action is listed as a comment, with a [`Caveat`] that gives the reason.
//!
//! - Reassignments, elections, changes to topics, deleting a group and unregistering a broker become commands. So do
//!   unlimited retention, `delete-records` with `-1`, and `reset-offsets` to 0 in a partition that has records.
//! - Other offsets become templates, because simulated offsets count from the start of the run. So do sizes in a run
//!   that counts one byte per record, and values that may have been capped (2147483647) or rounded to 0.
//! - Stopping or starting a server and changing the voters become instructions.
//! - A request that failed in the simulation is commented out.
//! - Faults, clients' actions, invalid names and the creation of internal topics are quoted as scenario lines.
//!
//! The flags match the simulated release:
//!
//! - `kafka-topics`: ZooKeeper up to 2.3.
//! - `kafka-configs`: ZooKeeper up to 2.4.
//! - `kafka-reassign-partitions`: ZooKeeper up to 2.5, where there is no `--cancel`, and `--verify` removes existing
//!   replication throttles.
//! - `kafka-leader-election`: up to 2.3, `kafka-preferred-replica-election` with ZooKeeper; no unclean election.
//! - `kafka-delete-records`; deleting a group, resetting its offsets: not in 0.10.2.
//! - `kafka-cluster unregister`: not before 2.8.
//! - `remote.storage.enable`, `local.retention.ms`, `local.retention.bytes`: not before 3.6.
//!
//! `kafka-reassign-partitions` rejects a plan that names a stopped broker (`Unknown broker id`), although the
//! controller accepts it from the Admin API. The simulation follows the controller, and the script warns at that step.

mod caveat;
mod moves;
mod shell;
mod translate;

pub use caveat::Caveat;

use crate::assumption::placement_warning;
use crate::print::{LazyReplay, Reply, reply};
use kraftscope_core::history::{History, Intervention};
use kraftscope_core::scenario::words::Names;
use kraftscope_core::sim::action::{Action, text};
use moves::Plan;
use serde::Serialize;
use translate::{Cluster, Translation};

#[allow(deprecated)]
pub use crate::deprecated::commands::Deed;

const HEADER: &str = "#!/bin/sh
# The actions of a simulated run, as commands for your cluster. The simulation does not know your disks, data sizes or
# load. Read each line before you run it, and let each step finish before you start the next.
# The script stops at the first command that fails. It overwrites its JSON files in the current directory.
set -e
KAFKA=${KAFKA:-localhost:9092}
";

/// There is no safe default, because the wrong chroot points to a different cluster.
const ZOOKEEPER: &str = "ZOOKEEPER=${ZOOKEEPER:?set it to the zookeeper.connect of your brokers}\n";

const NO_ACTIONS: &str =
    "# This run has no actions yet. Reassign a partition, elect a leader or change a setting.";

/// One step of the script, as plain text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct PlainStep {
    /// Shell text that expects the cluster's address in `KAFKA` (`ZOOKEEPER` for old tools). It may be only a comment.
    pub command: String,
    /// The tool's output in the simulation, one line per partition; empty if it prints nothing.
    pub said: String,
}

/// One step of the script, with its caveat kept separate so that the web app can translate it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Step {
    /// Shell text. Every line is a comment unless the step is runnable.
    pub command: String,
    /// Whether the shell executes anything.
    pub runnable: bool,
    /// Why the step is not runnable, or what to check before running it.
    pub caveat: Option<Caveat>,
    /// The tool's output in the simulation, one line per partition; empty if it prints nothing.
    pub output: String,
}

impl Step {
    fn run(command: String) -> Step {
        Step { command, runnable: true, ..Step::default() }
    }

    fn comment(text: &str, caveat: Option<Caveat>) -> Step {
        Step { command: shell::comment(text), caveat, ..Step::default() }
    }

    /// Adds the simulated outcome. A request that changed nothing in the simulation must change nothing in a real cluster.
    fn with_reply(self, reply: Reply) -> Step {
        let step = match reply.failed && self.runnable {
            true => Step::comment(&self.command, Some(Caveat::Failed)),
            false => self,
        };
        Step { output: reply.output.unwrap_or_default(), ..step }
    }
}

/// The actions up to the cursor as a POSIX shell script.
pub fn commands(history: &History) -> String {
    let steps = steps(history);
    let mut script = String::from(HEADER);
    if steps.iter().any(|step| step.runnable && step.command.contains(translate::ZOOKEEPER)) {
        script += ZOOKEEPER;
    }
    if let Some(warning) = placement_warning(history.genesis()) {
        script += &format!("\n{}\n", shell::comment(&warning.to_string()));
    }
    if steps.is_empty() {
        script += &format!("\n{NO_ACTIONS}\n");
    }
    for PlainStep { command, said } in steps.into_iter().map(PlainStep::from) {
        script += &format!("\n{command}\n");
        for line in said.lines() {
            script += &shell::comment(&format!("In the simulation: {line}"));
            script.push('\n');
        }
    }
    script
}

/// Like [`steps`], with each caveat as an English comment above its command.
pub fn deeds(history: &History) -> Vec<PlainStep> {
    steps(history).into_iter().map(PlainStep::from).collect()
}

impl From<Step> for PlainStep {
    fn from(step: Step) -> PlainStep {
        let caveat = step.caveat.map(|caveat| shell::comment(caveat.text()) + "\n");
        PlainStep { command: caveat.unwrap_or_default() + &step.command, said: step.output }
    }
}

/// The actions up to the cursor, in order, with their outcomes. Actions before an [`Action::Baseline`] are omitted,
/// because they only reproduce the real cluster's current state.
pub fn steps(history: &History) -> Vec<Step> {
    let mut names = history.names();
    let mut replay = LazyReplay::new(history);
    let mut script = Script::default();
    let after_baseline = history.interventions().rsplit(|done| done.action == Action::Baseline).next();
    for done in after_baseline.into_iter().flatten().take_while(|done| done.event <= history.event()) {
        match done.action {
            Action::Call(_, command) if command.is_external() => script.guest_requests += 1,
            _ => script.add(done, &mut replay, &mut names),
        }
    }
    script.finish()
}

/// Collects steps, merging consecutive actions that belong in one step.
#[derive(Debug, Default)]
struct Script {
    steps: Vec<Step>,
    /// Reassignments that will share a JSON file.
    plan: Option<Plan>,
    /// The number of recorded actions from real clients. There can be thousands, so they are not listed.
    guest_requests: u64,
}

impl Script {
    fn add(&mut self, done: &Intervention, replay: &mut LazyReplay<'_>, names: &mut Names) {
        let history = replay.history();
        let translation = Cluster::new(replay, done, names).translate();
        let listed = |caveat| Step::comment(&text::show(&done.action, names), Some(caveat));
        match translation {
            Translation::Step(step) => self.push(step.with_reply(reply(replay, done, names))),
            Translation::Listed(caveat) => self.push(listed(caveat)),
            Translation::Move(next) => {
                let reply = reply(replay, done, names);
                if self.plan.as_ref().is_some_and(|plan| !plan.accepts(&next, &reply)) {
                    self.end_plan();
                }
                let release = history.genesis().settings.release;
                self.plan.get_or_insert_with(|| Plan::new(release)).add(next, reply);
            }
        }
    }

    fn push(&mut self, step: Step) {
        self.end_plan();
        let simulation_only = |step: &Step| step.caveat == Some(Caveat::SimulationOnly);
        match self.steps.last_mut() {
            Some(last) if simulation_only(last) && simulation_only(&step) => {
                last.command += &format!("\n{}", step.command);
            }
            // The two roles of a combined node are started by two actions, but are one process.
            Some(last) if *last == step && !step.runnable && step.caveat.is_none() => {}
            _ => self.steps.push(step),
        }
    }

    fn end_plan(&mut self) {
        self.steps.extend(self.plan.take().map(Plan::into_step));
    }

    fn finish(mut self) -> Vec<Step> {
        self.end_plan();
        if self.guest_requests > 0 {
            let count = format!("{} recorded actions of real clients", self.guest_requests);
            self.push(Step::comment(&count, Some(Caveat::SimulationOnly)));
        }
        self.steps
    }
}
