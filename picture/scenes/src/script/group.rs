//! The choreography of a consumer group: its members, their partitions and their committed offsets.

use super::writer::Writer;
use super::{Load, Message, Phase, Target, Token};
use crate::picture::Paint;
use crate::picture::place::Place;
use kraftscope_core::beats::{Part, Subject};
use kraftscope_core::explain::partition_of;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::view::member_node;
use kraftscope_core::wire::Api;
use kraftscope_words::caption::distinct;

impl Writer<'_> {
    pub(super) fn group(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        let stage = self.stage;
        let client = |member| member_node(member).unwrap_or(node);
        match note {
            Note::GroupMemberJoined { member, .. } => {
                self.mark(client(member), stage.text("joins"), Paint::Ok);
                self.notify_coordinator(part, client(member), node, Paint::Ok);
            }
            Note::GroupMemberLeft { member, .. } => {
                self.mark(client(member), stage.text("leaves"), Paint::Bad);
                self.notify_coordinator(part, client(member), node, Paint::Bad);
            }
            Note::GroupMemberExpired { member, .. } => {
                self.mark(client(member), stage.text("expelled"), Paint::Bad)
            }
            Note::GenerationBegan { .. } => {
                // Only the Group scene names the coordinator.
                let key = if self.is_group_scene() { "all-joined" } else { "rebalances" };
                self.mark(node, stage.text(key), Paint::Warning);
            }
            Note::PartitionAssigned { partition, .. } => {
                let text = self.summary(node, note, "assigned", stage.words.partition(partition));
                self.mark(node, text, Paint::Consumer);
                self.hand_over(partition, Place::Partition(partition), node.into(), Paint::Consumer);
            }
            Note::PartitionRevoked { partition, .. } => {
                let text = self.summary(node, note, "revoked", stage.words.partition(partition));
                self.mark(node, text, Paint::Bad);
                if !self.has_other_owner(partition, node) {
                    self.hand_over(partition, node.into(), Place::Partition(partition), Paint::Bad);
                }
            }
            Note::OffsetCommitted { partition, offset, .. } => {
                let coordinator = part.via.map_or(node, |via| via.from);
                let commit = Message::new(
                    node,
                    coordinator,
                    Phase::Incoming,
                    Paint::Consumer,
                    Api::OffsetCommit.name(),
                );
                let is_single = self.partitions_with(node, note) == 1;
                let token = if is_single { Token::number(offset.0) } else { Token::Plain };
                self.announce(
                    commit.with(token),
                    self.summary(node, note, "commit-offset", offset.to_string()),
                );
                self.highlight(Target::Place(Place::Partition(partition)), Paint::Consumer);
            }
            _ => return false,
        }
        true
    }

    /// Whether another member already reads a partition that `member` still believed it had.
    fn has_other_owner(&self, partition: TopicPartition, member: NodeId) -> bool {
        let consumers = self.before.consumers.iter();
        let group =
            consumers.clone().find(|consumer| consumer.id == member).and_then(|consumer| consumer.group);
        let others = consumers.filter(|consumer| consumer.id != member && consumer.group == group);
        others.filter_map(|other| other.membership.as_ref()).any(|other| other.owned.contains(&partition))
    }

    const fn is_group_scene(&self) -> bool {
        matches!(self.stage.subject, Subject::Group(_))
    }

    /// The request with which a member joins or leaves, if that is what the coordinator is handling.
    fn notify_coordinator(&mut self, part: &Part, member: NodeId, coordinator: NodeId, tone: Paint) {
        if self.is_group_scene()
            && let Some(via) = part.via.filter(|via| via.from == member)
        {
            self.send(Message::new(member, coordinator, Phase::Incoming, tone, via.api));
        }
    }

    /// Lets a partition travel along its assignment's line.
    fn hand_over(&mut self, partition: TopicPartition, from: Place, to: Place, tone: Paint) {
        if self.is_group_scene() {
            self.highlight(Target::Place(Place::Partition(partition)), tone);
            let arrow = Message::new(from, to, Phase::Incoming, tone, "");
            self.send(arrow.with(Token::Load(Load::Partition(partition))));
        }
    }

    /// The label under `key`, or one that counts the partitions if the member does the same to several.
    fn summary(&self, member: NodeId, note: Note, key: &str, value: String) -> String {
        match self.partitions_with(member, note) {
            1 => self.stage.count(key, value),
            count => self.stage.count(&format!("{key}.several"), count),
        }
    }

    /// The number of partitions for which a member has this kind of note in the beat.
    fn partitions_with(&self, member: NodeId, note: Note) -> usize {
        let alike =
            self.beat.notes().filter(|(node, other)| *node == member && other.row().key == note.row().key);
        distinct(alike.filter_map(|(_, other)| partition_of(&other))).len()
    }
}
