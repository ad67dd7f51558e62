//! The run of the page's first screen.
//!
//! The build draws its first beats as [keyframes](crate::keyframes), which move while the simulator downloads. The page
//! then plays the same run, so it can finish the beat that the keyframes have begun, and run continuously from there.

mod ending;
pub mod narration;

pub use ending::{ending, is_over, own_order};

use crate::keyframes::Footage;
use crate::state::stage::PLAIN;
use crate::{Snapshot, Stage};
use kraftscope_core::beats::{Beat, Finder, Kind, Position, Progress, Search, Stretch, Subject};
use kraftscope_core::history::{History, MAX_EVENTS_PER_LINE};
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::node::Loss;
use kraftscope_core::scenario::Condition;
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::words::Names;
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, Sign};

/// The signs that the first screen hides, because they need an explanation.
pub const HIDDEN: [Sign; 7] = PLAIN;
/// The page opens its clusters when this holds.
pub const OPENING: &str = "acked >= 12";
/// The first screen opens earlier, so that its records can be counted at a glance.
pub const FIRST_OPENING: &str = "acked >= 3 and consumed >= 3";
/// The interval of the first screen, a new sandbox and *Keep sending*. Each write is over before the next begins.
pub const STEADY_INTERVAL: Span = Span::secs(2);
/// The number of beats that are recorded without a crash. They last about twice as long as the download at 1.6 Mbit/s.
const RECORDED_BEATS: usize = 6;
/// The most beats that are recorded from a crash on. A failover ends earlier.
const MAX_FAILOVER_BEATS: usize = 6;

/// A cluster with one partition, whose records need no keys.
pub fn genesis() -> Genesis {
    let mut genesis = Genesis::default();
    genesis.topics.truncate(1);
    genesis.topics.iter_mut().for_each(|topic| topic.partitions = 1);
    for producer in &mut genesis.producers {
        producer.topics.truncate(1);
        producer.keys = 0;
        producer.interval = STEADY_INTERVAL;
    }
    genesis.consumers.iter_mut().for_each(|consumer| consumer.topics.truncate(1));
    genesis
}

/// The scene of that partition.
pub fn subject() -> Subject {
    Subject::Partition(TopicPartition::default())
}

/// Whether the visitor has pressed the red button, up to the cursor.
pub fn has_begun(history: &History) -> bool {
    ending::last_press(history).is_some()
}

/// What the first screen invites the visitor to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Suggestion {
    /// Crash the leader.
    Crash(NodeId),
    /// Restart a broker that is down.
    Restart(NodeId),
    /// Crash the active controller.
    CrashController(NodeId),
}

impl Suggestion {
    /// The suggestion for the first partition of this scene.
    pub fn of(view: &ClusterView, subject: Subject) -> Option<Suggestion> {
        let row = subject.partitions(view).next()?;
        match row.copies.iter().find(|copy| copy.health == Health::Down) {
            Some(copy) => Some(Suggestion::Restart(copy.broker)),
            None => row.leader.map(Suggestion::Crash),
        }
    }

    /// The next press of the story, at the cursor of its run. The controller's turn comes after a broker's return.
    pub fn after(history: &History, view: &ClusterView) -> Option<Suggestion> {
        let usual = Suggestion::of(view, subject())?;
        let has_returned =
            ending::last_press(history).is_some_and(|it| matches!(it.action, Action::Start(_)));
        let has_standbys = view.controllers.iter().all(|node| node.health == Health::Up);
        match (usual, view.controllers.iter().find(|node| node.active)) {
            (Suggestion::Crash(_), Some(active)) if has_returned && has_standbys => {
                Some(Suggestion::CrashController(active.id))
            }
            _ => Some(usual),
        }
    }

    /// The scene that shows it.
    pub fn subject(self) -> Subject {
        if matches!(self, Suggestion::CrashController(_)) { Subject::Cluster } else { subject() }
    }

    /// The action that carries it out.
    pub const fn action(self) -> Action {
        match self {
            Suggestion::Crash(node) | Suggestion::CrashController(node) => Action::Crash(node, Loss::Nothing),
            Suggestion::Restart(broker) => Action::Start(broker),
        }
    }

    /// The label of its button.
    pub fn label(self, words: &Words<'_>) -> String {
        match self {
            Suggestion::Crash(_) => kraftscope_words::tr(words.lang, "welcome.crash"),
            Suggestion::CrashController(_) => kraftscope_words::tr(words.lang, "welcome.crash-controller"),
            Suggestion::Restart(broker) => {
                kraftscope_words::t(words.lang, "welcome.restart", &[("node", words.node(broker))])
            }
        }
    }
}

/// The first beats of the first screen.
#[derive(Debug)]
pub struct Recording {
    /// The beats while the visitor does nothing.
    pub beats: Vec<Footage>,
    /// For each of those, a crash of the leader at its end, and the beats until there is a new leader.
    pub failovers: Vec<Vec<Footage>>,
    genesis: Genesis,
    names: Names,
}

impl Recording {
    /// Simulates the beats.
    ///
    /// # Errors
    /// Fails if the cluster does not start or has no leader.
    pub fn new() -> Result<Recording, String> {
        let mut history = History::new(genesis()).map_err(|error| error.to_string())?;
        let names = history.names();
        history.until(&Condition::parse(FIRST_OPENING, &names)?, MAX_EVENTS_PER_LINE);
        let mut recording = Recording { beats: Vec::new(), failovers: Vec::new(), genesis: genesis(), names };
        let mut position = Position::of(&history);
        for _ in 0..RECORDED_BEATS {
            let footage = next_beat(&mut history, position, true)?;
            position = footage.beat.to;
            recording.failovers.push(failover(history.clone(), &footage)?);
            recording.beats.push(footage);
        }
        Ok(recording)
    }

    /// The stage that draws the beats as the page does.
    pub fn stage(&self, lang: Lang, size: (f64, f64)) -> Stage<'_> {
        let words = Words { lang, mode: self.genesis.mode, topics: &self.names };
        Stage { hidden: &HIDDEN, ..Stage::new(words, subject(), size) }
    }
}

/// Crashes the leader at the end of `previous`, where the cursor is.
fn failover(mut history: History, previous: &Footage) -> Result<Vec<Footage>, String> {
    let suggestion = Suggestion::of(&previous.end().view, subject()).ok_or("the partition has no leader")?;
    let before = history.sim().clone();
    history.act(previous.beat.to.time, suggestion.action()).map_err(|error| error.to_string())?;
    let stretch = Stretch { until: Some(Position::of(&history)), workload: false };
    let crash = find(Search::new(before, history.now(), subject(), stretch), &history)?;
    let mut beats = vec![Footage::of(&mut history, crash, snapshot)];
    let position = Position::of(&history);
    beats.push(next_beat(&mut history, position, false)?);
    while let Some(last) = beats.last()
        && last.beat.kind != Kind::Leader
        && beats.len() < MAX_FAILOVER_BEATS
    {
        let position = last.beat.to;
        beats.push(next_beat(&mut history, position, false)?);
    }
    Ok(beats)
}

/// Plays the beat that starts at the cursor, which is at `position`. With `workload`, steady traffic has beats.
fn next_beat(history: &mut History, position: Position, workload: bool) -> Result<Footage, String> {
    let stretch = Stretch { until: None, workload };
    let beat = find(
        Finder::new(subject()).without_attempts().search(history.sim().clone(), position.time, stretch),
        history,
    )?;
    while history.event() < beat.to.event && history.step().is_some() {}
    Ok(Footage::of(history, beat, snapshot))
}

fn find(mut search: Search, history: &History) -> Result<Beat, String> {
    match search.advance(history, u64::MAX) {
        Progress::Found(beat, _) => Ok(*beat),
        Progress::Pending | Progress::End => Err("the first screen has run out of beats".into()),
    }
}

fn snapshot(history: &History) -> Snapshot {
    let snapshot = Snapshot::of(history.sim(), subject());
    snapshot.with_lasting_commits().unwrap_or(snapshot)
}
