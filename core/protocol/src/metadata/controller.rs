//! The controller, which replays the metadata log and, while active, decides everything that is written to it.
//!
//! Source: `QuorumController`. It sees the quorum only as an appendable log with a high watermark and a role, and it
//! sends only responses. Invariants: only the active controller makes decisions; its state is the replay of everything
//! it appended, committed or not; no decision is exposed before it commits. On losing quorum leadership it reverts to
//! the committed state and fails all pending responses. It becomes active once it has replayed past the start of its
//! own epoch, when its image contains everything that earlier controllers committed.
//!
//! Left out: the feature levels that the first controller writes, metadata transactions, the event queue and its
//! overload.

use crate::config::Settings;
use crate::decision::{is_reporting, report};
use crate::hint::Hint;
use crate::id::{LeaderEpoch, Offset, SnapshotId};
use crate::kraft::{Quorum, Snapshot};
use crate::metadata::controller_result::ControllerResult;
use crate::metadata::deferred::{DeferredReplies, Reply};
use crate::metadata::heartbeat::{HeartbeatTable, Session};
use crate::metadata::image::Image;
use crate::metadata::replayed::{RegistrationEvent, Replayed};
use crate::metadata::snapshot_generator::{SnapshotGenerator, snapshot_to_load};
use crate::mode::ReplicationPlane;
use crate::node::{Out, Timer};
use crate::note::HaltReason;
use crate::note::{Note, ResignReason};
use crate::record::{MetadataRecord, TopicConfig};
use crate::time::Time;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// A controller, active or not.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct QuorumController {
    pub(crate) settings: Arc<Settings>,
    /// The replay of committed records.
    stable: Replayed,
    snapshots: SnapshotGenerator,
    pub(super) active: Option<Active>,
    /// The epoch in which this controller failed. It does not become active again in that epoch.
    failed_epoch: Option<LeaderEpoch>,
}

/// The state of an active controller.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Active {
    epoch: LeaderEpoch,
    /// The replay of the whole log, including records not yet written.
    pub(super) current: Replayed,
    pub(super) heartbeats: HeartbeatTable,
    deferred: DeferredReplies,
    /// Whether the next preferred leader check is scheduled.
    pub(super) will_balance: bool,
    /// The end of `current` when every partition was last found to have its preferred leader.
    #[serde(skip)]
    pub(super) balanced_at: Hint<Option<Offset>>,
}

impl Active {
    /// Creates the active state for `epoch`. Sessions restart, so no broker is fenced because its heartbeat went to
    /// another controller. Brokers that are already fenced get no session.
    fn new(now: Time, epoch: LeaderEpoch, current: Replayed) -> Active {
        let mut heartbeats = HeartbeatTable::default();
        for (&broker, registration) in &current.image().brokers {
            heartbeats.register(broker, registration.fenced);
            if !registration.fenced {
                heartbeats.contact(now, broker, registration.broker_epoch);
            }
        }
        Active {
            epoch,
            current,
            heartbeats,
            deferred: DeferredReplies::default(),
            will_balance: false,
            balanced_at: Hint(None),
        }
    }

    fn replay(&mut self, offset: Offset, record: &MetadataRecord) {
        self.current.replay(offset, record);
        match RegistrationEvent::of(record) {
            Some(RegistrationEvent::Registered { broker, fenced }) => {
                self.heartbeats.remove(broker);
                self.heartbeats.register(broker, fenced);
            }
            Some(RegistrationEvent::Changed { broker }) => {
                if let Some(registration) = self.current.image().brokers.get(&broker) {
                    self.heartbeats.register(broker, registration.fenced);
                }
            }
            Some(RegistrationEvent::Unregistered { broker }) => self.heartbeats.remove(broker),
            None => {}
        }
    }
}

impl QuorumController {
    /// A controller that has replayed nothing.
    pub fn new(settings: Arc<Settings>) -> QuorumController {
        let stable = Replayed::default();
        let snapshots = SnapshotGenerator::new(&settings);
        QuorumController { settings, stable, snapshots, active: None, failed_epoch: None }
    }

    /// Whether it is the active controller.
    pub fn is_active(&self) -> bool {
        self.active.is_some()
    }

    /// The image that decisions are based on: everything appended while active, otherwise the committed state.
    pub fn image(&self) -> &Image {
        match &self.active {
            Some(active) => active.current.image(),
            None => self.stable.image(),
        }
    }

    /// The state known to be committed.
    pub const fn stable(&self) -> &Replayed {
        &self.stable
    }

    /// Active only: the sessions of the registered brokers' current incarnations.
    pub fn sessions(&self) -> Vec<Session> {
        let Some(active) = &self.active else {
            return Vec::new();
        };
        let is_present = |session: &&Session| {
            let registration = active.current.image().brokers.get(&session.broker);
            registration.is_some_and(|registration| registration.broker_epoch == session.broker_epoch)
        };
        active.heartbeats.sessions().iter().filter(is_present).copied().collect()
    }

    /// Called at process start. Starts the interval to the first snapshot.
    pub(crate) fn boot(&mut self, now: Time) {
        self.snapshots.reset(now);
    }

    /// Called after the quorum has handled an input. Replays newly committed records, sends the responses that waited
    /// for them, and reacts to leadership changes.
    pub fn on_progress(&mut self, now: Time, quorum: &mut Quorum, out: &mut Out) {
        let committed = quorum.high_watermark().unwrap_or(self.stable.next());
        if self.stable.next() < committed {
            self.replay_until(committed, now, quorum, out);
        }
        if let Some(active) = &mut self.active {
            active.deferred.complete(self.stable.next(), out);
        }
        self.maybe_renounce(quorum, out);
        self.maybe_activate(now, quorum, out);
        self.maybe_schedule_balance(out);
    }

    /// Brings the committed state up to `committed`, and takes a snapshot if one is due.
    fn replay_until(&mut self, committed: Offset, now: Time, quorum: &mut Quorum, out: &mut Out) {
        if let Some(Snapshot { id, records }) = snapshot_to_load(quorum, self.stable.next(), committed) {
            self.stable = Replayed::of_snapshot(id.end, records);
            self.snapshots.reset(now);
            out.note(Note::SnapshotLoaded { end: id.end, epoch: id.epoch });
        }
        let before = self.stable.next();
        for (offset, entry) in quorum.log().iter(before, committed) {
            self.stable.replay(offset, &entry.body);
        }
        let count = self.stable.next().saturating_sub(before);
        if self.snapshots.on_replayed(now, count) {
            quorum.clean_log(out);
            self.make_snapshot(quorum, out);
        }
    }

    /// Creates a snapshot of the committed state. Returns `None` if it already exists or there is nothing to write.
    pub(crate) fn make_snapshot(&self, quorum: &mut Quorum, out: &mut Out) -> Option<SnapshotId> {
        quorum.create_snapshot(self.stable.next(), self.stable.image().records(), out)
    }

    /// Appends and replays a decision, emits its notes, and sends `reply` once it commits. Returns the last offset
    /// written so far, or `None` if this node is no longer the quorum leader.
    pub(super) fn write(
        &mut self,
        now: Time,
        quorum: &mut Quorum,
        decision: ControllerResult,
        reply: Reply,
        out: &mut Out,
    ) -> Option<Offset> {
        // Without the truncation guard (KAFKA-12460), a node can replay records that its log later loses.
        let is_ahead = |active: &Active| active.current.next() > quorum.next_append_offset();
        if quorum.is_leader() && self.active.as_ref().is_some_and(is_ahead) {
            quorum.halt(HaltReason::TruncationBelowHw, quorum.next_append_offset(), out);
            return None;
        }
        let appended = match (&mut self.active, decision.records.is_empty()) {
            (None, _) => None,
            (Some(active), true) => Some((active, quorum.next_append_offset())),
            (Some(active), false) => quorum.append(now, &decision.records, out).map(|base| (active, base)),
        };
        let Some((active, base)) = appended else {
            reply.not_controller().tell(out);
            return None;
        };
        // Skip the records that the quorum appended on its own.
        active.current.skip_to(base);
        let mut next = base;
        for record in &decision.records {
            active.replay(next, record);
            next = next.next();
        }
        if is_reporting() && self.settings.replication == ReplicationPlane::Isr {
            report_first_leaders(&decision.records);
        }
        out.rule_calls.extend(decision.rule_calls);
        for note in decision.notes {
            out.note(note);
        }
        let last = Offset(next.0.saturating_sub(1));
        if decision.records.is_empty() {
            active.deferred.follow(reply, out);
        } else {
            active.deferred.defer(last, reply);
        }
        Some(last)
    }

    /// Renounces if leadership was lost or the epoch changed, discarding the uncommitted state.
    fn maybe_renounce(&mut self, quorum: &Quorum, out: &mut Out) {
        let lost = |active: &mut Active| !quorum.is_leader() || quorum.epoch() != active.epoch;
        if let Some(active) = self.active.take_if(lost) {
            self.renounce(active, out);
        }
    }

    /// Handles a failed event: the active controller can no longer trust its state and renounces. It also resigns as
    /// quorum leader; before KAFKA-13104 it did not, which left the quorum with a leader but no controller. Returns
    /// false if it is not active.
    pub(crate) fn fail(&mut self, quorum: &mut Quorum, out: &mut Out) -> bool {
        let Some(active) = self.active.take() else { return false };
        self.failed_epoch = Some(active.epoch);
        out.note(Note::ControllerFailed { epoch: active.epoch });
        if self.settings.features.renounce_resigns {
            quorum.resign_because(ResignReason::ControllerFailed, out);
        }
        self.renounce(active, out);
        true
    }

    fn renounce(&self, active: Active, out: &mut Out) {
        for timer in [Timer::FenceStaleBrokers, Timer::LeaderBalance, Timer::UncleanElection, Timer::NoOp] {
            out.disarm(timer);
        }
        out.note(Note::ControllerRenounced { epoch: active.epoch });
        active.deferred.fail(out);
    }

    /// Becomes active if this node leads the quorum and has replayed past the start of its epoch.
    fn maybe_activate(&mut self, now: Time, quorum: &mut Quorum, out: &mut Out) {
        let Some(leader) = quorum.role().as_leader() else {
            return;
        };
        let failed_epoch = self.failed_epoch == Some(quorum.epoch());
        if self.active.is_some() || failed_epoch || self.stable.next() <= leader.epoch_start {
            return;
        }
        self.active = Some(Active::new(now, quorum.epoch(), self.stable.clone()));
        out.note(Note::ControllerActivated { epoch: quorum.epoch(), offset: self.stable.next() });
        self.write_activation_records(now, quorum, out);
        self.arm_tasks(out);
    }

    /// Eligible leader replicas require all nodes to agree on min.insync.replicas, so the first controller writes a
    /// cluster-wide value that overrides the static ones (`ConfigurationControlManager.maybeGenerateElrSafetyRecords`).
    fn write_activation_records(&mut self, now: Time, quorum: &mut Quorum, out: &mut Out) {
        if !self.settings.features.elr || self.image().min_insync_replicas.is_some() {
            return;
        }
        let value = self.settings.min_insync_replicas;
        let mut decision = ControllerResult::new();
        decision.record(MetadataRecord::Config {
            topic: None,
            key: TopicConfig::MinInsyncReplicas,
            value: value.into(),
        });
        self.write(now, quorum, decision, Reply::Nobody, out);
    }
}

#[cold]
fn report_first_leaders(records: &[MetadataRecord]) {
    for record in records {
        if let MetadataRecord::Partition { partition, registration } = record {
            report!(
                begin(Procedure::NewPartition, Some(*partition))
                    .finish_first_leader(registration.replicas, registration.isr)
            );
        }
    }
}
