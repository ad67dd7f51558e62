//! Invariants for the voter sets of the metadata quorum.
//!
//! K11 OneChange: a leader changes the voter set only after it has committed an entry in its own epoch and the previous
//! set is committed. A change adds at most one voter and removes at most one. Source: KIP-853, the single-server bug of
//! the Raft thesis.
//! K12 VoterSetFromLog: a replica uses the last voter set in its log. Source: KIP-853.
//!
//! A set that differs only in addresses does not count as a change. A new leader whose address has changed writes such
//! a set at the start of its epoch.

use super::findings::Findings;
use super::logs::LogDelta;
use super::seen::quorum::{QuorumStep, RoleKind};
use super::table::InvariantId;
use alloc::vec::Vec;
use kraftscope_protocol::id::{Incarnation, Offset};
use kraftscope_protocol::kraft::QuorumDisk;
use kraftscope_protocol::record::MetadataRecord;
use kraftscope_protocol::voters::VoterSet;

/// The voter sets in one log, with their offsets.
#[derive(Clone, Debug, Default)]
pub(super) struct VotersGhost {
    sets: Vec<(Offset, VoterSet)>,
    /// The state at the last successful check: the replica's incarnation, the offset of its voter set, and the offset
    /// of the last set in its log.
    agreed: Option<(Incarnation, Option<Offset>, Option<Offset>)>,
}

impl VotersGhost {
    /// Reads the new log entries and checks K11 for each set that the leader has just written. `first` applies until
    /// the log contains a set.
    pub(super) fn follow(
        &mut self,
        look: &QuorumStep<'_>,
        growth: LogDelta,
        first: &VoterSet,
        findings: &mut Findings,
    ) {
        if growth.cut {
            self.agreed = None;
            self.sets.clear();
            self.sets.extend(set_before_start(look.disk));
        }
        for (offset, entry) in look.disk.log.iter(growth.from, growth.to) {
            let MetadataRecord::Voters { voters } = entry.body else { continue };
            if look.now.role == RoleKind::Leader && entry.epoch == look.now.epoch() && !growth.cut {
                let before = self.sets.last().copied();
                self.check_change(look, before, (offset, voters), first, findings);
            }
            self.agreed = None;
            self.sets.push((offset, voters));
        }
    }

    fn check_change(
        &self,
        look: &QuorumStep<'_>,
        before: Option<(Offset, VoterSet)>,
        (offset, voters): (Offset, VoterSet),
        first: &VoterSet,
        findings: &mut Findings,
    ) {
        let old = before.map_or(*first, |(_, voters)| voters);
        if old.keys().eq(voters.keys()) {
            return;
        }
        let led_on = look.before.role == RoleKind::Leader && look.before.epoch() == look.now.epoch();
        let has_committed = led_on && look.before.hw.is_some();
        let is_committed = |at: Offset| look.before.hw.is_some_and(|hw| at < hw);
        let one_at_a_time = before.is_none_or(|(at, _)| is_committed(at));
        let legal = has_committed && one_at_a_time && old.has_overlapping_majority(&voters);
        findings.check(InvariantId::K11, legal, look.subject().at(offset));
    }

    /// Checks K12.
    pub(super) fn check(&mut self, look: &QuorumStep<'_>, first: &VoterSet, findings: &mut Findings) {
        let Some(quorum) = look.quorum else { return };
        let now = (look.now.incarnation, quorum.voters_offset(), self.sets.last().map(|&(offset, _)| offset));
        if self.agreed == Some(now) {
            return;
        }
        let last = self.sets.last().map_or(first, |(_, voters)| voters);
        let agrees = quorum.voters() == last;
        self.agreed = agrees.then_some(now);
        findings.check(InvariantId::K12, agrees, look.subject());
    }
}

/// The voter set in the snapshot at the start of this log.
fn set_before_start(disk: &QuorumDisk) -> Option<(Offset, VoterSet)> {
    let start = disk.log.start();
    let snapshot = disk.snapshots.iter().find(|snapshot| snapshot.id.end == start)?;
    let voters = snapshot.records.iter().find_map(|record| match *record {
        MetadataRecord::Voters { voters } => Some(voters),
        _ => None,
    });
    voters.map(|voters| (Offset(start.0.saturating_sub(1)), voters))
}
