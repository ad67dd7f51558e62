//! Turns Compose services into containers, resolving `extends`, `env_file`, mounted properties and variables.

use super::container::{self, Container};
use super::files::base_name;
use super::server::Config;
use super::yaml::{self, items, plain, take, take_text};
use super::{Input, properties, variables};
use crate::remark;
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The services of the files that `extends` refers to, by path; `None` if a file is missing or has none.
type BaseFiles = BTreeMap<String, Option<Rc<Map<String, Value>>>>;

/// The maximum length of an `extends` chain, which also stops cycles.
const MAX_EXTENDS: usize = 8;

/// The services of a document. Version 1 files, and many excerpts, have them at the top level.
pub(super) fn services(document: &Value) -> Option<Map<String, Value>> {
    let top = document.as_object()?;
    let is_service = |service: &Value| {
        ["image", "build"].iter().any(|key| service.get(key).is_some_and(Value::is_string))
            || ["environment", "extends"].iter().any(|key| service.get(key).is_some())
    };
    match top.get("services").and_then(Value::as_object) {
        Some(services) => Some(services.clone()),
        None if is_service(document) && top.contains_key("environment") => {
            Some(Map::from_iter([("kafka".to_owned(), document.clone())]))
        }
        None => {
            let mut services = top.clone();
            services.retain(|name, _| !["version", "volumes", "networks"].contains(&name.as_str()));
            (!services.is_empty() && services.values().all(is_service)).then_some(services)
        }
    }
}

/// Adds the services of one file; they override those of the same name, as with `docker compose -f a -f b`.
pub(super) fn add(document: &Value, services: Map<String, Value>, input: &mut Input) {
    for include in items(document.get("include").cloned()) {
        for path in items(Some(include.get("path").unwrap_or(&include).clone())).iter().map(plain) {
            // An included file that was provided is read separately.
            if !input.files.contains(&path) {
                input.known.remarks.push(remark::missing_files(path));
            }
        }
    }
    for (name, service) in services {
        let base = input.services.entry(name).or_insert(Value::Null);
        if input.budget.spend_on_yaml(base) {
            merge(base, service);
        }
    }
}

fn merge(base: &mut Value, mut service: Value) {
    let mut environment = entries(take(base, "environment"));
    environment.extend(entries(take(&mut service, "environment")));
    let mut merged = base.as_object().cloned().unwrap_or_default();
    merged.extend(service.as_object().cloned().unwrap_or_default());
    merged.insert("environment".into(), environment.into_iter().collect());
    *base = Value::Object(merged);
}

/// A map, or a list of `NAME=value`. A name without a value takes it from the shell.
fn entries(environment: Option<Value>) -> Config {
    let inherited = |name: &str| (name.to_owned(), format!("${{{name}}}"));
    match environment {
        Some(Value::Object(map)) => map
            .iter()
            .map(|(name, value)| if value.is_null() { inherited(name) } else { (name.clone(), plain(value)) })
            .collect(),
        list => {
            let entry = |item: Value| match (plain(&item).split_once('='), item.as_object()) {
                (_, Some(_)) => entries(Some(item)),
                (Some((name, value)), _) => Config::from([(name.trim().to_owned(), value.to_owned())]),
                (None, _) => Config::from([inherited(&plain(&item))]),
            };
            items(list).into_iter().flat_map(entry).collect()
        }
    }
}

/// Reads the services that were added.
pub(super) fn finish(input: &mut Input) {
    let services = std::mem::take(&mut input.services);
    if services.is_empty() {
        return;
    }
    let variables =
        input.attachment(".env").map(|text| variables::parse(&text, &input.budget)).unwrap_or_default();
    let ambiguous = ambiguous_names(&services);
    let mut base_files = BaseFiles::new();
    let mut containers = Vec::new();
    for name in services.keys() {
        let mut missing = Vec::new();
        let service = extended(name, &services, &mut base_files, &mut missing, input);
        let container = container(name, service, missing, &variables, &ambiguous, input);
        if !container.is_within(&input.budget) {
            return;
        }
        containers.push(container);
    }
    let servers = input.servers.len();
    container::read_all(containers, input);
    if input.servers.len() == servers {
        let names: Vec<&str> = services.keys().map(String::as_str).collect();
        input.known.remarks.push(remark::no_server(remark::shorten(&names)));
    }
}

/// The names of the properties files that are mounted from more than one folder.
fn ambiguous_names(services: &Map<String, Value>) -> BTreeSet<String> {
    let volumes = services.values().flat_map(|service| items(service.get("volumes").cloned()));
    let paths: BTreeSet<String> = volumes.filter_map(|volume| server_properties(&volume, "")).collect();
    let mut seen = BTreeSet::new();
    paths.iter().map(|path| base_name(path)).filter(|name| !seen.insert(*name)).map(str::to_owned).collect()
}

/// The service with everything that it inherits.
fn extended(
    name: &str,
    services: &Map<String, Value>,
    base_files: &mut BaseFiles,
    missing: &mut Vec<String>,
    input: &mut Input,
) -> Value {
    let mut service = services[name].clone();
    let mut base_file = None;
    for _ in 0..MAX_EXTENDS {
        let Some(extends) = take(&mut service, "extends") else { break };
        if let Some(file) = extends.get("file").map(plain) {
            let parse = || {
                let documents = yaml::parse(&input.attachment(&file)?, &input.budget).ok()?;
                documents.iter().find_map(self::services).map(Rc::new)
            };
            let Some(others) = base_files.entry(file.clone()).or_insert_with(parse) else {
                input.known.remarks.push(remark::missing_files(&file));
                missing.push(file);
                break;
            };
            base_file = Some(Rc::clone(others));
        }
        let services = base_file.as_deref().unwrap_or(services);
        let mut base =
            services.get(&plain(extends.get("service").unwrap_or(&extends))).cloned().unwrap_or_default();
        input.budget.spend_on_yaml(&base);
        merge(&mut base, service);
        service = base;
    }
    service
}

fn container(
    name: &str,
    mut service: Value,
    mut missing: Vec<String>,
    variables: &Config,
    ambiguous: &BTreeSet<String>,
    input: &mut Input,
) -> Container {
    let fill = |text: &str| variables::fill(text, variables);
    let mut environment = Config::new();
    for file in items(take(&mut service, "env_file")) {
        let path = fill(&plain(file.get("path").unwrap_or(&file)));
        match input.attachment(&path) {
            Some(text) => environment.extend(variables::parse(&text, &input.budget)),
            None => missing.push(path),
        }
    }
    let filled =
        entries(take(&mut service, "environment")).into_iter().map(|(name, value)| (name, fill(&value)));
    environment.extend(filled.take_while(|(_, value)| input.budget.spend(value.len())));
    let mut hosts = vec![name.to_owned()];
    hosts.extend(
        ["hostname", "container_name"]
            .iter()
            .filter_map(|key| take_text(&mut service, key))
            .map(|host| fill(&host)),
    );
    let networks = service.get("networks").and_then(Value::as_object).into_iter().flat_map(Map::values);
    hosts.extend(
        networks.flat_map(|network| items(network.get("aliases").cloned())).map(|alias| plain(&alias)),
    );
    let command = ["entrypoint", "command"].iter().flat_map(|key| items(take(&mut service, key)));
    let command = fill(&command.map(|word| plain(&word)).collect::<Vec<_>>().join(" "));
    let mut mounted = Config::new();
    let sources: Vec<String> = items(service.get("volumes").cloned())
        .iter()
        .filter_map(|item| server_properties(item, &command))
        .collect();
    let mut missing_properties = Vec::new();
    for source in &sources {
        // A file called `server.properties` cannot stand for those of several folders.
        let is_provided = !ambiguous.contains(base_name(source)) || input.files.has_path(source);
        match is_provided.then(|| input.attachment(source)).flatten() {
            Some(text) => mounted.extend(properties::parse(&text)),
            None => missing_properties.push(source.clone()),
        }
    }
    // Other servers have a `server.properties` too.
    let mounts_properties = !sources.is_empty() && service.to_string().contains("kafka");
    let replicas = ["deploy/replicas", "scale"]
        .iter()
        .find_map(|path| take_text(&mut service, path))
        .map(|count| fill(&count));
    if replicas.as_ref().is_some_and(|count| count.parse::<usize>().is_err()) {
        input.known.left.unfilled.insert(format!("{name}: replicas"));
    }
    Container {
        name: name.to_owned(),
        hosts,
        image: fill(&take_text(&mut service, "image").unwrap_or_default()),
        environment,
        command,
        replicas: replicas.and_then(|count| count.parse().ok()).unwrap_or(1),
        is_isolated: take(&mut service, "network_mode").is_none(),
        is_unready: false,
        mounted,
        mounts_properties,
        missing_properties,
        missing,
        unread: yaml::remaining("", &service),
    }
}

/// The host file that a volume mounts as the server's properties, either at the path in the command or at a standard
/// location.
fn server_properties(volume: &Value, command: &str) -> Option<String> {
    let (source, target) = match volume {
        Value::String(short) => {
            short.trim_end_matches(":ro").rsplit_once(":/").map(|(a, b)| (a.to_owned(), format!("/{b}")))?
        }
        long => (plain(long.get("source")?), plain(long.get("target")?)),
    };
    let arguments = command.split_once("kafka-server-start").map_or("", |(_, arguments)| arguments);
    let named = arguments.split([' ', '\n', '"', '\'', ';']).find(|word| word.ends_with(".properties"));
    let inside = named.and_then(|path| path.strip_prefix(target.trim_end_matches('/')));
    if let Some(rest) = inside.filter(|rest| rest.is_empty() || rest.starts_with('/')) {
        return Some(format!("{}{rest}", source.trim_end_matches('/')));
    }
    let file = base_name(&target);
    let is_server =
        ["server", "kafka.", "broker", "controller", "kraft"].iter().any(|start| file.starts_with(start));
    let is_directory = ["/mnt/shared/config", "/kafka/config", "/config/kraft"]
        .iter()
        .any(|end| target.trim_end_matches('/').ends_with(end));
    match is_directory {
        true => Some(format!("{}/server.properties", source.trim_end_matches('/'))),
        false => (is_server && file.contains(".properties")).then_some(source),
    }
}
