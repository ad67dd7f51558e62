//! Broken rules, errors and the steps of a history, in the reader's language.

use crate::i18n::words::Words;
use crate::i18n::{Lang, t};
use kraftscope_core::id::Offset;
use kraftscope_whiteboard::{
    Advice, Cause, Change, FORMAT, Handover, Hint, Limit, MAX_EPOCH, MAX_EPOCHS, MAX_RECORDS, MAX_TEXT_BYTES,
    ParseError, Problem, Remark, Rule, Step, Warning,
};

/// A text under `board.`, and the values of its placeholders.
pub(super) struct Sentence<'a> {
    words: &'a Words<'a>,
    key: String,
    args: Vec<(&'static str, String)>,
}

pub(super) fn sentence<'a>(words: &'a Words<'a>, key: &str) -> Sentence<'a> {
    Sentence { words, key: format!("board.{key}"), args: Vec::new() }
}

impl Sentence<'_> {
    pub(super) fn with(mut self, name: &'static str, value: impl ToString) -> Self {
        self.args.push((name, value.to_string()));
        self
    }

    /// Fills `{broker}` with the number of this row's broker.
    pub(super) fn broker(self, row: usize) -> Self {
        self.with("broker", row + 1)
    }

    /// Fills `{list}` with the numbers of these rows' brokers, and `{count}` with how many they are.
    pub(super) fn brokers(self, rows: &[usize]) -> Self {
        let list = self.words.join(&rows.iter().map(|row| (row + 1).to_string()).collect::<Vec<_>>());
        self.with("list", list).with("count", rows.len())
    }

    /// Fills `{offsets}` with those from `start` to just before `end`, and `{records}` with how many they are.
    pub(super) fn offsets(self, start: usize, end: usize) -> Self {
        let offsets = self.words.offsets(Offset(start as u64), Offset(end as u64));
        self.with("offsets", offsets).with("records", end.saturating_sub(start))
    }

    pub(super) fn text(self) -> String {
        crate::i18n::capital(&t(self.words.lang, &self.key, &self.args))
    }
}

pub fn rule(words: &Words<'_>, rule: &Rule) -> String {
    let say = |key: &str| sentence(words, &format!("rule.{key}"));
    let sentence = match *rule {
        Rule::Gap { row, offset } => say("gap").broker(row).with("offset", offset),
        Rule::EpochDecreases { row, offset } => say("decrease").broker(row).with("offset", offset),
        Rule::LogMatching { rows, epoch, offset } => {
            say("matching").brokers(&rows).with("epoch", epoch).with("offset", offset)
        }
        Rule::EpochStart { rows, epoch } => say("start").brokers(&rows).with("epoch", epoch),
        Rule::WatermarkBeyondLog { end } => say("beyond").with("offset", end),
        Rule::LeaderOutsideIsr { row } => say("outside").broker(row),
        Rule::IsrLacksCommitted { row, offset } => say("lacks").broker(row).with("offset", offset),
        Rule::EpochZero { row } => say("zero").broker(row),
        Rule::LeaderBehind { row, ref refusers } => say("behind").broker(row).brokers(refusers),
        Rule::NoMajority { epoch, refusals } => say("majority").with("epoch", epoch).with("n", refusals),
        Rule::CommittedOnMinority { offset } => say("minority").with("offset", offset),
        Rule::OldEpochCommitted { offset, rival } => say("old-epoch").broker(rival).with("offset", offset),
    };
    sentence.text()
}

pub fn hint(words: &Words<'_>, hint: Hint) -> String {
    let sentence = match hint {
        Hint::Stopped => sentence(words, "hint.stopped"),
        Hint::AddNoOp { row, epoch } => sentence(words, "hint.no-op").broker(row).with("epoch", epoch),
        Hint::HighWatermark { value } => sentence(words, "hint.watermark").with("n", value),
    };
    sentence.text()
}

pub fn warning(words: &Words<'_>, warning: &Warning) -> String {
    let say = |key: &str| sentence(words, &format!("remark.{key}"));
    let sentence = match *warning {
        Warning::Numbering(Remark::FirstColumn { index }) => say("column").with("n", index),
        Warning::Numbering(Remark::Renumbered { label, row }) => say("label").with("n", label).broker(row),
        Warning::Ignored(ref parts) => say("ignored")
            .with("list", words.join(&parts.iter().map(|part| format!("“{part}”")).collect::<Vec<_>>())),
        Warning::Label { ref name, row } => say("name").with("word", name).broker(row),
        Warning::Pair { ref record, epoch } => say("pair").with("word", record).with("epoch", epoch),
        Warning::MayBeOffsets { count } => say("offsets").with("n", count),
        Warning::MayBeHeader => say("first-row"),
        Warning::MayBeLabels => say("first-number"),
        Warning::AssumedEpoch { epoch } => say("epoch").with("epoch", epoch),
        Warning::Shortened { count } => say("shortened").with("n", count),
        Warning::AddedNoOp { row, epoch } => say("no-op").broker(row).with("epoch", epoch),
        Warning::AddedRow => say("row"),
    };
    sentence.text()
}

pub(super) fn limit(lang: Lang, limit: Limit) -> String {
    let (key, min, max) = match limit {
        Limit::Rows(kind) => (kind.name(), *kind.rows().start(), *kind.rows().end()),
        Limit::Records => ("records", 0, MAX_RECORDS),
        Limit::Epochs => ("epochs", 0, MAX_EPOCHS),
        Limit::EpochNumber => ("epoch", 0, MAX_EPOCH as usize),
    };
    t(lang, &format!("board.limit.{key}"), &[("min", min.to_string()), ("max", max.to_string())])
}

pub fn error(words: &Words<'_>, error: &ParseError) -> String {
    let key = match error.advice {
        Some(Advice::OneRowPerLine) => "rows",
        Some(Advice::OneNotation) => "notation",
        Some(Advice::WritePairs) => "pairs",
        Some(Advice::AddEpochs) => "names",
        Some(Advice::MatchLogEnd) => "end",
        Some(Advice::CloserLogEnds) => "ends",
        Some(Advice::MatchTerm) => "term",
        Some(Advice::MarkRows) => "members",
        Some(Advice::WriteLogEnd) => "offset",
        Some(Advice::NoSeparator) => "separator",
        _ => return problem(words, &error.problem),
    };
    let word = if let Problem::UnexpectedWord(word) = &error.problem { word.as_str() } else { "" };
    sentence(words, &format!("error.{key}")).with("word", word).with("max", MAX_RECORDS).text()
}

fn problem(words: &Words<'_>, problem: &Problem) -> String {
    let say = |key: &str| sentence(words, &format!("error.{key}"));
    let sentence = match problem {
        Problem::TooLong => say("long").with("n", MAX_TEXT_BYTES),
        Problem::UnknownFormat => say("format").with("n", FORMAT),
        Problem::MissingKind => say("kind"),
        Problem::UnexpectedWord(word) => say("word").with("word", word),
        Problem::AmbiguousDigits(digits) => {
            let spaced: Vec<String> = digits.chars().map(String::from).collect();
            say("digits").with("word", digits).with("spaced", spaced.join(" "))
        }
        Problem::AmbiguousDash => say("dash"),
        Problem::AmbiguousLine(word) => say("line").with("word", word),
        Problem::MissingLog => say("log"),
        Problem::SecondLeader => say("leader"),
        Problem::ExpectedNumber(word) => say("number").with("word", word),
        Problem::Repeated(word) => say("repeated").with("word", word),
        Problem::NotInRaft(word) => say("isr").with("word", word),
        Problem::Limit(exceeded) => return limit(words.lang, *exceeded),
    };
    sentence.text()
}

/// The step with this index and, if it replaces a leader, the reason.
pub fn step_with_cause(words: &Words<'_>, steps: &[Step], index: usize) -> String {
    let say = |key: &str| sentence(words, &format!("step.{key}"));
    let join = |first: String, second: String| say("both").with("first", first).with("second", second).text();
    let change = step(words, &steps[index]);
    let Some(Handover { from, to, cause, kept, .. }) = Handover::at_end_of(&steps[..=index]) else {
        return change;
    };
    let reason = match cause {
        Cause::PreferredElection => say("cause.preferred"),
        Cause::Timeout => say("cause.timeout").with("n", to + 1),
        Cause::FailedElection => say("cause.failed"),
    };
    let text = join(reason.broker(from).text(), change);
    if kept.is_empty() {
        text
    } else {
        join(text, say("kept").broker(from).offsets(kept.start, kept.end).text())
    }
}

pub fn step(words: &Words<'_>, step: &Step) -> String {
    let say = |key: &str| sentence(words, &format!("step.{key}")).with("epoch", step.epoch);
    let sentence = match step.change {
        Change::Appointed { leader } => say("appointed").broker(leader),
        Change::Reappointed { leader } => say("reappointed").broker(leader),
        Change::Elected { leader, ref votes } => say("elected").broker(leader).brokers(votes),
        Change::Wrote { leader, start, end } => say("wrote").broker(leader).offsets(start, end),
        Change::Copied { ref rows, end: 0, .. } => say("truncated").brokers(rows),
        Change::Copied { ref rows, end, ref truncated } => {
            let copied = say("copied").brokers(rows).with("offset", end - 1);
            if truncated.is_empty() {
                copied
            } else {
                say("both")
                    .with("first", say("truncated").brokers(truncated).text())
                    .with("second", copied.text())
            }
        }
        Change::Committed { high_watermark } => say("committed").offsets(0, high_watermark),
        Change::LeftIsr { ref rows } => say("left").brokers(rows),
        Change::MinIsrRaised { value } => say("minimum").with("n", value),
        Change::CutOff { row } => say("cut-off").broker(row),
        Change::Restarted { row } => say("restarted").broker(row),
        Change::WentDown { ref rows } => say("down").brokers(rows),
        Change::LostPower { row, end } => say("power").broker(row).with("offset", end),
    };
    sentence.text()
}
