//! The class that a plan describes: with the lecturer's words, and with a summary and homework for the chosen steps.

use super::class::material;
use super::{is_added, pictures, shelf};
use crate::i18n::{Lang, t, tr};
use crate::run::report::paragraph;
use kraftscope_grading::{Enter, Task};
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::{BLANK, Field, Plan, PlanStep, StepKind};
use kraftscope_tutorials::{Chapter, Inline, Item, ItemKind};

/// The plan as it is taught, under the name that it is stored with. Its homework may be empty.
pub fn of(open: &OpenPlan, lang: Lang) -> Plan {
    let mut plan = open.plan.clone();
    plan.name = shelf::name_of(open);
    plan.title = title(open).to_owned();
    plan.homework = homework(open).map(|task| task.text()).unwrap_or_default();
    for step in &mut plan.steps {
        step.title = heading(open, step, lang);
        if let Some(question) = own(open, step, Field::Question) {
            step.questions.push((plain(question), plain(own(open, step, Field::Answer).unwrap_or_default())));
        }
        if step.kind == StepKind::Homework && plan.homework.is_empty() {
            let has_summary = !summary(open, lang).is_empty();
            step.skipped = !has_summary && step.questions.is_empty();
            if own(open, step, Field::Heading).is_none() {
                step.title = tr(lang, if has_summary { "plan.summary" } else { "plan.kind.discussion" });
            }
        } else if step.kind == StepKind::Homework {
            step.skipped = false;
        }
    }
    plan
}

/// What the lecturer has written in a field, if anything.
pub(super) fn own<'a>(open: &'a OpenPlan, step: &PlanStep, field: Field) -> Option<&'a str> {
    Some(open.annotations.get(&step.name, field).trim()).filter(|text| !text.is_empty())
}

/// The same, line by line.
pub fn own_lines<'a>(open: &'a OpenPlan, step: &PlanStep, field: Field) -> Vec<&'a str> {
    open.annotations.get(&step.name, field).lines().map(str::trim).filter(|line| !line.is_empty()).collect()
}

pub fn taught(open: &OpenPlan) -> impl Iterator<Item = &PlanStep> {
    open.plan.steps.iter().filter(|step| !step.skipped)
}

pub fn summary(open: &OpenPlan, lang: Lang) -> Vec<Vec<Inline>> {
    if open.annotations.omits_summary {
        return Vec::new();
    }
    let line = |step: &PlanStep| match point(open, step) {
        Some(point) => Some(point),
        None if !is_added(step) || step.is_text() => None,
        None => Some(plain(&match verdict(open, step, lang) {
            Some(verdict) => t(lang, "compare.caption", &[("pane", heading(open, step, lang))]) + &verdict,
            None => heading(open, step, lang),
        })),
    };
    taught(open).filter_map(line).collect()
}

/// What a step teaches, in the lecturer's words or else in its author's.
pub(super) fn point(open: &OpenPlan, step: &PlanStep) -> Option<Vec<Inline>> {
    let written = own(open, step, Field::Point).map(plain);
    written.or_else(|| Some(material(open, step)?.takeaway.clone())).filter(|point| !point.is_empty())
}

/// The lesson of the course that a step presents, or else the first one that practises it.
pub(super) fn course_lesson<'a>(open: &'a OpenPlan, step: &'a PlanStep) -> Option<&'a str> {
    match &step.kind {
        StepKind::Lesson(name, _) if Chapter::named(name).is_some() => Some(name),
        _ => material(open, step)?.practice.iter().find_map(|item| item.strip_prefix("lesson ")),
    }
}

/// `None` if it is left out, or if no chosen step has anything to practise.
pub fn homework(open: &OpenPlan) -> Option<Task> {
    let mut task = built_in_task(open);
    if open.annotations.adapts_homework || open.plan.name == BLANK {
        task.items = adapted_items(open);
    }
    (!open.annotations.omits_homework && !task.items.is_empty()).then_some(task)
}

pub(super) fn built_in_task(open: &OpenPlan) -> Task {
    if open.plan.name == BLANK {
        return Task { title: title(open).to_owned(), enter: Enter::Name, ..Task::default() };
    }
    Task::read(&open.plan.homework).unwrap_or_default()
}

/// The built-in items that practise a chosen step, and then the added lessons and drills.
pub(super) fn adapted_items(open: &OpenPlan) -> Vec<Item> {
    let mut items = built_in_task(open).items;
    items.retain(|item| {
        taught(open).filter_map(|step| material(open, step)).any(|it| it.practice.contains(&item.to_string()))
    });
    for step in taught(open).filter(|step| is_added(step)) {
        let item = match &step.kind {
            StepKind::Lesson(name, _) if !name.is_empty() => {
                Some(Item { kind: ItemKind::Lesson, name: name.clone() })
            }
            _ => step.drill().map(Item::from),
        };
        items.extend(item.filter(|item| !items.contains(item)));
    }
    items
}

fn title(open: &OpenPlan) -> &str {
    Some(open.annotations.title.trim()).filter(|title| !title.is_empty()).unwrap_or(&open.plan.title)
}

pub(super) fn heading(open: &OpenPlan, step: &PlanStep, lang: Lang) -> String {
    match own(open, step, Field::Heading) {
        Some(heading) => heading.to_owned(),
        None if step.is_text() => {
            own(open, step, Field::Question).map_or_else(|| tr(lang, "plan.kind.text"), str::to_owned)
        }
        None => step.title.clone(),
    }
}

/// Whether a step has no heading, and is listed under its question. Its slides then have no heading either.
pub fn is_named_by_question(open: &OpenPlan, step: &PlanStep) -> bool {
    step.is_text() && own(open, step, Field::Heading).is_none() && own(open, step, Field::Question).is_some()
}

fn verdict(open: &OpenPlan, step: &PlanStep, lang: Lang) -> Option<String> {
    let shown = pictures::kept(open, step)?;
    let results = shown.results();
    let (first, later) = results.split_first()?;
    let opening = format!("{} {}", first.what_if, first.verdict).trim().to_owned();
    let later = later.iter().map(|frame| t(lang, "result.then", &[("text", frame.verdict.clone())]));
    Some(paragraph(lang, [opening].into_iter().chain(later)))
}

/// A text as prose. A link or a figure is recognised only within one run, so the text is split at their brackets.
pub(in crate::screens) fn plain(text: &str) -> Vec<Inline> {
    text.split_inclusive([']', '{']).map(|piece| Inline::Text(piece.to_owned())).collect()
}
