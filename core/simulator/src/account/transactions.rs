//! The transactions that have not committed.

use super::Account;
use super::state::leader;
use crate::view::{ClusterView, PartitionView};
use kraftscope_protocol::id::{Offset, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::{Span, Timestamp};

/// A transaction of a steady workload is open for less than this.
const LONG_OPEN: Span = Span::secs(10);

/// An aborted transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Abort {
    /// The limit that it exceeded, if the coordinator aborted it for that reason.
    pub timeout: Option<Span>,
}

impl Account<'_> {
    /// How long the partition's oldest open transaction had been open at the start.
    pub(crate) fn transaction_age(&self, partition: TopicPartition) -> Option<Span> {
        let sim = self.before();
        let replica = sim.world().slot(super::leader(sim, partition)?)?.logs().replicas.get(&partition)?;
        let first = replica.log.record(*replica.producers.transactions().open().values().min()?)?;
        Some(Timestamp::of(self.start.time).since(first.body.timestamp))
    }

    /// The offset at which a transaction that has long been open stops `read_committed` consumers. `view` is the
    /// cluster at the cursor.
    pub fn blocked_offset(&self, view: &ClusterView, row: &PartitionView) -> Option<Offset> {
        let mut own = view.transactions.iter().filter(|it| it.partitions.contains(&row.partition));
        own.find(|it| it.started.is_some_and(|time| time + LONG_OPEN < view.now))?;
        let leader = leader(self.history.sim(), row.partition)?;
        let log = &row.copies.iter().find(|copy| copy.broker == leader)?.log;
        log.last_stable.filter(|stable| Some(*stable) < log.hw)
    }

    /// The first abort.
    pub fn abort(&self) -> Option<Abort> {
        let (event, own) = self.notes().find_map(|log| match log.note {
            Note::TransactionDecided { id, commit: false, .. } => Some((log.event, id)),
            _ => None,
        })?;
        let timeout = self.notes().take_while(|log| log.event <= event).find_map(|log| match log.note {
            Note::TransactionTimedOut { id, timeout } if id == own => Some(timeout),
            _ => None,
        });
        Some(Abort { timeout })
    }
}
