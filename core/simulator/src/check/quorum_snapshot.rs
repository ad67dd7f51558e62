//! Invariants for snapshots of the metadata log.
//!
//! K15 SnapshotAtStart: a log that starts after offset 0 has a snapshot that ends exactly there, with the epoch of the
//! preceding record. A snapshot's content matches the committed records below its end offset. An active controller
//! never loads a snapshot.
//! Source: RaftEventSimulationTest, SnapshotAtLogStart and LeaderNeverLoadSnapshot; Kafka's test does not compare
//! content.
//!
//! To limit memory use in long runs, the ghost log of committed records is trimmed to the earliest log start offset.

use super::findings::{Findings, Subject};
use super::seen::quorum::{QuorumStep, metadata_disk};
use super::table::InvariantId;
use crate::world::World;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeKind, Offset};
use kraftscope_protocol::kraft::{QuorumDisk, Snapshot, Validity};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::record::MetadataRecord;

/// The committed metadata images at snapshot end offsets.
#[derive(Clone, Debug, Default)]
pub(super) struct Images {
    /// Ordered by offset. The empty image at offset 0 is implicit.
    at: Vec<(Offset, Image)>,
}

impl Images {
    /// The image built from the records below `end`, or `None` if the ghost log does not go back that far or `end` is
    /// not committed.
    fn image_at(&mut self, end: Offset, committed: &Log<MetadataRecord>) -> Option<&Image> {
        let after = self.at.partition_point(|(known, _)| *known <= end);
        let (from, mut image) = match after.checked_sub(1).map(|place| &self.at[place]) {
            Some((known, _)) if *known == end => return self.at.get(after - 1).map(|(_, image)| image),
            Some((known, image)) => (*known, image.clone()),
            None => (Offset(0), Image::default()),
        };
        if from < committed.start() || end > committed.end() {
            return None;
        }
        for (_, entry) in committed.iter(from, end) {
            image.apply(&entry.body);
        }
        self.at.insert(after, (end, image));
        self.at.get(after).map(|(_, image)| image)
    }

    /// Drops the state that is needed only for offsets below `floor`, which will not be queried again.
    fn forget_before(&mut self, floor: Offset, committed: &mut Log<MetadataRecord>) {
        let below = self.at.partition_point(|(known, _)| *known <= floor);
        if let Some(last) = below.checked_sub(1) {
            committed.drop_before(self.at[last].0);
            self.at.drain(..last);
        }
    }
}

/// Whether a note is about loading a snapshot.
pub(super) const fn concerns(note: &Note) -> bool {
    matches!(note, Note::SnapshotLoaded { .. })
}

/// Checks K15 after the log start offset or latest snapshot of the replica in `look` has changed.
pub(super) fn check(
    world: &World,
    look: &QuorumStep<'_>,
    images: &mut Images,
    committed: &mut Log<MetadataRecord>,
    findings: &mut Findings,
) {
    check_load(world, look, findings);
    let before = &look.before;
    let now = &look.now;
    if before.start == now.start && before.snapshot == now.snapshot {
        return;
    }
    check_start(look.disk, look.subject(), findings);
    if before.snapshot != now.snapshot
        && let Some(snapshot) = look.disk.snapshots.latest()
    {
        check_content(snapshot, images, committed, look.subject(), findings);
    }
    if before.start != now.start {
        let servers = world
            .slots
            .iter()
            .filter(|slot| matches!(slot.id.kind(), NodeKind::Broker | NodeKind::Controller));
        let floor = servers.map(|slot| metadata_disk(slot).log.start()).min().unwrap_or_default();
        images.forget_before(floor, committed);
    }
}

fn check_start(disk: &QuorumDisk, subject: Subject, findings: &mut Findings) {
    let start = disk.log.start();
    let valid = match disk.snapshots.earliest_id() {
        None => start == Offset(0),
        Some(oldest) => {
            let at_start = start == Offset(0) || oldest.end == start;
            at_start && disk.validate(oldest.end, oldest.epoch) == Validity::Valid
        }
    };
    findings.check(InvariantId::K15, valid, subject.at(start));
}

fn check_content(
    snapshot: &Snapshot,
    images: &mut Images,
    committed: &Log<MetadataRecord>,
    subject: Subject,
    findings: &mut Findings,
) {
    let end = snapshot.id.end;
    let last = end.0.checked_sub(1).map(Offset);
    let known = end <= committed.end() && last.is_some();
    let epoch = last.and_then(|last| committed.get(last)).map(|entry| entry.epoch);
    findings.check(
        InvariantId::K15,
        known && epoch.is_none_or(|epoch| epoch == snapshot.id.epoch),
        subject.at(end),
    );
    if let Some(image) = images.image_at(end, committed) {
        findings.check(InvariantId::K15, *image == Image::of(&snapshot.records), subject.at(end));
    }
}

/// Checks that a controller that was active both before and after this step has not loaded a snapshot.
fn check_load(world: &World, look: &QuorumStep<'_>, findings: &mut Findings) {
    if look.notes.iter().any(concerns) {
        let control = world.process(look.key.id).and_then(Process::control);
        let acts = control.is_some_and(|control| control.is_active());
        let began = look.notes.iter().any(|note| matches!(note, Note::ControllerActivated { .. }));
        findings.check(InvariantId::K15, !acts || began, look.subject());
    }
}
