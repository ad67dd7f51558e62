//! The result: the difference between the variants' outcomes, and a table that separates what a design causes from what
//! a setting causes.

use super::findings::{Findings, picture_of};
use super::{Compare, VariantRun, captions, lessons};
use crate::i18n::caption::{Caption, distinct};
use crate::i18n::outcome::{self, LaneKind, Outcome, Run, RunReport};
use crate::i18n::words::Words;
use crate::i18n::{Lang, t, tr};
use crate::model::Model;
use crate::model::beats::plain;
use crate::run::report::{Form, Period, Report, ReportedRun, as_clause, attributed, paragraph, sentences};
use crate::run::variant::bars::{has_bar, segment};
use kraftscope_core::account::{Breakdown, Phase, PhaseKind};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::time::Span;
use kraftscope_scenes::chart::duration;
use std::rc::Rc;

/// One run cannot rank elections that are shorter than this.
const BRIEF: Span = Span::millis(100);
/// The text of a cell that does not apply.
const BLANK: &str = "–";

/// The form and its caption. That is the verdict, unless the script has a lesson; the verdict is then above the lanes.
pub(super) fn slide(model: &Model, compare: &Compare) -> (Form, Caption) {
    let lang = model.lang;
    let report = report(model, compare);
    let mut form = Form::of(&report, lang, compare.axis);
    let chart = &mut form.chart;
    let mut caption = plain(std::mem::take(&mut chart.title), std::mem::take(&mut chart.reason));
    let is_harmless = report.runs.iter().all(|run| run.sheet.harms.is_empty());
    if is_harmless && let Some(lesson) = lessons::caption(compare, lang) {
        chart.heading = report.verdict.clone();
        caption = lesson;
    }
    if is_harmless
        && chart.ledger.len() > 1
        && chart.ledger.windows(2).all(|pair| pair[0].entries == pair[1].entries)
    {
        chart.ledger.truncate(1);
        chart.ledger[0].name = tr(lang, "result.records");
    }
    let partitions: u32 =
        compare.setup.script.base.topics.iter().map(|topic| u32::from(topic.partitions)).sum();
    chart.note = t(lang, "compare.note", &[("n", partitions.to_string())]);
    if compare.compares_modes()
        && let Some(minimum) = compare.setup.minimum()
    {
        chart.note += &format!(" · min.insync.replicas={minimum}");
    }
    chart.table = table(compare, lang);
    (form, caption)
}

/// A copy of a variant's run, at the end of its script.
pub(super) fn history(model: &Model, run: &VariantRun) -> History {
    let mut history = run.session.as_ref().unwrap_or(&model.session).history().clone();
    history.seek(run.findings.end.event);
    history.wait(run.findings.end.time);
    history
}

pub(super) fn report(model: &Model, compare: &Compare) -> Rc<Report> {
    let mut known = compare.report.borrow_mut();
    known.take_if(|(lang, report)| *lang != model.lang || report.runs.len() != compare.runs.len());
    Rc::clone(&known.get_or_insert_with(|| (model.lang, Rc::new(measure(model, compare)))).1)
}

fn measure(model: &Model, compare: &Compare) -> Report {
    let Some(first) = compare.runs.first() else { return Report::default() };
    let words = first.findings.words(model.lang);
    let histories = Vec::from_iter(compare.runs.iter().map(|run| history(model, run)));
    let parts =
        compare.runs.iter().zip(&histories).map(|(run, history)| Run::new(history, run.findings.start));
    let outcomes = outcome::of_variants(&words, Subject::Cluster, &Vec::from_iter(parts));
    let names = Vec::from_iter(compare.runs.iter().map(|run| compare.name(words.lang, run)));
    let mut report = Report {
        verdict: verdict(&words, &names, &outcomes),
        reason: reason(&words, &names, &outcomes),
        ..Report::default()
    };
    for (index, mut sheet) in outcomes.into_iter().flat_map(|outcome| outcome.sheets).enumerate() {
        let findings = &compare.runs[index].findings;
        // The finer steps name the new leader and the missing controller, and the table needs the room.
        sheet.lanes.retain(|lane| match lane.kind {
            LaneKind::Leader | LaneKind::Isr => false,
            LaneKind::Controller => findings.subject == Subject::Quorum || findings.write.is_none(),
            _ => true,
        });
        let details = details(&findings.words(words.lang), &histories[index], findings, &sheet);
        report.runs.push(ReportedRun { name: names[index].clone(), sheet, details });
    }
    report
}

/// The sentences in which the variants differ, and then those that they share.
fn verdict(words: &Words<'_>, names: &[String], outcomes: &[Outcome]) -> String {
    let all = Vec::from_iter(outcomes.iter().map(|outcome| sentences(&outcome.headline)));
    let is_shared = |sentence: &String| all.iter().all(|own| own.contains(sentence));
    // Where no variant has harm, its absence is no difference.
    let has_harm = outcomes.iter().flat_map(|it| &it.sheets).any(|sheet| !sheet.harms.is_empty());
    let intact = ["outcome.intact", "outcome.intact.open"].map(|key| words.tell(key, &[]));
    let is_difference = |it: &&String| !is_shared(it) && (has_harm || !intact.contains(it));
    let own =
        Vec::from_iter(all.iter().map(|own| as_one_sentence(words.lang, own.iter().filter(is_difference))));
    let differences =
        own.iter().enumerate().filter(|(index, text)| !text.is_empty() && !own[..*index].contains(text));
    let mut parts = Vec::from_iter(differences.map(|(_, text)| attribute(words, names, &own, text)));
    let shared = paragraph(words.lang, all[0].iter().filter(|it| is_shared(it)).cloned());
    if !shared.is_empty() {
        parts.push(words.tell("result.every", &[("text", as_clause(&shared))]));
    }
    paragraph(words.lang, parts)
}

/// Joins sentences with semicolons, so that a variant's name applies to all of them.
fn as_one_sentence<'a>(lang: Lang, sentences: impl Iterator<Item = &'a String>) -> String {
    let semicolon = if lang == Lang::Chinese { "；" } else { "; " };
    let join = |first: String, next: String| {
        format!("{}{semicolon}{}", first.trim_end_matches(['.', '。']), as_clause(&next))
    };
    sentences.cloned().reduce(join).unwrap_or_default()
}

/// The reason of the first variant with harm, or else the first that there is.
fn reason(words: &Words<'_>, names: &[String], outcomes: &[Outcome]) -> String {
    let reasons = Vec::from_iter(outcomes.iter().map(|outcome| outcome.reasons.concat()));
    let harmed = outcomes.iter().filter(|outcome| outcome.sheets.iter().any(|sheet| !sheet.harms.is_empty()));
    match harmed.chain(outcomes).find_map(|outcome| outcome.reasons.first()) {
        Some(main) if reasons.iter().any(|other| other != main) => attribute(words, names, &reasons, main),
        main => main.cloned().unwrap_or_default(),
    }
}

/// A text, with the names of the variants that have it.
fn attribute(words: &Words<'_>, names: &[String], texts: &[String], text: &str) -> String {
    let owners = names.iter().zip(texts).filter(|(_, own)| *own == text).map(|(name, _)| name.clone());
    attributed(words.lang, &words.join(&Vec::from_iter(owners)), text)
}

/// The phases of the failover, and those of the slowest write if its lane is the one that is shown.
fn details(
    words: &Words<'_>,
    history: &History,
    findings: &Findings,
    sheet: &RunReport,
) -> Vec<(LaneKind, Vec<Period>)> {
    let periods = |wait: &Breakdown| {
        let period = |phase: &Phase| Period {
            start: phase.start,
            shown: picture_of(history, wait, phase),
            segment: segment(words, phase),
        };
        Vec::from_iter(wait.phases.iter().map(period))
    };
    let mut details = Vec::new();
    for lane in &sheet.lanes {
        let is_own =
            |wait: &&Breakdown| has_bar(wait) && wait.write.as_ref().map(|it| it.partition) == lane.partition;
        let wait = match lane.kind {
            LaneKind::Writes if findings.timeline.writes.len() == 1 => findings.write.as_ref().filter(is_own),
            LaneKind::Controller => findings.failover.as_ref(),
            _ => None,
        };
        details.extend(wait.map(|wait| (lane.kind, periods(wait))));
    }
    details
}

fn table(compare: &Compare, lang: Lang) -> Vec<Vec<String>> {
    let names = compare.runs.iter().map(|run| compare.name(lang, run));
    let mut rows: Vec<Vec<String>> = vec![[String::new()].into_iter().chain(names).collect()];
    let mut add = |name: &str, cell: &dyn Fn(&Words<'_>, &Findings) -> Option<String>| {
        let findings = compare.runs.iter().map(|run| &run.findings);
        let cells: Vec<_> = findings.map(|it| cell(&it.words(lang), it)).collect();
        if cells.iter().any(Option::is_some) {
            let cells = cells.into_iter().map(|cell| cell.unwrap_or_else(|| BLANK.to_owned()));
            rows.push([tr(lang, &format!("compare.row.{name}"))].into_iter().chain(cells).collect());
        }
    };
    add("hit", &|words, it| (!it.targets.is_empty()).then(|| captions::victims(words, &it.targets)));
    for name in lessons::rows(compare) {
        add(name, &|words, it| Some(design(words, it, name)));
    }
    add("timeouts", &timeouts);
    add("elections", &elections);
    if rows.len() > 1 { rows } else { Vec::new() }
}

fn design(words: &Words<'_>, findings: &Findings, name: &str) -> String {
    let genesis = &findings.genesis;
    let topic =
        findings.subject.partition().and_then(|partition| genesis.topics.get(usize::from(partition.topic.0)));
    let minimum =
        topic.and_then(|topic| topic.min_insync_replicas).unwrap_or(genesis.settings.min_insync_replicas);
    words.tell(&format!("compare.design.{name}"), &[("n", minimum.to_string())])
}

fn elections(words: &Words<'_>, findings: &Findings) -> Option<String> {
    let span =
        sum(findings, |phase| matches!(phase.kind, PhaseKind::Election(_) | PhaseKind::ControllerElection))?;
    Some(if span < BRIEF {
        words.tell("compare.cell.brief", &[("span", duration(BRIEF))])
    } else {
        duration(span)
    })
}

/// The length of the phases that count, if there are any.
fn sum(findings: &Findings, counts: impl Fn(&Phase) -> bool) -> Option<Span> {
    findings.phases().iter().filter(|phase| counts(phase)).map(Phase::span).reduce(|one, next| one + next)
}

/// The time spent on timeouts.
pub(super) fn timed(findings: &Findings) -> Option<Span> {
    sum(findings, |phase| phase.kind.timeout(&findings.genesis).is_some())
}

fn timeouts(words: &Words<'_>, findings: &Findings) -> Option<String> {
    let limits = distinct(findings.phases().iter().filter_map(|phase| phase.kind.timeout(&findings.genesis)));
    let limits: Vec<String> = limits.into_iter().map(|limit| words.span(limit)).collect();
    Some(words.tell(
        "compare.cell.timeouts",
        &[("span", duration(timed(findings)?)), ("limits", words.join(&limits))],
    ))
}
