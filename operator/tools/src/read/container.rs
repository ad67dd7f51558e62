//! Classifies Compose and Kubernetes containers as Kafka servers, ZooKeeper, or neither.
//!
//! A server is recognized by its configuration and its command. The image is used only if those are inconclusive.

use super::limits::Budget;
use super::server::{Config, Server, UNRESOLVED_RACK, ZooKeeper, zookeeper_remark};
use super::settings::{is_broker_only, is_secret, key_use};
use super::{Input, image, properties, shell, variables};
use crate::remark;
use kraftscope_core::config::is_vendor_key;
use kraftscope_core::sort::Order;

/// Only a server sets these.
const SERVER_KEYS: [&str; 8] = [
    "process.roles",
    "zookeeper.connect",
    "node.id",
    "broker.id",
    "controller.quorum.voters",
    "listeners",
    "advertised.listeners",
    "advertised.host.name",
];

/// Fragments of commands that start a server, and of commands that do something else.
const STARTS_SERVER: [&str; 7] = [
    "kafka-server-start",
    "/docker/run",
    "/docker/launch",
    "kafka/run.sh",
    "/run.sh",
    "start-kafka",
    "kafka.Kafka",
];
const RUNS_TOOL: [&str; 12] = [
    "kafka-topics",
    "kafka-console-",
    "kafka-configs",
    "kafka-acls",
    "kafka-ready",
    "perf-test",
    "mirror-maker",
    "connect-distributed",
    "connect-standalone",
    "sleep infinity",
    "tail -f /dev/null",
    "zookeeper-server-start",
];

/// Variables that configure the images themselves, without the `KAFKA_` prefix.
const IMAGE_VARIABLES: [&str; 20] = [
    "HEAP_OPTS",
    "OPTS",
    "JMX",
    "LOG4J",
    "KRAFT_",
    "CLUSTER_ID",
    "ENABLE_KRAFT",
    "JVM",
    "GC",
    "VERSION",
    "HOME",
    "TOOLS_",
    "CLIENT_",
    "INTER_BROKER_USER",
    "CONTROLLER_USER",
    "ZOOKEEPER_USER",
    "ZOOKEEPER_PROTOCOL",
    "TLS_",
    "CERTIFICATE_",
    "INITIAL_CONTROLLERS",
];

/// The simulated keys that Bitnami's image also reads without `CFG_` (`kafka_create_alias_environment_variables`).
const BITNAMI_ALIASES: [&str; 13] = [
    "broker.id",
    "node.id",
    "process.roles",
    "controller.quorum.voters",
    "zookeeper.connect",
    "default.replication.factor",
    "num.partitions",
    "log.retention.bytes",
    "log.retention.hours",
    "log.segment.bytes",
    "offsets.topic.replication.factor",
    "transaction.state.log.min.isr",
    "transaction.state.log.replication.factor",
];

/// A compose service, or the pods of a Kubernetes workload.
#[derive(Clone, Debug, Default)]
pub(super) struct Container {
    pub(super) name: String,
    pub(super) hosts: Vec<String>,
    pub(super) image: String,
    pub(super) environment: Config,
    /// Entry point and arguments.
    pub(super) command: String,
    pub(super) replicas: usize,
    /// Whether the container has its own `localhost`.
    pub(super) is_isolated: bool,
    /// Whether Kubernetes reports that some of its pods are not ready.
    pub(super) is_unready: bool,
    /// Settings from a mounted properties file.
    pub(super) mounted: Config,
    /// Whether the container mounts a Kafka server's properties, even if that file was not provided.
    pub(super) mounts_properties: bool,
    /// The mounted properties files that were not provided under their names.
    pub(super) missing_properties: Vec<String>,
    /// Other configuration files that are referenced but were not provided.
    pub(super) missing: Vec<String>,
    /// The fields that were not read.
    pub(super) unread: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Server,
    /// Has a single server key, as many applications do. It counts as a server only if there is no other.
    PossibleServer,
    ZooKeeper,
    Other,
}

/// The key for a variable's name without its prefix. `_` is a dot, `__` an underscore and `___` a dash
/// (`KafkaDockerWrapper`).
pub(super) fn variable_key(name: &str) -> String {
    let pieces: Vec<String> =
        name.replace("___", "-").split("__").map(|piece| piece.replace('_', ".")).collect();
    pieces.join("_").to_ascii_lowercase()
}

/// Splits an environment into Kafka settings and the names of all other variables.
pub(super) fn settings(image: &str, environment: Config) -> (Config, Vec<String>) {
    let mut config = Config::new();
    let mut others = Vec::new();
    let mut variables: Vec<_> = environment.into_iter().collect();
    variables.order_by(|(name, _)| name.starts_with("KAFKA_CFG_"));
    for (name, value) in variables {
        let prefixed = name.strip_prefix("KAFKA_CFG_");
        // Debezium's image has these without a prefix.
        let is_bare = ["BROKER_ID", "NODE_ID", "ZOOKEEPER_CONNECT"].contains(&name.as_str())
            && image.contains("debezium/");
        let rest = prefixed.or(name.strip_prefix("KAFKA_")).or(is_bare.then_some(&name)).unwrap_or_default();
        let key = variable_key(rest);
        let is_known = key_use(&key).is_some() || is_vendor_key(&key);
        let is_of_image = !is_known
            && (IMAGE_VARIABLES.iter().any(|start| rest.starts_with(start)) || rest == "CREATE_TOPICS");
        let is_ignored = match prefixed {
            Some(_) => image::reads_plain_variables(image),
            None => {
                image::is_bitnami(image)
                    && super::settings::matters(&key)
                    && !BITNAMI_ALIASES.contains(&key.as_str())
            }
        };
        if key.is_empty() || is_of_image || is_ignored {
            others.push(name);
        } else {
            config.insert(key, value);
        }
    }
    (config, others)
}

/// Classifies the containers of one deployment.
pub(super) fn read_all(containers: Vec<Container>, input: &mut Input) {
    if input.budget.is_exhausted() {
        return;
    }
    let roles: Vec<Role> = containers.iter().map(Container::role).collect();
    let has_server = roles.contains(&Role::Server);
    for (container, role) in containers.into_iter().zip(roles) {
        if input.budget.is_exhausted() {
            return;
        }
        input.clues.symptoms.has_unready_servers |=
            container.is_unready && matches!(role, Role::Server | Role::ZooKeeper);
        match role {
            _ if container.replicas == 0 => input.known.remarks.push(remark::no_replicas(&container.name)),
            Role::Server => container.add_server(input),
            Role::PossibleServer if !has_server => container.add_server(input),
            Role::ZooKeeper => container.add_zookeeper(input),
            Role::PossibleServer | Role::Other => {
                if !shell::create_topics(&container.name, &container.script(), input) {
                    input.known.remarks.push(remark::services(&container.name));
                }
            }
        }
    }
}

impl Container {
    /// Charges the container's configuration to the budget; returns whether it fits.
    pub(super) fn is_within(&self, budget: &Budget) -> bool {
        budget.spend_on_config(&self.environment)
            && budget.spend_on_config(&self.mounted)
            && budget.spend(self.script().len())
    }

    /// The command with the container's own variables expanded, as its shell or Kubernetes would, and without comments.
    fn script(&self) -> String {
        let command = shell::without_comments(&self.command);
        let mut pieces = command.split("$(");
        let mut script = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            match piece.split_once(')').filter(|(name, _)| self.environment.contains_key(*name)) {
                Some((name, rest)) => script.extend(["${", name, "}", rest]),
                None => script.extend(["$(", piece]),
            }
        }
        // A value may refer to another variable.
        let script = variables::fill(&script, &self.environment);
        variables::fill(&script, &self.environment)
    }

    fn overrides(&self) -> Config {
        let words = shell::words(&self.script());
        let entries = shell::options(&words, "--override").map(properties::entry);
        entries.map(|(key, value, _)| (key, value)).collect()
    }

    fn role(&self) -> Role {
        let (mut config, _) = settings("", self.environment.clone());
        config.extend(self.mounted.clone());
        let has = |parts: &[&str]| parts.iter().any(|part| self.command.contains(part));
        let server_keys = SERVER_KEYS
            .iter()
            .filter(|key| config.get(**key).is_some_and(|value| value != "ignored"))
            .count();
        let broker_keys = config.keys().filter(|key| is_broker_only(key)).count();
        let has_zookeeper_variables = ["ZOO_MY_ID", "ZOO_SERVERS", "ZOO_SERVER_ID", "ZOOKEEPER_CLIENT_PORT"]
            .iter()
            .any(|name| self.environment.contains_key(*name));
        let is_broker_image = image::starts_broker(&self.image);
        if has(&["kafka-server-start", "kafka.Kafka"]) {
            Role::Server
        } else if has(&["zookeeper-server-start", "zkServer.sh start"])
            || (image::is_zookeeper(&self.image) && !has(&["zookeeper-shell", "zkCli", "kafka-configs"]))
            || (has_zookeeper_variables && server_keys == 0 && !is_broker_image)
        {
            Role::ZooKeeper
        } else if has(&RUNS_TOOL) && !has(&STARTS_SERVER) {
            Role::Other
        } else if config.contains_key("process.roles")
            || (server_keys > 0 && (broker_keys > 2 || is_broker_image || self.mounts_properties))
            || ((is_broker_image || (self.mounts_properties && self.mounted.is_empty()))
                && (self.command.is_empty() || has(&STARTS_SERVER)))
        {
            Role::Server
        } else if ["zookeeper.connect", "advertised.host.name", "advertised.listeners"]
            .iter()
            .any(|key| config.contains_key(*key))
            || server_keys > 1
        {
            Role::PossibleServer
        } else {
            Role::Other
        }
    }

    fn add_zookeeper(self, input: &mut Input) {
        input
            .known
            .remarks
            .extend(self.environment.iter().filter_map(|(name, value)| zookeeper_remark(name, value)));
        let list = ["ZOO_SERVERS", "ZOOKEEPER_SERVERS"].iter().find_map(|name| self.environment.get(*name));
        // `server.1=a:2888:3888;2181 server.2=…`, `a:2888:3888;b:2888:3888` or `a:2888:3888,b:2888:3888`.
        let entries = list.map_or("", String::as_str).split([' ', '\n', ';', ',']);
        let members = entries.filter(|entry| entry.matches(':').count() >= 2);
        let members = members.map(|entry| entry.rsplit('=').next().unwrap_or(entry).to_owned()).collect();
        let id = ["ZOO_MY_ID", "ZOO_SERVER_ID", "ZOOKEEPER_SERVER_ID"]
            .iter()
            .find_map(|name| self.environment.get(*name)?.parse().ok());
        input.zookeepers.push(ZooKeeper {
            name: self.name,
            id,
            hosts: self.hosts,
            members,
            replicas: self.replicas,
        });
    }

    /// wurstmeister's `orders:3:1,audit:1:1:compact`: name, partitions, replicas, cleanup policy.
    fn create_topics(&mut self, input: &mut Input) {
        if image::ignores_create_topics(&self.image) {
            return;
        }
        let separator = self.environment.remove("KAFKA_CREATE_TOPICS_SEPARATOR").unwrap_or(",".into());
        let list =
            ["KAFKA_CREATE_TOPICS", "CREATE_TOPICS"].iter().find_map(|name| self.environment.remove(*name));
        let list = list.unwrap_or_default();
        let is_separator =
            |c: char| c.is_whitespace() || (separator.chars().count() == 1 && separator.contains(c));
        for topic in list.trim_matches(['"', '\'']).split(is_separator).filter(|topic| !topic.is_empty()) {
            let parts: Vec<&str> = topic.split(':').collect();
            let policy = parts.get(3).map(|policy| ("cleanup.policy".to_owned(), (*policy).to_owned()));
            shell::declare(
                parts[0],
                (parts.get(1).copied(), parts.get(2).copied()),
                Vec::from_iter(policy),
                input,
            );
        }
    }

    /// Bitnami's image reads its variables only if no properties file is mounted (`setup.sh`).
    fn prefers_file(&self) -> bool {
        image::is_bitnami(&self.image) && (self.mounts_properties || !self.mounted.is_empty())
    }

    /// A server's settings, and the names of the variables that are not among them.
    fn server_settings(&self) -> (Config, Vec<String>) {
        let (from_environment, mut others) = settings(&self.image, self.environment.clone());
        let mut config = self.mounted.clone();
        if self.prefers_file() {
            // Where the file is missing or a script completes it, the variables still identify the server.
            let is_kept =
                |key: &String| SERVER_KEYS.contains(&key.as_str()) && !self.mounted.contains_key(key);
            config.extend(from_environment.into_iter().filter(|(key, _)| is_kept(key)));
            let is_ignored = |(name, value): &(&String, &String)| {
                let (setting, _) = settings(&self.image, Config::from([((*name).clone(), (*value).clone())]));
                setting.keys().any(|key| !is_kept(key))
            };
            others.extend(self.environment.iter().filter(is_ignored).map(|(name, _)| name.clone()));
        } else {
            config.extend(from_environment);
        }
        config.extend(self.overrides());
        (config, others)
    }

    fn add_server(mut self, input: &mut Input) {
        self.create_topics(input);
        shell::create_topics(&self.name, &self.script(), input);
        let (mut config, others) = self.server_settings();
        if ["RACK_COMMAND", "BROKER_RACK_COMMAND"].iter().any(|name| self.environment.contains_key(*name)) {
            config.entry("broker.rack".into()).or_insert(UNRESOLVED_RACK.into());
        }
        let known = &mut input.known;
        for name in others {
            match is_secret(&name) {
                true => drop(known.left.secrets.insert(name)),
                false => known.remarks.push(remark::variables(name)),
            }
        }
        known.remarks.extend(self.missing.iter().map(remark::missing_files));
        known.remarks.extend(self.unread.iter().map(remark::fields));
        if !self.command.is_empty() {
            known.remarks.push(remark::commands_not_run(&self.name));
        }
        let uses_zookeeper =
            image::has_own_zookeeper(&self.image) || self.environment.contains_key("ZOOKEEPER_HOST");
        let has_mode = ["process.roles", "zookeeper.connect", "controller.quorum.voters"]
            .iter()
            .any(|key| config.contains_key(*key));
        let has_controller_listener = config.get("listeners").is_some_and(|all| all.contains("CONTROLLER"));
        let defaults_to_kraft = self.image.contains("apache/kafka")
            || (image::is_bitnami(&self.image) && has_controller_listener);
        let is_plain =
            self.missing.is_empty() && self.missing_properties.is_empty() && self.command.is_empty();
        let is_standalone =
            !has_mode && ((defaults_to_kraft && is_plain) || self.image.contains("confluent-local"));
        if is_standalone {
            known.remarks.push(remark::image_defaults(&self.name));
            config.insert("process.roles".into(), "broker,controller".into());
            config.entry("node.id".into()).or_insert("1".into());
        }
        let is_kraft =
            ["process.roles", "controller.quorum.voters"].iter().any(|key| config.contains_key(*key));
        // The mode may be in the missing properties.
        let may_be_kraft = !has_mode && !self.missing_properties.is_empty();
        let release = image::server_release(&self.image, is_kraft, &mut known.remarks)
            .or_else(|| image::server_release(&self.image, is_kraft || may_be_kraft, &mut known.remarks));
        if self.replicas > 1 {
            // Replicas cannot share an id.
            config.retain(|key, _| key != "node.id" && key != "broker.id");
        }
        for replica in 0..self.replicas {
            let name = if self.replicas > 1 { format!("{}-{replica}", self.name) } else { self.name.clone() };
            let fits = input.add_server(Server {
                hosts: self.hosts.iter().cloned().chain([format!("{}-{replica}", self.name)]).collect(),
                cluster: is_standalone.then(|| name.clone()),
                name,
                config: config.clone(),
                release: release.clone(),
                is_deployed: true,
                is_isolated: self.is_isolated,
                uses_zookeeper,
                missing_properties: self.missing_properties.clone(),
                is_incomplete: !self.missing.is_empty(),
                prefers_file: self.prefers_file(),
            });
            if !fits {
                break;
            }
        }
    }
}
