//! Helm values for Bitnami's Kafka chart, Confluent's `cp-kafka` and the old `incubator/kafka`, alone or as a subchart.
//!
//! Values do not name their chart, so it is inferred from the fields and reported (`chart`). Node counts that are not set take the
//! chart's defaults.

use super::chart::{Chart, SETTING_FIELDS, SINGLE_SETTINGS, has};
use super::container;
use super::server::{Config, SHAPE, Server, UNRESOLVED_RACK};
use super::settings::{self, is_broker_only};
use super::yaml::{self, items, plain, take, take_pairs, take_text};
use super::{Input, image, kubernetes, properties, shell};
use crate::remark;
use serde_json::{Value, json};

/// Fields that are distinctive of these charts.
const TYPICAL: [&str; 22] = [
    "/controller/replicaCount",
    "/controller/controllerOnly",
    "/controller/extraConfig",
    "/controller/persistence",
    "/broker/replicaCount",
    "/kraft/enabled",
    "/extraConfig",
    "/extraConfigYaml",
    "/overrideConfiguration",
    "/configurationOverrides",
    "/listeners/client",
    "/listeners/interbroker",
    "/listeners/controller",
    "/cp-zookeeper/enabled",
    "/zookeeper/enabled",
    "/zookeeper/replicaCount",
    "/provisioning/topics",
    "/externalAccess/enabled",
    "/externalZookeeper",
    "/auth/clientProtocol",
    "/sasl/client",
    "/brokers",
];

/// Fields that most charts have, and that therefore identify none.
const GENERIC: [&str; 12] = [
    "enabled",
    "replicaCount",
    "persistence",
    "resources",
    "service",
    "metrics",
    "global",
    "heapOpts",
    "nodeSelector",
    "tolerations",
    "affinity",
    "fullnameOverride",
];

/// Fields that none of the supported charts has.
const FOREIGN: [&str; 8] = [
    "/kafka",
    "/env",
    "/storage",
    "/version",
    "/zookeeper/replicas",
    "/controller/replicas",
    "/broker/replicas",
    "/nodePools",
];

/// The defaults of Bitnami's chart before version 24 that differ from Kafka's.
const OLD_BITNAMI_DEFAULTS: [(&str, &str); 3] = [
    ("offsets.topic.replication.factor", "1"),
    ("transaction.state.log.replication.factor", "1"),
    ("transaction.state.log.min.isr", "1"),
];

/// Converts `numPartitions`, as used by Bitnami's chart before version 24, to `num.partitions`. Two fields are not named
/// after their settings.
fn dotted(field: &str) -> String {
    match field {
        "maxMessageBytes" => return "message.max.bytes".into(),
        "logsDirs" => return "log.dirs".into(),
        _ => {}
    }
    field
        .chars()
        .flat_map(|c| c.is_ascii_uppercase().then_some('.').into_iter().chain([c.to_ascii_lowercase()]))
        .collect()
}

fn image_of(values: &Value) -> String {
    let repository = kubernetes::text(values, "/image/repository");
    let tag = kubernetes::text(values, "/image/tag");
    match values.get("image").and_then(Value::as_str) {
        Some(image) if image.contains(':') => image.to_owned(),
        Some(image) => format!("{image}:{}", kubernetes::text(values, "/imageTag")),
        None if repository.is_empty() => String::new(),
        None => format!("{repository}:{tag}"),
    }
}

/// Whether these are the values of a supported chart. The values of any other chart are meaningless without its
/// templates, so any evidence of another chart is decisive.
fn is_chart(is_named_kafka: bool, values: &Value) -> bool {
    let image = image_of(values);
    let is_confluent =
        has(values, "/configurationOverrides") || has(values, "/imageTag") || has(values, "/brokers");
    let is_known_image = image.is_empty()
        || (image::starts_broker(&image) && (is_confluent || image::is_bitnami(&image) || signs(values) > 2));
    let is_foreign = (FOREIGN.iter().any(|pointer| has(values, pointer)) && signs(values) < 4)
        || values.get("brokers").is_some_and(|value| !value.is_number())
        || (!is_confluent && (has(values, "/replicas") || values["image"].is_string()));
    let is_generic =
        values.as_object().is_some_and(|fields| fields.keys().all(|field| GENERIC.contains(&field.as_str())));
    let is_counted = has(values, "/replicaCount") && (is_generic || !image.is_empty());
    is_known_image
        && !is_foreign
        && signs(values) + usize::from(is_named_kafka) * (1 + usize::from(is_counted)) >= 2
}

/// The number of distinctive fields and Kafka settings in the values.
fn signs(values: &Value) -> usize {
    let maps = ["", "/config", "/broker/config", "/controller/config"].map(|pointer| values.pointer(pointer));
    let fields = maps.into_iter().flatten().filter_map(Value::as_object).flat_map(|map| map.keys());
    let settings = fields.map(|field| dotted(field)).filter(|key| key.contains('.') && is_broker_only(key));
    TYPICAL.iter().filter(|pointer| has(values, pointer)).count() + settings.count()
}

/// The field that holds the chart's values; empty for the top level.
fn locate(is_named_kafka: bool, document: &Value) -> Option<String> {
    let mut fields = document.as_object().into_iter().flatten();
    let subchart = fields.find(|(field, values)| {
        (*field == "cp-kafka" && values.is_object() && !has(values, "/environment"))
            || (*field == "kafka" && is_chart(true, values))
    });

    let top = is_chart(is_named_kafka, document).then(String::new);
    subchart
        .filter(|(_, values)| top.is_none() || signs(values) >= signs(document))
        .map(|(field, _)| field.clone())
        .or(top)
}

/// Whether the document is Helm values, even if it could pass for Compose services.
pub(super) fn is_values(is_named_kafka: bool, document: &Value) -> bool {
    let is_service = |service: &Value| has(service, "/environment") || has(service, "/ports/0");
    !has(document, "/services")
        && !document.as_object().is_some_and(|all| all.values().any(is_service))
        && locate(is_named_kafka, document).is_some()
}

/// Returns whether the document was the values of a Kafka chart.
pub(super) fn read(is_named_kafka: bool, mut document: Value, input: &mut Input) -> bool {
    let Some(field) = locate(is_named_kafka, &document) else { return false };
    let mut values =
        if field.is_empty() { document.take() } else { take(&mut document, &field).unwrap_or_default() };
    if take_text(&mut values, "enabled").as_deref() == Some("false") {
        input.known.remarks.push(remark::disabled_chart(format!("{field}.enabled").trim_start_matches('.')));
        return true;
    }
    let chart = Chart::of(&field, &values);
    let tag = kubernetes::text(&values, if chart.is_bitnami() { "/image/tag" } else { "/imageTag" });
    let image = match image_of(&values) {
        image if image.is_empty() => format!("{}:{tag}", chart.image()),
        image => image,
    };
    let remarks = &mut input.known.remarks;
    remarks
        .extend(chart.contradicted_versions(&values).map(|versions| remark::chart_version(versions, &tag)));
    remarks.extend(take_foreign(chart, &mut values).iter().map(remark::foreign_fields));
    for path in ["image", "imageTag"] {
        take(&mut values, path);
    }
    // ZooKeeper may be a subchart next to Kafka's.
    if !has(&values, "/zookeeper/replicaCount")
        && values.get("zookeeper").is_none_or(Value::is_object)
        && let Some(count) = take(&mut document, "zookeeper/replicaCount")
    {
        values["zookeeper"]["replicaCount"] = count;
    }
    let base = Server { cluster: Some("helm".into()), is_deployed: true, ..Server::default() };
    let mut reader = Reader { chart, values, image, base, input };
    reader.racks();
    match chart {
        Chart::Bitnami23 => reader.old_bitnami(),
        Chart::Bitnami24 | Chart::Bitnami32 => reader.bitnami(),
        Chart::Confluent => reader.confluent(take_text(&mut document, "cp-zookeeper/servers")),
        Chart::Incubator => reader.incubator(),
    }
    reader.topics();
    let mut rest = yaml::remaining("", &document);
    for part in ["controller", "broker", "zookeeper"] {
        rest.extend(yaml::remaining(
            &format!("{part}."),
            &take(&mut reader.values, part).unwrap_or_default(),
        ));
    }
    rest.extend(yaml::remaining("", &reader.values));
    input.known.remarks.extend(rest.iter().map(remark::fields));
    true
}

/// Removes the fields with settings that this chart does not read, and returns the names of those that are not empty.
fn take_foreign(chart: Chart, values: &mut Value) -> Vec<String> {
    let is_foreign = |field: &str| match SETTING_FIELDS.contains(&field) {
        true => !chart.reads(field),
        false if SINGLE_SETTINGS.contains(&field) => {
            chart != Chart::Bitnami23 && !(chart.is_bitnami() && field == "interBrokerProtocolVersion")
        }
        false => {
            let key = dotted(field);
            key != field && !SHAPE.contains(&key.as_str()) && settings::matters(&key)
        }
    };
    let mut names = Vec::new();
    for (pointer, prefix) in [("", ""), ("/controller", "controller."), ("/broker", "broker.")] {
        let Some(fields) = values.pointer_mut(pointer).and_then(Value::as_object_mut) else { continue };
        let (foreign, own) = std::mem::take(fields).into_iter().partition(|(field, _)| is_foreign(field));
        *fields = own;
        names.extend(yaml::remaining(prefix, &Value::Object(foreign)));
    }
    names
}

/// The settings in Bitnami's fields for all nodes, or for one kind.
struct Sources {
    /// Whether `existingConfigmap` is set.
    has_own_map: bool,
    config: Config,
    extra: Config,
    extra_yaml: Config,
    overrides: Config,
    environment: Config,
}

struct Reader<'a> {
    chart: Chart,
    /// The fields that have not been read yet.
    values: Value,
    image: String,
    /// The configuration shared by all nodes.
    base: Server,
    input: &'a mut Input,
}

impl Reader<'_> {
    fn number(&mut self, path: &str, default: usize) -> usize {
        let number = take_text(&mut self.values, path).map(|text| text.parse::<usize>());
        if number.as_ref().is_some_and(Result::is_err) {
            self.input.known.left.unfilled.insert(path.replace('/', "."));
        }
        number.and_then(Result::ok).unwrap_or(default)
    }

    fn flag(&mut self, path: &str) -> Option<bool> {
        take_text(&mut self.values, path)?.parse().ok()
    }

    /// The settings in a mapping or in the text of a properties file.
    fn properties(&mut self, path: &str) -> Config {
        let mut config = Config::from_iter(take_pairs(&mut self.values, path));
        config.extend(properties::parse(&take_text(&mut self.values, path).unwrap_or_default()));
        config
    }

    /// The settings among these environment variables.
    fn variables(&mut self, environment: Config) -> Config {
        let (config, others) = container::settings(self.chart.image(), environment);
        self.input.known.remarks.extend(others.iter().map(remark::variables));
        config
    }

    /// Bitnami's fields at the top level, or below `controller/` or `broker/`.
    fn sources(&mut self, prefix: &str) -> Sources {
        let existing = take_text(&mut self.values, &format!("{prefix}existingConfigmap"));
        self.input
            .known
            .remarks
            .extend(existing.iter().map(|map| remark::missing_files(format!("ConfigMap {map}"))));
        self.base.is_incomplete |= existing.is_some();
        let mut spec = json!({ "env": take(&mut self.values, &format!("{prefix}extraEnvVars")) });
        let maps = kubernetes::ConfigMaps::new();
        let mut environment = kubernetes::environment(&mut spec, &maps, &self.input.budget, &mut Vec::new());
        // Since version 24 the chart mounts a properties file, so the image reads no settings from variables.
        if self.chart != Chart::Bitnami23 {
            self.input.known.remarks.extend(std::mem::take(&mut environment).keys().map(remark::variables));
        }
        Sources {
            has_own_map: existing.is_some(),
            config: self.properties(&format!("{prefix}config")),
            extra: self.properties(&format!("{prefix}extraConfig")),
            extra_yaml: self.properties(&format!("{prefix}extraConfigYaml")),
            overrides: self.properties(&format!("{prefix}overrideConfiguration")),
            environment: self.variables(environment),
        }
    }

    /// The settings of one kind of node in Bitnami's chart since version 24.
    fn node_settings(&mut self, common: &Sources, prefix: &str) -> Config {
        let own = self.sources(prefix);
        let mut config = Config::new();
        // An existing ConfigMap replaces the whole file, and `config` replaces the generated part with its extras.
        if !common.has_own_map && !own.has_own_map {
            config = if own.config.is_empty() { common.config.clone() } else { own.config };
            if config.is_empty() {
                let extras = [&common.extra, &own.extra, &common.extra_yaml, &own.extra_yaml];
                config.extend(extras.into_iter().flat_map(Config::clone));
            }
            config.extend(common.overrides.clone().into_iter().chain(own.overrides));
        }
        config
    }

    /// Bitnami's chart can look up each broker's zone when it starts.
    fn racks(&mut self) {
        let is_assigned = match self.chart {
            Chart::Bitnami23 | Chart::Bitnami24 => {
                take_text(&mut self.values, "brokerRackAssignment").is_some()
            }
            Chart::Bitnami32 => self.flag("brokerRackAwareness/enabled") == Some(true),
            Chart::Confluent | Chart::Incubator => false,
        };
        if is_assigned {
            self.base.config.entry("broker.rack".into()).or_insert(UNRESOLVED_RACK.into());
        }
    }

    /// Adds nodes with consecutive ids. Without roles they are brokers in ZooKeeper mode.
    fn add(&mut self, (first, count): (usize, usize), roles: &str, own: &Config) {
        self.base.release =
            image::server_release(&self.image, !roles.is_empty(), &mut self.input.known.remarks);
        for id in first..first.saturating_add(count) {
            let mut server =
                Server { name: format!("kafka-{id}"), uses_zookeeper: roles.is_empty(), ..self.base.clone() };
            server.config.extend(own.clone());
            server.config.remove("broker.id");
            server
                .config
                .extend([("node.id".into(), id.to_string()), ("process.roles".into(), roles.into())]);
            if !self.input.add_server(server) {
                break;
            }
        }
    }

    /// `external` is the field with the address of an ensemble that the chart does not deploy.
    fn zookeepers(&mut self, is_enabled: bool, external: &str, default: usize) {
        let external = take_text(&mut self.values, external);
        let count = match external {
            Some(servers) if !is_enabled => servers.split(',').count(),
            _ if is_enabled && self.chart == Chart::Confluent => self.number("cp-zookeeper/servers", default),
            _ if is_enabled => self.number("zookeeper/replicaCount", default),
            _ => 0,
        };
        self.input.known.zookeepers = self.input.known.zookeepers.max(count);
    }

    fn bitnami(&mut self) {
        self.input.known.remarks.push(remark::chart("bitnami/kafka ≥ 24"));
        let has_zookeeper = self.flag("zookeeper/enabled") == Some(true);
        let has_external = !kubernetes::text(&self.values, "/externalZookeeper/servers").is_empty();
        let is_kraft = self.flag("kraft/enabled").unwrap_or(!has_zookeeper && !has_external);
        let controllers = (
            self.number("controller/minId", 0),
            self.number("controller/replicaCount", if is_kraft { 3 } else { 0 }),
        );
        let brokers = (self.number("broker/minId", 100), self.number("broker/replicaCount", 0));
        let is_dedicated = self.flag("controller/controllerOnly") == Some(true);
        let common = self.sources("");
        let of_controllers = self.node_settings(&common, "controller/");
        let of_brokers = self.node_settings(&common, "broker/");
        self.add(controllers, if is_dedicated { "controller" } else { "broker,controller" }, &of_controllers);
        self.add(brokers, if is_kraft { "broker" } else { "" }, &of_brokers);
        if !is_kraft {
            self.zookeepers(has_zookeeper, "externalZookeeper/servers", 1);
        } else if has_zookeeper {
            self.input.known.remarks.push(remark::unused_zookeepers("zookeeper"));
        }
    }

    fn old_bitnami(&mut self) {
        let sources = self.sources("");
        // A properties file replaces all variables, including those that the chart makes of its fields.
        if sources.config.is_empty() && !sources.has_own_map {
            self.base.config.extend(OLD_BITNAMI_DEFAULTS.map(|(key, value)| (key.into(), value.into())));
            for field in SINGLE_SETTINGS {
                // A leading underscore keeps Helm from printing a large number as a float.
                let value = take_text(&mut self.values, field);
                self.base
                    .config
                    .extend(value.map(|value| (dotted(field), value.trim_start_matches('_').to_owned())));
            }
            self.base.config.extend(sources.environment);
        } else if !sources.has_own_map {
            self.base.config.extend(sources.config);
        }
        let first = self.number("minBrokerId", 0);
        let nodes = (self.number("minId", first), self.number("replicaCount", 1));
        let has_zookeeper = self.flag("zookeeper/enabled");
        let has_external = !kubernetes::text(&self.values, "/externalZookeeper/servers").is_empty();
        if self.flag("kraft/enabled").unwrap_or(has_zookeeper == Some(false) && !has_external) {
            self.input.known.remarks.push(remark::chart("bitnami/kafka 22–23"));
            let roles =
                take_text(&mut self.values, "kraft/processRoles").unwrap_or("broker,controller".into());
            self.add(nodes, &roles, &Config::new());
        } else {
            self.input.known.remarks.push(remark::chart("bitnami/kafka < 24 (ZooKeeper)"));
            self.add(nodes, "", &Config::new());
            self.zookeepers(has_zookeeper != Some(false), "externalZookeeper/servers", 1);
        }
    }

    /// `zookeepers` is the size of the ensemble in the umbrella chart.
    fn confluent(&mut self, zookeepers: Option<String>) {
        self.input.known.remarks.push(remark::chart("confluentinc/cp-kafka"));
        let environment = Config::from_iter(take_pairs(&mut self.values, "customEnv"));
        self.add_brokers("brokers", environment);
        let is_enabled = self.flag("cp-zookeeper/enabled") != Some(false);
        let default = zookeepers.and_then(|count| count.parse().ok()).unwrap_or(3);
        self.zookeepers(is_enabled, "cp-zookeeper/url", default);
    }

    fn incubator(&mut self) {
        self.input.known.remarks.push(remark::chart("incubator/kafka"));
        let variable = |(name, value): (String, String)| (name.replace('.', "_").to_ascii_uppercase(), value);
        let environment = take_pairs(&mut self.values, "envOverrides").into_iter().map(variable).collect();
        self.add_brokers("replicas", environment);
        let is_enabled = self.flag("zookeeper/enabled") != Some(false);
        self.zookeepers(is_enabled, "zookeeper/url", 3);
    }

    /// Adds the brokers of a chart with `configurationOverrides`. `count` is the field with their number.
    fn add_brokers(&mut self, count: &str, environment: Config) {
        let mut config = Config::from_iter(take_pairs(&mut self.values, "configurationOverrides"));
        config.extend(self.variables(environment));
        let count = self.number(count, 3);
        self.add((0, count), "", &config);
    }

    fn topics(&mut self) {
        let mut topics = items(take(&mut self.values, "topics"));
        if self.flag("provisioning/enabled") == Some(true) {
            topics.extend(items(take(&mut self.values, "provisioning/topics")));
        }
        let defaults = ["numPartitions", "replicationFactor"]
            .map(|field| take_text(&mut self.values, &format!("provisioning/{field}")));
        for mut topic in topics {
            let name = take_text(&mut topic, "name").unwrap_or_else(|| plain(&topic));
            let partitions =
                take_text(&mut topic, "partitions").or(defaults[0].clone()).unwrap_or("1".into());
            let factor =
                take_text(&mut topic, "replicationFactor").or(defaults[1].clone()).unwrap_or("1".into());
            let mut config = take_pairs(&mut topic, "config");
            config.extend(settings::pairs(&take_text(&mut topic, "config").unwrap_or_default()));
            shell::declare(&name, (Some(&partitions), Some(&factor)), config, self.input);
            self.input.known.remarks.extend(yaml::remaining("topics.", &topic).iter().map(remark::fields));
        }
    }
}
