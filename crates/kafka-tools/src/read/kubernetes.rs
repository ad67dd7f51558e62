//! Kubernetes resources: workloads become containers, and Strimzi resources are passed to their own reader.

use super::container::{self, Container};
use super::server::Config;
use super::yaml::{self, items, plain, take, take_text};
use super::{Input, properties, strimzi};
use crate::remark;
use serde_json::Value;

/// The text at a JSON pointer; empty if there is none.
pub(super) fn text(resource: &Value, pointer: &str) -> String {
    resource.pointer(pointer).map(plain).unwrap_or_default()
}

/// Reads the resources that were collected.
pub(super) fn finish(input: &mut Input) {
    let resources = std::mem::take(&mut input.resources);
    if resources.is_empty() {
        return;
    }
    let before = (input.servers.len(), input.declared.len());
    let (own, resources): (Vec<Value>, Vec<Value>) = resources.into_iter().partition(strimzi::is_resource);
    let (mut containers, mut others) = (Vec::new(), Vec::new());
    for resource in &resources {
        let kind = text(resource, "/kind");
        if ["StatefulSet", "Deployment", "ReplicationController", "Pod", "Job"].contains(&kind.as_str()) {
            containers.extend(workload(resource.clone(), &resources));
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
        others.sort();
        others.dedup();
        input.known.remarks.push(remark::no_resource(remark::shorten(&others)));
    }
}

/// The data of the ConfigMap with this name.
fn config_map(name: &str, resources: &[Value]) -> Option<Config> {
    let is_meant = |it: &&Value| text(it, "/kind") == "ConfigMap" && text(it, "/metadata/name") == name;
    let mut found = resources.iter().find(is_meant)?.clone();
    Some(yaml::take_pairs(&mut found, "data").into_iter().collect())
}

fn workload(mut resource: Value, resources: &[Value]) -> Vec<Container> {
    let name = text(&resource, "/metadata/name");
    let replicas =
        take_text(&mut resource, "spec/replicas").and_then(|count| count.parse().ok()).unwrap_or(1);
    let mut hosts = vec![name.clone()];
    hosts.extend(take_text(&mut resource, "spec/serviceName"));
    let mut pod =
        take(&mut resource, "spec/template/spec").or_else(|| take(&mut resource, "spec")).unwrap_or_default();
    let (mut mounted, mut scripts, mut missing) = (Config::new(), Config::new(), Vec::new());
    for volume in items(pod.get("volumes").cloned()) {
        let map = text(&volume, "/configMap/name");
        match config_map(&map, resources) {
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
        let environment = environment(&mut spec, resources, &mut missing);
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
            mounts_properties: false,
            mounted: if is_main { mounted.clone() } else { Config::new() },
            missing,
            unread: [
                yaml::remaining("", &spec),
                yaml::remaining("", &pod),
                yaml::remaining("", &resource["spec"]),
            ]
            .concat(),
        }
    };
    specs.into_iter().enumerate().map(container).collect()
}

/// `envFrom`, then `env`. A value that Kubernetes fills in at run time becomes a placeholder.
pub(super) fn environment(spec: &mut Value, resources: &[Value], missing: &mut Vec<String>) -> Config {
    let mut environment = Config::new();
    for source in items(take(spec, "envFrom")) {
        let (map, secret) = (text(&source, "/configMapRef/name"), text(&source, "/secretRef/name"));
        match config_map(&map, resources) {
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
        let referenced = config_map(&text(&variable, "/valueFrom/configMapKeyRef/name"), resources)
            .and_then(|mut data| data.remove(&text(&variable, "/valueFrom/configMapKeyRef/key")));
        let value = variable.get("value").map(plain).or(referenced).unwrap_or_else(|| format!("${{{name}}}"));
        environment.insert(name, value);
    }
    environment
}
