//! Fault injection: crash, start, pause, cut, slow, drop, delay and duplicate.

use crate::sim::Sim;
use crate::world::Health;
use crate::world::action::{Action, Change};
use crate::world::net::{Link, Net};
use crate::world::queue::{Armed, InFlight, Parcel};
use crate::world::step::{NotEnabled, Step};
use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, PacketId, ReplicaKey, StepId};
use kraftscope_protocol::mode::MetadataPlane;
use kraftscope_protocol::node::{Command, Input, Loss, Timer};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::{Broker, Controller, Disk, Process};
use kraftscope_protocol::replication::tiered::StoreCondition;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::zookeeper::ZooKeeperServer;

impl Sim {
    pub(super) fn drop_packet(&mut self, id: PacketId, step: &mut Step) -> Result<(), NotEnabled> {
        let standing = self.held.iter().position(|held| held.id == id).map(|at| self.held.remove(at).packet);
        let packet = match standing {
            Some(packet) => packet,
            None => self.queue.take(id).ok_or(NotEnabled::NoSuchPacket)?.1,
        };
        step.cause = Some(packet.cause);
        step.notes.push(Note::MessageDropped { from: packet.from, to: packet.to });
        Ok(())
    }

    pub(super) fn duplicate(&mut self, id: PacketId, step: &mut Step) -> Result<(), NotEnabled> {
        let (_, packet) = self.queue.packet(id).ok_or(NotEnabled::NoSuchPacket)?;
        let copy = packet.clone();
        step.notes.push(Note::MessageDuplicated { from: copy.from, to: copy.to });
        self.dispatch(copy);
        Ok(())
    }

    pub(super) fn delay(&mut self, id: PacketId, by: Span, step: &mut Step) -> Result<(), NotEnabled> {
        let (due, packet) = self.queue.take(id).ok_or(NotEnabled::NoSuchPacket)?;
        step.notes.push(Note::MessageDelayed { from: packet.from, to: packet.to, by });
        self.queue.put_back(due + by, id, packet);
        Ok(())
    }

    pub(super) fn set_timer(
        &mut self,
        node: NodeId,
        timer: Timer,
        span: Span,
        step: &mut Step,
    ) -> Result<(), NotEnabled> {
        self.running(node)?;
        let old = self.queue.disarm(node, timer).ok_or(NotEnabled::NoSuchTimer)?;
        step.node = Some(node);
        let due = self.world.now + span;
        self.queue
            .arm(node, Armed { due, earliest: old.earliest.min(due), latest: old.latest.max(due), ..old });
        Ok(())
    }

    pub(super) fn crash(&mut self, node: NodeId, loss: Loss, step: &mut Step) -> Result<(), NotEnabled> {
        if let Some(at) = self.starts.iter().position(|start| start.1 == node) {
            self.starts.remove(at);
            step.node = Some(node);
            step.notes.push(Note::Crashed { node, lost: 0 });
            return Ok(());
        }
        let now = self.world.time_at(node);
        let is_old = self.world.genesis.settings.semantics.is_old();
        let slot = self.world.slot_mut(node).ok_or(NotEnabled::NoSuchNode)?;
        let process = slot.process.take().ok_or(NotEnabled::NotRunning)?;
        slot.disk = process.into_disk(false);
        if !is_old {
            slot.disk.replicas.write_back(now);
        }
        let lost = slot.disk.crash(loss);
        slot.health = Health::Down;
        slot.powered = loss == Loss::Nothing;
        let powered = slot.powered;
        step.node = Some(node);
        step.notes.push(Note::Crashed { node, lost });
        self.queue.disarm_all(node);
        self.close_with_process(node, powered);
        if powered {
            self.break_connections(node, step.event);
        }
        Ok(())
    }

    /// Handles a process that exits on its own.
    pub(super) fn exit(&mut self, node: NodeId, clean: bool, step: &mut Step) {
        let Some(slot) = self.world.slot_mut(node) else { return };
        let Some(process) = slot.process.take() else { return };
        slot.disk = process.into_disk(clean);
        slot.health = Health::Down;
        slot.powered = true;
        self.queue.disarm_all(node);
        self.close_with_process(node, true);
        self.break_connections(node, step.event);
        // The roles of a combined node share one process, so the other role exits next.
        if let Some(other) = self.world.genesis.other_role(node)
            && self.world.process(other).is_some()
        {
            let end = if clean {
                Action::Call(other, Command::ShutDown)
            } else {
                Action::Crash(other, Loss::Nothing)
            };
            self.pending.push_back(end);
        }
    }

    /// Closes all connections of a dead process, as the operating system would.
    fn break_connections(&mut self, node: NodeId, cause: StepId) {
        self.held.retain(|held| held.packet.to != node && (held.packet.from != node || !held.is_open()));
        let peers: Vec<NodeId> =
            self.world.slots.iter().map(|slot| slot.id).filter(|&id| id != node).collect();
        for to in peers.into_iter().filter(|&to| talks(node, to)) {
            if self.world.health(to) != Health::Down {
                self.disconnect(node, to, cause);
            }
        }
    }

    pub(super) fn disconnect(&mut self, from: NodeId, to: NodeId, cause: StepId) {
        let packet =
            InFlight { from, to, sent_at: self.world.now, cause, lost: false, parcel: Parcel::Disconnect };
        self.dispatch(packet);
    }

    /// Refuses a connection. The sender of a request is notified unless the machine has lost power.
    pub(super) fn refuse_connection(&mut self, packet: InFlight, step: &mut Step) {
        let request = matches!(&packet.parcel, Parcel::Message(_, message) if message.is_request());
        let powered = self.world.slot(packet.to).is_some_and(|slot| slot.powered);
        if request && powered && self.world.health(packet.from) != Health::Down {
            step.notes.push(Note::ConnectionRefused { from: packet.from, to: packet.to });
            self.disconnect(packet.to, packet.from, step.event);
        }
    }

    /// Begins the startup delay of a process that has run before. Returns whether it has to wait.
    fn delays_start(&mut self, node: NodeId, step: &mut Step) -> bool {
        // The startup delay has elapsed, or an explicit start cuts it short.
        if let Some(at) = self.starts.iter().position(|start| start.1 == node) {
            step.cause = Some(self.starts.remove(at).2);
            return false;
        }
        let recovery = self.recovery(node);
        let takes = self.world.genesis.start_time + recovery.map_or(Span::ZERO, |(takes, _)| takes);
        if takes == Span::ZERO || self.world.slot(node).is_none_or(|slot| slot.incarnation.0 == 0) {
            return false;
        }
        let end = (self.world.now + takes, node, step.event);
        let at = self.starts.partition_point(|other| *other < end);
        self.starts.insert(at, end);
        step.node = Some(node);
        step.notes.push(Note::Starting { node, takes });
        step.notes.extend(recovery.map(|(takes, logs)| Note::LogsRecovering { node, logs, takes }));
        true
    }

    pub(super) fn start(&mut self, node: NodeId, step: &mut Step) -> Result<(), NotEnabled> {
        if self.world.slot(node).ok_or(NotEnabled::NoSuchNode)?.process.is_some() {
            return Err(NotEnabled::AlreadyRunning);
        }
        if self.delays_start(node, step) {
            return Ok(());
        }
        self.install_limits(node);
        let genesis = self.world.genesis.clone();
        let settings = Arc::new(self.settings_of(node));
        let now = self.world.now;
        let slot = self.world.slot_mut(node).ok_or(NotEnabled::NoSuchNode)?;
        let silent_before = !slot.powered;
        slot.incarnation = slot.incarnation.next();
        slot.health = Health::Up;
        slot.powered = true;
        slot.started_at = now;
        let mut disk = core::mem::take(&mut slot.disk);
        let number = usize::from(node.number()).saturating_sub(1);
        let me = ReplicaKey { id: node, directory: slot.directory };
        let mut quorum = || genesis.quorum(me, settings.clone(), core::mem::take(&mut disk.quorum));
        let process = match (disk.client.take(), node.kind()) {
            (Some(mut next_life), _) => {
                next_life.configure_client(settings);
                *next_life
            }
            (None, NodeKind::Broker) if genesis.mode.metadata() == MetadataPlane::ZooKeeper => {
                let members = genesis.zookeeper_ids().collect();
                Process::Broker(Box::new(Broker::on_zookeeper(node, members, &settings, disk)))
            }
            (None, NodeKind::Broker) => {
                let quorum = quorum();
                Process::Broker(Box::new(Broker::new(quorum, slot.incarnation, &settings, disk)))
            }
            (None, NodeKind::Controller) => {
                Process::Controller(Box::new(Controller::new(quorum(), &settings)))
            }
            (None, NodeKind::ZooKeeper) => {
                let members = genesis.zookeeper_ids().collect();
                Process::ZooKeeper(Box::new(ZooKeeperServer::new(node, members, settings, disk.zookeeper)))
            }
            (None, NodeKind::Producer) => genesis.producer(node, number, settings),
            (None, NodeKind::Consumer) => {
                Process::Consumer(Box::new(genesis.consumer(node, number, settings)))
            }
        };
        slot.process = Some(process);
        self.install_limits(node);
        self.world
            .machines
            .loads
            .get_mut(&node)
            .into_iter()
            .for_each(|load| load.restart(now, silent_before));
        step.node = Some(node);
        step.notes.push(Note::Started { node });
        if silent_before {
            self.break_connections(node, step.event);
        }
        self.handle(node, Input::Boot, step);
        Ok(())
    }

    /// Kills the process and replaces its disk with an empty one.
    pub(super) fn replace_disk(&mut self, node: NodeId, step: &mut Step) -> Result<(), NotEnabled> {
        if !matches!(node.kind(), NodeKind::Broker | NodeKind::Controller | NodeKind::ZooKeeper) {
            return Err(NotEnabled::HasNoDisk);
        }
        if self.world.process(node).is_some() {
            self.crash(node, Loss::Nothing, step)?;
        }
        let features = &self.world.genesis.settings.features;
        let is_kraft = self.world.genesis.mode.metadata() == MetadataPlane::KRaft;
        let registers_it = features.directory_assignment && is_kraft && node.kind() == NodeKind::Broker;
        let keeps_its_name = !features.voter_directory_id && !registers_it;
        let slot = self.world.slot_mut(node).ok_or(NotEnabled::NoSuchNode)?;
        slot.disk = Disk::default();
        if !keeps_its_name {
            slot.directory = slot.directory.of_replacement();
        }
        let directory = slot.directory;
        step.node = Some(node);
        step.notes.push(Note::DiskReplaced { node, directory });
        Ok(())
    }

    pub(super) fn pause(&mut self, node: NodeId, step: &mut Step) -> Result<(), NotEnabled> {
        self.running(node)?;
        if let Some(slot) = self.world.slot_mut(node) {
            slot.health = Health::Paused;
        }
        step.node = Some(node);
        step.notes.push(Note::Paused { node });
        Ok(())
    }

    pub(super) fn pause_for(&mut self, node: NodeId, long: Span, step: &mut Step) -> Result<(), NotEnabled> {
        self.pause(node, step)?;
        let end = (self.world.now + long, node, step.event);
        let at = self.pauses.partition_point(|other| *other < end);
        self.pauses.insert(at, end);
        Ok(())
    }

    pub(super) fn resume(&mut self, node: NodeId, step: &mut Step) -> Result<(), NotEnabled> {
        let slot = self.world.slot_mut(node).ok_or(NotEnabled::NoSuchNode)?;
        if slot.health != Health::Paused {
            return Err(NotEnabled::NotPaused);
        }
        slot.health = Health::Up;
        step.node = Some(node);
        step.cause = self.pauses.iter().find(|pause| pause.1 == node).map(|pause| pause.2);
        step.notes.push(Note::Resumed { node });
        Ok(())
    }

    pub(super) fn must_exist(&self, node: NodeId) -> Result<(), NotEnabled> {
        self.world.slot(node).map(|_| ()).ok_or(NotEnabled::NoSuchNode)
    }

    pub(super) fn set_cut(&mut self, link: Link, cut: bool, step: &mut Step) -> Result<(), NotEnabled> {
        self.must_exist(link.from)?;
        self.must_exist(link.to)?;
        if self.net.is_cut(link) != cut {
            self.net.change(link, |state| state.cut = cut);
            let from = link.from;
            let to = link.to;
            step.notes.push(if cut { Note::LinkCut { from, to } } else { Note::LinkHealed { from, to } });
            self.release();
        }
        Ok(())
    }

    pub(super) fn isolate(&mut self, node: NodeId, cut: bool, step: &mut Step) -> Result<(), NotEnabled> {
        self.must_exist(node)?;
        step.node = Some(node);
        // The two roles of a combined node cannot be cut off from each other.
        let same = self.world.genesis.other_role(node);
        let others = self.world.slots.iter().map(|slot| slot.id);
        let others: Vec<NodeId> = others.filter(|&id| id != node && Some(id) != same).collect();
        for other in others.into_iter().filter(|&other| talks(node, other)) {
            self.set_cut(Link { from: node, to: other }, cut, step)?;
            self.set_cut(Link { from: other, to: node }, cut, step)?;
        }
        Ok(())
    }

    pub(super) fn heal_all(&mut self, step: &mut Step) -> Result<(), NotEnabled> {
        self.net = Net { latency: self.net.latency, ..Net::default() };
        self.rates.clear();
        self.next_roll = None;
        // Faults still pending from the last roll would break what was just healed.
        self.pending.retain(|action| match action {
            // The second role of a combined node still has to exit.
            Action::Call(_, Command::ShutDown) => true,
            Action::Configure(_) => false,
            _ => !action.is_fault(),
        });
        self.set_clocks_right(step);
        if self.world.remote.as_ref().is_some_and(|tier| tier.condition != StoreCondition::Up) {
            self.set_object_store(StoreCondition::Up, step);
        }
        self.release();
        step.notes.push(Note::NetworkChanged);
        Ok(())
    }

    pub(super) fn configure(&mut self, change: Change, step: &mut Step) -> Result<(), NotEnabled> {
        match change {
            Change::Latency(latency) => self.net.latency = latency,
            Change::Reorder(reorder) => self.net.reorder = reorder,
            Change::LinkDelay(link, delay) => {
                self.must_exist(link.from)?;
                self.must_exist(link.to)?;
                self.net.change(link, |state| state.delay = delay);
            }
            Change::LinkLoss(link, loss) => {
                self.must_exist(link.from)?;
                self.must_exist(link.to)?;
                self.net.change(link, |state| state.loss = loss);
            }
            Change::Slow(node, by) => {
                self.must_exist(node)?;
                step.node = Some(node);
                step.notes.push(Note::Slowed { node, by });
                if by == Span::ZERO {
                    self.net.slow.remove(&node);
                } else {
                    self.net.slow.insert(node, by);
                }
                return Ok(());
            }
            Change::Clock(node, percent) => return self.set_clock(node, percent, step),
            Change::Limit(node, limit, value) => return self.set_limit(node, limit, value, step),
            Change::Setting(node, key, value) => return self.set_setting(node, key, value, step),
            Change::ObjectStore(condition) => {
                self.set_object_store(condition, step);
                return Ok(());
            }
            Change::Rate(rate, 0) => {
                self.rates.remove(&rate);
                self.schedule_roll();
            }
            Change::Rate(rate, parts) => {
                self.rates.insert(rate, parts);
                self.schedule_roll();
            }
        }
        step.notes.push(Note::NetworkChanged);
        Ok(())
    }
}

/// Whether two nodes ever exchange messages. Clients talk only to brokers, and ZooKeeper servers talk to brokers and to
/// each other.
pub fn talks(a: NodeId, b: NodeId) -> bool {
    let broker = |id: NodeId| id.kind() == NodeKind::Broker;
    (!a.is_client() || broker(b)) && (!b.is_client() || broker(a))
}
