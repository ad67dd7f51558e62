//! A KRaft controller on a quorum with a single voter. The caller acts as the brokers.

use super::{Clock, key};
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{CallId, Correlation, NodeId, Offset};
use kraftscope_protocol::kraft::{Quorum, QuorumDisk};
use kraftscope_protocol::metadata::controller::QuorumController;
use kraftscope_protocol::node::{Command, Effect, Out, Timer};
use kraftscope_protocol::record::MetadataRecord;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::voters::VoterSet;
use kraftscope_protocol::wire::{Envelope, Message};

/// A controller and its quorum.
#[derive(Debug)]
pub struct ControllerHarness {
    /// The controller.
    pub controller: QuorumController,
    /// The only voter.
    pub quorum: Quorum,
    /// Their time and timers.
    pub clock: Clock,
    /// What they have emitted since the caller last cleared this.
    pub effects: Vec<Effect>,
    out: Out,
    last_request: u32,
    /// The caller has taken the records below this offset.
    taken: Offset,
}

impl ControllerHarness {
    /// A controller just before it notices that it is the leader, whose quorum has been given these records.
    pub fn standby(mut settings: Settings, records: &[MetadataRecord], now: Time) -> ControllerHarness {
        // The only voter is statically configured, so it writes no record about itself.
        settings.features.kraft_version_1 = false;
        let settings = Arc::new(settings);
        let mut harness = ControllerHarness {
            quorum: Quorum::new(
                key(1),
                VoterSet::of(&[key(1)]),
                Arc::clone(&settings),
                QuorumDisk::default(),
            ),
            controller: QuorumController::new(settings),
            clock: Clock::new(now),
            effects: Vec::new(),
            out: Out::new(1),
            last_request: 0,
            taken: Offset(0),
        };
        harness.input(|_, now, quorum, out| {
            quorum.boot(now, out);
            quorum.append(now, records, out);
        });
        harness
    }

    /// Calls any method of the controller or the quorum, and records its effects.
    pub fn input(&mut self, input: impl FnOnce(&mut QuorumController, Time, &mut Quorum, &mut Out)) {
        input(&mut self.controller, self.clock.now, &mut self.quorum, &mut self.out);
        for effect in self.out.effects.drain(..) {
            self.clock.apply(&effect, Span::ZERO);
            self.effects.push(effect);
        }
    }

    /// Lets the controller see what the quorum has done.
    pub fn progress(&mut self) {
        self.input(|controller, now, quorum, out| controller.on_progress(now, quorum, out));
    }

    /// Delivers a request.
    pub fn deliver(&mut self, from: NodeId, message: Message) {
        self.last_request += 1;
        let envelope = Envelope { from, to: key(1).id, correlation: Correlation(self.last_request), message };
        self.input(|controller, now, quorum, out| controller.on_message(now, quorum, envelope, out));
    }

    /// Submits an admin command.
    pub fn submit(&mut self, command: Command) {
        self.input(|controller, now, quorum, out| {
            controller.on_command(now, quorum, CallId(1), command, out)
        });
    }

    /// Fires a timer immediately, whether or not it is armed.
    pub fn expire(&mut self, timer: Timer) {
        self.clock.disarm(timer);
        if Quorum::handles(timer) {
            self.input(|_, now, quorum, out| quorum.on_timer(now, timer, out));
        } else {
            self.input(|controller, now, quorum, out| controller.on_timer(now, quorum, timer, out));
        }
    }

    /// The records that were written since the last call.
    pub fn take_records(&mut self) -> Vec<MetadataRecord> {
        let log = self.quorum.log();
        let start = core::mem::replace(&mut self.taken, log.end());
        log.iter(start, log.end()).map(|(_, entry)| entry.body).collect()
    }
}
