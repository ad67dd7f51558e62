//! Passes messages, timers and commands to the processes.

use super::connections::is_one_way_write;
use super::{Held, Sim};
use crate::world::queue::{InFlight, Parcel};
use crate::world::step::{Delivered, NotEnabled, Step};
use crate::world::{Health, Slot};
use alloc::boxed::Box;
use kraftscope_protocol::id::{DirectoryId, NodeId, PacketId};
use kraftscope_protocol::node::{Command, Input, Timer};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::replication::tiered::RemoteTier;
use kraftscope_protocol::wire::{Envelope, Message};

/// Lends the remote tier to a broker, or takes it back.
fn swap_remote_tier(process: &mut Process, tier: &mut Option<Box<RemoteTier>>) {
    if let Process::Broker(broker) = process {
        broker.replicas.swap_remote_tier(tier);
    }
}

/// Whether the receiver is not listening yet. A starting broker sends requests but does not accept any.
fn is_closed(receiver: &Slot, packet: &InFlight) -> bool {
    // Messages from ZooKeeper arrive on a connection that the broker opened.
    let is_incoming = |message: &Message| message.is_request() && !matches!(message, Message::ZooKeeper(_));
    receiver.process.as_ref().and_then(Process::broker).is_some_and(|broker| !broker.accepts_connections())
        && matches!(&packet.parcel, Parcel::Message(_, message) if is_incoming(message))
}

impl Sim {
    pub(super) fn running(&self, node: NodeId) -> Result<(), NotEnabled> {
        match self.world.slot(node).map(|slot| slot.health) {
            None => Err(NotEnabled::NoSuchNode),
            Some(Health::Up) => Ok(()),
            Some(Health::Paused) => Err(NotEnabled::IsPaused),
            Some(Health::Down) => Err(NotEnabled::NotRunning),
        }
    }

    pub(super) fn deliver(&mut self, id: PacketId, step: &mut Step) -> Result<(), NotEnabled> {
        let (_, packet) = self.queue.packet(id).ok_or(NotEnabled::NoSuchPacket)?;
        let from = packet.from;
        let to = packet.to;
        step.cause = Some(packet.cause);
        step.node = Some(to);
        step.delivered = Some(Delivered::of(packet));
        if packet.lost || self.is_blocked(packet) || !self.accepts(packet)? {
            self.fail_delivery(id, step);
            return Ok(());
        }
        let is_one_way = is_one_way_write(&packet.parcel);
        if let Parcel::Message(_, message) = &packet.parcel
            && self.world.machines.configs.has_limits()
        {
            self.world.machines.store(self.world.now, (from, to), message, &mut step.notes);
            if matches!(message, Message::ProduceResponse(_) | Message::FetchResponse(_)) {
                self.report_throttle(from, to);
            }
        }
        let (_, packet) = self.queue.remove(id).ok_or(NotEnabled::NoSuchPacket)?;
        let input = match core::mem::replace(&mut packet.parcel, Parcel::Disconnect) {
            Parcel::Message(correlation, message) => {
                Input::Deliver(Envelope { from, to, correlation, message })
            }
            Parcel::Disconnect => Input::Disconnected(from),
        };
        self.handle(to, input, step);
        if is_one_way {
            self.close_if_refused(to, from, step);
        }
        Ok(())
    }

    /// Handles a packet that is lost, stopped by a cut link or refused by its receiver.
    fn fail_delivery(&mut self, id: PacketId, step: &mut Step) {
        let Some((due, packet)) = self.queue.take(id) else { return };
        let from = packet.from;
        let to = packet.to;
        if packet.lost {
            step.notes.push(Note::MessageDropped { from, to });
        } else if self.is_blocked(&packet) {
            self.hold(Held { id, due, packet, expires: None }, step);
        } else {
            self.refuse_connection(packet, step);
        }
    }

    /// Whether the receiver takes this packet. A packet for a previous incarnation has lost its connection.
    fn accepts(&self, packet: &InFlight) -> Result<bool, NotEnabled> {
        let Some(slot) = self.world.slot(packet.to) else { return Ok(false) };
        match slot.health {
            Health::Paused => Err(NotEnabled::IsPaused),
            Health::Down => Ok(false),
            Health::Up => Ok(packet.sent_at >= slot.started_at && !is_closed(slot, packet)),
        }
    }

    pub(super) fn fire(&mut self, node: NodeId, timer: Timer, step: &mut Step) -> Result<(), NotEnabled> {
        self.running(node)?;
        let armed = self.queue.disarm(node, timer).ok_or(NotEnabled::NoSuchTimer)?;
        step.cause = Some(armed.cause);
        step.node = Some(node);
        if !self.held.is_empty() {
            self.close_timed_out(node, timer);
        }
        self.handle(node, Input::Fire(timer), step);
        Ok(())
    }

    pub(super) fn call(
        &mut self,
        node: NodeId,
        mut command: Command,
        step: &mut Step,
    ) -> Result<(), NotEnabled> {
        self.running(node)?;
        if let Command::AddVoter(key) = &mut command {
            let slot = self.world.slot(key.id).ok_or(NotEnabled::NoSuchNode)?;
            if key.directory == DirectoryId(0) {
                key.directory = slot.directory;
            }
        }
        let call = self.next_call;
        self.next_call = call.next();
        self.await_reply(call, command);
        step.node = Some(node);
        self.handle(node, Input::Call(call, command), step);
        Ok(())
    }

    /// Passes an input to a process. This is the only place where a process runs.
    pub(super) fn handle(&mut self, node: NodeId, input: Input, step: &mut Step) {
        self.out.dice = self.streams.choices;
        let now = self.world.time_at(node);
        let place = self.world.place(node);
        if let Some(process) = self.world.slots.get_mut(place).and_then(|slot| slot.process.as_mut()) {
            swap_remote_tier(process, &mut self.world.remote);
            match self.overrides.iter().position(|rule_override| rule_override.node == node) {
                None => process.on(now, input, &mut self.out),
                Some(index) => {
                    if process.on_override(self.overrides[index], now, input, &mut self.out) {
                        self.overrides.remove(index);
                    }
                }
            }
            swap_remote_tier(process, &mut self.world.remote);
            self.handled += 1;
        }
        self.streams.choices = self.out.dice;
        if !self.held.is_empty() && node.is_client() {
            self.close_with_client(node);
        }
        self.carry_out(node, step);
    }
}
