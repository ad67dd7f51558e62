//! The ledger in words: its counts, the harmed records, and the reason for each harm.

use super::HarmEntry;
use super::finding::{Analysis, Arg, Finding, Topic, count};
use crate::caption::distinct;
use crate::story::causes;
use crate::story::services::reader_name;
use kraftscope_core::account::{Flow, Harm, HarmCause, HarmKind, RecordClass, Track};
use kraftscope_core::sort::Order;
use kraftscope_core::time::Span;
use std::cmp::Reverse;

/// The most records or readers that are named.
const MAX_NAMED: usize = 3;

/// The harms of one kind, and of one reader if they are a reader's.
struct Group<'a> {
    kind: HarmKind,
    count: u64,
    /// The one with the most records.
    main: &'a Harm,
    records: Vec<Track>,
    /// See [`Harm::reads`].
    reads: u32,
}

/// The worst kind first, and within a kind the reader with the most records.
fn groups<'a>(analysis: &'a Analysis<'_>) -> impl Iterator<Item = Group<'a>> {
    let harms = analysis.account.ledger().harms.iter().filter(|harm| !is_discarded(analysis, harm));
    let group = |(kind, reader)| {
        let own = harms.clone().filter(|harm| (harm.kind, harm.reader) == (kind, reader));
        let main = own.clone().rev().max_by_key(|harm| harm.count)?;
        let records = own.clone().flat_map(|harm| &harm.records).copied().take(MAX_NAMED).collect();
        let reads = own.clone().map(|harm| harm.reads).max()?;
        Some(Group { kind, count: own.map(|harm| harm.count).sum(), main, records, reads })
    };
    let keys = distinct(harms.clone().map(|harm| (harm.kind, harm.reader)));
    let mut groups = Vec::from_iter(keys.into_iter().filter_map(group));
    groups.order_by(|group| (group.kind, Reverse(group.count)));
    groups.into_iter()
}

/// Whether the records ended with a transaction that was never committed, which is what a transaction promises.
fn is_discarded(analysis: &Analysis<'_>, harm: &Harm) -> bool {
    let genesis = analysis.run.history.genesis();
    let mut producers = genesis.producer_ids().zip(&genesis.producers);
    producers.any(|(producer, spec)| {
        spec.transactional.is_some() && harm.cause == Some(HarmCause::ProducerCrashed { producer })
    })
}

fn discarded(analysis: &Analysis<'_>) -> u64 {
    analysis
        .account
        .ledger()
        .harms
        .iter()
        .filter(|harm| is_discarded(analysis, harm))
        .map(|harm| harm.count)
        .sum()
}

/// The harm that a verdict leads with.
pub(super) fn worst<'a>(analysis: &'a Analysis<'_>) -> Option<&'a Harm> {
    groups(analysis).next().map(|group| group.main)
}

const fn name(kind: HarmKind) -> &'static str {
    match kind {
        HarmKind::Lost => "lost",
        HarmKind::LostUnacknowledged => "unnoticed",
        HarmKind::Skipped => "skipped",
        HarmKind::StoredTwice => "twice",
        HarmKind::Reordered => "reordered",
        HarmKind::ReadTwice => "reread",
        _ => "failed",
    }
}

impl Group<'_> {
    const fn name(&self) -> &'static str {
        if self.reads > 2 { "reread.often" } else { name(self.kind) }
    }

    fn label(&self, analysis: &Analysis<'_>) -> String {
        let mut args = self.args(analysis);
        let label = analysis.phrase(&format!("ledger.{}", self.name()), &args);
        if self.main.reader.is_none() || analysis.account.ledger().readers.len() == 1 {
            return label;
        }
        args.push(("text", label));
        analysis.phrase("ledger.of", &args)
    }

    fn args(&self, analysis: &Analysis<'_>) -> Vec<Arg> {
        let reader = self.main.reader.map(|reader| reader_name(&analysis.words, reader));
        vec![count(self.count), ("times", self.reads.to_string()), ("client", reader.unwrap_or_default())]
    }
}

/// A record's value. A run does not have the values of a real client, so their records go by their numbers.
fn value(analysis: &Analysis<'_>, record: Track) -> String {
    let value = analysis.sim().value_of(record.producer, record.value);
    if value.as_str().is_empty() {
        return format!("{} #{}", record.producer, record.value);
    }
    analysis.words.record(value)
}

pub(super) fn findings(analysis: &Analysis<'_>) -> Vec<Finding> {
    let finding = |group: Group<'_>| {
        let finding = analysis.finding(&format!("harm.{}", group.name()), &group.args(analysis));
        // How many writes time out during an outage depends on the length of the run.
        let is_ongoing = group.kind == HarmKind::Failed && analysis.account.ledger().waiting > 0;
        Finding {
            topic: Topic::Harm(group.kind),
            reason: reason(analysis, &group),
            span: is_ongoing.then_some(Span::ZERO),
            ..finding
        }
    };
    groups(analysis).map(finding).collect()
}

/// What has become of the record that the user has named.
pub(super) fn typed_fate(analysis: &Analysis<'_>) -> Option<String> {
    let (record, value) = kraftscope_core::beats::typed_record(analysis.run.history)?;
    let partitions = analysis.view.partitions.iter().map(|row| row.partition);
    let mut tracks = partitions.map(|partition| Track { partition, ..record });
    let key = match tracks.find_map(|track| analysis.account.ledger().fate(track))?.class {
        RecordClass::Stored => "typed.kept",
        RecordClass::Lost => "typed.lost",
        _ => return None,
    };
    Some(analysis.say(key, &[("value", analysis.words.record(value))]))
}

/// Whether the worst harm is only that writes have waited for too long. Their obstacle is then the reason.
pub(super) fn is_timeout(analysis: &Analysis<'_>) -> bool {
    let Some(harm) = worst(analysis) else { return false };
    let lanes = analysis
        .account
        .timeline()
        .partitions
        .iter()
        .filter(|(id, _)| Some(id.topic) == harm.topic)
        .flat_map(|(_, own)| &own.writes);
    let mut states = lanes.filter_map(|(_, lane)| lane.at(harm.at.time));
    matches!(harm.cause, Some(HarmCause::DeliveryTimeout { .. } | HarmCause::BlockTimeout { .. }))
        && states.any(|interval| interval.state.flow() > Flow::Normal)
}

fn reason(analysis: &Analysis<'_>, group: &Group<'_>) -> Option<String> {
    let Some(cause) = group.main.cause else {
        let (_, rule_override) = analysis.run.history.rule_override()?;
        return Some(
            analysis.words.tell(
                "override.decides",
                &[("deed", crate::overrides::deed(&analysis.words, rule_override))],
            ),
        );
    };
    let records = match group.records[..] {
        [only] if group.count == 1 => format!("“{}”", value(analysis, only)),
        _ if group.main.count == group.count => analysis.phrase("word.them", &[count(group.count)]),
        _ => analysis.phrase("word.some", &[count(group.main.count)]),
    };
    causes::of_harm(&analysis.words, group.kind, cause, records)
}

/// The finding that a harm of the run `without` does not occur in the run `with`.
pub(super) fn spared(with: &Analysis<'_>, without: &Analysis<'_>, kind: HarmKind) -> Option<Finding> {
    let group = groups(without).find(|group| group.kind == kind)?;
    let finding = with.finding(&format!("harm.{}.none", name(kind)), &[]);
    let Some(&record) = group.records.first() else { return Some(finding) };
    let key = match (kind, with.account.ledger().fate(record)) {
        (HarmKind::Lost | HarmKind::LostUnacknowledged, Some(fate)) => match fate.class {
            RecordClass::Stored if fate.was_resent => "spared.resent",
            RecordClass::Waiting | RecordClass::Failed => "spared.unacknowledged",
            _ => return Some(finding),
        },
        _ => return Some(finding),
    };
    Some(finding.because(with.say(key, &[("records", format!("“{}”", value(with, record)))])))
}

/// "5 sent · 5 acknowledged · 4 read", without the counts that have an entry.
pub(super) fn counts(analysis: &Analysis<'_>) -> String {
    let ledger = analysis.account.ledger();
    let part = |key: &str, number: u64| analysis.phrase(&format!("ledger.{key}"), &[count(number)]);
    let mut parts = vec![part("sent", ledger.sent), part("acknowledged", ledger.acknowledged)];
    if ledger.stored != ledger.acknowledged {
        parts.push(part("stored", ledger.stored));
    }
    let lost = ledger
        .lost
        .saturating_sub(ledger.harmed(HarmKind::Lost) + ledger.harmed(HarmKind::LostUnacknowledged));
    let failed = ledger.failed.saturating_sub(ledger.harmed(HarmKind::Failed));
    let rare = [
        ("waiting", ledger.waiting),
        ("removed", ledger.removed),
        ("aborted", ledger.aborted),
        ("discarded", discarded(analysis)),
        ("doubtful", ledger.failed_but_written),
        ("lost-earlier", lost),
        ("failed-earlier", failed),
    ];
    parts.extend(rare.into_iter().filter(|(_, number)| *number > 0).map(|(key, number)| part(key, number)));
    let is_alike = ledger.readers.windows(2).all(|pair| pair[0].read == pair[1].read);
    for reading in ledger.readers.iter().take(if is_alike { 1 } else { MAX_NAMED }) {
        let args = [count(reading.read), ("client", reader_name(&analysis.words, reading.reader))];
        let read = analysis.phrase(if is_alike { "ledger.read" } else { "ledger.read-by" }, &args);
        parts.push(match ledger.since {
            Some(time) => analysis.phrase("ledger.since", &[("text", read), analysis.span(Span(time.0))]),
            None if let Some(prior @ 1..) = reading.prior => {
                analysis.phrase("ledger.prior", &[("text", read), count(prior)])
            }
            None => read,
        });
    }
    parts.join(" · ")
}

pub(super) fn entries(analysis: &Analysis<'_>) -> Vec<HarmEntry> {
    let entry = |group: Group<'_>| HarmEntry {
        kind: group.kind,
        count: group.count,
        label: group.label(analysis),
        records: group.records.iter().map(|record| (value(analysis, *record), *record)).collect(),
        at: group.main.at,
    };
    groups(analysis).map(entry).collect()
}

/// Whether records were sent, and none is lost.
pub(super) fn is_intact(analysis: &Analysis<'_>) -> bool {
    let ledger = analysis.account.ledger();
    ledger.sent > 0 && ledger.lost == discarded(analysis)
}
