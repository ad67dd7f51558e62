//! Migrates recorded runs from older formats while preserving their meaning.
//!
//! Formats 1 and 2 write an unlimited `retention.bytes` as 0. In format 3 it is -1, and 0 deletes every segment, as in
//! Kafka. Handwritten text without a `format` line uses Kafka's meaning.
//!
//! Runs in formats 1 and 2 also assume that placement ignores racks and that colliding topic names are allowed.

use super::file::BOM;
use super::uncomment;
use crate::world::genesis::Genesis;
use alloc::borrow::Cow;
use alloc::vec::Vec;
use kraftscope_protocol::config::Racks;

/// The same run in the current format. Line numbers do not change.
pub(super) fn to_current_format(text: &str) -> Cow<'_, str> {
    if !text.contains("retention.bytes 0") || !is_before_format_3(text) {
        return Cow::Borrowed(text);
    }
    let rewrite = |line: &str| {
        let mut words: Vec<&str> = line.split(' ').collect();
        for index in 1..words.len() {
            if matches!(words[index - 1], "retention.bytes" | "log.retention.bytes") && words[index] == "0" {
                words[index] = "-1";
            }
        }
        words.join(" ") + "\n"
    };
    Cow::Owned(text.lines().map(rewrite).collect())
}

/// Disables the newer rules that would give an old recording different topics or replicas from those in its script.
pub(super) fn keep_old_rules(text: &str, genesis: &mut Genesis) {
    if !is_before_format_3(text) && !is_format_1_without_header(text) {
        return;
    }
    if genesis.colliding_topics().is_some() {
        genesis.settings.features.colliding_topics_refused = false;
    }
    let uses_placer =
        genesis.each_topic().chain(genesis.late_topics()).any(|topic| topic.first_broker.is_none())
            || [" create-topic ", " add-partitions "].iter().any(|verb| text.contains(verb));
    if uses_placer && genesis.settings.broker_rack != Racks::NONE {
        genesis.settings.features.placement_by_rack = false;
    }
}

/// The oldest recordings have no `format` line, and end by seeking to an event number.
fn is_format_1_without_header(text: &str) -> bool {
    let mut lines = text.trim_start_matches(BOM).lines().map(uncomment).filter(|line| !line.is_empty());
    let event = lines.clone().next_back().and_then(|line| line.strip_prefix("seek "));
    event.is_some_and(|event| event.parse::<u64>().is_ok()) && !lines.any(|line| line.starts_with("format "))
}

fn is_before_format_3(text: &str) -> bool {
    let lines = || text.trim_start_matches(BOM).lines();
    match lines().find_map(|line| uncomment(line).strip_prefix("format ")) {
        Some(format) => matches!(format, "1" | "2"),
        // Old saved comparisons have no format line, just two comments, the scenario and a checksum.
        None => lines().nth(1).is_some_and(|line| line.starts_with("# at ")) && text.contains("\nend "),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zero_becomes_unlimited_only_in_old_recordings() {
        let run = "topic a retention.bytes 0 segment.bytes 0\nset metadata.max.retention.bytes 0\n----\n\
                   @5s call controller-1 config a retention.bytes 0\n";
        let migrated = "format 2\ntopic a retention.bytes -1 segment.bytes 0\nset metadata.max.retention.bytes 0\n----\n\
                        @5s call controller-1 config a retention.bytes -1\n";
        assert_eq!(to_current_format(&alloc::format!("format 2\n{run}")), migrated);
        let comparison = "# modes\n# at 5s\ntopic a retention.bytes 0\n----\nend 0badf00d\n";
        assert_eq!(to_current_format(comparison), comparison.replace("bytes 0", "bytes -1"));
        for header in ["", "format 3\n"] {
            let text = alloc::format!("{header}{run}");
            assert_eq!(to_current_format(&text), text);
        }
    }
}
