//! A manually driven Raft group: messages wait in a list until the test delivers or drops them.

use kraftscope_core::id::{LeaderEpoch, NodeId, NodeList, Offset};
use kraftscope_core::node::Loss;
use kraftscope_core::raft::{RaftDisk, RaftEvent, RaftGroup, RaftOptions, RaftOut, RaftRecord, RaftStorage};
use kraftscope_core::record::Entry;
use kraftscope_core::rng::Rng;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::RaftMessage;
use std::collections::BTreeMap;

/// A record that is just a number; 0 is the no-op.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Payload(pub(crate) u32);

impl RaftRecord for Payload {
    const NO_OP: Payload = Payload(0);
}

pub(crate) struct Member {
    pub(crate) group: RaftGroup,
    pub(crate) disk: RaftDisk<Payload>,
}

pub(crate) struct Packet {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) message: RaftMessage<Payload>,
}

pub(crate) struct Harness {
    pub(crate) now: Time,
    pub(crate) members: BTreeMap<NodeId, Member>,
    pub(crate) in_flight: Vec<Packet>,
    pub(crate) events: Vec<(u16, RaftEvent)>,
    pub(crate) sent: u32,
    options: RaftOptions,
    rng: Rng,
    down: Vec<NodeId>,
}

pub(crate) fn n(number: u16) -> NodeId {
    NodeId::broker(number)
}

pub(crate) fn at(offset: u64) -> Offset {
    Offset(offset)
}

pub(crate) fn epoch(number: u32) -> LeaderEpoch {
    LeaderEpoch(number)
}

impl Harness {
    pub(crate) fn new(size: u16) -> Harness {
        Harness::with(size, RaftOptions::default())
    }

    pub(crate) fn with(size: u16, options: RaftOptions) -> Harness {
        let list: NodeList = (1..=size).map(n).collect();
        let member = |id| Member { group: RaftGroup::new(id, list, options), disk: RaftDisk::default() };
        let mut harness = Harness {
            now: Time(1),
            members: list.iter().map(|id| (id, member(id))).collect(),
            in_flight: Vec::new(),
            events: Vec::new(),
            sent: 0,
            options,
            rng: Rng::new(7),
            down: Vec::new(),
        };
        for number in 1..=size {
            harness.input(number, |member, now, out| member.group.boot(&member.disk, now, out));
        }
        harness
    }

    /// Gives a member that has not been elected a log with one entry for each of these epochs. Each entry's body is its
    /// offset.
    pub(crate) fn log(&mut self, number: u16, epochs: &[u32]) {
        let disk = &mut self.member(number).disk;
        for (offset, &epoch) in epochs.iter().enumerate() {
            disk.append(Entry { epoch: LeaderEpoch(epoch), body: Payload(offset as u32) });
        }
        disk.flush();
        let latest = LeaderEpoch(*epochs.last().unwrap_or(&0)).max(disk.epoch);
        disk.set_vote(latest, None);
    }

    pub(crate) fn member(&mut self, number: u16) -> &mut Member {
        self.members.get_mut(&n(number)).expect("a member of the group")
    }

    pub(crate) fn input(&mut self, number: u16, what: impl FnOnce(&mut Member, Time, &mut RaftOut<Payload>)) {
        let mut out = RaftOut::new(self.rng);
        let now = self.now;
        what(self.member(number), now, &mut out);
        self.rng = out.dice;
        self.sent += out.send.len() as u32;
        self.events.extend(out.happened.into_iter().map(|event| (number, event)));
        let from = n(number);
        self.in_flight.extend(out.send.into_iter().map(|(to, message)| Packet { from, to, message }));
    }

    /// Fires the member's timer.
    pub(crate) fn fire(&mut self, number: u16) {
        self.input(number, |member, now, out| member.group.on_deadline(&mut member.disk, now, out));
    }

    pub(crate) fn append(&mut self, number: u16, words: &[u32]) -> Option<Offset> {
        let mut base = None;
        self.input(number, |member, now, out| {
            let words = words.iter().map(|&word| Payload(word));
            base = member.group.append(&mut member.disk, now, words, out);
        });
        base
    }

    /// Delivers the oldest pending message.
    pub(crate) fn deliver(&mut self) {
        let Packet { from, to, message } = self.in_flight.remove(0);
        if !self.down.contains(&to) && !self.down.contains(&from) {
            self.input(to.number(), |member, now, out| {
                member.group.on_message(&mut member.disk, now, from, message, out);
            });
        }
    }

    /// Advances the clock by a millisecond and delivers messages until none are left.
    pub(crate) fn settle(&mut self) {
        self.now += Span::millis(1);
        while !self.in_flight.is_empty() {
            self.deliver();
        }
    }

    /// Drops all further messages to and from these members.
    pub(crate) fn down(&mut self, numbers: &[u16]) {
        self.down = numbers.iter().map(|&number| n(number)).collect();
    }

    pub(crate) fn crash(&mut self, number: u16, loss: Loss) {
        let options = self.options;
        let member = self.member(number);
        member.disk.crash(loss);
        member.group = RaftGroup::new(n(number), member.group.members(), options);
        self.input(number, |member, now, out| member.group.boot(&member.disk, now, out));
    }

    pub(crate) fn elect(&mut self, number: u16) {
        self.fire(number);
        self.settle();
        assert!(self.member(number).group.is_leader(), "{number} leads");
    }

    /// Sends and delivers one heartbeat from the leader.
    pub(crate) fn heartbeat(&mut self, number: u16) {
        self.fire(number);
        self.settle();
    }

    pub(crate) fn epochs(&mut self, number: u16) -> Vec<u32> {
        let log = &self.member(number).disk.log;
        log.iter(log.start(), log.end()).map(|(_, entry)| entry.epoch.0).collect()
    }

    pub(crate) fn hw(&mut self, number: u16) -> u64 {
        self.member(number).group.high_watermark().0
    }

    pub(crate) fn is_leader(&mut self, number: u16) -> bool {
        self.member(number).group.is_leader()
    }

    pub(crate) fn told(&self, number: u16, event: RaftEvent) -> bool {
        self.events.contains(&(number, event))
    }
}
