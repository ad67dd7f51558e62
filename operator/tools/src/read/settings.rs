//! Decides for each setting whether it is simulated, and converts its value. Every key of every input passes through
//! [`simulated`], which either returns the setting or reports why it is left out.

use super::server::Config;
use crate::known::{ClusterDescription, is_name_char};
use crate::remark;
use kraftscope_core::config::{
    self, Bound, KeyUse, Kind, MAX_LONG, Scope, Setting, Type, UNLIMITED, Value, is_vendor_key,
};
use kraftscope_core::record::TopicConfig;
use std::cell::RefCell;
use std::collections::BTreeMap;

/// Words that mark a key, or a line, as sensitive.
const SECRET: [&str; 12] = [
    "passw",
    "secret",
    "jaas",
    "credential",
    "token",
    "keystore",
    "truststore",
    "private",
    "ssl.key",
    "oauth",
    "auth.user",
    "license",
];

/// Keys in larger units, with their millisecond equivalents. An earlier row takes precedence over a later one
/// (`KafkaConfig.logRetentionTimeMillis`, `logRollTimeMillis`).
const UNITS: [(&str, &str, i64); 3] = [
    ("log.retention.minutes", "log.retention.ms", 60_000),
    ("log.retention.hours", "log.retention.ms", 3_600_000),
    ("log.roll.hours", "log.roll.ms", 3_600_000),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Owner {
    Broker,
    Topic,
    Client,
}

/// Whether the value of this key must not be shown.
pub(super) fn is_secret(key: &str) -> bool {
    let key = key.to_ascii_lowercase();
    SECRET.iter().any(|word| key.contains(word))
}

/// The start of a line, for use in a remark. It is truncated before the first word that suggests a secret.
pub(super) fn excerpt(line: &str, length: usize) -> String {
    let words: Vec<&str> = line.split_whitespace().collect();
    let is_private = |word: &str| is_secret(word) || (word.contains("://") && word.contains('@'));
    let safe = words.iter().take_while(|word| !is_private(word)).count();
    let start: String = words[..safe].join(" ").chars().take(length).collect();
    if safe < words.len() { start + " …" } else { start }
}

/// Whether the value is a placeholder of a template, a shell or a config provider.
pub(super) fn is_placeholder(value: &str) -> bool {
    ["${", "$(", "{{", "<%", "%{"].iter().any(|mark| value.contains(mark)) || value.starts_with(['$', '<'])
}

/// [`config::key_use`] with a cache: it searches all of Kafka's keys, and every server and topic repeats the same few.
pub(super) fn key_use(key: &str) -> Option<KeyUse> {
    const MAX_CACHED_KEYS: usize = 100_000;
    thread_local! {
        static CACHE: RefCell<BTreeMap<String, Option<KeyUse>>> = RefCell::default();
    }
    CACHE.with_borrow_mut(|cache| {
        if cache.len() == MAX_CACHED_KEYS {
            cache.clear();
        }
        *cache.entry(key.to_owned()).or_insert_with(|| config::key_use(key))
    })
}

/// Whether brokers have this key and clients do not.
pub(super) fn is_broker_only(key: &str) -> bool {
    key_use(key).is_some_and(|uses| uses.broker && !uses.client)
}

/// Whether the key can change the scenario.
pub(super) fn matters(key: &str) -> bool {
    super::server::SHAPE.contains(&key)
        || key == TopicConfig::RemoteStorageEnable.names().0
        || [Owner::Broker, Owner::Topic].iter().any(|owner| find(*owner, key).is_some())
}

/// `a=1,b=x,y,c=2`: a comma starts a new entry only before a key and `=`, since Kafka prints lists without brackets.
pub(super) fn pairs(text: &str) -> Vec<(String, String)> {
    let mut pairs: Vec<(String, String)> = Vec::new();
    for part in text.split(',').filter(|part| !["", "...", "…"].contains(&part.trim())) {
        let is_key = |key: &str| key.trim().chars().all(is_name_char);
        match (part.split_once('=').filter(|(key, _)| is_key(key)), pairs.last_mut()) {
            (Some((key, value)), _) => pairs.push((key.trim().to_owned(), value.trim().to_owned())),
            (None, Some((_, value))) => value.extend([",", part.trim()]),
            (None, None) => pairs.push((part.trim().to_owned(), String::new())),
        }
    }
    pairs
}

/// The simulated settings of one server, by the simulator's keys.
pub(super) fn of_broker(mut config: Config, known: &mut ClusterDescription) -> Config {
    for (at, (key, millis, _)) in UNITS.iter().enumerate() {
        let is_outranked = config.contains_key(*millis)
            || UNITS[..at].iter().any(|(other, same, _)| same == millis && config.contains_key(*other));
        if is_outranked && config.remove(*key).is_some() {
            known.remarks.push(remark::overridden(key));
        }
    }
    let all = config.iter().filter_map(|(key, value)| simulated(Owner::Broker, key, value, known));
    all.map(|(setting, value)| (setting.key.to_owned(), value)).collect()
}

/// Applies the settings of a producer or consumer to all simulated clients.
pub(super) fn of_clients(config: Config, known: &mut ClusterDescription) {
    for (key, value) in config {
        if let Some((setting, value)) = simulated(Owner::Client, &key, &value, known)
            && known
                .settings
                .insert(setting.key.to_owned(), value.clone())
                .is_some_and(|other| other != value)
        {
            known.remarks.push(remark::conflict(format!("{key}={value}")));
        }
    }
}

/// Creates the topic if it is new, and applies its settings.
pub(super) fn of_topic(
    name: &str,
    entries: impl IntoIterator<Item = (String, String)>,
    known: &mut ClusterDescription,
) {
    let mut topic = known.topics.remove(name).unwrap_or_default();
    for (key, value) in entries {
        // This is the only topic config without a broker setting behind it.
        let remote = TopicConfig::RemoteStorageEnable;
        if key == remote.names().0 {
            match remote.read(&value) {
                Ok(enabled) => {
                    let value = remote.show(enabled);
                    if topic
                        .logs
                        .insert(remote.names().0, value.clone())
                        .is_some_and(|before| before != value)
                    {
                        known.remarks.push(remark::overridden(key));
                    }
                }
                Err(_) if is_placeholder(&value) => drop(known.left.unfilled.insert(key)),
                Err(error) => known.remarks.push(remark::bad_setting(excerpt(&error.to_string(), 200))),
            }
            continue;
        }
        let Some((setting, value)) = simulated(Owner::Topic, &key, &value, known) else { continue };
        let before = match TopicConfig::of_log(&key) {
            Some(log) => topic.logs.insert(log.names().0, value.clone()),
            None if setting.kind == Kind::Bool => {
                std::mem::replace(&mut topic.unclean, value.parse().ok()).map(|value| value.to_string())
            }
            None => std::mem::replace(&mut topic.min_isr, value.parse().ok()).map(|value| value.to_string()),
        };
        if before.is_some_and(|before| before != value) {
            known.remarks.push(remark::overridden(key));
        }
    }
    known.topics.insert(name.to_owned(), topic);
}

fn is_valid_for(owner: Owner, key: &str) -> Option<bool> {
    key_use(key).map(|uses| match owner {
        Owner::Broker => uses.broker,
        Owner::Topic => uses.topic,
        Owner::Client => uses.client,
    })
}

/// The simulator's setting for this key, and the factor between their units.
fn find(owner: Owner, key: &str) -> Option<(&'static Setting, i64)> {
    let unit = UNITS.iter().find(|(other, ..)| *other == key);
    let (own, factor) = match (TopicConfig::of_log(key), unit) {
        (Some(log), _) => (log.names().1, 1),
        (None, Some((_, millis, factor))) => (*millis, *factor),
        (None, None) => (key, 1),
    };
    // Brokers have a `request.timeout.ms` too, but the simulated one is the clients'.
    let fits = |setting: &&Setting| (setting.scope == Scope::Client) == (owner == Owner::Client);
    let is_valid =
        is_valid_for(owner, key) == Some(true) && !["client.rack", "group.instance.id"].contains(&key);
    if !is_valid {
        return None;
    }
    config::find(own).filter(fits).map(|setting| (setting, factor))
}

fn simulated(
    owner: Owner,
    key: &str,
    value: &str,
    known: &mut ClusterDescription,
) -> Option<(&'static Setting, String)> {
    let Some((setting, factor)) = find(owner, key) else {
        match is_valid_for(owner, key) {
            _ if is_secret(key) => drop(known.left.secrets.insert(key.to_owned())),
            Some(true) => drop(known.left.unplayed.insert(key.to_owned())),
            Some(false) => known.remarks.push(remark::misplaced(key)),
            None if is_vendor_key(key) => known.remarks.push(remark::vendor(key)),
            None => drop(known.left.unknown.insert(key.to_owned())),
        }
        return None;
    };
    if is_placeholder(value) {
        known.left.unfilled.insert(key.to_owned());
        return None;
    }
    let converted = match (setting.kind, value.parse::<i64>()) {
        (Kind::Millis | Kind::Seconds | Kind::Minutes | Kind::Count | Kind::Records, Ok(number)) => {
            convert_number(setting, key, number.saturating_mul(factor), known)
        }
        _ => convert_word(setting, key, value, known)?,
    };
    match setting.parse(&converted) {
        Ok(_) => Some((setting, converted)),
        Err(error) => {
            let why = error.to_string().replace(setting.key, key);
            known.remarks.push(remark::bad_setting(excerpt(&why, 200)));
            None
        }
    }
}

/// The nearest number that the simulator can represent. A number that Kafka rejects is left unchanged, so that the
/// simulator rejects it too.
fn convert_number(setting: &Setting, key: &str, number: i64, known: &mut ClusterDescription) -> String {
    if number < 0 && matches!(setting.key, "log.retention.ms" | "log.retention.bytes") {
        return "-1".into();
    }
    let is_unlimited = number < 0 && setting.key == "metadata.max.retention.bytes";
    let Ok(wanted) = u64::try_from(if is_unlimited { i64::MAX } else { number }) else {
        return number.to_string();
    };
    let is_too_large = setting.kafka_type == Type::Int && i32::try_from(number).is_err();
    if is_too_large || (wanted < setting.min && setting.bound == Bound::Kafka) {
        return number.to_string();
    }
    if setting.kind == Kind::Records {
        known.left.sizes.insert(key.to_owned());
    }
    if wanted > MAX_LONG && setting.max == MAX_LONG {
        return setting.show(Value::Number(UNLIMITED));
    }
    let nearest = wanted.clamp(setting.min, setting.max);
    // The largest long means "never", and so does the simulator's largest value.
    if nearest != wanted && number != i64::MAX && !is_unlimited {
        known.remarks.push(match setting.kind {
            Kind::Millis if nearest < wanted => remark::long_durations(key),
            _ => remark::rounded(format!("{key}={nearest}")),
        });
    }
    nearest.to_string()
}

/// The simulator's spelling of a value; `None` if the value is valid but not supported.
fn convert_word(setting: &Setting, key: &str, value: &str, known: &mut ClusterDescription) -> Option<String> {
    let items = || value.trim_matches(['[', ']']).split(',').map(str::trim).filter(|item| !item.is_empty());
    let class = items().next().and_then(|class| class.rsplit('.').next()).unwrap_or_default();
    let converted = match (setting.kind, class) {
        (Kind::Bool | Kind::GroupProtocol, _) => Some(value.to_ascii_lowercase()),
        (Kind::CleanupPolicy, _) => {
            let policies: std::collections::BTreeSet<&str> = items().collect();
            Some(Vec::from_iter(policies).join(",")).filter(|policy| !policy.is_empty())
        }
        (Kind::Ratio, _) => Some(value.parse::<f64>().map_or(value.to_owned(), |ratio| {
            let nearest = (ratio * 100.0).round() / 100.0;
            if nearest != ratio {
                known.remarks.push(remark::rounded(format!("{key}={nearest}")));
            }
            nearest.to_string()
        })),
        (Kind::ReplicaSelector, "" | "LeaderSelector") => Some("none".into()),
        (Kind::ReplicaSelector, "RackAwareReplicaSelector") => Some(class.into()),
        (Kind::Strategy, "RangeAssignor" | "range") => Some("range".into()),
        (Kind::Strategy, "RoundRobinAssignor" | "roundrobin") => Some("roundrobin".into()),
        (Kind::Strategy, "StickyAssignor" | "sticky") => Some("sticky".into()),
        (Kind::Strategy, "CooperativeStickyAssignor" | "cooperative-sticky") => {
            Some("cooperative-sticky".into())
        }
        (Kind::ReplicaSelector | Kind::Strategy, _) => None,
        (Kind::OffsetReset, _) if value.starts_with("by_duration") => None,
        _ => Some(value.to_owned()),
    };
    if converted.is_none() {
        known.remarks.push(remark::unsupported_values(key));
    }
    converted
}
