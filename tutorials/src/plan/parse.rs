//! Parses the Markdown file of a built-in plan.

use super::{Plan, PlanStep, StepKind};
use crate::card_names::CardNames;
use crate::markdown::{self, Element, Line, Syntax};
use crate::{Inline, LessonError, prose};
use kraftscope_words::Lang;

/// Parses a plan. Errors include the line number.
pub(super) fn plan(source: &str, language: Lang) -> Result<Plan, LessonError> {
    let mut plan = Plan::default();
    for section in markdown::sections(source, Syntax::headings(1..=2)) {
        match section.level {
            1 => section.title.clone_into(&mut plan.title),
            2 => plan.steps.push(PlanStep { title: section.title.to_owned(), ..PlanStep::default() }),
            _ => {}
        }
        let mut text = String::new();
        for element in &section.elements {
            let (block, lines) = match element {
                Element::Text(line) => ("", std::slice::from_ref(line)),
                Element::Fence(fence) => (fence.kind(), fence.lines.as_slice()),
            };
            for &line in lines {
                read_line(&mut plan, &mut text, (block, line), language)
                    .map_err(|message| LessonError { line: line.number, message })?;
            }
        }
        add_prose(&mut plan, &text);
    }
    Ok(plan)
}

/// Applies a line of the named block, or appends it to `text` if it is prose.
fn read_line(
    plan: &mut Plan,
    text: &mut String,
    (block, line): (&str, Line<'_>),
    language: Lang,
) -> Result<(), String> {
    match (block, plan.steps.last_mut()) {
        ("task", _) => plan.homework.extend([line.text, "\n"]),
        ("summary" | "practice" | "before", _) => {}
        ("step", Some(step)) => setting(step, line.text, language)?,
        (_, Some(step)) => {
            if !marked_line(step, line.raw)? {
                text.extend([line.text, "\n"]);
            }
        }
        // The line in brackets links to the other language.
        (_, None) if line.text.starts_with('[') => {}
        (_, None) => text.extend([line.text, "\n"]),
    }
    Ok(())
}

/// Adds prose to the notes of the last step, or to the summary if there is no step yet.
fn add_prose(plan: &mut Plan, text: &str) {
    plan.steps.last_mut().map_or(&mut plan.summary, |step| &mut step.notes).extend(prose::read(text));
}

/// Parses a question or a card's note. Returns `false` for any other line.
fn marked_line(step: &mut PlanStep, line: &str) -> Result<bool, String> {
    if let Some(rest) = line.strip_prefix("? ") {
        let (question, answer) = rest.split_once(" :: ").ok_or("write '? question :: answer'")?;
        step.questions.push((prose::line(question), prose::line(answer.trim_end())));
    } else if let Some(rest) = line.strip_prefix('@') {
        let (StepKind::Lesson(lesson, _), Some((name, note))) = (&step.kind, rest.split_once(' ')) else {
            return Err("write '@CARD note', in a step with a lesson".into());
        };
        let card =
            CardNames::of(lesson).find(name).ok_or_else(|| format!("{lesson} has no card '{name}'"))?;
        step.card_notes.push((card + 1, prose::line(note.trim_end())));
    } else {
        return Ok(false);
    }
    Ok(true)
}

/// Applies one line of a `step` block.
fn setting(step: &mut PlanStep, line: &str, language: Lang) -> Result<(), String> {
    let invalid = || format!("'{line}' is not a setting of a step");
    match line.split(' ').collect::<Vec<_>>()[..] {
        ["name", name] => name.clone_into(&mut step.name),
        ["minutes", minutes] => step.minutes = minutes.parse().map_err(|_| invalid())?,
        ["lesson", name, "cards", first, "to", last] => {
            let cards = CardNames::of(name).span(&[first, last]);
            let cards = cards.ok_or_else(|| format!("{name} has no card '{first}' or no card '{last}'"))?;
            step.kind = StepKind::Lesson(name.to_owned(), cards);
        }
        ["challenge", name] => step.kind = StepKind::Challenge(name.to_owned()),
        ["incident", name] => step.kind = StepKind::Incident(name.to_owned()),
        ["discussion"] => step.kind = StepKind::Discussion,
        ["optional"] => step.skipped = true,
        ["break"] => step.kind = StepKind::Break,
        ["homework"] => step.kind = StepKind::Homework,
        ["from", plan, name] => {
            let mut steps = Plan::built_in(plan, language)?.steps.into_iter();
            let found = steps.find(|other| other.name == name).ok_or_else(invalid)?;
            *step = PlanStep { title: std::mem::take(&mut step.title), skipped: false, ..found };
        }
        _ => return Err(invalid()),
    }
    Ok(())
}

/// The lines of the `summary` block, which have the form `STEP: sentence`.
pub(super) fn takeaways(source: &str) -> Vec<(String, Vec<Inline>)> {
    block(source, "summary")
        .filter_map(|line| line.split_once(": "))
        .map(|(step, text)| (step.to_owned(), prose::line(text)))
        .collect()
}

/// The lines of the first block of this kind.
pub(super) fn block<'a>(source: &'a str, kind: &'a str) -> impl Iterator<Item = &'a str> {
    let lines = source.lines().skip_while(move |line| line.strip_prefix("```") != Some(kind));
    lines.skip(1).take_while(|line| *line != "```")
}
