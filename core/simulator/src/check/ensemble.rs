//! Invariants for the servers of the ZooKeeper ensemble.
//!
//! Z5 EphemeralTruth: an ephemeral znode exists as long as its session does, unless it is deleted. A recreated znode
//! has a higher czxid. Source: `DataTree.killSession`, KIP-380.
//! Z6 OneOrder: an epoch has one leader, and all servers apply the same transaction at each position. Source: ZAB
//! (total order, agreement), as guaranteed by Raft.
//!
//! The ghost state is a digest of every applied transaction, the leader of each epoch, and the ephemeral znodes as of
//! the last transaction.
//!
//! Left out: a server whose disk was replaced keeps voting under its old id, as in real ZooKeeper. Writes may be lost
//! as a result, so nothing is compared after a disk replacement.

use super::findings::{Findings, Subject};
use super::table::InvariantId;
use crate::world::Slot;
use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use kraftscope_protocol::digest::Digest;
use kraftscope_protocol::id::{Incarnation, LeaderEpoch, NodeId, Offset};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::Entry;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::wire::{Proposal, Txn};
use kraftscope_protocol::znode::{Op, Path, SessionId, Zxid};
use kraftscope_protocol::zookeeper::ZooKeeperServer;

/// Ghost state for the ensemble.
#[derive(Clone, Debug, Default)]
pub(super) struct EnsembleGhost {
    /// Digests of all applied transactions.
    applied: Log<u64>,
    leaders: Vec<(LeaderEpoch, NodeId)>,
    /// Each server's incarnation, and the offset up to which that incarnation has been compared.
    seen: ShortMap<NodeId, (Incarnation, Offset)>,
    /// The owning session and czxid of each ephemeral znode, as of the last transaction.
    ephemerals: ShortMap<Path, (SessionId, Zxid)>,
    /// The highest czxid that each path has had.
    created: ShortMap<Path, Zxid>,
    void: bool,
}

impl EnsembleGhost {
    pub(super) fn observe(&mut self, slot: &Slot, server: &ZooKeeperServer, findings: &mut Findings) {
        let subject = Subject::node(slot.id);
        if self.void {
            return;
        }
        if server.raft().is_leader() {
            let epoch = server.disk.epoch;
            match self.leaders.binary_search_by_key(&epoch, |&(epoch, _)| epoch) {
                Ok(at) => findings.check(InvariantId::Z6, self.leaders[at].1 == slot.id, subject),
                Err(at) => self.leaders.insert(at, (epoch, slot.id)),
            }
        }
        let end = Offset(server.zxid().0);
        let (incarnation, from) = self.seen.get(&slot.id).copied().unwrap_or_default();
        let from = if incarnation == slot.incarnation { from } else { Offset(0) };
        if from == end && incarnation == slot.incarnation {
            return;
        }
        self.seen.insert(slot.id, (slot.incarnation, end));
        let mut deleted = Vec::new();
        let newest = self.applied.end();
        for (offset, entry) in server.disk.log.iter(from, end) {
            let digest = digest(entry);
            match self.applied.get(offset) {
                Some(known) => findings.check(InvariantId::Z6, known.body == digest, subject.at(offset)),
                None => {
                    findings.check(InvariantId::Z6, offset == self.applied.end(), subject.at(offset));
                    self.applied.append(Entry { epoch: entry.epoch, body: digest });
                    note_deletions(&entry.body, &mut deleted);
                }
            }
        }
        if end > newest {
            self.check_ephemerals(server, &deleted, subject, findings);
        }
    }

    /// Stops checking once a server's disk has been replaced.
    pub(super) fn on_step(&mut self, slot: &Slot, notes: &[Note]) {
        self.void |= slot.id.kind() == kraftscope_protocol::id::NodeKind::ZooKeeper
            && notes.iter().any(|note| matches!(note, Note::DiskReplaced { .. }));
    }

    /// Checks Z5 on a server that has applied more transactions than any other so far.
    fn check_ephemerals(
        &mut self,
        server: &ZooKeeperServer,
        deleted: &[Path],
        subject: Subject,
        findings: &mut Findings,
    ) {
        let tree = server.tree();
        let sessions = server.database().sessions();
        let before = core::mem::take(&mut self.ephemerals);
        for (session, path) in tree.ephemerals() {
            let czxid = tree.get(path).map(|node| node.stat.czxid);
            findings.check(InvariantId::Z5, sessions.contains_key(&session) && czxid.is_some(), subject);
            let czxid = czxid.unwrap_or_default();
            self.ephemerals.insert(path, (session, czxid));
            let highest = self.created.entry(path).or_default();
            let is_same = before.get(&path) == Some(&(session, czxid));
            findings.check(InvariantId::Z5, is_same || czxid > *highest, subject);
            *highest = czxid.max(*highest);
        }
        for (path, was) in before {
            let stays = self.ephemerals.get(&path) == Some(&was);
            let may_be_removed = deleted.contains(&path) || !sessions.contains_key(&was.0);
            findings.check(InvariantId::Z5, stays || may_be_removed, subject);
        }
    }
}

fn note_deletions(txn: &Txn, deleted: &mut Vec<Path>) {
    if let Some(Proposal::Write { ops, .. }) = &txn.proposal {
        deleted.extend(ops.iter().filter_map(|op| match op {
            Op::Delete(path, _) => Some(*path),
            Op::Create(..) | Op::SetData(..) | Op::Check(..) => None,
        }));
    }
}

fn digest(entry: &Entry<Txn>) -> u64 {
    let mut hasher = Digest::default();
    entry.hash(&mut hasher);
    hasher.finish()
}
