//! Chooses one value of each setting for the whole cluster: the most common value among the nodes that read it. A value
//! on another kind of node is reported.

use super::readers::{self, MIN_ISR, Readers};
use super::server::{Config, SHAPE, Server};
use super::settings::{self, is_placeholder};
use crate::known::{Clues, ClusterDescription};
use crate::remark::{self, Remark};
use kraftscope_core::config::{self, Group, Setting, Settings};
use kraftscope_core::release::Release;
use std::collections::{BTreeMap, BTreeSet};

/// Kafka's defaults where the simulator has smaller ones.
const KAFKA_DEFAULTS: [(&str, &str); 3] = [
    ("offsets.topic.num.partitions", "50"),
    ("transaction.state.log.num.partitions", "50"),
    ("max.connections", "2147483647"),
];

/// Reads `num.partitions` and `default.replication.factor`, and applies them to declared topics that do not set their
/// own. Those are created with `CreateTopics`, for which the controller supplies the defaults
/// (`ReplicationControlManager`). A broker's values apply to auto-created topics (`AutoTopicCreationManager`).
pub(super) fn topic_defaults(
    servers: &[Server],
    declared: &BTreeSet<String>,
    known: &mut ClusterDescription,
) {
    let mut defaults = |key: &str| {
        let of_brokers = topic_default(servers.iter().filter(|server| server.is_broker()), key, known);
        let controllers = || servers.iter().filter(|server| server.is_controller());
        let of_controllers = topic_default(controllers(), key, known);
        let is_unset = controllers().any(|controller| controller.is_known_to_lack(key));
        let for_declared = of_controllers.or(if is_unset { Some(1) } else { of_brokers });
        // Since KIP-1211, a broker without its own value leaves the choice to the controller.
        let sends_default = known.simulated_release().is_before(Release::V4_3)
            && servers.iter().any(|server| server.is_broker() && server.is_known_to_lack(key));
        let for_automatic = of_brokers.or(sends_default.then_some(1));
        if let Some((brokers, controllers)) = for_automatic.zip(for_declared)
            && brokers != controllers
        {
            known.remarks.push(remark::split_topic_default(key, brokers, controllers));
        }
        (of_brokers.or(of_controllers), for_declared)
    };
    let (partitions, declared_partitions) = defaults("num.partitions");
    let (factor, declared_factor) = defaults("default.replication.factor");
    known.default_partitions = partitions.map(u32::from).or(known.default_partitions);
    known.default_factor = factor.or(known.default_factor);
    // Without the servers' configuration their defaults are not known.
    if servers.iter().all(|server| server.config.is_empty()) {
        return;
    }
    for (_, topic) in known.topics.iter_mut().filter(|(name, _)| declared.contains(*name)) {
        topic.count =
            topic.count.or(declared_partitions.map(u32::from)).or(known.default_partitions).or(Some(1));
        topic.factor = topic.factor.or(declared_factor).or(known.default_factor).or(Some(1));
    }
}

fn topic_default<'a>(
    servers: impl Iterator<Item = &'a Server>,
    key: &str,
    known: &mut ClusterDescription,
) -> Option<u16> {
    let values: Vec<&str> = servers.filter_map(|server| server.get(key)).collect();
    let value = *values.first()?;
    if values.iter().any(|other| *other != value) {
        known.remarks.push(remark::conflict(format!("{key}={value}")));
    }
    let number = value.parse::<u16>().ok().filter(|number| *number > 0);
    if number.is_none() {
        let why = format!("Invalid value {value} for configuration {key}: Expected a positive number");
        known.remarks.push(remark::bad_setting(settings::excerpt(&why, 200)));
    }
    number
}

/// Adds the servers' settings to the description, whose mode and release must be known by now.
pub(super) fn server_settings(
    servers: &[Server],
    shared: &Config,
    clues: &Clues,
    known: &mut ClusterDescription,
) {
    let configs: Vec<Config> = servers.iter().map(|server| simulated(server, known)).collect();
    let keys: BTreeSet<&String> = configs.iter().flat_map(Config::keys).collect();
    let mut defaults = Settings::of(known.simulated_release());
    // With any record size, the size limits have Kafka's defaults.
    defaults.set_record_bytes(1);
    let shown = crate::elr::evidence(&known.topics, None).map(|evidence| evidence.is_enabled);
    let has_elr = clues.elr.or(shown).unwrap_or(defaults.features.elr);
    for setting in keys.into_iter().filter_map(|key| config::find(key)) {
        let is_shared = shared.contains_key(setting.key);
        let values = Values { setting, is_shared, servers, configs: &configs, defaults: &defaults };
        let readers = match known.is_zookeeper_mode() {
            true => readers::with_zookeeper(setting),
            false => readers::with_kraft(setting, has_elr),
        };
        if let Some(value) = values.choose(readers, &mut known.remarks) {
            known.settings.insert(setting.key.to_owned(), value.to_owned());
        }
    }
}

/// The server's simulated settings. Its other keys are reported, unless they have shaped the cluster.
fn simulated(server: &Server, known: &mut ClusterDescription) -> Config {
    let (shape, rest): (Config, Config) =
        server.config.clone().into_iter().partition(|(key, _)| SHAPE.contains(&key.as_str()));
    for (key, value) in shape.into_iter().filter(|(_, value)| !value.is_empty()) {
        let is_for_other_mode = match server.is_zookeeper_mode() {
            true => key.starts_with("controller.quorum."),
            false => key == "zookeeper.connect",
        };
        if is_for_other_mode {
            known.remarks.push(remark::other_mode(key));
        } else if is_placeholder(&value) {
            // An unresolved rack has its own remark.
            if key != "broker.rack" {
                known.left.unfilled.insert(key);
            }
        } else if key == "broker.id" && value != "-1" && server.id().is_some_and(|id| id != value) {
            known.remarks.push(remark::overridden(key));
        } else if key == "controller.quorum.voters" && server.has_malformed_voter() {
            let why = format!("Invalid value for configuration {key}: Expected id@host:port for each voter");
            known.remarks.push(remark::bad_setting(why));
        }
    }
    settings::of_broker(rest, known)
}

/// The values of one setting on all servers.
struct Values<'a> {
    setting: &'a Setting,
    /// Whether it is set for the whole cluster, including any nodes that the input lacks.
    is_shared: bool,
    servers: &'a [Server],
    /// The simulated settings of each server.
    configs: &'a [Config],
    defaults: &'a Settings,
}

impl<'a> Values<'a> {
    /// The value to simulate; `None` for the default.
    fn choose(&self, readers: Readers, remarks: &mut Vec<Remark>) -> Option<&'a str> {
        let key = self.setting.key;
        match readers {
            Readers::Brokers => self.of_readers(Server::is_broker, remark::set_on_controllers, remarks),
            Readers::Controllers if key == MIN_ISR => {
                self.of_readers(Server::is_controller, remark::min_isr_on_brokers, remarks)
            }
            Readers::Controllers => self.of_readers(Server::is_controller, remark::set_on_brokers, remarks),
            Readers::EachNode => {
                let all = self.on(|_| true);
                let main = match self.setting.group == Group::Quorum {
                    true => self.on(Server::is_controller),
                    false => self.on(Server::is_broker),
                };
                let value = most_common(if main.is_empty() { &all } else { &main });
                self.report_conflict(&all, value, remarks);
                value.or_else(|| most_common(&all).filter(|value| self.is_default(value)))
            }
            Readers::BothKinds => {
                let kinds = [self.on(Server::is_broker), self.on(Server::is_controller)];
                let [brokers, controllers] =
                    kinds.each_ref().map(|values| most_common(values) == Some("true"));
                if brokers != controllers && kinds.iter().all(|values| !values.is_empty()) {
                    remarks.push(remark::set_on_one_kind(key));
                    return Some("false");
                }
                self.of_all(kinds.iter().any(Vec::is_empty), remarks)
            }
            Readers::Nobody => {
                remarks.push(remark::other_mode(key));
                None
            }
        }
    }

    /// The value on the servers that read it. `problem` reports a value elsewhere that was meant to have an effect.
    fn of_readers(
        &self,
        reads: fn(&Server) -> bool,
        problem: fn(String) -> Remark,
        remarks: &mut Vec<Remark>,
    ) -> Option<&'a str> {
        let read = self.on(reads);
        if read.is_empty() {
            return self.of_all(true, remarks);
        }
        let value = most_common(&read);
        self.report_conflict(&read, value, remarks);
        let unread: BTreeSet<&str> = self.on(|server| !reads(server)).into_iter().flatten().collect();
        for other in unread.into_iter().filter(|other| Some(*other) != value) {
            let entry = format!("{}={other}", self.setting.key);
            // Kafka's sample `controller.properties` has broker settings, which do no harm if the brokers have their own.
            let is_superseded =
                value.is_some() && self.servers.iter().all(|server| reads(server) || !server.is_broker());
            let is_harmless = is_superseded || self.is_default(other);
            remarks.push(if is_harmless { remark::other_kind(entry) } else { problem(entry) });
        }
        value
    }

    /// The value on all servers, which is used if the input has no node that reads the setting.
    fn of_all(&self, lacks_readers: bool, remarks: &mut Vec<Remark>) -> Option<&'a str> {
        let all = self.on(|_| true);
        let value = most_common(&all);
        self.report_conflict(&all, value, remarks);
        if lacks_readers && !self.is_shared && value.is_some_and(|value| !self.is_default(value)) {
            remarks.push(remark::assumed_readers(self.setting.key));
        }
        value
    }

    /// The values on some servers, with `None` for the default. A server whose value is unknown is omitted.
    fn on(&self, is_included: impl Fn(&Server) -> bool) -> Vec<Option<&'a str>> {
        let key = self.setting.key;
        let included = self.servers.iter().zip(self.configs).filter(|(server, _)| is_included(server));
        included
            .filter(|(server, config)| config.contains_key(key) || server.is_known_to_lack(key))
            .map(|(_, config)| config.get(key).map(String::as_str))
            .collect()
    }

    fn report_conflict(&self, values: &[Option<&str>], chosen: Option<&str>, remarks: &mut Vec<Remark>) {
        let is_default = |value: Option<&str>| value.is_none_or(|value| self.is_default(value));
        if values.iter().any(|value| *value != chosen && !(is_default(*value) && is_default(chosen))) {
            let default = self.setting.show(self.defaults.default_of(self.setting));
            remarks.push(remark::conflict(format!("{}={}", self.setting.key, chosen.unwrap_or(&default))));
        }
    }

    fn is_default(&self, value: &str) -> bool {
        match KAFKA_DEFAULTS.iter().find(|(key, _)| *key == self.setting.key) {
            Some((_, default)) => *default == value,
            None => self.setting.parse(value).ok() == Some(self.defaults.default_of(self.setting)),
        }
    }
}

/// The value that is set most often; the first, on a tie.
fn most_common<'a>(values: &[Option<&'a str>]) -> Option<&'a str> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for value in values.iter().flatten() {
        *counts.entry(value).or_default() += 1;
    }
    values.iter().flatten().copied().rev().max_by_key(|value| counts[value])
}
