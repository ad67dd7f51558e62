//! The choreography of what a Raft leader does before it answers a consumer.

use super::writer::{Writer, copy, row};
use super::{Message, Phase, Token};
use crate::picture::Paint;
use crate::picture::place::Replica;
use crate::state::network;
use kraftscope_core::beats::Part;
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::time::Time;
use kraftscope_core::wire::Api;

impl Writer<'_> {
    pub(super) fn read_check(&mut self, part: &Part, broker: NodeId, note: Note) -> bool {
        let Some((partition, via)) = self.partition().zip(part.via) else { return false };
        let leader = Replica { partition, broker };
        match note {
            Note::ReadConfirmed { reader, waited, .. } => {
                self.request_records(reader, leader, Phase::Request);
                self.confirm(leader, via.from, Time(part.at.time.0.saturating_sub(waited.0)));
            }
            Note::ReadUnderLease { reader, .. } => {
                self.request_records(reader, leader, Phase::Incoming);
                self.mark(leader, self.stage.text("raft.lease"), Paint::Ok);
            }
            Note::FollowersAsked { offset, .. } => {
                self.request_records(via.from, leader, Phase::Request);
                for follower in self.raft_followers(leader) {
                    let question =
                        Message::new(leader, follower, Phase::Outgoing, Paint::Blue, Api::AskRecord.name());
                    self.ask(question, self.stage.count("raft.ask-record", offset));
                }
            }
            _ => return false,
        }
        true
    }

    fn request_records(&mut self, reader: NodeId, leader: Replica, phase: Phase) {
        let fetch = Message::new(reader, leader, phase, Paint::Consumer, Api::Fetch.name());
        self.ask(fetch, self.stage.text("fetching"));
    }

    /// A round of heartbeats that began at `asked`, with the answers so far. The answer of `last` completes a majority.
    fn confirm(&mut self, leader: Replica, last: NodeId, asked: Time) {
        let api = Api::AppendEntries.name();
        let raft = copy(self.after, leader).and_then(|copy| copy.raft.as_ref());
        let progress = raft.map(|raft| raft.progress.as_slice()).unwrap_or_default();
        for follower in self.raft_followers(leader) {
            let id = follower.broker;
            let has_answered =
                id == last || progress.iter().any(|known| known.broker == id && known.acked >= Some(asked));
            let is_lost = !has_answered && network::is_cut(self.after, leader.broker, id);
            let question =
                Message { is_lost, ..Message::new(leader, follower, Phase::Request, Paint::Blue, api) };
            self.ask(question, self.stage.text("raft.ask-leader"));
            if has_answered {
                let answer = Message::new(follower, leader, Phase::Response, Paint::Ok, api);
                self.announce(answer.with(Token::Yes), self.stage.text("raft.confirms"));
                self.script.confirmers = self.script.confirmers.with(id);
            }
        }
    }

    fn raft_followers(&self, leader: Replica) -> Vec<Replica> {
        let brokers = row(self.after, leader.partition).map(|row| row.replicas).unwrap_or_default();
        brokers.without(leader.broker).iter().map(|broker| Replica { broker, ..leader }).collect()
    }
}
