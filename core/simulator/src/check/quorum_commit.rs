//! Invariants for committed entries in the metadata log.
//!
//! K5 LeaderCompleteness: a new leader of the latest epoch has every committed entry. Source: Raft.
//! K6 CommittedImmutable: committed entries never change, and every log matches them below its own high watermark.
//! Source: RaftEventSimulationTest (which checks this only at the end).
//! K7 MajorityHolds: when the leader's high watermark advances, a majority has flushed everything below it. The
//! majority is taken from the last voter set in the leader's log, with each voter on the disk named in that set.
//! Source: KAFKA-16530.
//! K8 OwnEpochCommit: the high watermark advances only to offsets past the start of the leader's own epoch. Source:
//! Raft paper, 5.4.2.
//! K10 AckAfterFlush: a voter acknowledges only flushed entries. Its next message may be a fetch or a vote, so its
//! whole log is flushed after every input. Source: RaftFsync.tla, KAFKA-10533, KAFKA-17332.

use super::findings::{Findings, Subject};
use super::seen::quorum::{QuorumStep, metadata_disk};
use super::table::InvariantId;
use crate::world::World;
use kraftscope_protocol::id::{Offset, ReplicaKey};
use kraftscope_protocol::kraft::{Quorum, QuorumDisk};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::quorum::majority;
use kraftscope_protocol::record::MetadataRecord;

/// Checks K5.
pub(super) fn check_new_leader(
    log: &Log<MetadataRecord>,
    committed: &Log<MetadataRecord>,
    subject: Subject,
    findings: &mut Findings,
) {
    findings.compare(InvariantId::K5, committed.parts_at(log, Offset(0), committed.end()), subject);
}

/// Checks K6 for the entries between `from` and this log's high watermark.
pub(super) fn check_committed(
    log: &Log<MetadataRecord>,
    committed: &Log<MetadataRecord>,
    from: Offset,
    hw: Offset,
    subject: Subject,
    findings: &mut Findings,
) {
    let parts = committed.parts_at(log, from, hw.min(log.end()));
    let unheard_of = (hw > committed.end()).then_some(committed.end());
    findings.compare(InvariantId::K6, parts.or(unheard_of), subject);
}

/// Checks K7 and K8 after the leader in `look` has advanced its high watermark to `hw`. Entries flushed to a disk that
/// has since been `lost` still count, because that replica key never votes again.
pub(super) fn check_leaders_hw(
    world: &World,
    look: &QuorumStep<'_>,
    lost: &[(ReplicaKey, Offset)],
    epoch_start: Offset,
    hw: Offset,
    findings: &mut Findings,
) {
    let subject = look.subject().at(hw);
    findings.check(InvariantId::K8, hw > epoch_start, subject);
    let epoch = look.disk.epoch_before(hw);
    // Entries before the log start offset are in a snapshot, and so were committed.
    let holds = |disk: &QuorumDisk| {
        disk.log.flushed() >= hw && (disk.log.start() > hw || disk.epoch_before(hw) == epoch)
    };
    let Some(voters) = look.quorum.map(Quorum::voters) else { return };
    let on_its_disk = |key: ReplicaKey| world.slot(key.id).filter(|slot| slot.directory == key.directory);
    let holders = voters.keys().filter_map(on_its_disk);
    let holders = holders.filter(|slot| holds(metadata_disk(slot))).count();
    let held = lost.iter().filter(|(key, flushed)| *flushed >= hw && voters.contains(*key)).count();
    findings.check(InvariantId::K7, (holders + held) as u32 >= majority(voters.len()), subject);
}

/// Checks K10.
pub(super) fn check_flushed(look: &QuorumStep<'_>, findings: &mut Findings) {
    if look.flushes && look.before.end != look.now.end {
        findings.check(
            InvariantId::K10,
            look.now.flushed == look.now.end,
            look.subject().at(look.now.flushed),
        );
    }
}
