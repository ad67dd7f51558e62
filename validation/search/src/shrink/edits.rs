//! The edits that shrink a candidate, in rounds, starting with the largest.

use super::Candidate;
use crate::script::{Act, ScriptedAction};
use kraftscope_core::config::Settings;
use kraftscope_core::node::Loss;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::net::Latency;

/// The rounds, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Round {
    /// Remove actions, in chunks of this size.
    Deeds(usize),
    /// Remove nodes, clients, topics and settings.
    Genesis,
    /// Simplify actions.
    Simpler,
    /// Shorten the gaps between actions.
    Gaps,
}

/// Cycles through all edits until a full pass makes no progress.
#[derive(Clone, Debug)]
pub(super) struct Edits {
    round: Option<Round>,
    at: usize,
    /// Whether this pass has accepted an edit.
    improved: bool,
    /// Whether the last candidate was accepted, which removed the item at `at`.
    taken: bool,
    walks: u32,
}

/// The maximum number of passes.
const MAX_PASSES: u32 = 8;

impl Edits {
    pub(super) const fn new() -> Edits {
        Edits { round: None, at: 0, improved: false, taken: false, walks: 0 }
    }

    /// Records that the last candidate is the new best.
    pub(super) const fn accepted(&mut self) {
        self.improved = true;
        self.taken = true;
    }

    /// The next candidate, or `None` after a full pass without progress.
    pub(super) fn next(&mut self, best: &Candidate) -> Option<Candidate> {
        let mut candidate = None;
        while candidate.is_none() {
            let taken = core::mem::take(&mut self.taken);
            match self.round {
                None => self.enter(Round::Deeds(best.actions.len().div_ceil(2).max(1))),
                Some(Round::Deeds(size)) => {
                    // After a removal, the following actions have shifted into its position.
                    self.at += if taken { 0 } else { size };
                    if self.at < best.actions.len() + size {
                        candidate = without(best, self.at - size.min(self.at), size);
                    } else if size > 1 {
                        self.enter(Round::Deeds(size.div_ceil(2).min(best.actions.len().max(1))));
                    } else {
                        self.enter(Round::Genesis);
                    }
                }
                Some(Round::Genesis) => {
                    let edits = genesis_edits(&best.genesis);
                    self.at += usize::from(!taken);
                    match edits.into_iter().nth(self.at - 1) {
                        Some(genesis) => candidate = Some(Candidate { genesis, ..best.clone() }),
                        None => self.enter(Round::Simpler),
                    }
                }
                Some(Round::Simpler) => {
                    self.at += 1;
                    match simpler(best).into_iter().nth(self.at - 1) {
                        Some(actions) => candidate = Some(Candidate { actions, ..best.clone() }),
                        None => self.enter(Round::Gaps),
                    }
                }
                Some(Round::Gaps) => {
                    self.at += 1;
                    match gaps(best).into_iter().nth(self.at - 1) {
                        Some(shorter) => candidate = Some(shorter),
                        None => {
                            self.walks += 1;
                            if !core::mem::take(&mut self.improved) || self.walks >= MAX_PASSES {
                                return None;
                            }
                            self.round = None;
                        }
                    }
                }
            }
        }
        candidate
    }

    fn enter(&mut self, round: Round) {
        self.round = Some(round);
        self.at = 0;
        self.taken = false;
    }
}

fn without(best: &Candidate, from: usize, size: usize) -> Option<Candidate> {
    let to = (from + size).min(best.actions.len());
    if from >= to {
        return None;
    }
    let mut actions = best.actions.clone();
    actions.drain(from..to);
    Some(Candidate { actions, ..best.clone() })
}

/// Every smaller or simpler cluster that differs by one change.
fn genesis_edits(genesis: &Genesis) -> Vec<Genesis> {
    let mut edits = Vec::new();
    let mut add = |change: &dyn Fn(&mut Genesis)| {
        let mut changed = genesis.clone();
        change(&mut changed);
        crate::limits::prune(&mut changed);
        if changed != *genesis
            && changed.validate().is_ok()
            && (heartbeats_in_time(&changed) || !heartbeats_in_time(genesis))
        {
            edits.push(changed);
        }
    };
    for i in 0..genesis.consumers.len() {
        add(&|g| drop(g.consumers.remove(i)));
    }
    for i in 0..genesis.producers.len() {
        add(&|g| drop(g.producers.remove(i)));
    }
    for i in 0..genesis.topics.len() {
        add(&|g| remove_topic(g, i));
        add(&|g| g.topics[i].partitions = 1);
        add(&|g| g.topics[i].replicas = g.topics[i].replicas.saturating_sub(1));
    }
    add(&|g| g.controllers = 1);
    add(&|g| g.controllers = g.controllers.min(3));
    add(&|g| g.nodes = Default::default());
    add(&|g| g.brokers = g.brokers.saturating_sub(1));
    add(&|g| g.latency = Latency::Fixed);
    for i in 0..genesis.producers.len() {
        add(&|g| g.producers[i].keys = 0);
    }
    add(&|g| {
        let release = g.settings.release;
        let features = g.settings.features;
        g.settings =
            Settings { features, rule: g.settings.rule, ..Settings::defaults(release, g.settings.semantics) };
    });
    for (key, _) in genesis.settings.changed() {
        let default = kraftscope_core::config::find(key).map(|s| genesis.settings.default_of(s));
        if let Some(default) = default {
            add(&|g| drop(g.settings.set(key, &default.to_string())));
        }
    }
    edits
}

/// Whether brokers send heartbeats before their sessions expire. Otherwise they stay fenced forever, and every other
/// goal fails for that reason alone.
fn heartbeats_in_time(genesis: &Genesis) -> bool {
    genesis.settings.broker_heartbeat_interval < genesis.settings.broker_session_timeout
}

fn remove_topic(genesis: &mut Genesis, at: usize) {
    let name = genesis.topics.remove(at).name;
    for topics in genesis.producers.iter_mut().map(|p| &mut p.topics) {
        topics.retain(|topic| *topic != name);
    }
    for topics in genesis.consumers.iter_mut().map(|c| &mut c.topics) {
        topics.retain(|topic| *topic != name);
    }
}

/// Scripts with one action simplified: a partial loss becomes a total one, or a time is rounded.
fn simpler(best: &Candidate) -> Vec<Vec<ScriptedAction>> {
    let mut scripts = Vec::new();
    for (i, scripted) in best.actions.iter().enumerate() {
        let mut add = |changed: ScriptedAction| {
            if changed != *scripted {
                let mut actions = best.actions.clone();
                actions[i] = changed;
                scripts.push(actions);
            }
        };
        if let Act::Do(Action::Crash(node, Loss::AtMost(_))) = scripted.act {
            add(ScriptedAction { act: Act::Do(Action::Crash(node, Loss::Unflushed)), ..*scripted });
        }
        let before = i.checked_sub(1).map_or(Time::ZERO, |before| best.actions[before].time);
        for unit in [1_000_000, 100_000, 1000] {
            let round = Time(scripted.time.0 / unit * unit);
            if round > before {
                add(ScriptedAction { time: round, nth: 0, ..*scripted });
            }
        }
    }
    scripts
}

/// Scripts in which one action and everything after it happen earlier.
fn gaps(best: &Candidate) -> Vec<Candidate> {
    let mut shorter = Vec::new();
    for i in 0..=best.actions.len() {
        let before = i.checked_sub(1).map_or(Time::ZERO, |before| best.actions[before].time);
        let here = best.actions.get(i).map_or(best.ending.time, |scripted| scripted.time);
        let gap = here.since(before);
        for part in [gap.0 * 9 / 10, gap.0 / 2, gap.0 / 4] {
            if part < Span::millis(100).0 {
                continue;
            }
            let mut candidate = best.clone();
            let earlier = |time: Time| Time(time.0.saturating_sub(part));
            for scripted in &mut candidate.actions[i..] {
                scripted.time = earlier(scripted.time);
            }
            candidate.ending.time = earlier(candidate.ending.time);
            shorter.push(candidate);
        }
    }
    shorter
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: `Warning::HeartbeatNotBelowSession`.
    #[test]
    fn a_smaller_cluster_still_sends_heartbeats_in_time() {
        let mut genesis = Genesis::default();
        genesis.settings.broker_session_timeout = Span::millis(1000);
        genesis.settings.broker_heartbeat_interval = Span::millis(250);
        assert!(genesis_edits(&genesis).iter().all(heartbeats_in_time));
        genesis.settings.broker_heartbeat_interval = Span::millis(1500);
        assert!(
            genesis_edits(&genesis).iter().any(|edit| !heartbeats_in_time(edit)),
            "some edit makes the heartbeats too slow"
        );
    }
}
