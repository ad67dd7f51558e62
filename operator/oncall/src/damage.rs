//! Counts what an incident costs: time down or degraded, and records lost, skipped, duplicated or refused.

use crate::incident::Budget;
use kraftscope_core::account::{HarmKind, LedgerTracker, Position, Reader};
use kraftscope_core::id::{NodeId, Text, TopicId};
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::world::words::Names;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// A kind of damage to records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Harm {
    /// Acknowledged, but missing from a later leader or from every disk.
    Lost,
    /// Never delivered to a group, because its offset was reset past them or they were deleted first.
    Skipped,
    /// Delivered to a group more than once.
    Duplicated,
    /// Reported as failed to the producer's application, and not written.
    Failed,
}

impl Harm {
    const NAMES: [(&str, Harm); 4] = [
        ("lost", Harm::Lost),
        ("skipped", Harm::Skipped),
        ("duplicated", Harm::Duplicated),
        ("failed", Harm::Failed),
    ];

    /// The name in an incident's file, such as `lost`.
    pub const fn name(self) -> &'static str {
        Harm::NAMES[self as usize].0
    }

    pub(crate) fn parse(name: &str) -> Result<Harm, String> {
        let found = Harm::NAMES.into_iter().find(|(known, _)| *known == name).map(|(_, harm)| harm);
        found.ok_or_else(|| {
            format!("'{name}' is not a kind of damage; expected lost, skipped, duplicated or failed")
        })
    }
}

/// The damage in some period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Damage {
    /// Seconds in which the service was not healthy: the sum of `down` and `degraded`.
    pub downtime: u64,
    /// Seconds in which some records could not be written or read at all, or an application was stopped.
    pub down: u64,
    /// Seconds in which a health goal was not met, but records kept flowing.
    pub degraded: u64,
    /// Records; see [`Harm::Lost`].
    pub lost: u64,
    /// Records; see [`Harm::Skipped`].
    pub skipped: u64,
    /// Records; see [`Harm::Duplicated`].
    pub duplicated: u64,
    /// Records; see [`Harm::Failed`].
    pub failed: u64,
}

impl Damage {
    pub(crate) const fn of(&self, harm: Harm) -> u64 {
        match harm {
            Harm::Lost => self.lost,
            Harm::Skipped => self.skipped,
            Harm::Duplicated => self.duplicated,
            Harm::Failed => self.failed,
        }
    }

    pub(crate) const fn since(self, earlier: Damage) -> Damage {
        Damage {
            downtime: self.downtime.saturating_sub(earlier.downtime),
            down: self.down.saturating_sub(earlier.down),
            degraded: self.degraded.saturating_sub(earlier.degraded),
            lost: self.lost.saturating_sub(earlier.lost),
            skipped: self.skipped.saturating_sub(earlier.skipped),
            duplicated: self.duplicated.saturating_sub(earlier.duplicated),
            failed: self.failed.saturating_sub(earlier.failed),
        }
    }
}

/// What the damage of some period affected.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Breakdown {
    /// Each topic, consumer group or application that was down, and for how many seconds.
    pub down: Vec<(String, u64)>,
    /// The damaged records, by kind and topic.
    pub records: Vec<TopicDamage>,
}

/// One kind of damage to one topic in some period.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TopicDamage {
    /// The kind of damage.
    pub harm: Harm,
    /// The topic's name.
    pub topic: String,
    /// The number of records, which is never 0.
    pub records: u64,
    /// The incident's limit, if the total was above it at the end of the period. `None` means that it was acceptable.
    pub exceeded_limit: Option<u64>,
}

/// The damage since the alert, by what it affected.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tally {
    down: u64,
    degraded: u64,
    /// The seconds that each topic, group or application has been down.
    outages: BTreeMap<String, u64>,
    records: BTreeMap<(Harm, TopicId), u64>,
}

impl Tally {
    /// Adds unhealthy time, in which these topics, groups and applications were down. With none, it was degraded.
    pub(crate) fn add_time(&mut self, seconds: u64, down: BTreeSet<String>) {
        *if down.is_empty() { &mut self.degraded } else { &mut self.down } += seconds;
        for name in down {
            *self.outages.entry(name).or_default() += seconds;
        }
    }

    pub(crate) fn in_topic(&self, harm: Harm, topic: TopicId) -> u64 {
        self.records.get(&(harm, topic)).copied().unwrap_or(0)
    }

    pub(crate) fn total(&self) -> Damage {
        let sum =
            |harm| self.records.iter().filter(|((kind, _), _)| *kind == harm).map(|(_, count)| count).sum();
        let [lost, skipped, duplicated, failed] = Harm::NAMES.map(|(_, harm)| sum(harm));
        let down = self.down;
        let degraded = self.degraded;
        Damage { downtime: down + degraded, down, degraded, lost, skipped, duplicated, failed }
    }

    /// What has been added since an earlier tally of the same shift.
    pub(crate) fn since(&self, earlier: &Tally, names: &Names, budgets: &[Budget]) -> Breakdown {
        let down = self
            .outages
            .iter()
            .map(|(name, seconds)| (name.clone(), seconds - earlier.outages.get(name).copied().unwrap_or(0)));
        let records = self.records.iter().map(|(&(harm, id), &total)| {
            let topic = names.name(id).to_string();
            let budget = budgets
                .iter()
                .find(|budget| budget.harm == harm && budget.topic == topic && total > budget.records);
            let records = total.saturating_sub(earlier.in_topic(harm, id));
            TopicDamage { harm, topic, records, exceeded_limit: budget.map(|budget| budget.records) }
        });
        Breakdown {
            down: down.filter(|(_, seconds)| *seconds > 0).collect(),
            records: records.filter(|record| record.records > 0).collect(),
        }
    }
}

/// Follows a run and adds up its damage by topic.
#[derive(Debug)]
pub(crate) struct Ledger {
    pub(crate) tally: Tally,
    tracker: LedgerTracker,
    /// Earlier damage is not the player's.
    start: Position,
}

/// The group of a consumer, if it has one.
pub(crate) fn group_of(sim: &Sim, node: NodeId) -> Option<Text> {
    let genesis = &sim.world().genesis;
    genesis.consumer_ids().zip(&genesis.consumers).find(|(id, _)| *id == node)?.1.group
}

impl Ledger {
    pub(crate) fn new(sim: &Sim) -> Ledger {
        Ledger { tally: Tally::default(), tracker: LedgerTracker::new(sim), start: Position::default() }
    }

    /// Applies an event. `sim` is the cluster just after it.
    pub(crate) fn observe(&mut self, sim: &Sim, step: &Step) {
        self.tracker.observe(sim, step);
    }

    /// Counts the damaged records again.
    pub(crate) fn update(&mut self, sim: &Sim) {
        self.tally.records.clear();
        for harm in self.tracker.finish(sim, self.start).harms {
            let kind = match (harm.kind, harm.reader) {
                (HarmKind::Lost, _) => Harm::Lost,
                (HarmKind::Skipped, Some(Reader::Group(_))) => Harm::Skipped,
                (HarmKind::ReadTwice, Some(Reader::Group(_))) => Harm::Duplicated,
                (HarmKind::Failed, _) => Harm::Failed,
                _ => continue,
            };
            if let Some(topic) = harm.topic {
                *self.tally.records.entry((kind, topic)).or_default() += harm.count;
            }
        }
    }

    /// Forgets the damage up to this position.
    pub(crate) fn reset(&mut self, start: Position) {
        self.tally = Tally::default();
        self.start = start;
    }
}
