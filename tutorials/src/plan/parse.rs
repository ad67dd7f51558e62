//! Parses the Markdown file of a built-in plan.

use super::{Plan, PlanStep, StepKind};
use crate::{Language, LessonError, prose};

/// Parses a plan. Errors include the line number.
pub(super) fn plan(source: &str, language: Language) -> Result<Plan, LessonError> {
    let mut plan = Plan::default();
    let (mut block, mut text) = ("", String::new());
    for (number, line) in (1..).zip(source.lines()) {
        let wrong = |message: String| LessonError { line: number, message };
        if let Some(name) = line.strip_prefix("```") {
            block = name;
        } else if block == "task" {
            plan.homework += &format!("{line}\n");
        } else if let Some(title) = line.strip_prefix("# ") {
            title.clone_into(&mut plan.title);
        } else if let Some(title) = line.strip_prefix("## ") {
            add_prose(&mut plan, &std::mem::take(&mut text));
            plan.steps.push(PlanStep { title: title.to_owned(), ..PlanStep::default() });
        } else if let Some(step) = plan.steps.last_mut() {
            if block == "step" {
                setting(step, line, language).map_err(wrong)?;
            } else if !marked_line(step, line).map_err(wrong)? {
                text += &format!("{line}\n");
            }
        } else if !line.starts_with('[') {
            // The line in brackets links to the other language.
            text += &format!("{line}\n");
        }
    }
    add_prose(&mut plan, &text);
    Ok(plan)
}

/// Adds prose to the notes of the last step, or to the summary if there is no step yet.
fn add_prose(plan: &mut Plan, text: &str) {
    plan.steps.last_mut().map_or(&mut plan.summary, |step| &mut step.notes).extend(prose::read(text));
}

/// Parses a question or a card's note. Returns `false` for any other line.
fn marked_line(step: &mut PlanStep, line: &str) -> Result<bool, String> {
    if let Some(rest) = line.strip_prefix("? ") {
        let (question, answer) = rest.split_once(" :: ").ok_or("write '? question :: answer'")?;
        step.questions.push((prose::line(question), prose::line(answer)));
    } else if let Some(rest) = line.strip_prefix('@') {
        let note =
            rest.split_once(' ').and_then(|(card, note)| Some((card.parse().ok()?, prose::line(note))));
        step.card_notes.push(note.ok_or("write '@3 note' for a note on card 3")?);
    } else {
        return Ok(false);
    }
    Ok(true)
}

/// Applies one line of a `step` block.
fn setting(step: &mut PlanStep, line: &str, language: Language) -> Result<(), String> {
    let invalid = || format!("'{line}' is not a setting of a step");
    match line.split(' ').collect::<Vec<_>>()[..] {
        ["name", name] => name.clone_into(&mut step.name),
        ["minutes", minutes] => step.minutes = minutes.parse().map_err(|_| invalid())?,
        ["lesson", name, "cards", cards] => {
            let range = |(first, last): (&str, &str)| Some(first.parse().ok()?..=last.parse().ok()?);
            let cards = cards.split_once('-').and_then(range).ok_or_else(invalid)?;
            step.kind = StepKind::Lesson(name.to_owned(), cards);
        }
        ["challenge", name] => step.kind = StepKind::Challenge(name.to_owned()),
        ["incident", name] => step.kind = StepKind::Incident(name.to_owned()),
        ["discussion"] => step.kind = StepKind::Discussion,
        ["break"] => step.kind = StepKind::Break,
        ["homework"] => step.kind = StepKind::Homework,
        ["from", plan, name] => {
            let mut steps = Plan::built_in(plan, language)?.steps.into_iter();
            let found = steps.find(|other| other.name == name).ok_or_else(invalid)?;
            *step = PlanStep { title: std::mem::take(&mut step.title), ..found };
        }
        _ => return Err(invalid()),
    }
    Ok(())
}
