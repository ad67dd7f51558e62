//! A member's sequential work queue and its processing costs.
//!
//! A read takes `kraftscope.zookeeper.read.us` on the member that serves it, and a transaction takes
//! `kraftscope.zookeeper.write.us` on the leader. Pings and log replication are free.
//! Source: the request processor chains of `LeaderZooKeeperServer` and `FollowerZooKeeperServer`, in which each
//! processor is a single-threaded queue.

use super::connection::Item;
use super::server::{ServerState, ZooKeeperServer};
use crate::id::NodeId;
use crate::node::Out;
use crate::time::{Span, Time};
use crate::wire::{Proposal, Txn, ZooKeeperMessage};
use alloc::vec::Vec;
use serde::Serialize;

/// An item in the work queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum Work {
    /// An item from a client.
    Client {
        client: NodeId,
        /// The number of the connection it arrived on.
        connection: u32,
        item: Item,
        cost: Span,
    },
    /// Writes to be ordered, forwarded by `member`, which may be the leader itself.
    Order { member: NodeId, writes: Vec<(u64, Proposal)>, cost: Span },
}

impl Work {
    const fn cost(&self) -> Span {
        match self {
            Work::Client { cost, .. } | Work::Order { cost, .. } => *cost,
        }
    }
}

impl ZooKeeperServer {
    /// Submits `proposal` for ordering. The client, if any, gets its response when this member applies it.
    pub(super) fn propose(&mut self, client: Option<NodeId>, proposal: Proposal) {
        let number = self.next_number;
        self.next_number += 1;
        if let Some(client) = client {
            self.awaiting.insert(number, client);
        }
        self.outbox.push((number, proposal));
    }

    /// Queues writes for ordering.
    pub(super) fn order(&mut self, member: NodeId, writes: Vec<(u64, Proposal)>) {
        let cost = self.settings.zookeeper_write * writes.len() as u64;
        self.work.push_back(Work::Order { member, writes, cost });
    }

    /// Completes the first item in the queue.
    pub(super) fn finish_work(&mut self, now: Time, out: &mut Out) {
        self.busy = None;
        self.execute_next(now, out);
    }

    /// Starts the next item unless one is in progress. Items with no cost complete immediately.
    pub(super) fn start_work(&mut self, now: Time, out: &mut Out) {
        loop {
            self.forward_to_leader(out);
            if self.busy.is_some() {
                return;
            }
            match self.work.front().map(Work::cost) {
                None => return,
                Some(Span::ZERO) => self.execute_next(now, out),
                Some(cost) => {
                    self.busy = Some(now + cost);
                    return;
                }
            }
        }
    }

    fn execute_next(&mut self, now: Time, out: &mut Out) {
        match self.work.pop_front() {
            Some(Work::Client { client, connection, item, .. }) => {
                if let Some(of) = self.clients.get_mut(&client).filter(|of| of.stream.number() == connection)
                {
                    of.items.push_back(item);
                    // If an earlier item is waiting for a commit, this one waits too.
                    if of.items.len() == 1 {
                        self.advance(client, out);
                    }
                }
            }
            Some(Work::Order { member, writes, .. }) => {
                self.append(now, member, writes, out);
                self.apply_committed(now, out);
            }
            None => {}
        }
    }

    /// Forwards the pending proposals to the leader.
    fn forward_to_leader(&mut self, out: &mut Out) {
        if self.outbox.is_empty() {
            return;
        }
        let writes = core::mem::take(&mut self.outbox);
        match &mut self.state {
            ServerState::Leading { .. } => self.order(self.me, writes),
            ServerState::Following { leader, link, .. } => {
                link.send(*leader, ZooKeeperMessage::Forward(writes), out);
            }
            ServerState::Looking => {}
        }
    }

    fn append(&mut self, now: Time, member: NodeId, writes: Vec<(u64, Proposal)>, out: &mut Out) {
        let ServerState::Leading { tracker, .. } = &mut self.state else { return };
        let mut txn = |(number, proposal)| {
            let proposal = match proposal {
                Proposal::Write { session, .. } if !tracker.is_owned(session, member) => {
                    Proposal::SessionMoved(session)
                }
                proposal => proposal,
            };
            Txn { proposal: Some(proposal), asked: Some((member, number)) }
        };
        let txns: Vec<Txn> = writes.into_iter().map(&mut txn).collect();
        self.with_raft(now, out, |raft, disk, out| {
            raft.append(disk, now, txns, out);
        });
    }
}
