//! The choreography of who belongs and who leads: sessions, the ISR, partition leaders and consumer groups.

use super::{Flight, INCOMING, OUTGOING, Writer};
use crate::geometry::{Curve, Point};
use crate::parts::{self, CROWN, HEART};
use crate::picture::{Paint, Shape};
use kraftscope_core::beats::{Kind, Part};
use kraftscope_core::id::{NodeId, NodeKind, Offset, TopicPartition};
use kraftscope_core::note::{LeaderChoice, Note};
use kraftscope_core::view::member_node;
use kraftscope_core::wire::Api;
use kraftscope_core::znode::Path;
use kraftscope_tutorials::Sign;

/// A placeholder for whichever ZooKeeper server a scene shows.
pub(super) const ZOOKEEPER: NodeId = NodeId::zookeeper(1);
/// A placeholder for the controller's card, whichever process has that role.
const CONTROLLER: NodeId = NodeId::controller(0);

impl Writer<'_> {
    /// A message that carries an icon.
    fn token(
        &mut self,
        ends: (NodeId, NodeId),
        (icon, tone): (&'static str, Paint),
        key: &str,
        api: &'static str,
    ) -> bool {
        // If the receiver changes its place, it does so first.
        let stays = self.start.route(ends.0, ends.1) == self.end.route(ends.0, ends.1);
        let Some(way) = self.end.route(ends.0, ends.1) else { return false };
        let token =
            Some(Shape::icon(icon, Point::default(), if self.end.grid.is_some() { 0.85 } else { 1.5 }, tone));
        self.fly(Flight {
            way,
            span: if stays { INCOMING } else { OUTGOING },
            token,
            label: self.say(key),
            tone,
            filled: true,
            lost: false,
            ends: Some(ends),
            api,
        });
        true
    }

    /// The active controller, or the placeholder for its card.
    fn controller(&self) -> NodeId {
        let active = self.after.controllers.iter().filter(|it| it.active).max_by_key(|it| it.epoch);
        let broker = parts::controller_broker(self.after).filter(|_| self.end.control.is_none());
        active.map(|it| it.id).or(broker).unwrap_or(CONTROLLER)
    }

    /// Where a leader sends a change of the ISR. Before KIP-497 it writes to ZooKeeper itself.
    fn isr_store(&self) -> NodeId {
        let is_direct = self.after.ensemble.is_some() && !self.after.release.features().alter_isr;
        if is_direct { ZOOKEEPER } else { self.controller() }
    }

    pub(super) fn membership(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        match note {
            Note::BrokerFenced { broker, .. } => self.mark(broker, &self.say("fenced.mark"), Paint::Bad),
            Note::SessionExpired { client, .. } => {
                self.mark(client, &self.say("session-expired"), Paint::Bad);
                for (_, note) in self.beat.notes() {
                    if let Note::WatchFired { client, path: Path::Controller, .. } = note {
                        self.message(
                            (ZOOKEEPER, client),
                            OUTGOING,
                            self.say("watch-fired"),
                            (Paint::Heart, false),
                            "WatchEvent",
                        );
                    }
                }
            }
            Note::BrokerUnfenced { broker } => {
                self.token((broker, node), (HEART, Paint::Heart), "heartbeat", Api::BrokerHeartbeat.name());
                let key = if self.end.grid.is_some() { "cluster.unfenced" } else { "admitted" };
                self.mark(broker, &self.say(key), Paint::Ok);
            }
            Note::BrokerStarted { broker, .. } => self.mark(broker, &self.say("registered"), Paint::Ok),
            Note::BrokerNodeCreated { .. } => {
                if self.end.grid.is_some() {
                    self.message((node, ZOOKEEPER), INCOMING, String::new(), (Paint::Ok, false), "Create");
                }
                self.mark(node, &self.say("registered"), Paint::Ok);
            }
            Note::IsrShrinkProposed { out, .. } => self
                .propose(node, self.end.count("propose.shrink", self.end.stage.words.list(out.as_slice()))),
            Note::IsrExpandProposed { joining, .. } => {
                self.propose(node, self.end.count("propose.expand", self.end.stage.words.node(joining)))
            }
            Note::IsrChanged { partition, .. } | Note::IsrChangeAccepted { partition, .. } => {
                self.isr(partition, note)
            }
            Note::PartitionLeaderless { .. } if self.beat.kind == Kind::Leader => {}
            Note::PartitionLeaderless { partition, .. } => {
                let label = self.end.count("leaderless", self.end.stage.words.partition(partition));
                match self
                    .end
                    .control
                    .filter(|_| self.beat.kind == Kind::Leaderless && self.end.grid.is_none())
                {
                    Some(card) => self.mark_area(card, label, Paint::Bad),
                    None => self.notice(label, Paint::Bad),
                }
            }
            Note::LeaderElected { .. } if self.beat.kind == Kind::Fence => {}
            Note::LeaderElected { partition, leader, .. } if self.is_only_decided() => {
                self.decide(node, (partition, leader))
            }
            Note::LeaderElected { partition, leader, .. } => self.crown((partition, leader), ""),
            Note::BecameLeader { partition, .. } => {
                self.crown((partition, node), part.via.map_or("", |via| via.api))
            }
            Note::BecameFollower { .. } if part.kind == Some(Kind::Resign) => self.step_down(part, node),
            _ => return false,
        }
        true
    }

    /// A leader learns that it has been replaced.
    fn step_down(&mut self, part: &Part, node: NodeId) {
        self.mark(node, &self.say("steps-down"), Paint::Bad);
        let sender = part.via.map(|via| via.from).filter(|_| self.end.grid.is_some());
        if let Some(sender) = sender.filter(|_| self.script.flights.is_empty()) {
            // One message can depose the leader of several partitions.
            self.partition = None;
            self.message((sender, node), INCOMING, self.say("cluster.replaced"), (Paint::Heart, true), "");
        }
    }

    /// Whether the beat has the controller's choice of an in-sync leader, which no broker has learned yet.
    fn is_only_decided(&self) -> bool {
        let is_more = |(_, note)| match note {
            Note::LeaderElected { choice, .. } => {
                !matches!(choice, LeaderChoice::InSync | LeaderChoice::Preferred)
            }
            _ => matches!(note, Note::BecameLeader { .. }),
        };
        self.beat.kind == Kind::Other || !self.beat.notes().any(is_more)
    }

    /// Labels the controller, `node`, with its choice of a leader.
    fn decide(&mut self, node: NodeId, (partition, leader): (TopicPartition, NodeId)) {
        let args = [
            ("node", self.end.stage.words.node(leader)),
            ("partition", self.end.stage.words.partition(partition)),
        ];
        let is_stale = node.kind() == NodeKind::Broker && parts::controller_broker(self.after) != Some(node);
        let label = self.end.tell("decides", &args);
        // A broker decides as the controller, not as a replica.
        self.partition = None;
        match self.end.control.filter(|_| node.kind() == NodeKind::Broker && !is_stale) {
            Some(card) => self.mark_area(card, label, Paint::Lead),
            None => self.mark(node, &label, if is_stale { Paint::Bad } else { Paint::Lead }),
        }
        self.reassigned();
    }

    fn reassigned(&mut self) {
        for (_, note) in self.beat.notes() {
            if let Note::ReassignmentCompleted { replicas, .. } = note {
                self.notice(self.end.count("reassigned", self.end.stage.words.nodes(&replicas)), Paint::Ok);
            }
        }
    }

    /// Labels the leader's replica with the content of a message about its ISR. Returns whether the scene has room there.
    fn label_at_replica(&mut self, leader: NodeId, label: &str) -> bool {
        let row = self.end.grid.as_ref().zip(self.partition);
        let has_room = row.is_some_and(|(grid, partition)| grid.is_open(partition, leader));
        if has_room {
            self.mark(leader, label, Paint::Heart);
            // The message needs no partition's name, because the replica has the label.
            self.partition = None;
        }
        has_room
    }

    fn propose(&mut self, leader: NodeId, label: String) {
        let (store, is_labelled) = (self.isr_store(), self.label_at_replica(leader, &label));
        let text = if is_labelled { self.say("cluster.isr-request") } else { label.clone() };
        let is_sent =
            self.message((leader, store), OUTGOING, text, (Paint::Heart, false), Api::AlterPartition.name());
        if !is_sent && !is_labelled {
            let label = if leader == store { label } else { self.end.count("to-controller", label) };
            self.mark(leader, &label, Paint::Heart);
        }
    }

    fn isr(&mut self, partition: TopicPartition, note: Note) {
        let (old, new) = match note {
            Note::IsrChanged { old, new, .. } => (old, new),
            Note::IsrChangeAccepted { isr, .. } => (
                self.before
                    .partitions
                    .iter()
                    .find(|row| row.partition == partition)
                    .map_or(isr, |row| row.isr),
                isr,
            ),
            _ => return,
        };
        self.reassigned();
        if let Some(leader) =
            self.row(partition).and_then(|row| row.leader).filter(|_| self.beat.kind == Kind::Isr)
        {
            let label = self.end.count("isr-agreed", self.end.stage.words.nodes(&new.sorted()));
            let label =
                if self.label_at_replica(leader, &label) { self.say("cluster.isr-approved") } else { label };
            // A close-up on a phone, or one whose leader changes its place, has room for the label only afterwards.
            let stays = self.start.own(leader) == self.end.own(leader) && !self.end.narrow;
            let span = if stays || self.end.grid.is_some() { INCOMING } else { OUTGOING };
            self.message(
                (self.isr_store(), leader),
                span,
                label,
                (Paint::Heart, true),
                Api::AlterPartition.name(),
            );
        }
        self.partition = Some(partition);
        if old.sorted() == new.sorted() {
            let label = self.end.count("isr-is", self.end.stage.words.nodes(&new.sorted()));
            return self.notice(label, Paint::Ok);
        }
        old.iter()
            .filter(|node| !new.contains(*node))
            .for_each(|node| self.mark(node, &self.say("left-isr"), Paint::Bad));
        new.iter()
            .filter(|node| !old.contains(*node))
            .for_each(|node| self.mark(node, &self.say("joined-isr"), Paint::Ok));
    }

    fn crown(&mut self, (partition, leader): (TopicPartition, NodeId), api: &'static str) {
        let is_unclean = |(_, note): (NodeId, Note)| {
            matches!(
                note,
                Note::LeaderElected { choice: LeaderChoice::Unclean | LeaderChoice::LastKnown, .. }
            )
        };
        // An old controller that has not noticed its successor sends the order itself.
        let stale = parts::stale_controller(self.after).map(|it| it.id);
        let sender = stale.filter(|stale| {
            self.beat.parts.iter().any(|part| part.via.is_some_and(|via| via.from == *stale))
        });
        match sender {
            Some(stale) => {
                self.tell((stale, leader), INCOMING, self.say("stale-order"), (Paint::Bad, true), api)
            }
            None => drop(self.token((self.controller(), leader), (CROWN, Paint::Lead), "you-lead", api)),
        }
        self.reassigned();
        let (key, tone) = if self.beat.notes().any(is_unclean) {
            ("new-leader.unclean", Paint::Bad)
        } else {
            ("new-leader", Paint::Lead)
        };
        let label = match self.end.lanes.is_empty() {
            _ if self.end.stage.hidden.contains(&Sign::Brokers) => self.say("partition-ready"),
            true => self.say(key),
            false => self.end.tell("named", &[("node", self.end.name(leader)), ("label", self.say(key))]),
        };
        self.mark_partition(partition, leader, &label, tone);
        if tone == Paint::Bad {
            self.forfeit(partition, leader);
        }
    }

    /// Marks the committed records that a new leader lacks, in the longest log.
    fn forfeit(&mut self, partition: TopicPartition, leader: NodeId) {
        let copies = self.row(partition).map_or(&[][..], |row| &row.copies);
        let own = copies.iter().find(|copy| copy.broker == leader);
        let Some((own, longest)) = own.zip(copies.iter().max_by_key(|copy| copy.log.end)) else { return };
        let last = longest.log.cells.iter().rfind(|cell| cell.committed || cell.ever_committed);
        if let Some(last) = last.filter(|cell| cell.offset >= own.log.end) {
            let range = (own.log.end, last.offset.next());
            self.mark_records((partition, longest.broker), range, self.say("forfeited"), Paint::Bad, false);
        }
    }

    pub(super) fn group(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        let (member, key, tone) = match note {
            Note::GroupMemberJoined { member, .. } => (member_node(member), "joins", Paint::Ok),
            Note::GroupMemberLeft { member, .. } => (member_node(member), "leaves", Paint::Bad),
            Note::GroupMemberExpired { member, .. } => (member_node(member), "expelled", Paint::Bad),
            Note::GenerationBegan { .. } => (Some(node), "all-joined", Paint::Lead),
            Note::PartitionRevoked { partition, .. } | Note::PartitionAssigned { partition, .. } => {
                self.hand_over(partition, node, matches!(note, Note::PartitionAssigned { .. }));
                return true;
            }
            // The arrows of a revocation take the same way, and the offset is seen to move.
            Note::OffsetCommitted { .. }
                if self
                    .beat
                    .notes()
                    .any(|it| matches!(it, (by, Note::PartitionRevoked { .. }) if by == node)) =>
            {
                return true;
            }
            Note::OffsetCommitted { partition, offset, .. } => {
                let broker = part.via.map_or(node, |via| via.from);
                let last = self
                    .start
                    .slot(partition, broker, Offset(offset.0.saturating_sub(1)))
                    .map(|slot| slot.area.at(1.0, 1.0));
                if let Some((anchor, to)) = self.start.own(node).zip(last) {
                    let (way, label) = (
                        Curve::bent(anchor.area.at(0.0, 0.7), to, 0.0, 30.0),
                        self.end.count("commit-offset", offset),
                    );
                    self.fly(Flight {
                        way,
                        span: INCOMING,
                        token: None,
                        label,
                        tone: Paint::Consumer,
                        filled: true,
                        lost: false,
                        ends: None,
                        api: Api::OffsetCommit.name(),
                    });
                } else {
                    self.mark(node, &self.end.count("commit-offset", offset), Paint::Consumer);
                }
                return true;
            }
            _ => return false,
        };
        self.mark(member.unwrap_or(node), &self.say(key), tone);
        true
    }

    /// The name of a partition travels to its new owner, or back from its old one.
    fn hand_over(&mut self, partition: TopicPartition, member: NodeId, is_assigned: bool) {
        let (key, tone) = if is_assigned { ("assigned", Paint::Consumer) } else { ("revoked", Paint::Bad) };
        let label = self.end.count(key, self.end.stage.words.partition(partition));
        let slot =
            self.start.slots.iter().rfind(|slot| slot.partition == partition && self.start.grid.is_none());
        match slot.zip(self.start.own(member)).filter(|_| member.kind() == NodeKind::Consumer) {
            Some((slot, anchor)) => {
                let way = Curve::level(slot.area.at(1.0, 0.5).by(8.0, 0.0), anchor.area.at(0.0, 0.5));
                let way = if is_assigned { way } else { way.reversed() };
                self.fly(Flight {
                    way,
                    span: INCOMING,
                    token: None,
                    label,
                    tone,
                    filled: true,
                    lost: false,
                    ends: None,
                    api: "",
                });
            }
            None => self.mark(member, &label, parts::tone(member)),
        }
    }
}
