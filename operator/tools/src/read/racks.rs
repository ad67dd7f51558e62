//! The brokers' racks in the output of `kafka-broker-api-versions`. Source: `Node.toString`.

use crate::known::{ClusterDescription, Symptoms};
use crate::remark;

/// Reads `host:9092 (id: 1 rack: east isFenced: false) -> (`, and skips the versions that follow it.
pub(super) fn line(line: &str, symptoms: &mut Symptoms, known: &mut ClusterDescription) -> bool {
    if line.contains("): ") && (line.contains(" [usable: ") || line.contains("): UNSUPPORTED")) {
        known.remarks.push(remark::columns("ApiVersions"));
        return true;
    }
    broker(line, symptoms, known).is_some()
}

fn broker(line: &str, symptoms: &mut Symptoms, known: &mut ClusterDescription) -> Option<()> {
    let (node, answer) = line.split_once(") -> ")?;
    let (id, rest) = node.split_once(" (id: ")?.1.split_once(" rack: ")?;
    let rack = rest.split(" isFenced: ").next()?;
    let id = known.node(id)?;
    known.brokers.insert(id);
    if answer.starts_with("ERROR") {
        known.unreached.insert(id);
    } else {
        known.reached.insert(id);
    }
    if rest.contains(" isFenced: true") {
        symptoms.troubled.insert(id);
    }
    if rack != "null" {
        known.racks.insert(id, rack.to_owned());
    }
    Some(())
}
