//! The choreography of who belongs and who leads: sessions, the ISR, the ELR and partition leaders.

use super::writer::{Writer, copy, row};
use super::{Message, Phase, Token};
use crate::picture::Paint;
use crate::picture::icons::{CROWN, HEART};
use crate::picture::place::{Place, Replica};
use crate::state::servers;
use kraftscope_core::beats::{Kind, Part, Subject};
use kraftscope_core::id::{NodeId, NodeKind, NodeList, TopicPartition};
use kraftscope_core::note::{LeaderChoice, Note};
use kraftscope_core::wire::Api;
use kraftscope_core::znode::Path;
use kraftscope_words::Sign;

const ALTER_PARTITION: &str = Api::AlterPartition.name();

/// The sender of the message that caused a fact, if it is a part of the control plane.
fn control_sender(part: &Part) -> Option<Place> {
    let sender = part.via?.from;
    match sender.kind() {
        NodeKind::ZooKeeper => Some(Place::ZooKeeper),
        NodeKind::Controller | NodeKind::Broker => Some(Place::controller(sender)),
        NodeKind::Producer | NodeKind::Consumer => None,
    }
}

impl Writer<'_> {
    pub(super) fn membership(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        let stage = self.stage;
        match note {
            Note::BrokerFenced { broker, .. } | Note::BrokerRegistered { broker, .. }
                if stage.is_raft_group() =>
            {
                self.mark(broker, stage.text("session-expired"), Paint::Warning);
            }
            Note::BrokerFenced { broker, .. } => {
                // Without sessions in the picture, a lesson may not have introduced the word.
                let key = if self.hides(Sign::Sessions) {
                    "fenced.plain"
                } else if self.is_fenced_out_of_isr(broker) {
                    "fenced.left-isr"
                } else {
                    "fenced.mark"
                };
                self.mark(broker, stage.text(key), Paint::Bad);
            }
            Note::SessionExpired { client, .. } => self.expire_session(client),
            Note::BrokerUnfenced { broker } => {
                let heartbeat =
                    Message::new(broker, node, Phase::Incoming, Paint::Heart, Api::BrokerHeartbeat.name());
                self.send(heartbeat.with(Token::Icon(HEART)));
                self.mark(broker, stage.text("unfenced"), Paint::Ok);
            }
            Note::BrokerStarted { broker, .. } => self.mark(broker, stage.text("registered"), Paint::Ok),
            Note::BrokerNodeCreated { .. } => {
                self.send(Message::new(node, Place::ZooKeeper, Phase::Incoming, Paint::Ok, "Create"));
                self.mark(node, stage.text("registered"), Paint::Ok);
            }
            Note::IsrShrinkProposed { out, .. } => {
                self.propose(node, stage.count("propose.shrink", stage.words.nodes(&out)));
            }
            Note::IsrExpandProposed { joining, .. } => {
                self.propose(node, stage.count("propose.expand", joining.number()))
            }
            Note::IsrChanged { partition, old, new, .. } => {
                self.change_isr(partition, old, new, Some(Place::controller(node)))
            }
            Note::IsrChangeAccepted { partition, isr, .. } => {
                let old = row(self.before, partition).map_or(isr, |row| row.isr);
                self.change_isr(partition, old, isr, control_sender(part));
            }
            Note::ElrChanged { old, new, isr, .. } => self.change_elr(old, new, isr),
            Note::PartitionLeaderless { .. } if self.beat.kind == Kind::Leader => {}
            Note::PartitionLeaderless { partition, .. } => {
                self.mark(Place::Partition(partition), stage.text("no-leader"), Paint::Bad);
            }
            Note::LeaderElected { .. } if self.beat.kind == Kind::Fence => {}
            Note::LeaderElected { partition, leader, .. } if self.is_only_decided() => {
                self.decide(node, Replica { partition, broker: leader });
            }
            Note::LeaderElected { partition, leader, .. } => {
                self.crown(Replica { partition, broker: leader }, Some(Place::controller(node)), "");
            }
            Note::BecameLeader { partition, .. } => {
                self.crown(
                    Replica { partition, broker: node },
                    control_sender(part),
                    part.via.map_or("", |via| via.api),
                );
            }
            Note::BecameFollower { leader, .. } if part.kind == Some(Kind::Resign) => {
                self.mark(self.place(node), stage.text("steps-down"), Paint::Bad);
                if let Some((sender, leader)) = control_sender(part).zip(leader) {
                    let news = stage.count("leads-now", stage.words.node(leader));
                    self.order(Message::new(sender, node, Phase::Incoming, Paint::Heart, ""), news);
                }
            }
            _ => return false,
        }
        true
    }

    /// A message from the control plane, in a scene that has one.
    fn order(&mut self, message: Message, text: String) {
        if self.has_control_plane() {
            self.announce(message, text);
        }
    }

    /// Whether the Partition scene shows a broker being fenced and so leaving the ISR. Its lane has one label for both.
    fn is_fenced_out_of_isr(&self, node: NodeId) -> bool {
        let mut notes = self.beat.parts.iter().filter(|part| part.kind.is_some()).filter_map(Part::note);
        let is_fenced =
            notes.clone().any(|note| matches!(note, Note::BrokerFenced { broker, .. } if broker == node));
        let leaves = |note| match note {
            Note::IsrChanged { old, new, .. } => old.contains(node) && !new.contains(node),
            _ => false,
        };
        matches!(self.stage.subject, Subject::Partition(_)) && is_fenced && notes.any(leaves)
    }

    fn expire_session(&mut self, client: NodeId) {
        self.mark(client, self.stage.text("session-expired"), Paint::Bad);
        for (_, note) in self.beat.notes() {
            if let Note::WatchFired { client, path: Path::Controller, .. } = note {
                let event =
                    Message::new(Place::ZooKeeper, client, Phase::Outgoing, Paint::Heart, "WatchEvent");
                self.order(event, self.stage.text("watch-fired"));
            }
        }
    }

    /// Where a leader sends a change of the ISR. Before KIP-497 it writes to ZooKeeper itself.
    fn isr_store(&self) -> Place {
        if self.after.ensemble.is_some() && !self.after.release.features().alter_isr {
            return Place::ZooKeeper;
        }
        let active = self.after.controllers.iter().filter(|node| node.active).max_by_key(|node| node.epoch);
        let controller = active.map(|node| node.id).or_else(|| servers::controller_broker(self.after));
        controller.map_or(Place::Controllers, Place::controller)
    }

    fn propose(&mut self, leader: NodeId, text: String) {
        self.ask(
            Message::new(
                self.place(leader),
                self.isr_store(),
                Phase::Outgoing,
                Paint::Heart,
                ALTER_PARTITION,
            ),
            text,
        );
    }

    fn change_isr(&mut self, partition: TopicPartition, old: NodeList, new: NodeList, sender: Option<Place>) {
        let stage = self.stage;
        for broker in old.iter().filter(|broker| !new.contains(*broker)) {
            if row(self.after, partition).is_some_and(|row| !row.replicas.contains(broker)) {
                self.mark(self.place(broker), stage.text("replica-removed"), Paint::Bad);
            } else if !self.is_fenced_out_of_isr(broker) {
                self.mark(self.place(broker), stage.text("left-isr"), Paint::Bad);
            }
        }
        for broker in new.iter().filter(|broker| !old.contains(*broker)) {
            if self.beat.kind == Kind::Fence && self.is_unclean(partition) {
                self.mark(self.place(broker), stage.text("elected.unclean"), Paint::Bad);
            } else {
                self.mark(self.place(broker), stage.text("joined-isr"), Paint::Ok);
            }
        }
        let members = stage.words.nodes(&new.sorted());
        let leader = row(self.after, partition).and_then(|row| row.leader);
        match sender.zip(leader) {
            Some((sender, leader)) if self.beat.kind == Kind::Isr && self.has_control_plane() => {
                let answer =
                    Message::new(sender, self.place(leader), Phase::Incoming, Paint::Heart, ALTER_PARTITION);
                self.announce(answer.responding(), stage.count("isr-agreed", members));
            }
            _ if old.sorted() == new.sorted() => {
                self.label(Place::Partition(partition), stage.count("isr-is", members), Paint::Ok);
            }
            _ => {}
        }
        self.complete_reassignment(partition);
    }

    fn change_elr(&mut self, old: NodeList, new: NodeList, isr: NodeList) {
        for broker in old.iter().filter(|broker| !new.contains(*broker) && !isr.contains(*broker)) {
            self.mark(self.place(broker), self.stage.text("left-elr"), Paint::Bad);
        }
        for broker in new.iter().filter(|broker| !old.contains(*broker)) {
            self.mark(self.place(broker), self.stage.text("joined-elr"), Paint::Lead);
        }
    }

    fn complete_reassignment(&mut self, partition: TopicPartition) {
        for (_, note) in self.beat.notes() {
            if let Note::ReassignmentCompleted { partition: moved, replicas, .. } = note
                && moved == partition
            {
                // A row of the Cluster scene has no space for the list.
                let key = if self.stage.subject == Subject::Cluster {
                    "note.ReassignmentCompleted"
                } else {
                    "reassigned"
                };
                let text = self.stage.count(key, self.stage.words.nodes(&replicas));
                self.label(Place::Partition(partition), text, Paint::Ok);
            }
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

    /// Whether this is a broker that acts as the controller although it has a successor.
    fn is_stale(&self, controller: Place) -> bool {
        let current = servers::controller_broker(self.after);
        match controller {
            Place::ControllerRole(broker) => current.is_some_and(|current| current != broker),
            _ => false,
        }
    }

    /// Labels the controller with its choice of a leader.
    fn decide(&mut self, controller: NodeId, leader: Replica) {
        let controller = Place::controller(controller);
        let tone = if self.is_stale(controller) { Paint::Bad } else { Paint::Lead };
        self.mark(controller, self.stage.count("elects", self.stage.words.node(leader.broker)), tone);
        // That label counts the other leaders without naming them, and the Quorum scene has no partitions.
        let elects_another =
            |(_, note)| matches!(note, Note::LeaderElected { leader: other, .. } if other != leader.broker);
        if self.stage.subject == Subject::Quorum && self.beat.notes().any(elects_another) {
            self.label(leader.broker, self.stage.text("new-leader"), tone);
        }
        self.complete_reassignment(leader.partition);
    }

    /// Whether the beat elects a leader from outside this partition's ISR.
    fn is_unclean(&self, partition: TopicPartition) -> bool {
        self.beat.notes().any(|(_, note)| match note {
            Note::LeaderElected { partition: own, choice, .. } => {
                own == partition && matches!(choice, LeaderChoice::Unclean | LeaderChoice::LastKnown)
            }
            _ => false,
        })
    }

    fn crown(&mut self, leader: Replica, sender: Option<Place>, api: &'static str) {
        let stage = self.stage;
        if self.hides(Sign::Brokers) {
            self.mark(leader, stage.text("partition-ready"), Paint::Lead);
        } else if self.is_unclean(leader.partition) {
            self.mark(leader, stage.text("new-leader.unclean"), Paint::Bad);
            self.forfeit(leader);
        } else {
            self.mark(leader, stage.text("new-leader"), Paint::Lead);
        }
        if let Some(sender) = sender {
            let tone = if self.is_stale(sender) { Paint::Bad } else { Paint::Lead };
            let order = Message::new(sender, leader, Phase::Incoming, tone, api).with(Token::Icon(CROWN));
            self.order(order, stage.count("elects", stage.words.node(leader.broker)));
        }
        self.complete_reassignment(leader.partition);
    }

    /// Marks the committed records that a new leader lacks, in the longest log.
    fn forfeit(&mut self, leader: Replica) {
        let Some(own) = copy(self.after, leader) else { return };
        let copies = row(self.after, leader.partition).into_iter().flat_map(|row| &row.copies);
        let longest = copies.max_by_key(|copy| copy.log.end).unwrap_or(own);
        let last = longest.log.cells.iter().rfind(|cell| cell.committed || cell.ever_committed);
        if let Some(last) = last.filter(|cell| cell.offset >= own.log.end) {
            let records =
                Replica { broker: longest.broker, ..leader }.records(own.log.end, last.offset.next());
            self.mark_records(records, self.stage.text("forfeited"), Paint::Bad);
        }
    }
}
