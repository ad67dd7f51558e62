//! Racks, and the sites that they become on request.

use super::{end, has_lines, read, remarked};
use kraftscope_tools::remark::Remark;
use kraftscope_tools::{Imported, SitePlan, import_with_sites};
use std::collections::BTreeSet;

/// Imports servers, each given as its roles and its rack. Nodes 1 to 3 are the voters.
fn stretched(servers: &[(&str, &str)], stated: &[&str]) -> Result<Imported, Remark> {
    let file = |(id, (roles, rack)): (u16, &(&str, &str))| {
        let rack = if rack.is_empty() { String::new() } else { format!("broker.rack={rack}\n") };
        let voters = "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093";
        (format!("{id}.properties"), format!("node.id={id}\nprocess.roles={roles}\n{voters}\n{rack}"))
    };
    let files: Vec<(String, String)> = (1..).zip(servers).map(file).collect();
    let mut plan = SitePlan::default();
    stated.iter().for_each(|text| plan.add(text).expect("a site"));
    import_with_sites(files.iter().map(|(name, text)| (name.as_str(), text.as_bytes())), Some(&plan))
}

#[test]
fn combined_nodes_are_in_the_site_of_their_rack() {
    let imported = stretched(&["eu-1a", "eu-1b", "eu-1c"].map(|rack| ("broker,controller", rack)), &[]);
    let imported = imported.expect("a cluster");
    has_lines(&imported, &["site eu-1a broker-1", "site eu-1c broker-3"]);
    assert_eq!((end(&imported).sites.len(), remarked(&imported, "assumed_sites")), (3, String::new()));
}

#[test]
fn a_dedicated_controller_is_placed_by_the_plan_its_rack_or_a_reported_guess() {
    let servers = [
        ("controller", "east"),
        ("controller", ""),
        ("controller", "east"),
        ("broker", "east"),
        ("broker", "west"),
    ];
    let imported = stretched(&servers, &["north=controller-3"]).expect("a cluster");
    let sites = end(&imported).sites;
    assert_eq!(sites.iter().map(|site| site.name.as_str()).collect::<Vec<_>>(), ["east", "north", "west"]);
    has_lines(&imported, &["site north controller-3"]);
    assert_eq!(remarked(&imported, "assumed_sites"), "controller-2 [2.properties] (west)");
}

#[test]
fn a_broker_without_a_site_and_an_invalid_plan_are_errors() {
    let servers = ["east", "", "west"].map(|rack| ("broker,controller", rack));
    assert_eq!(stretched(&servers, &[]).map_err(|why| why.key).err(), Some("no_site"));
    assert!(stretched(&servers, &["north=broker-2"]).is_ok());
    assert_eq!(
        stretched(&servers, &["north=broker-2,broker-9"]).map_err(|why| why.key).err(),
        Some("unknown_server")
    );
    for text in
        ["north", "=broker-1", "a b=broker-1", "north=", "north=producer-1", "north=broker-1,broker-1"]
    {
        assert!(SitePlan::default().add(text).is_err(), "{text}");
    }
}

#[test]
fn a_rack_name_that_the_simulator_cannot_hold_becomes_a_letter() {
    let imported = read("broker.id=1\nbroker.rack=/eu/rack 1\nzookeeper.connect=z:2181\n");
    assert_eq!(remarked(&imported, "rack_names"), "/eu/rack 1=a");
    assert!(end(&imported).sites.is_empty());
}

fn with_sites(text: &str, stated: &[&str]) -> Result<Imported, Remark> {
    let mut plan = SitePlan::default();
    stated.iter().for_each(|text| plan.add(text).expect("a site"));
    import_with_sites([("", text.as_bytes())], Some(&plan))
}

/// The number of racks that each partition spans, if brokers 0 and 1, 2 and 3, and 4 and 5 share one.
fn spans(imported: &Imported) -> Vec<usize> {
    let partitions = end(imported).partitions;
    partitions
        .iter()
        .map(|partition| BTreeSet::from_iter(partition.replicas.iter().map(|id| id.number() / 2)).len())
        .collect()
}

/// Source: `StripedReplicaPlacer`, `AdminUtils.assignReplicasToBrokersRackAware`.
#[test]
fn partitions_without_an_assignment_span_the_racks() {
    let racks: String =
        (0..6).map(|id| format!("k:9092 (id: {id} rack: zone-{} isFenced: false) -> (\n", id / 2)).collect();
    let create = "kafka-topics --create --topic t --partitions 6 --replication-factor 3";
    for topic in ["", create, &format!("{create} --zookeeper z")] {
        assert_eq!(spans(&read(&format!("{racks}{topic}"))), [3; 6], "{topic}");
    }
    let partial = read(&format!("{racks}Topic: t Partition: 5 Leader: 0 Replicas: 0,1,2 Isr: 0,1,2"));
    assert_eq!(spans(&partial), [3, 3, 3, 3, 3, 2]);
    assert_eq!(remarked(&partial, "placed_by_rack"), "t");
    assert_eq!(remarked(&read(&racks.replace("zone-2", "null")), "rackless"), "4,5");
}

#[test]
fn stated_sites_are_racks_only_if_the_deployment_is_rack_aware() {
    let plan = ["a=broker-0,broker-1", "b=broker-2,broker-3", "c=broker-4,broker-5"];
    for aware in [
        "kind: Kafka\nspec: {kafka: {replicas: 6, rack: {topologyKey: zone}}}",
        "kafka:\n  controller: {replicaCount: 6}\n  brokerRackAwareness: {enabled: true}",
    ] {
        assert!(read(aware).remarks.iter().any(|remark| remark.key == "unresolved_racks"), "{aware}");
        assert_eq!(spans(&with_sites(aware, &plan).expect("a cluster")), [3; 6]);
    }
    let unaware = with_sites("kind: Kafka\nspec: {kafka: {replicas: 6}}", &plan).expect("a cluster");
    assert_eq!(spans(&unaware), [2; 6]);
    assert_eq!(remarked(&unaware, "placed_without_racks"), "orders");
}

const TWO_AND_A_HALF: &str = "services:
  vote-west: {environment: {KAFKA_NODE_ID: 0, KAFKA_PROCESS_ROLES: controller}}
  vote-cloud: {environment: {KAFKA_NODE_ID: 1, KAFKA_PROCESS_ROLES: controller}}
  vote-east: {environment: {KAFKA_NODE_ID: 2, KAFKA_PROCESS_ROLES: controller}}
  a: {environment: {KAFKA_NODE_ID: 5, KAFKA_PROCESS_ROLES: broker, KAFKA_BROKER_RACK: east}}
  b: {environment: {KAFKA_NODE_ID: 6, KAFKA_PROCESS_ROLES: broker, KAFKA_BROKER_RACK: west}}";

#[test]
fn the_voter_that_is_named_after_neither_data_site_is_a_tie_breaker() {
    let imported = with_sites(TWO_AND_A_HALF, &[]).expect("a cluster");
    has_lines(&imported, &["site tie-breaker controller-2", "site west broker-6 controller-1"]);
    assert!(
        remarked(&imported, "assumed_sites").contains("controller-2 [vote-cloud, node.id=1] (tie-breaker)")
    );
}

#[test]
fn a_plan_can_use_the_names_and_ids_of_the_input() {
    let plans: [&[&str]; 3] =
        [&["x=vote-cloud"], &["x=controller-2"], &["west=controller-0", "x=controller-1"]];
    for plan in plans {
        has_lines(&with_sites(TWO_AND_A_HALF, plan).expect("a cluster"), &["site x controller-2"]);
    }
    let twice = with_sites(TWO_AND_A_HALF, &["x=vote-cloud", "y=controller-2"]);
    assert_eq!(twice.expect_err("one server in two sites").key, "server_twice");
}
