//! Infers the release from the installation that a path, a prompt or a command names, such as `kafka_2.13-4.1.0`.
//!
//! A tool can be older or newer than its cluster, so this ranks below a deployment's version. It ranks above the layout
//! of the output, which is often edited.

use super::image;
use crate::known::{Clues, ClusterDescription, is_name_char, version};
use crate::remark;

/// The Kafka versions of the installations and images that a line or a file name mentions.
pub(super) fn versions(line: &str) -> impl Iterator<Item = String> {
    let words = line.split([' ', '\t', '=', '"', '\'']);
    words
        .filter(|word| word.contains("kafka") || word.contains("confluent"))
        .filter_map(|word| of_path(word).or_else(|| image::release(word)))
        .filter(|found| image::is_release(found))
}

fn of_path(word: &str) -> Option<String> {
    // On its own, `kafka-3.9.0` may be the name of a topic or a client.
    let is_path = word.contains(['/', '\\']) || word.ends_with(['$', '#', '%']);
    let folders: Vec<&str> = word.split(|c| !is_name_char(c)).collect();
    folders.iter().enumerate().rev().find_map(|(at, folder)| {
        if let Some(rest) = folder.strip_prefix("kafka_2.") {
            // Scala's version comes first.
            leading_version(rest.split_once('-')?.1)
        } else if !is_path {
            None
        } else if let Some(rest) = folder.strip_prefix("confluent-") {
            image::of_confluent(&leading_version(rest.trim_start_matches("community-"))?)
        } else if *folder == "kafka" && word.contains("Cellar/") {
            leading_version(folders.get(at + 1)?)
        } else {
            let rest = folder.strip_prefix("kafka")?.trim_start_matches(['-', '_']);
            leading_version(rest).or_else(|| leading_version(rest.strip_prefix("2.")?.split_once('-')?.1))
        }
    })
}

/// The version that starts `3.9.1-src` or `3.9.1.tgz`. It needs three numbers, which rules out Scala's.
fn leading_version(text: &str) -> Option<String> {
    let found = text.split(['-', '_']).next()?.trim_end_matches(".tgz").trim_end_matches(".tar.gz");
    let is_numeric = found.split('.').all(|part| part.parse::<u8>().is_ok());
    let numbers = found.split('.').count();
    (is_numeric && (numbers == 3 || (numbers == 4 && found.starts_with("0.")))).then(|| found.to_owned())
}

/// Uses the newest installation that fits the rest of the input, unless the release is stated. An older path is often
/// left over from before an upgrade.
pub(super) fn infer_release(clues: &Clues, known: &mut ClusterDescription) {
    if known.release.is_some() {
        return;
    }
    let mut partitions = known.topics.values().flat_map(|topic| topic.partitions.values());
    let has_elr_column = partitions.any(|partition| partition.elr.is_some());
    let uses_elr = crate::elr::evidence(&known.topics, None).is_some_and(|evidence| evidence.is_enabled);
    let fits = |found: &&String| match version(found) {
        (4.., _) => known.has_quorum() || !known.names_zookeeper(),
        (3, _) | (2, 8) => !uses_elr,
        _ => !known.has_quorum() && !has_elr_column,
    };
    if let Some(newest) = clues.installations.iter().filter(fits).max_by_key(|found| version(found)) {
        known.remarks.push(remark::installed_release(newest));
        known.release = Some(newest.clone());
    } else if has_elr_column {
        known.layout = None;
    } else if clues.is_shortened && matches!(known.layout, Some("2.6" | "3.7")) {
        known.remarks.push(remark::release_of_shortened_output());
        known.layout = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_prompts_and_images_name_a_release_but_hosts_and_clients_do_not() {
        for (line, expected) in [
            ("$ /opt/kafka_2.13-4.1.0/bin/kafka-topics.sh --describe", "4.1.0"),
            ("[ops@db7 kafka_2.11-0.10.2.1]# ls", "0.10.2.1"),
            (r"D:\kafka_2.12-3.4.1\bin\windows>kafka-topics.bat --describe", "3.4.1"),
            ("tar xf kafka_2.13-3.8.1.tgz", "3.8.1"),
            ("log.dirs=/srv/kafka-3.6.2/data", "3.6.2"),
            ("/srv/kafka-2.13-3.5.0/bin", "3.5.0"),
            ("ops@db7:~/confluent-7.4.3$ bin/kafka-topics --describe", "3.4"),
            ("/usr/local/Cellar/kafka/3.7.1_1/bin/kafka-topics", "3.7.1"),
            ("docker run --rm confluentinc/cp-kafka:8.1.0 kafka-topics", "4.1"),
            ("kubectl run t --image=quay.io/strimzi/kafka:0.47.0-kafka-4.0.0", "4.0.0"),
            ("--bootstrap-server kafka-1:9092,kafka-2:9092 --topic kafka-3.9.0", ""),
            ("listeners=PLAINTEXT://kafka-3.1.example.org:9092", ""),
            ("root@db7:kafka-3 strimzi-kafka-bootstrap:9092", ""),
            ("kafka-python-2.0.2-77/10.0.0.1 kafka/3.4.5.6:9092", ""),
            ("/opt/cloudera/parcels/KAFKA-4.1.0-1.4.1.0.p0.4/bin/kafka-topics", ""),
            ("/opt/kafka-manager-2.0.0/bin /opt/kafka_2.13/bin", ""),
        ] {
            assert_eq!(versions(line).collect::<String>(), expected, "{line}");
        }
    }
}
