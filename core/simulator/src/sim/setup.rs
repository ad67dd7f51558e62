//! Automatic cluster setup. Topics are created once all running brokers are unfenced, and clients start once the topics
//! exist. Creation is retried if a controller loses the topics before they are committed, or rejects them and a broker
//! then comes back. Like an administrator's script, setup uses only ordinary [`Action`]s.

use crate::sim::Sim;
use crate::world::action::Action;
use crate::world::genesis::TopicSpec;
use crate::world::step::Step;
use alloc::vec::Vec;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeKind, TopicId, TopicPartition};
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::metadata::lifecycle::BrokerState;
use kraftscope_protocol::node::{Command, Timer};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::TopicConfig;
use serde::Serialize;

/// The progress of setup.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) enum Setup {
    /// Some running brokers are still fenced.
    #[default]
    WaitingForBrokers,
    /// Topics were requested from this controller in this epoch, when this many were missing.
    CreatingTopics(NodeId, LeaderEpoch, u16),
    /// Everything is running, but the requests to this controller in this epoch are not known to be committed.
    Settling(NodeId, LeaderEpoch),
    /// Setup is complete.
    Done,
    /// Like `CreatingTopics`, but the request was rejected because the ZooKeeper server did not know all brokers yet.
    Refused(NodeId, LeaderEpoch, u16),
}

/// Whether a broker became available in this step, so that rejected topics can be retried.
fn unfences(step: &Step) -> bool {
    let comes = |note: &Note| matches!(note, Note::BrokerUnfenced { .. } | Note::BrokerNodeCreated { .. });
    step.notes.iter().any(comes)
}

/// Whether a command was rejected in this step.
fn refuses(step: &Step) -> bool {
    step.notes.iter().any(|note| matches!(note, Note::CommandRefused { .. }))
}

/// Whether the ZooKeeper-mode controller learned of a broker, which implies that its ZooKeeper server knows it too.
fn sees_broker(step: &Step) -> bool {
    step.notes.iter().any(|note| matches!(note, Note::BrokerStarted { .. }))
}

/// Whether this topic was deleted, in which case it does not count as missing.
fn was_deleted(image: &Image, topic: &TopicSpec) -> bool {
    image.deleted_topics().any(|(_, &name)| name == topic.name)
}

fn creation(topic: &TopicSpec) -> Command {
    Command::CreateTopic {
        name: topic.name,
        partitions: topic.partitions,
        replication_factor: topic.replicas,
        first_broker: topic.first_broker.map(NodeId::broker),
    }
}

impl Sim {
    /// Whether topics exist and clients were started.
    pub fn is_set_up(&self) -> bool {
        matches!(self.setup, Setup::Settling(..) | Setup::Done)
    }

    /// Like [`Sim::is_set_up`], but the topics are also committed, so no election can undo them.
    pub fn is_set_up_for_good(&self) -> bool {
        self.setup == Setup::Done
    }

    /// Whether a user's action has to wait for a node that the cluster already counts as ready.
    pub fn must_wait(&self, action: Action) -> bool {
        self.must_wait_for_client(action)
            || matches!(action, Action::Call(node, Command::ShutDown) if self.is_unaware_of_unfencing(node))
    }

    /// Whether the controller has unfenced this broker, which is still waiting for the heartbeat response that says so.
    /// Until then it would skip the controlled shutdown (`BrokerLifecycleManager.BeginControlledShutdownEvent`). If
    /// the response never comes, the heartbeat's timeout ends the wait.
    fn is_unaware_of_unfencing(&self, node: NodeId) -> bool {
        let lifecycle = self.world.process(node).and_then(|process| process.broker()?.lifecycle());
        lifecycle.is_some_and(|lifecycle| lifecycle.state() == BrokerState::Recovery)
            && self.running(node).is_ok()
            && self.queue.armed(node).iter().any(|armed| armed.timer == Timer::HeartbeatRequest)
            && self.world.truth().is_some_and(|image| image.is_active(node))
    }

    /// Whether the action calls a client that setup is about to start. The cluster is `ready` a few events before its
    /// clients run, so a script lets those events happen first. They take no time.
    pub fn must_wait_for_client(&self, action: Action) -> bool {
        let Action::Call(node, _) = action else { return false };
        matches!(node.kind(), NodeKind::Producer | NodeKind::Consumer)
            && self.world.process(node).is_none()
            && self.pending.contains(&Action::Start(node))
    }

    pub(super) fn setup_progress(&mut self, step: &Step) {
        if step.node.is_none() || !self.pending.is_empty() {
            return;
        }
        if self.setup == Setup::Done {
            return self.maybe_create_late_topic(step);
        }
        let Some((controller, now, image)) = self.world.controller_and_image() else { return };
        match self.setup {
            Setup::WaitingForBrokers => {
                if self.brokers_are_ready(image) {
                    self.ask_for_topics(controller, now);
                }
            }
            Setup::CreatingTopics(target, epoch, before) | Setup::Refused(target, epoch, before) => {
                let missing = self.count_missing(image, before);
                if missing == 0 && self.caches_are_filled() {
                    let configs = self.topic_settings(image);
                    self.pending.extend(configs.into_iter().map(|command| Action::Call(controller, command)));
                    let genesis = self.world.genesis.clone();
                    let clients = genesis.producer_ids().chain(genesis.consumer_ids());
                    self.pending.extend(clients.map(Action::Start));
                    self.setup = Setup::Settling(controller, now);
                } else if (target, epoch) != (controller, now)
                    || unfences(step)
                    || self.asks_for_next(missing, before)
                    || (matches!(self.setup, Setup::Refused(..)) && sees_broker(step))
                {
                    self.setup = Setup::WaitingForBrokers;
                } else if self.world.ensemble().is_some() && refuses(step) {
                    self.setup = Setup::Refused(target, epoch, before);
                }
            }
            Setup::Settling(target, epoch) => {
                if self.is_settled() {
                    self.setup = Setup::Done;
                } else if (target, epoch) != (controller, now) {
                    self.setup = Setup::WaitingForBrokers;
                }
            }
            Setup::Done => {}
        }
    }

    /// Creates the internal topics if a newly available broker brings the count high enough.
    fn maybe_create_late_topic(&mut self, step: &Step) {
        if !unfences(step) {
            return;
        }
        let late: Vec<TopicSpec> = self.world.genesis.late_topics().collect();
        for topic in late {
            let Some((controller, _, image)) = self.world.controller_and_image() else { return };
            let active = self.world.genesis.broker_ids().filter(|broker| image.is_active(*broker)).count();
            if active >= usize::from(topic.replicas) && image.topic_named(topic.name.as_str()).is_none() {
                self.pending.push_back(Action::Call(controller, creation(&topic)));
            }
        }
    }

    /// Whether every running broker is unfenced and there are enough brokers for every topic.
    fn brokers_are_ready(&self, image: &Image) -> bool {
        let genesis = &self.world.genesis;
        let active = genesis.broker_ids().filter(|broker| image.is_active(*broker)).count();
        let wanted = genesis.each_topic().map(|topic| usize::from(topic.replicas)).max().unwrap_or(0);
        let all = self.world.of_kind(NodeKind::Broker).filter(|slot| slot.process.is_some()).count();
        active >= all.max(wanted) && self.controller_knows(image)
    }

    /// In ZooKeeper mode, whether every live broker has metadata for all partitions. A topic is created before its
    /// partitions, and they are created before UpdateMetadata. Clients that start earlier take longer to find a leader,
    /// and groups may get empty assignments.
    fn caches_are_filled(&self) -> bool {
        let Some(ensemble) = self.world.ensemble() else { return true };
        let fills = |image: &Image| {
            self.world.genesis.each_topic().all(|spec| {
                let last = spec.partitions.saturating_sub(1);
                let id = image.topic_named(spec.name.as_str());
                let last = id.map(|topic| TopicPartition { topic, partition: last });
                last.is_some_and(|last| image.partitions.contains_key(&last))
            })
        };
        let mut live = ensemble.image().brokers.keys().filter_map(|id| self.world.process(*id)?.broker());
        live.all(|broker| fills(&broker.image))
    }

    /// In ZooKeeper mode, whether the controller knows every registered broker. If so, an administrator who queries its
    /// ZooKeeper server sees them all.
    fn controller_knows(&self, image: &Image) -> bool {
        let controller = self.world.active_controller().and_then(|id| self.world.process(id)?.broker());
        let Some(plane) = controller.and_then(|broker| broker.zookeeper()) else { return true };
        let known = &plane.controller.context().live_brokers;
        image.brokers.keys().all(|broker| known.contains_key(broker))
    }

    fn ask_for_topics(&mut self, controller: NodeId, epoch: LeaderEpoch) {
        let Some((_, _, image)) = self.world.controller_and_image() else { return };
        let missing = self.missing_topics(image);
        let count = missing.len();
        let at_once = self.topics_at_once();
        let wanted = missing.into_iter().take(at_once);
        self.pending.extend(wanted.map(|command| Action::Call(controller, command)));
        self.setup = Setup::CreatingTopics(controller, epoch, count as u16);
    }

    /// In ZooKeeper mode, the writes for different topics race. Topics are therefore created one at a time, so that
    /// their ids match their order in the genesis.
    const fn topics_at_once(&self) -> usize {
        if self.world.ensemble().is_some() { 1 } else { usize::MAX }
    }

    fn asks_for_next(&self, missing: usize, before: u16) -> bool {
        self.world.ensemble().is_some() && missing < usize::from(before)
    }

    /// Whether all topics and their settings are committed, because a broker has replayed them or ZooKeeper has them.
    fn is_settled(&self) -> bool {
        let knows_all = |image: &Image| {
            self.world.genesis.each_topic().all(|spec| {
                let known = image.topic_named(spec.name.as_str()).and_then(|id| image.topics.get(&id));
                was_deleted(image, &spec)
                    || known.is_some_and(|known| {
                        known.min_insync_replicas.is_some() >= spec.min_insync_replicas.is_some()
                            && known.unclean_leader_election_enable.is_some()
                                >= spec.unclean_leader_election_enable.is_some()
                    })
            })
        };
        if let Some(ensemble) = self.world.ensemble() {
            return knows_all(ensemble.image());
        }
        let mut brokers =
            self.world.of_kind(NodeKind::Broker).filter_map(|slot| slot.process.as_ref()?.broker());
        self.world.genesis.each_topic().next().is_none() || brokers.any(|broker| knows_all(&broker.image))
    }

    /// The number of missing topics if the topics have changed since the last request, otherwise `before`.
    fn count_missing(&self, image: &Image, before: u16) -> usize {
        let wanted = self.world.genesis.each_topic().count();
        let before = usize::from(before);
        if before > 0 && image.topics.len() + before <= wanted {
            before
        } else {
            self.missing_topics(image).len()
        }
    }

    fn missing_topics(&self, image: &Image) -> Vec<Command> {
        let topics = self.world.genesis.each_topic();
        let missing = topics
            .filter(|topic| image.topic_named(topic.name.as_str()).is_none() && !was_deleted(image, topic));
        missing.map(|topic| creation(&topic)).collect()
    }

    fn topic_settings(&self, image: &Image) -> Vec<Command> {
        let mut commands = Vec::new();
        let mut set = |topic: TopicId, key, value: Option<u64>| {
            commands.extend(value.map(|value| Command::ConfigureTopic { topic, key, value }));
        };
        for spec in &self.world.genesis.topics {
            let Some(topic) = image.topic_named(spec.name.as_str()) else { continue };
            set(topic, TopicConfig::MinInsyncReplicas, spec.min_insync_replicas.map(u64::from));
            let unclean = spec.unclean_leader_election_enable.map(u64::from);
            set(topic, TopicConfig::UncleanLeaderElectionEnable, unclean);
            spec.logs.iter().for_each(|(key, value)| set(topic, key, Some(value)));
        }
        commands
    }
}
