//! Sends one more record on a copy of a run, and reports that copy's account of it.

use super::state::producer;
use super::{Account, Track, Wait, fate};
use crate::history::Position;
use crate::world::action::Action;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{NodeId, Text, TopicPartition};
use kraftscope_protocol::node::Command;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::wire::ErrorCode;

/// A trial that needs more events between two actions has no result.
const MAX_EVENTS: u64 = 30_000;
/// How long a trial may take. A producer needs 30 s to give up on a silent leader, and a leader 45 s to give up on a
/// follower.
const TRIAL_LIMIT: Span = Span::secs(70);
/// What becomes of one more record. With `acks=0`, it is sent with `acks=1`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trial {
    /// The producer's wait, which is open if the write does not succeed.
    pub wait: Wait,
    /// The time until consumers can read the record, if they ever can.
    pub readable_after: Option<Span>,
    /// The broker that the producer last sent to.
    pub target: Option<NodeId>,
    /// The last error with which a broker refused the producer.
    pub refusal: Option<ErrorCode>,
}

impl Account<'_> {
    /// Tries a write at the cursor. `None` if the trial cannot be completed.
    pub fn service(&self, producer: NodeId, partition: TopicPartition) -> Option<Trial> {
        self.try_write(Position::of(self.history), producer, partition)
    }

    fn try_write(&self, at: Position, id: NodeId, own: TopicPartition) -> Option<Trial> {
        let mut copy = self.history.fork(at.event);
        let sender = producer(copy.sim(), id)?;
        let value = sender.next_value + sender.blocked.iter().map(|send| send.count).sum::<u32>();
        if sender.acks == Acks::Zero {
            copy.act(at.time, Action::Call(id, Command::SetAcks(Acks::One))).ok()?;
        }
        let send =
            Command::Send { topic: own.topic, partition: Some(own.partition), key: Text::EMPTY, count: 1 };
        copy.act(at.time, Action::Call(id, send)).ok()?;
        for done in self.actions().iter().filter(|done| done.event > at.event && done.message.is_none()) {
            copy.run_to(done.time, MAX_EVENTS).then_some(())?;
            // The extra record can make an action impossible.
            let _ = copy.act(done.time, done.action);
        }
        copy.run_to(copy.now() + TRIAL_LIMIT, MAX_EVENTS).then_some(())?;
        let account = Account::new(&copy, at);
        let waits =
            account.waits().iter().filter(|it| (it.producer, it.partition) == (id, own) && it.first <= value);
        let wait = Wait { start: at, ..waits.max_by_key(|wait| wait.first)?.clone() };
        let notes = wait.notes(&copy);
        let journey = fate(&copy, Track { producer: id, value, partition: own });
        Some(Trial {
            readable_after: journey.committed().map(|moment| moment.time.since(at.time)),
            target: journey.moments.iter().rev().find_map(|moment| match moment.note {
                Note::BatchSent { leader, .. } => Some(leader),
                _ => None,
            }),
            refusal: notes.iter().rev().find_map(|log| match log.note {
                Note::ProduceRefused { partition, producer, error } if (partition, producer) == (own, id) => {
                    Some(error)
                }
                _ => None,
            }),
            wait: Wait { trial: Some((notes, wait.phases(&copy))), ..wait },
        })
    }
}
