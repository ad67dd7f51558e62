//! Reproduces consumer lag, so that groups end the run as far behind as they were in the input.
//!
//! Active consumers are kept busy while the unread records are produced. A group without members commits the log end
//! offset at the point where exactly its lag remains to be produced.

use crate::known::Topic;
use kraftscope_core::sort::Order;
use std::collections::BTreeMap;

/// The maximum lag that is reproduced for a group in one partition, in records.
pub(crate) const MAX_LAG_RECORDS: u64 = 500;
/// The maximum number of partitions in which lag is reproduced.
const MAX_LAGGING: usize = 64;
/// The maximum number of lags that are reproduced, over all groups and partitions. Each can add a second to the run.
const MAX_LAGS: usize = 200;
/// Enough time to join a group, read, and make the first commit.
const WAIT_FOR_FIRST_COMMIT: &str = "run 12s";
/// Must be less than `max.poll.interval.ms`, or the member would leave the group.
const BUSY_DURATION: &str = "240s";

/// The consumer lag to reproduce.
#[derive(Clone, Debug, Default)]
pub(crate) struct Lag {
    /// The lag in records, by partition and group.
    pub(crate) of: BTreeMap<(String, u32), BTreeMap<String, u64>>,
    /// The group of consumer 1, 2 and so on.
    pub(crate) readers: Vec<String>,
}

impl Lag {
    /// Keeps the partitions in which lag can be built up, largest lag first. Returns the partitions in which some lag
    /// was dropped.
    pub(crate) fn limit(&mut self, topics: &BTreeMap<String, Topic>) -> Vec<String> {
        let is_led = |(name, number): &(String, u32)| {
            let topic = topics.get(name).filter(|topic| topic.count > Some(*number));
            topic.is_some_and(|topic| {
                topic.partitions.get(number).is_none_or(|partition| partition.leader.is_some())
            })
        };
        let largest = |lags: &BTreeMap<String, u64>| lags.values().copied().max().unwrap_or(0);
        let mut all: Vec<_> = std::mem::take(&mut self.of).into_iter().collect();
        all.sort_by_cached_key(|(_, lags)| core::cmp::Reverse(largest(lags)));
        let mut dropped = Vec::new();
        let mut remaining = MAX_LAGS;
        for (partition, lags) in all {
            let mut lags = Vec::from_iter(lags);
            lags.order_by(|(_, lag)| core::cmp::Reverse(*lag));
            let fits = is_led(&partition) && self.of.len() < MAX_LAGGING;
            let rest = lags.split_off(if fits { remaining.min(lags.len()) } else { 0 });
            remaining -= lags.len();
            if rest.iter().any(|(_, lag)| *lag > 0) {
                dropped.push(format!("{}-{}", partition.0, partition.1));
            }
            if !lags.is_empty() {
                self.of.insert(partition, lags.into_iter().collect());
            }
        }
        dropped
    }

    /// The scenario lines that make the groups fall behind.
    pub(crate) fn lines(&self) -> Vec<String> {
        let partitions: Vec<_> = self.of.iter().collect();
        let lags =
            |group: &String| partitions.iter().any(|(_, lags)| lags.get(group).is_some_and(|lag| *lag > 0));
        let busy = self.readers.iter().enumerate().filter(|(_, group)| lags(group));
        let mut lines: Vec<String> =
            busy.map(|(at, _)| format!("busy consumer-{} {BUSY_DURATION}", at + 1)).collect();
        if !lines.is_empty() {
            lines.insert(0, WAIT_FOR_FIRST_COMMIT.into());
        }
        for ((topic, number), lags) in &partitions {
            self.fall_behind(&format!("{topic}-{number}"), lags, &mut lines);
        }
        if !lines.is_empty() {
            lines.push("run 1s".into());
        }
        lines
    }

    /// The group that is furthest behind stops first.
    fn fall_behind(&self, partition: &str, lags: &BTreeMap<String, u64>, lines: &mut Vec<String>) {
        let mut lags: Vec<(u64, &String)> =
            lags.iter().map(|(group, lag)| ((*lag).min(MAX_LAG_RECORDS), group)).collect();
        lags.order_by(|(lag, _)| core::cmp::Reverse(*lag));
        let mut left = lags.first().map_or(0, |(lag, _)| *lag);
        for (lag, group) in lags {
            if left > lag {
                lines.push(format!("send producer-1 {partition} a {}\nrun 1s", left - lag));
                left = lag;
            }
            if !self.readers.contains(group) {
                lines.push(format!("reset-offsets {group} {partition} latest"));
            }
        }
        if left > 0 {
            lines.push(format!("send producer-1 {partition} a {left}"));
        }
    }
}
