//! Compares `show metadata` with the log of Apache Kafka 4.4.0 and the tree of 3.9.1, after a topic's creation, a
//! changed setting, a failover and the old leader's return.
//!
//! `cargo xtask twin --metadata` recorded each `.metadata` file in `tests/metadata` from the scenario beside it.
//! `validation/twin/README.md` explains the differences that these tests list.

use expect_test::expect;
use kraftscope_core::history::History;
use kraftscope_core::scenario::parts;
use serde_json::Value;
use std::collections::BTreeSet;

/// The fields that hold a UUID, an offset or the result of a random election. Only their names are compared.
const VARYING: [&str; 7] =
    ["topicId", "directories", "incarnationId", "brokerEpoch", "leaderId", "voters", "grantingVoters"];

/// A record with its type, or a znode with its path.
#[derive(Debug)]
struct Item<'a> {
    name: &'a str,
    /// A znode's version, and whether it is ephemeral.
    stat: String,
    value: Value,
}

#[test]
fn the_log_has_kafkas_records_in_kafkas_order() {
    let simulated = simulate(include_str!("../metadata/kraft.scenario"));
    let ours = records(&simulated);
    let mut differences = BTreeSet::new();
    let mut kafka = records(include_str!("../metadata/kraft.metadata"));
    kafka.retain(|record| {
        if record.name == "BrokerRegistrationChangeRecord" && record.value.get("cordonedLogDirs").is_some() {
            differences.insert(format!("only in Kafka: {} with cordonedLogDirs", record.name));
            return false;
        }
        let is_simulated = ours.iter().any(|own| own.name == record.name);
        if !is_simulated {
            differences.insert(format!("only in Kafka: {}", record.name));
        }
        is_simulated
    });
    let types = |log: &[Item<'_>]| log.iter().map(|record| record.name.to_owned()).collect::<Vec<_>>();
    assert_eq!(types(&ours), types(&kafka));
    differences.extend(ours.iter().zip(&kafka).flat_map(|(own, real)| compare(own, real)));
    expect![[r#"
        KRaftVersionRecord: lacks version
        LeaderChangeMessage: lacks version
        RegisterBrokerRecord: lacks endPoints, features, inControlledShutdown, isMigratingZkBroker, logDirs
        VotersRecord: lacks version
        only in Kafka: BeginTransactionRecord
        only in Kafka: BrokerRegistrationChangeRecord with cordonedLogDirs
        only in Kafka: EndTransactionRecord
        only in Kafka: FeatureLevelRecord
        only in Kafka: RegisterControllerRecord"#]]
    .assert_eq(&Vec::from_iter(differences).join("\n"));
}

#[test]
fn the_tree_has_kafkas_paths_values_and_versions() {
    let simulated = simulate(include_str!("../metadata/zookeeper.scenario"));
    let mut ours: Vec<Item<'_>> = simulated.lines().map(znode).collect();
    let mut differences = Vec::new();
    for real in include_str!("../metadata/zookeeper.metadata").lines().map(znode) {
        match ours.iter().position(|own| own.name == real.name) {
            Some(index) => differences.extend(compare(&ours.remove(index), &real)),
            None => differences.push(format!("only in Kafka: {}", real.name)),
        }
    }
    assert!(ours.is_empty(), "Kafka lacks {ours:?}");
    differences.sort();
    expect![[r#"
        /brokers/ids/1: ephemeral version=0, but ephemeral version=1 in Kafka
        /brokers/ids/1: lacks endpoints, features, host, jmx_port, listener_security_protocol_map, port, timestamp, version
        /brokers/ids/2: ephemeral version=0, but ephemeral version=1 in Kafka
        /brokers/ids/2: lacks endpoints, features, host, jmx_port, listener_security_protocol_map, port, timestamp, version
        /brokers/ids/3: ephemeral version=0, but ephemeral version=1 in Kafka
        /brokers/ids/3: lacks endpoints, features, host, jmx_port, listener_security_protocol_map, port, timestamp, version
        /brokers/topics/orders/partitions/0/state: lacks version
        /brokers/topics/orders: lacks topic_id, version
        /config/changes/config_change_0000000000: lacks version
        /config/topics/orders: lacks version
        /controller: lacks kraftControllerEpoch, timestamp, version
        only in Kafka: /admin
        only in Kafka: /brokers
        only in Kafka: /brokers/seqid
        only in Kafka: /brokers/topics/orders/partitions
        only in Kafka: /brokers/topics/orders/partitions/0
        only in Kafka: /cluster
        only in Kafka: /cluster/id
        only in Kafka: /config
        only in Kafka: /config/brokers
        only in Kafka: /config/clients
        only in Kafka: /config/ips
        only in Kafka: /config/topics
        only in Kafka: /config/users
        only in Kafka: /consumers
        only in Kafka: /feature"#]].assert_eq(&differences.join("\n"));
}

/// The output of `show metadata`, without its title.
fn simulate(scenario: &str) -> String {
    let history = History::from_text(scenario).expect("a scenario");
    let output = parts::show(&history, "metadata", &mut 0).expect("the metadata");
    output.split_once('\n').expect("a title").1.to_owned()
}

/// The brokers start in a random order, so their records before the first topic are sorted by broker.
fn records(log: &str) -> Vec<Item<'_>> {
    let mut records = Vec::new();
    for line in log.lines() {
        let words: Vec<&str> = line.splitn(4, ' ').collect();
        records.push(Item { name: words[2], stat: String::new(), value: words[3].parse().expect(line) });
    }
    let startup = records.iter().position(|record| record.name == "TopicRecord").expect("a topic");
    records[..startup].sort_by_key(|record| record.value["brokerId"].as_u64());
    records
}

fn znode(line: &str) -> Item<'_> {
    let words: Vec<&str> = line.split(' ').filter(|word| !word.starts_with("ephemeral=")).collect();
    let kind = if line.contains(" ephemeral=") { "ephemeral" } else { "persistent" };
    let value = words.get(2).map_or(Value::Null, |json| json.parse().expect(line));
    Item { name: words[0], stat: format!("{kind} {}", words[1]), value }
}

/// Fails unless every simulated value is Kafka's. Returns the other differences.
fn compare(own: &Item<'_>, real: &Item<'_>) -> Vec<String> {
    let name = own.name;
    let mut differences = Vec::new();
    if own.stat != real.stat {
        differences.push(format!("{name}: {}, but {} in Kafka", own.stat, real.stat));
    }
    let (Some(fields), Some(real_fields)) = (own.value.as_object(), real.value.as_object()) else {
        assert_eq!(own.value, real.value, "{name}");
        return differences;
    };
    for (key, value) in fields {
        assert!(real_fields.contains_key(key), "Kafka's {name} has no {key}");
        assert!(
            VARYING.contains(&key.as_str()) || *value == real_fields[key],
            "{key}: {own:?}, but {real:?}"
        );
    }
    let missing: BTreeSet<&str> =
        real_fields.keys().map(String::as_str).filter(|key| !fields.contains_key(*key)).collect();
    if !missing.is_empty() {
        differences.push(format!("{name}: lacks {}", Vec::from_iter(missing).join(", ")));
    }
    differences
}
