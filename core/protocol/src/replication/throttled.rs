//! The partitions to which a broker's replication throttle applies.
//!
//! Kafka stores them in the topic configs `leader.replication.throttled.replicas` and
//! `follower.replication.throttled.replicas`, from which each broker picks its own partitions. Here they are set on the
//! broker directly.
//! Source: `ReplicationQuotaManager.markThrottled` and `isThrottled`, `TopicConfigHandler.parseThrottledPartitions`.

use crate::id::Text;
use serde::Serialize;

/// A list such as `orders:0,2,archive:*`, in which a number without a topic belongs to the previous topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ThrottledPartitions(Text);

impl ThrottledPartitions {
    /// The keys that set the list of one broker, as a leader and as a follower.
    pub const KEYS: [&str; 2] =
        ["leader.replication.throttled.partitions", "follower.replication.throttled.partitions"];
    /// The text of the empty list.
    pub const NONE: &str = "none";

    /// Parses a list; `None` if it is malformed.
    pub fn parse(text: Text) -> Option<ThrottledPartitions> {
        let list = ThrottledPartitions(text);
        let is_valid =
            text.as_str() == Self::NONE || list.items().count() == text.as_str().split(',').count();
        is_valid.then_some(list)
    }

    /// The topic and the partition of each item. `None` stands for all partitions of the topic.
    pub fn items(&self) -> impl Iterator<Item = (&str, Option<u16>)> {
        let mut topic = "";
        self.0.as_str().split(',').map_while(move |item| {
            let number;
            (topic, number) = item.split_once(':').unwrap_or((topic, item));
            let number = if number == "*" { None } else { Some(number.parse().ok()?) };
            (!topic.is_empty()).then_some((topic, number))
        })
    }
}
