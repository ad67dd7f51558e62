//! The captions of the Metadata scene's own beats.

use super::{Draft, distinct};
use kraftscope_core::beats::{Kind, Part, Subject};
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::wire::Api;
use kraftscope_core::znode::{Path, ZooKeeperError};

/// A longer list of nodes is counted.
const MAX_NAMED: usize = 6;

impl Draft<'_> {
    pub(super) fn metadata(&mut self) -> Option<String> {
        let beat = self.beat;
        if beat.subject != Subject::Metadata {
            return None;
        }
        let first = beat.main().next()?;
        let key = match (beat.kind, first.note()?) {
            (Kind::Elected, Note::RaftLeaderElected { partition, .. }) => {
                self.node("at", first.node?);
                self.set("partition", &partition);
                "raft-leader"
            }
            (kind, _) if !kind.is_metadata() => return None,
            (Kind::Decide, note) => self.decision(first.node?, note)?,
            (Kind::Snapshot, Note::SnapshotCreated { end, .. }) => {
                self.node("at", first.node?);
                self.set("last", &end.0.saturating_sub(1));
                "snapshot"
            }
            (Kind::Snapshot | Kind::Renounce, _) => {
                self.node("at", first.node?);
                if beat.kind == Kind::Snapshot { "download" } else { "renounce" }
            }
            _ if first.metadata_offsets().is_some() => self.log_step(first)?,
            (Kind::ZnodeRead | Kind::ZnodeWrite | Kind::ZnodeRefusal, _) => self.znode_request()?,
            _ => self.delivery(first)?,
        };
        Some(format!("meta.{key}"))
    }

    /// Like [`Draft::who`], for what can be every node of a large cluster.
    fn who_or_count(&mut self, nodes: impl Iterator<Item = NodeId>) {
        let nodes = distinct(nodes);
        if nodes.len() <= MAX_NAMED {
            return self.who(nodes);
        }
        self.args.extend([("who", self.words.tell("beat.meta.many", &[])), ("n", nodes.len().to_string())]);
    }

    fn decision(&mut self, at: NodeId, first: Note) -> Option<&'static str> {
        let about = |note| match note {
            Note::BrokerRegistered { broker, .. } => Some(("register", broker)),
            Note::BrokerUnfenced { broker } => Some(("unfence", broker)),
            Note::BrokerFenced { broker, .. } => Some(("fence", broker)),
            Note::ControlledShutdownBegan { broker } => Some(("shutdown", broker)),
            Note::SessionClosed { client, .. } => Some(("close", client)),
            _ => None,
        };
        self.node("at", at);
        match first {
            Note::TopicCreated { topic, .. } => {
                self.set("topic", &topic);
                Some("topic")
            }
            Note::LeaderElected { partition, leader, .. } => {
                self.set("partition", &partition);
                self.node("node", leader);
                Some("elect")
            }
            _ => {
                let (key, _) = about(first)?;
                let all = self.beat.main().filter_map(|part| about(part.note()?));
                self.who_or_count(all.filter(|other| other.0 == key).map(|(_, broker)| broker));
                Some(key)
            }
        }
    }

    fn log_step(&mut self, first: &Part) -> Option<&'static str> {
        let beat = self.beat;
        let offsets_of = |node| {
            let mut own = beat.main().filter(|part| part.node == node).filter_map(Part::metadata_offsets);
            let earliest = own.next()?;
            Some(earliest.start..own.last().map_or(earliest.end, |latest| latest.end))
        };
        let offsets = offsets_of(first.node)?;
        self.args.push(("offsets", self.words.offsets(offsets.start, offsets.end)));
        let alike = beat.main().filter(|part| offsets_of(part.node).as_ref() == Some(&offsets));
        self.who_or_count(alike.filter_map(|part| part.node));
        Some(match beat.kind {
            Kind::LogAppend => "append",
            Kind::LogFetch => "fetch",
            Kind::LogCommit => "commit",
            _ if beat.parts.iter().any(|part| part.at == first.at && part.kind == Some(Kind::LogFetch)) => {
                "catch-up"
            }
            _ => "apply",
        })
    }

    fn znode_request(&mut self) -> Option<&'static str> {
        let beat = self.beat;
        let part = principal_request(beat.main())?;
        let path = part.znode()?;
        self.set("path", &path);
        self.who_or_count(
            beat.main().filter(|other| other.znode() == Some(path)).filter_map(|other| Some(other.via?.from)),
        );
        let is_state = |path: &Path| matches!(path, Path::PartitionState(_));
        let states = distinct(beat.main().filter_map(Part::znode).filter(is_state)).len();
        let version = beat.expected_version(part);
        self.set("version", &version);
        Some(match (part.note()?, path) {
            _ if beat.kind == Kind::ZnodeRead && states > 0 => {
                if states > 1 {
                    "read.states"
                } else {
                    "read.state"
                }
            }
            _ if beat.kind == Kind::ZnodeRead => "read",
            (Note::ZnodeWriteRefused { error: ZooKeeperError::BadVersion, .. }, _) if version.is_some() => {
                "refuse.version"
            }
            (Note::ZnodeWriteRefused { error: ZooKeeperError::SessionExpired, .. }, _) => "refuse.session",
            (Note::ZnodeWriteRefused { error, .. }, _) => {
                self.args.push(("error", error.name().to_owned()));
                "refuse"
            }
            (Note::ZnodeDeleted { .. }, _) => "delete",
            _ if states > 1 => "write.states",
            (Note::ZnodeCreated { .. }, Path::Controller) => "create.controller",
            (Note::ZnodeCreated { .. }, Path::Broker(_)) => "create.broker",
            (Note::ZnodeCreated { .. }, _) => "create",
            _ if version.is_some() => "write.if",
            _ => "write",
        })
    }

    fn delivery(&mut self, first: &Part) -> Option<&'static str> {
        let beat = self.beat;
        let via = first.via?;
        let alike = beat
            .main()
            .filter(|part| part.znode() == first.znode() && part.via.is_some_and(|own| own.api == via.api));
        self.who_or_count(alike.filter_map(|part| part.node));
        self.set("path", &first.znode());
        Some(match beat.kind {
            Kind::Watch => "watch",
            Kind::Apply => "settings",
            Kind::CacheUpdate => "cache",
            _ if via.is(Api::StopReplica) => "stop",
            _ => "push",
        })
    }
}

/// The read or write that says most about several that happen together.
pub fn principal_request<'a>(requests: impl Iterator<Item = &'a Part>) -> Option<&'a Part> {
    requests.min_by_key(|part| match part.znode() {
        Some(Path::PartitionState(_)) => 0,
        Some(Path::Topic(_) | Path::Controller) => 1,
        Some(Path::TopicConfig(_)) => 2,
        _ => 3,
    })
}
