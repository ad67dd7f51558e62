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
//! - At a template or an instruction, the script stops until the user has done it.
//! - A request that failed in the simulation is commented out.
//! - Faults, clients' actions, invalid names and the creation of internal topics are quoted as scenario lines.
//!
//! The flags match the simulated release:
//!
//! - `kafka-topics`: ZooKeeper up to 2.3.
//! - `kafka-configs`: ZooKeeper up to 2.4.
//! - `kafka-reassign-partitions`: ZooKeeper up to 2.5, where there is no `--cancel`.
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
use kraftscope_core::release::Release;
use kraftscope_core::world::action::{self, Action};
use kraftscope_core::world::words::Names;
use moves::{Move, Plan};
use serde::Serialize;
use std::collections::BTreeSet;
use translate::{Cluster, Translation};

const HEADER: &str = "#!/bin/sh
# The actions of a simulated run, as commands for your cluster. The simulation does not know your disks, data sizes or
# load, so read each line before you run it.
# The script waits for reassignments and manual steps, and stops at the first command that fails.
set -e
";

/// The addresses have no defaults, because a wrong one points to a different cluster.
const KAFKA: &str = "KAFKA=${KAFKA:?set it to the bootstrap server of your cluster}\n";
const ZOOKEEPER: &str = "ZOOKEEPER=${ZOOKEEPER:?set it to the zookeeper.connect of your brokers}\n";

/// Without an answer, as in a pipeline, the script ends here.
const MANUAL_STEP: &str = r#"
manual_step() {
    printf '\n%s\n' 'Do this step yourself:' "$1" >&2
    printf '\n%s' 'Type done when it has finished and the cluster has settled, or anything else to stop: ' >&2
    read -r answer || answer=
    if [ "$answer" != done ]; then
        echo 'Stopped at a manual step.' >&2
        exit 1
    fi
}
"#;

const NO_ACTIONS: &str =
    "# This run has no actions yet. Reassign a partition, elect a leader or change a setting.";

/// One step of the script, with its caveat kept separate so that the web app can translate it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Step {
    /// Shell text. Every line is a comment unless the step is runnable.
    pub command: String,
    /// Whether the shell executes anything.
    pub runnable: bool,
    /// Whether the user must do it before the script may continue.
    pub is_manual: bool,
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

    fn manual(text: &str, caveat: Option<Caveat>) -> Step {
        Step { is_manual: true, ..Step::comment(text, caveat) }
    }

    /// The step in the script, with its caveat in English.
    fn text(&self) -> String {
        let caveat = self.caveat.map(|caveat| shell::comment(caveat.text()) + "\n");
        let text = caveat.unwrap_or_default() + &self.command;
        if self.is_manual { format!("manual_step {}", shell::quote(&text)) } else { text }
    }

    /// Adds the simulated outcome. A request that changed nothing in the simulation must change nothing in a real cluster.
    fn with_reply(self, reply: Reply) -> Step {
        let step = match reply.failed && self.runnable {
            true => Step::comment(&self.command, Some(Caveat::Failed)),
            false => Step { is_manual: self.is_manual && !reply.failed, ..self },
        };
        Step { output: reply.output.unwrap_or_default(), ..step }
    }
}

/// The actions up to the cursor as a POSIX shell script.
pub fn commands(history: &History) -> String {
    script(history, &steps(history))
}

/// The script of these [`steps`] of the run.
pub fn script(history: &History, steps: &[Step]) -> String {
    let mut script = String::from(HEADER);
    for (address, check) in [(translate::BOOTSTRAP, KAFKA), (translate::ZOOKEEPER, ZOOKEEPER)] {
        if steps.iter().any(|step| step.runnable && step.command.contains(address)) {
            script += check;
        }
    }
    if steps.iter().any(|step| step.is_manual) {
        script += MANUAL_STEP;
    }
    if let Some(warning) = placement_warning(history.genesis()) {
        script += &format!("\n{}\n", shell::comment(&warning.to_string()));
    }
    if steps.is_empty() {
        script += &format!("\n{NO_ACTIONS}\n");
    }
    for step in steps {
        script += &format!("\n{}\n", step.text());
        for line in step.output.lines() {
            script += &shell::comment(&format!("In the simulation: {line}"));
            script.push('\n');
        }
    }
    script
}

/// The actions up to the cursor, in order, with their outcomes. Actions before an [`Action::Baseline`] are omitted,
/// because they only reproduce the real cluster's current state.
pub fn steps(history: &History) -> Vec<Step> {
    let mut names = history.names();
    let mut replay = LazyReplay::new(history);
    let mut script = Script::default();
    let mut items = Vec::new();
    let after_baseline = history.interventions().rsplit(|done| done.action == Action::Baseline).next();
    for done in after_baseline.into_iter().flatten().take_while(|done| done.event <= history.event()) {
        match done.action {
            Action::Call(_, command) if command.is_external() => script.guest_requests += 1,
            _ => items.push(Item::of(done, &mut replay, &mut names)),
        }
    }
    mark_cancelled(&mut items);
    let release = history.genesis().settings.release;
    items.into_iter().for_each(|item| script.add(item, release));
    script.finish()
}

/// One action, before it is merged with its neighbors.
#[derive(Debug)]
enum Item {
    Step(Step),
    Move(Move, Reply),
}

impl Item {
    fn of(done: &Intervention, replay: &mut LazyReplay<'_>, names: &mut Names) -> Item {
        let translation = Cluster::new(replay, done, names).translate();
        match translation {
            Translation::Step(step) => Item::Step(step.with_reply(reply(replay, done, names))),
            Translation::Listed(caveat) => {
                Item::Step(Step::comment(&action::show(&done.action, names), Some(caveat)))
            }
            Translation::Move(next) => Item::Move(next, reply(replay, done, names)),
        }
    }
}

/// Marks the moves that the run cancels while they are in progress. Waiting for one would complete it.
fn mark_cancelled(items: &mut [Item]) {
    let mut cancelled = BTreeSet::new();
    for item in items.iter_mut().rev() {
        let Item::Move(one, Reply { failed: false, .. }) = item else { continue };
        let partition = (one.topic.clone(), one.partition);
        if !one.cancel {
            one.is_cancelled_later = cancelled.remove(&partition);
        } else if one.interrupts {
            cancelled.insert(partition);
        }
    }
}

/// Collects steps, merging consecutive actions that belong in one step.
#[derive(Debug, Default)]
struct Script {
    steps: Vec<Step>,
    /// Reassignments that will share a JSON file.
    plan: Option<Plan>,
    /// Whether an earlier reassignment was not waited for.
    has_open_move: bool,
    /// The number of recorded actions from real clients. There can be thousands, so they are not listed.
    guest_requests: u64,
}

impl Script {
    fn add(&mut self, item: Item, release: Release) {
        match item {
            Item::Step(step) => self.push(step),
            Item::Move(mut next, reply) => {
                if self.plan.as_ref().is_some_and(|plan| !plan.accepts(&next, &reply)) {
                    self.end_plan();
                }
                next.additional |= self.has_open_move;
                self.has_open_move |= next.is_cancelled_later;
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
