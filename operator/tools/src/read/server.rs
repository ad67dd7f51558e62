//! One Kafka process as described by its configuration, regardless of the kind of file.

use super::settings::is_placeholder;
use crate::remark::{self, Remark};
use std::collections::{BTreeMap, BTreeSet};

/// Settings by Kafka's key.
pub(super) type Config = BTreeMap<String, String>;

/// Adds entries to a configuration, and reports the values that they replace.
pub(super) fn overlay(
    config: &mut Config,
    entries: impl IntoIterator<Item = (String, String)>,
    remarks: &mut Vec<Remark>,
) {
    for (key, value) in entries {
        if config.get(&key).is_some_and(|before| *before != value && !is_placeholder(before)) {
            remarks.push(remark::overridden(&key));
        }
        config.insert(key, value);
    }
}

/// The `broker.rack` of a broker that gets its rack when it is deployed.
pub(super) const UNRESOLVED_RACK: &str = "${zone}";

/// Keys that determine the cluster's topology. They are not copied to `set` lines.
pub(super) const SHAPE: [&str; 9] = [
    "node.id",
    "broker.id",
    "process.roles",
    "broker.rack",
    "controller.quorum.voters",
    "controller.quorum.bootstrap.servers",
    "zookeeper.connect",
    "num.partitions",
    "default.replication.factor",
];

/// A broker, a controller, or both.
#[derive(Clone, Debug, Default)]
pub(super) struct Server {
    /// The name of the service, pod or file.
    pub(super) name: String,
    pub(super) config: Config,
    /// The host names under which other containers reach it.
    pub(super) hosts: Vec<String>,
    /// The Kafka version of its image.
    pub(super) release: Option<String>,
    /// Its cluster, if the input names it.
    pub(super) cluster: Option<String>,
    /// Whether the server comes from a deployment file, which lists all servers; a properties file describes only one.
    pub(super) is_deployed: bool,
    /// Whether the server has its own `localhost`.
    pub(super) is_isolated: bool,
    /// Whether the server uses ZooKeeper even though no address is given.
    pub(super) uses_zookeeper: bool,
    /// The properties files that it mounts, but that were not provided under their names.
    pub(super) missing_properties: Vec<String>,
    /// Whether some of its configuration is in another kind of file that was not provided.
    pub(super) is_incomplete: bool,
    /// Whether its image uses a mounted properties file instead of its variables.
    pub(super) prefers_file: bool,
}

/// A ZooKeeper service of a deployment.
#[derive(Clone, Debug, Default)]
pub(super) struct ZooKeeper {
    pub(super) name: String,
    pub(super) hosts: Vec<String>,
    /// Its `myid`.
    pub(super) id: Option<u32>,
    /// The hosts of its ensemble, if it lists them.
    pub(super) members: Vec<String>,
    pub(super) replicas: usize,
}

/// The first label of the host in `host:port`.
pub(super) fn host(address: &str) -> &str {
    let host = address.split(':').next().unwrap_or_default();
    if host.starts_with(|c: char| c.is_ascii_digit()) { host } else { host.split('.').next().unwrap_or(host) }
}

impl Server {
    /// A value that is set, even if only to a placeholder.
    fn raw(&self, key: &str) -> Option<&str> {
        self.config
            .get(key)
            .map(|value| value.trim_matches(['"', '\'', ' ']))
            .filter(|value| !value.is_empty())
    }

    /// A value that is set and known.
    pub(super) fn get(&self, key: &str) -> Option<&str> {
        self.raw(key).filter(|value| !is_placeholder(value))
    }

    /// Whether the server certainly uses the default of this setting.
    pub(super) fn is_known_to_lack(&self, key: &str) -> bool {
        !self.is_incomplete && self.missing_properties.is_empty() && self.raw(key).is_none()
    }

    pub(super) fn has_unresolved_rack(&self) -> bool {
        self.raw("broker.rack").is_some_and(is_placeholder)
    }

    pub(super) fn has_malformed_voter(&self) -> bool {
        let has_id = |voter: &str| voter.split_once('@').is_some_and(|(id, _)| id.parse::<u32>().is_ok());
        !self.list("controller.quorum.voters").into_iter().all(has_id)
    }

    /// The entries of a list; they may contain placeholders.
    fn list(&self, key: &str) -> Vec<&str> {
        let items = self.raw(key).unwrap_or_default().split(',').map(str::trim);
        items.filter(|item| !item.is_empty()).collect()
    }

    /// The configured id; -1 requests a generated one.
    pub(super) fn id(&self) -> Option<&str> {
        ["node.id", "broker.id"].iter().filter_map(|key| self.get(key)).find(|id| id.parse::<u32>().is_ok())
    }

    /// The roles in lowercase. Kafka rejects uppercase, but the intent is clear.
    pub(super) fn roles(&self) -> Vec<String> {
        let roles = self.get("process.roles").unwrap_or_default().split(',');
        roles.map(|role| role.trim().to_ascii_lowercase()).filter(|role| !role.is_empty()).collect()
    }

    pub(super) fn is_controller(&self) -> bool {
        match self.roles().as_slice() {
            [] => !self.is_zookeeper_mode() && self.voters().iter().any(|(id, _)| Some(*id) == self.id()),
            roles => roles.iter().any(|role| role == "controller"),
        }
    }

    pub(super) fn is_broker(&self) -> bool {
        self.roles().iter().any(|role| role == "broker")
            || !self.roles().iter().any(|role| role == "controller")
    }

    /// `process.roles` alone decides the mode (`KafkaConfig.requiresZookeeper`).
    pub(super) fn is_zookeeper_mode(&self) -> bool {
        self.raw("process.roles").is_none()
            && (self.uses_zookeeper || self.raw("zookeeper.connect").is_some())
    }

    /// Whether its own configuration names ZooKeeper, and no KRaft controllers as it would during a migration.
    pub(super) fn names_only_zookeeper(&self) -> bool {
        let of_kraft = ["process.roles", "controller.quorum.voters", "controller.listener.names"];
        self.raw("zookeeper.connect").is_some() && of_kraft.iter().all(|key| self.is_known_to_lack(key))
    }

    /// Ids and addresses in `controller.quorum.voters`.
    pub(super) fn voters(&self) -> Vec<(&str, &str)> {
        self.list("controller.quorum.voters").into_iter().filter_map(|voter| voter.split_once('@')).collect()
    }

    /// The id of the voter whose host and port are this server's. An image may set the id and the roles itself.
    pub(super) fn own_voter(&self) -> Option<&str> {
        let port = |address: &str| address.rsplit_once(':').map(|(_, port)| port.to_owned());
        let is_own = |address: &str| {
            let is_local = self.is_isolated && ["localhost", "127.0.0.1"].contains(&host(address));
            (is_local || self.hosts.iter().any(|own| own == host(address)))
                && self.list("listeners").into_iter().any(|listener| port(listener) == port(address))
        };
        let may_vote = self.roles().is_empty() && !self.is_zookeeper_mode();
        self.voters().into_iter().find(|(_, address)| may_vote && is_own(address)).map(|(id, _)| id)
    }

    /// The hosts of its listeners, and of its entry among the voters.
    pub(super) fn own_hosts(&self) -> Vec<&str> {
        let listeners =
            ["advertised.listeners", "listeners", "advertised.host.name"].map(|key| self.list(key));
        let listeners = listeners.concat().into_iter().filter_map(|listener| listener.rsplit("://").next());
        let as_voter = self.voters().into_iter().filter(|(id, _)| Some(*id) == self.id());
        listeners.chain(as_voter.map(|(_, address)| address)).map(host).collect()
    }

    /// Addresses in `controller.quorum.bootstrap.servers`.
    pub(super) fn bootstrap_controllers(&self) -> Vec<&str> {
        self.list("controller.quorum.bootstrap.servers")
    }

    /// Addresses in `zookeeper.connect`, and the chroot.
    pub(super) fn zookeepers(&self) -> (BTreeSet<&str>, &str) {
        let connect = self.raw("zookeeper.connect").unwrap_or_default();
        let (addresses, root) = connect.split_once('/').unwrap_or((connect, ""));
        (addresses.split(',').map(str::trim).filter(|address| !address.is_empty()).collect(), root)
    }

    /// The server's metadata endpoints. Two servers that share an endpoint belong to the same cluster.
    pub(super) fn endpoints(&self) -> BTreeSet<String> {
        if let Some(cluster) = &self.cluster {
            return BTreeSet::from([cluster.clone()]);
        }
        let (zookeepers, root) =
            if self.is_zookeeper_mode() { self.zookeepers() } else { Default::default() };
        let voters = self.voters().into_iter().map(|(_, address)| address);
        let controllers = voters.chain(self.bootstrap_controllers()).map(|address| (address, ""));
        let all = zookeepers.into_iter().map(|address| (address, root)).chain(controllers);
        let endpoint = |(address, root): (&str, &str)| {
            let is_local = ["localhost", "127.0.0.1", "0.0.0.0", ""].contains(&host(address));
            if !is_local {
                format!("{}/{root}", host(address))
            } else if self.is_isolated
                && let Some(own) = self.hosts.first()
            {
                format!("{own}/{root}")
            } else {
                format!("localhost:{}/{root}", address.rsplit(':').next().unwrap_or_default())
            }
        };
        all.filter(|(address, _)| !is_placeholder(address)).map(endpoint).collect()
    }
}

/// The remark for a ZooKeeper setting or variable. Groups, weights and observers change which servers form a quorum.
pub(super) fn zookeeper_remark(key: &str, value: &str) -> Option<Remark> {
    let name = key.to_ascii_lowercase();
    let name = name.trim_start_matches("zookeeper_").trim_start_matches("zoo_");
    let is_member = name.starts_with("server.") || ["servers", "server_id", "my_id"].contains(&name);
    let is_observer = value == "observer" || value.contains(":observer");
    if name.starts_with("group") || name.starts_with("weight") || is_observer {
        return Some(remark::zookeeper_quorum(key));
    }
    (!is_member).then(|| remark::zookeeper_settings(key))
}
