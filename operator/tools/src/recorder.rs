//! Runs a scenario while it is being written, so that each `run` line lasts as long as the cluster needs. A
//! ZooKeeper-based controller, for example, handles one reassignment at a time, and notices a crash only afterwards.

use crate::assumption::{self, Assumption};
use kraftscope_core::history::{History, MAX_EVENTS_PER_LINE, play_line};
use kraftscope_core::id::NodeId;
use kraftscope_core::scenario::Line;
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, PartitionView};
use std::collections::BTreeSet;

/// A wait gives up after this many seconds in which the controller is idle and no partition changes.
const MAX_STALLED_SECONDS: u64 = 20;
/// The maximum number of seconds by which a wait is extended.
const MAX_EXTRA_SECONDS: u64 = 600;
/// The maximum number of events in an imported run, which the page has to replay.
const MAX_EVENTS: u64 = 10 * MAX_EVENTS_PER_LINE;
/// After this many events a wait continues on a new line, to stay within the limit for one line.
const EVENTS_PER_LINE: u64 = MAX_EVENTS_PER_LINE / 3;
const TOO_MANY_EVENTS: &str =
    "the run needs too many events; import fewer topics, or omit very short intervals and very long timeouts";

/// The state that ends a wait, once the controller is idle too.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Goal<'a> {
    /// No reassignment is in progress.
    Placed,
    /// These brokers are in the ISR of no partition that has a leader.
    Removed(&'a [u16]),
    /// Each follower has left the ISR of its partition.
    Lagging(&'a BTreeSet<Laggard>),
}

/// A running follower that is out of sync.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Laggard {
    pub(crate) partition: String,
    pub(crate) follower: u16,
    pub(crate) leader: u16,
}

impl Goal<'_> {
    fn holds(self, partition: &PartitionView) -> bool {
        let mut isr = partition.isr.iter().map(NodeId::number);
        let Some(leader) = partition.leader.map(NodeId::number) else { return true };
        match self {
            Goal::Placed => partition.adding.is_empty() && partition.removing.is_empty(),
            Goal::Removed(brokers) => !isr.any(|broker| brokers.contains(&broker)),
            Goal::Lagging(laggards) => {
                let name = format!("{}-{}", partition.topic, partition.partition.partition);
                !isr.any(|follower| laggards.contains(&Laggard { partition: name.clone(), follower, leader }))
            }
        }
    }
}

/// A scenario's text so far, and the run that results from it.
pub(crate) struct Recorder {
    pub(crate) text: String,
    history: History,
}

impl Recorder {
    /// Starts a scenario with this cluster description.
    pub(crate) fn new(genesis: &str) -> Result<Recorder, String> {
        let text = format!("{genesis}----\n");
        let mut history = History::from_text(&text).map_err(|error| error.to_string())?;
        history.defer_checks();
        Ok(Recorder { text, history })
    }

    /// The scenario, with these assumptions at the end of its cluster description.
    pub(crate) fn finish(self, assumptions: &[Assumption]) -> String {
        self.text.replacen("\n----\n", &format!("\n{}----\n", assumption::comments(assumptions)), 1)
    }

    pub(crate) fn view(&self) -> ClusterView {
        self.history.sim().view(0)
    }

    pub(crate) fn controller(&self) -> Option<NodeId> {
        self.history.sim().world().active_controller()
    }

    /// Runs and appends script lines. Their durations must be whole seconds.
    pub(crate) fn play(&mut self, lines: &str) -> Result<(), String> {
        for text in lines.lines() {
            match Line::parse(text, &self.history.names())? {
                Line::Run(span) => self.run(|_, seconds| Span::secs(seconds) >= span)?,
                line => {
                    play_line(&mut self.history, &line)?;
                    self.text.extend([text, "\n"]);
                }
            }
        }
        Ok(())
    }

    /// Runs for at least `seconds`, and then until the cluster reaches the goal or stops making progress.
    pub(crate) fn wait(&mut self, seconds: u64, goal: Goal<'_>) -> Result<(), String> {
        let mut last_epochs = Vec::new();
        let mut last_progress = seconds;
        self.run(|recorder, elapsed| {
            if elapsed < seconds {
                return false;
            }
            let partitions = recorder.view().partitions;
            let is_busy = recorder.is_controller_busy();
            let epochs: Vec<_> = partitions.iter().map(|partition| partition.partition_epoch).collect();
            if is_busy || epochs != last_epochs {
                last_epochs = epochs;
                last_progress = elapsed;
            }
            let is_reached = !is_busy && partitions.iter().all(|partition| goal.holds(partition));
            is_reached || elapsed >= (last_progress + MAX_STALLED_SECONDS).min(seconds + MAX_EXTRA_SECONDS)
        })
    }

    /// Runs one second at a time until `is_done`, which is given the seconds so far.
    fn run(&mut self, mut is_done: impl FnMut(&Recorder, u64) -> bool) -> Result<(), String> {
        let mut elapsed = 0;
        let mut has_finished = false;
        while !has_finished {
            let start = self.history.now();
            let first_event = self.history.event().0;
            let mut seconds = 0;
            let mut events = 0;
            while !has_finished && events < EVENTS_PER_LINE {
                seconds += 1;
                elapsed += 1;
                let is_there = self.history.run_to(start + Span::secs(seconds), MAX_EVENTS_PER_LINE - events);
                if !is_there || self.history.event().0 > MAX_EVENTS {
                    return Err(TOO_MANY_EVENTS.into());
                }
                events = self.history.event().0 - first_event;
                has_finished = is_done(self, elapsed);
            }
            self.text += &format!("run {seconds}s\n");
        }
        Ok(())
    }

    /// Whether a ZooKeeper-based controller has events left to handle. A KRaft controller has no such backlog.
    fn is_controller_busy(&self) -> bool {
        let world = self.history.sim().world();
        let client = world.active_controller().and_then(|id| world.process(id)?.broker()?.zookeeper());
        client.is_some_and(|client| !client.controller.is_idle())
    }
}
