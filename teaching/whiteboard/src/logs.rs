//! Arithmetic on logs, each of which is the epoch of every record.

use crate::drawing::{Drawing, Epoch, Row};
use std::ops::Deref;

/// The log of each row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Logs(pub(crate) Vec<Vec<Epoch>>);

/// The length of the common prefix.
pub(crate) fn shared(a: &[Epoch], b: &[Epoch]) -> usize {
    a.iter().zip(b).take_while(|(a, b)| a == b).count()
}

/// The order in which Raft's voters compare logs: by last epoch, then by length.
pub(crate) fn rank(log: &[Epoch]) -> (Option<Epoch>, usize) {
    (log.last().copied(), log.len())
}

/// The records that are older than `epoch`.
pub(crate) fn before(log: &[Epoch], epoch: Epoch) -> &[Epoch] {
    &log[..log.iter().take_while(|&&other| other < epoch).count()]
}

impl Logs {
    pub(crate) fn of(drawing: &Drawing) -> Logs {
        Logs(drawing.rows.iter().map(Row::log).collect())
    }

    pub(crate) fn majority(&self) -> usize {
        self.len() / 2 + 1
    }

    pub(crate) fn most_recent(&self) -> &[Epoch] {
        self.iter().max_by_key(|log| rank(log)).map_or(&[], Vec::as_slice)
    }

    /// The log that a high watermark refers to.
    pub(crate) fn of_leader(&self, leader: Option<usize>) -> &[Epoch] {
        leader.map_or(self.most_recent(), |leader| &self[leader])
    }

    /// The log that the leader of `epoch` must have had; `None` if no record has that epoch.
    pub(crate) fn written_in(&self, epoch: Epoch) -> Option<&[Epoch]> {
        let prefixes =
            self.iter().filter_map(|log| Some(&log[..=log.iter().rposition(|&other| other == epoch)?]));
        prefixes.max_by_key(|log| log.len())
    }

    /// Whether `log` has every record of its last epoch, as that epoch's leader does.
    pub(crate) fn is_complete(&self, log: &[Epoch]) -> bool {
        log.last().and_then(|&epoch| self.written_in(epoch)) == Some(log)
    }

    /// How much of `log` each row has.
    pub(crate) fn shared_with(&self, log: &[Epoch]) -> Vec<usize> {
        self.iter().map(|other| shared(other, log)).collect()
    }

    /// The rows whose log passes the test.
    pub(crate) fn rows_where(&self, test: &dyn Fn(&[Epoch]) -> bool) -> Vec<usize> {
        (0..self.len()).filter(|&row| test(&self[row])).collect()
    }

    /// The rows that have all of `prefix`.
    pub(crate) fn holders(&self, prefix: &[Epoch]) -> Vec<usize> {
        self.rows_where(&|log| log.starts_with(prefix))
    }

    /// How much of `log` is on at least `count` rows.
    pub(crate) fn held_by(&self, count: usize, log: &[Epoch]) -> usize {
        (1..=log.len()).take_while(|&end| self.holders(&log[..end]).len() >= count).count()
    }

    /// A row that lacks part of `prefix`, although it has a later epoch.
    pub(crate) fn rival(&self, prefix: &[Epoch]) -> Option<usize> {
        self.iter().position(|log| !log.starts_with(prefix) && rank(log) > rank(prefix))
    }

    /// How much of `log` Raft can have committed: a majority has it, and so did every later leader.
    pub(crate) fn committable(&self, log: &[Epoch]) -> usize {
        (1..=self.held_by(self.majority(), log)).rfind(|&end| self.rival(&log[..end]).is_none()).unwrap_or(0)
    }
}

impl Deref for Logs {
    type Target = [Vec<Epoch>];

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}
