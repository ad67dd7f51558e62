//! Compose files, Kubernetes manifests, Strimzi's resources and Helm values.

use super::{has_lines, import, read, remarked};

/// A service that is a node of the quorum `voters`.
fn node(name: &str, image: &str, id: u32, roles: &str, voters: &str) -> String {
    format!(
        "  {name}:\n    image: {image}\n    environment:\n      KAFKA_NODE_ID: {id}\n      KAFKA_PROCESS_ROLES: {roles}\n      \
         KAFKA_CONTROLLER_QUORUM_VOTERS: {voters}\n"
    )
}

const BOTH: &str = "broker,controller";

#[test]
fn a_broker_is_recognized_by_its_configuration() {
    let imported = read(&format!(
        "services:\n{}{}  cat: {{image: 'edenhill/kafkacat:1.6.0'}}\n  flink: {{image: 'flink-kafka:1.19'}}\n  \
         app: {{image: shop, environment: [KAFKA_ZOOKEEPER_CONNECT=z]}}\n  z: {{image: zookeeper}}\n  init:\n    \
         image: confluentinc/cp-kafka:7.1.0\n    environment: {{KAFKA_BROKER_ID: ignored, KAFKA_ZOOKEEPER_CONNECT: ignored}}\n    \
         command: bash -c 'kafka-topics --create --topic carts --partitions 4 --config retention.ms=9000'\n",
        node("a", "confluentinc/cp-server:7.6.0", 1, BOTH, "1@a:9093"),
        node("b", "${IMAGE}", 2, "BROKER", "1@a:9093"),
    ));
    has_lines(&imported, &["release 3.6", "controllers 1 combined", "brokers 2"]);
    has_lines(&imported, &["topic carts partitions 4 replicas 1 retention.ms 9000"]);
    assert_eq!(remarked(&imported, "services"), "app, cat, flink");
    assert_eq!(remarked(&imported, "unused_zookeepers"), "z");
    assert!(remarked(&imported, "bad_setting").contains("BROKER"));
}

#[test]
fn a_second_cluster_is_reported_and_not_merged() {
    for (east, west) in [("1@east:9093", "1@west:9093"), ("1@localhost:9093", "1@localhost:9093")] {
        let image = "apache/kafka:3.8.0";
        let imported = read(&format!(
            "services:\n{}{}",
            node("east", image, 1, BOTH, east),
            node("west", image, 1, BOTH, west)
        ));
        has_lines(&imported, &["release 3.7", "controllers 1 combined", "brokers 1"]);
        assert_eq!(remarked(&imported, "other_cluster"), "west / east");
        assert_eq!(remarked(&imported, "near_release"), "3.8.0 / 3.7");
    }
}

#[test]
fn roles_that_the_simulator_cannot_place_are_reported() {
    let voters = "2@b:9093";
    let imported = read(&format!(
        "services:\n{}{}",
        node("a", "k", 1, "broker", voters),
        node("b", "k", 2, BOTH, voters)
    ));
    assert_eq!(remarked(&imported, "split_roles"), "2");
}

#[test]
fn the_files_that_a_compose_file_names_are_used_or_asked_for() {
    let compose = "services:\n  a: {extends: {file: base.yml, service: k}, environment: [KAFKA_BROKER_ID=$A, KAFKA_BROKER_RACK=x]}\n  \
                   b: {extends: a, environment: ['KAFKA_BROKER_ID=${B:-8}', KAFKA_BROKER_RACK=y]}\n";
    let base = "services:\n  k: {build: ., env_file: kafka.env}\n";
    let shared =
        "KAFKA_ZOOKEEPER_CONNECT=z:2181\nKAFKA_MIN_INSYNC_REPLICAS=2\nKAFKA_DEFAULT_REPLICATION_FACTOR=1\n";
    let files =
        [("d/.env", "A=7\n"), ("d/kafka.env", shared), ("d/base.yml", base), ("d/compose.yml", compose)];
    let imported = import(files.map(|(name, text)| (name, text.as_bytes()))).expect("a cluster");
    has_lines(
        &imported,
        &["mode zookeeper", "brokers 7,8", "set min.insync.replicas 2", "set broker.rack x,y"],
    );
    has_lines(&imported, &["topic orders partitions 2 replicas 1"]);
    let alone = read("services:\n  k: {image: bitnami/kafka:3, env_file: kafka.env}\n");
    assert_eq!(
        (remarked(&alone, "missing_files"), remarked(&alone, "near_release")),
        ("kafka.env".into(), "3 / 3.9".into())
    );
}

#[test]
fn a_variable_that_the_image_ignores_is_not_applied() {
    let imported = read(
        "kafka:\n  image: bitnami/kafka:3.3\n  environment:\n    KAFKA_ZOOKEEPER_CONNECT: z1:2181\n    KAFKA_MIN_INSYNC_REPLICAS: 2\n\
         z1:\n  image: zookeeper\n  environment: {ZOO_SERVERS: 'server.1=z1:2888:3888;2181 server.2=z2:2888:3888;2181'}\n",
    );
    has_lines(&imported, &["zookeepers 2", "set min.insync.replicas 1"]);
    assert_eq!(remarked(&imported, "variables"), "KAFKA_MIN_INSYNC_REPLICAS");
}

#[test]
fn a_fenced_file_with_many_aliases_is_read() {
    let workers: String = (0..150).map(|n| format!("  w{n}: {{<<: *worker}}\n")).collect();
    let kafka = node("k", "apache/kafka:4.1.0", 1, BOTH, "1@k:9093");
    let imported =
        read(&format!("My setup:\n```yaml\nx-w: &worker {{image: w}}\nservices:\n{kafka}{workers}```\n"));
    has_lines(&imported, &["release 4.1", "controllers 1 combined"]);
    assert!(remarked(&imported, "services").ends_with("… (+120)"));
}

#[test]
fn exponential_yaml_aliases_are_rejected() {
    let level = |n: usize| format!("x{n}: &a{n} [{}]\n", vec![format!("*a{}", n - 1); 9].join(","));
    let text = format!("x0: &a0 [k]\n{}services: {{}}\n", (1..12).map(level).collect::<String>());
    assert_eq!(import([("", text.as_bytes())]).expect_err("too large").key, "too_complex");
}

#[test]
fn a_stateful_set_is_imported_as_its_pods() {
    let imported = read(
        "kind: StatefulSet\nmetadata: {name: k}\nspec:\n  replicas: 2\n  template:\n    spec:\n      containers:\n      \
         - command: [sh, -c, 'kafka-server-start.sh s.properties --override broker.id=${HOSTNAME##*-} --override \
         zookeeper.connect=$(ZK) --override min.insync.replicas=2']\n        env: [{name: ZK, value: 'a:1,b:1,c:1'}]\n",
    );
    has_lines(&imported, &["zookeepers 3", "brokers 1001,1002", "set min.insync.replicas 2"]);
    assert_eq!(remarked(&imported, "assumed_ids"), "k-0=1001, k-1=1002");
}

#[test]
fn strimzi_pools_topics_and_lists_follow_the_operator() {
    let imported = read(
        "kind: List\nitems:\n- kind: KafkaTopic\n  metadata: {name: carts}\n  spec: {config: {cleanup.policy: [compact, delete]}}\n\
         - kind: KafkaTopic\n  metadata: {name: far, labels: {strimzi.io/cluster: other}}\n\
         - kind: KafkaNodePool\n  metadata: {name: a, annotations: {strimzi.io/next-node-ids: '[100-110]'}}\n  spec: {replicas: 2, roles: [broker]}\n\
         - kind: KafkaNodePool\n  metadata: {name: b}\n  spec: {replicas: 1, roles: [broker]}\n  status: {nodeIds: [100]}\n\
         - kind: Kafka\n  metadata: {name: shop}\n  spec:\n    zookeeper: {replicas: 5}\n    kafka:\n      rack: {topologyKey: zone}\n      \
         config: {num.partitions: 6, default.replication.factor: 2}\n",
    );
    has_lines(&imported, &["mode zookeeper", "zookeepers 5", "brokers 100,101,102"]);
    has_lines(&imported, &["topic carts partitions 6 replicas 2 cleanup.policy compact,delete"]);
    assert_eq!(remarked(&imported, "other_cluster"), "other/far / shop");
    assert_eq!(remarked(&imported, "fields"), "");
    assert!(imported.remarks.iter().any(|remark| remark.key == "unresolved_racks"));
}

#[test]
fn helm_values_are_interpreted_as_in_their_chart() {
    let new = read(
        "kafka:\n  controller: {replicaCount: 1, controllerOnly: true}\n  broker: {replicaCount: 2}\n  replicaCount: 9\n  \
         extraConfig: |\n    min.insync.replicas=2\n  provisioning: {enabled: true, topics: [{name: t, partitions: 3}]}\n",
    );
    has_lines(&new, &["controllers 1", "brokers 100,101", "set min.insync.replicas 2"]);
    has_lines(&new, &["topic t partitions 3 replicas 1"]);
    assert_eq!(remarked(&new, "fields"), "replicaCount");
    let old = read("replicaCount: 2\nlogRetentionBytes: _2048\nzookeeper:\n  replicaCount: 3\n");
    has_lines(&old, &["zookeepers 3", "brokers 0,1", "set log.retention.bytes 2048"]);
    let siblings = read("zookeeper:\n  replicaCount: 3\nkafka:\n  replicaCount: 2\n  numPartitions: 2\n");
    has_lines(&siblings, &["zookeepers 3", "brokers 0,1"]);
    let mixed =
        read("replicaCount: 2\ncontroller: {}\nkraft: {enabled: false}\nzookeeper: {enabled: true}\n");
    has_lines(&mixed, &["zookeepers 1", "brokers 0,1"]);
    let confluent = read("cp-zookeeper:\n  servers: 1\ncp-kafka:\n  brokers: 2\n  imageTag: 6.1.0\n");
    has_lines(&confluent, &["release 2.8", "zookeepers 1", "brokers 0,1"]);
}

#[test]
fn the_values_of_another_chart_are_not_guessed() {
    for values in
        ["replicaCount: 3\nkafka:\n  image: bitnami/kafka:2.8.0\n", "controller:\n  replicaCount: 2\n"]
    {
        assert_eq!(
            import([("values.yaml", values.as_bytes())]).expect_err("another chart").key,
            "other_yaml"
        );
    }
}

#[test]
fn a_prompt_around_yaml_is_not_a_syntax_error() {
    let kafka = node("k", "apache/kafka:4.1.0", 1, BOTH, "1@k:9093");
    let imported = read(&format!("[root@a ~]# cat compose.yml\nservices:\n{kafka}[root@a ~]# exit\n"));
    has_lines(&imported, &["controllers 1 combined"]);
    assert!(remarked(&imported, "lines").starts_with("2 / 1: [root"));
    let broken = format!("services:\n{kafka}oops\n{}", node("l", "k", 2, BOTH, "1@k:9093"));
    let why = import([("", broken.as_bytes())]).expect_err("a stray line in the middle");
    assert!(why.key == "no_yaml" && why.to_string().contains("line"), "{why}");
}

#[test]
fn a_stray_kafka_field_does_not_hide_the_values_around_it() {
    let imported = read(
        "broker:\n  replicaCount: 2\ncontroller: {replicaCount: 0}\nkraft: {enabled: false}\nzookeeper: {enabled: true}\n\
         kafka: {interBrokerListenerName: A}\n",
    );
    has_lines(&imported, &["mode zookeeper", "brokers 100,101"]);
}

#[test]
fn a_container_with_mounted_properties_is_a_server() {
    let compose = "services:\n  a: {build: ., volumes: ['./a.properties:/kafka/config/server.properties']}\n  \
                   b: {build: ., volumes: ['./conf:/c:ro'], command: kafka-server-start.sh /c/b.properties}\n  \
                   game: {image: minecraft, volumes: ['./mc.properties:/data/server.properties']}\n";
    let alone = read(compose);
    has_lines(&alone, &["brokers 2"]);
    assert_eq!(remarked(&alone, "missing_files"), "./a.properties, ./conf/b.properties");
    let files =
        [("compose.yml", compose), ("a.properties", "broker.id=4\n"), ("conf/b.properties", "broker.id=6\n")];
    let whole = import(files.map(|(name, text)| (name, text.as_bytes()))).expect("a cluster");
    has_lines(&whole, &["brokers 4,6"]);
    assert_eq!(remarked(&whole, "missing_files") + &remarked(&whole, "same_id"), "");
}

#[test]
fn short_values_are_read_if_they_name_kafka_and_nothing_else() {
    has_lines(&read("# bitnami/kafka\nreplicaCount: 2\n"), &["brokers 0,1"]);
    has_lines(&read("cp-kafka:\n  enabled: true\n"), &["brokers 0,1,2"]);
    let ui = "replicaCount: 1\nyamlApplicationConfig:\n  kafka: {clusters: []}\n";
    assert_eq!(import([("", ui.as_bytes())]).expect_err("another chart").key, "other_yaml");
}

#[test]
fn a_topic_without_its_cluster_reports_the_defaults_that_it_assumes() {
    let imported = read("kind: KafkaTopic\nmetadata: {name: t}\nspec: {replicas: 2}\n");
    assert_eq!(remarked(&imported, "assumed_layout"), "t (1 × 2)");
}

#[test]
fn a_script_in_a_config_map_is_part_of_the_command() {
    let imported = read(
        "kind: ConfigMap\nmetadata: {name: m}\ndata: {t.sh: 'kafka-topics --create --topic t --partitions 2 --replication-factor 1'}\n---\n\
         kind: Pod\nmetadata: {name: p}\nspec: {containers: [{command: [sh, /s/t.sh]}], volumes: [{configMap: {name: m}}]}\n",
    );
    has_lines(&imported, &["topic t partitions 2 replicas 1"]);
}

#[test]
fn an_included_file_is_read_or_asked_for() {
    let top = "include:\n  - k.yml\n";
    let kafka = format!("services:\n{}", node("k", "k", 5, BOTH, "5@k:1"));
    let why = import([("top.yml", top.as_bytes())]).expect_err("no cluster");
    assert!(why.to_string().contains("k.yml"), "{why}");
    let imported = import([("top.yml", top.as_bytes()), ("k.yml", kafka.as_bytes())]).expect("a cluster");
    has_lines(&imported, &["brokers 5-5"]);
    assert_eq!(remarked(&imported, "missing_files"), "");
}

#[test]
fn a_service_that_advertises_a_listener_is_the_broker_if_no_other_is() {
    let imported =
        read("services:\n  own:\n    build: .\n    environment: {KAFKA_ADVERTISED_HOST_NAME: a}\n");
    assert!(remarked(&imported, "unplayed").contains("advertised.host.name"));
}

#[test]
fn topics_that_are_created_in_another_cluster_are_left_out() {
    let imported = read(
        "services:\n  a: {image: confluentinc/cp-kafka, environment: {KAFKA_ZOOKEEPER_CONNECT: 'za:2181'}}\n  \
         b: {image: confluentinc/cp-kafka, environment: {KAFKA_ZOOKEEPER_CONNECT: 'zb:2181'}}\n  \
         init:\n    command: kafka-topics --create --topic own --bootstrap-server a:9092; \
         kafka-topics --create --topic other --zookeeper zb:2181\n",
    );
    assert!(imported.text.contains("topic own ") && !imported.text.contains("other"), "{}", imported.text);
}

#[test]
fn the_only_zookeeper_may_be_reached_through_the_docker_host() {
    let imported = read(
        "services:\n  z: {image: zookeeper}\n  \
         a: {image: confluentinc/cp-kafka, environment: {KAFKA_ZOOKEEPER_CONNECT: 'z:2181'}}\n  \
         b: {image: confluentinc/cp-kafka, environment: {KAFKA_ZOOKEEPER_CONNECT: '192.0.2.1:2181'}}\n",
    );
    has_lines(&imported, &["brokers 1001,1002"]);
}

const OLD_CHART: &str =
    "{image: {repository: bitnami/kafka, tag: 3.3.2}, replicaCount: 3, zookeeper: {enabled: true}}";

/// Source: Bitnami's chart before 24 passes `maxMessageBytes` as `KAFKA_CFG_MESSAGE_MAX_BYTES`.
#[test]
fn a_chart_field_that_is_not_named_after_its_setting_is_imported() {
    let imported = read(
        "image: {repository: bitnami/kafka}\nreplicaCount: 3\nmaxMessageBytes: _5000000\nzookeeper: {enabled: true}\n",
    );
    has_lines(&imported, &["set message.max.bytes 5000000"]);
    assert_eq!(remarked(&imported, "fields"), "");
}

#[test]
fn a_disabled_subchart_is_refused_by_the_name_of_its_switch() {
    let values =
        format!("shop:\n  replicas: 2\nkafka: {}\n", OLD_CHART.replacen('{', "{enabled: false, ", 1));
    let refusal =
        kraftscope_tools::import([("values.yaml", values.as_bytes())]).expect_err("the chart is off");
    assert!(refusal.to_string().contains("kafka.enabled is false"), "{refusal}");
    has_lines(&read(&values.replace("enabled: false", "enabled: true")), &["brokers 0,1,2"]);
}

/// Source: `QuorumConfig`: a voter's address is the controller listener of the node with that id.
#[test]
fn a_service_at_the_address_of_a_voter_is_that_voter() {
    let imported = read(
        "services:\n  queue:\n    build: .\n    environment:\n      \
         KAFKA_LISTENERS: PLAINTEXT://queue:9092,CONTROLLER://queue:9093\n      \
         KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://queue:9092\n      KAFKA_CONTROLLER_QUORUM_VOTERS: 7@queue:9093\n",
    );
    has_lines(&imported, &["controllers 1 combined"]);
    assert_eq!(remarked(&imported, "assumed_ids"), "queue=7");
}

#[test]
fn the_tag_of_an_unknown_image_is_its_version_if_kafka_has_it() {
    let with = |image: &str| {
        read(&format!(
            "services:\n  kafka:\n    image: {image}\n    environment: {{KAFKA_BROKER_ID: 1, KAFKA_ZOOKEEPER_CONNECT: zk}}\n"
        ))
    };
    for image in ["example/kafka:2.5.1", "example/kafka:2.12-2.5.1"] {
        has_lines(&with(image), &["release 2.5"]);
        assert_eq!(remarked(&with(image), "tagged_release"), image);
    }
    for image in
        ["debezium/kafka:2.5.1", "example/kafka:7.1.0", "example/kafka:4.0.0", "example/kafka:latest"]
    {
        assert_eq!(remarked(&with(image), "release"), "3.9", "{image}");
    }
}

#[test]
fn an_image_that_is_named_after_its_base_has_the_version_of_the_base() {
    for image in ["local/cp-server-tools:7.6.1", "my-cp-kafka:7.6.0-2", "shop/kafka-jmx:3.6.2"] {
        let imported = read(&format!("services:\n{}", node("k", image, 1, BOTH, "1@k:9093")));
        has_lines(&imported, &["release 3.6"]);
        assert_eq!(remarked(&imported, "tagged_release"), image);
    }
}

#[test]
fn a_resource_that_is_described_twice_is_one_resource() {
    let block =
        |kind: &str, spec: &str| format!("```\nkind: {kind}\nmetadata: {{name: a}}\nspec: {spec}\n```\n");
    let page = [
        block("Kafka", "{kafka: {version: 4.0.0}}"),
        block("KafkaNodePool", "{replicas: 1, roles: [broker]}"),
        block("Kafka", "{kafka: {config: {group.max.size: 3}}}"),
        block("KafkaNodePool", "{replicas: 2}"),
        "```\nstatus:\n  ready: true\n```\n".into(),
    ];
    let imported = read(&page.concat());
    has_lines(&imported, &["release 4.0", "brokers 0,1", "set group.max.size 3"]);
    assert_eq!(super::trouble(&imported), [""; 0]);
    assert_eq!(remarked(&imported, "described_twice"), "Kafka a, KafkaNodePool a");
    assert_eq!(remarked(&imported, "skipped_yaml"), " (pasted)");
}

/// Three services that each mount the `server.properties` of their own folder.
fn mounting_compose() -> String {
    let service = |name| {
        format!(
            "  {name}: {{image: 'shop/kafka:4.0.0', volumes: ['./{name}/server.properties:/kafka/server.properties']}}\n"
        )
    };
    format!("services:\n{}", ["a", "b", "c"].map(service).concat())
}

#[test]
fn properties_under_other_names_are_matched_to_their_services() {
    let compose = mounting_compose();
    let by_voter = "controller.quorum.voters=5@c:9093,6@a:9093,7@b:9093";
    let by_listener = |host| format!("advertised.listeners=PLAINTEXT://{host}:9092");
    for names in
        [["x.properties", "y.properties", "z.txt"], ["server.properties", "y", "z"], ["server.properties"; 3]]
    {
        for addresses in [[by_voter; 3].map(str::to_owned), ["c", "a", "b"].map(by_listener)] {
            let texts: Vec<String> = (5..)
                .zip(addresses)
                .map(|(id, address)| format!("node.id={id}\nprocess.roles={BOTH}\n{address}\n"))
                .collect();
            let files = names.into_iter().zip(&texts).chain([("compose.yml", &compose)]);
            let imported = import(files.map(|(name, text)| (name, text.as_bytes()))).expect("a cluster");
            has_lines(&imported, &["release 4.0", "controllers 3 combined", "brokers 5,6,7"]);
            assert!(remarked(&imported, "matched_files").contains(&format!("{} → c", names[0])), "{names:?}");
            assert_eq!(remarked(&imported, "missing_files") + &remarked(&imported, "same_id"), "");
        }
    }
}

#[test]
fn a_renamed_file_without_a_known_host_adds_no_broker() {
    let compose = mounting_compose();
    let files =
        [("compose.yml", compose.as_str()), ("one.properties", "broker.id=1\nlisteners=PLAINTEXT://:9092\n")];
    let imported = import(files.map(|(name, text)| (name, text.as_bytes()))).expect("a cluster");
    has_lines(&imported, &["brokers 3"]);
    assert_eq!(remarked(&imported, "missing_files"), "./b/server.properties, ./c/server.properties");
}
