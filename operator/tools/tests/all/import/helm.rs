//! Each Helm chart reads only its own fields. Sources: the templates of `bitnami/kafka` 23, 31 and 32, `cp-kafka` and
//! `incubator/kafka`.

use super::{has_lines, read, remarked};

const BITNAMI_23: &str = "image: {repository: bitnami/kafka}\nreplicaCount: 3\nzookeeper: {enabled: true}\n";
const BITNAMI_31: &str = "image: {repository: bitnami/kafka, tag: 3.9.0}\ncontroller:\n  replicaCount: 3\nextraConfig: num.io.threads=4\n";
const BITNAMI_32: &str = "image: {repository: bitnami/kafka, tag: 4.0.0}\ncontroller:\n  replicaCount: 3\n\
    overrideConfiguration: {num.io.threads: 4}\n";
const CONFLUENT: &str = "# Kafka\nbrokers: 3\ncp-zookeeper:\n  enabled: true\n";
const INCUBATOR: &str = "# Kafka\nreplicas: 3\nconfigurationOverrides: {}\nzookeeper:\n  enabled: true\n";

const SET: &str = "set log.retention.bytes 4096";

#[test]
fn a_field_is_applied_only_by_the_charts_that_have_it_and_named_by_the_others() {
    let charts = [BITNAMI_23, BITNAMI_31, BITNAMI_32, CONFLUENT, INCUBATOR];
    let pairs = "{log.retention.bytes: 4096}";
    let variables = "{KAFKA_LOG_RETENTION_BYTES: 4096}";
    let fields: [(&str, &str, &[&str]); 7] = [
        ("configurationOverrides", pairs, &[CONFLUENT, INCUBATOR]),
        ("customEnv", variables, &[CONFLUENT]),
        ("envOverrides", variables, &[INCUBATOR]),
        ("config", "log.retention.bytes=4096", &charts[..3]),
        ("extraEnvVars", "[{name: KAFKA_CFG_LOG_RETENTION_BYTES, value: '4096'}]", &[BITNAMI_23]),
        ("logRetentionBytes", "_4096", &[BITNAMI_23]),
        ("minInsyncReplicas", "2", &[]),
    ];
    // With one of these, the oldest chart's values would be those of a later version.
    let versioned: [(&str, &str, &[&str]); 2] =
        [("extraConfigYaml", pairs, &[BITNAMI_31]), ("overrideConfiguration", pairs, &[BITNAMI_32])];
    for (fields, charts) in [(&fields[..], &charts[..]), (&versioned[..], &charts[1..])] {
        for (field, value, readers) in fields {
            for chart in charts {
                let values = format!("{chart}{field}: {value}\n");
                let imported = read(&values);
                let is_read = readers.contains(chart);
                has_lines(&imported, &["brokers 0,1,2", "set min.insync.replicas 1"]);
                assert_eq!(imported.text.contains(SET), is_read, "{values}");
                // Since version 24, Bitnami's chart passes on variables that its image then ignores.
                let named = match *field == "extraEnvVars" && [BITNAMI_31, BITNAMI_32].contains(chart) {
                    true => ["", "KAFKA_CFG_LOG_RETENTION_BYTES"],
                    false => [if is_read { "" } else { field }, ""],
                };
                assert_eq!(
                    ["foreign_fields", "variables"].map(|key| remarked(&imported, key)),
                    named,
                    "{values}"
                );
            }
        }
    }
}

#[test]
fn the_counts_and_topics_of_another_chart_are_named() {
    let bitnami = read(&format!(
        "{BITNAMI_31}brokers: 5\ntopics: [{{name: t, partitions: 2, replicationFactor: 2}}]\n"
    ));
    has_lines(&bitnami, &["controllers 3 combined", "brokers 0,1,2"]);
    assert_eq!([remarked(&bitnami, "fields"), remarked(&bitnami, "foreign_fields")], ["brokers", "topics"]);
    let confluent = read(&format!("{CONFLUENT}provisioning: {{enabled: true, topics: [{{name: t}}]}}\n"));
    assert_eq!(remarked(&confluent, "foreign_fields"), "provisioning");
    assert!(!bitnami.text.contains("topic t ") && !confluent.text.contains("topic t "));
}

#[test]
fn values_without_a_count_are_not_taken_for_bitnamis() {
    let imported = read("# Kafka\nimageTag: 6.1.0\nconfigurationOverrides:\n  log.retention.bytes: 4096\n");
    has_lines(&imported, &["release 2.8", "brokers 0,1,2", SET]);
}

#[test]
fn a_variable_counts_only_if_the_image_of_the_chart_reads_it() {
    for values in [
        format!("{BITNAMI_31}extraEnvVars: [{{name: KAFKA_MIN_INSYNC_REPLICAS, value: '2'}}]\n"),
        format!("{CONFLUENT}customEnv: {{KAFKA_CFG_MIN_INSYNC_REPLICAS: 2}}\n"),
    ] {
        let imported = read(&values);
        has_lines(&imported, &["set min.insync.replicas 1"]);
        assert!(remarked(&imported, "variables").ends_with("MIN_INSYNC_REPLICAS"), "{values}");
    }
}

#[test]
fn bitnamis_config_replaces_the_generated_settings_but_not_the_overrides() {
    for (values, is_applied) in [
        (format!("{BITNAMI_23}logRetentionBytes: _4096\n"), false),
        (format!("{BITNAMI_31}extraConfigYaml: {{log.retention.bytes: 4096}}\n"), false),
        (BITNAMI_32.replace("num.io.threads: 4", "log.retention.bytes: 4096"), true),
    ] {
        let imported = read(&format!("{values}config: {{min.insync.replicas: 2}}\n"));
        has_lines(&imported, &["set min.insync.replicas 2"]);
        assert_eq!(imported.text.contains(SET), is_applied, "{values}");
        let named = remarked(&imported, "fields") + &remarked(&imported, "unused_settings");
        assert_eq!(named.to_lowercase().contains("retention"), !is_applied, "{values}");
    }
}

#[test]
fn a_field_of_a_chart_version_with_another_kafka_is_questioned() {
    assert_eq!(remarked(&read(&BITNAMI_31.replace("3.9.0", "4.0.0")), "chart_version"), "24–31 / 4.0.0");
    assert_eq!(remarked(&read(BITNAMI_31), "chart_version"), "");
}

#[test]
fn a_template_in_a_comment_does_not_make_values_a_template() {
    let values =
        format!("{BITNAMI_31}ingress:\n  # hostname: '{{{{ .Values.domain }}}}'\n  apiVersion: ''\n");
    has_lines(&read(&values), &["brokers 0,1,2"]);
}
