//! DescribeLogDirs: the logs on a broker's disk and their sizes.
//!
//! It reads the current state and is not recorded in the run.
//! Source: `ReplicaManager.describeLogDirs`.

use super::{Answer, Call, Caller, read, text, write};
use kafka_protocol::messages::describe_log_dirs_response::{
    DescribeLogDirsPartition, DescribeLogDirsResult, DescribeLogDirsTopic,
};
use kafka_protocol::messages::{DescribeLogDirsRequest, DescribeLogDirsResponse, TopicName};
use kraftscope_core::id::TopicPartition;

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DescribeLogDirsRequest = read(&call)?;
    let logs: Vec<(String, TopicPartition, u64)> = caller.cluster.with(|state| {
        let names = state.history.names();
        let disk = state.broker(caller.broker).map(|process| &process.replicas.disk);
        let logs = disk.iter().flat_map(|disk| &disk.replicas);
        logs.map(|(&id, replica)| (names.name(id.topic), id, replica.bytes())).collect()
    });
    let is_asked = |name: &str, index: i32| {
        request.topics.as_ref().is_none_or(|topics| {
            topics.iter().any(|topic| topic.topic.as_str() == name && topic.partitions.contains(&index))
        })
    };
    let mut topics: Vec<DescribeLogDirsTopic> = Vec::new();
    for (name, id, size) in &logs {
        let index = i32::from(id.partition);
        if !is_asked(name, index) {
            continue;
        }
        let log =
            DescribeLogDirsPartition::default().with_partition_index(index).with_partition_size(*size as i64);
        match topics.last_mut().filter(|last| last.name.as_str() == name) {
            Some(last) => last.partitions.push(log),
            None => topics.push(
                DescribeLogDirsTopic::default().with_name(TopicName(text(name))).with_partitions(vec![log]),
            ),
        }
    }
    let directory =
        DescribeLogDirsResult::default().with_log_dir(text("/tmp/kraft-combined-logs")).with_topics(topics);
    let answer = DescribeLogDirsResponse::default().with_results(vec![directory]);
    write(&answer, call.version, format!("{} logs", logs.len()))
}
