//! Closing a producer: it accepts no more records, delivers the ones it has, aborts an open transaction, and exits.
//!
//! Source: `KafkaProducer.close`, the shutdown phase of `Sender.run`.
//!
//! Left out: a timeout for `close`; records still expire after `delivery.timeout.ms`.

use super::producer::Producer;
use super::transactional::Phase;
use crate::config::Settings;
use crate::id::CallId;
use crate::node::{CommandResult, Input, Out, Timer};
use crate::time::Time;

impl Producer {
    /// Handles the application's call to `close`. A workload record that is still waiting for metadata is never sent.
    pub(super) fn begin_closing(&mut self, call: CallId, out: &mut Out) {
        self.closing = true;
        self.blocked.retain(|send| send.call.is_some());
        out.reply(call, CommandResult::Done);
    }

    /// Does the remaining work and exits when none is left. An application that also consumes closes its consumer last.
    pub(super) fn continue_closing(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        if out.exits() {
            return;
        }
        self.next_record = None;
        self.unblock_and_send(settings, now, out);
        if !self.blocked.is_empty() || !self.in_flight.is_empty() || !self.batches().is_empty() {
            return;
        }
        if matches!(self.transaction_phase(), Some(Phase::InTransaction | Phase::AbortableError)) {
            self.abort(now, out);
            self.run_sender(settings, now, out);
        }
        if matches!(self.transaction_phase(), Some(Phase::Committing | Phase::Aborting)) {
            return;
        }
        match self.processor.as_mut() {
            Some(processor) => {
                if processor.consumer.close(out) {
                    self.read(now, Input::Fire(Timer::ConsumerPoll), out);
                }
            }
            None => out.stop(),
        }
    }

    fn transaction_phase(&self) -> Option<Phase> {
        self.transaction.as_ref().map(|transaction| transaction.phase)
    }
}
