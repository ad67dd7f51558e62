//! The labels of a broker's exchanges with ZooKeeper.

use super::Labeller;
use crate::sequence::pipeline::RequestRef;
use crate::sequence::traffic;
use kraftscope_core::wire::{Message, ZkReply, ZkRequest, ZooKeeperMessage};
use kraftscope_core::znode::{Data, EventType, Op, PartitionState, Path};
use kraftscope_words::words::Word;

/// The most znodes that a label names.
const MAX_NAMED_ZNODES: usize = 2;

impl Labeller<'_> {
    pub(super) fn of_zookeeper(&self, message: &ZooKeeperMessage) -> Option<String> {
        let wording = self.wording;
        Some(match message {
            ZooKeeperMessage::WatchEvent(path, EventType::NodeDeleted) => {
                self.on_path("arrow.watch-deleted", *path)
            }
            ZooKeeperMessage::WatchEvent(path, _) => self.on_path("arrow.watch", *path),
            ZooKeeperMessage::Requests(_, requests) => self.of_writes(requests)?,
            ZooKeeperMessage::Responses(replies, _) => {
                let answered = &self.recording.events[self.index].answered;
                let pairs =
                    answered.iter().filter_map(|request| self.zookeeper_request(*request)).zip(replies);
                // A broker reads settings alongside whatever else it does.
                let is_setting = |request: &ZkRequest| {
                    matches!(request, ZkRequest::GetData(Path::TopicConfig(_) | Path::ConfigChange(_), _))
                };
                match pairs.max_by_key(|(request, _)| !is_setting(request))? {
                    (
                        ZkRequest::GetData(path, _)
                        | ZkRequest::GetChildren(path, _)
                        | ZkRequest::Exists(path, _),
                        reply,
                    ) => {
                        let read = self.on_path("arrow.read", *path);
                        match reply {
                            Ok(ZkReply::Data(Data::Node(node), _)) => {
                                wording.named(read, wording.value(wording.node(*node)))
                            }
                            Err(_) => wording.named(read, wording.stage.text("vacant")),
                            Ok(_) => read,
                        }
                    }
                    (_, Err(error) | Ok(ZkReply::MultiRefused(_, error))) => format!("✕ {error}"),
                    _ => wording.text("arrow.stored"),
                }
            }
            _ => return None,
        })
    }

    fn zookeeper_request(&self, (index, position): RequestRef) -> Option<&ZkRequest> {
        let Message::ZooKeeper(message) = self.recording.events[index].message()? else { return None };
        let ZooKeeperMessage::Requests(_, requests) = &**message else { return None };
        requests.get(position)
    }

    fn of_writes(&self, requests: &[ZkRequest]) -> Option<String> {
        let mut ops = traffic::ops(requests).filter(|op| !matches!(op.path(), Path::PartitionState(_)));
        let created = ops.clone().filter(|op| matches!(op, Op::Create(..))).take(MAX_NAMED_ZNODES);
        let created: Vec<String> = created.map(|op| op.path().word(&self.wording.stage.words)).collect();
        ops.find_map(|op| match (op.path(), op) {
            (_, Op::Create(..)) => {
                Some(self.wording.with("arrow.create", self.wording.stage.words.join(&created)))
            }
            (path, Op::Delete(..)) => Some(self.on_path("arrow.delete", path)),
            (path, Op::SetData(..)) => Some(self.on_path("arrow.store", path)),
            (_, Op::Check(..)) => None,
        })
    }

    pub(super) fn state(&self, state: &PartitionState) -> String {
        format!("{} · {}", self.wording.leader(state.leader), self.wording.isr(state.isr))
    }

    fn on_path(&self, key: &str, path: Path) -> String {
        self.wording.with(key, path.word(&self.wording.stage.words))
    }
}
