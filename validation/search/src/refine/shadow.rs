//! The model's copy of the state: each replica's log as built by model actions, and the leader's log for each epoch.

use kraftscope_core::id::Incarnation;
use kraftscope_models::replicas::{Entry, Replica, ReplicaSet};

/// A replica in the model.
#[derive(Clone, Debug, Default)]
pub(super) struct Shadow {
    pub(super) log: Vec<Entry>,
    pub(super) hw: u32,
    /// The highest value its high watermark ever had. A follower can adopt a lower one from its leader, and a restart
    /// then restores the earlier checkpoint.
    pub(super) furthest_hw: u32,
    pub(super) incarnation: Incarnation,
    /// The latest epoch that it knows of; `leader` is that epoch's leader.
    pub(super) epoch: Option<u32>,
    pub(super) leader: Option<Replica>,
    /// The epoch that it has entered in the model. A leader enters immediately, and a follower once its log is
    /// reconciled with the leader's.
    pub(super) entered_epoch: Option<u32>,
    /// The maximal ISR, if it is the leader.
    pub(super) isr: ReplicaSet,
    pub(super) truncations: u32,
    /// The tip of its log when it left each epoch.
    pub(super) left: Vec<(u32, Tip)>,
}

/// A log's end offset and last record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Tip {
    pub(super) end: u32,
    pub(super) last: Option<Entry>,
}

impl Shadow {
    pub(super) fn end(&self) -> u32 {
        self.log.len() as u32
    }

    pub(super) fn tip(&self) -> Tip {
        Tip { end: self.end(), last: self.log.last().copied() }
    }

    /// The tip of its log in this epoch: the current tip, or the tip when it left the epoch.
    pub(super) fn tip_in(&self, epoch: u32) -> Option<Tip> {
        if self.epoch == Some(epoch) {
            return Some(self.tip());
        }
        self.left.iter().rev().find(|(of, _)| *of == epoch).map(|&(_, tip)| tip)
    }
}

/// One replica's leadership of one epoch.
#[derive(Clone, Debug)]
pub(super) struct Term {
    pub(super) epoch: u32,
    pub(super) leader: Replica,
    /// Whether the term is still in progress, in which case the log is the replica's current log.
    pub(super) is_current: bool,
    /// The log at the end of the term.
    pub(super) log: Vec<Entry>,
    /// The highest high watermark reached.
    pub(super) hw: u32,
}

impl Tip {
    /// Whether a log with this tip is a prefix of `log`.
    pub(super) fn is_in(self, log: &[Entry]) -> bool {
        let before = self.end.checked_sub(1);
        before.is_none_or(|last| log.get(last as usize).copied() == self.last)
    }
}
