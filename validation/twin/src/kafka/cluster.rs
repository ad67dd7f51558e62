//! Sets up the processes of a cluster, and stops and starts them.

use super::config::{self, Properties, join};
use super::disk;
use super::install::{Kafka, METADATA_DISK, home};
use super::links::Links;
use super::process::Process;
use super::report::{Acknowledgement, Metadata, Report};
use super::state::State;
use super::tiers;
use crate::operation::Network;
use anyhow::{Context, Result, bail, ensure};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::Mode;
use kraftscope_core::replication::tiered::StoreCondition;
use kraftscope_core::scenario::truth;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::net::Link;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The time between two looks at the processes.
pub(crate) const POLL: Duration = Duration::from_millis(20);
/// The longest that a step of the setup may take on a busy machine.
const SETUP: Duration = Duration::from_secs(180);

pub(crate) fn duration(span: Span) -> Duration {
    Duration::from_micros(span.0)
}

/// A running cluster. Dropping it kills its processes and deletes their data.
#[derive(Debug)]
pub(crate) struct Cluster {
    pub(crate) genesis: Genesis,
    links: Links,
    kafka: Kafka,
    folder: PathBuf,
    processes: BTreeMap<NodeId, Process>,
    admin: Option<Process>,
    /// With tiered storage, the one-node cluster that holds `__remote_log_metadata`.
    metadata_node: Option<Process>,
    /// Two controllers that have exchanged their names, so that the same one is active as in the simulator.
    swapped: Option<(NodeId, NodeId)>,
    replaced_disks: BTreeSet<NodeId>,
    /// The newest metadata that any process has reported.
    metadata: Metadata,
    /// The last report of each stopped broker, and what was acknowledged to producers that have stopped.
    stopped: BTreeMap<NodeId, Report>,
    acknowledged: Vec<Acknowledgement>,
}

impl Cluster {
    /// Sets up the same cluster as `simulated`, which has finished its own setup.
    pub(crate) fn boot(kafka: &Kafka, simulated: &History) -> Result<Cluster> {
        let genesis = simulated.genesis().clone();
        let links = Links::open(config::nodes(&genesis))?;
        let folder = home().join(format!("cluster-{}", links.net));
        // An interrupted run leaves its folder behind.
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder)?;
        let mut cluster = Cluster {
            genesis,
            links,
            kafka: kafka.clone(),
            folder,
            processes: BTreeMap::new(),
            admin: None,
            metadata_node: None,
            swapped: None,
            replaced_disks: BTreeSet::new(),
            metadata: Metadata::default(),
            stopped: BTreeMap::new(),
            acknowledged: Vec::new(),
        };
        let controller = simulated.sim().world().active_controller();
        let set_up = cluster.start_servers(controller);
        let set_up = set_up.and_then(|()| cluster.create_topics(simulated));
        let set_up = set_up.and_then(|()| cluster.start_clients());
        set_up
            .and_then(|()| cluster.rename_controllers(controller))
            .map_err(|error| cluster.with_logs(error))?;
        cluster.add_distances();
        Ok(cluster)
    }

    fn start_servers(&mut self, controller: Option<NodeId>) -> Result<()> {
        let brokers: Vec<NodeId> = self.genesis.first_broker_ids().collect();
        if tiers::is_enabled(&self.genesis) {
            self.set_store_health(StoreCondition::Up)?;
            let name = "remote-log-metadata";
            let properties = tiers::of_metadata_node(self.links.metadata_address(), &self.folder.join(name));
            self.metadata_node =
                Some(self.launch(name, "KafkaNode", None, &properties, &[tiers::FORMAT.to_owned()])?);
        }
        let mut first: Vec<NodeId> =
            self.genesis.controller_ids().chain(self.genesis.zookeeper_ids()).collect();
        // With ZooKeeper, the first broker to start becomes the controller.
        if self.genesis.mode == Mode::ZooKeeper {
            first.extend(controller);
        }
        for node in &first {
            self.spawn(*node)?;
        }
        self.admin = Some(self.launch("admin", "AdminNode", None, &config::of_admin(&self.genesis), &[])?);
        self.set_up("a controller", |state| state.controller().is_some())?;
        for node in brokers.iter().filter(|node| !first.contains(node)) {
            self.spawn(*node)?;
        }
        for node in self.clients() {
            self.spawn(node)?;
        }
        self.set_up("the brokers", |state| {
            state.metadata.unfenced.len() == brokers.len()
                && state.running.values().all(|report| report.started)
        })
    }

    /// This comes last, because the load of the setup can cause another election.
    fn rename_controllers(&mut self, active: Option<NodeId>) -> Result<()> {
        if self.genesis.mode == Mode::KRaft {
            self.set_up("a controller", |state| state.controller().is_some())?;
            self.swapped = active.zip(self.state()?.controller());
        }
        Ok(())
    }

    /// A controller's site goes with its name, so the sites must wait until the names are settled.
    fn add_distances(&self) {
        let sites = &self.genesis.sites;
        self.links.change(|faults| {
            for (one, other, latency) in sites.distances() {
                for (a, b) in sites.members(one).flat_map(|a| sites.members(other).map(move |b| (a, b))) {
                    let a = self.alias(a);
                    let b = self.alias(b);
                    faults.distances.extend([(a, b), (b, a)].map(|link| (link, duration(latency))));
                }
            }
        });
    }

    /// Kafka places the topics that the scenario does not place. Internal topics get the simulator's placement.
    fn create_topics(&mut self, simulated: &History) -> Result<()> {
        let image = truth(simulated.sim()).context("no metadata")?;
        let names = simulated.names();
        for mut topic in self.genesis.all_topics() {
            // Kafka sets this when it creates the topic itself.
            if topic.name.as_str() == "__transaction_state" {
                let min = self.genesis.settings.transaction_log_min_isr(topic.replicas.into());
                topic.min_insync_replicas = Some(min);
            }
            let is_internal = topic.name.as_str().starts_with("__");
            let own = image.partitions.iter().filter(|(id, _)| names.name(id.topic) == topic.name.as_str());
            let own: Vec<String> =
                own.map(|(_, partition)| join(partition.replicas.iter().map(NodeId::number))).collect();
            let mut command = match is_internal || topic.first_broker.is_some() {
                true => format!("create-topic {} on {}", topic.name, own.join("/")),
                false => format!("create-topic {} {} {}", topic.name, topic.partitions, topic.replicas),
            };
            for (key, value) in config::topic_configs(&topic) {
                let (key, value) = tiers::convert(&self.genesis, &key, &value);
                command += &format!(" {key}={value}");
            }
            let answer = self.administer(&command)?;
            ensure!(answer == "NONE", "Kafka refused to create the topic {}: {answer}", topic.name);
        }
        let count = image.partitions.len();
        self.set_up("the topics", |state| {
            state.metadata.partitions.len() == count && state.has_all_replicas()
        })
    }

    fn start_clients(&mut self) -> Result<()> {
        for node in self.clients() {
            self.send_command(node, "start")?;
        }
        self.admin.as_mut().context("no administrator")?.send_command("watch")?;
        let genesis = self.genesis.clone();
        self.set_up("the clients", |state| state.are_clients_ready(&genesis))
    }

    fn clients(&self) -> Vec<NodeId> {
        self.genesis.producer_ids().chain(self.genesis.consumer_ids()).collect()
    }

    /// Waits for a step of the setup, during which no process may exit.
    fn set_up(&mut self, what: &str, is_done: impl Fn(&State) -> bool) -> Result<()> {
        let deadline = Instant::now() + SETUP;
        let nodes = self.processes.keys().copied().collect::<Vec<_>>();
        while !is_done(&self.state()?) {
            if let Some(node) = nodes.iter().find(|node| !self.processes.contains_key(node)) {
                bail!("{node} exited while the twin was waiting for {what}");
            }
            ensure!(Instant::now() < deadline, "the twin waited {} s for {what}", SETUP.as_secs());
            std::thread::sleep(POLL);
        }
        Ok(())
    }

    /// The process that has this name in the script, or the reverse.
    fn alias(&self, node: NodeId) -> NodeId {
        match self.swapped {
            Some((a, b)) if node == a => b,
            Some((a, b)) if node == b => a,
            _ => node,
        }
    }

    pub(crate) fn spawn(&mut self, node: NodeId) -> Result<()> {
        let node = self.alias(node);
        ensure!(!self.processes.contains_key(&node), "the process is still running");
        self.links.change(|faults| faults.unpowered.retain(|other| *other != node));
        let disk = self.folder.join(node.to_string());
        let mut arguments = Vec::new();
        let program = match node.kind() {
            NodeKind::Producer => "ProducerNode",
            NodeKind::Consumer => "ConsumerNode",
            NodeKind::ZooKeeper => {
                fs::create_dir_all(&disk)?;
                fs::write(disk.join("myid"), node.number().to_string())?;
                "ZooKeeperNode"
            }
            NodeKind::Broker | NodeKind::Controller => {
                if self.genesis.mode == Mode::KRaft {
                    arguments =
                        config::format_options(&self.genesis, node, !self.replaced_disks.contains(&node));
                }
                "KafkaNode"
            }
        };
        let mut properties = config::of_node(&self.genesis, node, self.links.address(None, node), &disk);
        if node.kind() == NodeKind::Broker && tiers::is_enabled(&self.genesis) {
            properties.extend(tiers::of_broker(&self.genesis, &self.folder, self.links.metadata_address()));
        }
        let process = self.launch(&node.to_string(), program, Some(node), &properties, &arguments)?;
        self.processes.insert(node, process);
        Ok(())
    }

    fn launch(
        &self,
        name: &str,
        program: &str,
        node: Option<NodeId>,
        properties: &Properties,
        arguments: &[String],
    ) -> Result<Process> {
        let file = |extension: &str| self.folder.join(name).with_extension(extension);
        fs::write(file("hosts"), self.links.hosts(node))?;
        fs::write(file("properties"), config::file_text(properties))?;
        let mut java = self.kafka.java(&file("classes"));
        java.arg(format!("-Djdk.net.hosts.file={}", file("hosts").display()));
        Process::spawn(java.arg(program).arg(file("properties")).args(arguments), &file("log"))
    }

    fn process(&mut self, node: NodeId) -> Result<&mut Process> {
        let node = self.alias(node);
        self.processes.get_mut(&node).context("the process is not running")
    }

    pub(crate) fn send_command(&mut self, node: NodeId, command: &str) -> Result<()> {
        self.process(node)?.send_command(command)
    }

    pub(crate) fn terminate(&mut self, node: NodeId) -> Result<()> {
        self.process(node)?.signal("TERM")
    }

    pub(crate) fn pause(&mut self, node: NodeId, is_paused: bool) -> Result<()> {
        let process = self.process(node)?;
        process.is_paused = is_paused;
        process.signal(if is_paused { "STOP" } else { "CONT" })
    }

    pub(crate) fn kill(&mut self, node: NodeId) -> Result<()> {
        self.process(node)?.poll()?;
        self.retire(self.alias(node));
        // The proxies must see its connections close before the next action heals a link.
        std::thread::sleep(POLL / 4);
        Ok(())
    }

    fn retire(&mut self, node: NodeId) {
        if let Some(mut process) = self.processes.remove(&node) {
            self.acknowledged.append(&mut process.report.acknowledged);
            self.stopped.insert(node, std::mem::take(&mut process.report));
        }
    }

    fn disk(&self, node: NodeId) -> PathBuf {
        self.folder.join(self.alias(node).to_string())
    }

    /// Only a broker loses records: controllers and ZooKeeper flush whatever they acknowledge.
    pub(crate) fn cut_power(&mut self, node: NodeId) -> Result<()> {
        self.links.change(|faults| faults.unpowered.extend([self.alias(node)]));
        self.kill(node)?;
        let ends = disk::discard_unflushed(&self.disk(node))?;
        for (name, replica) in self.stopped.get_mut(&node).into_iter().flat_map(|report| &mut report.replicas)
        {
            replica.end = ends.get(name).map_or(replica.end, |end| replica.end.min(*end));
        }
        Ok(())
    }

    pub(crate) fn fail_disk(&mut self, node: NodeId, dir: u8) -> Result<()> {
        let dir = disk::log_dir(&self.disk(node), dir);
        disk::fail(&dir)?;
        let command = format!("close-files {}", dir.file_name().unwrap_or_default().display());
        self.processes.get_mut(&node).map_or(Ok(()), |process| process.send_command(&command))
    }

    pub(crate) fn replace_disk(&mut self, node: NodeId, dir: Option<u8>) -> Result<()> {
        let disk = self.disk(node);
        let node = self.alias(node);
        self.retire(node);
        self.stopped.remove(&node);
        self.replaced_disks.insert(node);
        disk::remove(&dir.map_or(disk.clone(), |dir| disk::log_dir(&disk, dir)))
    }

    pub(crate) fn change_network(&self, change: Network) {
        let ends = |link: Link| (self.alias(link.from), self.alias(link.to));
        self.links.change(|faults| {
            let mut cut =
                |link, is_cut| if is_cut { faults.cut.insert(link) } else { faults.cut.remove(&link) };
            match change {
                Network::Cut(link, is_cut) => {
                    cut(ends(link), is_cut);
                }
                Network::Isolate(node, is_cut) => {
                    for link in self
                        .links
                        .pairs()
                        .into_iter()
                        .filter(|link| [link.0, link.1].contains(&self.alias(node)))
                    {
                        cut(link, is_cut);
                    }
                }
                Network::Delay(link, span) => {
                    faults.delays.insert(ends(link), duration(span));
                }
                Network::Slow(node, span) => {
                    faults.slow.insert(self.alias(node), duration(span));
                }
                Network::HealAll => faults.heal_all(),
            }
        });
    }

    pub(crate) fn set_store_health(&self, condition: StoreCondition) -> Result<()> {
        tiers::set_health(&self.folder, condition)
    }

    /// Performs a command of `AdminNode.java`, and returns Kafka's error code.
    pub(crate) fn administer(&mut self, command: &str) -> Result<String> {
        let admin = self.admin.as_mut().context("no administrator")?;
        let earlier = admin.report.answers.len();
        admin.send_command(command)?;
        while admin.report.answers.len() == earlier {
            ensure!(admin.poll()?, "the admin client exited");
            std::thread::sleep(POLL);
        }
        Ok(admin.report.answers[earlier].clone())
    }

    /// What the processes have reported so far.
    pub(crate) fn state(&mut self) -> Result<State> {
        for node in self.processes.keys().copied().collect::<Vec<_>>() {
            let Some(process) = self.processes.get_mut(&node) else { continue };
            let is_running = process.poll().with_context(|| node.to_string())?;
            if let Some(metadata) =
                process.report.metadata.take_if(|metadata| metadata.version >= self.metadata.version)
            {
                self.metadata = metadata;
            }
            if !is_running {
                self.retire(node);
            }
        }
        if let Some(process) = &mut self.metadata_node {
            ensure!(process.poll()?, "the node that holds the remote log metadata exited");
        }
        let admin = self.admin.as_mut().context("no administrator")?;
        ensure!(admin.poll()?, "the admin client exited");
        let site = |node| Some((node, self.genesis.site_name(node)?));
        let admin = admin.report.clone();
        let processes = || self.processes.iter();
        Ok(State {
            nodes: config::nodes(&self.genesis),
            sites: config::nodes(&self.genesis).into_iter().filter_map(site).collect(),
            metadata: self.metadata.clone(),
            running: processes().map(|(node, process)| (self.alias(*node), process.report.clone())).collect(),
            paused: processes()
                .filter(|(_, process)| process.is_paused)
                .map(|(node, _)| self.alias(*node))
                .collect(),
            stopped: self.stopped.clone(),
            earlier_acknowledgements: self.acknowledged.clone(),
            admin,
            ..State::default()
        })
    }

    /// Copies the log of every process to `target/twin/logs/NAME`, and returns that folder.
    pub(crate) fn save_logs(&self, name: &str) -> Result<PathBuf> {
        let folder = home().join("logs").join(name);
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder)?;
        for entry in fs::read_dir(&self.folder)?.flatten() {
            if entry.path().extension().is_some_and(|extension| extension == "log") {
                fs::copy(entry.path(), folder.join(entry.file_name()))?;
            }
        }
        Ok(folder)
    }

    pub(crate) fn with_logs(&self, error: anyhow::Error) -> anyhow::Error {
        match self.save_logs("failed") {
            Ok(folder) => anyhow::anyhow!("{error:#}; the logs are in {}", folder.display()),
            Err(_) => error,
        }
    }

    /// Stops every process after a complete run, and moves the disk of the active controller, or of a running
    /// ZooKeeper server, to the folder with the logs.
    pub(crate) fn finish(mut self, logs: &Path) -> Result<()> {
        let store = match self.genesis.mode {
            Mode::ZooKeeper => self.genesis.zookeeper_ids().find(|node| self.processes.contains_key(node)),
            _ => self.state()?.controller().map(|node| self.alias(node)),
        };
        self.processes.clear();
        if let Some(disk) = store.map(|node| self.folder.join(node.to_string())).filter(|disk| disk.exists())
        {
            fs::rename(disk, logs.join(METADATA_DISK))?;
        }
        let broker = self.genesis.broker_ids().last().context("no broker")?;
        self.kafka.archive_classes(&self.folder.join(format!("{broker}.classes")))
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        self.processes.clear();
        self.admin = None;
        self.metadata_node = None;
        let _ = fs::remove_dir_all(&self.folder);
    }
}
