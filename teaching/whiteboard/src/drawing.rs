//! A drawn state, its limits, and the values that are assumed where it states none.

use crate::logs::{Logs, rank};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::RangeInclusive;

/// A leader epoch, which Raft calls a term.
pub type Epoch = u32;

/// The most records in one row.
pub const MAX_RECORDS: usize = 16;
/// The most different epochs in a drawing.
pub const MAX_EPOCHS: usize = 8;
/// The highest epoch. A history has an election for every epoch, including those that are not drawn.
pub const MAX_EPOCH: Epoch = 999;

/// The protocol that replicates the logs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    /// A Kafka partition with an ISR, on the default release.
    Partition,
    /// A Raft group, in kafkaraft mode. The first record of each epoch is its leader's no-op.
    Raft,
}

/// The logs of one partition's replicas. It may describe a state that cannot happen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drawing {
    /// The protocol.
    pub kind: Kind,
    /// The replicas, in the order of the replica list.
    pub rows: Vec<Row>,
    /// The row that the controller has made the leader or, in Raft, that believes it leads.
    pub leader: Option<usize>,
    /// The leader's high watermark or, without a leader, the highest that a replica knows.
    pub high_watermark: Option<usize>,
    /// The topic's `min.insync.replicas`. Raft ignores it.
    pub min_insync_replicas: Option<usize>,
}

/// One replica.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    /// The epoch of each record. `None` is an empty cell, and a gap if a record follows.
    pub cells: Vec<Option<Epoch>>,
    /// Whether it is outside the ISR. Raft ignores it.
    pub out: bool,
    /// Whether its broker is stopped, or has not registered again since it stopped.
    pub down: bool,
}

/// A limit that a drawing exceeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Limit {
    /// The number of rows is outside [`Kind::rows`].
    Rows(Kind),
    /// A row is longer than [`MAX_RECORDS`].
    Records,
    /// There are more than [`MAX_EPOCHS`] different epochs.
    Epochs,
    /// An epoch is above [`MAX_EPOCH`].
    EpochNumber,
}

impl Kind {
    /// Its keyword in a drawing's text.
    pub const fn name(self) -> &'static str {
        match self {
            Kind::Partition => "partition",
            Kind::Raft => "raft",
        }
    }

    /// How many rows a drawing can have.
    pub const fn rows(self) -> RangeInclusive<usize> {
        match self {
            Kind::Partition => 2..=5,
            Kind::Raft => 3..=7,
        }
    }

    /// The epoch of the first leader.
    pub const fn first_epoch(self) -> Epoch {
        match self {
            Kind::Partition => 0,
            Kind::Raft => 1,
        }
    }
}

impl Row {
    /// A running, in-sync replica with these records.
    pub fn new(log: &[Epoch]) -> Row {
        Row { cells: log.iter().copied().map(Some).collect(), out: false, down: false }
    }

    /// The records before the first empty cell.
    pub fn log(&self) -> Vec<Epoch> {
        self.cells.iter().map_while(|cell| *cell).collect()
    }

    /// The offset after the last record.
    pub fn end(&self) -> usize {
        self.cells.iter().rposition(Option::is_some).map_or(0, |last| last + 1)
    }
}

impl Drawing {
    /// A drawing that states only its rows.
    pub const fn new(kind: Kind, rows: Vec<Row>) -> Drawing {
        Drawing { kind, rows, leader: None, high_watermark: None, min_insync_replicas: None }
    }

    /// The different epochs of its records, in ascending order.
    pub fn epochs(&self) -> Vec<Epoch> {
        let mut epochs = Vec::new();
        for &epoch in self.rows.iter().flat_map(|row| row.cells.iter().flatten()) {
            if let Err(at) = epochs.binary_search(&epoch) {
                epochs.insert(at, epoch);
            }
        }
        epochs
    }

    /// Checks the size of the drawing.
    pub fn check_limits(&self) -> Result<(), Limit> {
        if !self.kind.rows().contains(&self.rows.len()) {
            return Err(Limit::Rows(self.kind));
        }
        if self.rows.iter().any(|row| row.end() > MAX_RECORDS) {
            return Err(Limit::Records);
        }
        match self.epochs().as_slice() {
            epochs if epochs.len() > MAX_EPOCHS => Err(Limit::Epochs),
            [.., newest] if *newest > MAX_EPOCH => Err(Limit::EpochNumber),
            _ => Ok(()),
        }
    }

    /// Fills in what is not stated, and removes what the kind ignores.
    ///
    /// A partition is led by the ISR member with the most recent log, and `min.insync.replicas` is 1. A Raft group has
    /// no leader unless a running one is drawn. The high watermark is the highest that the logs allow;
    /// [`solve`](crate::solve) lowers it if it finds no history in which the leader knows that much.
    pub fn completed(&self) -> Drawing {
        let logs = Logs::of(self);
        let mut full = self.clone();
        full.leader = self.leader.filter(|&leader| leader < self.rows.len());
        for row in &mut full.rows {
            row.cells.truncate(row.end());
            row.out &= self.kind == Kind::Partition;
        }
        match self.kind {
            Kind::Partition => {
                let members = self.rows_where(|row| !row.out).into_iter().rev();
                let most_recent = members.max_by_key(|&row| (rank(&logs[row]), !self.rows[row].down));
                full.leader = full.leader.or(most_recent);
                full.min_insync_replicas = Some(self.min_insync_replicas.unwrap_or(1).max(1));
            }
            Kind::Raft => {
                full.leader = full.running_leader();
                full.min_insync_replicas = None;
            }
        }
        full.high_watermark = self.high_watermark.or_else(|| Some(full.highest_watermark(&logs)));
        full
    }

    /// The same logs under another protocol, which decides afresh what is committed and, unless stated, who leads.
    ///
    /// For Raft, two rows get an empty third, epochs that start at 0 are raised by one, and a leader stays only if it
    /// has the most recent log.
    pub fn to_kind(&self, kind: Kind) -> Result<Drawing, Limit> {
        if kind == self.kind {
            return Ok(self.clone());
        }
        let logs = Logs::of(self);
        let mut other = Drawing::new(kind, self.rows.clone());
        other.leader = self.leader.and(self.completed().leader);
        let shift = Epoch::from(kind == Kind::Raft && self.epochs().contains(&0));
        for row in &mut other.rows {
            row.out = false;
            row.cells.iter_mut().flatten().for_each(|epoch| *epoch = epoch.saturating_add(shift));
        }
        if kind == Kind::Raft {
            other.rows.resize(self.rows.len().max(*kind.rows().start()), Row::default());
            other.leader =
                other.leader.filter(|&row| !logs[row].is_empty() && logs[row] == logs.most_recent());
        }
        other.check_limits().map(|()| other)
    }

    pub(crate) fn rows_where(&self, test: fn(&Row) -> bool) -> Vec<usize> {
        (0..self.rows.len()).filter(|&row| test(&self.rows[row])).collect()
    }

    pub(crate) fn running_leader(&self) -> Option<usize> {
        self.leader.filter(|&leader| !self.rows[leader].down)
    }

    /// `min.insync.replicas`, which Kafka caps at the number of replicas.
    pub(crate) fn effective_min_isr(&self) -> usize {
        self.min_insync_replicas.unwrap_or(1).min(self.rows.len())
    }

    fn highest_watermark(&self, logs: &Logs) -> usize {
        let log = logs.of_leader(self.leader);
        match self.kind {
            Kind::Partition => {
                let ends = logs.shared_with(log);
                let members = self.rows_where(|row| !row.out).into_iter().map(|row| ends[row]);
                members.fold(logs.held_by(self.effective_min_isr(), log), usize::min)
            }
            Kind::Raft => logs.committable(log),
        }
    }
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Limit::Rows(kind) => {
                let (min, max) = kind.rows().into_inner();
                write!(f, "a {} drawing needs at least {min} and at most {max} rows; ", kind.name())?;
                f.write_str("write one line for each broker, with '-' for an empty log")
            }
            Limit::Records => write!(f, "a row can have at most {MAX_RECORDS} records; shorten the logs"),
            Limit::Epochs => write!(f, "a drawing can have at most {MAX_EPOCHS} different epochs; use fewer"),
            Limit::EpochNumber => write!(f, "an epoch can be at most {MAX_EPOCH}; use smaller numbers"),
        }
    }
}

impl std::error::Error for Limit {}
