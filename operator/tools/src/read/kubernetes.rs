//! Kubernetes resources: workloads become containers, and Strimzi resources are passed to their own reader.

use super::container::{self, Container};
use super::limits::Budget;
use super::server::Config;
use super::yaml::{self, items, plain, take, take_text};
use super::{Input, properties, strimzi, symptoms};
use crate::remark;
use kraftscope_core::sort::Order;
use serde_json::Value;
use std::collections::BTreeMap;

/// The data of each ConfigMap, by name.
pub(super) type ConfigMaps = BTreeMap<String, Config>;

/// The text at a JSON pointer; empty if there is none.
pub(super) fn text(resource: &Value, pointer: &str) -> String {
    resource.pointer(pointer).map(plain).unwrap_or_default()
}

/// Reads the resources that were collected.
pub(super) fn finish(input: &mut Input) {
    let resources = distinct(std::mem::take(&mut input.resources), input);
    if resources.is_empty() || input.budget.is_exhausted() {
        return;
    }
    let before = (input.servers.len(), input.declared.len());
    let (own, resources): (Vec<Value>, Vec<Value>) = resources.into_iter().partition(strimzi::is_resource);
    let mut containers = Vec::new();
    let mut others = Vec::new();
    let maps = config_maps(&resources);
    for resource in &resources {
        let kind = text(resource, "/kind");
        if ["StatefulSet", "Deployment", "ReplicationController", "Pod", "Job"].contains(&kind.as_str()) {
            containers.extend(workload(resource.clone(), &maps, &input.budget));
        } else {
            // Other operators also define a `Kafka` kind.
            let version = text(resource, "/apiVersion");
            others.push(if version.contains('.') { format!("{kind} ({version})") } else { kind });
        }
    }
    input.known.remarks.extend(others.iter().map(remark::documents));
    others.extend(containers.iter().map(|container| container.name.clone()));
    container::read_all(containers, input);
    strimzi::read(own, input);
    if before == (input.servers.len(), input.declared.len()) && !input.known.has_broker_settings {
        others.order();
        others.dedup();
        input.known.remarks.push(remark::no_resource(remark::shorten(&others)));
    }
}

/// Merges the descriptions of each resource. A later one is often an excerpt or a patch.
fn distinct(resources: Vec<Value>, input: &mut Input) -> Vec<Value> {
    let mut distinct: Vec<Value> = Vec::new();
    let mut positions = BTreeMap::new();
    for resource in resources {
        let identity =
            ["/kind", "/metadata/name", "/metadata/namespace", "/metadata/labels/strimzi.io~1cluster"]
                .map(|pointer| text(&resource, pointer));
        let [kind, name, ..] = &identity;
        let at = *positions.entry(identity.clone()).or_insert(distinct.len());
        if at == distinct.len() || name.is_empty() {
            distinct.push(resource);
        } else if distinct[at] != resource {
            input.known.remarks.push(remark::described_twice(format!("{kind} {name}")));
            patch(&mut distinct[at], resource);
        }
    }
    distinct
}

/// Mappings are merged, and other values are replaced. A field that has only a comment changes nothing.
fn patch(base: &mut Value, later: Value) {
    match (base, later) {
        (Value::Object(base), Value::Object(later)) => {
            for (key, value) in later {
                patch(base.entry(key).or_insert(Value::Null), value);
            }
        }
        (_, Value::Null) => {}
        (base, later) => *base = later,
    }
}

fn config_maps(resources: &[Value]) -> ConfigMaps {
    let data = |map: &Value| Config::from_iter(yaml::take_pairs(&mut map.clone(), "data"));
    let maps = resources.iter().rev().filter(|resource| text(resource, "/kind") == "ConfigMap");
    maps.map(|map| (text(map, "/metadata/name"), data(map))).collect()
}

/// A copy of the data of the ConfigMap with this name.
fn config_map(name: &str, maps: &ConfigMaps, budget: &Budget) -> Option<Config> {
    maps.get(name).filter(|data| !budget.is_exhausted() && budget.spend_on_config(data)).cloned()
}

fn workload(mut resource: Value, maps: &ConfigMaps, budget: &Budget) -> Vec<Container> {
    let name = text(&resource, "/metadata/name");
    let is_unready = symptoms::is_unready(&resource);
    let replicas =
        take_text(&mut resource, "spec/replicas").and_then(|count| count.parse().ok()).unwrap_or(1);
    let mut hosts = vec![name.clone()];
    hosts.extend(take_text(&mut resource, "spec/serviceName"));
    let mut pod =
        take(&mut resource, "spec/template/spec").or_else(|| take(&mut resource, "spec")).unwrap_or_default();
    let mut mounted = Config::new();
    let mut scripts = Config::new();
    let mut missing = Vec::new();
    for volume in items(pod.get("volumes").cloned()) {
        let map = text(&volume, "/configMap/name");
        match config_map(&map, maps, budget) {
            Some(files) => {
                let of_server = files
                    .iter()
                    .filter(|(file, _)| file.contains("server.properties") || *file == "kafka.properties");
                mounted.extend(of_server.flat_map(|(_, text)| properties::parse(text)));
                scripts.extend(files.into_iter().filter(|(file, _)| file.ends_with(".sh")));
            }
            None if !map.is_empty() => missing.push(format!("ConfigMap {map}")),
            None => {}
        }
    }
    let specs = items(take(&mut pod, "containers"));
    let has_sidecars = specs.len() > 1;
    let container = |(at, mut spec): (usize, Value)| {
        let own = take_text(&mut spec, "name").unwrap_or_default();
        let mut missing = missing.clone();
        let environment = environment(&mut spec, maps, budget, &mut missing);
        let command = ["command", "args"].iter().flat_map(|key| items(take(&mut spec, key)));
        let command = command.map(|word| plain(&word)).collect::<Vec<_>>().join(" ");
        let called = scripts.iter().filter(|(file, _)| command.contains(*file));
        let command = called.fold(command.clone(), |all, (_, script)| format!("{all}\n{script}"));
        let image = take_text(&mut spec, "image").unwrap_or_default();
        let is_main =
            !has_sidecars || super::image::starts_broker(&image) || command.contains("kafka-server-start");
        Container {
            name: if at > 0 { format!("{name}/{own}") } else { name.clone() },
            hosts: hosts.clone(),
            image,
            environment,
            command,
            replicas,
            is_isolated: true,
            is_unready,
            mounts_properties: false,
            mounted: if is_main { mounted.clone() } else { Config::new() },
            missing_properties: Vec::new(),
            missing,
            unread: [
                yaml::remaining("", &spec),
                yaml::remaining("", &pod),
                yaml::remaining("", &resource["spec"]),
            ]
            .concat(),
        }
    };
    specs.into_iter().enumerate().map(container).take_while(|spec| spec.is_within(budget)).collect()
}

/// `envFrom`, then `env`. A value that Kubernetes fills in at run time becomes a placeholder.
pub(super) fn environment(
    spec: &mut Value,
    maps: &ConfigMaps,
    budget: &Budget,
    missing: &mut Vec<String>,
) -> Config {
    let mut environment = Config::new();
    for source in items(take(spec, "envFrom")) {
        let map = text(&source, "/configMapRef/name");
        let secret = text(&source, "/secretRef/name");
        match config_map(&map, maps, budget) {
            Some(data) => environment.extend(data),
            None => missing.push(if map.is_empty() {
                format!("Secret {secret}")
            } else {
                format!("ConfigMap {map}")
            }),
        }
    }
    for variable in items(take(spec, "env")) {
        let name = text(&variable, "/name");
        let referenced = maps
            .get(&text(&variable, "/valueFrom/configMapKeyRef/name"))
            .and_then(|data| data.get(&text(&variable, "/valueFrom/configMapKeyRef/key")))
            .filter(|value| budget.spend(value.len()))
            .cloned();
        let value = variable.get("value").map(plain).or(referenced).unwrap_or_else(|| format!("${{{name}}}"));
        environment.insert(name, value);
    }
    environment
}
