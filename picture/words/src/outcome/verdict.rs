//! The verdict on one run, and on the difference between two.

use super::finding::{Analysis, Finding, Notice, Topic, count};
use super::{Outcome, Row, Setting, failures, harms, reasons, stops};
use crate::caption::distinct;
use kraftscope_core::account::{HarmKind, NOTICEABLE};
use kraftscope_core::sort::Order;
use kraftscope_core::time::Span;

/// A verdict names this many harms and lasting stops, and counts the others.
const MAX_STATEMENTS: usize = 3;

/// What has gone wrong, or else the first change, with the reason for the first of them.
pub(super) fn of_run(analysis: &Analysis<'_>) -> Outcome {
    let failures = Vec::from_iter(failures::refusal(analysis).into_iter().chain(failures::exits(analysis)));
    let has_harm = analysis.findings.iter().any(|finding| matches!(finding.topic, Topic::Harm(_)));
    let (mut told, untold) = troubles(analysis, &failures);
    let first_stop = told.iter().find(|finding| matches!(finding.topic, Topic::Writes | Topic::Reads));
    let ending = match first_stop {
        _ if has_harm => None,
        None => stops::continuity(analysis),
        Some(_) if !harms::is_intact(analysis) => None,
        Some(stop) if stop.span == Some(Span::ZERO) => Some(analysis.say("intact.open", &[])),
        Some(_) => Some(analysis.say("intact", &[])),
    };
    let own = Vec::from_iter(told.iter().filter(|finding| finding.topic <= Topic::Reads));
    if own.iter().all(|finding| finding.notice == Notice::ShownInLane) {
        let mut changes = analysis.findings.iter().filter(|finding| finding.topic > Topic::Reads);
        told.extend(changes.find(|finding| finding.notice != Notice::Compared));
    } else if told.len() < MAX_STATEMENTS && !has_harm {
        told.extend(analysis.findings.iter().find(|finding| finding.notice == Notice::Stated));
    }
    let mut sentences = Vec::from_iter(told.iter().map(|finding| finding.text.clone()));
    sentences.extend((untold > 0).then(|| analysis.say("more", &[count(untold)])));
    let differs = !sentences.is_empty();
    if !differs {
        let key = if analysis.account.ledger().lost > 0 { "word.nothing-further" } else { "word.nothing" };
        sentences.push(analysis.say(key, &[]));
    }
    sentences.extend(ending);
    sentences.extend(harms::typed_fate(analysis));
    Outcome {
        headline: analysis.join(&sentences),
        reasons: Vec::from_iter(reason(analysis, &told, has_harm)),
        differs,
        is_minor: !differs,
        ..Outcome::default()
    }
}

/// The failures, harms and stops that the verdict names, and the number of those that matter but have no room.
fn troubles<'a>(analysis: &'a Analysis<'_>, failures: &'a [Finding]) -> (Vec<&'a Finding>, usize) {
    let of = |is_own: fn(Topic) -> bool| analysis.findings.iter().filter(move |it| is_own(it.topic));
    let losses = of(|topic| topic <= Topic::Harm(HarmKind::LostUnacknowledged));
    let harms = of(|topic| (Topic::Harm(HarmKind::Skipped)..Topic::Writes).contains(&topic));
    let mut told = Vec::from_iter(losses.chain(failures).chain(harms));
    let has_harm = told.len() > failures.len();
    let stops = of(|topic| matches!(topic, Topic::Writes | Topic::Reads));
    let (lasting, ended): (Vec<_>, Vec<_>) = stops.partition(|stop| stop.span == Some(Span::ZERO));
    told.extend(lasting);
    let untold = told.len().saturating_sub(MAX_STATEMENTS);
    told.extend(ended.into_iter().filter(|stop| !has_harm || stop.notice == Notice::Listed));
    told.truncate(MAX_STATEMENTS);
    (told, untold)
}

/// Explains the first thing that the verdict names, and then why it did no harm.
fn reason(analysis: &Analysis<'_>, told: &[&Finding], has_harm: bool) -> Option<String> {
    let is_timeout = told.first().is_some_and(|it| it.topic == Topic::Harm(HarmKind::Failed))
        && harms::is_timeout(analysis);
    let first = if is_timeout { analysis.find(Topic::Writes) } else { None }.or(told.first().copied());
    let own = first.and_then(|finding| finding.reason.clone());
    if has_harm {
        return own;
    }
    let own = own
        .or_else(|| stops::brief_reason(analysis))
        .or_else(|| has_absorbed_fault(analysis).then(|| analysis.say("rule.majority", &[])));
    let relief = reasons::independence(analysis).or_else(|| reasons::safeguard(analysis));
    let mut sentences = Vec::from_iter(own.into_iter().chain(relief));
    sentences.dedup();
    (!sentences.is_empty()).then(|| analysis.join(&sentences))
}

/// The first finding in which two runs differ, and the worst that they share.
pub(super) fn of_difference(with: &Analysis<'_>, without: &Analysis<'_>, setting: Setting) -> Outcome {
    let own = Outcome { rows: rows(with, without), ..of_run(with) };
    let is_uneventful = without.findings.iter().all(|finding| finding.notice == Notice::Compared);
    if own.differs && is_uneventful && setting.old.is_none() {
        return own;
    }
    let mut topics = distinct(with.findings.iter().chain(&without.findings).map(|finding| finding.topic));
    // What happens instead says more than that a change or a lesser harm is absent.
    let is_spared = |topic: Topic| {
        let is_lesser =
            topic > Topic::Reads || (Topic::Harm(HarmKind::StoredTwice)..Topic::Writes).contains(&topic);
        is_lesser && with.find(topic).is_none()
    };
    topics.order_by(|topic| (*topic > Topic::Reads, is_spared(*topic)));
    let first = topics
        .into_iter()
        .find_map(|topic| Some(Finding { topic, ..difference(with, without, topic, &setting)? }));
    let Some(change) = first else {
        let differs = refusal(with) != refusal(without);
        let mut sentences = Vec::from_iter((!differs).then(|| with.say("same", &[])));
        sentences.extend((own.differs || differs).then_some(own.headline));
        let reasons = Vec::from_iter(setting.rule.or(own.reasons.into_iter().next()));
        return Outcome { headline: with.join(&sentences), reasons, differs, is_minor: true, ..own };
    };
    let worst = with.findings.iter().find(|finding| finding.notice <= Notice::Listed);
    if worst.is_some_and(|it| it.topic == change.topic && it.topic <= Topic::Reads)
        && without.find(change.topic).is_none()
    {
        return own;
    }
    let mut sentences = Vec::from_iter(refusal(with));
    let mut reason = change.reason.or(setting.rule);
    sentences.push(change.text);
    // Without the worst that remains, a small difference would look like a cure.
    if let Some(worst) = worst.filter(|finding| finding.topic != change.topic) {
        let shared = without.find(worst.topic).filter(|other| other.is_like(worst));
        if let Some(other) = shared
            && worst.topic < change.topic
        {
            // It comes last, because a reader applies "Either way" to everything after it.
            sentences.push(shared_sentence(with, worst, other));
            if change.topic > Topic::Reads {
                reason = worst.reason.clone().or(reason);
            }
        } else if shared.is_none() && worst.topic <= Topic::Reads {
            sentences.push(worst.text.clone());
            reason = reason.or(worst.reason.clone());
        }
    }
    let reasons = Vec::from_iter(reason);
    Outcome {
        headline: with.join(&sentences),
        reasons,
        differs: true,
        is_minor: change.notice == Notice::Compared && with.is_offline() == without.is_offline(),
        ..own
    }
}

fn difference(
    with: &Analysis<'_>,
    without: &Analysis<'_>,
    topic: Topic,
    setting: &Setting,
) -> Option<Finding> {
    match (with.find(topic), without.find(topic), topic) {
        (Some(own), Some(other), _) if own.is_like(other) => None,
        (Some(own), Some(other), _)
            if topic <= Topic::Reads
                && let Some(old) = &setting.old =>
        {
            let contrast =
                with.phrase("word.contrast", &[("setting", old.clone()), ("text", other.text.clone())]);
            Some(Finding { text: with.join(&[own.text.clone(), contrast]), ..own.clone() })
        }
        (Some(own), ..) => Some(own.clone()),
        (None, _, Topic::Harm(kind)) => harms::spared(with, without, kind),
        (None, _, Topic::Writes) if let Some(text) = stops::continuity(with) => {
            Some(Finding { text, ..with.finding("same", &[]) })
        }
        (None, other, _) => {
            let other = other.filter(|finding| finding.notice != Notice::Compared)?;
            Some(with.finding("word.prevented", &[("text", other.text.clone())]))
        }
    }
}

/// Two findings without an end are alike whatever their wording, so the sentence of one may be false for the other run.
fn shared_sentence(analysis: &Analysis<'_>, own: &Finding, other: &Finding) -> String {
    if own.span == Some(Span::ZERO) && own.text != other.text {
        return own.text.clone();
    }
    analysis.phrase("word.both", &[("text", own.text.clone())])
}

/// Whether the only news is that a Raft group has continued without one of its followers.
fn has_absorbed_fault(analysis: &Analysis<'_>) -> bool {
    let Some((row, lanes)) = analysis.row().zip(analysis.lanes()) else { return false };
    let faults = analysis.account.actions().iter().filter(|done| done.action.is_fault());
    let mut victims = faults.flat_map(|done| done.action.nodes());
    lanes.isr.is_empty()
        && lanes.leader.len() == 1
        && analysis.findings.iter().all(|finding| finding.notice > Notice::Listed)
        && victims.any(|node| row.replicas.contains(node) && Some(node) != row.leader)
}

fn refusal(analysis: &Analysis<'_>) -> Option<String> {
    failures::refusal(analysis).map(|finding| finding.text)
}

fn rows(with: &Analysis<'_>, without: &Analysis<'_>) -> Vec<Row> {
    let analyses = [with, without];
    let lost = analyses.map(|analysis| analysis.account.ledger().lost);
    let waits = analyses
        .map(|analysis| analysis.account.waits().iter().map(|wait| wait.span()).max().unwrap_or_default());
    let row = |key: &str, [with, without]: [String; 2], is_worse| Row {
        label: analyses[0].phrase(key, &[]),
        without,
        with,
        is_worse,
    };
    vec![
        row("row.unnoticed", lost.map(|count| count.to_string()), lost[0] > lost[1]),
        row("row.wait", waits.map(|span| with.span(span).1), waits[0] > waits[1] + waits[1] / 4 + NOTICEABLE),
    ]
}
