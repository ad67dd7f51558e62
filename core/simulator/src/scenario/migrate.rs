//! Migrates recorded runs from older formats while preserving their meaning.
//!
//! Formats 1 and 2 write an unlimited `retention.bytes` as 0. In format 3 it is -1, and 0 deletes every segment, as in
//! Kafka. Handwritten text without a `format` line uses Kafka's meaning.
//!
//! Runs in formats 1 and 2 also assume that placement ignores racks and that colliding topic names are allowed.
//!
//! Up to format 3, a cut link kept only the latest message of each API. A run that cuts a link keeps that rule.

use super::case::Case;
use super::file::BOM;
use super::{ScenarioError, genesis, uncomment};
use crate::world::genesis::Genesis;
use alloc::borrow::Cow;
use alloc::vec::Vec;
use kraftscope_protocol::config::Racks;

/// The same run in the current format. Line numbers do not change.
#[doc(hidden)]
pub fn to_current_format(text: &str) -> Cow<'_, str> {
    if !text.contains("retention.bytes 0") || format_of(text).is_none_or(|format| format >= 3) {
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

/// The cluster of a `case` that was parsed from `text`, with the rules of that text's format.
#[doc(hidden)]
pub fn genesis_of(case: &Case<'_>, text: &str) -> Result<Genesis, ScenarioError> {
    genesis::parse_with(&case.genesis, |genesis| keep_old_rules(text, genesis))
}

/// Disables the newer rules that would give an old recording other topics, replicas or messages.
fn keep_old_rules(text: &str, genesis: &mut Genesis) {
    let Some(format) = format_of(text).or_else(|| is_format_1_without_header(text).then_some(1)) else {
        return;
    };
    if format < 4 && cuts_links(text) {
        genesis.set_old_cut_links(true);
    }
    if format >= 3 {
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

/// Whether a line of this scenario text cuts a link, or lets random faults do so.
#[doc(hidden)]
pub fn cuts_links(text: &str) -> bool {
    text.lines().map(uncomment).any(|line| {
        let is_time = |word: &&str| word.starts_with(|first: char| first == '@' || first.is_ascii_digit());
        let mut words = line.split_whitespace().skip_while(is_time);
        matches!((words.next(), words.next()), (Some("cut" | "isolate"), _) | (Some("rate"), Some("cut")))
    })
}

/// The oldest recordings have no `format` line, and end by seeking to an event number.
fn is_format_1_without_header(text: &str) -> bool {
    let mut lines = text.trim_start_matches(BOM).lines().map(uncomment).filter(|line| !line.is_empty());
    let event = lines.clone().next_back().and_then(|line| line.strip_prefix("seek "));
    event.is_some_and(|event| event.parse::<u64>().is_ok()) && !lines.any(|line| line.starts_with("format "))
}

fn format_of(text: &str) -> Option<u32> {
    let lines = || text.trim_start_matches(BOM).lines();
    match lines().find_map(|line| uncomment(line).strip_prefix("format ")) {
        Some(format) => format.trim().parse().ok(),
        // Old saved comparisons have no format line, just two comments, the scenario and a checksum.
        None => {
            let has_cursor = lines().nth(1).is_some_and(|line| line.starts_with("# at "));
            (has_cursor && text.contains("\nend ")).then_some(2)
        }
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
