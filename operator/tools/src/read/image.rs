//! Infers the Kafka version, and which environment variables an image reads, from the image's name. Whether a container
//! is a broker is decided from its configuration (`container`).

use crate::remark::{self, Remark};

/// Repository without registry and tag, and the tag without a digest.
fn parts(image: &str) -> (&str, &str) {
    let image = image.split('@').next().unwrap_or(image);
    match image.rsplit_once(':') {
        Some((repository, tag)) if !tag.contains('/') => (repository, tag),
        _ => (image, ""),
    }
}

fn name(image: &str) -> &str {
    super::files::base_name(parts(image).0)
}

const CONFLUENT: [&str; 4] = ["cp-kafka", "cp-server", "cp-enterprise-kafka", "confluent-local"];

fn is_confluent(image: &str) -> bool {
    CONFLUENT.contains(&name(image))
}

/// Bitnami's images read `KAFKA_CFG_*`.
pub(super) fn is_bitnami(image: &str) -> bool {
    name(image) == "kafka" && ["bitnami", "soldevelo"].iter().any(|owner| image.contains(owner))
}

/// These images read `KAFKA_*`, and not `KAFKA_CFG_*`.
pub(super) fn reads_plain_variables(image: &str) -> bool {
    is_confluent(image) || image.contains("apache/kafka") || image.contains("wurstmeister/kafka")
}

/// These images ignore `KAFKA_CREATE_TOPICS`, which comes from wurstmeister's image.
pub(super) fn ignores_create_topics(image: &str) -> bool {
    is_confluent(image) || is_bitnami(image) || image.contains("apache/kafka")
}

/// Whether the image starts a broker unless it is given another command.
pub(super) fn starts_broker(image: &str) -> bool {
    is_confluent(image)
        || has_own_zookeeper(image)
        || ["kafka", "kafka-native", "kafka-kraft", "fast-data-dev"].contains(&name(image))
}

/// Images that run a broker and a ZooKeeper in one container.
pub(super) fn has_own_zookeeper(image: &str) -> bool {
    image.contains("spotify/kafka")
        || image.contains("landoop/fast-data-dev")
        || name(image) == "kafka-zookeeper"
}

pub(super) fn is_zookeeper(image: &str) -> bool {
    name(image).contains("zookeeper")
        && !["exporter", "kafka", "ui"].iter().any(|word| name(image).contains(word))
}

/// The Kafka version, for images whose names or tags are known to contain it.
pub(super) fn release(image: &str) -> Option<String> {
    let (repository, tag) = parts(image);
    if let Some(version) = labelled_release(tag).or_else(|| of_red_hat(image)) {
        return Some(version);
    }
    let mut pieces = tag.trim_start_matches('v').split(['-', '_']);
    let version = if repository.ends_with("wurstmeister/kafka") {
        // `2.13-2.8.1` starts with Scala's version; `0.10.2.1-1` does not.
        pieces.take(2).filter(|part| part.contains('.')).last()?
    } else if reads_plain_variables(image) || is_bitnami(image) || repository.ends_with("ubuntu/kafka") {
        pieces.next()?
    } else {
        return None;
    };
    if is_confluent(image) {
        return of_confluent(version);
    }
    // A larger number is the version of Bitnami's chart, or a date.
    let major: u32 = version.split('.').next()?.parse().ok()?;
    (major < 10).then(|| version.to_owned())
}

/// The version after `kafka` in a tag. In Strimzi's `0.45.0-kafka-3.9.0`, the first version is the operator's.
fn labelled_release(tag: &str) -> Option<String> {
    let (_, rest) = tag.rsplit_once("kafka")?;
    let mut pieces = rest.trim_start_matches(['-', '_']).split(['-', '_']);
    // Scala's version may come first.
    let version = pieces.find(|piece| !["2.11", "2.12", "2.13"].contains(piece))?;
    (version.starts_with(|c: char| c.is_ascii_digit()) && version.contains('.')).then(|| version.to_owned())
}

/// Red Hat's `kafka-36-rhel8:2.6.0` is Kafka 3.6; the tag is the version of the product.
fn of_red_hat(image: &str) -> Option<String> {
    let (_, rest) = name(image).split_once("kafka-")?;
    let (digits, _) = rest.split_once("-rhel")?;
    let (major, minor) = digits.split_at_checked(1)?;
    Some(format!("{major}.{minor}")).filter(|version| is_release(version))
}

/// Whether the text starts with the major and minor version of a Kafka release.
pub(super) fn is_release(text: &str) -> bool {
    let mut numbers = text.split('.').map_while(|part| part.parse::<u32>().ok());
    matches!(numbers.next().zip(numbers.next()), Some((0, 8..=11) | (1, 0 | 1) | (2, 0..=8) | (3 | 4, 0..=9)))
}

/// The Kafka version of a server's image. A guess from the tag of an unknown image is reported.
pub(super) fn server_release(image: &str, is_kraft: bool, remarks: &mut Vec<Remark>) -> Option<String> {
    release(image)
        .or_else(|| tagged_release(image, is_kraft).inspect(|_| remarks.push(remark::tagged_release(image))))
}

/// The version in the tag of any other image that is named after Kafka or one of Confluent's images, if Kafka has that
/// version in this mode. Debezium and Strimzi have their own versions.
fn tagged_release(image: &str, is_kraft: bool) -> Option<String> {
    let (repository, tag) = parts(image);
    let is_derived = CONFLUENT.iter().any(|base| name(image).contains(base));
    let is_kafka = is_derived || name(image).split(['-', '_']).any(|word| word == "kafka");
    if !is_kafka || ["debezium", "strimzi"].iter().any(|owner| repository.contains(owner)) {
        return None;
    }
    let exists = |tagged: &String| match crate::known::version(tagged) {
        (0, 10 | 11) | (1, 1) | (2, 0..=8) => !is_kraft,
        (3, 0..=9) => true,
        (4, 0..=9) => is_kraft,
        _ => false,
    };
    // Two numbers could be any version, except in the tags of Confluent and Bitnami (`3.9-debian-12`).
    let numbers = if is_derived || tag.contains("-debian-") { 2 } else { 3 };
    // The version of Scala or of an operator may come first, as in `2.13-2.8.1`.
    let pieces = tag.trim_start_matches('v').split(['-', '_']).take(2);
    pieces
        .filter(|piece| piece.split('.').count() >= numbers)
        .filter_map(|piece| if is_derived { of_confluent(piece) } else { Some(piece.to_owned()) })
        .find(exists)
}

/// Source: "Supported Versions and Interoperability" in Confluent's documentation.
pub(super) fn of_confluent(version: &str) -> Option<String> {
    let mut numbers = version.split(['.', '-']).map(|part| part.parse::<u32>().ok());
    match (numbers.next()??, numbers.next()??) {
        (major @ 8..=99, minor) => Some(format!("{}.{minor}", major - 4)),
        (7, minor) => Some(format!("3.{minor}")),
        (6, minor @ 0..=2) => Some(format!("2.{}", minor + 6)),
        (5, minor) => Some(format!("2.{minor}")),
        (4, minor) => Some(format!("1.{minor}")),
        (3, 3) => Some("0.11.0".into()),
        (3, minor) => Some(format!("0.10.{minor}")),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_known_image_tags_imply_a_kafka_version() {
        for (image, version) in [
            ("apache/kafka:4.1.0@sha256:0a1b", "4.1.0"),
            ("bitnami/kafka:3", "3"),
            ("docker.io/bitnami/kafka:3.9-debian-12", "3.9"),
            ("wurstmeister/kafka:2.13-2.8.1", "2.8.1"),
            ("wurstmeister/kafka:0.10.2.1-1", "0.10.2.1"),
            ("quay.io/strimzi/kafka:0.38.0-kafka-3.6.0", "3.6.0"),
            ("mirror:5000/confluentinc/cp-kafka:7.9.1-1-ubi8", "3.9"),
            ("confluentinc/cp-server:8.0.0", "4.0"),
            ("confluentinc/cp-kafka:6.2.0", "2.8"),
            ("confluentinc/cp-kafka:4.1.2", "1.1"),
            ("mirror/brokers:0.46.1-kafka-oauth-kafka-4.0.0-arm64", "4.0.0"),
            ("mirror/brokers:kafka_2.13-3.5.1", "3.5.1"),
            ("registry.redhat.io/amq-streams/kafka-42-rhel9:3.2.0", "4.2"),
            ("bitnamilegacy/kafka:4.0.0-debian-12-r10", "4.0.0"),
            ("confluentinc/cp-kafka:7.6.1.arm64", "3.6"),
            ("bitnamicharts/kafka:32.1.0", ""),
            ("quay.io/strimzi/kafka:0.45.0", ""),
            ("apache/kafka:latest", ""),
            ("debezium/kafka:2.5", ""),
        ] {
            assert_eq!(release(image).unwrap_or_default(), version, "{image}");
        }
    }
}
