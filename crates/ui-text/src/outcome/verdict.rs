//! The verdict on one run, and on the difference between two.

use super::finding::{Analysis, Finding, Notice, Topic};
use super::{Outcome, Row, Setting, harms, stops};
use crate::Lang;
use crate::caption::distinct;
use crate::words::Word;
use kraftscope_core::account::{HarmKind, NOTICEABLE, notes_after};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::wire::ErrorCode;

/// The harm, the stops or else the first change, with the reason for the first of them.
pub(super) fn of_run(analysis: &Analysis<'_>) -> Outcome {
    let harm = analysis.findings.first().filter(|finding| matches!(finding.topic, Topic::Harm(_)));
    let stops = [Topic::Reads, Topic::Writes].into_iter().filter_map(|topic| analysis.find(topic));
    let timeout = if harms::is_timeout(analysis) { analysis.find(Topic::Writes) } else { None };
    let stops = stops.filter(|stop| harm.is_none() || stop.notice == Notice::Listed);
    let mut told = Vec::from_iter(harm.into_iter().chain(timeout).chain(stops).take(2));
    let ending = match told.first() {
        None => stops::continuity(analysis),
        Some(_) if harm.is_some() || !harms::is_intact(analysis) => None,
        Some(stop) if stop.span == Some(Span::ZERO) => Some(analysis.say("intact.open", &[])),
        Some(_) => Some(analysis.say("intact", &[])),
    };
    if told.iter().all(|finding| finding.notice == Notice::ShownInLane) {
        let mut changes = analysis.findings.iter().filter(|finding| finding.topic > Topic::Reads);
        told.extend(changes.find(|finding| finding.notice != Notice::Compared));
    } else if told.len() == 1 && harm.is_none() {
        told.extend(analysis.findings.iter().find(|finding| finding.notice == Notice::Stated));
    }
    let mut sentences = Vec::from_iter(refusal(analysis));
    sentences.extend(told.iter().map(|finding| finding.text.clone()));
    let differs = !sentences.is_empty();
    if !differs {
        sentences.push(analysis.say("word.nothing", &[]));
    }
    sentences.extend(ending);
    let mut reason = timeout.or(told.first().copied()).and_then(|finding| finding.reason.clone());
    if reason.is_none() && harm.is_none() {
        reason = stops::brief_reason(analysis)
            .or_else(|| has_absorbed_fault(analysis).then(|| analysis.say("rule.majority", &[])));
    }
    Outcome {
        headline: join(analysis, &sentences),
        reasons: Vec::from_iter(reason),
        differs,
        is_minor: !differs,
        ..Outcome::default()
    }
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
    topics.sort_by_key(|topic| (*topic > Topic::Reads, is_spared(*topic)));
    let first = topics
        .into_iter()
        .find_map(|topic| Some(Finding { topic, ..difference(with, without, topic, &setting)? }));
    let Some(change) = first else {
        let differs = refusal(with) != refusal(without);
        let mut sentences = Vec::from_iter((!differs).then(|| with.say("same", &[])));
        sentences.extend((own.differs || differs).then_some(own.headline));
        let reasons = Vec::from_iter(setting.rule.or(own.reasons.into_iter().next()));
        return Outcome { headline: join(with, &sentences), reasons, differs, is_minor: true, ..own };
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
        headline: join(with, &sentences),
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
            Some(Finding { text: join(with, &[own.text.clone(), contrast]), ..own.clone() })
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

/// The errors with which the user's requests were refused, or else that some are lost or have no answer yet.
fn refusal(analysis: &Analysis<'_>) -> Option<String> {
    let errors =
        Vec::from_iter(notes_after(analysis.run.history, analysis.run.start.event).filter_map(|log| {
            match log.note {
                Note::CommandRefused { error, .. } => Some(error.word(&analysis.words)),
                Note::AdminTimedOut { .. } => Some(ErrorCode::RequestTimedOut.word(&analysis.words)),
                _ => None,
            }
        }));
    if errors.is_empty() {
        let lost = analysis.account.lost_requests();
        if lost > 0 {
            return Some(analysis.say("undelivered", &[("n", lost.to_string())]));
        }
        let open = analysis.sim().open_requests();
        return (open > 0).then(|| analysis.say("unanswered", &[("n", open.to_string())]));
    }
    Some(analysis.say(
        "refused",
        &[("n", errors.len().to_string()), ("error", analysis.words.join(&distinct(errors)))],
    ))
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

fn join(analysis: &Analysis<'_>, sentences: &[String]) -> String {
    sentences.join(if analysis.words.lang == Lang::Chinese { "" } else { " " })
}
