//! Refinement checking: every step that a replica takes must be allowed by the abstract model of KIP-320.
//!
//! For each step of a broker with one partition, this finds the model actions (`kraftscope-models`) that lead from the
//! model's state to the replica's new state. There may be none, or one per record appended or committed. It is a
//! mismatch if an action's guard does not hold or the action leads to a different state. The guards are the model's
//! own.
//!
//! In the model, an action reads the other replica's current state; in Kafka, that state was read when the message was
//! sent. The other replica is therefore presented as it was during the action's epoch. A leader has its append-only log
//! from that epoch, even if it has since moved on. A follower has its log from that epoch, provided that it was a
//! prefix of the leader's. A follower enters an epoch when its log is reconciled with the leader's, not when it first
//! learns of the epoch. These steps commute with all the steps that they are reordered across.
//!
//! Three behaviours go beyond the model. A crash that keeps the log lets a replica forget its epoch and part of its
//! high watermark, or restore a high watermark from before it followed a leader with a lower one. The controller
//! removes ISR members without starting a new epoch, which is always safe. And a replica may join the ISR once it has
//! reached the start of the epoch, even if the high watermark has not (KAFKA-7128; the model waits for the high
//! watermark).
//!
//! Two KIP-320 rules only matter when the fetch epoch check is off: that only fetches from the leader's own epoch count
//! towards the high watermark, and towards ISR expansion (`hw_counts_current_epoch_only`,
//! `expansion_needs_current_epoch`). A leader that checks fetch epochs accepts no others, and it resets or refreshes
//! its follower state when its epoch starts, so these two rules have nothing left to reject. Even without the check, a
//! follower that truncates on fetch reveals its divergence in the fetch, which then does not count. The high watermark
//! rule therefore only matters if followers query the leader before fetching, as they did until 2.6.
//!
//! Checking stops when a run leaves the model's scope: a log loses records in a crash, an unclean election occurs, a
//! replica's log is deleted, or a log's start offset advances.
//!
//! Source: Kip320.tla, AsyncIsr.tla (the maximal ISR).

mod shadow;
mod view;

use kraftscope_core::id::{NodeId, NodeKind, NodeList, Offset, StepId, TopicId, TopicPartition};
use kraftscope_core::note::{LeaderChoice, Note};
use kraftscope_core::process::Process;
use kraftscope_core::record::Record;
use kraftscope_core::replication::{IsrState, Partition, ReplicaLog};
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::world::Slot;
use kraftscope_models::replicas::{Entry, LeaderAndIsr, Replica, ReplicaSet, Replicas};
use kraftscope_models::rules::{Action, Rules, apply, enabled};
use kraftscope_models::spec::Spec;
use kraftscope_models::words;
use shadow::{Shadow, Term};
use std::fmt;
use view::{ReplicaView, View};

/// The partition that is checked.
pub const PARTITION: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };

const RULES: Rules = Rules::of(Spec::Kip320);

/// A step that the model does not allow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mismatch {
    /// The event.
    pub event: StepId,
    /// The broker that took the step.
    pub node: NodeId,
    /// What the broker did, described in the model's terms as far as possible.
    pub did: &'static str,
    /// The model state in which the step is not allowed.
    pub model: String,
    /// The replica's resulting state.
    pub cluster: String,
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "event {}: the model does not allow this step of {}: {}", self.event.0, self.node, self.did)
    }
}

impl std::error::Error for Mismatch {}

/// Checks a run against the model.
#[derive(Clone, Debug, Default)]
pub struct Refinement {
    shadows: Vec<Shadow>,
    /// The leadership terms, in the order they started.
    terms: Vec<Term>,
    /// The leader of each epoch.
    requests: Vec<(u32, Replica)>,
    /// Whether the run has left the model's scope.
    outside: bool,
    steps: u64,
}

/// The current state of a broker's replica.
#[derive(Clone, Copy)]
struct LiveReplica<'a> {
    me: Replica,
    partition: &'a Partition,
    replica: &'a ReplicaLog,
    slot: &'a Slot,
}

type CheckResult = Result<(), &'static str>;

fn replica_of(id: NodeId) -> Replica {
    (id.number() - 1) as Replica
}

fn set(list: &NodeList) -> ReplicaSet {
    list.iter().fold(0, |set, id| set | 1 << replica_of(id))
}

fn entry(of: &kraftscope_core::record::Entry<Record>) -> Entry {
    let id = u32::from(of.body.producer.0) << 24 | of.body.value;
    Entry { id, epoch: of.epoch.0 }
}

impl LiveReplica<'_> {
    fn end(&self) -> u32 {
        self.replica.log.end().0 as u32
    }

    fn epoch(&self) -> u32 {
        self.partition.leader_epoch.0
    }

    fn leader(&self) -> Option<Replica> {
        match self.partition.as_follower() {
            None => Some(self.me),
            Some(following) => following.leader.map(replica_of),
        }
    }

    fn entries(&self, from: u32) -> impl Iterator<Item = Entry> {
        let from = Offset(u64::from(from));
        self.replica.log.iter(from, self.replica.log.end()).map(|(_, found)| entry(found))
    }
}

impl Refinement {
    /// The number of model actions taken.
    pub const fn steps(&self) -> u64 {
        self.steps
    }

    /// Whether the run has left the model's scope.
    pub const fn is_outside(&self) -> bool {
        self.outside
    }

    /// Checks the step that was just taken.
    ///
    /// # Errors
    /// If the model does not allow the step.
    pub fn see(&mut self, sim: &Sim, step: &Step) -> Result<(), Mismatch> {
        let broker = step.node.filter(|node| node.kind() == NodeKind::Broker);
        let Some(slot) = broker.and_then(|broker| sim.world().slot(broker)) else {
            self.outside |= step.notes.iter().any(is_unclean);
            return Ok(());
        };
        if self.outside {
            return Ok(());
        }
        if self.shadows.is_empty() {
            self.shadows.resize_with(usize::from(sim.world().genesis.brokers), Shadow::default);
        }
        let me = replica_of(slot.id);
        let Some(process) = slot.process.as_ref().and_then(Process::broker) else {
            self.on_down(me, slot);
            return Ok(());
        };
        let Some(partition) = process.replicas.partition(PARTITION) else { return Ok(()) };
        let Some(replica) = process.replicas.disk.replicas.get(&PARTITION) else { return Ok(()) };
        let now = LiveReplica { me, partition, replica, slot };
        self.follow(now).map_err(|did| self.mismatch(step.event, now, did))
    }

    fn mismatch(&self, event: StepId, now: LiveReplica<'_>, did: &'static str) -> Mismatch {
        let model = words::state(&self.view(now.me, None));
        let log: Vec<Entry> = now.entries(0).collect();
        let leader_and_isr = LeaderAndIsr {
            epoch: Some(now.epoch()),
            leader: now.leader(),
            isr: set(&now.partition.maximal_isr()),
        };
        let mut view = self.view(now.me, None);
        view.replicas[usize::from(now.me)] =
            ReplicaView::new(&log, now.end(), now.partition.hw.0 as u32, leader_and_isr);
        let cluster = words::state(&view);
        Mismatch { event, node: now.slot.id, did, model, cluster }
    }

    fn shadow(&mut self, replica: Replica) -> &mut Shadow {
        &mut self.shadows[usize::from(replica)]
    }

    fn term(&self, epoch: u32) -> Option<&Term> {
        self.terms.iter().rev().find(|term| term.epoch == epoch)
    }

    /// The log of this epoch's leader, up to the end of its leadership.
    fn term_log(&self, epoch: u32) -> Option<&[Entry]> {
        self.term(epoch).map(|term| {
            if term.is_current { &self.shadows[usize::from(term.leader)].log[..] } else { &term.log[..] }
        })
    }

    /// The model state for an action by `me` in `epoch`, with the other replicas as they were in that epoch.
    fn view(&self, me: Replica, epoch: Option<u32>) -> View<'_> {
        let replicas = (0..self.shadows.len() as Replica).map(|replica| {
            if replica == me || epoch.is_none() {
                self.own(replica)
            } else {
                epoch.map_or_else(|| self.own(replica), |epoch| self.within(replica, epoch))
            }
        });
        let leader = epoch.and_then(|epoch| self.term(epoch)).map(|term| term.leader);
        let quorum = LeaderAndIsr { epoch, leader, isr: 0 };
        View { replicas: replicas.collect(), quorum, requests: &self.requests, next_id: 0 }
    }

    /// A replica's current state.
    fn own(&self, replica: Replica) -> ReplicaView<'_> {
        let shadow = &self.shadows[usize::from(replica)];
        let leads =
            |epoch| self.requests.iter().rev().find(|(of, _)| *of == epoch).map(|&(_, leader)| leader);
        let epoch = shadow.entered_epoch;
        let leader_and_isr = LeaderAndIsr { epoch, leader: epoch.and_then(leads), isr: shadow.isr };
        ReplicaView::new(&shadow.log, shadow.end(), shadow.hw, leader_and_isr)
    }

    /// A replica's state during an epoch. It appears empty if it was never in that epoch or its log had diverged.
    fn within(&self, replica: Replica, epoch: u32) -> ReplicaView<'_> {
        let nothing = ReplicaView::new(&[], 0, 0, LeaderAndIsr::default());
        let (Some(term), Some(log)) = (self.term(epoch), self.term_log(epoch)) else { return nothing };
        let shadow = &self.shadows[usize::from(replica)];
        let leader_and_isr = LeaderAndIsr { epoch: Some(epoch), leader: Some(term.leader), isr: shadow.isr };
        if term.leader == replica {
            return ReplicaView::new(log, log.len() as u32, term.hw, leader_and_isr);
        }
        match shadow.tip_in(epoch).filter(|tip| tip.is_in(log)) {
            Some(tip) => ReplicaView::new(log, tip.end, 0, leader_and_isr),
            None => nothing,
        }
    }

    /// Handles a stopped process, which forgets its epoch. If its log is shorter, it has lost records.
    fn on_down(&mut self, me: Replica, slot: &Slot) {
        let kept = slot.disk.replicas.replicas.get(&PARTITION).map_or(0, |replica| replica.log.end().0);
        self.outside |= kept < u64::from(self.shadow(me).end());
        self.leave(me);
    }

    fn leave(&mut self, me: Replica) {
        let shadow = &mut self.shadows[usize::from(me)];
        let Some(epoch) = shadow.epoch.take() else { return };
        let tip = shadow.tip();
        shadow.left.push((epoch, tip));
        shadow.leader = None;
        shadow.entered_epoch = None;
        shadow.isr = 0;
        let term = self.terms.iter_mut().find(|term| term.is_current && term.leader == me);
        if let Some(term) = term {
            term.is_current = false;
            term.log = shadow.log.clone();
        }
    }

    fn follow(&mut self, now: LiveReplica<'_>) -> CheckResult {
        if now.replica.log.start() > Offset(0) {
            self.outside = true;
            return Ok(());
        }
        if self.shadow(now.me).incarnation != now.slot.incarnation {
            self.leave(now.me);
            let hw = now.partition.hw.0 as u32;
            let shadow = self.shadow(now.me);
            shadow.incarnation = now.slot.incarnation;
            shadow.hw = shadow.furthest_hw.min(hw);
        }
        let shadow = &self.shadows[usize::from(now.me)];
        if shadow.epoch != Some(now.epoch()) || shadow.leader != now.leader() {
            self.become_role(now)?;
        }
        let shadow = &self.shadows[usize::from(now.me)];
        if shadow.truncations != now.replica.log.truncations() || now.end() < shadow.end() {
            self.truncate(now)?;
        }
        if now.end() > self.shadow(now.me).end() {
            self.append(now)?;
        }
        self.change_isr(now)?;
        self.move_hw(now)
    }

    /// Handles a replica learning of a new epoch. A leader enters the epoch immediately.
    fn become_role(&mut self, now: LiveReplica<'_>) -> CheckResult {
        let epoch = now.epoch();
        let me = now.me;
        let before = self.shadow(me).entered_epoch;
        self.leave(me);
        self.shadow(me).epoch = Some(epoch);
        self.shadow(me).leader = now.leader();
        self.shadow(me).entered_epoch = before;
        let Some(leader) = now.leader() else { return Ok(()) };
        match self.requests.iter().find(|(of, _)| *of == epoch) {
            Some(&(_, known)) if known != leader => {
                return Err("follows a different leader for the same epoch");
            }
            Some(_) => {}
            None => self.requests.push((epoch, leader)),
        }
        if leader != me {
            return Ok(());
        }
        if !enabled(RULES, &self.view(me, None), Action::BecomeLeader { epoch }) {
            return Err("becomes the leader of an epoch that has ended");
        }
        self.steps += 1;
        let hw = self.shadow(me).hw;
        self.shadow(me).entered_epoch = Some(epoch);
        self.shadow(me).isr = set(&now.partition.maximal_isr());
        match self.terms.iter_mut().find(|term| term.epoch == epoch) {
            Some(term) => term.is_current = true,
            None => self.terms.push(Term { epoch, leader: me, is_current: true, log: Vec::new(), hw }),
        }
        Ok(())
    }

    /// The offset that a follower would truncate to on entering its epoch, or `None` if it may not enter.
    fn truncation_point(&self, me: Replica, epoch: u32) -> Option<u32> {
        let action = Action::BecomeFollower { replica: me, epoch };
        let mut view = self.view(me, Some(epoch));
        enabled(RULES, &view, action).then(|| {
            apply(RULES, &mut view, action);
            view.end(me)
        })
    }

    fn truncate(&mut self, now: LiveReplica<'_>) -> CheckResult {
        let me = now.me;
        let epoch = now.epoch();
        let shadow = self.shadow(me);
        shadow.truncations = now.replica.log.truncations();
        let same =
            shadow.log.iter().zip(now.entries(0)).take_while(|(mine, its)| *mine == its).count() as u32;
        if same == shadow.end() {
            return Ok(());
        }
        if now.partition.is_leader() {
            return Err("truncates its log while it is the leader");
        }
        let Some(point) = self.truncation_point(me, epoch) else {
            return Err("truncates before the leader of its epoch has started");
        };
        if same < point {
            return Err("truncates records that its leader has");
        }
        self.steps += u64::from(same == point);
        let shadow = self.shadow(me);
        shadow.log.truncate(same as usize);
        shadow.hw = shadow.hw.min(same);
        if same == point {
            shadow.entered_epoch = Some(epoch);
        }
        Ok(())
    }

    fn append(&mut self, now: LiveReplica<'_>) -> CheckResult {
        let me = now.me;
        let epoch = now.epoch();
        let action = match now.leader() {
            Some(leader) if leader == me => Action::LeaderWrite { leader },
            Some(leader) => Action::FollowerFetch { follower: me, leader },
            None => return Err("appends a record without knowing a leader"),
        };
        if self.shadow(me).entered_epoch != Some(epoch) {
            if self.truncation_point(me, epoch) != Some(self.shadow(me).end()) {
                return Err("appends a record to a log that has diverged from its leader's");
            }
            self.steps += 1;
            self.shadow(me).entered_epoch = Some(epoch);
        }
        let from = self.shadow(me).end();
        let fresh: Vec<Entry> = now.entries(from).collect();
        let mut view = self.view(me, Some(epoch));
        for (offset, &written) in (from..).zip(&fresh) {
            view.next_id = written.id;
            if !enabled(RULES, &view, action) {
                return Err("appends a record that its leader does not have in this epoch");
            }
            apply(RULES, &mut view, action);
            if view.entry(me, offset) != Some(written) {
                return Err("appends a record that differs from its leader's in content or epoch");
            }
        }
        self.steps += fresh.len() as u64;
        self.shadow(me).log.extend(fresh);
        Ok(())
    }

    /// Handles an ISR change. A replica counts as soon as the leader proposes adding it.
    fn change_isr(&mut self, now: LiveReplica<'_>) -> CheckResult {
        let Some(leader) = now.partition.as_leader() else { return Ok(()) };
        let isr = set(&leader.isr.maximal());
        let before = std::mem::replace(&mut self.shadow(now.me).isr, isr);
        let IsrState::PendingExpand { joining, .. } = leader.isr else { return Ok(()) };
        let joining = replica_of(joining);
        if before & 1 << joining != 0 {
            return Ok(());
        }
        let mut view = self.view(now.me, Some(now.epoch()));
        view.believe_isr(now.me, before);
        // A replica that has reached the start of the epoch need not wait for the high watermark to reach it.
        view.set_hw(now.me, view.hw(now.me).max(view.end(joining)));
        if !enabled(RULES, &view, Action::LeaderExpandIsr { leader: now.me, replica: joining }) {
            return Err("adds a follower to the ISR that has not caught up in this epoch");
        }
        self.steps += 1;
        Ok(())
    }

    fn move_hw(&mut self, now: LiveReplica<'_>) -> CheckResult {
        let me = now.me;
        let hw = now.partition.hw.0 as u32;
        let known = self.shadow(now.me).hw;
        if hw == known {
            return Ok(());
        }
        if now.partition.is_leader() {
            if hw < known {
                return Err("lowers its high watermark while it is the leader");
            }
            let mut view = self.view(me, Some(now.epoch()));
            for _ in known..hw {
                if !enabled(RULES, &view, Action::LeaderIncHighWatermark { leader: me }) {
                    return Err("commits a record that an ISR member does not have in this epoch");
                }
                apply(RULES, &mut view, Action::LeaderIncHighWatermark { leader: me });
            }
            self.steps += u64::from(hw - known);
            let term = self.terms.iter_mut().find(|term| term.is_current && term.leader == me);
            if let Some(term) = term {
                term.hw = term.hw.max(hw);
            }
        } else if hw > known && self.term(now.epoch()).is_none_or(|term| hw > term.hw) {
            return Err("has a higher high watermark than its leader ever had");
        }
        let shadow = self.shadow(me);
        shadow.hw = hw;
        shadow.furthest_hw = shadow.furthest_hw.max(hw);
        Ok(())
    }
}

/// Whether this note reports the election of a leader that may lack committed records.
const fn is_unclean(note: &Note) -> bool {
    matches!(note, Note::LeaderElected { choice: LeaderChoice::Unclean | LeaderChoice::LastKnown, .. })
}
