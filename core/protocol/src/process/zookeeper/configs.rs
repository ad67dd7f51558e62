//! Topic configs. A broker reads them directly from ZooKeeper when it first hosts a topic, and again whenever
//! `/config/changes` reports a change.
//!
//! Invariant: a replica does not lead until its topic's config is known, because `min.insync.replicas` determines what
//! it can commit.
//! Source: `ZkNodeChangeNotificationListener`, `ZkConfigManager`, `ReplicaManager.fetchLogConfig` (3.9).
//!
//! Left out: purging notifications that are older than 15 minutes.

use super::ZooKeeperPlane;
use super::cache;
use super::pending::{PendingRequest, ZkResult};
use crate::id::TopicId;
use crate::metadata::image::Image;
use crate::node::Out;
use crate::record::TopicConfig;
use crate::replication::ReplicaManager;
use crate::short::ShortSet;
use crate::sort::Order;
use crate::time::Time;
use crate::wire::{LeaderAndIsrRequest, ZkReply, ZkRequest};
use crate::znode::{Data, Path, ZooKeeperError};
use crate::zookeeper::Tree;
use alloc::vec;
use alloc::vec::Vec;
use serde::Serialize;

/// Tracks which topic configs and notifications have been read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct TopicConfigs {
    /// The topics whose configs have been read.
    known: ShortSet<TopicId>,
    /// The sequence number of the first unread notification.
    next_change: u32,
}

impl ZooKeeperPlane {
    /// Reads the config of every topic that has a log on disk.
    pub(super) fn read_configs_of_logs(&mut self, now: Time, replicas: &ReplicaManager, out: &mut Out) {
        let topics: ShortSet<TopicId> = replicas.disk.replicas.keys().map(|id| id.topic).collect();
        self.read_configs(now, topics.into_iter().collect(), PendingRequest::Configs, out);
    }

    /// The topics in a request whose configs must be read first.
    pub(super) fn topics_to_read(&self, request: &LeaderAndIsrRequest) -> Vec<TopicId> {
        let mut topics: Vec<TopicId> = request.partitions.iter().map(|info| info.partition.topic).collect();
        topics.dedup();
        topics.retain(|topic| !self.configs.known.contains(topic));
        topics.order();
        topics.dedup();
        topics
    }

    pub(super) fn read_configs(
        &mut self,
        now: Time,
        topics: Vec<TopicId>,
        asked: impl FnOnce(Vec<TopicId>) -> PendingRequest,
        out: &mut Out,
    ) {
        if topics.is_empty() {
            return;
        }
        let read = |&topic: &TopicId| ZkRequest::GetData(Path::TopicConfig(topic), false);
        let requests = topics.iter().map(read).collect();
        self.ask(now, asked(topics), requests, out);
    }

    pub(super) fn on_configs(
        &mut self,
        now: Time,
        (topics, answers): (&[TopicId], &[ZkResult]),
        image: &mut Image,
        out: &mut Out,
    ) {
        let mut unread = Vec::new();
        for (&topic, answer) in topics.iter().zip(answers) {
            if *answer == Err(ZooKeeperError::SessionExpired) {
                unread.push(topic);
                continue;
            }
            self.configs.known.insert(topic);
            let known = cache::topic_of(image, topic);
            known.forget_configs();
            let Ok(ZkReply::Data(Data::Config(settings), _)) = answer else { continue };
            settings.iter().for_each(|&(key, value)| known.configure(key, value));
            if known.unclean_leader_election_enable == Some(true) {
                self.controller.on_unclean_election_enabled(now, &mut self.client, topic, out);
            }
        }
        // They are read in the next session.
        self.read_configs(now, unread, PendingRequest::Configs, out);
    }

    /// Finds a setting that is stored in ZooKeeper but unknown to this broker, even though it has read every
    /// notification. This happens if the writer died before creating the notification. The broker picks the setting up
    /// at the next change or restart.
    pub fn missed_setting(&self, tree: &Tree, image: &Image) -> Option<(TopicId, TopicConfig, u64)> {
        let reads = |asked: &PendingRequest| {
            matches!(
                asked,
                PendingRequest::ConfigChanges
                    | PendingRequest::ChangedTopics(_)
                    | PendingRequest::Configs(_)
                    | PendingRequest::ConfigsBefore(..)
            )
        };
        let is_unread = |path| matches!(path, Path::ConfigChange(n) if n >= self.configs.next_change);
        let unread = tree.children(Path::ConfigChanges).any(|(path, _)| is_unread(path));
        if unread || self.asked.values().any(reads) {
            return None;
        }
        self.configs.known.iter().find_map(|&topic| {
            let Data::Config(settings) = &tree.get(Path::TopicConfig(topic))?.data else { return None };
            let known = image.topics.get(&topic)?;
            let is_known = |&&(key, value): &&(TopicConfig, u64)| known.config(key) == Some(value);
            let &(key, value) = settings.iter().find(|setting| !is_known(setting))?;
            Some((topic, key, value))
        })
    }

    /// Lists the notifications and sets a watch for the next one.
    pub(super) fn watch_configs(&mut self, now: Time, out: &mut Out) {
        let read = ZkRequest::GetChildren(Path::ConfigChanges, true);
        self.ask(now, PendingRequest::ConfigChanges, vec![read], out);
    }

    pub(super) fn on_config_watch(&mut self, now: Time, path: Path, out: &mut Out) {
        if path == Path::ConfigChanges {
            self.watch_configs(now, out);
        }
    }

    pub(super) fn on_config_changes(&mut self, now: Time, answer: Option<&ZkResult>, out: &mut Out) {
        let Some(Ok(ZkReply::Children(children, _))) = answer else { return };
        let number = |path: &Path| match *path {
            Path::ConfigChange(number) => Some(number),
            _ => None,
        };
        let unread = |number: &u32| *number >= self.configs.next_change;
        let numbers: Vec<u32> = children.iter().filter_map(number).filter(unread).collect();
        let Some(&last) = numbers.iter().max() else { return };
        self.configs.next_change = last + 1;
        let read = |&number: &u32| ZkRequest::GetData(Path::ConfigChange(number), false);
        let requests = numbers.iter().map(read).collect();
        self.ask(now, PendingRequest::ChangedTopics(numbers), requests, out);
    }

    pub(super) fn on_changed_topics(
        &mut self,
        now: Time,
        numbers: &[u32],
        answers: &[ZkResult],
        out: &mut Out,
    ) {
        let mut topics = ShortSet::new();
        for (number, answer) in numbers.iter().zip(answers) {
            match answer {
                Ok(ZkReply::Data(Data::ChangedTopic(topic), _)) => {
                    topics.insert(*topic);
                }
                // The session ended before this notification was read, so the next session starts from it.
                Err(ZooKeeperError::SessionExpired) => {
                    self.configs.next_change = self.configs.next_change.min(*number);
                }
                _ => {}
            }
        }
        self.read_configs(now, topics.into_iter().collect(), PendingRequest::Configs, out);
    }
}
