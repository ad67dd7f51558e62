//! `kafka-metadata-quorum describe` with `--status` or `--replication`, and `kafka-features describe`.

use crate::known::{Clues, ClusterDescription};
use crate::remark;
use std::collections::BTreeSet;

/// A node that has not fetched for this many milliseconds is considered down, since healthy nodes fetch twice a second.
const MAX_FETCH_AGE_MS: u64 = 5_000;

/// The figures of `--status` that show a lagging voter. Source: `MetadataQuorumCommand.handleDescribeStatus`.
#[derive(Debug, Default)]
pub(super) struct Status {
    high_watermark: Option<u64>,
    /// How many records the last voter is behind the leader.
    lag: Option<u64>,
}

impl Status {
    /// Reads a line of `--status` or of `kafka-features`; returns whether it was one.
    pub(super) fn line(&mut self, line: &str, clues: &mut Clues, known: &mut ClusterDescription) -> bool {
        let Some((label, value)) = line.trim().split_once(':') else { return false };
        let value = value.trim();
        match label {
            "LeaderId" => {
                known.quorum.leader = known.node(value);
                clues.symptoms.is_leaderless = value == "-1";
            }
            "LeaderEpoch" => known.quorum.epoch = value.parse().ok(),
            "CurrentVoters" => {
                let voters: BTreeSet<u16> = ids(value, known).into_iter().collect();
                // A line that was cut off lists only some of them.
                let is_complete = value.ends_with(']') && !voters.is_empty();
                if is_complete {
                    clues.evidence.quorum.voter_lists.insert(voters.clone());
                }
                if is_complete && !known.quorum.voters.is_subset(&voters) {
                    known.remarks.push(remark::two_voter_lists());
                    known.quorum.voters.clear();
                }
                known.quorum.voters.extend(voters);
            }
            // Every broker that is not a voter is an observer.
            "CurrentObservers" | "Observers" => {
                let observers = ids(value, known);
                known.lists_all_brokers |= !observers.is_empty();
                clues.evidence.quorum.observers.extend(&observers);
                known.brokers.extend(observers);
            }
            "ClusterId" => known.remarks.push(remark::columns(label)),
            "HighWatermark" => self.high_watermark = value.parse().ok(),
            "MaxFollowerLag" => {
                self.lag = value.parse().ok();
                known.quorum.has_lagging_voter = self.has_empty_voter();
            }
            "MaxFollowerLagTimeMs" => {
                let status = std::mem::take(self);
                known.quorum.has_lagging_voter = status.has_lagging_voter(value);
                let has_figures =
                    status.high_watermark.is_some() && status.lag.is_some() && value.parse::<i64>().is_ok();
                *clues.evidence.quorum.is_caught_up.get_or_insert(true) &=
                    has_figures && !known.quorum.has_lagging_voter;
            }
            "Feature" => {
                let Some((_, level)) = value.split_once("FinalizedVersionLevel:") else { return false };
                match value.split_whitespace().next().unwrap_or_default() {
                    "metadata.version" => {
                        known.release = level
                            .trim()
                            .split('-')
                            .next()
                            .filter(|part| part.contains('.'))
                            .map(str::to_owned);
                        known.has_broker_settings = true;
                    }
                    "eligible.leader.replicas.version" => {
                        let level =
                            level.split_whitespace().next().and_then(|level| level.parse::<u16>().ok());
                        clues.elr = level.map(|level| level > 0);
                    }
                    feature => known.remarks.push(remark::features(feature)),
                }
            }
            _ => return false,
        }
        true
    }

    /// A voter that has never fetched from this leader has the log end offset -1.
    fn has_empty_voter(&self) -> bool {
        self.lag.zip(self.high_watermark).is_some_and(|(lag, high_watermark)| lag > high_watermark)
    }

    /// A time of -1 is unknown, which is harmless if no voter lacks a record.
    fn has_lagging_voter(&self, lag_time: &str) -> bool {
        self.has_empty_voter()
            || (lag_time == "-1" && self.lag != Some(0))
            || lag_time.parse::<u64>().is_ok_and(|millis| millis > MAX_FETCH_AGE_MS)
    }
}

/// `[{"id": 1, …}, …]`, or `[1,2,3]` before Kafka 3.9.
fn ids(list: &str, known: &mut ClusterDescription) -> Vec<u16> {
    if !list.contains("\"id\"") {
        return known.nodes(list);
    }
    let id = |part: &str| known.node(part.trim_start().split(|c: char| !c.is_ascii_digit()).next()?);
    list.split("\"id\":").skip(1).filter_map(id).collect()
}

/// Finds the end of a list of voters or observers, which a terminal or an author may have wrapped at any character.
#[derive(Debug, Default)]
pub(super) struct NodeList {
    open_brackets: usize,
    is_in_string: bool,
    /// The label was alone on its line.
    awaits_bracket: bool,
}

impl NodeList {
    /// The list that this line begins. Any other line gives a closed list.
    pub(super) fn start(line: &str) -> Self {
        match line.trim().split_once(':') {
            Some(("CurrentVoters" | "CurrentObservers" | "Observers", value)) => {
                let list = Self::default().after(value).unwrap_or_default();
                Self { awaits_bracket: value.is_empty(), ..list }
            }
            _ => Self::default(),
        }
    }

    pub(super) const fn is_open(&self) -> bool {
        self.open_brackets > 0
    }

    /// Consumes the next line if it continues the list.
    pub(super) fn accept(&mut self, line: &str) -> bool {
        let may_continue = self.is_open() || self.awaits_bracket && line.starts_with('[');
        if may_continue && let Some(list) = self.after(line.trim_end()) {
            *self = list;
            return true;
        }
        false
    }

    /// The state after this text, or `None` if a list of nodes cannot contain it.
    fn after(&self, text: &str) -> Option<Self> {
        let mut list = Self { awaits_bracket: false, ..*self };
        for letter in text.chars() {
            match letter {
                '"' => list.is_in_string = !list.is_in_string,
                // No key, directory id or endpoint has a space, so the list was cut off inside a string.
                ' ' | '\t' if list.is_in_string => return None,
                _ if list.is_in_string => {}
                '[' => list.open_brackets += 1,
                ']' => list.open_brackets = list.open_brackets.checked_sub(1)?,
                // The letters are those of `null`.
                '{' | '}' | ',' | ':' | ' ' | '\t' | '0'..='9' | 'n' | 'u' | 'l' => {}
                _ => return None,
            }
        }
        Some(list)
    }
}

/// The tables of `--replication` in one text.
#[derive(Debug, Default)]
pub(super) struct Replication {
    /// The index of the last-fetch column, once a header has been read. The lag precedes it.
    column: Option<usize>,
    rows: Vec<Row>,
    /// The nodes whose rows have both timestamps.
    timed: BTreeSet<u16>,
    leader: Option<u16>,
}

#[derive(Clone, Copy, Debug)]
struct Row {
    node: u16,
    is_voter: bool,
    fetched: Time,
    /// When it last had every record; `None` if it has them now, or the text does not say.
    caught_up: Option<Time>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Time {
    Never,
    /// Milliseconds ago, as `--human-readable` prints them.
    Ago(u64),
    /// Milliseconds since the Unix epoch.
    At(u64),
}

impl Time {
    /// The time that these words start with, and the words after it.
    fn read<'a>(words: &'a [&'a str]) -> (Option<Time>, &'a [&'a str]) {
        match words {
            ["-1", rest @ ..] => (Some(Time::Never), rest),
            [millis, "ms", "ago", rest @ ..] => (millis.parse().ok().map(Time::Ago), rest),
            [millis, rest @ ..] => (millis.parse().ok().map(Time::At), rest),
            [] => (None, words),
        }
    }

    fn is_stale(self, newest: Option<Time>) -> bool {
        match (self, newest) {
            (Time::At(at), Some(Time::At(newest))) => newest.saturating_sub(at) > MAX_FETCH_AGE_MS,
            (Time::Ago(ago), _) => ago > MAX_FETCH_AGE_MS,
            _ => true,
        }
    }
}

impl Replication {
    pub(super) fn line(&mut self, line: &str, clues: &mut Clues, known: &mut ClusterDescription) -> bool {
        let words: Vec<&str> = line.split_whitespace().collect();
        if words.first() == Some(&"NodeId") && words.contains(&"LogEndOffset") {
            std::mem::take(self).end(clues, known);
            self.column = words.iter().position(|word| *word == "LastFetchTimestamp");
            let used = ["NodeId", "Lag", "LastFetchTimestamp", "LastCaughtUpTimestamp", "Status"];
            known.remarks.extend(words.iter().filter(|word| !used.contains(word)).map(remark::columns));
            return true;
        }
        let status = words.last().filter(|status| ["Leader", "Follower", "Observer"].contains(status));
        let (Some(column), Some(&status)) = (self.column, status) else { return false };
        let Some(node) = known.node(words[0]) else { return false };
        let is_voter = status != "Observer";
        if is_voter { &mut known.quorum.voters } else { &mut known.brokers }.insert(node);
        known.lists_all_brokers |= !is_voter;
        let (fetched, rest) = Time::read(words.get(column..).unwrap_or_default());
        let (caught_up, _) = Time::read(rest);
        self.timed.extend(fetched.and(caught_up).map(|_| node));
        // A row for every voter says more than an earlier status.
        if known.quorum.has_lagging_voter && known.quorum.voters.is_subset(&self.timed) {
            known.quorum.has_lagging_voter = false;
        }
        // The timestamp may have been removed from the pasted text.
        let mut fetched = fetched.unwrap_or(Time::Ago(0));
        if status == "Leader" {
            known.quorum.leader = Some(node);
            self.leader = Some(node);
            fetched = fetched.max(Time::Ago(0));
        }
        let caught_up = if words.get(column - 1) == Some(&"0") { None } else { caught_up };
        self.rows.push(Row { node, is_voter, fetched, caught_up });
        true
    }

    /// A node with a replaced disk has two rows. It is down only if both are silent, but it cannot vote if its row as a
    /// voter is.
    pub(super) fn end(self, clues: &mut Clues, known: &mut ClusterDescription) {
        let Clues { symptoms, evidence, .. } = clues;
        // Without the leader's row, rows that are all stale look fresh.
        let has_leader = self.leader.is_some_and(|leader| self.timed.contains(&leader));
        for row in &self.rows {
            if !row.is_voter {
                evidence.quorum.observers.insert(row.node);
            } else if has_leader && self.timed.contains(&row.node) {
                evidence.quorum.measured.insert(row.node);
            }
        }
        let newest = self.rows.iter().map(|row| row.fetched).max();
        let is_silent = |row: &Row| row.fetched.is_stale(newest);
        let is_behind = |row: &Row| is_silent(row) || row.caught_up.is_some_and(|time| time.is_stale(newest));
        known.quorum.silent.extend(self.rows.iter().map(|row| row.node));
        symptoms.behind.extend(self.rows.iter().map(|row| row.node));
        for row in &self.rows {
            if !is_silent(row) {
                known.quorum.silent.remove(&row.node);
            }
            if !is_behind(row) {
                symptoms.behind.remove(&row.node);
            }
        }
        symptoms
            .behind
            .extend(self.rows.iter().filter(|row| row.is_voter && is_behind(row)).map(|row| row.node));
    }
}
