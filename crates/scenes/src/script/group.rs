//! The choreography of a consumer group: its members, their partitions and their committed offsets.

use super::writer::Writer;
use super::{Badge, Message, Phase, Target};
use crate::picture::Paint;
use crate::place::Place;
use kraftscope_core::beats::Part;
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::view::member_node;
use kraftscope_core::wire::Api;

impl Writer<'_> {
    pub(super) fn group(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        let stage = self.stage;
        let client = |member| member_node(member).unwrap_or(node);
        match note {
            Note::GroupMemberJoined { member, .. } => {
                self.mark(client(member), stage.text("joins"), Paint::Ok)
            }
            Note::GroupMemberLeft { member, .. } => {
                self.mark(client(member), stage.text("leaves"), Paint::Bad)
            }
            Note::GroupMemberExpired { member, .. } => {
                self.mark(client(member), stage.text("expelled"), Paint::Bad)
            }
            Note::GenerationBegan { .. } => self.mark(node, stage.text("all-joined"), Paint::Lead),
            Note::PartitionAssigned { partition, .. } => {
                self.highlight(Target::Place(Place::Partition(partition)), Paint::Consumer);
                self.mark(node, stage.count("assigned", stage.words.partition(partition)), Paint::Consumer);
            }
            Note::PartitionRevoked { partition, .. } => {
                self.highlight(Target::Place(Place::Partition(partition)), Paint::Bad);
                self.mark(node, stage.count("revoked", stage.words.partition(partition)), Paint::Bad);
            }
            Note::OffsetCommitted { offset, .. } => {
                let coordinator = part.via.map_or(node, |via| via.from);
                let commit = Message::new(
                    node,
                    coordinator,
                    Phase::Incoming,
                    Paint::Consumer,
                    Api::OffsetCommit.name(),
                );
                self.announce(commit.with(Badge::number(offset.0)), stage.count("commit-offset", offset));
            }
            _ => return false,
        }
        true
    }
}
