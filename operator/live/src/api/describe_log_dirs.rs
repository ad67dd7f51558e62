//! DescribeLogDirs: a broker's log directories, their free space, and their logs with their sizes.
//!
//! It reads the current state and is not recorded in the run.
//! Source: `ReplicaManager.describeLogDirs`, KIP-827.

use super::{Answer, Call, Caller, read, text, write};
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::describe_log_dirs_response::{
    DescribeLogDirsPartition, DescribeLogDirsResult, DescribeLogDirsTopic,
};
use kafka_protocol::messages::{DescribeLogDirsRequest, DescribeLogDirsResponse, TopicName};
use kraftscope_core::replication::ReplicaDisk;
use kraftscope_core::world::words::Names;

/// The path of the first directory. The others add their number.
const PATH: &str = "/tmp/kraft-combined-logs";

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DescribeLogDirsRequest = read(&call)?;
    let results: Vec<DescribeLogDirsResult> = caller.cluster.with(|state| {
        let Some(disk) = state.broker(caller.broker).map(|process| &process.replicas.disk) else {
            return Vec::new();
        };
        let names = state.history.names();
        (0..disk.dirs.len().max(1) as u8).map(|index| describe(disk, index, &names, &request)).collect()
    });
    let logs: usize = results.iter().flat_map(|dir| &dir.topics).map(|topic| topic.partitions.len()).sum();
    write(&DescribeLogDirsResponse::default().with_results(results), call.version, format!("{logs} logs"))
}

/// One directory. Without a `disk-size`, its total and usable bytes are -1, which means unknown.
fn describe(
    disk: &ReplicaDisk,
    index: u8,
    names: &Names,
    request: &DescribeLogDirsRequest,
) -> DescribeLogDirsResult {
    let path = if index == 0 { PATH.to_owned() } else { format!("{PATH}-{}", index + 1) };
    let result = DescribeLogDirsResult::default().with_log_dir(text(&path));
    let dir = disk.dirs.get(usize::from(index)).copied().unwrap_or_default();
    if dir.offline {
        return result.with_error_code(ResponseError::KafkaStorageError.code());
    }
    let is_asked = |name: &str, index: i32| {
        request.topics.as_ref().is_none_or(|topics| {
            topics.iter().any(|topic| topic.topic.as_str() == name && topic.partitions.contains(&index))
        })
    };
    let mut topics: Vec<DescribeLogDirsTopic> = Vec::new();
    for (id, replica) in disk.logs_in(index) {
        let name = names.name(id.topic);
        let number = i32::from(id.partition);
        if !is_asked(&name, number) {
            continue;
        }
        let log = DescribeLogDirsPartition::default()
            .with_partition_index(number)
            .with_partition_size(replica.bytes() as i64);
        match topics.last_mut().filter(|last| last.name.as_str() == name) {
            Some(last) => last.partitions.push(log),
            None => topics.push(
                DescribeLogDirsTopic::default().with_name(TopicName(text(&name))).with_partitions(vec![log]),
            ),
        }
    }
    let bytes = |bytes: Option<u64>| bytes.map_or(-1, |bytes| i64::try_from(bytes).unwrap_or(i64::MAX));
    let usable = dir.size.map(|size| size.saturating_sub(disk.used(index)));
    result.with_topics(topics).with_total_bytes(bytes(dir.size)).with_usable_bytes(bytes(usable))
}
