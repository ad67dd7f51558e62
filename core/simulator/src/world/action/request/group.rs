//! The text of the requests to a group coordinator.

use super::fields::{Entries, Reader, Writer};
use alloc::string::String;
use kraftscope_protocol::id::Text;
use kraftscope_protocol::wire::{
    ConsumerGroupHeartbeatRequest, GroupMessage, HeartbeatRequest, JoinGroupRequest, LeaveGroupRequest,
    OffsetCommitRequest, OffsetDeleteRequest, OffsetFetchRequest, Subscription, SyncGroupRequest,
    TxnOffsetCommitRequest,
};

/// Returns `None` if `api` is not a group request.
pub(super) fn parse(
    api: &str,
    head: &mut Reader<'_>,
    entries: &mut Entries<'_>,
) -> Result<Option<GroupMessage>, String> {
    Ok(Some(match api {
        "find-coordinator" => GroupMessage::FindCoordinatorRequest(head.value("group")?),
        "join-group" => GroupMessage::JoinGroupRequest(parse_join(head, entries)?),
        "sync-group" => GroupMessage::SyncGroupRequest(SyncGroupRequest {
            group: head.value("group")?,
            member: head.value("member")?,
            generation: head.value("generation")?,
            instance: head.option("instance")?,
            assignments: entries
                .read(|entry| Ok((entry.value("member")?, entry.value("partition list")?)))?,
        }),
        "heartbeat" => GroupMessage::HeartbeatRequest(HeartbeatRequest {
            group: head.value("group")?,
            member: head.value("member")?,
            generation: head.value("generation")?,
            instance: head.option("instance")?,
        }),
        "leave-group" => GroupMessage::LeaveGroupRequest(LeaveGroupRequest {
            group: head.value("group")?,
            member: head.value("member")?,
            instance: head.option("instance")?,
        }),
        "consumer-heartbeat" => GroupMessage::ConsumerGroupHeartbeatRequest(ConsumerGroupHeartbeatRequest {
            group: head.value("group")?,
            member: head.value("member")?,
            epoch: head.value("member epoch")?,
            instance: head.option("instance")?,
            rebalance_timeout: head.option("rebalance")?,
            assignor: head.option("assignor")?,
            topics: head.option("topics")?,
            owned: head.option("owned")?,
        }),
        "offset-commit" => GroupMessage::OffsetCommitRequest(parse_commit(head, entries)?),
        "txn-offset-commit" => GroupMessage::TxnOffsetCommitRequest(TxnOffsetCommitRequest {
            id: head.value("transactional id")?,
            producer: head.value("producer")?,
            commit: parse_commit(head, entries)?,
            same_epoch: head.flag("same-epoch"),
        }),
        "offset-fetch" => GroupMessage::OffsetFetchRequest(OffsetFetchRequest {
            group: head.value("group")?,
            partitions: head.value("partition list")?,
            member: match head.option::<Text>("member")? {
                Some(member) => Some((member, head.option("epoch")?.ok_or("'member' also needs 'epoch=N'")?)),
                None => None,
            },
        }),
        "offset-delete" => GroupMessage::OffsetDeleteRequest(OffsetDeleteRequest {
            group: head.value("group")?,
            partitions: head.value("partition list")?,
        }),
        _ => return Ok(None),
    }))
}

fn parse_join(head: &mut Reader<'_>, entries: &mut Entries<'_>) -> Result<JoinGroupRequest, String> {
    Ok(JoinGroupRequest {
        group: head.value("group")?,
        member: head.value("member")?,
        session_timeout: head.value("session timeout")?,
        rebalance_timeout: head.value("rebalance timeout")?,
        instance: head.option("instance")?,
        requires_known_member: !head.flag("before-v4"),
        protocols: entries.read(|entry| {
            let strategy = entry.value("strategy")?;
            let topics = entry.value("topic list")?;
            let owned = entry.option("owned")?.unwrap_or_default();
            Ok((
                strategy,
                Subscription { topics, owned, generation: entry.option("generation")?.unwrap_or(0) },
            ))
        })?,
    })
}

fn parse_commit(head: &mut Reader<'_>, entries: &mut Entries<'_>) -> Result<OffsetCommitRequest, String> {
    let mut commit = OffsetCommitRequest {
        group: head.value("group")?,
        member: head.value("member")?,
        generation: head.value("generation")?,
        instance: head.option("instance")?,
        ..OffsetCommitRequest::default()
    };
    commit.offsets = entries.read(|entry| {
        let partition = entry.value("partition")?;
        let offset = entry.value("offset")?;
        commit.epochs.extend(entry.option("epoch")?.map(|epoch| (partition, epoch)));
        commit.metadata.extend(entry.option("metadata")?.map(|id| (partition, id)));
        Ok((partition, offset))
    })?;
    Ok(commit)
}

pub(super) fn show(text: &mut Writer<'_>, message: &GroupMessage) {
    match message {
        GroupMessage::FindCoordinatorRequest(group) => {
            text.word("find-coordinator").value(group);
        }
        GroupMessage::JoinGroupRequest(join) => show_join(text, join),
        GroupMessage::SyncGroupRequest(SyncGroupRequest {
            group,
            generation,
            member,
            instance,
            assignments,
        }) => {
            text.word("sync-group").value(group).value(member).value(generation);
            text.option("instance", instance.as_ref());
            for (member, partitions) in assignments {
                text.entry().value(member).value(partitions);
            }
        }
        GroupMessage::HeartbeatRequest(HeartbeatRequest { group, generation, member, instance }) => {
            text.word("heartbeat").value(group).value(member).value(generation);
            text.option("instance", instance.as_ref());
        }
        GroupMessage::LeaveGroupRequest(LeaveGroupRequest { group, member, instance }) => {
            text.word("leave-group").value(group).value(member).option("instance", instance.as_ref());
        }
        GroupMessage::ConsumerGroupHeartbeatRequest(heartbeat) => {
            text.word("consumer-heartbeat").value(&heartbeat.group).value(&heartbeat.member);
            text.value(&heartbeat.epoch).option("instance", heartbeat.instance.as_ref());
            text.option("rebalance", heartbeat.rebalance_timeout.as_ref());
            text.option("assignor", heartbeat.assignor.as_ref());
            text.option("topics", heartbeat.topics.as_ref()).option("owned", heartbeat.owned.as_ref());
        }
        GroupMessage::OffsetCommitRequest(commit) => show_commit(text.word("offset-commit"), commit, false),
        GroupMessage::TxnOffsetCommitRequest(TxnOffsetCommitRequest { commit, id, producer, same_epoch }) => {
            show_commit(text.word("txn-offset-commit").value(id).value(producer), commit, *same_epoch);
        }
        GroupMessage::OffsetFetchRequest(OffsetFetchRequest { group, member, partitions }) => {
            let (member, epoch) = member.unzip();
            text.word("offset-fetch").value(group).value(partitions);
            text.option("member", member.as_ref()).option("epoch", epoch.as_ref());
        }
        GroupMessage::OffsetDeleteRequest(OffsetDeleteRequest { group, partitions }) => {
            text.word("offset-delete").value(group).value(partitions);
        }
        // A response has no handle.
        _ => {}
    }
}

fn show_join(text: &mut Writer<'_>, join: &JoinGroupRequest) {
    text.word("join-group").value(&join.group).value(&join.member);
    text.value(&join.session_timeout).value(&join.rebalance_timeout);
    text.option("instance", join.instance.as_ref()).flag("before-v4", !join.requires_known_member);
    for (strategy, Subscription { topics, owned, generation }) in &join.protocols {
        text.entry()
            .value(strategy)
            .value(topics)
            .option("owned", Some(owned).filter(|value| !value.is_empty()));
        text.option("generation", Some(generation).filter(|value| **value != 0));
    }
}

fn show_commit(text: &mut Writer<'_>, commit: &OffsetCommitRequest, same_epoch: bool) {
    let OffsetCommitRequest { group, generation, member, instance, offsets, epochs, metadata } = commit;
    text.value(group).value(member).value(generation);
    text.option("instance", instance.as_ref()).flag("same-epoch", same_epoch);
    for (partition, offset) in offsets {
        text.entry().value(partition).value(offset).option("epoch", epochs.get(partition));
        text.option("metadata", metadata.get(partition));
    }
}
