//! The link between a member and its leader, apart from the log: forwarded writes, session activity and session moves.
//!
//! Invariant: a member's messages reach the leader in order or not at all. If one is lost, the leader closes the link
//! and the member closes its client connections, as when a TCP connection breaks.
//! Source: `Learner`, `LearnerHandler`, `LearnerSessionTracker`.

use super::server::{ServerState, ZooKeeperServer};
use super::stream::Stream;
use crate::id::{Correlation, NodeId};
use crate::node::Out;
use crate::short::ShortSet;
use crate::time::Time;
use crate::wire::ZooKeeperMessage;

/// The link is closed when more than this many messages are stuck behind a missing one.
const MAX_STALLED_MESSAGES: u32 = 2;

impl ZooKeeperServer {
    /// Sends the learner's response to the leader's ping: the sessions it has heard from.
    pub(super) fn touch_leader(&mut self, out: &mut Out) {
        if let ServerState::Following { leader, link, touched, .. } = &mut self.state {
            let sessions = core::mem::take(touched).into_iter().collect();
            link.send(*leader, ZooKeeperMessage::Touch(sessions), out);
        }
    }

    pub(super) fn on_link(
        &mut self,
        now: Time,
        from: NodeId,
        correlation: Correlation,
        message: ZooKeeperMessage,
        out: &mut Out,
    ) {
        match &mut self.state {
            ServerState::Leading { links, .. } => {
                let known = links.get(&from).is_some_and(|link| link.is_of(correlation));
                if !known {
                    let Some(link) = Stream::opened_by(correlation) else {
                        return Stream::refuse(from, correlation, out);
                    };
                    links.insert(from, link);
                }
                let Some(link) = links.get_mut(&from) else { return };
                link.arrived(correlation, message);
                if link.stalled() > MAX_STALLED_MESSAGES {
                    link.close(from, out);
                    links.remove(&from);
                    return;
                }
                self.on_learner(now, from, out);
            }
            ServerState::Following { leader, link, .. } if *leader == from && link.is_of(correlation) => {
                match message {
                    ZooKeeperMessage::Closed => {
                        let epoch = self.disk.epoch;
                        let leader = *leader;
                        let link = Stream::new(link.number() + 1);
                        self.drop_clients(out);
                        self.state = ServerState::Following { epoch, leader, link, touched: ShortSet::new() };
                    }
                    ZooKeeperMessage::Revalidated(session, lives) => {
                        self.on_validated(session, lives, out);
                    }
                    _ => {}
                }
            }
            ServerState::Following { .. } | ServerState::Looking => {
                if message != ZooKeeperMessage::Closed {
                    Stream::refuse(from, correlation, out);
                }
            }
        }
    }

    /// Processes the messages forwarded by a follower.
    fn on_learner(&mut self, now: Time, from: NodeId, out: &mut Out) {
        let next = |member: &mut ZooKeeperServer| match &mut member.state {
            ServerState::Leading { links, .. } => links.get_mut(&from).and_then(Stream::take),
            ServerState::Following { .. } | ServerState::Looking => None,
        };
        while let Some(message) = next(self) {
            match message {
                ZooKeeperMessage::Forward(writes) => self.order(from, writes),
                ZooKeeperMessage::Touch(sessions) => {
                    if let ServerState::Leading { tracker, .. } = &mut self.state {
                        for session in sessions {
                            tracker.touch(now, session);
                        }
                    }
                }
                ZooKeeperMessage::Revalidate(session) => {
                    if let ServerState::Leading { tracker, links, .. } = &mut self.state {
                        let lives = tracker.move_to(now, session, from);
                        if let Some(link) = links.get_mut(&from) {
                            link.send(from, ZooKeeperMessage::Revalidated(session, lives), out);
                        }
                    }
                }
                // The other messages are never sent on a link.
                _ => {}
            }
        }
    }
}
