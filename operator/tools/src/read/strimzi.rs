//! Strimzi's `Kafka`, `KafkaNodePool` and `KafkaTopic`.
//!
//! Sources: `KafkaClusterSpec`, `KafkaTopicSpec`, and `NodeIdAssignor` for the ids of pools.

use super::kubernetes::text;
use super::limits::MAX_SERVERS;
use super::server::{Config, Server, UNRESOLVED_RACK};
use super::yaml::{self, items, plain, take, take_pairs, take_text};
use super::{Input, image, shell, symptoms};
use crate::remark;
use crate::tiering::SYSTEM_ENABLE;
use serde_json::Value;
use std::collections::BTreeSet;

pub(super) fn is_resource(resource: &Value) -> bool {
    let version = text(resource, "/apiVersion");
    let is_strimzi = version.is_empty() || version.contains("strimzi.io") || version.contains("eventstreams");
    is_strimzi && ["Kafka", "KafkaNodePool", "KafkaTopic"].contains(&text(resource, "/kind").as_str())
}

fn name(resource: &Value) -> String {
    text(resource, "/metadata/name")
}

fn annotation(resource: &Value, key: &str) -> String {
    text(resource, &format!("/metadata/annotations/strimzi.io~1{key}"))
}

/// The cluster that a resource is or belongs to; empty if it has no label.
fn cluster_of(resource: &Value) -> String {
    match text(resource, "/kind").as_str() {
        "Kafka" => name(resource),
        _ => text(resource, "/metadata/labels/strimzi.io~1cluster"),
    }
}

/// Reads the first cluster; the resources of other clusters are reported.
pub(super) fn read(mut resources: Vec<Value>, input: &mut Input) {
    resources.sort_by_cached_key(|resource| text(resource, "/kind"));
    let cluster = resources.iter().map(cluster_of).find(|cluster| !cluster.is_empty()).unwrap_or_default();
    let mut kafka = Value::Null;
    let mut pools = Vec::new();
    for mut resource in resources {
        let kind = text(&resource, "/kind");
        let own = cluster_of(&resource);
        if (!own.is_empty() && own != cluster) || (kind == "Kafka" && !kafka.is_null()) {
            let namespace = text(&resource, "/metadata/namespace");
            let other = match kind.as_str() {
                "Kafka" if own == cluster && !namespace.is_empty() => format!("{namespace}/{own}"),
                "Kafka" => own,
                _ => format!("{own}/{}", name(&resource)),
            };
            input.known.remarks.push(remark::other_cluster(other, &cluster));
        } else if kind == "Kafka" {
            input.clues.symptoms.has_unready_servers |= symptoms::is_unready(&resource);
            kafka = resource;
        } else if kind == "KafkaNodePool" {
            pools.push(resource);
        } else {
            topic(&mut resource, input);
        }
    }
    if !kafka.is_null() || !pools.is_empty() {
        nodes(&cluster, kafka, pools, input);
    }
}

fn replicas(resource: &mut Value, path: &str, input: &mut Input) -> usize {
    let Some(count) = take_text(resource, path) else { return 0 };
    if count.parse::<usize>().is_err() {
        input.known.left.unfilled.insert(path.replace('/', "."));
    }
    count.parse().unwrap_or(0).min(MAX_SERVERS + 1)
}

/// The settings of every node, with those that the operator derives (`KafkaBrokerConfigurationBuilder`).
fn settings(kafka: &mut Value, input: &mut Input) -> Config {
    let mut config = Config::from_iter(take_pairs(kafka, "spec/kafka/config"));
    if let Some(mut tiering) = take(kafka, "spec/kafka/tieredStorage") {
        config.insert(SYSTEM_ENABLE.into(), "true".into());
        take(&mut tiering, "type");
        report("", &tiering, input);
    }
    if take(kafka, "spec/kafka/rack").is_some() {
        config.insert("broker.rack".into(), UNRESOLVED_RACK.into());
    }
    config
}

/// The stated version, or else the image's. The metadata version is the last resort, because it can lag
/// behind after an upgrade.
fn release(kafka: &mut Value, is_kraft: bool, input: &mut Input) -> Option<String> {
    let is_version = |version: &String| version.starts_with(|c: char| c.is_ascii_digit());
    let stated = ["spec/kafka/version", "status/kafkaVersion"]
        .iter()
        .find_map(|path| take_text(kafka, path).filter(is_version));
    if stated.is_some() {
        return stated;
    }
    let tagged = image::server_release(&text(kafka, "/spec/kafka/image"), is_kraft, &mut input.known.remarks);
    if tagged.is_some() {
        take(kafka, "spec/kafka/image");
        return tagged;
    }
    let metadata = take_text(kafka, "spec/kafka/metadataVersion").filter(is_version)?;
    metadata.split('-').next().map(str::to_owned)
}

fn nodes(cluster: &str, mut kafka: Value, mut pools: Vec<Value>, input: &mut Input) {
    let config = settings(&mut kafka, input);
    let has_role = |pool: &Value, role: &str| text(pool, "/spec/roles").contains(role);
    if annotation(&kafka, "node-pools") == "disabled" {
        input
            .known
            .remarks
            .extend(pools.drain(..).map(|pool| remark::documents(format!("KafkaNodePool {}", name(&pool)))));
    }
    let uses_zookeeper = kafka.pointer("/spec/zookeeper").is_some()
        && annotation(&kafka, "kraft") != "enabled"
        && !pools.iter().any(|pool| has_role(pool, "controller"));
    input.known.release = release(&mut kafka, !uses_zookeeper, input).or(input.known.release.take());
    if uses_zookeeper {
        input.known.zookeepers =
            input.known.zookeepers.max(replicas(&mut kafka, "spec/zookeeper/replicas", input));
        input.known.uses_zookeeper = true;
    }
    let mut nodes: Vec<(u32, String)> = Vec::new();
    if pools.is_empty() && annotation(&kafka, "node-pools") != "enabled" {
        nodes.extend(
            (0..replicas(&mut kafka, "spec/kafka/replicas", input) as u32).map(|id| (id, "broker".into())),
        );
    }
    nodes.extend(pool_nodes(pools, input));
    if nodes.is_empty() {
        input.known.has_broker_settings = true;
        input.shared.extend(config.clone());
    }
    for (id, roles) in nodes {
        let mut config = config.clone();
        config.insert("node.id".into(), id.to_string());
        config.extend((!uses_zookeeper).then(|| ("process.roles".into(), roles)));
        let name = cluster.to_owned();
        let cluster = Some(cluster.to_owned());
        let fits = input.add_server(Server {
            name,
            config,
            cluster,
            is_deployed: true,
            uses_zookeeper,
            ..Server::default()
        });
        if !fits {
            break;
        }
    }
    for part in ["kafka", "zookeeper"] {
        let rest = take(&mut kafka, &format!("spec/{part}")).unwrap_or_default();
        report(&format!("{part}."), &rest, input);
    }
    report("", &kafka["spec"], input);
}

/// The id and the roles of each node in the pools.
fn pool_nodes(mut pools: Vec<Value>, input: &mut Input) -> Vec<(u32, String)> {
    let mut nodes = Vec::new();
    let mut used = BTreeSet::new();
    let mut fresh = 0..;
    // The operator lists pools by name. Ids that a pool already has are taken first.
    pools.sort_by_cached_key(|pool| (pool.pointer("/status/nodeIds").is_none(), name(pool)));
    for pool in &mut pools {
        let roles = take_text(pool, "spec/roles").unwrap_or_default();
        let mut wanted: Vec<u32> =
            items(take(pool, "status/nodeIds")).iter().filter_map(|id| plain(id).parse().ok()).collect();
        wanted.extend(id_ranges(&annotation(pool, "next-node-ids")));
        let ids = wanted.into_iter().chain(&mut fresh).filter(|id| used.insert(*id));
        nodes.extend(ids.take(replicas(pool, "spec/replicas", input)).map(|id| (id, roles.clone())));
        report("KafkaNodePool.", &pool["spec"], input);
        if nodes.len() > MAX_SERVERS {
            break;
        }
    }
    nodes
}

/// `[3, 4, 10-20]`.
fn id_ranges(text: &str) -> Vec<u32> {
    let range = |part: &str| {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        Some(first.trim().parse::<u32>().ok()?..=last.trim().parse().ok()?)
    };
    text.trim_matches(['[', ']']).split(',').filter_map(range).flatten().take(2 * MAX_SERVERS).collect()
}

fn topic(resource: &mut Value, input: &mut Input) {
    let name = take_text(resource, "spec/topicName").unwrap_or_else(|| name(resource));
    let partitions = take_text(resource, "spec/partitions");
    let factor = take_text(resource, "spec/replicas");
    let config = take_pairs(resource, "spec/config");
    shell::declare(&name, (partitions.as_deref(), factor.as_deref()), config, input);
    report("KafkaTopic.", &resource["spec"], input);
}

fn report(prefix: &str, rest: &Value, input: &mut Input) {
    input.known.remarks.extend(yaml::remaining(prefix, rest).iter().map(remark::fields));
}
