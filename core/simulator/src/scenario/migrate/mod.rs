//! Migrates recorded runs from older formats while preserving their meaning.
//!
//! Formats 1 and 2 write an unlimited `retention.bytes` as 0. In format 3 it is -1, and 0 deletes every segment, as in
//! Kafka. Handwritten text without a `format` line uses Kafka's meaning.
//!
//! Runs in formats 1 and 2 also assume that placement ignores racks and that colliding topic names are allowed.
//!
//! Up to format 4, a run has the [`Semantics`] of kraftscope 0.1. Up to format 3, one that cuts a link also keeps the
//! old cut links. When it is saved again, a line says so. In those formats, `switch failed_startup_exits off` also
//! stands for `switch unlisted_voters_accepted on`.
//!
//! What only a replay can find out is in `history/migrate.rs`.

mod fragments;

use super::case::Case;
use super::file::BOM;
use super::{IMPORT_COMMENT, ScenarioError, genesis, uncomment};
use crate::world::genesis::Genesis;
use alloc::borrow::Cow;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::config::{Racks, Semantics};

/// The cluster lines that select old semantics.
const SEMANTICS_LINES: [(Semantics, &str); 2] =
    [(Semantics::OldCutLinks, "cut-links-keep-latest"), (Semantics::V0_1, "semantics 0.1")];

/// The cluster line that selects these semantics, unless they are the current ones.
pub fn semantics_line(semantics: Semantics) -> Option<&'static str> {
    SEMANTICS_LINES.iter().find(|(known, _)| *known == semantics).map(|(_, line)| *line)
}

/// The semantics that this cluster line selects.
pub(super) fn semantics_of_line(line: &str) -> Option<Semantics> {
    let is_same = |known: &str| known.split(' ').eq(line.split_whitespace());
    SEMANTICS_LINES.iter().find(|(_, known)| is_same(known)).map(|(semantics, _)| *semantics)
}

/// The same run in the current format. Line numbers change only after a line that has several requests in fragments.
pub fn to_current_format(text: &str) -> Cow<'_, str> {
    let mut text = Cow::Borrowed(text);
    if text.contains("retention.bytes 0") && format_of(&text).is_some_and(|format| format < 3) {
        text = Cow::Owned(with_unlimited_retention(&text));
    }
    if text.contains(" pass broker-") {
        text = Cow::Owned(fragments::rewrite(&text));
    }
    if text.contains(" RemoteDownload:") {
        text = Cow::Owned(text.lines().map(with_lookup_timer).collect());
    }
    text
}

/// Up to format 4, a broker's download timer for its own id stands for its lookup timer.
fn with_lookup_timer(line: &str) -> String {
    let words: Vec<&str> = line.split_whitespace().collect();
    let own = words.windows(2).find(|pair| pair[1].strip_prefix("RemoteDownload:") == Some(pair[0]));
    own.map_or_else(|| line.into(), |pair| line.replace(pair[1], "RemoteLookup")) + "\n"
}

fn with_unlimited_retention(text: &str) -> String {
    let rewrite = |line: &str| {
        let mut words: Vec<&str> = line.split(' ').collect();
        for index in 1..words.len() {
            if matches!(words[index - 1], "retention.bytes" | "log.retention.bytes") && words[index] == "0" {
                words[index] = "-1";
            }
        }
        words.join(" ") + "\n"
    };
    text.lines().map(rewrite).collect()
}

/// The cluster of a `case` that was parsed from `text`, with the rules of that text's format. Unless that is the current
/// one, it has at most the `newest` semantics.
///
/// # Errors
/// Fails if a line is invalid, or if a handwritten cluster has something that is [not simulated](Genesis::refusal).
pub fn genesis_of(case: &Case<'_>, text: &str, newest: Semantics) -> Result<Genesis, ScenarioError> {
    let format = format_of(text).or_else(|| is_format_1_without_header(text).then_some(1));
    let semantics = match format {
        Some(..4) if cuts_links(text) => Semantics::OldCutLinks,
        Some(..5) => Semantics::V0_1.min(newest),
        Some(_) => Semantics::Current,
        None if is_first_import(text) => Semantics::V0_1.min(newest),
        None => newest,
    };
    let genesis = genesis::parse_with(&case.genesis, semantics, |genesis| {
        if format.is_some_and(|format| format < 3) {
            keep_old_topics(text, genesis);
        }
        let features = &mut genesis.settings.features;
        features.unlisted_voters_accepted |= format.is_some_and(|format| format < 5)
            && !features.failed_startup_exits
            && !genesis.voter_lists.is_empty();
    })?;
    let is_handwritten = format.is_none() && !text.contains(IMPORT_COMMENT);
    if is_handwritten && let Some(gap) = genesis.refusal() {
        return Err(ScenarioError { line: line_of(case, gap.key()), message: gap.to_string() });
    }
    Ok(genesis)
}

/// The number of the last cluster line that has this word, or 0.
fn line_of(case: &Case<'_>, word: &str) -> u32 {
    let found = case.genesis.iter().rfind(|(_, line)| line.split_whitespace().any(|other| other == word));
    found.map_or(0, |(number, _)| *number)
}

/// Disables the newer rules that would give a recording in format 1 or 2 other topics or replicas.
fn keep_old_topics(text: &str, genesis: &mut Genesis) {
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
pub fn cuts_links(text: &str) -> bool {
    text.lines().map(uncomment).any(|line| {
        let is_time = |word: &&str| word.starts_with(|first: char| first == '@' || first.is_ascii_digit());
        let mut words = line.split_whitespace().skip_while(is_time);
        matches!((words.next(), words.next()), (Some("cut" | "isolate"), _) | (Some("rate"), Some("cut")))
    })
}

/// Whether kraftscope 0.1 imported this scenario from a real cluster.
fn is_first_import(text: &str) -> bool {
    let mut comments = text.lines().filter_map(|line| line.trim().strip_prefix(IMPORT_COMMENT));
    comments.any(|comment| comment.split(' ').next() == Some("1"))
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
    fn only_a_download_from_the_broker_itself_becomes_a_lookup() {
        let run = "@1s fire broker-1 RemoteDownload:broker-1\n@2s fire broker-1 RemoteDownload:broker-2\n";
        let migrated = "@1s fire broker-1 RemoteLookup\n@2s fire broker-1 RemoteDownload:broker-2\n";
        assert_eq!(to_current_format(run), migrated);
    }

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
