//! Plays a script on a real cluster, in real time.
//!
//! Each process of a scenario is a JVM. The programs in the `java` folder start an unchanged server or client, and
//! print its state whenever that changes. Each JVM has its own hosts file, which sends every connection through a
//! proxy for that pair of processes.

use crate::course::{CONFIRMED, NOT_SEEN};
use crate::kafka::cluster::{Cluster, POLL, duration};
use crate::kafka::conditions::is_about_time;
use crate::kafka::install::Kafka;
use crate::kafka::state::State;
use crate::kafka::tiers;
use crate::operation::{self, Network, Operation};
use crate::recording::{Detail, Entry, Fact, Recording, Stage, facts};
use crate::script::{Script, Step};
use crate::selectors;
use anyhow::{Result, anyhow, bail, ensure};
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::replication::tiered::StoreCondition;
use kraftscope_core::scenario::Condition;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::limits::Limit;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// A cluster has settled when nothing has changed for this long. Clients and followers back off for up to 1.2 s.
const QUIET: Duration = Duration::from_millis(1400);
/// The longest wait for that.
const MAX_SETTLING: Duration = Duration::from_secs(8);
/// A new client that has no partitions after this long is waiting for its group.
const CLIENT_STARTUP: Duration = Duration::from_secs(4);
/// After this long without a change, consumers have committed their positions.
const COMMITS: Duration = Duration::from_secs(6);
/// How much longer than in the simulator a condition may take before the twin gives up.
const PATIENCE: Duration = Duration::from_secs(45);

/// Plays a script on a new cluster. The logs of its processes are kept in `target/twin/logs/NAME`.
///
/// # Errors
/// Fails if the cluster cannot be set up.
pub fn record(kafka: &Kafka, script: &Script, name: &str) -> Result<Recording> {
    let mut simulated = History::new(script.genesis.clone())?;
    for line in ["until ready", "run 1s"] {
        crate::compare::act(&mut simulated, line)
            .map_err(|error| anyhow!("the simulated cluster is not set up: {error}"))?;
    }
    let cluster = Cluster::boot(kafka, &simulated)?;
    let now = Instant::now();
    let mut player = Player {
        cluster,
        script,
        stages: Vec::new(),
        stage: Stage::default(),
        state: State::default(),
        recorded: now,
        changed: now,
        seen: Vec::new(),
        has_offsets: script.genesis.producers.iter().all(|producer| producer.interval == Span::ZERO),
        expectations: Vec::new(),
        lost: BTreeSet::new(),
        resumptions: Vec::new(),
        notes: 0,
        new_client: None,
        clock: (simulated.now(), now),
    };
    let interruption = player.play().err().map(|error| format!("line {}: {error:#}", player.stage.line));
    player.settle().map_err(|error| player.cluster.with_logs(error))?;
    let logs = player.cluster.save_logs(name)?;
    player.cluster.finish(&logs)?;
    let ending = script
        .unplayable
        .first()
        .or(interruption.as_ref())
        .map(|reason| format!("# It ends early, at {reason}"));
    let preamble = [script.fingerprint.clone()].into_iter().chain(ending).collect();
    Ok(Recording { version: kafka.version, interruption, logs, preamble, stages: player.stages })
}

struct Player<'s> {
    cluster: Cluster,
    script: &'s Script,
    stages: Vec<Stage>,
    stage: Stage,
    state: State,
    /// The moment up to which the entries account for the time that has passed.
    recorded: Instant,
    /// The last action or change of the facts, and the facts since then.
    changed: Instant,
    seen: Vec<Fact>,
    has_offsets: bool,
    /// The conditions of this stage's `expect` lines, and whether each has held since its line.
    expectations: Vec<(String, bool)>,
    /// The acknowledged records that some leader has lacked.
    lost: BTreeSet<String>,
    /// When paused processes resume.
    resumptions: Vec<(Instant, NodeId)>,
    /// How many notes of the next awaited kind there were at the last action.
    notes: u64,
    /// The client that was started last, and when.
    new_client: Option<(Instant, NodeId)>,
    /// The simulator's time at the last action, and when Kafka performed it. Conditions on `time` count from there.
    clock: (Time, Instant),
}

impl Player<'_> {
    fn play(&mut self) -> Result<()> {
        self.settle()?;
        let mut has_waited = false;
        for (index, (line, step)) in self.script.steps.iter().enumerate() {
            let is_action = matches!(step, Step::Act(..));
            let began = Instant::now();
            if (is_action && has_waited)
                || (!self.expectations.is_empty() && !matches!(step, Step::Expect(_)))
            {
                self.settle()?;
            }
            self.stage.line = *line;
            has_waited = !is_action;
            match step {
                Step::Act(text, time) => {
                    self.notes = self.count_next_note(index);
                    self.act(text).map_err(|error| anyhow!("'{text}': {error:#}"))?;
                    self.clock = (*time, Instant::now());
                }
                // The time that the cluster took to settle after an `expect` is part of the wait.
                Step::Run(span) => {
                    self.wait(duration(*span).saturating_sub(began.elapsed()), |_| false)?;
                }
                Step::Until(condition, took) => self.until(condition, *took)?,
                Step::UntilNote(note, took) => {
                    let is_reached =
                        self.wait(duration(*took) + PATIENCE, |player| player.count(note) > player.notes)?;
                    ensure!(is_reached, "no consumer reported {note} on Kafka");
                    self.notes = self.count_next_note(index + 1);
                    self.changed = Instant::now();
                }
                Step::Expect(condition) => {
                    self.expectations.push((condition.clone(), self.state.holds(condition)))
                }
            }
        }
        Ok(())
    }

    /// Waits for a condition that took the simulator `expected` to reach.
    fn until(&mut self, condition: &str, expected: Span) -> Result<()> {
        self.record_time();
        let awaits_task = tiers::awaits_task(condition);
        // The first write makes every JVM on its path load classes.
        let is_first_write = condition.starts_with("acked ")
            && duration(expected) < QUIET
            && self.state.acknowledged().next().is_none();
        let phase = if awaits_task { tiers::period(&self.script.genesis) } else { Span::ZERO };
        let limit = duration(expected) + duration(phase) + PATIENCE;
        let is_timed = !self.is_starting();
        let is_reached = self.wait(limit, |player| player.state.holds(condition))?;
        ensure!(is_reached, "'{condition}' did not become true on Kafka within {} s", limit.as_secs());
        // A broker can report that it leads before the controller reports the change, so the facts may not have moved yet.
        if condition.contains("leads ") {
            self.changed = Instant::now();
        }
        let took = self.take_time();
        let until = Entry::Until(self.stage.line, condition.to_owned(), took);
        // No setting decides how long a JVM takes to finish starting or to exit.
        let is_timed = is_timed && !condition.contains("down ");
        self.stage.entries.push(match (awaits_task || is_first_write, is_timed) {
            (true, _) => Entry::Act(format!("until {condition}")),
            (false, true) => until,
            (false, false) => Entry::Run(took),
        });
        Ok(())
    }

    /// Whether a process is still loading its classes, which the simulator's do not have to.
    fn is_starting(&self) -> bool {
        let is_new = |(since, node): (Instant, NodeId)| {
            since.elapsed() < CLIENT_STARTUP
                && self.state.running.get(&node).is_some_and(|report| !report.ready)
        };
        self.state.has_starting_broker()
            || self.state.is_loading_segments()
            || self.new_client.is_some_and(is_new)
    }

    fn detail(&self, has_commits: bool) -> Detail {
        let has_tiers = duration(tiers::period(&self.script.genesis)) <= QUIET;
        Detail { has_offsets: self.has_offsets, has_commits, has_tiers }
    }

    fn count(&self, note: &str) -> u64 {
        self.state
            .running
            .values()
            .chain(self.state.stopped.values())
            .filter_map(|report| report.notes.get(note))
            .sum()
    }

    /// The count of the first note that the script waits for from this step on.
    fn count_next_note(&self, index: usize) -> u64 {
        let count = |(_, step): &(u32, Step)| match step {
            Step::UntilNote(note, _) => Some(self.count(note)),
            _ => None,
        };
        self.script.steps[index..].iter().find_map(count).unwrap_or_default()
    }

    /// Watches the cluster until `is_over` or for at most `limit`. Returns whether the wait ended early.
    fn wait(&mut self, limit: Duration, is_over: impl Fn(&Self) -> bool) -> Result<bool> {
        let deadline = Instant::now() + limit;
        loop {
            for (_, node) in self.resumptions.extract_if(.., |(due, _)| *due <= Instant::now()) {
                self.cluster.pause(node, false)?;
            }
            let time = self.clock.0 + Span(self.clock.1.elapsed().as_micros() as u64);
            self.state = State { time, names: self.script.names.clone(), ..self.cluster.state()? };
            let now = facts(&self.state, self.detail(false));
            if now != self.seen || self.state.is_loading_segments() {
                self.seen = now;
                self.changed = Instant::now();
            }
            for (condition, held) in &mut self.expectations {
                *held |= self.state.holds(condition);
            }
            let left = deadline.saturating_duration_since(Instant::now());
            if is_over(self) || left.is_zero() {
                return Ok(is_over(self));
            }
            std::thread::sleep(left.min(POLL));
        }
    }

    /// The time that no entry accounts for yet, in whole milliseconds.
    fn take_time(&mut self) -> Span {
        let span = Span::millis(self.recorded.elapsed().as_millis() as u64);
        self.recorded += duration(span);
        span
    }

    /// Adds the time that has passed. The few milliseconds between two actions of one instant are left out.
    fn record_time(&mut self) {
        let span = self.take_time();
        self.stage.entries.extend((duration(span) >= POLL).then_some(Entry::Run(span)));
    }

    /// Waits until the cluster has settled, and ends the stage.
    fn settle(&mut self) -> Result<()> {
        self.wait(MAX_SETTLING, |player| player.changed.elapsed() >= QUIET && !player.is_starting())?;
        self.stage.wait = self.take_time();
        let detail = self.detail(self.changed.elapsed() >= COMMITS);
        self.stage.facts = facts(&self.state, detail);
        // While records flow, an acknowledgement can be reported before the leader's log is.
        let missing: BTreeSet<String> = self.state.missing().cloned().collect();
        if !missing.is_empty() && !self.has_offsets {
            self.wait(QUIET / 4, |_| false)?;
        }
        self.lost.extend(self.state.missing().filter(|id| missing.contains(*id)).cloned());
        let lost = match self.lost.len() {
            1.. if !self.has_offsets => "lost > 0".to_owned(),
            count => format!("lost = {count}"),
        };
        self.stage.facts.push(Fact::Holds(lost, true));
        for (condition, has_held) in std::mem::take(&mut self.expectations) {
            let verdict = if has_held { CONFIRMED } else { NOT_SEEN };
            self.stage.entries.push(Entry::Comment(format!("{verdict}{condition}")));
            // The simulator's run has another clock, on which the counts of a steady producer depend too.
            let is_timed = |text: &str| {
                Condition::parse(text, &self.script.names).is_ok_and(|parsed| is_about_time(&parsed))
            };
            let clauses: Vec<&str> = condition.split(" and ").filter(|clause| !is_timed(clause)).collect();
            if self.has_offsets && !clauses.is_empty() {
                let condition = clauses.join(" and ");
                self.stage.facts.push(Fact::Holds(condition.clone(), self.state.holds(&condition)));
            }
        }
        let next = Stage { line: self.stage.line, ..Stage::default() };
        self.stages.push(std::mem::replace(&mut self.stage, next));
        Ok(())
    }

    fn act(&mut self, text: &str) -> Result<()> {
        let Script { names, genesis, .. } = self.script;
        let lines = selectors::resolve(text, &self.state, genesis)?;
        // The links of a site change together, and stay one line in the case file.
        let actions = match selectors::has_fixed_links(text, genesis) {
            true => vec![(text.to_owned(), lines)],
            false => lines.into_iter().map(|line| (line.clone(), vec![line])).collect(),
        };
        for (action, lines) in actions {
            for line in lines {
                for operation in operation::of_line(&line, names, genesis).map_err(|error| anyhow!(error))? {
                    self.perform(operation)?;
                }
            }
            // Starting a JVM and connecting an admin client take time that the simulator's actions do not.
            self.record_time();
            self.stage.entries.push(Entry::Act(action));
            self.changed = Instant::now();
        }
        Ok(())
    }

    fn perform(&mut self, operation: Operation) -> Result<()> {
        use Operation::{CutPower, Kill, ReplaceDisk, Resume};
        if let Kill(node) | CutPower(node) | ReplaceDisk(node, _) | Resume(node) = operation {
            self.resumptions.retain(|(_, paused)| *paused != node);
        }
        let cluster = &mut self.cluster;
        match operation {
            Operation::Kill(node) => cluster.kill(node)?,
            Operation::CutPower(node) => cluster.cut_power(node)?,
            Operation::ReplaceDisk(node, dir) => cluster.replace_disk(node, dir)?,
            Operation::FailDisk(node, dir) => cluster.fail_disk(node, dir)?,
            Operation::Resume(node) => cluster.pause(node, false)?,
            Operation::Terminate(node) => cluster.terminate(node)?,
            Operation::Start(node) => self.start(node)?,
            Operation::Pause(node, span) => {
                cluster.pause(node, true)?;
                self.resumptions.extend(span.map(|span| (Instant::now() + duration(span), node)));
            }
            Operation::Set(node, key, value) => cluster.genesis.nodes.set(node, key, value),
            Operation::RecordTime(node, time) => {
                cluster.genesis.nodes.set_limit(node, Limit::RecordTime, time);
                if self.state.running.contains_key(&node) {
                    cluster.send_command(node, &format!("record-time {time}"))?;
                }
            }
            Operation::Interval(node, span) => {
                self.has_offsets &= span == Span::ZERO;
                cluster.send_command(node, &format!("interval {}", span.0))?;
            }
            Operation::Client(node, command) => cluster.send_command(node, &command)?,
            Operation::Admin(command) => match cluster.administer(&command)?.as_str() {
                "NONE" => {}
                "REQUEST_TIMED_OUT" => bail!("Kafka's admin client timed out"),
                error => self
                    .stage
                    .entries
                    .push(Entry::Comment(format!("Kafka answered the next action with {error}"))),
            },
            Operation::Network(change) => {
                cluster.change_network(change);
                if change == Network::HealAll {
                    cluster.set_store_health(StoreCondition::Up)?;
                }
            }
            Operation::ObjectStore(condition) => cluster.set_store_health(condition)?,
        }
        Ok(())
    }

    /// Returns once the new process has come as far as the simulator's is at its start, or has exited.
    fn start(&mut self, node: NodeId) -> Result<()> {
        // A JVM takes a moment to exit after its last message.
        self.wait(PATIENCE, |player| !player.state.running.contains_key(&node))?;
        self.cluster.spawn(node)?;
        let is_reached = self
            .wait(PATIENCE, |player| player.state.running.get(&node).is_none_or(|report| report.started))?;
        ensure!(is_reached, "the process did not finish starting within {} s", PATIENCE.as_secs());
        if node.is_client() {
            self.new_client = Some((Instant::now(), node));
            self.cluster.send_command(node, "start")?;
        }
        Ok(())
    }
}
