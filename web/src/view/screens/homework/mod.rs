//! The student's list, the header's button that leads to it, and a course system's banner.

mod form;

pub(super) use form::hand_in_form;

use super::{Link, backup, practice};
use crate::activities::challenge::task::TaskMsg;
use crate::i18n::{Lang, t, tr};
use crate::model::Model;
use crate::platform::later;
use crate::screens::AppMsg;
use crate::screens::homework::form::FormMsg;
use crate::screens::homework::{Homework, HomeworkMsg, Progress, has_written_questions, item_id};
use crate::widgets::{self, button, count, note, parent, row, share, tagged, text};
use form::hand_in;
use kraftscope_grading::{DRILL_QUESTIONS, Question, Rubric, Task};
use kraftscope_tutorials::{Item, ItemKind};
use yew::prelude::*;

fn wrap(msg: FormMsg) -> AppMsg {
    HomeworkMsg::Form(msg).into()
}

/// The list.
pub(crate) fn view(homework: &Homework, model: &Model, link: &Link) -> Html {
    let (Some(task), lang) = (&homework.task, model.lang) else { return Html::default() };
    if let Some(waiting) = practice::waiting_for_catalog(model, link) {
        return waiting;
    }
    let title = if task.title.is_empty() { tr(lang, "homework") } else { task.title.clone() };
    let words =
        tagged("div", "hw-prose", "task-words", task.say.iter().map(|words| text("p", "", words)).collect());
    let items = task.items.iter().enumerate().map(|(index, it)| item(homework, it, index, model, link));
    let progress = homework.progress(model);
    let (advice, look) = if progress.done == progress.total {
        ("homework.complete", "primary")
    } else {
        ("homework.incomplete", "")
    };
    let form =
        hand_in(lang, task, &homework.attempt.state.form, homework.answer_link.as_deref(), look, link, wrap);
    let parts = vec![
        parent("div", "group", vec![tagged("div", "", "task-title", widgets::heading(title)), words]),
        summary(homework, task, model, link),
        parent("div", "group", vec![parent("ol", "group", items.collect()), note(tr(lang, "homework.how"))]),
        (0..task.questions.len()).map(|number| question(homework, task, number, lang, link)).collect(),
        grade(homework, progress, lang),
        widgets::form(
            "hand-in",
            "hand-in",
            link.on(wrap(FormMsg::HandIn)),
            vec![text("h3", "caps", tr(lang, "task.hand-in")), note(tr(lang, advice)), form],
        ),
        if model.coursework.is_in_course_system { Html::default() } else { footer(homework, lang, link) },
    ];
    html! { <div class="hw-host" id="homework" data-testid="homework">{ parent("div", "hw-page", parts) }</div> }
}

fn summary(homework: &Homework, task: &Task, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let progress = homework.progress(model);
    let mut parts = vec![
        text("b", "", share(lang, "homework.done", progress.done, progress.total)),
        text("span", "note", share(lang, "homework.points", progress.points as usize, progress.max as usize)),
        html! { <progress aria-label={tr(lang, "homework")} max={progress.total.to_string()} value={progress.done.to_string()} /> },
    ];
    parts.extend(has_written_questions(task).then(|| text("p", "note", tr(lang, "homework.written"))));
    if homework.course.is_some() {
        let states = [("hw-saved", "saved"), ("hw-saving", "saving")];
        let states = states.map(|(class, name)| {
            tagged("span", class, &format!("lms-{name}"), tr(lang, &format!("scorm.{name}")).into())
        });
        parts.push(parent("p", "note hw-in-course", states.into()));
        parts.extend(
            has_written_questions(task).then(|| text("p", "note hw-written", tr(lang, "scorm.written"))),
        );
    } else if crate::screens::backup::is_available(model) {
        parts.push(backup::reminder(model, link));
    } else if !crate::screens::backup::is_stored() {
        parts.push(text("p", "warning", tr(lang, "homework.not-stored")));
    }
    tagged("div", "hw-progress", "homework-progress", parts.into_iter().collect())
}

fn item(homework: &Homework, item: &Item, index: usize, model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let entry = model.coursework.catalog.entry(item);
    let score = homework.attempt.state.score(item, entry);
    let state =
        if score.is_done { "done" } else { homework.attempt.state.work_on(item).map_or("new", |_| "begun") };
    let open: Vec<_> = homework
        .cards(item, model)
        .into_iter()
        .filter(|(_, is_finished)| !is_finished)
        .map(|(card, _)| card)
        .collect();
    let next = open.iter().min().map_or(0, |card| card + 1);
    let detail = match (state, entry.map(|entry| (&entry.rubric, entry.minutes))) {
        (_, None) => tr(lang, "homework.unknown"),
        ("done", _) => tr(lang, "course.done"),
        _ if item.drill().is_some() => {
            let answered = homework.attempt.state.work_on(item).map_or(0, |work| work.decided.len());
            share(lang, "homework.answered", answered, DRILL_QUESTIONS as usize)
        }
        ("begun", Some((Rubric::Whole, _))) => tr(lang, "homework.unsolved"),
        ("begun", Some((Rubric::Cards { goals, .. }, _))) if open.iter().all(|card| goals.contains(card)) => {
            count(lang, "homework.goal-left", next)
        }
        ("begun", _) => count(lang, "homework.resume", homework.next_card(item, model) + 1),
        (_, Some((_, minutes))) if item.kind == ItemKind::Lesson => count(lang, "course.minutes", minutes),
        _ => String::new(),
    };
    let kind = tr(lang, &format!("homework.kind.{}", item.kind.name()));
    let points = share(
        lang,
        if state == "new" { "homework.worth" } else { "homework.points" },
        score.points as usize,
        score.max as usize,
    );
    html! {
        <li><button class="hw-item" id={item_id(item)} data-testid={item_id(item)} data-state={state} disabled={entry.is_none()} onclick={link.on_click(HomeworkMsg::Open(item.clone()))}>
            <span class="hw-sign" aria-hidden="true">{ if score.is_done { "✓".to_owned() } else { (index + 1).to_string() } }</span>
            { text("b", "", model.coursework.catalog.title(item)) }
            { text("span", "hw-points", points) }
            { text("span", "note", if detail.is_empty() { kind } else { format!("{kind} · {detail}") }) }
        </button></li>
    }
}

fn question(homework: &Homework, task: &Task, number: usize, lang: Lang, link: &Link) -> Html {
    let Question { text: asked, choices } = &task.questions[number];
    let (chosen, written) = homework.attempt.state.form.reply(number);
    let option = |at: usize| {
        let verdict = if chosen.is_some() && choices[at].right {
            "right"
        } else if chosen == Some(at) {
            "wrong"
        } else {
            "open"
        };
        html! {
            <button class="answer" data-testid={format!("answer-{at}")} aria-pressed={(chosen == Some(at)).to_string()} aria-disabled={chosen.is_some().to_string()}
                data-verdict={verdict} onclick={link.on(wrap(FormMsg::Choose(number, at)))}>
                { &choices[at].text }
            </button>
        }
    };
    let verdict = match chosen.and_then(|chosen| choices.get(chosen)) {
        Some(choice) => [
            text("b", "", tr(lang, if choice.right { "lesson.right" } else { "lesson.wrong" })),
            " ".into(),
            choice.why.clone().into(),
        ]
        .into_iter()
        .collect(),
        None => Html::from(tr(lang, "homework.first-counts")),
    };
    let body = if choices.is_empty() {
        widgets::text_area(
            "task-words-field",
            tr(lang, "task.own-words"),
            written,
            Some(link.on_input(move |words| wrap(FormMsg::Write(number, words)))),
        )
    } else {
        html! {
            <>
                <div class="group" role="group" aria-label={asked.clone()}>{ for (0..choices.len()).map(option) }</div>
                <p class="note" role="status" data-testid="explanation">{ verdict }</p>
            </>
        }
    };
    let parts = [
        text("h3", "caps", share(lang, "task.question", number + 1, task.questions.len())),
        text("p", "question", asked),
        body,
    ];
    tagged("section", "predict", "task-question", parts.into_iter().collect())
}

/// Whether the course system has the score of the finished homework. The style sheet shows the sentence that is true.
fn grade(homework: &Homework, progress: Progress, lang: Lang) -> Html {
    if homework.course.is_none() || progress.done < progress.total {
        return Html::default();
    }
    let sentence =
        |class, state: &str, words: String| tagged("p", class, &format!("grade-{state}"), words.into());
    let saved = share(lang, "scorm.grade.saved", progress.points as usize, progress.max as usize);
    let sentences = vec![
        sentence("hw-saved", "saved", saved),
        sentence("hw-saving", "saving", tr(lang, "scorm.grade.saving")),
        sentence("hw-unsaved", "unsaved", tr(lang, "scorm.grade.unsaved")),
    ];
    html! {
        <section class="hw-grade" data-testid="grade">
            { text("h3", "caps", tr(lang, "scorm.grade")) }
            { parent("div", "hw-in-course", sentences) }
            { send_button("grade-send", "primary", lang) }
        </section>
    }
}

fn send_button(id: &str, look: &'static str, lang: Lang) -> Html {
    button(id, look, tr(lang, "scorm.send"), Callback::from(|_| later::start("scorm/lms.send")))
}

/// The buttons that leave the homework and that, after a confirmation, erase it.
fn footer(homework: &Homework, lang: Lang, link: &Link) -> Html {
    let confirm = |id: &'static str, look, key, is_open| {
        html! { <button class={classes!("button", look)} {id} data-testid={id} onclick={link.on_click(HomeworkMsg::Confirm(is_open))}>{ tr(lang, key) }</button> }
    };
    if homework.is_confirming {
        let erase = button("homework-erase", "", tr(lang, "homework.erase"), link.on(wrap(FormMsg::Erase)));
        return row(vec![
            widgets::message("alert", "", "homework-warning", tr(lang, "homework.erase.what")),
            erase,
            confirm("homework-keep", "", "homework.keep", false),
        ]);
    }
    row(vec![
        button("homework-leave", "quiet", tr(lang, "homework.leave"), link.on_click(TaskMsg::Leave)),
        confirm("task-erase", "quiet", "task.erase", true),
    ])
}

/// The button that leads from an item, or from any other page, to the list. It shows the progress.
pub(crate) fn list_button(homework: &Homework, model: &Model, link: &Link) -> Html {
    if model.shows_checklist() || (model.homework_item().is_none() && homework.course.is_none()) {
        return Html::default();
    }
    let progress = homework.progress(model);
    html! {
        <button class="button" data-testid="to-homework" onclick={link.on_click(TaskMsg::List)}>
            { tr(model.lang, "homework") }{ text("b", "", format!("{}/{}", progress.done, progress.total)) }
        </button>
    }
}

/// Explains why a course system lacks the work, or has another grade than the page shows. It cannot be dismissed.
pub(crate) fn banner(homework: &Homework, lang: Lang, link: &Link) -> Html {
    let Some((key, score)) = &homework.banner else { return Html::default() };
    let may_have_unsent_work =
        homework.course.is_some() && !matches!(key.as_str(), "finished" | "other-grade");
    let is_ungraded = matches!(key.as_str(), "absent" | "preview" | "closed" | "finished" | "no-credit");
    let can_send = matches!(key.as_str(), "unsaved" | "file-only" | "last-visit" | "sending");
    let reload = Callback::from(|_| later::start("scorm/lms.reload"));
    html! {
        <p class="hw-banner" role="alert" data-testid="lms-banner" data-key={key.clone()}>
            if is_ungraded { { text("b", "", tr(lang, "scorm.ungraded")) }{ " " } }
            { t(lang, &format!("scorm.{key}"), &[("score", score.clone())]) }
            if homework.is_outdated() { { " " }{ button("lms-reload", "small primary", tr(lang, "newer.load"), reload) } }
            if can_send { { " " }{ send_button("lms-send", "small primary", lang) } }
            if may_have_unsent_work { { " " }{ button("lms-file", "small", tr(lang, "scorm.file"), link.on_click(HomeworkMsg::SaveAnswer)) } }
        </p>
    }
}
