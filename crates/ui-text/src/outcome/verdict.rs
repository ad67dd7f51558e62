//! The verdict on one run, and on the difference between two.

use super::finding::{Finding, Notice, Study, Topic};
use super::{Outcome, Row, Setting, harms, stops};
use crate::Lang;
use crate::caption::distinct;
use crate::words::Word;
use kraftscope_core::account::{NOTICEABLE, notes_after};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::wire::ErrorCode;

/// The harm, the stops or else the first change, with the reason for the first of them.
pub(super) fn of_run(study: &Study<'_>) -> Outcome {
    let harm = study.findings.first().filter(|finding| matches!(finding.topic, Topic::Harm(_)));
    let reads = if stops::do_reads_matter(study) { study.find(Topic::Reads) } else { None };
    let mut told = Vec::from_iter([harm, reads, study.find(Topic::Writes)].into_iter().flatten());
    if told.len() > 1 && harms::is_timeout(study) {
        told.rotate_left(1);
    }
    let ending = match told.first() {
        None => {
            told.extend(study.findings.iter().find(|finding| finding.notice != Notice::Compared));
            stops::continuity(study)
        }
        Some(_) if harm.is_some() || !harms::is_intact(study) => None,
        Some(stop) if stop.span == Some(Span::ZERO) => Some(study.say("intact.open", &[])),
        Some(_) => Some(study.say("intact", &[])),
    };
    let mut sentences = Vec::from_iter(refusal(study));
    sentences.extend(told.iter().map(|finding| finding.text.clone()));
    let differs = !sentences.is_empty();
    if !differs {
        sentences.push(study.say("word.nothing", &[]));
    }
    sentences.extend(ending);
    let reason = told.first().and_then(|finding| finding.reason.clone());
    Outcome {
        headline: join(study, &sentences),
        reasons: Vec::from_iter(reason),
        differs,
        is_minor: !differs,
        ..Outcome::default()
    }
}

/// The first finding in which two runs differ, and the worst that they share.
pub(super) fn of_difference(with: &Study<'_>, without: &Study<'_>, setting: Setting) -> Outcome {
    let own = Outcome { rows: rows(with, without), ..of_run(with) };
    let is_uneventful = without.findings.iter().all(|finding| finding.notice == Notice::Compared);
    if own.differs && is_uneventful && setting.old.is_none() {
        return own;
    }
    let topics = distinct(with.findings.iter().chain(&without.findings).map(|finding| finding.topic));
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
    let mut sentences = Vec::from_iter(refusal(with));
    sentences.push(change.text);
    // Without the worst that remains, a small difference would look like a cure.
    let worst = with
        .findings
        .first()
        .filter(|finding| finding.topic <= Topic::Reads && finding.topic != change.topic);
    if let Some(worst) = worst {
        let is_shared = without.find(worst.topic).is_some_and(|other| other.is_like(worst));
        if !is_shared {
            sentences.push(worst.text.clone());
        } else if worst.topic < change.topic {
            sentences.push(with.phrase("word.both", &[("text", worst.text.clone())]));
        }
    }
    let reasons = Vec::from_iter(change.reason.or(setting.rule));
    Outcome {
        headline: join(with, &sentences),
        reasons,
        differs: true,
        is_minor: change.notice == Notice::Compared,
        ..own
    }
}

fn difference(with: &Study<'_>, without: &Study<'_>, topic: Topic, setting: &Setting) -> Option<Finding> {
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

/// The errors with which the user's requests were refused.
fn refusal(study: &Study<'_>) -> Option<String> {
    let errors =
        Vec::from_iter(notes_after(study.run.history, study.run.start.event).filter_map(
            |log| match log.note {
                Note::CommandRefused { error, .. } => Some(error.word(&study.words)),
                Note::AdminTimedOut { .. } => Some(ErrorCode::RequestTimedOut.word(&study.words)),
                _ => None,
            },
        ));
    errors.first()?;
    Some(
        study.say(
            "refused",
            &[("n", errors.len().to_string()), ("error", study.words.join(&distinct(errors)))],
        ),
    )
}

fn rows(with: &Study<'_>, without: &Study<'_>) -> Vec<Row> {
    let studies = [with, without];
    let lost = studies.map(|study| study.account.ledger().lost);
    let waits =
        studies.map(|study| study.account.waits().iter().map(|wait| wait.span()).max().unwrap_or_default());
    let row = |key: &str, [with, without]: [String; 2], is_worse| Row {
        label: studies[0].phrase(key, &[]),
        without,
        with,
        is_worse,
    };
    vec![
        row("row.unnoticed", lost.map(|count| count.to_string()), lost[0] > lost[1]),
        row("row.wait", waits.map(|span| with.span(span).1), waits[0] > waits[1] + waits[1] / 4 + NOTICEABLE),
    ]
}

fn join(study: &Study<'_>, sentences: &[String]) -> String {
    sentences.join(if study.words.lang == Lang::Chinese { "" } else { " " })
}
