//! Kafka-related files that cannot be imported. Each is rejected with a message that identifies it and suggests what to
//! paste instead.

use crate::remark::{self, Remark};

/// Recognizes file types whose lines would otherwise be mistaken for settings or tool output.
pub(super) fn recognize(place: &str, text: &str) -> Option<Remark> {
    let starts = |prefixes: &[&str]| {
        text.lines().any(|line| prefixes.iter().any(|prefix| line.trim_start().starts_with(prefix)))
    };
    if has_tool_output(text) {
        None
    } else if starts(&["resource \"", "module \"", "terraform {", "variable \""]) {
        Some(remark::terraform(place))
    } else if text.contains("\"logDirs\"") {
        Some(remark::other_tool(place, "kafka-log-dirs"))
    } else if starts(&["baseOffset:", "| offset:"]) || (starts(&["Dumping "]) && text.contains("offset")) {
        Some(remark::other_tool(place, "kafka-dump-log"))
    } else if starts(&["Current ACLs for resource"]) {
        Some(remark::other_tool(place, "kafka-acls"))
    } else if text.contains("Produce(0): ") && !text.contains(" rack: ") {
        Some(remark::other_tool(place, "kafka-broker-api-versions"))
    } else if starts(&["apiVersion:"]) && text.lines().any(uses_values) {
        Some(remark::template(place))
    } else if text.trim_start().starts_with("#!")
        || (starts(&["FROM "]) && starts(&["RUN ", "CMD ", "COPY ", "ENTRYPOINT ", "ENV "]))
        || text.lines().any(|line| {
            line.trim_start_matches(['$', ' ']).starts_with("docker run ") && line.ends_with('\\')
        })
    {
        Some(remark::script(place))
    } else {
        None
    }
}

/// Whether the line is part of a Helm template. The comments of a values file often show such lines.
fn uses_values(line: &str) -> bool {
    !line.trim_start().starts_with('#') && line.contains("{{") && line.contains(".Values")
}

/// Whether the text contains a description of partitions or groups anywhere.
pub(super) fn has_tool_output(text: &str) -> bool {
    let is_output = |line: &str| {
        let is_partition = line.contains("Partition:") && line.contains("Isr:");
        !line.trim_start().starts_with('#') && (is_partition || line.contains("CURRENT-OFFSET"))
    };
    text.lines().any(is_output)
}
