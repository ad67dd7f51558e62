//! The choreography of the Metadata scene. An exchange starts with the arrow of the node that asks, so a pull has two
//! messages and a push has one.

use super::writer::Writer;
use super::{Callout, Message, Phase, Token};
use crate::picture::Paint;
use crate::picture::icons::{ENVELOPE, RECORD, SNAPSHOT};
use crate::picture::place::Place;
use crate::state::metadata::step::{self, actor};
use crate::state::metadata::{offsets, short_path};
use kraftscope_core::beats::{Kind, Part, Subject};
use kraftscope_core::id::{NodeId, NodeKind, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::wire::Api;
use kraftscope_core::znode::{Path, ZooKeeperError};
use std::ops::Range;

const TONE: Paint = Paint::Heart;

impl Writer<'_> {
    /// Returns whether the Metadata scene has its own way to show this fact.
    pub(super) fn metadata(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        if self.stage.subject != Subject::Metadata {
            return false;
        }
        let Some(kind) = part.kind else { return false };
        match kind {
            Kind::Decide | Kind::Fence => self.metadata_decision(part, node, note),
            Kind::Elected | Kind::Activate | Kind::Renounce | Kind::Truncate | Kind::Snapshot => {
                self.metadata_event(node, note)
            }
            _ if !kind.is_metadata() => return false,
            _ if !self.is_principal_step(part) => {}
            _ if part.metadata_offsets().is_some() => self.log_step(part, node, kind),
            Kind::ZnodeRead | Kind::ZnodeWrite | Kind::ZnodeRefusal => self.znode_request(part, node, note),
            _ => self.metadata_delivery(part, node, kind),
        }
        true
    }

    fn is_principal_step(&self, part: &Part) -> bool {
        actor(part)
            .and_then(|node| step::principal(self.beat, node))
            .is_some_and(|chosen| std::ptr::eq(chosen, part))
    }

    /// Adds a message with its words beside a broker's wire. Only a message that carries metadata has a filled label.
    fn send_labelled(&mut self, message: Message, broker: NodeId, text: String) {
        let is_filled = matches!(message.token, Token::Icon(_)) || message.tone == Paint::Bad;
        let label = Callout { is_filled, ..Callout::new(broker, text, message.tone) };
        self.say(message, label);
    }

    /// A request to the store, and its response. Between controllers, there is no room for their words.
    fn pull(
        &mut self,
        node: NodeId,
        server: NodeId,
        api: Api,
        token: Token,
        [question, answer]: [String; 2],
    ) {
        let request = Message::new(node, server, Phase::Request, TONE, api.name()).with(Token::Question);
        let response = Message::new(server, node, Phase::Response, TONE, api.name()).with(token);
        let is_broker = node.kind() == NodeKind::Broker;
        match (self.has_failed(server.into()), is_broker) {
            // The server answered before it failed, and only the response is still on its way.
            (true, _) => {}
            (false, true) => self.send_labelled(request, node, question),
            (false, false) => self.send(request),
        }
        if is_broker {
            self.send_labelled(response, node, answer);
        } else {
            self.send(response);
            if self.beat.main().filter_map(actor).all(|node| node.kind() != NodeKind::Broker) {
                self.label(node, self.stage.count("meta.fetches", answer), TONE);
            } else if !self.has_failed(server.into()) {
                self.add(
                    Callout::new(Place::Controllers, self.stage.text("meta.followers-fetch"), TONE)
                        .outlined(),
                );
            }
        }
    }

    fn metadata_decision(&mut self, part: &Part, node: NodeId, note: Note) {
        let stage = self.stage;
        let (broker, key, tone) = match note {
            Note::BrokerRegistered { broker, .. } => (broker, "meta.asks.register", TONE),
            Note::BrokerUnfenced { broker } => (broker, "meta.asks.unfence", TONE),
            Note::ControlledShutdownBegan { broker } => (broker, "meta.asks.shutdown", TONE),
            Note::BrokerFenced { broker, .. } => {
                return self.label(node, stage.count("meta.fences", stage.words.node(broker)), Paint::Bad);
            }
            Note::SessionExpired { client, .. } | Note::SessionClosed { client, .. } => {
                (client, "meta.session-ends", Paint::Bad)
            }
            _ if self.beat.kind != Kind::Decide => return,
            Note::TopicCreated { .. } => return self.label(node, stage.text("meta.places"), TONE),
            _ => return self.label(node, stage.text("meta.elects"), TONE),
        };
        match part.via.filter(|via| via.from == broker) {
            Some(via) => {
                let request = Message::new(broker, node, Phase::Incoming, tone, via.api);
                self.send_labelled(request, broker, stage.text(key));
            }
            None => self.mark(broker, stage.text(key), tone),
        }
    }

    fn metadata_event(&mut self, node: NodeId, note: Note) {
        let stage = self.stage;
        match note {
            Note::RaftLeaderElected { .. } => {
                self.mark(node, stage.text("meta.elected.raft"), Paint::Lead);
                self.add(Callout::new(Place::Controllers, stage.text("meta.no-record"), TONE).outlined());
            }
            Note::BecameQuorumLeader { .. } => self.mark(node, stage.text("meta.elected"), Paint::Lead),
            Note::ControllerContextLoaded { partitions, .. } => {
                self.mark(node, stage.count("meta.loaded", partitions), TONE)
            }
            Note::MetadataLogTruncated { from, to, .. } => {
                self.mark(node, stage.count("meta.discards", offsets(&(to..from))), Paint::Bad);
            }
            Note::SnapshotCreated { .. } => {
                // The label of a request for the snapshot would say the same.
                self.script.callouts.retain(|callout| callout.subject != Place::Node(node));
                self.label(node, stage.text("meta.snapshots"), TONE);
            }
            Note::SnapshotDownloaded { leader, end, .. } => {
                let texts = [
                    Api::FetchSnapshot.name().to_owned(),
                    stage.count("meta.snapshot.sent", end.0.saturating_sub(1)),
                ];
                self.pull(node, leader, Api::FetchSnapshot, Token::Icon(SNAPSHOT), texts);
            }
            _ => self.mark(node, stage.text("meta.renounces"), Paint::Bad),
        }
    }

    fn log_step(&mut self, part: &Part, node: NodeId, kind: Kind) {
        let stage = self.stage;
        let range = part.metadata_offsets().unwrap_or_default();
        let fetch = part.via.filter(|via| via.is(Api::Fetch));
        match (kind, fetch) {
            (Kind::LogAppend, _) => self.label(node, stage.count("meta.appends", offsets(&range)), TONE),
            (Kind::LogCommit, _) => {
                if let Some(via) = fetch {
                    self.send(Message::new(via.from, node, Phase::Incoming, TONE, via.api));
                }
                self.label(node, stage.count("meta.commits", offsets(&range)), Paint::Ok);
            }
            (_, Some(via)) => {
                let question = match self.beat.fetch_offset(part) {
                    Some(offset) => stage.count("meta.fetch", offset),
                    None => via.api.to_owned(),
                };
                let mut steps = self.beat.parts.iter();
                let fetched = steps.find(|step| step.at == part.at && step.kind == Some(Kind::LogFetch));
                let (token, answer) = match fetched.and_then(Part::metadata_offsets) {
                    Some(records) => (Token::Icon(RECORD), self.fetched_offsets(part, node, records)),
                    None => (Token::Yes, stage.text("meta.now-committed")),
                };
                self.pull(node, via.from, Api::Fetch, token, [question, answer]);
            }
            (_, None) => self.label(node, stage.count("meta.applies", offsets(&range)), TONE),
        }
    }

    /// A response starts at the requested offset, and can have empty records on both sides of its `changes`.
    fn fetched_offsets(&self, part: &Part, node: NodeId, changes: Range<Offset>) -> String {
        let first = self.beat.fetch_offset(part).unwrap_or(changes.start);
        match self.script.metadata.as_ref().and_then(|(_, after)| after.copy(node)) {
            Some(copy) if copy.fetched > changes.end => self.stage.count("meta.onwards", first),
            _ => self.stage.words.offsets(first, changes.end),
        }
    }

    fn short_path(&self, path: Path) -> String {
        short_path(
            path,
            self.script.metadata.as_ref().map_or(self.stage.words.topics, |(_, after)| &after.names),
        )
    }

    fn znode_request(&mut self, part: &Part, server: NodeId, note: Note) {
        let stage = self.stage;
        let Some((client, path)) = actor(part).zip(part.znode()) else { return };
        let name = self.short_path(path);
        if part.kind == Some(Kind::ZnodeRead) {
            let is_other_state = |other: Path| other != path && matches!(other, Path::PartitionState(_));
            let question = if self
                .beat
                .main()
                .filter(|other| actor(other) == Some(client))
                .filter_map(Part::znode)
                .any(is_other_state)
            {
                stage.text("meta.read.states")
            } else {
                stage.count("meta.read", name)
            };
            if let Path::TopicConfig(_) = path {
                // Its response is the next step.
                let request = Message::new(client, server, Phase::Incoming, TONE, Api::ZkRequest.name());
                return self.send_labelled(request, client, question);
            }
            return self.pull(
                client,
                server,
                Api::ZkRequest,
                Token::Icon(RECORD),
                [question, stage.text("meta.data")],
            );
        }
        let text = match (note, self.beat.expected_version(part)) {
            (
                Note::ZnodeCreated { .. } | Note::ZnodeWriteRefused { error: ZooKeeperError::NodeExists, .. },
                _,
            ) => stage.count("meta.create", name),
            (Note::ZnodeDeleted { .. }, _) => stage.count("meta.delete", name),
            (_, Some(version)) => stage.count("meta.write.if", version),
            (_, None) => stage.count("meta.write", name),
        };
        let api = Api::ZkRequest.name();
        let write =
            Message::new(client, Place::ZooKeeper, Phase::Incoming, TONE, api).with(Token::Icon(RECORD));
        match note {
            Note::ZnodeWriteRefused { error: ZooKeeperError::SessionExpired, .. } => {
                self.send_labelled(write, client, text);
                self.label(client, stage.text("meta.ignored"), Paint::Bad);
            }
            Note::ZnodeWriteRefused { error, .. } => {
                self.send_labelled(Message { phase: Phase::Request, ..write }, client, text);
                let refusal =
                    Message::new(Place::ZooKeeper, client, Phase::Response, Paint::Bad, api).with(Token::No);
                self.send_labelled(refusal, client, stage.count("meta.refusal", error.name()));
            }
            _ => self.send_labelled(write, client, text),
        }
    }

    fn metadata_delivery(&mut self, part: &Part, node: NodeId, kind: Kind) {
        let stage = self.stage;
        let Some(via) = part.via else { return };
        let message = Message::new(via.from, node, Phase::Incoming, TONE, via.api);
        match kind {
            Kind::Watch => self.send_labelled(message, node, stage.text("meta.watch")),
            Kind::Apply => {
                let response = message.responding().with(Token::Icon(RECORD));
                self.send_labelled(response, node, stage.text("meta.settings"));
            }
            _ if via.from == node => {
                self.add(Callout::new(node, stage.count("meta.to-itself", via.api), TONE).outlined())
            }
            _ => {
                let mut effects = self.beat.parts.iter().filter(|other| other.at == part.at);
                let text = match effects.find_map(|effect| effect.partition().and(effect.note())) {
                    Some(Note::BecameLeader { .. }) => stage.count("meta.you-lead", via.api),
                    Some(Note::BecameFollower { leader: Some(leader), .. }) => stage.fill(
                        "meta.you-follow",
                        &[("n", via.api.to_owned()), ("node", leader.number().to_string())],
                    ),
                    _ => via.api.to_owned(),
                };
                self.send_labelled(message.with(Token::Icon(ENVELOPE)), node, text);
            }
        }
    }
}
