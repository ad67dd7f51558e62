//! Executes a node's effects: sends, timers, notes and replies.

use crate::sim::Sim;
use crate::sim::connections::head_start;
use crate::world::action::Rate;
use crate::world::net::{Link, LinkState};
use crate::world::queue::{Armed, InFlight, Parcel};
use crate::world::step::Step;
use alloc::vec::Vec;
use core::ops::RangeInclusive;
use kraftscope_protocol::id::{Correlation, NodeId, StepId};
use kraftscope_protocol::node::{CommandResult, Effect, Timer};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::Message;

/// The median jitter added when a process times out its leader. All followers start the same timeout on the same
/// record, so without jitter they would become candidates simultaneously and split the vote.
///
/// Source: 50 kills of the active controller of a real Kafka 4.2.0. The other two controllers timed out 0 to 56 ms
/// apart, with a median of 13 ms.
const TIMEOUT_JITTER: Span = Span::millis(12);

impl Sim {
    pub(super) fn carry_out(&mut self, node: NodeId, step: &mut Step) {
        let mut exit = None;
        if !self.out.rule_calls.is_empty() {
            step.rule_calls.append(&mut self.out.rule_calls);
        }
        let mut effects = core::mem::take(&mut self.out.effects);
        for effect in &mut effects {
            match *effect {
                Effect::Send { to, correlation, ref mut message } => {
                    self.send(node, to, correlation, message, step)
                }
                Effect::Arm(timer, ref range) => self.arm(node, timer, range, step.event),
                Effect::Disarm(timer) => {
                    self.queue.disarm(node, timer);
                }
                Effect::Reply(call, outcome) => {
                    if self.accept_reply(call, outcome)
                        && let CommandResult::Refused(error) = outcome
                    {
                        step.notes.push(Note::CommandRefused { node, error });
                    }
                    step.replies.push((call, outcome));
                }
                Effect::Note(note) => step.notes.push(note),
                Effect::Exit { clean } => exit = Some(clean),
            }
        }
        effects.clear();
        self.out.effects = effects;
        if let Some(clean) = exit {
            self.exit(node, clean, step);
        }
    }

    fn arm(&mut self, node: NodeId, timer: Timer, range: &RangeInclusive<Span>, cause: StepId) {
        let armed_at = self.world.now;
        let drawn = self.streams.timers.within(range);
        let late = match timer {
            Timer::QuorumFetch => self.streams.timers.waning(TIMEOUT_JITTER),
            _ => Span::ZERO,
        };
        // A thread whose timer has already expired does not sleep, so it cannot wake up late.
        let late = if drawn == Span::ZERO { Span::ZERO } else { late };
        let mut spans = [drawn, *range.start(), *range.end()];
        if let Some(clock) = self.world.clocks.get(&node) {
            spans = spans.map(|span| clock.takes(span));
        }
        if let Some(early) = head_start(timer, drawn) {
            spans = spans.map(|span| span - early);
        }
        let [due, earliest, latest] = spans.map(|span| armed_at + span + late);
        let armed = Armed { timer, due, armed_at, earliest, latest, cause };
        self.queue.arm(node, armed);
    }

    /// Sends `message`, and leaves an empty one in its place.
    fn send(
        &mut self,
        from: NodeId,
        to: NodeId,
        correlation: Correlation,
        message: &mut Message,
        step: &mut Step,
    ) {
        let settings = &self.world.genesis.settings;
        if self.world.machines.configs.has_limits() {
            self.world.machines.limit_fetch(self.world.now, (from, to), message, settings, &mut step.notes);
        }
        if let Some(meter) = &mut self.meter {
            meter.sent(from, to, message);
        }
        let waits = match self.world.machines.configs.has_limits() {
            true => self.world.machines.carry(
                self.world.now,
                (from, to),
                message,
                settings.release,
                &mut step.notes,
            ),
            false => Some(Span::ZERO),
        };
        let link = Link { from, to };
        let faults = self.net.state(link);
        let lost = self.will_be_lost(faults.loss, message) || waits.is_none();
        let waits = waits.unwrap_or_default();
        let sent_at = self.world.now;
        let cause = step.event;
        let packet = |message| InFlight {
            from,
            to,
            sent_at,
            cause,
            lost,
            parcel: Parcel::Message(correlation, message),
        };
        if !self.rates.is_empty() && self.by_chance(Rate::Duplicate) {
            let arrival = self.arrival_over((link, faults), waits);
            self.enqueue(arrival, packet(message.clone()));
        }
        let arrival = self.arrival_over((link, faults), waits);
        self.enqueue(arrival, packet(core::mem::replace(message, Message::MetadataRequest)));
    }

    fn by_chance(&mut self, rate: Rate) -> bool {
        let parts = self.rates.get(&rate).copied().unwrap_or(0);
        self.streams.faults.chance(parts)
    }

    fn will_be_lost(&mut self, on_link: u32, message: &Message) -> bool {
        if on_link == 0 && self.rates.is_empty() {
            return false;
        }
        self.streams.faults.chance(on_link)
            || self.by_chance(Rate::Loss)
            || (!message.is_request() && self.by_chance(Rate::ResponseLoss))
    }

    /// Picks a random arrival time and sends the packet.
    pub(super) fn dispatch(&mut self, packet: InFlight) {
        let arrival = self.arrival(Link { from: packet.from, to: packet.to }, Span::ZERO);
        self.enqueue(arrival, packet);
    }

    #[inline(always)]
    fn enqueue(&mut self, arrival: Time, packet: InFlight) {
        self.messages += 1;
        self.queue.send(arrival, packet);
    }

    /// The arrival time of a message that is sent now and `waits` in queues.
    pub(super) fn arrival(&mut self, link: Link, waits: Span) -> Time {
        self.arrival_over((link, self.net.state(link)), waits)
    }

    #[inline(always)]
    fn arrival_over(&mut self, (link, faults): (Link, LinkState), waits: Span) -> Time {
        let range = self.world.genesis.latency_range(link, self.net.latency);
        let mut travel = self.streams.latency.within(&range) + faults.delay;
        if !self.net.slow.is_empty() {
            travel = travel + self.net.slow.get(&link.to).copied().unwrap_or_default();
        }
        if !self.rates.is_empty() && self.by_chance(Rate::Delay) {
            travel = travel + self.streams.faults.within(&(Span::ZERO..=Span::secs(1)));
        }
        let mut arrival = self.world.now + waits + travel;
        if !self.net.reorder {
            let last = self.last_arrival(link);
            arrival = arrival.max(*last);
            *last = arrival;
        }
        arrival
    }

    #[inline(always)]
    fn last_arrival(&mut self, link: Link) -> &mut Time {
        let last = self.world.slots.len() - 1;
        let place = |id: NodeId| self.world.place(id).min(last);
        let from = place(link.from);
        let to = place(link.to);
        if self.last_arrival.is_empty() {
            self.last_arrival.resize(last + 1, Vec::new());
        }
        let row = &mut self.last_arrival[from];
        if row.len() <= to {
            row.resize(to + 1, Time::ZERO);
        }
        &mut row[to]
    }
}
