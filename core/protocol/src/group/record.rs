//! The records that a coordinator writes to `__consumer_offsets`, stored in an ordinary log.
//!
//! Each record holds one small fact. Its key is `GROUP:KIND` plus a member or partition, and its value is a number.
//! Related facts form one batch, which replication never splits. The keys are designed to be human-readable:
//!
//! | key | value | meaning |
//! |---|---|---|
//! | `g:o1.0` | offset | the committed offset of partition 0 of topic 1 |
//! | `g:E1.0` | epoch | the leader epoch committed with it, if any |
//! | `g:M1.0` | id | the metadata committed with it, if any |
//! | `g:O1.0` | reason | a tombstone: the offset expired (0) or an administrator deleted it (1) |
//! | `g:g` | generation | classic: the group; resets its earlier state |
//! | `g:l1-7` | protocol | classic: the leader and its assignment strategy |
//! | `g:e`, `g:t` | epoch | KIP-848: the group epoch and the target assignment epoch |
//! | `g:m1-7` | epoch | a member; resets its earlier state |
//! | `g:q1-7` | epoch | the member's previous epoch |
//! | `g:w1-7` | state | it must revoke partitions or is waiting for others; 3: it has left temporarily |
//! | `g:i1-7=shop` | | the `group.instance.id` of a static member |
//! | `g:p1-7` | assignor | KIP-848: its preferred server-side assignor |
//! | `g:s1-7` | topic | a subscribed topic |
//! | `g:a1-7`, `g:r1-7` | partition | an assigned partition; a partition to revoke |
//! | `g:y1-7`, `g:T1-7` | partition | the start of its target; a partition in its target |
//! | `g:x1-7` | | the member was removed |
//! | `g:d` | | the group was deleted |
//!
//! Source: `GroupCoordinatorRecordSerde`, `GroupCoordinatorRecordHelpers`; one Kafka record maps to several here.
//!
//! A client-chosen id is prefixed with `+`: `g:m+3XkaQ`.
//!
//! The cleaner removes only superseded offset commits ([`crate::replication::cleaner`]).
//!
//! Left out: topics by id.

use crate::id::{NodeId, Offset, TEXT_CAPACITY, Text, TopicId, TopicPartition};
use crate::record::Record;
use crate::wire::{CommittedEpochs, CommittedMetadata};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use serde::Serialize;

/// The type and subject of a fact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[allow(missing_docs, reason = "documented in the table above")]
pub enum Kind {
    Offset(TopicPartition),
    Expired(TopicPartition),
    Generation,
    Leader(Text),
    Epoch,
    TargetEpoch,
    Member(Text),
    Previous(Text),
    State(Text),
    Assignor(Text),
    Subscribed(Text),
    Assigned(Text),
    Revoking(Text),
    TargetOf(Text),
    Target(Text),
    Gone(Text),
    Deleted,
    OffsetEpoch(TopicPartition),
    /// A member id and an instance id, combined by `joined`.
    Instance(Text),
    OffsetMetadata(TopicPartition),
}

impl Kind {
    /// The partition, if the fact is about a committed offset.
    pub(super) const fn offset_partition(self) -> Option<TopicPartition> {
        match self {
            Kind::Offset(at) | Kind::Expired(at) | Kind::OffsetEpoch(at) | Kind::OffsetMetadata(at) => {
                Some(at)
            }
            _ => None,
        }
    }
}

/// The content of one record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct GroupRecord {
    /// The type and subject.
    pub kind: Kind,
    /// An offset, epoch, topic or partition, depending on `kind`.
    pub value: u32,
}

impl GroupRecord {
    /// Creates a fact with this kind and value.
    pub const fn new(kind: Kind, value: u32) -> GroupRecord {
        GroupRecord { kind, value }
    }

    /// A fact about a partition.
    pub(crate) const fn of(kind: Kind, at: TopicPartition) -> GroupRecord {
        GroupRecord { kind, value: pack(at) }
    }

    /// A committed offset.
    pub(crate) fn offset(at: TopicPartition, offset: Offset) -> GroupRecord {
        GroupRecord { kind: Kind::Offset(at), value: u32::try_from(offset.0).unwrap_or(u32::MAX) }
    }

    /// A committed offset, followed by its leader epoch and metadata if the maps have them.
    pub(super) fn commit(
        (at, offset): (TopicPartition, Offset),
        epochs: &CommittedEpochs,
        metadata: &CommittedMetadata,
    ) -> Vec<GroupRecord> {
        let epoch = epochs.get(&at).map(|epoch| GroupRecord::new(Kind::OffsetEpoch(at), epoch.0));
        let metadata = metadata.get(&at).map(|id| GroupRecord::new(Kind::OffsetMetadata(at), id.0));
        [GroupRecord::offset(at, offset)].into_iter().chain(epoch).chain(metadata).collect()
    }

    /// The tombstone of an offset that an administrator deleted.
    pub(super) const fn deleted_offset(at: TopicPartition) -> GroupRecord {
        GroupRecord::new(Kind::Expired(at), 1)
    }

    /// The partition encoded in the value.
    pub(crate) const fn partition(self) -> TopicPartition {
        TopicPartition { topic: TopicId((self.value >> 16) as u16), partition: self.value as u16 }
    }

    /// Encodes the fact as a record from this coordinator for this group.
    pub(crate) fn encode(self, group: Text, coordinator: NodeId) -> Record {
        let (letter, member) = match self.kind {
            Kind::Offset(at) | Kind::Expired(at) | Kind::OffsetEpoch(at) | Kind::OffsetMetadata(at) => {
                let letter = match self.kind {
                    Kind::Offset(_) => 'o',
                    Kind::Expired(_) => 'O',
                    Kind::OffsetMetadata(_) => 'M',
                    _ => 'E',
                };
                let key = format!("{group}:{letter}{}.{}", at.topic.0, at.partition);
                return Record::new(short(&key), coordinator, self.value);
            }
            Kind::Generation => ('g', None),
            Kind::Epoch => ('e', None),
            Kind::TargetEpoch => ('t', None),
            Kind::Leader(member) => ('l', Some(member)),
            Kind::Member(member) => ('m', Some(member)),
            Kind::Previous(member) => ('q', Some(member)),
            Kind::State(member) => ('w', Some(member)),
            Kind::Assignor(member) => ('p', Some(member)),
            Kind::Subscribed(member) => ('s', Some(member)),
            Kind::Assigned(member) => ('a', Some(member)),
            Kind::Revoking(member) => ('r', Some(member)),
            Kind::TargetOf(member) => ('y', Some(member)),
            Kind::Target(member) => ('T', Some(member)),
            Kind::Gone(member) => ('x', Some(member)),
            Kind::Deleted => ('d', None),
            Kind::Instance(both) => {
                return Record::new(short(&format!("{group}:i{both}")), coordinator, self.value);
            }
        };
        let member = member.map_or(String::new(), write_member);
        Record::new(short(&format!("{group}:{letter}{member}")), coordinator, self.value)
    }

    /// Decodes the group and the fact; `None` if this is not a coordinator record.
    pub fn decode(record: &Record) -> Option<(Text, GroupRecord)> {
        let (group, rest) = record.key.as_str().rsplit_once(':')?;
        let mut letters = rest.chars();
        let letter = letters.next()?;
        let rest = letters.as_str();
        let member = read_member(rest);
        let kind = match letter {
            'o' | 'O' | 'E' | 'M' => {
                let (topic, partition) = rest.split_once('.')?;
                let topic = TopicId(topic.parse().ok()?);
                let at = TopicPartition { topic, partition: partition.parse().ok()? };
                match letter {
                    'o' => Kind::Offset(at),
                    'O' => Kind::Expired(at),
                    'M' => Kind::OffsetMetadata(at),
                    _ => Kind::OffsetEpoch(at),
                }
            }
            'g' => Kind::Generation,
            'e' => Kind::Epoch,
            't' => Kind::TargetEpoch,
            'l' => Kind::Leader(member),
            'm' => Kind::Member(member),
            'q' => Kind::Previous(member),
            'w' => Kind::State(member),
            'p' => Kind::Assignor(member),
            's' => Kind::Subscribed(member),
            'a' => Kind::Assigned(member),
            'r' => Kind::Revoking(member),
            'y' => Kind::TargetOf(member),
            'T' => Kind::Target(member),
            'x' => Kind::Gone(member),
            'd' => Kind::Deleted,
            'i' => Kind::Instance(short(rest)),
            _ => return None,
        };
        Some((Text::new(group)?, GroupRecord { kind, value: record.value }))
    }
}

/// The prefix of every member id, omitted from keys.
const MEMBER: &str = "consumer-";

/// Encodes a member id for use in a key.
fn write_member(id: Text) -> String {
    match id.as_str().strip_prefix(MEMBER) {
        Some(rest) if rest.starts_with(|first: char| first.is_ascii_digit()) => String::from(rest),
        _ => format!("+{}", escape(id.as_str())),
    }
}

fn read_member(text: &str) -> Text {
    match text.strip_prefix('+') {
        Some(id) => short(&unescape(id)),
        None => short(&format!("{MEMBER}{text}")),
    }
}

/// Escapes the key separators `:` and `=`.
fn escape(id: &str) -> String {
    id.replace('%', "%25").replace(':', "%3A").replace('=', "%3D")
}

fn unescape(id: &str) -> String {
    id.replace("%3A", ":").replace("%3D", "=").replace("%25", "%")
}

/// Combines a member id and an instance id into one string.
pub(crate) fn joined(member: Text, instance: Text) -> Text {
    short(&format!("{}={}", write_member(member), escape(instance.as_str())))
}

/// Splits a string produced by [`joined`].
pub(crate) fn parted(both: Text) -> Option<(Text, Text)> {
    let (member, instance) = both.as_str().split_once('=')?;
    Some((read_member(member), Text::new(&unescape(instance))?))
}

/// Whether the keys for this member fit into a [`Text`].
pub fn has_room(group: Text, member: Text, instance: Option<Text>) -> bool {
    // A member without an id gets a generated one.
    let member = if member.is_empty() { 20 } else { write_member(member).len() };
    let instance = instance.map_or(0, |instance| escape(instance.as_str()).len() + 1);
    group.as_str().len() + ":i".len() + member + instance <= TEXT_CAPACITY as usize
}

/// Builds a member id. Kafka appends a random UUID to the client id; the simulator appends a number.
pub(crate) fn member_id(consumer: NodeId, number: u32) -> Text {
    short(&format!("{MEMBER}{}-{}", consumer.number(), number % 100_000))
}

/// The random number in an id from [`member_id`].
pub(super) fn random_part(member: Text) -> Option<u32> {
    member.as_str().strip_prefix(MEMBER)?.split_once('-')?.1.parse().ok()
}

/// Whether this member id was issued to this consumer.
pub(super) fn is_member_id_of(member: Text, consumer: NodeId) -> bool {
    member.as_str().starts_with(&format!("{MEMBER}{}-", consumer.number()))
}

/// A `Text` is large enough for the longest name plus the rest of the key.
fn short(text: &str) -> Text {
    Text::new(text).expect("a group name has at most 249 characters")
}

const fn pack(at: TopicPartition) -> u32 {
    (at.topic.0 as u32) << 16 | at.partition as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    fn round(kind: Kind, value: u32) -> Option<(Text, GroupRecord)> {
        let group = Text::new("ten-lettrs").expect("short");
        GroupRecord::decode(&GroupRecord { kind, value }.encode(group, NodeId::broker(1)))
    }

    #[test]
    fn the_longest_group_name_leaves_room_for_a_member_id() {
        let group = Text::new(&"g".repeat(crate::id::LONGEST_NAME as usize)).expect("a name");
        let member = member_id(NodeId::consumer(4999), 99_999);
        let record = GroupRecord::new(Kind::Target(member), 3).encode(group, NodeId::broker(1));
        assert_eq!(GroupRecord::decode(&record), Some((group, GroupRecord::new(Kind::Target(member), 3))));
    }

    /// Source: GroupCoordinatorRecordSerdeTest.testDeserialize.
    #[test]
    fn a_group_record_round_trips() {
        let group = Text::new("ten-lettrs");
        let member = member_id(NodeId::consumer(12), 98_765);
        let at = TopicPartition { topic: TopicId(19), partition: 199 };
        let assigned = GroupRecord::of(Kind::Assigned(member), at);
        assert_eq!(group.zip(Some(assigned)), round(assigned.kind, assigned.value));
        assert_eq!(assigned.partition(), at);
        let offset = GroupRecord::offset(at, Offset(5));
        assert_eq!(group.zip(Some(offset)), round(offset.kind, 5));
        assert_eq!(group.zip(Some(GroupRecord::new(Kind::Expired(at), 0))), round(Kind::Expired(at), 0));
        assert_eq!(
            group.zip(Some(GroupRecord::new(Kind::OffsetEpoch(at), 4))),
            round(Kind::OffsetEpoch(at), 4)
        );
        assert_eq!(group.zip(Some(GroupRecord::new(Kind::Generation, 3))), round(Kind::Generation, 3));
        assert_eq!(group.zip(Some(GroupRecord::new(Kind::Deleted, 0))), round(Kind::Deleted, 0));
    }

    /// Source: GroupCoordinatorRecordHelpersTest.testNewConsumerGroupMemberSubscriptionRecord: clients may choose
    /// arbitrary member and instance ids.
    #[test]
    fn client_chosen_ids_round_trip() {
        let text = |text: &str| Text::new(text).expect("the text is within the length limit");
        for id in ["3XkaQ-_8TvKq0example7A", "consumer-shop", "host:9092=1", "100%3A", "-"] {
            let kind = Kind::Assigned(text(id));
            assert_eq!(round(kind, 9).map(|(_, fact)| fact), Some(GroupRecord::new(kind, 9)));
            let both = joined(text(id), text("shop:1"));
            assert_eq!(parted(both), Some((text(id), text("shop:1"))));
            let kind = Kind::Instance(both);
            assert_eq!(round(kind, 0).map(|(_, fact)| fact), Some(GroupRecord::new(kind, 0)));
        }
        let long = text(&"g".repeat(249));
        assert!(has_room(long, text("3XkaQ-_8TvKq0example7A"), None) && has_room(long, Text::EMPTY, None));
        assert!(!has_room(long, Text::EMPTY, Some(text("shop-number-1"))));
    }

    #[test]
    fn an_ordinary_record_does_not_decode_as_a_group_record() {
        let record = |key| Record::new(Text::new(key).expect("short"), NodeId::producer(1), 1);
        assert_eq!(GroupRecord::decode(&record("")), None);
        assert_eq!(GroupRecord::decode(&record("user:42")), None);
    }
}
