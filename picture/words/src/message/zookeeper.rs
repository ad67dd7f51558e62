//! ZooKeeper's messages. Source: `zookeeper.jute` for the fields, and `ZooDefs.OpCode` for the operations.
//!
//! A ping has no body, so it shows its connection's session. The messages between servers, and the three lists of
//! `SetWatches`, are simplified.

use super::Table;
use super::value::{Value, list};
use kraftscope_core::wire::{ZkReply, ZkRequest, ZooKeeperMessage};
use kraftscope_core::znode::{Data, Op, ZooKeeperError};

/// The most operations of one message that are shown.
const MAX_OPERATIONS: usize = 4;

impl Table<'_> {
    pub(super) fn zookeeper(&mut self, message: &ZooKeeperMessage) {
        match message {
            ZooKeeperMessage::ConnectRequest { session, timeout, .. }
            | ZooKeeperMessage::ConnectResponse { session, timeout } => {
                self.add("sessionId", "session", session);
                self.add("timeOut", "session-timeout", timeout);
            }
            ZooKeeperMessage::Ping(session)
            | ZooKeeperMessage::CloseSession(session)
            | ZooKeeperMessage::Revalidate(session) => self.add("sessionId", "session", session),
            ZooKeeperMessage::Revalidated(_, is_valid) => self.add("valid", "session-valid", is_valid),
            ZooKeeperMessage::Touch(sessions) => self.add("sessionId", "session", sessions),
            ZooKeeperMessage::Requests(_, requests) => {
                requests.iter().take(MAX_OPERATIONS).for_each(|request| self.request(request));
                self.further_operations(requests.len());
            }
            ZooKeeperMessage::Responses(replies, zxid) => {
                replies.iter().take(MAX_OPERATIONS).for_each(|reply| self.reply(reply));
                self.further_operations(replies.len());
                self.add("zxid", "zxid", zxid);
            }
            ZooKeeperMessage::SetWatches(watches, zxid) => {
                self.add("watches", "watched", &list(watches.iter().map(|(path, _)| *path)));
                self.add("relativeZxid", "zxid", zxid);
            }
            ZooKeeperMessage::WatchEvent(path, event) => {
                self.add("path", "watched", path);
                self.add("type", "event", &format!("{event:?}"));
            }
            ZooKeeperMessage::Peer(message) => self.raft(message),
            ZooKeeperMessage::Forward(writes) => self.add("requests", "operations", &writes.len()),
            ZooKeeperMessage::Pong | ZooKeeperMessage::SessionClosed | ZooKeeperMessage::Closed => {}
        }
    }

    fn further_operations(&mut self, count: usize) {
        if count > MAX_OPERATIONS {
            self.add("…", "operations", &count);
        }
    }

    fn request(&mut self, request: &ZkRequest) {
        let meaning_key = |watches: bool| if watches { "read-and-watch" } else { "read" };
        match request {
            ZkRequest::GetData(path, watches) => self.add("getData", meaning_key(*watches), path),
            ZkRequest::GetChildren(path, watches) => self.add("getChildren", meaning_key(*watches), path),
            ZkRequest::Exists(path, watches) => self.add("exists", meaning_key(*watches), path),
            ZkRequest::Write(operation) => self.write(operation),
            ZkRequest::Multi(operations) => operations.iter().for_each(|operation| self.write(operation)),
        }
    }

    fn write(&mut self, operation: &Op) {
        match operation {
            Op::Create(path, data, _) => {
                self.add("create", "create", path);
                self.data(data);
            }
            Op::SetData(path, data, version) => {
                self.add("setData", "set-data", path);
                self.data(data);
                self.add("version", "expected-version", version);
            }
            Op::Delete(path, _) => self.add("delete", "delete-znode", path),
            Op::Check(path, version) => {
                self.add("check", "check", path);
                self.add("version", "expected-version", version);
            }
        }
    }

    fn reply(&mut self, reply: &Result<ZkReply, ZooKeeperError>) {
        match reply {
            Err(error) | Ok(ZkReply::MultiRefused(_, error)) => self.add("err", "error", &error.name()),
            Ok(ZkReply::Data(data, stat)) => {
                self.data(data);
                self.add("version", "version", &stat.version);
            }
            Ok(ZkReply::Children(children, _)) => self.add("children", "children", children),
            Ok(ZkReply::Done(..) | ZkReply::Multi(_)) => self.add("err", "no-error", &"OK"),
        }
    }

    /// The contents of the znodes that decide who leads.
    fn data(&mut self, data: &Data) {
        let text = match data {
            Data::Node(node) => format!("brokerid: {}", node.number()),
            Data::Epoch(epoch) => epoch.to_string(),
            Data::State(state) => format!(
                "leader: {}, leader_epoch: {}, isr: {}",
                state.leader.show(self.words),
                state.leader_epoch,
                state.isr.show(self.words)
            ),
            _ => return,
        };
        self.add("data", "data", &text);
    }
}
