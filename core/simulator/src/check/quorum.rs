//! The checker's view of the metadata quorum: the last observed state of each replica, all past leaders and the
//! committed entries.
//!
//! The ghost state is the committed log (an offset is committed when any leader's high watermark passes it) and the
//! leader and incarnation of each epoch. The invariants are in [`super::quorum_election`], [`super::quorum_roles`] and
//! [`super::quorum_commit`].

use super::batches::Batches;
use super::findings::Findings;
use super::logs::{LogGhost, check_append_only, check_order, check_same};
use super::quorum_election::Elections;
use super::quorum_snapshot::Images;
use super::quorum_voters::VotersGhost;
use super::seen::quorum::{QuorumStep, QuorumSummary, RoleKind, metadata_disk};
use super::table::InvariantId;
use super::{quorum_commit, quorum_roles, quorum_snapshot};
use crate::world::{Slot, World};
use alloc::vec::Vec;
use kraftscope_protocol::id::{DirectoryId, NodeKind, Offset, ReplicaKey};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::MetadataRecord;
use kraftscope_protocol::voters::VoterSet;

/// The last observed state of one metadata log replica.
#[derive(Clone, Debug, Default)]
pub(super) struct MetadataReplicaGhost {
    /// The id of its log directory.
    directory: DirectoryId,
    pub(super) summary: QuorumSummary,
    pub(super) log: LogGhost,
    voters: VotersGhost,
    /// The highest high watermark in this incarnation.
    pub(super) highest_hw: Offset,
}

/// Ghost state for the quorum.
#[derive(Clone, Debug, Default)]
pub(super) struct QuorumGhost {
    /// The committed entries.
    pub(super) committed: Log<MetadataRecord>,
    pub(super) batches: Batches,
    pub(super) elections: Elections,
    images: Images,
    replicas: Vec<MetadataReplicaGhost>,
    /// Replaced disks and their flushed offsets. A leader may still count their acknowledgements.
    lost: Vec<(ReplicaKey, Offset)>,
    /// The cluster's initial voters.
    first_voters: VoterSet,
}

impl QuorumGhost {
    /// Creates the ghost state for a cluster with these initial voters.
    pub(super) fn new(first_voters: VoterSet) -> QuorumGhost {
        QuorumGhost { first_voters, ..QuorumGhost::default() }
    }

    /// Drops the decision boundaries for committed records, which have been replayed.
    pub(super) fn forget_batches(&mut self) {
        self.batches.forget(self.committed.end(), self.committed.last_epoch().unwrap_or_default());
    }

    /// Checks the replica in `slot`. Returns whether the committed log has grown.
    pub(super) fn observe(
        &mut self,
        world: &World,
        slot: &Slot,
        notes: &[Note],
        findings: &mut Findings,
    ) -> bool {
        let place = world.place(slot.id);
        if self.replicas.len() <= place {
            self.replicas.resize_with(place + 1, MetadataReplicaGhost::default);
        }
        let quorum = slot.process.as_ref().and_then(|process| process.quorum());
        let disk = quorum.map_or(&slot.disk.quorum, |quorum| &quorum.disk);
        quorum.into_iter().for_each(|quorum| self.batches.follow(quorum));
        let now = QuorumSummary::of(slot, disk, quorum);
        let seen = &mut self.replicas[place];
        if seen.directory != slot.directory {
            // A new directory is a new replica, which is not bound by the previous disk's state.
            let gone = ReplicaKey { id: slot.id, directory: seen.directory };
            self.lost.push((gone, seen.summary.flushed));
            *seen = MetadataReplicaGhost { directory: slot.directory, ..MetadataReplicaGhost::default() };
        } else if slot.process.is_none() && notes.iter().any(|n| matches!(n, Note::DiskReplaced { .. })) {
            // Same replica key: the log is new, but earlier votes still count. A broker never votes.
            let voted = slot.id.kind() == NodeKind::Controller;
            let summary = if voted { seen.summary } else { QuorumSummary::default() };
            *seen = MetadataReplicaGhost {
                directory: slot.directory,
                summary,
                ..MetadataReplicaGhost::default()
            };
        }
        let concerns = |note: &Note| quorum_roles::concerns(note) || quorum_snapshot::concerns(note);
        if seen.summary == now && !notes.iter().any(concerns) {
            return false;
        }
        let before = core::mem::replace(&mut seen.summary, now);
        let key = ReplicaKey { id: slot.id, directory: slot.directory };
        let flushes = slot.id.kind() == NodeKind::Controller;
        let votes = quorum.is_some_and(|quorum| !quorum.is_observer());
        let pre_vote = world.genesis.settings.features.pre_vote;
        let alone = quorum.is_some_and(|quorum| quorum.voters().is_only(key));
        let look = QuorumStep { key, flushes, votes, alone, pre_vote, before, now, disk, quorum, notes };
        self.elections.check(&look, findings);
        quorum_roles::check(&look, findings);
        self.follow_log(world, place, &look, findings);
        // In a static quorum, nodes may be configured with different voter lists, and each uses its own.
        let own = (!world.genesis.voter_lists.is_empty()).then(|| world.genesis.voters_of(slot.id));
        let first = own.as_ref().unwrap_or(&self.first_voters);
        self.replicas[place].voters.check(&look, first, findings);
        let grown = self.follow_high_watermark(world, place, &look, findings);
        quorum_snapshot::check(world, &look, &mut self.images, &mut self.committed, findings);
        grown
    }

    fn follow_log(&mut self, world: &World, place: usize, look: &QuorumStep<'_>, findings: &mut Findings) {
        let QuorumStep { before, now, disk, .. } = *look;
        let seen = &mut self.replicas[place];
        if !before.same_incarnation(&now) {
            seen.highest_hw = Offset(0);
        }
        quorum_commit::check_flushed(look, findings);
        if seen.log.is(&disk.log) {
            return;
        }
        let subject = look.subject();
        let still_leads =
            before.role == RoleKind::Leader && !look.became_leader() && before.same_incarnation(&now);
        if still_leads && now.role == RoleKind::Leader {
            check_append_only(&seen.log, (disk.log.end(), disk.log.truncations()), subject, findings);
        }
        let end_before = seen.log.end;
        let growth = seen.log.follow(&disk.log, subject, findings);
        if growth.cut && before.same_incarnation(&now) {
            // Truncated entries may have been rewritten since, so the log end is an upper bound on the truncation
            // offset.
            let kept = disk.log.end().min(end_before) >= seen.highest_hw;
            findings.check(InvariantId::K9, kept, subject.at(disk.log.end()));
        }
        seen.log.check_cache(&disk.epochs, subject, findings);
        seen.voters.follow(look, growth, &self.first_voters, findings);
        self.elections.check_owners(look, growth, findings);
        for kind in [NodeKind::Broker, NodeKind::Controller] {
            for other in world.of_kind(kind).filter(|other| other.id != look.key.id) {
                let theirs = &metadata_disk(other).log;
                check_same(
                    (&disk.log, theirs),
                    |offset| disk.log.get(offset) == theirs.get(offset),
                    growth,
                    Some(InvariantId::K4),
                    subject,
                    findings,
                );
            }
        }
    }

    fn follow_high_watermark(
        &mut self,
        world: &World,
        place: usize,
        look: &QuorumStep<'_>,
        findings: &mut Findings,
    ) -> bool {
        let QuorumStep { before, now, disk, quorum, .. } = *look;
        let subject = look.subject();
        check_order(&disk.log, now.hw, subject, findings);
        if look.became_leader() && self.elections.is_newest(now.epoch()) {
            quorum_commit::check_new_leader(&disk.log, &self.committed, subject, findings);
        }
        let last = look.committed_and_resigned();
        let Some(hw) = now.hw.or(last) else { return false };
        let seen = &mut self.replicas[place];
        findings.check(InvariantId::K9, hw >= seen.highest_hw, subject.at(hw));
        seen.highest_hw = seen.highest_hw.max(hw);
        let leader = quorum.and_then(|quorum| quorum.role().as_leader());
        if (leader.is_some() || last.is_some()) && before.hw != Some(hw) {
            let began = disk.epochs.entries().iter().rfind(|line| line.epoch == now.epoch());
            let epoch_start = began.map_or(Offset(0), |line| line.start);
            let epoch_start = leader.map_or(epoch_start, |leader| leader.epoch_start);
            quorum_commit::check_leaders_hw(world, look, &self.lost, epoch_start, hw, findings);
        }
        let from = self.committed.end();
        if leader.is_some() || last.is_some() {
            for (_, entry) in disk.log.iter(from, hw) {
                self.committed.append(*entry);
            }
        }
        if seen.log.matches_up_to < hw.min(disk.log.end()) || hw > self.committed.end() {
            quorum_commit::check_committed(
                &disk.log,
                &self.committed,
                seen.log.matches_up_to,
                hw,
                subject,
                findings,
            );
            seen.log.matches_up_to = hw;
        }
        self.committed.end() > from
    }
}
