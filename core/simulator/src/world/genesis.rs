//! The initial configuration of a run: the cluster's topology, settings and seed. The genesis and the script fully
//! determine a run.

use crate::world::action::Rate;
use crate::world::limits::NodeConfigs;
use crate::world::net::Latency;
use crate::world::sites::Sites;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use core::fmt;
use kraftscope_protocol::client::{Consumer, ConsumerSpec, ExternalClient, Producer, ProducerSpec};
use kraftscope_protocol::config::{MAX_RACK_ENTRIES, Rack, Racks, Settings, UNLIMITED};
use kraftscope_protocol::group::coordinator::{MAX_OFFSETS_PARTITIONS, OFFSETS_TOPIC};
use kraftscope_protocol::id::{
    DirectoryId, NODE_LIST_CAPACITY, NodeId, NodeKind, NodeList, ReplicaKey, Text, TopicPartition,
};
use kraftscope_protocol::kraft::{Quorum, QuorumDisk};
use kraftscope_protocol::log_config::{LogConfig, LogOverrides};
use kraftscope_protocol::metadata::image::{Image, TopicImage};
use kraftscope_protocol::mode::{MetadataPlane, Mode};
use kraftscope_protocol::process::Process;
use kraftscope_protocol::release::Release;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::transaction::{self, TRANSACTIONS_TOPIC};
use kraftscope_protocol::voters::VoterSet;
use serde::Serialize;

/// The maximum number of brokers.
pub const MAX_BROKERS: u8 = MAX_RACK_ENTRIES as u8;
/// The maximum number of controllers.
pub const MAX_CONTROLLERS: u8 = 9;
/// The maximum number of ZooKeeper servers.
pub const MAX_ZOOKEEPERS: u8 = 7;
/// The maximum total number of partitions that a scenario or the page may request. Code may create more.
pub const MAX_PARTITIONS: u32 = 1000;
/// The maximum number of producers, and of consumers.
pub const MAX_CLIENTS: u16 = 100;
/// The maximum number of topics.
pub(crate) const MAX_TOPICS: u16 = 1000;

/// A topic that is created as soon as all brokers are unfenced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct TopicSpec {
    /// Its name.
    pub name: Text,
    /// Number of partitions, from 1.
    pub partitions: u16,
    /// Replication factor, from 1.
    pub replicas: u16,
    /// `min.insync.replicas` of the topic.
    pub min_insync_replicas: Option<u32>,
    /// `unclean.leader.election.enable` of the topic.
    pub unclean_leader_election_enable: Option<bool>,
    /// The `node.id` of partition 0's preferred leader. The other partitions follow in ring order. `None` uses the
    /// striped placer.
    pub first_broker: Option<u16>,
    /// The topic's log configuration overrides.
    pub logs: LogOverrides,
}

/// The initial configuration of a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Genesis {
    /// The seed for all randomness.
    pub seed: u64,
    /// All settings, including the release.
    pub settings: Settings,
    /// How metadata is stored and how partitions are replicated.
    pub mode: Mode,
    /// Number of initial voters in the metadata quorum. Zero in ZooKeeper mode.
    pub controllers: u8,
    /// Number of additional controllers, which are not voters and not started. They are numbered after the voters.
    pub spare_controllers: u8,
    /// Number of ZooKeeper servers. Zero in the other modes.
    pub zookeepers: u8,
    /// Number of brokers.
    pub brokers: u8,
    /// Number of brokers, counted from the last, that are not started initially.
    pub spare_brokers: u8,
    /// The `node.id` of each broker, in ascending order. Empty if the ids are 1, 2, 3 and so on.
    pub node_ids: Vec<u16>,
    /// Whether each controller shares a process with the broker at the same index (`process.roles=broker,controller`).
    pub combined: bool,
    /// Per-node overrides of `controller.quorum.voters`, which model a misconfigured static quorum.
    pub voter_lists: ShortMap<NodeId, NodeList>,
    /// The startup delay of a restarted process. A JVM takes 4 to 10 seconds.
    pub start_time: Span,
    /// Topics.
    pub topics: Vec<TopicSpec>,
    /// Producers.
    pub producers: Vec<ProducerSpec>,
    /// Consumers.
    pub consumers: Vec<ConsumerSpec>,
    /// The network latency preset.
    pub latency: Latency,
    /// The rates of random faults, in parts per million.
    pub rates: ShortMap<Rate, u32>,
    /// Whether invariants are checked after every step.
    pub checks: bool,
    /// The limits and settings of single nodes.
    pub nodes: NodeConfigs,
    /// The data centres that the nodes are in; empty unless the cluster is stretched.
    #[serde(skip_serializing_if = "Sites::is_empty")]
    pub sites: Sites,
    /// The comments of the import that wrote this genesis, each with its line break. They say what it has guessed.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub import_comments: Arc<str>,
}

/// An invalid genesis. The message names the field and how to fix it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GenesisError(pub String);

impl fmt::Display for GenesisError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl core::error::Error for GenesisError {}

/// The cluster that the page opens with: 3 controllers, 3 brokers, `orders` with three partitions and `payments`
/// with one, replication factor 3, min.insync.replicas 2, a producer and a consumer.
impl Default for Genesis {
    fn default() -> Genesis {
        let name = |text| Text::new(text).expect("a short text");
        let topic = |text, partitions, first| TopicSpec {
            name: name(text),
            partitions,
            replicas: 3,
            min_insync_replicas: Some(2),
            unclean_leader_election_enable: None,
            first_broker: Some(first),
            logs: Default::default(),
        };
        let topics = vec![name("orders"), name("payments")];
        Genesis {
            seed: 7,
            settings: Settings::default(),
            mode: Mode::KRaft,
            controllers: 3,
            spare_controllers: 0,
            spare_brokers: 0,
            node_ids: Vec::new(),
            combined: false,
            voter_lists: ShortMap::new(),
            start_time: Span::ZERO,
            zookeepers: 0,
            brokers: 3,
            topics: vec![topic("orders", 3, 1), topic("payments", 1, 2)],
            producers: vec![ProducerSpec {
                topics: topics.clone(),
                interval: Span::millis(400),
                keys: 6,
                ..ProducerSpec::default()
            }],
            consumers: vec![ConsumerSpec { topics, ..ConsumerSpec::default() }],
            latency: Latency::Datacenter,
            rates: ShortMap::new(),
            checks: true,
            nodes: NodeConfigs::default(),
            sites: Sites::default(),
            import_comments: "".into(),
        }
    }
}

impl Genesis {
    /// The same cluster in another mode. The control plane keeps its number of servers, or gets 3 if it had none. In
    /// ZooKeeper mode, later releases become 3.9, the last that supports it. Explicit settings are preserved.
    #[must_use]
    pub fn in_mode(mut self, mode: Mode) -> Genesis {
        let servers = match self.controllers.max(self.zookeepers) {
            0 => 3,
            servers => servers,
        };
        (self.controllers, self.zookeepers) = match mode.metadata() {
            MetadataPlane::ZooKeeper => (0, servers.min(MAX_ZOOKEEPERS)),
            MetadataPlane::KRaft => (servers, 0),
        };
        if mode.metadata() == MetadataPlane::ZooKeeper {
            self.spare_controllers = 0;
            self.combined = false;
            self.voter_lists.clear();
            self.settings = self.settings.up_to(Release::V3_9);
        }
        self.sites.move_to(mode);
        self.mode = mode;
        self.fit_sites();
        self
    }

    /// Ids of the controllers that are initial voters.
    pub fn controller_ids(&self) -> impl Iterator<Item = NodeId> + '_ {
        (1..=u16::from(self.controllers)).map(NodeId::controller)
    }

    /// Ids of all controllers, the spare ones last.
    pub fn all_controller_ids(&self) -> impl Iterator<Item = NodeId> + '_ {
        (1..=u16::from(self.controllers + self.spare_controllers)).map(NodeId::controller)
    }

    /// Ids of the ZooKeeper servers.
    pub fn zookeeper_ids(&self) -> impl Iterator<Item = NodeId> + '_ {
        (1..=u16::from(self.zookeepers)).map(NodeId::zookeeper)
    }

    /// Ids of the brokers.
    pub fn broker_ids(&self) -> impl Iterator<Item = NodeId> + '_ {
        (0..self.brokers).map(|place| {
            let own = self.node_ids.get(usize::from(place)).copied();
            NodeId::broker(own.unwrap_or(u16::from(place) + 1))
        })
    }

    /// The other half of a combined node: its controller, or its broker.
    pub fn other_role(&self, node: NodeId) -> Option<NodeId> {
        if !self.combined {
            return None;
        }
        let pairs = || self.controller_ids().zip(self.broker_ids());
        pairs().find_map(|(controller, broker)| match node {
            id if id == controller => Some(broker),
            id if id == broker => Some(controller),
            _ => None,
        })
    }

    /// The code of a node's rack among [the brokers' racks](Genesis::broker_racks).
    pub fn rack_of(&self, node: NodeId) -> Option<Rack> {
        self.broker_racks().code_of(self.rack_name(node)?.as_str())
    }

    /// The name of a server's or a consumer's rack. A controller or ZooKeeper server is in the rack named after its site
    /// or, without sites, in the rack of the broker at the same index.
    pub fn rack_name(&self, node: NodeId) -> Option<Text> {
        match node.kind() {
            NodeKind::Broker => self.broker_racks().name_of(node.number()),
            NodeKind::Controller | NodeKind::ZooKeeper => {
                self.site_name(node).or_else(|| self.settings.broker_rack.name_of(node.number()))
            }
            NodeKind::Consumer => self.settings.client_rack.name_of(node.number()),
            NodeKind::Producer => None,
        }
    }

    /// Ids of the producers.
    pub fn producer_ids(&self) -> impl Iterator<Item = NodeId> + '_ {
        (1..=self.producers.len() as u16).map(NodeId::producer)
    }

    /// Ids of the consumers.
    pub fn consumer_ids(&self) -> impl Iterator<Item = NodeId> + '_ {
        (1..=self.consumers.len() as u16).map(NodeId::consumer)
    }

    /// The nodes that a word stands for: one node, or all `brokers`, `producers` or `consumers`.
    pub fn nodes_named(&self, word: &str) -> Result<Vec<NodeId>, String> {
        Ok(match word {
            "brokers" => self.broker_ids().collect(),
            "producers" => self.producer_ids().collect(),
            "consumers" => self.consumer_ids().collect(),
            node => vec![NodeId::parse(node)?],
        })
    }

    /// Whether retention or compaction can remove records from one of its topics in a run of this length.
    pub fn deletes_records_within(&self, length: Span) -> bool {
        self.topics.iter().any(|topic| {
            let config = LogConfig::of(&self.settings, &topic.logs);
            config.policy.compacts() || config.retention < length || config.retention_records < UNLIMITED
        })
    }

    /// The rack of each broker. A broker without a `broker.rack` is in the rack named after its site.
    pub fn broker_racks(&self) -> Racks {
        let racks = self.racks_with_sites().unwrap_or(self.settings.broker_rack);
        if self.node_ids.is_empty() { racks } else { racks.of_numbers(self.node_ids.iter().copied()) }
    }

    /// The settings that a process of this cluster starts with: `settings`, and what follows from the cluster's layout.
    pub fn process_settings(&self) -> Settings {
        let replication = self.mode.replication();
        let mut settings = Settings { replication, broker_rack: self.broker_racks(), ..self.settings };
        let defined = self.topics.iter().find(|topic| topic.name.as_str() == TRANSACTIONS_TOPIC);
        if let Some(topic) = defined.copied().or_else(|| self.transactions_topic()) {
            settings.pin_transaction_log_min_isr(topic.replicas.into());
        }
        settings.features.placement_by_rack &= !self.ignores_racks();
        settings
    }

    /// Whether the cluster can only be set up by ignoring its racks. With ZooKeeper, Kafka refuses to place a topic while
    /// only some brokers have a rack.
    pub(crate) fn ignores_racks(&self) -> bool {
        self.mode == Mode::ZooKeeper
            && self.broker_racks().is_partial(self.first_broker_ids())
            && self.each_topic().chain(self.late_topics()).any(|topic| topic.first_broker.is_none())
    }

    /// [`Image::effective_min_isr`] as the processes of this cluster compute it.
    pub fn effective_min_isr(&self, image: &Image, partition: TopicPartition) -> u32 {
        // Building the settings is slow, and matters for this topic only.
        if image.topics.get(&partition.topic).is_some_and(TopicImage::is_transaction_log) {
            image.effective_min_isr(partition, &self.process_settings())
        } else {
            image.effective_min_isr(partition, &self.settings)
        }
    }

    /// Ids of the brokers that are started initially.
    pub fn first_broker_ids(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.broker_ids().take(usize::from(self.first_brokers()))
    }

    pub(super) const fn first_brokers(&self) -> u8 {
        self.brokers.saturating_sub(self.spare_brokers)
    }

    /// The initial voters of the metadata quorum, each with its first disk.
    pub fn voters(&self) -> VoterSet {
        self.controller_ids().map(|id| ReplicaKey { id, directory: DirectoryId::first_of(id) }).collect()
    }

    /// The initial voters as configured on this node.
    pub(crate) fn voters_of(&self, node: NodeId) -> VoterSet {
        let key = |id| ReplicaKey { id, directory: DirectoryId::first_of(id) };
        self.voter_lists.get(&node).map_or_else(|| self.voters(), |own| own.iter().map(key).collect())
    }

    /// Creates this node's metadata log replica on this disk. `controller.quorum.bootstrap.servers` lists every
    /// controller, including the spares.
    pub(crate) fn quorum(&self, me: ReplicaKey, settings: Arc<Settings>, disk: QuorumDisk) -> Quorum {
        let quorum = Quorum::new(me, self.voters_of(me.id), settings, disk);
        match self.voter_lists.get(&me.id) {
            // A static quorum uses its voters as bootstrap servers.
            Some(_) => quorum,
            None => quorum.with_bootstrap(self.all_controller_ids().collect()),
        }
    }

    /// The topics created at the start: the genesis topics, `__consumer_offsets` if there is a group, and
    /// `__transaction_state` if there is a transactional producer. In Kafka, a broker creates each internal topic on
    /// the first FindCoordinator.
    pub fn all_topics(&self) -> Vec<TopicSpec> {
        self.each_topic().collect()
    }

    /// Like [`Genesis::all_topics`], as an iterator.
    pub(crate) fn each_topic(&self) -> impl Iterator<Item = TopicSpec> + '_ {
        let few = u16::from(self.first_brokers());
        self.topics.iter().copied().chain(self.internal_topics().filter(move |topic| topic.replicas <= few))
    }

    /// The internal topics that cannot be created at the start because they need more replicas than there are brokers.
    /// Until they exist, no group or transactional id has a coordinator (KAFKA-3959).
    pub(crate) fn late_topics(&self) -> impl Iterator<Item = TopicSpec> + '_ {
        let few = u16::from(self.first_brokers());
        self.internal_topics().filter(move |topic| topic.replicas > few)
    }

    /// The internal topics, unless the genesis defines them explicitly.
    fn internal_topics(&self) -> impl Iterator<Item = TopicSpec> + '_ {
        let mut readers =
            self.consumers.iter().chain(self.producers.iter().filter_map(|producer| producer.reads.as_ref()));
        // External clients may need either topic.
        let has_external = self.producers.iter().any(|producer| producer.outside);
        let has_group = has_external || readers.any(|consumer| consumer.group.is_some());
        let of_groups = has_group.then(|| {
            let replicas =
                ("offsets.topic.replication.factor", self.settings.offsets_topic_replication_factor);
            let partitions = self.settings.offsets_topic_num_partitions.min(MAX_OFFSETS_PARTITIONS) as u16;
            self.internal_topic(OFFSETS_TOPIC, partitions, replicas)
        });
        let has_transactions = self.producers.iter().any(|producer| producer.transactional.is_some());
        let of_transactions = has_transactions.then(|| self.transactions_topic());
        of_groups.into_iter().chain(of_transactions).flatten()
    }

    /// The transaction state topic as it is created on first use, or `None` if the genesis defines it explicitly.
    pub fn transactions_topic(&self) -> Option<TopicSpec> {
        let wanted = self.settings.transaction_state_log_replication_factor;
        let replicas = ("transaction.state.log.replication.factor", wanted);
        self.internal_topic(TRANSACTIONS_TOPIC, transaction::partitions(&self.settings), replicas)
    }

    fn internal_topic(&self, name: &str, partitions: u16, (key, wanted): (&str, u32)) -> Option<TopicSpec> {
        let name = Text::new(name)?;
        // Kafka's sample configuration sets one replica. A small cluster that does not set the factor is assumed to use it.
        let few = u32::from(self.first_brokers());
        let replicas = if wanted <= few || self.settings.is_set(key) { wanted } else { few };
        let has_racks = !self.sites.is_empty() || *self.settings.placement_racks() != Racks::NONE;
        self.topics.iter().all(|topic| topic.name != name).then(|| TopicSpec {
            name,
            partitions,
            replicas: replicas.max(1) as u16,
            min_insync_replicas: None,
            unclean_leader_election_enable: None,
            // With racks the placer decides, so that the replicas are spread over them.
            first_broker: if has_racks { None } else { self.broker_ids().next().map(NodeId::number) },
            logs: Default::default(),
        })
    }

    /// The clients' `bootstrap.servers`: only the first few brokers, as in a real configuration.
    fn bootstrap(&self) -> NodeList {
        self.first_broker_ids().take(NODE_LIST_CAPACITY as usize).collect()
    }

    /// Creates the producer or external client at this zero-based index, with no workload if there is no such spec.
    pub(crate) fn producer(&self, id: NodeId, number: usize, settings: Arc<Settings>) -> Process {
        let spec = self.producers.get(number).cloned().unwrap_or_default();
        if spec.outside {
            return Process::External(ExternalClient::new(id).into());
        }
        Process::Producer(Producer::new(id, settings, spec, self.bootstrap()).into())
    }

    /// Creates the consumer at this zero-based index, with no subscriptions if there is no such spec.
    pub(crate) fn consumer(&self, id: NodeId, number: usize, settings: Arc<Settings>) -> Consumer {
        let spec = self.consumers.get(number).cloned().unwrap_or_default();
        Consumer::new(id, settings, spec, self.bootstrap())
    }
}
