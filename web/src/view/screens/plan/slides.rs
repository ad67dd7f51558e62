//! The slides between a plan's lessons, and the plan's part of the speaker window.

use super::{own_question, poll};
use crate::activities::lesson::stops;
use crate::i18n::{Lang, t, tr};
use crate::links;
use crate::model::Model;
use crate::platform::time_of_day;
use crate::screens::Screens;
use crate::screens::plan::class::{Class, Part, material};
use crate::screens::plan::current::current;
use crate::screens::plan::outline::{self, taught};
use crate::screens::plan::{Plans, minutes_before};
use crate::view::screens::Link;
use crate::widgets::prose::{blocks, runs};
use crate::widgets::{count, parent, qr_code, tagged, text};
use kraftscope_grading::Task;
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::Inline;
use kraftscope_tutorials::plan::{Field, PlanStep, StepKind};
use yew::prelude::*;

fn line(tag: &'static str, line: &[Inline]) -> Html {
    tagged(tag, "", "", runs(line))
}

/// What the audience sees instead of the stage.
pub(crate) fn slide(screens: &Screens, model: &Model, link: &Link) -> Html {
    let plans = &screens.plan;
    let (Some((class, index, part)), lang) = (current(plans, model), model.lang) else {
        return Html::default();
    };
    let open = &class.open;
    let step = &class.open.plan.steps[index];
    let heading = |tag, class| {
        if outline::is_named_by_question(open, step) {
            Html::default()
        } else {
            text(tag, class, &step.title)
        }
    };
    let (name, parts) = match (part, &step.kind) {
        (Part::Title, _) => {
            let topics =
                taught(open).filter(|step| !matches!(step.kind, StepKind::Break | StepKind::Homework));
            (
                "title",
                vec![
                    text("h1", "", &open.plan.title),
                    parent("ol", "", topics.map(|step| text("li", "", &step.title)).collect()),
                    text("p", "plan-keys", tr(lang, "plan.keys")),
                ],
            )
        }
        (Part::Summary, _) => {
            let points = outline::summary(open, lang);
            (
                "summary",
                vec![
                    text("h1", "", tr(lang, "plan.summary")),
                    parent("ul", "bullets", points.iter().map(|point| line("li", point)).collect()),
                ],
            )
        }
        (Part::Text, _) => {
            let lines =
                outline::own_lines(open, step, Field::Lines).into_iter().map(|line| text("li", "", line));
            ("text", vec![heading("h1", ""), parent("ul", "bullets", lines.collect())])
        }
        (Part::Question(number), _) => {
            ("question", vec![heading("p", "plan-above"), line("h1", &step.questions[number].0)])
        }
        (Part::Vote { .. }, _) => {
            let asked = plans.asked_question(model);
            let parts = asked.iter().flat_map(|asked| {
                [text("h1", "", &asked.own.question), own_question::choices(asked, lang, link)]
            });
            ("question", [heading("p", "plan-above")].into_iter().chain(parts).collect())
        }
        (Part::Drill { is_revealed, .. }, _) => (
            "drill",
            class
                .poll
                .iter()
                .map(|poll| poll::slide(poll, step, is_revealed, &screens.overrides, lang, link))
                .collect(),
        ),
        (_, StepKind::Break) => (
            "break",
            vec![
                text("h1", "", &step.title),
                text("p", "", t(lang, "plan.back-at", &[("time", time_of_day(class.pause.1))])),
            ],
        ),
        (_, StepKind::Homework) => {
            let items = Task::read(&open.plan.homework).map(|task| task.items).unwrap_or_default();
            let titles: Vec<_> = items.iter().map(|item| model.coursework.catalog.title(item)).collect();
            ("homework", invitation(class, index, titles.join(" · "), lang))
        }
        _ => ("incident", invitation(class, index, tr(lang, "plan.join"), lang)),
    };
    html! { <div class="plan-host"><section class="plan-slide" data-testid="plan-slide" data-show={name}>{ for parts }</section></div> }
}

/// The QR code and the link of an incident or the homework.
fn invitation(class: &Class, index: usize, about: String, lang: Lang) -> Vec<Html> {
    let href = class.links().swap_remove(index);
    let code = class.codes.get(index).and_then(Option::as_ref).map(|code| {
        let label = tr(lang, "task.set.code");
        html! {
            <div class="plan-code" role="img" data-testid="plan-code" aria-label={label}>
                { qr_code(code) }
            </div>
        }
    });
    vec![
        text("h1", "", &class.open.plan.steps[index].title),
        text("p", "", about),
        code.unwrap_or_default(),
        html! { <a href={href.clone()} target="_blank" data-testid="plan-link">{ &href }</a> },
        if links::is_local(&href) { text("p", "warning", tr(lang, "plan.nowhere")) } else { Html::default() },
    ]
}

fn captioned(lang: Lang, key: &str, class: &'static str, items: Vec<Html>) -> Html {
    if items.is_empty() {
        Html::default()
    } else {
        [text("p", "caps", tr(lang, key)), parent("ul", class, items)].into_iter().collect()
    }
}

/// A step's questions with their answers. `shown` is the one on the screen.
pub(super) fn questions(step: &PlanStep, shown: Option<usize>, lang: Lang) -> Html {
    let item = |(number, (asked, answer)): (usize, &(Vec<Inline>, Vec<Inline>))| {
        html! { <li data-here={(Some(number) == shown).to_string()}>{ line("b", asked) }{ " " }{ line("small", answer) }</li> }
    };
    captioned(lang, "plan.questions", "plan-questions", step.questions.iter().enumerate().map(item).collect())
}

/// A step's notes, and a challenge's hints.
pub(super) fn introduction(open: &OpenPlan, step: &PlanStep, lang: Lang) -> Html {
    let hints =
        material(open, step).into_iter().flat_map(|material| &material.hints).map(|hint| line("li", hint));
    [
        tagged("div", "plan-prose", "", blocks(&step.notes)),
        captioned(lang, "plan.hints", "bullets", hints.collect()),
    ]
    .into_iter()
    .collect()
}

/// The clock, and how far it is from the plan.
fn clock(class: &Class, index: usize, lang: Lang) -> Html {
    let plan = &class.open.plan;
    let seconds = class.seconds;
    let from = minutes_before(plan, index);
    let to = minutes_before(plan, index + 1);
    let late = (seconds / 60).saturating_sub(to);
    let early = (from * 60).saturating_sub(seconds) / 60;
    let state = match (class.began, late, early) {
        (None, ..) => "waiting",
        (_, 1.., _) => "behind",
        (_, _, 1..) => "ahead",
        _ => "on-time",
    };
    let number = plan.steps[..=index].iter().filter(|step| !step.skipped).count() as u32;
    let planned = [
        ("n", number),
        ("of", taught(&class.open).count() as u32),
        ("from", from),
        ("to", to),
        ("total", plan.minutes()),
    ];
    html! {
        <p class="notes-clock">
            { tagged("b", "", "notes-clock", format!("{}:{:02}", seconds / 60, seconds % 60).into()) }
            <span class="plan-pace" data-testid="plan-pace" data-state={state}>{ count(lang, &format!("plan.{state}"), late.max(early)) }</span>
            { tagged("span", "", "plan-planned", t(lang, "plan.planned", &planned.map(|(name, it)| (name, it.to_string()))).into()) }
        </p>
    }
}

/// The speaker's notes for the current cue.
pub(crate) fn notes(plans: &Plans, model: &Model) -> Html {
    let (Some((class, index, part)), lang) = (current(plans, model), model.lang) else {
        return Html::default();
    };
    let steps = &class.open.plan.steps;
    let step = &class.open.plan.steps[index];
    let card =
        stops::planned_cards(model).zip(model.profile().card).map(|((first, _), (_, card))| (first, card));
    let question = if let Part::Question(number) = part { Some(number) } else { None };
    // The window also holds the card, so a lesson's introduction appears only with its first card.
    let opens = card.is_none_or(|(first, card)| first == card)
        && (question.is_none() || step.kind == StepKind::Discussion);
    let card_notes = step.card_notes.iter().filter(|(of, _)| card.is_some_and(|(_, card)| card + 1 == *of));
    let own = [
        text("h2", "", &step.title),
        outline::own_lines(&class.open, step, Field::Note)
            .into_iter()
            .map(|line| text("p", "", line))
            .collect(),
        if opens { introduction(&class.open, step, lang) } else { Html::default() },
    ];
    let next = if part != Part::Title { steps[index + 1..].iter().find(|step| !step.skipped) } else { None };
    let next = next.map(|next| {
        tagged("p", "note", "plan-next", format!("{} · {}", tr(lang, "notes.next"), next.title).into())
    });
    let asked = match (&class.poll, part) {
        (Some(poll), Part::Drill { .. }) => poll::notes(poll, lang),
        _ if let Some(asked) = plans.asked_question(model) => own_question::notes(&asked),
        _ => questions(step, question, lang),
    };
    let parts = vec![
        clock(class, index, lang),
        tagged(
            "section",
            "plan-notes",
            "plan-notes",
            own.into_iter().chain(card_notes.map(|(_, note)| line("p", note))).collect(),
        ),
        parent("section", "plan-notes plan-later", vec![asked, next.unwrap_or_default()]),
    ];
    parent("div", "plan-speaker", parts)
}
