//! One step in the editor: its place, its minutes, its notes, and the fields for the lecturer's own words.

use super::{pictures, slides};
use crate::activities::compare;
use crate::i18n::{Lang, t, tr};
use crate::screens::plan::controls::element_id;
use crate::screens::plan::own_question::OwnQuestion;
use crate::screens::plan::pictures::indexes;
use crate::screens::plan::{Entry, PlanEditorMsg, Plans, is_added, minutes_before, poll};
use crate::view::screens::Link;
use crate::widgets::prose::runs;
use crate::widgets::{button, count, labelled, parent, row, select, sign_button, text};
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::{Field, Plan, PlanStep, StepKind};
use yew::prelude::*;

/// A section that stays open after a reload.
pub(super) fn section(plans: &Plans, id: String, is_hidden: bool, content: Html, link: &Link) -> Html {
    let open = plans.memory.fields.sections.contains(&id);
    let name = id.clone();
    let ontoggle = link.0.reform(move |event: Event| {
        PlanEditorMsg::Section(name.clone(), crate::platform::dom::is_open(&event)).into()
    });
    html! { <details data-testid={id} {open} hidden={is_hidden} {ontoggle}>{ content }</details> }
}

/// `taught` is the outline of `open`.
pub(super) fn view(
    plans: &Plans,
    open: &OpenPlan,
    taught: &Plan,
    index: usize,
    lang: Lang,
    link: &Link,
) -> Html {
    let step = &open.plan.steps[index];
    let minutes = match &plans.memory.fields.minutes {
        Some(typed) if typed.step == step.name => typed.text.clone(),
        _ => step.minutes.to_string(),
    };
    let last = open.plan.steps.len() - 1;
    let id = |what: &str| element_id(what, step);
    let label = |key: &str| format!("{}: {}", tr(lang, key), taught.steps[index].title);
    let title = if index == last { tr(lang, "plan.ending") } else { taught.steps[index].title.clone() };
    // The homework stays last.
    let mover = |direction: &str, sign, to: usize| {
        sign_button(
            &id(direction),
            sign,
            label(&format!("plan.{direction}")),
            (index.max(to) < last).then(|| link.on_click(PlanEditorMsg::Swap(index, to))),
        )
    };
    let cards = step.card_notes.iter().map(|(card, note)| {
        parent("p", "", vec![text("b", "", count(lang, "plan.card", card)), " ".into(), runs(note)])
    });
    let start = button(
        &id("from"),
        "small plan-from",
        tr(lang, "plan.from-here"),
        link.on_click(PlanEditorMsg::Present(Entry::Step(index))),
    );
    let remove = is_added(step).then(|| {
        button(&id("remove"), "small", tr(lang, "plan.remove"), link.on_click(PlanEditorMsg::Remove(index)))
    });
    let buttons = row(vec![start, remove.unwrap_or_default()]);
    let summary = parent(
        "summary",
        "",
        vec![text("b", "", title), " ".into(), text("span", "note", kind(open, step, lang))],
    );
    let prose = parent(
        "div",
        "plan-prose",
        vec![
            slides::introduction(open, step, lang),
            cards.collect(),
            slides::questions(step, None, lang),
            fields(open, index, None, lang, link),
            pictures::view(plans, open, index, lang, link),
            buttons,
        ],
    );
    let begins = minutes_before(&open.plan, index);
    html! {
        <li key={step.name.clone()} data-skipped={step.skipped.to_string()}>
            <input type="checkbox" data-testid={id("include")} aria-label={label("plan.include")} checked={!taught.steps[index].skipped} disabled={index == last} onchange={link.on(PlanEditorMsg::Toggle(index).into())} />
            { text("span", "note plan-time", if step.skipped { String::new() } else { format!("{}:{:02}", begins / 60, begins % 60) }) }
            { section(plans, id("step"), false, [summary, prose].into_iter().collect(), link) }
            <span class="plan-controls">
                <input inputmode="numeric" class="field" data-testid={id("minutes")} aria-label={label("plan.duration")}
                    value={minutes}
                    oninput={link.on_input(move |text| PlanEditorMsg::TypeMinutes(index, text))}
                    onchange={link.on_change(move |text| PlanEditorMsg::Minutes(index, text))} />
                { text("span", "note", count(lang, "course.minutes", "")) }{ mover("up", "↑", index.wrapping_sub(1)) }{ mover("down", "↓", index + 1) }
            </span>
        </li>
    }
}

fn kind(open: &OpenPlan, step: &PlanStep, lang: Lang) -> String {
    match &step.kind {
        _ if let left @ 1.. = indexes(open, step).len() => count(lang, "plan.kind.frames", left),
        _ if step.is_text() => tr(lang, "plan.kind.text"),
        StepKind::Lesson(_, cards) if cards.start() == cards.end() => {
            t(lang, "plan.kind.lesson.single", &[("card", cards.start().to_string())])
        }
        StepKind::Lesson(_, cards) => t(
            lang,
            "plan.kind.lesson",
            &[("first", cards.start().to_string()), ("last", cards.end().to_string())],
        ),
        StepKind::Challenge(_) => tr(lang, "plan.kind.challenge"),
        StepKind::Incident(_) => tr(lang, "plan.kind.incident"),
        StepKind::Discussion if step.drill().is_some() => {
            count(lang, "plan.kind.drill", poll::question_count(step))
        }
        StepKind::Discussion if compare::text_of_step(&step.name).is_some() => {
            tr(lang, "plan.kind.comparison")
        }
        StepKind::Discussion if is_added(step) => tr(lang, "plan.kind.broken"),
        StepKind::Discussion => tr(lang, "plan.kind.discussion"),
        StepKind::Break | StepKind::Homework => String::new(),
    }
}

/// The fields of a step, or of one of its pictures, which has only a question.
pub(super) fn fields(open: &OpenPlan, index: usize, picture: Option<usize>, lang: Lang, link: &Link) -> Html {
    let step = &open.plan.steps[index];
    let asked = OwnQuestion::of(open, step, picture);
    let is_offered = |field: &Field| match field {
        Field::Question => true,
        Field::Choices | Field::Answer => asked.is_some(),
        Field::Right => asked.as_ref().is_some_and(|asked| !asked.choices.is_empty()),
        Field::Lines => step.is_text(),
        Field::Deleted => false,
        _ => picture.is_none(),
    };
    let view = |&field: &Field| {
        let suffix = picture.map(|picture| format!("-{}", picture + 1)).unwrap_or_default();
        let id = element_id(&format!("{}{suffix}", field.keyword()), step);
        let value = open.annotations.get_at(&step.name, picture, field).to_owned();
        let write = move |text| match picture {
            Some(picture) => PlanEditorMsg::WriteOnPicture(index, picture, field, text),
            None => PlanEditorMsg::Write(index, field, text),
        };
        let label = match field {
            Field::Question if picture.is_some() => tr(lang, "plan.picture.question"),
            _ => tr(lang, &format!("plan.field.{}", field.keyword())),
        };
        let input = match field {
            Field::Lines | Field::Note | Field::Choices => {
                html! { <textarea class="field" data-testid={id} rows="3" {value} oninput={link.on_input(write)} /> }
            }
            Field::Right => {
                let choices = (1..).zip(asked.iter().flat_map(|asked| &asked.choices));
                let mut options = vec![(String::new(), tr(lang, "plan.field.right.none"))];
                options
                    .extend(choices.map(|(number, choice): (usize, _)| (number.to_string(), choice.clone())));
                select(&id, label.clone(), options, &value, link.on_change(write))
            }
            _ => {
                let placeholder = (field == Field::Heading).then(|| step.title.clone());
                html! { <input class="field" id={id.clone()} data-testid={id} {placeholder} {value} oninput={link.on_input(write)} /> }
            }
        };
        labelled(label, input)
    };
    // An absent field keeps its place, so that the one being typed in keeps the focus.
    parent(
        "div",
        "stack",
        Field::ALL
            .iter()
            .map(|field| if is_offered(field) { view(field) } else { Html::default() })
            .collect(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::screens::test_page::TestPage;

    #[test]
    fn a_step_of_one_card_names_no_range() {
        let page = TestPage::open("plan=replication");
        let open = page.screens.plan.opened().expect("an open plan");
        let lesson = open.plan.steps.iter().find(|step| matches!(step.kind, StepKind::Lesson(..)));
        let mut step = lesson.expect("a lesson's step").clone();
        for (range, label) in [(2..=2, "Lesson, card 2"), (2..=3, "Lesson, cards 2–3")] {
            let StepKind::Lesson(_, cards) = &mut step.kind else { panic!("{step:?} is not a lesson") };
            *cards = range;
            assert_eq!(kind(open, &step, Lang::English), label);
        }
    }
}
